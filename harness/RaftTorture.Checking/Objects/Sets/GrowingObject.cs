using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Sets;

/// <summary>A collection with all elements of its whole history. The explanation of a violation needs them, the verdict does not.</summary>
/// <param name="F">The function that adds an element.</param>
internal sealed record GrowingObject(string F, Growth Growth, Additions Additions)
{
    /// <summary>All reads, in order of invocation.</summary>
    private IReadOnlyList<Call> Reads { get; init; } = [];

    /// <summary>The reads by the index of their invocation.</summary>
    private Lazy<Dictionary<long, Call>> ReadsByIndex { get; init; } = new([]);

    /// <summary>For each element, the last read (by invocation) that returned it.</summary>
    private Lazy<Dictionary<Value, Call>> LastReads { get; init; } = new([]);

    /// <summary>One call per node, for as many nodes as <see cref="LostWriteEvidence"/> needs to count.</summary>
    private IReadOnlyList<Call> Nodes { get; init; } = [];

    public static GrowingObject Of(IReadOnlyList<Call> calls, string f, Growth growth)
    {
        CollectionRead[] reads = [.. calls.Where(call => call.F == CollectionRead.F && call.IsOk).Select(CollectionRead.Of)];
        return new GrowingObject(f, growth, new Additions(calls, f))
        {
            Reads = [.. reads.Select(read => read.Call)],
            ReadsByIndex = new(() => reads.ToDictionary(read => read.Call.Invocation.Index, read => read.Call)),
            LastReads = new(() => FindLastReads(reads)),
            Nodes = [.. calls.Where(call => call.Invocation.Node is not null).DistinctBy(call => call.Invocation.Node).Take(5)],
        };
    }

    /// <summary>
    /// Whether an acknowledged element is lost: no read returned it, or only earlier reads did and a lagging node cannot explain that.
    /// </summary>
    /// <param name="lacking">A read that should have returned it.</param>
    public bool IsLost(Value element, Call lacking)
    {
        if (!LastReads.Value.TryGetValue(element, out var last))
            return true;

        // Look up the original call, because a counterexample renumbers positions.
        var missed = ReadsByIndex.Value[lacking.Invocation.Index];
        return last.InvokedAt < missed.InvokedAt
            && LostWriteEvidence.Confirmation(missed, [last], [.. Reads.Where(read => read.InvokedAt > last.CompletedAt && read.InvokedAt != missed.InvokedAt)], isReplaced: false, Nodes) is not null;
    }

    /// <summary>All elements that were acknowledged before the last read began, and are gone by <see cref="IsLost"/>.</summary>
    public IReadOnlyList<Value> FindLost()
    {
        if (Reads is not [.., var last])
            return [];
        var present = CollectionRead.Of(last).Elements.Content.ToHashSet();
        var missing = Additions.Acknowledged.Where(add => add.CompletedAt < last.InvokedAt).Select(add => add.Argument).Except(present);

        // Elements that were last seen by the same read are all lost or all not, so each group is checked once.
        var bySighting = missing.GroupBy(element => LastReads.Value.GetValueOrDefault(element)?.InvokedAt);
        return [.. bySighting.Where(elements => IsLost(elements.First(), last)).SelectMany(elements => elements)];
    }

    private static Dictionary<Value, Call> FindLastReads(CollectionRead[] reads)
    {
        var last = new Dictionary<Value, Call>();
        var longest = CollectionRead.Empty;
        foreach (var read in Enumerable.Reverse(reads))
        {
            // Skip a read that is a prefix of a later one, because its elements were all read again.
            if (longest.StartsWith(read.Elements))
                continue;
            foreach (var element in read.Elements.Span)
                last.TryAdd(element, read.Call);
            longest = read.Elements;
        }

        return last;
    }

