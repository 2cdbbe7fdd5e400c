using System.Collections.Concurrent;
using DotNet.Testcontainers.Containers;
using RaftTorture.Docker.Networks;
using RaftTorture.Docker.Nodes;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker;

/// <summary>
/// The <c>docker</c> world. Each node is a container with a fixed address on a private bridge, and with the node's volume.
/// </summary>
/// <remarks>A node gets a new container only if a start needs another image or command line.</remarks>
internal sealed class DockerWorld(ContainerEngine engine, IKernel kernel, RunLabels labels, DockerWorldOptions options)
    : ContainerWorld(engine, kernel, labels, options)
{
    private static readonly TimeSpan EndInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>For each node, the image and the command line of its container.</summary>
    private readonly ConcurrentDictionary<string, string?[]> _commands = new();
    private NodeContainerFactory? _containers;
    private int _launches;

    public override async Task PrepareAsync(CancellationToken cancellation)
    {
        if (Options.Nodes.Length > Subnet.Room)
            throw new ClusterException($"{Options.Nodes.Length} nodes do not fit into one network of containers: at most {Subnet.Room}");
        try
        {
            var nodeReach = await NodeReach.FindAsync(Engine.Endpoint, Kernel, cancellation);
            var network = ClusterNetwork.CreateAsync(Engine, nodeReach, Options.Template.PublishesPorts(), Labels, cancellation);
            var ports = nodeReach.ReserveAsync(Kernel, Options.Nodes.Length, Options.ServedPorts, cancellation);
            var sysctls = TcpRetrySettings.SysctlsAsync(Kernel, cancellation);
            await Task.WhenAll(network, ports, sysctls, MakeDisksAsync(cancellation));
            _containers = new NodeContainerFactory(Engine, await network, Labels, await sysctls, Options);
            Endpoints = [.. Options.Nodes.Zip(await ports).Select((each, index) =>
                new NodeEndpoint(each.First, _containers.Network.Subnet.AddressOf(index), Options.Data.Path) { Published = each.Second })];
            if (nodeReach is NodeReach.Published { Notice: var notice })
                Notice(notice);
        }
        catch (Exception refused) when (refused is KernelException || refused.IsOfEngine())
        {
            throw new ClusterException($"the cluster's network and volumes cannot be created: {refused.InOneLine()}", refused);
        }
    }

    public override async Task<INodeProcess> LaunchAsync(
        NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation)
    {
        if (isOtherVersion && Options.Other is null)
            throw new ClusterException("there is no other version to start a node from: name one with --other-node-image");
        var image = isOtherVersion || launch.IsOfSecondVersion ? Options.Other!.Image : Options.Image;
        var program = isOtherVersion ? Options.Other!.Program : launch.Program;
        string?[] command = [image, .. program, .. launch.Arguments, launch.Directory, .. launch.Environment.Select(each => $"{each}")];
        try
        {
            if (ContainerOf(node.Node) is { } before)
            {
                if (_commands.TryRemove(node.Node, out var earlier) && earlier.SequenceEqual(command))
                {
                    _commands[node.Node] = command;
                    await ResetFaketimeAsync(node.Node, before, cancellation);
                    return await RestartAsync(node, log, cancellation);
                }

                await Engine.RemoveContainerAsync(before, cancellation);
            }

            var container = await StartNewAsync(node, image, launch with { Program = program }, cancellation);
            _commands[node.Node] = command;
            return await FollowAsync(node, container, log, output: null, cancellation);
        }
        catch (Exception refused) when (refused.IsOfEngine())
        {
            throw new ClusterException($"node {node.Node} cannot be started from image {image}: {refused.InOneLine()}", refused);
        }
    }

    public override FaketimePlace? FaketimeOf(string node) => Options.Faketime is null ? null : NodeContainerFactory.FaketimePlace;

    /// <returns>The id of the container.</returns>
    private async Task<string> StartNewAsync(NodeEndpoint node, string image, NodeLaunch launch, CancellationToken cancellation)
    {
        var containers = _containers ?? throw new InvalidOperationException("the world is not prepared");
        var name = $"{Labels.Prefix}-{node.Node}-{Interlocked.Increment(ref _launches)}";
        launch = FaketimeOf(node.Node) is { } place ? launch.With(place.Environment) : launch;
        var container = containers.Of(name, image, node, launch, VolumeOf(node.Node));

        // This event is Testcontainers' only hook between the creation and the start.
        container.Created += (_, _) => Task.Run(() => PrepareDataAsync(name, cancellation), cancellation).GetAwaiter().GetResult();
        var publishesPorts = node.Published is not null || Options.Template.PublishesPorts();
        await (publishesPorts ? StartPublishedAsync(container, name, cancellation) : container.LaunchAsync(cancellation));
        containers.Network.DemandReach(Engine);
        return container.Id;
    }

    /// <summary>Resets libfaketime in a container, so that every start begins with the correct time.</summary>
    private Task ResetFaketimeAsync(string node, string container, CancellationToken cancellation) => FaketimeOf(node) is { } place
        ? new ContainerFiles(Engine, container).WriteAsync(place.File, FaketimePlace.Truth, cancellation)
        : Task.CompletedTask;

    /// <summary>Starts a container with published ports.</summary>
    /// <remarks>
    /// Testcontainers waits 15 s until the ports are bound. They never are if the container has exited, so this also polls for its exit.
    /// </remarks>
    private async Task StartPublishedAsync(IContainer container, string name, CancellationToken cancellation)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var starting = container.LaunchAsync(enough.Token);
        while (await Task.WhenAny(starting, Task.Delay(EndInterval, cancellation)) != starting)
        {
            if (await HasEndedAsync(name, cancellation))
                await enough.CancelAsync();
        }

        // This is not a failure here: the container has exited, and <see cref="ContainerProcess.Ended"/> reports its exit code.
        var isCutShort = enough.IsCancellationRequested && !cancellation.IsCancellationRequested;
        await starting.ConfigureAwait(isCutShort ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None);
    }

    private async Task<bool> HasEndedAsync(string name, CancellationToken cancellation)
    {
        var ended = new Dictionary<string, IDictionary<string, bool>> { ["name"] = Only(name), ["status"] = Only("exited") };
        return (await Engine.Api.Containers.ListContainersAsync(new ContainersListParameters { All = true, Filters = ended }, cancellation))
            .Count > 0;

        static Dictionary<string, bool> Only(string value) => new() { [value] = true };
    }
}
