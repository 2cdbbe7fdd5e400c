using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Checkers.Logs;
using RaftTorture.Running;
using RaftTorture.Running.Files;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Nodes;
using TriggerCondition = RaftTorture.Scenarios.Faults.Triggers.Condition;

namespace RaftTorture.Systems.Described;

/// <summary>A system that a target file describes.</summary>
internal sealed class DescribedSystem(TargetFile target, ImmutableArray<string> moreArguments) : IOperatedSystem, IDisposable
{
    private const string NumberForm = "a whole number", TimeForm = "an ISO 8601 time, or a number of seconds or their fractions since 1970";

    private static readonly TimeSpan StepInterval = TimeSpan.FromMilliseconds(200), LogDelay = TimeSpan.FromMilliseconds(2);

    /// <summary>The timeout for a node's status, readiness, digest and log requests.</summary>
    private static readonly TimeSpan PageLimit = TimeSpan.FromSeconds(3);

    /// <summary>
    /// A Rust panic names its function only if backtraces are on. They stay off for handled errors, where they would be slow.
    /// </summary>
    internal static readonly ImmutableSortedDictionary<string, string> Backtraces =
        ImmutableSortedDictionary<string, string>.Empty.Add("RUST_BACKTRACE", "1").Add("RUST_LIB_BACKTRACE", "0");

    private readonly ConcurrentDictionary<(string Node, IPAddress Address), RoleQuery> _roles = new();
    private readonly ClientErrorOutput _clientErrorOutput = new() { Responses = target.Run.Responses };
    private readonly DescriptionMonitor _monitor = new();
    private readonly SpaceShortage _space = new();
    private readonly MemberListReader _memberLists = new();
    private readonly LoggedLeader? _loggedLeader = target.LeaderLines is { } lines ? new(lines) : null;

    /// <summary>All nodes, known from the first start.</summary>
    private volatile IReadOnlyList<NodeEndpoint>? _all;
    private readonly NodeQuestions _questions = new();
    private readonly NodeQuestions _longQuestions = new(PageLimit);
    private readonly PagePoller _statusPages = new(PageLimit), _readyPages = new(PageLimit);

    /// <summary>The last answer of each node to the request for its status.</summary>
    private readonly ConcurrentDictionary<string, HttpOutcome.Answered> _statusAnswers = new();

    /// <param name="name">As the user has named the system.</param>
    /// <exception cref="PlanException">The file cannot be read, or is not a valid target file.</exception>
    public static SystemFactory KindOf(string name, TargetSource source)
    {
        var (target, options) = (source.Read(), source.ReadOptions());
        var needsImages = NeedsImages(target);
        return FactoryOf(name, target, TargetOf, Create) with
        {
            Title = target.Name,
            Checkout = target.Checkout,
            HasCustomCommands = target.Faults.Any(fault => !fault.Probe.IsEmpty) || !target.Checkers.IsEmpty,
            Options = options,
            ComposeNodes = target.Containers.Compose?.Nodes,
            NeedsImages = needsImages,
            WhyIncomplete = target.WhyIncomplete,
            CanBeLearned = DescriptionExperiment.IsPossible(target),
            Files = plan => FilesOf(TargetOf(plan)).Prepend(source.File),
            Installation = plan => (plan.Traits().IsStepped ? needsImages : target.Image is not null && plan.Traits().HasContainers)
                ? null
                : InstallationOf(TargetOf(plan)),
        };

        TargetFile TargetOf(Plan plan) => options.IsEmpty ? target : source.Read(plan);
    }

