using System.Text.Json;

namespace RaftTorture.Systems.Described;

/// <summary>Writes the sections of a target file that an experiment has shown to be missing or wrong, as YAML.</summary>
internal static partial class DescriptionWriter
{
    private const string NoSnapshot = "it was not seen to change with a snapshot";

    /// <param name="written">The file as it is.</param>
    /// <param name="working">The same file, with the headers that its requests turned out to need.</param>
    /// <param name="wasDeposed">Whether a leader was deposed while a write was pending.</param>
    public static DescriptionProposal Propose(
        TargetFile written, TargetFile working, IReadOnlyList<NodeEndpoint> all, IReadOnlyList<Exchange> exchanges,
        IReadOnlyList<StatusSample> samples, bool wasDeposed)
    {
        var (yaml, problems, inference) = (new List<string>(), new List<string>(), new StatusInference(written, all, samples));
        if (written.Leader is not null && inference.Find() is var status)
        {
            if (status is null)
                problems.AddRange(NoRole(samples));
            else if (!inference.IsReadByFile(status) || IsDigestUnread(written, status, samples))
                yaml.AddRange([.. LeaderSection(written, status, inference), .. DigestSection(written, status, samples)]);
            if (status is { NeedlessElections: > 1 and var count })
                problems.Add($"the leader keeps changing: {count} elections happened while it had a majority. Check the election timeout");
        }

        var byOperation = exchanges.ToLookup(each => each.Operation);
        string[] cas = written.Operations.GetValueOrDefault(Functions.Cas) is { Answers: [] } ? [Functions.Cas] : [];
        string[] names = [Functions.Read, Functions.Write, OptionalOperations.Delete, .. cas];
        foreach (var name in names.Where(written.Operations.ContainsKey))
        {
            var (f, own) = (name == OptionalOperations.Delete ? Functions.Delete : name, byOperation[name].ToArray());
            var answers = f is Functions.Delete or Functions.Cas
                ? AnswerInference.ClassifyUpdates(own, AnswerInference.Classify([.. byOperation[Functions.Write]], all, wasDeposed))
                : AnswerInference.Classify(own, all, wasDeposed);
            var (form, rules) = (working.Operations[name], AnswerInference.FindRules(answers, all));
            if (form == written.Operations[name] && !form.Answers.IsEmpty && answers.TrueForAll(each => IsReadBy(form, each)))
                continue;
            Meaning[] needed = f switch
            {
                Functions.Read => [Meaning.Ok, Meaning.Absent],
                Functions.Cas => [Meaning.Ok, Meaning.Miss],
                _ => [Meaning.Ok],
            };
            problems.AddRange(needed.Where(meaning => !rules.Exists(rule => rule.Then == meaning)).Select(meaning =>
                $"could not infer a rule with 'then: {Word(meaning)}' for '{f}'. The responses were: "
                + string.Join("; ", own.Select(each => each.Answer.Quote()).Distinct().Take(6))));
            var decided = answers.Select(each => each.Exchange).ToLookup(each => rules.Find(rule => rule.Fits(each)));
            yaml.AddRange(OperationSection(written, f, form, rules, rule => CommentOn(rule, [.. decided[rule]], wasDeposed)));
        }

        return new(yaml, problems);
    }

    /// <summary>Whether the rules of the file give an answer the meaning that it was seen to have.</summary>
    private static bool IsReadBy(OperationForm form, (Exchange Exchange, Meaning Meaning) seen)
    {
        var (exchange, value) = (seen.Exchange, seen.Exchange.Value is { } text ? Value.Of(text) : Value.Absent);
        var operation = new Operation(exchange.IsWrite ? Functions.Write : Functions.Read, exchange.Key, value);
        var meant = InterpretedAnswer.Of(form, operation, exchange.Answer);
        var completion = meant.Completion;
        return seen.Meaning switch
        {
            Meaning.Ok => completion is Completion.Ok ok && ok.Value.Equals(value),
            Meaning.Absent => completion is Completion.Ok { Value: Value.Nil },
            _ when exchange is { IsWrite: true, HadEffect: true } => completion is not (null or Completion.Fail),
            _ when exchange is { IsWrite: true, Moment: Moment.Calm } => meant.Rule is not null && completion is not Completion.Ok,
            _ => completion is not Completion.Ok,
        };
    }

