using RaftTorture.EndToEnd.Tests.Machine;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>A system that cannot be tested gets a one-line error with the end of its log, and leaves nothing behind.</summary>
[Platform("Linux", Reason = "each node needs an address of its own on loopback")]
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BadTargetTests
{
    private const string Server = "python3 -u -m http.server {port.client} --bind {ip} --directory {here}";

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make() => _folder = Directory.CreateTempSubdirectory("raft-torture-target-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [TestCase("sh -c 'echo made of cheese >&2; exit 3'", "node n1 ended with code 3 before it was ready; its log ends: made of cheese", TestName = "A_target_that_dies_at_once")]
    [TestCase("sh -c 'echo thinking; exec tail -n 0 -f {here}/target.yaml'", "within 2 s; its log ends: thinking; see ", 2,
        TestName = "A_target_that_never_gets_ready")]
    [TestCase("sh -c 'cat; exit 3'", "n1 waits for its standard input (if that blocks it, add 'stdin: empty'", 2,
        TestName = "A_target_that_reads_its_standard_input")]
    [SlowCase($"sh -c '{Server} & cat'", "n1 waits for its standard input", 5, TestName = "A_target_that_listens_and_reads_its_input")]
    [SlowCase($"sh -c 'exec {Server}'", "no client was served within 10 s: a read through n1: no rule for the answer 404",
        TestName = "A_target_that_answers_garbage")]
    [SlowCase($"sh -c '(setsid {Server} &); exec tail -f {{here}}/target.yaml'", "let its command be the node itself", 10,
        "{status: 404, then: absent}", TestName = "A_target_that_ignores_a_kill")]
    [TestCase($"sh -c '[ ! -e {{here}}/once ] || exit 3; touch {{here}}/once; exec {Server}'",
        "failed to restart: node n1 ended with code 3", 10, "{status: 404, then: absent}", TestName = "A_target_that_starts_only_once")]
    [TestCase("no-such-raft", "No such file or directory; check that no-such-raft can be run", TestName = "A_target_that_is_not_installed")]
    public async Task A_target_that_cannot_be_tested_gets_a_one_line_error(
        string command, string complaint, int within = 10, string answer = "{status: 200, then: ok}")
    {
        var file = Path.Combine(_folder.FullName, "target.yaml");
        Write(file, command, within, answer);
        using var run = Start(file);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.InternalError), output + error);
        Assert.That(error.Split('\n', StringSplitOptions.RemoveEmptyEntries), Has.Length.EqualTo(1), error);
        var hasRun = command.StartsWith("sh ", StringComparison.Ordinal);
        Assert.That(error, Does.Contain(complaint));
        Assert.That(error.Contains("its log "), Is.EqualTo(hasRun), error);
        Assert.That(File.ReadAllText(Path.Combine(run.RunDirectory, "summary.md")), Does.StartWith("### ? unknown").And.Contain("| start |"));
        Assert.That(TortureRun.ProcessesWith(_folder.FullName), Is.Empty);
    }

    [Test]
    public async Task A_target_file_can_make_the_standard_input_empty()
    {
        var file = Path.Combine(_folder.FullName, "target.yaml");
        Write(file, "sh -c 'cat; exit 3'", 10, "{status: 200, then: ok}");
        File.AppendAllText(file, "\nstdin: empty");
        using var run = Start(file);

        var (_, output, error) = await run.EndAsync();

        Assert.That(error, Does.Contain("node n1 ended with code 3 before it was ready"), output);
    }

    [Test, Slow]
    public async Task A_node_that_crashes_when_it_starts_again_is_a_finding()
    {
        var file = Path.Combine(_folder.FullName, "target.yaml");
        Write(file, $"sh -c '[ ! -e {{here}}/once ] || kill -SEGV $$; touch {{here}}/once; exec {Server}'", 10, "{status: 404, then: absent}");
        using var run = Start(file, "--stop-at-violation");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(run.Part("processes"), Is.EqualTo("invalid"));
    }

    [FullTier]
    [TestCase("docker", "the engine has no image raft-torture-tests/no-such-raft:1: docker pull raft-torture-tests/no-such-raft:1, or correct its name")]
    [TestCase("local", "there is no command that starts a node, only an image: use --world docker")]
    [UsesDockerEngine]
    public async Task A_target_whose_image_is_unavailable_gets_a_one_line_error(string world, string complaint)
    {
        Need.Engine();
        var file = Path.Combine(_folder.FullName, "target.yaml");
        File.WriteAllText(file, """
            image: raft-torture-tests/no-such-raft:1
            arguments: [--id, "{node}"]
            ports: {client: 8000}
            read: {request: "GET /{key}", answers: [{status: 200, then: ok}]}
            write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}]}
            """);
        using var run = TortureRun.Start("--system", file, "--world", world, "--node-count", "1", "--nemesis", "kill", "--time-limit", "5", "--seed", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.InternalError), output + error);
        Assert.That(error, Is.EqualTo($"raft-torture: {complaint}\n"));
        await Remains.GoneFromEngineAsync(run);
    }

    private static TortureRun Start(string file, params string[] flags) =>
        TortureRun.Start(["--system", file, "--world", "local", "--node-count", "1", "--nemesis", "kill", "--time-limit", "5", "--seed", "1", .. flags]);

    private static void Write(string file, string command, int within, string answer) => File.WriteAllText(file, $$$"""
        command: [{{{command.Replace("sh -c ", "sh, -c, ")}}}]
        ports: {client: 8000}
        ready: {within: {{{within}}}}
        read: {request: "GET /{key}", answers: [{{{answer}}}]}
        write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}]}
        """);
}
