using YamlDotNet.RepresentationModel;

namespace RaftTorture.Systems.Described;

/// <summary>Parses the parts of a target file that describe HTTP or gRPC requests and their answers.</summary>
internal sealed class OperationFormParser(TemplateParser words, TargetFile target)
{
    private static readonly string[] OfCondition = ["status", "json", "is", "matches"];

    private const string AbsentRemedy = "add a 'status' or 'matches' that fits only the response for an absent key";

    /// <summary>The operations, with the placeholders that their texts may use.</summary>
    private static readonly ImmutableArray<(string F, string[] Words)> Known =
    [
        (Functions.Read, ["key"]),
        (Functions.Write, ["key", "value"]),
        (Functions.Cas, ["key", "value", "expected", "revision"]),
        (Functions.Txn, ["value"]),
        (Functions.Delete, ["key"]),
    ];

    private static readonly ImmutableSortedDictionary<string, Meaning> Meanings =
        Enum.GetValues<Meaning>().ToImmutableSortedDictionary(meaning => $"{meaning}".ToLowerInvariant(), meaning => meaning);

    /// <summary>Probable mistakes in what was parsed so far, one line each.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>The missing fields that <c>target check</c> can find by experiment, one line each.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>The gRPC calls in what was parsed so far.</summary>
    public List<OperationForm> GrpcRequests { get; } = [];

    /// <summary>Parses the operations that the file defines.</summary>
    /// <exception cref="PlanException">An operation is invalid.</exception>
    public ImmutableSortedDictionary<string, OperationForm> All(YamlFieldReader fields)
    {
        return Known.Where(each => IsRequest(each.F)).ToImmutableSortedDictionary(
            each => each.F == Functions.Delete ? OptionalOperations.Delete : each.F,
            each => Operation(each.F, fields.Fields(each.F)!, each.Words, canBeLearned: each.F != Functions.Txn));

        bool IsRequest(string f)
        {
            var onlyLimitsProgram = f == Functions.Cas && fields.Has("client") && fields.Fields(f)?.Names.SequenceEqual(["keys"]) == true;
            return fields.Has(f) && !onlyLimitsProgram && !TargetYaml.IsOfClient(fields, f);
        }
    }

    /// <summary>
    /// Parses <c>workloads</c>. For HTTP it maps each workload to its requests. For a client program it is a list of workloads, or maps
    /// each workload to a list of its operations.
    /// </summary>
    /// <exception cref="PlanException">A workload is unknown, or lacks an operation.</exception>
    public IEnumerable<(OperationSyntax Syntax, OperationForm? Form)> Workloads(YamlFieldReader root)
    {
        var hasRequests = root.Has(Functions.Read)
            || (root.Find("workloads") is YamlMappingNode workloads && workloads.Children.Values.Any(each => each is YamlMappingNode));
        var hasClient = root.Has("client") && !hasRequests;
        var described = hasClient && root.Find("workloads") is not YamlMappingNode ? null : root.Fields("workloads");
        string[] known = [.. OperationSyntax.Workloads, .. hasClient ? [RegisterWorkload.Name] : Array.Empty<string>()];
        described?.Only(known);
        foreach (var workload in WorkloadNames(root))
        {
            if (!known.Contains(workload))
                throw root.Refusal("workloads", $"has an unknown '{workload}': choose from {string.Join(", ", known)}");
            var all = OperationSyntax.All.Where(syntax => syntax.Workload == workload).ToList();
            var requests = hasClient ? null : described!.Fields(workload)!.Only([.. all.Select(syntax => syntax.F)]);
            var listed = requests?.Names ?? described?.Texts(workload) ?? all.Select(syntax => syntax.F);
            if (all.Count > 0 && listed.Except(all.Select(syntax => syntax.F)).FirstOrDefault() is { } other)
            {
                throw described!.Refusal(
                    workload, $"has no operation '{other}': choose from {string.Join(", ", all.Select(syntax => syntax.F))}");
            }
            foreach (var syntax in all.Where(syntax => !syntax.IsOptional || listed.Contains(syntax.F)))
            {
                var request = requests?.Fields(syntax.F) ?? (syntax.F == Functions.Read ? root.Fields(Functions.Read) : null);
                if (hasClient ? !listed.Contains(syntax.F) : request is null)
                    throw described!.Refusal(workload, $"needs a '{syntax.F}'");
                string[] own = ["key", .. syntax.Arguments, .. syntax.F == Functions.Acknowledge ? ["tag"] : Array.Empty<string>()];
                yield return (syntax, hasClient ? null : Operation(syntax.F, request!, own, syntax));
            }
        }
    }

