using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>The operation tests on copies of tiny-raft, each with and without a bug that it must find.</summary>
[Parallelizable, Slow]
public class OperationTests : SweepFixture
{
    private const string Serve = "Server((host, int(port)), Handler)", Load = "self.file.truncate(whole)";
    private const string Erase = "Handler.node.changed.acquire(), os.remove('raft.jsonl'), os._exit(0)";
    private const string Append = "def on_append(self, ask):", Reject = "following = max(1, following - 50)";
    private const string TrustsMatch = "following = self.match[peer] + 1; self.changed.wait(0.05)";

    [TestCase("print('ERROR closed', flush=True), os._exit(3)", "log-patterns: {fail: [ERROR]}", "")]
    [TestCase($"time.sleep(1.5), {Erase}", "", "linearizable")]
    [TestCase(Erase, "operations: {stop-signal: SIGUSR1}", "")]
    [TestCase("print('panic: closed', flush=True), os._exit(2)", "", "logs")]
    [TestCase("os.abort()", "", "processes")]
    [TestCase("None", "operations: {stop-timeout-seconds: 1}", "warning slow-shutdown")]
    public Task A_shutdown_may_log_errors_but_must_not_lose_data_crash_or_hang(string handler, string field, string expected) =>
        AssertAsync(With(TinyRaft(AtSigterm(handler)), field), "graceful-restart", expected);

    [TestCase("503, 'no leader'", "linearizable", Category = "Smoke")]
    [TestCase("504, 'shutting down'", "")]
    public Task A_node_that_shuts_down_must_not_refuse_a_write_that_is_in_its_log(string response, string expected)
    {
        const string waits = "if not self.changed.wait_for(lambda: index in self.results or self.disk.term != term, PATIENCE)";
        const string wake = "Handler.node.changed.acquire(), Handler.node.changed.notify_all(), Handler.node.changed.release()";
        var system = TinyRaft(
            AtSigterm($"setattr(Node, 'is_stopping', True), {wake}, time.sleep(0.5), os._exit(0)"),
            ("class Node:\n", "class Node:\n    is_stopping = False\n"),
            ("if self.role != \"leader\":\n                return (307", "if self.is_stopping: return 504, 'shutting down', None\n"
                + "            if self.role != \"leader\":\n                return (307"),
            (waits, "self.changed.wait_for(lambda: index in self.results or self.is_stopping, 0.5)\n"
                + $"            if self.is_stopping and index not in self.results: return {response}, None\n            {waits}"));
        return AssertAsync(system, "graceful-restart", expected, rate: 5);
    }

    [TestCase("os.rename", "")]
    [TestCase("shutil.copy", "linearizable")]
    public Task What_a_shutdown_has_saved_must_not_replace_later_writes_after_a_crash(string restore, string expected) => AssertAsync(
        TinyRaft(
            AtSigterm("Handler.node.changed.acquire(), shutil.copy('raft.jsonl', 'saved'), os._exit(0)"),
            AtStart($"os.path.exists('saved') and {restore}('saved', 'raft.jsonl')")),
        "graceful-restart",
        expected);

    [TestCase("os.rename", "")]
    [TestCase("shutil.copy", "linearizable")]
    public Task A_migration_must_not_run_again_when_the_upgraded_cluster_restarts(string migrate, string expected)
    {
        var system = TinyRaft(
            ("\"raft.jsonl\")", "f\"raft-{os.environ['VERSION']}\")"),
            AtStart($"os.environ['VERSION'] == '2' and os.path.exists('raft-1') and {migrate}('raft-1', 'raft-2')"));
        return AssertAsync($"{With(system, "environment: {VERSION: '{version:1}'}")}@1,2", "upgrade", expected);
    }

    [TestCase("", "symptom own-cluster")]
    [TestCase("after-start: {first: ['true']}", "")]
    public Task The_first_node_must_not_found_a_second_cluster_and_is_not_wiped_if_a_command_creates_it(string field, string expected)
    {
        // From its second start on, n1 has no peers if its disk is empty.
        var founds = "arguments.name == 'n1' and not os.path.exists('raft.jsonl') and os.path.exists('FOLDER/started') and peers.clear(); "
            + "arguments.name == 'n1' and open('FOLDER/started', 'w')";
        return AssertAsync(With(TinyRaft(AtStart(founds.Replace("FOLDER", Folder))), field), "empty-disk", expected);
    }

    [Test]
    public Task A_server_finishes_its_shutdown_after_the_signal_has_ended_its_start_script([Values] bool mainThreadExitsFirst)
    {
        var system = TinyRaft(AtSigterm(mainThreadExitsFirst
            ? $"threading.Timer(1.5, lambda: ({Erase})).start(), __import__('ctypes').CDLL(None).pthread_exit(0)"
            : $"time.sleep(1.5), {Erase}"));
        Edit(system, "command: [", "command: [sh, -c, '\"$@\" > /dev/null 2>&1; exit', sh, ");
        return AssertAsync(system, "graceful-restart", "linearizable");
    }

