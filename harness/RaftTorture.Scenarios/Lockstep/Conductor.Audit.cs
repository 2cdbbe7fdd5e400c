using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Lockstep;

/// <summary>What comes before and after every scenario: learning the system's times, and the audit.</summary>
internal sealed partial class Conductor
{
    private const string UnreadKey = "unread";

    private Member? _firstLeader;
    private bool _hasLearned;

    /// <summary>Whether only the leader takes writes; null before that was tried. Only for a system that reports no roles.</summary>
    private bool? _followersRefuse;

    /// <summary>How long a healthy cluster may take to serve, in the time of the nodes and also in real time.</summary>
    public required long LivenessNs { get; init; }

    /// <summary>The time between two messages of an idle leader.</summary>
    public long HeartbeatNs { get; private set; }

    /// <summary>The node that leads the latest term; null if there is none.</summary>
    private Member? Leader => LeaderAmong(All);

    /// <summary>Measures the heartbeat, the time of an election by cutting off the leader, and the time to act on a message.</summary>
    /// <exception cref="NoServiceException">The cluster does not serve, or elects no second leader.</exception>
    public void LearnTimes()
    {
        var leader = _firstLeader = Calm();
        HeartbeatNs = WatchHeartbeats().IntervalNs;
        var (term, rest) = (leader.Term, Others(leader));
        var deadline = new Deadline(this);
        var write = new ProbeWrite(this);
        while (!(Abilities.ReportsLeader ? Flow(rest, () => rest.Any(node => node.Leads)) : write.IsOkAt(rest)))
            deadline.Tick(rest, () => $"{Names(rest)} elected no leader after {leader} was cut off");
        HasTerms = rest.Any(node => node.Leads && node.Term > term);
        ElectionNs = Math.Max(deadline.TickedNs, 2 * HeartbeatNs);

        // Without roles the measured election includes the clients' own delays, and says less about the timeout.
        var maxTickNs = (Abilities.ReportsLeader ? 4 : 1) * HeartbeatNs;
        TickNs = Math.Min(Math.Clamp(ElectionNs / 12, HeartbeatNs, maxTickNs), ElectionNs / 5);
        _hasLearned = true;
        LearnReactionTime();
    }

    /// <summary>Brings the cluster to rest under one leader, with equal logs.</summary>
    /// <returns>All nodes, the leader first.</returns>
    /// <param name="isReversed">
    /// Whether a follower that has led before comes last. It may have connections that the others lack, which can spoil a scenario.
    /// </param>
    public Member[] BeginScenario(bool isReversed)
    {
        var leader = Calm();
        foreach (var follower in Others(leader))
            Exchange(leader, [follower]);
        foreach (var node in All)
            (node.TickedNs, node.CausalNs, node.ReconnectTicks) = (0, 0, 0);
        foreach (var burst in Held)
            burst.SentAtNs = 0;
        _cluster.Record(new LockstepMove(MoveKind.Scenario));
        Say($"{leader} leads{(HasTerms ? $" term {leader.Term}" : "")}, and {Names(Others(leader))} follow it.");
        return [leader, .. Others(leader).OrderBy(node => (node == _firstLeader) == isReversed)];
    }

    /// <summary>
    /// Commits a write with one follower that has other entries than the leader. Together they are a majority, and must serve.
    /// </summary>
    /// <exception cref="NoServiceException">They do not.</exception>
    public void CommitWithRepair(Member leader, Member follower)
    {
        if (!TryCommit(leader, [follower]).IsOk)
            AwaitService(leader, follower);
    }

    /// <summary>Time passes for the nodes of a majority, which talk only to each other, until a write has succeeded.</summary>
    /// <exception cref="NoServiceException">None does.</exception>
    public void AwaitService(params Member[] majority)
    {
        var (deadline, write) = (new Deadline(this), new ProbeWrite(this));
        while (!write.IsOkAt(majority))
            deadline.Tick(majority, () => $"no write succeeded at {Names(majority)}, which are a majority");
    }

