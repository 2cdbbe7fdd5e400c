using System.Diagnostics;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Runs the remaining cases of a campaign within its time budget, then shrinks or repeats the failures.</summary>
/// <param name="plan">The campaign's plan.</param>
/// <param name="shard">The shard to run.</param>
/// <param name="directory">The campaign's directory. Cases that have a result there are skipped.</param>
/// <param name="runners">Creates the runner of a world.</param>
/// <param name="report">Receives progress messages, one line each.</param>
public sealed class CampaignRun(
    CampaignPlan plan, Shard shard, CampaignDirectory directory, Func<string, ICaseRunner> runners, Action<string> report)
{
    /// <summary>
    /// The share of the budget for running cases. The rest is for shrinking failures, and for repeating those that cannot be shrunk.
    /// </summary>
    internal const double RunShare = 0.8;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Dictionary<string, ICaseRunner> _runners = [];
    private TimeSpan _lastReport;

    private TimeSpan Budget => TimeSpan.FromMinutes(plan.BudgetMinutes);

    /// <param name="interrupt">Ends the campaign early. It can be resumed.</param>
    /// <returns>True if the campaign is complete: every case ran and every failure was examined, or the time was up.</returns>
    public async Task<bool> PlayAsync(CancellationToken interrupt)
    {
        using (var journal = JsonLines.Continue<CaseResult>(directory.In(CampaignDirectory.CasesFile)))
        {
            for (var world = 0; world < plan.Worlds.Length; world++)
            {
                var left = ((Budget * RunShare) - _watch.Elapsed) / (plan.Worlds.Length - world);
                await RunWorldAsync(plan.Worlds[world], _watch.Elapsed + left, journal, interrupt);
            }
        }

        await new FailureTriage(plan, shard, directory, RunnerOf, report).ExamineAsync(() => Budget - _watch.Elapsed, interrupt);
        return !interrupt.IsCancellationRequested;
    }

    /// <summary>One for each world, so that shrinking knows what the runs have shown about the machine.</summary>
    private ICaseRunner RunnerOf(string world) =>
        _runners.TryGetValue(world, out var runner) ? runner : _runners[world] = new SafeCaseRunner(runners(world));

    private async Task RunWorldAsync(string world, TimeSpan until, JsonLineWriter<CaseResult> journal, CancellationToken interrupt)
    {
        var runner = RunnerOf(world);
        var played = directory.Journal().Results.Select(result => result.Case).ToHashSet();
        CampaignCase[] cases = [.. CampaignCase.Of(plan).Where(each => each.World == world && shard.Has(each) && !played.Contains(each.Number))];
        var controls = cases.Where(each => plan.IsControl(each.System)).Select(each => each.Number).ToHashSet();
        var estimate = new CampaignProgress(world, cases.Length, controls);
        await runner.Jobs.ForEachAsync(
            cases.TakeWhile(_ => _watch.Elapsed <= until && !interrupt.IsCancellationRequested),
            each => runner.PlayAsync(each, interrupt),
            (_, result) => Record(result),
            each => SystemName.Parse(each.System).Name);

        void Record(CaseResult? result)
        {
            if (result is null)
                return;
            journal.Append(result);
            estimate.Add(result);
            if (_watch.Elapsed - _lastReport < ReportInterval)
                return;
            _lastReport = _watch.Elapsed;
            report(estimate.Words(until - _watch.Elapsed, runner.Jobs.Limit));
        }
    }
}

