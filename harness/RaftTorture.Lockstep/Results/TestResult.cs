using System.Text.Json.Serialization;

namespace RaftTorture.Lockstep;

/// <summary>What one test has shown on one build. Findings, coverage, the verdict and the trend are computed from these alone.</summary>
/// <param name="Subject">The rule, the activity, the operation, or <see cref="Ledger.WholeMethod"/>.</param>
public sealed record TestResult(string Subject, TrialOutcome Outcome)
{
    /// <summary>Equal for a trial and its repeats: the case of a rule, the seed of a run, or an episode that was inconclusive.</summary>
    public string Trial { get; init; } = "";

    /// <summary>How many tests had this result. A night has thousands of passes, so they are recorded in batches.</summary>
    public int Count { get; init; } = 1;

    /// <summary>The id of the build that produced it; null until its case is recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Build { get; init; }

    /// <summary>The <see cref="Reproducer.Test"/> of a failure or a replay; null for any other result.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Test { get; init; }

    /// <summary>Whether it only counts for <see cref="Replays"/>. A failure of the tested build has an ordinary result too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsReplay { get; init; }

    /// <summary>The timeline and the reproducer of a failure; null if another failure with its id has them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Occurrence? Evidence { get; init; }

    /// <summary>Null unless the test has failed.</summary>
    [JsonIgnore]
    public TrialOutcome.Failed? Failure => Outcome as TrialOutcome.Failed;

    /// <summary>Creates the result of some replays of a reproducer that had the same outcome.</summary>
    public static TestResult OfReplay(Reproducer reproducer, TrialOutcome outcome, int count = 1) =>
        new(Ledger.WholeMethod, outcome) { Test = reproducer.Test, IsReplay = true, Count = count };

    /// <summary>Creates the results of the replays of a reproducer in one case.</summary>
    /// <param name="whyNoPass">Why a replay did not count; null if all did.</param>
    public static IEnumerable<TestResult> OfReplays(
        Reproducer reproducer, int passes, IEnumerable<TrialOutcome.Failed> failures, string? whyNoPass)
    {
        if (passes > 0)
            yield return OfReplay(reproducer, new TrialOutcome.Passed(), passes);
        foreach (var same in failures.GroupBy(each => each.Id))
            yield return OfReplay(reproducer, same.First(), same.Count());
        if (whyNoPass is not null)
            yield return OfReplay(reproducer, new TrialOutcome.NotTriggered(whyNoPass));
    }

    /// <summary>Gives each failure the test of its evidence, and each piece of evidence to one failure.</summary>
    public static IReadOnlyList<TestResult> WithEvidence(IEnumerable<TestResult> results, IReadOnlyList<Occurrence> evidence)
    {
        var all = results.Select(result => result with { Test = result.Test ?? TestOf(result) }).ToList();
        foreach (var seen in evidence)
        {
            var same = all.Where(result => result.Failure?.Id == seen.Id)
                .OrderBy(result => (!IsAbout(seen, result), result.Evidence is not null));
            var failed = same.FirstOrDefault()
                ?? new(Ledger.WholeMethod, new TrialOutcome.Failed(seen.Id, seen.Harm)) { Test = seen.Reproducer?.Test };
            if (failed.Evidence is null && all.IndexOf(failed) is >= 0 and var index)
                all[index] = failed with { Evidence = seen };
            else
                all.Add(failed with { Evidence = seen });
        }

        return all;

        string? TestOf(TestResult result) =>
            evidence.Where(seen => seen.Id == result.Failure?.Id).MinBy(seen => !IsAbout(seen, result))?.Reproducer?.Test;

        static bool IsAbout(Occurrence seen, TestResult result) => seen.Where.Split(':', ' ')[0] == result.Subject;
    }
}
