using RaftTorture.Running.Files;
using RaftTorture.Running.TestData;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Operations;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Systems.Described;

/// <summary>Parses a target file. Errors are reported with their line before anything is started.</summary>
internal static class TargetYaml
{
    private const string Data = "{data}/";

    private static readonly string[] Known =
    [
        "name", "command", "arguments", "join", "directory", "peer", "ports", "environment", "image", "files", "start", "after-start", "durable", "ready", "leader", "clock", "operator", "log", "trace", "client",
        Functions.Read, Functions.Write, Functions.Cas, Functions.Txn, "data-files", "log-patterns", "resources", "voters", "digest",
        "local-read", "install", "version-command", "workloads", "config-files", "faults", "checkers", "capture-messages",
        "proto", "proto-path", Functions.Delete, "detects-duplicates",
        "user", "data", "compose", "peer-separator", "max-value-bytes", "status-checks", "expected", "fail-on", "wall-clocks",
        "disk-size-mib", "witnesses", "operations", "liveness-seconds", "stdin", "key-ttl-seconds", "max-clock-jump-seconds",
        "stale-reads", "monotonic-reads", "delayed-fsync",
    ];

    /// <summary>The fields that may have the value <c>client</c>.</summary>
    private static readonly string[] ClientFields = ["leader", "clock", "digest", "local-read", Functions.Txn, Functions.Delete];

    /// <summary>Formatting a terabyte takes too long for a test.</summary>
    private const int MinDiskSizeMib = 320, MaxDiskSizeMib = 65_536;

    private const int MaxLivenessSeconds = 86_400;

    /// <param name="yaml">The content of the file.</param>
    /// <param name="inCode">The description given in C# code, whose ports, command and operations the file may then omit; otherwise
    /// null.</param>
    /// <param name="mayBeIncomplete">Whether it may lack what <c>target check</c> can find by experiment.</param>
    /// <param name="checkout">The second checkout in which its paths lie; null for its own.</param>
    /// <exception cref="PlanException">The file is invalid. The message has the line and the problem.</exception>
    public static TargetFile Parse(
        string yaml, string path, TargetFile? inCode = null, bool mayBeIncomplete = false, Checkout? checkout = null)
    {
        var stream = YamlFile.Load(yaml, path);
        var target = stream.Documents is [{ RootNode: var root }, ..]
            ? TargetOf(new YamlFieldReader(path, "a target file", root).Only(Known), path, root, inCode, checkout)
            : throw new PlanException($"{path} is empty: `raft-torture target new` writes a template");
        return target.WhyIncomplete is { } why && !mayBeIncomplete ? throw new PlanException(why) : target;
    }

