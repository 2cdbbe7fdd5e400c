using RaftTorture.Checking.Histories;
using RaftTorture.Running.Execution;
using RaftTorture.Running.Recording;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Running.Tests;

public sealed class ClientRouterTests
{
    private const long SecondNs = 1_000_000_000;

    private static readonly string[] Nodes = ["n1", "n2", "n3"];
    private static readonly Completion Served = new Completion.Ok(Value.Absent), Refused = new Completion.Fail("not the leader");

    [Test]
    public void Clients_of_a_node_that_refuses_use_the_leader_and_still_ask_their_own_node()
    {
        var router = RouterAfter(leader: "n3", ("n1", Refused));

        Assert.That(Choices(router), Is.EqualTo("n3 n3 n1 n3 n3 n1"));
        Assert.That(Choices(router, isWrite: false), Is.EqualTo("n1 n1 n1 n1 n1 n1"));
    }

    [Test]
    public void Without_a_reported_leader_clients_try_the_other_nodes_until_one_accepts()
    {
        Assert.That(Choices(RouterAfter(null, ("n1", Refused))), Is.EqualTo("n2 n3 n1 n2 n3 n1"));
        Assert.That(Choices(RouterAfter(null, ("n1", Refused), ("n3", Served))), Is.EqualTo("n3 n3 n1 n3 n3 n1"));
    }

    [Test]
    public void A_deposed_leader_keeps_its_own_clients_as_long_as_it_does_not_refuse()
    {
        var router =
            RouterAfter(leader: "n3", ("n1", new Completion.Unknown("timeout")), ("n1", new Completion.Fail(HistoryEvent.CasMiss)));

        Assert.That(Choices(router), Is.EqualTo("n1 n1 n1 n1 n1 n1"));
    }

    [Test]
    public void A_node_that_claims_to_lead_and_refuses_does_not_keep_all_clients() =>
        Assert.That(Choices(RouterAfter(leader: "n1", ("n1", Refused), ("n3", Served))), Is.EqualTo("n1 n3 n1 n1 n3 n1"));

    [Test]
    public void A_leader_that_has_stopped_answering_gets_no_further_clients()
    {
        var router = RouterAfter(leader: "n3", ("n1", Refused), ("n3", Served));
        router.Sending("n3", 0);

        Assert.That(Choices(router), Is.EqualTo("n2 n2 n1 n2 n2 n1"));
    }

    [Test]
    public void Client_programs_try_other_nodes_no_faster_than_they_can_start() =>
        Assert.That(Choices(RouterAfter(null, ("n1", Refused)), startNs: SecondNs), Is.EqualTo("n2 n1 n1 n1 n1 n1"));

    [Test]
    public void Clients_stay_with_their_home_node_once_every_node_has_accepted_writes_without_a_refusal()
    {
        (string, Completion)[] round = [.. Nodes.Select(node => (node, Served))];

        Assert.That(Choices(RouterAfter("n3", [.. round, .. round, ("n1", Refused)])), Is.EqualTo("n1 n1 n1 n1 n1 n1"));
        Assert.That(RouterAfter("n3", [.. round, ("n1", Refused), .. round]).StaysHome(isWrite: true), Is.False);
    }

    [Test]
    public void Reads_go_to_the_leader_if_followers_forward_only_writes()
    {
        var router = RouterAfter("n3", [.. Nodes.Concat(Nodes).Select(node => (node, Served))]);
        var read = HistoryEventFactory.Invocation(new ProcessId(0), "n1", new(Functions.Read, "k", Value.Absent));

        router.Saw(new CompletedOperation(read, read, Refused, null) { Home = "n1" });

        Assert.That((Choices(router, isWrite: false), Choices(router)), Is.EqualTo(("n3 n3 n1 n3 n3 n1", "n1 n1 n1 n1 n1 n1")));
    }

    private static ClientRouter RouterAfter(string? leader, params (string Node, Completion Completion)[] writes)
    {
        var router = new ClientRouter(Nodes, _ => leader);
        foreach (var (node, completion) in writes)
        {
            var invocation = HistoryEventFactory.Invocation(new ProcessId(0), node, new(Functions.Write, "k", Value.Of(1)));
            router.Saw(new CompletedOperation(invocation, invocation, completion, null) { Home = node, IsWrite = true });
        }

        return router;
    }

    private static string Choices(ClientRouter router, bool isWrite = true, long startNs = 0) =>
        string.Join(' ', Enumerable.Range(0, 6).Select(_ => router.Choose("n1", isWrite, SecondNs, startNs)));
}
