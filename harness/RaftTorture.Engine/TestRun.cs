using System.Reflection;
using System.Runtime.InteropServices;
using DotNet.Testcontainers.Builders;
using RaftTorture.Engine.Methods;
using RaftTorture.Engine.Verdicts;
using RaftTorture.Reporting.Findings;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Execution;
using RaftTorture.Running.Lockstep;
using RaftTorture.Running.Recording;
using RaftTorture.Running.TestData;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds;

namespace RaftTorture.Engine;

/// <summary>Runs a plan against a real cluster and decides its verdict. All commands and packages use this type for that.</summary>
/// <remarks>
/// The plan names the world, the system, the workload and the schedule; a value given here takes the place of the name. The steps:
/// <list type="number">
/// <item>Resolve and validate the plan, ask the system's program for its version, open the world, and refuse faults that it lacks on this
/// machine; <c>paced</c> alone takes those that it has. Nothing is written until then.</item>
/// <item>Create the run directory and the cluster.</item>
/// <item><see cref="Runner"/> starts the cluster, runs load and faults, heals, and reads every key back. An
/// <see cref="IDrivingSchedule"/> does all that itself.</item>
/// <item>Take the cluster down. Only then have all worlds copied the nodes' files, with their traces, into the run directory.</item>
/// <item><see cref="RunVerdict"/> decides the verdict, once, from all the evidence.</item>
/// <item>Write the results, the report, and the files for other programs.</item>
/// </list>
/// A plan of the <c>lockstep</c> world must name one trial. A <c>Sweep</c> runs many.
/// </remarks>
/// <param name="CreateDirectory">Creates the run directory. Not called if the plan is refused.</param>
public sealed record TestRun(Plan Plan, Func<RunDirectory> CreateDirectory)
{
    /// <summary>The name of the entry in a run's environment that holds the warnings of its world, one per line.</summary>
    internal const string WarningsName = "warnings";

    private static readonly string Version =
        typeof(TestRun).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "";

    /// <summary>The system under test; null for the one that the plan names.</summary>
    public SystemFactory? System { get; init; }

    /// <summary>Describes the containers of <see cref="System"/>; null for the system's own image.</summary>
    public ContainerBuilder? Container { get; init; }

    /// <summary>Other builds of the reference node.</summary>
    public NodeProgramOptions Programs { get; init; } = new();

    /// <summary>The clients' operations and their checker; null for the workload that the plan names.</summary>
    public Workload? Workload { get; init; }

    /// <summary>When faults and operations happen; null for the schedule that the plan names.</summary>
    public ISchedule? Schedule { get; init; }

    /// <summary>Where the nodes run; null for the world that the plan names.</summary>
    public PreparedWorld? World { get; init; }

    /// <summary>Creates the observer of the run's progress. It is called once the run has a directory.</summary>
    public Func<RunDirectory, IRunObserver> Observe { get; init; } = _ => new NoObserver();

    /// <summary>Whether a run with this verdict gets a <c>report.html</c>. By default every run that is not valid does.</summary>
    public Func<Validity, bool> WritesReport { get; init; } = validity => validity != Validity.Valid;

    /// <summary>What a person types to start <c>raft-torture</c>, for the command that repeats the run; null in a unit test.</summary>
    public string? Program { get; init; }

    /// <summary>Receives a line for each file that could not be written or read. That does not affect the verdict.</summary>
    public Action<string> Warn { get; init; } = _ => { };

    /// <summary>Receives the failure if the cluster cannot be taken down. It is not thrown, because it must not hide the verdict.</summary>
    public required Action<Exception> CleanupFailed { get; init; }

    /// <summary>What the system's program has reported as its version; null before it was asked, or if it is not known.</summary>
    private string? SystemVersion { get; init; }

    /// <summary>See <see cref="PreparedWorld.Warnings"/>.</summary>
    private IReadOnlyList<string> WorldWarnings { get; init; } = [];

    /// <summary>The command that repeats the run, from any directory.</summary>
    public string Repeat => Program is null
        ? "dotnet test"
        : RepeatCommand.For(FromAnywhere(Plan), Program, Programs.FlagsToRepeat(Plan).Select(FullPath));