    private static TargetFile TargetOf(YamlFieldReader fields, string path, YamlNode root, TargetFile? inCode, Checkout? checkout)
    {
        var ports = inCode is null || fields.Has("ports") ? PortsOf(fields) : inCode.Ports;
        var steps = fields.Fields("after-start")?.Only("first", "each", "once", "restart", "save");
        var here = Path.GetDirectoryName(Path.GetFullPath(path))!;
        here = checkout?.Locate(here) ?? here;
        var target = new TargetFile
        {
            Name = fields.Text("name") ?? Path.GetFileNameWithoutExtension(path),
            Here = here,
            Checkout = checkout,
            Proto = GrpcCallParser.ParseProto(fields, here),
            Ports = ports,
            Peer = fields.Text("peer") ?? inCode?.Peer ?? "{ip}:{port.peer}",
            PeerSeparator = fields.Text("peer-separator") ?? ",",
            MaxValueBytes = fields.Number("max-value-bytes", ReadableTestData.MinValueBytes),
            Saved = OperationFormParser.Saved(steps?.Fields("save")),
            UsesSharedDirectory = fields.Has("config-files") || root.AllNodes.OfType<YamlScalarNode>().Any(text => Uses(text, "shared")),
            Image = fields.Text("image"),
            Files = [.. fields.Texts("files").Select(file => checkout?.LocateWord(file) ?? file)],
            StartsInOrder = fields.Choice("start", "together", "in-order") == "in-order",
            HasEmptyInput = fields.Choice("stdin", "open", "empty") == "empty",
            IsDurable = fields.Boolean("durable") ?? true,
            DelaysFsync = IsSet(fields, "delayed-fsync"),
            Ready = new ReadyForm(ports[TargetFile.ClientPort], null, ReadyForm.UsualPatience),
        };
        var words = new TemplateParser(fields, target);
        var forms = new OperationFormParser(words, target);
        target = target with
        {
            Containers = ContainerSettings.Parse(fields, target),
            Command = words.Arguments("command"),
            Arguments = words.Arguments("arguments"),
            Install = fields.Text("install"),
            VersionCommand = words.Arguments("version-command"),
            Join = words.Arguments("join"),
            Directory = words.Template(fields, "directory"),
            Client = words.Arguments(fields, "client", "process"),
            Environment = words.Templates(fields.Fields("environment")),
            FirstStarted = words.Arguments(steps, "first"),
            ForEachStarted = words.Arguments(steps, "each"),
            OnceStarted = words.Arguments(steps, "once"),
            Restarted = words.Arguments(steps, "restart"),
            ConfigFiles = ConfigFilesOf(fields.Fields("config-files"), words),
            Faults = FaultCommands.Parse(fields.Fields("faults"), words, fields.Has("client")),
            Checkers = CheckersOf(fields.Fields("checkers"), words),
            Operator = OperatorCommands.Parse(fields.Fields("operator"), words, forms),
            RemovedMembersRun = OperatorCommands.RemovedMembersRun(fields.Fields("operator")),
            Ready = forms.Ready(fields.Fields("ready")),
            ClientFields = [.. ClientFields.Where(name => IsOfClient(fields, name))],
            Leader = forms.Leader(UnlessOfClient("leader")),
            LeaderLines = LeaderLinesOf(UnlessOfClient("leader")),
            DetectsDuplicates = fields.Boolean("detects-duplicates") ?? false,
            Clock = forms.Clock(UnlessOfClient("clock")),
            Voters = fields.Number("voters", min: 1),
            Digest = forms.Digest(UnlessOfClient("digest")),
            LocalRead = forms.LocalRead(UnlessOfClient("local-read")),
            CasKeys = CasKeysOf(fields),
            Log = forms.Log(fields.Fields("log")),
            Trace = TraceOf(fields),
            DataFiles = [.. fields.Texts("data-files").Select(glob => InDataDirectory(fields, glob))],
            Checks = ChecksOf(fields),
            DiskSizeMib = fields.Number("disk-size-mib", MinDiskSizeMib, MaxDiskSizeMib) ?? SystemFactory.DefaultDiskSizeMib,
            LivenessSeconds = fields.Number("liveness-seconds", 1, MaxLivenessSeconds),
            Expected = fields.FieldsUnlessEmpty("expected")?.Only("findings", "gaps") is { } expected
                ? new(ReasonsOf(expected.FieldsUnlessEmpty("findings")), ReasonsOf(expected.FieldsUnlessEmpty("gaps")))
                : null,
            Operations = forms.All(fields),
            WorkloadOperations = [.. forms.Workloads(fields)],
            ClientHasRegisters = !fields.Has("workloads") || OperationFormParser.WorkloadNames(fields).Contains(RegisterWorkload.Name),
        };
        if (inCode is null)
            Demand(fields, target);
        ValidateReferences(fields, target, path, root);
        words.DemandFilled(path, root);
        if (forms.Missing is [var missing, ..] && !DescriptionExperiment.IsPossible(target))
            throw new PlanException(missing);
        return target with
        {
            GrpcRequests = [.. forms.GrpcRequests],
            Warnings = [.. target.Containers.Warnings, .. forms.Warnings.Distinct(), .. BareIdWarnings(fields)],
            WhyIncomplete = forms.Missing is [var first, ..] ? $"{first}. `raft-torture target check` can find that by experiment" : null,
        };

        YamlFieldReader? UnlessOfClient(string name) => IsOfClient(fields, name) ? null : fields.Fields(name);
    }

    private static IEnumerable<string> BareIdWarnings(YamlFieldReader fields) =>
        from findings in new[] { fields.FieldsUnlessEmpty("expected")?.FieldsUnlessEmpty("findings") }.OfType<YamlFieldReader>()
        from id in findings.Names.Where(LoggedError.IsBareId)
        select findings.Refusal(id, "excuses every crash that prints no message: make the node print a message or a stack trace").Message;

