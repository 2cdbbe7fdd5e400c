namespace RaftTorture.Systems.Described;

/// <summary>A client that sends operations over HTTP or gRPC as a target file describes, and follows redirects to other nodes.</summary>
internal sealed class HttpFormClient(TargetFile target, NodeEndpoint home, IReadOnlyList<NodeEndpoint> all) : IClient
{
    private readonly SingleSendHttp _http = new();

    /// <summary>The revision of the last read, or the tag of the last message.</summary>
    private string? _reference;

    public ProcessId Process { get; init; }

    public int MaxRedirects { get; init; } = 3;

    public DescriptionMonitor? Monitor { get; init; }

    public SpaceShortage? Space { get; init; }

    public string? AnsweredBy { get; private set; }

    public RawAnswer? LastAnswer { get; private set; }

    /// <exception cref="ArgumentException">The file does not define this operation, so the workload does not fit.</exception>
    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline)
    {
        if (target.CasKeys.Excludes(operation))
            return new Completion.Fail(Completion.Unsupported);
        var form = target.Operations.GetValueOrDefault(operation.IsDelete ? OptionalOperations.Delete : operation.F)
            ?? throw new ArgumentException($"{target.Name} has no operation {operation}");
        target.Run.Responses.NoteSent(operation);
        var completion = operation is { F: Functions.Cas, Value: Value.Items { Content: [var expected, _] } } && form.Uses("revision")
            ? await CasByRevisionAsync(form, operation, expected, deadline)
            : await SendAsync(form, operation, deadline);
        return target.Run.Responses.OmitFrom(operation, completion);
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Reads the key, and writes it if its revision is unchanged. A changed revision is reported as a conflict and not as a value mismatch,
    /// because no different value was observed.
    /// </summary>
    private async Task<Completion> CasByRevisionAsync(OperationForm form, Operation cas, Value expected, CancellationToken deadline)
    {
        var read = await SendAsync(target.Operations[Functions.Read], new Operation(Functions.Read, cas.Key, Value.Absent), deadline);
        if (read is not Completion.Ok { Value: var found })
            return read;
        if (found != expected)
            return new Completion.Fail(HistoryEvent.CasMiss, found);
        if ((_reference ??= found is Value.Nil ? "0" : null) is null)
            return new Completion.Fail("the answer to the read has no revision");
        var written = await SendAsync(form, cas, deadline);
        return written is Completion.Fail { Error: HistoryEvent.CasMiss } ? new Completion.Fail(Completion.Conflict) : written;
    }

    private async Task<Completion> SendAsync(OperationForm form, Operation operation, CancellationToken deadline)
    {
        // A redirected request keeps its words, and so its number: it is the same request.
        var (node, words) = (home, WordsOf(operation, form));
        for (var redirects = 0; ; redirects++)
        {
            AnsweredBy = node.Node;
            var outcome = await form.SendAsync(_http, node, words, deadline);
            var meant = InterpretedAnswer.Of(form, operation, outcome);
            var source = outcome is HttpOutcome.Answered answer ? RedirectResolver.NodeOf(form.AnsweredBy?.From(answer), all) : null;
            AnsweredBy = (source ?? node).Node;
            _reference = meant.Reference;
            var rule = meant.Rule is { } number ? form.Answers[number - 1] : null;
            LastAnswer = outcome is HttpOutcome.Answered raw ? new RawAnswer(raw.Status, raw.Body, rule?.Line) : null;
            if (meant.Completion is Completion.Ok && outcome is HttpOutcome.Answered success)
            {
                Monitor?.RecordSuccess();
                if (form.AnsweredBy is not null && all.Count > 1) // A node may name another only if it has forwarded the request.
                    Monitor?.RecordUntilRead("'answered-by'", node.Node, source is not null, success.Quote);
            }

            if (meant.Completion is { } completion)
            {
                Space?.Record(operation, completion);
                return completion;
            }

            var next = rule!.NamesIndex ? RedirectResolver.NodeAt(meant.ElsewhereAt, all) : RedirectResolver.NodeOf(meant.ElsewhereAt, all);
            if (next?.Node == node.Node)
                return RedirectedToItself(operation, node, rule, outcome);
            if (redirects == MaxRedirects)
                return new Completion.Fail(redirects == 0 ? "redirected" : $"redirected {redirects} times") { RedirectedTo = next?.Node };
            var whyLost = $"redirected to {meant.ElsewhereAt ?? "nobody"}, which is not the address of a node";
            Monitor?.RecordRedirect(next is null ? $"{node.Node} {whyLost}" : null);
            if (next is null)
                return new Completion.Fail(whyLost);
            node = next;
        }
    }

    /// <summary>
    /// Handles a redirect to the same node as an unknown outcome. Many stores name the leader on success too, so resending could apply a
    /// write twice.
    /// </summary>
    private Completion RedirectedToItself(Operation operation, NodeEndpoint node, AnswerRule rule, HttpOutcome outcome)
    {
        var why = $"by the rule in line {rule.Line}, {node.Node} redirects to itself: {outcome.Describe()}";
        Monitor?.RecordSelfRedirect(why);
        return OperationSyntax.Unclear(operation, why);
    }

    private Dictionary<string, string> WordsOf(Operation operation, OperationForm form)
    {
        var words = new Dictionary<string, string>(NodeWords.Of(target, home, all))
        {
            ["key"] = operation.Key,
            ["process"] = $"{Process}",
            ["revision"] = _reference ?? "",
            ["tag"] = _reference ?? "",
        };
        if (operation.ClientId is { } id)
            (words["process"], words["request"]) = ($"{id}", "1");
        else if (form.Uses("request"))
            words["request"] = $"{target.Run.Requests.AddOrUpdate(Process, 1, (_, last) => last + 1)}";
        foreach (var (name, text) in form.Syntax?.ArgumentsOf(operation) ?? ArgumentsOf(operation))
            words[name] = text;
        return words;
    }

    private static (string Name, string Text)[] ArgumentsOf(Operation operation) => operation.Value switch
    {
        var transaction when operation.F == Functions.Txn => [("value", TransactionJson.Of(transaction))],
        Value.Items { Content: [Value.Nil, var next] } => [("expected", ""), ("expected.json", "null"), ("value", ValueText.Scalar(next))],
        Value.Items { Content: [var old, var next] } => [("expected", ValueText.Scalar(old)), ("value", ValueText.Scalar(next))],
        Value.Nil => [],
        var value => [("value", ValueText.Scalar(value))],
    };
}

