using System.Collections.Immutable;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Scenarios.Lockstep.RuleNeeds;

namespace RaftTorture.Scenarios.Lockstep;

/// <summary>A rule of Raft, with the scenario that tests it.</summary>
/// <param name="Name">For <c>--rule</c>.</param>
/// <param name="Source">Its section of the extended paper (Ongaro and Ousterhout 2014), or of Ongaro's thesis.</param>
public sealed record Rule(string Name, string Statement, string Source)
{
    public int NodeCount { get; private init; } = 3;

    /// <summary>How many consecutive trials it takes to try all guesses of the scenario.</summary>
    public int Variants { get; private init; } = 1;

    public bool RestartsNodes => Needs.HasFlag(Restart);

    /// <summary>Whether the scenario waits for a snapshot, so that nodes should take them often.</summary>
    public bool NeedsSnapshots => Needs.HasFlag(Snapshots);

    /// <summary>All rules. To add one, write its scenario and list it.</summary>
    public static ImmutableArray<Rule> All { get; } =
    [
        Define("one-vote", "A node votes once a term.", "§5.2", ElectionScenarios.OneVote, Terms),
        Define("durable-vote", "A vote survives a restart.", "figure 2", ElectionScenarios.DurableVote, Terms | Restart),
        Define("own-vote", "A candidate's own vote survives a restart.", "figure 2", ElectionScenarios.OwnVote, Terms | Restart, 2),
        Define("durable-term", "The term survives a restart.", "figure 2", ElectionScenarios.DurableTerm, Leader | Restart, 2),
        Define("old-vote", "Votes of an old term do not count.", "§5.1", ElectionScenarios.OldVote, Terms),
        Define("up-to-date", "Only an up-to-date log wins an election.", "§5.4.1", ElectionScenarios.UpToDate, None, 2),
        Define("majority", "Half of the nodes are no majority.", "§5.2", ElectionScenarios.Majority, None) with { NodeCount = 4 },
        Define("old-leader", "Requests of an old term are refused.", "§5.1", ElectionScenarios.OldLeader, Leader, 2),
        Define("previous-entry", "The previous entry must match.", "§5.3", LogScenarios.PreviousEntry, None),
        Define("late-request", "A late request truncates nothing.", "figure 2", LogScenarios.LateRequest, None),
        Define("follower-commit", "A follower commits only what it has matched.", "figure 2", LogScenarios.FollowerCommit, Leader, 2),
        Define("figure-8", "Entries of earlier terms are not committed by counting.", "§5.4.2", LogScenarios.Figure8, Applied, 4),
        Define("old-reply", "Replies of an old term do not count.", "§5.1", LogScenarios.OldReply, Leader, 2) with { NodeCount = 5 },
        Define("durable-entry", "Nothing is acknowledged before it is durable.", "figure 2", LogScenarios.DurableEntry, Restart, 2),
        Define("first-read", "A new leader does not read before its first commit.", "§8", ClientScenarios.FirstRead, Leader),
        Define("deposed-read", "A deposed leader does not read.", "§8", ClientScenarios.DeposedRead, None, 3),
        Define("read-quorum", "A minority does not confirm a read.", "thesis §6.4", ClientScenarios.ReadQuorum, None)
            with { NodeCount = 5 },
        Define("deposed-answer", "A client gets the result of its own entry.", "§8", ClientScenarios.DeposedAnswer, None, 2),
        Define("deposed-append", "A deposed leader appends nothing.", "§5.1", ClientScenarios.DeposedAppend, Leader, 2),
        Define("late-snapshot", "A late snapshot does not set a follower back.", "§7", LogScenarios.LateSnapshot, Snapshots, 2),
        Define("snapshot-conflict", "A snapshot replaces a conflicting log.", "§7", LogScenarios.SnapshotConflict, Snapshots, 2),
    ];

    /// <summary>Builds the situation in a calm cluster, and returns the evidence that it did.</summary>
    internal Func<RuleTrial, string> Scenario { get; private init; } = _ => "";

    private RuleNeeds Needs { get; init; }

    /// <returns>Null if there is no such rule.</returns>
    public static Rule? Find(string? name) => All.FirstOrDefault(rule => rule.Name == name);

    /// <summary>The rule of a plan that is one trial; null for any other plan.</summary>
    public static Rule? OfTrial(Plan plan) => plan is { Trial: not null, Rules: [var name] } ? Find(name) : null;

    /// <summary>What is wrong with the rules of a plan, one line each.</summary>
    public static IEnumerable<string> Problems(Plan plan)
    {
        foreach (var name in (plan.Rules ?? []).Where(name => Find(name) is null))
            yield return $"unknown rule '{name}': choose from {string.Join(", ", All.Select(rule => rule.Name))}";
        if (OfTrial(plan) is { } rule && plan.Nodes.Length != rule.NodeCount)
            yield return $"a trial of {rule.Name} needs {rule.NodeCount} nodes, not {plan.Nodes.Length}";
    }

    /// <summary>What the rule needs and is known to be missing before a node has started; null for nothing.</summary>
    internal string? WhyUntestable(LockstepAbilities abilities) =>
        (Needs & (Leader | Terms | Applied)) != 0 && !abilities.ReportsLeader ? "needs 'leader' in the target file"
        : RestartsNodes && abilities.WhyNoRestart is { } why ? $"needs restarts, but {WorldCatalog.WithoutAdviceToOmit(why)}"
        : NodeCount > abilities.Voters ? $"needs {NodeCount} voters, but 'voters' is {abilities.Voters}"
        : null;

    internal string? WhyUntestable(Conductor conductor) =>
        Needs.HasFlag(Terms) && !conductor.HasTerms ? "needs 'term' under 'leader' in the target file, with the node's current term"
        : Needs.HasFlag(Applied) && conductor.All.All(node => node.Applied is null) ? "needs 'applied' under 'leader' in the target file"
        : WhyUntestable(conductor.Abilities);

    private static Rule Define(
        string name, string statement, string source, Func<RuleTrial, string> scenario, RuleNeeds needs, int variants = 1) =>
        new(name, statement, source) { Scenario = scenario, Needs = needs, Variants = variants };
}

[Flags]
internal enum RuleNeeds
{
    None = 0,
    Leader = 1,
    Terms = 2,
    Applied = 4,
    Restart = 8,
    Snapshots = 16,
}
