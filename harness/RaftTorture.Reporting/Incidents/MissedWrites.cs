using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;
using static RaftTorture.Reporting.Incidents.ClusterTimeline;
using static RaftTorture.Reporting.Summaries.Duration;

namespace RaftTorture.Reporting.Incidents;

/// <summary>
/// Finds out why a read missed a write, by three questions. Was it correct to acknowledge the write? Was the read only stale, or is the
/// write lost? If it is lost, are later writes lost too, as when a log is truncated, or is there a hole, as when one replica has diverged?
/// </summary>
internal sealed class MissedWrites(RunSummary run, ClusterTimeline cluster)
{
    /// <summary>Contact for less than this time is within the measuring error of fault times.</summary>
    private const long NoContactNs = 50_000_000;

    private readonly bool _allowsStaleReads = StaleReadPromise.HasSettledReads(run.Record.History);
    private readonly Dictionary<LeaderPeriod, long> _firstCommitNs = [];
    private readonly List<OperationSpan> _writes = [.. run.Spans.Where(Failure.IsAcknowledgedWrite)];
    private readonly ILookup<string?, OperationSpan> _reads =
        run.Spans.Where(span => span is { Outcome: Outcome.Ok, Invoke.F: Functions.Read }).ToLookup(span => span.Invoke.Key);

    /// <summary>The value that an operation writes; null if it writes none.</summary>
    public static Value? ValueOf(HistoryEvent invocation) => invocation switch
    {
        { F: Functions.Cas, Value: Value.Items { Content: [_, var next] } } => next,
        { F: Functions.Write or Functions.Put or Functions.Append or Functions.Add } => invocation.Value,
        _ => null,
    };

    /// <param name="known">The write, or a read that saw it.</param>
    public Guess? Explain(OperationSpan known, OperationSpan read)
    {
        var write = known.Invoke.F != Functions.Read ? known
            : _writes.Find(each => each.Invoke.Key == known.Invoke.Key && Shows(known, each));
        if (write is not null && WrongAcknowledgement(write, read) is { } guess)
            return guess;
        if (read.Invoke.F != Functions.Read || known.Invoke.F == Functions.Txn)
            return null;
        if (_allowsStaleReads)
            return write is null ? null : LastingLoss(write, read);
        var own = PeriodOf(read);
        if (own is not null && cluster.SuccessorOf(own, End(known) + PollDelayNs) is { } next && known.Completion!.Node != own.Node)
        {
            var evidence = $"{own.Node} still led{own.InTerm}, and missed what {next.Node} had committed{next.InTerm}.";
            return new(Mistake.DeposedRead, End(read), evidence);
        }

        if (own is null && cluster.MayStillLead(read.Completion!.Node ?? "", End(read)))
            return null;
        if ((own ?? cluster.LeaderAt(End(read))) is not { } leader)
            return null;
        if (own is null && FollowerRead(known, read, leader) is { } stale)
            return stale;
        if (own is null && cluster.Leaders.Exists(other => other != leader && Overlaps(other, read)))
            return null; // The follower may have forwarded the read to either leader.
        var isBack = ReadsIn(leader, read).Any(later => Shows(later, known));
        if (!isBack && write is not null && End(write) < leader.StartNs && Missed(leader, write))
            return OldLogElected(write, leader);
        if (isBack && Start(read) < FirstCommitNs(leader) && End(known) < leader.StartNs + PollDelayNs)
            return new(
                Mistake.EarlyRead, End(read), $"{leader.Node} had just been elected{leader.InTerm}. It had the write a moment later.");
        var isGone = ReadsIn(leader, read).Any(later => Start(later) >= FirstCommitNs(leader) && !Shows(later, known)
            && later.Completion!.Value == read.Completion!.Value);
        return isGone && !isBack && write is not null ? Loss(write, leader) : null;
    }

