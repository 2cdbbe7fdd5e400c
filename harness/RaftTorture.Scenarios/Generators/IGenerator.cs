using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Generators;

/// <summary>A generator of operations or faults, without clock or I/O. Each step contains the generator to ask next.</summary>
/// <remarks>
/// Modelled on <c>jepsen.generator</c>, with one difference: an emitted item is due now, and an item that is due later is pending.
/// Combinators may discard a step, so a generator that is passed to one, or is the load of a workload, must be immutable. Only a run's
/// outermost generators may be mutable, as the paced schedule's are, because a runner uses every step.
/// </remarks>
public interface IGenerator<T>
{
    Step<T> Next(Context context);

    /// <summary>Reports the outcome of an emitted item. Returns the successor.</summary>
    IGenerator<T> Observe(Outcome<T> outcome) => this;
}

/// <summary>Emits the result of a function for ever, to the worker that has been idle longest.</summary>
public sealed record Always<T>(Func<Context, T> Make) : IGenerator<T>
{
    public Step<T> Next(Context context) => new Step<T>.Emit(Make(context), context.Free[0], this);
}

/// <summary>The answer of a generator.</summary>
public closed record Step<T>
{
    /// <summary>Start this item now.</summary>
    /// <param name="Worker">The worker that performs it: one of <see cref="Context.Free"/>.</param>
    public sealed record Emit(T Item, int Worker, IGenerator<T> Then) : Step<T>
    {
#pragma warning disable RS0016 // Only for faults, and may change.
        /// <summary>Why it is emitted now, if it is not simply due.</summary>
        public FaultCause? Cause { get; init; }
#pragma warning restore RS0016
    }

    /// <summary>There is nothing to do now.</summary>
    /// <param name="UntilNs">When to ask again; null for "when an operation has completed".</param>
    public sealed record Pending(long? UntilNs, IGenerator<T> Then) : Step<T>
    {
        /// <summary>The earlier of two times; null means no time.</summary>
        internal long? Earlier(long? otherNs) => otherNs < UntilNs ? otherNs : UntilNs ?? otherNs;
    }

    public sealed record Done : Step<T>;

    /// <summary>The same step with another successor. Combinators use it to wrap the successor of an inner generator.</summary>
    public Step<T> Wrap(Func<IGenerator<T>, IGenerator<T>> around) => this switch
    {
        Emit emit => emit with { Then = around(emit.Then) },
        Pending pending => pending with { Then = around(pending.Then) },
        Done => this,
    };
}

/// <summary>Everything that a generator may depend on.</summary>
/// <param name="NowNs">Nanoseconds since the run started.</param>
/// <param name="Serial">The number of the next operation. It is unique in a run, so it makes written values unique.</param>
/// <param name="Free">Workers that are idle, longest idle first; never empty.</param>
public readonly record struct Context(long NowNs, long Serial, IReadOnlyList<int> Free)
{
#pragma warning disable RS0016 // Only for faults, and may change.
    /// <summary>The state of the cluster, for fault generators.</summary>
    public ClusterView Cluster { get; init; } = ClusterView.Nothing;
#pragma warning restore RS0016
}

/// <summary>The outcome of an emitted item.</summary>
public sealed record Outcome<T>(int Worker, T Item, Completion Completion)
{
    /// <summary>The node that answered; null if none did, or the client does not know.</summary>
    public string? AnsweredBy { get; init; }

    /// <summary>
    /// The node that the operation was sent to while the worker's home node was rejecting requests; null for the home node.
    /// </summary>
    internal string? SentTo { get; init; }
}
