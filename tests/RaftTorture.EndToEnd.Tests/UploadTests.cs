using RaftTorture.Running;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>What the GitHub action uploads of a real validation or run.</summary>
[Parallelizable, FullTier]
public class UploadTests : SweepFixture
{
    private const string Ordinary = "could not pass entry 7 to n3: authority mismatch: term 7 is older than term 9";

    private const string Secrets = """
        config-files: {a.toml: 'password = "hunter2-config"'}
        environment: {RAFT_KEY: hunter2-environment}
        after-start:
          first: [echo, hunter2-saved]
          save: {token: body}
          each: [sh, -c, 'echo hunter2-generated | tee {shared}/key.pem > {data}/key.pem', "{saved.token}"]
        """;

    [Test]
    public async Task The_upload_has_all_files_of_the_tool_and_no_secret()
    {
        var system = TinyRaft(
            (" and self.disk.vote in (None, ask[\"name\"])", ""),
            ("parser.parse_args()", "parser.parse_known_args()[0]"),
            ("path, json.dumps(body))", "path, json.dumps({**body, 'shared_key': 'hunter2-field'}), {'X-Psk': 'hunter2-peer-header'})"));
        var headers = "  headers: {Authorization: hunter2-header, X-Token: '{saved.token}'}\n";
        File.WriteAllText(system, File.ReadAllText(system).Replace("write:\n", $"write:\n{headers}") + Secrets);
        using var run = TortureRun.StartValidate(system, "--budget", "4", "--stop-at-violation", "--node-arg=--token=hunter2-argument");
        var (exitCode, output, error) = await run.EndAsync(TimeSpan.FromMinutes(4));
        Assert.That(exitCode, Is.EqualTo(1), output + error);

        var upload = await UploadAsync(run.Store);

        Assert.That(FilesWith("hunter2", run.Store), Has.Some.EndsWith("a.toml").And.Some.EndsWith("key.pem"));
        Assert.That(FilesWith("\"shared_key\":\"(omitted)\"", upload), Has.Some.EndsWith("moves.jsonl"));
        Assert.That(FilesWith("hunter2", upload), Is.Empty);
        Assert.That(Files(run.Store).Except(Files(upload)), Has.All.Match(@"/(shared|data)/|/(lock|\.raft-torture-files)$"));
    }

    [Test]
    public async Task The_upload_of_a_run_has_no_secret_from_a_command_line_a_crash_or_a_read_value()
    {
        var system = Leaky(when: "self.applied > 60", ("else (200, found)", "else (200, f'{found} token=swordfish-read')"));
        using var run = TortureRun.Start("--system", system, "--nemesis", "none", "--time-limit", "10", "--liveness-limit", "3");

        var upload = await UploadOfFailureAsync(run);

        Assert.That(FilesWith("token=(omitted)", upload), Has.Some.EndsWith("history.jsonl"));
    }

    [Test]
    public async Task The_upload_of_a_validation_has_no_secret_from_a_command_line_or_a_crash()
    {
        using var run = TortureRun.StartValidate(Leaky(when: "self.disk.term > 4"), "--budget", "2", "--stop-at-violation");

        await UploadOfFailureAsync(run);
    }

    [Test]
    public async Task The_upload_has_no_given_secret_that_a_node_prints_or_traces_and_the_run_can_be_repeated()
    {
        const string talk = """
            parser.parse_known_args()[0]
                given = [os.sys.argv[-1].split('=')[1], os.environ['JOIN'], open(os.sys.argv[2]).read().split('"')[1]]
                print('joining with', *given, flush=True)
                open(arguments.data + '/trace.ndjson', 'w').write(json.dumps(given) + '\n')
            """;
        var system = TinyRaft(("parser.parse_args()", talk));
        const string files = "config-files: {a.toml: 'password = \"swordfish-config\"'}\n";
        File.WriteAllText(system, File.ReadAllText(system).Replace("--name,", "--config, '{config}/a.toml', --name,") + files);
        string[] variables = ["env", "JOIN=swordfish7Qx9Lm2"];
        using var run = TortureRun.StartUnder(
            variables,
            "--system", system, "--node-count", "3", "--nemesis", "none", "--time-limit", "1", "--node-arg=--token=swordfish-argument");
        var (exitCode, output, error) = await run.EndAsync();
        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error); // The trace has no events.

