using System.Collections.Immutable;
using System.Diagnostics;
using RaftTorture.Engine.Verdicts;
using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Engine.Shrinking;

/// <summary>Finds a small scenario that fails as a real run did, and measures how often it does.</summary>
/// <remarks>
/// <list type="number">
/// <item>Run without any fault. If that fails, no fault is to blame.</item>
/// <item>Replay the 1, 2, 4, ... faults that were nearest to the violation, until some fail. Few faults make short runs.</item>
/// <item>Remove faults from those, by delta debugging.</item>
/// <item>Shorten the run, and drop clients and keys, as long as it fails every time.</item>
/// <item>Measure the rate on new runs. If it is low, repeat the scenario for longer.</item>
/// </list>
/// A scenario repeats within its run, which gives a race many chances for each start of the cluster. The decisions depend only on the
/// outcomes of runs, so a second call can resume from the journal.
/// </remarks>
/// <param name="failed">An invalid run.</param>
/// <param name="report">Receives a line of progress after each run.</param>
public sealed class RunShrinker(RunRecord failed, ShrinkTrials trials, Action<string> report)
{
    public static readonly TimeSpan DefaultBudget = Validation.MaxShrinkTime;

    private const int MeasuredRuns = 10, WantedFailures = 7, MaxRunsPerDecision = 4;
    private const double FirstRepeatSeconds = 15, MaxRepeatSeconds = 60;

    private readonly RecordedFaults _recorded = new(failed.Plan.Nodes, failed.Receipts, failed.Leaders);
    private readonly Stopwatch _watch = new();
    private TimeSpan _budget;
    private CancellationToken _interrupt;
    private Candidate? _best;
    private bool _hasFailedWithoutFaults;

    /// <summary>Decides on a candidate by the outcomes of its runs; null while more are needed.</summary>
    private delegate bool? Rule(bool[] outcomes);

    /// <summary>Whether the budget or an interrupt left a decision or a measurement open.</summary>
    public bool IsCutShort { get; private set; }

    private bool IsOutage => RunVerdict.SignatureOf(failed.Verdict) == LivenessVerdict.ProgressName;

    /// <param name="budget">No run starts that would end after this time. A part of it is reserved for measuring the failure rate.</param>
    /// <param name="interrupt">Ends the search with the smallest plan so far.</param>
    /// <returns>Null if no replay of the faults has failed twice.</returns>
    /// <exception cref="PlanException">The run cannot be repeated here.</exception>
    public async Task<ShrunkRun?> ShrinkAsync(TimeSpan budget, CancellationToken interrupt)
    {
        (_budget, _interrupt) = (budget, interrupt);
        _watch.Start();
        if (!await ReproduceAsync())
            return null;
        await RemoveFaultsAsync();
        var robust = _best!;
        await SimplifyAsync();
        var isSmallest = !IsCutShort;
        var (best, rate) = (_best!, await MeasureAsync(_best!));
        while (rate is { Runs: MeasuredRuns, Failed: < WantedFailures } && robust.RepeatSeconds < MaxRepeatSeconds)
        {
            robust = robust.Longer();
            if (await MeasureAsync(robust) is not { Runs: MeasuredRuns } longer)
                break;
            (best, rate) = (robust, longer);
        }

        var plan = TestRun.FromAnywhere(PlanOf(best));
        return new ShrunkRun(plan, best.Faults.Length, _recorded.Faults.Length, rate, isSmallest, failed.Verdict.Summary)
        {
            HasFailedWithoutFaults = _hasFailedWithoutFaults,
        };
    }

    /// <summary>Accepts two failures in four runs, but gives up if the first two have none.</summary>
    private static bool? FailsOften(bool[] outcomes)
    {
        var counted = outcomes.Take(MaxRunsPerDecision).ToList();
        if (counted is [false, false, ..] || counted.Count(hasFailed => !hasFailed) > 2)
            return false;
        return counted.Count(hasFailed => hasFailed) >= 2 ? true : null;
    }

    /// <summary>
    /// Accepts only a candidate that fails every time. A change that merely makes a run cheaper is not worth a lower rate.
    /// </summary>
    private static bool? FailsAlways(bool[] outcomes) =>
        outcomes.Contains(false) ? false : outcomes.Length >= MaxRunsPerDecision ? true : null;

    private async Task<bool> ReproduceAsync()
    {
        var momentsNs = MomentsOfFailure();
        var suspects = _recorded.Suspects(momentsNs);
        var sizes = Enumerable.Range(0, 31).Select(power => Math.Min(1 << power, suspects.Length)).Distinct();
        var untilFailure = Math.Ceiling(Math.Min(momentsNs.Max() / 1e9, failed.Plan.TimeLimitSeconds));
        var start = new Candidate([], FirstRepeatSeconds, WaitFactor: 1, failed.Plan.Concurrency, failed.Plan.KeyCount);
        var faultless = start with { RepeatSeconds = Math.Clamp(untilFailure, FirstRepeatSeconds, MaxRepeatSeconds) };
        if (await AcceptFirstAsync([faultless], FailsOften))
            return true;
        foreach (var seconds in (double[])[FirstRepeatSeconds, Math.Max(3 * FirstRepeatSeconds, untilFailure)])
        {
            if (await AcceptFirstAsync(
                [.. sizes.Select(size => start with { Faults = suspects[..size], RepeatSeconds = seconds })], FailsOften))
                return true;
        }

        return false;
    }

