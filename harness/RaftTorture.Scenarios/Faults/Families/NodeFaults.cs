namespace RaftTorture.Scenarios.Faults;

/// <summary>Generates the faults that need only nodes and a few numbers. There is none while every target has another fault.</summary>
public static class NodeFaults
{
    /// <summary>A pause never hits all nodes: if all freeze together, none notices anything.</summary>
    public static readonly ImmutableArray<string> PauseTargets = NodeTargets.Choices.Remove("all");

    public static readonly ImmutableArray<string> DiskTroubles = ["full", "slow", "hung", "failing"];

    public static readonly ImmutableArray<string> PowerTails = ["lost", "torn"];

    internal delegate Fault Strike(ImmutableArray<string> struck, ref SeededRandom random);

    public static DrawFault Kill(ImmutableArray<string> targets) => Among(targets, (struck, ref _) => new Fault.Kill(struck));

    public static DrawFault Pause(ImmutableArray<string> targets) => (nodes, cluster, ref random) =>
        Among(targets, (struck, ref _) => new Fault.Pause([.. struck.Take(Math.Max(1, nodes.Length - 1))]))(nodes, cluster, ref random);

    public static DrawFault Snapshot(ImmutableArray<string> targets) => (nodes, cluster, ref random) =>
        Among(targets, (struck, ref _) => new Fault.TakeSnapshot(struck))(NodeTargets.Members(nodes, cluster), cluster, ref random);

    public static DrawFault Cpu(ImmutableArray<string> targets) => Among(targets, (struck, ref random) =>
    {
        // Percent of one processor. With less than 10, a node takes longer to start than the harness waits for it.
        var isFromStart = random.Below(4) == 0;
        return new Fault.StarveCpu(struck, Between(isFromStart ? 10 : 1, 30, ref random), isFromStart);
    });

    /// <summary>The limit is a percentage of what a node uses when the fault starts. Below 100, it must free memory at once.</summary>
    public static DrawFault Memory(ImmutableArray<string> targets) =>
        Among(targets, (struck, ref random) => new Fault.SqueezeMemory(struck, Between(90, 110, ref random)));

    public static DrawFault Disk(ImmutableArray<string> troubles, ImmutableArray<string> targets) => Among(targets, (struck, ref random) =>
    {
        var trouble = Enum.Parse<DiskTrouble>(random.Pick(troubles), ignoreCase: true);
        var delayMs = trouble == DiskTrouble.Slow ? Between(50, 500, ref random) : 0; // From a busy hard disk to over an election timeout.
        return new Fault.BreakDisk(struck, trouble, delayMs);
    });

    /// <summary>One in four power cuts leaves torn writes. Clean losses are more common, and every node must survive them.</summary>
    public static DrawFault Power(ImmutableArray<string> tails, ImmutableArray<string> targets) => Among(targets, (struck, ref random) =>
    {
        var isTorn = tails.Length == 1 ? tails[0] == "torn" : random.Below(4) == 0;
        return new Fault.CutPower(struck, isTorn ? PowerTail.Torn : PowerTail.Lost);
    });

    internal static DrawFault Among(ImmutableArray<string> targets, Strike strike) => (nodes, cluster, ref random) =>
        NodeTargets.Draw(targets, nodes, cluster, ref random) is { IsEmpty: false } struck ? strike(struck, ref random) : null;

    private static int Between(int min, int max, ref SeededRandom random) => min + random.Below(max - min + 1);
}
