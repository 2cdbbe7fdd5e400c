using System.Text.Json;

namespace RaftTorture.Scenarios.Faults;

/// <summary>A directed connection between two nodes: messages from <paramref name="From"/> to <paramref name="To"/>.</summary>
public readonly record struct Link(string From, string To)
{
    public override string ToString() => $"{From}>{To}";
}

/// <summary>How a link is cut.</summary>
public enum CutMode
{
    /// <summary>Bytes are dropped silently and the connection stays open, as when a switch drops packets.</summary>
    Blackhole,

    /// <summary>Connections are reset and refused, as when a firewall rejects them.</summary>
    Reset,

    /// <summary>
    /// Requests in one direction are dropped, but not replies to requests in the other. TCP itself needs both directions, so dropping packets cannot
    /// cause this.
    /// </summary>
    Requests,
}

/// <summary>A fault or a heal. It is a value, so that it can be generated from a seed, recorded and repeated.</summary>
public abstract partial record Fault
{
    private protected Fault(FaultKind kind) => Kind = kind;

    public FaultKind Kind { get; }

    /// <summary>
    /// The name in the history, Jepsen's where Jepsen has one: <c>start-partition</c>, <c>kill</c>, <c>resume</c> ... By default it is the
    /// name of the case with hyphens, as in a scenario.
    /// </summary>
    public virtual string F => JsonNamingPolicy.KebabCaseLower.ConvertName(GetType().Name);

    /// <summary>The fault that heals it; null for heals, and for faults that end by themselves.</summary>
    public virtual Fault? Heal => null;

    public virtual bool IsHeal => false;

    /// <summary>
    /// The nodes that no other fault may target while this one is active. Another fault could not be confirmed there, or would undo this
    /// one.
    /// </summary>
    public virtual ImmutableArray<string> Holds => [];

    /// <summary>A short description for users, with the nodes.</summary>
    public abstract string Description { get; }

    /// <summary>Cuts directed links. Replaces any active partition.</summary>
    public sealed record Partition(string Shape, ImmutableArray<Link> Cut, CutMode Mode = CutMode.Blackhole) : Fault(FaultKind.Partition)
    {
        public override string F => "start-partition";

        public override Fault Heal => new HealPartition();

        public override string Description => $"{Shape}: {string.Join(' ', Cut)}";
    }

    public sealed record HealPartition() : Fault(FaultKind.Partition)
    {
        public override string F => "stop-partition";

        public override bool IsHeal => true;

        public override string Description => "all links restored";
    }

    /// <summary>SIGKILL: the process cannot flush or close anything.</summary>
    public sealed record Kill(ImmutableArray<string> Nodes) : ExclusiveFault(FaultKind.Kill, Nodes)
    {
        public override Fault Heal => new Start(Nodes);
    }

    /// <summary>Starts nodes again with the data that they left.</summary>
    public sealed record Start(ImmutableArray<string> Nodes) : NodesHeal(FaultKind.Kill, Nodes);

    /// <summary>SIGSTOP: the process freezes with its sockets open.</summary>
    public sealed record Pause(ImmutableArray<string> Nodes) : ExclusiveFault(FaultKind.Pause, Nodes)
    {
        public override Fault Heal => new Resume(Nodes);
    }

    /// <summary>SIGCONT.</summary>
    public sealed record Resume(ImmutableArray<string> Nodes) : NodesHeal(FaultKind.Pause, Nodes);

    /// <summary>Impairs links. Replaces any active packet fault.</summary>
    /// <param name="DelayMs">Added one-way delay, milliseconds.</param>
    /// <param name="JitterMs">Uniform jitter, milliseconds: each delay is <paramref name="DelayMs"/> ± this. Jitter alone never reorders.</param>
    /// <param name="BytesPerSecond">Rate limit of each link; null for none.</param>
    public sealed record Packet(ImmutableArray<Link> Links, int DelayMs, int JitterMs, int? BytesPerSecond = null) : Fault(FaultKind.Packet)
    {
        /// <summary>Share of packets that are lost, percent.</summary>
        public double LossPercent { get; init; }

        /// <summary>Share of packets that are duplicated, percent.</summary>
        public double DuplicatePercent { get; init; }

        /// <summary>Share of packets that overtake delayed ones, percent. Has an effect only together with a delay.</summary>
        public double ReorderPercent { get; init; }

        /// <summary>Share of packets with one flipped bit, percent. The receiver drops most of them because of their checksum.</summary>
        public double CorruptPercent { get; init; }

        /// <summary>Correlation between the fates of successive packets, percent: losses come in bursts.</summary>
        public double CorrelationPercent { get; init; }

        public override string F => "start-packet";

        public override Fault Heal => new HealPacket();

        public override string Description =>
            $"delay {DelayMs} ms ± {JitterMs} ms" + (BytesPerSecond is { } rate ? $", {rate} B/s" : "")
            + Share(LossPercent, "lost") + Share(DuplicatePercent, "doubled") + Share(ReorderPercent, "reordered") + Share(CorruptPercent, "corrupt")
            + $" on {Links.Length} links";

        private static string Share(double percent, string fate) => percent > 0 ? $", {percent} % {fate}" : "";
    }

    public sealed record HealPacket() : Fault(FaultKind.Packet)
    {
        public override string F => "stop-packet";

        public override bool IsHeal => true;

        public override string Description => "all links at full speed";
    }
}

/// <summary>A fault or a heal of some nodes.</summary>
public abstract record NodesFault(FaultKind Kind, ImmutableArray<string> Nodes) : Fault(Kind)
{
    public override string Description => string.Join(' ', Nodes);
}

/// <summary>A fault that excludes all others on its nodes.</summary>
public abstract record ExclusiveFault(FaultKind Kind, ImmutableArray<string> Nodes) : NodesFault(Kind, Nodes)
{
    public override ImmutableArray<string> Holds => Nodes;
}

/// <summary>A heal that needs only its nodes.</summary>
public abstract record NodesHeal(FaultKind Kind, ImmutableArray<string> Nodes) : NodesFault(Kind, Nodes)
{
    public override bool IsHeal => true;
}
