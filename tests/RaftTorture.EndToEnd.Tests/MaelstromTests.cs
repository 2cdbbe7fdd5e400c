using System.Text.Json;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Tests programs in other languages that speak only Maelstrom's protocol. One is correct, and one is not.</summary>
[Platform("Linux", Reason = "the programs are scripts for Perl and Python"), FullTier]
[Parallelizable(ParallelScope.All)]
public sealed class MaelstromTests
{
    [OneTimeSetUp]
    public void NeedInterpreters()
    {
        Need.Program("perl");
        Need.Program("python3");
    }

    [Test]
    public async Task A_small_Raft_in_Python_is_valid_under_faults()
    {
        using var run = TortureRun.Start(
            "--bin", Program("raft.py"), "--workload", "lin-kv", "--latency", "2", "--latency-dist", "exponential", "--node-count", "3",
            "--nemesis", "partition,kill,pause,packet", "--nemesis-interval", "1.5", "--nemesis-stable-period", "12",
            "--time-limit", "12", "--seed", "4");
        var (exitCode, output, error) = await run.EndAsync();
        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(run.Lines("faults.jsonl").Select(line => line.GetProperty("kind").GetString()).Distinct().Count(), Is.EqualTo(4));
        Assert.That(run.Lines("faults.jsonl"), Has.All.Matches<JsonElement>(line => line.GetProperty("confirmed").GetBoolean()));
    }

    [Test]
    public async Task A_Perl_store_that_replicates_asynchronously_is_invalid()
    {
        using var run = TortureRun.Start(
            "--bin", Program("lazy.pl"), "--latency", "5", "--node-count", "3", "--nemesis", "none", "--time-limit", "3", "--seed", "4");
        var (exitCode, output, error) = await run.EndAsync();
        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(run.Part("linearizable"), Is.EqualTo("invalid"));
    }

    [Test]
    public async Task A_protocol_violation_of_a_program_is_reported_at_the_end()
    {
        const string program = """
            import json, sys
            for line in sys.stdin:
                message = json.loads(line); body = message["body"]
                reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
                print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
                if body["type"] == "echo": print("echoed", flush=True)
            """;
        using var run = TortureRun.Start(
            "--bin", "python3", "-w", "echo", "--node-count", "1", "--nemesis", "none", "--time-limit", "1", "--rate", "20", "--seed", "4", "--", "-c", program);
        var (exitCode, output, error) = await run.EndAsync();
        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(run.Part("echo"), Is.EqualTo("valid"));
        Assert.That(output, Does.Contain("node n0 printed a line that is not a message from n0: echoed"));
    }

    [Test]
    public async Task With_a_rate_of_0_the_program_starts_and_the_verdict_is_unknown()
    {
        const string program = """
            import json, sys
            init = json.loads(input())
            reply = {"type": "init_ok", "in_reply_to": init["body"]["msg_id"]}
            print(json.dumps({"src": init["dest"], "dest": init["src"], "body": reply}), flush=True)
            sys.stdin.read()
            """;
        using var run = TortureRun.Start(
            "--bin", "python3", "--node-count", "1", "--nemesis", "none", "--time-limit", "0.1", "--initial-quiet-period", "0",
            "--rate", "0", "--", "-c", program);
        var (exitCode, output, error) = await run.EndAsync();
        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That((run.Part("processes"), run.Part("liveness"), run.Part("net")), Is.EqualTo(("valid", "unknown", "valid")));
    }

    [Test]
    public async Task An_echo_of_null_is_invalid()
    {
        const string program = """
            import json, sys
            for message in map(json.loads, sys.stdin):
                reply = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"], "echo": None}
                print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
            """;
        using var run = TortureRun.Start(
            "--bin", "python3", "-w", "echo", "--node-count", "1", "--nemesis", "none", "--time-limit", "0.1",
            "--initial-quiet-period", "0", "--", "-c", program);
        var (_, output, error) = await run.EndAsync();
        Assert.That(run.Part("echo"), Is.EqualTo("invalid"), output + error);
    }

    private static string Program(string name) => Path.Combine(AppContext.BaseDirectory, "maelstrom", name);
}
