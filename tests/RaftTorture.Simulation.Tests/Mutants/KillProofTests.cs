using System.Reflection;
using RaftTorture.Raft;
using RaftTorture.Replica;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>Every mutant needs a scenario that only correct nodes pass. Without one, its detection rate would mean nothing.</summary>
public sealed class KillProofTests
{
    private static IReadOnlyList<KillProof> Proofs =>
    [
        .. ElectionProofs.All, .. ReplicationProofs.All, .. DurabilityProofs.All, .. SnapshotProofs.All, .. MembershipProofs.All,
        .. ReadProofs.All, .. LeaseProofs.All, .. ClientProofs.All, .. LivenessProofs.All, .. CoreProofs.All,
    ];

    [Test]
    public void A_mutant_fails_its_scenario_and_correct_nodes_pass_it([ValueSource(nameof(Proofs))] object proof)
    {
        var (mutant, seen, run) = (KillProof)proof;
        Assert.That(run(ReplicaHooks.None), Is.Null, "correct nodes must pass it");
        Assert.That(run(mutant.Hooks), Is.EqualTo(seen), mutant.Bug);
    }

    [Test]
    public void Every_mutant_has_a_scenario() =>
        Assert.That(MutantCatalog.All.Select(mutant => mutant.Id).Except(Proofs.Select(proof => proof.Mutant.Id)), Is.Empty);

    [Test]
    public void Every_mutant_is_in_the_catalog_with_a_unique_id()
    {
        Type[] bases = [typeof(RaftRules), typeof(ReplicaRules), typeof(IHooksMutant)];
        var written = typeof(Mutant).Assembly.GetTypes().Where(type => !type.IsAbstract && bases.Any(type.IsAssignableTo));
        var ids = written.Select(type => type.GetCustomAttribute<Mutant>()?.Id ?? $"{type.Name} is not marked");
        Assert.That(MutantCatalog.All.Select(mutant => mutant.Id), Is.EquivalentTo(ids));
        Assert.That(MutantCatalog.All.Select(mutant => mutant.Id), Is.Unique);
    }

    [Test]
    public void Every_mutant_breaks_exactly_one_thing([ValueSource(typeof(MutantCatalog), nameof(MutantCatalog.All))] Mutant mutant)
    {
        var correct = ReplicaHooks.None;
        var broken = new[]
        {
            mutant.Hooks.Rules != correct.Rules,
            mutant.Hooks.ReplicaRules != correct.ReplicaRules,
            mutant.Hooks.Effects != correct.Effects,
            mutant.Hooks.WrapDisk != correct.WrapDisk,
            mutant.Hooks.Clock != correct.Clock,
        };
        Assert.That(broken.Count(isBroken => isBroken), Is.EqualTo(1));
    }
}
