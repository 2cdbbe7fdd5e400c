using RaftTorture.Engine.Jobs;
using RaftTorture.Lockstep;

namespace RaftTorture.Engine.Tests;

public sealed class ClusterAdmissionTests
{
    private static readonly MachineCapacity TwoCores = new(2, 16L << 30);

    [TestCase(0, 0, 5, Description = "not measured yet")]
    [TestCase(0.05, 0.002, 5, Description = "like etcd")]
    [TestCase(1.2, 0.004, 3, Description = "like DotNext")]
    [TestCase(10, 0.02, 3, Description = "like RabbitMQ")]
    public void Expensive_nodes_get_fewer_clusters(double startSeconds, double stepSeconds, int clusters) =>
        Assert.That(new ClusterAdmission(TwoCores, new(startSeconds, stepSeconds)).Limit(isBesideRuns: false), Is.EqualTo(clusters));

    [TestCase(0.05, 5)]
    [TestCase(2, 2)]
    public void The_search_leaves_room_for_a_real_time_test_of_expensive_nodes(double startSeconds, int clusters) =>
        Assert.That(new ClusterAdmission(TwoCores, new(startSeconds, 0.002)).Limit(isBesideRuns: true), Is.EqualTo(clusters));

    [Test]
    public void More_cores_admit_more_expensive_clusters() =>
        Assert.That(new ClusterAdmission(new(16, 64L << 30), new(3, 0.01)).Limit(isBesideRuns: false), Is.EqualTo(17));

    [TestCase(1, false, false, false)]
    [TestCase(1, true, false, true)]
    [TestCase(1, false, true, true)]
    [TestCase(10, false, false, true)]
    public void Only_a_busy_or_small_machine_gets_a_warning(double startSeconds, bool wasBusy, bool wasOverloaded, bool warns)
    {
        var cost = new ClusterCost(startSeconds, 0.004) { WasMachineBusy = wasBusy };

        Assert.That(new ClusterAdmission(TwoCores, cost).Warning(wasOverloaded) is not null, Is.EqualTo(warns));
    }
}
