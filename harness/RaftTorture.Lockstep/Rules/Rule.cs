using static RaftTorture.Lockstep.ExtraVariant;
using static RaftTorture.Lockstep.RulePrerequisites;

namespace RaftTorture.Lockstep;

/// <summary>A rule of Raft, with the scenario that tests it.</summary>
/// <param name="Source">Its section of the extended paper (Ongaro and Ousterhout 2014), or of Ongaro's thesis.</param>
public sealed record Rule(string Name, string Statement, string Source)
{
    /// <summary>
    /// The tests of the n-th of the <see cref="ExtraVariants"/> are numbered from n times this. They have their own ranges, because stored
    /// reproducers select the other variants by their number modulo <see cref="Variants"/>.
    /// </summary>
    internal const int TrialsPerRange = 600;

    /// <summary>All rules. To add one, write its scenario and list it.</summary>
    public static ImmutableArray<Rule> All { get; } =
    [
        new("one-vote", "A node votes at most once per term.", "§5.2")
        {
            Violation = "A node voted twice in one term.",
            Outline = "Two candidates of one term send RequestVote to the same voter.",
            Prevents = [Harm.TwoLeaders],
            Scenario = VoteScenarios.OneVote, DecisiveAction = "the second candidate's request", Prerequisites = Terms | Rivals,
            ExtraVariants = [EarlierVote],
        },
        new("durable-vote", "A vote survives a restart.", "figure 2")
        {
            Violation = "A node forgot its vote after a restart.",
            Outline = "The voter restarts between the two requests. In a second case, the fsync of its first vote fails.",
            Prevents = [Harm.TwoLeaders],
            Scenario = VoteScenarios.DurableVote, DecisiveAction = "the restart", Prerequisites = Terms | Rivals | Restarts,
            Cases = ["after a power cut", "after a failed flush", null], FollowsFrom = ["one-vote", "durable-term"],
            ExtraVariants = [EarlierVote],
        },
        new("own-vote", "A candidate that voted for itself votes for no other, even after a restart.", "figure 2")
        {
            Violation = "A node counted its own vote, and also voted for a rival.",
            Outline = "A rival of the same term requests its vote, during the election or after a restart.",
            Prevents = [Harm.TwoLeaders],
            Scenario = VoteScenarios.OwnVote, DecisiveAction = "the rival's request", Prerequisites = Terms | Rivals | Restarts,
            Cases = ["after a restart", null, "while it waits for votes"], FollowsFrom = ["durable-vote"], ExtraVariants = [EarlierVote],
        },
        new("durable-term", "The term survives a restart.", "figure 2")
        {
            Violation = "A node forgot its term after a restart.",
            Outline = "A node votes for a new leader and restarts, with or without entries from it. The old leader then sends it "
                + "AppendEntries.",
            Prevents = [Harm.WrongData, Harm.TwoLeaders],
            Scenario = ElectionScenarios.DurableTerm, DecisiveAction = "the restart", Prerequisites = Leader | Restarts,
            FollowsFrom = ["old-leader"],
            Cases = ["a term of which it knows only by its vote", "a term of which it has entries"],
        },
        new("old-vote", "Votes from an earlier term do not count.", "§5.1")
        {
            Violation = "A candidate counted a vote from an earlier term.",
            Outline = "A vote arrives after the candidate has started its next election.",
            Prevents = [Harm.TwoLeaders],
            Scenario = VoteScenarios.OldVote, DecisiveAction = "the late vote", Prerequisites = Terms,
        },
        new("up-to-date", "Only a candidate with an up-to-date log wins an election.", "§5.4.1")
        {
            Violation = "A voter misjudged whether a candidate's log was up to date.",
            Outline = "The candidate's log is shorter than the voter's, or longer with an older last term.",
            Prevents = [Harm.WrongData, Harm.Stall],
            Scenario = ElectionScenarios.UpToDate, DecisiveAction = "the election with unequal logs",
            Cases = ["a shorter log", "a longer but older log"],
        },
        new("majority", "Half of the nodes are not a majority.", "§5.2")
        {
            Violation = "Half of the nodes were counted as a majority.",
            Outline = "A candidate reaches only one of the three other nodes.",
            Prevents = [Harm.WrongData, Harm.TwoLeaders],
            Scenario = ElectionScenarios.Majority, DecisiveAction = "the split", NodeCount = 4,
        },
        new("old-leader", "Requests from an earlier term are rejected.", "§5.1")
        {
            Violation = "A node accepted a request from a deposed leader.",
            Outline = "This is `durable-term` without the restart.",
            Scenario = ElectionScenarios.OldLeader, DecisiveAction = "the deposed leader's request", Prerequisites = Leader,
            Cases = ["a term of which it knows only by its vote", "a term of which it has entries"],
            FollowsFrom = ["previous-entry"],
        },
        new("previous-entry", "AppendEntries succeeds only if the previous entry matches.", "§5.3")
        {
            Violation = "A follower's conflicting entries were not replaced correctly.",
            Outline = "A leader's first AppendEntries starts within a follower's conflicting entries, which are small or large.",
            Prevents = [Harm.WrongData, Harm.Stall],
            Trigger = TriggerClass.LogConflict,
            Scenario = LogScenarios.PreviousEntry, DecisiveAction = "the conflicting entries", ExtraVariants = [LargeEntries],
        },
        new("late-request", "A delayed AppendEntries does not truncate the log.", "figure 2")
        {
            Violation = "A delayed AppendEntries damaged a follower's log.",
            Outline = "A delayed request arrives after later ones that used a new connection.",
            Prevents = [Harm.WrongData, Harm.Stall],
            Trigger = TriggerClass.NetworkFault,
            Scenario = LogScenarios.LateRequest, DecisiveAction = "the late request", Cases = ["", ""],
        },
        new("follower-commit", "A follower commits only entries that match the leader's log.", "figure 2")
        {
            Violation = "A follower committed entries that its leader does not have.",
            Outline = "A deposed leader receives a `leaderCommit` that lies within its conflicting entries, after up to 270 matching ones.",
            Prevents = [Harm.WrongData, Harm.Stall],
            Trigger = TriggerClass.LogConflict,
            Scenario = LogScenarios.FollowerCommit, DecisiveAction = "the conflicting entries", Prerequisites = Leader,
            Cases = ["the newest connection first", "another connection first", "a long log", "a long log and a further leader"],
            FollowsFrom = ["previous-entry"],
        },
        new("figure-8", "Entries from earlier terms are not committed by counting replicas.", "§5.4.2")
        {
            Violation = "A leader committed entries from an earlier term by counting replicas.",
            Outline = "Old-term entries reach a majority, and then the leader is lost.",
            Prevents = [Harm.WrongData, Harm.Stall],
            Scenario = LogScenarios.Figure8, DecisiveAction = "the loss of the leader", Prerequisites = Applied,
            Cases = ["", "", "", "", ""],
        },
        new("old-reply", "AppendEntries replies from an earlier term do not count.", "§5.1")
        {
            Violation = "A leader counted an AppendEntries reply from an earlier term.",
            Outline = "An AppendEntries reply for overwritten entries reaches the leader two terms later.",
            Scenario = LogScenarios.OldReply, DecisiveAction = "the late reply", Prerequisites = Leader, NodeCount = 5,
        },
        new("durable-entry", "Nothing is acknowledged before it is durable.", "figure 2")
        {
            Violation = "A write was acknowledged before it was durable.",
            Outline = "An fsync on the leader or a follower stalls, and that node loses power. In more cases, the fsync fails, or "
                + "stalls until the entry is resent, or for over a minute.",
            Prevents = [Harm.WrongData, Harm.Stall],
            Scenario = LogScenarios.DurableEntry, DecisiveAction = "the power cut", Prerequisites = Restarts,
            Cases =
            [
                "a power cut of the follower", "a power cut of the leader",
                "a failed flush of the follower", "a failed flush of the leader",
            ],
            ExtraVariants = [ResentEntry, LongFollowerStall, LongLeaderStall],
        },
        new("first-read", "A new leader serves no reads before its first commit.", "§8")
        {
            Violation = "A new leader answered a read before its first commit.",
            Outline = "It receives a read before any of its AppendEntries are delivered.",
            Scenario = ClientScenarios.FirstRead, DecisiveAction = "the early read", Prerequisites = Leader,
        },
        new("deposed-read", "A deposed leader serves no reads.", "§8")
        {
            Violation = "A deposed leader answered a read.",
            Outline = "It receives a read after a pause, after a partition, and just before old replies arrive. Those may belong "
                + "to an earlier read, which a follower may have retried. Overlapping reads also go to a follower.",
            Scenario = ClientScenarios.DeposedRead, DecisiveAction = "the read at the deposed leader",
            Cases = ["after a pause", "after a partition", "before late replies"],
            ExtraVariants = [OpenRead, RetriedRead, OpenFollowerRead],
        },
        new("read-quorum", "A minority cannot confirm leadership for a read.", "thesis §6.4")
        {
            Violation = "A leader answered a read that only a minority had confirmed.",
            Outline = "A deposed leader receives a read, and its ReadIndex heartbeats reach one of its four followers.",
            Scenario = ClientScenarios.ReadQuorum, DecisiveAction = "the follower that confirms", NodeCount = 5,
            FollowsFrom = ["deposed-read"],
        },
        new("deposed-answer", "A client gets the result of its own entry.", "§8")
        {
            Violation = "A deposed leader gave a client the wrong result for its write.",
            Outline = "A leader's pending writes are overwritten. It learns of that as a follower, or when it leads again.",
            Scenario = ClientScenarios.DeposedAnswer, DecisiveAction = "the waiting clients",
            Cases = ["as a follower", "when the commit is the first that it hears", "when it leads again"],
        },
        new("deposed-append", "A deposed leader appends nothing.", "§5.1")
        {
            Violation = "A leader appended a write after it had learned of a newer leader.",
            Outline = "The last byte of a write arrives just after a message from the new leader.",
            Prevents = [Harm.WrongData, Harm.Stall],
            Scenario = ClientScenarios.DeposedAppend, DecisiveAction = "the last byte of the write", Prerequisites = Leader,
            Cases = ["the newest connection first", "another connection first"],
        },
        new("retried-write", "A write that a client retries is applied only once.", "§8")
        {
            Violation = "A retried write was applied a second time.",
            Outline = "An overwritten write is resent after a failover, a restart and a snapshot installation, and before its first "
                + "copy is applied.",
            Scenario = RetryScenarios.RetriedWrite, DecisiveAction = "the retry", Prerequisites = Leader | Restarts | DuplicateDetection,
            Cases = ["after a failover", "after a restart", "after a snapshot installation"],
        },
        new("late-snapshot", "A delayed InstallSnapshot does not roll a follower back.", "§7")
        {
            Violation = "A delayed InstallSnapshot damaged a follower's state or log.",
            Outline = "A delayed InstallSnapshot arrives after newer ones.",
            Prevents = [Harm.WrongData, Harm.Stall],
            Trigger = TriggerClass.SnapshotInstall | TriggerClass.NetworkFault,
            Scenario = SnapshotScenarios.LateSnapshot, DecisiveAction = "the late snapshot", Prerequisites = Snapshots,
        },
        new("snapshot-conflict", "A snapshot replaces a conflicting log.", "§7")
        {
            Violation = "A node kept conflicting entries after installing a snapshot.",
            Outline = "A deposed leader with conflicting entries installs a snapshot. In a second case, it then restarts.",
            Prevents = [Harm.WrongData, Harm.Stall],
            Trigger = TriggerClass.SnapshotInstall | TriggerClass.LogConflict,
            Scenario = SnapshotScenarios.SnapshotConflict, DecisiveAction = "the conflicting entries", Prerequisites = Snapshots,
            Cases = ["while it runs", "also after a restart, if nodes can restart"],
        },
    ];

