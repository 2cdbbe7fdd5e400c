using static RaftTorture.Campaigns.English;

namespace RaftTorture.Campaigns;

/// <summary>The findings and the verdict of a campaign, whichever machines ran its cases, and in whichever order.</summary>
public record CampaignSummary
{
    private protected CampaignSummary(
        CampaignPlan plan, Shard shard, IEnumerable<(CampaignCase Case, CaseResult? Result)> cases, CampaignResults journal)
    {
        (Plan, Shard, Cases) = (plan, shard, [.. cases]);
        var systems = Cases.GroupBy(each => (each.Case.World, each.Case.System, IsControl: plan.IsControl(each.Case.System)))
            .OrderBy(runs => (plan.Worlds.IndexOf(runs.Key.World), plan.Systems.AddRange(plan.Controls).IndexOf(runs.Key.System))).ToList();
        Systems = [.. systems.Select(runs => SystemCount.Of(runs.Key.World, runs.Key.System, runs.Key.IsControl, [.. runs]))];
        Findings = [.. systems.SelectMany(
            runs => FindingGroups.OfRuns(runs, journal), (runs, finding) => finding with { IsControl = runs.Key.IsControl })];
    }

    public static CampaignSummary Of(CampaignPlan plan, Shard shard, CampaignResults journal)
    {
        if (plan.Methods is not null)
            return new ValidationSummary(plan, shard, journal);
        var verdicts = journal.Verdicts();
        var cases = CampaignCase.Of(plan).Where(each => shard.Has(each) || verdicts.ContainsKey(each.Number));
        return new(plan, shard, cases.Select(each => (each, verdicts.GetValueOrDefault(each.Number))), journal);
    }

    /// <summary>The final verdict, which every report and the exit code read.</summary>
    /// <remarks>Running out of time before the last seed does not make it unknown, because there are always more seeds.</remarks>
    public Validity Validity => HasFailed ? Validity.Invalid : IsComplete && !Reservations.Any() ? Validity.Valid : Validity.Unknown;

    public CampaignPlan Plan { get; }

    public Shard Shard { get; }

    /// <summary>False while the campaign runs, and after an interruption. Only its findings are certain then.</summary>
    public bool IsComplete { get; init; } = true;

    /// <summary>What has interrupted it, if that was a full disk; otherwise null.</summary>
    public string? Trouble { get; init; }

    /// <summary>The shards that were missing or incomplete in a merge.</summary>
    public IReadOnlyList<Shard> MissingShards { get; init; } = [];

    /// <summary>When each of its shards began. That tells a campaign from a later one with the same plan.</summary>
    public IReadOnlyList<DateTimeOffset> Began { get; init; } = [];

    /// <summary>All cases of the shard, in the campaign's order. The result is null if the case has not run.</summary>
    public IReadOnlyList<(CampaignCase Case, CaseResult? Result)> Cases { get; }

    /// <summary>The counts for each system in each world, in the plan's order.</summary>
    public IReadOnlyList<SystemCount> Systems { get; }

    public IReadOnlyList<Finding> Findings { get; private protected init; }

    /// <summary>The reasons why a complete campaign without failures is not valid, one sentence each.</summary>
    public IEnumerable<string> Reservations =>
        MissingShards.Select(shard => $"shard {shard} is missing, is incomplete, or has tested another source").Concat(Undecided);

    /// <summary>The result in one sentence.</summary>
    public virtual string Summary
    {
        get
        {
            var runs = Count(Systems.Where(system => !system.IsControl).Sum(system => system.Played), "run");
            var found = Findings.Count(finding => !finding.IsControl) is > 0 and var bugs ? Count(bugs, "bug") : "nothing";
            var controls = Findings.Where(finding => finding.IsControl).DistinctBy(finding => finding.Case.System).Count();
            return $"{found} found in {runs}" + (Plan.Controls.IsEmpty ? "" : $", and {controls} of {Plan.Controls.Length} controls")
                + (Systems.Sum(system => system.HarnessFailures) is > 0 and var n ? $"; the harness failed in {Count(n, "run")}" : "");
        }
    }

    private protected virtual bool HasFailed => Findings.Any(finding => !finding.IsControl);

    private protected virtual IEnumerable<string> Undecided => Systems.SelectMany(WhyUndecided)
        .Concat(Systems.All(system => system is { IsControl: true, Played: 0 }) ? ["no run was completed"] : []);

