using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Worlds.Local;
using RaftTorture.Worlds.Netns;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Loopback;

/// <summary>
/// Nodes of any system as plain processes, each with its own loopback address. It needs no privileges and no restart of the program, so tests can use it. Links
/// on loopback cannot be cut by the firewall.
/// </summary>
internal sealed class LoopbackWorld : IWorld
{
    private static readonly Ability NoKernel =
        Ability.Missing("processes on loopback have no network or disk of their own", "use --world netns or --world docker");

    private readonly string _mark = $"{Guid.NewGuid():n}";
    private readonly OwnKernel _kernel = new();
    private readonly ProcessLauncher _launcher = new();
    private readonly SeccompLaunch? _watched;

    /// <param name="runDirectory">Each node gets <c>nodes/ID/data</c> here.</param>
    /// <param name="watched">How to start nodes so that faults can be injected at their system calls; null if the plan has no such
    /// faults.</param>
    public LoopbackWorld(IReadOnlyList<string> nodes, string runDirectory, SeccompLaunch? watched = null)
    {
        _watched = watched;
        // Random, so that concurrent clusters do not use the same addresses.
        var (second, third) = (RandomNumberGenerator.GetInt32(1, 255), RandomNumberGenerator.GetInt32(0, 255));
        Endpoints = [.. nodes.Select((node, index) => new NodeEndpoint(
            node, new IPAddress([127, (byte)second, (byte)third, (byte)(index + 1)]), Path.GetFullPath(Path.Combine(runDirectory, "nodes", node, "data"))))];
    }

    public IKernel Kernel => _kernel;

    public IReadOnlyList<NodeEndpoint> Endpoints { get; }

    public IReadOnlyList<string> Notices => [];

    /// <exception cref="ClusterException">This platform has only one loopback address.</exception>
    /// <exception cref="PlanException">The system does not support the plan.</exception>
    public static async Task<PreparedWorld> OpenAsync(Plan plan, SystemFactory factory, CancellationToken cancellation)
    {
        if (!OperatingSystem.IsLinux())
            throw new ClusterException("each node needs its own loopback address, which only Linux provides: use --world docker");
        await using var kernel = new OwnKernel();
        var abilities = await WorldAbilities.ProbeAsync(plan, factory, kernel, cancellation, LocalWorld.WhyNoFaketime);
        foreach (var kind in Enum.GetValues<FaultKind>().Except([FaultKind.Kill, FaultKind.Pause, FaultKind.Clock, FaultKind.Point]))
            abilities = abilities.Except(kind, kind.IsAsked() ? null : NoKernel);
        return PreparedWorld.For(plan, factory, abilities, (system, runDirectory, _) =>
            new LoopbackWorld(plan.Nodes, runDirectory, SeccompLaunch.Of(plan, system.PeerPort)));
    }

    public Task PrepareAsync(CancellationToken cancellation)
    {
        foreach (var endpoint in Endpoints)
            Directory.CreateDirectory(endpoint.DataDirectory);
        return Task.CompletedTask;
    }

    /// <remarks>The node is killed when this process ends, however it ends. It has its own session, so that Ctrl-C does not reach it.</remarks>
    public async Task<IWorldProcess> LaunchAsync(NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation)
    {
        string[] command = ["setsid", "setpriv", "--pdeathsig", "KILL", .. launch.InstalledProgram, .. launch.Arguments];
        var process = await _launcher.StartAsync(node.Node, _watched?.Command(command) ?? command, launch.Environment.SetItem(MarkedProcesses.Variable, _mark), launch.Directory);
        if (launch.HasEmptyInput)
            process.StandardInput.Close();
        var started = new WorldProcess(process, log, "/proc/self/ns/net", node.DataDirectory);
        if (_watched is not null)
            await _watched.AttachAsync(_kernel, node, started.Pid, cancellation);
        return started;
    }

    public INodeDisk DiskOf(NodeEndpoint node) => new PlainDisk(node.DataDirectory);

    public Task<long?> LimitMemoryAsync(IWorldProcess started, long? bytes, CancellationToken cancellation) =>
        throw new KernelException("the local world cannot limit memory");

    public async ValueTask DisposeAsync()
    {
        MarkedProcesses.Kill(_mark);
        await _kernel.DisposeAsync();
        _launcher.Dispose();
    }
}

/// <summary>Finds processes by an environment variable. Child processes inherit it, even in sessions of their own.</summary>
internal static class MarkedProcesses
{
    /// <summary>Marks all started processes.</summary>
    public const string Variable = "RAFTTORTURE_LOOPBACK";

    /// <summary>Kills this user's processes that have the mark in their environment.</summary>
    public static void Kill(string mark)
    {
        foreach (var pid in KernelFiles.ListProcesses())
        {
            if (KernelFiles.ReadText($"/proc/{pid}/environ").Split('\0').Contains($"{Variable}={mark}"))
                Signal.Kill.SendTo(pid);
        }
    }
}
