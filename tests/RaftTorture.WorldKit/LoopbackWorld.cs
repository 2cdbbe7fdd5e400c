using System.Net;
using System.Security.Cryptography;
using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds.Netns;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.WorldKit;

/// <summary>A world in which each fake node has its own loopback address. It needs no privileges, and supports no kernel faults.</summary>
internal sealed class LoopbackWorld : IWorld
{
    private readonly List<NodeProcess> _processes = [];
    private readonly IKernel _kernel;

    /// <param name="kernel">The kernel that injects faults; null for this machine's.</param>
    public LoopbackWorld(string directory, int nodes, IKernel? kernel = null)
    {
        _kernel = kernel ?? new OwnKernel();
        // The addresses are random, so that the worlds of concurrent tests do not collide.
        var (second, third) = (RandomNumberGenerator.GetInt32(1, 255), RandomNumberGenerator.GetInt32(0, 255));
        Endpoints = [.. Enumerable.Range(1, nodes).Select(number => SiteOf(directory, number, IPAddress.Parse($"127.{second}.{third}.{number}")))];
    }

    public IKernel Kernel => _kernel;

    public IReadOnlyList<NodeEndpoint> Endpoints { get; }

    public IReadOnlyList<string> Notices => ["the world says something"];

    public IReadOnlyList<INodeProcess> Lives => _processes;

    public bool IsDisposed { get; private set; }

    /// <summary>For each start, in order, whether it was of the other version.</summary>
    public List<bool> Versions { get; } = [];

    public Task PrepareAsync(CancellationToken cancellation)
    {
        foreach (var endpoint in Endpoints)
            Directory.CreateDirectory(endpoint.DataDirectory);
        return Task.CompletedTask;
    }

    public Task<INodeProcess> LaunchAsync(
        NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation)
    {
        Versions.Add(isOtherVersion);
        var process = System.Diagnostics.Process.Start(NodeBinary.ToStart(FakeNode.Binary, launch.Arguments))!;
        _processes.Add(new NodeProcess(process, log, node.DataDirectory));
        return Task.FromResult<INodeProcess>(_processes[^1]);
    }

    public INodeDisk DiskOf(NodeEndpoint node) => new PlainDisk(node.DataDirectory);

    public async ValueTask DisposeAsync()
    {
        IsDisposed = true;
        await _kernel.DisposeAsync();
    }

    private static NodeEndpoint SiteOf(string directory, int number, IPAddress address) =>
        new($"n{number}", address, Path.Combine(directory, "nodes", $"n{number}", "data"));
}
