using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Workloads;
using static RaftTorture.Reporting.Incidents.ClusterTimeline;
using static RaftTorture.Reporting.Summaries.Duration;

namespace RaftTorture.Reporting.Incidents;

/// <summary>Finds the likely cause of an incident. A wrong cause is worse than none, so it gives up where two of them fit.</summary>
internal sealed class CauseFinder(RunSummary run, ClusterTimeline cluster)
{
    /// <summary>So many violations of an incident are examined. Two in three of those with a cause must agree.</summary>
    private const int MaxExamined = 24;

    /// <summary>A node that checks its own invariants ends within this time after they were broken.</summary>
    private const long AssertionNs = 3 * SecondNs;

    private readonly MissedWrites _missed = new(run, cluster);

    public Guess? Find(List<Failure> incident)
    {
        var first = incident[0];
        if (first.IsCrash && FailedStart(first) is { } start)
            return start;
        if (incident.Find(failure => failure.Conflict is not null) is { Conflict: { } conflict })
            return conflict.Check == StatusVerdict.OneLeader ? TwoLeaders(conflict) : FallenTerm(conflict, incident);
        var guesses = incident.Where(each => each.Violation is not null).Take(MaxExamined).Select(OfViolation).OfType<Guess>()
            .Where(guess => guess.AtNs <= first.SeenNs + SecondNs).ToList();
        if (guesses.Count > 0)
        {
            var same = guesses.GroupBy(guess => guess.Mistake).MaxBy(group => group.Count())!;
            return 3 * same.Count() >= 2 * guesses.Count ? same.First() : null;
        }

        return first.IsCrash ? LowTerm(first) ?? BeforeCrash(first)
            : first.Part.Checker == LivenessVerdict.ProgressName ? Outage(first)
            : first.Part.Checker == LivenessVerdict.Name ? LeftBehind(first)
            : null;
    }

    private Guess TwoLeaders(StatusConflict conflict)
    {
        var (one, other) = (conflict.Earlier, conflict.Later);
        var both = $"{one.Node} and {other.Node} both led term {one.Term}";
        var termNs = run.Record.Statuses.First(span => span.Term == one.Term).FirstNs;
        var restart = cluster.Crashes.Find(crash => crash.InForceNs >= termNs - PollDelayNs && crash.HealNs <= other.FirstNs
            && FaultWords.NodesOf(crash).Except([one.Node]).Any());
        return restart is null
            ? new(Mistake.SecondVote, other.FirstNs, $"{both}, and no node restarted in between.")
            : new(Mistake.ForgottenVote, other.FirstNs, $"{both}. {Nodes(restart)} restarted before {other.Node} won.");
    }

    /// <summary>A power cut that takes the term and acknowledged writes shows that nothing is flushed.</summary>
    private Guess? FallenTerm(StatusConflict conflict, List<Failure> incident)
    {
        var (led, fallen) = (conflict.Earlier, conflict.Later);
        var crash = cluster.Crashes.FindLast(crash => crash.HealNs <= fallen.FirstNs && FaultWords.NodesOf(crash).Contains(led.Node));
        if (crash is null)
            return null;
        var term = $"{led.Node} led term {led.Term}, and reported term {fallen.Term} after the {Name(crash)} at {Moment(crash.StartNs)}";
        return crash.Kind == FaultKind.Power && _missed.LostAll(crash) && incident.Exists(each => each.Known is not null)
            ? new(Mistake.MissingFlush, crash.InForceNs, $"{term}. The writes before it are gone too.")
            : new(Mistake.ForgottenTerm, crash.InForceNs, $"{term}.");
    }

    private Guess? OfViolation(Failure failure)
    {
        var (violation, answer) = (failure.Violation!, failure.Wrong!.Completion!);
        if (failure.Owner!.Facts.FirstOrDefault(fact => fact.Key == Diagnosis.RawAnswerFact).Value is ['5', ..] error)
            return new(Mistake.ErrorAsAbsent, answer.TimeNs, $"The read that missed the write was answered with: {error}");
        return violation.Class switch
        {
            ViolationClass.GarbageRead => OfOtherKey(answer),
            ViolationClass.AbortedRead when violation.Named.FirstOrDefault(IsRefused)?.Completion is { } failed =>
                new(Mistake.FailedWriteApplied, failed.TimeNs, $"Its value was read, although {failed.Node} had answered: {failed.Error}"),
            ViolationClass.AbortedRead => MissedAndApplied(violation, answer),
            ViolationClass.DuplicateApply or ViolationClass.DuplicateElement => _missed.IsExplainedByLoss(failure)
                ? null
                : new(Mistake.AppliedTwice, answer.TimeNs, "A value came back after a later write had replaced it, or was there twice."),
            ViolationClass.StaleRead or ViolationClass.LostWrite or ViolationClass.LostElement or ViolationClass.Inversion
                when failure.Known is { } known => _missed.Explain(known, failure.Wrong),
            _ => null,
        };

        static bool IsRefused(CoreOperation write) => write.Completion is { Type: EventType.Fail, Error: not HistoryEvent.CasMiss };
    }

