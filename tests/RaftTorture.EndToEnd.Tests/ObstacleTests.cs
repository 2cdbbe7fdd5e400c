using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Tests copies of tiny-raft whose behaviour misleads <c>target check</c>, or keeps tests from being set up.</summary>
[Parallelizable, FullTier]
public class ObstacleTests : SweepFixture
{
    private const string Client = """
        import sys, urllib.request as http
        for line in sys.stdin:
            verb, key, *value = line.split()
            ask = http.Request(f"http://{sys.argv[1]}/keys/{key}", *map(str.encode, value), method="GET" if verb == "R" else "PUT")
            try:
                print("OK", http.build_opener(http.ProxyHandler({})).open(ask).read().decode(), flush=True)
            except OSError as error:
                print("NIL" if "404" in str(error) else f"INFO {error}", flush=True)
        """;

    [TestCase("504, \"nobody knows\", None", "redirect")]
    [TestCase("307, \"not the leader\", None", "info")]
    public async Task A_redirect_rule_is_proposed_only_if_no_write_with_an_unknown_outcome_gets_the_same_response(
        string answer, string meaning)
    {
        var system = TinyRaft(("504, \"nobody knows what came of it\", None", answer), ("PATIENCE = 2.0", "PATIENCE = 30.0"));
        Describe(system, "read: {request: 'GET /keys/{key}'}", "write: {request: 'PUT /keys/{key}', body: '{value}'}");

        var output = await CheckAsync(system);

        Assert.That(output.Split("\nwrite:")[^1], Does.Contain($"{{status: 307, then: {meaning}}}").And.Not.Contain("could be deposed"));
    }

    [Test]
    public async Task Target_check_proposes_a_leader_status_section_for_a_target_with_a_client_program()
    {
        var system = TinyRaft();
        File.WriteAllText(Path.Combine(Folder, "client.py"), Client);
        Describe(system, "client: [python3, '{here}/client.py', '{ip}:{port.client}']");

        Assert.That(await CheckAsync(system), Does.Contain("when: {json: /role, is: leader}").And.Not.Contain("answers:"));
    }

    [Test]
    public async Task Target_check_quotes_a_node_that_refuses_and_keeps_the_logs()
    {
        var system = TinyRaft(("(307, \"not the leader\", self.peers[self.leader])", "(503, \"no leader here\", None)"));
        using var run = TortureRun.StartCheck(system);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(output, Does.Contain("503 no leader here"));
        Assert.That(Directory.GetFiles(run.Store, "node.log", SearchOption.AllDirectories), Is.Not.Empty);
    }

    [Test]
    public async Task Target_check_passes_although_one_refusal_matches_no_response_rule()
    {
        const string append = "term, index = self.disk.term, len(self.disk.log)";
        var system = TinyRaft((append, $"""
            if command["do"] == "write" and vars(self).setdefault(command["key"], command) is command:
                            return 429, "later", None
                        {append}
            """));

        Assert.That(await CheckAsync(system), Does.Contain("The target file works. "));
    }

    [Test]
    public async Task A_leader_that_keeps_starting_elections_is_reported_as_the_blocker()
    {
        var system = TinyRaft(("self.role == \"leader\" or time.monotonic() < self.deadline", "time.monotonic() < self.deadline"));
        using var run = TortureRun.StartRules([], "--system", system, "--rule", "one-vote", "--trial", "0");

        await run.EndAsync();

        Assert.That(Fact(run, "situation", "obstacle"), Does.StartWith("the leader keeps campaigning"));
    }

    [Test, Slow]
    public async Task Target_check_notes_log_patterns_for_nodes_that_log_nothing()
    {
        // Standard error too, because Python's server prints a traceback there if a peer is killed a moment before it.
        var system = TinyRaft(("PATIENCE = 2.0", "PATIENCE = 2.0\nimport sys\nsys.stdout = sys.stderr = open(os.devnull, 'w')"));
        File.AppendAllText(system, "\nlog-patterns: {fail: [BUG]}\n");

        Assert.That(await CheckAsync(system), Does.Contain("note   no node logged anything"));
    }

    [Test, Slow]
    public async Task A_snapshot_episode_is_unknown_if_the_status_does_not_report_the_snapshot_index()
    {
        // The harness waits ten seconds of the nodes' time for each snapshot. With slow timers that takes few steps.
        var system = TinyRaft(("HEARTBEAT = 0.05", "HEARTBEAT = 0.3"), ("ELECTION = (0.3, 0.6)", "ELECTION = (1.8, 3.6)"));
        var yaml = File.ReadAllText(system).Replace("applied: /applied", "applied: /applied, snapshot: /absent");
        File.WriteAllText(system, $"{yaml}\noperator: {{snapshot: ['true']}}\n");
        using var run = TortureRun.StartFuzz([], "--system", system, "--episode", "take-snapshot/follower");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(Fact(run, "situation", "obstacle"), Does.StartWith("'snapshot' of 'leader' cannot be read"));
    }

    /// <summary>Writes a target file that keeps the fields for starting the nodes, and names only their status page.</summary>
    private static void Describe(string system, params string[] lines) => File.WriteAllLines(system, [
        .. File.ReadAllLines(system).Where(line => line.Split(':')[0] is "command" or "peer" or "directory" or "ports"),
        "leader: {path: /status}", .. lines,
    ]);

    private static async Task<string> CheckAsync(string system)
    {
        using var run = TortureRun.StartCheck(system);
        var (_, output, error) = await run.EndAsync();
        return output + error;
    }
}
