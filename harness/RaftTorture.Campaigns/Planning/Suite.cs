namespace RaftTorture.Campaigns;

/// <summary>Lists the cases of a validation in their order: those of the suite, and then those of the search.</summary>
/// <remarks>The lists are lazy, because each case depends on the results before it. Every retry is limited by a count.</remarks>
/// <param name="summarize">Returns the summary of the cases that have ended.</param>
internal sealed class Suite(Func<ValidationSummary> summarize)
{
    /// <summary>How often a real-time test or an operation is attempted while it comes to no result.</summary>
    private const int MaxAttempts = 3;

    /// <summary>How often one case replays a rule for a comparison, and a finding that no replay can show to be fixed.</summary>
    private const int FewReplays = 3;

    private ValidationSummary SoFar => summarize();

    private CampaignPlan Plan => SoFar.Plan;

    /// <summary><c>target check</c>, which every other case waits for.</summary>
    public IEnumerable<CampaignCase> Check() => MayRun(Method.Check) ? [Create(Method.Check)] : [];

    /// <summary>The replays in lockstep, and the rules.</summary>
    public IEnumerable<CampaignCase> Rules()
    {
        foreach (var method in (Method[])[Method.Rules, Method.Fuzz])
        {
            if (Undecided().Where(known => known.Method == method).ToList() is [_, ..] known)
                yield return Replay(known);
        }

        if (!MayRun(Method.Rules))
            yield break;
        yield return Create(Method.Rules);

        // Undecided rules run once more. That goes on while it decides more cases, because an open bug ends the tests of its rule.
        for (var (attempt, before) = (1, -1); MayRun(Method.Rules) && !SoFar.HasBlamed; attempt++)
        {
            var (open, settled) = (SoFar.Obligations.OpenRules.ToList(), SoFar.Obligations.SettledRuleCases.ToList());
            var cases = settled.DistinctBy(test => (test.Subject, test.Trial)).Count();
            if (open is [] || cases == before)
                yield break;
            before = cases;
            yield return Create(Method.Rules, attempt) with
            {
                Rules = open,
                Passed = [.. settled.Where(test => open.Contains(test.Subject)).Select(test => test with { Evidence = null })],
            };
        }
    }

    /// <summary>The case of the activities and the tests of known bugs, which goes on with the search.</summary>
    /// <param name="searchSeconds">Returns for how long from now the search may begin episodes.</param>
    public IEnumerable<CampaignCase> Activities(Func<int> searchSeconds)
    {
        if (!MayRun(Method.Fuzz))
            yield break;
        yield return Create(Method.Fuzz) with
        {
            TimeLimitSeconds = searchSeconds(),
            Tried = [.. TriedFaults.Episodes(Plan.Tried), .. SoFar.Coverage.Activities.SelectMany(activity => activity.Tried)],
            Memory = SoFar.Coverage.Memory(),
            Explained = [.. SoFar.ExplainedIds],
            Compared = SoFar.Compared,
        };
    }

    /// <summary>One replay of each known finding, one test, the operations, and then the replays that show a fix.</summary>
    public IEnumerable<CampaignCase> InRealTime()
    {
        foreach (var each in RealTimeReplays(turn: 0))
            yield return each;
        if (MayRun(Method.Run))
            yield return Run(NextAttempt());
        foreach (var name in MayRun(Method.Operations) ? SoFar.Shard.Operations.Except(Plan.SkippedOperations?.Keys ?? []) : [])
            yield return Create(Method.Operations) with { Operation = name };
        for (var turn = 1; !Plan.IsQuick && !SoFar.HasStopped && RealTimeReplays(turn).Any(); turn++)
        {
            foreach (var each in RealTimeReplays(turn))
                yield return each;
        }
    }

    /// <summary>Further real-time tests, without end.</summary>
    public IEnumerable<CampaignCase> RealTimeSearch()
    {
        for (var attempt = NextAttempt(); MayRun(Method.Run); attempt++)
            yield return Run(attempt);
    }