    /// <summary>One entry had two results. It was applied again after later ones, or to states that differed.</summary>
    private Guess? MissedAndApplied(Violation violation, HistoryEvent answer)
    {
        if (violation.Named.FirstOrDefault(other => other.Completion?.Error == HistoryEvent.CasMiss)
            is not { Invocation: { Value: Value.Items { Content: [var expected, _] } } asked, Completion: { } miss })
        {
            return null;
        }

        var writer = run.Spans.FirstOrDefault(span => span.Invoke.Key == asked.Key && MissedWrites.ValueOf(span.Invoke) == expected);
        if (writer?.Invoke.Index > asked.Index)
            return new(Mistake.AppliedTwice, answer.TimeNs, "A compare-and-set missed, and succeeded after a later one had set its value.");
        return miss.Node == answer.Node
            ? null
            : new(Mistake.DivergedReplica, miss.TimeNs, $"The same compare-and-set missed on {miss.Node} and succeeded on {answer.Node}.");
    }

    private Guess? OfOtherKey(HistoryEvent answer)
    {
        var value = answer.Observed ?? answer.Value;
        return run.Spans.FirstOrDefault(span => span.Invoke.Key != answer.Key && MissedWrites.ValueOf(span.Invoke) == value) is { } owner
            ? new(Mistake.MismatchedAnswer, answer.TimeNs, $"The value that key {answer.Key} returned belongs to key {owner.Invoke.Key}.")
            : null;
    }

    /// <summary>The heal of a crash lasts until its nodes are ready.</summary>
    private Guess? FailedStart(Failure exit)
    {
        var crash = cluster.Crashes.FindLast(crash => crash.StartNs <= exit.SeenNs && FaultWords.NodesOf(crash).Contains(exit.Node));
        return crash is not null && ProcessesVerdict.IsFailedStart(exit.Part)
            ? new(Mistake.UnreadableData, crash.InForceNs, $"{exit.Node} ran until the {Name(crash)}, and ended when it started again.")
            : null;
    }

    /// <summary>A node stayed in a term before one that it had seen with a leader. Beside a crash, that needs no further proof.</summary>
    private Guess? LowTerm(Failure exit)
    {
        var statuses = run.Record.Statuses;
        foreach (
            var low in statuses.Where(span => Math.Abs(span.FirstNs - exit.SeenNs) < AssertionNs && span.LastNs > span.FirstNs + SecondNs))
        {
            var crash = cluster.Crashes.FindLast(crash => crash.HealNs <= low.FirstNs && FaultWords.NodesOf(crash).Contains(low.Node));
            var led = cluster.Reigns.FindLast(reign => reign.StartNs < crash?.StartNs
                && statuses.Any(span => span.Node == low.Node && span.Term == reign.Term));
            if (low.Term > 0 && low.Term < led?.Term)
                return new(
                    Mistake.ForgottenTerm, crash!.InForceNs, $"{low.Node} was in term {led.Term}, and in term {low.Term} after a restart.");
        }

        return null;
    }

    private Guess? BeforeCrash(Failure exit) => cluster.Reigns
        .Where(reign => reign.StartNs <= exit.SeenNs + PollDelayNs && reign.StartNs >= exit.SeenNs - AssertionNs)
        .Select(_missed.OfElection)
        .FirstOrDefault(guess => guess is not null);

    /// <summary>Looks at the second half, when the faults that began the outage have had their effect.</summary>
    private Guess? Outage(Failure outage)
    {
        var (startNs, endNs) = ((outage.SinceNs + outage.SeenNs) / 2, outage.SeenNs - PollDelayNs);
        var reigns = cluster.Reigns.FindAll(reign => reign.StartNs <= endNs && reign.EndNs >= startNs
            && !cluster.LackedMajority(reign.Node, startNs, endNs));

        // A leader also refuses writes while it hands over, which has nothing to do with replication.
        var wasAsked = run.Faults.Any(fault => fault.Kind == FaultKind.Transfer && reigns.Exists(reign => reign.StartNs <= fault.StartNs));
        if (reigns is [var only] && only.StartNs <= startNs && only.EndNs >= endNs && !wasAsked)
            return new(Mistake.StuckReplication, startNs, $"{only.Node} led{only.InTerm} all the while, and committed nothing.");

        // If terms stand still, nobody may be running at all, for example because a node has lost its data.
        var (before, after) = (TermAt(startNs), TermAt(endNs));
        return reigns.Count == 0 && after > before
            ? new(Mistake.NoElection, startNs, $"No node of the majority was seen to lead, while the term rose from {before} to {after}.")
            : null;

        long TermAt(long atNs) => run.Record.Statuses.Where(span => span.FirstNs <= atNs).Select(span => span.Term).DefaultIfEmpty().Max();
    }

    private Guess? LeftBehind(Failure failure)
    {
        var healNs = run.Faults.Select(fault => fault.EndNs).DefaultIfEmpty().Max();
        var isServing = run.Spans.Any(span => span.Invoke.TimeNs > healNs && Failure.IsAcknowledgedWrite(span));
        return isServing && LivenessVerdict.Behind(failure.Part) is { } nodes
            ? new(Mistake.StuckReplication, healNs, $"The others served writes after the last heal, but {nodes} stayed behind.")
            : null;
    }

    internal static string Name(FaultPeriod crash) => crash.Kind == FaultKind.Power ? "power cut" : "kill";

    internal static string Nodes(FaultPeriod fault) => FaultWords.Listed(FaultWords.NodesOf(fault));
}
