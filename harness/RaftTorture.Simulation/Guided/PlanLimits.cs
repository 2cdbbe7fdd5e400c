using RaftTorture.Raft;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Guided;

/// <summary>
/// Makes a plan that was put together valid, and harmless for correct nodes. What they cannot bear is left out: disk losses with membership changes, which
/// together may lose committed data, and clock faults with leases.
/// </summary>
internal static class PlanLimits
{
    private const int MostFaults = 250;

    /// <summary>On a network that reorders, each late refusal makes a leader send all of them again.</summary>
    private const int MostAppendsInFlight = 8;

    /// <summary>Two clocks then differ by less than the 10 % that leases allow.</summary>
    private const int MostDriftWithLeases = 45;

    /// <summary>More pieces of a snapshot would take too long, even after all faults.</summary>
    private const int MostChunks = 50;

    public static RunPlan Fit(RunPlan plan)
    {
        var (servers, hasLeases, changesMembers) = (plan.Nodes + plan.Spares, plan.ReadMode == ReadMode.Lease, plan.Spares > 0);
        var isCareful = plan.PreVoteAndCheckQuorum || hasLeases || changesMembers || plan.LeavesLeaderDeaf;
        var registerBytes = plan.Clients.Keys * plan.Clients.ValueChars;
        var minChunkBytes = Math.Max(registerBytes / MostChunks, SwarmPlanGenerator.MinChunkBytes(plan.Clients));
        return plan with
        {
            PreVoteAndCheckQuorum = isCareful,
            ClockDriftPermille = hasLeases ? Math.Min(plan.ClockDriftPermille, MostDriftWithLeases) : plan.ClockDriftPermille,
            HealsQuorumFirst = plan.HealsQuorumFirst && !changesMembers,
            LeavesLeaderDeaf = plan.LeavesLeaderDeaf && !changesMembers && plan.Nodes >= 3,
            MaxEntriesInFlight = Math.Clamp(plan.MaxEntriesInFlight, plan.MaxEntriesPerAppend, MostAppendsInFlight * plan.MaxEntriesPerAppend),
            SnapshotChunkBytes = Math.Max(plan.SnapshotChunkBytes, minChunkBytes),
            Faults =
            [
                .. plan.Faults
                    .Where(timed => timed.AtMs >= 0 && timed.AtMs < plan.FaultsForMs && IsBearable(timed.Fault))
                    .Select(timed => timed.WithNodes(node => new NodeId(((node.Value - 1) % servers) + 1))!)
                    .OrderBy(timed => timed.AtMs)
                    .Take(MostFaults),
            ],
        };

        bool IsBearable(Fault fault) => fault switch
        {
            Fault.LyingDisk => false,
            Fault.ClockRate or Fault.ClockJump => !hasLeases,
            Fault.Wipe or Fault.BitFlip => !changesMembers && plan.Nodes >= 3,
            Fault.ChangeMembers => changesMembers,
            _ => true,
        };
    }
}
