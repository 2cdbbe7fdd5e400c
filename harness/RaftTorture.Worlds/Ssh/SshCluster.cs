using System.Net.NetworkInformation;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Connections;
using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.Hosts;
using RaftTorture.Linux.LinkProbes;
using RaftTorture.Linux.Packets;
using RaftTorture.Worlds.Network;

namespace RaftTorture.Worlds.Ssh;

/// <summary>
/// All hosts as one kernel, so that the injectors of the other worlds work here too. A request about the network is split among the hosts,
/// and their replies are joined. Requests about one node go to the kernel that <see cref="For"/> returns.
/// </summary>
internal sealed class SshCluster : IKernel
{
    /// <summary>The path of a node's network namespace. A node runs in the network of its host, like the agent.</summary>
    public const string OwnNetwork = "/proc/self/ns/net";

    /// <summary>The ports of the system under test.</summary>
    private readonly ImmutableArray<int> _ports;

    /// <summary>The addresses and echo ports at which other hosts probe each node.</summary>
    private ImmutableArray<ProbedNode> _probed = [];

    /// <summary>Why network faults cannot be injected between the hosts; null if they can.</summary>
    private Ability? _noNetworkFaults;

    private SshCluster(ImmutableArray<SshHost> hosts, ImmutableArray<int> ports) => (Hosts, _ports) = (hosts, ports);

    /// <summary>The hosts, in the order of the plan's nodes.</summary>
    public ImmutableArray<SshHost> Hosts { get; }

