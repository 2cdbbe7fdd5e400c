using System.Diagnostics;
using RaftTorture.Checking.Histories;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;
using RaftTorture.TestKit;
using RaftTorture.Worlds;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.WorldKit;

/// <summary>
/// A harness process in its own namespaces that starts etcd in the <c>netns</c> world, injects faults, and prints the results.
/// </summary>
internal static class EtcdHarness
{
    public const string Command = "--etcd-harness";

    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    private static readonly Plan Plan = new() { Seed = 1, System = "etcd", Nodes = [.. Nodes] };

    /// <summary>The main function of the child process. It prints a line for each step.</summary>
    public static async Task<int> RunAsync(string directory)
    {
        await using var kernel = new OwnKernel();
        var system = SystemCatalog.Of(Plan).Make(new SystemContext(Plan));
        var abilities = await WorldAbilities.ProbeAsync(
            system,
            kernel,
            [FaultKind.Kill, FaultKind.Pause, FaultKind.Partition, FaultKind.Transfer, FaultKind.Snapshot, FaultKind.Membership],
            CancellationToken.None);
        var setup = new ClusterSetup(Plan, SystemCatalog.Of(Plan), system, abilities, directory, "etcd");
        await using var cluster = new WorldCluster(setup, new NetnsWorld(setup));
        var start = Stopwatch.GetTimestamp();
        await cluster.StartAsync(CancellationToken.None);
        Console.WriteLine($"started after {Stopwatch.GetElapsedTime(start).TotalMilliseconds:0} ms");
        await TellAsync(cluster);
        return 0;
    }

    /// <summary>Runs the child process in new namespaces.</summary>
    /// <returns>Its output.</returns>
    public static async Task<string> RunToEndAsync(string directory)
    {
        var own = NodeBinary.ToStart(typeof(EtcdHarness).Assembly.Location, [Command, directory]);
        var start = new ProcessStartInfo("unshare", [.. new NetnsAbility().Probe().Arguments, own.FileName, .. own.ArgumentList])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var harness = Process.Start(start)!;
        using var late = new CancellationTokenSource(Hang.Limit);
        try
        {
            var said = await Task.WhenAll(harness.StandardOutput.ReadToEndAsync(late.Token), harness.StandardError.ReadToEndAsync(late.Token));
            return string.Concat(said);
        }
        finally
        {
            harness.Kill(entireProcessTree: true);
        }
    }

    private static async Task TellAsync(WorldCluster cluster)
    {
        await InvokeAsync(cluster, "n1", new Operation(Functions.Write, "k", Value.Of(1)));
        var leader = (await cluster.ObserveAsync(CancellationToken.None)).Single(status => status.IsLeader).Node;
        var other = Nodes.First(node => node != leader);
        await ApplyAsync(cluster, new Fault.Partition("primary", [.. Nodes.Where(node => node != leader).SelectMany(node => Both(leader, node))]));
        await ApplyAsync(cluster, new Fault.HealPartition());
        await ApplyAsync(cluster, new Fault.Pause([other]));
        await ApplyAsync(cluster, new Fault.Resume([other]));
        await ApplyAsync(cluster, new Fault.Kill([leader]));
        await InvokeAsync(cluster, other, new Operation(Functions.Write, "k", Value.Of(2)));
        await ApplyAsync(cluster, new Fault.Start([leader]));
        await InvokeAsync(cluster, leader, new Operation(Functions.Read, "k", Value.Absent));
        await ApplyAsync(cluster, new Fault.TakeSnapshot([leader, other]));
        await ApplyAsync(cluster, new Fault.Transfer(leader));
        await ApplyAsync(cluster, new Fault.Transfer(null));
        await ApplyAsync(cluster, new Fault.Replace(leader));
        await InvokeAsync(cluster, leader, new Operation(Functions.Write, "k", Value.Of(3)));
        Console.WriteLine($"unexpected exits: {cluster.UnexpectedExits.Count}");
    }

    private static Link[] Both(string one, string other) => [new(one, other), new(other, one)];

    private static async Task ApplyAsync(WorldCluster cluster, Fault fault)
    {
        var effect = await cluster.ApplyAsync(fault, CancellationToken.None);
        Console.WriteLine($"{fault.F} {(effect.Confirmed ? "confirmed" : "unconfirmed")}: {effect.Evidence}");
    }

    /// <summary>Retries an operation until it succeeds, because etcd may be in an election.</summary>
    private static async Task InvokeAsync(WorldCluster cluster, string node, Operation operation)
    {
        await using var client = cluster.OpenClient(new ProcessId(0), node);
        using var deadline = new CancellationTokenSource(Hang.Limit);
        Completion completion;
        do
            completion = await client.InvokeAsync(operation, deadline.Token);
        while (completion is not Completion.Ok && !deadline.IsCancellationRequested);
        Console.WriteLine($"{operation.F} on {node}: {completion}");
    }
}
