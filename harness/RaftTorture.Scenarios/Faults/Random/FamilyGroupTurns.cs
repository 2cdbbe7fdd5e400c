namespace RaftTorture.Scenarios.Faults;

/// <summary>Runs one group of faults after the other, and heals all faults between two groups.</summary>
/// <remarks>
/// The remaining time is divided among the remaining groups, so a long turn shortens the later ones a little, and none is left out. A family without
/// a confirmed fault at the end of its turn joins the next group. The last turn continues until every family has had a confirmed fault, because the
/// plan asked for all of them. All turns together take at most twice the planned time.
/// </remarks>
/// <param name="LengthNs">The planned time of all turns together.</param>
/// <param name="Groups">The groups, one per turn.</param>
internal sealed record FamilyGroupTurns(long LengthNs, ImmutableArray<FamilyGroup> Groups) : IGenerator<Fault>
{
    private long? StartNs { get; init; }

    private int CurrentIndex { get; init; } = -1;

    /// <summary>When the current turn ends. The last turn may take longer.</summary>
    private long EndNs { get; init; }

    /// <summary>Families that join the next group.</summary>
    private ImmutableArray<FamilyGroupMember> CarriedOver { get; init; } = [];

    private IGenerator<Fault> Active { get; init; } = new HealAll();

    public Step<Fault> Next(Context context)
    {
        if (StartNs is null)
            return (this with { StartNs = context.NowNs }).Next(context);
        if (Active is FamilyGroup group && IsActive(group, context))
            return Play(context);
        return Active is FamilyGroup && IsLast ? new Step<Fault>.Done() : Turn(context);
    }

    private bool IsLast => CurrentIndex == Groups.Length - 1;

    /// <summary>When the schedule ends in any case.</summary>
    private long LatestNs => StartNs!.Value + (2 * LengthNs);

    private bool IsActive(FamilyGroup group, Context context) =>
        context.NowNs < EndNs || (IsLast && context.NowNs < LatestNs && group.NeedsEffect(context.Cluster));

    private Step<Fault> Play(Context context)
    {
        var nextLookNs = context.NowNs < EndNs ? EndNs : LatestNs;
        return Active.Next(context).Wrap(active => this with { Active = active }) switch
        {
            Step<Fault>.Pending pending => pending with { UntilNs = Math.Min(pending.UntilNs ?? nextLookNs, nextLookNs) },
            Step<Fault>.Done => new Step<Fault>.Pending(nextLookNs, this),
            var step => step,
        };
    }

    private Step<Fault> Turn(Context context)
    {
        var carriedOver = Active is FamilyGroup finished ? WithoutEffect(finished, context.Cluster) : CarriedOver;
        var healing = Active as HealAll ?? new HealAll();
        var step = healing.Next(context);
        return step is Step<Fault>.Done ? Begin(CurrentIndex + 1, carriedOver, context.NowNs).Play(context) : step.Wrap(then => this with { Active = then, CarriedOver = carriedOver });
    }

    /// <summary>
    /// The families of a finished turn that had no confirmed fault. Each starts afresh, because its open faults have been healed.
    /// </summary>
    private ImmutableArray<FamilyGroupMember> WithoutEffect(FamilyGroup finished, ClusterView cluster)
    {
        var planned = Groups.SelectMany(group => group.NotYetApplied).ToArray();
        return [.. finished.NotYetApplied.Concat(finished.Applied.Where(struck => struck.NeedsEffect(cluster)).Select(struck => planned.First(each => each.Kind == struck.Kind)))];
    }

    private FamilyGroupTurns Begin(int turn, ImmutableArray<FamilyGroupMember> carriedOver, long nowNs)
    {
        var planned = Groups[turn].NotYetApplied;
        var leftNs = Math.Max(0, StartNs!.Value + LengthNs - nowNs);
        return this with
        {
            CurrentIndex = turn,
            Active = new FamilyGroup([.. carriedOver.Where(each => each.Kind is null || planned.All(other => other.Kind != each.Kind)), .. planned], []),
            EndNs = nowNs + (leftNs / (Groups.Length - turn)),
            CarriedOver = [],
        };
    }
}

/// <summary>Heals all active faults, once each, in the order of <see cref="FaultKind"/>.</summary>
/// <remarks>A fault whose heal was not confirmed stays active. It is healed again at the end of the run.</remarks>
internal sealed record HealAll : IGenerator<Fault>
{
    private const long RetryNs = 50_000_000;

    /// <summary>After this time without a leader, heals that need one are attempted anyway.</summary>
    private const long LeaderTimeoutNs = 10_000_000_000;

    private ImmutableArray<Fault> Attempted { get; init; } = [];

    private long? SinceNs { get; init; }

    public Step<Fault> Next(Context context)
    {
        var sinceNs = SinceNs ?? context.NowNs;
        var open = context.Cluster.InForce.Where(fault => !Attempted.Contains(fault)).MinBy(fault => fault.Kind);
        if (open is null)
            return new Step<Fault>.Done();
        if (open.Kind.NeedsLeaderToHeal() && context.Cluster.IsLeaderless && context.NowNs < sinceNs + LeaderTimeoutNs)
            return new Step<Fault>.Pending(context.NowNs + RetryNs, this with { SinceNs = sinceNs });
        return new Step<Fault>.Emit(open.Heal!, context.Free[0], this with { SinceNs = sinceNs, Attempted = Attempted.Add(open) });
    }
}
