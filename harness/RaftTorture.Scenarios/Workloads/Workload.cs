using RaftTorture.Checking.Streaming;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>A workload: the operations of clients, and the checker of their history.</summary>
/// <param name="Load">Endless and without delays: the run decides the rate and the duration.</param>
public sealed record Workload(string Name, IGenerator<Operation> Load, IChecker Checker)
{
    /// <summary>The keys that an event of the history is about. Each is read after the faults. Default: its key.</summary>
    public Func<HistoryEvent, IEnumerable<string>> KeysOf { get; init; } = e => e.Key is null ? [] : [e.Key];

    /// <summary>The operation that reads a key, without changing it. Default: <c>read</c>.</summary>
    public Func<string, Operation> Read { get; init; } = key => new Operation(Functions.Read, key, Value.Absent);

    /// <summary>
    /// Creates the final reads, from the keys of the history and the number of workers. Default: three workers <see cref="Read"/> each key.
    /// </summary>
    public Func<IReadOnlyList<string>, int, IGenerator<Operation>> Final
    {
        get => field ?? ((keys, workers) => FinalReads.Of(keys, workers, Read));
        init;
    }

#pragma warning disable RS0016 // The members below serve the built-in workloads, and may change.
    /// <summary>The model of its objects, one of <see cref="Checking.Models.ModelCatalog.Names"/>; null if none describes them.</summary>
    public string? Model { get; init; }

    /// <summary>Whether the model's checker cannot replace <see cref="Checker"/> for a history with another initial value.</summary>
    public bool HasFixedInitialValue { get; init; }

    /// <summary>Creates a checker that runs during the load; null if there is none for this workload.</summary>
    public Func<IStreamingChecker>? Streaming { get; init; }

    /// <summary>
    /// Creates a write to a new key that nothing else writes, from the number of the operation; null if it has no such keys.
    /// </summary>
    public Func<long, Operation>? WriteOnce { get; init; }

    /// <summary>Creates the final reads from the whole history, instead of <see cref="Final"/>; null if the keys are enough.</summary>
    public Func<IReadOnlyList<HistoryEvent>, IGenerator<Operation>>? Drain { get; init; }

    /// <summary>The operation whose success shows that the cluster commits; null if every one counts.</summary>
    public string? Commits { get; init; }

    /// <summary>The idle time before the final reads, in seconds, during which nodes can propagate their changes.</summary>
    public double SettleSeconds { get; init; }

    /// <summary>The load at the rate of a plan.</summary>
    public IGenerator<Operation> AtRateOf(Plan plan) => plan.RateHz == 0
        ? new NoLoad()
        : new Stagger<Operation>((long)(1e9 / plan.RateHz), new SeededRandom(plan.Seed).Fork("rate"), Load);

    /// <summary>Waits for ever, because a load that is done would end the run.</summary>
    private sealed record NoLoad : IGenerator<Operation>
    {
        public Step<Operation> Next(Context context) => new Step<Operation>.Pending(context.NowNs + 1_000_000_000, this);
    }
}

/// <summary>Generates keys and payloads. The same number always gives the same text, and different numbers give different ones.</summary>
public interface ITestData
{
    /// <summary>The n-th key of the run: letters, digits and dashes.</summary>
    string Key(long number);

    /// <summary>A payload for one written value: letters, digits and dashes.</summary>
    Value Value(long number);

    /// <summary>The largest value that a workload may write, in bytes; null for no limit.</summary>
    internal int? MaxValueBytes => null;
}
