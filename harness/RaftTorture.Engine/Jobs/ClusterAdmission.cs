using RaftTorture.Campaigns;
using RaftTorture.Lockstep;

namespace RaftTorture.Engine.Jobs;

/// <summary>Decides how many lockstep clusters the rules and the search may run at once, from what one cluster costs.</summary>
/// <remarks>
/// A cluster keeps less than one core busy, because its nodes take turns. More clusters than fill the cores only make each of them slower.
/// That is harmless for cheap nodes, but with expensive ones no test would finish. The methods of a validation are separate processes
/// with the same measurements, so each computes its own part of the same total.
/// </remarks>
internal sealed record ClusterAdmission(MachineCapacity Machine, ClusterCost Cost)
{
    /// <summary>If all clusters start together, each should finish its first test within this time.</summary>
    private const double FirstTestSeconds = 12;

    /// <summary>The limit for a sweep that has the lockstep clusters to itself.</summary>
    public int Alone => Math.Min(Total, Machine.LockstepClusters);

    /// <summary>
    /// The limit for the rules or the replays of a validation. They get the larger part, because the verdict waits for them.
    /// </summary>
    public int RulesBesideSearch => Math.Min(((2 * Total) + 1) / 3, Machine.RuleClustersBesideSearch);

    /// <summary>The limit for the search of a validation while its rules or replays are running.</summary>
    public int SearchBesideRules =>
        IsMachineTooSmall ? 0 : Math.Max(1, Math.Min(Total - RulesBesideSearch, Machine.LockstepClusters / 2));

    /// <summary>Whether so few tests fit into a budget that the rules must have the machine to themselves to decide anything.</summary>
    public bool IsMachineTooSmall => Cost.FirstTestSeconds > FirstTestSeconds * Machine.Cores;

    /// <summary>The limit for a validation's search after its rules. A real-time test of expensive nodes counts as a cluster.</summary>
    public int SearchBesideRuns => Math.Max(1, Alone - (Cost.HasCostlyStarts ? 1 : 0));

    /// <summary>One more than the cores is the least that keeps them busy.</summary>
    private int Total => (int)Math.Clamp(Machine.Cores * FirstTestSeconds / Cost.FirstTestSeconds, Machine.Cores + 1, int.MaxValue / 2);

    /// <summary>Returns how many clusters a sweep may run now.</summary>
    /// <param name="orders">Null unless the sweep belongs to a validation.</param>
    /// <param name="jobs">The user's limit, of which the search leaves half to the rules; null for none.</param>
    public int LimitFor(bool isSearch, SweepOrders? orders, int? jobs) => orders switch
    {
        { HasTwoSweeps: true } when isSearch => (jobs + 1) / 2 ?? SearchBesideRules,
        { HasTwoSweeps: true } => jobs ?? RulesBesideSearch,
        not null when isSearch => jobs ?? SearchBesideRuns,
        _ => jobs ?? Alone,
    };

    /// <summary>How many times faster a validation's rules run than on one cluster. They share the cores with the search.</summary>
    /// <param name="jobs">The user's limit; null for none.</param>
    public double SpeedupOfRules(int? jobs) => Math.Clamp(Machine.Cores * 2 / 3.0, 1, jobs ?? RulesBesideSearch);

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
