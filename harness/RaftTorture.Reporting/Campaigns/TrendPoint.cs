using System.Text.Json.Serialization;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>A line of a trend file: the figures of one campaign.</summary>
/// <param name="At">The end of the campaign.</param>
/// <param name="Name">The name of the campaign.</param>
/// <param name="Systems">The systems that were run.</param>
public sealed record TrendPoint(DateTimeOffset At, string Name, IReadOnlyList<SystemTrendPoint> Systems)
{
    /// <summary>What was found, besides controls; null in lines of earlier versions.</summary>
    public IReadOnlyList<CampaignFinding>? Findings { get; init; }

    /// <summary>The first seed of the campaign; null in lines of earlier versions.</summary>
    public long? FirstSeed { get; init; }

    /// <summary>The seed after the last one that ran; null for a retest, and in lines of earlier versions.</summary>
    public long? NextSeed { get; init; }

    /// <summary>How later campaigns run its findings again.</summary>
    public IReadOnlyList<KnownFinding> Replays { get; init; } = [];

    /// <summary>The known findings whose own replay has passed in a validation; null for other campaigns.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CampaignFinding>? Passed { get; init; }

    /// <summary>How many replays of each known finding have passed; null if none was known, and in lines of earlier versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PassedReplays>? Passes { get; init; }

    /// <summary>The known findings that have occurred under another id; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RenamedFinding>? Renamed { get; init; }

    /// <summary>The failures that an earlier version's validation counted as part of another finding.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CampaignFinding>? Merged { get; init; }

    /// <summary>The <see cref="TriedTests"/> that the next validation runs last; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Tried { get; init; }

    /// <summary>The verdict; null in lines of earlier versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Validity? Validity { get; init; }

    /// <inheritdoc cref="CampaignPlan.Commit"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Commit { get; init; }

    /// <inheritdoc cref="CampaignPlan.Baseline"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Baseline? Baseline { get; init; }

    /// <summary>The rules, activities, operation tests and other methods that passed a test in a validation; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? PassedTests { get; init; }

    /// <inheritdoc cref="CampaignPlan.ClassAges"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, IReadOnlyDictionary<string, int>>? ClassAges { get; init; }

    /// <summary>
    /// Identifies a validation that was interrupted, or merged without a shard; otherwise null. Its complete result replaces it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Interrupted { get; init; }

    /// <summary>When it ended, to the minute.</summary>
    internal string Time => $"{At.UtcDateTime:yyyy-MM-dd HH:mm} UTC";

    public static TrendPoint Of(CampaignSummary outcome, DateTimeOffset now)
    {
        var findings = outcome.Findings.Where(finding => !finding.IsControl).ToList();
        var point = new TrendPoint(now, outcome.Plan.Name, [.. outcome.Systems.Where(each => each.Played > 0).Select(SystemTrendPoint.Of)])
        {
            Findings = [.. findings.Select(finding => new CampaignFinding(finding.SystemName, finding.Id))],
            Validity = outcome.Validity,
            FirstSeed = outcome.Plan.FirstSeed,
            NextSeed = outcome.Plan.IsRetest ? null : outcome.Cases.Where(e => e.Result is not null).Max(e => (long?)e.Case.Seed + 1),
            Replays = [.. findings.Select(finding => KnownFinding.Create(finding, outcome))],
            Passes = outcome.Plan.Known?.Select(known => new PassedReplays(
                new(known.SystemName, known.Signature), outcome.ReplaysOf(known) is { Failed: 0 } rate ? rate.Runs : 0)).ToList(),
        };
        if (outcome is not ValidationSummary validation)
            return point;
        var replayed = (point.Passes ?? []).Select(each => (each.Finding, each.Count, Id: validation.SeenAs(each.Finding.Signature)));
        var renamed = replayed.Where(each => each.Id is not null && each.Id != each.Finding.Signature).ToList();
        return point with
        {
            Tried = validation.IsRetest ? null : TriedTests.After(validation),
            ClassAges = validation.IsRetest ? null : validation.Coverage.FaultClasses.Next(),
            Commit = validation.Plan.Commit,
            Baseline = validation.Verdict.Baseline?.Next,
            PassedTests = validation.IsRetest ? null : [.. validation.Ledger.PassedTests],
            Passed = [.. replayed.Where(each => each is { Count: > 0, Id: null }).Select(each => each.Finding)],
            Merged = [],
            Renamed = renamed is [] ? null : [.. renamed.Select(each => new RenamedFinding(each.Finding, each.Id!))],
        };
    }

    /// <summary>
    /// Returns how many passed replays this campaign adds for a finding. Call it only if the campaign did not hit that finding.
    /// </summary>
    /// <param name="needed">
    /// The passes that the finding needs. Earlier versions needed only one campaign, and what they called gone stays gone.
    /// </param>
    /// <param name="seenIn">The last campaign that hit the finding; null to count a campaign with other seeds too.</param>
    internal int PassesOf(CampaignFinding finding, int needed, TrendPoint? seenIn = null) =>
        Systems.FirstOrDefault(system => system.Name == finding.System)?.Valid is not { } valid
            ? (Passed?.Contains(finding) ?? true) ? needed : 0
        : Passes?.FirstOrDefault(each => each.Finding == finding) is { } replays ? replays.Count
        : Passed is null && valid > 0 && RepeatsSeedsOf(seenIn ?? this) ? 1 // It replays nothing, but runs the finding's seed again.
        : 0;

    /// <summary>Whether two campaigns began with the same seed. Lines of earlier versions are taken to agree.</summary>
    private bool RepeatsSeedsOf(TrendPoint earlier) => FirstSeed is null || FirstSeed == (earlier.FirstSeed ?? FirstSeed);

    /// <summary>
    /// Whether two lines describe the same campaign. It compares durations, which never match to the microsecond otherwise.
    /// </summary>
    public bool IsOfSameCampaignAs(TrendPoint other) =>
        Name == other.Name && Systems.Select(system => (system.Name, system.Runs, system.Seconds, system.OperationsPerSecond))
            .SequenceEqual(other.Systems.Select(system => (system.Name, system.Runs, system.Seconds, system.OperationsPerSecond)));
}

/// <summary>A bug that a campaign found.</summary>
/// <param name="Signature">Its <see cref="Finding.Id"/>.</param>
public sealed record CampaignFinding(string System, string Signature);

public sealed record PassedReplays(CampaignFinding Finding, int Count);

/// <param name="Signature">The id that it has now.</param>
public sealed record RenamedFinding(CampaignFinding Former, string Signature);

/// <summary>The figures of a system in one campaign.</summary>
/// <param name="OperationsPerSecond">Operations that clients started, for each second of the runs.</param>
/// <param name="DetectionSeconds">Total duration of the runs until the first finding; null if there was none.</param>
public sealed record SystemTrendPoint(string Name, int Runs, double OperationsPerSecond, double? DetectionSeconds)
{
    /// <summary>Total duration of the runs.</summary>
    public double Seconds { get; init; }

    /// <summary>How many of the runs were valid; null in lines of earlier versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Valid { get; init; }

    internal static SystemTrendPoint Of(SystemCount system) =>
        new(
            system.Name,
            system.Played,
            Math.Round(system.Operations / Math.Max(system.Seconds, 1e-6), 1),
            system.Detection is { } found ? Math.Round(found.Seconds, 3) : null)
        {
            Seconds = Math.Round(system.Seconds, 6),
            Valid = system.Valid,
        };
}