    private static bool IsDigestUnread(TargetFile target, ProposedStatus status, IReadOnlyList<StatusSample> samples) =>
        target.Digest is { } digest && digest.Request.Path == target.Leader!.Request.Path && status.Digest is [_, ..]
        && samples[0].Answers[status.Leaders[0]] is var answer
        && (digest.Value.From(answer) is null || digest.Applied.From(answer) is null);

    private static IEnumerable<string> NoRole(IReadOnlyList<StatusSample> samples) =>
    [
        "no status field identifies the leader before and after a leader change: point 'leader' at another status page",
        .. samples.Take(1).SelectMany(sample => sample.Answers).Select(each => $"{each.Key.Node} answers '{each.Value.Quote()}'"),
    ];

    private static IEnumerable<string> LeaderSection(TargetFile target, ProposedStatus status, StatusInference inference)
    {
        var request = target.Leader!.Request;
        var working = inference.FieldsOfFile(status).Where(field => field.IsRead).ToDictionary(each => each.Name, each => each.Location);
        yield return "leader:";
        foreach (var line in RequestLines(target, request, asPath: IsPlain(request)))
            yield return line;
        yield return $"  when: {Mapping(Fields(status.When))}";
        foreach (var line in FieldLines(status, working))
            yield return $"  {line}";
    }

    private static bool IsPlain(OperationForm request) =>
        (request.Method == HttpMethod.Get || request.Grpc is not null) && request.Body is null;

    private static IEnumerable<string> DigestSection(TargetFile target, ProposedStatus status, IReadOnlyList<StatusSample> samples)
    {
        var request = target.Leader!.Request;
        var hasOwn = target.ClientHas("digest") || (target.Digest is not null && !IsDigestUnread(target, status, samples));
        if (hasOwn || !IsPlain(request) || !request.Headers.IsEmpty || status.Digest is [])
            yield break;
        var field = request.Grpc is null ? "path" : "grpc";
        yield return status is { Digest: [var digest], Applied: [var applied] } && WhyAppliedIsUnproved(status) is null
            ? "digest: " + Mapping(
                [("port", PortName(target, request)), (field, request.Path.Text), ("value", digest), ("applied", applied)])
            : $"# 'digest' needs 'applied' and one hash of the state. The hash could be {Choices(status.Digest)}.";
    }

    /// <param name="working">The locations of the file's own fields that can be read, by name. They are kept.</param>
    private static IEnumerable<string> FieldLines(ProposedStatus status, Dictionary<string, string> working)
    {
        return new[]
        {
            Kept("term") ?? Field("term", status.Term, "the current term"),
            Kept("applied") ?? Field("applied", status.Applied, "the last applied index", WhyAppliedIsUnproved(status)),
            Kept("snapshot")
                ?? Field("snapshot", status.Snapshot, "the last index in a snapshot", status.IsSnapshotSeen ? null : NoSnapshot),
            Kept("voters") ?? Field("voters", status.Voters, "the list of the present voters"),
            Kept("learners"),
        }.OfType<string>();

        string? Kept(string name) => working.TryGetValue(name, out var location) ? $"{name}: {Scalar(location)}" : null;
    }

    /// <summary>
    /// Why the applied index is not confirmed; null if it is. Until a snapshot is taken, a count of applied entries equals the applied
    /// index, so a status with a snapshot field must have shown one.
    /// </summary>
    private static string? WhyAppliedIsUnproved(ProposedStatus status) => !status.IsRestartSeen ? "no restarted node was seen to catch up"
        : status is { IsSnapshotSeen: false, Snapshot: [_, ..] } ? NoSnapshot
        : null;

    /// <summary>A field is proposed if one location has passed its experiments. Otherwise a comment names the candidates.</summary>
    /// <param name="whyUnproved">Why the experiment could not confirm the field; null if it could.</param>
    private static string? Field(string name, List<string> locations, string meaning, string? whyUnproved = null) => locations switch
    {
        [] => name is "term" or "applied" ? $"# No field behaved like {meaning}. Expose it as '{name}' to enable more tests." : null,
        [var only] when whyUnproved is null => $"{name}: {Scalar(only)}",
        _ => $"# Add '{name}' with {Choices(locations)}, {(locations is [_] ? "if that" : "whichever")} is {meaning}: "
            + $"{whyUnproved ?? "the check could not tell these fields apart"}.",
    };

