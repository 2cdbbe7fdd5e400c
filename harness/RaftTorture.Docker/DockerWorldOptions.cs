using DotNet.Testcontainers.Builders;
using RaftTorture.Docker.Disks;

namespace RaftTorture.Docker;

/// <summary>The options of a cluster in containers, whether the harness or Compose creates them.</summary>
internal sealed record DockerWorldOptions
{
    public ImmutableArray<string> Nodes { get; init; } = ["n1", "n2", "n3", "n4", "n5"];

    /// <summary>Receives each node's data at the end, in <c>nodes/ID/data</c>.</summary>
    public required string RunDirectory { get; init; }

    /// <summary>The ports to which the harness and its clients connect. They are published if the nodes' addresses cannot be reached.</summary>
    public ImmutableArray<int> ServedPorts { get; init; } = [];

    /// <summary>Where a node has its disk.</summary>
    public DataLayout Data { get; init; } = DataLayout.Default;

    /// <summary>Whether faults will act on the data of a user-supplied image, in which case that data must be on the node's disk.</summary>
    public bool AttacksData { get; init; }

    /// <summary>The directory for disk images, on the engine's machine; null for plain volumes.</summary>
    public string? DiskImages { get; init; }

    public long DiskBytes { get; init; } = 512L << 20;

    /// <summary>Whether IP rules must see the packets between nodes, as partitions, packet faults and latency need.</summary>
    public bool FiltersBridge { get; init; } = true;

    /// <summary>Notices for the user that are known already.</summary>
    public IReadOnlyList<string> Notices { get; init; } = [];

    /// <summary>The image of the nodes, which the engine must have. Compose uses neither this nor the options after it.</summary>
    public required string Image { get; init; }

    /// <summary>The user of the nodes; null for that of the image.</summary>
    public string? User { get; init; }

    /// <summary>The user's additional settings for the nodes' containers; null if there are none.</summary>
    public ContainerBuilder? Template { get; init; }

    /// <summary>The second version, if the run mixes two.</summary>
    public NodeProgram? Other { get; init; }

    /// <summary>The path of libfaketime on this machine, to copy into each container; null if clocks are changed in another way.</summary>
    public string? Faketime { get; init; }
}

/// <summary>A node's program in a container.</summary>
/// <param name="Image">Its name with the tag.</param>
/// <param name="Program">The command before the node's arguments; empty for the image's entry point.</param>
internal sealed record NodeProgram(string Image, ImmutableArray<string> Program);