    /// <param name="interrupt">Ends the run early: faults are healed, and the history so far is checked.</param>
    /// <exception cref="PlanException">The plan cannot run here, or not with this system.</exception>
    /// <exception cref="ClusterException">The world cannot be opened, for example because a program is missing.</exception>
    /// <exception cref="OperationCanceledException">The interrupt came before the run had a directory.</exception>
    /// <exception cref="IOException">The run directory cannot be written.</exception>
    public async Task<TestRunResult> RunAsync(CancellationToken interrupt)
    {
        var (run, cluster, directory, node) = await OpenAsync(requiresFaults: true, interrupt);
        await using var teardown = new ClusterTeardown(cluster, directory, ReportCleanup);
        await using var disk = new FullDiskWatch(directory, interrupt);
        try
        {
            return disk.Look() ? Untested() : await run.RunAsync(cluster, teardown, directory, node, disk);
        }
        catch (Exception failure) when (disk.Explains(failure))
        {
            return Untested();
        }

        TestRunResult Untested()
        {
            var verdict = Verdict.Compose("run", [disk.Unknown]);
            var record = new RunRecord(
                run.Plan, [], [], [], [new(Phase.SetUp, 0), new(Phase.Done, 0)], verdict, [.. run.EnvironmentOf(node, new RunClock())]);
            directory.Try(directory.Plan, () => directory.WritePlan(run.Plan));
            directory.Try(directory.History, () => File.AppendAllText(directory.History, ""));
            directory.WriteResults(record);
            return new TestRunResult(record, directory, StartFailure: null);
        }
    }

    /// <summary>Data that did not fit into the store are missing from the evidence, but nothing is left on the machine.</summary>
    private void ReportCleanup(Exception failure)
    {
        if (SpaceShortage.HasEnospc(failure.Message))
            Warn(failure.Message);
        else
            CleanupFailed(failure);
    }

