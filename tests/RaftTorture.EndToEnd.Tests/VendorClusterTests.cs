using System.Security.Cryptography;
using RaftTorture.TestKit;
using Tool = RaftTorture.EndToEnd.Tests.Machine.Program;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>etcd in the image of <c>etcd-image.sh</c>, alone and in a Compose file.</summary>
[UsesDockerEngine, FullTier]
[Parallelizable]
public sealed class VendorClusterTests
{
    private readonly string _image = $"rafttorture-tests-etcd:{Guid.NewGuid():n}";
    private bool _isImported;

    [OneTimeSetUp]
    public async Task Import()
    {
        Need.Engine();
        Need.Program("etcd");
        Need.Compose();
        Assert.That(_isImported = (await Tool.RunAsync("bash", Target("etcd-image.sh"), _image)).Code == 0, Is.True);
    }

    [OneTimeTearDown]
    public async Task RemoveImage()
    {
        if (_isImported)
            await Tool.RunAsync("docker", "rmi", _image);
    }

    [Test]
    public async Task A_restart_policy_does_not_undo_a_kill_and_clean_removes_the_project_of_a_killed_harness()
    {
        using var run = StartCompose("--nemesis", "kill", "--db-node-targets", "one", "--nemesis-interval", "2", "--time-limit", "600");
        await run.UntilAsync(() => run.IsInForce("kill"), "a kill");
        await run.KillAsync();
        var project = $"-{run.Process.Id}";
        var policies = await Tool.RunAsync(
            "docker", ["inspect", "-f", "{{.HostConfig.RestartPolicy.Name}}", .. await ListAsync("container", project)]);
        Assert.That(policies.Output, Does.Contain("no").And.Not.Contain("always"));
        Assert.That(await ListAsync("network", project), Is.Not.Empty);

        await Tool.RunAsync("dotnet", Path.Combine(AppContext.BaseDirectory, "raft-torture.dll"), "clean");

        foreach (var kind in new[] { "container", "network", "volume" })
            Assert.That(await ListAsync(kind, project), Is.Empty);
    }

    [TestCase("data: /var/lib/etcd", ExitCode.Valid)]
    [TestCase("data: /var/lib/wrong", ExitCode.InternalError)]
    [TestCase("", ExitCode.InternalError)]
    public async Task Directories_that_the_user_has_mounted_stay_unchanged(string data, int expected)
    {
        var project = Directory.CreateTempSubdirectory("raft-torture-project-").FullName;
        try
        {
            var target = Path.Combine(project, "target.yaml");
            File.WriteAllText(target, File.ReadAllText(Target("etcd-in-compose.yaml")).Replace("data: /var/lib/etcd", data));
            File.Copy(Target("etcd-compose.yaml"), Path.Combine(project, "etcd-compose.yaml"));
            await Tool.RunAsync("sh", "-c", "cd \"$0\" && for n in a b c; do mkdir -m 777 data-$n; echo $n > data-$n/mine; done", project);
            var before = ReadTree(project);

            var check = await Tool.RunAsync(
                "env", $"ETCD_IMAGE={_image}",
                "dotnet", Path.Combine(AppContext.BaseDirectory, "raft-torture.dll"), "target", "check", target);
            using var run = TortureRun.StartUnder(
                ["env", $"ETCD_IMAGE={_image}"],
                "--system", target, "--rate", "30", "--nemesis", "none", "--time-limit", "2", "--initial-quiet-period", "0", "--no-report");
            var (exitCode, output, error) = await run.EndAsync();

            Assert.That(ReadTree(project), Is.EqualTo(before));
            Assert.That((check.Code, exitCode), Is.EqualTo((expected, expected)), check.Output + output + error);
            Assert.That(error.Contains($"a may write to {project}/data-a"), Is.EqualTo(expected != ExitCode.Valid), error);
        }
        finally
        {
            Directory.Delete(project, recursive: true);
        }

        static string[] ReadTree(string root) =>
        [
            .. Directory.GetFileSystemEntries(root, "*", SearchOption.AllDirectories).Order()
                .Select(path => $"{path} {(File.Exists(path) ? Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))) : "")}"),
        ];
    }

    [TestCase("etcd-in-image.yaml", "n1")]
    [TestCase("etcd-in-compose.yaml", "a")]
    public async Task A_node_restarts_in_lockstep_from_the_files_of_its_container_and_nothing_is_left_behind(string file, string node)
    {
        Need.Namespaces();
        var project = Directory.CreateTempSubdirectory("raft-torture-project-");
        try
        {
            const string leader = "leader: {path: /metrics, when: {matches: '(?m)^etcd_server_is_leader 1'}}";
            var target = Path.Combine(project.FullName, "target.yaml");
            File.WriteAllText(target, $"{File.ReadAllText(Target(file)).Replace("{version}", _image)}\n{leader}\n");
            File.Copy(Target("etcd-compose.yaml"), Path.Combine(project.FullName, "etcd-compose.yaml"));
            using var run = TortureRun.StartFuzz(
                ["env", $"ETCD_IMAGE={_image}"], "--system", target, "--episode", "catch-up/behind: power-cut at end");

            var (exitCode, output, error) = await run.EndAsync();

            Assert.That(exitCode, Is.EqualTo(ExitCode.Valid), output + error);
            // Only the folders stay: etcd preallocates its log, and large data of a valid run is deleted.
            Assert.That($"{run.RunDirectory}/nodes/{node}/data/cluster/member/wal", Does.Exist);
            Assert.That(project.GetDirectories(), Is.Empty);
            Assert.That(await ListAsync("container", $"-{run.Process.Id}"), Is.Empty);
        }
        finally
        {
            project.Delete(recursive: true);
        }
    }