/// <summary>Finds the node that a redirect names.</summary>
internal static class RedirectResolver
{
    /// <param name="named">A URL, <c>host:port</c>, an address, or a node's name or number; null if none was named.</param>
    /// <returns>Null if there is no such node.</returns>
    public static NodeEndpoint? NodeOf(string? named, IReadOnlyList<NodeEndpoint> all)
    {
        if (int.TryParse(named, out var id) && id > NodeWords.IdStep && id < 100 * NodeWords.IdStep)
            named = $"{id % NodeWords.IdStep}";
        var place = named is null ? null : HostOf(named);
        return all.Index().FirstOrDefault(endpoint => IsMeant(endpoint.Item, $"{endpoint.Index + 1}")).Item;

        bool IsMeant(NodeEndpoint endpoint, string number) =>
            number == named || $"{endpoint.Address}" == place || endpoint.Node.Equals(place, StringComparison.OrdinalIgnoreCase);
    }

    /// <returns>The node with this index from 0; null if there is none.</returns>
    public static NodeEndpoint? NodeAt(string? index, IReadOnlyList<NodeEndpoint> all) =>
        int.TryParse(index, out var number) ? all.ElementAtOrDefault(number) : null;

    /// <summary>The host name of a URL is in lower case.</summary>
    private static string HostOf(string named) =>
        Uri.TryCreate(named.Contains("://") ? named : $"http://{named}", UriKind.Absolute, out var uri) ? uri.Host : named;
}
