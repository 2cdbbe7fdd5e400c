using System.Net;
using RaftTorture.Checking.Checkers;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Testing;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>
/// Runs one plan in every possible way. The traces of the two nodes break election safety. The only client sees nothing wrong, unless a
/// fault makes it switch to the other node.
/// </summary>
[Platform("Linux", Reason = "each node needs an address of its own on loopback"), FullTier]
[Parallelizable]
public sealed class OneEngineTests
{
    private static readonly string[] Cluster = ["--node-count=2", "--concurrency=1", "--rate=50", "--trace"];
    private static readonly string[] Times = ["--time-limit=0.5", "--initial-quiet-period=1"];
    private static readonly HttpClient Http = new();

    [Test]
    public async Task The_run_campaign_and_points_commands_and_the_test_package_use_the_same_checkers()
    {
        using var store = new ScriptedStore();
        var target = store.Describe("none", ScriptedStore.Http);
        var campaign = Path.Combine(store.Folder, "campaign.yaml");
        var flags = string.Join(", ", [.. Cluster, .. Times]);
        File.WriteAllText(
            campaign, $"{{seeds: 1, reruns: 0, worlds: [local], systems: ['{target}'], nemeses: [none], run-flags: [{flags}]}}");
        string[] plan = ["--system", target, "--world", "local", "--seed", "1", .. Cluster];

        Verdict[] verdicts =
        [
            await VerdictOfAsync(store, ["run", "--nemesis", "none", .. plan, .. Times]),
            await VerdictOfAsync(store, ["campaign", campaign]),
            await VerdictOfAsync(store, ["points", "--stop-at-violation", .. plan]),
            await VerdictOfPackageAsync(),
        ];

        foreach (var verdict in verdicts)
        {
            Assert.That(
                verdict.Parts.Select(part => part.Checker),
                Is.EqualTo(new[] { "linearizable", "stats", "faults", "processes", "liveness", "traces" }));
            Assert.That(verdict.Parts[^1].Validity, Is.EqualTo(Validity.Invalid));
            Assert.That(verdict.Parts[^1].Summary, Does.StartWith("election safety is broken"));
        }
    }

    /// <summary>The verdict of the only run that a command has left in its store.</summary>
    private static async Task<Verdict> VerdictOfAsync(ScriptedStore store, string[] command)
    {
        var folder = Path.Combine(store.Folder, command[0]);
        var answer = await Invocation.OfAsync([.. command, "--store", folder]);
        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Invalid), answer.Output + answer.Error);
        var withoutLinks = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        return RunDirectory.Load(Path.GetDirectoryName(Directory.GetFiles(folder, "history.jsonl", withoutLinks).Single())!).Verdict;
    }

    private static async Task<Verdict> VerdictOfPackageAsync()
    {
        var system = new ProgramSystem("python3", ScriptedStore.Script, "none", "{node}", "{ip}", "{port.client}", "{data}")
        {
            Read = async (node, key, deadline) =>
            {
                using var answer = await Http.GetAsync($"http://{node.Address}/keys/{key}", deadline);
                return answer.StatusCode == HttpStatusCode.NotFound ? null : await answer.Content.ReadAsStringAsync(deadline);
            },
            Write = async (node, key, value, deadline) =>
                (await Http.PutAsync($"http://{node.Address}/keys/{key}", new StringContent(value), deadline)).EnsureSuccessStatusCode(),
        };
        var verdict = await Torture.RunAsync(system, new Plan
        {
            Seed = 1,
            Nodes = ["n1", "n2"],
            Concurrency = 1,
            RateHz = 50,
            NodeArguments = [.. NodeArgument.Trace],
            Nemesis = [],
            TimeLimitSeconds = 0.5,
            QuietSeconds = 1,
        });
        if (verdict.Summary.Split("the run is in ") is [_, var place])
            Directory.Delete(place.Split(", with")[0], recursive: true);
        return verdict;
    }
}
