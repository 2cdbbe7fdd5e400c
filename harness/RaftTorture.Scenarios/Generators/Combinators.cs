using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Generators;

/// <summary>Emits at most <paramref name="Count"/> items.</summary>
public sealed record Limit<T>(long Count, IGenerator<T> Inner) : IGenerator<T>
{
    public Step<T> Next(Context context)
    {
        if (Count == 0)
            return new Step<T>.Done();
        var step = Inner.Next(context);
        var left = step is Step<T>.Emit ? Count - 1 : Count;
        return step.Wrap(inner => new Limit<T>(left, inner));
    }

    public IGenerator<T> Observe(Outcome<T> outcome) => this with { Inner = Inner.Observe(outcome) };
}

/// <summary>Ends a generator after a time, counted from the first call.</summary>
public sealed record TimeLimit<T>(long LengthNs, IGenerator<T> Inner) : IGenerator<T>
{
    private long? EndNs { get; init; }

    public Step<T> Next(Context context)
    {
        var endNs = EndNs ?? context.NowNs + LengthNs;
        if (context.NowNs >= endNs)
            return new Step<T>.Done();
        var step = Inner.Next(context).Wrap(inner => this with { EndNs = endNs, Inner = inner });
        return step is Step<T>.Pending pending
            ? pending with { UntilNs = Math.Min(pending.UntilNs ?? endNs, endNs) }
            : step;
    }

    public IGenerator<T> Observe(Outcome<T> outcome) => this with { Inner = Inner.Observe(outcome) };
}

/// <summary>Ends after <paramref name="Count"/> unknown outcomes.</summary>
/// <remarks>
/// An unknown operation stays pending for ever, and each overlapping one doubles the search for a linearization. Operations in flight when the limit
/// is reached may still end unknown, so a key gets at most the limit plus one for each worker.
/// </remarks>
internal sealed record UnknownLimit<T>(int Count, IGenerator<T> Inner) : IGenerator<T>
{
    public Step<T> Next(Context context) =>
        Count <= 0 ? new Step<T>.Done() : Inner.Next(context).Wrap(inner => this with { Inner = inner });

    public IGenerator<T> Observe(Outcome<T> outcome) =>
        new UnknownLimit<T>(outcome.Completion is Completion.Unknown ? Count - 1 : Count, Inner.Observe(outcome));
}

/// <summary>Runs generators one after the other.</summary>
public sealed record Phases<T>(ImmutableArray<IGenerator<T>> Parts) : IGenerator<T>
{
    private int Current { get; init; }

    public Step<T> Next(Context context)
    {
        for (var phase = Current; phase < Parts.Length; phase++)
        {
            var step = Parts[phase].Next(context);
            if (step is not Step<T>.Done)
                return step.Wrap(then => new Phases<T>(Parts.SetItem(phase, then)) { Current = phase });
        }

        return new Step<T>.Done();
    }

    public IGenerator<T> Observe(Outcome<T> outcome) =>
        Current < Parts.Length ? this with { Parts = Parts.SetItem(Current, Parts[Current].Observe(outcome)) } : this;
}

/// <summary>Picks one of several generators at random for each item. Done when all are done. Name a generator twice to double its share.</summary>
public sealed record Mix<T>(SeededRandom SeededRandom, ImmutableArray<IGenerator<T>> Choices) : IGenerator<T>
{
    public Step<T> Next(Context context)
    {
        if (Choices.IsEmpty)
            return new Step<T>.Done();
        var random = SeededRandom;
        var chosen = random.Below(Choices.Length);
        var step = Choices[chosen].Next(context);
        return step is Step<T>.Done
            ? new Mix<T>(random, Choices.RemoveAt(chosen)).Next(context)
            : step.Wrap(then => new Mix<T>(random, Choices.SetItem(chosen, then)));
    }

    public IGenerator<T> Observe(Outcome<T> outcome) =>
        this with { Choices = [.. Choices.Select(choice => choice.Observe(outcome))] };
}

/// <summary>
/// Runs several generators side by side. The first in the given order that has something to emit goes first. Done when all are done.
/// </summary>
public sealed record Any<T>(ImmutableArray<IGenerator<T>> Inner) : IGenerator<T>
{
    public Step<T> Next(Context context) => FirstOf(Inner, Enumerable.Range(0, Inner.Length), _ => context, then => new Any<T>(then));

