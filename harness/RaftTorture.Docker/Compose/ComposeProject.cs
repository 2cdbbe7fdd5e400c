using System.Net.Sockets;
using RaftTorture.Docker.Nodes;
using RaftTorture.Systems.Described;
using RaftTorture.Worlds.Netns;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Docker.Compose;

/// <summary>The user's Compose project, changed so that faults can be injected into it and it shares nothing with other projects.</summary>
/// <remarks>
/// The changes are made in the model that Compose has printed. An override file could add to the user's file, but not take away its
/// published ports and container names.
/// </remarks>
internal sealed class ComposeProject
{
    private const string ServiceLabel = "com.docker.compose.service";

    private readonly ComposeModel _model;
    private readonly ComposeService[] _nodes;
    private readonly Dictionary<string, ContainerNames> _names = [];

    /// <summary>The networks between the nodes.</summary>
    private readonly string[] _shared;

    /// <param name="dataPath">The path at which each node gets its own disk; null if nodes get none.</param>
    /// <exception cref="ClusterException">Faults could not be injected into these services, or one of them could write to the user's files
    /// or volumes.</exception>
    public ComposeProject(ComposeProgram program, ComposeModel model, ComposeCluster cluster, string? dataPath)
    {
        (Program, _model, Cluster, DataPath) = (program, model, cluster, dataPath);
        _nodes = [.. cluster.Nodes.Select(FindService)];
        _shared = [.. _nodes.SelectMany(node => node.Networks).CountBy(name => name)
            .Where(network => network.Value > 1 || _nodes.Length == 1)
            .Select(network => network.Key)];
        if (_nodes.Select(WhyUnfit).Concat(_shared.Select(WhyUnfit)).OfType<string>().FirstOrDefault() is { } why)
            throw new ClusterException($"{cluster.Files[0]}: {why}");
        LastingMount[] lasting = [.. LastingMounts.Find(model, cluster, dataPath)];
        if (Array.FindAll(lasting, mount => !cluster.Allows(mount)) is [_, ..] refused)
            throw new ClusterException(LastingMounts.Refusal(refused, cluster, dataPath));
        Notices =
        [
            .. lasting.Select(mount => $"{mount}, which outlives the run: the next run will find this run's files there"),
            .. LastingMounts.FindUnchecked(model),
        ];
    }

    public ComposeProgram Program { get; }

    public ComposeCluster Cluster { get; }

    public string? DataPath { get; }

    public IEnumerable<string> NodeImages => _nodes.Select(node => node.Fields.Text("image")).OfType<string>();

    public IReadOnlyList<string> Notices { get; }

    /// <exception cref="PlanException">The plan does not fit the target file.</exception>
    /// <exception cref="ClusterException">Compose is missing or refuses the file, or the services cannot be tested.</exception>
    public static async Task<ComposeProject> LoadAsync(Plan plan, ComposeCluster cluster, string? dataPath, CancellationToken cancellation)
    {
        if (!plan.NodeArguments.IsEmpty)
            throw new PlanException($"the nodes of {plan.System} take no arguments: its Compose file says how they start");
        var program = await ComposeProgram.FindAsync(cancellation);
        return new ComposeProject(program, await program.ReadAsync(cluster.Files, cancellation), cluster, dataPath);
    }

    /// <summary>The containers that Compose has created for a run, each with its service.</summary>
    public static async Task<(string Service, string Id)[]> ListContainersAsync(
        ContainerEngine engine, RunLabels labels, CancellationToken cancellation) =>
    [
        .. (await engine.Api.Containers.ListContainersAsync(new() { All = true, Filters = labels.Filter }, cancellation))
            .Where(container => container.Labels?.ContainsKey(ServiceLabel) is true)
            .Select(container => (container.Labels![ServiceLabel], container.ID)),
    ];

