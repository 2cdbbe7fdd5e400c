using DotNet.Testcontainers.Builders;
using RaftTorture.Docker.Compose;
using RaftTorture.Docker.Disks;
using RaftTorture.Docker.Helper;
using RaftTorture.Docker.Nodes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds;

namespace RaftTorture.Docker;

/// <summary>
/// The <c>docker</c> world before a cluster is created: the engine, the images, the helper container, and the faults that are possible
/// with it.
/// </summary>
/// <remarks>The helper container is running. The cluster takes everything over; without a cluster, disposal removes it.</remarks>
public static class PreparedDocker
{
    /// <summary>Connects to the engine, finds or builds the images, starts the helper container, cleans up after killed runs, and tries the plan's faults.</summary>
    /// <param name="system">The system to test; null for the reference node.</param>
    /// <param name="nodes">The programs or images of the reference nodes.</param>
    /// <param name="template">Describes the containers of the nodes; null for the image of the system.</param>
    /// <exception cref="ClusterException">No engine can be used. The message is one line that says what to do.</exception>
    /// <exception cref="PlanException">The system does not support the plan.</exception>
    public static async Task<PreparedWorld> OpenAsync(
        Plan plan, SystemFactory? system, NodeProgramOptions nodes, ContainerBuilder? template, CancellationToken cancellation)
    {
        if (system is null)
        {
            // A missing program is reported before the engine is asked for anything.
            nodes = nodes with
            {
                Binary = nodes.Image is null ? nodes.Located : null,
                OtherBinary = nodes.OtherImage is null ? nodes.OtherLocated : null,
            };
        }

        try
        {
            var engine = await ContainerEngine.ConnectAsync(cancellation);
            var labels = RunLabels.Create();
            HelperContainer? helper = null;
            try
            {
                var images = await FindImagesAsync(engine, labels);
                helper = await HelperContainer.StartAsync(engine, new HelperSpec($"{labels.Prefix}-helper", labels.All), cancellation);
                return await ProbeAsync(plan, engine, labels, images, helper, cancellation);
            }
            catch
            {
                // After a cancellation, the engine may still have created what was requested.
                await ContainerWorld.DismantleAsync(engine, helper, labels);
                throw;
            }
        }
        catch (Exception refused) when (refused.IsOfEngine())
        {
            throw new ClusterException(refused.InOneLine(), refused);
        }

        Task<ClusterImages> FindImagesAsync(ContainerEngine engine, RunLabels labels) =>
            system is null ? ClusterImages.FindAsync(engine, nodes, labels, cancellation)
            : template is null ? ClusterImages.FindAsync(engine, plan, system, cancellation)
            : ClusterImages.FindAsync(engine, template, system, labels, cancellation);
    }

    private static async Task<PreparedWorld> ProbeAsync(
        Plan plan, ContainerEngine engine, RunLabels labels, ClusterImages images, HelperContainer helper, CancellationToken cancellation)
    {
        var sweep = EngineSweep.EndAsync(engine, helper, cancellation);
        var whyNoFaketime = images.Compose is null ? null : "which a Compose file does not load";
        var machine = WorldAbilities.ProbeAsync(plan, images.System, helper, cancellation, whyNoFaketime);
        await Task.WhenAll(sweep, machine);
        var abilities = (await machine).Except(FaultKind.Memory, await new MemoryLimit(engine, helper.Id).WhyNotAsync(cancellation));
        abilities = abilities.InContainers(hasData: images.Data is not null, isCompose: images.Compose is not null);
        string[] notices = [.. images.Notices.Append(helper.Notice).OfType<string>(), .. await sweep];
        var world = PreparedWorld.For(
            plan, images.System, abilities, CreateWorld, () => ContainerWorld.DismantleAsync(engine, helper, labels));
        return world with { Node = images.Image };

        ContainerWorld CreateWorld(ClusterSetup setup)
        {
            var options = new DockerWorldOptions
            {
                Nodes = plan.Nodes,
                RunDirectory = setup.RunDirectory,
                ServedPorts = setup.System.ServedPorts,
                Data = images.Data ?? DataLayout.Default,
                AttacksData = images.Settings is not null && abilities.HasAny(WorldAbilities.DataFaults),
                DiskImages = HelperSpec.Disks,
                DiskBytes = (long)images.System.DiskSizeMib << 20,
                FiltersBridge = plan.LatencyMs > 0 || setup.HasNetworkFaults,
                Notices = notices,
                Image = images.Image,
                User = images.Settings?.User,
                Other = images.Other,
                Template = images.Template,
                Faketime = abilities.Faketime,
            };
            return images.Compose is { } project
                ? new ComposeWorld(engine, helper, labels, options, project)
                : new DockerWorld(engine, helper, labels, options);
        }
    }
}
