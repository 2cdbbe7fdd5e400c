using RaftTorture.Checking.Checkers.Logs;
using RaftTorture.Checking.Streaming;
using RaftTorture.Running.Execution;
using RaftTorture.Running.Files;
using RaftTorture.Running.Recording;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Operations;
using RaftTorture.Scenarios.Schedules;

namespace RaftTorture.Running;

/// <summary>Runs the phases of a plan against a cluster in real time, from set-up to the final reads, and records what happens.</summary>
internal sealed class Runner : IDisposable
{
    private const long StatusIntervalNs = 2_000_000_000;

    /// <summary>The time limit of a check during the run, which must not take the cores from the cluster for long.</summary>
    private static readonly TimeSpan CheckLimit = TimeSpan.FromSeconds(0.5);

    /// <summary>How long an interrupted run waits for the nodes that it restarts.</summary>
    private static readonly TimeSpan RestartGrace = TimeSpan.FromSeconds(8);

    private readonly CancellationTokenSource _giveUp = new();
    private readonly Plan _plan;
    private readonly ICluster _cluster;
    private readonly HistoryRecorder _recorder;
    private readonly HistorySoFar _history;
    private readonly RunJournal _journal;
    private readonly RunClock _clock;
    private readonly ViolationWatch? _watch;
    private readonly LeaderWatch _leaders;
    private readonly NodeWatch _nodes;
    private readonly Nemesis _nemesis;
    private readonly ClientRouter _router;
    private readonly ClientsServedCheck _clientsServedCheck;
    private readonly CatchUpCheck _catchUpCheck;
    private readonly FinalReadsCheck _finalReads;
    private readonly WritesInFlight _writes = new();
    private readonly StoppedNodes _stopped = new();

    /// <summary>Started when the cluster is up, because only then it is known whether its leader can be found.</summary>
    private readonly Lazy<ScheduleRun> _schedule;

    /// <summary>The wait for recovery after the heal, or for the final reads if they stall.</summary>
    private StallWait _wait = new();
    private ReplicaCheck? _replicas;
    private IReadOnlyList<StateDigest> _initialDigests = [];
    private Verdict? _powerCuts;
    private long _statusDueNs = StatusIntervalNs;
    private IReadOnlyList<CommittedLog> _logs = [];

    /// <summary>The failure of the liveness phase, which stands if the final reads are cut short; null if it had none.</summary>
    private Verdict? _stall;

    /// <summary>
    /// The plan's limit, and the time that a client needs to start again after a timeout, for which the cluster is not to blame.
    /// </summary>
    private TimeSpan _livenessLimit;

    /// <param name="watch">Ends the load at the first violation; null if the history is checked only at the end.</param>
    private Runner(
        Plan plan, ICluster cluster, HistoryRecorder recorder, HistorySoFar history, RunJournal journal, ViolationWatch? watch,
        Lazy<ScheduleRun> schedule)
    {
        var clock = journal.Clock;
        _watch = watch;
        _plan = plan;
        _cluster = cluster;
        _recorder = recorder;
        _history = history;
        _journal = journal;
        _clock = clock;
        _schedule = schedule;
        _leaders = new LeaderWatch(cluster, journal, clock, () => TimeSpan.FromTicks(schedule.Value.PollNs() / 100));
        _nodes = new NodeWatch(plan, cluster, journal);
        _nemesis = new Nemesis(cluster, recorder, journal, _stopped, new ClusterViewBuilder(cluster, _leaders, _nodes, _writes, clock))
        {
            IsFinding = exit => watch is not null && !exit.IsFromOutside && MustStart(exit.Node),
            GiveUp = _giveUp.Token,
        };
        _catchUpCheck = new CatchUpCheck(cluster, () => NodeTargets.Members(plan.Nodes, _nemesis.View));

        // Maelstrom's own workloads test what each node knows, and have no leader.
        var staysHome = WorkloadCatalog.MaelstromNames.Contains(plan.Workload);
        _router = new ClientRouter(cluster.Nodes, _leaders.LeaderFor, staysHome);
        _clientsServedCheck = new ClientsServedCheck(cluster.Nodes.Take(plan.Concurrency), _router);
        _finalReads = new FinalReadsCheck(plan, cluster);
    }

