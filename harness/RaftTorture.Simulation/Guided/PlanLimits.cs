using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Guided;

/// <summary>
/// Adjusts a varied plan so that it is valid and correct nodes pass it. It removes the combinations that they do not tolerate: disk losses
/// with membership changes, which together may lose committed data, and clock faults with leases.
/// </summary>
internal static class PlanLimits
{
    private const int MaxFaults = 250;

    /// <summary>
    /// Limits the appends in flight, because on a network that reorders, each late rejection makes the leader resend all of them.
    /// </summary>
    private const int MaxAppendsInFlight = 8;

    /// <summary>The maximum drift with leases, in permille. Two clocks then differ by less than the 10 % that leases allow.</summary>
    private const int MaxDriftWithLeases = 45;

    /// <summary>A snapshot with more chunks would take too long to send, even without faults.</summary>
    private const int MaxChunks = 50;

    public static RunPlan Fit(RunPlan plan)
    {
        var (servers, hasLeases, changesMembers) = (plan.Nodes + plan.Spares, plan.ReadMode == ReadMode.Lease, plan.Spares > 0);
        var usesPreVote = plan.PreVoteAndCheckQuorum || hasLeases || changesMembers || plan.LeavesLeaderDeaf;
        var registerBytes = plan.Clients.Keys * plan.Clients.ValueChars;
        var minChunkBytes = Math.Max(registerBytes / MaxChunks, SwarmPlanGenerator.MinChunkBytes(plan.Clients));
        return plan with
        {
            PreVoteAndCheckQuorum = usesPreVote,
            ClockDriftPermille = hasLeases ? Math.Min(plan.ClockDriftPermille, MaxDriftWithLeases) : plan.ClockDriftPermille,
            HealsQuorumFirst = plan.HealsQuorumFirst && !changesMembers,
            LeavesLeaderDeaf = plan.LeavesLeaderDeaf && !changesMembers && plan.Nodes >= 3,
            MaxEntriesInFlight = Math.Clamp(plan.MaxEntriesInFlight, plan.MaxEntriesPerAppend,
                MaxAppendsInFlight * plan.MaxEntriesPerAppend),
            SnapshotChunkBytes = Math.Max(plan.SnapshotChunkBytes, minChunkBytes),
            Faults =
            [
                .. plan.Faults
                    .Where(timed => timed.AtMs >= 0 && timed.AtMs < plan.FaultsForMs && IsTolerated(timed.Fault))
                    .Select(timed => timed.WithNodes(node => new NodeId(((node.Value - 1) % servers) + 1))!)
                    .OrderBy(timed => timed.AtMs)
                    .Take(MaxFaults),
            ],
        };

        bool IsTolerated(Fault fault) => fault switch
        {
            Fault.LyingDisk => false,
            Fault.ClockRate or Fault.ClockJump => !hasLeases,
            Fault.Wipe or Fault.BitFlip => !changesMembers && plan.Nodes >= 3,
            Fault.ChangeMembers => changesMembers,
            _ => true,
        };
    }
}
