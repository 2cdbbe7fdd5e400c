using System.Collections.Immutable;
using RaftTorture.Docker;
using RaftTorture.Docker.Helper;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Networks;
using RaftTorture.Docker.Nodes;
using RaftTorture.Linux;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds;
using RaftTorture.Worlds.Local;
using RaftTorture.Worlds.Maelstrom;
using RaftTorture.Worlds.Netns;
using RaftTorture.Worlds.Ssh;

namespace RaftTorture.Cli.Doctor;

/// <summary>Finds out what works on this machine by trying it, and undoes it afterwards.</summary>
public static class WorldChecks
{
    /// <summary>All worlds of this machine, in the order of <c>--help</c>.</summary>
    public static async Task<ImmutableArray<WorldHealth>> RunAsync(CancellationToken cancellation)
    {
        var node = await NodeAsync();
        return [.. await Task.WhenAll(
            LocalCheck.RunAsync(node, cancellation),
            NetnsCheck.RunAsync(node, cancellation),
            DockerCheck.RunAsync(node, cancellation),
            Task.FromResult(MaelstromCheck.Of()))];
    }

    /// <summary>The <c>ssh</c> world, with the hosts of a plan: starts agents like those of a run, and tries the faults there.</summary>
    public static async Task<ImmutableArray<WorldHealth>> RunOnHostsAsync(Plan plan, CancellationToken cancellation)
    {
        try
        {
            await using var hosts = await SshCluster.OpenAsync(plan, NodeFiles.None, [], cancellation);
            var faults = await FaultChecks.TryAsync(WorldCatalog.Ssh, hosts, await NodeAsync(), cancellation);
            return [new WorldHealth(WorldCatalog.Ssh, new Ability(true, $"agents on {string.Join(", ", plan.Nodes)}"), faults)];
        }
        catch (Exception failure) when (failure is KernelException or ClusterException)
        {
            return [WorldHealth.Absent(WorldCatalog.Ssh, failure.Message, "docs/worlds/ssh.md says what hosts need")];
        }
    }

    /// <summary>
    /// The optional features of the bundled reference node. If it is missing, the user supplies a node, which is assumed to have them all.
    /// </summary>
    private static async Task<NodeAbilities> NodeAsync()
    {
        try
        {
            return await NodeAbilities.AskAsync(NodeBinary.Locate());
        }
        catch (ClusterException)
        {
            return NodeAbilities.All;
        }
    }
}

/// <summary>The <c>local</c> world needs only .NET.</summary>
internal static class LocalCheck
{
    public static async Task<WorldHealth> RunAsync(NodeAbilities node, CancellationToken cancellation)
    {
        using var system = new ReferenceSystem(new ReferenceSystemOptions { ClusterId = "", Abilities = node });
        var abilities = await LocalWorld.AbilitiesAsync(system, FaultKindExtensions.BuiltIn, cancellation);
        return new WorldHealth(
            WorldCatalog.Local,
            new Ability(true, "processes on loopback"),
            FaultKindExtensions.BuiltIn
                .Where(kind => WorldCatalog.Has(WorldCatalog.Local, kind))
                .ToImmutableSortedDictionary(kind => kind, kind => abilities.Of(kind)!));
    }
}

/// <summary>The <c>netns</c> world: starts an agent in namespaces like those of a run, and tries the faults there. Everything ends with the agent.</summary>
internal static class NetnsCheck
{
    private const string World = "netns";

    public static async Task<WorldHealth> RunAsync(NodeAbilities node, CancellationToken cancellation)
    {
        var (ability, arguments) = new NetnsAbility().Probe();
        if (!ability.Works)
            return WorldHealth.Absent(World, ability);
        try
        {
            await using var inside = await AgentProcess.StartAsync(["unshare", .. arguments], cancellation);
            return new WorldHealth(World, ability, await FaultChecks.TryAsync(World, inside.Kernel, node, cancellation));
        }
        catch (Exception failure) when (failure is KernelException or ClusterException)
        {
            return WorldHealth.Absent(World, $"namespaces work, but the faults in them cannot be tried: {failure.Message}", "use --world local");
        }
    }
}