    /// <summary>Creates a factory with the settings that apply whether a command line or a unit test names the target file.</summary>
    /// <param name="targetOf">Returns the target with the options of a plan.</param>
    public static SystemFactory FactoryOf(
        string name, TargetFile target, Func<Plan, TargetFile> targetOf, Func<TargetFile, SystemContext, ISystem> create) =>
        new(name, setting => create(targetOf(setting.Plan), setting))
        {
            Warnings = target.Warnings,
            DescribedWorkloads = [.. target.WorkloadOperations.Select(each => each.Syntax.Workload).Distinct()],
            Checks = plan => targetOf(plan).Checks,
            Checkers = (plan, directory) => CheckersOf(targetOf(plan), plan, directory),
            Expected = target.Expected,
            ProtoDescriptors = target.Proto?.DescriptorSet ?? [],
            Trace = target.Trace,
            DiskSizeMib = target.DiskSizeMib,
            LivenessSeconds = target.LivenessSeconds,
        };
    /// <summary>
    /// Whether the system can run only in containers. A file with both an image and a command can also run on this machine, if the
    /// command's program and script are installed.
    /// </summary>
    public static bool NeedsImages(TargetFile target)
    {
        if (target.Image is null)
            return target.Containers.Compose is not null;
        var files = Example(target.Command, target).Take(2).Where((word, index) => index == 0 || word.StartsWith('/'));
        return target.Command.IsEmpty || files.Any(file => ExternalProgram.Locate(file) is null);
    }

    public static DescribedSystem Create(TargetFile target, SystemContext context) =>
        new(target.For(RunOf(context)), context.Plan.NodeArguments)
        {
            Members = OperatorCommands.BehaviorOf(target, context.Plan.LivenessSeconds),
        };

    public static IEnumerable<IChecker> CheckersOf(TargetFile target, Plan plan, RunDirectory directory) => ProgramChecker.AllOf(
        target.For(RunOf(new SystemContext(plan) { RunDirectory = Path.GetFullPath(directory.Path) })),
        plan,
        Path.GetFullPath(directory.History));

    /// <summary>Functions in C# that take the place of the file's fields; null for none.</summary>
    public CodeHooks? Hooks { get; set; }

    public string Name => target.Name;

    public int PeerPort => target.Ports[TargetFile.PeerPort];

    public ImmutableArray<int> ServedPorts => [.. target.Ports.Values.Distinct()];

    /// <remarks>Every client program supports reads, because the harness uses one to check that a node accepts requests.</remarks>
    public ImmutableArray<string> Operations =>
    [
        .. target.Operations.Keys
            .Union(target.ClientPerformsOperations ? [Functions.Read] : [])
            .Union(!target.ClientPerformsOperations || !target.ClientHasRegisters ? []
                : target.CasKeys == CasKeySupport.None ? [Functions.Write]
                : [Functions.Write, Functions.Cas])
            .Union(target.ClientHas(Functions.Txn) ? [Functions.Txn] : [])
            .Union(target.ClientHas(Functions.Delete) ? [OptionalOperations.Delete] : [])
            .Union(target.DetectsDuplicates ? [OptionalOperations.Resend] : [])
            .Union(CreatesInOneRequest ? [OptionalOperations.Create] : [])
            .Except(Hooks?.OpenClient is null ? [] : [OptionalOperations.Delete, OptionalOperations.Resend, OptionalOperations.Create])
            .Union(target.WorkloadOperations.Select(each => each.Syntax.F).Where(f => f != Functions.Read))
            .Union(Hooks?.Operations ?? []),
    ];

    public bool CasCreatesKeys => target.CasKeys == CasKeySupport.All;

    private bool CreatesInOneRequest => CasCreatesKeys && target.Operations.GetValueOrDefault(Functions.Cas)?.Uses("revision") is false;

    public ImmutableArray<CustomFault> Faults =>
        [.. target.Faults.Where(fault => !fault.Probe.IsEmpty).Select(fault => fault.ToFault(target, _clientErrorOutput))];

    public ImmutableArray<CustomFault> LockstepFaults =>
        [.. target.Faults.Where(fault => !fault.NamesProcess).Select(fault => fault.ToFault(target, _clientErrorOutput))];

    public bool CanShareAddress => Hooks is not null;

    public SystemImage Image => new(target.Image) { Needs = target.Files, Settings = target.Containers, Here = target.Here };

    public bool TellsStatus =>
        target.Leader is not null || target.ClientHas("leader") || LogsStatus || Hooks?.ObserveAsync is not null;

    public bool LogsStatus => _loggedLeader is not null;

    public bool UsesHostNames => !target.Peer.Uses("ip") && TargetYaml.ExampleWords(target) is var words
        && words["peers"].Contains(words["node"], StringComparison.Ordinal);

