namespace RaftTorture.Checking.Explanations;

/// <summary>
/// A counterexample: a few operations of a history that contradict each other. All others are omitted, which means that they are treated as
/// pending (<see cref="ReducedHistory"/>). The contradiction therefore holds for the whole history.
/// </summary>
/// <param name="Culprit">The operation whose completion made the history impossible.</param>
/// <param name="Core">The operations in order of invocation, including the culprit, as known when the culprit completed.</param>
/// <param name="IsMinimal">Whether each of them was proven to be necessary.</param>
/// <param name="Prefix">An order of all operations up to just before the culprit's completion; null if the search reached a limit.</param>
/// <remarks>
/// A core is minimal if no further operation can be omitted. For an operation that only reads, omitting is the same as removing. One search
/// per operation proves it: omitting operations only allows more orders, so an operation that is needed in a larger core is also needed in
/// a smaller one. The culprit is always needed, because the operations known before its completion have an order.
/// </remarks>
internal sealed record CounterExample(Call Culprit, IReadOnlyList<Call> Core, bool IsMinimal, IReadOnlyList<Call>? Prefix)
{
    /// <summary>
    /// Up to this many calls are removed one at a time instead of in groups. The search pointed to them, so most of them are needed.
    /// </summary>
    private const int Few = 16;

    /// <summary>If a limit prevented minimisation, only this many operations are shown: the culprit and those invoked last.</summary>
    private const int MaxShown = 1_000;

    /// <summary>No specific reason is searched for in larger cores, which occur only if a limit was reached.</summary>
    private const int MaxExplained = 1_000;

    /// <summary>
    /// The number of operations in the core. If there was no time at all, <see cref="Core"/> contains only the last ones.
    /// </summary>
    public int CoreCount { get; private init; } = Core.Count;

    /// <summary>See <see cref="Explanations.WrongFails"/>.</summary>
    public IReadOnlyList<Call> WrongFails { get; private init; } = [];

    /// <param name="key">All calls of one object, which are known not to be linearizable.</param>
    /// <param name="findOrder">The search. If it reaches its limits, the best result so far is returned.</param>
    /// <param name="memory">
    /// Creates the omission rules, which say which omitted calls a search must still include, and which calls to try first.
    /// </param>
    /// <param name="isExpired">Called between and during searches; true ends the minimisation.</param>
    /// <param name="impossible">What a search of all calls found, if there was one.</param>
    /// <param name="findEasily">
    /// The search that tests whether a wrongly reported failure explains the violation. It may give up early. By default,
    /// <paramref name="findOrder"/>.
    /// </param>
    /// <param name="findReduced">
    /// The search used while minimising the core. It may give up early. By default, <paramref name="findOrder"/>.
    /// </param>
    public static CounterExample Find(
        KeyCalls key,
        FindOrder findOrder,
        Func<IReadOnlyList<Call>, Call, IOmissionRules> memory,
        Func<bool> isExpired,
        OrderSearchResult.Impossible? impossible = null,
        FindOrder? findEasily = null,
        FindOrder? findReduced = null)
    {
        CounterExample? best = null;
        try
        {
            foreach (var better in Improving(key.Calls, findOrder, findReduced ?? findOrder, memory, isExpired, impossible))
                best = better;
        }
        catch (DeadlineException)
        {
        }

        best ??= Whole(key);
        try
        {
            return best with { WrongFails = Explanations.WrongFails.Find(new Deadline(isExpired).Watch(key.Calls), best.Culprit, best.Core, findEasily ?? findOrder, isExpired) };
        }
        catch (DeadlineException)
        {
            return best;
        }
    }

    /// <summary>Explains the counterexample, if there is time and the core is small enough.</summary>
    /// <param name="explain">Returns the violation with its reason for the calls, or null.</param>
    public Violation? InTime(IReadOnlyList<Call> calls, Func<bool> isExpired, Func<IReadOnlyList<Call>, Violation?> explain)
    {
        if (CoreCount > MaxExplained)
            return null;
        try
        {
            return explain(new Deadline(isExpired).Watch(calls));
        }
        catch (DeadlineException)
        {
            return null;
        }
    }

