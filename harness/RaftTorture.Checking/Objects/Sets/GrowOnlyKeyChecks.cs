using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Core;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Sets;

/// <summary>Checks sets and lists key by key and combines the verdicts.</summary>
internal static class GrowOnlyKeyChecks
{
    private const string ValidSummary = "every read shows all required elements, in a valid order";

    public static Verdict Check(string checker, string f, Growth growth, bool mustReadBack, IReadOnlyList<HistoryEvent> history, CheckLimits limits)
    {
        var deadline = new Deadline(limits.IsExpired);
        try
        {
            var keys = KeyCalls.Of(history, deadline);
            var judged = keys.Select(key => Judge(checker, key, f, growth, mustReadBack, limits, deadline)).ToArray();
            Verdict[] parts = [.. judged.Select(key => key.Verdict).OfType<Verdict>()];
            var verdict = KeyVerdicts.OfKeys(checker, keys, parts, ValidSummary, call => call.F != f);
            return WithLosses(verdict, keys, f, [.. judged.Select(key => key.Lost).Where(lost => lost > 0)]);
        }
        catch (DeadlineException)
        {
            return KeyVerdicts.NotRead(checker, history);
        }
    }

    /// <summary>
    /// Puts the number of lost elements at the start of the summary, because one violation says little about the extent of the damage.
    /// </summary>
    /// <param name="losses">The number of lost elements of each key that has any.</param>
    private static Verdict WithLosses(Verdict verdict, IReadOnlyList<KeyCalls> keys, string f, int[] losses)
    {
        if (losses.Length == 0)
            return verdict;
        var acknowledged = keys.Sum(key => key.Calls.Count(call => call.F == f && call.IsOk));
        var atLeast = verdict.Parts.Any(part => part.Validity == Validity.Unknown) ? "at least " : "";
        var onKeys = keys.Count == 1 ? "" : $", on {losses.Length:N0} of {keys.Count:N0} keys";
        var totals = $"lost {atLeast}{losses.Sum():N0} of {acknowledged:N0} acknowledged element{(acknowledged == 1 ? "" : "s")}{onKeys}";
        return verdict with { Summary = totals + SummaryParts.BeforeExample + verdict.Summary };
    }

    private static (Verdict? Verdict, int Lost) Judge(
        string checker, KeyCalls key, string f, Growth growth, bool mustReadBack, CheckLimits limits, Deadline deadline)
    {
        try
        {
            return limits.IsExpired()
                ? (TimeLimitReached(checker, key), 0)
                : GrowOnlyChecker.Judge(checker, key, f, growth, mustReadBack, limits, deadline);
        }
        catch (DeadlineException)
        {
            return (TimeLimitReached(checker, key), 0);
        }
    }

    private static Verdict TimeLimitReached(string checker, KeyCalls key) =>
        new(checker, Validity.Unknown, $"{key.Name}: not decided, the time limit was reached ({key.Calls.Count} operations)") { Key = key.Key };
}