    private static string Choices(List<string> locations) => string.Join(" or ", locations.Select(Scalar));

    /// <summary>What the author must know about a rule for writes; null for nothing.</summary>
    /// <param name="seen">The answers for which it is the first rule that matches.</param>
    private static string? CommentOn(ProposedRule rule, Exchange[] seen, bool wasDeposed) => rule.Then switch
    {
        _ when !seen[0].IsWrite => null,
        Meaning.Ok when !wasDeposed => "Unverified, because no leader could be deposed. Confirm that this is sent only after the commit.",
        Meaning.Ok when seen.Any(each => each is { Moment: Moment.Deposed, HadEffect: false }) =>
            "A partitioned leader also sent this response, and that write was lost. If it means success, that is a bug.",
        Meaning.Miss => "Seen when the key had another value, or none. Confirm that a node sends this for nothing else.",
        Meaning.Fail =>
            "Seen only for rejected writes. Confirm that a node never sends this after appending the write, or delete the next line.",
        Meaning.Info when seen.Any(each => each.HadEffect) => "A write that gets this response may still take effect.",
        Meaning.Info when wasDeposed =>
            "A leader also sent this for a write that was pending when it lost its majority. Such a write may still be committed.",
        Meaning.Info =>
            "Unknown, because no leader could be deposed during a write. Use 'fail' if a write with this response can never commit.",
        _ => null,
    };

    private static IEnumerable<string> OperationSection(
        TargetFile target, string f, OperationForm form, List<ProposedRule> rules, Func<ProposedRule, string?> commentOn) =>
    [
        $"{f}:",
        .. RequestLines(target, form, asPath: false),
        .. f == Functions.Cas && target.CasKeys == CasKeySupport.Existing ? ["  keys: existing"] : Array.Empty<string>(),
        "  answers:",
        .. rules.SelectMany(rule => commentOn(rule) is { } comment ? [$"    # {comment}", Line(rule)] : (string[])[Line(rule)]),
    ];

    private static string Line(ProposedRule rule) => "    - " + Mapping(
        [.. Fields(rule.When), ("then", Word(rule.Then)), ("value", rule.Value), ("decode", rule.IsBase64 ? "base64" : null)]);

    private static IEnumerable<string> RequestLines(TargetFile target, OperationForm form, bool asPath) => new[]
    {
        form.Grpc is not null ? $"  grpc: {Scalar(form.Path.Text)}"
            : asPath ? $"  path: {Scalar(form.Path.Text)}"
            : $"  request: {Scalar($"{form.Method} {form.Path.Text}")}",
        PortName(target, form) is { } port ? $"  port: {Scalar(port)}" : null,
        form.Headers.IsEmpty ? null : $"  headers: {Mapping([.. form.Headers.Select(each => (each.Key, (string?)each.Value.Text))])}",
        form.Body is null ? null : $"  body: {Scalar(form.Body.Text)}",
    }.OfType<string>();

    /// <returns>Null for the default.</returns>
    private static string? PortName(TargetFile target, OperationForm form) =>
        target.Ports[TargetFile.ClientPort] == form.Port ? null : target.Ports.First(port => port.Value == form.Port).Key;

    private static (string, string?)[] Fields(ProposedCondition when) =>
    [
        ("status", when.Status is { } status ? GrpcStatus.Format(status) : null),
        ("json", when.Json), ("is", when.Is), ("matches", when.Matches),
    ];

    private static string Mapping((string Name, string? Value)[] fields) =>
        $"{{{string.Join(", ", fields.Where(field => field.Value is not null).Select(e => $"{Scalar(e.Name)}: {Scalar(e.Value!)}"))}}}";

    private static string Word(Meaning meaning) => $"{meaning}".ToLowerInvariant();

    /// <summary>Formats a YAML scalar. Text with unusual characters is written as a JSON string, which is valid YAML too.</summary>
    private static string Scalar(string text) => PlainText().IsMatch(text) ? text
        : text.All(letter => letter is >= ' ' and <= '~') ? $"'{text.Replace("'", "''", StringComparison.Ordinal)}'"
        : JsonSerializer.Serialize(text);

    [GeneratedRegex(@"\A[A-Za-z0-9/]([A-Za-z0-9/_. -]*[A-Za-z0-9/])?\z")]
    private static partial Regex PlainText();
}
