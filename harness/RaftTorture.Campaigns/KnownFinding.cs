using System.Globalization;
using System.Text.Json.Serialization;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Campaigns;

/// <summary>How to run a finding again: the case that first showed it, and the shrunk plan of a real run.</summary>
/// <param name="Signature">See <see cref="Finding.Id"/>.</param>
public sealed record KnownFinding(string World, string System, string Signature, long Seed)
{
    /// <summary>Limits the replays in one campaign, because a real-time test takes a minute. Later campaigns run the rest.</summary>
    private const int MaxRealTimeReplays = 3, MaxLockstepReplays = 10;

    public string? Workload { get; init; }

    public string? Nemesis { get; init; }

    /// <summary>The cluster size of a real-time test; null if the flags of the plan decide it.</summary>
    public int? Nodes { get; init; }

    /// <summary>The text of the shrunk plan; null if the case itself runs again.</summary>
    public string? Plan { get; init; }

    /// <summary>The flags that select its rule or its episodes. With a shrunk plan, the current flags are used instead.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];

    /// <summary>What the numbered step of each fault was, such as the rename of a snapshot file; null if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Steps { get; init; }

    /// <summary>The method that replays the finding; null unless a validation found it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Method? Method { get; init; }

    /// <summary>How often its replays have failed; null if that was not measured.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FailureRate? Rate { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Title { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TriggerEvidence? Trigger { get; init; }

    /// <summary>What a replay must have in order to count; see <see cref="RunConditions"/>. Null if that was not recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Needs { get; init; }

    /// <summary>The length of the real-time test that hit it; null for other methods, and in trends of earlier versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? TimeLimitSeconds { get; init; }

    /// <summary>Whether it was read from a reproducer that the user has saved.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSaved { get; init; }

    /// <summary>
    /// In a plan, how many more replays must pass before the finding counts as fixed; null in the plans of earlier versions.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? PassesLeft { get; init; }

    [JsonIgnore]
    public string SystemName => SystemCount.NameOf(World, System, isControl: false);

    /// <summary>The rule, the activity or the method that hit it; null unless a validation found it.</summary>
    [JsonIgnore]
    public string? Test => Method is not (Campaigns.Method.Rules or Campaigns.Method.Fuzz) ? Method?.Word()
        : Flags.Chunk(2).LastOrDefault(pair => pair[0] is "--rule" or "--episode")?[^1].Split(':', ' ')[0];

    /// <summary>Whether <c>fuzz</c> hit it, but no replay did. Passing replays then say nothing about a fix.</summary>
    [JsonIgnore]
    public bool NeverReproduced => this is { Method: Campaigns.Method.Fuzz, Rate: { Runs: > 0, Failed: 0 } };

    /// <summary>How many replays must pass in all. One simulated run is enough, because the simulator is deterministic.</summary>
    [JsonIgnore]
    public int PassesToClear => World == CampaignPlan.SimulatedWorld ? 1
        : Method == Campaigns.Method.Check ? MaxRealTimeReplays
        : FailureRate.PassesToClear(Rate);

    /// <summary>How often one campaign replays it. The fallbacks let the campaigns of earlier versions resume.</summary>
    private int ReplaysPerCampaign => Method is Campaigns.Method.Rules or Campaigns.Method.Fuzz
        ? Math.Min(PassesLeft ?? (Method == Campaigns.Method.Fuzz ? 3 : 1), MaxLockstepReplays)
        : Math.Min(PassesLeft ?? 1, MaxRealTimeReplays);

    /// <summary>
    /// Lists the known findings of a plan, each as often as it is replayed. All are replayed once before any is repeated.
    /// </summary>
    internal static IEnumerable<KnownFinding> InTurns(CampaignPlan plan) =>
        from finding in plan.Known ?? []
        from turn in Enumerable.Range(0, plan.IsRetest ? finding.PassesLeft ?? 1 : finding.ReplaysPerCampaign)
        orderby finding.PassesLeft is null ? 0 : turn
        select finding;

    /// <summary>The <see cref="Flags"/> of a finding of <c>fuzz</c>.</summary>
    public static string[] FlagsOf(IEnumerable<string> episodes, int? snapshotThreshold) =>
        [.. episodes.SelectMany(episode => (string[])["--episode", episode]), .. Flag("--snapshot-threshold", snapshotThreshold)];

    /// <summary>The <see cref="Flags"/> of a finding in the scenario of a rule.</summary>
    public static string[] FlagsOf(Rule rule, int? trial, params IReadOnlyList<string> after) =>
        ["--rule", rule.Name, .. Flag("--trial", trial), .. after is [] ? [] : (string[])["--after-rule", string.Join(',', after)]];

    /// <summary>Adds the flag for <see cref="Scenarios.Plans.Plan.WriteBack"/> if it is set. It has no value, so it comes last.</summary>
    internal static string[] WithWriteBack(string[] flags, bool writesBack) => writesBack ? [.. flags, "--write-back"] : flags;