    /// <summary>
    /// Delivers everything. Then each node leads in turn and is asked for the keys, the first one twice. No node restarts, because that
    /// would repair its state machine from its log.
    /// </summary>
    /// <returns>Null, or what could not be done.</returns>
    /// <exception cref="NoServiceException">The cluster does not serve.</exception>
    public string? Audit()
    {
        _cluster.Record(new LockstepMove(MoveKind.Audit));
        Say("All traffic is delivered again. Each node is made the leader in turn, and is asked for the keys.");
        Unpark();
        var first = Calm();
        foreach (var request in _open.ToList())
            Abandon(request);
        if (Keys.Count == 0)
            Keys.Add(UnreadKey);
        string? gap = null;
        foreach (var node in Others(first).Prepend(first).Append(first))
        {
            var leader = Leader ?? Calm();
            for (var attempt = 0; attempt < 3 && leader != node; attempt++)
            {
                Exchange(leader, [node]); // Reads may have made the log longer.
                TryElect(node, [.. Others(node, leader).Append(leader).Take(All.Length / 2)]);
                leader = Calm();
            }

            if (leader != node)
            {
                // One node need not be able to win, but those without the leader must elect somebody.
                Say($"{node} is not elected. {leader} is cut off, and time passes for {Names(Others(leader))}.");
                AwaitService(Others(leader));
                leader = Calm();
            }

            var problem = leader == node ? WhyNotRead(node) : $"{node} did not become the leader";
            gap ??= problem;
        }

        return gap;
    }

    /// <summary>Finds the least <see cref="ReactionNs"/> with which a write is committed while ticks go only to the leader.</summary>
    private void LearnReactionTime()
    {
        foreach (var ns in (long[])[0, TickNs / 4, TickNs])
        {
            var leader = Calm();
            ReactionNs = ns;
            var write = Send(leader, UnreadKey);
            if (Drive(leader, Others(leader), () => !write.IsOpen, elections: 0.3) && write.IsOk)
                return;
            Abandon(write);
        }

        ReactionNs = 0;
    }

    /// <summary>The leader has just committed a write with all others, so no lease is in doubt.</summary>
    private string? WhyNotRead(Member leader)
    {
        foreach (var key in Keys)
        {
            Request? read = null;
            for (var attempt = 0; attempt < 4 && read is not { IsOk: true }; attempt++)
            {
                if (attempt > 0 && Calm() != leader)
                    return $"{leader} did not stay the leader";
                var sent = read = Read(leader, key);
                Drive(leader, Others(leader), () => !sent.IsOpen);
                Abandon(sent);
            }

            if (read is not { IsOk: true })
                return $"{leader} did not answer a read of {key}{ErrorOf(read)}";
        }

        return null;
    }

    private static Member? LeaderAmong(Member[] nodes) =>
        nodes.FirstOrDefault(node => node.Leads && nodes.All(other => other.Term <= node.Term));

    private static string ErrorOf(Request? request) => request?.Completion switch
    {
        Completion.Fail fail => $" ({fail.Error})",
        Completion.Unknown unknown => $" ({unknown.Error})",
        _ => "",
    };

    /// <summary>Everything is delivered and time passes for all, until a write has succeeded and the followers have heard of it.</summary>
    /// <returns>The leader.</returns>
    private Member Calm()
    {
        var deadline = new Deadline(this);
        while (true)
        {
            var write = new ProbeWrite(this);
            while (!write.IsOkAt(All))
                deadline.Tick(All, () => $"no write succeeded{ErrorOf(write.LastFailed)}{(Leader is null ? ", and no node leads" : "")}");
            if (!Abilities.ReportsLeader)
                Presume(FindLeader(Named(write.Node)));
            for (var tick = 0; tick < Ticks(2 * LongestTimeout) && (tick == 0 || !HaveCaughtUp()); tick++)
            {
                deadline.Tick(All, () => "no leader stayed in office");
                Flow(All);
            }

            if (Leader is { } leader)
                return leader;
        }

        bool HaveCaughtUp() =>
            Leader is { } leader && All.All(node => node.Term == leader.Term && !(node.Applied < leader.Applied));
    }

    /// <summary>The node that took a write leads if all others refuse one. If they forward it, heartbeats show the leader.</summary>
    private Member FindLeader(Member taker)
    {
        if (_followersRefuse ??= Others(taker).All(RefusesWrite))
            return taker;
        Presume(null); // A former leader would count as sending heartbeats whenever it receives one.
        return WatchHeartbeats().Sender;

        bool RefusesWrite(Member node)
        {
            var write = Send(node, UnreadKey);
            Flow(All);
            var isRefused = write.Completion is Completion.Fail;
            Abandon(write);
            return isRefused;
        }
    }