    /// <summary>Runs all phases. History, receipts and leaders are written to the run directory while they happen.</summary>
    /// <param name="cluster">Not yet started. The caller disposes it.</param>
    /// <param name="interrupt">Ends the run early, after the faults are healed.</param>
    /// <exception cref="ClusterException">The cluster does not start.</exception>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    public static async Task<RunEvidence> RunAsync(
        Plan plan, ICluster cluster, Workload workload, IGeneratedSchedule schedule, RunJournal journal, LatenessWatch lateness,
        CancellationToken interrupt)
    {
        var allowsStaleReads = journal.Directory.ReadChecks() is { AllowsStaleReads: true };
        var stops = plan.StopAtViolation && OperationTest.Find(plan.Operation) is not { DisplacesNode: true };
        await using var watch = stops ? new ViolationWatch(plan, workload, allowsStaleReads) : null;
        await using var recorder = new HistoryRecorder(journal.Directory.History, journal.Clock, watch is null ? null : watch.Recorded);
        var history = new HistorySoFar(plan, workload, recorder, allowsStaleReads);
        await using var passes = new ReadPasses(plan, cluster, recorder, history);
        var generators = new Lazy<ScheduleRun>(() => schedule.Start(workload, TraitsOf(plan, cluster, journal.Directory)));
        using var runner = new Runner(plan, cluster, recorder, history, journal, watch, generators)
        {
            Lateness = lateness,
            Passes = passes,
        };
        await using var grace = interrupt.Register(() => runner._giveUp.CancelAfter(RestartGrace));
        var liveness = await runner.PlayAsync(workload, interrupt);
        journal.Retract(runner._stopped.Contradictions);
        var replicas = runner._replicas?.Verdict;
        Verdict?[] witnessed = await cluster.WhyLostAsync() is { } lost ? runner.WithoutHost(lost) :
        [
            ProcessesVerdict.Of(runner.Exits(), journal.Clock.StartNs),
            runner._schedule.Value.ScriptResult(),
            runner._powerCuts,
            runner.Progress(isComplete: liveness is not null),
            liveness ?? runner._stall,
            liveness is not null || watch?.Violation is not null || replicas?.Validity == Validity.Invalid ? replicas : null,
            watch?.Violation,
            cluster.UnreadableFields is [_, ..] fields ? new(RunEvidence.Description, Validity.Unknown, string.Join("; ", fields)) : null,
            cluster.SummarizeNetwork(recorder.Snapshot().Count(e => e.Type == EventType.Invoke)),
        ];
        await recorder.DisposeAsync(); // The verdict must not rest on a history that is not on the disk.
        journal.Directory.TryAppend(journal.Directory.CommittedLogs, runner._logs);
        var coverage = runner._schedule.Value.Coverage([.. journal.Receipts], cluster.WhyUnsupported);
        var untested = allowsStaleReads ? StaleReadPromise.WaivedRules : [];
        return new RunEvidence(recorder.Snapshot(), [.. journal.Receipts], [.. witnessed.OfType<Verdict>()], runner._logs)
        {
            Coverage = [.. coverage.Select(situation => situation with { Rules = situation.Rules.RemoveRange(untested) })],
        };
    }

    public void Dispose()
    {
        _finalReads.Dispose();
        _giveUp.Dispose();
    }

    public required LatenessWatch Lateness { private get; init; }

    public required ReadPasses Passes { private get; init; }

    private bool SkipsFinalChecks => OperationVerdict.SkipsFinalChecks(_schedule.Value.ScriptResult());

    private static ClusterTraits TraitsOf(Plan plan, ICluster cluster, RunDirectory directory) =>
        new(cluster.TellsStatus || cluster.InfersLeader, cluster.Voters)
        {
            CanPause = cluster.WhyUnsupported(FaultKind.Pause) is null,
            IsLeaderInferred = cluster.InfersLeader,
            IsCreatedByCommand = cluster.IsCreatedByCommand,
            MissingKinds = OperationTest.Find(plan.Operation)?.OptionalKinds.RemoveAll(kind => cluster.WhyUnsupported(kind) is null) ?? [],
            Witnesses = directory.ReadChecks()?.Witnesses ?? [],
        };

    /// <summary>
    /// Runs load and faults, heals the faults, and reads every key back. An interrupt ends the current phase and skips the others,
    /// except the heal. A finding does the same in a run that stops at one.
    /// </summary>
    /// <returns>Whether the cluster recovered; null if an interrupt or a violation came before that was known.</returns>
    private async Task<Verdict?> PlayAsync(Workload workload, CancellationToken interrupt)
    {
        _journal.Enter(Phase.SetUp);
        _cluster.LogTo(_journal.Log);
        if (!await IsUpAsync(interrupt))
            return null;
        var readyNs = _clock.NowNs;
        _journal.NoticeNew(_cluster.Notices);
        _initialDigests = _schedule.Value.Exam is null ? [] : await _cluster.ReadDigestsAsync(CancellationToken.None);
        using var stopWatch = new CancellationTokenSource();
        var polling = _watch?.PollAsync(Finding, stopWatch.Token) ?? Task.CompletedTask;
        var watching = Task.WhenAll(_leaders.WatchAsync(stopWatch.Token), polling);
        var sampling = _nodes.SampleAsync(stopWatch.Token);
        using var cut = CancellationTokenSource.CreateLinkedTokenSource(interrupt, _watch?.Found ?? CancellationToken.None, _cluster.Lost);
        try
        {
            await using var interpreter = new Interpreter(_plan, _cluster, _recorder, _clock, Performed, _writes.Began, _router);
            _livenessLimit = TimeSpan.FromSeconds(_plan.LivenessSeconds) + await interpreter.StartClientsAsync(cut.Token);
            await WithLoadAsync(interpreter, PhasesAsync, cut.Token);
            await (_watch?.EndAsync() ?? Task.CompletedTask); // The final reads use keys that the streaming check has retired.
            await FinalReadsAsync(interpreter, workload, cut.Token);
            await ReadAgainAsync(interpreter, workload, interrupt);
            _logs = await CommittedLogReader.ReadAsync(_cluster, interrupt);
            _powerCuts = cut.IsCancellationRequested ? null : await CheckPowerCutsAsync(readyNs);
        }
        finally
        {
            await stopWatch.CancelAsync();
            await Task.WhenAll(watching, sampling);
            _journal.NoticeNew(_cluster.Notices);
        }

        if (_watch?.Finding is { } finding)
            _journal.Notice($"stopped at the first violation: {finding.Summary}");
        return cut.IsCancellationRequested || SkipsFinalChecks ? null : _wait.Excuse(Liveness());
    }

    /// <summary>Returns an unknown verdict if the run was meant to test durability, but no power cut has hit the nodes' data.</summary>
    private async Task<Verdict?> CheckPowerCutsAsync(long readyNs)
    {
        if (_plan.Operation != OperationTest.SingleNode.Name && _nemesis.Receipts.All(receipt => receipt.Kind != FaultKind.Power))
            return null;
        var files = await _cluster.FindWrittenFilesAsync(TimeSpan.FromMicroseconds((_clock.NowNs - readyNs) / 1000), _giveUp.Token);
        var why = _cluster.WhyUnsupported(FaultKind.Power) ?? PowerCutVerdict.WhyMissed(files);
        return why is null ? null : PowerCutVerdict.NotTested(WorldCatalog.WithoutAdviceToOmit(why));
    }

    /// <summary>What makes the run invalid already; null if nothing does. Called from another thread.</summary>
    private Verdict? Finding()
    {
        var processes = ProcessesVerdict.Of(_nemesis.HasFailedStart ? Exits() : _cluster.UnexpectedExits);
        Verdict?[] verdicts = [_nodes.Finding, processes, Progress(isComplete: false), .. CheckHistoryIfDue()];
        return Array.Find(verdicts, verdict => verdict?.Validity == Validity.Invalid);
    }

    /// <summary>The checks that read the whole history. They also see what a streaming checker cannot, such as the final reads.</summary>
    private Verdict?[] CheckHistoryIfDue()
    {
        if (_clock.NowNs < _statusDueNs || _journal.Directory.ReadChecks() is not { } checks)
            return [];
        _statusDueNs = _clock.NowNs + Math.Max(StatusIntervalNs, _clock.NowNs / 20);
        var status = StatusVerdict.Check(checks, _leaders.SettledStatuses, _recorder.Snapshot(), _nemesis.Receipts);
        if (!_history.CanBeChecked || _history.Check(CheckLimit).Violations().FirstOrDefault() is not { } first)
            return [status];
        return [status, new(StreamingCheckers.VerdictName, Validity.Invalid, first.Sentence) { Evidence = [first.FirstImpossible] }];
    }

    private bool MustStart(string node) => NodeTargets.Members(_plan.Nodes, _nemesis.View).Contains(node);

    /// <summary>
    /// A node that crashes while it starts is among the cluster's exits already. One that was removed, wiped or moved may refuse to run.
    /// </summary>
    private NodeExit[] Exits()
    {
        var exits = _cluster.UnexpectedExits;
        var failedStarts = _nemesis.FailedStarts.Where(failed => MustStart(failed.Node) && exits.All(exit => exit.Node != failed.Node));
        return [.. exits.Concat(failedStarts).Where(exit => !OperationVerdict.IsRefusal(exit, _clock.StartNs, _nemesis.Receipts))];
    }

    /// <summary>A missing machine explains any outage, so only crashes and violations of the history still count.</summary>
    private Verdict?[] WithoutHost(string why) =>
    [
        new Verdict(RunEvidence.Hosts, Validity.Unknown, why),
        ProcessesVerdict.Of(_cluster.UnexpectedExits, _clock.StartNs) is { Validity: Validity.Invalid } crashes ? crashes : null,
        _watch?.Violation,
    ];

    /// <summary>An outage proves nothing if the majority was not as healthy as the schedule believed.</summary>
    private Verdict? Progress(bool isComplete)
    {
        if (_schedule.Value.Progress() is not { Validity: Validity.Invalid } outage)
            return isComplete ? _schedule.Value.Progress() : null;
        var doubt = _cluster.UnexpectedExits.Count > 0 ? "a node had ended"
            : _nemesis.Receipts.Any(receipt => receipt is { Confirmed: false, Kind: FaultKind.Partition }) ? "a partition was not confirmed"
            : null;
        return doubt is null ? outage : outage with { Validity = Validity.Unknown, Summary = $"{doubt}, and {outage.Summary}" };
    }

    private Verdict Liveness()
    {
        if (_plan.RateHz == 0)
            return new Verdict(LivenessVerdict.Name, Validity.Unknown, "not tested, because the rate is 0");
        var unserved = _finalReads.HasStalled ? _cluster.Nodes : _clientsServedCheck.Unserved;
        var verdict = LivenessVerdict.Of(
            _plan.LivenessSeconds, _nemesis.View.InForce.IsEmpty, _catchUpCheck.Behind, unserved,
            _finalReads.UnreadKeys(), _clientsServedCheck.Writes, _cluster.UnexpectedExits);
        verdict = _catchUpCheck.Explain(verdict);
        if (unserved.Count > 0 || _clientsServedCheck.Writes == Validity.Invalid)
            verdict = LivenessVerdict.WithError(verdict, _clientsServedCheck.LastError);
        verdict = _catchUpCheck.HasSeenProgress ? verdict : LivenessVerdict.ByClientsAlone(verdict);
        verdict = _finalReads.IsStream ? LivenessVerdict.WithoutKeys(verdict) : verdict;
        return LivenessVerdict.Excepting(verdict, _cluster.DamagedNodes);
    }

    private async Task<bool> IsUpAsync(CancellationToken interrupt)
    {
        try
        {
            await _cluster.StartAsync(interrupt);
            return true;
        }
        catch (OperationCanceledException) when (interrupt.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Runs phases with load. If the harness itself fails, the faults are still healed.</summary>
    private async Task WithLoadAsync(Interpreter interpreter, Func<CancellationToken, Task> phasesAsync, CancellationToken interrupt)
    {
        using var stopLoad = CancellationTokenSource.CreateLinkedTokenSource(_watch?.Found ?? CancellationToken.None);
        using var cut = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        var loading = interpreter.PlayAsync(_schedule.Value.Load, stopLoad.Token);
        var phases = phasesAsync(cut.Token);
        try
        {
            await await Task.WhenAny(loading, phases);
        }
        finally
        {
            await cut.CancelAsync();
            await phases.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await stopLoad.CancelAsync();
            await loading;
            await phases;
        }
    }

    private async Task PhasesAsync(CancellationToken cut)
    {
        _journal.Enter(Phase.Quiet);
        await DelayAsync(_plan.QuietSeconds, cut);
        if (!cut.IsCancellationRequested)
        {
            _journal.Enter(Phase.Faults);
            await Task.WhenAll(_nemesis.PlayAsync(_schedule.Value.Faults, cut), DelayAsync(_schedule.Value.MinFaultSeconds, cut));
        }

        _journal.Enter(Phase.Heal);
        if (SkipsFinalChecks)
            return;
        await _nemesis.HealAllAsync();
        if (!cut.IsCancellationRequested && _plan.RateHz > 0)
        {
            _journal.Enter(Phase.Liveness);
            await CheckLivenessAsync(cut);
        }
    }

    private async Task CheckLivenessAsync(CancellationToken cut)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cut);
        var served = _clientsServedCheck.WaitAsync(_clock.NowNs, _cluster.DamagedNodes);
        var recovered = Task.WhenAll(_catchUpCheck.WaitAsync(limit.Token), served.WaitAsync(limit.Token));

        // At a low rate it takes a while until a client of every node was asked, for which the cluster is not to blame.
        var round = _livenessLimit + TimeSpan.FromSeconds(Math.Min(2 * _plan.Nodes.Length / _plan.RateHz, TimeSpan.SecondsPerDay));
        do
            await recovered.WaitAsync(round, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!recovered.IsCompleted && Lateness.EndRound(_wait, round));
        await limit.CancelAsync();
        await recovered.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stall = !cut.IsCancellationRequested && _wait.Excuse(Liveness()) is { Validity: Validity.Invalid } stall ? stall : null;
    }

    /// <summary>
    /// Reads every key after a finding has stopped the run, so that it hides no lost write. Each wrong key is then read through every
    /// node, which tells a stale read from a loss.
    /// </summary>
    private async Task ReadAgainAsync(Interpreter interpreter, Workload workload, CancellationToken interrupt)
    {
        if (_watch?.Finding is null || !_history.CanBeChecked || SkipsFinalChecks)
            return;
        var limit = _livenessLimit / 4;
        await _finalReads.PlayAsync(interpreter, workload, _recorder.Snapshot(), limit, interrupt);
        HistoryEvent[] wrong = [.. _history.Check(limit).Violations().Select(violation => violation.FirstImpossible)];
        var everywhere = workload with { Final = (keys, workers) => FinalReads.Of(keys, workers, workload.Read, _ => _plan.Nodes.Length) };
        await _finalReads.PlayAsync(interpreter, everywhere, wrong, limit, interrupt);
    }

    /// <param name="isHealthy">Whether the cluster has recovered. Only then must stale reads become fresh.</param>
    private async Task ReadAllAsync(Interpreter interpreter, Workload workload, bool isHealthy, CancellationToken interrupt)
    {
        foreach (var waitNs in isHealthy ? Passes.WaitsNs(node: null) : [0])
        {
            await DelayAsync(waitNs / 1e9, interrupt);
            var wait = new StallWait();
            do
                await _finalReads.PlayAsync(interpreter, workload, _recorder.Snapshot(), _livenessLimit, interrupt);
            while (HasStalled() && _stall is null && !interrupt.IsCancellationRequested && Lateness.EndRound(wait, _livenessLimit));
            _wait = HasStalled() || wait.IsInDoubt ? wait : _wait;
            if (interrupt.IsCancellationRequested || HasStalled())
                return;
        }

        bool HasStalled() => _finalReads.HasStalled || _finalReads.UnreadKeys().Count > 0;
    }

    private async Task FinalReadsAsync(Interpreter interpreter, Workload workload, CancellationToken interrupt)
    {
        if (interrupt.IsCancellationRequested || SkipsFinalChecks)
            return;
        _journal.Enter(Phase.FinalReads);
        await DelayAsync(workload.SettleSeconds, interrupt);
        var isHealthy = Liveness().Validity == Validity.Valid;
        if (_schedule.Value.Exam is not { } exam || !isHealthy)
        {
            await ReadAllAsync(interpreter, workload, isHealthy, interrupt);
            return;
        }

        // The examination elects and restarts nodes, which would cure one that stays stale.
        if (_history.AllowsStaleReads)
            await ReadAllAsync(interpreter, workload, isHealthy, interrupt);
        if (_finalReads.UnreadKeys().Count > 0)
            return;

        // The final reads come after the restart, where they also show that every acknowledged write was durable.
        var keys = FinalReadsCheck.KeysOf(workload, _recorder.Snapshot());
        _replicas = new ReplicaCheck(_cluster, workload, exam, RunAsync, _livenessLimit, _initialDigests)
        {
            Witnesses = _journal.Directory.ReadChecks()?.Witnesses ?? [],
            Passes = Passes.WaitsNs,
        };
        await _replicas.ExamineAsync("at the end", keys, interrupt);
        if (_watch is not null && _replicas.Verdict is { Validity: Validity.Invalid } difference)
            await _watch.StopAsync(difference);
        if (interrupt.IsCancellationRequested)
            return;
        await RunAsync(exam.CrashAll());
        await ReadAllAsync(interpreter, workload, isHealthy, interrupt);
        if (exam.CanCrash && !interrupt.IsCancellationRequested && _finalReads.UnreadKeys().Count == 0 && !_finalReads.HasStalled)
            await _replicas.ExamineAsync("after a restart of all nodes", keys, interrupt);

        Task RunAsync(IGenerator<Fault> faults) => WithLoadAsync(
            interpreter,
            async stop =>
            {
                await _nemesis.PlayAsync(faults, stop);
                await _nemesis.HealAllAsync();
            },
            interrupt);
    }

    private void Performed(CompletedOperation completedOperation)
    {
        _writes.Ended(completedOperation.Invocation);
        _journal.Completed(completedOperation.Invocation, completedOperation.Completed);
        if (completedOperation.AbsentAnswer is { } answer)
            _journal.ReadAsAbsent(completedOperation.Completed, answer);
        _clientsServedCheck.Saw(completedOperation);
        _finalReads.Saw(completedOperation);
        _stopped.Saw(completedOperation);
    }

    private static async Task DelayAsync(double seconds, CancellationToken cut) =>
        await Task.Delay(TimeSpan.FromSeconds(seconds), cut).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}

