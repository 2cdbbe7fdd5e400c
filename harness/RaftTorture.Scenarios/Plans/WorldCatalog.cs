using System.Collections.Immutable;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Plans;

/// <summary>The worlds that a plan can name, and the kinds of faults in each. What a machine lacks for a world is reported by that world.</summary>
public static class WorldCatalog
{
    public const string Local = "local";

    public const string Netns = "netns";

    public const string Docker = "docker";

    /// <summary>Machines that the system's <c>ssh</c> reaches. The names of the nodes are those of the hosts.</summary>
    public const string Ssh = "ssh";

    /// <summary>Programs that send messages over pipes, as Maelstrom runs them.</summary>
    public const string Maelstrom = "maelstrom";

    /// <summary>Without kernel faults: disk, clock and processor are shared with the machine.</summary>
    private static readonly ImmutableArray<FaultKind> LocalKinds =
    [
        FaultKind.Partition, FaultKind.Kill, FaultKind.Pause, FaultKind.Packet, FaultKind.Transfer, FaultKind.Snapshot, FaultKind.Membership, FaultKind.Point,
        FaultKind.Custom,
    ];

    private static readonly ImmutableArray<(string Name, ImmutableArray<FaultKind> Kinds)> All =
    [
        (Local, LocalKinds),
        (Netns, [.. Enum.GetValues<FaultKind>()]),
        (Docker, [.. Enum.GetValues<FaultKind>().Where(kind => kind != FaultKind.Point)]),
        (Ssh, [.. Enum.GetValues<FaultKind>().Where(kind => kind != FaultKind.Point)]),
        (Maelstrom, [FaultKind.Partition, FaultKind.Kill, FaultKind.Pause, FaultKind.Packet]),
    ];

    public static ImmutableArray<string> Names { get; } = [.. All.Select(world => world.Name)];

    /// <summary>Whether a world has a kind of fault. True for unknown worlds, which are reported elsewhere.</summary>
    public static bool Has(string world, FaultKind kind) => !Names.Contains(world) || With(kind).Contains(world);

    /// <summary>The worlds that have a kind of fault.</summary>
    public static ImmutableArray<string> With(FaultKind kind) => [.. All.Where(world => world.Kinds.Contains(kind)).Select(world => world.Name)];

    /// <summary>Whether single packets or messages can be dropped.</summary>
    public static bool IsOfPackets(string world) => world != Local;
}
