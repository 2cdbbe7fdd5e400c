using RaftTorture.Lockstep;

namespace RaftTorture.Campaigns;

/// <summary>Creates the cases of a validation that replay known findings, or compare failures with the baseline.</summary>
/// <param name="elapsed">The seconds of the budget that are used.</param>
internal sealed class ReplaySchedule(ValidationSummary soFar, double elapsed)
{
    private CampaignPlan Plan => soFar.Plan;

    /// <summary>The second of the budget up to which known findings are replayed.</summary>
    private double Deadline => (Plan.IsRetest ? 1 : Validation.ListShare) * 60 * Plan.BudgetMinutes;

    /// <summary>Gives one case all undecided known findings of <c>rules</c> or <c>fuzz</c>, to replay them in parallel.</summary>
    /// <returns>Null if they have had their case, or if its time is over.</returns>
    public CampaignCase? InLockstep(Method method)
    {
        var isShared = method == Method.Rules && Waiting(Method.Fuzz) is not [];
        var seconds = (int)(Deadline - elapsed) / (isShared ? 2 : 1);
        return Waiting(method) is [_, ..] known && (seconds > 0 || soFar.HasStopped) ? Create(known, seconds) : null;
    }

    /// <summary>Replays a known finding of a real-time test or of <c>target check</c>. Each runs once before any is repeated.</summary>
    public CampaignCase? InRealTime(IReadOnlyCollection<CampaignCase> running)
    {
        var waiting =
            from known in soFar.Replayed
            where known.Method is Method.Run or Method.Check && !soFar.IsDecided(known)
            let begun = soFar.Replays.Of(known).Attempts + running.Count(each => each.Replays.Any(other => other.Test == known.Test))
            where begun < known.WantedPasses && (Plan.IsRetest || (begun == 0 ? MayBegin : MayRepeat))
            orderby begun, known.Subject is null
            select known;
        return Together([.. waiting]);
    }

    /// <summary>Runs failed tests of a method on the build that <see cref="Replays"/> asks for. The search compares its own.</summary>
    public CampaignCase? Comparison(Method method, IReadOnlyCollection<CampaignCase> running)
    {
        if (Plan.Baseline is null)
            return null;
        var current = soFar.Findings.Where(finding => finding.Expected is null).SelectMany(finding => finding.Occurrences)
            .Select(each => each.Seen.Reproducer).OfType<Reproducer>();
        var earlier = soFar.Replayed.Where(known => elapsed < Deadline && !soFar.HasFinding(known.Id))
            .Where(known => soFar.Replays.HasFailed(known) && !soFar.Expected.Findings.ContainsKey(known.Id))
            .Union(soFar.Outstanding);
        var busy = running.SelectMany(each => each.Replays).Select(each => each.Test).ToHashSet();
        var byBuild =
            from test in current.Concat(earlier).DistinctBy(each => (each.Test, each.Id))
            where test.Method == method && !busy.Contains(test.Test) && !IsRegression(test.Id)
            orderby test.Subject is null
            let build = soFar.Replays.NextBuild(test.Test, test.Id)
            where build is not null
            group test with { WantedPasses = Replays.FewRuns } by build == soFar.Replays.Baseline into same
            orderby same.Key descending
            select same;
        return byBuild.FirstOrDefault() is { } next ? Together([.. next])! with { IsComparison = true, IsOnBaseline = next.Key } : null;
    }

    private bool MayBegin => elapsed <= Deadline || soFar.HasStopped;

    private bool MayRepeat => elapsed <= Validation.RepeatShare * Deadline && !soFar.HasStopped;

    private bool IsRegression(string id) => soFar.Findings.Any(finding => finding.Id == id && finding.IsBlamed);

    private List<Reproducer> Waiting(Method method)
    {
        var hasRun = soFar.Lines.Any(
            line => line is { IsInterrupted: false, Ran: { Known: not null, IsComparison: false } each } && each.Method == method);
        return hasRun ? [] : [.. soFar.Replayed.Where(known => known.Method == method && !soFar.IsDecided(known))];
    }

    /// <summary>Creates the case of the first test. It also replays the others, unless they need another real-time run.</summary>
    private CampaignCase? Together(List<Reproducer> tests) => tests switch
    {
        [] => null,
        [{ Method: Method.Run } first, ..] => Create(tests.FindAll(each => each.Test == first.Test), first.TimeLimitSeconds),
        [var first, ..] => Create(tests.FindAll(each => each.Method == first.Method), seconds: null),
    };

    /// <param name="seconds">Null for the usual time limit of the method.</param>
    private CampaignCase Create(List<Reproducer> tests, int? seconds)
    {
        var each = CampaignCase.Replaying(tests);
        var limit = seconds ?? Validation.TimeLimitSeconds(Plan, each.Method!.Value);
        return each with
        {
            World = Plan.Worlds[0],
            System = Plan.Systems[0],
            Nodes = Plan.SetsNodes ? null : each.Nodes,
            TimeLimitSeconds = each.IsSweep ? Math.Max(limit, ValidationSchedule.OverheadSeconds) : limit,
            Explained = [.. soFar.ExplainedIds],
        };
    }
}