    /// <summary>Removes faults by delta debugging, the least suspect ones first.</summary>
    private async Task RemoveFaultsAsync()
    {
        for (var size = Math.Max(1, _best!.Faults.Length / 2); size > 0;)
        {
            var best = _best!;
            var smaller = best.Faults.Reverse().Chunk(size).Select(chunk => best with { Faults = best.Faults.RemoveRange(chunk) });
            size = await AcceptFirstAsync([.. smaller], FailsOften) ? Math.Clamp(_best!.Faults.Length / 2, 1, size) : size / 2;
        }
    }

    private async Task SimplifyAsync()
    {
        var nodes = failed.Plan.Nodes.Length;
        Func<Candidate, Candidate[]>[] changes =
        [
            best => [best with { RepeatSeconds = 0 }, best with { RepeatSeconds = Math.Ceiling(best.RepeatSeconds / 2) }],
            best => [best with { WaitFactor = best.WaitFactor / 2 }],
            best => [.. ((int[])[nodes, 3 * nodes]).Where(count => count < best.Clients).Select(count => best with { Clients = count })],
            best => [best with { Keys = 1 }],
        ];
        foreach (var change in changes.TakeWhile(_ => !_best!.IsUnreliable))
            await AcceptFirstAsync([.. change(_best!).Where(changed => changed != _best)], FailsAlways);
    }

    /// <summary>Makes the first candidate that the rule accepts the best one. Later ones run in parallel if jobs are free.</summary>
    private async Task<bool> AcceptFirstAsync(Candidate[] candidates, Rule rule)
    {
        (Candidate Candidate, Trial Trial)[] all = [.. candidates.Select(each => (each, new Trial(PlanOf(each), IsMeasurement: false)))];
        await trials.RunAsync(Next, trial => Report("trying", all.First(each => each.Trial.Key == trial.Key).Candidate, trial), _interrupt);
        IsCutShort |= Undecided().Any();
        _hasFailedWithoutFaults |= all.Any(each => each.Candidate.Faults.IsEmpty && trials.OutcomesOf(each.Trial.Key).Contains(true));
        if (all.FirstOrDefault(each => Decision(each.Trial) is true) is not ({ } accepted, var acceptedTrial))
            return false;

        // An intermittent failure needs a longer run. Otherwise later steps would mistake a chance pass for a necessary fault.
        _best = trials.OutcomesOf(acceptedTrial.Key).Contains(false) ? accepted.Longer() with { IsUnreliable = true } : accepted;
        return true;

        bool? Decision(Trial trial) => rule(trials.OutcomesOf(trial.Key));

        IEnumerable<Trial> Undecided() =>
            all.Select(each => each.Trial).TakeWhile(trial => Decision(trial) is not true).Where(trial => Decision(trial) is null);

        Trial? Next(IReadOnlyList<Trial> running) => !HasTimeFor(_best is null ? 1 : MeasuredRuns + 1) ? null : Undecided()
            .Select(trial => NextRunOf(trial, trials.OutcomesOf(trial.Key).Length < 2 ? 2 : MaxRunsPerDecision, running))
            .FirstOrDefault(trial => trial is not null);
    }

    private async Task<FailureRate> MeasureAsync(Candidate candidate)
    {
        var trial = new Trial(PlanOf(candidate), IsMeasurement: true);
        await trials.RunAsync(
            running => HasTimeFor(1) ? NextRunOf(trial, MeasuredRuns, running) : null,
            _ => Report("measuring", candidate, trial),
            _interrupt);
        IsCutShort |= RateOf(trial).Runs < MeasuredRuns;
        return RateOf(trial);
    }

    /// <summary>
    /// Creates the next run of a plan. Each has another seed, so the result does not depend on the operations of one seed.
    /// </summary>
    /// <returns>Null if the trial has that many runs already.</returns>
    private Trial? NextRunOf(Trial trial, int maxRuns, IReadOnlyList<Trial> running) =>
        trials.OutcomesOf(trial.Key).Length + running.Count(other => other.Key == trial.Key) < maxRuns
            ? trial with { Plan = trial.Plan with { Seed = trial.Plan.Seed + trials.Results.Count + running.Count } }
            : null;

    private bool HasTimeFor(int runs) => _watch.Elapsed + trials.Estimate(runs) < _budget;

