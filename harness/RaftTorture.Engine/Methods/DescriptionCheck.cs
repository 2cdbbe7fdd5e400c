using RaftTorture.Engine.Verdicts;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Engine.Methods;

/// <summary>
/// <c>target check</c>: performs each operation once, restarts the nodes, and tries the workloads and faults of the target file.
/// </summary>
/// <param name="template">A run with a plan from <see cref="PlanFor"/>. The logs of the nodes are kept in its directory.</param>
/// <param name="print">Receives the steps as they end, line by line.</param>
public sealed class DescriptionCheck(TestRun template, Action<string> print)
{
    /// <summary>The timeout of each operation.</summary>
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(20);

    private readonly Lazy<RunDirectory> _directory = new(template.CreateDirectory);
    private readonly List<SmokeTestStep> _steps = [];
    private readonly List<Occurrence> _occurrences = [];
    private readonly HashSet<string> _remedies = [];

    public static Plan DefaultPlan { get; } = new() { Seed = 1, Nodes = ["n1", "n2", "n3"], Nemesis = ["kill"], Concurrency = 1 };

    /// <summary>
    /// Whether to stop at the first failure that makes the cluster unusable. Each further step would wait for its timeout.
    /// </summary>
    public bool StopsIfUnusable { get; init; }

    public IEnumerable<SmokeTestStep> WrongSteps => _steps.Where(step => !step.IsRight);

    /// <summary>Whether it has printed sections for the target file.</summary>
    public bool HasProposal { get; private set; }

    /// <summary>Whether it has printed a note, or quoted a response with which a node did not serve a request.</summary>
    public bool HasRemark { get; private set; }

    /// <summary>The failures of the system, with paths relative to the directory of the check.</summary>
    public IReadOnlyList<Occurrence> Failures => _occurrences;

    /// <summary>The directory of the last short run that was not valid; null if there is none.</summary>
    public string? FailedRun { get; private set; }

    private string Repeat =>
        template.Program is { } program ? $"{program} target check {RepeatCommand.Quoted(template.Plan.System)}" : template.Repeat;

    private Occurrence CurrentPlace =>
        Occurrence.At($"step {_steps.Count}", ".", Repeat) with { Report = Path.GetFileName(_directory.Value.Log) };

    private bool IsOver => StopsIfUnusable && WrongSteps.Any(step => step.Meaning == StepMeaning.Unusable);

    /// <summary>The plan of a check with the system, the options and the world of another plan.</summary>
    public static Plan PlanFor(Plan plan, SystemFactory? system) => DefaultPlan with
    {
        System = plan.System,
        World = plan.World,
        Nodes = system?.ComposeNodes ?? DefaultPlan.Nodes,
        NodeArguments = plan.NodeArguments,
        SystemOptions = plan.SystemOptions,
        SnapshotThreshold = plan.SnapshotThreshold,
    };

    /// <exception cref="ClusterException">The cluster does not start.</exception>
    public async Task RunAsync(CancellationToken interrupt)
    {
        var system = template.System ?? SystemCatalog.Find(template.Plan);
        if (system?.WhyIncomplete is not null)
        {
            await ProposeAsync(system, interrupt);
            _steps.Add(new SmokeTestStep(false, "description", system.WhyIncomplete));
            return;
        }

        try
        {
            await TestAsync(system, interrupt);
        }
        catch (ClusterException failed) when (failed.MayBeMisread && system is { CanBeLearned: true })
        {
            await ProposeAsync(system, interrupt);
            throw;
        }

        if (system is { CanBeLearned: true } && WrongSteps.Any(step => step.MayBeMisread))
            await ProposeAsync(system, interrupt);
    }

    /// <summary>Experiments on a new cluster, and prints the sections of the target file that are missing or wrong.</summary>
    private async Task ProposeAsync(SystemFactory system, CancellationToken interrupt)
    {
        print("       Writing, reading, deposing the leader and restarting a node, to learn what the responses mean.");
        var run = template with
        {
            Plan = template.Plan with { Nemesis = [.. template.Plan.Nemesis.Union(["partition"])] },
            System = system with { IsForExperiments = true },
            CreateDirectory = () => system.WhyIncomplete is not null
                ? _directory.Value
                : RunDirectory.At(Path.Combine(_directory.Value.Path, "experiment")),
        };
        await run.WithClusterAsync(
            async cluster =>
            {
                await cluster.StartAsync(interrupt);
                var (yaml, problems) = await cluster.ProposeDescriptionAsync(interrupt);
                HasProposal = yaml.Count > 0;
                string[] proposal = HasProposal ? ["", "# Add or replace these sections in the target file:", .. yaml, ""] : [];
                foreach (var line in problems.Select(problem => $"WRONG  {problem}").Concat(proposal))
                    print(VisibleText.Of(line));
                if (!HasProposal && problems.Count == 0)
                    print("       The target file interprets all these responses correctly.");
            },
            interrupt);
    }

