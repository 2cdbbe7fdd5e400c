using System.Text.Json.Nodes;
using System.Xml.Linq;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary><c>raft-torture rules</c> on copies of tiny-raft, each with a line changed.</summary>
/// <remarks>These test the real processes, the proxy and the files. <c>RuleTableTests</c> has the scenarios, in memory.</remarks>
[Parallelizable, FullTier]
public class RulesTests : SweepFixture
{
    private const string Refusal = "if previous >= len(log) or log[previous][0] != ask[\"previous_term\"]:";

    [TestCase("durable-vote", "self.file.truncate(whole)", "self.file.truncate(whole); self.vote = None", "both lead term")]
    [TestCase("own-vote", "self.disk.term + 1, \"vote\": self.name})", "self.disk.term + 1, \"vote\": None})", "both lead term")]
    [TestCase("previous-entry", Refusal, "if previous >= len(log):", "Finding: key k")]
    public async Task A_bug_breaks_its_rule(string rule, string right, string wrong, string finding)
    {
        const string asked = "self.trace.asked(\"Receive\", kind, self.name, ask)";
        var system = TinyRaft((right, wrong), (asked, "print(f\"got <{kind}> of {ask['name']}\", flush=True)"));
        using var run = Rules("--system", system, "--rule", rule, "--stop-at-violation");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(Fact(run, rule, "state"), Is.EqualTo("Broken"));
        Assert.That(File.ReadAllText(Path.Combine(run.RunDirectory, "junit.xml")), Does.Contain(finding));
        Assert.That(output, Does.Contain($"{rule} is violated: ").And.Contain("  1. ").And.Contain($"--rule {rule}"));
        var trial = Path.Combine(run.RunDirectory, Fact(run, rule, "directory"));
        var report = File.ReadAllText(Path.Combine(trial, "report.html"));
        Assert.That(report, Does.Contain("<section id=\"story\">").And.Contain("leads term").And.Contain("got &lt;vote&gt; of n"));
        Assert.That(report, Does.Not.Contain("id=\"charts\"").And.Not.Contain("nothing was tested"));
        var arrows = File.ReadLines(Path.Combine(trial, "moves.jsonl")).Select(line => JsonNode.Parse(line)!)
            .Where(move => $"{move["kind"]}" == "release" && move["log"] is not null).ToList();
        Assert.That(arrows, Is.Not.Empty);
        foreach (var (arrow, line) in arrows.SelectMany(move => move["log"]!.AsArray(), (move, line) => (move, $"{line}")))
            Assert.That(line, Does.StartWith($"{arrow["to"]}: ").And.Not.Match($"got <.*> of (?!{arrow["node"]})"));
        Assert.That(File.ReadAllText(Path.Combine(trial, "nodes", "n1", "node.log")), Does.Not.Contain("raft-torture move"));
    }

    [TestCase("whole", Description = "at a restart")]
    [TestCase("True", Description = "at its first start")]
    public async Task A_node_that_exits_because_io_uring_is_refused_is_not_tested(string when)
    {
        const string ring = "(c := __import__('ctypes')).CDLL(None).syscall(425, 4, c.create_string_buffer(120))";
        var system = TinyRaft(("self.file.truncate(whole)", $"self.file.truncate(whole); {when} and {ring} < 0 and os._exit(1)"));
        using var run = Rules("--system", system, "--rule", "durable-term");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That((exitCode, output.Contains("io_uring")), Is.EqualTo((2, true)), output + error);
    }

    [Test]
    public async Task A_vote_in_a_closed_file_outside_the_data_directory_is_not_tested()
    {
        Need.LoopDisks();
        var file = $"f'{Folder}/{{os.getcwd().replace(os.sep, str())}}.vote'";
        var system = TinyRaft(
            ("self.file.truncate(whole)", $"self.file.truncate(whole); whole and open({file}).read()"),
            ("def write(self, record):", $"def write(self, record):\n        open({file}, 'w').write(str(self.vote))"));
        using var run = Rules("--system", system, "--rule", "durable-vote");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That((exitCode, output.Contains(".vote")), Is.EqualTo((2, true)), output + error);
    }