    /// <summary>Records how to replay a finding of a campaign, and how often it has failed so far.</summary>
    public static KnownFinding Create(Finding bug, CampaignSummary outcome)
    {
        var (plan, first, shrunk) = (outcome.Plan, bug.Case, bug.Shrunk is { Rate: not null } story ? story : null);
        var before = plan.Known?.FirstOrDefault(each => (each.SystemName, each.Signature) == (bug.SystemName, bug.Id));
        var seen = first.Method is null ? null : bug.Example; // Only a validation records how to replay an occurrence.
        var had = outcome.Cases.FirstOrDefault(each => each.Case.Number == first.Number).Result?.Conditions?.Had;
        var replay = Create(first, seen, bug.Id, plan);
        return replay with
        {
            Rate = before is not null && outcome.ReplaysOf(before) is { Failed: > 0 } replays
                ? new(replays.Failed + (before.Rate?.Failed ?? 0), replays.Runs + (before.Rate?.Runs ?? 0))
                : shrunk?.Rate ?? seen?.Rate ?? bug.RerunRate ?? before?.Rate ?? ShareOfRuns(bug, outcome),
            Trigger = bug.Trigger,

            // A shrunk plan has lost the faults that it does not need, and its run is unknown unless all the others take effect.
            Needs = shrunk is null ? had : had?.Intersect([RunConditions.Shutdown]).ToList(),
            Plan = shrunk?.Plan ?? replay.Plan,
            Flags = seen?.ReplayFlags ?? shrunk?.Flags ?? replay.Flags,
        };
    }

    /// <summary>Records how to run a case again.</summary>
    /// <param name="seen">Its failure, if a validation has recorded how to replay that; otherwise null.</param>
    public static KnownFinding Create(CampaignCase each, Occurrence? seen, string id, CampaignPlan plan) =>
        new(each.World, each.System, id, each.Seed)
        {
            Rate = seen?.Rate,
            Title = seen?.Title,
            Trigger = seen?.Trigger,
            TimeLimitSeconds = each.Method != Campaigns.Method.Run ? null
                : each.Known?.TimeLimitSeconds ?? Validation.TimeLimitSeconds(plan, Campaigns.Method.Run),
            Workload = each.Workload,
            Nemesis = each.Nemesis,
            Nodes = each.NodesIn(plan),
            Plan = seen?.ReplayPlan ?? each.Known?.Plan,
            Flags = seen?.ReplayFlags ?? each.Known?.Flags ?? [],
            Steps = seen?.ReplaySteps,
            Method = seen?.ReplayPlan is null ? each.Method : Campaigns.Method.Run,
        };

    /// <summary>Whether one test replays both findings.</summary>
    internal bool SharesReplayWith(KnownFinding other) =>
        (Method, Plan) == (other.Method, other.Plan) && Flags.SequenceEqual(other.Flags)
        && (Plan is not null || Flags.Count > 0
        || (Seed, Workload, Nemesis, Nodes) == (other.Seed, other.Workload, other.Nemesis, other.Nodes));

    /// <summary>Describes how to replay a finding of <c>rules</c> or <c>fuzz</c>. Only a retest runs all required replays.</summary>
    internal Replay ToReplay(bool isRetest = false)
    {
        var flags = Flags.Chunk(2).ToLookup(pair => pair[0], pair => pair[^1]);
        var rule = Rule.Find(flags["--rule"].FirstOrDefault());

        // A reproducer that does not say what its rule's restart was may have had a power cut.
        var mayNeedPowerCut = Needs?.Contains(RunConditions.Power)
            ?? (rule is { RestartsNodes: true } && Trigger is { Classes: TriggerClass.None, IsTested: false });
        return new(Signature, isRetest ? PassesLeft ?? 1 : ReplaysPerCampaign)
        {
            Episodes = [.. flags["--episode"].Select(Episode.Parse)],
            Steps = Steps ?? [],
            Rule = rule,
            Trial = Number("--trial"),
            AfterRules = [.. flags["--after-rule"].SelectMany(tests => tests.Split(','))],
            RepeatShare = isRetest || IsSaved ? 1 : Validation.RepeatShare,
            SnapshotThreshold = Number("--snapshot-threshold"),
            WritesBack = flags.Contains("--write-back"),
            Trigger = rule is not null && mayNeedPowerCut ? new(TriggerClass.PowerCut, IsTested: false)
                : IsSaved || Method == Campaigns.Method.Rules || Trigger is { IsTested: true } ? Trigger : null,
        };

        int? Number(string flag) => int.TryParse(flags[flag].FirstOrDefault(), CultureInfo.InvariantCulture, out var n) ? n : null;
    }

    private static string[] Flag(string name, int? value) => value is { } number ? [name, number.ToString(CultureInfo.InvariantCulture)]
        : [];

    /// <summary>The share of real-time tests that hit a finding; null unless that rate needs fewer replays than the default.</summary>
    private static FailureRate? ShareOfRuns(Finding bug, CampaignSummary outcome)
    {
        var failed = bug.Occurrences.Where(run => run.Case is { Method: Campaigns.Method.Run, Known: null });
        var runs = (outcome as ValidationSummary)?.Coverage.ResultsOf(Campaigns.Method.Run).Count ?? 0;
        var share = new FailureRate(failed.DistinctBy(run => run.Case.Number).Count(), runs);
        return share.Failed > 1 && FailureRate.PassesToClear(share) < FailureRate.PassesToClear(null) ? share : null;
    }
}