    /// <summary>Converts the counterexample to the form used in a verdict.</summary>
    /// <param name="forcing">The operations that determine the state. If there are none, all but the culprit do so together.</param>
    public Violation ToViolation(KeyCalls key, Reason reason, IEnumerable<Call> forcing)
    {
        var shown = Shown();
        var pins = forcing.Select(call => call.InvokedAt).ToHashSet();
        if (pins.Count == 0)
            pins.UnionWith(shown.Select(call => call.InvokedAt).Where(at => at != Culprit.InvokedAt));
        var sentence = $"{key.Name}: {reason.Sentence}{Explanations.WrongFails.Consequence(WrongFails, reason.Named)}";
        var named = reason.Named.Concat(WrongFails.Count > Explanations.WrongFails.MostProven ? WrongFails.Take(1) : WrongFails).DistinctBy(call => call.InvokedAt);
        return new Violation(reason.Class, sentence, Culprit.Completion!, [.. shown.Select(Operation)], IsMinimal)
        {
            CoreCount = CoreCount,
            Named = [.. named.Where(call => Core.All(other => other.InvokedAt != call.InvokedAt)).Select(Operation)],
            LeastK = reason.LeastK,
            StaleMs = reason.StaleMs,
            Unwritten = reason.Unwritten,
            LongestPrefix = Prefix is null ? null : Linearization.Of(key.Key, Prefix),
        };

        CoreOperation Operation(Call call) => new(call.Invocation, call.Completion, pins.Contains(call.InvokedAt));
    }

    /// <summary>
    /// The history up to the last completion, which is only known not to be linearizable. This is the result if there was no time left.
    /// Only the end of a long history is shown.
    /// </summary>
    private static CounterExample Whole(KeyCalls key)
    {
        var culprit = key.LastToEnd!;
        var begunLater = 0;
        for (var i = key.Calls.Count - 1; key.Calls[i].InvokedAt > culprit.CompletedAt; i--)
            begunLater += key.Calls[i].IsUnknown ? 1 : 0;
        var last = FirstImpossible.UpTo(culprit.CompletedAt, [.. key.Calls.TakeLast(MaxShown).Where(call => call.InvokedAt != culprit.InvokedAt)]);
        return new CounterExample(culprit, ReducedHistory.InOrder([culprit, .. last]), IsMinimal: false, Prefix: null)
        {
            CoreCount = key.OkCount + key.UnknownCount - begunLater,
        };
    }

    /// <summary>Successively better counterexamples: smaller, or with more properties proven.</summary>
    /// <exception cref="DeadlineException">The time limit was reached. The last counterexample is the best one.</exception>
    private static IEnumerable<CounterExample> Improving(
        IReadOnlyList<Call> all,
        FindOrder findOrder,
        FindOrder findReduced,
        Func<IReadOnlyList<Call>, Call, IOmissionRules> memory,
        Func<bool> isExpired,
        OrderSearchResult.Impossible? impossible)
    {
        var deadline = new Deadline(isExpired);
        var calls = deadline.Watch(all);
        ReducedSearch? latest = null;
        var first = FirstImpossible.In(calls, UpTo, (culprit, contradiction) => Until(culprit).IsContradiction(contradiction), isExpired, impossible);
        var culprit = first.Culprit;
        var reduced = Until(culprit);
        yield return new CounterExample(culprit, reduced.Known, IsMinimal: false, Prefix: null);
        if (isExpired())
            yield break;
        var near = reduced.Near(first.Result).Where(call => call.InvokedAt != culprit.InvokedAt).ToLookup(reduced.Omission.IsRead);
        var looks = Shrinking.Smallest([.. near[true]], some => reduced.IsImpossible([.. some, .. near[false], culprit]), isExpired, Few);
        Call[] needed = looks.IsMinimal ? [.. looks.Kept, culprit] : [culprit];
        Call[] others = looks.IsMinimal ? [.. near[false]] : [.. looks.Kept, .. near[false]];
        var rest = Shrinking.Smallest(others, some => reduced.IsImpossible([.. some, .. needed]), isExpired, Few);
        var core = ReducedHistory.InOrder([.. rest.Kept, .. needed]);
        var withoutPrefix = new CounterExample(culprit, core, IsMinimal: false, Prefix: null);
        yield return withoutPrefix;
        if ((first.Before as OrderSearchResult.Found ?? UpTo(culprit.CompletedAt - 1)) is OrderSearchResult.Found before)
            yield return withoutPrefix with { IsMinimal = rest.IsMinimal, Prefix = before.Calls };

        OrderSearchResult UpTo(int position) => InTime(findOrder, () => FirstImpossible.UpTo(position, calls));

        ReducedSearch Until(Call last) => latest is not null && ReferenceEquals(latest.Culprit, last)
            ? latest
            : latest = new ReducedSearch(last, FirstImpossible.UpTo(last.CompletedAt, calls), memory, deadline, history => InTime(findReduced, history));

        // If the time limit is reached during a search, the results of earlier searches are kept.
        OrderSearchResult InTime(FindOrder find, Func<IReadOnlyList<Call>> history)
        {
            try
            {
                return find(deadline.Watch(history()));
            }
            catch (DeadlineException)
            {
                return new OrderSearchResult.Undecided();
            }
        }
    }

    private IReadOnlyList<Call> Shown() => Core.Count <= MaxShown
        ? Core
        : ReducedHistory.InOrder([Culprit, .. Core.TakeLast(MaxShown).Where(call => call.InvokedAt != Culprit.InvokedAt).TakeLast(MaxShown - 1)]);
}