    public bool MakesGrpcCalls => !target.GrpcRequests.IsEmpty;

    public bool ReportsFollowerTerms => target.LeaderLines is not { } lines || lines.Until?.GroupNumberFromName("term") > 0;

    public bool MayInferLeader => !TellsStatus && Hooks is null;

    public bool TellsClock => target.Clock is not null || target.ClientHas("clock");

    public int? Voters => target.Voters;

    public int? MaxValueBytes => target.MaxValueBytes;

    /// <remarks>A local read returns a register, so it cannot be used with a workload that has its own operations.</remarks>
    public bool HasLocalReads =>
        (target.LocalRead is not null || target.ClientHas("local-read"))
        && target.WorkloadOperations.All(each => each.Syntax.Workload != target.Run.Workload);

    public bool HasDigests => target.Digest is not null || target.ClientHas("digest");

    public bool HasOperator => true;

    public ImmutableArray<string> DataFiles => target.DataFiles;

    public MembershipBehavior Members { get; private init; } = OperatorCommands.BehaviorOf(target, livenessSeconds: 0);

    public TimeSpan MaxEffectDelay => TimeSpan.FromSeconds(10);

    public bool AnswersWhenReady => target.Ready.Path is not null;

    public TimeSpan ReadyPatience => target.Ready.Within;

    public bool IsCreatedByCommand => !target.FirstStarted.IsEmpty;

    public bool StartsInOrder => target.StartsInOrder;

    public bool IsDurable => target.IsDurable;

    public bool DelaysFsync => target.DelaysFsync;

    public bool MayLeaveFiles => target.Directory is null;

    public IReadOnlyList<string> UnreadableFields => _monitor.UnreadableFields;

    public IReadOnlyList<string> IgnoredAnswers => _monitor.IgnoredAnswers;

    public IReadOnlyList<string> Notices => _monitor.RedirectNotice is { } notice ? [notice, .. IgnoredAnswers] : IgnoredAnswers;

    public string? NoSpaceRefusal => _space.Refusal;

