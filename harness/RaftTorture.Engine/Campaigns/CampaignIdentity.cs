using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftTorture.Engine.Campaigns;

/// <summary>The content of <c>campaign.json</c>: what a campaign began with, and must keep when it resumes.</summary>
/// <param name="Program">Identifies the build of the harness, because another one may simulate a seed differently.</param>
public sealed record CampaignIdentity(CampaignPlan Plan, string Program, Shard Shard)
{
    internal const int CurrentVersion = 2;

    /// <summary>The format of this file and of the journal.</summary>
    public int Version { get; init; } = CurrentVersion;

    /// <summary>Hashes of the files that the target files name, then of all that the nodes use; null for the harness's own nodes.</summary>
    public string? Fingerprint { get; init; }

    /// <summary>When the campaign began; null if it is not known.</summary>
    public DateTimeOffset? Began { get; init; }

    /// <summary>The number of the first case since a validation was last resumed.</summary>
    public int ResumedAt { get; init; }

    internal bool IsOlder => Version < CurrentVersion;

    internal string Json => JsonSerializer.Serialize(this, RunJson.Document);

    /// <summary>Says why another invocation cannot resume this campaign; null if it can.</summary>
    public string? DifferenceFrom(CampaignIdentity other) => DifferenceInPlan(other) ?? this switch
    {
        _ when Shard != other.Shard => $"it is shard {Shard}",
        { IsOlder: true, Plan.Methods: not null } => "an earlier version of raft-torture began it",
        { Fingerprint: { } own } when other.Fingerprint?.StartsWith(own, StringComparison.Ordinal) is not true =>
            "the program or the target file has changed since it began",
        _ when Program != other.Program && Plan.Worlds.Contains(CampaignPlan.SimulatedWorld) => "another build started it",
        _ => null,
    };

    /// <summary>Names the first field in which the user has chosen differently; null if there is none.</summary>
    /// <param name="other">What its plan does not name is taken from this one, so that a campaign resumes as it began.</param>
    internal string? DifferenceInPlan(CampaignIdentity other)
    {
        var (own, theirs) = (FieldsOf(Plan), FieldsOf(other.Plan with { Defaults = Plan }));
        var name = own.Concat(theirs).Select(field => field.Key).FirstOrDefault(key => !JsonNode.DeepEquals(own[key], theirs[key]));
        return name is null ? null
            : $"the plan differs in {JsonNamingPolicy.KebabCaseLower.ConvertName(name)}: {Text(own[name])}, not {Text(theirs[name])}";

        static JsonObject FieldsOf(CampaignPlan plan) => JsonSerializer.SerializeToNode(plan.Choices(), RunJson.Line)!.AsObject();

        static string Text(JsonNode? value) => value?.ToJsonString(RunJson.Line) ?? "none";
    }
}