    /// <exception cref="ClusterException">The node has no container.</exception>
    public static string FindContainer((string Service, string Id)[] containers, string node) =>
        Array.Find(containers, container => container.Service == node).Id
        ?? throw new ClusterException($"Compose created no container for {node}: if the service has a profile, set COMPOSE_PROFILES");

    /// <summary>Runs a command of Compose. The project goes through standard input, because its variables may be secrets.</summary>
    /// <exception cref="EngineException">The engine has stopped answering. Compose might otherwise wait forever.</exception>
    public Task<string> RunAsync(ContainerEngine engine, RunLabels labels, string[] command, CancellationToken cancellation)
    {
        var directory = Path.GetDirectoryName(Cluster.Files[0])!;
        string[] options = ["--project-name", labels.Prefix, "--project-directory", directory, "--file", "-"];
        return engine.Watchdog.WatchAsync(token => Program.RunAsync(options, command, $"{_model}", token), limit: null, cancellation);
    }

    /// <summary>
    /// Prepares the project for lockstep. It removes the other services, and the nodes' networks, ports and data, which that world provides
    /// itself.
    /// </summary>
    /// <returns>Notices that name those services, and the settings that lockstep does not apply.</returns>
    /// <exception cref="PlanException">The nodes need something that lockstep does not have.</exception>
    public IReadOnlyList<string> KeepOnlyNodes()
    {
        if (_nodes.Select(node => LockstepSettings.WhyRefused(node, _nodes, DataPath)).OfType<string>().FirstOrDefault() is { } why)
            throw ContainerExport.Unsteppable(why);
        string[] others = [.. _model.Services.Select(service => service.Name).Except(Cluster.Nodes)];
        List<string> notices = [.. LockstepSettings.DescribeIgnored(_nodes)];
        if (others.Length > 0)
            notices.Add($"only the nodes run in lockstep, without the services {string.Join(", ", others)}");
        foreach (var name in others)
            _model.Root.Ensure("services").Children.Remove(name);
        _model.Root.Children.Remove("networks");
        foreach (var node in _nodes)
        {
            _names[node.Name] = ReadNames(node);
            node.Fields.Children["volumes"] = new YamlSequenceNode(node.Mounts.Where(e => !e.IsAt(DataPath)).Select(mount => mount.Entry));
            foreach (var field in (string[])["networks", "ports", "links", "external_links", "hostname", "domainname"])
                node.Fields.Children.Remove(field);
            node.Fields.Set("network_mode", "none");
        }

        return notices;
    }

    /// <summary>
    /// The host names of a node, available after <see cref="KeepOnlyNodes"/>. The extra hosts are left out, because they are read from the
    /// engine, which reports them in a single format.
    /// </summary>
    public ContainerNames NamesOf(string node) => _names[node];

    /// <summary>Whether Compose may copy files into the container of a node.</summary>
    public bool HasOwnFiles(string node) =>
        (FindService(node).Fields.Find("configs") ?? FindService(node).Fields.Find("secrets")) is not null;

    /// <summary>The subnets that the file itself gives to networks which the run will create.</summary>
    public IEnumerable<(string Network, IPNetwork Subnet)> FixedSubnets =>
        from name in _model.Services.SelectMany(service => service.Networks).Distinct()
        where !_model.Network(name).IsExternal
        from subnet in FindSubnets(_model.Network(name))
        select (name, subnet);

    /// <summary>Gives the project the names and labels of a run, and each network without addresses a subnet.</summary>
    /// <param name="freeSubnet">Returns a new unused subnet at each call; null if no service has a network.</param>
    public void Isolate(RunLabels labels, Func<string>? freeSubnet)
    {
        _model.Root.Children.Remove("name");
        RemoveReplacedVolumes();
        foreach (var service in _model.Services)
            Isolate(service, labels);
        var networks = _model.Services.SelectMany(service => service.Networks).Distinct()
            .Select(name => (Name: name, Fields: _model.Network(name)))
            .ToArray();
        foreach (var (name, fields) in networks.Concat(_model.Root.Entries("volumes")).Where(each => !each.Fields.IsExternal))
        {
            fields.Set("name", $"{labels.Prefix}_{name}");
            AddLabels(fields, labels);
        }

        foreach (var network in networks.Select(each => each.Fields).Where(NeedsSubnet))
            network.Ensure("ipam").Children["config"] = new YamlSequenceNode(new YamlMappingNode { { "subnet", freeSubnet!() } });
    }

