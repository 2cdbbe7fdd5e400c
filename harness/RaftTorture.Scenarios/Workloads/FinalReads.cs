namespace RaftTorture.Scenarios.Workloads;

/// <summary>Reads every key after the faults. Several workers read each key, through different nodes, and repeat a read until it succeeds.</summary>
public static class FinalReads
{
    /// <summary>How many workers read a key.</summary>
    internal const int Readers = 3;

    /// <summary>The argument of a read that must see all changes.</summary>
    private static readonly Value Mark = Value.Of("final");

    /// <param name="read">The operation that reads a key.</param>
    /// <param name="readers">How many workers read a key; null for three.</param>
    public static IGenerator<Operation> Of(
        IReadOnlyList<string> keys, int workers, Func<string, Operation> read, Func<string, int>? readers = null) =>
        new EachWorker<Operation>(
            [.. Enumerable.Range(0, workers).Select(worker => OfWorker(keys, worker, workers, read, readers ?? (_ => Readers)))]);

    /// <summary>Every worker reads the only object until a read succeeds. <see cref="IsFinal"/> recognises these reads.</summary>
    public static IGenerator<Operation> OfEveryWorker(int workers) =>
        new EachWorker<Operation>([.. Enumerable.Repeat(new ReadUntilOk(new Operation(Functions.Read, Operation.NoKey, Mark), IsOver: false), workers)]);

    public static bool IsFinal(Call call) =>
        call.F == Functions.Read && (call.Argument.Equals(Mark) || call.Invocation.IsFinal || call.Completion is { IsFinal: true });

    private static Phases<Operation> OfWorker(
        IReadOnlyList<string> keys, int worker, int workers, Func<string, Operation> read, Func<string, int> readers)
    {
        var own = keys.Where((key, number) => (worker - number % workers + workers) % workers < readers(key));
        return new Phases<Operation>([.. own.Select(key => new ReadUntilOk(read(key), IsOver: false))]);
    }

    /// <summary>
    /// Backs off after each failure, so that a cluster that is down gets a read a second from each worker, and not thousands.
    /// </summary>
    private sealed record ReadUntilOk(Operation Read, bool IsOver) : IGenerator<Operation>
    {
        private const long FirstBackoffNs = 20_000_000;
        private const long MaxBackoffNs = 1_000_000_000;

        private long BackoffNs { get; init; }

        /// <summary>When the next attempt is due; null right after a failure, whose time is not known here.</summary>
        private long? DueNs { get; init; } = 0;

        public Step<Operation> Next(Context context)
        {
            if (IsOver)
                return new Step<Operation>.Done();
            var dueNs = DueNs ?? context.NowNs + BackoffNs;
            return context.NowNs < dueNs
                ? new Step<Operation>.Pending(dueNs, this with { DueNs = dueNs })
                : new Step<Operation>.Emit(Read, context.Free[0], this);
        }

        public IGenerator<Operation> Observe(Outcome<Operation> outcome) => this with
        {
            IsOver = outcome.Completion is Completion.Ok,
            BackoffNs = Math.Clamp(2 * BackoffNs, FirstBackoffNs, MaxBackoffNs),
            DueNs = null,
        };
    }
}

/// <summary>Pauses after an operation that failed or returned nothing, so that final reads do not spin while they wait for data.</summary>
internal sealed record PauseWhenIdle(IGenerator<Operation> Inner) : IGenerator<Operation>
{
    private const long PauseNs = 50_000_000;

    /// <summary>When the next operation is due; null right after an idle one, whose time is not known here.</summary>
    private long? DueNs { get; init; } = 0;

    public Step<Operation> Next(Context context)
    {
        var dueNs = DueNs ?? context.NowNs + PauseNs;
        return context.NowNs < dueNs
            ? new Step<Operation>.Pending(dueNs, this with { DueNs = dueNs })
            : Inner.Next(context).Wrap(inner => this with { Inner = inner, DueNs = dueNs });
    }

    public IGenerator<Operation> Observe(Outcome<Operation> outcome) => this with
    {
        Inner = Inner.Observe(outcome),
        DueNs = outcome.Completion is Completion.Ok { Value: not (Value.Nil or Value.Items { Content.IsEmpty: true }) } ? 0 : null,
    };
}
