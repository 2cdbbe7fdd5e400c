using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Campaigns;

/// <summary>Something that a system or a machine may lack, such as a field of the target file, and the tests that need it.</summary>
/// <param name="Id">The name under which results list the prerequisite as missing.</param>
/// <param name="Reason">Says that it is missing.</param>
/// <param name="Advice">Says how a user can supply it; returns null if this user cannot.</param>
internal sealed record Prerequisite(string Id, string Reason, Func<Audience, string?> Advice)
{
    private const string SameState = "whether all replicas have the same state";

    public static readonly Prerequisite
        Leader = new("leader", "the nodes do not report who leads", Field("Add 'leader'", "Set ProgramSystem.Status"))
        {
            AlsoEnables = "faults that target the leader",
            Rules = rule => (rule.Prerequisites & (RulePrerequisites.Leader | RulePrerequisites.Terms | RulePrerequisites.Applied)) != 0,
            Activities = _ => true,
            Situations = situation => situation.Leader != LeaderNeed.None,
        },
        Root = Disks("root", "only root can give each node its own disk", _ => "Run as root"),
        Data = Disks("data", "it is not known where the nodes keep their data", Field("Set 'data' to their data directory")),
        Digest = new("digest", "the nodes report no digest of their state", Field("Add 'digest'")) { AlsoEnables = SameState },
        WorkingDigest = new(
            "working-digest", "the digest must change with each write and match at equal indexes, but does not", Field("Correct 'digest'"))
        {
            AlsoEnables = SameState,
        },
        Term = new("term", "the nodes report no term", Field("Add 'term' under 'leader'", "Return it from ProgramSystem.Status"))
        {
            Rules = rule => rule.Prerequisites.HasFlag(RulePrerequisites.Terms),
            Activities = activity => activity.NeedsTerms,
        },
        Applied = new(
            "applied", "the nodes report no applied index", Field("Add 'applied' under 'leader'", "Return it from ProgramSystem.Status"))
        {
            AlsoEnables = "whether each node applies all entries",
            Rules = rule => rule.Prerequisites.HasFlag(RulePrerequisites.Applied),
        },
        Members = Command("members", "membership changes", "'remove' and 'add'", Commands.Remove, kind: null),
        Snapshot = Command("snapshot", "snapshots", "'snapshot'", Commands.Snapshot, FaultKind.Snapshot) with { Gap = "take-snapshot" },
        Transfer = Command("transfer", "leadership transfers", "'transfer'", Commands.Transfer, FaultKind.Transfer),
        Threshold = new("threshold", "no follower was seen to install a snapshot", AdviceOnSnapshots)
        {
            Gap = "install-snapshot",
            Rules = rule => rule.NeedsSnapshots,
            Activities = activity => activity.NeedsSnapshots,
        },
        Cas = new("cas", "the clients have no compare-and-set", Field("Add 'cas'", "Set ProgramSystem.Cas"))
        {
            AlsoEnables = "whether a node skips entries or applies them twice",
        },
        Delete = new("delete", "the clients have no delete", Field("Add 'delete'")) { AlsoEnables = "whether deleted keys stay deleted" },
        Duplicates = new("detects-duplicates", "the system is not known to detect a retried write", AdviceOnSessions)
        {
            Rules = rule => rule.Prerequisites.HasFlag(RulePrerequisites.DuplicateDetection),
        },
        Rivals = new("rivals", $"needs {VoteScenarios.NeedOfRivals}", _ => null)
        {
            Rules = rule => rule.Prerequisites.HasFlag(RulePrerequisites.Rivals),
        },
        FreshReads = new("fresh-reads", $"needs {StaleReadPromise.Prerequisite}", _ => null)
        {
            Rules = rule => StaleReadPromise.WaivedRules.Contains(rule.Name),
            Activities = activity => activity.Prerequisites.HasFlag(ActivityPrerequisites.FreshReads),
        };

