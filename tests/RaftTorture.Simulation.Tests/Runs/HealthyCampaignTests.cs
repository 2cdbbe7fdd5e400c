using System.Collections.Immutable;
using RaftTorture.Raft;
using RaftTorture.Replica;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.Runs;

/// <summary>Correct replicas pass runs with faults of all kinds, and those runs really exercise them.</summary>
public sealed class HealthyCampaignTests
{
    private const int SeedsPerTest = 50;

    private static readonly ulong FirstSeed = TestSize.Seed(0);

    [Test]
    public void Nothing_is_found_in_a_correct_cluster([Range(0, 3)] int quarter)
    {
        var acknowledged = 0;
        var kinds = new SortedSet<string>(StringComparer.Ordinal);
        var effects = new HashSet<Type>();
        var hooks = new ReplicaHooks { Effects = Seen };
        for (var i = quarter * SeedsPerTest; i < (quarter + 1) * SeedsPerTest; i++)
        {
            var result = SimulatedRun.Of(SwarmPlanGenerator.Of(FirstSeed + (ulong)i), hooks);
            Assert.That(result.Finding, Is.Null, () => $"{result.Plan}\n{result.Finding}");
            acknowledged += result.Acknowledged;
            kinds.UnionWith(result.Plan.Faults.Select(timed => timed.Fault.GetType().Name));
        }

        Assert.That(acknowledged, Is.GreaterThan(50 * SeedsPerTest), "runs in which no operation succeeds test nothing");
        Assert.That(
            typeof(Fault).GetNestedTypes().Select(type => type.Name).Except(kinds),
            Is.EquivalentTo(new[] { nameof(Fault.LyingDisk), nameof(Fault.ReplayAtChanges), nameof(Fault.Depose), nameof(Fault.PowerCutAtRepair), nameof(Fault.StrikePoint) }),
            "every other fault must occur; no Raft tolerates a lying disk, and guided searches and crash points cover the rest");
        Assert.That(
            typeof(Effect).GetNestedTypes().Except(effects),
            Is.EqualTo(new[] { typeof(Effect.DataLost) }),
            "every effect must occur, except DataLost, because no disk loses fsynced data here");

        ImmutableArray<Effect> Seen(ImmutableArray<Effect> all)
        {
            foreach (var effect in all)
                effects.Add(effect.GetType());
            return all;
        }
    }
}
