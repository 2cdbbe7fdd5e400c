using System.Text.Json;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Running.Files;

namespace RaftTorture.Campaigns.Tests;

/// <summary>
/// Gives the cases of a validation their results. The order of the episodes is the real one. The system is correct, and each of its
/// activities has the same steps.
/// </summary>
internal sealed class MemoryNight
{
    private const int SecondsPerEpisode = 1;

    private static readonly SeenStep[] Steps =
    [
        new(new(StepKind.Message, 1), 40), new(new(StepKind.Message, 2), 40) { IsIncoming = true },
        .. "abc".Select((file, n) =>
            new SeenStep(new(StepKind.Disk, n + 1), Call: new("fsync", DiskCallKind.Flush, $"{file}", true, true))),
        new(StepId.End),
    ];

    /// <summary>The episodes in the order in which they began.</summary>
    public List<Episode> Episodes { get; } = [];

    public CaseResult? Play(CampaignCase each) => each switch
    {
        { Known: not null } => null,
        { Method: Method.Rules } => ScriptedPlayer.Tested(
            each, [.. (each.Part ?? Shard.Whole).Rules.Select(rule => new SubjectStatus(rule, Validity.Valid, "seen"))]),
        { Method: Method.Fuzz } =>
            Search(JsonSerializer.Deserialize<CampaignCase>(JsonSerializer.Serialize(each, RunJson.Line), RunJson.Line)!),
        _ => null,
    };

    private CaseResult Search(CampaignCase each)
    {
        var search = new EpisodeSearch(Activity.Select([.. (each.Part ?? Shard.Whole).Activities]), each.Seed, each.Tried, each.Memory)
        {
            HasTime = () => Episodes.Count * SecondsPerEpisode < each.TimeLimitSeconds,
        };
        while (search.Next() is { } batch)
        {
            Episodes.Add(batch.Episodes[0]);
            search.Add(batch, [OutcomeOf(batch.Episodes[0])], failed: null, isCutShort: false, SecondsPerEpisode);
        }

        return ScriptedPlayer.Tested(each, [.. search.Tallies.Select(ItemOf)]);
    }

    private static EpisodeOutcome OutcomeOf(Episode episode) => new(episode, WhyNot: null)
    {
        Steps = [.. Steps],
        Hits = episode.Faults,
        PossibleFaults = episode.Activity.TestsScale ? [] : [.. FuzzFault.All.Where(e => e.Command is null && e.Suits(episode.Activity))],
    };

    private static SubjectStatus ItemOf(ActivityTally tally) => new(tally.Activity.Id, tally.IsOwed ? Validity.Unknown : Validity.Valid, "")
    {
        Classes = tally.ClassStates,
        Combined = tally.Combinations,
        Tried = [.. tally.Tried.Select(fault => $"{tally.Activity}: {fault}")],
    };
}
