using System.Text.Json;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Checking.Streaming;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Lockstep;

/// <summary>One way in which a lockstep trial or a real-time run has failed. This type gives every failure its id and severity.</summary>
/// <param name="Id">Names what was observed. For an episode it is only the symptom, and <see cref="Triage"/> adds the trigger.</param>
/// <param name="Part">The part of the verdict that shows it; null for a <see cref="Crash"/>.</param>
internal sealed record TrialFailure(string Id, Harm Harm, Verdict? Part)
{
    /// <summary>The symptom of an episode with a wrong response or differing digests, because one bug may cause either.</summary>
    public const string WrongData = "wrong-data";

    public const string TwoLeaders = "two-leaders";

    /// <summary>The node that crashed, logged a failure or did not restart; null for any other failure.</summary>
    public NodeFailure? Crash { get; private init; }

    /// <summary>All failures of a trial, the worst first. Empty unless it is invalid.</summary>
    /// <param name="episode">The last episode that began; null for a trial of a rule.</param>
    public static TrialFailure[] AllIn(Verdict trial, Episode? episode)
    {
        var crashes = CrashesIn(trial).Select(each => FromCrash(each));
        var parts = trial.Parts.Where(part => part is { Validity: Validity.Invalid, NodeFailures: null or [] }).ToList();

        // When digests differ, the keys are read only to name a wrong one. Both parts are therefore one failure.
        var (digests, reads) =
            (parts.Find(part => part.Checker == RuleOutcome.Replicas), parts.Find(part => part.Checker == "linearizable"));
        var others = parts.Where(part => part != reads || digests is null)
            .Select(part => Create(part, episode) with { Part = part == digests ? reads ?? part : part });

        // A crash also stalls the cluster, because a trial does not restart the node.
        var hasEnded = crashes.Any(each => each.Crash!.ExitCode is not null);
        return [.. crashes.Concat(others.Where(each => !hasEnded || each.Harm != Harm.Stall)).OrderBy(e => e.Harm).DistinctBy(e => e.Id)];
    }

    /// <summary>All failures of a real-time run, each id once. Empty unless it is invalid.</summary>
    /// <param name="operation">The name of its operation test; null for a run with random faults.</param>
    public static TrialFailure[] AllInRun(Verdict run, string? operation)
    {
        // The streaming check is skipped, because the check of the whole history finds the same violations.
        var others =
            from part in run.Parts
            where part.Validity == Validity.Invalid
            where part.Checker is not (StreamingCheckers.VerdictName or ProcessesVerdict.Name or LogsVerdict.Name)
            from violation in part.Violations().DefaultIfEmpty()
            select FromRun(part, violation).In(operation);
        var crashes = CrashesIn(run).Select(each => FromCrash(each).In(operation));
        return run.Validity == Validity.Invalid ? [.. others.Concat(crashes).DistinctBy(each => (each.Id, each.Harm))] : [];
    }

    /// <summary>Names a failure of a real-time run that is not a crash.</summary>
    /// <param name="violation">One of the violations of the part; null if it has none.</param>
    public static TrialFailure FromRun(Verdict part, Violation? violation)
    {
        var symptom = Symptoms.Find(part);
        return new(IdOfViolation(part, violation) ?? symptom.Id, symptom.Harm, part);
    }

    /// <summary>A crash has the same id whichever method finds it, because the node logs the same error.</summary>
    public static TrialFailure FromCrash(NodeFailure crash) => new(LoggedError.IdOf(crash), Harm.NodeEnds, null) { Crash = crash };

    /// <summary>Returns the crashes and logged failures of a run or a trial, each distinct error once.</summary>
    /// <remarks>
    /// A failure that is logged just before or after an exit, by that node or with the same error, counts as part of that exit.
    /// </remarks>
    public static IEnumerable<NodeFailure> CrashesIn(Verdict run)
    {
        const long lastWordsNs = 2_000_000_000;
        var all = run.Parts.Where(part => part.Validity == Validity.Invalid).SelectMany(part => part.NodeFailures ?? []).ToList();
        var exits = all.FindAll(failure => failure.ExitCode is not null);
        return exits.Concat(all.Except(exits).Where(logged => !exits.Exists(exit => IsPartOf(exit, logged)))).DistinctBy(LoggedError.IdOf);

        // A node survives a data race, so an expected crash at about the same time must not hide it.
        static bool IsPartOf(NodeFailure exit, NodeFailure logged) => logged.Log is [var line] && MemoryErrors.BeginsSanitizerReport(line)
            ? (logged.Error, logged.Place) == (exit.Error, exit.Place)
            : IsSameError(exit, logged) || ((logged.Node == exit.Node || logged.Error == exit.Error) && IsRecent(exit, logged));

        static bool IsRecent(NodeFailure exit, NodeFailure logged) => logged.TimeNs >= exit.TimeNs - lastWordsNs;

        // A logged failure has the id of a crash, so a start that is slow to exit would otherwise get two ids.
        static bool IsSameError(NodeFailure exit, NodeFailure logged) =>
            (logged.Node, logged.Error, logged.Place) == (exit.Node, exit.Error, exit.Place);
    }

    /// <summary>Whether an entry was applied twice: a value came back, or a decoy of the <see cref="Chains"/> has taken effect.</summary>
    public static bool ShowsSecondApply(Violation violation) => violation.Class == ViolationClass.DuplicateApply
        || ((violation.FirstImpossible.Observed ?? violation.FirstImpossible.Value) is Value.Text text
            && text.Content.StartsWith(Symptoms.DecoyPrefix, StringComparison.Ordinal));

    /// <summary>Names the failure after a violated rule. Each severity has its own id, so an expected stall excuses no data loss.</summary>
    public TrialFailure Breaking(Rule rule) =>
        this with { Id = Harm == rule.Prevents[0] ? rule.Name : $"{rule.Name}-{InKebabCase(Harm)}" };

    /// <summary>Names the failure after its operation test. Lost data get one id, as their violations differ from run to run.</summary>
    /// <param name="operation">Null for a run that is not an operation test, which leaves the id as it is.</param>
    public TrialFailure In(string? operation) => operation is null ? this
        : this with { Id = $"{operation}-{(Part?.Checker is "linearizable" or RuleOutcome.Replicas ? WrongData : Id)}" };

    /// <summary>Names a violation after its class, as in <c>stale-read</c>; null if there is none, or its class is unknown.</summary>
    private static string? IdOfViolation(Verdict part, Violation? violation) =>
        violation is null or { Class: ViolationClass.Unexplained } ? null
        : part.Checker == "linearizable" ? InKebabCase(violation.Class)
        : $"{InKebabCase(violation.Class)}-in-{LoggedError.Slug(part.Checker)}";

    private static TrialFailure Create(Verdict part, Episode? episode)
    {
        var (symptom, violation) = (Symptoms.Find(part), part.Violations().FirstOrDefault());
        var id = violation is not null && ShowsSecondApply(violation) ? "applied-twice"
            : violation?.Class == ViolationClass.AbortedRead ? "failed-write-applied"
            : IdOfViolation(part, violation) ?? symptom.Id;
        if (episode is null)
            return new(id, symptom.Harm, part);

        // Episodes use broader ids, because one bug shows in several ways and the trigger tells bugs apart.
        if (part.Checker == RuleOutcome.Elections)
            return new(TwoLeaders, symptom.Harm, part);
        var isWrongData = (part.Checker == "linearizable" || symptom == DigestCheck.Divergence) && id != "failed-write-applied";
        return new(isWrongData ? WrongData : id, symptom.Harm, part);
    }

    private static string InKebabCase(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{value}");
}
