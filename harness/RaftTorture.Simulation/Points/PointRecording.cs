using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Simulation.Nodes;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Points;

/// <summary>A crash point that a node passed in a recorded run.</summary>
/// <param name="Step">What the cluster was doing.</param>
/// <param name="Point">The disk operation or message.</param>
/// <param name="Number">How many times the node had passed this point since the step began, from 1.</param>
/// <param name="AtMs">When, milliseconds of virtual time.</param>
/// <param name="Other">
/// The second node, for faults of two nodes: the leader, or a follower if this node is the leader. Null if there was no leader.
/// </param>
public sealed record PassedPoint(ClusterActivity Step, NodeId Node, SystemCallPoint Point, int Number, int AtMs, NodeId? Other);

/// <summary>
/// Runs a scene and lists the crash points that its nodes pass. With a fault at one of these points, the same plan gives the same run up to
/// that point.
/// </summary>
/// <param name="Run">The run without a fault at any point. If it has a finding, the bug shows without one.</param>
/// <param name="Points">The points, in order of time.</param>
public sealed record PointRecording(PointScene Scene, RunResult Run, ImmutableArray<PassedPoint> Points)
{
    /// <param name="seed">Decides every delay, timeout and command.</param>
    public static PointRecording Of(PointScene scene, ulong seed, ReplicaHooks hooks)
    {
        var plan = scene.PlanOf(seed);
        var points = ImmutableArray.CreateBuilder<PassedPoint>();
        var passes = new Dictionary<(ClusterActivity, NodeId, SystemCallPoint), int>();
        var run = SimulatedRun.Of(plan, setup => setup with { Hooks = hooks, Points = new PointWatch { Passing = Pass } });
        return new PointRecording(scene, run, points.ToImmutable());

        void Pass(NodeId node, SystemCallPoint point, long nowMs, NodeId? leader)
        {
            if (nowMs >= plan.FaultsForMs)
                return;
            var step = scene.StepAt(nowMs);
            var number = passes[(step, node, point)] = passes.GetValueOrDefault((step, node, point)) + 1;
            points.Add(new PassedPoint(step, node, point, number, (int)nowMs, leader == node ? new NodeId((node.Value % plan.Nodes) + 1) : leader));
        }
    }
}