    public static IEnumerable<string> WorkloadNames(YamlFieldReader root) =>
        root.Has("client") && root.Find("workloads") is not YamlMappingNode
            ? root.Texts("workloads")
            : root.Fields("workloads")?.Names ?? [];

    /// <summary>Parses <c>save</c>: for each name, where its value is in the output of a command.</summary>
    /// <exception cref="PlanException">A name cannot be part of a placeholder, or a location is invalid.</exception>
    public static ImmutableSortedDictionary<string, Extraction> Saved(YamlFieldReader? fields) =>
        (fields?.Names ?? []).ToImmutableSortedDictionary(name => name, name => new TextTemplate($"{{saved.{name}}}").Uses("saved")
            ? Where(fields!, name)!
            : throw fields!.Refusal(name, "cannot be part of a placeholder: use lower-case letters, digits and dashes"));

    /// <inheritdoc cref="All"/>
    public ReadyForm Ready(YamlFieldReader? fields) => fields is null ? target.Ready : new ReadyForm(
        Port(fields.Only("port", "path", "within")),
        words.Template(fields, "path"),
        fields.Number("within") is { } seconds ? TimeSpan.FromSeconds(seconds) : ReadyForm.UsualPatience);

    /// <inheritdoc cref="All"/>
    public CommittedLogForm? Log(YamlFieldReader? fields)
    {
        if (fields is null)
            return null;
        fields.Only("port", "path", "entries", "index", "key", "value", "decode");
        foreach (var name in (string[])["path", "key", "value"])
            fields.Demand(name);
        var index = Where(fields, "index", decode: null);
        return new CommittedLogForm(
            Port(fields), words.Template(fields, "path")!, Pointer(fields, "entries"), index, Where(fields, "key")!, Where(fields, "value")!);
    }

    /// <inheritdoc cref="All"/>
    public LeaderForm? Leader(YamlFieldReader? fields)
    {
        if (fields is null)
            return null;
        fields.Only(
            "port", "path", "request", "grpc", "headers", "body",
            "when", "term", "applied", "snapshot", "voters", "learners", "log-line", "until");
        if (fields.Has("log-line") || fields.Has("until"))
            return null;
        var when = fields.Fields("when");
        if (when is null)
            Missing.Add(fields.Refusal("leader needs a 'when' (a condition that identifies the leader) or a 'log-line'").Message);
        if (fields.Has("path") && (fields.Has("request") || fields.Has("body")))
            throw fields.Refusal("path", "is for a GET without a body: write only 'request', such as POST /status");
        if (!fields.Has("path") && !fields.Has("request") && !fields.Has("grpc"))
            throw fields.Refusal("leader needs a 'path', a 'request' or a 'grpc' method");
        var request = Request(fields, []);
        if (when is not null)
            words.Template(when, "is");
        var condition = when is null ? Condition.Never : When(when.Only(OfCondition), request.Grpc is not null);
        return new LeaderForm(request, condition, Where(fields, "term"), Where(fields, "applied"))
        {
            Snapshot = Where(fields, "snapshot"),
            Voters = Where(fields, "voters"),
            Learners = Where(fields, "learners"),
        };
    }

    /// <inheritdoc cref="All"/>
    public ClockReadingForm? Clock(YamlFieldReader? fields) => fields is null ? null : new ClockReadingForm(
        Port(fields.Only("port", "path", "time")),
        words.Template(fields, "path") ?? throw fields.Refusal("clock needs a 'path'"),
        Where(fields, "time"));

    /// <inheritdoc cref="All"/>
    public DigestForm? Digest(YamlFieldReader? fields)
    {
        if (fields is null)
            return null;
        fields.Only("port", "path", "grpc", "headers", "body", "value", "applied");
        if (fields.Has("body") && !fields.Has("grpc"))
            throw fields.Refusal("body", "needs a 'grpc' method, because 'path' is for a GET");
        foreach (var name in (string[])[fields.Has("grpc") ? "grpc" : "path", "value", "applied"])
            fields.Demand(name);
        return new DigestForm(Request(fields, []), Where(fields, "value")!, Where(fields, "applied")!);
    }

    /// <inheritdoc cref="All"/>
    public OperationForm? LocalRead(YamlFieldReader? fields) => fields is null ? null : Operation(Functions.Read, fields, ["key"]);

    /// <summary>Parses a gRPC call, a GET of a path, or any other HTTP request, without the rules for its answers.</summary>
    /// <param name="own">The placeholders that only this request has.</param>
    /// <exception cref="PlanException">The request is invalid.</exception>
    public OperationForm Request(YamlFieldReader fields, string[] own)
    {
        var (method, path) = fields.Has("grpc") ? (HttpMethod.Post, new TextTemplate(fields.Demand("grpc")))
            : fields.Has("path") ? (HttpMethod.Get, words.Template(fields, "path")!)
            : RequestLine(fields, own);
        var body = words.Template(fields, "body", own);
        var request = new OperationForm(method, Port(fields), path, words.Templates(fields.Fields("headers"), own), body, Answers: [])
        {
            Grpc = fields.Has("grpc") ? GrpcCallParser.Parse(fields, target, body, own) : null,
        };
        if (request.Grpc is not null)
            GrpcRequests.Add(request);
        return request;
    }

