using System.Collections.Immutable;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Generators;

/// <summary>The operations on one key.</summary>
public sealed record KeyOperations(string Key, IGenerator<Operation> Load);

/// <summary>
/// Runs the loads of several keys at once. When the load of a key is done, the key is retired and replaced by a new one. This bounds the history of
/// each key, so that it can be checked however long the run is.
/// </summary>
/// <remarks>Each operation picks a random active key instead of the next one, so that workers also collide on the same key.</remarks>
internal sealed record RotatingKeys : IGenerator<Operation>
{
    private readonly Func<long, KeyOperations> _open;

    /// <param name="keyCount">The number of active keys.</param>
    /// <param name="open">Creates the load of the n-th key, counted from 0. It must emit at least one operation.</param>
    public RotatingKeys(int keyCount, SeededRandom random, Func<long, KeyOperations> open)
    {
        _open = open;
        SeededRandom = random;
        InPlay = [.. Enumerable.Range(0, keyCount).Select(number => open(number))];
        Opened = keyCount;
    }

    private SeededRandom SeededRandom { get; init; }

    private ImmutableArray<KeyOperations> InPlay { get; init; }

    private long Opened { get; init; }

    public Step<Operation> Next(Context context)
    {
        var random = SeededRandom;
        var lane = random.Below(InPlay.Length);
        var step = InPlay[lane].Load.Next(context);
        return step is Step<Operation>.Done
            ? Retire(lane).Next(context)
            : step.Wrap(load => With(lane, load) with { SeededRandom = random });
    }

    /// <summary>Outcomes of retired keys are ignored.</summary>
    public IGenerator<Operation> Observe(Outcome<Operation> outcome)
    {
        for (var lane = 0; lane < InPlay.Length; lane++)
        {
            if (InPlay[lane].Key == outcome.Item.Key)
                return With(lane, InPlay[lane].Load.Observe(outcome));
        }

        return this;
    }

    private RotatingKeys With(int lane, IGenerator<Operation> load) =>
        this with { InPlay = InPlay.SetItem(lane, InPlay[lane] with { Load = load }) };

    private RotatingKeys Retire(int lane) => this with { InPlay = InPlay.SetItem(lane, _open(Opened)), Opened = Opened + 1 };
}
