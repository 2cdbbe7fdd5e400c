using RaftTorture.Checking.Checkers;
using RaftTorture.Replica;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Tests.Runs;

/// <summary>A run is valid only if clients were served and their history was checked to the end.</summary>
public class UnknownRunTests
{
    private static readonly RunPlan Plan = new() { Seed = 1, FaultsForMs = 1_000 };

    [Test]
    public void A_run_whose_history_is_not_decided_is_unknown_and_has_the_same_hash()
    {
        var decided = SimulatedRun.Of(Plan);

        var undecided = new SimulatedRun(Plan, ReplicaHooks.None) { MaxCheckWork = 0 }.Play();

        Assert.That((decided.Validity, undecided.Validity), Is.EqualTo((Validity.Valid, Validity.Unknown)));
        Assert.That((undecided.Finding, undecided.Hash), Is.EqualTo(((Finding?)null, decided.Hash)));
        Assert.That(RunNarrative.Of(undecided)[^1], Does.Contain("unknown, the check of the history did not finish"));
    }

    [TestCase(1_000, 20_000)]
    [TestCase(0, 2_000_000_000)]
    public void A_run_is_unknown_if_its_clients_cannot_reach_the_nodes(int lossPermille, int thinkUs)
    {
        var run = SimulatedRun.Of(Plan with { Clients = new ClientSetup { LossPermille = lossPermille, ThinkUs = thinkUs } });

        Assert.That((run.Acknowledged, run.Validity), Is.EqualTo((0, Validity.Unknown)));
    }
}
