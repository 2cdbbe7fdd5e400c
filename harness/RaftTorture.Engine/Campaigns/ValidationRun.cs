using System.Diagnostics;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Running.Files;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Runs the remaining cases of a <see cref="Validation"/> in order, and fits each into the rest of the budget.</summary>
/// <remarks>A sweep uses all cores, and runs alone. Paced runs mostly wait, and go side by side.</remarks>
public sealed class ValidationRun(CampaignDirectory directory, ICaseRunner runner)
{
    /// <summary>A sweep needs about so long to measure the system and to begin. A paced run needs it besides its faults.</summary>
    private const int OverheadSeconds = 15;

    private const int RoundsBetweenRules = 3;

    private readonly CampaignPlan _plan = directory.Identity.Plan;
    private readonly SafeCaseRunner _runner = new(runner);
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly List<CaseResult> _results = [.. directory.Journal().Results];
    private CampaignSummary? _summary;
    private TimeSpan _before;

    /// <summary>The case that has begun last; null before the first, and while findings are shrunk.</summary>
    public CampaignCase? Current { get; private set; }

    /// <summary>How much of the budget is used, also before an interruption.</summary>
    public TimeSpan Elapsed => _before + (Clock?.Invoke() ?? _watch.Elapsed);

    /// <summary>Of the cases that have ended.</summary>
    public IReadOnlyList<FoundBug> Findings => _summary?.Mistakes ?? [];

    /// <summary>For tests; null for the real time since the start.</summary>
    internal Func<TimeSpan>? Clock { get; init; }

    private TimeSpan Budget => TimeSpan.FromMinutes(_plan.BudgetMinutes);

    /// <summary>A finding that only paced runs have met needs time to be shrunk.</summary>
    private int SecondsLeft =>
        (int)((Budget * (Findings.Any(finding => finding.First.Method == Method.Run) ? CampaignRun.RunShare : 1)) - Elapsed).TotalSeconds;

    /// <inheritdoc cref="CampaignRun.PlayAsync"/>
    public async Task<bool> RunAsync(CancellationToken interrupt)
    {
        _before = TimeSpan.FromSeconds(_results.Max(result => result.Details?.SpentSeconds) ?? 0);
        Summarize();
        var open = new Queue<CampaignCase>(
            _summary!.Cases.Where(each => each.Result is null or { Details.IsInterrupted: true }).Select(each => each.Case));
        using (var journal = JsonLines.Continue<CaseResult>(directory.In(CampaignDirectory.CasesFile)))
        {
            while (open.TryPeek(out var next) && !EndsBefore(next))
            {
                if (next.Method == Method.Run)
                    await _runner.Jobs.ForEachAsync(Runs(), each => _runner.PlayAsync(each, interrupt), (_, result) => Record(result));
                else if (Fit(open.Dequeue()) is { } sweep)
                    Record(WithEarlierFindings((await _runner.PlayAsync(sweep, interrupt)).Result, interrupt.IsCancellationRequested));
            }

            void Record(CaseResult? result)
            {
                if (result is null)
                    return;
                _results.Add(result with { Details = (result.Details ?? new()) with { SpentSeconds = Elapsed.TotalSeconds } });
                journal.Append(_results[^1]);
                Summarize();
            }
        }

        Current = null;
        var triage = new FailureTriage(_plan, directory.Identity.Shard, directory, _ => _runner, report: _ => { });
        if (!_summary!.Answer!.HasStopped)
            await triage.ExamineAsync(() => Budget - Elapsed, interrupt);
        return !interrupt.IsCancellationRequested;

        // A known finding that was not tried would count as gone.
        bool EndsBefore(CampaignCase next) => interrupt.IsCancellationRequested
            || _summary!.Answer!.FailedCheck is not null || (_summary.Answer.HasStopped && next.Known is null);

        IEnumerable<CampaignCase> Runs()
        {
            while (open.TryPeek(out var next) && next.Method == Method.Run && !EndsBefore(next))
            {
                if (Fit(open.Dequeue()) is { } run)
                    yield return run;
            }
        }
    }

    /// <summary>Keeps what the same sweep had found before an interruption, because it need not show again.</summary>
    private CaseResult? WithEarlierFindings(CaseResult? result, bool isInterrupted)
    {
        if (result?.Details is not { } details)
            return result;
        var earlier = _results.FindLast(each => each.Case == result.Case)?.Details?.Sightings ?? [];
        return result with
        {
            Validity = earlier.Count > 0 ? Validity.Invalid : result.Validity,
            Details = details with
            {
                Sightings = [.. details.Sightings, .. earlier.ExceptBy(details.Sightings.Select(seen => seen.Where), seen => seen.Where)],
                IsInterrupted = isInterrupted,
            },
        };
    }

    private void Summarize() => _summary = CampaignSummary.Of(_plan, directory.Identity.Shard, new CampaignResults(_results, [], []));

    /// <summary>The first case of each method and the known findings always run, so that a slow method cannot crowd them out.</summary>
    /// <returns>The case with its time limit; null if it is skipped.</returns>
    private CampaignCase? Fit(CampaignCase each)
    {
        var (method, answer) = (each.Method!.Value, _summary!.Answer!);
        var limit = Validation.TimeLimitSeconds(_plan, method);
        var hasBegun = Current is { Known: null } current && current.Method == method;
        var isFirst = answer.ResultsOf(method).Count == 0 && !hasBegun;
        if (answer.LeftOut.Any(left => left.Method == method) || (each.Known is { } known && HasShown(known)))
            return null;
        if (each.Known is null && !isFirst)
        {
            var isRun = method == Method.Run;
            if (SecondsLeft < OverheadSeconds + (isRun ? limit : OverheadSeconds))
                return null;
            limit = isRun ? limit : Math.Min(limit, SecondsLeft);
        }

        if (method != Method.Rules || each.Known is not null || isFirst)
            return Current = each with { TimeLimitSeconds = limit };

        // Rules hardly depend on the seed. So they come again only to decide the rest, and all of them after some other sweeps.
        var isDue = answer.ResultsOf(Method.Fuzz).Count % RoundsBetweenRules == 0;
        string[] undecided = [.. answer.Rules.Where(rule => rule.IsUndecided).Select(rule => rule.Name)];
        return undecided.Length > 0 || isDue ? Current = each with { TimeLimitSeconds = limit, Rules = isDue ? null : undecided } : null;

        bool HasShown(KnownFinding finding) => _summary.Cases.Any(e => e.Case.Known == finding && e.Result?.Validity == Validity.Invalid);
    }
}
