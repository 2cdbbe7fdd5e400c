using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Sets;

/// <summary>Checks sets and lists key by key and combines the verdicts.</summary>
/// <param name="addFunction">The function that adds an element: <c>add</c> or <c>append</c>.</param>
/// <param name="growth">Finds the elements that were added between two reads.</param>
/// <param name="mustReadBack">Whether a key is valid only if its acknowledged elements were read afterwards.</param>
internal sealed class GrowOnlyKeyChecks(string checkerName, string addFunction, Growth growth, bool mustReadBack, CheckLimits limits)
{
    private const string ValidSummary = "every read shows all required elements, in a valid order";

    private readonly Deadline _deadline = new(limits.IsExpired);

    public Verdict Check(IReadOnlyList<HistoryEvent> history) => KeyVerdicts.InTime(checkerName, history, () =>
    {
        var keys = KeyCalls.Of(history, _deadline);
        KeyProblem[] problems = [.. keys.Select(FindProblemInTime).OfType<KeyProblem>()];
        Verdict[] parts = [.. problems.Select(problem => problem.Verdict)];
        int[] losses = [.. problems.Select(problem => problem.LostElements).Where(lost => lost > 0)];
        var verdict = KeyVerdicts.OfKeys(checkerName, keys, parts, ValidSummary, showsState: call => call.F != addFunction);
        return WithLosses(verdict, keys, losses);
    });

    /// <summary>
    /// Puts the number of lost elements at the start of the summary, because one violation says little about the extent of the damage.
    /// </summary>
    /// <param name="losses">The number of lost elements of each key that has any.</param>
    private Verdict WithLosses(Verdict verdict, IReadOnlyList<KeyCalls> keys, int[] losses)
    {
        if (losses.Length == 0)
            return verdict;
        var acknowledged = keys.Sum(key => key.Calls.Count(call => call.F == addFunction && call.IsOk));
        var atLeast = verdict.Parts.Any(part => part.Validity == Validity.Unknown) ? "at least " : "";
        var onKeys = keys.Count == 1 ? "" : $", on {losses.Length:N0} of {keys.Count:N0} keys";
        var totals = $"lost {atLeast}{losses.Sum():N0} of {acknowledged:N0} acknowledged element{(acknowledged == 1 ? "" : "s")}{onKeys}";
        return verdict with { Summary = totals + SummaryParts.BeforeExample + verdict.Summary };
    }

    private KeyProblem? FindProblemInTime(KeyCalls key)
    {
        try
        {
            return limits.IsExpired() ? TimeLimitReached(key) : FindProblem(key);
        }
        catch (DeadlineException)
        {
            return TimeLimitReached(key);
        }
    }

    /// <returns>Null if the key is valid.</returns>
    /// <exception cref="HistoryFormatException">A call neither adds nor reads.</exception>
    private KeyProblem? FindProblem(KeyCalls key)
    {
        var calls = _deadline.Watch(key.Calls);
        if (calls.FirstOrDefault(call => call.F != addFunction && call.F != CollectionRead.F) is { } other)
            throw Arguments.Unreadable(other, $"the {checkerName} checker supports {addFunction} and {CollectionRead.F}, not {other.F}");
        var collection = GrowingObject.Of(calls, addFunction, growth);
        return GrowOnlyChecker.Find(collection with { Growth = GrowthWithDeadline }, calls) switch
        {
            null => null,
            GrowOnlyProblem.NotReadBack when !mustReadBack => null,
            GrowOnlyProblem.NotReadBack unread => Unknown(key, unread.Why),
            GrowOnlyProblem.Undecided undecided => Unknown(key, undecided.Why),
            GrowOnlyProblem.NotLinearizable => Invalid(key, collection),
        };
    }

    /// <summary>Counts each element that is compared towards the deadline, because one read may have millions.</summary>
    private IReadOnlyList<IReadOnlyList<Value>>? GrowthWithDeadline(Value.Items from, Value.Items to, bool isContinued)
    {
        var firstCompared = isContinued ? from.Span.Length : 0;
        for (var i = firstCompared; i <= to.Span.Length; i++)
            _deadline.Tick();
        return growth(from, to, isContinued);
    }

    private KeyProblem Invalid(KeyCalls key, GrowingObject collection)
    {
        var verdict = KeyVerdicts.Reject(checkerName, key, GrowOnlyExplainer.Of(key, collection, limits));
        var lost = collection.FindLost();
        if (lost.Count > 0)
            verdict = verdict with { Facts = [new("lost", string.Join(" ", lost))] };
        return new(verdict, lost.Count);
    }

    private KeyProblem TimeLimitReached(KeyCalls key) =>
        Unknown(key, $"not decided, the time limit was reached ({key.Calls.Count} operations)");

    private KeyProblem Unknown(KeyCalls key, string why) =>
        new(new Verdict(checkerName, Validity.Unknown, $"{key.Name}: {why}") { Key = key.Key }, LostElements: 0);

    /// <summary>The result for a key that is invalid or unknown.</summary>
    private sealed record KeyProblem(Verdict Verdict, int LostElements);
}