    [Test]
    public Task A_crash_in_the_shutdown_is_a_finding_behind_a_start_script_too()
    {
        var system = TinyRaft(AtSigterm("time.sleep(0.2), __import__('ctypes').string_at(0)"));
        Edit(system, "command: [", "command: [sh, -c, 'ulimit -c 0; \"$@\"; exit', sh, ");
        return AssertAsync(system, "graceful-restart", "processes");
    }

    [Test]
    public async Task A_node_gets_a_stop_signal_that_the_harness_ignores()
    {
        var system = With(TinyRaft(), "operations: {stop-signal: SIGINT}\nfail-on: [slow-shutdown]");
        using var run = TortureRun.StartUnder(
            ["env", "--ignore-signal=INT"], "--system", system, "--step", "shutdown n1", "--node-count", "3", "--rate", "30");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Valid), output + error);
    }

    [TestCase("os._exit(1)", "processes")]
    [TestCase("time.sleep(999)", "symptom no-restart-hangs")]
    public Task A_node_must_start_again_after_its_shutdown(string failure, string expected)
    {
        var system = TinyRaft(AtSigterm("os.mkdir('stopped'), os._exit(0)"), (Load, $"{Load}; os.path.exists('stopped') and {failure}"));
        return AssertAsync(With(system, "ready: {within: 8}"), "graceful-restart", expected);
    }

    [TestCase("upgrade", "1,2", "False", "")]
    [TestCase("downgrade", "1,2", "False", "")]
    [TestCase("upgrade", "1,1", "False", "unknown")]
    [TestCase("upgrade", "1,2", "ask['version'] > os.environ['VERSION']", "symptom no-catch-up")]
    [TestCase("upgrade", "1,2", "ask['version'] < os.environ['VERSION']", "symptom no-catch-up")]
    public Task An_upgrade_or_downgrade_test_passes_only_if_nodes_of_each_version_catch_up_from_the_other(
        string operation, string versions, string drops, string expected)
    {
        // Only a node that was down drops a large batch. On a slow machine, other followers get large batches too.
        var dropsBatch = $"self.disk.restarted and len(ask['entries']) > 20 and {drops}";
        var system = TinyRaft(
            (Load, $"{Load}; self.restarted = whole > 0"),
            ("\"commit\": self.commit}\n", "\"commit\": self.commit, \"version\": os.environ['VERSION']}\n"),
            (Append, $"{Append}\n        if {dropsBatch}: ask['entries'] = []; self.changed.wait(0.05)"));
        return AssertAsync($"{With(system, "environment: {VERSION: '{version:1}'}")}@{versions}", operation, expected);
    }

    [TestCase(Reject, "", "")]
    [TestCase($"self.match[peer] > 20 and os.abort(); {Reject}", "", "processes")]
    [TestCase(TrustsMatch, "", "warning empty-disk")]
    [TestCase(TrustsMatch, "fail-on: [empty-disk]", "symptom no-catch-up")]
    public Task A_leader_must_survive_a_wiped_follower_and_bring_it_up_to_date(string onReject, string field, string expected) =>
        AssertAsync(With(TinyRaft((Reject, onReject)), field), "empty-disk", expected);

    [Test]
    public Task A_wiped_follower_must_catch_up_without_new_writes()
    {
        const string heartbeat = "if not ask['entries'] and previous >= len(log): return {'term': self.disk.term, 'match': previous}";
        var system = TinyRaft(("if previous >= len(log) or", $"{heartbeat}\n        if previous >= len(log) or"));
        return AssertAsync(system, "empty-disk", "warning empty-disk");
    }

    [TestCase(Reject, "")]
    [TestCase("following = max(1, len(self.disk.log) // 4, following - 5); self.changed.wait(0.02)", "warning empty-disk")]
    public Task Without_an_applied_index_a_commit_shows_that_a_node_has_caught_up(string onReject, string expected) =>
        AssertAsync(Edit(TinyRaft((Reject, onReject)), ", applied: /applied", ""), "empty-disk", expected);

    [Test]
    public Task A_wiped_follower_may_crash() => AssertAsync(
        TinyRaft((Append, $"{Append}\n        len(self.disk.log) == 1 and ask['commit'] > 20 and os.abort()")), "empty-disk", "");

    [Test]
    public Task A_wiped_follower_must_not_serve_reads_from_its_empty_state()
    {
        const string local = "if command[\"do\"] == \"read\" and self.reads == \"local\":";
        var system = TinyRaft(
            (Append, $"{Append}\n        self.is_empty = getattr(self, 'is_empty', len(self.disk.log) == 1 and ask['commit'] > 20)"),
            (local, $"if getattr(self, 'is_empty', False) and command['do'] == 'read': return 404, '', None\n            {local}"));
        return AssertAsync(system, "empty-disk", "linearizable");
    }

    [Test]
    public Task The_empty_disk_test_is_unknown_if_the_node_keeps_its_data_outside_the_wiped_directory() =>
        AssertAsync(Edit(TinyRaft(), "--data, \"{data}\"", "--data, \"{data}-elsewhere\""), "empty-disk", "unknown");

    [TestCase("", "")]
    [TestCase("socket.getaddrinfo = functools.cache(socket.getaddrinfo); ", "warning new-address")]
    [TestCase("list(map(socket.gethostbyname, peers)); ", "processes")]
    public Task Nodes_must_resolve_a_name_again_and_start_while_it_does_not_resolve(string atStart, string expected) =>
        AssertAsync(ByName(TinyRaft(("Handler.node = ", $"import functools, socket; {atStart}Handler.node = "))), "new-address", expected);

    [TestCase("", "")]
    [TestCase("os.fsync = os.fdatasync = id; ", "linearizable")]
    public Task A_single_node_must_fsync(string atStart, string expected)
    {
        Need.LoopDisks();
        return AssertAsync(TinyRaft(("Handler.node = ", $"{atStart}Handler.node = ")), "single-node", expected);
    }

    [Test]
    public Task A_single_node_is_not_tested_if_the_power_cut_misses_its_data()
    {
        Need.LoopDisks();
        var system = TinyRaft(AtStart("os.fsync = id"));
        return AssertAsync(Edit(system, "--data, \"{data}\"", "--data, \"{shared}/{node}\""), "single-node", "unknown");
    }

    [Test]
    public Task A_node_that_commits_nothing_alone_is_not_blamed() =>
        AssertAsync(TinyRaft(("def count(self):", "def count(self):\n        return")), "single-node", "unknown");

    [TestCase("graceful-restart", "shutdown")]
    [TestCase("new-address", "change-address")]
    public async Task An_interrupted_operation_leaves_nothing_behind(string operation, string fault)
    {
        var hosts = File.ReadAllText("/etc/hosts");
        using var run = Start(With(ByName(TinyRaft(AtSigterm("None"))), "operations: {stop-timeout-seconds: 3600}"), operation);
        var history = Path.Combine(run.RunDirectory, "history.jsonl");
        await run.UntilAsync(() => File.Exists(history) && File.ReadAllText(history).Contains($"\"{fault}\""), fault);

        Signals.Send(run.Process.Id, Signals.Terminate);
        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(TortureRun.ProcessesWith(Folder), Is.Empty);
        Assert.That(File.ReadAllText("/etc/hosts"), Is.EqualTo(hosts));
    }

    [Test, UsesAllCores]
    public async Task A_validation_names_the_operation_and_a_retest_replays_only_its_script()
    {
        var system = TinyRaft(AtSigterm(Erase));
        using var validation = TortureRun.StartValidate(system, "--stop-at-violation");
        var found = await validation.EndAsync();
        using var retest = validation.StartRetestHere(system, "graceful-restart-wrong-data", "--save");
        var again = await retest.EndAsync();

        Assert.That((found.ExitCode, again.ExitCode), Is.EqualTo((ExitCode.Invalid, ExitCode.Invalid)), found.Output + again.Error);
        var reproducer = File.ReadAllText(Path.Combine(Folder, "copy.reproducers", "graceful-restart-wrong-data.yaml"));
        Assert.That(reproducer, Does.Contain("operation: graceful-restart"));
    }

    private static (string, string) AtSigterm(string code) =>
        (Serve, $"import signal; signal.signal(signal.SIGTERM, lambda *_: ({code})); {Serve}");

    private static (string, string) AtStart(string code) => ("Handler.node = ", $"import shutil; {code}; Handler.node = ");

    private static string ByName(string system) => Edit(system, "{node}={ip}", "{node}={node}");

    private static string With(string system, string field) => Edit(system, "\nports:", $"\n{field}\nports:");

    private static string Edit(string file, string old, string text)
    {
        Assert.That(File.ReadAllText(file), Does.Contain(old));
        File.WriteAllText(file, File.ReadAllText(file).Replace(old, text, StringComparison.Ordinal));
        return file;
    }

    private static TortureRun Start(string system, string operation, int rate = 30) => TortureRun.Start(
        "--system", system, "--operation", operation, "--rate", $"{rate}", "--liveness-limit", "8", "--snapshot-threshold", "20",
        "--no-report");

    /// <param name="expected">A failed checker, a symptom, a warning or "unknown"; empty for a pass without a warning.</param>
    private static async Task AssertAsync(string system, string operation, string expected, int rate = 30)
    {
        using var run = Start(system, operation, rate);
        var (_, output, error) = await run.EndAsync();

        var verdict = run.Results().GetProperty("verdict");
        var parts = verdict.GetProperty("parts").EnumerateArray().ToList();
        var failed = parts.Where(part => $"{part.GetProperty("validity")}" == "invalid").Select(part => $"{part.GetProperty("checker")}");
        var facts = parts.SelectMany(part => part.GetProperty("facts").EnumerateArray())
            .Where(fact => $"{fact.GetProperty("key")}" is "warning" or "symptom")
            .Select(fact => $"{fact.GetProperty("key")} {fact.GetProperty("value")}");
        var validity = expected.Split(' ')[0] switch { "" or "warning" => "valid", "unknown" => "unknown", _ => "invalid" };
        Assert.That($"{verdict.GetProperty("validity")}", Is.EqualTo(validity), output + error);
        Assert.That(failed.Concat(facts).ToList(), expected is "" or "unknown" ? Is.Empty : Does.Contain(expected), output);
    }
}
