using NUnit.Framework;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Testing;
using Is = RaftTorture.NUnit.Is;

public class TestingTests
{
    [Test]
    public void A_cluster_that_does_not_start_says_why() => Assert.That(
        () => Torture.RunAsync(Raft("no-such-raft", "{node}"), new Plan { Seed = 1 }),
        Throws.Exception.With.Message.Contains("no-such-raft"));

    /// <summary>Fails on purpose, with another seed each time.</summary>
    [Test]
    public async Task Failing() =>
        Assert.That(await Torture.RunAsync(Raft("sh", "-c", "exit 3"), new Plan { Seed = Random.Shared.Next(), Nemesis = [] }), Is.Valid);

    private static ProgramSystem Raft(params string[] command) => new([.. command]) { Read = MyRaft.ReadAsync, Write = MyRaft.WriteAsync };
}
