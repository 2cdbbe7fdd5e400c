using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using RaftTorture.Docker;
using RaftTorture.Docker.Helper;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Networks;
using RaftTorture.Docker.Nodes;
using RaftTorture.Linux;
using RaftTorture.Linux.Agent;
using RaftTorture.Running;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds;
using RaftTorture.Worlds.Local;
using RaftTorture.Worlds.Maelstrom;
using RaftTorture.Worlds.Netns;
using RaftTorture.Worlds.Ssh;

namespace RaftTorture.Cli.Doctor;

/// <summary>Finds out what works on this machine by trying it, and undoes it afterwards.</summary>
internal static class WorldChecks
{
    /// <summary>All worlds of this machine, in the order of <c>--help</c>.</summary>
    public static async Task<ImmutableArray<WorldHealth>> RunAsync(CancellationToken cancellation)
    {
        var node = await NodeAsync();
        return [.. await Task.WhenAll(
            CheckLocalAsync(node, cancellation),
            CheckNetnsAsync(node, cancellation),
            CheckDockerAsync(node, cancellation),
            Task.FromResult(CheckMaelstrom()))];
    }

    /// <summary>The <c>ssh</c> world, with the hosts of a plan: starts agents like those of a run, and tries the faults there.</summary>
    public static async Task<ImmutableArray<WorldHealth>> RunOnHostsAsync(Plan plan, CancellationToken cancellation)
    {
        try
        {
            await using var hosts = await SshCluster.OpenAsync(plan, NodeFiles.None, [], cancellation);
            var faults = await TryFaultsAsync(WorldCatalog.Ssh, hosts, await NodeAsync(), cancellation);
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

    /// <summary>The <c>local</c> world needs only .NET.</summary>
    private static async Task<WorldHealth> CheckLocalAsync(NodeAbilities node, CancellationToken cancellation)
    {
        using var system = new ReferenceSystem(new ReferenceSystemOptions { ClusterId = "", Abilities = node });
        var abilities = await LocalWorld.AbilitiesAsync(system, FaultKindExtensions.BuiltIn, cancellation);
        return new WorldHealth(
            WorldCatalog.Local,
            new Ability(true, "processes on loopback"),
            KindsOf(WorldCatalog.Local).ToImmutableSortedDictionary(kind => kind, kind => abilities.Of(kind)!));
    }

    /// <summary>Tries the faults with an agent in namespaces like those of a run. Everything ends with the agent.</summary>
    private static async Task<WorldHealth> CheckNetnsAsync(NodeAbilities node, CancellationToken cancellation)
    {
        var (ability, arguments) = new NetnsAbility().Probe();
        if (!ability.Works)
            return WorldHealth.Absent(WorldCatalog.Netns, ability);
        try
        {
            using var agent = Process.Start(ExternalProgram.StartInfo(["unshare", .. arguments, .. OwnProgram.Command(), "agent"]))!;
            try
            {
                var (replies, requests) = (agent.StandardOutput.BaseStream, agent.StandardInput.BaseStream);
                await using var inside = await AgentKernel.OpenAsync(replies, requests, cancellation);
                return new WorldHealth(WorldCatalog.Netns, ability, await TryFaultsAsync(WorldCatalog.Netns, inside, node, cancellation));
            }
            finally
            {
                // The agent undoes everything and ends when its connection closes.
                if (!agent.WaitForExit(TimeSpan.FromSeconds(5)))
                    agent.Kill(entireProcessTree: true);
            }
        }
        catch (Exception failure) when (failure is KernelException or ClusterException or Win32Exception)
        {
            return WorldHealth.Absent(
                WorldCatalog.Netns, $"namespaces work, but the faults in them cannot be tried: {failure.Message}", "use --world local");
        }
    }

    /// <summary>Tries the faults in a helper container like that of a run. The image remains for the next run.</summary>
    private static async Task<WorldHealth> CheckDockerAsync(NodeAbilities node, CancellationToken cancellation)
    {
        try
        {
            using var engine = await ContainerEngine.ConnectAsync(cancellation);
            return await WithHelperAsync(engine, node, cancellation);
        }
        catch (Exception failure) when (failure.IsOfEngine())
        {
            return WorldHealth.Absent(WorldCatalog.Docker, failure.InOneLine(), "install an engine with apt-get install docker.io, "
                + "or let this user use it with sudo usermod -aG docker $USER and log in again");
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
            var faults = await TryFaultsAsync(WorldCatalog.Docker, helper.Kernel, node, cancellation);
            if (await new MemoryLimit(engine, helper.Id).WhyNotAsync(cancellation) is { } missing)
                faults = faults.SetItem(FaultKind.Memory, missing);
            return new WorldHealth(WorldCatalog.Docker, new Ability(true, words), faults);
        }
        catch (Exception failure) when (failure is KernelException or ClusterException)
        {
            return WorldHealth.Absent(WorldCatalog.Docker, failure.Message, "docs/worlds/containers.md describes the helper container");
        }
    }

    /// <summary>The <c>maelstrom</c> world needs only a program to test.</summary>
    private static WorldHealth CheckMaelstrom() => new(
        WorldCatalog.Maelstrom,
        new Ability(true, "programs that speak Maelstrom's protocol"),
        KindsOf(WorldCatalog.Maelstrom).ToImmutableSortedDictionary(kind => kind, OfKind));

    private static FaultKind[] KindsOf(string world) => [.. FaultKindExtensions.BuiltIn.Where(kind => WorldCatalog.Has(world, kind))];

    private static Ability OfKind(FaultKind kind) => MaelstromCluster.FindLack(kind)
        ?? new Ability(true, kind is FaultKind.Kill or FaultKind.Pause ? "signals" : "the harness is the network");

    /// <summary>Tries every fault family on a machine, as a run does before it starts.</summary>
    private static async Task<ImmutableSortedDictionary<FaultKind, Ability>> TryFaultsAsync(
        string world, IKernel kernel, NodeAbilities node, CancellationToken cancellation)
    {
        using var system = new ReferenceSystem(new ReferenceSystemOptions { ClusterId = "", Abilities = node });
        var kinds = KindsOf(world);
        var abilities = await WorldAbilities.ProbeAsync(system, kernel, kinds, cancellation);
        if (abilities.Of(FaultKind.Point) is { Works: true } point && abilities.Of(FaultKind.Power) is { Works: false })
        {
            var words = $"{point.Words}, but no power cuts: leave them out of --point-effects";
            abilities = abilities.With(FaultKind.Point, point with { Words = words });
        }

        return kinds.ToImmutableSortedDictionary(kind => kind, kind => abilities.Of(kind) ?? Ability.Missing("not implemented in this world", "use another --world"));
    }
}
