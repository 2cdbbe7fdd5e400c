using System.Xml.Linq;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary><c>raft-torture fuzz</c> with real processes. <c>EpisodeTableTests</c> has the activities and the search, in memory.</summary>
[Parallelizable, FullTier]
public class FuzzTests : SweepFixture
{
    [Test]
    public async Task A_finding_is_shrunk_and_has_a_timeline_a_trigger_and_a_command_that_reproduces_it()
    {
        const string start = "        whole = 0\n";
        const string id = "no-restart-assertionerror-old-data-in-tiny-raft-init";
        var system = TinyRaft((start, $"{start}        assert not os.path.exists(self.path), 'old <data>'\n"));
        string[] search = ["--activity", "catch-up/behind", "--stop-at-violation", "--jobs", "1", "--time-limit", "240"];
        using var run = TortureRun.StartFuzz([], ["--system", system, .. search]);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        var episode = Fact(run, id, "episode");
        Assert.That(episode, Does.Match(@"^catch-up/behind( \w+=\S+)? crash=kill(: [^,]+)?$"));
        Assert.That(Fact(run, id, "repeat"), Does.Contain($"--episode '{episode}'"));
        Assert.That(output, Does.Contain("fails to restart").And.Contain("AssertionError: old <data>").And.Contain("kill -9 is enough"));
        Assert.That(File.ReadAllText(Path.Combine(run.RunDirectory, "report.html")), Does.Contain("old &lt;data&gt;"));
        Assert.That(File.ReadAllText(Path.Combine(run.RunDirectory, "junit.xml")), Does.Contain($"fails: {episode}"));
        Assert.That(
            File.ReadAllText(Path.Combine(run.RunDirectory, "findings", $"{id}.md")),
            Does.Contain("tiny_raft.py --name n1").And.Contain("old <data>"));
        var kept = Directory.GetDirectories(Path.Combine(run.RunDirectory, "trials"));
        Assert.That(kept, Is.EqualTo([Path.Combine(run.RunDirectory, Fact(run, id, "directory"))]));

        using var again = TortureRun.StartFuzz([], "--system", system, "--episode", episode);
        Assert.That((await again.EndAsync()).ExitCode, Is.EqualTo(1));

        // The search may kill the node before it has written anything. This episode kills it after an fsync.
        using var late = TortureRun.StartFuzz([], "--system", system, "--episode", "catch-up/behind crash=kill: power-cut at end");
        Assert.That((await late.EndAsync()).ExitCode, Is.EqualTo(1));
        Assert.That(
            File.ReadAllText(Path.Combine(late.RunDirectory, "findings", $"{id}.md")), Does.Match(@"(?s)fsync raft\.jsonl.*===== KILL -9"));
    }

    [Test]
    public async Task A_failure_that_a_node_only_logs_is_blamed_on_the_episode_in_which_it_was_logged()
    {
        var system = TinyRaft(("def do_PUT(self):", "def do_PUT(self):\n        print('panic: no writer', flush=True)"));
        string[] search = ["--activity", "catch-up/behind", "--stop-at-violation", "--jobs", "1", "--time-limit", "120"];
        using var run = TortureRun.StartFuzz([], ["--system", system, .. search]);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That((exitCode, Fact(run, "catch-up/behind", "trials")), Is.EqualTo((1, "1")), output + error);
    }

    [Test, Slow]
    public async Task A_node_that_opens_its_port_and_exits_before_it_has_served_failed_to_restart()
    {
        var system = TinyRaft(
            ("PATIENCE = 2.0", "PATIENCE = 2.0\nIS_RESTART = os.path.exists('raft.jsonl')"),
            ("def do_GET(self):", "def do_GET(self):\n        if IS_RESTART: return setattr(self, 'close_connection', True)"),
            ("def do_POST(self):", "def do_POST(self):\n        if IS_RESTART: print('fatal: no flags', flush=True), os._exit(3)"));
        using var run = TortureRun.StartFuzz([], "--system", system, "--episode", "catch-up/behind: power-cut at end");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(Path.Combine(run.RunDirectory, "findings", "no-restart-fatal-no-flags.md"), Does.Exist);
    }

