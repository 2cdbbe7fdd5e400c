using System.Runtime.InteropServices;

namespace RaftTorture.Checking.Search;

/// <summary>Groups operations with equal requests and equal results, so that the model is called only once for each group.</summary>
internal sealed class OperationClasses
{
    /// <summary>The maximum initial capacity. A short history then never grows the table, and a long one may have few classes.</summary>
    private const int FirstClasses = 256;

    private readonly int[] _classOf;
    private readonly int[] _previousTwin;

    public OperationClasses(IReadOnlyList<Call> calls, bool looksAtProcess)
    {
        // Only for lookup: classes are numbered in order of appearance.
        var numbers = new Dictionary<Likeness, int>(Math.Min(calls.Count, FirstClasses));
        var latestUnknown = new List<int>();
        _classOf = new int[calls.Count];
        _previousTwin = new int[calls.Count];
        for (var i = 0; i < calls.Count; i++)
        {
            var call = calls[i];
            ref var number = ref CollectionsMarshal.GetValueRefOrAddDefault(numbers, Likeness.Of(call, looksAtProcess), out var isKnown);
            if (!isKnown)
            {
                number = latestUnknown.Count;
                latestUnknown.Add(NoTwin);
            }

            _classOf[i] = number;
            _previousTwin[i] = latestUnknown[number];
            if (call.IsUnknown)
                latestUnknown[number] = i;
        }
    }

    public const int NoTwin = -1;

    public int Of(int operation) => _classOf[operation];

    /// <summary>
    /// The previous unknown operation of the same class, by invocation, or <see cref="NoTwin"/>. It can take the place of this one
    /// anywhere, so this one need not be tried before that one is placed.
    /// </summary>
    public int PreviousTwin(int operation) => _previousTwin[operation];

    /// <summary>The fields that two calls share if they have the same effect and, unless they are unknown, the same result.</summary>
    private readonly record struct Likeness(string F, string? Key, Value Argument, EventType Outcome, Value? Result, Value? Observed, ProcessId? Process)
    {
        public static Likeness Of(Call call, bool looksAtProcess) => new(
            call.F,
            call.Key,
            call.Argument,
            call.Outcome,
            Result: call.IsUnknown ? null : call.Result,
            Observed: call.IsUnknown ? null : call.Completion!.Observed,
            looksAtProcess ? call.Process : null);

        /// <summary>Hashes only some fields, because the others rarely differ.</summary>
        public override int GetHashCode() => (Key, Argument, Result, Process).GetHashCode();
    }
}