    /// <summary>The single tests that were inconclusive, perhaps because other cases kept the machine busy. They must run alone.</summary>
    public IEnumerable<CampaignCase> Repeats() =>
        from line in SoFar.Lines
        where line is { IsInconclusive: true, IsHarnessFailure: false, Ran: { IsRepeat: false, IsComparison: false } }
        where line.Ran!.Method is Method.Run or Method.Operations || line.Ran.Known is not null
        where SoFar.Lines.All(other => other.Ran!.RetryOf != line.Case || other.IsInterrupted)
        select line.Ran! with { IsRepeat = true, RetryOf = line.Case };

    /// <summary>Returns the next attempt at a case whose process or setup has failed; null if it needs none, or has had them all.</summary>
    /// <param name="attempts">How many it has had.</param>
    /// <inheritdoc cref="Activities" path="/param"/>
    public CampaignCase? Retry(CaseResult line, int attempts, Func<int> searchSeconds)
    {
        var each = line.Ran!;
        if (line is { IsHarnessFailure: true, Ran.RetryOf: null })
            return (each.IsSearch ? Activities(searchSeconds).FirstOrDefault(each) : each) with { RetryOf = line.Case };
        if (attempts >= MaxAttempts || line.IsInconclusive || each is { Known: not null } or { IsRepeat: true })
            return null;
        if (each.Method == Method.Operations && SoFar.Obligations.OpenSubjects(Method.Operations).Contains(each.Operation))
            return each with { RetryOf = null };
        var lacksRun = !SoFar.Results[Method.Run].HasDecidedSubject && !SoFar.HasBlamed && MayRun(Method.Run);
        return each.Method == Method.Run && lacksRun ? Run(NextAttempt()) : null;
    }

    /// <summary>Replays the failures of a case on the baseline and on this build, until each bug has its answer.</summary>
    /// <remarks><c>fuzz</c> compares its own failures, because it must do so before it shrinks them.</remarks>
    public IEnumerable<CampaignCase> Comparisons(CaseResult line)
    {
        if (Plan.Baseline is null || line.Ran!.Method == Method.Fuzz)
            yield break;
        var unexcused = line.Ran.Replays.Where(known => SoFar.Replays.HasFailed(known) && !SoFar.IsExcused(known));
        var tests = line.Occurrences.Select(seen => seen.Reproducer).OfType<Reproducer>().Concat(unexcused)
            .DistinctBy(each => (each.Test, each.Id)).Select(each => each with { WantedPasses = FewReplays }).ToList();

        // A finding that was decided before this case has been compared in another test.
        var decided = SoFar.Findings.Where(finding => finding.Baseline!.IsFinal).Select(finding => finding.Id).ToHashSet();
        while (tests.Where(NeedsAnswer).ToLookup(NextBuild) is var byBuild && byBuild.Any(same => same.Key is not null))
        {
            var isOnBaseline = byBuild.Contains(Plan.Baseline.Fingerprint);
            var next = Together([.. byBuild[isOnBaseline ? Plan.Baseline.Fingerprint : Plan.Build]]);
            yield return next with { IsComparison = true, IsOnBaseline = isOnBaseline };
        }

        string? NextBuild(Reproducer test) => SoFar.Replays.NextBuild(test.Test, test.Id, isDuplicate: decided.Contains(test.Id));

        bool NeedsAnswer(Reproducer test) => SoFar.WhyExpected(test.Id) is null && !IsTooSlow(test)
            && !SoFar.Findings.Any(finding => finding.Id == test.Id && finding.IsBlamed);

        // Pairs of real-time tests can take an hour, and cannot change the verdict once there is a regression.
        bool IsTooSlow(Reproducer test) => Plan.IsQuick && test.Method == Method.Run && SoFar.HasBlamed;
    }

    /// <summary>Lists the new findings that only real-time tests have hit.</summary>
    /// <remarks>None is shrunk while there are explained findings, which are fixed first and may be its cause.</remarks>
    public IEnumerable<Finding> Shrinkable() => SoFar.Findings.Any(each => each is { IsBlamed: true, Example.IsExplained: true }) ? []
        : SoFar.Findings.Where(each => each.Case is { Method: Method.Run, Known: null })
            .Where(each => each is { IsBlamed: true, Shrunk: null, Example.IsSecondary: false, GroupedUnder: null });

