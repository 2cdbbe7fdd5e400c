using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Tests.Fakes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Faults;

public sealed class SituationTests
{
    private static readonly Plan Default = new() { Seed = 1, World = WorldCatalog.Netns, RateHz = 50, SnapshotThreshold = 50 };

    [TestCase(1)]
    [TestCase(-3)]
    public void Five_consecutive_seeds_cover_every_situation_within_the_first_eight_situations_of_each_run(int firstSeed)
    {
        var plan = Default with { TimeLimitSeconds = 20 };
        var possible = new ObedientCluster(plan with { TimeLimitSeconds = 0 }).Run().Where(row => !row.WhyNot!.Contains("needs"));

        var runs = Enumerable.Range(firstSeed, 5).Select(seed => Causes(plan with { Seed = seed }).Except(["return"])).ToList();

        Assert.That(runs.Select(run => run.Take(3)), Is.All.EqualTo(new[] { "lost leader", "crashed leader", "paused leader" }));
        Assert.That(runs.SelectMany(run => run.Take(8)).Append("return").Distinct(), Is.EquivalentTo(possible.Select(row => row.Name)));
    }

    [Test]
    public void Situations_that_an_earlier_run_reached_come_after_the_others()
    {
        var plan = Default with { TimeLimitSeconds = 20 };
        var reached = Causes(plan).OfType<string>().Except(["return"]).Take(7).ToList();

        var next = Causes(plan with { DeferredSituations = [.. reached] }).Except(["return"]).Take(7).ToList();

        Assert.That(next, Has.Count.EqualTo(7));
        Assert.That(next.Intersect(reached), Is.EqualTo(reached[..3]), "every run opens with the same three");
    }

    [Test]
    public void A_paused_leader_is_sent_reads_of_the_keys_that_its_successor_wrote()
    {
        var cluster = Run(new(Default with { TimeLimitSeconds = 4 }));
        var pauses = cluster.Receipts.Where(receipt => receipt is { Cause: "paused leader", Kind: FaultKind.Pause }).ToList();

        var meanwhile = cluster.Sent.FindAll(sent => sent.AtNs > pauses[0].StartNs && sent.AtNs < pauses[1].StartNs);

        var read = meanwhile.Where(sent => sent.Node == pauses[0].Description && sent.Operation.F == Functions.Read);
        var written = meanwhile.Where(sent => sent is { IsServed: true, Operation.F: Functions.Write });
        var keys = written.Select(sent => sent.Operation.Key);
        Assert.That(read.Select(sent => sent.Operation.Key).Distinct(), Is.Not.Empty.And.SubsetOf(keys));
    }

    [Test]
    public void A_leader_that_hangs_after_a_failed_transfer_is_detected_before_an_election_hides_it()
    {
        var cluster = Run(new(Default) { HangsInTransfer = true });

        Assert.That((cluster.Progress!.Validity, cluster.Receipts[^1].Cause), Is.EqualTo((Validity.Invalid, "failed transfer")));
    }

    [Test]
    public void A_leader_that_ignores_a_restarted_follower_is_detected_before_an_election_hides_the_bug()
    {
        var plan = Default with { Nemesis = ["paced", "kill"], Nodes = ["a", "b", "c"] };

        var cluster = Run(new(plan) { ForgetsRestartedNodes = true });

        Assert.That((cluster.Progress!.Validity, cluster.Receipts[^1].Cause), Is.EqualTo((Validity.Invalid, "crashed leader")));
    }

    [TestCase(3)]
    [TestCase(4)]
    [TestCase(5)]
    public void A_correct_cluster_passes_the_recovery_situations(int nodes)
    {
        var cluster = new ObedientCluster(Default with { Nodes = Default.Nodes[..nodes] });

        var built = cluster.Run().Where(row => row.Built > 0).Select(row => row.Name);

        Assert.That(cluster.Progress!.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(built, Is.SupersetOf(
            new[] { "new leader", "only follower", "caught-up follower", "compacted tail", "failed transfer", "failed snapshot" }));
    }

    [Test]
    public void Disks_fail_only_in_the_ways_that_the_plan_allows()
    {
        var cluster = Run(new(Default with { DiskFaults = ["slow"] }));

        var faults = cluster.Receipts.Where(receipt => receipt is { Kind: FaultKind.Disk, IsHeal: false }).Select(receipt => receipt.F);
        Assert.That(faults, Is.Not.Empty.And.All.EqualTo("slow-disk"));
    }

    private static ObedientCluster Run(ObedientCluster cluster)
    {
        cluster.Run();
        return cluster;
    }

    private static IEnumerable<string?> Causes(Plan plan) => Run(new(plan)).Receipts.Select(receipt => receipt.Cause).Distinct();
}