/// <summary>
/// Shrinks the first failure of each signature. Where that fails, it repeats the run to measure how often the failure occurs. Further
/// failures with the same signature would show nothing new.
/// </summary>
internal sealed class FailureTriage(
    CampaignPlan plan, Shard shard, CampaignDirectory directory, Func<string, ICaseRunner> runners, Action<string> report)
{
    /// <summary>Handles controls last, because their failures are expected.</summary>
    /// <param name="timeLeft">Each real failure gets an equal share of it, because shrinking one could use all.</param>
    /// <param name="interrupt">Ends it at once. A resumed campaign continues with the unfinished failures.</param>
    public async Task ExamineAsync(Func<TimeSpan> timeLeft, CancellationToken interrupt)
    {
        using var stories = JsonLines.Continue<ShrunkFailure>(directory.In(CampaignDirectory.StoriesFile));
        using var reruns = JsonLines.Continue<CaseResult>(directory.In(CampaignDirectory.RerunsFile));
        var journal = directory.Journal();
        var shrunk = journal.Stories.Select(story => story.Case).ToHashSet();
        var bugs = CampaignSummary.Of(plan, shard, journal with { Stories = [] }).Mistakes; // Without shrunk runs, each signature is a bug of its own.
        FoundBug[] open =
        [
            .. bugs.Where(bug => !shrunk.Contains(bug.First.Number) && bug.First.Method is null or Method.Run)
                .OrderBy(bug => bug.IsControl),
        ];
        foreach (var (index, bug) in open.Index().TakeWhile(_ => !interrupt.IsCancellationRequested))
        {
            report($"examining {bug.First}: {bug.Signature}");
            var runner = runners(bug.First.World);
            var shares = bug.Result.Directory is null ? 1 : Math.Max(1, open.Skip(index).Count(other => !other.IsControl));
            if (await runner.ShrinkAsync(bug, timeLeft() / shares, report, interrupt) is not { } story)
                await RerunAsync(runner, bug, reruns, timeLeft, interrupt);
            else if (!interrupt.IsCancellationRequested)
                stories.Append(story);
        }
    }

    /// <summary>A validation repeats nothing: its answer has no rates.</summary>
    private Task RerunAsync(
        ICaseRunner runner, FoundBug bug, JsonLineWriter<CaseResult> journal, Func<TimeSpan> timeLeft, CancellationToken interrupt) =>
        runner.Jobs.ForEachAsync(
            Enumerable.Repeat(bug.First, bug.First.Method is null ? plan.Reruns : 0).Skip(bug.Seen[0].Reruns.Count)
                .TakeWhile(_ => timeLeft() > TimeSpan.Zero && !interrupt.IsCancellationRequested),
            each => runner.PlayAsync(each, interrupt),
            (_, again) =>
            {
                if (again is not null)
                    journal.Append(again);
            },
            each => SystemName.Parse(each.System).Name);
}

/// <summary>Counts the results of one world and estimates the remaining time as a range. There is no estimate before a few runs have ended.</summary>
/// <param name="world">The world.</param>
/// <param name="total">The number of cases to run.</param>
/// <param name="controls">The numbers of cases with a known bug, whose invalid runs are expected.</param>
internal sealed class CampaignProgress(string world, int total, IReadOnlySet<int> controls)
{
    /// <summary>With fewer results the variance is unknown.</summary>
    private const int Few = 5;

    private int _played;
    private int _invalid;
    private int _unknown;
    private int _harnessFailures;
    private double _sum;
    private double _sumOfSquares;

    public void Add(CaseResult result)
    {
        _played++;
        _invalid += result.Validity == Validity.Invalid && !controls.Contains(result.Case) ? 1 : 0;
        _unknown += result is { Validity: Validity.Unknown, IsHarnessFailure: false } ? 1 : 0;
        _harnessFailures += result.IsHarnessFailure ? 1 : 0;
        _sum += result.Seconds;
        _sumOfSquares += result.Seconds * result.Seconds;
    }

    /// <param name="budget">The time left for this world.</param>
    /// <param name="atOnce">The number of cases that run in parallel.</param>
    public string Words(TimeSpan budget, int atOnce) =>
        $"{world}: {_played} of {total} runs, {_invalid} invalid, {_unknown} unknown"
        + $"{(_harnessFailures > 0 ? $", {_harnessFailures} harness failures" : "")}; {End(budget, atOnce)}";

    /// <summary>
    /// Two standard deviations around the expected sum of the remaining durations. The deviation includes the uncertainty of the mean itself.
    /// </summary>
    private string End(TimeSpan budget, int atOnce)
    {
        if (_played == total)
            return "all done";
        if (_played < Few)
            return "remaining time not known yet";
        var (left, mean) = (total - _played, _sum / _played);
        var deviation = Math.Sqrt(Math.Max(0, (_sumOfSquares / _played) - (mean * mean)));
        var margin = 2 * deviation * Math.Sqrt(left + ((double)left * left / _played));
        var (least, most) = (Math.Max(0, (left * mean) - margin) / atOnce, ((left * mean) + margin) / atOnce);
        return least > budget.TotalSeconds
            ? $"{Words(budget.TotalSeconds)} left, enough for about {Math.Min(left, (int)(budget.TotalSeconds * atOnce / mean))} more runs"
            : $"{Words(least)} to {Words(Math.Min(most, budget.TotalSeconds))} left";
    }

    private static string Words(double seconds) => seconds < 100 ? $"{seconds:0} s" : $"{seconds / 60:0} min";
}
