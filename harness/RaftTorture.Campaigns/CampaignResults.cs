using System.Text.Json.Serialization;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>The recorded results of a campaign, in any order and possibly from several machines.</summary>
/// <param name="Results">Results of cases. If a case ran twice, the worse verdict counts.</param>
/// <param name="Reruns">Results of repeated failures in real worlds.</param>
/// <param name="Stories">Results of shrinking.</param>
public sealed record CampaignResults(
    IReadOnlyList<CaseResult> Results, IReadOnlyList<CaseResult> Reruns, IReadOnlyList<ShrunkFailure> Stories)
{
    public static CampaignResults Joined(IReadOnlyCollection<CampaignResults> parts) => new(
        [.. parts.SelectMany(part => part.Results)],
        [.. parts.SelectMany(part => part.Reruns)],
        [.. parts.SelectMany(part => part.Stories)]);

    /// <summary>The result of each case, by its number. A finished attempt includes the findings of the interrupted ones.</summary>
    internal IReadOnlyDictionary<int, CaseResult> Verdicts() => Results.GroupBy(result => result.Case)
        .ToDictionary(same => same.Key, same => same.MaxBy(
            result => (result.Details is not { IsInterrupted: true }, result.Validity, result.Details?.SpentSeconds))!);
}

/// <summary>The result of a case: one line of the campaign's journal.</summary>
/// <param name="Case">The number of the case.</param>
/// <param name="Validity">The verdict. Unknown runs are counted separately, never as valid.</param>
public sealed record CaseResult(int Case, Validity Validity)
{
    /// <summary>Identifies the bug behind an invalid run. Failures of a system with the same signature count as one bug.</summary>
    public string? Signature { get; init; }

    /// <summary>The likely cause of a real run's first incident, or null. It tells bugs apart better than the signature.</summary>
    public LikelyCause? Cause { get; init; }

    /// <summary>The situations of a paced run; null for any other.</summary>
    public IReadOnlyList<SituationCoverage>? Coverage { get; init; }

    /// <summary>What happened, in one sentence.</summary>
    public string Sentence { get; init; } = "";

    /// <summary>Whether the harness failed or the cluster did not start. Such a run says nothing about the system.</summary>
    public bool IsHarnessFailure { get; init; }

    /// <summary>The duration in real time.</summary>
    public double Seconds { get; init; }

    /// <summary>The number of operations that clients started.</summary>
    public long Operations { get; init; }

    /// <summary>The number of faults of a real run that were seen to take effect; null for a simulated run.</summary>
    public int? Faults { get; init; }

    /// <summary>Null unless the case is a real-time run, and in journals of earlier versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RunConditions? Conditions { get; init; }

    /// <summary>The run's directory, relative to the campaign's; null if the seed alone repeats the run.</summary>
    public string? Directory { get; init; }

    /// <summary>What the method of a <see cref="Validation"/> has found and tested; null in any other campaign.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MethodResult? Details { get; init; }

    /// <summary>Why the run has passed without showing that a finding is fixed; null if it counts, or has not passed.</summary>
    internal string? WhyNoProofFor(KnownFinding known) => Validity == Validity.Valid ? Conditions?.WhyNotEnoughFor(known) : null;

    /// <summary>Adds what earlier attempts of the same case have found, because the last line of a case sums up all of them.</summary>
    /// <param name="keepsItems">Whether their rules or activities are kept too.</param>
    internal CaseResult After(IEnumerable<CaseResult> journal, bool keepsItems)
    {
        var (details, earlier) = (Details ?? new(), journal.LastOrDefault(line => line.Case == Case)?.Details ?? new());
        details = details with
        {
            Occurrences = [.. details.Occurrences.UnionBy(earlier.Occurrences, seen => (seen.Where, seen.Id, seen.Cause.Id))],
            Items = keepsItems ? [.. details.Items, .. earlier.Items.Select(WithoutSupersededSteps)] : details.Items,
        };
        return this with { Validity = details.Occurrences.Count > 0 ? Validity.Invalid : Validity, Details = details };

        TestedItem WithoutSupersededSteps(TestedItem item) =>
            Details?.Items.Any(later => later.Name == item.Name && later.Counted is not null) is true ? item with { Counted = null } : item;
    }

    /// <summary>Returns a copy in which every path is changed.</summary>
    public CaseResult WithPaths(Func<string, string> change) => this with
    {
        Directory = Directory is null ? null : change(Directory),
        Details = Details is null ? null
            : Details with { Occurrences = [.. Details.Occurrences.Select(seen => seen with { Directory = change(seen.Directory) })] },
    };
}

/// <summary>A failure after shrinking.</summary>
/// <param name="Case">The number of the case that was shrunk.</param>
/// <param name="Size">The number of events or faults that are left, in words.</param>
/// <param name="IsSmallest">False if the time was up while more could perhaps be removed.</param>
/// <param name="Lines">The run, described step by step; a real run in one sentence.</param>
/// <param name="Plan">A plan file that repeats it.</param>
/// <param name="Symptoms">The signatures of all violations in the run. Failures with any of them count as the same bug.</param>
public sealed record ShrunkFailure(
    int Case, string Size, bool IsSmallest, IReadOnlyList<string> Lines, string Plan, IReadOnlyList<string> Symptoms)
{
    /// <summary>How often the plan of a real run failed in the same way; null for a simulated run, which always does.</summary>
    public FailureRate? Rate { get; init; }

    /// <summary>Flags of <c>run</c> that the plan of a real run needs, such as <c>--node-binary</c>.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];
}

/// <summary>How many runs of a plan have failed, out of how many.</summary>
public sealed record FailureRate(int Failed, int Runs)
{
    /// <summary>Counts the invalid runs among those that are valid or invalid.</summary>
    public static FailureRate Of(IEnumerable<Validity?> runs) =>
        new(runs.Count(run => run == Validity.Invalid), runs.Count(run => run is Validity.Invalid or Validity.Valid));

    /// <summary>
    /// Returns how many replays must pass to confirm a fix. A bug that is still there passes them all with a probability below 5%.
    /// </summary>
    /// <param name="rate">Null if it was not measured. The default is 3 of 10.</param>
    public static int PassesToClear(FailureRate? rate)
    {
        const double falseShare = 0.05, maxPasses = 30;
        var (failed, runs) = rate is { Runs: > 0 } ? rate : new(3, 10);

        // One run is added, so that a rate such as 3 of 3 does not count as certain.
        return (int)Math.Min(Math.Ceiling(Math.Log(falseShare) / Math.Log(1 - (Math.Max(failed, 0.5) / (runs + 1)))), maxPasses);
    }

    /// <summary>Such as <c>7 of 10</c>.</summary>
    public override string ToString() => $"{Failed} of {Runs}";
}