    /// <summary>The pseudo-rule under which a failed restart is reported. It has no scenario.</summary>
    public static Rule Restart { get; } = new("restart", "A node can restart from its own data.", "figure 2")
    {
        Violation = "A node failed to restart from its own data.",
    };

    /// <summary>The pseudo-rule under which any other crash is reported. A crash is a separate finding, and violates no rule.</summary>
    public static Rule Crash { get; } = new("crash", "A node exits only when a fault is injected.", "")
    {
        Violation = "A node exited unexpectedly, or logged a failure.",
    };

    /// <summary>Whether this is <see cref="Crash"/>, or a numbered copy of it.</summary>
    public bool IsCrash => Statement == Crash.Statement;

    /// <summary>The kinds of failure that a violation causes. Any other failure in the rule's scenario comes from another bug.</summary>
    public ImmutableArray<Harm> Prevents { get; private init; } = [Harm.WrongData];

    /// <summary>A sentence that says what went wrong if the rule is violated.</summary>
    public string Violation { get; private init; } = "";

    /// <summary>The other rules whose violation also makes this rule fail, without a second bug.</summary>
    public ImmutableArray<string> FollowsFrom { get; private init; } = [];

    /// <summary>
    /// The trigger with which an episode would hit the same bug. For a rule with restarts, an experiment finds it instead.
    /// </summary>
    internal TriggerClass Trigger { get; private init; } = TriggerClass.LeaderChange;

