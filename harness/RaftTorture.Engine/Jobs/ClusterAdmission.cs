namespace RaftTorture.Engine.Jobs;

/// <summary>Decides how many lockstep clusters may run at once, from what one cluster costs.</summary>
/// <remarks>
/// A cluster keeps less than one core busy, because its nodes take turns. More clusters than fill the cores only make each of them slower.
/// That is harmless for cheap nodes, but expensive ones would time out.
/// </remarks>
internal sealed record ClusterAdmission(MachineCapacity Machine, ClusterCost Cost)
{
    /// <summary>If all clusters start together, each should finish its first test within this time.</summary>
    private const double FirstTestSeconds = 12;

    private bool IsMachineTooSmall => Cost.FirstTestSeconds > FirstTestSeconds * Machine.Cores;

    /// <summary>Returns how many clusters a sweep may run.</summary>
    /// <param name="isBesideRuns">Whether real-time tests run too. One of expensive nodes counts as a cluster.</param>
    public int Limit(bool isBesideRuns)
    {
        // One more than the cores is the least that keeps them busy.
        var byCost = Math.Max(Machine.Cores * FirstTestSeconds / Cost.FirstTestSeconds, Machine.Cores + 1);
        var alone = (int)Math.Min(byCost, Machine.LockstepClusters);
        return Math.Max(1, isBesideRuns && Cost.HasCostlyStarts ? alone - 1 : alone);
    }

    /// <summary>Says that the machine limits what can be tested; null if it does not.</summary>
    /// <param name="wasOverloaded">Whether a cluster started only when fewer others were running.</param>
    public string? Warning(bool wasOverloaded) =>
        Cost.WasMachineBusy || wasOverloaded
            ? "The machine is too busy: the nodes had to wait for a core, so fewer tests ran. Stop other work, or use more cores."
        : IsMachineTooSmall
            ? $"The machine is too small for this system: a new cluster and one test need {Cost.FirstTestSeconds:0} s of CPU time, "
                + "so few tests ran. Use more cores, or a build that starts faster."
        : null;
}
