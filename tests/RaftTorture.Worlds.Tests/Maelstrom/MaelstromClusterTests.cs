using System.Collections.Immutable;
using RaftTorture.Checking.Histories;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Scenarios.Workloads.Maelstrom;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Maelstrom;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Maelstrom;

/// <summary>Runs real programs that speak Maelstrom's protocol over their pipes.</summary>
[Platform("Linux", Reason = "the programs are scripts for a shell, Perl and Python")]
[Parallelizable]
public sealed class MaelstromClusterTests
{
    private readonly TemporaryDirectory _directory = new();

    [OneTimeTearDown]
    public void Remove() => _directory.Dispose();

    [Test]
    public async Task Nodes_can_be_killed_restarted_paused_and_resumed()
    {
        await using var cluster = new MaelstromCluster(Shipped("raft.py"));
        await cluster.StartAsync(CancellationToken.None);
        foreach (var fault in new Fault[] { new Fault.Pause(["n2"]), new Fault.Kill(["n1", "n3"]) })
        {
            var effect = await cluster.ApplyAsync(fault, CancellationToken.None);
            var healed = await cluster.ApplyAsync(fault.Heal!, CancellationToken.None);
            Assert.That((effect.Confirmed, healed.Confirmed), Is.EqualTo((true, true)), $"{effect.Evidence} / {healed.Evidence}");
        }

        Assert.That(cluster.UnexpectedExits, Is.Empty);
    }

    [Test, Slow]
    public async Task Signals_that_do_nothing_are_not_confirmed()
    {
        await using var cluster = new MaelstromCluster(Shipped("lazy.pl") with { Signal = static (_, _) => { } });
        await cluster.StartAsync(CancellationToken.None);
        foreach (var fault in new Fault[] { new Fault.Pause(["n2"]), new Fault.Kill(["n1"]) })
            Assert.That((await cluster.ApplyAsync(fault, CancellationToken.None)).Confirmed, Is.False, fault.Description);
    }

    [TestCase("echo it cannot be >&2; exit 3", "node n1 ended with code 3 before it answered init", "it cannot be")]
    [TestCase("echo hello; cat > /dev/null", "node n1 did not answer init within 1 s", "it printed a line that is not a message from n1: hello")]
    [TestCase("cat", "node n1 did not answer init within 1 s", "not a message from n1")]
    public async Task A_program_that_does_not_speak_the_protocol_fails_the_start_with_a_single_line_error(
        string script, string complaint, string evidence)
    {
        var options = SetupOf(["n1"], "lin-kv", "sh", "-c", script) with { ReadyTimeout = TimeSpan.FromSeconds(1) };
        await using var cluster = new MaelstromCluster(options);
        var refusal = await Assert.ThrowsAsync<ClusterException>(() => cluster.StartAsync(CancellationToken.None));
        Assert.That(refusal.Message, Does.StartWith(complaint).And.Contain(evidence).And.Not.Contain("\n"));
    }

    /// <summary>The common start of the test programs, to which each test appends its replies. <c>say</c> sends a message.</summary>
    private const string Skeleton = """
        import json, sys
        def say(src, dest, **body): print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)
        for line in sys.stdin:
            message = json.loads(line); src, body = message["src"], message["body"]; number = body.get("msg_id")
            if body["type"] == "init": me = body["node_id"]; say(me, src, type="init_ok", in_reply_to=number)

        """;

    [TestCase(
        """
            elif me == "n0": say(me, src, type="generate_ok", in_reply_to=number, id=[src, number])
            else: say(src, "n0", **body)
        """,
        TestName = "A_node_may_forward_a_request_under_the_name_of_the_client")]
    [TestCase(
        """
            elif body["type"] == "mine": say(me, src, type="generate_ok", in_reply_to=number, id=[src, number])
            else: say(src, me, type="mine", msg_id=number)
        """,
        TestName = "A_node_may_send_itself_the_message_of_a_client")]
    [TestCase(
        """
            elif src == "lin-tso": say(me, asker[0], type="generate_ok", in_reply_to=asker[1], id=body["ts"])
            else: asker = (src, number); say(me, "lin-tso", type="ts", msg_id=1)
        """,
        TestName = "A_node_may_ask_a_service")]
    public async Task Clients_of_every_node_are_served(string answers)
    {
        await using var cluster = new MaelstromCluster(SetupOf(["n0", "n1"], "unique-ids", "python3", "-c", Skeleton + answers));
        await cluster.StartAsync(CancellationToken.None);
        foreach (var node in cluster.Nodes)
        {
            await using var client = cluster.OpenClient(new ProcessId(0), node);
            Assert.That(await client.InvokeAsync(new Operation(Functions.Generate, Operation.NoKey, Value.Absent), CancellationToken.None), Is.TypeOf<Completion.Ok>());
        }

        Assert.That(cluster.Notices, Is.Empty);
    }

