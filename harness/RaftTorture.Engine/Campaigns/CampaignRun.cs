using System.Diagnostics;
using RaftTorture.Engine.Jobs;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Runs the remaining cases of a campaign within its time budget, then shrinks or repeats the failures.</summary>
/// <param name="directory">The campaign's directory. Cases that have a result there are skipped.</param>
/// <param name="runners">Creates the runner of a world.</param>
/// <param name="report">Receives progress messages, one line each.</param>
public sealed class CampaignRun(
    CampaignPlan plan, Shard shard, CampaignDirectory directory, Func<string, ICaseRunner> runners, Action<string> report)
{
    /// <summary>
    /// The share of the budget for running cases. The rest is for shrinking failures, and for repeating those that cannot be shrunk.
    /// </summary>
    private const double RunShare = 0.8;

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Dictionary<string, ICaseRunner> _runners = [];

    private TimeSpan Budget => TimeSpan.FromMinutes(plan.BudgetMinutes);

    private TimeSpan Elapsed => _watch.Elapsed;

    /// <param name="interrupt">Ends the campaign early. It can be resumed.</param>
    /// <returns>True if the campaign is complete: every case ran and every failure was examined, or the time was up.</returns>
    public async Task<bool> PlayAsync(CancellationToken interrupt)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        using (var journal = JsonLines.Continue<CaseResult>(directory.In(CampaignDirectory.CasesFile)))
        {
            foreach (var (index, world) in plan.Worlds.Index())
                await RunCasesAsync(ScheduleOf(world, plan.Worlds.Length - index), RunnerOf(world), journal, stop);
        }

        if (directory.Trouble is null)
            await new FailureTriage(plan, shard, directory, RunnerOf, report).ExamineAsync(() => Budget - Elapsed, interrupt);
        return !stop.IsCancellationRequested;
    }

    /// <summary>Turns an unexpected exception into an unknown result, so that one broken case does not end the campaign.</summary>
    /// <exception cref="PlanException">It is passed on, because it concerns every case.</exception>
    internal static async Task<(CaseResult? Result, Overload Overload)> TryPlayAsync(
        ICaseRunner runner, CampaignCase each, CancellationToken interrupt)
    {
        try
        {
            return await runner.PlayAsync(each, interrupt);
        }
        catch (Exception failure) when (failure is not (PlanException or OperationCanceledException))
        {
            return (HarnessFailure(each, failure), Overload.None);
        }
    }

    internal static CaseResult HarnessFailure(CampaignCase each, Exception failure) => new(each.Number, Validity.Unknown)
    {
        IsHarnessFailure = true,
        Sentence = $"the run failed with an error: {failure.Message.ReplaceLineEndings(" ")}",
    };

    /// <summary>One for each world, so that shrinking knows what the runs have shown about the machine.</summary>
    private ICaseRunner RunnerOf(string world) =>
        _runners.TryGetValue(world, out var runner) ? runner : _runners[world] = runners(world);

    /// <param name="worldsLeft">They share the rest of the time equally.</param>
    private WorldSchedule ScheduleOf(string world, int worldsLeft)
    {
        var played = directory.Journal().Results.Select(result => result.Case).ToHashSet();
        var cases = CampaignCase.Of(plan).Where(each => each.World == world && shard.Has(each) && !played.Contains(each.Number));
        var until = Elapsed + (((Budget * RunShare) - Elapsed) / worldsLeft);
        return new WorldSchedule(plan, world, [.. cases], () => until - Elapsed, report);
    }

    private Task RunCasesAsync(WorldSchedule schedule, ICaseRunner runner, JsonLineWriter<CaseResult> journal, CancellationTokenSource stop)
    {
        var isWritable = true;
        return runner.Jobs.RunAsync(
            () => stop.IsCancellationRequested ? null : schedule.TakeNext(runner.Jobs.Limit),
            each => TryPlayAsync(runner, each, stop.Token), Record, each => SystemName.Parse(each.System).Name);

        void Record(CampaignCase each, CaseResult? result)
        {
            if (result is { Validity: not Validity.Valid } && (result.Trouble ?? FullDisk.Find(directory.Path)) is not null)
            {
                StopForFullDisk();
                result = result.Validity == Validity.Invalid ? result : null;
            }

            if (result is null)
                return;
            schedule.Add(each, result);
            Append(result);
        }

        // A write that fails may leave half a line, which only the end of a journal may have.
        void Append(CaseResult line)
        {
            try
            {
                if (isWritable)
                    journal.Append(line);
            }
            catch (IOException failure) when (FullDisk.IsCause(failure))
            {
                isWritable = false;
                StopForFullDisk();
            }
        }

        void StopForFullDisk()
        {
            directory.Trouble = FullDisk.Describe(directory.Path);
            stop.Cancel();
        }
    }
}

