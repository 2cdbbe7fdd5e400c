using System.Diagnostics;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine;

/// <summary>Tests the rules of a plan within its time limit. Each trial is a <see cref="TestRun"/> on a cluster of its own.</summary>
/// <remarks>
/// The trials run side by side in this process, because a new one would cost more than a trial. The result is a run directory whose
/// verdict has a part for each rule. It keeps the first trial that broke a rule, or the last one if the rule was not tested.
/// </remarks>
/// <param name="sweep">Its plan is resolved.</param>
internal sealed class RuleSweep(TestRun sweep)
{
    /// <summary>Nodes draw their own timeouts, so a situation is built more than once, and a failure to build it is not final.</summary>
    private const int WantedTrials = 2, MaxAttempts = 5;

    /// <summary>For the systems that take it from the plan. A snapshot is then due after a few batches of writes.</summary>
    private const int SnapshotThreshold = 50;

    private readonly Plan _plan = sweep.Plan;
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Lazy<RunDirectory> _directory = new(() => Create(sweep));

    private readonly Tally[] _rules =
        [.. Rule.All.Where(rule => sweep.Plan.Rules?.Contains(rule.Name) ?? true).Select(rule => new Tally(rule))];

    private TestRunResult? _first;
    private int _trials;

    private bool IsStopped => _plan.StopAtViolation && _rules.Any(tally => tally.Outcome?.State >= RuleState.FailedEarlier);

    public async Task<TestRunResult> RunAsync(CancellationToken interrupt)
    {
        PlanValidation.Demand(_plan);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        stop.CancelAfter(TimeSpan.FromSeconds(_plan.TimeLimitSeconds));
        foreach (var tally in _rules.Where(tally => tally.Rule.NodeCount > _plan.Nodes.Length))
            tally.Outcome = new RuleOutcome(RuleState.Untestable, $"needs {tally.Rule.NodeCount} nodes");

        // The first cluster runs alone, so that a wrong description is reported once, and soon.
        while (_first is null && await TryRunNextAsync(stop.Token))
            continue;
        if (_first is { StartFailure: not null })
            return Finish(_first.Record.Verdict) with { StartFailure = _first.StartFailure };
        var jobs = _first is not null && SituationOf(_first).Facts.Count > 0 ? sweep.Jobs ?? Environment.ProcessorCount + 1 : 0;
        await Task.WhenAll(Enumerable.Range(0, jobs).Select(_ => Task.Run(WorkAsync, CancellationToken.None)));
        var whyNotRun = interrupt.IsCancellationRequested ? "interrupted"
            : IsStopped ? "stopped at the first finding"
            : stop.IsCancellationRequested ? "the time was up: raise --time-limit"
            : "the first trial ended before its scenario";
        return Finish(RuleRow.Compose([.. _rules.Select(tally => tally.ToRow(whyNotRun))], areNamed: _plan.Rules is not null));

        async Task WorkAsync()
        {
            try
            {
                while (await TryRunNextAsync(stop.Token))
                    continue;
                if (IsStopped)
                    await stop.CancelAsync();
            }
            catch
            {
                await stop.CancelAsync();
                throw;
            }
        }
    }

    private static RunDirectory Create(TestRun sweep)
    {
        var directory = sweep.CreateDirectory();
        directory.WritePlan(sweep.Plan);
        File.WriteAllText(directory.History, "");
        File.WriteAllText(directory.Log, "");
        sweep.Observe(directory);
        return directory;
    }

    private static Verdict SituationOf(TestRunResult trial) =>
        trial.Record.Verdict.Parts.FirstOrDefault(part => part.Checker == RuleOutcome.Situation) ?? trial.Record.Verdict;

