using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Faults.Triggers;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Checks whether the faults of a plan took effect. If they did not, the run proves nothing: its verdict is unknown, never valid.</summary>
/// <remarks>
/// Every fault that the harness applies itself must be confirmed. A request to the cluster may be refused, for example while there is no
/// leader. For such a family, one confirmed fault is enough if everything is healed at the end.
/// </remarks>
public static class FaultsVerdict
{
    public const string Name = "faults";

    /// <summary>What the verdict of a run says if its plan has no faults.</summary>
    public const string NoFault = "no fault was injected";

    /// <param name="asked">The kinds of faults in the plan.</param>
    /// <param name="receipts">The confirmations of the run's faults and heals, in order.</param>
    /// <param name="ends">Further requirements: fault sequences that must be completed, and triggers that must fire.</param>
    public static Verdict Of(ImmutableArray<FaultKind> asked, IReadOnlyList<Receipt> receipts, params ImmutableArray<RequiredReceipt> ends)
    {
        var verdict = asked.IsEmpty ? new Verdict(Name, Validity.Valid, $"{NoFault}: the plan has none") : Check(asked, receipts, ends);
        return verdict with
        {
            Facts = [.. asked.Select(kind => new KeyValuePair<string, string>(kind.Word(), $"{Applied(kind, receipts).Count()}"))],
        };
    }

    /// <summary>
    /// Decides the verdict of a paced run. Such a run uses only the families that it reaches in its time, and a cluster may refuse all its
    /// requests. It is therefore enough that some fault took effect before the replicas were read. The summary names the families that had
    /// none.
    /// </summary>
    public static Verdict CheckPaced(ImmutableArray<FaultKind> available, IReadOnlyList<Receipt> receipts)
    {
        if (receipts.All(receipt => receipt.Cause is null or Paced.ReplicaExam.Examination))
            return Unknown($"{NoFault}: increase the time limit");
        var unused = available.RemoveAll(kind => Applied(kind, receipts).Any(receipt => receipt.Confirmed || !kind.IsAsked()));
        var verdict = unused.Length < available.Length ? Of(available.RemoveRange(unused), receipts) : Of(available, receipts);
        return unused.IsEmpty || verdict.Validity != Validity.Valid
            ? verdict
            : verdict with { Summary = $"{verdict.Summary}; fault kinds not injected: {string.Join(", ", unused.Select(NounOf))}" };
    }

    private static Verdict Check(ImmutableArray<FaultKind> asked, IReadOnlyList<Receipt> receipts, ImmutableArray<RequiredReceipt> ends)
    {
        var unseen = receipts.FirstOrDefault(receipt => !receipt.Confirmed && !MayBeRefused(receipt) && !IsLateHeal(receipt, receipts));
        if (unseen is not null)
            return Unknown($"{unseen.F} ({unseen.Description}) was not confirmed: {unseen.Evidence}");
        if (ends.FirstOrDefault(end => !receipts.Any(end.IsSeenIn)) is { } missing)
        {
            var tried = receipts.LastOrDefault(receipt => !receipt.IsHeal && receipt.Cause is { } cause && missing.Causes.Contains(cause));
            return Unknown(
                tried is null || missing.Step is null ? missing.WhyUnseen : $"{missing.Step} never took effect: {tried.Evidence}");
        }

        if (asked.Where(kind => !receipts.Any(receipt => receipt.Kind == kind)).Select(kind => kind.Word()).ToArray() is [_, ..] absent)
            return Unknown($"no {string.Join(", no ", absent)} was applied, although the plan asks for it: increase the time limit, or shorten the nemesis interval");
        if (asked.Select(kind => WhyNotConfirmed(kind, receipts) ?? WhyNotHealed(kind, receipts)).OfType<string>().FirstOrDefault() is { } problem)
            return Unknown(problem);
        return new Verdict(Name, Validity.Valid, Summary(receipts));
    }

    private static string NounOf(FaultKind kind) => kind == FaultKind.Custom ? "custom fault" : kind.Word();

    private static Verdict Unknown(string why) => new(Name, Validity.Unknown, why);

    private static string? WhyNotConfirmed(FaultKind kind, IReadOnlyList<Receipt> receipts)
    {
        var applied = Applied(kind, receipts).ToList();
        return applied.Any(receipt => receipt.Confirmed)
            ? null
            : $"no {NounOf(kind)} was confirmed in {applied.Count} attempts; the last: {applied.LastOrDefault()?.Evidence}";
    }

    private static string? WhyNotHealed(FaultKind kind, IReadOnlyList<Receipt> receipts)
    {
        var lasting = receipts.Index().Where(each => each.Item.Kind == kind && !each.Item.IsHeal && !each.Item.IsMomentary());
        if (lasting.All(each => IsHealed(each.Item, receipts.Skip(each.Index))))
            return null;
        return receipts.LastOrDefault(receipt => receipt.Kind == kind && receipt.IsHeal) is { Confirmed: false } failed
            ? $"a {NounOf(kind)} was not confirmed as healed: {failed.Evidence}"
            : $"a {NounOf(kind)} was never healed: the run ended too early";
    }