    private async Task TestAsync(SystemFactory? system, CancellationToken interrupt)
    {
        var plan = template.Plan;
        var first = system is null ? plan : SystemCatalog.WithSupportedWorkload(plan, system);
        if (first.Workload == plan.Workload)
        {
            // The world tests only the families that a plan names.
            var nemesis = system?.Title is null ? plan.Nemesis : [.. plan.Nemesis.Union(["snapshot", "transfer", "membership"])];
            var run = template with { Plan = plan with { Nemesis = nemesis }, CreateDirectory = () => _directory.Value };
            var startNs = NodeLog.ClockNs;
            await run.WithClusterAsync(TestClusterAsync, interrupt);
            if (system?.Trace is { } file && TraceVerdictBuilder.Check(plan, _directory.Value, file) is { } traces)
                Add(new SmokeTestStep(traces.Validity == Validity.Valid, traces.Checker, traces.Summary) { Meaning = StepMeaning.Doubt });
            if (system is not null)
                CheckLogs(system.Checks(plan), startNs);
        }

        foreach (var (what, trial) in system is null || WrongSteps.Any() ? [] : ShortRuns(first, system))
            Add(await RunAsync(what, trial, interrupt));

        async Task TestClusterAsync(ICluster cluster)
        {
            await cluster.StartAsync(interrupt);
            print($"{ValidationCoverage.PassedStep}  {plan.Nodes.Length} nodes run in the {plan.World} world and respond");
            var checks = system?.Checks(plan) ?? new();
            var test = new SmokeTest(cluster, StepTimeout)
            {
                NamesSuccessor = !checks.Skipped.Contains(StatusVerdict.NamedSuccessor),
                AllowsStaleReads = checks.AllowsStaleReads,
            };
            await foreach (var step in test.PlayAsync(interrupt))
            {
                Add(step);
                if (IsOver || step.Exit is not null)
                    break;
            }

            foreach (var notice in cluster.Notices)
                Note(VisibleText.Sentence(notice));
        }
    }

    /// <summary>Finds a thread or a process that has crashed within a node, although the node has passed its steps.</summary>
    private void CheckLogs(NodeChecks checks, long startNs)
    {
        var logs = LogsVerdict.Check(checks, NodeLogs.Read(_directory.Value, template.Plan.Nodes, startNs));
        if (logs is { Validity: Validity.Unknown })
            Note($"{logs.Summary}. 'log-patterns' needs node output, so no test can pass");
        if (logs is not { Validity: Validity.Invalid, NodeFailures: { } failures } || WrongSteps.Any(step => step.Exit is not null))
            return;
        Add(new SmokeTestStep(false, logs.Checker, logs.Summary) { Meaning = StepMeaning.InvalidRun });
        string[] story = ["The nodes go through the steps of `target check`."];
        _occurrences.AddRange(failures.Select(failure => Occurrences.FromCrash(failure, story, CurrentPlace)));
    }

    /// <summary>A run without faults for each workload that the file describes, and one with its own faults and checkers.</summary>
    private static IEnumerable<(string What, Plan Plan)> ShortRuns(Plan plan, SystemFactory system)
    {
        plan = plan with { Nemesis = [], Concurrency = 2 * plan.Nodes.Length, RateHz = 30, TimeLimitSeconds = 2, QuietSeconds = 1 };
        var hasTransactions = system.Title is not null && system.Ask(plan, made => made.Operations.Contains(Functions.Txn));
        foreach (var workload in hasTransactions ? system.DescribedWorkloads.Add(TransactionWorkload.Append) : system.DescribedWorkloads)
            yield return ($"workload {workload}", plan with { Workload = workload });
        if (!system.HasCustomCommands)
            yield break;
        var faults = system.Ask(plan, made => made.Faults.Length);
        yield return faults == 0
            ? ("own checkers", plan)
            : ("own faults", plan with
            {
                Nemesis = [NemesisCatalog.Custom],
                NodeTargets = ["one"],
                NemesisIntervalSeconds = 1,
                TimeLimitSeconds = 5 * faults,
            });
    }

