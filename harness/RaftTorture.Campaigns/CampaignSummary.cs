using RaftTorture.Checking.Checkers;

namespace RaftTorture.Campaigns;

/// <summary>The summary of a campaign. It depends only on the set of results, not on their order or on the machines that ran the cases.</summary>
/// <param name="Plan">The campaign's plan.</param>
/// <param name="Shard">The shard that was to run.</param>
/// <param name="Systems">One entry a world and system, in the plan's order.</param>
/// <param name="Findings">Each bug that was found, once.</param>
/// <param name="MissingShards">Shards that are missing or incomplete, as far as is known.</param>
public sealed record CampaignSummary(
    CampaignPlan Plan, Shard Shard, IReadOnlyList<SystemCount> Systems, IReadOnlyList<Finding> Findings, IReadOnlyList<string> MissingShards)
{
    /// <param name="plan">The campaign's plan.</param>
    /// <param name="shard">The shard that was to run.</param>
    /// <param name="journal">The recorded results.</param>
    /// <param name="missingShards">Shards that are missing or incomplete.</param>
    public static CampaignSummary Of(CampaignPlan plan, Shard shard, CampaignResults journal, params IReadOnlyList<string> missingShards)
    {
        var verdicts = journal.Verdicts();

        // An earlier version may have given the shard other cases.
        var cases = CampaignCase.Of(plan).Where(each => shard.Has(each) || verdicts.ContainsKey(each.Number));
        (CampaignCase Case, CaseResult? Result)[] all = [.. cases.Select(each => (each, verdicts.GetValueOrDefault(each.Number)))];
        var systems = all.GroupBy(each => (each.Case.World, each.Case.System))
            .OrderBy(system => plan.Worlds.IndexOf(system.Key.World))
            .ThenBy(system => plan.Systems.AddRange(plan.Controls).IndexOf(system.Key.System))
            .ToArray();
        var answer = plan.Methods is null ? null : new ValidationSummary(plan, shard, all, journal);
        return new CampaignSummary(
            plan,
            shard,
            [.. systems.Select(system => SystemCount.Of(system.Key.World, system.Key.System, plan.IsControl(system.Key.System), [.. system]))],
            answer?.Findings ?? [.. systems.SelectMany(system => Finding.Among([.. system], journal, plan.IsControl(system.Key.System)))],
            missingShards)
        {
            Cases = all,
            Answer = answer,
        };
    }

    /// <summary>All cases of the shard, in the campaign's order. The result is null if the case has not run.</summary>
    public IReadOnlyList<(CampaignCase Case, CaseResult? Result)> Cases { get; private init; } = [];

    /// <summary>Null unless the campaign is a <see cref="Validation"/>.</summary>
    public ValidationSummary? Answer { get; private init; }

    /// <summary>
    /// Invalid if a system that should be correct has an invalid run. Otherwise unknown if a run is unknown, a control was not found, a shard is
    /// missing, or a system had no run. Running out of time before the last seed does not count: there are always more seeds.
    /// </summary>
    public Validity Validity =>
        Answer is not null ? (Answer.Validity == Validity.Valid && MissingShards.Count > 0 ? Validity.Unknown : Answer.Validity)
        : Systems.Any(system => !system.IsControl && system.Invalid > 0) ? Validity.Invalid
        : Reservations.Any() ? Validity.Unknown
        : Validity.Valid;

    /// <summary>How many replays of a known finding came to a verdict, and how many of them were invalid.</summary>
    public FailureRate ReplaysOf(KnownFinding known) => Answer?.ReplaysOf(known) ?? FailureRate.Of(
        Cases.Where(each => each.Case.Known == known).Select(each => each.Result?.Validity));

    /// <summary>A number of runs in words.</summary>
    public static string Runs(int count) => count == 1 ? "1 run" : $"{count:N0} runs";

    /// <summary>The result in one sentence.</summary>
    public string Summary
    {
        get
        {
            if (Answer is not null)
                return Answer.Summary;
            var played = Systems.Where(system => !system.IsControl).Sum(system => system.Played);
            var found = Findings.Count(finding => !finding.IsControl) switch { 0 => "nothing", 1 => "1 bug", var many => $"{many} bugs" };
            var controls = Findings.Where(finding => finding.IsControl).Select(finding => finding.First.System).Distinct().Count();
            var failures = Systems.Sum(system => system.HarnessFailures) switch { 0 => "", var many => $"; the harness failed in {Runs(many)}" };
            return $"{found} found in {Runs(played)}{(Plan.Controls.IsEmpty ? "" : $", and {controls} of {Plan.Controls.Length} controls")}{failures}";
        }
    }

    /// <summary>
    /// The reasons for an unknown verdict, one sentence each. A control that was found needs no more, even if some of its runs are unknown. It may
    /// also be found in another shard only.
    /// </summary>
    public IEnumerable<string> Reservations =>
        [.. Answer?.Reservations ?? ReservationsOfRuns, .. MissingShards.Select(shard => $"shard {shard} is missing or incomplete")];

    private IEnumerable<string> ReservationsOfRuns =>
    [
        .. Systems.Where(system => system.Unknown > 0 && !(system.IsControl && system.Invalid > 0))
            .Select(system => $"{system.Name}: {system.Words}; the first without a verdict is {system.FirstUnknown}"),
        .. Systems.Where(system => system.IsControl && system.Invalid == 0 && Shard == Shard.Whole)
            .Select(system => $"{system.Name} was not found in {Runs(system.Played)}"),
        .. Systems.Where(system => !system.IsControl && system.Played == 0).Select(system => $"no run of {system.Name}"),
        .. Systems.Sum(system => system.Played) == 0 && Systems.All(system => system.IsControl)
            ? ["no run was played"]
            : Array.Empty<string>(),
    ];
}
