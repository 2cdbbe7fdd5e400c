using System.Collections.Immutable;
using System.Text.Json.Serialization;
using RaftTorture.Lockstep;

namespace RaftTorture.Campaigns;

/// <summary>
/// What campaigns hand on to the next: their findings, the results that can still count, and how far their search has got.
/// </summary>
/// <remarks>Every list has a limit, so ten years of nights need no more room than the first few.</remarks>
public sealed record Trend
{
    public const int CurrentVersion = 2;

    /// <summary>How many of the latest campaigns keep their lists, for the report.</summary>
    public const int DetailedNights = 30;

    private const int MaxNights = 4_000, MaxFindings = 1_000, MaxResults = 5_000;

    /// <summary>A finding that is gone gets one replay in so many campaigns after the last that found it.</summary>
    private const int ReplayedFor = 7;

    /// <summary>
    /// A campaign cannot skip the rest of its replays once one has failed, so a finding that it has just hit gets only these.
    /// </summary>
    private const int FewReplays = 3;

    public int Version { get; init; } = CurrentVersion;

    /// <summary>By the name of the campaigns.</summary>
    public ImmutableDictionary<string, SearchProgress> Progress { get; init; } = [];

    public IReadOnlyList<FindingLife> Findings { get; init; } = [];

    /// <summary>The failures and replays of the latest builds, the oldest first.</summary>
    public IReadOnlyList<TestResult> Results { get; init; } = [];

    /// <summary>In the order of time. Each has a line of its own in the file.</summary>
    [JsonIgnore]
    public ImmutableList<TrendPoint> Nights { get; init; } = [];

    /// <summary>Adds up equal results, and leaves out their evidence.</summary>
    public static IReadOnlyList<TestResult> Compact(IEnumerable<TestResult> results) =>
    [
        .. results.Where(result => result.Outcome is TrialOutcome.Passed or TrialOutcome.Failed).Reverse()
            .GroupBy(result =>
                new TestResult(Ledger.WholeMethod, result.Outcome) { Build = result.Build, Test = result.Test, IsReplay = result.IsReplay })
            .Select(same => same.Key with { Count = same.Sum(result => result.Count) }).Reverse(),
    ];

    /// <summary>The findings of the campaigns with a name: new ones first, gone ones last.</summary>
    public IReadOnlyList<FindingLife> LivesOf(string name) =>
        [.. Findings.Where(life => life.Name == name).OrderBy(life => life.Stage).ThenByDescending(life => life.LastSeen)];

    /// <summary>Adds the earlier results of its builds to a plan. Unless it names its first seed, it also continues the search.</summary>
    public CampaignPlan Continue(CampaignPlan plan)
    {
        var earlier = Results.Where(result => result.Build == plan.Build || result.Build == plan.Baseline?.Fingerprint).ToList();
        plan = plan with { Earlier = earlier is [] || plan.Methods is null ? null : earlier };
        if (plan.IsRetest || plan.NamesFirstSeed)
            return plan;

        // What was not tried comes first. A rule that is fixed needs no replay, because every validation tests it.
        var known =
            from life in LivesOf(plan.Name)
            where life.Reproducer is { } test && plan.Worlds.Contains(test.World) && plan.Systems.Contains(test.System)
            where life.Reproducer is not { RuleName: not null, Rule: null }
            where life.Stage != FindingTrend.Gone || (life.UnseenFor < ReplayedFor && life.Reproducer!.Method != Method.Rules)
            orderby life.Stage != FindingTrend.NotTried
            select life.Reproducer! with { WantedPasses = WantedPasses(life, plan) };
        var progress = Progress.GetValueOrDefault(plan.Name) ?? new(plan.FirstSeed);
        return plan with
        {
            Defaults = (plan.Defaults ?? new()) with { FirstSeed = progress.NextSeed },
            Known = known.ToList() is [_, ..] all ? all : null,
            Tried = progress.Tried,
            ClassAges = progress.ClassAges,
        };
    }

