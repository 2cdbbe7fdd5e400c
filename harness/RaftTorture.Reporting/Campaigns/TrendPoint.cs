using System.Text.Json.Serialization;
using RaftTorture.Campaigns;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>A line of a trend file: the figures of one campaign.</summary>
/// <param name="At">The end of the campaign.</param>
/// <param name="Name">The name of the campaign.</param>
/// <param name="Systems">The systems that were run.</param>
public sealed record TrendPoint(DateTimeOffset At, string Name, IReadOnlyList<SystemTrendPoint> Systems)
{
    /// <summary>What was found, besides controls; null in lines of earlier versions.</summary>
    public IReadOnlyList<CampaignFinding>? Findings { get; init; }

    /// <summary>The seed after the last one that ran; null in lines of earlier versions.</summary>
    public long? NextSeed { get; init; }

    /// <summary>How later campaigns run its findings again.</summary>
    public IReadOnlyList<KnownFinding> Replays { get; init; } = [];

    /// <summary>Of a validation: the known findings whose own replay has passed. Only these are gone. Null for other campaigns.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CampaignFinding>? Passed { get; init; }

    /// <summary>Of a validation: the failures that it has counted as a part of another finding; null for other campaigns.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<CampaignFinding>? Merged { get; init; }

    /// <summary>Of a validation: the <see cref="TriedPairs"/> that the next one leaves out; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Tried { get; init; }

    /// <summary>Identifies a validation that was interrupted; otherwise null. If that resumes, it replaces the line.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Interrupted { get; init; }

    /// <summary>When it ended, to the minute.</summary>
    internal string Time => $"{At.UtcDateTime:yyyy-MM-dd HH:mm} UTC";

    public static TrendPoint Of(CampaignSummary outcome, DateTimeOffset now) =>
        new(now, outcome.Plan.Name, [.. outcome.Systems.Where(system => system.Played > 0).Select(SystemTrendPoint.Of)])
        {
            Findings = [.. outcome.Mistakes.Where(mistake => !mistake.IsControl)
                .Select(mistake => new CampaignFinding(mistake.SystemName, mistake.Id))],
            NextSeed = outcome.Cases.Where(each => each.Result is not null).Max(each => (long?)each.Case.Seed + 1),
            Replays = [.. outcome.Mistakes.Where(bug => !bug.IsControl).Select(bug => KnownFinding.Create(bug, outcome.Plan))],
            Tried = TriedPairs.After(outcome),
            Passed = outcome.Answer?.Passed.Select(id => new CampaignFinding(outcome.Systems[0].Name, id)).ToList(),
            Merged = outcome.Answer?.Findings
                .SelectMany(bug => bug.Seen.Skip(1).Select(seen => new CampaignFinding(bug.SystemName, seen.Signature))).ToList(),
        };

    /// <summary>Whether it shows that a finding is gone.</summary>
    internal bool Clears(CampaignFinding finding) => Findings?.Contains(finding) is false && (Passed?.Contains(finding) ?? true);

    /// <summary>Also compares durations: no two campaigns take the same time to the microsecond.</summary>
    public bool IsOfSameCampaignAs(TrendPoint other) => Name == other.Name && Systems.SequenceEqual(other.Systems);
}

/// <summary>A bug that a campaign found.</summary>
/// <param name="Signature">Its <see cref="FoundBug.Id"/>.</param>
public sealed record CampaignFinding(string System, string Signature);

/// <summary>The figures of a system in one campaign.</summary>
/// <param name="OperationsPerSecond">Operations that clients started, for each second of the runs.</param>
/// <param name="DetectionSeconds">Total duration of the runs until the first finding; null if there was none.</param>
public sealed record SystemTrendPoint(string Name, int Runs, double OperationsPerSecond, double? DetectionSeconds)
{
    /// <summary>Total duration of the runs.</summary>
    public double Seconds { get; init; }

    internal static SystemTrendPoint Of(SystemCount system) =>
        new(
            system.Name,
            system.Played,
            Math.Round(system.Operations / Math.Max(system.Seconds, 1e-6), 1),
            system.Detection is { } found ? Math.Round(found.Seconds, 3) : null)
        {
            Seconds = Math.Round(system.Seconds, 6),
        };
}
