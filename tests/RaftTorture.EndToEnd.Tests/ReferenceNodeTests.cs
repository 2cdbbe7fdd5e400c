using System.Text.Json;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>End-to-end tests of the reference node, which must pass.</summary>
[Platform("Linux", Reason = "pauses nodes and looks for processes in /proc"), FullTier]
[Parallelizable]
public class ReferenceNodeTests
{
    [OneTimeSetUp]
    public void TakeTimeOnlyInCi() => BeyondSdk.SkipUnlessOn("a few minutes");

    [TestCase("register")]
    [SlowCase("append")]
    [SlowCase("set")]
    public async Task The_reference_node_is_valid_under_faults(string workload)
    {
        using var run = TortureRun.Start(
            "--workload", workload, "--nemesis", "partition,kill,pause,packet", "--nemesis-interval", "1.5",
            "--nemesis-stable-period", "12", "--time-limit", "12", "--seed", "7");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(run.Lines("history.jsonl").Count(IsOk), Is.Positive);
        Assert.That(run.Lines("faults.jsonl"), Is.Not.Empty.And.All.Matches<JsonElement>(line => line.GetProperty("confirmed").GetBoolean()));
        Assert.That(File.Exists(Path.Combine(run.RunDirectory, "report.html")));
        Assert.That(run.NodeProcesses(), Is.Empty);
        Assert.That(run.KilobytesOnDisk(), Is.LessThan(20_000), "each of the five nodes had reserved 16 MiB");
    }

    [TestCase("register")]
    [SlowCase("append")]
    public async Task The_reference_node_is_valid_under_leadership_transfers_snapshots_and_membership_changes(string workload)
    {
        using var run = TortureRun.Start(
            "--workload", workload, "--nemesis", "transfer,snapshot,membership,kill", "--db-node-targets", "one,primary", "--nemesis-interval", "1",
            "--nemesis-stable-period", "12", "--time-limit", "12", "--seed", "5");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(Granted(run), Is.SupersetOf(new[] { "transfer-leadership", "snapshot", "shrink", "grow" }));
        Assert.That(run.Lines("leaders.jsonl").Select(line => line.GetProperty("term").GetInt64()).Distinct().Count(), Is.GreaterThan(1));
    }

