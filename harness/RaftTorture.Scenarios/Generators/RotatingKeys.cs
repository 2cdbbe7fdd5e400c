using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Generators;

/// <summary>The operations on one key.</summary>
public sealed record KeyOperations(string Key, IGenerator<Operation> Load);

/// <summary>
/// Runs the loads of several keys at once. When the load of a key is done, the key is retired and replaced by a new one. This bounds the history of
/// each key, so that it can be checked however long the run is.
/// </summary>
/// <remarks>Each operation picks a random active key instead of the next one, so that workers also collide on the same key.</remarks>
/// <param name="Open">Creates the load of the n-th key, counted from 0. It must emit at least one operation.</param>
internal sealed record RotatingKeys(int KeyCount, SeededRandom SeededRandom, Func<long, KeyOperations> Open) : IGenerator<Operation>
{
    private ImmutableArray<KeyOperations> InPlay { get; init; } = [.. Enumerable.Range(0, KeyCount).Select(number => Open(number))];

    private long Opened { get; init; } = KeyCount;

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

    private RotatingKeys Retire(int lane) => this with { InPlay = InPlay.SetItem(lane, Open(Opened)), Opened = Opened + 1 };
}
