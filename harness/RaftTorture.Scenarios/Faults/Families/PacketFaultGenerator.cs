namespace RaftTorture.Scenarios.Faults;

/// <summary>Generates packet faults: the behaviours of <c>jepsen.net</c>, several at once.</summary>
public static class PacketFaultGenerator
{
    public static readonly ImmutableArray<string> Behaviors = ["delay", "loss", "duplicate", "reorder", "corrupt", "rate"];

    /// <summary>The behaviours possible on a byte stream, where TCP hides loss, duplication and reordering.</summary>
    public static readonly ImmutableArray<string> BehaviorsOfStreams = ["delay", "rate"];

    /// <summary>
    /// The behaviours possible on whole messages. Corruption is excluded, because the result would not be a valid message.
    /// </summary>
    public static readonly ImmutableArray<string> BehaviorsOfMessages = ["delay", "loss", "duplicate", "reorder"];

    /// <summary>From a wide-area network to more than an election timeout.</summary>
    private static readonly ImmutableArray<(int DelayMs, int JitterMs)> Delays = [(50, 10), (100, 50), (300, 100)];

    /// <summary>64 KiB/s, and Jepsen's one megabit a second.</summary>
    private static readonly ImmutableArray<int> RatesBytesPerSecond = [65_536, 125_000];

    /// <summary>Percent of packets, as in Jepsen.</summary>
    private const double Share = 20, Correlation = 75;

    /// <summary>The behaviours that exist in a world.</summary>
    public static ImmutableArray<string> BehaviorsIn(string world) => WorldCatalog.Find(world) switch
    {
        { SpeaksMaelstrom: true } => BehaviorsOfMessages,
        { HasPackets: true } => Behaviors,
        _ => BehaviorsOfStreams,
    };

    /// <summary>Null if partitions have cut all the links, because no probe could confirm the fault.</summary>
    public static DrawFault Among(ImmutableArray<string> behaviors) => (nodes, cluster, ref random) =>
    {
        if (nodes.Length < 2)
            return null;
        var drawn = random.Shuffle(behaviors)[..(1 + random.Below(behaviors.Length))];
        var slow = random.Below(2) == 0 ? null : random.Pick(nodes);
        var packet = Packet(Links(nodes, slow), drawn, ref random);
        return AreSilent(packet.Links, cluster) ? null : packet;
    };

    /// <summary>
    /// Whether active partitions block all of the links. A partition that drops only requests does not count, because other packets pass.
    /// </summary>
    internal static bool AreSilent(ImmutableArray<Link> links, ClusterView cluster) => links.All(link =>
        cluster.InForce.OfType<Fault.Partition>().Any(partition => partition.Mode != CutMode.Requests && partition.Cut.Contains(link)));

    private static Fault.Packet Packet(ImmutableArray<Link> links, string[] drawn, ref SeededRandom random)
    {
        var (delayMs, jitterMs) = random.Pick(Delays);
        var rate = random.Pick(RatesBytesPerSecond);
        var isDelayed = drawn.Contains("delay") || drawn.Contains("reorder"); // only delayed packets can be overtaken
        return new Fault.Packet(links, isDelayed ? delayMs : 0, isDelayed ? jitterMs : 0, drawn.Contains("rate") ? rate : null)
        {
            LossPercent = ShareOf("loss", drawn),
            DuplicatePercent = ShareOf("duplicate", drawn),
            ReorderPercent = ShareOf("reorder", drawn),
            CorruptPercent = ShareOf("corrupt", drawn),
            CorrelationPercent = drawn.Except(BehaviorsOfStreams).Any() ? Correlation : 0,
        };
    }

    private static double ShareOf(string behavior, string[] drawn) => drawn.Contains(behavior) ? Share : 0;

    private static ImmutableArray<Link> Links(ImmutableArray<string> nodes, string? slow) =>
    [
        .. from a in nodes
           from b in nodes
           where a != b && (slow is null || a == slow || b == slow)
           select new Link(a, b),
    ];
}
