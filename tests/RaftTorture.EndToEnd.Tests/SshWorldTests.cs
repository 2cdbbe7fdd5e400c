using System.Diagnostics;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Runs on three hosts in namespaces, which <c>ssh-hosts.sh</c> makes.</summary>
[Parallelizable, FullTier]
public sealed class SshWorldTests
{
    private static readonly string[] Etcd = ["--system", "etcd", "--seed", "1", "--rate", "30"];

    /// <summary>Flags for long-lasting faults that are soon active at the same time.</summary>
    private static readonly string[] Lasting =
        [.. Etcd, "--nemesis", "partition,packet,clock", "--nemesis-interval", "2", "--time-limit", "600"];

    private Hosts _hosts = null!;

    [SetUp]
    public async Task Start()
    {
        Need.LoopDisks();
        Need.File("/usr/sbin/sshd");
        Need.Program("etcd");
        _hosts = new Hosts();
        await _hosts.StartAsync();
    }

    [TearDown]
    public void Stop() => _hosts?.Dispose();

    [Test]
    public async Task A_killed_harness_leaves_nothing_on_any_host()
    {
        using var run = _hosts.Run(Lasting);
        await run.UntilAsync(() => run.IsInForce("partition") && run.IsInForce("clock"), "a partition and a wrong clock");
        Assert.That(await _hosts.RemainsAsync("n1"), Does.Contain("rafttorture_").And.Contain("etcd").And.Contain("raft-torture-run"));

        await run.KillAsync();

        await _hosts.UntilCleanAsync("n1", "n2", "n3");
    }

    [Test]
    public async Task A_host_whose_link_is_cut_silently_cleans_itself_and_makes_the_run_unknown()
    {
        using var run = _hosts.Run(Lasting);
        await run.UntilAsync(() => run.IsInForce("partition") || run.IsInForce("packet"), "a fault of the network");

        await _hosts.AskAsync("ip link set v2 nomaster");

        await _hosts.UntilCleanAsync("n2");
        var (exitCode, output, error) = await run.EndAsync();
        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(output, Does.Contain("host n2 has disappeared"));
        Assert.That(run.Part("hosts"), Is.EqualTo("unknown"));
        Assert.That(await _hosts.RemainsAsync("n1") + await _hosts.RemainsAsync("n3"), Is.Empty);
    }

    [Test]
    public async Task Ctrl_C_heals_the_hosts_also_over_connections_that_the_user_shares()
    {
        await _hosts.AskAsync(
            "printf '  ControlMaster auto\\n  ControlPath %s/%%n.socket\\n' \"$PWD\" >> config; "
            + "for n in n1 n2 n3; do ssh -F config -i key -fN root@$n > /dev/null 2>&1; done");
        using var run = _hosts.Run([.. Etcd, "--nemesis", "partition", "--nemesis-interval", "2", "--time-limit", "600"]);
        await run.UntilAsync(() => run.IsInForce("partition"), "a partition");

        Signals.Interrupt(run.Process.Id);
        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(output, Does.Contain("the run was interrupted").And.Not.Contain("disappeared"));
        Assert.That(await _hosts.AskAsync("ssh -F config -O check root@n1"), Does.Contain("Master running"));
    }

    [Slow]
    [TestCase("linearizable", "partition,kill,pause,clock", "40")]
    [TestCase("serializable", "partition", "20")]
    public async Task Etcd_keeps_the_promise_of_its_reads_and_its_logs_and_data_are_downloaded(string reads, string faults, string seconds)
    {
        using var run = _hosts.Run(
        [
            .. Etcd, "--system-option", $"reads={reads}", "--nemesis", faults, "--nemesis-stable-period", seconds, "--time-limit", seconds,
            "--stop-at-violation",
        ]);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Valid), output + error);
        Assert.That(File.ReadAllText($"{run.RunDirectory}/nodes/n3/node.log"), Does.Contain("raft"));

        // etcd preallocates so much space that a valid run deletes the downloaded data.
        Assert.That($"{run.RunDirectory}/nodes/deleted.txt", Does.Exist);
    }

    private sealed class Hosts : IDisposable
    {
        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("raft-torture-hosts-");
        private Process _script = null!;

        public async Task StartAsync()
        {
            var script = Path.Combine(AppContext.BaseDirectory, "test-targets", "ssh-hosts.sh");
            string[] arguments = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", script, _folder.FullName];
            _script =
                Process.Start(new ProcessStartInfo("unshare", arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
            await ReadAsync();
        }

        /// <summary>Starts a run in the network of the hosts.</summary>
        public TortureRun Run(string[] flags) => TortureRun.StartUnder(
            ["nsenter", $"--net=/proc/{_script.Id}/ns/net"],
            [
                "--world", "ssh", "--nodes", "n1,n2,n3", "--username", "root",
                "--ssh-private-key", $"{_folder}/key", "--ssh-config", $"{_folder}/config", .. flags,
            ]);

        /// <summary>Runs a command beside the hosts, and returns its output.</summary>
        public async Task<string> AskAsync(string command)
        {
            await _script.StandardInput.WriteLineAsync(command);
            return await ReadAsync();
        }

        /// <summary>
        /// Lists the firewall rules, the files, and the processes other than sshd. A changed clock ends with its process.
        /// </summary>
        public Task<string> RemainsAsync(string host) => AskAsync(
            $"ip netns exec {host} nft list ruleset | grep -ai rafttorture; ls {host}; "
            + $"for p in $(ip netns pids {host}); do grep -v sshd /proc/$p/comm; done");

        public async Task UntilCleanAsync(params string[] hosts)
        {
            var since = Stopwatch.StartNew();
            foreach (var host in hosts)
            {
                for (; await RemainsAsync(host) is { Length: > 0 } remains; await Task.Delay(200))
                    Assert.That(since.Elapsed, Is.LessThan(Hang.Limit), $"left on {host}: {remains}");
            }

            await TestContext.Out.WriteLineAsync($"clean after {since.Elapsed.TotalSeconds:0.0} s");
        }

        public void Dispose()
        {
            _script.StandardInput.Close();
            _script.WaitForExit();
            _script.Dispose();
            _folder.Delete(recursive: true);
        }

        private async Task<string> ReadAsync()
        {
            var lines = new List<string>();
            while (await _script.StandardOutput.ReadLineAsync() is var line and not "done")
                lines.Add(line ?? throw new IOException("the hosts have ended"));
            return string.Join('\n', lines);
        }
    }
}
