namespace RaftTorture.Scenarios.Faults;

/// <content>Faults that a system, a target file or a test defines. The schedule knows only their names.</content>
public abstract partial record Fault
{
    /// <param name="Name">The name in the plan, the history and the report.</param>
    /// <param name="IsMomentary">Whether it ends by itself.</param>
    public sealed record Custom(string Name, ImmutableArray<string> Nodes, bool IsMomentary = false) : Fault(FaultKind.Custom)
    {
        public override string F => Name;

        public override Fault? Heal => IsMomentary ? null : new HealCustom(Name, Nodes);

        public override ImmutableArray<string> Holds => IsMomentary ? [] : Nodes;

        public override string Description => $"{string.Join(' ', Nodes)}, {Name}";
    }

    public sealed record HealCustom(string Name, ImmutableArray<string> Nodes) : Fault(FaultKind.Custom)
    {
        public override string F => $"stop-{Name}";

        public override bool IsHeal => true;

        public override string Description => $"{string.Join(' ', Nodes)}, {Name}";
    }
}
