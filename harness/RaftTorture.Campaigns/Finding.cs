using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>
/// Failures of a system in a world that count as one bug: they have the same likely cause, or no cause and the same signature, or one run
/// shows several of their signatures. In a validation they have the same <see cref="Occurrence.Id"/>.
/// </summary>
/// <param name="Seen">At least one, by signature, ordered by their first case.</param>
/// <param name="Played">The number of cases of that system and world that have run.</param>
/// <param name="IsControl">Whether the system is a control.</param>
public sealed record Finding(IReadOnlyList<FailureGroup> Seen, int Played, bool IsControl)
{
    /// <summary>Why the target file expects this finding of a validation; null if it does not.</summary>
    public string? Expected { get; init; }

    /// <summary>The id of the finding in whose entry of the report it stands; null if it is the first of its entry.</summary>
    public string? GroupedUnder { get; init; }

    /// <inheritdoc cref="Occurrence.Trigger"/>
    public TriggerEvidence? Trigger => Result.Occurrence?.Trigger;

    /// <summary>The worst that a validation has seen of it.</summary>
    public Harm Harm => Seen.SelectMany(seen => seen.Runs).Min(run => run.Result.Occurrence?.Harm ?? Harm.Other);

    public CampaignCase First => Seen[0].Runs[0].Case;

    public CaseResult Result => Seen[0].Runs[0].Result;

    public string Signature => Seen[0].Signature;

    public LikelyCause? Cause => Seen.Select(seen => seen.Cause).FirstOrDefault(cause => cause is not null);

    /// <summary>Names it in trends and files. One cause may show by another signature each night.</summary>
    public string Id => Cause is null || First.Method is not null ? Signature : $"likely cause {Cause.Id}";

    /// <summary>The seeds of all failures, in order.</summary>
    public IReadOnlyList<long> Seeds => [.. Seen.SelectMany(failureGroup => failureGroup.Seeds).Order()];

    /// <summary>The shortest result of shrinking; null if nothing was shrunk.</summary>
    public ShrunkFailure? Story =>
        Seen.Select(failureGroup => failureGroup.Story).OfType<ShrunkFailure>().MinBy(story => story.Lines.Count);

    public string SystemName => SystemCount.NameOf(First.World, First.System, IsControl);

    /// <summary>The name of its files, such as <c>sim-d01-invariant-persistbeforesend</c>.</summary>
    public string FileName =>
        string.Join('-', $"{First.World} {First.System} {Id}".Split([.. " /\\:.,"], StringSplitOptions.RemoveEmptyEntries))
            .ToLowerInvariant();

    /// <param name="runs">The cases of one system in one world, in the campaign's order. The result is null if the case has not run.</param>
    /// <param name="journal">Contains the reruns and the results of shrinking.</param>
    /// <param name="isControl">Whether the system is a control.</param>
    internal static IEnumerable<Finding> Among(
        IReadOnlyList<(CampaignCase Case, CaseResult? Result)> runs, CampaignResults journal, bool isControl)
    {
        // A run without a cause joins those with its signature, if these have only one.
        var causes = runs.Where(run => run.Result?.Cause is not null)
            .Select(run => (run.Result!.Signature, run.Result.Cause!.Id)).Distinct().ToLookup(each => each.Signature, each => each.Id);
        var failures =
            from run in runs
            where run.Result is { Validity: Validity.Invalid }
            let cause = run.Result!.Cause?.Id ?? (causes[run.Result.Signature].ToArray() is [var only] ? only : null)
            group (run.Case, run.Result!) by (Signature: run.Result!.Signature ?? "", cause) into same
            let first = same.First().Case.Number
            select new FailureGroup(
                same.Key.Signature,
                [.. same],
                [.. journal.Reruns.Where(again => again.Case == first)],
                journal.Stories.FirstOrDefault(story => story.Case == first));
        var mistakes = new List<List<FailureGroup>>();
        foreach (var next in failures)
        {
            var same = mistakes.Where(mistake => mistake.Exists(next.IsSameMistakeAs)).ToList();
            mistakes.RemoveAll(same.Contains);
            mistakes.Add([.. same.SelectMany(mistake => mistake), next]);
        }

        var played = runs.Count(run => run.Result is not null);
        return mistakes
            .Select(mistake => new Finding([.. mistake.OrderBy(seen => seen.Runs[0].Case.Number)], played, isControl))
            .OrderBy(finding => finding.First.Number);
    }
}

/// <summary>All failures of a system in a world that have the same signature and likely cause.</summary>
/// <param name="Signature">Their common signature.</param>
/// <param name="Runs">The failed runs, in the campaign's order.</param>
/// <param name="Reruns">Results of repeating the first one.</param>
/// <param name="Story">The first one after shrinking; null if it was not shrunk.</param>
public sealed record FailureGroup(
    string Signature, IReadOnlyList<(CampaignCase Case, CaseResult Result)> Runs, IReadOnlyList<CaseResult> Reruns, ShrunkFailure? Story)
{
    /// <summary>The number of reruns that failed with the same signature.</summary>
    public int Repeated => Reruns.Count(again => again.Validity == Validity.Invalid && again.Signature == Signature);

    public IEnumerable<long> Seeds => Runs.Select(run => run.Case.Seed);

    internal LikelyCause? Cause => Runs.Select(run => run.Result.Cause).FirstOrDefault(cause => cause is not null);

    /// <summary>Whether both have the same likely cause, or one run shows the signatures of both.</summary>
    internal bool IsSameMistakeAs(FailureGroup other) =>
        (Cause is not null && Cause.Id == other.Cause?.Id)
        || Story?.Symptoms.Contains(other.Signature) == true || other.Story?.Symptoms.Contains(Signature) == true;
}
