using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Networks;

namespace RaftTorture.Simulation.Runs;

/// <summary>
/// Sequences of faults in which each takes effect before the next one starts. Independent random faults would hardly ever produce them.
/// </summary>
/// <param name="nodes">The number of founding members.</param>
/// <param name="spares">The number of servers that can be added.</param>
/// <param name="forMs">The length of the fault phase, milliseconds.</param>
internal sealed class SwarmFaultSequences(Prng prng, int nodes, int spares, bool hasLeases, int forMs)
{
    /// <summary>Up to two suitable sequences at random times, and sometimes a blackout at the end.</summary>
    public IEnumerable<TimedFault> Draw()
    {
        var suitable = Suitable();
        for (var left = Between(0, 2); left > 0; left--)
        {
            foreach (var fault in prng.Pick(suitable)(Between(500, Math.Max(500, forMs - 2_500))))
                yield return fault;
        }

        foreach (var fault in prng.OneIn(4) ? OldLeaderAndBlackout() : [])
            yield return fault;
    }

    private Func<int, IEnumerable<TimedFault>>[] Suitable() => hasLeases
        ? [LateReplies, UnnoticedTransfer, UnreachableFollower]
        :
        [
            LateStepDown,
            InterruptedSnapshot,
            .. spares > 0 ? [RevertedMembershipChange] : Array.Empty<Func<int, IEnumerable<TimedFault>>>(),
            .. spares == 0 && nodes == 3 ? [WipedVoter] : Array.Empty<Func<int, IEnumerable<TimedFault>>>(),
            .. nodes == 5 ? [SplitElectionWithDuplicates] : Array.Empty<Func<int, IEnumerable<TimedFault>>>(),
        ];

    /// <summary>
    /// The old leader and its successor end up with different entries at the end of their logs, and there is no leader when the faults end.
    /// </summary>
    private IEnumerable<TimedFault> OldLeaderAndBlackout()
    {
        yield return new TimedFault(forMs - Between(400, 1_000), new Fault.Isolate(FaultTarget.Leader, ForMs: 1_100));
        yield return new TimedFault(forMs - 10, new Fault.Blackout(ForMs: 20));
    }

    /// <summary>The leader receives the replies of a quorum late, when the quorum has not heard from it for some time, and is then cut off.</summary>
    private IEnumerable<TimedFault> LateReplies(int atMs)
    {
        var lateMs = Between(60, 145);
        yield return new TimedFault(atMs, new Fault.Mute(FaultTarget.Leader, ForMs: 800));
        yield return new TimedFault(atMs, new Fault.Lag(FaultTarget.Leader, lateMs));
        yield return new TimedFault(atMs + lateMs + 5, new Fault.Deaf(FaultTarget.Leader, ForMs: 700));
    }

    public IEnumerable<TimedFault> UnnoticedTransfer(int atMs)
    {
        yield return new TimedFault(atMs, new Fault.Transfer(Target: null));
        yield return new TimedFault(atMs, new Fault.Deaf(FaultTarget.Leader, ForMs: 600));
    }

    private IEnumerable<TimedFault> UnreachableFollower(int atMs)
    {
        for (var i = 0; i < 4; i++)
            yield return new TimedFault(atMs + (i * 500), new Fault.CutOneWay(FaultTarget.Leader, new FaultTarget(DrawNode()), Between(300, 450)));
    }

    /// <summary>An isolated leader learns what its successor has committed before it learns that it has been deposed.</summary>
    private IEnumerable<TimedFault> LateStepDown(int atMs)
    {
        var lengthMs = Between(300, 1_500);
        yield return new TimedFault(atMs, new Fault.Isolate(FaultTarget.Leader, lengthMs));
        yield return new TimedFault(atMs, new Fault.Mute(FaultTarget.Leader, lengthMs + 100));
    }

    /// <summary>A follower falls behind the start of the log, and the leader dies while it sends the snapshot.</summary>
    public IEnumerable<TimedFault> InterruptedSnapshot(int atMs)
    {
        yield return new TimedFault(atMs, new Fault.Isolate(new FaultTarget(DrawNode()), ForMs: 800));
        for (var i = 1; i <= 3; i++)
            yield return new TimedFault(atMs + 800 + (i * Between(5, 200)), new Fault.Kill(FaultTarget.Leader, ForMs: 300));
    }

    /// <summary>
    /// A membership change exists only in the log of an isolated leader. Then every node writes a snapshot, which includes its configuration, and
    /// restarts from it.
    /// </summary>
    private IEnumerable<TimedFault> RevertedMembershipChange(int atMs)
    {
        yield return new TimedFault(atMs, new Fault.ChangeMembers([new MembershipChange.AddLearner(new NodeId(Between(nodes + 1, nodes + spares)), "")]));
        yield return new TimedFault(atMs + 300, new Fault.Isolate(FaultTarget.Leader, ForMs: 700));
        yield return new TimedFault(atMs + 305, new Fault.ChangeMembers([new MembershipChange.Demote(DrawNode())]));
        foreach (var node in Enumerable.Range(1, nodes).Select(number => new FaultTarget(new NodeId(number))))
        {
            yield return new TimedFault(atMs + 1_300, new Fault.Snapshot(node));
            yield return new TimedFault(atMs + 1_500 + Between(0, 700), new Fault.Kill(node, ForMs: 50));
        }
    }

    /// <summary>One node lags behind. A second one loses its disk while the third, the only one with all entries, is down.</summary>
    public IEnumerable<TimedFault> WipedVoter(int atMs)
    {
        var first = Between(1, nodes);
        yield return new TimedFault(atMs, new Fault.Isolate(new FaultTarget(new NodeId(first)), ForMs: 1_000));
        yield return new TimedFault(atMs + 900, new Fault.Wipe(new FaultTarget(new NodeId((first % nodes) + 1)), ForMs: 50));
        yield return new TimedFault(atMs + 900, new Fault.Kill(new FaultTarget(new NodeId(((first + 1) % nodes) + 1)), ForMs: 1_000));
    }

    /// <summary>Both sides of a partition hold elections at the same time, on a network that duplicates messages.</summary>
    private IEnumerable<TimedFault> SplitElectionWithDuplicates(int atMs)
    {
        var first = Between(1, nodes);
        yield return new TimedFault(atMs, new Fault.Storm(NetworkConditions.Calm with { DuplicatePermille = 500 }, ForMs: 1_000));
        yield return new TimedFault(atMs, new Fault.Partition([new NodeId(first), new NodeId((first % nodes) + 1)], ForMs: 1_000));
        yield return new TimedFault(atMs, new Fault.Kill(FaultTarget.Leader, ForMs: 1_000));
    }

    private NodeId DrawNode() => new(Between(1, nodes));

    private int Between(int low, int high) => (int)prng.Between(low, high);
}