    /// <summary>Asks some of the generators in order, until one emits.</summary>
    /// <param name="combine">Builds the successor from those of all generators.</param>
    internal static Step<T> FirstOf(
        ImmutableArray<IGenerator<T>> all, IEnumerable<int> asked, Func<int, Context> contextOf,
        Func<ImmutableArray<IGenerator<T>>, IGenerator<T>> combine)
    {
        var over = 0;
        long? untilNs = null;
        foreach (var i in asked)
        {
            var step = all[i].Next(contextOf(i));
            if (step is Step<T>.Emit emit)
                return emit with { Then = combine(all.SetItem(i, emit.Then)) };
            if (step is Step<T>.Pending pending)
                (all, untilNs) = (all.SetItem(i, pending.Then), pending.Earlier(untilNs));
            else
                over++;
        }

        return over == all.Length ? new Step<T>.Done() : new Step<T>.Pending(untilNs, combine(all));
    }

    public IGenerator<T> Observe(Outcome<T> outcome) =>
        new Any<T>([.. Inner.Select(generator => generator.Observe(outcome))]);
}

/// <summary>Gives each worker its own generator, by the worker's number. Done when all are done.</summary>
internal sealed record EachWorker<T>(ImmutableArray<IGenerator<T>> Own) : IGenerator<T>
{
    public Step<T> Next(Context context) =>
        Any<T>.FirstOf(Own, context.Free, worker => context with { Free = [worker] }, then => new EachWorker<T>(then));

    public IGenerator<T> Observe(Outcome<T> outcome) =>
        new EachWorker<T>(Own.SetItem(outcome.Worker, Own[outcome.Worker].Observe(outcome)));
}

/// <summary>Runs a generator on some of the workers, which it sees numbered from 0.</summary>
/// <param name="Workers">In ascending order.</param>
public sealed record OnWorkers<T>(ImmutableArray<int> Workers, IGenerator<T> Inner) : IGenerator<T>
{
    public Step<T> Next(Context context)
    {
        int[] free = [.. context.Free.Select(worker => Workers.BinarySearch(worker)).Where(index => index >= 0)];
        if (free.Length == 0)
            return new Step<T>.Pending(null, this);
        var step = Inner.Next(context with { Free = free }).Wrap(inner => this with { Inner = inner });
        return step is Step<T>.Emit emit ? emit with { Worker = Workers[emit.Worker] } : step;
    }

    public IGenerator<T> Observe(Outcome<T> outcome) =>
        this with { Inner = Inner.Observe(outcome with { Worker = Workers.BinarySearch(outcome.Worker) }) };
}

/// <summary>Spaces items in time, with a mean gap over all workers. Each gap is uniform between zero and twice the mean, as in Jepsen.</summary>
public sealed record Stagger<T>(long MeanGapNs, SeededRandom SeededRandom, IGenerator<T> Inner) : IGenerator<T>
{
    /// <summary>
    /// Timer delays up to this length are caught up, to keep the rate. Longer ones are outages, and catching up would cause a burst.
    /// </summary>
    private const long CatchUpNs = 50_000_000;

    /// <summary>The mean of the first gap if it differs.</summary>
    public long? FirstGapNs { get; init; }

    private long? DueNs { get; init; }

    public Step<T> Next(Context context) => DueNs switch
    {
        null => Scheduled(context.NowNs, FirstGapNs ?? MeanGapNs).Next(context),
        { } dueNs when context.NowNs < dueNs => new Step<T>.Pending(dueNs, this),
        { } dueNs => Inner.Next(context) switch
        {
            Step<T>.Emit emit => emit with { Then = (this with { Inner = emit.Then }).Scheduled(Math.Max(dueNs, context.NowNs - CatchUpNs), MeanGapNs) },
            var step => step.Wrap(inner => this with { Inner = inner }),
        },
    };

    public IGenerator<T> Observe(Outcome<T> outcome) => this with { Inner = Inner.Observe(outcome) };

    private Stagger<T> Scheduled(long fromNs, long meanGapNs)
    {
        var random = SeededRandom;
        var dueNs = fromNs + (long)(random.Fraction() * 2 * meanGapNs);
        return this with { SeededRandom = random, DueNs = dueNs };
    }
}