    private async Task<TestRunResult> RunAsync(
        ICluster cluster, ClusterTeardown teardown, RunDirectory directory, string node, FullDiskWatch disk)
    {
        var (schedule, interrupt) = (Schedule!, disk.Stop);
        directory.WritePlan(Plan);
        using var journal = new RunJournal(directory, Observe(directory));
        directory.WriteChecks((System?.Checks(Plan) ?? new NodeChecks()) with { ClockStartNs = journal.Clock.StartNs });
        var environment = EnvironmentOf(node, journal.Clock);
        if (cluster.Voters is { } voters)
            environment.Add(new(RunRecord.Voters, $"{voters}"));
        if (!cluster.ReportsFollowerTerms)
            environment.Add(RunRecord.OnlyLeaders);
        var workload = Workload ?? WorkloadOf(Plan, cluster);
        RunEvidence evidence;
        ClusterException? startFailure = null;
        var wasFull = false;
        await using var lateness = new LatenessWatch(journal.Clock);
        try
        {
            evidence = schedule is IDrivingSchedule driving
                ? await driving.RunAsync(cluster, workload, journal, interrupt)
                : await Runner.RunAsync(Plan, cluster, workload, (IGeneratedSchedule)schedule, journal, lateness, interrupt);
            var limit = TimeSpan.FromSeconds(Plan.LivenessSeconds);
            if (schedule is IDrivingSchedule)
                evidence = evidence with { Witnessed = [.. evidence.Witnessed.Select(part => lateness.ExcuseLockstep(part, limit))] };
            wasFull = disk.Explains(evidence);
        }
        catch (Exception failure) when (disk.Explains(failure))
        {
            (evidence, wasFull) = (new RunEvidence(RunDirectory.Load(directory.Path).History, [.. journal.Receipts], [], []), true);
        }
        catch (ClusterException failure)
        {
            (evidence, startFailure) = (new RunEvidence([], [], [], []), failure);
        }
        catch (UnwrittenHistoryException unwritten)
        {
            // The part that was written may already show a violation. Its last line may be cut off.
            var cause = new Verdict(RunEvidence.Store, Validity.Unknown, $"{unwritten.Message}; only what was written is checked");
            evidence = new RunEvidence(RunDirectory.Load(directory.Path).History, [.. journal.Receipts], [cause], []);
        }
        finally
        {
            environment.Add(new(RunRecord.Lateness, $"{lateness.PercentSince(Phase.Quiet, journal.Phases)}"));
            if (journal.Snapshots is { } snapshots)
                environment.Add(new(RunRecord.Snapshots, $"{snapshots}"));
            await teardown.DisposeAsync();
        }

        var plan = (schedule as LockstepSchedule)?.CompletePlan(Plan) ?? Plan;
        if (!ReferenceEquals(plan, Plan))
        {
            directory.WritePlan(plan);
            var repeat = KeyValuePair.Create(RepeatCommand.EnvironmentName, (this with { Plan = plan }).Repeat);
            environment = [.. environment.Select(entry => entry.Key == repeat.Key ? repeat : entry)];
        }

        var verdict = startFailure is null ? await DecideAsync() : RunVerdict.FailedStart(startFailure);
        if (verdict.Validity == Validity.Invalid)
            environment.AddRange(cluster.Commands.Select(each => NodeCommand.ToEntry(each.Node, each.Words, directory.Path)));
        var record = new RunRecord(
            plan, evidence.History, evidence.Receipts, [.. journal.Leaders], [.. journal.Phases], verdict, [.. environment])
        {
            Claims = [.. journal.Claims],
            Statuses = directory.ReadStatuses(),
            Moves = [.. journal.Moves],
            Coverage = evidence.Coverage,
        };
        directory.WriteResults(record); // Before the diagnosis, so that the verdict survives a failure in it.
        record = Diagnosis.Add(record);
        if (!record.Incidents.IsEmpty)
            directory.WriteResults(record);
        if (journal.Traffic is { } traffic && WritesReport(verdict.Validity))
            record = ArtifactWriter.AddMessages(directory, record, traffic, System?.ProtoDescriptors ?? [], Warn);
        ArtifactWriter.Write(directory, record, WritesReport(verdict.Validity), withScript: Program is not null, Warn);
        if (verdict.Validity == Validity.Valid)
            NodeData.DeleteIfLarge(directory, Warn);
        return new TestRunResult(record, directory, startFailure);

        async Task<Verdict> DecideAsync()
        {
            journal.NoticeNew(cluster.Notices);
            journal.Enter(Phase.Check);
            var decided = await Task.Run(() => wasFull ? disk.Decide(evidence, journal.Clock.StartNs, CheckHistory) : CheckAll());
            journal.Enter(Phase.Done);
            return decided;
        }

        Verdict CheckAll() =>
            RunVerdict.Decide(Plan, schedule, workload.Checker, evidence, directory, System?.Trace, System?.Checkers(Plan, directory));

        Verdict CheckHistory(RunEvidence earlier) => RunVerdict.Decide(Plan, schedule, workload.Checker, earlier, directory).Parts[0];
    }

    /// <summary>Creates the plan's cluster for a purpose other than a run, and takes it down afterwards. No verdict is written.</summary>
    /// <param name="useAsync">Gets the cluster before its start. The world may lack faults of the plan.</param>
    /// <exception cref="IOException">The disk was full, so that nothing that the cluster did counts.</exception>
    public async Task WithClusterAsync(Func<ICluster, Task> useAsync, CancellationToken interrupt)
    {
        var (_, cluster, directory, _) = await OpenAsync(requiresFaults: false, interrupt);
        await using var teardown = new ClusterTeardown(cluster, directory, ReportCleanup);
        await using var disk = new FullDiskWatch(directory, interrupt);
        try
        {
            if (!disk.Look())
                await useAsync(cluster);
            disk.Look();
        }
        catch (Exception failure) when (disk.Explains(failure))
        {
            // The failure is the disk's, which is reported below.
        }

        if (disk.Problem is { } problem)
            throw FullDisk.Failure(problem);
    }