    /// <summary>
    /// Whether a later heal ends a fault. One heal may end several, for example by restoring all links, but a heal of some nodes does not
    /// end the faults of others.
    /// </summary>
    private static bool IsHealed(Receipt applied, IEnumerable<Receipt> later) => later.Any(receipt =>
        receipt is { IsHeal: true, Confirmed: true } && receipt.Kind == applied.Kind
        && (applied.HealedBy ?? receipt.Description) == receipt.Description);

    private static string Summary(IReadOnlyList<Receipt> receipts)
    {
        var seen = receipts.Count(receipt => receipt is { IsHeal: false, Confirmed: true });
        var late = receipts.Count(receipt => IsLateHeal(receipt, receipts));
        var refused = receipts.Count(receipt => !receipt.Confirmed) - late;
        return $"{(seen == 1 ? "1 fault was" : $"{seen} faults were")} confirmed and healed"
            + (refused > 0 ? $"; {(refused == 1 ? "1 nemesis operation was" : $"{refused} nemesis operations were")} refused" : "")
            + (late > 0 ? $"; {(late == 1 ? "1 heal" : $"{late} heals")} had to be repeated" : "");
    }

    /// <summary>
    /// Whether an unconfirmed heal was confirmed at a later attempt, which is enough. A node may not start while it is cut off, or
    /// report its clock while it starts. On a busy machine a healed link or a resumed node may still look slow.
    /// </summary>
    private static bool IsLateHeal(Receipt receipt, IReadOnlyList<Receipt> receipts) =>
        receipt is { Confirmed: false, IsHeal: true }
        && receipt.Kind is FaultKind.Kill or FaultKind.Power or FaultKind.Pause or FaultKind.Packet or FaultKind.Partition
            or FaultKind.Clock or FaultKind.Custom
        && receipts.Any(later =>
            later.Confirmed && later.StartNs > receipt.StartNs && later.F == receipt.F && later.Description == receipt.Description);

    private static IEnumerable<Receipt> Applied(FaultKind kind, IReadOnlyList<Receipt> receipts) =>
        receipts.Where(receipt => receipt.Kind == kind && !receipt.IsHeal);

    /// <summary>
    /// Whether a fault or heal may stay unconfirmed. A heal that needs a leader only has to succeed by the end of the run. A node may not
    /// reach a crash point in time, for example because it is cut off, and it may have no file to damage.
    /// </summary>
    private static bool MayBeRefused(Receipt receipt) =>
        receipt.Kind.IsAsked()
        || receipt is { Kind: FaultKind.Point, IsHeal: false }
        || (receipt.Kind == FaultKind.Custom && receipt.IsMomentary())
        || (receipt.IsHeal && receipt.Kind.NeedsLeaderToHeal())
        || (receipt.Kind == FaultKind.Corruption && receipt.Evidence.Contains(Fault.Corrupt.NoData, StringComparison.Ordinal));
}

/// <summary>A fault that the plan requires to be confirmed at least once. Otherwise the run did not do what its plan says.</summary>
/// <param name="Causes">One of these must be the <see cref="Receipt.Cause"/> of a confirmed receipt.</param>
/// <param name="WhyUnseen">The message if no such fault was confirmed.</param>
public sealed record RequiredReceipt(ImmutableArray<string> Causes, string WhyUnseen)
{
    /// <summary>
    /// All requirements of a plan: every fault sequence must reach its last stage, every trigger must fire, and every custom
    /// fault and every fault of its scenario must take effect.
    /// </summary>
    public static ImmutableArray<RequiredReceipt> Of(Plan plan) =>
    [
        .. NemesisCatalog.Sequences(plan).Select(sequence => new RequiredReceipt(
            sequence.Ends, $"the fault sequence {sequence.Name} was never completed: increase the time limit, or shorten the nemesis interval")),
        .. Trigger.Of(plan).Select(trigger => new RequiredReceipt(
            [trigger.Text],
            $"the trigger '{trigger.Text}' never fired with a confirmed fault: increase the time limit, or make its condition occur")),
        .. ScenarioStep.Of(plan).Index().Where(step => step.Item is ScenarioStep.Inject).Select(step => new RequiredReceipt(
            [ScenarioStep.CauseOf(step.Index)],
            $"{ScenarioStep.CauseOf(step.Index)} ({step.Item.Text}) never took effect: no node was free for it, "
            + "or it would have damaged the data of a majority")
        {
            Step = $"{ScenarioStep.CauseOf(step.Index)} ({step.Item.Text})",
        }),
        .. NemesisCatalog.CustomFamilies(plan).Select(family => new RequiredReceipt(
            [], $"no {family.Name} was confirmed, although the plan asks for it: increase the time limit") { F = family.Name }),
    ];

    /// <summary>The name of a fault whose confirmation is enough, whatever its cause; null for none.</summary>
    public string? F { get; init; }

    /// <summary>The step of a scenario that it stands for; null for any other requirement.</summary>
    internal string? Step { get; init; }

    public bool IsSeenIn(Receipt receipt) =>
        receipt.Confirmed && (receipt.F == F || (receipt.Cause is { } cause && Causes.Contains(cause)));
}
