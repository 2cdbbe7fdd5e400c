namespace RaftTorture.Scenarios.Faults;

/// <content>Faults of the clocks that nodes read. Names as in Jepsen's <c>nemesis.time</c> where it has one.</content>
public abstract partial record Fault
{
    /// <summary>The wall clock of the nodes jumps once.</summary>
    /// <param name="OffsetMs">Milliseconds; negative for a jump backwards.</param>
    public sealed record BumpClock(ImmutableArray<string> Nodes, long OffsetMs) : Fault(FaultKind.Clock)
    {
        public override Fault Heal => new ResetClock(Nodes);

        public override string Description => $"{OffsetMs:+0;-0} ms on {string.Join(' ', Nodes)}";
    }

    /// <summary>The wall clock of the nodes alternates between the right time and a wrong one.</summary>
    /// <param name="DeltaMs">The error of the wrong time, milliseconds.</param>
    /// <param name="PeriodMs">The time between two jumps, milliseconds.</param>
    public sealed record StrobeClock(ImmutableArray<string> Nodes, long DeltaMs, int PeriodMs) : Fault(FaultKind.Clock)
    {
        public override Fault Heal => new ResetClock(Nodes);

        public override string Description => $"{DeltaMs:+0;-0} ms every {PeriodMs} ms on {string.Join(' ', Nodes)}";
    }

    /// <summary>The clocks of the nodes run too fast or too slow.</summary>
    /// <param name="Ppm">The error in parts per million; negative if they are slow.</param>
    /// <param name="IsMonotonicToo">Whether the monotonic clock drifts too, as with a faulty crystal. It never jumps.</param>
    public sealed record DriftClock(ImmutableArray<string> Nodes, int Ppm, bool IsMonotonicToo = false) : Fault(FaultKind.Clock)
    {
        public override Fault Heal => new ResetClock(Nodes);

        public override string Description => $"{Ppm:+0;-0} ppm{(IsMonotonicToo ? ", the monotonic clock too," : "")} on {string.Join(' ', Nodes)}";
    }

    /// <summary>The clocks of the nodes are correct again.</summary>
    public sealed record ResetClock(ImmutableArray<string> Nodes) : NodesHeal(FaultKind.Clock, Nodes);
}