    /// <returns>False if no trial is left, or no time.</returns>
    private async Task<bool> TryRunNextAsync(CancellationToken stop)
    {
        if (stop.IsCancellationRequested || IsStopped || TakeNext() is not var (tally, number))
            return false;
        var plan = _plan with { Rules = [tally.Rule.Name], Trial = number, StopAtViolation = false };
        var trial = sweep with
        {
            Plan = tally.Rule.NeedsSnapshots
                ? plan with { SnapshotThreshold = Math.Min(plan.SnapshotThreshold, SnapshotThreshold) }
                : plan,
            CreateDirectory = () => RunDirectory.At(Path.Combine(_directory.Value.Path, "trials", $"{tally.Rule.Name}-{number}")),
            Observe = _ => new NoObserver(),
            WritesReport = validity => validity == Validity.Invalid && sweep.WritesReport(validity),
            Warn = _trials == 0 ? sweep.Warn : _ => { },
        };
        try
        {
            var result = await trial.RunAsync(stop);
            var repeat = (sweep with { Plan = plan with { Trial = null } }).Repeat;
            lock (_rules)
                Add(tally, number, result, isCutShort: stop.IsCancellationRequested, repeat);
            return true;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>
    /// Every variant of every rule has its first trial before any has a second, and those that were not built come first. A rule
    /// whose only variant was not built gets its second chance with the second variants of the others.
    /// </summary>
    private (Tally Tally, int Number)? TakeNext()
    {
        lock (_rules)
        {
            var open =
                from tally in _rules
                where tally.Outcome?.State is not RuleState.Broken && tally.Rule.NodeCount <= _plan.Nodes.Length
                from variant in tally.Variants
                where variant is { Attempts: < MaxAttempts } && variant.Settled < WantedTrials
                let trial = variant.Number + (variant.Attempts * tally.Rule.Variants)
                let round = trial == 1 && variant.Settled == 0 ? 0 : variant.Attempts + (2 * variant.Settled)
                orderby round, round == 0 ? trial : variant.Number
                select (tally, variant, trial);
            if (open.FirstOrDefault() is not ({ } next, { } chosen, var number))
                return null;
            chosen.Running++;
            chosen.Attempts++;
            return (next, number);
        }
    }

    /// <param name="repeat">The command that tests its rule alone.</param>
    private void Add(Tally tally, int number, TestRunResult result, bool isCutShort, string repeat)
    {
        var outcome = RuleOutcome.From(result.Record.Verdict);
        var variant = tally.Variants[number % tally.Rule.Variants];
        variant.Running--;
        variant.Built += outcome.State == RuleState.Held ? 1 : 0;
        variant.Untestable += outcome.State == RuleState.Untestable ? (tally.Rule.NeedsSnapshots ? WantedTrials : 1) : 0;
        _first ??= result.Record.Phases.Any(phase => phase.Phase == Phase.SetUp) && !isCutShort ? result : null;

        var counts = !isCutShort || outcome.State != RuleState.NotTested;
        var decides = counts && (tally.Outcome is null || outcome.State > tally.Outcome.State);
        var isKept = decides && outcome.State is not (RuleState.Held or RuleState.Untestable);
        if (decides && tally.Kept is { } replaced)
            Directory.Delete(replaced.Directory.Path, recursive: true);
        if (decides)
            (tally.Outcome, tally.Kept, tally.Repeat) = (outcome, isKept ? result : null, repeat);
        if (!isKept)
            Directory.Delete(result.Directory.Path, recursive: true);
        if (!counts)
            return;
        (_trials, tally.Trials) = (_trials + 1, tally.Trials + 1);
        var line = $"{tally.Rule.Name}-{number} after {result.Record.Phases[^1].TimeNs / 1e9:0.0} s: {outcome.State}, {outcome.Why}";
        File.AppendAllText(_directory.Value.Log, $"{_watch.Elapsed.TotalSeconds,10:F3} s  {line}\n");
        sweep.Progress($"{_watch.Elapsed.TotalSeconds:0} s, trial {_trials}: {Count(RuleState.Held)} of {_rules.Length} rules held, "
            + $"{Count(RuleState.Broken)} broken");

        int Count(RuleState state) => _rules.Count(each => each.Outcome?.State == state);
    }

    private TestRunResult Finish(Verdict verdict)
    {
        var facts = _first is null ? [] : SituationOf(_first).Facts.Where(fact => fact.Key is RuleOutcome.Clocks or RuleOutcome.Times);
        var environment = (_first?.Record.Environment ?? [])
            .Where(entry => entry.Key is not (RepeatCommand.EnvironmentName or RunRecord.ClockStart or RunRecord.Lateness));
        var record = new RunRecord(
            _plan, [], [], [], [new(Phase.SetUp, 0), new(Phase.Done, (long)_watch.Elapsed.TotalNanoseconds)],
            verdict with { Facts = [.. verdict.Facts, .. facts] }, [.. environment, new(RepeatCommand.EnvironmentName, sweep.Repeat)]);
        var directory = _directory.Value;
        directory.WriteResults(record);
        ArtifactWriter.Write(directory, record, sweep.WritesReport(verdict.Validity), withScript: sweep.Program is not null, sweep.Warn);
        return new TestRunResult(record, directory, StartFailure: null);
    }

    /// <summary>What the trials of one rule have shown so far.</summary>
    private sealed class Tally(Rule rule)
    {
        public Rule Rule => rule;

        public Variant[] Variants { get; } = [.. Enumerable.Range(0, rule.Variants).Select(number => new Variant(number))];

        public int Trials { get; set; }

        /// <summary>That of the trial that decides; null before the first.</summary>
        public RuleOutcome? Outcome { get; set; }

        public TestRunResult? Kept { get; set; }

        public string? Repeat { get; set; }

        public RuleRow ToRow(string whyNotRun) => new(rule, Outcome ?? new RuleOutcome(RuleState.NotTested, whyNotRun))
        {
            Trials = Trials,
            BuiltVariants = Variants.Count(variant => variant.Built > 0),
            Directory = Kept is null ? null : $"trials/{Path.GetFileName(Kept.Directory.Path)}",
            Repeat = Kept is null ? null : Repeat,
            FoundBy = [.. Kept?.Record.Verdict.Parts.Where(part => part.Validity == Validity.Invalid).Select(part => part.Checker) ?? []],
            Story = Kept is null ? [] : Story.Sentences(Kept.Record),
        };
    }

    private sealed class Variant(int number)
    {
        public int Number => number;

        public int Attempts { get; set; }

        public int Running { get; set; }

        public int Built { get; set; }

        public int Untestable { get; set; }

        /// <summary>The trials that need no repetition, as far as is known.</summary>
        public int Settled => Built + Untestable + Running;
    }
}