    [Test, Slow]
    public async Task The_rules_about_rivals_lack_a_prerequisite_if_each_node_has_terms_of_its_own()
    {
        var system = TinyRaft(("self.disk.term + 1,", "(self.disk.term // 10 + 1) * 10 + int(self.name[1:]),"));
        using var run = Rules("--system", system, "--rule", "one-vote,durable-vote,own-vote,old-vote");

        var (_, output, error) = await run.EndAsync();

        foreach (var rule in (string[])["one-vote", "durable-vote", "own-vote"])
            Assert.That(Fact(run, rule, "state"), Is.EqualTo("Untestable"), output + error);
        Assert.That(Fact(run, "old-vote", "state"), Is.EqualTo("Held"));
    }

    [TestCase("self.disk.term + 5,"), TestCase("self.disk.term + random.randint(1, 2),"), Slow]
    public async Task A_second_vote_is_found_although_nodes_skip_terms(string nextTerm)
    {
        var system = TinyRaft(("self.disk.term + 1,", nextTerm), ("self.disk.vote in (None, ask[\"name\"])", "True"));
        using var run = Rules("--system", system, "--rule", "one-vote", "--stop-at-violation");

        var (_, output, error) = await run.EndAsync();

        Assert.That(Fact(run, "one-vote", "state"), Is.EqualTo("Broken"), output + error);
    }

    /// <remarks>CI has etcd 3.4.23 of Debian 12. The bug was fixed in 2026.</remarks>
    [Test, Slow]
    public async Task A_read_that_a_follower_of_etcd_retries_confirms_a_deposed_leader()
    {
        Need.Program("etcd");
        using var run = Rules("--system", "etcd", "--rule", "deposed-read", "--trial", "1200");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That((exitCode, run.Part("linearizable")), Is.EqualTo((1, "invalid")), output + error);
    }

    [Test]
    public async Task Target_check_reports_a_failure_that_a_node_only_logs([Values] bool logsFailure)
    {
        var line = logsFailure ? "panic: the log writer has crashed" : "the log writer has started";
        using var run = TortureRun.StartCheck(TinyRaft(("whole = 0", $"print('{line}', flush=True); whole = 0")));

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That((exitCode, output.Contains(line, StringComparison.Ordinal)), Is.EqualTo((logsFailure ? 1 : 0, logsFailure)), error);
    }

    [Test]
    public async Task A_finding_quotes_the_vote_unless_capture_is_off_and_no_file_has_the_credentials([Values] bool captures)
    {
        var system = TinyRaft(
            ("self.file.truncate(whole)", "self.file.truncate(whole); self.vote = None"),
            ("path, json.dumps(body))", "path, json.dumps(body), {'Authorization': 'hunter2'})"));
        File.AppendAllText(system, captures ? "" : "capture-messages: false\n");
        using var run = Rules("--system", system, "--rule", "durable-vote", "--stop-at-violation");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        var trial = Path.Combine(run.RunDirectory, Fact(run, "durable-vote", "directory"));
        string[] views = [$"{run.Results()}", File.ReadAllText($"{trial}/report.html"), File.ReadAllText($"{trial}/moves.jsonl")];
        Assert.That(views.Select(view => view.Contains("/raft/vote reply", StringComparison.Ordinal)), Is.All.EqualTo(captures));
        Assert.That(Directory.GetFiles(trial).Select(File.ReadAllText), Has.None.Contains("hunter2"));
    }

    [Test]
    public async Task A_node_that_fails_to_restart_is_reported_as_a_failed_restart_and_not_as_a_broken_rule()
    {
        var system = TinyRaft(("        whole = 0\n", "        whole = 0\n        assert not os.path.exists(self.path)\n"));
        using var run = Rules("--system", system, "--rule", "durable-vote", "--stop-at-violation");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That((Fact(run, "restart", "state"), Fact(run, "durable-vote", "state")), Is.EqualTo(("Broken", "NotTested")));
    }