    /// <summary>Starts an agent on each host of a plan.</summary>
    /// <param name="ports">The ports that the nodes will use.</param>
    /// <exception cref="ClusterException">A host cannot be reached or used. The message names it.</exception>
    /// <exception cref="PlanException">The plan's options for ssh are wrong.</exception>
    public static async Task<SshCluster> OpenAsync(Plan plan, NodeFiles files, ImmutableArray<int> ports, CancellationToken cancellation)
    {
        SshCommand.Validate(plan);
        var surveys = await Task.WhenAll(plan.Nodes.Select(host => HostSurvey.TakeAsync(plan, host, cancellation)));
        if (WhyUnfit(surveys) is { } why)
            throw new ClusterException(why);
        var archive = await HostArchive.PackAsync(surveys[0].Platform, files, cancellation);
        var starts = surveys.Select(survey => SshHost.StartAsync(plan, survey, archive, cancellation)).ToArray();
        await ((Task)Task.WhenAll(starts)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var cluster = new SshCluster([.. starts.Where(start => start.IsCompletedSuccessfully).Select(start => start.Result)], ports);
        try
        {
            await Task.WhenAll(starts);
            if (cluster.Hosts.FirstOrDefault(host => host.IsShared) is { } shared)
                throw new ClusterException($"another run is using host {shared.Name}: a host supports one run at a time");
            await cluster.PrepareNetworkAsync(cancellation);
            return cluster;
        }
        catch (Exception failure)
        {
            await cluster.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (failure is KernelException)
                throw new ClusterException(failure.Message, failure);
            throw;
        }
    }

    /// <summary>Removes what dead runs left on the hosts of a plan. It does not touch what belongs to a running harness.</summary>
    /// <returns>A sentence for each thing that was removed, and for each host that could not be searched.</returns>
    public static async Task<IReadOnlyList<string>> CleanAsync(Plan plan, CancellationToken cancellation)
    {
        SshCommand.Validate(plan);
        var sentences = new List<string>();
        foreach (var name in plan.Nodes)
        {
            try
            {
                var survey = await HostSurvey.TakeAsync(plan, name, cancellation);
                var archive = await HostArchive.PackAsync(survey.Platform, NodeFiles.None, cancellation);
                await using var host = await SshHost.StartAsync(plan, survey, archive, cancellation);
                sentences.AddRange(await SweepAsync(host, cancellation));
            }
            catch (Exception failure) when (failure is ClusterException or KernelException)
            {
                sentences.Add($"could not search: {failure.Message}");
            }
        }

        return sentences;
    }

    /// <returns>A sentence for each thing of dead runs that was removed from the host.</returns>
    public static async Task<IEnumerable<string>> SweepAsync(SshHost host, CancellationToken cancellation)
    {
        string[] directories = host.Survey.Removed > 0 ? [$"found {host.Survey.Removed} directories of dead runs: removed"] : [];
        return directories.Concat(await KernelSweep.EndAsync(host, cancellation)).Select(sentence => $"host {host.Name}: {sentence}");
    }

    public SshHost HostOf(string node) => Hosts.Single(host => host.Name == node);

    public IKernel For(string node) => HostOf(node);

    public async Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
        where TReply : notnull
    {
        object reply = request switch
        {
            TryFirewall or TryPackets when _noNetworkFaults is { } missing => missing,
            KernelRequest<Ability> trial => Join(await AskAllAsync(_ => trial)),
            KernelRequest<FirewallState> firewall => Join(await AskAllAsync(_ => firewall)),
            CountPackets count => Join(await AskAllAsync(_ => count)),
            ShapePackets shape => (await AskAllAsync(host => shape with { Pairs = [.. shape.Pairs.Where(each => IsTo(host, each.Pair))] }))
                .Max(),
            ProbeLinks probe =>
                Join(probe, await AskAllAsync(host => probe with { Nodes = SeenBy(host), Links = From(host, probe.Links) })),
            ProbeConnections probe => new ConnectionReport(
            [
                .. (await AskAllAsync(host => probe with { Nodes = SeenBy(host), Links = From(host, probe.Links) }))
                    .SelectMany(each => each.Tries),
            ]),
            EndStalledConnections end => Join(
                await AskAllAsync(
                    host => new EndStalledConnections([.. end.Nodes.Where(node => node.Node == host.Name)]) { Ports = _ports })),
            _ => throw new KernelException($"{request.GetType().Name} is a request for one host"),
        };
        return (TReply)reply;

        Task<T[]> AskAllAsync<T>(Func<SshHost, KernelRequest<T>> partOf)
            where T : notnull => Task.WhenAll(Hosts.Select(host => host.AskAsync(partOf(host), cancellation)));
    }

    /// <exception cref="KernelException">Not everything could be undone on a host.</exception>
    public async ValueTask DisposeAsync() => await Task.WhenAll(Hosts.Select(host => host.DisposeAsync().AsTask()));

    private static string? WhyUnfit(HostSurvey[] hosts) =>
        hosts.GroupBy(host => host.Address).FirstOrDefault(same => same.Count() > 1) is { } same
            ? $"the hosts {string.Join(" and ", same.Select(host => host.Name))} have the same address {same.Key}: each node needs its own"
        : Array.Find(hosts, host => host.Platform != hosts[0].Platform) is { } other
            ? $"host {other.Name} is {other.Platform} and {hosts[0].Name} is {hosts[0].Platform}: all hosts need the same processor"
        : null;

    /// <summary>Starts the echo servers for the probes, and tells each host which ports are exempt from faults.</summary>
    private async Task PrepareNetworkAsync(CancellationToken cancellation)
    {
        var states = await Task.WhenAll(Hosts.Select(host => InspectAsync(host, cancellation)));
        var echoes = await Task.WhenAll(Hosts.Select(host => host.AskAsync(new StartEcho(AddressOf(host), PeersOf(host)), cancellation)));
        _probed = [.. Hosts.Zip(echoes, (host, echo) => new ProbedNode(host.Name, AddressOf(host), OwnNetwork) { EchoPort = echo })];
        var rules = new HostRules([.. Hosts.Zip(echoes).SelectMany(each => new SparedPort[]
        {
            new(AddressOf(each.First), "tcp", each.First.Survey.SshPort, IsSource: true),
            new(AddressOf(each.First), "tcp", each.First.Survey.SshPort, IsSource: false),
            new(AddressOf(each.First), "udp", each.Second, IsSource: true),
        })]);
        await Task.WhenAll(Hosts.Select(host => host.AskAsync(new UseHostRules(rules), cancellation)));
        _noNetworkFaults = await WhyNoNetworkFaultsAsync(states, cancellation);
    }

    /// <summary>Checks that the nodes' ports are free, because clients must never write to a server that the run has not started.</summary>
    private async Task<HostState> InspectAsync(SshHost host, CancellationToken cancellation)
    {
        var state = await host.AskAsync(new InspectHost(AddressOf(host), PeersOf(host), _ports), cancellation);
        if (state.TakenPorts is [var taken, ..])
            throw new ClusterException($"port {taken} of host {host.Name} is in use: stop the program that uses it, or use other ports");
        foreach (var authority in _ports.Select(port => $"{AddressOf(host)}:{port}"))
        {
            // Behind a jump host, the same private address may belong to another machine than here.
            if (await NodeConnector.IsListeningAsync(authority, cancellation))
                throw new ClusterException(
                    $"something answers at {authority}, but not host {host.Name}: clients need a direct route to it");
        }

        return state;
    }

    private async Task<Ability?> WhyNoNetworkFaultsAsync(HostState[] states, CancellationToken cancellation)
    {
        var own = NetworkInterface.GetAllNetworkInterfaces().SelectMany(each => each.GetIPProperties().UnicastAddresses).ToArray();
        if (Hosts.FirstOrDefault(host => own.Any(each => each.Address.Equals(host.Survey.Address))) is { } here)
            return Ability.Missing(
                $"the harness runs on host {here.Name}, so its clients would be cut off too", "run it on another machine");
        if (Hosts.Zip(states).FirstOrDefault(each => !each.Second.Misrouted.IsEmpty) is ({ } sender, { Misrouted: [var peer, ..] }))
            return Ability.Missing(
                $"host {sender.Name} does not send to {peer} from {AddressOf(sender)}",
                "name the hosts by the addresses between them");
        var links = KernelNetwork.LinksBetween([.. Hosts.Select(host => host.Name)]);
        var seen = await AskAsync(new ProbeLinks([], links, ProbeLimits.Seek(null)), cancellation);
        return PartitionObservation.IsOpen(seen)
            ? null
            : Ability.Missing($"probes do not pass between the hosts ({PartitionObservation.Words(seen)})", "allow UDP between them");
    }

    private static string AddressOf(SshHost host) => $"{host.Survey.Address}";

    private ImmutableArray<string> PeersOf(SshHost host) => [.. Hosts.Where(other => other != host).Select(AddressOf)];

    private ImmutableArray<ProbedNode> SeenBy(SshHost host) =>
        [.. _probed.Select(node => node.Node == host.Name ? node with { EchoPort = null } : node)];

    private static bool IsTo(SshHost host, AddressPair pair) => pair.Target == AddressOf(host);

    private static ImmutableArray<Link> From(SshHost host, ImmutableArray<Link> links) => [.. links.Where(link => link.From == host.Name)];

    private Ability Join(Ability[] found) => Array.FindIndex(found, ability => !ability.Works) is >= 0 and var first
        ? found[first] with { Words = $"on host {Hosts[first].Name}: {found[first].Words}" }
        : found[0];

    /// <summary>Combines the firewall states. Every host has all cuts, but counts only the packets that were addressed to it.</summary>
    private static FirewallState Join(FirewallState[] states) =>
        new(states.Min(each => each.Elements), states.Sum(each => each.DroppedPackets), states.Sum(each => each.StoppedPackets))
        {
            TookMs = states.Max(each => each.TookMs),
        };

    private static PacketCounts Join(PacketCounts[] counts) =>
        new(counts.Sum(each => each.Seen), counts.Sum(each => each.Lost), counts.Sum(each => each.Duplicated),
            counts.Sum(each => each.Corrupt));

    private static ProbeReport Join(ProbeLinks probe, ProbeReport[] reports) => new(
        [.. reports.SelectMany(report => report.Links).OrderBy(seen => probe.Links.IndexOf(seen.Link))],
        [.. reports.SelectMany(report => report.Absent)]);

    private static ConnectionsEnded Join(ConnectionsEnded[] ended) => new(ended.Sum(each => each.Count), ended.Any(each => each.WasNeeded));
}
