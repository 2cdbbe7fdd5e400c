using DotNet.Testcontainers.Builders;
using RaftTorture.Docker;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds;
using RaftTorture.Worlds.Local;
using RaftTorture.Worlds.Lockstep;
using RaftTorture.Worlds.Maelstrom;
using RaftTorture.Worlds.Netns;
using RaftTorture.Worlds.Ssh;

namespace RaftTorture.Engine;

/// <summary>Chooses the world of a run, by its plan and by what its system can do.</summary>
public static class WorldSelector
{
    /// <summary>
    /// Validates a plan and moves this program into its world. Call it once, before anything is printed or written: for <c>netns</c> the
    /// program starts again in new namespaces, and the call does not return.
    /// </summary>
    /// <exception cref="PlanException">The plan is wrong.</exception>
    /// <exception cref="ClusterException">This machine lacks something. The message says what, and how to install it.</exception>
    public static void Enter(ResolvedPlan resolved)
    {
        PlanValidation.Demand(resolved.Plan);
        foreach (var words in resolved.World.IsStepped ? SteppedNode.CheapCompilation.Select(each => each.Split('=')) : [])
            Environment.SetEnvironmentVariable(words[0], words[1]);
        if (resolved.World.NeedsNamespaces)
            NetnsReexec.Enter();
    }

    /// <summary>Finds the programs of the nodes, and the faults that work here. Starts no node.</summary>
    /// <param name="system">Null for the reference system and for Maelstrom's programs.</param>
    /// <param name="container">Describes the containers of the system; null for its own image.</param>
    /// <exception cref="PlanException">The world cannot run this system.</exception>
    /// <exception cref="ClusterException">A program or an image is missing.</exception>
    public static async Task<PreparedWorld> OpenAsync(
        Plan plan, SystemFactory? system, NodeProgramOptions programs, ContainerBuilder? container, CancellationToken cancellationToken)
    {
        var world = plan.Traits();
        if (system is not null && world.SpeaksMaelstrom)
            throw new PlanException($"{system.Name} cannot run in the maelstrom world");
        if (system?.Other is not null && !world.RunsTwoVersions)
            throw new PlanException(
                $"two versions of {SystemName.Parse(plan.System).Name} need --world netns or docker: the {plan.World} world runs one");
        if (system is { Other: not null, ComposeNodes: not null })
            throw new PlanException($"a Compose file starts one version of {system.Name}: for two, name an 'image' in the target file");
        if (system?.ComposeNodes is not null && world is { HasContainers: false, IsStepped: false })
            throw new PlanException($"{system.Name} is started by a Compose file, which needs --world docker");
        if (system?.ComposeNodes is { } services && !plan.Nodes.SequenceEqual(services))
            throw new PlanException($"the nodes of {plan.System} are the services {string.Join(", ", services)}: do not list other nodes");
        return plan.World switch
        {
            WorldCatalog.Maelstrom => MaelstromCluster.Open(plan),
            WorldCatalog.Docker => await PreparedDocker.OpenAsync(plan, system, programs.For(plan), container, cancellationToken),
            _ => await OpenProcessesAsync(plan, system, programs.For(plan), cancellationToken),
        };
    }

    private static async Task<PreparedWorld> OpenProcessesAsync(
        Plan plan, SystemFactory? system, NodeProgramOptions programs, CancellationToken cancellationToken)
    {
        programs.DemandNoImages(plan.World);
        var node = system is null ? programs.Located : plan.System;
        if (programs.OtherBinary is not null && !plan.Traits().RunsTwoVersions)
            throw new PlanException($"--other-node-binary needs --world netns: the {plan.World} world runs one version");
        var world = plan.World switch
        {
            WorldCatalog.Ssh => await SshWorld.OpenAsync(plan, system, node, cancellationToken),
            WorldCatalog.Netns => await NetnsWorld.OpenAsync(plan, await SystemAsync(), programs.OtherLocated, cancellationToken),
            WorldCatalog.Lockstep => await LockstepWorld.OpenAsync(plan, await SystemAsync(), Export(), cancellationToken),
            _ => await LocalWorld.OpenAsync(plan, await SystemAsync(), cancellationToken),
        };
        return world with { Node = node };

        Func<Task<ExportedContainers>>? Export() =>
            system is { NeedsImages: true } ? () => ContainerExport.OnceAsync(plan, system, cancellationToken) : null;

        async Task<SystemFactory> SystemAsync() => system ?? await SystemCatalog.ReferenceAsync(node);
    }
}
