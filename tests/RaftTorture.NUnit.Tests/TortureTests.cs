using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using DotNet.Testcontainers.Builders;
using NUnit.Framework.Internal;
using RaftTorture.Checking.Checkers;
using RaftTorture.Client;
using RaftTorture.Kv;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Testing;
using RaftTorture.TestKit;

namespace RaftTorture.NUnit.Tests;

/// <summary>Tests a .NET Raft from a test project, as a user would. The reference node is treated like any other program here.</summary>
public sealed class TortureTests
{
    private static readonly string Node = Path.Combine(AppContext.BaseDirectory, "RaftTorture.Node.dll");
    private static readonly HttpClient Http = new(new SocketsHttpHandler { AllowAutoRedirect = false });

    private static Plan Plan => new()
    {
        Seed = 1,
        Nodes = ["n1", "n2", "n3"],
        Nemesis = ["kill", "partition"],
        NemesisIntervalSeconds = 1,
        NemesisStablePeriodSeconds = 4,
        QuietSeconds = 1,
        TimeLimitSeconds = 4,
        RateHz = 50,
    };

    [Test, Slow, Smoke]
    public async Task A_raft_stays_linearizable_while_its_nodes_are_killed_and_partitioned()
    {
        // Random faults of a few seconds can leave a slow machine without a majority throughout. These steps wait until clients are served.
        string[] served = ["wait for service", "wait 1s"];
        var plan = new Plan
        {
            Seed = 1,
            Nodes = ["n1", "n2", "n3"],
            Scenario = [.. served, "kill leader", .. served, "heal", .. served, "partition leader", .. served],
            QuietSeconds = 1,
            RateHz = 50,
        };

        Assert.That(await Torture.RunAsync(Raft(reportsLeader: true), plan), Is.Valid);
    }

    [Test, FullTier]
    public async Task A_raft_stays_linearizable_under_partitions_in_network_namespaces()
    {
        BeyondSdk.Need(() => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "root on Linux", "run the tests as root");

        Assert.That(await Torture.RunAsync(() => Raft(), Plan with { World = "netns", Nemesis = ["partition"] }), Is.Valid);
    }

    [Test, FullTier]
    public async Task A_voting_rule_is_tested_in_lockstep_if_the_status_has_a_term()
    {
        BeyondSdk.Need(() => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "root on Linux", "run the tests as root");
        var plan = new Plan { Seed = 1, World = "lockstep", Rules = ["one-vote"], TimeLimitSeconds = 240 };

        var verdict = await Torture.RunAsync(() => Raft(reportsTerm: true), plan);

        Assert.That(verdict, Is.Valid);
        Assert.That(verdict.Parts.Select(part => part.Checker), Is.EqualTo(["one-vote"]));
    }

