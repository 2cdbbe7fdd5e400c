using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;

namespace RaftTorture.Campaigns;

/// <summary>Something that a user can supply, such as a field of the target file, and the tests that need it.</summary>
/// <param name="Id">The name under which the result of <c>fuzz</c> lists the prerequisite as missing.</param>
/// <param name="AlsoEnables">What it enables besides rules, activities and situations; null for nothing.</param>
public sealed record Prerequisite(string Id, string Advice, string? AlsoEnables = null)
{
    /// <summary>The entry of <c>environment</c> in the results of <c>fuzz</c> that lists the missing prerequisites.</summary>
    public const string EnvironmentName = "lacks";

    public static readonly Prerequisite
        Leader = new("leader", "Add 'leader' to the target file", "faults that target the leader")
        {
            Rules = rule => (rule.Prerequisites & (RulePrerequisites.Leader | RulePrerequisites.Terms | RulePrerequisites.Applied)) != 0,
            Activities = _ => true,
            Situations = situation => situation.Leader != LeaderNeed.None,
        },
        Root = Disks("root", "Run as root"),
        Data = Disks("data", "Set 'data' in the target file to the nodes' data directory"),
        Digest = new("digest", "Add 'digest' to the target file", "whether all replicas have the same state"),
        WorkingDigest = new(
            "working-digest", "'digest' was ignored, because it must change with each write and match at equal indexes. Correct it",
            "whether all replicas have the same state"),
        Term = new("term", "Add 'term' under 'leader' in the target file")
        {
            Rules = rule => rule.Prerequisites.HasFlag(RulePrerequisites.Terms),
            Activities = activity => activity.NeedsTerms,
        },
        Applied = new("applied", "Add 'applied' under 'leader' in the target file", "whether each node applies all entries")
        {
            Rules = rule => rule.Prerequisites.HasFlag(RulePrerequisites.Applied),
        },
        Members = Command("members", "'voters' under 'leader', then 'remove' and 'add'", Commands.Remove, kind: null),
        Snapshot = Command(Commands.Snapshot, "'snapshot' under 'leader', then 'snapshot'", Commands.Snapshot, FaultKind.Snapshot),
        Transfer = Command(Commands.Transfer, "'transfer'", Commands.Transfer, FaultKind.Transfer),
        Threshold = new("threshold", "Lower the nodes' snapshot threshold and retain fewer log entries")
        {
            Rules = rule => rule.NeedsSnapshots,
            Activities = activity => activity.NeedsSnapshots,
        },
        Cas = new("cas", "Add 'cas' to the target file", "whether a node skips entries or applies them twice"),
        Delete = new("delete", "Add 'delete' to the target file", "whether deleted keys stay deleted"),
        Duplicates = new("detects-duplicates", "If the system has client sessions, add 'detects-duplicates' to the target file")
        {
            Rules = rule => rule.Prerequisites.HasFlag(RulePrerequisites.DuplicateDetection),
        };

    /// <summary>
    /// All prerequisites in the order in which to advise them: each follows those that it depends on, and the most useful come first.
    /// </summary>
    internal static readonly Prerequisite[] All =
        [Leader, Term, Applied, Root, Data, WorkingDigest, Digest, Members, Threshold, Snapshot, Transfer, Cas, Delete, Duplicates];

    internal Func<Rule, bool> Rules { get; init; } = _ => false;

    internal Func<Activity, bool> Activities { get; init; } = _ => false;

    internal Func<Situation, bool> Situations { get; init; } = _ => false;

    private static Prerequisite Disks(string id, string advice) => new(id, advice, "power cuts, which expose a missing fsync")
    {
        Rules = rule => rule.Name == "durable-entry",
        Situations = situation => Needs(situation, FaultKind.Power) || Needs(situation, FaultKind.Disk),
    };

    /// <param name="kind">The fault family that needs the command; null if real-time tests do not use it by default.</param>
    private static Prerequisite Command(string id, string fields, string command, FaultKind? kind) =>
        new(id, $"Add {fields} under 'operator' in the target file")
        {
            Activities = activity => activity.Command == command,
            Situations = situation => Needs(situation, kind),
        };

    private static bool Needs(Situation situation, FaultKind? kind) =>
        situation.Needs.Any(kinds => kinds is [var only] && only == kind);
}