    /// <summary>Describes a read of an element that cannot have been added by then.</summary>
    public GrowOnlyProblem.NotLinearizable Phantom(Value element, Call read)
    {
        var start = $"process {read.Process} read {element.Shown()}";
        if (Additions.MayHold(element))
        {
            var late = Additions.Of(element);
            var why = $"{start} before process {late.Process} invoked its addition";
            return GrowOnlyProblem.Because(ViolationClass.FutureRead, why, late);
        }

        if (Additions.FailedOf(element) is not { } failed)
            return new(ImpossibleValue.Nothing(ViolationClass.PhantomElement, start, "added", element, Additions.Attempted));
        var sentence = $"{start}, but {WrongFails.Name(failed)} {WrongFails.Ending(failed)}";
        return GrowOnlyProblem.Because(ViolationClass.AbortedRead, sentence, failed);
    }
}

/// <summary>Which call added which element of a collection.</summary>
internal sealed class Additions
{
    private readonly Dictionary<Value, Call> _callOf = [];
    private readonly Dictionary<Value, Call> _failed = [];

    /// <param name="f">The function that adds an element.</param>
    public Additions(IEnumerable<Call> calls, string f)
    {
        foreach (var call in calls.Where(call => call.F == f))
        {
            if (call.Outcome == EventType.Fail)
                _failed.TryAdd(call.Argument, call);
            else if (!_callOf.TryAdd(call.Argument, call))
                Repeated ??= call.Argument;
        }

        Acknowledged = [.. calls.Where(call => call.F == f && call.IsOk)];
    }

    /// <summary>Acknowledged additions, in order of invocation.</summary>
    public IReadOnlyList<Call> Acknowledged { get; }

    /// <summary>An element that was added twice, so that reads are ambiguous; null if there is none.</summary>
    public Value? Repeated { get; }

    /// <summary>The call that added the element, or may have.</summary>
    public Call Of(Value element) => _callOf[element];

    /// <summary>Whether a call added the element, or may have.</summary>
    public bool MayHold(Value element) => _callOf.ContainsKey(element);

    /// <summary>All elements that any call tried to add.</summary>
    public IEnumerable<Value> Attempted => _callOf.Keys.Concat(_failed.Keys);

    /// <summary>The failed call that tried to add the element, or null.</summary>
    public Call? FailedOf(Value element) => _failed.GetValueOrDefault(element);
}

/// <summary>A read of a whole collection.</summary>
/// <param name="Elements">The elements read; empty if the key was absent.</param>
internal sealed record CollectionRead(Call Call, Value.Items Elements)
{
    public const string F = "read";

    public static readonly Value.Items Empty = new([]);

    public static CollectionRead Of(Call call) => new(call, ElementsOf(call.Result));

    /// <summary>
    /// A result that is not a list becomes a single element that was never added. The checker then rejects the read, instead of rejecting
    /// the file.
    /// </summary>
    public static Value.Items ElementsOf(Value result) => result switch
    {
        Value.Nil => Empty,
        Value.Items items => items,
        var mangled => new Value.Items([Value.Of([mangled])]),
    };
}

/// <summary>A problem with a collection.</summary>
internal closed record GrowOnlyProblem
{
    public static NotLinearizable Because(ViolationClass kind, string sentence, params Call[] named) =>
        new(new Reason(kind, sentence) { Named = named });

    /// <summary>The collection is not linearizable.</summary>
    public sealed record NotLinearizable(Reason Reason) : GrowOnlyProblem
    {
        /// <summary>Two calls that contradict each other; empty if a single one is impossible.</summary>
        public IReadOnlyList<Call> Contradiction { get; init; } = [];
    }

    /// <summary>The calls are linearizable, but prove too little: acknowledged elements were never read afterwards.</summary>
    public sealed record NotReadBack(string Why) : GrowOnlyProblem;

    /// <summary>The check cannot tell whether the calls are linearizable.</summary>
    public sealed record Undecided(string Why) : GrowOnlyProblem;
}