    /// <summary>
    /// All prerequisites in the order in which to advise them: each follows those that it depends on, and the most useful come first.
    /// </summary>
    public static readonly Prerequisite[] All =
    [
        Leader, Term, Applied, Root, Data, WorkingDigest, Digest, Members, Threshold, Snapshot, Transfer, Cas, Delete, Duplicates,
        Rivals, FreshReads,
    ];

    /// <summary>What it enables besides rules, activities and situations; null for nothing.</summary>
    public string? AlsoEnables { get; private init; }

    /// <summary>The name under <c>expected.gaps</c> that says that the system has no such feature; null for none.</summary>
    private string? Gap { get; init; }

    private Func<Rule, bool> Rules { get; init; } = _ => false;

    private Func<Activity, bool> Activities { get; init; } = _ => false;

    private Func<Situation, bool> Situations { get; init; } = _ => false;

    /// <param name="name">A rule, an activity or a real-time situation.</param>
    public bool IsNeededBy(Method method, string name) => method switch
    {
        Method.Rules => Rule.Find(name) is { } rule && Rules(rule),
        Method.Fuzz => Activity.All.Any(activity => activity.Id == name && Activities(activity)),
        Method.Run => Scenarios.Faults.Paced.Situations.All.Where(situation => situation.Name == name).Take(1).Any(Situations),
        _ => false,
    };

    /// <summary>Gives no advice if the target file lists the gap, and otherwise offers that as the second choice.</summary>
    public NotTested Explain(Audience audience, Expectations? expected = null)
    {
        if (Gap is not null && expected?.Gaps.ContainsKey(Gap) is true)
            return new(GapKind.Optional, $"{Reason}, as the gap '{Gap}' expects");
        var advice = Advice(audience);
        var hasChoice = advice is not null && Gap is not null && audience.Source == SystemSource.TargetFile;
        var otherwise = $"if the system cannot do that, list '{Gap}' under 'expected.gaps'";
        return new(GapKind.Prerequisite, Reason, hasChoice ? $"{advice} ({otherwise})" : advice);
    }

    /// <param name="inCode">The advice for a unit test; null if that needs a target file too.</param>
    private static Func<Audience, string?> Field(string change, string? inCode = null) =>
        audience => audience.Source == SystemSource.Code && inCode is not null ? inCode : audience.Edit(change);

    private static string? AdviceOnSnapshots(Audience audience) => audience.Source == SystemSource.BuiltIn
        ? audience.SnapshotAdvice
        : "Lower the nodes' snapshot threshold, and retain fewer log entries";

    /// <summary>The functions of a unit test cannot resend a write.</summary>
    private static string? AdviceOnSessions(Audience audience) =>
        audience.Source == SystemSource.Code ? null : audience.Edit("If it has client sessions, add 'detects-duplicates'");

    private static Prerequisite Disks(string id, string reason, Func<Audience, string?> advice) => new(id, reason, advice)
    {
        AlsoEnables = "power cuts",
        Rules = rule => rule.RestartsNodes,
        Activities = activity => activity.Trigger == TriggerClass.TornWrite,
        Situations = situation => Needs(situation, FaultKind.Power) || Needs(situation, FaultKind.Disk),
    };

    /// <summary>Advises only the command. If that needs a status field which the file lacks, the file's parser says so.</summary>
    /// <param name="kind">The fault family that needs the command; null if real-time tests do not use it by default.</param>
    private static Prerequisite Command(string id, string purpose, string fields, string command, FaultKind? kind) =>
        new(id, $"no command for {purpose} is known", Field($"Add {fields} under 'operator'"))
        {
            Gap = id,
            Activities = activity => activity.Command == command,
            Situations = situation => Needs(situation, kind),
        };

    private static bool Needs(Situation situation, FaultKind? kind) =>
        situation.Needs.Any(kinds => kinds is [var only] && only == kind);
}
