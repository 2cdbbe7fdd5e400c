using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Core;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Sets;

/// <summary>Checks sets and lists key by key and combines the verdicts.</summary>
/// <param name="f">The function that adds an element.</param>
/// <param name="mustReadBack">Whether a key is valid only if its acknowledged elements were read afterwards.</param>
internal sealed class GrowOnlyKeyChecks(string checker, string f, Growth growth, bool mustReadBack, CheckLimits limits)
{
    private const string ValidSummary = "every read shows all required elements, in a valid order";

    private readonly Deadline _deadline = new(limits.IsExpired);

    public Verdict Check(IReadOnlyList<HistoryEvent> history) => KeyVerdicts.InTime(checker, history, () =>
    {
        var keys = KeyCalls.Of(history, _deadline);
        var judged = keys.Select(JudgeInTime).ToArray();
        Verdict[] parts = [.. judged.Select(key => key.Verdict).OfType<Verdict>()];
        var verdict = KeyVerdicts.OfKeys(checker, keys, parts, ValidSummary, call => call.F != f);
        return WithLosses(verdict, keys, [.. judged.Select(key => key.Lost).Where(lost => lost > 0)]);
    });

    /// <summary>
    /// Puts the number of lost elements at the start of the summary, because one violation says little about the extent of the damage.
    /// </summary>
    /// <param name="losses">The number of lost elements of each key that has any.</param>
    private Verdict WithLosses(Verdict verdict, IReadOnlyList<KeyCalls> keys, int[] losses)
    {
        if (losses.Length == 0)
            return verdict;
        var acknowledged = keys.Sum(key => key.Calls.Count(call => call.F == f && call.IsOk));
        var atLeast = verdict.Parts.Any(part => part.Validity == Validity.Unknown) ? "at least " : "";
        var onKeys = keys.Count == 1 ? "" : $", on {losses.Length:N0} of {keys.Count:N0} keys";
        var totals = $"lost {atLeast}{losses.Sum():N0} of {acknowledged:N0} acknowledged element{(acknowledged == 1 ? "" : "s")}{onKeys}";
        return verdict with { Summary = totals + SummaryParts.BeforeExample + verdict.Summary };
    }

    private (Verdict? Verdict, int Lost) JudgeInTime(KeyCalls key)
    {
        try
        {
            return limits.IsExpired() ? (TimeLimitReached(key), 0) : Judge(key);
        }
        catch (DeadlineException)
        {
            return (TimeLimitReached(key), 0);
        }
    }

    /// <returns>A verdict, or null if the key is valid; and the number of lost elements.</returns>
    /// <exception cref="HistoryFormatException">The collection does not have this function.</exception>
    private (Verdict? Verdict, int Lost) Judge(KeyCalls key)
    {
        var calls = _deadline.Watch(key.Calls);
        if (calls.FirstOrDefault(call => call.F != f && call.F != CollectionRead.F) is { } alien)
            throw Arguments.Unreadable(alien, $"the {checker} checker supports {f} and {CollectionRead.F}, not {alien.F}");
        var collection = GrowingObject.Of(calls, f, growth);
        return GrowOnlyChecker.Find(collection with { Growth = WatchedGrowth }, calls) switch
        {
            null => (null, 0),
            GrowOnlyJudgement.Open { IsDecided: true } when !mustReadBack => (null, 0),
            GrowOnlyJudgement.Open open => (Unknown(key, open.Words), 0),
            GrowOnlyJudgement.Broken => Reject(key, collection),
        };
    }

    private IReadOnlyList<IReadOnlyList<Value>>? WatchedGrowth(Value.Items from, Value.Items to, bool isContinued)
    {
        for (var i = isContinued ? from.Span.Length : 0; i <= to.Span.Length; i++)
            _deadline.Tick();
        return growth(from, to, isContinued);
    }

    private (Verdict Verdict, int Lost) Reject(KeyCalls key, GrowingObject collection)
    {
        var verdict = KeyVerdicts.Reject(checker, key, GrowOnlyExplainer.Of(key, collection, limits));
        var lost = collection.FindLost();
        return (lost.Count == 0 ? verdict : verdict with { Facts = [new("lost", string.Join(" ", lost))] }, lost.Count);
    }

    private Verdict TimeLimitReached(KeyCalls key) =>
        Unknown(key, $"not decided, the time limit was reached ({key.Calls.Count} operations)");

    private Verdict Unknown(KeyCalls key, string why) => new(checker, Validity.Unknown, $"{key.Name}: {why}") { Key = key.Key };
}
