using System.Diagnostics;
using RaftTorture.Checking.Checkers;

namespace RaftTorture.Checking.Verdicts;

/// <summary>Builds verdicts on keys and combines them into one on the history.</summary>
internal static class KeyVerdicts
{
    /// <summary>For up to this many invalid keys, the other keys are searched for a value that was read but never written.</summary>
    private const int MaxSearchedElsewhere = 20;

    /// <param name="parts">The verdicts on keys that are not simply valid.</param>
    /// <param name="showsState">See <see cref="WhyUntested"/>.</param>
    public static Verdict OfKeys(
        string checker, IReadOnlyList<KeyCalls> keys, IReadOnlyList<Verdict> parts, string validSummary, Predicate<Call> showsState)
    {
        // The earliest violation comes first, so that the summary is about it: later ones may follow from it.
        var byTime = parts.OrderBy(part => part.Violation?.FirstImpossible.Index ?? long.MaxValue);
        parts = [.. byTime.Select((part, rank) => rank < MaxSearchedElsewhere ? NameOtherKey(part, keys) : part)];
        var joint = parts.Count == 0 ? new Verdict(checker, Validity.Valid, validSummary) : Verdict.Compose(checker, parts);
        return joint with
        {
            Facts = Facts(keys),
            WhyUntested = parts.Count == 0 ? WhyUntested(keys.SelectMany(key => key.Calls), showsState) : null,
        };
    }

    /// <summary>
    /// If the unwritten value was written to another key, says so. Mixed-up responses or keys are a different bug from a value with no
    /// source.
    /// </summary>
    private static Verdict NameOtherKey(Verdict part, IReadOnlyList<KeyCalls> keys)
    {
        if (part.Violation is not { Unwritten: { Value: not Value.Nil and var value } unwritten } violation)
            return part;
        foreach (var key in keys.Where(key => key.Key != part.Key))
        {
            if (key.Calls.FirstOrDefault(call => call.Outcome != EventType.Fail && WrittenBy(call) == value) is not { } writer)
                continue;
            var sentence = violation.Sentence.Replace(
                unwritten.Nowhere, unwritten.Elsewhere($"process {writer.Process}", key.Name), StringComparison.Ordinal);
            return part with { Summary = sentence, Violation = violation with { Sentence = sentence } };
        }

        return part;

        static Value? WrittenBy(Call call) => call switch
        {
            { F: "cas", Argument: Value.Items { Span: [_, var next] } } => next,
            { F: "write" or "put" or "append" or "add" or "enqueue" } => call.Argument,
            _ => null,
        };
    }

    /// <summary>
    /// Why no result could have contradicted the model; null if one could. All keys count together, because an ordinary run has keys that
    /// nobody reads.
    /// </summary>
    /// <param name="showsState">
    /// Whether the result of a successful call depends on the state. All other calls only change the state.
    /// </param>
    public static string? WhyUntested(IEnumerable<Call> calls, Predicate<Call> showsState)
    {
        var (invoked, changes, firstChange, lastRead) = (0, 0, Call.Never, -1);
        foreach (var call in calls)
        {
            invoked++;
            if (call.IsCasMiss || (call.IsOk && showsState(call)))
                lastRead = Math.Max(lastRead, call.CompletedAt);
            else if (call.IsOk)
                (changes, firstChange) = (changes + 1, Math.Min(firstChange, call.InvokedAt));
            if (lastRead > firstChange)
                return null;
        }

        return (invoked, changes, lastRead) switch
        {
            (0, _, _) => "no operation was invoked",
            (_, 0, < 0) => $"no operation succeeded, of {invoked:N0} invoked",
            (_, 0, _) => null,
            (_, 1, _) => "1 change was acknowledged, but no read returned a result after it",
            _ => $"{changes:N0} changes were acknowledged, but no read returned a result after any of them",
        };
    }

    /// <summary>Larger counterexamples are not useful as evidence.</summary>
    private const int LargestEvidence = 200;

    public static Verdict Reject(string checker, KeyCalls key, Violation violation) => new(checker, Validity.Invalid, violation.Sentence)
    {
        Key = key.Key,
        Violation = violation,
        Evidence = violation.CoreCount <= LargestEvidence ? violation.Events() : [violation.FirstImpossible],
    };

    /// <summary>The verdict on a key whose search reached a limit.</summary>
    /// <param name="completed">The number of its operations that completed and took effect.</param>
    public static Verdict GiveUp(string checker, KeyCalls key, SearchResult.Undecided undecided, int completed, CheckLimits limits)
    {
        var reason = undecided.Limit switch
        {
            SearchLimit.Time => "the time limit was reached",
            SearchLimit.Memory => $"the memory limit of {limits.MaxBytes:N0} bytes was reached",
            SearchLimit.Steps => "its search was stopped because another key is invalid",
            _ => throw new UnreachableException(),
        };
        var proven = $"{undecided.ProvenCompletions:N0} of {completed:N0} completed operations";
        return new Verdict(checker, Validity.Unknown, $"{key.Name}: not decided, {reason}; linearizable at least up to the end of {proven}") { Key = key.Key };
    }

    /// <summary>Runs a check. Its verdict is unknown if the time limit is reached before any key has a verdict of its own.</summary>
    public static Verdict InTime(string checker, IReadOnlyList<HistoryEvent> history, Func<Verdict> check)
    {
        try
        {
            return check();
        }
        catch (DeadlineException)
        {
            var why = $"the time limit was reached while {history.Count:N0} events were read";
            return new Verdict(checker, Validity.Unknown, $"not decided, {why}; nothing is proven");
        }
    }

    private static KeyValuePair<string, string>[] Facts(IReadOnlyList<KeyCalls> keys) =>
    [
        new("keys", $"{keys.Count}"),
        new("operations", $"{keys.Sum(key => key.Calls.Count)}"),
        new("ok", $"{keys.Sum(key => key.OkCount - key.MissCount)}"),
        new("unknown", $"{keys.Sum(key => key.UnknownCount)}"),
    ];
}