    /// <remarks>The run with stale reads ends at the first one, so its long limit costs nothing.</remarks>
    [TestCase("false", "partition,kill,pause,clock", "40", ExitCode.Valid)]
    [TestCase("true", "partition", "120", ExitCode.Invalid)]
    public async Task A_Compose_cluster_is_invalid_only_with_stale_reads(string stale, string faults, string seconds, int expected)
    {
        using var run = StartCompose(
            "--system-option", $"stale={stale}", "--nemesis", faults, "--nemesis-stable-period", seconds, "--time-limit", seconds,
            "--stop-at-violation");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(expected), output + error);
        Assert.That(File.ReadAllText($"{run.RunDirectory}/services/gateway.log"), Does.Contain("proxy"));
        Assert.That(Target("data-a"), Does.Not.Exist);
    }

    [Test, Slow]
    public async Task An_image_with_its_own_user_and_volume_survives_kills_and_power_cuts_of_all_nodes()
    {
        using var run = TortureRun.Start(
            "--system", $"{Target("etcd-in-image.yaml")}@{_image}", "--world", "docker", "--node-count", "3", "--seed", "1", "--rate", "30",
            "--nemesis", "kill,power", "--db-node-targets", "all", "--nemesis-stable-period", "40", "--time-limit", "40");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Valid), output + error);
    }

    /// <remarks>A start script stands for a server that crashes in its handler of one signal, and ignores the others.</remarks>
    [TestCase("etcd-in-image.yaml", "INT", "", "exited with code 139")]
    [TestCase("etcd-in-compose.yaml", "INT", "", "exited with code 139")]
    [TestCase("etcd-in-compose.yaml", "USR1", "stop_signal: SIGUSR1", "exited with code 139")]
    [TestCase("etcd-in-compose.yaml", "USR1", "stop_grace_period: 2s", "did not exit within 2 s of SIGINT")]
    public async Task A_shutdown_has_the_signal_and_timeout_of_the_container(string file, string signal, string setting, string expected)
    {
        var project = Directory.CreateTempSubdirectory("raft-torture-project-");
        try
        {
            var script = $"[/bin/sh, -c, 'trap \"\" INT; trap \"exit 139\" {signal}; /entrypoint \"$@\" & wait', sh";
            var target = Path.Combine(project.FullName, "target.yaml");
            File.WriteAllText(target, File.ReadAllText(Target(file)).Replace("{version}", _image)
                .Replace("arguments: [", $"command: {script}, ") + "fail-on: [slow-shutdown]");
            File.WriteAllText(Path.Combine(project.FullName, "etcd-compose.yaml"), File.ReadAllText(Target("etcd-compose.yaml"))
                .Replace("init: true", $"entrypoint: {script.Replace("$", "$$")}]\n  {setting}"));
            using var run = TortureRun.StartUnder(
                ["env", $"ETCD_IMAGE={_image}"], "--system", target, "--world", "docker", "--operation", "graceful-restart", "--rate", "30",
                "--stop-at-violation", "--no-report");

            var (exitCode, output, error) = await run.EndAsync();

            Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output + error);
            Assert.That($"{run.Results()}{string.Concat(run.Lines("faults.jsonl"))}", Does.Contain(expected));
        }
        finally
        {
            project.Delete(recursive: true);
        }
    }

    private TortureRun StartCompose(params string[] flags) =>
        TortureRun.StartUnder(
            ["env", $"ETCD_IMAGE={_image}"], ["--system", Target("etcd-in-compose.yaml"), "--seed", "1", "--rate", "30", .. flags]);

    /// <summary>The names of the containers, networks or volumes of a project. The helper container removes itself.</summary>
    private static async Task<string[]> ListAsync(string kind, string project)
    {
        string[] format = kind == "container" ? ["--all", "--format", "{{.Names}}"] : ["--format", "{{.Name}}"];
        var names = (await Tool.RunAsync("docker", [kind, "ls", .. format])).Output.Split('\n');
        return [.. names.Where(
            name => name.Replace('_', '-').Contains($"{project}-") && !name.EndsWith("-helper", StringComparison.Ordinal))];
    }

    private static string Target(string file) => Path.Combine(AppContext.BaseDirectory, "test-targets", file);
}