    /// <summary>Whether the node that won an election cannot have had a write that was acknowledged before.</summary>
    public Guess? OfElection(LeaderPeriod winner)
    {
        var missed = _writes.FindLast(write => End(write) < winner.StartNs && write.Completion!.Node is { } node
            && cluster.WereApart(node, winner.Node, Start(write), End(write)));
        return missed is not null && Missed(winner, missed) ? OldLogElected(missed, winner) : null;
    }

    /// <summary>Whether nothing that was acknowledged in the last second before a crash was read after it.</summary>
    public bool LostAll(FaultPeriod crash) => !_writes
        .Where(write => End(write) < crash.StartNs && End(write) > crash.StartNs - SecondNs)
        .Any(write => _reads[write.Invoke.Key].Any(read => Start(read) > crash.HealNs && Shows(read, write)));

    /// <summary>Whether lost writes could explain why an old value reappeared. That requires a change of leader.</summary>
    public bool IsExplainedByLoss(Failure failure) => cluster.LeaderAt(failure.SinceNs) != cluster.LeaderAt(failure.SeenNs + PollDelayNs);

    private static long Start(OperationSpan span) => span.Invoke.TimeNs;

    private static long End(OperationSpan span) => span.Completion!.TimeNs;

    private static bool Overlaps(LeaderPeriod period, OperationSpan span) =>
        period.EarliestNs <= End(span) && period.EndNs >= Start(span);

    /// <summary>Whether a read returned what an operation wrote or read, or a list that has it.</summary>
    private static bool Shows(OperationSpan read, OperationSpan known) =>
        (ValueOf(known.Invoke) ?? known.Completion!.Value) is var value
        && (read.Completion!.Value == value || (read.Completion.Value is Value.Items items && items.Content.Contains(value)));

    private LeaderPeriod? PeriodOf(OperationSpan span) => cluster.PeriodOf(span.Completion!.Node, Start(span), End(span));

    /// <summary>Returns a read, and the later reads of its key under the same leader.</summary>
    private IEnumerable<OperationSpan> ReadsIn(LeaderPeriod leader, OperationSpan read) =>
        _reads[read.Invoke.Key].Where(later => Start(later) >= Start(read) && IsUnder(leader, later));

    private bool IsUnder(LeaderPeriod leader, OperationSpan span) => (PeriodOf(span) ?? cluster.LeaderAt(End(span))) == leader;

    /// <summary>When a leader had certainly committed an entry of its term. After a second as the leader, that is assumed.</summary>
    private long FirstCommitNs(LeaderPeriod leader)
    {
        if (_firstCommitNs.TryGetValue(leader, out var atNs))
            return atNs;
        var first = _writes.Find(write => End(write) >= leader.StartNs && End(write) < leader.StartNs + SecondNs && IsUnder(leader, write));
        return _firstCommitNs[leader] = first is null ? leader.StartNs + SecondNs : End(first);
    }

    /// <summary>
    /// Checks whether the write should not have been acknowledged. Only a later leader can show that, because until then the read may be
    /// wrong.
    /// </summary>
    private Guess? WrongAcknowledgement(OperationSpan write, OperationSpan read)
    {
        if (cluster.PeriodOf(write.Completion!.Node, Start(write), Start(write)) is not { } leader
            || (PeriodOf(read) ?? cluster.LeaderAt(End(read))) == leader)
        {
            return null;
        }

        if (cluster.LackedMajority(leader.Node, Start(write), End(write)))
        {
            var reach = $"{cluster.Reach(leader.Node, Start(write), End(write))} of {run.Record.Plan.Nodes.Length} nodes";
            return new(Mistake.MinorityCommit, End(write), $"{leader.Node} acknowledged the write while its side had {reach}.");
        }

        return cluster.SuccessorOf(leader, End(write)) is { } next && PeriodOf(write) == leader && Start(write) < leader.EndNs
            ? new(Mistake.DeposedAnswer, End(write), $"{leader.Node} received the write as the leader{leader.InTerm}, and acknowledged it "
                + $"after {next.Node} had replaced it.")
            : null;
    }

