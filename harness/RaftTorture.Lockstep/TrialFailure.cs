using System.Text.Json;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Lockstep;

/// <summary>One way in which a trial has failed.</summary>
/// <param name="Id">
/// Depends only on what was observed, never on a guess at the cause. Users list it under <c>expected</c>, and trends have it.
/// </param>
/// <param name="Part">The part of the verdict that shows it; null for a <see cref="Crash"/>.</param>
internal sealed record TrialFailure(string Id, Harm Harm, Verdict? Part)
{
    /// <summary>The ids of wrong data that nothing explains. They say what the episode had done.</summary>
    public const string AfterFailover = "deposed-request", AfterConflict = "kept-conflict", AfterRestart = "diverged-since-restart",
        WithoutRestart = "diverged-replica";

    /// <summary>The node that has ended, logged a failure or not started again; null for any other failure.</summary>
    public NodeFailure? Crash { get; private init; }

    /// <summary>All failures of a trial, the worst first. Empty unless it is invalid.</summary>
    /// <param name="episode">The last one that it has begun; null for a trial of a rule.</param>
    public static TrialFailure[] AllIn(Verdict trial, Episode? episode)
    {
        var crashes = CrashesIn(trial).Select(each => new TrialFailure(LoggedError.IdOf(each), Harm.NodeEnds, null) { Crash = each });
        var others = trial.Parts.Where(part => part is { Validity: Validity.Invalid, NodeFailures: null or [] })
            .Select(part => new TrialFailure(IdOf(part, episode), Symptoms.HarmOf(part), part));

        // The end of a node also stalls the cluster, because a trial does not start it again.
        var hasEnded = crashes.Any(each => each.Crash!.ExitCode is not null);
        return [.. crashes.Concat(others.Where(each => !hasEnded || each.Harm != Harm.Stall)).OrderBy(e => e.Harm).DistinctBy(e => e.Id)];
    }

    /// <summary>The nodes that have ended by themselves or logged a failure in a run or a trial, each different error once.</summary>
    /// <remarks>What is logged just before an exit or after it, by that node or with the same error, is a part of that exit.</remarks>
    public static IEnumerable<NodeFailure> CrashesIn(Verdict run)
    {
        const long lastWordsNs = 2_000_000_000;
        var all = run.Parts.Where(part => part.Validity == Validity.Invalid).SelectMany(part => part.NodeFailures ?? []).ToList();
        var exits = all.FindAll(failure => failure.ExitCode is not null);
        return exits.Concat(all.Except(exits).Where(logged => !exits.Exists(exit => IsPartOf(exit, logged)))).DistinctBy(LoggedError.IdOf);

        static bool IsPartOf(NodeFailure exit, NodeFailure logged) =>
            (logged.Node == exit.Node || logged.Error == exit.Error) && logged.TimeNs >= exit.TimeNs - lastWordsNs;
    }

    /// <summary>The id of a failure that is no crash, by its checker and the class of its violation, such as <c>stale-read</c>.</summary>
    public static string IdOf(string checker, Violation? violation) => (checker, violation?.Class ?? ViolationClass.Unexplained) switch
    {
        (StatusVerdict.Name, _) => "nodes-reported-terms-that-contradict-each-other",
        (LivenessVerdict.Name, _) => "the-cluster-did-not-recover",
        (ResourcesVerdict.Name, _) => "a-node-used-more-than-its-bounds",
        (_, ViolationClass.Unexplained) => LoggedError.Slug(checker),
        ("linearizable", var kind) => InKebabCase(kind),
        (_, var kind) => $"{InKebabCase(kind)}-in-{LoggedError.Slug(checker)}",
    };

    /// <summary>The same failure as that of a broken rule. Each harm has an id of its own, so that a stall excuses no lost data.</summary>
    public TrialFailure Breaking(Rule rule) => this with { Id = Harm == rule.Prevents[0] ? rule.Name : $"{rule.Name}-{InKebabCase(Harm)}" };

    private static string IdOf(Verdict part, Episode? episode) => (Symptoms.Find(part), part.Violations().FirstOrDefault()) switch
    {
        (Symptoms.Behind, _) => "stuck-replication",
        (Symptoms.NoLeader, _) => "no-election",
        (Symptoms.NoService, _) => "stuck-leader",
        (Symptoms.Members, _) => "lost-members",
        (Symptoms.StuckCommand, _) => "stuck-command",
        (Symptoms.AppliedFalls, _) => "applied-falls",
        (Symptoms.MinorityCommit, _) => "minority-commit",
        (Symptoms.MinorityLeader, _) => "minority-leader",
        (Symptoms.FalseTransfer, _) => "false-transfer",
        var (symptom, _) when ClusterChecks.Find(symptom) is { Title: not null } => symptom,
        (RuleOutcome.Elections, _) => episode is { HasRestart: true } ? "forgotten-vote" : "second-vote",
        (_, { Class: ViolationClass.DuplicateApply }) => "applied-twice",
        (_, { FirstImpossible: var answer }) when IsDecoy(answer.Observed ?? answer.Value) => "applied-twice",
        (_, { Class: ViolationClass.AbortedRead }) => "failed-write-applied",
        (Symptoms.State, _) when episode is not null => IdAfter(episode),
        (_, var violation) => IdOf(part.Checker, violation),
    };

    private static string IdAfter(Episode episode) => episode switch
    {
        { Activity.Name: "failover" } => AfterFailover,
        { Activity.HasConflict: true } => AfterConflict,
        { HasRestart: true } or { Activity.Name: "install-snapshot" } => AfterRestart,
        _ => WithoutRestart,
    };

    private static bool IsDecoy(Value value) =>
        value is Value.Text text && text.Content.StartsWith(Symptoms.DecoyPrefix, StringComparison.Ordinal);

    private static string InKebabCase(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{value}");
}
