using RaftTorture.Docker.Networks;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker.Compose;

/// <summary>
/// The <c>docker</c> world for a Compose file: Compose creates and starts all services, and the harness restarts the nodes.
/// </summary>
internal sealed class ComposeWorld(
    ContainerEngine engine, IKernel kernel, RunLabels labels, DockerWorldOptions options, ComposeProject project)
    : ContainerWorld(engine, kernel, labels, options)
{
    private readonly Lock _gate = new();

    /// <summary>The containers of the project, each with its service.</summary>
    private (string Service, string Id)[] _containers = [];

    /// <summary>The start of the whole project, in dependency order. All nodes share this one task.</summary>
    private Task? _starting;

    public override async Task PrepareAsync(CancellationToken cancellation)
    {
        try
        {
            using var free = (await FindFreeSubnetsAsync(cancellation)).GetEnumerator();
            project.Isolate(Labels, () => free.MoveNext() ? $"{free.Current}" : throw ClusterNetwork.NoSubnet(null));
            if (project.DataPath is not null)
                await MakeDisksAsync(cancellation);
            Endpoints = await MakeNodesAsync(cancellation);
            await project.RunAsync(Engine, Labels, ["up", "--no-start"], cancellation);
            _containers = await ComposeProject.ListContainersAsync(Engine, Labels, cancellation);
            if (project.DataPath is not null)
                await Task.WhenAll(Options.Nodes.Select(node => PrepareDataAsync(FindContainer(node), cancellation)));
        }
        catch (Exception refused) when (refused is KernelException || refused.IsOfEngine())
        {
            throw new ClusterException($"the Compose project cannot be created: {refused.InOneLine()}", refused);
        }
    }

    /// <remarks>The command line is that of the Compose file.</remarks>
    public override async Task<INodeProcess> LaunchAsync(
        NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation)
    {
        try
        {
            if (ContainerOf(node.Node) is not null)
                return await RestartAsync(node, log, cancellation);
            lock (_gate)
                _starting ??= project.RunAsync(Engine, Labels, ["up", "--detach", "--no-recreate"], cancellation);
            await _starting;
            return await FollowAsync(node, FindContainer(node.Node), log, output: null, cancellation);
        }
        catch (Exception refused) when (refused.IsOfEngine())
        {
            throw new ClusterException($"node {node.Node} cannot be started: {refused.InOneLine()}", refused);
        }
    }

    /// <summary>
    /// Also saves the logs that were not streamed during the run: those of the other services, and all of them if Compose failed.
    /// </summary>
    protected override async Task SaveFilesAsync()
    {
        await base.SaveFilesAsync();
        foreach (var (service, id) in _containers.Where(container => ContainerOf(container.Service) is null))
        {
            try
            {
                var directory = Directory.CreateDirectory(Path.Combine(Options.RunDirectory, "services")).FullName;
                await using var file = new StreamWriter(Path.Combine(directory, $"{service}.log"), append: true);
                await using var lines = new LineSplitter(line => file.WriteLine(Secrets.Known.OmitFrom(line)));
                using var output = await Engine.Api.Containers.GetContainerLogsAsync(
                    id, new ContainerLogsParameters { ShowStdout = true, ShowStderr = true }, CancellationToken.None);
                await output.CopyOutputToAsync(Stream.Null, lines, lines, CancellationToken.None);
            }
            catch (Exception lost) when (lost.IsOfEngine())
            {
                Notice($"the log of the service {service} could not be saved: {lost.InOneLine()}");
            }
        }
    }

    private async Task<NodeEndpoint[]> MakeNodesAsync(CancellationToken cancellation)
    {
        var reach = await NodeReach.FindAsync(Engine.Endpoint, Kernel, cancellation);
        var ports = await reach.ReserveAsync(Kernel, Options.Nodes.Length, Options.ServedPorts, cancellation);
        if (reach is NodeReach.Published { Notice: var notice })
            Notice(notice);
        return [.. Options.Nodes.Zip(ports, MakeNode)];

        NodeEndpoint MakeNode(string node, PublishedPorts? published)
        {
            var addresses = project.MakeNode(node, project.DataPath is null ? null : VolumeOf(node), published);
            return new NodeEndpoint(node, addresses[0], Options.Data.Path)
            {
                OtherAddresses = addresses[1..],
                Published = published,
                Shared = new SharedAddress(project.Cluster.Ports[node], ImmutableSortedDictionary<string, string>.Empty),
            };
        }
    }

    /// <exception cref="ClusterException">A subnet that the Compose file fixes is in use.</exception>
    private async Task<IEnumerable<Subnet>> FindFreeSubnetsAsync(CancellationToken cancellation)
    {
        var taken = new List<(string Network, IPNetwork Subnet)>();
        foreach (var network in await Engine.Api.Networks.ListNetworksAsync(new NetworksListParameters(), cancellation))
        {
            foreach (var pool in network.IPAM?.Config ?? [])
            {
                if (IPNetwork.TryParse(pool.Subnet, out var subnet))
                    taken.Add((network.Name, subnet));
            }
        }

        foreach (var (name, subnet) in project.FixedSubnets)
        {
            if (taken.Find(other => Overlap(other.Subnet, subnet)).Network is { } user)
            {
                throw new ClusterException(
                    $"{project.Cluster.Files[0]}: the network {name} has the fixed subnet {subnet}, which the network {user} is using: "
                    + "take that project down, or leave out the subnet and the fixed addresses, so that each run gets its own");
            }
        }

        taken.AddRange(project.FixedSubnets);
        return Subnet.From(Random.Shared.Next(256))
            .Where(subnet => !taken.Exists(other => Overlap(other.Subnet, IPNetwork.Parse($"{subnet}"))) && !subnet.IsOnThisMachine);

        static bool Overlap(IPNetwork one, IPNetwork other) => one.Contains(other.BaseAddress) || other.Contains(one.BaseAddress);
    }

    private string FindContainer(string node) => ComposeProject.FindContainer(_containers, node);
}
