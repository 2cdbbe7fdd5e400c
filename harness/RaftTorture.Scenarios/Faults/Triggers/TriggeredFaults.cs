namespace RaftTorture.Scenarios.Faults.Triggers;

/// <summary>
/// Repeats a trigger indefinitely: it waits for the condition, injects the fault, heals it after a while, and waits again.
/// </summary>
/// <param name="Plan">The nodes, and the nemesis interval.</param>
internal sealed record TriggeredFaults(Trigger Trigger, DrawFault Draw, Plans.Plan Plan, SeededRandom SeededRandom) : IGenerator<Fault>
{
    /// <summary>The polling interval: shorter than a round trip between nodes with a disk write.</summary>
    private const long PollNs = 2_000_000;

    private const long RetryNs = 50_000_000;

    /// <summary>
    /// An observation that is older than this is dropped, because the moment has passed. The nemesis does one thing at a time, so another fault may
    /// have delayed it.
    /// </summary>
    private const long StaleNs = 1_000_000_000;

    /// <summary>The observations at the time when it started to wait.</summary>
    private ClusterObservations? Then { get; init; }

    /// <summary>The observation that fulfilled the condition, until the fault is applied.</summary>
    private TriggerObservation? TriggerObservation { get; init; }

    private Fault? Applied { get; init; }

    private long HealNs { get; init; }

    public Step<Fault> Next(Context context)
    {
        var observations = context.Cluster.Observations;
        if (Applied is not null)
            return Heal(context);
        if (Trigger.Strike is not null)
            return Strike(new FaultCause.Point(Trigger.Text), context);
        if (Then is null)
            return new Step<Fault>.Pending(context.NowNs + PollNs, this with { Then = observations });
        if ((TriggerObservation ?? Trigger.Condition.Look(observations, Then)) is not { } observation)
            return new Step<Fault>.Pending(context.NowNs + PollNs, this);
        var dueNs = observation.AtNs + (Trigger.AfterMs * 1_000_000L);
        if (context.NowNs < dueNs)
            return new Step<Fault>.Pending(dueNs, this with { TriggerObservation = observation });
        return context.NowNs - dueNs > StaleNs || !Trigger.Condition.IsStill(observation, observations)
            ? new Step<Fault>.Pending(context.NowNs + PollNs, this with { TriggerObservation = null, Then = null })
            : Strike(new FaultCause.Seen(Trigger.Text, observation.What, observation.AtNs), Aim(context, observation));
    }

    private Context Aim(Context context, TriggerObservation observation) =>
        Trigger.Target == Trigger.ThatNode ? context with { Cluster = context.Cluster with { Leader = observation.Node } } : context;

    /// <summary>If the fault is impossible at this moment, the trigger waits for the next one.</summary>
    private Step<Fault> Strike(FaultCause faultCause, Context context)
    {
        var random = SeededRandom;
        var fault = Draw(Plan.Nodes, context.Cluster, ref random);
        var waitNs = (long)(random.Fraction() * 2 * Plan.NemesisIntervalSeconds * 1e9);
        var then = this with { SeededRandom = random, TriggerObservation = null, Then = null };
        return fault is null
            ? new Step<Fault>.Pending(context.NowNs + RetryNs, then)
            : new Step<Fault>.Emit(fault, context.Free[0], then with { Applied = fault, HealNs = context.NowNs + waitNs })
            {
                Cause = faultCause,
            };
    }

    private Step<Fault> Heal(Context context)
    {
        var then = this with { Applied = null };
        if (context.NowNs < HealNs)
            return new Step<Fault>.Pending(HealNs, this);
        if (Applied!.Heal is not { } heal || !context.Cluster.InForce.Contains(Applied))
            return then.Next(context); // there is nothing to heal, or it was healed between two fault groups
        return FaultCycle.IsTooEarly(heal, context.Cluster)
            ? new Step<Fault>.Pending(context.NowNs + RetryNs, this)
            : new Step<Fault>.Emit(heal, context.Free[0], then);
    }
}
