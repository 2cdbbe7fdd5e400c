using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Campaigns;

/// <summary>
/// Compares the failures of a case with the baseline, by replaying their tests on both builds. The search compares its own.
/// </summary>
internal sealed class BaselineReplays(CampaignPlan plan)
{
    /// <summary>
    /// A real-time test takes a minute, so it is a regression once it has passed this often there, and failed twice here.
    /// </summary>
    private const int RealTimeReplays = 3, RealTimeFailures = 2;

    /// <summary>The kinds of failures that the baseline was seen to have.</summary>
    private readonly HashSet<string> _kinds = [.. plan.Baseline?.Kinds ?? []];

    /// <summary>Runs a replay on one of the two builds.</summary>
    /// <returns>Null once the time is up.</returns>
    public delegate Task<CaseResult?> Player(CampaignCase replay, bool isOnBaseline);

    /// <returns>The worst result for each id of the case.</returns>
    public async Task<Dictionary<string, BaselineResult>> CompareAsync(CampaignCase each, CaseResult result, Player playAsync)
    {
        var results = new List<(string Id, BaselineResult Result)>();
        var open = result.Details!.Occurrences.Select(seen => (Known: KnownFinding.Create(each, seen, seen.Id, plan), Seen: seen)).ToList();
        while (open is [var (first, _), ..])
        {
            // One case replays all rules, and one real-time test shows all its failures.
            var together = open.FindAll(other => first.Method is Method.Rules or Method.Check || first.SharesReplayWith(other.Known))
                .DistinctBy(other => other.Known.Signature).ToList();
            open.RemoveAll(together.Contains);
            results.AddRange(await CompareAsync(each, [.. together.Select(e => new Comparison(e.Known, KindOf(each, e.Seen)))], playAsync));
        }

        lock (_kinds)
            _kinds.UnionWith(results.Where(each => each.Result.Status == BaselineStatus.Open).Select(each => each.Result.Kind));
        return results.GroupBy(each => each.Id, each => each.Result).ToDictionary(same => same.Key, same => same.MinBy(e => e.Status)!);
    }

    private static string KindOf(CampaignCase each, Occurrence seen) =>
        OperationTest.WithoutPrefix(seen.Id) is var crash && LoggedError.IsSpecificId(crash) ? crash
        : BaselineResult.KindOf(
            seen.Id, each.Method == Method.Rules ? seen.Where : each.Method == Method.Check ? "target check" : "real time");

    private async Task<IEnumerable<(string, BaselineResult)>> CompareAsync(CampaignCase each, Comparison[] all, Player playAsync)
    {
        // Random faults seldom hit a bug twice, so a replay would add nothing to what is known about the baseline.
        lock (_kinds)
        {
            foreach (var known in all.Where(one => each.Method == Method.Run && _kinds.Contains(one.Kind)))
                known.Result = new(BaselineStatus.NotReproduced, "it was not replayed", known.Kind);
        }

        for (var turn = 0; turn < 2 * RealTimeReplays && Array.FindAll(all, one => one.Result is null) is [_, ..] open; turn++)
        {
            var isOnBaseline = turn % 2 == 0;
            var wanted = Array.FindAll(open, one => isOnBaseline ? one.Passes < one.WantedPasses : one.Failures < one.WantedFailures);
            if (wanted is [])
                continue;
            var replay = ReplayOf(each, [.. wanted.Select(one => one.Known)]);
            if (await playAsync(replay, isOnBaseline) is not { } result)
                return all.Select(one => (one.Known.Signature, one.Result ?? one.Conclude("the time was up")));
            foreach (var one in wanted)
                one.Add(new ReplayTally([(replay, result)]).Of(one.Known), isOnBaseline);
        }

        return all.Select(one => (one.Known.Signature, one.Result ?? one.Conclude(whyStopped: null)));
    }

    private CampaignCase ReplayOf(CampaignCase each, KnownFinding[] known) => each with
    {
        Method = known[0].Method,
        Known = known[0].Method == Method.Check ? null : known[0],
        Replays = known[0].Method == Method.Rules ? known : [],
        TimeLimitSeconds = known[0].Method == Method.Rules ? Validation.TimeLimitSeconds(plan, Method.Rules)
            : known[0].TimeLimitSeconds ?? each.TimeLimitSeconds,
        Operation = null,
        Rules = null,
        Part = null,
        Passed = [],
        StartSeconds = null,
        IsRepeat = false,
    };

    /// <summary>The replays of one failure so far.</summary>
    private sealed class Comparison(KnownFinding known, string kind)
    {
        private int _baselineRuns, _runs;
        private string? _whyNoPass;

        /// <summary>A case of the rules runs a test many times. One that seldom fails needs more passes.</summary>
        public KnownFinding Known { get; } = known.Method == Method.Rules ? known with { PassesLeft = known.PassesToClear } : known;

        public string Kind => kind;

        public BaselineResult? Result { get; set; }

        public int Passes { get; private set; }

        public int Failures { get; private set; }

        public int WantedPasses => Known.PassesLeft ?? RealTimeReplays;

        public int WantedFailures => Known.Method == Method.Rules ? 1 : RealTimeFailures;

        public void Add(ReplayResult replay, bool isOnBaseline)
        {
            var hasFailed = replay.FailedAgainAs is not null;
            if (isOnBaseline)
            {
                (_baselineRuns, Passes) = (_baselineRuns + 1, Passes + replay.Passed);
                _whyNoPass = replay.OtherFailures is [var other, ..] ? $"it fails there with {other}"
                    : replay.WhyNotTriggered ?? _whyNoPass;
            }
            else
            {
                (_runs, Failures) = (_runs + Math.Max(hasFailed ? 1 : 0, replay.Passed), Failures + (hasFailed ? 1 : 0));
            }

            Result = isOnBaseline && hasFailed ? BaselineResult.Open(kind)
                : Passes >= WantedPasses && Failures >= WantedFailures ? new(BaselineStatus.Regression, Counts(), kind)
                : null;
        }

        /// <summary>A failure that has reproduced here may be a regression, so other tests of the baseline cannot excuse it.</summary>
        public BaselineResult Conclude(string? whyStopped) =>
            _runs > 0 && Failures == 0 ? new(BaselineStatus.NotReproduced, Counts(), kind)
            : _baselineRuns == 0 ? new(BaselineStatus.Undecided, $"it was not replayed on the baseline, because {whyStopped}", kind)
            : new(BaselineStatus.Undecided, $"{Counts()}, and then {whyStopped ?? _whyNoPass ?? "its replays came to no result"}", kind);

        private string Counts() => _runs == 0 ? $"its test passed {English.Count(Passes, "replay")} on the baseline"
            : $"its test failed in {Failures} of {English.Count(_runs, "replay")} on this build, and passed {Passes} on the baseline";
    }
}