    [Test, Slow, UsesAllCores]
    public async Task A_validation_finds_followers_that_never_see_a_value()
    {
        BeyondSdk.Need(() => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "root on Linux", "run the tests as root");

        var verdict = await Torture.ValidateAsync(
            () => Raft(read: ReadOnlyAtLeaderAsync, reportsLeader: true), TimeSpan.FromMinutes(20),
            new() { Seed = 1, StopAtViolation = true });

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Invalid), verdict.Summary);
        Assert.That(verdict.Summary, Does.Not.Match(@"<details|###|```|\s--[a-z]"));
        Assert.That(File.ReadAllText(Torture.Attachments(verdict).Single()), Does.Contain("seen by"));
    }

    [Test, Slow]
    public async Task Saved_reproducers_are_replayed_and_an_empty_folder_gives_unknown()
    {
        BeyondSdk.Need(() => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "root on Linux", "run the tests as root");
        var folder = Directory.CreateTempSubdirectory("raft-torture-reproducers-");
        var empty = await Torture.RetestAsync(() => Raft(reportsLeader: true), folder.FullName);
        File.WriteAllText(
            Path.Combine(folder.FullName, "a.yaml"), "id: wrong-data-after-log-catch-up\nepisodes: [catch-up/behind]\nreproduced: 9 of 9");

        var passing = await Torture.RetestAsync(() => Raft(reportsLeader: true), folder.FullName);

        folder.Delete(recursive: true);
        Assert.That((empty.Validity, passing.Validity, passing.Summary), Is.EqualTo((Validity.Unknown, Validity.Valid, "1 fixed")));
    }

    [Test, Slow]
    public async Task Episodes_are_run_in_the_lockstep_world()
    {
        BeyondSdk.Need(() => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "root on Linux", "run the tests as root");
        var plan = new Plan { Seed = 1, World = "lockstep", Episodes = ["catch-up/behind: lost at message 1"] };

        var verdict = await Torture.RunAsync(() => Raft(reportsLeader: true), plan);

        Assert.That(verdict, Is.Valid);
        Assert.That(verdict.Parts.Select(part => part.Summary), Has.Some.Contains("every fault triggered"));
    }

    [Test, Slow]
    public async Task A_run_uses_a_custom_fault_on_the_leader_a_custom_checker_and_a_target_file()
    {
        var file = Path.Combine(Directory.CreateTempSubdirectory("raft-torture-own-").FullName, "more.yaml");
        File.WriteAllText(file, "resources: {memory-mib: 100000}");
        var marked = new ConcurrentDictionary<string, bool>();
        var mark = new CustomFault("mark", (node, _) => MarkAsync(node, true), (node, _) => Task.FromResult(marked[node.Endpoint.Node]))
        {
            Heal = (node, _) => MarkAsync(node, false),
        };
        var test = new TortureTest(Raft(targetFile: file, reportsLeader: true)) { Faults = [mark], Checkers = [new StatsChecker()] };

        var verdict = await Torture.RunAsync(test, Plan with { Nemesis = [], NodeTargets = ["primary"] });

        Directory.Delete(Path.GetDirectoryName(file)!, recursive: true);
        Assert.That(verdict, Is.Valid);
        Assert.That(verdict.Parts.Select(part => part.Checker), Is.SupersetOf(new[] { "resources", "custom:stats" }));
        Assert.That(marked.Values, Is.Not.Empty.And.All.False);

        Task MarkAsync(FaultedNode node, bool isMarked) => Task.FromResult(marked[node.Endpoint.Node] = isMarked);
    }

    [Test]
    public void A_system_factory_that_captures_variables_is_rejected_in_the_netns_world()
    {
        var raft = Raft();

        Assert.That(() => Torture.RunAsync(() => raft, Plan with { World = "netns" }), Throws.TypeOf<PlanException>().With.Message.Contains("cannot use raft of the test"));
    }

    [Test]
    public void An_unknown_placeholder_is_rejected_with_the_list_of_placeholders()
    {
        var raft = new ProgramSystem("dotnet", Node, "--peers", "{other}") { Read = (_, _, _) => Task.FromResult<string?>(null), Write = (_, _, _, _) => Task.CompletedTask };

        Assert.That(() => Torture.RunAsync(raft, Plan), Throws.TypeOf<PlanException>().With.Message.StartsWith(
            "the placeholder {other} is unknown: choose from {config} ").And.Message.Contains("{others}"));
    }

    [TestCase(true, typeof(Scenarios.Workloads.Completion.Fail))]
    [TestCase(false, typeof(Scenarios.Workloads.Completion.Unknown))]
    public async Task A_write_that_throws_counts_as_failed_only_with_a_RefusedException(bool isRefusal, Type outcome)
    {
        using var node = new System.Net.Sockets.TcpListener(IPAddress.Loopback, 0);
        node.Start();
        using var raft = new ProgramSystem("raft")
        {
            ClientPort = ((IPEndPoint)node.LocalEndpoint).Port,
            Write = (_, _, _, _) => throw (isRefusal ? new RefusedException("not the leader") : new IOException("reset")),
        };
        await using var client = ((ISystem)raft).OpenClient(new(0), "n1", [new NodeEndpoint("n1", IPAddress.Loopback, "/data")]);

        Assert.That(await client.InvokeAsync(new("write", "k", Checking.Histories.Value.Of(1)), default), Is.TypeOf(outcome));
    }

    [Test, Slow]
    public async Task A_run_that_is_not_valid_names_seed_node_and_fault_and_attaches_its_files()
    {
        using var attachments = new TestExecutionContext.IsolatedContext(); // The runner must not look for the files, which are deleted.
        var raft = Raft();
        var isKilled = false;
        var liar = Raft(read: (node, key, cancellationToken) =>
        {
            isKilled |= !node.All.Values.All(IsListening);
            return isKilled && node.Node == "n2" ? Task.FromResult<string?>("never-written") : raft.Read(node, key, cancellationToken);
        });

        var verdict = await Torture.RunAsync(liar, Plan with { Seed = 7, Nemesis = ["kill"], NodeTargets = ["one"] });

        var directory = verdict.Summary.Split("the run is in ")[1].Split(", with report.html and repro.sh")[0];
        string[] files = [Path.Combine(directory, "report.html"), Path.Combine(directory, "repro.sh")];
        Assert.That(verdict.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(verdict.Summary, Does.Match(@"The response came through n2\. .*(n2 was|involved n2).*\. Seed 7, nemesis kill;"));
        Assert.That(Torture.Attachments(verdict), Is.EqualTo(files));
        Assert.That(TestExecutionContext.CurrentContext.CurrentResult.TestAttachments.Select(file => file.FilePath), Is.EqualTo(files));
        Assert.That(File.ReadAllText(files[0]), Does.Contain("never-written"));
        Assert.That(File.ReadAllText(files[1]), Does.Match($"RAFTTORTURE_SEED=7 .*={TestContext.CurrentContext.Test.FullName} "));
        Directory.Delete(directory, recursive: true);
    }

    [Test, FullTier]
    [UsesDockerEngine]
    public void A_container_needs_an_image_that_exists()
    {
        BeyondSdk.SkipUnlessOn("a container engine");

        Assert.That(() => Torture.RunAsync(Raft(new ContainerBuilder("nobody/has-this:dev")), Plan), Throws.Exception.With.Message.Contains("docker pull nobody/has-this:dev"));
    }

    private static ProgramSystem Raft(
        ContainerBuilder? container = null,
        Func<NodePlace, string, CancellationToken, Task<string?>>? read = null,
        string? targetFile = null,
        bool reportsLeader = false,
        bool reportsTerm = false) =>
        new("dotnet", Node, "--id", "{node}", "--bind", "{ip}", "--client-port", "{port.client}", "--peer-port", "{port.peer}", "--data", "{data}")
        {
            Container = container,
            TargetFile = targetFile,
            IsLeader = reportsLeader ? IsLeaderAsync : null,
            Status = reportsTerm ? StatusAsync : null,
            ForEachOther = ["--peer", "{peer}"],
            Read = read ?? (async (node, key, late) => Answer(await ClientOf(node).ExecuteAsync(new KvCommand.Get(key), late))),
            Write = async (node, key, value, late) => Answer(await ClientOf(node).ExecuteAsync(new KvCommand.Put(key, value), late)),
        };

    private static async Task<RaftStatus> StatusAsync(NodePlace node, CancellationToken cancellationToken)
    {
        var status = System.Text.Json.Nodes.JsonNode.Parse(await Http.GetStringAsync($"http://{node.Address}/status", cancellationToken))!;
        return new((string?)status["role"] == "leader", (long)status["term"]!);
    }

    private static async Task<bool> IsLeaderAsync(NodePlace node, CancellationToken cancellationToken) =>
        (await Http.GetStringAsync($"http://{node.Address}/status", cancellationToken)).Contains("\"role\":\"leader\"");

    /// <summary>
    /// Reads as absent on followers. If the leader did that too, it would count as a mistake in the setup, not as a finding.
    /// </summary>
    private static async Task<string?> ReadOnlyAtLeaderAsync(NodePlace node, string key, CancellationToken cancellationToken) =>
        await IsLeaderAsync(node, cancellationToken)
            ? Answer(await ClientOf(node).ExecuteAsync(new KvCommand.Get(key), cancellationToken))
            : null;

    private static bool IsListening(string address) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == IPEndPoint.Parse(address).Port);

    private static KvClient ClientOf(NodePlace node) =>
        new(Http, node.All.ToDictionary(each => each.Key, each => new Uri($"http://{each.Value}")), node.Node, seed: 1);

    private static string? Answer(KvOutcome outcome) =>
        outcome is KvOutcome.Done { Result: KvResult.Done done } ? done.Value : throw new IOException($"{outcome}");
}