    [TestCase("say(me, src, type='generated', in_reply_to=number, id=1)", "node n0 replied to generate with {\"type\":\"generated\"")]
    [SlowCase("say(me, src, type='generate_ok', in_reply_to=str(number), id=1)",
        "node n0 sent a client a message whose in_reply_to is not a number")]
    [SlowCase("say(me, 'n7', type='help')", "node n0 sent a message to n7, which does not exist")]
    [SlowCase("sys.stdout.write('{'); sys.stdout.flush()",
        "node n0 printed a line that was not delivered, because it lacks a line feed: {")]
    public async Task A_protocol_violation_is_reported(string answer, string notice)
    {
        var options = SetupOf(["n0"], "unique-ids", "python3", "-c", $"{Skeleton}    else: {answer}");
        await using var cluster = new MaelstromCluster(options with { ReadyTimeout = TimeSpan.FromSeconds(2) });
        var refusal = await Assert.ThrowsAsync<ClusterException>(() => cluster.StartAsync(CancellationToken.None));
        Assert.That(refusal.Message, Does.Contain(notice));
        Assert.That(cluster.Notices, Has.Some.StartsWith(notice));
    }

    [Test]
    public async Task A_kafka_client_polls_assigned_logs_from_their_committed_offsets_and_finally_all_logs_from_0()
    {
        // A poll returns the offsets that it asked for, as the messages at offset 0.
        const string answers = """
                elif body["type"] == "poll":
                    say(me, src, type="poll_ok", in_reply_to=number, msgs={"empty": None, "z": [[0, str(body["offsets"])]]})
                else: say(me, src, type=body["type"] + "_ok", in_reply_to=number, offset=0, offsets={"a": -1, "b": 3})
            """;
        var options = SetupOf(["n0"], "kafka", "python3", "-c", Skeleton + answers);
        await using var cluster = new MaelstromCluster(options);
        await cluster.StartAsync(CancellationToken.None);
        await using var client = cluster.OpenClient(new ProcessId(0), "n0");
        await client.InvokeAsync(new Operation(Functions.Send, "c", Value.Of(1)), CancellationToken.None);

        Assert.That(await PollAsync(Value.Of([Value.Of("a"), Value.Of("b")])), Is.EqualTo("[[z [[0 {'a': 0, 'b': 3}]]]]"));
        Assert.That(await PollAsync(Value.Of([Value.Of("b")])), Is.EqualTo("[[z [[0 {'b': 3}]]]]"));
        Assert.That(await PollAsync(KafkaWorkload.FromTheBeginning), Does.Contain("'c': 0"));

        async Task<string> PollAsync(Value logs)
        {
            await client.InvokeAsync(new Operation(Functions.Assign, Operation.NoKey, logs), CancellationToken.None);
            var polled = await client.InvokeAsync(new Operation(Functions.Poll, Operation.NoKey, Value.Absent), CancellationToken.None);
            return $"{((Completion.Ok)polled).Value}";
        }
    }

    private MaelstromSetup Shipped(string program) =>
        SetupOf(["n1", "n2", "n3"], "lin-kv", Path.Combine(AppContext.BaseDirectory, "maelstrom", program));

    private MaelstromSetup SetupOf(ImmutableArray<string> nodes, string workload, params string[] command)
    {
        var plan = new Plan { Seed = 0, World = WorldCatalog.Maelstrom, Nodes = nodes, Workload = workload };
        var runId = $"{Guid.NewGuid():n}";
        return new(plan, command, Path.Combine(_directory.Path, runId), runId) { RunRegistry = new(World.RegistryIn(_directory.Path)) };
    }
}
