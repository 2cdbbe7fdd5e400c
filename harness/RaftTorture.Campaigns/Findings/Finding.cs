namespace RaftTorture.Campaigns;

/// <summary>The failures of one system in one world that have the same id. <see cref="FindingGroups"/> creates the findings.</summary>
/// <param name="Id">Names the finding in reports, in trends, and under <c>expected</c> in the target file.</param>
/// <param name="Occurrences">At least one failure, each with the case that hit it. The first explains the finding best.</param>
public sealed record Finding(string Id, IReadOnlyList<(CampaignCase Case, Occurrence Seen)> Occurrences)
{
    /// <summary>The reason for which the target file expects the finding; null if it does not.</summary>
    public string? Expected { get; init; }

    /// <summary>Whether the baseline has it too; null unless the validation has a baseline.</summary>
    public BaselineResult? Baseline { get; init; }

    /// <summary>Whether it is expected, or an open bug of the baseline.</summary>
    public bool IsAccepted => Expected is not null || Baseline is { Status: BaselineStatus.Open };

    /// <summary>Whether it makes the verdict invalid. With a baseline only a regression does.</summary>
    public bool IsBlamed => Expected is null && Baseline is null or { Status: BaselineStatus.Regression };

    /// <summary>Whether it makes the verdict unknown, because it is unconfirmed and its symptom is new to the baseline.</summary>
    public bool IsUndecided => Expected is null && Baseline is { Status: BaselineStatus.Unconfirmed, IsKnownSymptom: false };

    /// <summary>The id of the finding under which the report lists this one; null if this one is the first of its entry.</summary>
    public string? GroupedUnder { get; init; }

    /// <summary>Whether the system is a control, whose known bug the campaign must find.</summary>
    public bool IsControl { get; init; }

    /// <summary>The shortest result of shrinking; null if nothing was shrunk.</summary>
    public ShrunkFailure? Shrunk { get; init; }

    /// <summary>The results of running <see cref="Case"/> again. A validation has none.</summary>
    public IReadOnlyList<CaseResult> Reruns { get; init; } = [];

    /// <summary>The occurrence that reports show.</summary>
    public Occurrence Example => Occurrences[0].Seen;

    public CampaignCase Case => Occurrences[0].Case;

    public string Title => Example.Title;

    /// <summary>What went wrong in the example, in one sentence.</summary>
    public string Sentence => Example.Story[^1];

    public TriggerEvidence? Trigger => Example.Trigger;

    /// <summary>The highest severity of any occurrence.</summary>
    public Harm Harm => Occurrences.Min(each => each.Seen.Harm);

    public LikelyCause? Cause => Occurrences.Select(each => each.Seen.Cause).FirstOrDefault(cause => cause.Id != "");

    /// <summary>The directory of the example; null for a simulated run, which has no files.</summary>
    public string? Directory => Example.Directory is "" ? null : Example.Directory;

    public IReadOnlyList<long> Seeds => [.. Occurrences.Select(each => each.Case.Seed).Order()];

    /// <summary>The other signatures with which a campaign has seen the same bug, each with its seeds.</summary>
    public IEnumerable<IGrouping<string, long>> AlsoSeenAs => Occurrences.GroupBy(each => each.Seen.Id, each => each.Case.Seed).Skip(1);

    /// <summary>How many of the reruns failed in the same way; null if there were none.</summary>
    public FailureRate? RerunRate => Reruns is [] ? null
        : new(Reruns.Count(again => again.Validity == Validity.Invalid && again.Signature == Example.Id), Reruns.Count);

    public string SystemName => SystemCount.NameOf(Case.World, Case.System, IsControl);

    /// <summary>The name of its files, such as <c>sim-d01-invariant-persistbeforesend</c>.</summary>
    public string FileName =>
        string.Join('-', $"{Case.World} {Case.System} {Id}".Split([.. " /\\:.,"], StringSplitOptions.RemoveEmptyEntries))
            .ToLowerInvariant();
}