    /// <param name="syntax">Null for the operations of registers and transactions.</param>
    private OperationForm Operation(
        string f, YamlFieldReader fields, string[] own, OperationSyntax? syntax = null, bool canBeLearned = false)
    {
        string[] ofCas = f == Functions.Cas ? ["keys"] : [];
        fields.Only(["request", "grpc", "port", "headers", "body", "answers", "answered-by", .. ofCas]);
        own = [.. own, "process", "request"];
        var request = Request(fields, own);
        var answers = fields.List("answers").Select(answer => fields.FieldsOf(answer, "an answer")).ToList();
        if (answers.Count == 0)
        {
            var refusal = fields.Refusal("there are no 'answers': add them to define which response means success");
            Missing.Add(canBeLearned ? refusal.Message : throw refusal);
        }

        var form = request with
        {
            Answers = [.. answers.Select(answer => Rule(f, answer, syntax, request.Grpc is not null))],
            Syntax = syntax,
            AnsweredBy = Where(fields, "answered-by"),
        };
        words.RejectMisspelled(fields, ["request", "body"], own);
        ValidateRules(f, form, fields, answers);
        if (form.Grpc is not null && f != Functions.Read)
            RejectGuessedOutcomes(form, answers);
        if (f == Functions.Write && !form.Uses("value"))
            throw fields.Refusal("write never sends its value, so no read can return it: put {value} into its 'body'");
        return form;
    }

    /// <summary>
    /// Rejects a rule that gives UNAVAILABLE or DEADLINE_EXCEEDED a definite outcome by status alone. Libraries and forwarding nodes also
    /// return these statuses after a write was applied.
    /// </summary>
    private static void RejectGuessedOutcomes(OperationForm form, List<YamlFieldReader> answers)
    {
        foreach (var status in (int[])[GrpcStatus.Unavailable, GrpcStatus.DeadlineExceeded])
        {
            var (index, rule) = form.Answers.Index().FirstOrDefault(each => each.Item.When.Covers(new([status], null, null, null)));
            if (rule is { Then: not Meaning.Info })
            {
                throw answers[index].Refusal($"this rule matches every {GrpcStatus.Format(status)}, after which the outcome is unknown: "
                    + "name another 'status', or add 'matches' with the message of a node that refuses the request");
            }
        }
    }

    private (HttpMethod Method, TextTemplate Path) RequestLine(YamlFieldReader fields, string[] own) =>
        fields.Demand("request").Split(' ', 2) is [var method, ['/', ..] path]
            ? (new HttpMethod(method.ToUpperInvariant()), words.Template(fields, "request", path, own))
            : throw fields.Refusal("request", "must be a method and a path, such as GET /keys/{key}");

    /// <summary>Warns about rules that never apply, and about operations that can never succeed. Neither prevents a run.</summary>
    private void ValidateRules(string f, OperationForm form, YamlFieldReader fields, List<YamlFieldReader> answers)
    {
        foreach (var (index, rule) in form.Answers.Index())
        {
            var why = form.Answers.Take(index).FirstOrDefault(earlier => earlier.When.Covers(rule.When)) is { } cover
                ? $"the rule in line {cover.Line} matches all its answers first: swap them"
                : form.Grpc is null && rule.When.Statuses is [_, ..] codes && codes.All(code => code is < 100 or > 599)
                    ? "there is no such HTTP status"
                : null;
            if (why is not null)
                Warnings.Add(answers[index].Refusal($"this rule never applies, because {why}").Message);
            else if (rule is { Then: Meaning.Absent, When: { Json: null, Matches: null, Statuses: var all } } && IsError(all))
                Warnings.Add(answers[index].Refusal($"this rule treats errors as an absent key: {AbsentRemedy}").Message);
        }

        if (!form.Answers.IsEmpty && form.Answers.All(rule => rule.Then is not (Meaning.Ok or Meaning.Absent)))
            Warnings.Add(fields.Refusal("answers", $"has no rule with 'then: ok', so no {f} can succeed").Message);

        static bool IsError(ImmutableArray<int> statuses) =>
            statuses.IsEmpty || statuses.Any(status => status >= 500 || GrpcStatus.IsServerError(status));
    }

