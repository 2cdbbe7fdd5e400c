using System.Collections.Immutable;

namespace RaftTorture.Campaigns;

/// <summary>
/// What campaigns hand on to the next: what to try first, and what to call new. It is no evidence for a pass, a fix or an open bug.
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

    /// <summary>The failures of the latest builds and baselines, the oldest first.</summary>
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

    /// <summary>Gives the findings of a plan's system the name that the plan has for it.</summary>
    /// <param name="isSame">Whether another name is that system too, such as another spelling of its path.</param>
    public Trend Rename(CampaignPlan plan, Func<string, bool> isSame) => this with
    {
        Findings =
        [
            .. from life in Findings
               let test = life.Name == plan.Name && life.Reproducer is { } known && isSame(known.System)
                   ? known with { System = plan.Systems[0] }
                   : null
               select test is null ? life : life with { System = SystemCount.NameOf(test), Reproducer = test },
        ],
    };

    /// <summary>Adds the known findings to a plan, and the failures of its builds. Without a first seed it continues the search.</summary>
    public CampaignPlan Continue(CampaignPlan plan)
    {
        var earlier = Results.Where(result => result.Failure is not null)
            .Where(result => result.Build == plan.Build || result.Build == plan.Baseline?.Fingerprint).ToList();
        var lives = LivesOf(plan.Name).Where(life => life.Reproducer is { } test && plan.Systems.Contains(test.System)).ToList();
        plan = plan with
        {
            Earlier = earlier is [] || plan.Methods is null ? null : earlier,
            Lapsed = lives.Where(life => HasLapsed(life, plan)).Select(life => life.Signature).ToList() is [_, ..] ids ? ids : null,
        };
        if (plan.IsRetest || (plan.NamesFirstSeed && plan.Methods is null))
            return plan;

        // What was not tried comes first. A rule that is fixed needs no replay, because every validation tests it.
        var known =
            from life in lives
            let test = life.Reproducer!
            where plan.Worlds.Contains(test.World) && test is not { RuleName: not null, Rule: null }
            let isBack = plan.Build is not null && earlier.Exists(result => result.Build == plan.Build && result.Failure!.Id == test.Id)
            where life.Stage != FindingTrend.Gone || isBack || (life.UnseenFor < ReplayedFor && test.Method != Method.Rules)
            orderby life.Stage != FindingTrend.NotTried
            select test with { WantedPasses = WantedPasses(life, plan) };
        plan = plan with { Known = known.ToList() is [_, ..] all ? all : null };
        var progress = Progress.GetValueOrDefault(plan.Name) ?? new(plan.FirstSeed);
        return plan.NamesFirstSeed ? plan : plan with
        {
            Defaults = (plan.Defaults ?? new()) with { FirstSeed = progress.NextSeed },
            Tried = progress.Tried,
            ClassAges = progress.ClassAges,
        };
    }

    /// <summary>Adds a campaign, unless the trend has it already. An incomplete one adds its findings, but none of its passes.</summary>
    /// <param name="folder">Its <see cref="TrendPoint.Folder"/>.</param>
    /// <param name="job">Its <see cref="TrendPoint.Job"/>.</param>
    public Trend After(CampaignSummary outcome, DateTimeOffset now, string? folder = null, string? job = null)
    {
        var night = TrendPoint.Of(outcome, now) with { Folder = folder, Job = job };
        var begun = Nights.FindLast(night.IsOfSameCampaignAs);
        if (begun is { IsIncomplete: false })
            return this;
        var (plan, lives) = (outcome.Plan, LivesOf(night.Name));
        var results = outcome.ResultsFor(lives.Select(life => life.Reproducer).OfType<Reproducer>());
        var failures = results.Where(result => result.Failure is not null).Select(result => result with { IsReplay = false }).ToList();
        var countsPasses = !night.IsIncomplete && !plan.IsBeforeTrend;
        var validation = outcome as ValidationSummary;
        var earlier = validation is null ? Results : plan.Earlier ?? [];
        var replays = new Replays(earlier, countsPasses ? results : failures, plan.Build, null);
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
            Results = Compact([.. Results.Where(result => result.Failure is not null), .. failures]),
            Nights = Nights.RemoveAll(each => ReferenceEquals(each, begun)),
        };
        return next.With(night);

        FindingLife Seen(Finding finding)
        {
            var before = lives.FirstOrDefault(life => life.IsOf(finding))
                ?? seenAs[finding.Id].FirstOrDefault(life => life.System == finding.SystemName);
            var life = FindingLife.Seen(before, new(finding.SystemName, finding.Id), outcome.ReproducerOf(finding), night, Nights);
            if (validation?.Lapsed.Contains(finding.Id) is true)
                life = life with { LapsedEntry = validation.Expected.Findings.GetValueOrDefault(finding.Id) };
            return before is not null && before.LastSeen == begun?.At
                ? life with { Stage = before.Stage, Campaigns = before.Campaigns }
                : life;
        }

        FindingLife Unseen(FindingLife life)
        {
            var isTested = countsPasses && night.Systems.Any(system => system.Name == life.System)
                && (!plan.IsRetest || plan.Known!.Any(known => known.Id == life.Signature));
            if (!isTested)
                return life with { IsNews = life.Stage != FindingTrend.Gone };

            // A saved reproducer replaces the test that the trend has.
            var test = plan.Known?.FirstOrDefault(known => known.Id == life.Signature && SystemCount.NameOf(known) == life.System)
                ?? life.Reproducer;
            if (test is null)
                return life.Unseen(life.Needed, failsOnBuild: false);
            var counts = Retest.WhyPassesShowNoFix(test, replays, plan) is null && replays.Of(test).OtherFailures is [];
            return (life with { Needed = test.PassesToClear }).Unseen(counts ? replays.Of(test).Passes : 0, replays.HasFailed(test));
        }
    }

    /// <summary>Appends a night, and drops what exceeds the limits. Findings that are gone are dropped first.</summary>
    internal Trend With(TrendPoint night)
    {
        var nights = Nights.Add(night);
        if (nights.Count - DetailedNights - 1 is >= 0 and var old)
        {
            var brief = nights[old] with { Findings = null, Passed = null, PassedTests = null, Folder = null, Job = null };
            nights = nights.SetItem(old, brief);
        }

        return this with
        {
            Nights = nights.RemoveRange(0, Math.Max(0, nights.Count - MaxNights)),
            Findings =
                [.. Findings.OrderBy(life => life.Stage == FindingTrend.Gone).ThenByDescending(life => life.LastSeen).Take(MaxFindings)],
            Results = [.. Results.TakeLast(MaxResults)],
        };
    }

    private static bool HasLapsed(FindingLife life, CampaignPlan plan) =>
        ValidationSummary.CanLapse(life.Reproducer!) && plan.Expected?.Findings.GetValueOrDefault(life.Signature) is { } reason
        && (life.Stage == FindingTrend.Gone || life.LapsedEntry == reason);

    private static int WantedPasses(FindingLife life, CampaignPlan plan) => life.Stage switch
    {
        FindingTrend.Gone => 1,
        not FindingTrend.NotTried when plan.Methods is null => Math.Min(life.Reproducer!.PassesToClear, FewReplays),
        _ => life.Reproducer!.PassesToClear,
    };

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
