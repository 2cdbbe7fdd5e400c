using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Workloads;
using static RaftTorture.Reporting.Incidents.ClusterTimeline;
using static RaftTorture.Reporting.Summaries.Duration;

namespace RaftTorture.Reporting.Incidents;

/// <summary>Finds the likely cause of an incident. A wrong cause is worse than none, so it gives up if two causes fit.</summary>
internal sealed class CauseFinder(RunSummary run, ClusterTimeline cluster)
{
    /// <summary>The maximum number of an incident's violations to examine. Two thirds of those with a cause must agree.</summary>
    private const int MaxExamined = 24;

    /// <summary>A node that checks its own invariants exits within this time after they were broken.</summary>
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

        // A candidate raises its term, so it cannot win a term that it had already reached.
        var reached = run.Record.Statuses.FirstOrDefault(span => span.Node == other.Node && span.Term >= one.Term);
        if (LastCrash(other.Node, other.FirstNs) is { } own && reached?.FirstNs < own.InForceNs)
        {
            var before = $"{other.Node} had reached term {reached.Term} before its {Name(own)}";
            return new(Mistake.ForgottenTerm, own.InForceNs, $"{both}, although {before}.");
        }

        var restarts = cluster.Crashes.FindAll(crash => crash.InForceNs >= termNs - PollDelayNs && crash.HealNs <= other.FirstNs);
        if (restarts.Find(crash => crash.Nodes.Any(node => node != one.Node)) is { } restart)
            return new(Mistake.ForgottenVote, other.FirstNs, $"{both}. {Nodes(restart)} restarted before {other.Node} won.");