    private static AnswerRule Rule(string f, YamlFieldReader fields, OperationSyntax? syntax, bool isGrpc)
    {
        string[] reference = f == Functions.Read ? ["revision"] : f == Functions.Consume ? ["tag"] : [];
        fields.Only([.. OfCondition, "then", "value", "decode", "revision", "tag"]);
        if (Array.Find(["revision", "tag"], name => fields.Has(name) && !reference.Contains(name)) is { } misplaced)
            throw fields.Refusal(misplaced, $"is only valid for a {(misplaced == "tag" ? Functions.Consume : Functions.Read)}");
        var then = fields.Choice("then", [.. Meanings.Keys]) ?? throw fields.Refusal($"an answer needs a 'then': one of {string.Join(", ", Meanings.Keys)}");

        // On any other operation, these meanings would record events that never happened.
        var only = Meanings[then] switch
        {
            Meaning.Absent when syntax?.MayBeAbsent != true && f != Functions.Delete => Functions.Read,
            Meaning.Miss => Functions.Cas,
            Meaning.Compacted => Functions.Watch,
            _ => f,
        };
        if (only != f)
            throw fields.Refusal("then", $"is {then}, which is only valid for a {only}");
        foreach (var name in (string[])["json", "is", "matches", "value"])
        {
            var text = new TextTemplate(fields.Text(name) ?? "");
            if (Array.Find(["key", "value"], text.Uses) is { } word)
                throw fields.Refusal(name, $"cannot use {{{word}}}: this placeholder is replaced only in requests, not in rules");
            if (text.Uses("expected") && (f != Functions.Cas || name is not ("is" or "matches")))
                throw fields.Refusal(name, "cannot use {expected}: in a rule, it is replaced only in 'is' and 'matches' of a cas");
            if (name == "is" && text.Text.Contains("{expected.json}"))
                throw fields.Refusal(name, "is compared with the unquoted value: write {expected}, not {expected.json}");
        }

        var decode = fields.Choice("decode", "base64", "index");
        if (decode == "index" && Meanings[then] != Meaning.Redirect)
            throw fields.Refusal("decode", "is index, which is only valid for a redirect");
        return new AnswerRule(When(fields, isGrpc), Meanings[then], Where(fields, "value", decode), fields.Line)
        {
            NamesIndex = decode == "index",
            Reference = reference is [var field] ? Where(fields, field, decode: null) : null,
        };
    }

    private static Condition When(YamlFieldReader fields, bool isGrpc)
    {
        if (fields.Has("is") && !fields.Has("json"))
            throw fields.Refusal("is", "requires 'json', which points to the value to compare");
        var statuses = fields.Texts("status").Select(text => isGrpc ? GrpcCode(text) : HttpCode(text));
        return new([.. statuses], Pointer(fields, "json"), fields.Text("is"), ParseText(fields, "matches", Extraction.ParsePattern));

        int HttpCode(string text) =>
            int.TryParse(text, out var code) ? code : throw fields.Refusal("status", $"must be a number; got '{text}'");

        int GrpcCode(string text)
        {
            var code = int.TryParse(text, out var number) ? number : GrpcStatus.Names.IndexOf(text);
            return GrpcStatus.IsDefined(code)
                ? code
                : throw fields.Refusal("status", $"must be a gRPC status, not {text}: choose from {string.Join(", ", GrpcStatus.Names)}");
        }
    }

    /// <summary>Parses a location. With only <c>decode</c> given, the whole body is decoded.</summary>
    private static Extraction? Where(YamlFieldReader fields, string name) => Where(fields, name, fields.Choice("decode", "base64"));

    private static Extraction? Where(YamlFieldReader fields, string name, string? decode) => !fields.Has(name) && decode is not null
        ? Extraction.Parse(Extraction.Body, decode == "base64")
        : ParseText(fields, name, location => Extraction.Parse(location, decode == "base64"));

    private static JsonPointer? Pointer(YamlFieldReader fields, string name) =>
        fields.Text(name) is { } text
            ? JsonPointer.Parse(text) ?? throw fields.Refusal(name, $"must be a JSON pointer, which begins with a slash; got '{text}'")
            : null;

    /// <summary>Parses a field that may be a regular expression; null if it is missing.</summary>
    private static T? ParseText<T>(YamlFieldReader fields, string name, Func<string, T> parse)
        where T : class
    {
        try
        {
            return fields.Text(name) is { } text ? parse(text) : null;
        }
        catch (ArgumentException wrong)
        {
            throw fields.Refusal(name, $"is not a regular expression: {wrong.Message}");
        }
    }

    private int Port(YamlFieldReader fields)
    {
        var name = fields.Text("port") ?? TargetFile.ClientPort;
        return target.Ports.TryGetValue(name, out var port)
            ? port
            : throw fields.Refusal("port", $"must be one of {string.Join(", ", target.Ports.Keys)}");
    }
}