/// <summary>The <c>docker</c> world: starts a helper container like that of a run, and tries the faults there. The image remains for the next run.</summary>
internal static class DockerCheck
{
    private const string World = "docker";

    public static async Task<WorldHealth> RunAsync(NodeAbilities node, CancellationToken cancellation)
    {
        try
        {
            using var engine = await ContainerEngine.ConnectAsync(cancellation);
            return await WithHelperAsync(engine, node, cancellation);
        }
        catch (Exception failure) when (failure.IsOfEngine())
        {
            return WorldHealth.Absent(World, failure.InOneLine(), "install an engine with apt-get install docker.io, or let this user use it with sudo usermod -aG docker $USER and log in again");
        }
    }

    private static async Task<WorldHealth> WithHelperAsync(ContainerEngine engine, NodeAbilities node, CancellationToken cancellation)
    {
        try
        {
            var labels = RunLabels.OfOwn($"doctor-{Guid.NewGuid():n}");
            await using var helper = await HelperContainer.StartAsync(engine, new HelperSpec($"{labels.Prefix}-helper", labels.All), cancellation);
            var nodeReach = await NodeReach.FindAsync(engine.Endpoint, helper.Kernel, cancellation);
            var words = $"an engine{(engine.IsPodman ? " (Podman)" : "")}, version {engine.About.Version}, and a helper container";
            if (nodeReach is NodeReach.Published { Notice: var notice })
                words += $"; {notice}";
            var faults = await FaultChecks.TryAsync(World, helper.Kernel, node, cancellation);
            if (await new MemoryLimit(engine, helper.Id).WhyNotAsync(cancellation) is { } missing)
                faults = faults.SetItem(FaultKind.Memory, missing);
            return new WorldHealth(World, new Ability(true, words), faults);
        }
        catch (Exception failure) when (failure is KernelException or ClusterException)
        {
            return WorldHealth.Absent(World, failure.Message, "docs/worlds/containers.md describes the helper container");
        }
    }
}

/// <summary>The <c>maelstrom</c> world needs only a program to test.</summary>
internal static class MaelstromCheck
{
    public static WorldHealth Of() => new(
        WorldCatalog.Maelstrom,
        new Ability(true, "programs that speak Maelstrom's protocol"),
        FaultKindExtensions.BuiltIn
            .Where(kind => WorldCatalog.Has(WorldCatalog.Maelstrom, kind))
            .ToImmutableSortedDictionary(kind => kind, OfKind));

    private static Ability OfKind(FaultKind kind) => MaelstromCluster.FindLack(kind)
        ?? new Ability(true, kind is FaultKind.Kill or FaultKind.Pause ? "signals" : "the harness is the network");
}

/// <summary>Tries every fault family on a machine, as a run does before it starts.</summary>
internal static class FaultChecks
{
    public static async Task<ImmutableSortedDictionary<FaultKind, Ability>> TryAsync(string world, IKernel kernel, NodeAbilities node, CancellationToken cancellation)
    {
        using var system = new ReferenceSystem(new ReferenceSystemOptions { ClusterId = "", Abilities = node });
        var kinds = FaultKindExtensions.BuiltIn.Where(kind => WorldCatalog.Has(world, kind)).ToArray();
        var abilities = await WorldAbilities.ProbeAsync(system, kernel, kinds, cancellation);
        if (abilities.Of(FaultKind.Point) is { Works: true } point && abilities.Of(FaultKind.Power) is { Works: false })
        {
            var words = $"{point.Words}, but no power cuts: leave them out of --point-effects";
            abilities = abilities.With(FaultKind.Point, point with { Words = words });
        }

        return kinds.ToImmutableSortedDictionary(kind => kind, kind => abilities.Of(kind) ?? Ability.Missing("not implemented in this world", "use another --world"));
    }
}