    private static ImmutableSortedDictionary<string, string> ReasonsOf(YamlFieldReader? fields) =>
        (fields?.Names ?? []).ToImmutableSortedDictionary(
            name => name,
            name => fields!.Demand(name).Trim() is { Length: > 0 } reason
                ? reason
                : throw fields.Refusal(name, "needs the reason why it is expected"));

    private static bool Uses(YamlScalarNode text, string word) => new TextTemplate(text.Value ?? "").Uses(word);

    private static ImmutableSortedDictionary<string, TextTemplate> ConfigFilesOf(YamlFieldReader? files, TemplateParser words) =>
        files?.Names.FirstOrDefault(name => !Plan.CanBeFolder(name)) is { } path
            ? throw files.Refusal(path, "must be the name of a file, without a directory: it is written to {config}")
            : words.Templates(files);

    private static ImmutableSortedDictionary<string, ImmutableArray<Argument>> CheckersOf(YamlFieldReader? fields, TemplateParser words) =>
        (fields?.Names ?? []).ToImmutableSortedDictionary(name => name, name => words.Arguments(fields, name) is [_, ..] command
            ? command
            : throw fields!.Refusal(name, "needs a program"));

    /// <summary>Refuses a placeholder whose value nothing in the file provides.</summary>
    private static void ValidateReferences(YamlFieldReader fields, TargetFile target, string path, YamlNode root)
    {
        var consume = target.WorkloadOperations.FirstOrDefault(each => each.Syntax.F == Functions.Consume).Form;
        var read = target.Operations.GetValueOrDefault(Functions.Read);
        if (target.Operations.GetValueOrDefault(Functions.Cas)?.Uses("revision") == true && !HasReference(read))
            throw fields.Refusal(Functions.Cas, "has {revision}: add 'revision' to each rule of 'read' that has 'then: ok'");
        var hasIds = target.Operations.GetValueOrDefault(Functions.Write) is { } write && write.Uses("process") && write.Uses("request");
        if (target.DetectsDuplicates && !target.ClientPerformsOperations && !hasIds)
            throw fields.Refusal("detects-duplicates", "needs a 'write' that identifies each request by {process} and {request}");
        if (target.Operations.ContainsKey(OptionalOperations.Delete) && !target.Operations.ContainsKey(Functions.Write))
            throw fields.Refusal(Functions.Delete, "also needs a 'write' request");
        if (target.WorkloadOperations.Any(each => each.Form?.Uses("tag") == true) && !HasReference(consume))
            throw fields.Refusal("workloads", "has {tag}: add 'tag' to each rule of 'consume' that has 'then: ok'");
        if (target.ConfigFiles.IsEmpty && root.AllNodes.OfType<YamlScalarNode>().FirstOrDefault(text => Uses(text, "config")) is { } user)
            throw YamlFieldReader.Refusal(path, user, "{config} is the directory of 'config-files', but there are none");
        if (!target.Saved.IsEmpty && target.FirstStarted.IsEmpty && target.ForEachStarted.IsEmpty && target.OnceStarted.IsEmpty)
            throw fields.Refusal("after-start", "has 'save', but no 'first', 'each' or 'once' whose output could have the values");
        if (OperatorCommands.WhyIncomplete(target) is { } missing)
            throw fields.Refusal("operator", missing);

        static bool HasReference(OperationForm? form) =>
            form?.Answers.All(rule => rule.Then != Meaning.Ok || rule.Reference is not null) == true;
    }

    /// <summary>A system that serves clients and peers on the same port names it only once.</summary>
    private static ImmutableSortedDictionary<string, int> PortsOf(YamlFieldReader fields)
    {
        var named = fields.Fields("ports") ?? throw fields.Refusal("a target file needs 'ports', such as ports: {client: 8000, peer: 8001}");
        var ports = named.Names.ToImmutableSortedDictionary(
            name => name,
            name => named.Number(name) is { } port and > 0 and < 65536 ? port : throw named.Refusal(name, "is not a port"));
        return ports.TryGetValue(TargetFile.ClientPort, out var client)
            ? ports.ContainsKey(TargetFile.PeerPort) ? ports : ports.Add(TargetFile.PeerPort, client)
            : throw named.Refusal("ports needs a 'client': the port for reads and writes");
    }

    /// <summary>Whether a field says that the client program does this: <c>leader: client</c>.</summary>
    internal static bool IsOfClient(YamlFieldReader fields, string name) =>
        fields.Has("client") && fields.Find(name) is YamlScalarNode && fields.Choice(name, "client") is not null;