    public int NodeCount { get; private init; } = 3;

    /// <summary>How many consecutive trials it takes to try all cases and guesses of the scenario.</summary>
    public int Variants => Cases.Length;

    /// <summary>The first test number of each variant, including the <see cref="ExtraVariants"/>.</summary>
    internal int[] FirstTests => [.. Enumerable.Range(0, Variants), .. ExtraVariants.Select((_, n) => (n + 1) * TrialsPerRange)];

    public bool RestartsNodes => Prerequisites.HasFlag(Restarts);

    /// <summary>Whether the scenario waits for a snapshot, so that nodes should take them often.</summary>
    public bool NeedsSnapshots => Prerequisites.HasFlag(Snapshots);

    /// <summary>
    /// The case that each variant tests. Cases stand for different bugs, so each must be set up. Variants of one case are guesses about the
    /// system, and one that works is enough. A variant with a null case is optional: it can show a violation, but the rule can pass without
    /// it.
    /// </summary>
    internal ImmutableArray<string?> Cases { get; private init; } = [""];

    /// <summary>Optional variants that run once each, in addition to the <see cref="Cases"/>.</summary>
    internal ImmutableArray<ExtraVariant> ExtraVariants { get; private init; } = [];

    /// <summary>Sets up the situation in a healthy cluster, and records its observations.</summary>
    internal Action<RuleRun> Scenario { get; init; } = _ => { };

