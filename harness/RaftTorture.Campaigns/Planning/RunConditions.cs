using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Campaigns;

/// <summary>What a real-time run had that a failure may need, and that a replay may lack without its verdict becoming unknown.</summary>
/// <remarks>No experiment shows the trigger of such a failure, so it is assumed to need all that its run had.</remarks>
/// <param name="Had">Some of <see cref="Names"/>.</param>
/// <param name="Missed">What its test was meant to have, but did not.</param>
public sealed record RunConditions(IReadOnlyList<string> Had, IReadOnlyList<string> Missed)
{
    internal const string Power = Reproducer.PowerCut, Snapshot = "snapshot", Shutdown = Fault.Shutdown.Name;

    /// <summary>The fault families, and a shutdown that the node has completed.</summary>
    internal static IEnumerable<string> Names => Enum.GetValues<FaultKind>().Select(kind => kind.Word()).Append(Shutdown);

    /// <param name="choosesFamilies">Whether the machine and the system chose the families of a paced run, because none was named.</param>
    internal static RunConditions From(RunRecord run, bool choosesFamilies)
    {
        var (plan, test) = (run.Plan, OperationTest.Find(run.Plan.Operation));
        var faults = run.Receipts.Where(receipt => !receipt.IsHeal).ToLookup(receipt => receipt.Kind);
        var shutdowns = run.Receipts.Where(IsShutdown).ToList();
        var hadPower = faults[FaultKind.Power].Any(cut => cut.Confirmed);
        var hadSnapshot = run.SnapshotCount > 0 || faults[FaultKind.Snapshot].Any(snapshot => snapshot.Confirmed);
        var wantsPower = WorldCatalog.Has(plan.World, FaultKind.Power)
            && (test?.OptionalKinds.Contains(FaultKind.Power) ?? (plan.IsPaced && choosesFamilies));
        var wantsSnapshot = faults[FaultKind.Snapshot].Any() || (test is { ChangesVersion: true } && run.SnapshotCount is not null);

        // Chance decides which of its families a paced run gets to, and the number of replays allows for that.
        var families = plan.IsPaced ? NemesisCatalog.Kinds(plan).RemoveRange([FaultKind.Power, FaultKind.Snapshot]) : [];
        return new(
            [
                .. families.Select(kind => kind.Word()), .. If(hadPower, Power), .. If(hadSnapshot, Snapshot),
                .. If(shutdowns.Exists(each => (each.Killed?.Count ?? 0) < (each.Nodes?.Count ?? 1)), Shutdown),
            ],
            [
                .. If(wantsPower && !hadPower, Power), .. If(wantsSnapshot && !hadSnapshot, Snapshot),
                .. If(shutdowns.Exists(each => each.Killed is not null), Shutdown),
            ]);
    }

    /// <summary>Explains why a replay that has passed under these conditions shows no fix; null if it counts.</summary>
    internal string? WhyNotEnoughFor(Reproducer known)
    {
        var lacking = (known.Needs ?? AssumedNeeds(known.Trigger))
            .FirstOrDefault(need => Missed.Contains(need) || (need != Shutdown && !Had.Contains(need)));
        return lacking switch
        {
            null => null,
            Power => "it may need a power cut, and the replay had none: run it as root, in a world with power cuts",
            Snapshot => "it may need a snapshot, and none was seen in the replay: check the snapshot threshold and 'operator.snapshot'",
            Shutdown => "it may need a completed shutdown, and a node was killed at its stop timeout: "
                + "increase 'stop-timeout-seconds' under 'operations' in the target file",
            _ => $"it may need {lacking} faults, and the replay could not inject them: `raft-torture doctor` shows what this machine lacks",
        };
    }

    private static bool IsShutdown(Receipt receipt) =>
        receipt is { F: Fault.Shutdown.Name } or { Kind: FaultKind.Restart, F: "rolling-restart" or "upgrade" or "downgrade" };

    private static string[] If(bool condition, string name) => condition ? [name] : [];

    /// <summary>A finding of an earlier version, or one written by hand, is assumed to need all that its test is meant to have.</summary>
    private IEnumerable<string> AssumedNeeds(TriggerEvidence? trigger)
    {
        var classes = (trigger?.Classes ?? TriggerClass.None).WithImplied();
        var hadPower = classes.HasFlag(TriggerClass.PowerCut);
        var needsSnapshot = (classes & (TriggerClass.Snapshot | TriggerClass.SnapshotInstall)) != 0;
        return trigger is { IsTested: true } ? [.. If(hadPower, Power), .. If(needsSnapshot, Snapshot), Shutdown]
            : Missed.Except(If(classes != TriggerClass.None && !hadPower, Power));
    }
}