        // A restart before its own election cannot have erased the first leader's vote.
        return restarts.Find(crash => crash.InForceNs >= one.FirstNs) is { } ofLeader
            ? new(Mistake.ForgottenOwnVote, ofLeader.InForceNs, $"{both}. Only {one.Node} restarted before {other.Node} won.")
            : new(Mistake.SecondVote, other.FirstNs, $"{both}, and no node restarted in between.");
    }

    /// <summary>Explains a term that went backwards. If a power cut also lost acknowledged writes, the node fsyncs nothing.</summary>
    private Guess? FallenTerm(StatusConflict conflict, List<Failure> incident)
    {
        var (led, fallen) = (conflict.Earlier, conflict.Later);
        if (LastCrash(led.Node, fallen.FirstNs) is not { } crash)
            return null;
        var term = $"{led.Node} led term {led.Term}, and reported term {fallen.Term} after the {Name(crash)} at {Moment(crash.InForceNs)}";
        return crash.Kind == FaultKind.Power && _missed.LostAll(crash) && incident.Exists(each => each.Known is not null)
            ? new(Mistake.MissingFlush, crash.InForceNs, $"{term}. The writes before it were lost too.")
            : new(Mistake.ForgottenTerm, crash.InForceNs, $"{term}.");
    }

    private Guess? OfViolation(Failure failure)
    {
        var (violation, answer) = (failure.Violation!, failure.Wrong!.Completion!);
        if (failure.Owner!.AnswerStatus is >= 500 and <= 599)
        {
            var error = failure.Owner.Facts.FirstOrDefault(fact => fact.Key == Diagnosis.RawAnswerFact).Value;
            return new(Mistake.ErrorAsAbsent, answer.TimeNs, $"The read that missed the write got the response: {error}");
        }

        var leader = cluster.PeriodOf(answer.Node, failure.Wrong.Invoke.TimeNs, answer.TimeNs);
        if (leader is not null && (AfterDiskError(failure, leader) ?? OwnTail(answer, leader)) is { } guess)
            return guess;
        return violation.Class switch
        {
            ViolationClass.GarbageRead => OfOtherKey(answer),
            ViolationClass.AbortedRead when violation.Named.FirstOrDefault(IsRefused)?.Completion is { } failed =>
                new(Mistake.FailedWriteApplied, failed.TimeNs, $"Its value was read, although {failed.Node} had responded: {failed.Error}"),
            ViolationClass.AbortedRead => MissedAndApplied(failure, answer),
            ViolationClass.DuplicateApply or ViolationClass.DuplicateElement => _missed.IsExplainedByLoss(failure)
                ? null
                : AppliedTwice(failure.SinceNs, answer, "A value reappeared after a later write had replaced it, or appeared twice."),
            ViolationClass.StaleRead or ViolationClass.LostWrite or ViolationClass.LostElement or ViolationClass.Inversion
                when failure.Known is { } known => _missed.Explain(known, failure.Wrong),
            _ => null,
        };

        static bool IsRefused(CoreOperation write) => write.Completion is { Type: EventType.Fail, Error: not HistoryEvent.CasMiss };
    }

    /// <summary>
    /// Checks whether the leader lacks what was written while its disk failed. After a power cut, a missing fsync looks the same.
    /// </summary>
    private Guess? AfterDiskError(Failure failure, LeaderPeriod leader)
    {
        var disk = run.Faults.LastOrDefault(fault => fault is { Kind: FaultKind.Disk, IsConfirmed: true }
            && fault.StartNs <= failure.SinceNs && failure.SinceNs <= fault.EndNs + SecondNs && fault.EndNs < leader.StartNs
            && fault.Nodes.Contains(leader.Node));
        var hasFailed = run.Record.Receipts.Any(receipt => receipt.StartNs == disk?.StartNs && receipt.F is "fill-disk" or "fail-disk");
        return hasFailed && LastCrash(leader.Node, failure.SeenNs) is var crash
            && !(crash?.Kind == FaultKind.Power && crash.StartNs > disk!.StartNs)
            ? new(Mistake.IgnoredDiskError, disk!.StartNs, $"{leader.Node} lacks what was written while its disk failed, or just after.")
            : null;
    }

    /// <summary>
    /// Checks whether a leader returned a value that it got in a minority, and that its successor's entries should have replaced.
    /// </summary>
    private Guess? OwnTail(HistoryEvent answer, LeaderPeriod leader)
    {
        if (WriterOf(answer.Observed ?? answer.Value) is not { Outcome: not (Outcome.Ok or Outcome.Fail), Invoke.TimeNs: var sentNs } writer
            || writer.Invoke.Key != answer.Key)
        {
            return null;
        }

        var cutNs = sentNs + PollDelayNs; // The last writes before a partition are uncommitted too.
        var old = cluster.Leaders.FindLast(period => period != leader && period.StartNs <= sentNs && period.EndNs >= sentNs
            && cluster.LackedMajority(period.Node, cutNs, cutNs)
            && (period.Node == leader.Node || !cluster.WereApart(period.Node, leader.Node, cutNs, cutNs)));
        return old is not null && cluster.SuccessorOf(old, leader.StartNs - 1) is { } next
            && cluster.HasFollowed(leader.Node, next.StartNs, leader.StartNs)
            ? new(Mistake.KeptConflict, cutNs, $"The value that {leader.Node} found was sent at {Moment(sentNs)}, when {old.Node} led"
                + $"{old.InTerm} without a majority. {leader.Node} had followed another leader since.")
            : null;
    }

    /// <summary>
    /// Explains a rejected compare-and-set that took effect. Its entry was applied again after later ones, or to diverged states.
    /// </summary>
    private Guess? MissedAndApplied(Failure failure, HistoryEvent answer)
    {
        if (failure.Violation!.Named.FirstOrDefault(other => other.Completion?.Error == HistoryEvent.CasMiss)
            is not { Invocation: { Value: Value.Items { Content: [var expected, _] } } asked, Completion: { } miss })
        {
            return null;
        }

        var writer = run.Spans.FirstOrDefault(span => span.Invoke.Key == asked.Key && MissedWrites.ValueOf(span.Invoke) == expected);
        if (writer?.Invoke.Index > asked.Index)
            return AppliedTwice(miss.TimeNs, answer, "A rejected compare-and-set took effect after its expected value was written.");
        return miss.Node == answer.Node
            ? null
            : new(Mistake.DivergedReplica, miss.TimeNs, $"A compare-and-set was rejected on {miss.Node}, but succeeded on {answer.Node}.");
    }

    /// <summary>Blames the last restart of the responding node or of its leader, because a node replays its log when it starts.</summary>
    private Guess AppliedTwice(long sinceNs, HistoryEvent answer, string evidence)
    {
        var leader = cluster.LeaderAt(answer.TimeNs)?.Node;
        var restart = run.Faults.LastOrDefault(fault =>
            fault is { IsConfirmed: true, Kind: FaultKind.Kill or FaultKind.Power or FaultKind.Restart or FaultKind.Point }
            && fault.EndNs >= sinceNs && fault.InForceNs <= answer.TimeNs
            && fault.Nodes.Any(node => node == answer.Node || node == leader));
        return new(Mistake.AppliedTwice, restart?.InForceNs ?? answer.TimeNs, evidence);
    }

    private Guess? OfOtherKey(HistoryEvent answer) => WriterOf(answer.Observed ?? answer.Value) is { } owner
        ? new(Mistake.MismatchedAnswer, answer.TimeNs, $"The value that key {answer.Key} returned belongs to key {owner.Invoke.Key}.")
        : null;

    private OperationSpan? WriterOf(Value value) => run.Spans.FirstOrDefault(span => MissedWrites.ValueOf(span.Invoke) == value);

    /// <summary>Returns the last crash from which a node had been restarted by the given time.</summary>
    private FaultPeriod? LastCrash(string node, long atNs) =>
        cluster.Crashes.FindLast(crash => crash.HealNs <= atNs && crash.Nodes.Contains(node));

    /// <summary>Explains an exit during a restart. The heal of a crash lasts until its nodes are ready.</summary>
    private Guess? FailedStart(Failure exit)
    {
        var crash = cluster.Crashes.FindLast(crash => crash.StartNs <= exit.SeenNs && crash.Nodes.Contains(exit.Node));
        return crash is not null && exit.Part.NodeFailure is { IsAtStart: true }
            ? new(Mistake.UnreadableData, crash.InForceNs, $"{exit.Node} ran until the {Name(crash)}, and exited when it restarted.")
            : null;
    }

    /// <summary>
    /// Checks whether a node stayed in an earlier term than one in which it had seen a leader. Together with a crash, that is enough
    /// evidence.
    /// </summary>
    private Guess? LowTerm(Failure exit)
    {
        var statuses = run.Record.Statuses;
        var lasting = statuses.Where(span => Math.Abs(span.FirstNs - exit.SeenNs) < AssertionNs && span.LastNs > span.FirstNs + SecondNs);
        foreach (var low in lasting)
        {
            var crash = LastCrash(low.Node, low.FirstNs);
            var led = cluster.Leaders.FindLast(period => period.StartNs < crash?.StartNs
                && statuses.Any(span => span.Node == low.Node && span.Term == period.Term));
            if (low.Term > 0 && low.Term < led?.Term)
                return new(
                    Mistake.ForgottenTerm, crash!.InForceNs, $"{low.Node} was in term {led.Term}, and in term {low.Term} after a restart.");
        }

        return null;
    }

    private Guess? BeforeCrash(Failure exit) => cluster.Leaders
        .Where(period => period.StartNs <= exit.SeenNs + PollDelayNs && period.StartNs >= exit.SeenNs - AssertionNs)
        .Select(_missed.OfElection)
        .FirstOrDefault(guess => guess is not null);

    /// <summary>
    /// Explains an outage from its third quarter, when the faults that caused it have taken effect and the heal has not begun.
    /// </summary>
    private Guess? Outage(Failure outage)
    {
        var (startNs, endNs) = ((outage.SinceNs + outage.SeenNs) / 2, (outage.SinceNs + 3 * outage.SeenNs) / 4);
        var periods = cluster.Leaders.FindAll(period => period.StartNs <= endNs && period.EndNs >= startNs
            && cluster.ReachedMajority(period.Node, startNs, endNs));

        // A leader also refuses writes during a leadership transfer, which has nothing to do with replication.
        var wasAsked = run.Faults.Any(fault => fault.Kind == FaultKind.Transfer && periods.Exists(led => led.StartNs <= fault.EndNs));
        if (periods is [var only] && only.StartNs <= startNs && only.EndNs >= endNs && !wasAsked)
            return new(Mistake.StuckReplication, startNs, $"{only.Node} led{only.InTerm} throughout, but committed nothing.");

        // If the term does not rise, there may be no candidate at all, for example because a node has lost its data.
        var (before, after) = (TermAt(startNs), TermAt(endNs));
        return periods.Count == 0 && after > before
            ? new(Mistake.NoElection, startNs, $"No node of the majority was seen to lead, while the term rose from {before} to {after}.")
            : null;

        long TermAt(long atNs) => run.Record.Statuses.Where(span => span.FirstNs <= atNs).Select(span => span.Term).DefaultIfEmpty().Max();
    }

    private Guess? LeftBehind(Failure failure)
    {
        var healNs = run.Faults.Select(fault => fault.EndNs).DefaultIfEmpty().Max();
        var isServing = run.Spans.Any(span => span.Invoke.TimeNs > healNs && Failure.IsAcknowledgedWrite(span));
        return isServing && LivenessVerdict.Lags(failure.Part) is { } lags
            ? new(Mistake.StuckReplication, healNs, $"The other nodes accepted writes after the last heal, but {lags}.")
            : null;
    }

    internal static string Name(FaultPeriod crash) => crash.Kind == FaultKind.Power ? "power cut" : "kill";

    internal static string Nodes(FaultPeriod fault) => FaultWords.Listed(FaultWords.NodesOf(fault));
}