/// <summary>A schedule that drives the cluster itself, in the place of <see cref="Runner"/>.</summary>
internal interface IDrivingSchedule : ISchedule
{
    /// <summary>
    /// Starts the cluster, enters the phases in the journal, and records the history and the receipts. A run that was not interrupted has
    /// a verdict on liveness among its <see cref="RunEvidence.Witnessed"/>.
    /// </summary>
    /// <inheritdoc cref="Runner.RunAsync"/>
    Task<RunEvidence> RunAsync(ICluster cluster, Workload workload, RunJournal journal, CancellationToken interrupt);
}

/// <summary>What a run has recorded for its verdict.</summary>
/// <param name="History">The events of all clients and of the nemesis.</param>
/// <param name="Receipts">The evidence of every fault.</param>
/// <param name="Witnessed">
/// Verdicts that only the live run could reach, because no file holds what they need: whether nodes exited by themselves, whether the
/// cluster recovered, and whether a violation stopped the run. If both of the last two are missing, the run was interrupted.
/// </param>
/// <param name="Logs">The committed log that each node reported at the end; empty if the system reports none.</param>
public sealed record RunEvidence(
    ImmutableArray<HistoryEvent> History,
    ImmutableArray<Receipt> Receipts,
    IReadOnlyList<Verdict> Witnessed,
    IReadOnlyList<CommittedLog> Logs)
{
    /// <summary>The name of the witnessed verdict that says which machines have disappeared. It is missing if none has.</summary>
    internal const string Hosts = "hosts";

    /// <summary>The name of the witnessed verdict that says that the store is full or cannot be written. Missing otherwise.</summary>
    internal const string Store = "store";

    /// <summary>The part of a verdict that says that the run ended without results, so that a crash of a node may be unrecorded.</summary>
    internal const string Unfinished = "unfinished";

    /// <summary>The name of the witnessed verdict that says which fields of a target file cannot be read. Missing if all can.</summary>
    internal const string Description = "description";

    /// <inheritdoc cref="RunRecord.Coverage"/>
    public ImmutableArray<SituationCoverage> Coverage { get; init; } = [];
}
