using RaftTorture.Running;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>What the GitHub action uploads of a real validation.</summary>
[Parallelizable]
public class UploadTests : SweepFixture
{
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
            ("path, json.dumps(body))", "path, json.dumps({**body, 'shared_key': 'hunter2-field'}), {'X-Psk': 'hunter2-peer-header'})"));
        var headers = "  headers: {Authorization: hunter2-header, X-Token: '{saved.token}'}\n";
        File.WriteAllText(system, File.ReadAllText(system).Replace("write:\n", $"write:\n{headers}") + Secrets);
        using var run = TortureRun.StartValidate(system, "--budget", "4", "--stop-at-violation");
        var (exitCode, output, error) = await run.EndAsync(TimeSpan.FromMinutes(4));
        Assert.That(exitCode, Is.EqualTo(1), output + error);

        var upload = await UploadAsync(run.Store);

        Assert.That(FilesWith("hunter2", run.Store), Has.Some.EndsWith("a.toml").And.Some.EndsWith("key.pem"));
        Assert.That(FilesWith("\"shared_key\":\"(omitted)\"", upload), Has.Some.EndsWith("moves.jsonl"));
        Assert.That(FilesWith("hunter2", upload), Is.Empty);
        Assert.That(Files(run.Store).Except(Files(upload)), Has.All.Match("/(shared|data)/|/lock$"));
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