    /// <summary>
    /// Checks for a follower read. A follower may forward reads, so the leader must have been unreachable, or must have had the write. A
    /// former leader on the follower's side may answer even after it has stepped down.
    /// </summary>
    private Guess? FollowerRead(OperationSpan known, OperationSpan read, LeaderPeriod leader)
    {
        if (read.Completion!.Node is not { } node || cluster.PeriodOf(node, Start(read) - PollDelayNs, End(read)) is not null)
            return null;
        var leading = cluster.Leaders.FindAll(period => Overlaps(period, read));
        var former = cluster.Leaders.FindLast(period => period.StartNs < leader.StartNs && period.Node != node
            && !AreApart(period.Node, node) && AreApart(period.Node, leader.Node));
        if (former is not null && AreApart(node, leader.Node))
        {
            return new(Mistake.CutOffRead, End(read), $"{node} could not reach the leader, {leader.Node}. The history does not show "
                + $"whether it answered itself or asked {former.Node}, which had led{former.InTerm}.");
        }

        if (leading.TrueForAll(period => AreApart(period.Node, node)))
            return new(Mistake.FollowerRead, End(read), $"{node} was a follower, and could reach no leader.");
        var hadWrite = IsUnder(leader, known)
            || (Start(read) >= FirstCommitNs(leader) && ReadsIn(leader, read).Any(later => Shows(later, known)));
        var isLasting = ReadsIn(leader, read).Any(later => PeriodOf(later) == leader && later.Completion!.Value == read.Completion.Value);
        return leading is [_] && former is null && hadWrite && !isLasting
            ? new(Mistake.FollowerRead, End(read), $"{node} was a follower. The leader, {leader.Node}, had the write.")
            : null;

        bool AreApart(string one, string other) => cluster.WereApart(one, other, Start(read), End(read));
    }

    /// <summary>Explains a write that a read missed although it had the time to become fresh.</summary>
    private Guess? LastingLoss(OperationSpan lost, OperationSpan read)
    {
        var node = read.Completion!.Node;
        var later = _reads[lost.Invoke.Key].Where(each => Start(each) > Start(read) && each.Completion!.Node != node);
        if (later.FirstOrDefault(each => Shows(each, lost)) is { } other)
            return new(Mistake.DivergedReplica, End(lost), $"{node} lacks a write that {other.Completion!.Node} has.");
        return cluster.LeaderAt(End(read)) is { } leader && leader.Node == node ? Loss(lost, leader) : null;
    }

    /// <summary>Explains a write that is missing from the state of a leader.</summary>
    private Guess? Loss(OperationSpan lost, LeaderPeriod leader)
    {
        var survivor = _writes.Find(write => Start(write) > End(lost) && Start(write) < leader.EndNs && ValueOf(write.Invoke) is not null
            && _reads[write.Invoke.Key].Any(read => End(read) >= leader.StartNs && Shows(read, write) && IsUnder(leader, read)));
        var untilNs = Math.Min(leader.StartNs, survivor is null ? long.MaxValue : End(survivor) + PollDelayNs);
        var elected = cluster.Leaders.FindAll(period => period.StartNs > End(lost) && period.StartNs <= untilNs && !IsUnder(period, lost));
        if (elected.Count == 0)
            return survivor is null ? null : Diverged(lost, leader, $"It has a write from {Of(Start(survivor) - End(lost))} later.");
        var (stale, crash) = (elected.Find(period => Missed(period, lost)), VoterCrash(lost, elected[^1].StartNs));
        if (stale is not null)
            return OldLogElected(lost, stale);
        if (_reads[lost.Invoke.Key].LastOrDefault(read => Start(read) > leader.StartNs && Shows(read, lost)) is { } later)
            return Diverged(lost, leader, $"{later.Completion!.Node} still had it at {Moment(End(later))}.");
        if (crash is not null)
            return crash.StartNs < elected[0].StartNs ? LostInCrash(lost, crash) : null;
        return WasDeposed(leader.Node, lost) && cluster.HasFollowed(leader.Node, End(lost), leader.StartNs)
            ? Diverged(lost, leader, "It had followed another leader since.")
            : null;
    }