    /// <summary>Adds a campaign, unless the trend has it already. An incomplete one adds its findings, but none of its passes.</summary>
    public Trend After(CampaignSummary outcome, DateTimeOffset now)
    {
        var night = TrendPoint.Of(outcome, now);
        var begun = Nights.FindLast(night.IsOfSameCampaignAs);
        if (begun is { IsIncomplete: false })
            return this;
        var (plan, lives) = (outcome.Plan, LivesOf(night.Name));
        var results = outcome.ResultsFor(lives.Select(life => life.Reproducer).OfType<Reproducer>());
        if (night.IsIncomplete)
            results = [.. results.Where(result => result.Failure is not null).Select(result => result with { IsReplay = false })];
        var replays = new Replays(Results, results, plan.Build, baseline: null);
        var seenAs = lives.ToLookup(life => life.Reproducer is { } test ? outcome.SeenAs(test) : null);
        var seen = outcome.Findings.Where(finding => !finding.IsControl).Select(Seen).ToList();
        var unseen = seenAs[null].Where(life => !outcome.Findings.Any(life.IsOf)).ToList();
        var passed = unseen.Where(life => life.Reproducer is { } test && replays.Of(test).Passes > 0);
        var progress = plan.IsRetest ? null : ProgressAfter(outcome);
        night = night.WithClasses(progress?.ClassAges) with
        {
            Passed = [.. passed.Select(life => new CampaignFinding(life.System, life.Signature))],
        };
        var next = this with
        {
            Progress = progress is null ? Progress : Progress.SetItem(night.Name, progress),
            Findings = [.. Findings.Where(life => life.Name != night.Name), .. seen, .. unseen.Select(Unseen)],
            Results = Compact([.. Results, .. results]),
            Nights = Nights.RemoveAll(each => ReferenceEquals(each, begun)),
        };
        return next.With(night);

        FindingLife Seen(Finding finding)
        {
            var before = lives.FirstOrDefault(life => life.IsOf(finding))
                ?? seenAs[finding.Id].FirstOrDefault(life => life.System == finding.SystemName);
            var life = FindingLife.Seen(before, new(finding.SystemName, finding.Id), outcome.ReproducerOf(finding), night, Nights);
            return before is not null && before.LastSeen == begun?.At
                ? life with { Stage = before.Stage, Campaigns = before.Campaigns }
                : life;
        }

        FindingLife Unseen(FindingLife life)
        {
            var isTested = !night.IsIncomplete && night.Systems.Any(system => system.Name == life.System)
                && (!plan.IsRetest || plan.Known!.Any(known => known.Id == life.Signature));
            if (!isTested)
                return life with { IsNews = life.Stage != FindingTrend.Gone };

            // A saved reproducer replaces the test that the trend has.
            var test = plan.Known?.FirstOrDefault(known => known.Id == life.Signature && SystemCount.NameOf(known) == life.System)
                ?? life.Reproducer;
            return test is null ? life.Unseen(life.Needed, failsOnBuild: false)
                : (life with { Needed = test.PassesToClear }).Unseen(replays.PassesTowardsFix(test), replays.HasFailed(test));
        }
    }

    /// <summary>Appends a night, and drops what exceeds the limits. Findings that are gone are dropped first.</summary>
    internal Trend With(TrendPoint night)
    {
        var nights = Nights.Add(night);
        if (nights.Count - DetailedNights - 1 is >= 0 and var old)
            nights = nights.SetItem(old, nights[old] with { Findings = null, Passed = null, PassedTests = null });
        return this with
        {
            Nights = nights.RemoveRange(0, Math.Max(0, nights.Count - MaxNights)),
            Findings =
                [.. Findings.OrderBy(life => life.Stage == FindingTrend.Gone).ThenByDescending(life => life.LastSeen).Take(MaxFindings)],
            Results = [.. Results.TakeLast(MaxResults)],
        };
    }

    private int WantedPasses(FindingLife life, CampaignPlan plan)
    {
        var test = life.Reproducer!;
        var left = test.PassesToClear - new ReplayCount(Results.Where(result => result.Test == test.Test), plan.Build, test.Id).Passes;
        var most = life.Stage switch
        {
            FindingTrend.Gone => 1,
            not FindingTrend.NotTried when plan.Methods is null => FewReplays,
            _ => int.MaxValue,
        };
        return Math.Clamp(left, 1, most);
    }

    private SearchProgress ProgressAfter(CampaignSummary outcome)
    {
        var seeds = outcome.Cases.Where(each => each is { Result: not null, Case.Known: null }).Select(each => each.Case.Seed + 1);
        var next = seeds.Append(Progress.GetValueOrDefault(outcome.Plan.Name)?.NextSeed ?? outcome.Plan.FirstSeed).Max();
        return outcome is not ValidationSummary validation ? new(next)
            : new(next) { Tried = TriedTests.After(validation), ClassAges = validation.Coverage.FaultClasses.Next() };
    }
}

/// <summary>Where the next campaign of a name continues.</summary>
public sealed record SearchProgress(long NextSeed)
{
    /// <inheritdoc cref="CampaignPlan.Tried"/>
    public IReadOnlyList<string>? Tried { get; init; }

    /// <inheritdoc cref="CampaignPlan.ClassAges"/>
    public IReadOnlyDictionary<string, IReadOnlyDictionary<string, int>>? ClassAges { get; init; }
}
