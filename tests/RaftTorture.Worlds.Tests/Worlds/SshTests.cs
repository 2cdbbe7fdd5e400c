using System.Net;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Hosts;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Ssh;

namespace RaftTorture.Worlds.Tests.Worlds;

/// <summary>The parts of the ssh world that need no host. <c>Cli.Tests</c> has runs on hosts.</summary>
public sealed class SshTests
{
    private static readonly Plan Hosts = new() { Seed = 1, World = WorldCatalog.Ssh };

    [TestCase("-oProxyCommand=x", null, "is not the name of a host")]
    [TestCase("a;b", null, "is not the name of a host")]
    [TestCase("n1", "$(id)", "is not the name of a user")]
    public void A_name_that_ssh_or_a_shell_would_interpret_is_refused(string host, string? user, string message) => Assert.That(
        () => SshCommand.Validate(Hosts with { Nodes = [host], Username = user }),
        Throws.TypeOf<PlanException>().With.Message.Contains(message));

    [Test]
    public void The_host_survey_is_parsed_despite_the_output_of_login_scripts()
    {
        var survey =
            HostSurvey.Parse("n1", "Welcome\n$ raft-torture: removed\nraft-torture: is Linux aarch64 198.18.0.1 4000 198.18.0.2 2222\n");

        Assert.That(survey, Is.EqualTo(new HostSurvey("n1", "linux-arm64", IPAddress.Parse("198.18.0.2"), 2222) { Removed = 1 }));
    }

    [TestCase("raft-torture: is Darwin arm64 198.18.0.1 4000 198.18.0.2 22", "host n1 runs Darwin")]
    [TestCase("raft-torture: is Linux x86_64 127.0.0.1 4000 127.0.0.1 22", "ssh reaches host n1 at '127.0.0.1'")]
    [TestCase("raft-torture: is Linux x86_64 fd00::1 4000 fd00::2 22", "must be the IPv4 address")]
    [TestCase("raft-torture: lacks flock\nraft-torture: is Linux x86_64 198.18.0.1 4000 198.18.0.2 22", "host n1 has no flock")]
    public void A_host_that_cannot_run_a_node_is_refused(string output, string message) =>
        Assert.That(() => HostSurvey.Parse("n1", output), Throws.TypeOf<ClusterException>().With.Message.Contains(message));

    [Test]
    public void Only_the_files_that_a_target_file_names_are_copied()
    {
        using var folder = new TemporaryDirectory();
        foreach (var name in new[] { "my node.py", "a.jar", "b.jar", "helper.py", "client.py", "secret" })
            File.WriteAllText(Path.Combine(folder.Path, name), "");

        var files = FilesOf(folder, """[run, "{here}/my node.py", "--path={here}/a.jar:{here}/b.jar"]""");

        Assert.That(files.BesideTarget.Keys, Is.EquivalentTo(new[] { "my node.py", "a.jar", "b.jar", "helper.py" }));
    }

    [TestCase("missing.py")]
    [TestCase("../")]
    public void A_file_that_is_not_beside_the_target_file_is_refused(string path)
    {
        using var folder = new TemporaryDirectory();

        Assert.That(() => FilesOf(folder, $"[run, '{{here}}/{path}']"), Throws.TypeOf<ClusterException>().With.Message.Contains(path));
    }

    [Test]
    [Platform("Linux")]
    public async Task A_hosted_node_gets_its_arguments_unchanged_and_returns_its_output_and_exit_code()
    {
        const string text = "$(id) `id` 'a' \"b\" ; *";
        await using var host = new OwnKernel();
        var start = new StartNode(
            ["sh", "-c", "printf '%s\\n' \"$0\" \"$WORD\"; exit 3", text], new NodeLaunch([], []).Environment.Add("WORD", text), "/");

        var read = new ReadNode(await host.AskAsync(start, CancellationToken.None));

        var outputs = new List<NodeOutput>();
        while (outputs.LastOrDefault()?.Code is null)
            outputs.Add(await host.AskAsync(read, CancellationToken.None));
        Assert.That(outputs.SelectMany(output => output.Lines), Is.EqualTo(new[] { text, text }));
        Assert.That(outputs[^1].Code, Is.EqualTo(3));
    }

    [TestCase("cat; exit 3")]
    [TestCase("cat < /dev/null; read line; exit 3")]
    [Platform("Linux")]
    public async Task A_hosted_node_waits_for_its_input_unless_that_is_empty(string script)
    {
        await using var host = new OwnKernel();
        var start = new StartNode(["sh", "-c", script], new NodeLaunch([], []).Environment, "/");

        var open = await host.AskAsync(start, CancellationToken.None);
        var empty = await host.AskAsync(start with { HasEmptyInput = true }, CancellationToken.None);

        Assert.That(() => ProcessTree.WaitsForInput(open), Is.True.After((int)Hang.Limit.TotalMilliseconds, 20));
        Assert.That((await host.AskAsync(new ReadNode(empty), CancellationToken.None).WaitAsync(Hang.Limit)).Code, Is.EqualTo(3));
    }

    [TestCase("sleep 0.5; touch done; exit", 600, ExpectedResult = true)]
    [TestCase("", 1, ExpectedResult = false)]
    [Platform("Linux")]
    public async Task<bool> A_hosted_node_runs_until_the_server_behind_its_script_has_exited_or_was_killed(string handler, int seconds)
    {
        using var folder = new TemporaryDirectory();
        await using var host = new OwnKernel();
        var server = $"trap '{handler}' TERM; echo $$; exec > /dev/null 2>&1; while :; do sleep 0.1; done";
        var start = new StartNode(["sh", "-c", "sh -c \"$0\"; exit", server], new NodeLaunch([], []).Environment, folder.Path);
        var read = new ReadNode(await host.AskAsync(start, CancellationToken.None));
        var serverPid = int.Parse((await host.AskAsync(read, CancellationToken.None)).Lines[0]);

        await host.AskAsync(new BeginShutdown(read.Pid, TimeSpan.FromSeconds(seconds)), CancellationToken.None);
        await host.AskAsync(new SendSignal(read.Pid, Signal.Terminate), CancellationToken.None);

        var code = (await host.AskAsync(read, CancellationToken.None)).Code!.Value;
        Assert.That(await host.EndShutdownAsync(read.Pid, code), Is.EqualTo(128 + 15));
        var isDone = File.Exists(Path.Combine(folder.Path, "done"));
        Assert.That(() => ProcessReading.Of(serverPid).IsAlive, Is.False.After((int)Hang.Limit.TotalMilliseconds, 20));
        return isDone;
    }

    private static NodeFiles FilesOf(TemporaryDirectory folder, string command)
    {
        var plan = Hosts with { System = Path.Combine(folder.Path, "target.yaml") };
        File.WriteAllText(
            plan.System, $"command: {command}\nports: {{client: 1}}\nfiles: [helper.py, /usr/lib]\nclient: ['{{here}}/client.py']");
        var system = SystemCatalog.Of(plan).Make(new SystemContext(plan));
        using (system as IDisposable)
            return NodeFiles.Find(system);
    }
}
