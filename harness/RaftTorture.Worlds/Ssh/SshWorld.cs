using System.IO.Compression;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Hosts;
using RaftTorture.Linux.Memory;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds.Files;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Worlds.Ssh;

/// <summary>The <c>ssh</c> world: each node is a process on a machine of its own, started by the agent there.</summary>
/// <param name="cluster">The hosts. They are disposed with this world.</param>
internal sealed class SshWorld(SshCluster cluster, ClusterSetup setup) : IWorld
{
    private readonly ConcurrentQueue<string> _notices = new();
    private readonly ConcurrentDictionary<string, INodeDisk> _disks = [];
    private readonly CancellationTokenSource _lost = new();

    public IKernel Kernel => cluster;

    public IReadOnlyList<NodeEndpoint> Endpoints { get; private set; } = [];

    public IReadOnlyList<string> Notices => [.. _notices];

    public bool SharesFiles => false;

    public CancellationToken Lost => _lost.Token;

    /// <summary>Starts the agents, and tries the plan's faults on every host.</summary>
    /// <param name="factory">Null for the reference system.</param>
    /// <param name="nodeBinary">The program of the reference node, which is copied to the hosts.</param>
    /// <exception cref="ClusterException">A host cannot be reached or used.</exception>
    /// <exception cref="PlanException">The system does not support the plan.</exception>
    public static async Task<PreparedWorld> OpenAsync(Plan plan, SystemFactory? factory, string nodeBinary, CancellationToken cancellation)
    {
        var reference = factory is null ? Application.At(nodeBinary) : null;
        var features = factory is null ? await NodeAbilities.AskAsync(nodeBinary) : NodeAbilities.None;
        var (files, ports) = await (factory ?? ReferenceSystem.KindOf([], features)).AskAsync(plan, system =>
        {
            WorldAbilities.Demand(plan, system);
            var used = system.ServedPorts.Append(system.PeerPort).Distinct().ToImmutableArray();
            return Task.FromResult((NodeFiles.Find(system) with { Program = reference }, used));
        });
        var cluster = await SshCluster.OpenAsync(plan, files, ports, cancellation);
        try
        {
            factory ??= ReferenceSystem.KindOf(
                HostArchive.CommandOf(reference!, cluster.Hosts[0].Survey.Platform, NodeFiles.ProgramPlace), features,
                isTokenInEnvironment: true);
            var abilities =
                await WorldAbilities.ProbeAsync(plan, factory, cluster, cancellation, whyNoFaketime: "which is not copied to the hosts");
            return PreparedWorld.For(
                plan, factory, abilities, setup => new SshWorld(cluster, setup), () => cluster.DisposeAsync().AsTask());
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public async Task PrepareAsync(CancellationToken cancellation)
    {
        _ = Task.WhenAny(cluster.Hosts.Select(host => host.Lost)).ContinueWith(_ => _lost.Cancel(), TaskScheduler.Default);
        Endpoints = await Task.WhenAll(cluster.Hosts.Select(host => PrepareAsync(host, cancellation)));
    }

    public async Task<INodeProcess> LaunchAsync(
        NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation)
    {
        if (launch.SharedDirectory is not null)
            throw new ClusterException("hosts share no directory: use --world netns or docker, or leave out config-files and {shared}");
        var host = cluster.HostOf(node.Node);
        try
        {
            await _disks[node.Node].OpenAsync(cancellation);
            var start =
                new StartNode([.. launch.InstalledProgram, .. launch.Arguments], launch.Environment, launch.Directory ?? host.Directory);
            var pid = await host.AskAsync(start with { HasEmptyInput = launch.HasEmptyInput }, cancellation);
            if (setup.Abilities.HasAny(FaultKind.Memory))
                await JoinMemoryGroupAsync(host, pid, cancellation);
            return new HostProcess(host, pid, node.DataDirectory, log);
        }
        catch (KernelException refused)
        {
            throw new ClusterException($"node {node.Node} cannot be started: {refused.Message}", refused);
        }
    }

    public INodeDisk DiskOf(NodeEndpoint node) => _disks[node.Node];

    public async Task<string?> WhyLostAsync()
    {
        await Task.WhenAll(cluster.Hosts.Select(host => host.PingAsync()));
        var lost = await Task.WhenAll(cluster.Hosts.Select(host => host.Lost).Where(each => each.IsCompleted));
        return lost.Length == 0 ? null : string.Join("; ", lost);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await Task.WhenAll(_disks.Keys.Select(node => SaveDataAsync(cluster.HostOf(node))));
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    private async Task<NodeEndpoint> PrepareAsync(SshHost host, CancellationToken cancellation)
    {
        foreach (var sentence in await SshCluster.SweepAsync(host, cancellation))
            _notices.Enqueue(sentence);
        var (files, own) = ($"{host.Directory}/{NodeFiles.Place}", new NetnsDisk(host, host.Directory, setup.Factory.DiskSizeMib));
        await host.AskAsync(new MakeDirectory(files), cancellation);
        var hasOwnDisk = setup.Abilities.HasAny(FaultKind.Power, FaultKind.Disk);
        if (hasOwnDisk)
            await own.MakeAsync(cancellation);
        var disk = _disks[host.Name] = hasOwnDisk ? own : new HostDirectory(host, $"{host.Directory}/data");
        return new NodeEndpoint(host.Name, host.Survey.Address, await disk.OpenAsync(cancellation)) { CopiedFiles = files };
    }

    /// <summary>
    /// Moves the process into a memory cgroup. The failure is ignored if the node has already exited, because its log then says why.
    /// </summary>
    private static async Task JoinMemoryGroupAsync(SshHost host, int pid, CancellationToken cancellation)
    {
        try
        {
            await host.AskAsync(new JoinMemoryGroup(pid, "node"), cancellation);
        }
        catch (KernelException)
        {
            if ((await host.AskAsync(new Linux.Processes.LookAtProcess(pid), cancellation)).IsAlive)
                throw;
        }
    }

    private async Task SaveDataAsync(SshHost host)
    {
        try
        {
            var (archive, target) = ($"{host.Directory}/data.tar.gz", setup.DataOf(host.Name));
            await host.AskAsync(new PackFiles(await _disks[host.Name].OpenAsync(CancellationToken.None), archive), CancellationToken.None);
            Directory.CreateDirectory(target);
            await using var copy = File.Create($"{target}.tar.gz", bufferSize: 1 << 16, FileOptions.DeleteOnClose);
            while (await host.AskAsync(new ReadPiece(archive, copy.Length), CancellationToken.None) is { Length: > 0 } piece)
                await copy.WriteAsync(piece);
            copy.Position = 0;
            await using var tar = new GZipStream(copy, CompressionMode.Decompress);
            await SparseFiles.ExtractAsync(tar, target, CancellationToken.None);
        }
        catch (Exception lost) when (lost is KernelException or IOException or InvalidDataException)
        {
            _notices.Enqueue($"the data of node {host.Name} could not be copied: {lost.Message}");
        }
    }
}

/// <summary>One run of a node on a host. Its output arrives while it runs, so it is not lost with the host.</summary>
internal sealed class HostProcess : INodeProcess
{
    public HostProcess(SshHost host, int pid, string dataPath, NodeLog log)
    {
        (Host, Pid, DataPath) = (host, pid, dataPath);
        Ended = FollowAsync(log);
    }

    private SshHost Host { get; }

    /// <summary>The process id in the PID namespace of the agent.</summary>
    public int Pid { get; }

    /// <summary>
    /// An id that no process has. Users' commands run outside that namespace, where <see cref="Pid"/> would name another process.
    /// </summary>
    public int PidForUsers => int.MaxValue;

    public string DataPath { get; }

    public Task<int> Ended { get; }

    public bool IsAlive => !Ended.IsCompleted;

    public bool HasServed { get; set; }

    public bool IsEndExpected { get; set; }

    public bool IsPaused { get; set; }

    private async Task<int> FollowAsync(NodeLog log)
    {
        try
        {
            while (true)
            {
                var output = await Host.AskAsync(new ReadNode(Pid), CancellationToken.None);
                foreach (var line in output.Lines)
                    log.Write(line);
                if (output.Code is not { } code)
                    continue;
                code = await Host.EndShutdownAsync(Pid, code);
                log.Write($"{NodeLog.EndOf}{Pid} ended with code {code}");
                return code;
            }
        }
        catch (Exception gone) when (gone is KernelException or OperationCanceledException)
        {
            log.Write($"{NodeLog.EndOf}{Pid} can no longer be monitored: {gone.Message}");
            return NodeExit.UnknownCode;
        }
    }
}

/// <summary>The data of a node in a plain directory of its host.</summary>
internal sealed class HostDirectory(IKernel host, string path) : INodeDisk
{
    public bool IsOwnFilesystem => false;

    public async Task<string> OpenAsync(CancellationToken cancellation)
    {
        await host.AskAsync(new MakeDirectory(path), cancellation);
        return path;
    }

    public Task WipeAsync(CancellationToken cancellation) => host.AskAsync(new ClearDirectory(path), cancellation);
}
