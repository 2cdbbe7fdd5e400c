namespace RaftTorture.Lockstep;

/// <summary>Records that a test has ended after a power cut which hit the nodes' data. The history shows what that has lost.</summary>
internal sealed class PowerCutCheck(Conductor c) : IClusterCheck
{
    public static readonly CheckDefinition Definition =
        new(PowerCutVerdict.Name, PowerCutVerdict.Question) { Create = c => new PowerCutCheck(c) };

    /// <summary>Abandons the check if the power cuts so far were replaced by kills, or have missed the data.</summary>
    /// <returns>The missing prerequisite, worded to follow "needs"; null if there is none.</returns>
    public static string? WaiveIfMissed(Conductor c)
    {
        c.Processes.RecheckPowerCuts();
        if (c.Processes.WhyPowerCutsMissed is not { } why)
            return null;
        c.Checks.Waive(Waivers.NoPowerCut, why);
        return $"a power cut, but {why}";
    }

    /// <exception cref="SetupFailedException">The power cuts so far were replaced by kills, or have missed the data.</exception>
    public static void Require(Conductor c)
    {
        if (WaiveIfMissed(c) is { } prerequisite)
            SetupFailedException.RequirePrerequisite(false, prerequisite);
    }

    /// <summary>Says why a replay with these outcomes had no power cut that hit the data; null if nothing says so.</summary>
    public static string? WhyMissed(IEnumerable<TrialOutcome> outcomes) => outcomes.OfType<TrialOutcome.Skipped>()
        .Where(skipped => skipped.AbandonedCheck == PowerCutVerdict.Name)
        .Select(skipped => $"it needs a power cut, but {skipped.Why}")
        .FirstOrDefault();

    public void Observe(ClusterEvent clusterEvent)
    {
        if (clusterEvent is not ClusterEvent.StateVerified)
            return;
        c.Processes.RecheckPowerCuts();
        if (c.Processes.HasHitData)
            c.Checks.Complete(Definition);
    }
}