    private static CasKeySupport CasKeysOf(YamlFieldReader fields) => fields.Fields(Functions.Cas)?.Choice("keys", "all", "existing", "none") switch
    {
        "existing" => CasKeySupport.Existing,
        "none" => CasKeySupport.None,
        _ => CasKeySupport.All,
    };

    /// <summary>Only files in the data directory with this extension are copied to the run directory and found there.</summary>
    private static string? TraceOf(YamlFieldReader fields) => fields.Text("trace") switch
    {
        null => null,
        var path when path.StartsWith(Data, StringComparison.Ordinal) && path.EndsWith(".ndjson", StringComparison.Ordinal) => path[Data.Length..],
        var other => throw fields.Refusal(
            "trace", $"must be a file in {{data}} that ends in .ndjson, such as {{data}}/trace.ndjson; got '{other}'"),
    };

    private static string InDataDirectory(YamlFieldReader fields, string glob) =>
        glob.StartsWith(Data, StringComparison.Ordinal) && !glob.Split('/').Any(name => name is "" or "." or "..")
            ? glob[Data.Length..]
            : throw fields.Refusal("data-files", $"must be files in {{data}}, such as \"{{data}}/wal/*.log\"; got '{glob}'");

    private static NodeChecks ChecksOf(YamlFieldReader fields)
    {
        var patterns = fields.Fields("log-patterns")?.Only("fail", "ignore", "defaults");
        var bounds = fields.Fields("resources")?.Only([.. Resource.All.Select(resource => resource.Key)]);
        string[] names =
        [
            StatusVerdict.OneLeader, StatusVerdict.RisingTerms, StatusVerdict.RisingApplied, StatusVerdict.SameLog, StatusVerdict.Majority,
            StatusVerdict.NamedSuccessor,
        ];
        var status = fields.Fields("status-checks")?.Only(names);
        var isDurable = fields.Boolean("durable") ?? true;
        string[] warnings =
            [.. Lockstep.ClusterChecks.All.Where(check => check.NeedsFailOn).Select(check => check.Id), .. OperationVerdict.WarningIds];
        return new NodeChecks
        {
            FailOn = fields.Texts("fail-on").Except(warnings).FirstOrDefault() is { } unknown
                ? throw fields.Refusal("fail-on", $"has '{unknown}', which is not a warning: choose from {string.Join(", ", warnings)}")
                : fields.Texts("fail-on"),
            Operations = OperationsOf(fields.Fields("operations")?.Only("stop-signal", "stop-timeout-seconds", "downgrade")),
            Witnesses = fields.Texts("witnesses"),
            AllowsStaleReads = IsSet(fields, "stale-reads"),
            HasMonotonicReads = fields.Boolean("monotonic-reads") ?? false,
            SynchronizesWallClocks = fields.Choice("wall-clocks", "independent", "synchronized") == "synchronized",
            KeyTtlSeconds = fields.Number("key-ttl-seconds", min: 1),
            MaxClockJumpSeconds = fields.Number("max-clock-jump-seconds"),
            CapturesMessages = fields.Boolean("capture-messages") ?? true,
            Skipped = [.. names.Where(name => !(status?.Boolean(name) ?? (isDurable || name != StatusVerdict.RisingTerms)))],
            DefaultPatterns = patterns?.Boolean("defaults") ?? true,
            Fail = PatternsOf(patterns, "fail"),
            Ignore = PatternsOf(patterns, "ignore"),
            Bounds = (bounds?.Names ?? []).ToImmutableSortedDictionary(name => name, name => bounds!.Number(name)!.Value),
        };
    }

    /// <summary>The field is a boolean, or compares the value of an option, whose placeholder is filled in by now.</summary>
    private static bool IsSet(YamlFieldReader fields, string name)
    {
        if (fields.Find(name) is not YamlMappingNode)
            return fields.Boolean(name) ?? false;
        var condition = fields.Fields(name)!.Only("when", "is");
        var value = condition.Demand("when");
        return condition.Has("is")
            ? condition.Texts("is").Contains(value)
            : throw condition.Refusal($"{name} needs an 'is': the values of 'when' with which it is true");
    }

    private static OperationSettings OperationsOf(YamlFieldReader? fields) => new()
    {
        GivenStopSignal = fields?.Choice("stop-signal", [.. OperationSettings.StopSignals]),
        GivenStopTimeoutSeconds = fields?.Number("stop-timeout-seconds", 1, OperationSettings.MaxStopTimeoutSeconds),
        Downgrade = fields?.Boolean("downgrade") ?? false,
    };