    /// <summary>
    /// Makes a service a node: it keeps its addresses, stays down after a kill, and publishes only what the harness needs.
    /// </summary>
    /// <param name="volume">The volume of its disk; null if it gets none.</param>
    /// <param name="published">The ports that the engine publishes; null if the harness needs none.</param>
    /// <returns>Its addresses in the networks between the nodes.</returns>
    public ImmutableArray<IPAddress> MakeNode(string name, string? volume, PublishedPorts? published)
    {
        var node = FindService(name);
        node.Fields.Set("restart", "no");
        (node.Fields.Find("deploy") as YamlMappingNode)?.Children.Remove("restart_policy");
        node.Fields.Children["ports"] = new YamlSequenceNode(
            published?.Ports.Keys.Select(port => ComposeYaml.Quote($"{published.AuthorityOf(port)}:{Cluster.Ports[name][port]}")) ?? []);
        if (volume is not null)
        {
            _model.Root.Ensure("volumes").Children[volume] = new YamlMappingNode { { "external", "true" }, { "name", volume } };
            var disk = new YamlMappingNode { { "type", "volume" }, { "source", volume }, { "target", DataPath!.Replace("$", "$$") } };
            var others = node.Mounts.Where(mount => !mount.IsAt(DataPath)).Select(mount => mount.Entry);
            node.Fields.Children["volumes"] = new YamlSequenceNode(others.Append(disk));
        }

        return [.. _shared.Select(network => FixAddress(node, network))];
    }

    /// <summary>The Compose file, with all changes so far.</summary>
    public override string ToString() => _model.ToString();

    /// <summary>
    /// Removes the volumes that <c>data</c> replaces. They must not even be created, because their driver might delete the user's files
    /// when they are removed.
    /// </summary>
    private void RemoveReplacedVolumes()
    {
        var used = _model.Services
            .SelectMany(service => service.Mounts.Where(mount => !(Cluster.Nodes.Contains(service.Name) && mount.IsAt(DataPath))))
            .Select(mount => mount.Source).OfType<string>();
        foreach (var name in _model.Root.Entries("volumes").Select(volume => volume.Name).Except(used))
            _model.Root.Ensure("volumes").Children.Remove(name);
    }

    private static ContainerNames ReadNames(ComposeService node)
    {
        var aliases = node.Fields.Entries("networks").SelectMany(each => each.Fields.Items("aliases")).Select(name => $"{name}");
        return new ContainerNames
        {
            Host = node.Fields.Text("hostname"),
            Domain = node.Fields.Text("domainname"),
            Aliases = [.. aliases.Append(node.Fields.Text("container_name")).Append(node.Fields.Text("hostname")).OfType<string>()],
            Links = node.Links,
        };
    }

    private static void Isolate(ComposeService service, RunLabels labels)
    {
        // Force the logging driver. With another one, which may be the engine's default, the log cannot be read or goes to the user's
        // collector.
        service.Fields.Children["logging"] = new YamlMappingNode { { "driver", ContainerProcess.LogDriver } };
        AddLabels(service.Fields, labels);
        if (service.Fields.Find("build") is YamlMappingNode build && service.Fields.Text("image") is null)
            AddLabels(build, labels);
        foreach (var network in service.Networks)
        {
            // A container name must be unique in the engine, so it is kept only as a network alias.
            var joined = service.Fields.Ensure("networks").Ensure(network);
            if (service.Fields.Text("container_name") is { } name)
                joined.Children["aliases"] = new YamlSequenceNode(joined.Items("aliases").Union([ComposeYaml.Quote(name)]));
        }

        service.Fields.Children.Remove("container_name");
    }

