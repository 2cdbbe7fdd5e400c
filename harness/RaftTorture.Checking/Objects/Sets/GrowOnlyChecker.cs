using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Sets;

/// <summary>How a collection may have grown between two reads. This is the only difference between lists and sets.</summary>
/// <param name="isContinued">Whether the first read is a prefix of the second.</param>
/// <returns>
/// The new elements in layers, each of which was added before the next; null if the second read cannot follow from the first.
/// </returns>
internal delegate IReadOnlyList<IReadOnlyList<Value>>? Growth(Value.Items from, Value.Items to, bool isContinued);

/// <summary>
/// Checks one grow-only collection with unique elements. Sorted by size, the reads force an order: the elements of the first read, that
/// read, the further elements of the next read, and so on. Acknowledged elements that were never read come last. The history is
/// linearizable exactly if each read can have grown from the previous one and real time does not contradict this order.
/// </summary>
/// <remarks>
/// A read nearly always starts with the previous one. Only its new elements are examined then, because the reads of a long history contain
/// far more elements than there are additions.
/// </remarks>
internal sealed class GrowOnlyChecker
{
    private readonly GrowingObject _object;
    private readonly Additions _additions;
    private readonly CollectionRead[] _readsBySize;

    /// <summary>For each read, the length of the previous read if that is a prefix of it; otherwise 0.</summary>
    private readonly int[] _continued;

    private GrowOnlyChecker(GrowingObject collection, IReadOnlyList<Call> calls)
    {
        _object = collection;
        _additions = new Additions(calls, collection.F);
        _readsBySize = [.. calls
            .Where(call => call.F == CollectionRead.F && call.IsOk)
            .Select(CollectionRead.Of)
            .OrderBy(read => read.Elements.Span.Length)];
        _continued = new int[_readsBySize.Length];
        for (var i = 1; i < _continued.Length; i++)
            _continued[i] = Elements(i).StartsWith(Elements(i - 1)) ? Elements(i - 1).Span.Length : 0;
    }

    /// <summary>The first problem in a set of calls, or null.</summary>
    public static GrowOnlyProblem? Find(GrowingObject collection, IReadOnlyList<Call> calls)
    {
        var judge = new GrowOnlyChecker(collection, calls);
        return judge.FindPhantom()
            ?? judge.AdmitRepetition()
            ?? judge.FindDuplicate()
            ?? judge.FindDisagreement()
            ?? judge.FindContradiction()
            ?? (GrowOnlyProblem?)judge.AdmitUnread();
    }

    /// <summary>The order that the reads force. The calls must be valid.</summary>
    public static IReadOnlyList<Call> Order(GrowingObject collection, IReadOnlyList<Call> calls) =>
        [.. new GrowOnlyChecker(collection, calls).Layers().SelectMany(layer => layer)];

    private Value.Items Elements(int read) => _readsBySize[read].Elements;

    private GrowOnlyProblem.NotLinearizable? FindPhantom()
    {
        for (var i = 0; i < _readsBySize.Length; i++)
        {
            foreach (var element in Elements(i).Span[_continued[i]..])
            {
                if (!_additions.MayHold(element))
                    return _object.Phantom(element, _readsBySize[i].Call);
            }
        }

        return null;
    }

    private GrowOnlyProblem.Undecided? AdmitRepetition() =>
        _additions.Repeated is { } element
            ? new GrowOnlyProblem.Undecided($"{element.Shown()} was added twice, but this check needs unique elements")
            : null;

    private GrowOnlyProblem.NotLinearizable? FindDuplicate()
    {
        var seen = new HashSet<Value>();
        for (var i = 0; i < _readsBySize.Length; i++)
        {
            if (_continued[i] == 0)
                seen.Clear();
            foreach (var element in Elements(i).Span[_continued[i]..])
            {
                if (seen.Add(element))
                    continue;
                var sentence = $"process {_readsBySize[i].Call.Process} read {element.Shown()} twice, but it was added once";
                return GrowOnlyProblem.Because(ViolationClass.DuplicateElement, sentence, _additions.Of(element));
            }
        }

        return null;
    }