    private static LeaderLines? LeaderLinesOf(YamlFieldReader? fields)
    {
        if (fields?.Has("log-line") != true)
            return fields?.Has("until") == true ? throw fields.Refusal("until", "needs 'log-line', the pattern a new leader logs") : null;
        if (fields.Names.Except(["log-line", "until"]).FirstOrDefault() is { } other)
            throw fields.Refusal(other, "belongs to a status request and cannot be combined with 'log-line': keep one of them");
        var lines = new LeaderLines(Pattern("log-line"), fields.Has("until") ? Pattern("until") : null);
        return lines.Until?.GroupNumberFromName("term") > 0 && lines.Leads.GroupNumberFromName("term") < 0
            ? throw fields.Refusal("until", "has the group 'term', which 'log-line' lacks: add it there, or leave it out")
            : lines;

        Regex Pattern(string name) => WhyUnusable(fields.Demand(name)) is { } why
            ? throw fields.Refusal(name, $"is an unusable pattern: {why}")
            : LogPatterns.Parse(fields.Demand(name));
    }

    private static ImmutableArray<string> PatternsOf(YamlFieldReader? fields, string name)
    {
        var patterns = fields?.Texts(name) ?? [];
        foreach (var pattern in patterns)
        {
            if (WhyUnusable(pattern) is { } why)
                throw fields!.Refusal(name, $"has an unusable pattern: {why}");
        }

        return patterns;
    }

    private static string? WhyUnusable(string pattern)
    {
        try
        {
            return LogPatterns.Parse(pattern).ToString() == "" ? "an empty pattern matches every line" : null;
        }
        catch (PlanException wrong)
        {
            return wrong.Message;
        }
    }

    private static void Demand(YamlFieldReader fields, TargetFile target)
    {
        if (target.Command.IsEmpty && target.Arguments.IsEmpty && target.Image is null && target.Containers.Compose is null)
            throw fields.Refusal("a target file needs a 'command' that starts a node, or an 'image'");
        if (!target.Arguments.IsEmpty && (target.Image is null || !target.Command.IsEmpty))
            throw fields.Refusal("arguments", "requires 'image' and excludes 'command': put a command's arguments into 'command'");
        if (target.ClientPerformsOperations)
            return;
        var hasRequests = target.WorkloadOperations.Any(each => each.Form is not null)
            || (target.Operations.ContainsKey(Functions.Read) && target.Operations.ContainsKey(Functions.Write));
        if (!target.Client.IsEmpty)
            DemandStatusProgram(fields, target, hasRequests);
        if (!hasRequests)
            throw fields.Refusal("a target file needs a 'read' and a 'write', or a 'client' program that does them");
        if (target.CasKeys == CasKeySupport.None)
            throw fields.Refusal(Functions.Cas, "has 'keys: none', which is only for a 'client' program: remove 'cas' instead");
    }

    /// <summary>Validates a file that has both requests and a client program, which then performs no operation.</summary>
    private static void DemandStatusProgram(YamlFieldReader fields, TargetFile target, bool hasRequests)
    {
        const string advice = "performs all operations or none";
        if (!hasRequests && target.Operations.ContainsKey(OptionalOperations.Delete))
            throw fields.Refusal(Functions.Delete, "is a request, but the client program does all operations: write 'delete: client'");
        if (!hasRequests)
            throw fields.Refusal("client", $"{advice}: remove the requests, or describe both 'read' and 'write'");
        if (Array.Find([Functions.Delete, Functions.Txn], target.ClientHas) is { } operation)
            throw fields.Refusal(operation, $"must be a request too: a program {advice}");
        if (target.ClientFields.IsEmpty && !target.Operator.Values.Any(command => command.IsClientLine))
            throw fields.Refusal("client", "is not used, because the operations are requests: remove it or them, or add 'leader: client'");
    }

    /// <summary>Values of an example node, used to find out which placeholders exist.</summary>
    internal static IReadOnlyDictionary<string, string> ExampleWords(TargetFile target)
    {
        var node = NodeWords.ExampleNode;
        return NodeWords.WithPeer(NodeWords.Of(target, node, [node]), node, target, node, [node]);
    }
}