    private bool MayRun(Method method) =>
        !Plan.IsRetest && !SoFar.HasStopped && Plan.Methods!.Contains(method) && SoFar.Coverage.Skipped.All(each => each.Method != method);

    /// <summary>The known findings that need another replay, each with the passes that it needs.</summary>
    private IEnumerable<Reproducer> Undecided() =>
        from known in SoFar.Replayed
        let mayBeFixed = Plan.IsRetest || (!SoFar.Replays.HasFailed(known) && !Plan.MissingOptions(known).Any())
        let passesIfOpen = known.IsBlamed ? FewReplays : 1
        let wanted = mayBeFixed ? known : known with { WantedPasses = passesIfOpen }
        let replays = SoFar.Replays.Of(known)
        where replays is { Failures: 0, OtherFailures: [] } && replays.Passes < wanted.WantedPasses && replays.Misses < MaxAttempts
        where !SoFar.Findings.Any(finding => finding.Id == known.Id && finding.Baseline is null or { IsFinal: true })
        select wanted;

    /// <summary>Replays each undecided finding of a real-time test or of <c>target check</c> once.</summary>
    private IEnumerable<CampaignCase> RealTimeReplays(int turn) =>
        from known in Undecided()
        where known.Method is Method.Run or Method.Check && turn < known.WantedPasses + SoFar.Replays.Of(known).Misses
        group known by known.Method == Method.Run ? known.Test : "" into same
        select Replay([.. same]);

    private int NextAttempt()
    {
        var runs = SoFar.Lines.Where(line => line.Ran is { Method: Method.Run, Known: null });
        return runs.Max(line => (int?)((line.Ran!.Seed - Plan.FirstSeed) / SoFar.Shard.Count) + 1) ?? 0;
    }

    private CampaignCase Run(int attempt)
    {
        var each = Create(Method.Run, attempt);
        var turn = (int)(each.Seed - Plan.FirstSeed);
        return each with
        {
            Workload = Validation.LoadOf(Plan, turn)?.Workload,
            Nemesis = Validation.LoadOf(Plan, turn)?.Nemesis,
            Nodes = Plan.SetsNodes ? null : CampaignCase.NodesInTurn(turn).Length,
            Tried = TriedTests.SituationsAfter(SoFar),
        };
    }

    /// <param name="attempt">How many cases of its method this shard has begun. Each gets a seed that no other shard has.</param>
    private CampaignCase Create(Method method, int attempt = 0) =>
        new(0, Plan.Worlds[0], Plan.Systems[0], null, null, Plan.FirstSeed + ((long)attempt * SoFar.Shard.Count) + SoFar.Shard.Index - 1)
        {
            Method = method,
            TimeLimitSeconds = method == Method.Rules ? null : Validation.RunSeconds(Plan),
            Part = SoFar.Shard == Shard.Whole ? null : SoFar.Shard,
            WritesBack = SoFar.Findings.Any(each => Triggers.SuggestsWriteBack(each.Example.Id, each.Trigger?.Classes ?? default)),
        };

    /// <summary>Creates the case of the first test. It also replays the others, unless they need another real-time run.</summary>
    private CampaignCase Together(List<Reproducer> tests) =>
        Replay(tests.FindAll(each => each.Method == tests[0].Method && (each.Method != Method.Run || each.Test == tests[0].Test)));

    private CampaignCase Replay(List<Reproducer> tests)
    {
        var each = CampaignCase.Replaying(tests);
        return each with
        {
            World = Plan.Worlds[0],
            System = Plan.Systems[0],
            Nodes = Plan.SetsNodes ? null : each.Nodes,
            TimeLimitSeconds = each.IsSweep ? null : tests[0].TimeLimitSeconds ?? Validation.RunSeconds(Plan),
            Explained = [.. SoFar.ExplainedIds],
            Compared = each.Method == Method.Fuzz ? SoFar.Compared : [],
        };
    }
}