    /// <summary>
    /// Returns the reasons why one system is undecided. A control only needs its bug to be found, possibly by another shard.
    /// </summary>
    private IEnumerable<string> WhyUndecided(SystemCount system)
    {
        if (system is { Unknown: > 0 } and not { IsControl: true, Invalid: > 0 })
            yield return $"{system.Name}: {system.Words}; the first without a verdict is {system.FirstUnknown}";
        if (system is { IsControl: true, Invalid: 0 } && Shard == Shard.Whole)
            yield return $"the known bug of {system.Name} was not found in {Count(system.Played, "run")}";
        if (system is { IsControl: false, Played: 0 })
            yield return $"no run of {system.Name} was completed";
    }

    /// <summary>The id under which a known finding has occurred; null if it has not.</summary>
    internal virtual string? SeenAs(Reproducer known) =>
        Findings.FirstOrDefault(each => each.Id == known.Id && each.SystemName == SystemCount.NameOf(known))?.Id;

    /// <summary>Returns its failures, and its replays of these findings. A new run with the seed of a finding is a replay too.</summary>
    internal virtual IReadOnlyList<TestResult> ResultsFor(IEnumerable<Reproducer> known)
    {
        var failures = Findings.Where(finding => !finding.IsControl)
            .SelectMany(
                finding => finding.Occurrences, (finding, each) => (each.Case, Outcome: new TrialOutcome.Failed(finding.Id, Harm.Other)))
            .ToList();
        var byCase = failures.ToLookup(each => each.Case.Number, each => each.Outcome);
        var runs = Cases.Where(each => each.Result is not null).ToLookup(each => each.Case.Seed);
        var replays =
            from finding in known.DistinctBy(each => each.Test)
            from run in runs[finding.Seed]
            where run.Case.ToReproducer(finding.Id).Test == finding.Test
            from result in run.Result!.AsReplayOf(finding, [.. byCase[run.Case.Number]])
            select result;
        var ordinary = failures.DistinctBy(each => each.Outcome).Select(each => new TestResult(Ledger.WholeMethod, each.Outcome));
        return [.. ordinary.Concat(replays).Select(result => result with { Build = Plan.Build })];
    }

    /// <summary>Returns the test that shows a finding best, with how often it has failed so far.</summary>
    public Reproducer ReproducerOf(Finding finding)
    {
        var results = Cases.Select(each => each.Result).OfType<CaseResult>().ToList();
        var had = results.Find(line => line.Case == finding.Case.Number)?.Conditions?.Had;
        var late = results.SelectMany(line => line.LateFiles?.AsEnumerable() ?? []).DistinctBy(file => file.Key).ToDictionary();
        var test = finding.Example.Reproducer ?? finding.Case.ToReproducer(finding.Id) with { Needs = had };
        test = test with
        {
            Id = finding.Id,
            World = finding.Case.World,
            System = finding.Case.System,
            FailedOn = results.Any(line => line.Case == finding.Case.Number && line.ChangedFile is not null) ? null : Plan.Build,
            FailedWith = late.Count > 0 ? late : null,
            Options = Plan.Options.Any() ? [.. Plan.Options] : null,
            IsBlamed = finding.Baseline is null or { Status: BaselineStatus.Regression },
            IsSaved = false,
            WantedPasses = 1,
        };

        // A shrunk plan has lost the faults that it does not need, and its run is unknown unless all the others take effect.
        if (finding.Shrunk is { Rate: { } rate } shrunk)
            return test with { Plan = shrunk.Plan, Rate = rate, Needs = had?.Intersect([RunConditions.Shutdown]).ToList() };
        var known = Plan.Known?.FirstOrDefault(each => each.Id == test.Id && each.Test == test.Test);
        if (test.Repeats(known))
            return test with { Rate = known!.Rate };
        var replays = new ReplayCount(ResultsFor([test]).Where(result => result.Test == test.Test), Plan.Build, test.Id);
        var (failed, runs) = known?.Rate ?? test.Rate ?? finding.RerunRate ?? new(0, 0);
        var all = new FailureRate(failed + replays.Failures, runs + replays.Runs);
        return test with { Rate = all.Runs > 0 ? all : null };
    }
}
