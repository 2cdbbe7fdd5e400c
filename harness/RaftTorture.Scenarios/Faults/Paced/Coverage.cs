namespace RaftTorture.Scenarios.Faults.Paced;

/// <summary>What a paced run has tested: the situations that it set up, and why it did not set up the others.</summary>
public static class Coverage
{
    /// <summary>The reason for a situation that was not set up only because the time was up.</summary>
    internal const string NoTurn = "the run ended before its turn: increase --time-limit, or run more seeds with --test-count";

    /// <summary>The reason for a situation whose faults a validation did not ask for.</summary>
    internal const string NoSuchFault = "no real-time test had this kind of fault";

    internal static IEnumerable<string> SituationNames => Situations.All.Select(each => each.Name);

    /// <summary>A row for each situation that the run could have had; empty if it was not paced.</summary>
    /// <remarks>
    /// If the run recorded no coverage, its faults show which situations began, but not which were set up. Without faults it is empty.
    /// </remarks>
    public static ImmutableArray<SituationCoverage> For(RunRecord record)
    {
        if (!record.Coverage.IsEmpty || !record.Plan.IsPaced || record.Receipts.IsEmpty)
            return record.Coverage;
        string?[] causes = [.. record.Receipts.OrderBy(receipt => receipt.StartNs).Select(receipt => receipt.Cause)];
        var begun = causes.Where((cause, index) => index == 0 || cause != causes[index - 1]).ToLookup(cause => cause);
        var run = new Means(record.Plan, ReportsLeader: !record.Leaders.IsEmpty, WhyUnsupported: null);
        return [.. Listed(record.Plan).Select(situation => run.Row(situation, begun[situation.Name].Count(), built: null))];
    }

    /// <summary>The names of the rules that a situation tests; empty if it tests none of them, or if there is no such situation.</summary>
    /// <param name="situation">The <see cref="Receipt.Cause"/> of a fault.</param>
    public static ImmutableArray<string> RulesOf(string? situation) =>
        Situations.All.FirstOrDefault(each => each.Name == situation)?.Rules ?? [];

    /// <summary>Counts the attempts of a run that has ended.</summary>
    /// <param name="whyUnsupported">Why the world, the machine or the system lacks a family; null if they have it.</param>
    internal static ImmutableArray<SituationCoverage> Count(
        Scene scene, IReadOnlyList<Receipt> receipts, Func<FaultKind, string?> whyUnsupported)
    {
        var run = new Means(scene.Plan, scene.ReportsLeader, whyUnsupported);
        var attempts = scene.Attempts.ToLookup(attempt => attempt.Situation);
        return
        [
            .. Listed(scene.Plan).Select(situation => run.Row(
                situation, attempts[situation.Name].Count(), attempts[situation.Name].Count(attempt => attempt.IsBuilt(receipts)))),
        ];
    }

    /// <summary>Returns the rows of a validation's run. Its user cannot choose the faults or the length of a run.</summary>
    /// <param name="asked">The plan before the faults that are not available were left out.</param>
    internal static IEnumerable<SituationCoverage> ForValidation(RunRecord record, Plan asked, Audience audience)
    {
        var (had, wanted) = (NemesisCatalog.Kinds(record.Plan), NemesisCatalog.Kinds(asked));
        return For(record).Select(row => row.WhyNot is null or NoTurn ? row : row with { WhyNot = WhyNot(row) });

        string? WhyNot(SituationCoverage row)
        {
            var needs = Listed(record.Plan).First(each => each.Name == row.Name).Needs;
            if (needs.FirstOrDefault(kinds => !kinds.Any(had.Contains)) is not [var kind, ..])
                return row.Begun > 0 ? "it began, but could not be set up" : row.WhyNot;
            if (!WorldCatalog.Has(asked.World, kind))
                return row.WhyNot;
            if (!wanted.Contains(kind))
                return NoSuchFault;
            return audience.Source == SystemSource.BuiltIn ? $"needs {kind.Word()} faults, which are not available here" : row.WhyNot;
        }
    }

    private static IEnumerable<Situation> Listed(Plan plan) => Situations.For(plan).Append(Situations.Return);

    /// <summary>The faults and the information that a run had available to set up situations.</summary>
    /// <param name="WhyUnsupported">Null if that is no longer known.</param>
    private sealed record Means(Plan Plan, bool ReportsLeader, Func<FaultKind, string?>? WhyUnsupported)
    {
        private readonly ImmutableArray<FaultKind> _kinds = NemesisCatalog.Kinds(Plan);

        public SituationCoverage Row(Situation situation, int begun, int? built) =>
            new(situation.Name, begun, built, situation.Rules, (built ?? begun) > 0 ? null : WhyNot(situation, begun));

        private string WhyNot(Situation situation, int begun) =>
            situation.Needs.FirstOrDefault(kinds => !kinds.Any(_kinds.Contains)) is [var kind, ..] ? WhyMissing(kind, situation)
            : situation.Leader != LeaderNeed.None && !ReportsLeader ? "needs to know the leader: add 'leader' to the target file"
            : situation.NeedsProbes && Plan.Workload != PlanDefaults.Mixed ? $"needs the workload {PlanDefaults.Mixed}"
            : begun > 0 ? "started, but could not be set up: increase --time-limit, or try another seed"
            : NoTurn;

        private string WhyMissing(FaultKind kind, Situation situation)
        {
            const string add = "add it to --nemesis";
            var why = !WorldCatalog.Has(Plan.World, kind) ? $"use --world {WorldCatalog.With(kind)[0]}, as root"
                : WhyUnsupported is null ? "--nemesis did not name it, or the machine or the system lacked it"
                : WhyUnsupported(kind) is not { } lack || lack == WorldCatalog.NoSuchFamily ? add
                : kind is FaultKind.Transfer or FaultKind.Snapshot ? $"add '{kind.Word()}' under 'operator' in the target file"
                : WorldCatalog.WithoutAdviceToOmit(lack);

            // Reports group the situations that have the same reason.
            return situation.Name == kind.Word() && why == add
                ? $"needs this kind of fault: {why}"
                : $"needs {kind.Word()} faults: {why}";
        }
    }
}

/// <summary>A situation that has begun.</summary>
/// <param name="BuiltNs">When it was in its decisive state; null if it never was.</param>
internal sealed record Attempt(string Situation, long BeganNs, long? BuiltNs)
{
    /// <summary>Whether it reached its decisive state by faults that were confirmed. The cluster may have refused requests.</summary>
    public bool IsBuilt(IEnumerable<Receipt> receipts)
    {
        Receipt[] own = [.. receipts.Where(each => each.Cause == Situation && each.StartNs >= BeganNs && each.StartNs < BuiltNs)];
        return own.Any(receipt => receipt.Confirmed) && own.All(receipt => receipt.Confirmed || receipt.Kind.IsAsked());
    }
}