    private bool Flow(Member[] nodes, Func<bool>? until = null)
    {
        for (var round = 0; round < MaxRoundTrips; round++)
        {
            if (Release(Waiting(nodes, nodes), until))
                return true;
        }

        return false;
    }

    /// <summary>Finds the node that most often sends to all others by itself, which is the leader.</summary>
    private (Member Sender, long IntervalNs) WatchHeartbeats()
    {
        const int beats = 4;
        var (counts, tickedNs) = (All.ToDictionary(node => node, _ => 0), 0L);
        var round = All.ToDictionary(node => node, _ => new List<Burst>()); // A leader may have a timer for each follower.
        while (counts.Values.Max() < beats && tickedNs < LivenessNs)
        {
            var ns = _hasLearned ? TickNs : LearningTickNs(tickedNs);
            tickedNs += ns;
            foreach (var node in All)
            {
                round[node].AddRange(Tick(node, ns));
                var isTalking = node.Leads && Waiting(All, [node]).Concat(Waiting([node], All)).Any(burst => burst.Bytes > 0);
                if (!isTalking && !SendsToAll(node, [.. round[node]]))
                    continue;
                counts[node]++;
                round[node].Clear();
            }

            Flow(All);
        }

        return (All.MaxBy(node => counts[node])!, tickedNs / beats);
    }

    /// <summary>Ticks grow while nothing is known, for a system whose timeouts are many seconds.</summary>
    private long LearningTickNs(long waitedNs) => Math.Clamp(waitedNs / 50, TickNs, 10 * TickNs);

    /// <summary>Keeps one write open at the leader, or at one node after the other if leaders are not known.</summary>
    private sealed class ProbeWrite(Conductor conductor)
    {
        private Request? _write;
        private int _ticksLeft, _attempts;

        public Request? LastFailed { get; private set; }

        /// <summary>The node of the last write.</summary>
        public string Node => _write!.Node;

        /// <summary>Lets the traffic of these nodes flow. Called once for each tick.</summary>
        public bool IsOkAt(Member[] nodes)
        {
            conductor.Flow(nodes);
            if (_write is { IsOk: true })
                return true;
            var hasRoles = conductor.Abilities.ReportsLeader;
            var target = hasRoles ? LeaderAmong(nodes) : nodes[_attempts % nodes.Length];
            if (target is null || (_write is { IsOpen: true } && --_ticksLeft > 0 && (!hasRoles || _write.Node == target.Name)))
                return false;
            if (_write is not null)
                conductor.Abandon(LastFailed = _write);
            (_write, _ticksLeft) = (conductor.Send(target, UnreadKey), conductor.Ticks(LongestTimeout));
            _attempts++;
            conductor.Flow(nodes);
            return _write.IsOk;
        }
    }

    /// <summary>Ends a wait for service. Real time counts too, because a timer that the harness does not own may be needed.</summary>
    private sealed class Deadline(Conductor conductor)
    {
        private readonly long _startNs = conductor._cluster.ElapsedNs;

        public long TickedNs { get; private set; }

        public void Tick(Member[] nodes, Func<string> whatFailed)
        {
            var limitNs = Math.Max(conductor.LivenessNs, (conductor._hasLearned ? 15 : 60) * conductor.ElectionNs);
            if (TickedNs > limitNs && conductor._cluster.ElapsedNs - _startNs > conductor.LivenessNs)
                throw new NoServiceException($"{whatFailed()}, in {TickedNs / 1e9:0} s on the nodes' clocks, with nothing held");

            // A system may have a timer that is shorter than a tick, such as a candidate's retry. Before it is blamed, it gets small
            // ticks for a while, and an answer after each.
            var isCareful = conductor._hasLearned && TickedNs / conductor.ElectionNs is >= 4 and < 8;
            var ns = isCareful ? conductor.TickNs / 5 : conductor._hasLearned ? conductor.TickNs : conductor.LearningTickNs(TickedNs);
            TickedNs += ns;
            foreach (var node in nodes)
            {
                conductor.Tick(node, ns);
                if (isCareful)
                    conductor.Flow(nodes);
            }
        }
    }
}
