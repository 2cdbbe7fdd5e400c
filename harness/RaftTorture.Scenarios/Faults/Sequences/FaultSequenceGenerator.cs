using System.Diagnostics;

namespace RaftTorture.Scenarios.Faults.Sequences;

/// <summary>Repeats a fault sequence for ever, with a pause before each round. If a stage is not possible in time, the round is aborted.</summary>
/// <param name="IntervalNs">The nemesis interval, of which pauses are fractions.</param>
internal sealed record FaultSequenceGenerator(
    FaultSequence FaultSequence, ImmutableArray<string> Nodes, long IntervalNs, SeededRandom SeededRandom) : IGenerator<Fault>
{
    private const long RetryNs = 10_000_000;

    /// <summary>How long a stage may wait until it is possible.</summary>
    private const long StageTimeoutNs = 15_000_000_000;

    private static readonly Stage.Rest Pause = new(1);

    private int Position { get; init; } = -1;

    private ImmutableArray<Fault> Done { get; init; } = [];

    private ImmutableArray<Fault> Open { get; init; } = [];

    private bool IsAborted { get; init; }

    private long? SinceNs { get; init; }

    /// <summary>When the current pause ends.</summary>
    private long? EndNs { get; init; }

    public Step<Fault> Next(Context context)
    {
        if (SinceNs is not { } sinceNs)
            return (this with { SinceNs = context.NowNs }).Next(context);
        if (IsAborted)
            return Abort(context);
        if (Current is Stage.Rest rest)
            return Rest(rest, context);
        if (context.NowNs - sinceNs > StageTimeoutNs)
            return (this with { IsAborted = true }).Next(context);
        return Play(new FaultSequenceContext(Nodes, context.Cluster, Done), context);
    }

    private Stage Current => Position < 0 ? Pause : FaultSequence.Stages[Position];

    private Step<Fault> Play(FaultSequenceContext sequenceContext, Context context)
    {
        var random = SeededRandom;
        return Current switch
        {
            Stage.Until until => until.IsSeen(sequenceContext) ? NextStage(context).Next(context) : Wait(context),
            Stage.Undo undo => Emit(Done[undo.Number].Heal!, context, NextStage(context) with { Open = Open.Remove(Done[undo.Number]) }),
            Stage.Strike strike when strike.Draw(sequenceContext, ref random) is { } fault =>
                Emit(fault, context, NextStage(context) with { SeededRandom = random, Done = Done.Add(fault), Open = fault.Heal is null ? Open : Open.Add(fault) }),
            Stage.Strike => (this with { SeededRandom = random }).Wait(context),
            _ => throw new UnreachableException(),
        };
    }

    private Step<Fault> Rest(Stage.Rest rest, Context context)
    {
        var random = SeededRandom;
        var endNs = EndNs ?? context.NowNs + (long)(random.Fraction() * 2 * rest.Part * IntervalNs);
        return context.NowNs < endNs
            ? new Step<Fault>.Pending(endNs, this with { SeededRandom = random, EndNs = endNs })
            : (NextStage(context) with { SeededRandom = random }).Next(context);
    }

    /// <summary>Heals the open faults of an aborted round, the last one first, and starts again.</summary>
    private Step<Fault> Abort(Context context) => Open.IsEmpty
        ? new FaultSequenceGenerator(FaultSequence, Nodes, IntervalNs, SeededRandom).Next(context)
        : new Step<Fault>.Emit(Open[^1].Heal!, context.Free[0], this with { Open = Open.RemoveAt(Open.Length - 1) });

    private FaultSequenceGenerator NextStage(Context context) => Position + 1 < FaultSequence.Stages.Length
        ? this with { Position = Position + 1, SinceNs = context.NowNs, EndNs = null }
        : new FaultSequenceGenerator(FaultSequence, Nodes, IntervalNs, SeededRandom);

    private Step<Fault>.Emit Emit(Fault fault, Context context, FaultSequenceGenerator then) => new(fault, context.Free[0], then)
    {
        Cause = FaultCause.Stage(FaultSequence.Name, Position + 1, FaultSequence.Stages.Length),
    };

    private Step<Fault>.Pending Wait(Context context) => new(context.NowNs + RetryNs, this);
}