    private bool Missed(LeaderPeriod winner, OperationSpan write) => winner.Node != write.Completion!.Node
        && cluster.ContactNs(winner.Node, End(write), End(write) + 1) == 0
        && cluster.ContactNs(winner.Node, Start(write), winner.StartNs) <= NoContactNs;

    /// <summary>
    /// Returns the first crash of a follower after a write. Without one, a majority has the write, whether or not it was fsynced.
    /// </summary>
    private FaultPeriod? VoterCrash(OperationSpan write, long untilNs) => cluster.Crashes.Find(crash =>
        crash.InForceNs >= Start(write) && crash.StartNs <= untilNs
        && crash.Nodes.Any(node => node != cluster.LeaderAt(End(write))?.Node || cluster.IsOnlyVoter(node)));

    /// <returns>Null if the voters may have lacked the write too: its leader was being cut off, or an earlier one reached them.</returns>
    private Guess? OldLogElected(OperationSpan write, LeaderPeriod winner)
    {
        var (ackNs, term) = (End(write), PeriodOf(write)?.Term);
        if (!cluster.HadMajority(write.Completion!.Node ?? "", ackNs)
            || cluster.Leaders.Exists(old => old.Term < term && old.EndNs > ackNs && cluster.MayHaveHadMajority(old.Node, ackNs)))
        {
            return null;
        }

        var won = $"{winner.Node} won{winner.InTerm}, but had heard from no leader since a write that was acknowledged at {Moment(ackNs)}.";
        if (VoterCrash(write, winner.StartNs) is not { } crash)
            return new(Mistake.OldLogElected, winner.StartNs, won);
        var between = $"The {CauseFinder.Name(crash)} of {CauseFinder.Nodes(crash)} came between that write and the election.";
        return new(Mistake.LostOrOldLog, winner.StartNs, $"{won} {between}");
    }

    private Guess LostInCrash(OperationSpan lost, FaultPeriod crash)
    {
        var what = $"The write was acknowledged {Of(Math.Max(0, crash.InForceNs - End(lost)))} before the {CauseFinder.Name(crash)} of "
            + $"{CauseFinder.Nodes(crash)}, and was missing afterwards.";
        var spared = cluster.Crashes.Exists(kill => kill.Kind == FaultKind.Kill && kill.EndNs < Start(lost))
            ? " Earlier kills, which keep the page cache, lost nothing."
            : "";
        return crash.Kind == FaultKind.Kill
            ? new(Mistake.LostInRestart, crash.InForceNs, what)
            : new(Mistake.MissingFlush, crash.InForceNs, what + spared);
    }

    /// <summary>Whether a node was the leader before the one that committed a write, and had not yet heard of that one.</summary>
    private bool WasDeposed(string node, OperationSpan write) =>
        cluster.Leaders.FindLast(period => period.Node == node && period.StartNs < End(write)) is { } old && !IsUnder(old, write)
        && cluster.ContactNs(node, cluster.SuccessorOf(old, long.MaxValue)?.StartNs ?? old.EndNs, Start(write)) < CatchUpNs;

    private Guess Diverged(OperationSpan lost, LeaderPeriod leader, string proof)
    {
        var (node, lacks) = (leader.Node, $"{leader.Node} lacks a write from {Moment(End(lost))}");
        if (WasDeposed(node, lost))
            return new(Mistake.KeptConflict, End(lost), $"{lacks}, when it had just been replaced as the leader. {proof}");
        var wasAway = cluster.ContactNs(node, Start(lost), End(lost) + CatchUpNs) <= NoContactNs && !IsUnder(leader, lost);
        return wasAway && cluster.Crashes.Exists(crash => crash.Nodes.Contains(node) && crash.HealNs > End(lost)
            && crash.StartNs < End(lost) + CatchUpNs)
            ? new(Mistake.DivergedSinceRestart, End(lost), $"{lacks}, when it was down. {proof}")
            : new(Mistake.DivergedReplica, End(lost), $"{lacks}. {proof}");
    }
}