    private FailureRate RateOf(Trial trial)
    {
        var outcomes = trials.OutcomesOf(trial.Key);
        return new(outcomes.Count(hasFailed => hasFailed), outcomes.Length);
    }

    private void Report(string activity, Candidate candidate, Trial trial)
    {
        var all = English.Count(_recorded.Faults.Length, "fault");
        var best = _best is null ? "not reproduced yet" : $"{_best.Faults.Length} of {all} left";
        report($"run {trials.Results.Count}, {Math.Max(0, (_budget - _watch.Elapsed).TotalMinutes):0} min left, {best}; "
            + $"{activity} {candidate}: {RateOf(trial)} failed");
    }

    private Plan PlanOf(Candidate candidate)
    {
        var steps = _recorded.Scenario(candidate.Faults, candidate.WaitFactor, requiresService: IsOutage);
        return failed.Plan with
        {
            Name = failed.Plan.Name.EndsWith("-shrunk", StringComparison.Ordinal) ? failed.Plan.Name : $"{failed.Plan.Name}-shrunk",
            Scenario = [.. (candidate.RepeatSeconds > 0 ? steps.Add(new ScenarioStep.Repeat()) : steps).Select(step => step.Text)],
            TimeLimitSeconds = candidate.RepeatSeconds > 0 ? candidate.RepeatSeconds : FirstRepeatSeconds,
            Concurrency = candidate.Clients,
            KeyCount = candidate.Keys,
            Nemesis = [],
            Triggers = [],
            NodeTargets = [],
            PartitionTargets = [],
            NemesisIntervalSeconds = PlanDefaults.IntervalSeconds,
            NemesisStablePeriodSeconds = 0,
        };
    }

    /// <summary>
    /// Returns the times of the violation's operations. A failure without a violation is dated at the heal or at the end.
    /// </summary>
    private long[] MomentsOfFailure()
    {
        if (RunVerdict.FirstInvalid(failed.Verdict).Violations().FirstOrDefault() is { } violation)
            return [.. violation.Events().Append(violation.FirstImpossible).Select(e => e.TimeNs)];
        var moments = failed.Phases.Where(each => each.Phase == Phase.Heal || (each.Phase == Phase.Check && !IsOutage));
        return [.. moments.Select(each => each.TimeNs).DefaultIfEmpty(long.MaxValue)];
    }

    /// <summary>A candidate scenario, with the parameters that the search varies.</summary>
    /// <param name="Faults">The recorded faults that are kept, the most suspect first.</param>
    /// <param name="RepeatSeconds">How long the scenario is repeated; 0 to run it once.</param>
    private sealed record Candidate(ImmutableArray<int> Faults, double RepeatSeconds, double WaitFactor, int Clients, int Keys)
    {
        /// <summary>Whether a run of it, or of a candidate that it came from, did not fail.</summary>
        public bool IsUnreliable { get; init; }

        public Candidate Longer() => this with { RepeatSeconds = Math.Max(RepeatSeconds, Math.Min(2 * RepeatSeconds, MaxRepeatSeconds)) };

        public override string ToString()
        {
            var length = RepeatSeconds == 0 ? "once" : $"for {RepeatSeconds} s";
            var waits = WaitFactor < 1 ? ", shorter waits" : "";
            var keys = Keys == 1 ? ", one key" : "";
            return $"{English.Count(Faults.Length, "fault")} {length}{waits}, {Clients} clients{keys}";
        }
    }
}

/// <summary>The result of shrinking a real run.</summary>
/// <param name="Plan">The shrunk plan, which has a scenario.</param>
/// <param name="Rate">How often new runs of the plan failed in the same way. It has no runs if no time was left for them.</param>
/// <param name="IsSmallest">False if the search was cut short.</param>
/// <param name="Failure">The summary of the run's verdict.</param>
public sealed record ShrunkRun(Plan Plan, int Faults, int FaultsBefore, FailureRate Rate, bool IsSmallest, string Failure)
{
    public string Size => $"{Faults} of {English.Count(FaultsBefore, "fault")}";

    /// <summary>Whether a run without any fault has failed in the same way. Faults in the plan then only make that more likely.</summary>
    public bool HasFailedWithoutFaults { get; init; }

    public string Sentence => ScenarioSentence.Of(Plan)
        + (HasFailedWithoutFaults && Faults > 0 ? " A run without any fault failed too: the faults only make it more likely." : "");

    /// <summary>The plan file, with the sentence and the rate as comments.</summary>
    public string Yaml => string.Concat(
        ((string[])[
            $"Shrunk from: {Failure}", Sentence, Rate.Runs == 0 ? "How often it fails was not measured." : $"{Rate} runs failed like that.",
        ])
            .Select(line => $"# {string.Concat(line.Select(c => char.IsControl(c) || char.IsSeparator(c) ? ' ' : c))}\n")
            .Append(PlanYaml.WriteShort(Plan)));
}
