namespace RaftTorture.Scenarios.Faults;

/// <summary>
/// Several fault families that are active at the same time, each with its own schedule. Families that have had no fault yet go first. A
/// family with a confirmed fault only heals until all the others have had one too.
/// </summary>
/// <remarks>
/// The nemesis does one thing at a time, a fault may take seconds, and some faults need a leader. Without this rule the first families
/// would run repeatedly and the last ones never.
/// </remarks>
/// <param name="NotYetApplied">The families that have not injected a fault yet.</param>
/// <param name="Applied">The families that have injected a fault, in that order.</param>
public sealed record FamilyGroup(ImmutableArray<FamilyGroupMember> NotYetApplied, ImmutableArray<FamilyGroupMember> Applied) : IGenerator<Fault>
{
    private const long RetryNs = 200_000_000;

    /// <summary>Whether a family has had no confirmed fault so far.</summary>
    public bool NeedsEffect(ClusterView cluster) => !NotYetApplied.IsEmpty || Applied.Any(member => member.NeedsEffect(cluster));

    public Step<Fault> Next(Context context)
    {
        var (notYetApplied, applied) = (NotYetApplied, Applied);
        var needsEffect = NeedsEffect(context.Cluster);
        long? untilNs = null;
        for (var i = 0; i < NotYetApplied.Length; i++)
        {
            var step = NotYetApplied[i].Faults.Next(context);
            if (step is Step<Fault>.Emit emit)
                return emit with { Then = new FamilyGroup(notYetApplied.RemoveAt(i), applied.Add(NotYetApplied[i] with { Faults = emit.Then })) };
            (notYetApplied, untilNs) = Advance(notYetApplied, i, step, untilNs);
        }

        for (var i = 0; i < Applied.Length; i++)
        {
            var step = Applied[i].Faults.Next(context);
            var mustWait = needsEffect && step is Step<Fault>.Emit { Item.IsHeal: false } && Applied[i].HadEffect(context.Cluster);
            if (step is Step<Fault>.Emit emit && !mustWait)
                return emit with { Then = new FamilyGroup(notYetApplied, applied.SetItem(i, Applied[i] with { Faults = emit.Then })) };
            (applied, untilNs) = mustWait ? (applied, Earlier(untilNs, context.NowNs + RetryNs)) : Advance(applied, i, step, untilNs);
        }

        return untilNs is null ? new Step<Fault>.Done() : new Step<Fault>.Pending(untilNs, new FamilyGroup(notYetApplied, applied));
    }

    public IGenerator<Fault> Observe(Outcome<Fault> outcome) =>
        new FamilyGroup([.. NotYetApplied.Select(family => family.Observe(outcome))], [.. Applied.Select(family => family.Observe(outcome))]);

    private static (ImmutableArray<FamilyGroupMember> Asked, long? UntilNs) Advance(ImmutableArray<FamilyGroupMember> members, int index, Step<Fault> step, long? untilNs) =>
        step is Step<Fault>.Pending pending ? (members.SetItem(index, members[index] with { Faults = pending.Then }), pending.Earlier(untilNs)) : (members, untilNs);

    private static long Earlier(long? one, long other) => Math.Min(one ?? other, other);
}

/// <summary>A fault family or a fault sequence in a group.</summary>
/// <param name="Kind">The kind of its faults; null for a sequence, which has several.</param>
public sealed record FamilyGroupMember(FaultKind? Kind, IGenerator<Fault> Faults)
{
    /// <summary>
    /// Whether it still needs a confirmed fault. Fault sequences do not count here, because <see cref="RequiredReceipt"/> has a stricter
    /// check for them.
    /// </summary>
    public bool NeedsEffect(ClusterView cluster) => Kind is { } kind && !cluster.Effective.Contains(kind);

    /// <summary>Whether a fault of it was confirmed.</summary>
    public bool HadEffect(ClusterView cluster) => Kind is { } kind && cluster.Effective.Contains(kind);

    public FamilyGroupMember Observe(Outcome<Fault> outcome) => this with { Faults = Faults.Observe(outcome) };
}