    /// <remarks>
    /// With so many faults at once, there may never be a leader to ask for a leadership transfer or a membership change. Only the check of
    /// the faults is then unknown.
    /// </remarks>
    [Test, Slow]
    public async Task The_reference_node_has_no_violation_under_all_faults_at_once()
    {
        using var run = TortureRun.Start(
            "--nemesis", "all", "--nemesis-interval", "2", "--nemesis-stable-period", "20", "--time-limit", "20", "--seed", "7");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero.Or.EqualTo(ExitCode.Unknown), output + error);
        foreach (var checker in new[] { "linearizable", "stats", "processes", "liveness" })
            Assert.That(run.Part(checker), Is.EqualTo("valid"), output + error);
        Assert.That(
            run.Lines("faults.jsonl").Select(line => line.GetProperty("kind").GetString()), Is.SupersetOf(new[] { "partition", "kill", "pause", "packet", "snapshot" }));
        Assert.That(run.NodeProcesses(), Is.Empty);
    }

    [Test, Slow]
    public async Task A_cluster_whose_leader_is_killed_again_and_again_elects_others_and_stays_valid()
    {
        using var run = TortureRun.Start(
            "--nemesis", "kill", "--db-node-targets", "primary", "--nemesis-interval", "1", "--time-limit", "12", "--seed", "3");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(run.Lines("leaders.jsonl").Select(line => line.GetProperty("term").GetInt64()).Distinct().Count(), Is.GreaterThan(1));
    }

    [Test]
    public async Task An_interrupted_run_heals_stops_its_nodes_and_still_gets_a_verdict()
    {
        using var run = TortureRun.Start("--time-limit", "120", "--nemesis", "partition,kill,pause,packet", "--nemesis-interval", "0.5", "--seed", "8");
        await run.UntilAsync(() => HasOk(run) && run.Lines("faults.jsonl").Select(line => line.GetProperty("kind").GetString()).Distinct().Count() == 4, "a fault of each kind");

        Signals.Interrupt(run.Process.Id);
        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(output, Does.Contain("interrupted"));
        Assert.That(output, Does.Match("passed .*processes"), "the signal reaches the nodes too, and they must ignore it");
        Assert.That(run.Lines("faults.jsonl"), Has.All.Matches<JsonElement>(line => line.GetProperty("confirmed").GetBoolean()));
        Assert.That(File.Exists(Path.Combine(run.RunDirectory, "report.html")));
        Assert.That(run.NodeProcesses(), Is.Empty);
    }

    [Test]
    [Platform("Linux", Reason = "it needs a pseudo-terminal")]
    public async Task A_run_whose_terminal_is_closed_ends_like_an_interrupted_one()
    {
        Need.Program("python3");
        string[] terminal = ["python3", "-c", "import pty, sys; pty.spawn(sys.argv[1:])"];
        using var run = TortureRun.StartUnder(terminal, "--time-limit", "120", "--nemesis", "pause", "--nemesis-interval", "0.5", "--seed", "10");
        await run.UntilAsync(() => HasOk(run) && run.Lines("faults.jsonl").Count > 0, "a paused node");

        run.Process.Kill(); // The terminal, not the harness.

        await run.UntilAsync(() => File.Exists(Path.Combine(run.RunDirectory, "repro.sh")) && run.NodeProcesses().Count == 0, "the end of the run");
        Assert.That(run.Part("linearizable"), Is.EqualTo("valid"));
        Assert.That(run.Lines("faults.jsonl"), Has.All.Matches<JsonElement>(line => line.GetProperty("confirmed").GetBoolean()));
    }

    [Test]
    [Platform("Linux", Reason = "it needs a shell")]
    public async Task A_run_whose_output_is_no_longer_read_ends_like_an_interrupted_one()
    {
        string[] pipe = ["sh", "-c", "\"$@\" | head -n 1", "sh"];
        using var run = TortureRun.StartUnder(pipe, "--time-limit", "3600", "--nemesis", "none", "--seed", "10");

        var (_, output, error) = await run.EndAsync(); // Long before its hour is over.

        Assert.That(output, Does.StartWith("seed 10").And.Not.Contain("faults"), error);
        Assert.That(run.Part("linearizable"), Is.Not.EqualTo("invalid"));
    }

    [Test]
    [NonParallelizable] // Another run would kill the nodes that this one must not leave behind.
    public async Task A_killed_harness_leaves_no_node_behind_and_its_history_can_be_checked()
    {
        using var run = TortureRun.Start("--time-limit", "120", "--nemesis", "pause", "--nemesis-interval", "0.5", "--seed", "9");
        await run.UntilAsync(
            () => HasOk(run) && Succeeded(run).IsSupersetOf(["read", "write", "cas"]) && run.IsInForce("pause"),
            "a paused node, and a success of each operation, without which a history is unknown,");

        run.Process.Kill();

        await run.UntilAsync(() => run.NodeProcesses().Count == 0, "the end of all nodes, paused ones too,");
        var answer = await Invocation.OfAsync("check", Path.Combine(run.RunDirectory, "history.jsonl"), "--workload", "register");
        Assert.That(answer.ExitCode, Is.Zero, answer.Output + answer.Error);
        var whole = await Invocation.OfAsync("check", run.RunDirectory);
        Assert.That(whole.ExitCode, Is.EqualTo(ExitCode.Unknown), "a run that did not finish is not valid");
    }

    /// <summary>Returns the names of the faults and heals that were confirmed.</summary>
    private static IEnumerable<string?> Granted(TortureRun run) =>
        run.Lines("faults.jsonl").Where(line => line.GetProperty("confirmed").GetBoolean()).Select(line => line.GetProperty("f").GetString());

    private static bool HasOk(TortureRun run)
    {
        var history = Path.Combine(run.RunDirectory, "history.jsonl");
        return File.Exists(history) && File.ReadAllText(history).Contains("\"type\":\"ok\"", StringComparison.Ordinal);
    }

    private static HashSet<string?> Succeeded(TortureRun run) =>
        [.. run.Lines("history.jsonl").Where(IsOk).Select(line => line.GetProperty("f").GetString())];

    private static bool IsOk(JsonElement line) => line.GetProperty("type").GetString() == "ok";
}