    private GrowOnlyProblem.NotLinearizable? FindDisagreement()
    {
        for (var i = 1; i < _readsBySize.Length; i++)
        {
            if (Grown(i) is not null)
                continue;
            var (smaller, larger) = (_readsBySize[i - 1].Call, _readsBySize[i].Call);
            var reads = $"the reads by process {smaller.Process} and process {larger.Process}";
            var sentence = $"{reads} disagree: neither can have grown from the other";
            return GrowOnlyProblem.Because(ViolationClass.OrderDisagreement, sentence) with { Contradiction = [smaller, larger] };
        }

        return null;
    }

    /// <summary>The new elements of a read, in layers; null if it cannot follow from the previous one.</summary>
    private IReadOnlyList<IReadOnlyList<Value>>? Grown(int read) => read == 0
        ? _object.Growth(CollectionRead.Empty, Elements(0), isContinued: true)
        : _object.Growth(Elements(read - 1), Elements(read), _continued[read] == Elements(read - 1).Span.Length);

    private GrowOnlyProblem.NotLinearizable? FindContradiction()
    {
        var contradictions = RealTimeConflicts.Contradictions(Layers()).ToArray();
        var missing = contradictions.Where(pair => IsRead(pair.First) && !IsRead(pair.Second)).ToArray();
        if (missing.FirstOrDefault(pair => _object.IsLost(pair.Second.Argument, pair.First)) is ({ } read, { } add))
            return Lost(read, add);
        return missing.Concat(contradictions).Select(pair => Contradiction(pair.First, pair.Second) with { Contradiction = [pair.First, pair.Second] }).FirstOrDefault();
    }

    /// <summary>Additions and reads in the order that the reads force.</summary>
    private List<IReadOnlyList<Call>> Layers()
    {
        var layers = new List<IReadOnlyList<Call>>();
        var reads = new List<Call>();
        for (var i = 0; i < _readsBySize.Length; i++)
        {
            var added = Grown(i)!;
            if (added.Count > 0)
            {
                layers.Add(reads);
                layers.AddRange(added.Select(elements => elements.Select(_additions.Of).ToArray()));
                reads = [];
            }

            reads.Add(_readsBySize[i].Call);
        }

        layers.Add(reads);
        layers.Add(Unseen(_readsBySize is [.., var last] ? last.Elements : CollectionRead.Empty));
        return layers;
    }

    private Call[] Unseen(Value.Items seen)
    {
        var seenSet = seen.Content.ToHashSet();
        return [.. _additions.Acknowledged.Where(call => !seenSet.Contains(call.Argument))];
    }

    private static GrowOnlyProblem.NotLinearizable Lost(Call read, Call add)
    {
        var sentence = $"the read by process {read.Process} lacks {add.Argument.Shown()}, which had been acknowledged and is lost";
        return GrowOnlyProblem.Because(ViolationClass.LostElement, sentence, add) with { Contradiction = [read, add] };
    }

    private static GrowOnlyProblem.NotLinearizable Contradiction(Call first, Call second) => (IsRead(first), IsRead(second)) switch
    {
        (true, false) => GrowOnlyProblem.Because(
            ViolationClass.StaleRead,
            $"the read by process {first.Process} lacks {second.Argument.Shown()}, whose addition had been acknowledged before"),
        (false, true) => GrowOnlyProblem.Because(
            ViolationClass.FutureRead,
            $"process {second.Process} read {first.Argument.Shown()} before process {first.Process} invoked its addition"),
        (true, true) => GrowOnlyProblem.Because(
            ViolationClass.Inversion,
            $"process {first.Process} read less than process {second.Process} had read before it"),
        _ => GrowOnlyProblem.Because(
            ViolationClass.OrderDisagreement,
            $"{first.Argument.Shown()} took effect before {second.Argument.Shown()}, although the addition of "
            + $"{second.Argument.Shown()} was acknowledged before the addition of {first.Argument.Shown()} began"),
    };

    /// <summary>Elements that were never read after their acknowledgement may be lost.</summary>
    private GrowOnlyProblem.NotReadBack? AdmitUnread()
    {
        var lastRead = _readsBySize.Select(read => read.Call.InvokedAt).DefaultIfEmpty(-1).Max();
        var unread = _additions.Acknowledged.Count(call => call.CompletedAt > lastRead);
        return unread == 0 ? null : new($"{Acknowledged(unread)} {(unread == 1 ? "was" : "were")} never read back");
    }

    private static string Acknowledged(int count) => count == 1 ? "1 acknowledged element" : $"{count} acknowledged elements";

    private static bool IsRead(Call call) => call.F == CollectionRead.F;
}