    /// <summary>Checks a recorded run again, and replaces its results and its report.</summary>
    /// <param name="recorded">What <see cref="RunDirectory.Load"/> has read.</param>
    /// <param name="plan">Its plan, perhaps with other limits for the check.</param>
    /// <param name="warn">Receives a line for each file that could not be written or read.</param>
    /// <param name="gaps">What could not be read when the run was loaded. A run with such a gap is never valid.</param>
    public static RunRecord CheckAgain(
        RunDirectory directory, RunRecord recorded, Plan plan, Action<string> warn, IEnumerable<string>? gaps = null)
    {
        List<string> unread = [.. gaps ?? []];
        var logs = directory.ReadLogs(unread.Add);
        unread.ForEach(warn);
        var evidence = new RunEvidence(recorded.History, recorded.Receipts, RunVerdict.Witnessed(recorded.Verdict), logs);
        var traceFile = recorded.Verdict.Parts.Any(part => part.Checker == TraceVerdictBuilder.Checker) ? RunDirectory.TraceName : null;
        var checker = WorkloadOf(plan, cluster: null).Checker;
        var schedule = new ResolvedPlan(plan, System: null).Schedule;

        // The files also have what the nodes did on a full disk.
        var verdict = FullDiskWatch.ProblemIn(recorded.Verdict) is null
            ? RunVerdict.Decide(plan, schedule, checker, evidence, directory, traceFile)
            : recorded.Verdict;
        if (unread.Count > 0)
            verdict = verdict.UnknownIfUnread(string.Join("; ", unread));
        var record = Diagnosis.Add(recorded with { Verdict = verdict, Incidents = [] });
        directory.WriteResults(record);
        ArtifactWriter.Write(directory, record, withReport: true, withScript: true, warn);
        return record;
    }

    /// <summary>Refuses a plan with faults that its world does not have on this machine.</summary>
    /// <param name="whyUnsupported">See <see cref="ICluster.WhyUnsupported"/>.</param>
    /// <exception cref="PlanException">The problems, one per line.</exception>
    internal static void ValidateFaults(Plan plan, IEnumerable<FaultKind> kinds, Func<FaultKind, string?> whyUnsupported)
    {
        var missing = kinds
            .Select(kind => (kind, why: whyUnsupported(kind)))
            .Where(family => family.why is not null)
            .Select(family => $"the {plan.World} world cannot inject {family.kind.Word()} faults here: {family.why}");
        if (string.Join('\n', missing) is { Length: > 0 } problems)
            throw new PlanException(problems);
    }

    /// <returns>The run with its resolved plan, system and schedule, and its cluster.</returns>
    private async Task<(TestRun Run, ICluster Cluster, RunDirectory Directory, string Node)> OpenAsync(
        bool requiresFaults, CancellationToken interrupt)
    {
        var resolved = ResolvedPlan.Resolve(Plan, PlanOrigin.Code, System);
        var (plan, system) = resolved;
        PlanValidation.Demand(plan);
        if (OperationPrerequisites.WhyMissing(plan, system) is { } missing)
            throw new PlanException($"{plan.Operation} cannot be tested, because {missing}");
        Programs.DemandFor(plan);
        GivenSecrets.LearnVariables();
        var withSecrets = plan with { NodeArguments = GivenSecrets.Reveal(plan.NodeArguments) };
        foreach (var warning in resolved.Notes.AddRange(system?.Warnings ?? []))
            Warn(warning);
        var version = system is null || resolved.World.HasRemoteHosts ? null : await system.VerifyInstalledAsync(plan, interrupt);
        await using var world = World ?? await WorldSelector.OpenAsync(withSecrets, system, Programs, Container, interrupt);
        foreach (var warning in world.Warnings)
            Warn(warning);
        resolved = resolved with { Plan = NemesisCatalog.WithFamilies(plan, kind => world.WhyUnsupported(kind) is null) };
        var run = this with { Plan = resolved.Plan, System = system, Schedule = Schedule ?? resolved.Schedule, SystemVersion = version };
        run = run with { WorldWarnings = world.Warnings };
        if (requiresFaults)
            ValidateFaults(plan, run.Schedule.Kinds, world.WhyUnsupported);
        var directory = CreateDirectory();
        var cluster = world.Create(directory.Path, $"{Path.GetFileName(directory.Path)}-{Environment.ProcessId}");
        return (run, cluster, directory, world.Node);
    }

