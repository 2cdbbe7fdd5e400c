using System.Collections.Immutable;
using System.Diagnostics;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>The configuration of a cluster of programs that speak Maelstrom's protocol.</summary>
public sealed record MaelstromOptions
{
    public ImmutableArray<string> Nodes { get; init; } = ["n1", "n2", "n3", "n4", "n5"];

    /// <summary>The program of every node. See <see cref="MaelstromProgram.Locate"/>.</summary>
    public required string Program { get; init; }

    public ImmutableArray<string> Arguments { get; init; } = [];

    /// <summary>
    /// The workload, which determines the clients' requests. A workload that Maelstrom does not have uses the requests of <c>lin-kv</c>.
    /// </summary>
    public string Workload { get; init; } = RegisterWorkload.Name;

    /// <summary>Each node gets <c>nodes/ID/data</c> and <c>nodes/ID/node.log</c> here. The files remain after the run.</summary>
    public required string RunDirectory { get; init; }

    /// <summary>Identifies the run. Contains only characters that are valid in file names.</summary>
    public required string RunId { get; init; }

    public Latency Latency { get; init; } = Latency.None;

    /// <summary>The neighbours that <c>broadcast</c> suggests to nodes.</summary>
    public string Topology { get; init; } = Scenarios.Plans.Topology.Grid;

    /// <summary>Whether the start waits until a client is served. A rate of 0 is for programs that do not serve clients yet.</summary>
    public bool HasLoad { get; init; } = true;

    /// <summary>Seed for everything random in the network.</summary>
    public long Seed { get; init; }

    /// <summary>What to log with <see cref="Say"/> (<see cref="MessageLogKinds"/>).</summary>
    public ImmutableArray<string> Logged { get; init; } = [];

    /// <summary>Receives each logged line.</summary>
    public Action<string> Say { get; init; } = _ => { };

    /// <summary>The time limit for a node to answer <c>init</c>, and for the cluster to serve a client.</summary>
    public TimeSpan ReadyPatience { get; init; } = TimeSpan.FromSeconds(15);

    internal Action<int, Signal> Signal { get; init; } = static (pid, signal) => signal.SendTo(Signals.GroupOf(pid));

    internal Action<MessageNetwork, NetworkFaults> Rule { get; init; } = static (network, faults) => network.Faults = faults;

    internal RunRegistry RunRegistry { get; init; } = RunRegistry.OfThisMachine;

    public static MaelstromOptions Of(Plan plan, string runDirectory, string runId) => new()
    {
        Nodes = plan.Nodes,
        Program = MaelstromProgram.Locate(plan.System),
        Arguments = plan.NodeArguments,
        Workload = plan.Workload,
        RunDirectory = runDirectory,
        RunId = runId,
        Latency = Latency.Of(plan),
        Topology = plan.Topology ?? Scenarios.Plans.Topology.Grid,
        HasLoad = plan.RateHz > 0,
        Seed = plan.Seed,
        Logged = plan.Logged,
    };
}

/// <summary>The program of the nodes. As with Maelstrom, its working directory is that of the harness.</summary>
public static class MaelstromProgram
{
    /// <summary>Finds a program by its path or by the name of a command.</summary>
    /// <exception cref="ClusterException">The path does not exist.</exception>
    public static string Locate(string program) =>
        File.Exists(program) ? Path.GetFullPath(program)
        : Path.GetFileName(program) == program ? program
        : throw new ClusterException($"program {program} is missing: check --bin");
}