    [Test]
    public async Task A_node_that_only_votes_is_not_blamed_for_never_leading()
    {
        const string waits = "time.monotonic() < self.deadline";
        var system = TinyRaft((waits, $"{waits} or self.name == \"n3\""));
        using var run = Rules("--system", system, "--rule", "up-to-date", "--liveness-limit", "1", "--trial", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
    }

    [Test]
    public async Task Followers_that_no_longer_start_elections_are_found_by_the_final_checks()
    {
        const string waits = "time.monotonic() < self.deadline";
        var system = TinyRaft((waits, $"{waits} or \"'k\" in repr([(command or {{}}).get('key') for _, command in self.disk.log])"));
        using var run = Rules("--system", system, "--rule", "previous-entry", "--liveness-limit", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(output, Does.Contain("is not elected.").And.Contain("no write succeeded"));
    }

    [Test]
    public async Task Nodes_that_delay_their_reaction_to_a_message_are_given_enough_time()
    {
        const string answer = "self.answer(200, json.dumps(self.node.on(";
        var system = TinyRaft((answer, $"time.sleep(0.01); {answer}"), ("self.reads == \"local\"", "self.role == \"leader\""));
        using var run = Rules("--system", system, "--rule", "deposed-read");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(Fact(run, "deposed-read", "state"), Is.EqualTo("Broken"));
        Assert.That(output, Does.Contain("ms to act on a message").And.Contain("Response: absent"));
    }

    [Test]
    public async Task Nodes_that_never_reconnect_fail_the_test_without_being_blamed_on_its_rule()
    {
        const string connectOnce = """
            LINKS = {}


            def connect_once(address):
                caller = Caller(address)
                caller.connection.timeout = None
                while call(caller, "/raft/vote", {"term": -1, "name": "", "last": [0, 0]}) is None:
                    time.sleep(0.05)
                caller.connection.auto_open = False
                LINKS[caller.connection.host] = (threading.Lock(), caller)


            def call_by_link(self, path, body):
                if self.connection.host not in LINKS:
                    return None
                lock, caller = LINKS[self.connection.host]
                with lock:
                    return call(caller, path, body) or LINKS.clear()


            call, Caller.call = Caller.call, call_by_link


            def main():
            """;
        const string start = "[threading.Thread(target=connect_once, args=(peer,), daemon=True).start() for peer in peers.values()]";
        var system = TinyRaft(("def main():", connectOnce), ("    Server((host,", $"    {start}\n    Server((host,"));
        using var run = Rules("--system", system, "--rule", "up-to-date", "--liveness-limit", "1", "--stop-at-violation");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(Fact(run, "up-to-date", "state"), Is.EqualTo("FailedEarlier"));
        Assert.That($"{run.Results()}", Does.Contain("no node reconnected"));
    }

    [Test, Smoke]
    public async Task The_reference_node_passes_a_voting_rule_and_a_durability_rule()
    {
        Need.LoopDisks();
        using var run = Rules("--rule", "durable-vote,durable-entry", "--time-limit", "240");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That((Fact(run, "durable-vote", "state"), Fact(run, "durable-entry", "state")), Is.EqualTo(("Held", "Held")));
    }

    [Test]
    public async Task A_correct_system_passes_without_root_and_rules_that_need_root_are_not_tested()
    {
        string[] flags = ["--system", TinyRaft(), "--rule", "durable-vote,late-request,durable-entry", "--time-limit", "240"];
        using var run = TortureRun.StartRules(Privileges.Under(Privileges.OfUser), flags);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(2), output + error);
        Assert.That(Fact(run, "late-request", "state"), Is.EqualTo("Held"));
        var cases = XDocument.Load(Path.Combine(run.RunDirectory, "junit.xml")).Descendants("testcase").ToList();
        Assert.That(cases.Select(each => each.Attribute("name")!.Value), Is.EqualTo(["durable-vote", "late-request", "durable-entry"]));
        var whySkipped = cases.Select(each => each.Element("skipped")?.Attribute("message")!.Value ?? "");
        Assert.That(whySkipped.Select(why => why.Contains("root")), Is.EqualTo([true, false, true]));
        Assert.That(File.ReadAllText(Path.Combine(run.RunDirectory, "results.sarif")), Does.Not.Contain("durable-entry"));
        Assert.That(TortureRun.ProcessesWith(Folder), Is.Empty);
    }

    [Test]
    public async Task Nodes_may_talk_by_datagrams_and_listen_on_every_address()
    {
        const string serve = """
            def answer_datagrams(server=socket.socket(type=socket.SOCK_DGRAM)):
                server.bind(("0.0.0.0", 9000))
                while True:
                    data, sender = server.recvfrom(65536)
                    server.sendto(json.dumps(Handler.node.on(*json.loads(data))).encode(), sender)


            def call_by_datagram(self, path, body):
                with socket.socket(type=socket.SOCK_DGRAM) as peer:
                    peer.settimeout(0.5)
                    peer.sendto(json.dumps([path.removeprefix("/raft/"), body]).encode(), (self.connection.host, 9000))
                    try:
                        return json.loads(peer.recv(65536))
                    except OSError:
                        return None


            def main():
                Caller.call = call_by_datagram
            """;
        var system = TinyRaft(
            ("import random\n", "import random\nimport socket\n"),
            ("def main():", serve),
            ("    Server((host,", "    threading.Thread(target=answer_datagrams, daemon=True).start()\n    Server((\"0.0.0.0\","),
            ("self.disk.vote in (None, ask[\"name\"]) and ", ""));
        using var run = Rules("--system", system, "--rule", "one-vote");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(output, Does.Contain("both lead term"));
    }

    [Test]
    public async Task Nodes_may_know_each_other_by_name()
    {
        var system = TinyRaft();
        var byAddress = File.ReadAllText(system);
        Assert.That(byAddress, Does.Contain("{node}={ip}:"));
        File.WriteAllText(system, byAddress.Replace("{ip}:", "{node}:", StringComparison.Ordinal));
        using var run = Rules("--system", system, "--rule", "old-leader");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
    }

    [Test, Slow]
    public async Task A_node_that_forwards_writes_is_given_time_to_learn_that_it_is_the_leader()
    {
        Need.Program("dqlite-demo");
        var system = Path.Combine(Folder, "forwarding.yaml");
        File.WriteAllText(system, """
            command: [dqlite-demo, --api, "{ip}:{port.client}", --db, "{ip}:{port.peer}", --dir, "{data}", --verbose]
            join: [--join, "{first.ip}:{port.peer}"]
            start: in-order
            directory: "{data}"
            ports: {client: 8001, peer: 9001}
            ready: {port: peer}
            environment: {LIBRAFT_TRACE: "1"}
            leader: {log-line: 'old_state:\d new_state:3', until: 'old_state:3 new_state'}
            voters: 3
            read:
              request: GET /{key}
              answers: [{matches: "^Error: .*no rows", then: absent}, {matches: "^Error", then: fail}, {status: 200, then: ok, value: body}]
            write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, matches: "^done", then: ok}]}
            """);
        using var run = Rules("--system", system, "--rule", "up-to-date");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
    }

    [Test]
    public async Task A_rule_names_the_field_that_the_target_file_lacks()
    {
        var system = TinyRaft();
        File.WriteAllLines(system, File.ReadAllLines(system).Where(line => !line.StartsWith("leader:", StringComparison.Ordinal)));
        using var run = Rules("--system", system, "--rule", "one-vote");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(2), output + error);
        Assert.That(output, Does.Contain("Add 'leader' in the target file"));
    }