    /// <summary>What the <see cref="Scenario"/> does, for the table in the manual.</summary>
    internal string Outline { get; private init; } = "";

    /// <summary>The action that a baseline leaves out, to show whether a failure depends on it.</summary>
    internal string DecisiveAction { get; private init; } = "";

    internal RulePrerequisites Prerequisites { get; init; }

    /// <returns>Null if there is no such rule.</returns>
    public static Rule? Find(string? name) => All.FirstOrDefault(rule => rule.Name == name);

    /// <summary>
    /// Finds <see cref="Restart"/> or <see cref="Crash"/> by name. If a sweep has several, they are numbered, as in <c>crash-2</c>.
    /// </summary>
    /// <returns>Null for any other name.</returns>
    public static Rule? FindExit(string name) =>
        Array.Find([Restart, Crash], each => each.Name == name.Split('-')[0]) is { } rule ? rule with { Name = name } : null;

    /// <summary>Gives a case the name that reports use. Stored ledgers contain the <see cref="Cases"/>, so those cannot change.</summary>
    internal static string DescribeCase(string key) => key switch
    {
        "a term of which it knows only by its vote" => "the node has only voted in the newer term",
        "a term of which it has entries" => "the node has entries from the newer term",
        "the newest connection first" => "the newest connection is delivered first",
        "another connection first" => "an older connection is delivered first",
        "when the commit is the first that it hears" => "the successor's first message already commits its entry",
        "also after a restart, if nodes can restart" => "after a restart, if nodes can restart",
        _ => key.Replace("flush", "fsync", StringComparison.Ordinal),
    };

    /// <summary>The rule of a plan that is one trial; null for any other plan.</summary>
    public static Rule? OfTrial(Plan plan) => plan is { Trial: not null, Rules: [var name] } ? Find(name) : null;

