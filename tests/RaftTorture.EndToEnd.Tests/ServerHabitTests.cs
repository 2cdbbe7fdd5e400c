using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>
/// Tests quirks of real servers and clients. A correct system is not blamed, an untested one is not valid, and each message is accurate.
/// </summary>
[Platform("Linux", Reason = "each node needs an address of its own on loopback"), FullTier]
[Parallelizable(ParallelScope.All)]
public sealed class ServerHabitTests
{
    [Test]
    public async Task A_pause_that_misses_a_detached_server_is_not_confirmed()
    {
        using var store = new ScriptedStore();
        using var run = Start(store.Describe("detaches", ScriptedStore.Http), "pause", "--time-limit", "6", "--nemesis-interval", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(output, Does.Contain("Unknown: pause (n1) was not confirmed: n1 kept running"));
        Assert.That(run.Lines("faults.jsonl").Select(receipt => receipt.GetProperty("confirmed").GetBoolean()), Has.Some.False);
    }

    [Test]
    public async Task A_run_fails_if_a_client_program_is_served_while_all_nodes_are_paused()
    {
        using var store = new ScriptedStore();
        using var run = Start(store.Describe("detaches", ScriptedStore.Client(0)), "pause");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.InternalError), output + error);
        Assert.That(error, Does.Contain("a client was served while all nodes were paused"));
    }

    [Test]
    public async Task A_client_program_may_take_longer_to_start_than_an_operation_may_take()
    {
        using var store = new ScriptedStore();
        using var run = Start(store.Describe("none", ScriptedStore.Client(4), "ready: {within: 60}"), "none");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
    }

    [Test]
    public async Task The_error_for_a_client_program_that_never_answers_blames_the_program_and_not_the_server()
    {
        using var store = new ScriptedStore();
        using var run = Start(store.Describe("none", ScriptedStore.Client(600), "ready: {within: 6}"), "none");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.InternalError), output + error);
        Assert.That(error, Does.Contain("the client program `python3 ").And.Contain("gave no answer").And.Not.Contain("its log"));
    }

    [Test]
    public async Task A_leader_that_writes_no_entry_of_its_own_is_tested()
    {
        using var store = new ScriptedStore();
        using var run = Start(store.Describe("no-noop", ScriptedStore.Http, ScriptedStore.Leader), "none");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
    }

    [Test]
    public async Task Nodes_that_have_exited_are_named_when_no_leader_is_elected()
    {
        using var store = new ScriptedStore();
        using var run = Start(store.Describe("followers-exit", ScriptedStore.Http, ScriptedStore.Leader), "none", "--node-count", "3");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.InternalError), output + error);
        Assert.That(
            error, Does.Contain("2 of 3 nodes exited unexpectedly (n2, n3)").And.Contain("no route to n1").And.Not.Contain("are up"));
    }

    [TestCase("local", "kill")]
    [TestCase("netns", "power")]
    public async Task A_node_that_exits_at_every_start_is_a_finding_with_its_last_lines(string world, string nemesis)
    {
        if (nemesis == "power")
            Need.LoopDisks();
        using var store = new ScriptedStore();
        using var run = Start(
            store.Describe("cannot-recover", ScriptedStore.Http), nemesis, "--world", world, "--liveness-limit", "1",
            "--initial-quiet-period", "3");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output + error);
        Assert.That(run.Part("processes"), Is.EqualTo("invalid"));
        Assert.That(
            run.Results().GetProperty("verdict").GetProperty("summary").GetString(),
            Does.StartWith("n1 failed to restart from its own data").And.Contain("unexpected end of the log"));
    }

    [Test]
    public async Task A_node_that_exits_during_a_restart_fault_is_a_finding()
    {
        Need.Namespaces();
        using var store = new ScriptedStore();
        using var run = Start(store.Describe("cannot-recover", ScriptedStore.Http), "restart", "--world", "netns", "--liveness-limit", "1");

        var (_, output, error) = await run.EndAsync();

        Assert.That(run.Part("processes"), Is.EqualTo("invalid"), output + error);
    }

    [TestCase("break-disk n1 trouble=failing", "cannot-recover")]
    [TestCase("starve-cpu n1 percent=50 from-start=true", "cannot-recover")]
    [TestCase("rolling-restart n1", "gives-up")]
    [TestCase("restart-storm n1 times=1 gap-ms=50", "gives-up")]
    public async Task A_node_that_exits_after_any_fault_that_leaves_its_data_intact_is_a_finding(string step, string habit)
    {
        Need.LoopDisks();
        using var store = new ScriptedStore();
        var file = store.Describe(habit, ScriptedStore.Http);
        using var run = TortureRun.Start(
            "--system", file, "--world", "netns", "--node-count", "1", "--workload", "register", "--rate", "50", "--step", step,
            "--liveness-limit", "1", "--initial-quiet-period", "3", "--seed", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output + error);
        Assert.That(run.Part("processes"), Is.EqualTo("invalid"));
        Assert.That(output, Does.Contain("unexpected end of the log"));
    }

    [Test]
    public async Task A_node_may_crash_on_damaged_files_and_need_not_accept_requests()
    {
        Need.Namespaces();
        using var store = new ScriptedStore();
        var file = store.Describe("shares", ScriptedStore.Http, "data-files: ['{data}/name']", "directory: '{data}'");
        using var run = Start(file, "corruption", "--world", "netns", "--node-count", "3");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        var receipts = run.Lines("faults.jsonl").ToList();
        var damaged = receipts.Select(receipt => receipt.GetProperty("description").GetString()).Distinct().Single();
        Assert.That(receipts[0].GetProperty("evidence").GetString(), Does.Match("at offset [01] of name, .*panic: wrong checksum"));
        Assert.That(run.Results().GetRawText(), Does.Contain($"not required of {damaged}, whose files were damaged"));
    }

    [Test]
    public async Task Corruption_of_a_target_without_data_files_is_refused_with_what_to_add()
    {
        Need.Namespaces();
        using var store = new ScriptedStore();
        using var run = Start(store.Describe("none", ScriptedStore.Http), "corruption", "--world", "netns", "--node-count", "3");

        var (_, _, error) = await run.EndAsync();

        Assert.That(error, Does.Contain("store names no files that may be damaged: add data-files: "));
    }

    [Test]
    public async Task Target_check_reports_a_crash_as_a_crash([Values("crashes", "crashes-with-child")] string habit)
    {
        using var store = new ScriptedStore();

        var check = await Invocation.OfAsync("target", "check", store.Describe(habit, ScriptedStore.Http), "--world", "local");

        Assert.That(check.ExitCode, Is.EqualTo(ExitCode.Invalid), check.Output + check.Error);
        Assert.That(check.Output, Does.Contain("WRONG  n1 crashed").And.Contain("index out of range").And.Not.Contain("refused"));
        Directory.GetParent(check.Output[check.Output.LastIndexOf(Path.GetTempPath())..].TrimEnd('.', '\n'))!.Delete(recursive: true);
    }

    /// <param name="flags">They replace the defaults of the same name.</param>
    private static TortureRun Start(string file, string nemesis, params string[] flags)
    {
        string[][] defaults =
        [
            ["--world", "local"], ["--node-count", "1"], ["--time-limit", "2"], ["--nemesis-interval", "0.3"],
            ["--initial-quiet-period", "1"],
        ];
        return TortureRun.Start(
        [
            "--system", file, "--nemesis", nemesis, "--workload", "register", "--rate", "50", "--seed", "1", "--db-node-targets", "one",
            .. defaults.Where(flag => !flags.Contains(flag[0])).SelectMany(flag => flag), .. flags,
        ]);
    }
}