/// <summary>
/// Results can force an order of operations in layers. The history is linearizable if this order does not contradict real time: no
/// operation may have returned before one of an earlier layer was invoked.
/// </summary>
internal static class RealTimeConflicts
{
    /// <param name="layers">All operations of a layer come before those of the next. Within a layer any order is possible.</param>
    /// <returns>Pairs where the first operation must come before the second, but was invoked only after the second had returned.</returns>
    public static IEnumerable<(Call First, Call Second)> Contradictions(IEnumerable<IReadOnlyList<Call>> layers)
    {
        Call? latest = null;
        foreach (var layer in layers)
        {
            foreach (var call in layer)
            {
                if (call.CompletedAt < latest?.InvokedAt)
                    yield return (latest, call);
            }

            latest = layer.Append(latest).OfType<Call>().MaxBy(call => call.InvokedAt);
        }
    }
}

/// <summary>Explains why the history of a grow-only collection is not linearizable.</summary>
internal static class GrowOnlyExplainer
{
    /// <param name="key">All calls of the key, which are known not to be linearizable.</param>
    /// <param name="limits">If they are reached, the result so far is returned.</param>
    public static Violation Of(KeyCalls key, GrowingObject collection, CheckLimits limits)
    {
        var example = CounterExample.Find(key, FindOrder, (known, _) => GrowingOmissionRules.Of(known, collection.F), limits.IsExpired);
        return example.InTime(key.Calls, limits.IsExpired, calls => example.ToViolation(key, ReasonFor(example, calls), []))
            ?? example.ToViolation(key, Reason.Unexplained(example.Culprit, $"read {example.Culprit.Result.Shown()}"), []);

        OrderSearchResult FindOrder(IReadOnlyList<Call> calls) => limits.IsExpired()
            ? new OrderSearchResult.Undecided()
            : GrowOnlyChecker.Find(collection, calls) switch
            {
                GrowOnlyProblem.NotLinearizable broken => new OrderSearchResult.Impossible { Contradiction = broken.Contradiction },
                GrowOnlyProblem.Undecided => new OrderSearchResult.Undecided(),
                _ => new OrderSearchResult.Found(GrowOnlyChecker.Order(collection, calls)),
            };

        // Only the core is examined, so that the sentence names the same element as the evidence.
        Reason ReasonFor(CounterExample found, IReadOnlyList<Call> calls)
        {
            var known = new Deadline(limits.IsExpired).Watch(FirstImpossible.UpTo(found.Culprit.CompletedAt, calls));
            var core = ReducedHistory.History(found.Core, GrowingOmissionRules.Of(known, collection.F).MayMatter(found.Core));
            return GrowOnlyChecker.Find(collection, core) is GrowOnlyProblem.NotLinearizable broken
                ? broken.Reason
                : Reason.Unexplained(found.Culprit, $"read {found.Culprit.Result.Shown()}");
        }
    }
}

/// <summary>
/// Rules for omitting operations of a collection to which no element is added twice: an omitted addition matters only if an included read
/// returned its element.
/// </summary>
internal sealed class GrowingOmissionRules(Additions additions) : IOmissionRules
{
    /// <param name="known">All calls up to the culprit's completion, in order of invocation.</param>
    /// <param name="f">The function that adds an element.</param>
    public static IOmissionRules Of(IReadOnlyList<Call> known, string f) =>
        new Additions(known, f) is { Repeated: null } additions ? new GrowingOmissionRules(additions) : new GenericOmissionRules(known);

    public IReadOnlyList<Call> MayMatter(IReadOnlyList<Call> included)
    {
        var isTaken = included.Select(call => call.InvokedAt).ToHashSet();
        var (needed, longest) = (new List<Call>(), CollectionRead.Empty);
        foreach (var read in included.Where(call => call.F == CollectionRead.F && call.IsOk).Select(CollectionRead.Of).OrderByDescending(read => read.Elements.Span.Length))
        {
            if (longest.StartsWith(read.Elements))
                continue;
            foreach (var element in read.Elements.Span)
            {
                if (additions.MayHold(element) && isTaken.Add(additions.Of(element).InvokedAt))
                    needed.Add(additions.Of(element));
            }

            longest = read.Elements;
        }

        return needed;
    }

    public bool IsRead(Call call) => call.F == CollectionRead.F;
}
