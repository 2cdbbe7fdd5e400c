using System.Text.Json;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Methods;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Running.Files;

namespace RaftTorture.Campaigns.Tests;

/// <summary>
/// Runs the cases of a validation side by side on a fake clock. The schedule, the admission and the order of the episodes are the real
/// ones. The system is correct, and each of its activities has the same steps.
/// </summary>
internal sealed class MemoryNight(CampaignPlan plan, int cores = 2, Shard? shard = null)
{
    private static readonly SeenStep[] Steps =
    [
        new(new(StepKind.Message, 1), 40), new(new(StepKind.Message, 2), 40) { IsIncoming = true },
        .. "abc".Select((file, n) =>
            new SeenStep(new(StepKind.Disk, n + 1), Call: new("fsync", DiskCallKind.Flush, $"{file}", true, true))),
        new(StepId.End),
    ];

    private readonly MachineCapacity _machine = new(cores, 64L << 30);
    private readonly List<(EpisodeBatch Batch, int End)> _clusters = [];
    private EpisodeSearch? _search;
    private int _now;

    /// <summary>Each case that has ended, with the seconds at which it started and ended.</summary>
    public List<(CampaignCase Case, int Start, int End)> Ended { get; } = [];

    public List<CaseResult> Journal { get; init; } = [];

    /// <summary>The episodes in the order in which they began.</summary>
    public List<Episode> Episodes { get; } = [];

    public int EpisodeSeconds { get; init; } = 10;

    /// <summary>Returns the result of a case that does not pass, given the time; null for one that does.</summary>
    public Func<CampaignCase, int, CaseResult?> Play { get; init; } = (_, _) => null;

    public (CampaignCase Case, int Start, int End) Search => Ended.Single(each => each.Case.IsSearch);

    public ValidationSummary Run(int interruptedAt = int.MaxValue)
    {
        var pool = ValidationCases.CreatePool(_machine, maxJobs: null);
        var schedule = new ValidationSchedule(plan, shard ?? Shard.Whole, Journal, () => TimeSpan.FromSeconds(_now))
        {
            ExtraSlots = pool.ExtraSlots,
        };
        var running = new Dictionary<CampaignCase, int>(ReferenceEqualityComparer.Instance);
        var orders = StartCases();
        for (; running.Count > 0; _now++)
        {
            foreach (var (each, start) in running.ToList())
            {
                var isCutShort = _now >= interruptedAt || schedule.MustEnd(each);
                if (!isCutShort && (each.IsSearch ? KeepsSearching(each, start, orders) : _now < start + SecondsOf(each)))
                    continue;
                var result = Play(each, _now) ?? Pass(each);
                result = MethodRun.ForBuild(each, result with { Seconds = _now - start, IsInterrupted = isCutShort }, plan.Build);
                running.Remove(each);
                Ended.Add((each, start, _now));
                Journal.Add(ThroughJson(schedule.Add(each, result)));
                orders = StartCases();
            }
        }

        return new(plan, shard ?? Shard.Whole, new(Journal, [], []));

        SweepOrders StartCases()
        {
            while (_now < interruptedAt && running.Count < pool.Limit + pool.ExtraSlots
                && schedule.TakeNext(running.Keys, pool.Limit) is { } next)
                running.Add(next, _now);
            return schedule.OrdersFor(running.Keys);
        }
    }

    private static T ThroughJson<T>(T value) => JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(value, RunJson.Line), RunJson.Line)!;

    private static int SecondsOf(CampaignCase each) => each.Method switch
    {
        Method.Check => 10,
        Method.Rules => Math.Min(100, each.TimeLimitSeconds!.Value),
        Method.Fuzz => each.TimeLimitSeconds!.Value,
        _ => each.TimeLimitSeconds!.Value + 10,
    };

    private bool KeepsSearching(CampaignCase each, int start, SweepOrders orders)
    {
        if (_search is null && ThroughJson(each) is var request)
            _search = new(Activity.Select([.. (request.Part ?? Shard.Whole).Activities]), request.Seed, request.Tried, request.Memory);
        foreach (var (batch, _) in _clusters.Where(cluster => cluster.End <= _now))
            _search.Add(batch, [OutcomeOf(batch.Episodes[0])], failed: null, isCutShort: false, EpisodeSeconds);
        _clusters.RemoveAll(cluster => cluster.End <= _now);
        var limit = new ClusterAdmission(_machine, new(0.05, 0.002)).LimitFor(isSearch: true, orders, jobs: null);
        var hasTime = _now - start < each.TimeLimitSeconds - orders.ReservedSeconds - orders.RetrySeconds;
        while (hasTime && _clusters.Count < limit && _search.Next() is { } next)
        {
            _clusters.Add((next, _now + EpisodeSeconds));
            Episodes.Add(next.Episodes[0]);
        }

        return _clusters.Count > 0 && _now - start < each.TimeLimitSeconds - orders.ReservedSeconds;

        static EpisodeOutcome OutcomeOf(Episode episode) => new(episode, WhyNot: null)
        {
            Steps = [.. Steps],
            Hits = episode.Faults,
            PossibleFaults = episode.Activity.TestsScale ? []
                : [.. FuzzFault.All.Where(e => e.Command is null && e.Suits(episode.Activity))],
        };
    }

    private CaseResult Pass(CampaignCase each) => each switch
    {
        { Replays: [_, ..] } =>
            new(each.Number, Validity.Valid) { Tests = [.. each.Replays.Select(e => TestResult.OfReplay(e, new TrialOutcome.Passed()))] },
        { Method: Method.Rules } => ScriptedPlayer.Tested(
            each, [.. (each.Part ?? Shard.Whole).Rules.Select(rule => new SubjectStatus(rule, Validity.Valid, "seen"))]),
        { Method: Method.Fuzz } => ScriptedPlayer.Tested(each, [.. _search!.Tallies.Select(ItemOf)]),
        _ => ScriptedPlayer.Valid(each),
    };

    private static SubjectStatus ItemOf(ActivityTally tally) => new(
        tally.Activity.Id, tally.Episodes > 0 ? Validity.Valid : Validity.Unknown, "")
    {
        LackedTime = tally.Episodes == 0 || tally.Classes.Any(each => !each.IsCovered),
        Classes = tally.ClassStates,
        Counted = tally.Counted,
        Combined = tally.Combinations,
        Tried = [.. tally.Tried.Select(fault => $"{tally.Activity}: {fault}")],
    };
}