/// <summary>The cases of a campaign in one world, in their order, until the time is up. It reports the progress.</summary>
internal sealed class WorldSchedule(CampaignPlan plan, string world, CampaignCase[] cases, Func<TimeSpan> timeLeft, Action<string> report)
{
    /// <summary>With fewer results the variance of the durations is unknown.</summary>
    private const int MinForEstimate = 5;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);

    private readonly List<(CampaignCase Case, CaseResult Result)> _played = [];

    private readonly Stopwatch _sinceReport = Stopwatch.StartNew();
    private int _taken, _limit = 1;

    public CampaignCase? TakeNext(int limit)
    {
        _limit = limit;
        return _taken < cases.Length && timeLeft() >= TimeSpan.Zero ? cases[_taken++] : null;
    }

    public void Add(CampaignCase each, CaseResult result)
    {
        _played.Add((each, result));
        if (_sinceReport.Elapsed >= ReportInterval)
        {
            _sinceReport.Restart();
            report($"{world}: {_played.Count} of {cases.Length} runs, {Counts()}; {Estimate(timeLeft().TotalSeconds)}");
        }
    }

    private static string Words(double seconds) => seconds < 100 ? $"{seconds:0} s" : $"{seconds / 60:0} min";

    /// <summary>The invalid runs of controls are expected, and do not count.</summary>
    private string Counts()
    {
        var invalid = _played.Count(each => each.Result.Validity == Validity.Invalid && !plan.IsControl(each.Case.System));
        var unknown = _played.Count(each => each.Result is { Validity: Validity.Unknown, IsHarnessFailure: false });
        var failures = _played.Count(each => each.Result.IsHarnessFailure);
        return $"{invalid} invalid, {unknown} unknown{(failures > 0 ? $", {failures} harness failures" : "")}";
    }

    /// <summary>
    /// Gives the remaining time as two standard deviations around the expected sum of the remaining durations. The deviation includes the
    /// uncertainty of the mean itself.
    /// </summary>
    private string Estimate(double secondsLeft)
    {
        var left = cases.Length - _played.Count;
        if (left == 0)
            return "all done";
        if (_played.Count < MinForEstimate)
            return "remaining time not known yet";
        var mean = _played.Average(each => each.Result.Seconds);
        var deviation = Math.Sqrt(_played.Average(each => Math.Pow(each.Result.Seconds - mean, 2)));
        var margin = 2 * deviation * Math.Sqrt(left + ((double)left * left / _played.Count));
        var (least, most) = (Math.Max(0, (left * mean) - margin) / _limit, ((left * mean) + margin) / _limit);
        return least > secondsLeft
            ? $"{Words(secondsLeft)} left, enough for about {Math.Min(left, (int)(secondsLeft * _limit / mean))} more runs"
            : $"{Words(least)} to {Words(Math.Min(most, secondsLeft))} left";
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

        // Without shrunk runs, each signature is a bug of its own.
        var bugs = CampaignSummary.Of(plan, shard, journal with { Stories = [] }).Findings;
        var open = bugs.Where(bug => !shrunk.Contains(bug.Case.Number)).OrderBy(bug => bug.IsControl).ToList();
        foreach (var (index, bug) in open.Index().TakeWhile(_ => !interrupt.IsCancellationRequested))
        {
            report($"examining {bug.Case}: {bug.Example.Id}");
            var runner = runners(bug.Case.World);
            var shares = bug.Directory is null ? 1 : Math.Max(1, open.Skip(index).Count(other => !other.IsControl));
            if (await TryShrinkAsync(runner, bug, timeLeft() / shares, report, interrupt) is not { } story)
                await RerunAsync(runner, bug, reruns, timeLeft, interrupt);
            else if (!interrupt.IsCancellationRequested)
                stories.Append(story);
        }
    }

    /// <inheritdoc cref="ICaseRunner.ShrinkAsync"/>
    public static async Task<ShrunkFailure?> TryShrinkAsync(
        ICaseRunner runner, Finding bug, TimeSpan budget, Action<string> report, CancellationToken interrupt)
    {
        try
        {
            return await runner.ShrinkAsync(bug, budget, report, interrupt);
        }
        catch (Exception failure) when (failure is not OperationCanceledException || bug.Case.Method is not null)
        {
            report($"{bug.Case} could not be shrunk: {failure.Message.ReplaceLineEndings(" ")}");
            return null;
        }
    }

    private Task RerunAsync(
        ICaseRunner runner, Finding bug, JsonLineWriter<CaseResult> journal, Func<TimeSpan> timeLeft, CancellationToken interrupt) =>
        runner.Jobs.ForEachAsync(
            Enumerable.Repeat(bug.Case, plan.Reruns).Skip(bug.Reruns.Count)
                .TakeWhile(_ => timeLeft() > TimeSpan.Zero && !interrupt.IsCancellationRequested),
            each => CampaignRun.TryPlayAsync(runner, each, interrupt),
            (_, again) =>
            {
                if (again is not null)
                    journal.Append(again);
            },
            each => SystemName.Parse(each.System).Name);
}