    [Test, Slow]
    public async Task A_node_that_hangs_at_its_restart_is_a_finding()
    {
        const string start = "        whole = 0\n";
        var system = TinyRaft((start, $"{start}        time.sleep(1e6 if os.path.exists(self.path) else 0)\n"));
        using var run = TortureRun.StartFuzz([], "--system", system, "--episode", "catch-up/behind: power-cut at message 1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(output, Does.Contain("is still not ready").And.Contain("it ran, but did not become ready"));
    }

    [Test, Slow]
    public async Task An_etcd_node_catches_up_after_missing_several_terms()
    {
        Need.Program("etcd");
        using var run = TortureRun.StartFuzz([], "--system", "etcd", "--episode", "catch-up/behind terms=3");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
    }

    [Test, Slow]
    public async Task A_large_snapshot_is_tested_although_the_only_follower_restarts_to_compact_its_log()
    {
        Need.Program("etcd");
        string[] episode = ["--episode", "large-state/snapshot crash=kill", "--snapshot-threshold", "100", "--scheduler", "kernel"];
        using var run = TortureRun.StartFuzz([], ["--system", "etcd", .. episode]);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
    }

    [TestCase(" crash=kill", 0)]
    [TestCase("", ExitCode.Unknown)]
    public async Task Without_root_a_kill_passes_and_a_power_cut_is_not_tested(string setting, int expected)
    {
        string[] flags = ["--system", TinyRaft(), "--episode", $"catch-up/deposed{setting}: lost at message 1, power-cut at disk 1"];
        using var run = TortureRun.StartFuzz(Privileges.Under(Privileges.OfUser), flags);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(expected), output + error);
        Assert.That(output, Does.Contain("is about to call fsync on 'raft.jsonl' (step 'disk 1')").And.Contain("is killed and restarts"));
        Assert.That(TortureRun.ProcessesWith(Folder), Is.Empty);
    }

    [Test]
    public async Task Overlapping_faults_pass_on_a_correct_system_with_small_buffers_and_without_root()
    {
        const string episode =
            "catch-up/deposed tail=9 values=9000 buffer=4096 crash=kill: hang at disk 1, hold-both node +3, power-cut third +2";
        using var run = TortureRun.StartFuzz(Privileges.Under(Privileges.OfUser), "--system", TinyRaft(), "--episode", episode);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(output, Does.Contain("receives 9 writes").And.Contain("is stalled in fsync")
            .And.Contain("Their connections stay open"));
    }

    [Test]
    public async Task An_unsupported_activity_is_unknown()
    {
        using var run = TortureRun.StartFuzz(Privileges.Under(Privileges.OfUser), "--system", TinyRaft(), "--activity", "transfer");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        var skipped = XDocument.Load(Path.Combine(run.RunDirectory, "junit.xml")).Descendants("skipped").ToList();
        Assert.That(skipped.Select(each => each.Attribute("message")!.Value), Has.Exactly(3).Contains("Add 'transfer' under"));
    }

    [Test]
    public async Task A_power_cut_without_root_is_unknown()
    {
        const string episode = "catch-up/behind: power-cut at end";
        using var run = TortureRun.StartFuzz(Privileges.Under(Privileges.OfUser), "--system", TinyRaft(), "--episode", episode);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That($"{run.Results()}", Does.Contain("power-cuts"));
    }

    [Test, Smoke]
    public async Task The_reference_node_passes_an_episode_for_each_operator_command()
    {
        string[] episodes = ["take-snapshot/leader crash=kill: power-cut at disk 1", "transfer/equal: lost at message 1", "members/join"];
        using var run = TortureRun.StartFuzz([], [.. episodes.SelectMany(episode => (string[])["--episode", episode])]);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(output, Does.Contain("starts as a new member"));
    }
}