    private static Workload WorkloadOf(Plan plan, ICluster? cluster) => WorkloadCatalog.Create(
        plan,
        plan.Traits().SpeaksMaelstrom ? new NumberedTestData()
        : new ReadableTestData(plan.Seed) { MaxValueBytes = cluster?.MaxValueBytes },
        cluster?.Operations ?? []);

    /// <summary>Describes the environment, for somebody who wants to reproduce the run.</summary>
    private List<KeyValuePair<string, string>> EnvironmentOf(string node, RunClock clock) =>
    [
        new("raft-torture", Version),
        new("node", node),
        .. Programs.Flags.Chunk(2).Select(flag => KeyValuePair.Create(flag[0], FullPath(flag[1]))),
        .. SystemVersion is null ? [] : (KeyValuePair<string, string>[])[new(RunRecord.SystemVersion, SystemVersion)],
        .. WorldWarnings.Count == 0 ? [] : (KeyValuePair<string, string>[])[new(WarningsName, string.Join('\n', WorldWarnings))],
        new("started", DateTimeOffset.UtcNow.ToString("yyyy-MM-dd HH:mm:ss 'UTC'")),
        new("machine", $"{RuntimeInformation.OSDescription}, {RuntimeInformation.OSArchitecture}, {Environment.ProcessorCount} cores"),
        new("runtime", RuntimeInformation.FrameworkDescription),
        new(RepeatCommand.EnvironmentName, Repeat),
        new(RunRecord.ClockStart, $"{clock.StartNs}"),
    ];

    /// <summary>
    /// Makes the paths of a plan absolute. An argument of a Maelstrom program may be a path too, as in <c>--bin python3 -- raft.py</c>.
    /// </summary>
    internal static Plan FromAnywhere(Plan plan) => plan with
    {
        SshPrivateKey = plan.SshPrivateKey is { } key ? FullPath(key) : null,
        SshConfig = plan.SshConfig is { } config ? FullPath(config) : null,
        System = plan.Traits().SpeaksMaelstrom ? FullPath(plan.System) : SystemFromAnywhere(plan.System),
        NodeArguments = plan.Traits().SpeaksMaelstrom ? [.. plan.NodeArguments.Select(FullPath)] : plan.NodeArguments,
    };

    /// <summary>Makes the path of a target file absolute. A shipped system keeps its name, unless that refers to the user's copy.</summary>
    private static string SystemFromAnywhere(string system)
    {
        var name = SystemCatalog.FromAnywhere(system);
        var file = SystemCatalog.TargetFileOf(name.Name);
        return $"{(file is null || SystemCatalog.IsShipped(name.Name) ? name : name with { Name = FullPath(file) })}";
    }

    private static string FullPath(string word) => File.Exists(word) ? Path.GetFullPath(word) : word;
}

/// <summary>A finished run.</summary>
/// <param name="Record">Everything that it recorded, with the verdict.</param>
/// <param name="StartFailure">Why the cluster did not start; null if it did. The verdict is then unknown.</param>
public sealed record TestRunResult(RunRecord Record, RunDirectory Directory, ClusterException? StartFailure)
{
    /// <summary>Says that the store is full or cannot be written; null otherwise. Further runs would test nothing.</summary>
    public string? StoreProblem => FullDiskWatch.ProblemIn(Record.Verdict);
}

/// <summary>Takes a cluster down once, and reports a failure instead of throwing it, so that it replaces no earlier exception.</summary>
internal sealed class ClusterTeardown(ICluster cluster, RunDirectory directory, Action<Exception> failed) : IAsyncDisposable
{
    private bool _isDone;

    public async ValueTask DisposeAsync()
    {
        if (_isDone)
            return;
        _isDone = true;
        try
        {
            await cluster.DisposeAsync();
            NodeData.FreeZeros(directory);
        }
        catch (Exception failure)
        {
            failed(failure);
        }

        Traces.OmitSecrets(directory);
    }
}