    private async Task<SmokeTestStep> RunAsync(string what, Plan plan, CancellationToken interrupt)
    {
        var run = template with
        {
            Plan = plan,
            CreateDirectory = () => RunDirectory.Create(_directory.Value.Path, plan.Workload, DateTimeOffset.UtcNow),
        };
        var (record, files, _) = await run.RunAsync(interrupt);
        var validity = record.Verdict.Validity;
        FailedRun = validity == Validity.Valid ? FailedRun : files.Path;
        if (validity == Validity.Invalid)
            _occurrences.AddRange(Occurrences.FromRun(record, what, Path.GetRelativePath(_directory.Value.Path, files.Path)));
        var error = record.History.FirstOrDefault(e => !e.Process.IsNemesis && e.Error is not null);
        var hint = validity == Validity.Valid || error is null ? "" : $"; the first error, of a {error.F}: {error.Error}";
        return new SmokeTestStep(validity == Validity.Valid, what, record.Verdict.Summary + hint)
        {
            Meaning = validity == Validity.Invalid ? StepMeaning.InvalidRun : StepMeaning.Doubt,
        };
    }

    private void Note(string remark)
    {
        HasRemark = true;
        print($"note   {remark}");
    }

    private void Add(SmokeTestStep step)
    {
        HasRemark |= step.Answers.Count > 0;
        print($"{(step.IsRight ? ValidationCoverage.PassedStep : "WRONG")}  {step.What}: {VisibleText.Sentence(step.Words)}");
        foreach (var answer in step.Answers)
            print($"         {VisibleText.Of(answer)}");
        if (step.Remedy is { } remedy && _remedies.Add(remedy))
            print($"       -> {VisibleText.Of(remedy)}");
        _steps.Add(step);
        if (step.IsRight || OccurrenceOf(step) is not { } seen)
            return;
        var hasTargetFile = SystemCatalog.AudienceOf(template.System).Source != SystemSource.BuiltIn;
        _occurrences.Add(hasTargetFile ? seen : seen with { SecondReading = null });
    }

    /// <returns>Null if the step is not a failure of the system, or has already added its occurrences.</returns>
    private Occurrence? OccurrenceOf(SmokeTestStep step)
    {
        const string written = "The cluster acknowledges a write.", restart = "All nodes are killed and restarted with their data.";
        var place = CurrentPlace;
        string[] answers = step.Answers.Count == 0 ? [] : [$"Queried one by one, the nodes return: {string.Join("; ", step.Answers)}."];
        var finding = $"{Occurrence.FindingLabel}the {step.What}: {step.Words}.";
        return step.Meaning switch
        {
            StepMeaning.Crash => Occurrences.FromCrash(
                ProcessesVerdict.Of([step.Exit!]).NodeFailures![0], step.Exit!.IsAtStart ? [written, restart] : [$"{step.What}."], place),
            StepMeaning.StaleNode => Occurrences.FromCheck(
                WrongData("follower-read", "Stale read without any fault"), TriggerClass.None,
                [written, .. answers, finding], place with { SecondReading = StaleReadPromise.Advice }),
            StepMeaning.StaleAfterRestart => Occurrences.FromCheck(
                WrongData("early-read", "Stale read after all nodes restart, until the next write"),
                TriggerClass.Restart | TriggerClass.LeaderChange,
                [written, restart, "Reads return the value only after another write.", finding],
                place with { SecondReading = StaleReadPromise.Advice }),
            StepMeaning.LostAfterRestart => Occurrences.FromCheck(
                WrongData("lost-in-restart", "Acknowledged write lost after all nodes restart (kill -9 is enough)"), TriggerClass.Restart,
                [written, restart, "It acknowledges another write.", finding], place with { SecondReading = step.Remedy }),
            StepMeaning.ValueCameBack => Occurrences.FromCheck(
                WrongData("applied-twice", "An overwritten value comes back without any fault"), TriggerClass.None,
                ["The cluster acknowledges two writes of one key, one after the other.", finding], place),
            StepMeaning.WrongLargeValue => Occurrences.FromCheck(
                WrongData("wrong-large-value", "A large value is acknowledged but not read back"), TriggerClass.LargeWrites,
                [written, finding], place with { SecondReading = step.Remedy }),
            _ => null,
        };

        static Symptom WrongData(string id, string title) => new(id, title, Harm.WrongData, Part: "check");
    }
}