    private static void AddLabels(YamlMappingNode fields, RunLabels labels)
    {
        foreach (var (name, value) in labels.All)
            fields.Ensure("labels").Set(name, value);
    }

    /// <summary>
    /// Gives a node a fixed address in a network. The engine assigns addresses from the start of a subnet, so fixed ones are taken from the
    /// end of its first 256.
    /// </summary>
    private IPAddress FixAddress(ComposeService node, string network)
    {
        var joined = node.Fields.Ensure("networks").Ensure(network);
        if (joined.Text("ipv4_address") is { } fixedAlready)
            return IPAddress.Parse(fixedAlready);
        var subnet = FindSubnet(_model.Network(network))!.Value;
        var taken = _model.Root.AllNodes.OfType<YamlScalarNode>().Select(text => text.Value).ToHashSet();
        var first = subnet.BaseAddress.GetAddressBytes();
        var address = Enumerable.Range(2, Math.Max(0, (1 << Math.Min(8, 32 - subnet.PrefixLength)) - 3)).Reverse()
            .Select(offset => new IPAddress([.. first[..3], (byte)(first[3] + offset)]))
            .FirstOrDefault(candidate => !taken.Contains($"{candidate}"))
            ?? throw new ClusterException($"the network {network} has no free address for {node.Name} in {subnet}");
        joined.Set("ipv4_address", $"{address}");
        return address;
    }

    private static bool NeedsSubnet(YamlMappingNode network) =>
        !network.IsExternal && network.Text("driver") is null or "bridge" && FindSubnet(network) is null;

    private static IPNetwork? FindSubnet(YamlMappingNode network) =>
        FindSubnets(network).Cast<IPNetwork?>().FirstOrDefault(subnet => subnet?.BaseAddress.AddressFamily == AddressFamily.InterNetwork);

    private static IEnumerable<IPNetwork> FindSubnets(YamlMappingNode network) =>
        ((network.Find("ipam") as YamlMappingNode)?.Items("config") ?? []).OfType<YamlMappingNode>()
            .Select(pool => IPNetwork.TryParse(pool.Text("subnet"), out var subnet) ? subnet : (IPNetwork?)null)
            .OfType<IPNetwork>();

    private ComposeService FindService(string name) =>
        _model.Services.FirstOrDefault(service => service.Name == name) ?? throw new ClusterException(
            $"{Cluster.Files[0]} has no service '{name}': there are {string.Join(", ", _model.Services.Select(service => service.Name))}");

    private string? WhyUnfit(ComposeService node) =>
        node.Fields.Text("network_mode") is { } mode ? $"{node.Name} has network_mode: {mode}, but each node needs an address of its own"
        : (node.Fields.Text("scale") ?? (node.Fields.Find("deploy") as YamlMappingNode)?.Text("replicas")) is { } replicas and not "1"
            ? $"{node.Name} has {replicas} replicas, but each node must be a separate service"
        : _shared.Length == 0 ? "the nodes have no network in common"
        : _shared.Except(node.Networks).FirstOrDefault() is { } network
            ? $"{node.Name} is not in the network {network}, which other nodes share: a network must join all nodes, or at most one"
        : null;

    private string? WhyUnfit(string name) => _model.Network(name) switch
    {
        var network when network.IsExternal => $"the network {name} of the nodes is external, but faults need one that belongs to the run",
        var network when network.Text("driver") is { } driver and not "bridge" =>
            $"the network {name} is {driver}, but faults need a bridge",
        var network when network.Text("enable_ipv6") == "true" => $"the network {name} has IPv6, which partitions would not cut",
        _ => null,
    };
}