        var upload = await UploadAsync(run.Store);

        Assert.That(FilesWith("swordfish", upload), Is.Empty);
        Assert.That(output + error, Does.Not.Contain("swordfish"));
        Assert.That(FilesWith("joining with (omitted) (omitted) (omitted)", upload), Has.Some.EndsWith("node.log"));
        Assert.That(FilesWith("[\"(omitted)\", \"(omitted)\", \"(omitted)\"]\n", upload), Has.Some.EndsWith("trace.ndjson"));
        using var again = TortureRun.StartUnder(
            [.. variables, "RAFTTORTURE_SECRET_1=swordfish-again"], "--plan", Path.Combine(run.Store, "latest", "plan.yaml"));
        await again.EndAsync();
        Assert.That(FilesWith("swordfish-again", again.Store), Is.Not.Empty.And.All.EndsWith(".secrets"));
    }

    /// <summary>A node that has secrets in its command and environment, logs them, and panics with others under a condition.</summary>
    private string Leaky(string when, params (string Right, string Wrong)[] changes)
    {
        const string panic = "panic: cannot open postgres://admin:swordfish@db/x password=swordfish-line for @octocat";
        var system = TinyRaft([
            .. changes,
            ("parser.parse_args()", $"parser.parse_known_args()[0]; print('{Ordinary}', *os.sys.argv, os.environ['GH_PAT'], sep='\\n')"),
            ("def apply(self, command):", $"def apply(self, command):\n        if {when}: print('{panic}', flush=True); os._exit(2)"),
        ]);
        const string flags = "--requirepass, swordfish-redis, -encrypt=swordfish-consul, 'root:swordfish-dsn@tcp(db:3306)/x', --name,";
        const string environment = "environment: {GH_PAT: swordfish-pat, ANY: swordfish-any}\n";
        File.WriteAllText(system, File.ReadAllText(system).Replace("--name,", flags) + environment);
        return system;
    }

    private async Task<string> UploadOfFailureAsync(TortureRun run)
    {
        var (exitCode, output, error) = await run.EndAsync(TimeSpan.FromMinutes(4));
        Assert.That(exitCode, Is.EqualTo(1), output + error);

        var upload = await UploadAsync(run.Store);

        Assert.That(FilesWith("swordfish", upload), Is.Empty);
        Assert.That(string.Join('\n', Files(upload)) + output + error, Does.Not.Contain("swordfish"));
        Assert.That(FilesWith(Ordinary, upload), Has.Some.EndsWith("node.log"));
        Assert.That(FilesWith("password=(omitted) for `@octocat`", upload), Has.Some.Match(@"findings/crash-.*\.md$"));
        return upload;
    }

    /// <returns>The folder that the action would upload.</returns>
    private async Task<string> UploadAsync(string store)
    {
        string[] variables = [$"RAFTTORTURE_STORE={store}", $"RUNNER_TEMP={Folder}", $"GITHUB_OUTPUT={Folder}/output", "ARTIFACT=a"];
        var step = await ExternalProgram.TryRunAsync(
            ["env", .. variables, "bash", Path.Combine(AppContext.BaseDirectory, "action"), "evidence"], Hang.Limit, default);
        Assert.That(step.WhyFailed, Is.Null);
        return Directory.GetDirectories(Folder, "evidence.*").Single();
    }

    private static IEnumerable<string> FilesWith(string text, string root) =>
        Files(root).Where(file => File.ReadAllText(Path.Combine(root, file)).Contains(text, StringComparison.Ordinal));

    private static IEnumerable<string> Files(string root) => Directory
        .GetFiles(root, "*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint })
        .Select(file => Path.GetRelativePath(root, file));
}