    /// <remarks>
    /// Each test steps through 200 s of the nodes' time, so this has a longer time limit than the others, and few elections.
    /// </remarks>
    [Test, Slow]
    public async Task A_cluster_that_never_elects_a_leader_is_unknown_after_three_tests()
    {
        var system = TinyRaft(("self.majority(len(votes))", "False"), ("ELECTION = (0.3, 0.6)", "ELECTION = (6, 12)"));
        using var run = TortureRun.StartRules([], "--system", system, "--liveness-limit", "1", "--jobs", "1", "--time-limit", "600");

        var (exitCode, output, error) = await run.EndAsync(TimeSpan.FromMinutes(10));

        Assert.That(exitCode, Is.EqualTo(2), output + error);
        Assert.That(output, Does.Contain("no write succeeded").And.Contain("22 not tested"));
        Assert.That(File.ReadAllLines(Path.Combine(run.RunDirectory, "raft-torture.log")), Has.Length.EqualTo(3));
    }

    [TestCase("reference", 0, "installed a snapshot")]
    [TestCase("tiny-raft", 2, "150 writes caused no visible snapshot")]
    public async Task A_snapshot_rule_passes_only_if_a_snapshot_was_observed(string system, int code, string evidence)
    {
        using var run = Rules("--system", system, "--rule", "snapshot-conflict", "--trial", "0", "--snapshot-threshold", "50");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(code), output + error);
        Assert.That($"{run.Results()}", Does.Contain(evidence));
        Assert.That(output, Does.Contain("test 0 of snapshot-conflict").And.Not.Contain("Everything looks good"));
    }

    private static TortureRun Rules(params string[] flags) => TortureRun.StartRules([], [.. flags, "--jobs", "1", "--time-limit", "240"]);
}
