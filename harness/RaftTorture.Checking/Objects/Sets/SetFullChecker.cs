using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Sets;

/// <summary>
/// Jepsen's <c>set-full</c> checker. An element is <i>known</i> once its addition or the first read that contains it has completed. It is
/// <i>stable</i> if the last read contains it, and <i>lost</i> if that read lacks it although it was known when the read began. Otherwise
/// it was <i>never read</i>. A stable element is <i>stale</i> if an earlier read lacked it although it was known, which is allowed.
/// </summary>
/// <remarks>An element that nobody tried to add, or that a read has twice, is invalid too.</remarks>
internal sealed class SetFullChecker(Value? initial) : SinglePassChecker(ModelName, "add", "read")
{
    public const string ModelName = "set-full";

    private readonly IReadOnlyList<Value> _initial = SetModel.Initial(initial).Values;

    protected override Verdict Check(IReadOnlyList<Call> calls, Deadline deadline)
    {
        Call[] reads = [.. calls.Where(call => call is { F: "read", IsOk: true }).Reverse()];
        var elements = Added(calls);
        if (Follow(reads, elements, deadline) is { } impossible)
            return impossible;
        var all = elements.Values.Select(element => element.EndWith(reads)).ToList();
        var (stable, lost) = (all.FindAll(element => element.IsStable), all.FindAll(element => element.IsLost));
        var (stale, unread) = (stable.FindAll(element => element.IsMissed), all.FindAll(element => !element.IsStable && !element.IsLost));
        var summary = $"of {all.Count} elements: stable {stable.Count}, lost {Names(lost)}, stale {stale.Count}, never read {unread.Count}";
        var verdict = lost.Count > 0 ? Invalid(summary, lost.SelectMany(each => new[] { each.LastAbsent, each.Known }).OfType<Call>())
            : stable.Count == 0 && reads.Length > 0 ? new Verdict(Name, Validity.Unknown, $"no element was read back; {summary}")
            : new Verdict(Name, Validity.Valid, summary);
        var hasTimes = calls[^1].Invocation.TimeNs != calls[0].Invocation.TimeNs;
        return verdict with
        {
            Figures = [("stable", stable.Count), ("lost", lost.Count), ("stale", stale.Count), ("never read", unread.Count)],
            Facts =
            [
                new("stable", $"{stable.Count}"), new("lost", Names(lost)), new("stale", Names(stale)), new("never read", Names(unread)),
                .. Latencies("stable latency", hasTimes ? stable.ConvertAll(element => element.MsUntil(element.LastAbsent)) : []),
                .. Latencies("lost latency", hasTimes ? lost.ConvertAll(element => element.MsUntil(element.LastPresent)) : []),
            ],
        };
    }

    private static string Names(List<Element> elements) => Listed(elements.ConvertAll(element => element.Value));

    private static KeyValuePair<string, string>[] Latencies(string name, List<long> ms)
    {
        ms.Sort();
        return ms.Count == 0 ? [] : [new(name, $"min {At(0)}, p50 {At(0.5)}, p95 {At(0.95)}, p99 {At(0.99)}, max {At(1)} ms")];

        long At(double quantile) => ms[Math.Min(ms.Count - 1, (int)(ms.Count * quantile))];
    }

    private OrderedDictionary<Value, Element> Added(IReadOnlyList<Call> calls)
    {
        var elements = new OrderedDictionary<Value, Element>();
        foreach (var value in _initial)
            elements[value] = new Element(value, addedAt: -1);
        foreach (var add in calls.Where(call => call.F == "add"))
        {
            if (!elements.TryGetValue(add.Argument, out var element))
                elements[add.Argument] = element = new Element(add.Argument, add.InvokedAt);
            if (add.IsOk)
                element.Confirm(add);
        }

        return elements;
    }

    /// <summary>
    /// Records the elements that each read contains. What a read lacks follows from that, so the work is not reads times elements.
    /// </summary>
    /// <param name="reads">The reads, latest invocation first.</param>
    /// <returns>Null unless a read has an element twice, or one that nobody had tried to add.</returns>
    private Verdict? Follow(Call[] reads, OrderedDictionary<Value, Element> elements, Deadline deadline)
    {
        foreach (var (number, read) in reads.Index())
        {
            foreach (var value in (SetModel.Spell(read.Completion!).Value as Value.Items ?? CollectionRead.Empty).Span)
            {
                deadline.Tick();
                if (!elements.TryGetValue(value, out var element) || element.AddedAt > read.CompletedAt)
                    return Invalid($"process {read.Process} read {value.Shown()}, which nobody had tried to add", [read]);
                if (!element.See(read, number))
                    return Invalid($"process {read.Process} read {value.Shown()} twice", [read]);
            }
        }

        return null;
    }

    /// <param name="addedAt">The position at which its first addition was invoked; -1 for an initial element.</param>
    private sealed class Element(Value value, int addedAt)
    {
        /// <summary>
        /// How many of the latest reads contain it without a gap, and the number of the read that was last processed for it.
        /// </summary>
        private int _streak, _seenBy = -1;

        public Value Value => value;

        public int AddedAt => addedAt;

        /// <summary>The first operation whose end shows that it is in the set.</summary>
        public Call? Known { get; private set; }

        public Call? LastPresent { get; private set; }

        public Call? LastAbsent { get; private set; }

        /// <summary>Whether a read lacks it although it was known when that read began.</summary>
        public bool IsMissed => LastAbsent?.InvokedAt > (addedAt < 0 ? -1 : Known?.CompletedAt);

        public bool IsLost => _streak == 0 && IsMissed;

        /// <summary>Whether the last read contains it. A read that ended before the addition began does not count.</summary>
        public bool IsStable => _streak > 0 || (LastPresent is not null && LastAbsent!.CompletedAt < addedAt);

        public void Confirm(Call call) => Known = Known?.CompletedAt < call.CompletedAt ? Known : call;

        /// <returns>False if this read already contained it.</returns>
        public bool See(Call read, int number)
        {
            if (_seenBy == number)
                return false;
            (_seenBy, _streak, LastPresent) = (number, _streak == number ? number + 1 : _streak, LastPresent ?? read);
            Confirm(read);
            return true;
        }

        public Element EndWith(Call[] reads)
        {
            LastAbsent = reads.ElementAtOrDefault(_streak);
            return this;
        }

        /// <summary>The milliseconds from when it was known until a read began.</summary>
        public long MsUntil(Call? read) =>
            read is null || Known is null ? 0 : Math.Max(0, read.Invocation.TimeNs - Known.Completion!.TimeNs) / 1_000_000;
    }
}
