using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Plans;

/// <summary>The worlds that a plan can name, and their traits. What a machine lacks for a world is reported by that world.</summary>
public static class WorldCatalog
{
    public const string Local = "local";

    public const string Netns = "netns";

    public const string Docker = "docker";

    /// <summary>Machines that the system's <c>ssh</c> reaches. The names of the nodes are those of the hosts.</summary>
    public const string Ssh = "ssh";

    /// <summary>Programs that send messages over pipes, as Maelstrom runs them.</summary>
    public const string Maelstrom = "maelstrom";

    /// <summary>Processes whose traffic and clocks the harness holds, and moves one step at a time.</summary>
    public const string Lockstep = "lockstep";

    /// <summary>The message for a family that an opened world lacks, or did not prepare because the plan does not name it.</summary>
    internal static readonly string NoSuchFamily = $"this world does not support it: {AdviceToOmit()}, or use another --world";

    private static readonly ImmutableArray<FaultKind> AllKinds = [.. Enum.GetValues<FaultKind>()];

    private static readonly ImmutableArray<WorldTraits> All =
    [
        // The nodes share the machine's disk and processors, so those have no faults. A clock fault changes a single process.
        new(Local,
        [
            FaultKind.Partition, FaultKind.Kill, FaultKind.Pause, FaultKind.Packet, FaultKind.Clock, FaultKind.Transfer,
            FaultKind.Snapshot, FaultKind.Membership, FaultKind.Point, FaultKind.Custom,
        ])
        {
            HasPackets = false,
            ReadsMessages = true,
            RunsSideBySide = true,
        },
        new(Netns, AllKinds) { NeedsNamespaces = true, RunsTwoVersions = true, RunsSideBySide = true },
        new(Docker, AllKinds.Remove(FaultKind.Point)) { HasContainers = true, RunsTwoVersions = true },
        new(Ssh, AllKinds.Remove(FaultKind.Point)) { HasRemoteHosts = true },
        new(Maelstrom, [FaultKind.Partition, FaultKind.Kill, FaultKind.Pause, FaultKind.Packet]) { SpeaksMaelstrom = true },
        new(Lockstep, []) { IsStepped = true, NeedsNamespaces = true, HasPackets = false },
    ];

    public static ImmutableArray<string> Names { get; } = [.. All.Select(world => world.Name)];

    /// <summary>The traits of a world. An unknown world gets every fault, because validation reports the name separately.</summary>
    public static WorldTraits Find(string world) => All.FirstOrDefault(each => each.Name == world) ?? new(world, AllKinds);

    public static bool Has(string world, FaultKind kind) => Find(world).Kinds.Contains(kind);

    public static ImmutableArray<string> With(FaultKind kind) => [.. Names.Where(world => Has(world, kind))];

    public static WorldTraits Traits(this Plan plan) => Find(plan.World);

    /// <summary>The advice for a fault family that is not available.</summary>
    internal static string AdviceToOmit(string families = "it") => $"leave {families} out of --nemesis";

    /// <summary>Removes the <see cref="AdviceToOmit"/> from a world's message, for a user who did not ask for that family.</summary>
    internal static string WithoutAdviceToOmit(string reason)
    {
        var advice = AdviceToOmit(@"[\w, ]+?");
        return Regex.Replace(reason, $"{advice}, or |(:|, or) {advice}$", "");
    }
}

/// <summary>What a world can do. Code asks for a trait, not for the name of a world.</summary>
/// <param name="Kinds">Its kinds of faults, on a machine that lacks nothing.</param>
public sealed record WorldTraits(string Name, ImmutableArray<FaultKind> Kinds)
{
    /// <summary>Whether single packets or messages can be dropped, and links have a latency. Otherwise links are byte streams.</summary>
    public bool HasPackets { get; init; } = true;

    /// <summary>Whether the harness reads the messages between reference nodes, so that a trigger can wait for one.</summary>
    public bool ReadsMessages { get; init; }

    /// <summary>Whether the system is the path of a program that speaks Maelstrom's protocol, and the harness is its network.</summary>
    public bool SpeaksMaelstrom { get; init; }

    /// <summary>Whether nodes act only when the harness lets them. Rule scenarios then replace the load and the faults.</summary>
    public bool IsStepped { get; init; }

    /// <summary>Whether nodes run in containers, from an image or a Compose file.</summary>
    public bool HasContainers { get; init; }

    /// <summary>Whether nodes run on other machines. These have the system's program, and take one run at a time.</summary>
    public bool HasRemoteHosts { get; init; }

    /// <summary>Whether the harness must re-execute itself in its own namespaces.</summary>
    public bool NeedsNamespaces { get; init; }

    /// <summary>Whether a cluster can mix two programs of a system.</summary>
    public bool RunsTwoVersions { get; init; }

    /// <summary>Whether runs are concurrent by default, because they share nothing and their processor use can be measured.</summary>
    public bool RunsSideBySide { get; init; }
}
