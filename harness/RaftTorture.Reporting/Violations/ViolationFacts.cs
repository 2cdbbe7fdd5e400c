using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;

namespace RaftTorture.Reporting.Violations;

/// <summary>Figures of a violation, each with a name and a value.</summary>
internal static class ViolationFacts
{
    private const double NsPerMs = 1e6;

    /// <summary>The maximum number of sentences. A large violation may have hundreds.</summary>
    private const int MostForced = 10;

    /// <summary>Sentences on what must have been true between two operations, and on what contradicts that.</summary>
    public static IEnumerable<string> Forced(Violation violation)
    {
        foreach (var forced in violation.Forced.Take(MostForced))
            yield return forced.Sentence;
        if (violation.Forced.Count > MostForced)
            yield return $"and {violation.Forced.Count - MostForced:#,0} more";
        if (Contradiction(violation) is { } sentence)
            yield return sentence;
    }

    /// <param name="withOrder">Whether to give the length of the longest order. The page has it above the order itself.</param>
    public static IEnumerable<(string Name, string Value)> Of(Violation violation, bool withOrder = true)
    {
        yield return ("core", DescribeCore(violation));
        var first = violation.FirstImpossible;
        var time = first.TimeNs == 0 ? "" : $", at {Duration.Moment(first.TimeNs)}";
        yield return ("first impossible", $"event {first.Index}{time}");
        if (violation.LeastK is { } k)
            yield return ("k-atomicity", $"at least {k}: at best, reads return one of the last {k} values");
        if (violation.StaleMs is > 0 and var staleMs)
            yield return ("staleness", $"{Duration.Of(staleMs * NsPerMs)} since the value was first replaced");
        if (violation.RulesOut is { } level)
            yield return ("rules out", $"{level} and all stronger levels");
        else if (withOrder)
            yield return ("longest order", violation.LongestPrefix?.Positions.Count switch
            {
                null => "not known: a limit was reached",
                1 => "1 operation",
                var count => $"{count:#,0} operations",
            });
    }

    private static string DescribeCore(Violation violation)
    {
        if (violation.CoreCount == 1)
            return "1 operation, which is impossible whatever the others did";
        var core = $"{violation.CoreCount:#,0} operations";
        if (violation.Core.Count > CoreRow.MostShown)
            core += $", of which {CoreRow.MostShown} are shown: the impossible one, and the last ones before it";
        var need = violation.IsMinimal ? "all necessary for the contradiction" : "perhaps more than necessary: a limit was reached";
        return $"{core}, {need}";
    }

    /// <summary>
    /// Says what contradicts the forced intervals: an operation within one that has another value, or two intervals that overlap.
    /// </summary>
    private static string? Contradiction(Violation violation)
    {
        foreach (var forced in violation.Forced.Take(MostForced))
        {
            if (violation.Core.FirstOrDefault(operation => Contradicts(operation, forced)) is var (invocation, completion, _))
                return $"but within that time, process {invocation.Process} completed {OperationWords.Cut(invocation, completion)}";
        }

        return violation.Forced.Count switch
        {
            0 => null,
            1 => "but the other operations need another value within that time",
            _ => "but these times overlap, or the other operations need another value within them",
        };
    }

    private static bool Contradicts(CoreOperation operation, ForcedInterval forced)
    {
        if (operation.Completion is not { Type: EventType.Ok } done)
            return false;
        var startsWithin = forced.From is null || operation.Invocation.Index > forced.From.Index;
        var endsWithin = done.Index < forced.Until.Index;
        return startsWithin && endsWithin && $"{done.Value}" != forced.Value;
    }

    /// <summary>A time relative to the first impossible event, such as "−1.5 ms".</summary>
    public static string Relative(long ns) => ns < 0 ? $"−{Duration.Of(-ns)}" : Duration.Of(ns);
}