    public NodeLaunch LaunchOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, bool joins = false)
    {
        _all = all;
        return LaunchOf(target with { Here = endpoint.CopiedFiles ?? target.Here }, endpoint, all, joins);
    }

    private NodeLaunch LaunchOf(TargetFile target, NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, bool joins)
    {
        string[] command = [.. NodeWords.Fill(target.Command, target, endpoint, all)];
        var words = NodeWords.Of(target, endpoint, all);
        var shared = target.UsesSharedDirectory ? target.Run.SharedDirectory : null;
        if (shared is not null)
            Directory.CreateDirectory(target.ConfigFiles.IsEmpty ? shared : words["config"]);
        foreach (var (name, content) in shared is null ? [] : target.ConfigFiles.AsEnumerable())
        {
            var text = content.Fill(words);
            Secrets.Known.LearnFile(name, text);
            File.WriteAllText(Path.Combine(words["config"], name), text);
        }

        return new NodeLaunch(
            [
                .. command.Take(1)
                    .Select(program => target.Image is null ? Installation.ToStart(program) : program)
                    .Select(program => target.Directory is null ? program : Located(program)),
            ],
            [
                .. command.Skip(1),
                .. NodeWords.Fill(target.Arguments, target, endpoint, all),
                .. JoinArguments(),
                .. moreArguments.Select(argument => NodeArgument.For(argument, endpoint.DataDirectory)),
            ])
        {
            Directory = target.Directory?.Fill(words),
            SharedDirectory = shared,
            HasEmptyInput = target.HasEmptyInput,
            Environment = Backtraces.SetItems(target.Environment.Select(each => KeyValuePair.Create(each.Key, each.Value.Fill(words)))),
        };

        IEnumerable<string> JoinArguments()
        {
            if (!joins)
                return endpoint.Node == all[0].Node ? [] : NodeWords.Fill(target.Join, target, endpoint, all);

            // A returning node cannot join through itself, so it is listed last and joins through the first of the others.
            var arguments = target.Operator.GetValueOrDefault(OperatorCommands.Join)?.Arguments ?? target.Join;
            return NodeWords.Fill(arguments, target, endpoint, [.. all.Where(other => other != endpoint), endpoint]);
        }
    }

    public async Task<bool> IsReadyAsync(NodeEndpoint endpoint, CancellationToken cancellation) => target.Ready.Path is not null
        ? await _readyPages.AskAsync(endpoint.Node, new(HttpMethod.Get, $"http://{ReadyAddressOf(endpoint)}"), cancellation)
            is { Status: 200 }
        : await NodeConnector.IsListeningAsync(endpoint.ReachOf(target.Ready.Port), cancellation);

    public string ReadyAddressOf(NodeEndpoint endpoint) =>
        $"{endpoint.ReachOf(target.Ready.Port)}{target.Ready.Path?.Fill(WordsOf(endpoint))}";

    public bool Takes(FaultKind kind) => OperatorCommands.Has(target, kind);

    public bool Shows(TriggerCondition condition) => condition switch
    {
        TriggerCondition.LeaderElected => TellsStatus,
        TriggerCondition.FollowerBehind => target.ClientHas("leader") || target.Leader?.Applied is not null,
        TriggerCondition.WriteInFlight => true,
        _ => false,
    };

    /// <exception cref="ClusterException">A command of the user keeps failing. The message has its last line.</exception>
    public async Task SetUpAsync(NodeEndpoint? node, IReadOnlyList<NodeEndpoint> all, CancellationToken cancellation)
    {
        if (node is null)
        {
            await RunStepAsync("after-start", target.OnceStarted, all[0], all, cancellation);
            if (target.Saved.Keys.Except(target.Run.Saved.Keys).FirstOrDefault() is { } missing)
                throw new ClusterException($"no command of after-start printed the value '{missing}': check its location in 'save'");
            foreach (var request in target.GrpcRequests)
                await LoadSchemaAsync(request, all[0], cancellation);
            return;
        }

        if (node == all[0])
            await RunStepAsync("the first step of after-start", target.FirstStarted, node, all, cancellation);
        await RunStepAsync($"after-start of {node.Node}", target.ForEachStarted, node, all, cancellation);
    }

    public Task AfterRestartAsync(NodeEndpoint node, IReadOnlyList<NodeEndpoint> all, CancellationToken cancellation) =>
        RunStepAsync($"the step after the restart of {node.Node}", target.Restarted, node, all, cancellation);

    /// <remarks>Where only the leader reports an applied index, followers do not count as behind.</remarks>
    public Task<NodeStatus?> ObserveAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        ObserveAsync(endpoint, isIdle: false, cancellation);

    /// <remarks>A node that has just become idle may still have its last log line in the pipe, so this waits briefly.</remarks>
    public async Task<NodeStatus?> ObserveAtRestAsync(NodeEndpoint endpoint, CancellationToken cancellation)
    {
        await Task.Delay(LogsStatus ? LogDelay : TimeSpan.Zero, cancellation);
        return await ObserveAsync(endpoint, isIdle: true, cancellation);
    }

    public void Starting(string node) => _loggedLeader?.Starting(node);

    public void Logged(string node, string line) => _loggedLeader?.Logged(node, line, _monitor);

    public string? WhyNoStatus(NodeEndpoint endpoint) => target.LeaderLines is { } lines
        ? $"it has logged no line that matches '{lines.Leads}': check 'log-line', and that the node flushes its output"
        : WhyStatusIsLate(endpoint) ?? _roles.GetValueOrDefault((endpoint.Node, endpoint.Address))?.WhyNone ?? WhyNoRole(endpoint);

    public string? WhyStatusIsLate(NodeEndpoint endpoint) =>
        _statusPages.HasTimedOut(endpoint.Node) ? $"its status took longer than the limit of {PageLimit.TotalSeconds} s"
        : _roles.GetValueOrDefault((endpoint.Node, endpoint.Address)) is { HasTimedOut: true } role
            ? $"its client program took longer than the limit of {role.Limit.TotalSeconds} s to answer {ClientProgramProtocol.Role}"
        : null;

    /// <summary>The status of a node, and its members. Null if it does not answer in time, or the file does not say how to ask.</summary>
    /// <param name="isIdle">Whether the node's clocks are frozen. If so, the request does not outlive this call.</param>
    public async Task<(NodeStatus Status, ReportedMembers? Members)?> AskStatusAsync(
        NodeEndpoint endpoint, CancellationToken cancellation, bool isIdle = false)
    {
        var status = target.ClientHas("leader") ? await QueryOf(endpoint).AskAsync(cancellation, isIdle)
            : target.Leader is { } leader ? await AskPageAsync(endpoint, leader, isIdle, cancellation)
            : null;

        // A snapshot counts only once the status shows its index. The reply to the snapshot command does not prove that one was taken.
        if (status is { SnapshotIndex: null } && Takes(FaultKind.Snapshot))
            status = status with { SnapshotIndex = 0 };
        return status is null ? null : (status, _memberLists.Read(
            endpoint.Node, status.IsLeader, status.Term, status.VotersText, status.LearnersText, _all ?? [endpoint]));
    }

    public async Task<DateTimeOffset?> ReadClockAsync(NodeEndpoint endpoint, CancellationToken cancellation)
    {
        if (target.ClientHas("clock"))
            return await AskProgramAsync(endpoint, ClientProgramProtocol.Clock, ClockReadingForm.Parse, cancellation);
        if (target.Clock is not { } clock
            || await _questions.GetAsync(endpoint, clock.Port, clock.Path.Fill(WordsOf(endpoint)), cancellation) is not { } answer)
        {
            return null;
        }

        var time = clock.Read(answer);
        _monitor.RecordUntilRead("'time' of 'clock'", endpoint.Node, time is not null, () => Quote(answer, clock.Time, TimeForm));
        return time;
    }

    public async Task<StateDigest?> ReadDigestAsync(NodeEndpoint endpoint, CancellationToken cancellation)
    {
        if (target.ClientHas("digest"))
            return await AskProgramAsync(endpoint, ClientProgramProtocol.Digest, ParseDigest, cancellation);
        if (target.Digest is not { } digest
            || await digest.Request.AskAsync(_longQuestions, endpoint, WordsOf(endpoint), cancellation) is not { } answer)
        {
            return null;
        }

        var (applied, value) = answer.Status is 200 or GrpcStatus.Ok
            ? (digest.Applied.From(answer), DigestText.Normalize(digest.Value.From(answer)))
            : (null, null);
        _monitor.RecordUntilRead("'applied' of 'digest'", endpoint.Node, applied is not null, answer.Quote);
        _monitor.RecordUntilRead("'value' of 'digest'", endpoint.Node, value is not null, answer.Quote);
        return applied is null || value is null ? null : new StateDigest(endpoint.Node, applied, value);

        StateDigest? ParseDigest(string text) => text.Split(' ', 2) is [var index, var hash] && DigestText.Normalize(hash) is { } normal
            ? new StateDigest(endpoint.Node, index, normal)
            : null;
    }

    public IClient OpenLocalClient(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) => target.LocalRead is { } read
        ? new HttpFormClient(target with { Operations = target.Operations.Clear().Add(Functions.Read, read) }, endpoint, all)
        : new ClientProgram([.. NodeWords.Fill(target.Client, target, endpoint, all, ("process", "local"))], _clientErrorOutput)
        {
            Nodes = all,
            StartTimeout = ReadyPatience,
            ReadsLocally = true,
        };

    public INodeApi ApiOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) => new DescribedNodeApi(this, endpoint);

    public IAdminApi AdminOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) =>
        new CommandAdminApi(target, endpoint, all, _clientErrorOutput) { Monitor = _monitor };

    public async Task<DescriptionProposal> ProposeDescriptionAsync(
        ICluster cluster, IReadOnlyList<NodeEndpoint> all, CancellationToken cancellation)
    {
        await using var experiments = new ExperimentCluster(target, cluster, all, cancellation);
        return await new DescriptionExperiment(experiments).RunAsync();
    }

    public async Task<CommittedLog?> ReadLogAsync(NodeEndpoint endpoint, CancellationToken cancellation) => target.Log is { } log
        ? log.Read(endpoint.Node, await _longQuestions.GetAsync(endpoint, log.Port, log.Path.Fill(WordsOf(endpoint)), cancellation))
        : null;

    public IClient OpenClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all)
    {
        var home = all.Single(endpoint => endpoint.Node == node);
        return Hooks?.OpenClient is { } open ? open(home, all)
            : !target.ClientPerformsOperations
                ? new HttpFormClient(target, home, all) { Process = process, Monitor = _monitor, Space = _space }
            : new ClientProgram([.. NodeWords.Fill(target.Client, target, home, all, ("process", $"{process}"))], _clientErrorOutput)
            {
                Syntaxes = target.WorkloadOperations.Select(each => each.Syntax)
                    .Where(syntax => syntax.Workload == target.Run.Workload)
                    .ToDictionary(syntax => syntax.F),
                Nodes = all,
                StartTimeout = ReadyPatience,
                CasKeys = target.CasKeys,
                Space = _space,
            };
    }

    public IClient OpenDirectClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all) =>
        Hooks?.OpenClient is null && !target.ClientPerformsOperations
            ? new HttpFormClient(target, all.Single(each => each.Node == node), all) { Process = process, MaxRedirects = 0, Space = _space }
            : OpenClient(process, node, all);

    public void Dispose()
    {
        _questions.Dispose();
        _longQuestions.Dispose();
        _statusPages.Dispose();
        _readyPages.Dispose();
        foreach (var client in _roles.Values)
            client.Dispose();
    }

    private static RunWords RunOf(SystemContext context) => context.Words with
    {
        Workload = context.Plan.Workload,
        SharedDirectory = context.RunDirectory is { } run ? Path.Combine(run, "shared") : null,
    };

    private async Task<NodeStatus?> ObserveAsync(NodeEndpoint endpoint, bool isIdle, CancellationToken cancellation) =>
        Hooks?.ObserveAsync is { } observeAsync ? await observeAsync(endpoint, _all ?? [endpoint], cancellation)
        : _loggedLeader?.StatusOf(endpoint.Node) ?? (await AskStatusAsync(endpoint, cancellation, isIdle))?.Status;

    private async Task<NodeStatus?> AskPageAsync(NodeEndpoint endpoint, LeaderForm leader, bool isIdle, CancellationToken cancellation)
    {
        var words = WordsOf(endpoint);
        var asking = isIdle ? AskAsync(_questions, cancellation) : _statusPages.AskWithAsync(endpoint.Node, AskAsync, cancellation);
        if (await asking is not { } answer)
            return null;
        _statusAnswers[endpoint.Node] = answer;
        var status = ReadStatus(endpoint, leader, answer, leader.IsLeader(answer, words));
        _monitor.RecordSnapshotField("'snapshot' of 'leader'", status, answer.Quote);
        return status;

        Task<HttpOutcome.Answered?> AskAsync(NodeQuestions questions, CancellationToken timeout) =>
            leader.Request.AskAsync(questions, endpoint, words, timeout);
    }

    /// <param name="parse">Gets what follows <c>OK</c>, and returns null if that is not valid.</param>
    private async Task<T?> AskProgramAsync<T>(NodeEndpoint endpoint, string request, Func<string, T?> parse, CancellationToken cancellation)
    {
        if (await QueryOf(endpoint).AskAsync(request, cancellation) is not { } answer)
            return default;
        var result = ClientProgramProtocol.ResultOf(answer) is { } text ? parse(text) : default;
        _monitor.RecordUntilRead($"the result of {request}", endpoint.Node, result is not null, () => answer);
        return result;
    }

    /// <summary>Reads the fields of a status, and records which of them the answer has.</summary>
    private NodeStatus ReadStatus(NodeEndpoint endpoint, LeaderForm leader, HttpOutcome.Answered answer, bool isLeader)
    {
        var appliedText = leader.Applied?.From(answer);
        var (term, applied) = (ReportedNumber.Parse(leader.Term?.From(answer)), ReportedNumber.Parse(appliedText));
        Record("term", leader.Term, term is not null);
        var whyNoApplied = Record("applied", leader.Applied, applied is not null)
            ?? (appliedText is not null && applied is null
                ? DescriptionMonitor.Describe("'applied' of 'leader'", endpoint.Node, Quote(answer, leader.Applied, NumberForm))
                : null);
        if (isLeader)
            RecordOperatorFields(endpoint, leader, answer);
        return new NodeStatus(endpoint.Node, Math.Max(0, term ?? 0), isLeader, applied ?? 1, applied ?? long.MaxValue)
        {
            SnapshotIndex = ReportedNumber.Parse(leader.Snapshot?.From(answer)),
            WhyNoApplied = whyNoApplied,
            VotersText = leader.Voters?.From(answer),
            LearnersText = leader.Learners?.From(answer),
        };

        string? Record(string name, Extraction? place, bool isRead) => place is null ? null
            : _monitor.Record($"'{name}' of 'leader'", endpoint.Node, isRead, isLeader, () => Quote(answer, place, NumberForm));
    }

    /// <summary>Quotes the value of an unreadable field with the form that it must have, or the answer if it has no value.</summary>
    private static string Quote(HttpOutcome.Answered answer, Extraction? place, string form) => place?.From(answer) is { } text
        ? $"its value is '{LogPatterns.Shorten(text.ReplaceLineEndings(" "))}', but must be {form}"
        : answer.Quote();

    /// <summary>
    /// Records whether the status has the voters, the snapshot and the learners. It may omit the last two while there are none. That is
    /// accepted if the file has the command that creates one, because confirming that fault then tests the field.
    /// </summary>
    private void RecordOperatorFields(NodeEndpoint endpoint, LeaderForm leader, HttpOutcome.Answered answer)
    {
        var changesMembers = Takes(FaultKind.Membership);
        Record("voters", leader.Voters, text => MemberListReader.NamesNodes(text, _all ?? [endpoint], changesMembers), command: null);
        Record("snapshot", leader.Snapshot, text => ReportedNumber.Parse(text) is not null, OperatorCommands.Snapshot);
        Record("learners", leader.Learners, _ => true, OperatorCommands.Add);

        void Record(string name, Extraction? place, Func<string, bool> isValid, string? command)
        {
            if (place is null)
                return;
            var isRead = place.From(answer) is { } text
                ? isValid(text)
                : command is not null && (target.Operator.ContainsKey(command) || place.Pointer?.IsNullIn(answer.Body) == true);
            var form = name == "snapshot" ? NumberForm : MemberListReader.Forms;
            _monitor.RecordUntilRead($"'{name}' of 'leader'", endpoint.Node, isRead, () => Quote(answer, place, form));
        }
    }

    /// <summary>
    /// Explains that a node's last status does not match the leader condition. It is used only when no node is the leader.
    /// </summary>
    private string? WhyNoRole(NodeEndpoint endpoint) =>
        _statusAnswers.GetValueOrDefault(endpoint.Node) is { } answer && !target.Leader!.IsLeader(answer, WordsOf(endpoint))
            ? $"'when' of 'leader' does not match its answer: {answer.Quote()}"
            : null;

    /// <summary>Asks a node for the schema of a call that has none, so that a mistake in the file ends the run before the load.</summary>
    private async Task LoadSchemaAsync(OperationForm request, NodeEndpoint node, CancellationToken cancellation)
    {
        var call = request.Grpc!;
        var client = request.GrpcClientFor(node, call.ExampleWords.ToImmutableDictionary().SetItems(WordsOf(node)));
        for (var start = Stopwatch.GetTimestamp(); ; await StepClock.DelayAsync(StepInterval, cancellation))
        {
            using var deadline = cancellation.WithTimeout(ReadyPatience);
            try
            {
                await call.BindAsync(client, deadline.Token);
                return;
            }
            catch (IOException) when (Stopwatch.GetElapsedTime(start) < ReadyPatience)
            {
                // A node may be ready on one port before it serves another.
            }
            catch (Exception failure) when (failure is IOException or FormatException)
            {
                throw new ClusterException($"{call.Origin}: {failure.Message}", failure);
            }
        }
    }

    /// <summary>Repeats a command until it succeeds, and saves the values in its output that are still missing.</summary>
    /// <param name="what">For the message.</param>
    private async Task RunStepAsync(
        string what, ImmutableArray<Argument> step, NodeEndpoint node, IReadOnlyList<NodeEndpoint> all, CancellationToken cancellation)
    {
        if (step.IsEmpty)
            return;
        ImmutableArray<string> command = [.. NodeWords.Fill(step, target, node, all)];
        var start = StepClock.Now;
        CommandResult result;
        while ((result = await RunWords.TryRunAsync(command, ReadyPatience, cancellation)).WhyFailed is { } why)
        {
            if (StepClock.Now - start > ReadyPatience)
                throw new ClusterException($"{what} did not succeed within {ReadyPatience.TotalSeconds} s: {why}");
            await StepClock.DelayAsync(StepInterval, cancellation);
        }

        foreach (var (name, location) in target.Saved)
        {
            if (location.From(result.Output) is { Length: > 0 } value && target.Run.Saved.TryAdd(name, value))
                Secrets.Known.Learn(name, value);
        }
    }

    /// <summary>
    /// Describes the installed program. The command's second word counts as part of it if it is a file next to the target file, such as a
    /// script.
    /// </summary>
    public static Installation InstallationOf(TargetFile target)
    {
        var files = Example(target.Command, target).Take(2)
            .Where((word, index) => index == 0 || word.StartsWith($"{target.Here}/", StringComparison.Ordinal));
        return new Installation(target.Name, [.. files], [.. Example(target.VersionCommand, target)], target.Install);
    }

    /// <summary>The programs of nodes and clients, the files among their arguments, the Compose file and the schemas.</summary>
    private static IEnumerable<string> FilesOf(TargetFile target)
    {
        var words = new[] { target.Command, target.Client }.SelectMany(command =>
            Example(command, target).Select((word, index) => index == 0 ? ExternalProgram.Locate(word) : word.Split('=')[^1]));
        return words.Concat(target.Files).Concat(target.Containers.Compose?.Files ?? []).Concat(target.Proto?.Paths ?? []).OfType<string>()
            .Where(path => !path.StartsWith("/dev/", StringComparison.Ordinal) && File.Exists(path) && new FileInfo(path).Length > 0);
    }

    private static IEnumerable<string> Example(ImmutableArray<Argument> command, TargetFile target) =>
        NodeWords.Fill(command, target, NodeWords.ExampleNode, [NodeWords.ExampleNode], ("process", "0"));

    /// <summary>
    /// Makes the path of a program absolute, because it is relative to the harness's directory and the node may start in another.
    /// </summary>
    private static string Located(string program) => program.Contains('/') && File.Exists(program) ? Path.GetFullPath(program) : program;

    private RoleQuery QueryOf(NodeEndpoint endpoint) => _roles.GetOrAdd((endpoint.Node, endpoint.Address), _ =>
        new([.. NodeWords.Fill(target.Client, target, endpoint, _all ?? [endpoint], ("process", "status"))],
            endpoint.Node, _clientErrorOutput)
        {
            ProgramTimeout = ReadyPatience,
            Nodes = _all ?? [endpoint],
            Monitor = _monitor,
            HasVoters = Takes(FaultKind.Membership) ? text => MemberListReader.NamesNodes(text ?? "", _all ?? [], needsAll: true) : null,
        });

    private IReadOnlyDictionary<string, string> WordsOf(NodeEndpoint endpoint) => NodeWords.Of(target, endpoint, _all ?? [endpoint]);
}

/// <summary>The parts of a system that a test has written in C#.</summary>
/// <param name="OpenClient">Gets the node of the client, and all nodes. Null to use the operations of the file.</param>
/// <param name="ObserveAsync">Asks one of all nodes for its status. Null to ask as the file says.</param>
internal sealed record CodeHooks(
    ImmutableArray<string> Operations,
    Func<NodeEndpoint, IReadOnlyList<NodeEndpoint>, IClient>? OpenClient,
    Func<NodeEndpoint, IReadOnlyList<NodeEndpoint>, CancellationToken, Task<NodeStatus?>>? ObserveAsync);