    /// <summary>What is wrong with the rules of a plan, one line each.</summary>
    public static IEnumerable<string> Problems(Plan plan)
    {
        foreach (var name in (plan.Rules ?? []).Where(name => Find(name) is null))
            yield return $"unknown rule '{name}': choose from {string.Join(", ", All.Select(rule => rule.Name))}";
        if (OfTrial(plan) is { } rule && plan.Nodes.Length != rule.NodeCount)
            yield return $"a test of {rule.Name} needs {rule.NodeCount} nodes, not {plan.Nodes.Length}";
        var after = OfTrial(plan) is { } last ? plan.AfterRules?.Select(text => RuleTest.WhyNotBefore(text, last)) : null;
        foreach (var why in after?.OfType<string>() ?? [])
            yield return why;
    }

    /// <summary>Whether each node of a trial needs its own disk, because one of the trial's tests cuts power.</summary>
    internal static bool NeedsOwnDisks(Plan plan) => (plan.AfterRules ?? []).Select(text => RuleTest.Parse(text)?.Rule)
        .Append(OfTrial(plan)).Any(rule => rule is { RestartsNodes: true });

    /// <summary>Whether tests of both rules can run on one cluster. Recognizing a snapshot by its size needs a new cluster.</summary>
    internal bool CanShareClusterWith(Rule other) =>
        NodeCount == other.NodeCount && ((Prerequisites | other.Prerequisites) & (Snapshots | DuplicateDetection)) == 0;

    internal string? WhyUntestable(Conductor c) => WhyUntestable(c.Abilities) ?? WhyUntestable(c.Profile);

    /// <summary>Returns a prerequisite that the target file or the machine lacks, or null.</summary>
    internal string? WhyUntestable(LockstepAbilities abilities) =>
        abilities.AllowsStaleReads && StaleReadPromise.WaivedRules.Contains(Name) ? $"needs {StaleReadPromise.Prerequisite}"
        : Prerequisites.HasFlag(DuplicateDetection) && !abilities.DetectsDuplicates ? "needs 'detects-duplicates' in a target file"
        : (Prerequisites & (Leader | Terms | Applied)) != 0 && !abilities.ReportsLeader ? "needs 'leader' in the target file"
        : Prerequisites.HasFlag(Terms) && !abilities.ChecksOneLeader
            ? "needs the status check 'one-leader', which the target file switches off"
        : RestartsNodes && abilities.WhyNoRestart is { } why ? $"needs restarts, but {WorldCatalog.WithoutAdviceToOmit(why)}"
        : NodeCount > abilities.Voters ? $"needs {NodeCount} voters, but 'voters' is {abilities.Voters}"
        : null;

    /// <summary>Returns a prerequisite that earlier trials have found missing, or null.</summary>
    internal string? WhyUntestable(SystemProfile profile) =>
        Prerequisites.HasFlag(Terms) && profile is { IsMeasured: true, HasTerms: false, StatusLagNs: 0 } ? profile.NeedOfTerms
        : Prerequisites.HasFlag(Rivals) && profile.HasOwnTerms ? $"needs {VoteScenarios.NeedOfRivals}"
        : Prerequisites.HasFlag(Applied) && profile.LacksApplied ? "needs 'applied' under 'leader' in the target file"
        : NeedsSnapshots && profile.SnapshotEntries == 0 ? $"needs {Lag.NoSnapshots}"
        : null;
}

internal enum ExtraVariant
{
    /// <summary>The nodes voted for the rival in the previous term.</summary>
    EarlierVote,

    /// <summary>The fsync of a follower stalls until the leader has resent the entry.</summary>
    ResentEntry,

    /// <summary>An earlier read is still open at the leader.</summary>
    OpenRead,

    /// <summary>A follower retries a read that the leader has already confirmed.</summary>
    RetriedRead,

    /// <summary>An earlier read is still open at a follower.</summary>
    OpenFollowerRead,

    /// <summary>The conflicting entries, and those that replace them, are larger than a cache or a buffer.</summary>
    LargeEntries,

    /// <summary>Like <see cref="ResentEntry"/>, but the stall first outlasts the follower's timeouts.</summary>
    LongFollowerStall,

    /// <summary>The same for the leader's fsync.</summary>
    LongLeaderStall,
}

[Flags]
internal enum RulePrerequisites
{
    None = 0,
    Leader = 1,
    Terms = 2,
    Applied = 4,
    Restarts = 8,
    Snapshots = 16,
    DuplicateDetection = 32,

    /// <summary>Two candidates in one term.</summary>
    Rivals = 64,
}
