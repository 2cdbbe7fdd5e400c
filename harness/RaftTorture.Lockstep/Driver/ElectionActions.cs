using static RaftTorture.Lockstep.Member;
using static RaftTorture.Lockstep.SetupFailedException;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>
/// The actions that advance one node's clock, and so decide who leads. Their limits are multiples of the election timeout.
/// </summary>
internal static class ElectionActions
{
    /// <summary>Limits an exchange of messages, which might never end because each reply can cause another message.</summary>
    public const int MaxRoundTrips = 4;

    /// <summary>
    /// The time to reconnect. It is three timeouts, because TCP accepts the first write to a closed connection and fails the second, so
    /// only the third may arrive.
    /// </summary>
    public const double RedialElections = 3 * LongestTimeout;

    /// <summary>Delivers round trips between one node and some peers. No time passes.</summary>
    public static bool Exchange(this Conductor c, Member node, Member[] peers, Func<bool>? until = null, int rounds = MaxRoundTrips)
    {
        for (var round = 0; round < rounds; round++)
        {
            if (c.Network.Release(c.Network.Waiting([node], peers), until) || c.Network.Release(c.Network.Waiting(peers, [node]), until))
                return true;
        }

        return until?.Invoke() is true;
    }

    /// <summary>Advances one node's clock and delivers its traffic with these peers. Stops in the step that meets the condition.</summary>
    /// <remarks>
    /// At first the peers' clocks advance only far enough to reconnect. Later they advance further, because a voter may ignore candidates
    /// until its own election timer expires. If peers campaign, their requests are delayed or lost and their clocks slow down, so that none
    /// wins. The clocks of peers that must send keepalives run from the start: as fast as a leader's, or half as fast as a candidate's.
    /// </remarks>
    /// <param name="peersAfter">After how many election timeouts the peers' clocks advance too.</param>
    public static bool Drive(
        this Conductor c, Member node, Member[] peers, Func<bool> until, double elections = LongestTimeout,
        double peersAfter = LongestTimeout)
    {
        var (timedOut, rivals) = (new HashSet<Member>(), new List<Member>());
        for (var tick = 0; tick < c.Profile.Ticks(elections); tick++)
        {
            if (c.Exchange(node, Heard(), until))
                return true;
            c.Tick(node);
            var getTime = c.Profile.NeedsKeepalives ? node.LastStatus.Leads || tick % 2 == 0 : tick >= c.Profile.Ticks(peersAfter);
            var slowed = tick % 4 == 0 ? [] : timedOut;
            foreach (var peer in Heard().Where(peer => peer.ReconnectTicks > 0 || (getTime && !slowed.Contains(peer) && !IsLeader(peer))))
            {
                if (until())
                    return true;
                var (isReconnecting, term) = (peer.ReconnectTicks-- > 0, peer.LastStatus.Term);
                var sent = c.Tick(peer);

                // A candidate asks only the nodes to which it has a connection, so any message may be a RequestVote. Among
                // keepalives, only the term shows one.
                var mayCampaign = c.Profile.NeedsKeepalives ? peer.Term > term
                    : c.SendsToAll(peer, sent) || (IsTermKnown() && sent.Any(burst => burst.HasMessage));
                if (mayCampaign && !node.Leads)
                    SuppressRival(peer, peer.Term > term, isReconnecting);
            }
        }

        return c.Exchange(node, Heard(), until);

        Member[] Heard()
        {
            rivals.RemoveAll(rival => node.Term > rival.Term);
            return rivals.Count == 0 ? peers : [.. peers.Except(rivals)];
        }

        // If a rival's term is known, its traffic is held until the node has a later term. Otherwise its requests are dropped, which closes
        // its connections.
        void SuppressRival(Member peer, bool hasNewTerm, bool isReconnecting)
        {
            if (IsTermKnown() ? !hasNewTerm : isReconnecting)
                return;
            if (IsTermKnown() && peer.Term - node.Term <= 1)
            {
                // Its clock keeps its speed afterwards. A voter may ignore candidates for a whole timeout after each vote.
                rivals.Add(peer);
                return;
            }

            timedOut.Add(peer);
            if (peer.Term >= node.Term)
                c.Network.Lose([peer], [node]);
        }

        bool IsTermKnown() => c.HasTerms && !c.Profile.HasPreVotes;

        // A leader's clock stays frozen, because its heartbeats would keep the node from timing out.
        bool IsLeader(Member peer) => c.Abilities.ReportsLeader && peer.Leads;
    }

    /// <summary>Advances an isolated follower's clock until it requests votes or pre-votes. Its requests are held.</summary>
    /// <remarks>Keep-alives of its connections look like pre-votes, so only a new term ends the wait before the longest timeout.</remarks>
    /// <returns>Whether it has sent the requests. A node that only votes, such as an arbiter, never does.</returns>
    public static bool TimeOut(this Conductor c, Member node)
    {
        c.Awaited = $"{node} to time out";
        var (term, hasAsked) = (node.Term, false);
        for (var tick = 0; tick < c.Profile.Ticks(2 * LongestTimeout) && node.Term == term; tick++)
        {
            var asks = c.SendsToAll(node, c.Tick(node));
            hasAsked |= asks;
            if (asks && tick >= c.Profile.Ticks(LongestTimeout))
                return true;
        }

        return node.Term != term || (hasAsked && (c.Profile.HasPreVotes || !c.HasTerms));
    }

    /// <summary>
    /// Advances an isolated leader's clock. Many leaders then step down (thesis, section 6.2), but Raft does not require it.
    /// </summary>
    public static void StepDown(this Conductor c, Member leader)
    {
        // Without PreVote a later term deposes the leader anyway, and a long wait could make idle connections time out.
        if (c.Profile.StepDownNs is not { } ns || (ns > 2 * LongestTimeout * c.Profile.ElectionNs && !c.Profile.HasPreVotes))
            ns = c.Abilities.ReportsLeader ? 0 : c.Profile.ElectionNs;
        var limitNs = leader.TickedNs + (LongestTimeout * ns);
        while (leader.IsPresent && leader.TickedNs < limitNs && leader.Leads)
            c.Tick(leader);
    }

    /// <summary>Makes a node a candidate of a later term, with pre-votes of these peers if it needs them. Its requests are held.</summary>
    public static void Campaign(this Conductor c, Member node, params Member[] peers)
    {
        c.Watcher?.BeforeEvent(ScenarioEvent.Election);
        c.Awaited = $"{node} to become a candidate";
        var term = peers.Append(node).Max(each => each.Term);
        TimeOutVotersFirst(c, node, peers);
        var isOwnTerm = c.Drive(node, peers, () => node.Term > term, 2 * LongestTimeout) && peers.All(peer => peer.Term <= term);
        Require(isOwnTerm, $"{node} did not become a candidate");
    }

    /// <summary>Tries to elect a node with these voters. Its first messages as leader are still held afterwards.</summary>
    /// <param name="votersGetTime">False if the voters' clocks may advance only far enough to reconnect.</param>
    public static bool TryElect(
        this Conductor c, Member node, Member[] voters, double elections = 4 * LongestTimeout, bool votersGetTime = true)
    {
        c.Watcher?.BeforeEvent(ScenarioEvent.Election);
        c.Awaited = $"{node} to win an election";
        foreach (var voter in voters.Where(voter => votersGetTime && voter.Leads))
        {
            c.StepDown(voter);
            c.Network.Lose([voter], [node]);
        }

        TimeOutVotersFirst(c, node, voters);
        var awaitWin = c.StatusLag.WatchElection(node, voters);
        if (c.Abilities.ReportsLeader)
        {
            var startNs = node.TickedNs;
            var peersAfter = !votersGetTime ? elections : c.Profile.VotersNeedTime ? 0 : LongestTimeout;

            // Each timeout of a voter closes its connection, and may lose its next replies. The last attempt therefore freezes its clock.
            var isDecided = c.Drive(node, voters, IsDecided, elections, peersAfter);
            if (!isDecided && votersGetTime && c.Profile.HasPreVotes && !voters.Any(voter => voter.Leads))
                c.Drive(node, voters, IsDecided, RedialElections, peersAfter: RedialElections);
            if (HasWon() && votersGetTime && node.TickedNs - startNs > LongestTimeout * c.Profile.ElectionNs)
                c.Profiler.NoteVotersNeedTime();
            if (!node.IsClaimDoubtful)
                return HasWon();
        }

        // Only this node is driven, and it cannot reach the previous leader. So if a write succeeds, this node leads.
        // A node that forwards writes may first wait for the old leader.
        elections += c.Profile is { FollowersForward: true } ? 2.0 * c.Profile.ReconnectNs / c.Profile.ElectionNs : 0;
        if (!c.WriteUntilOk(node, voters, elections, votersGetTime ? LongestTimeout : elections))
            return false;
        if (c.Abilities.ReportsLeader)
            c.Status.ConfirmClaim(node);
        else
            c.AssumeLeader(node);
        return node.Leads;

        bool IsDecided()
        {
            awaitWin();
            return HasWon() || node.IsClaimDoubtful;
        }

        bool HasWon() => node.Leads && voters.All(voter => voter.Term <= node.Term);
    }

    /// <summary>Like <see cref="TryElect"/>, but restarts a voter that still leads and rejects candidates, to get its vote.</summary>
    public static bool TryElectWithRestart(this Conductor c, Member node, params Member[] voters)
    {
        if (c.TryElect(node, voters))
            return true;
        if (!c.Profile.LeaderMayRefuseVotes || c.Abilities.WhyNoRestart is not null
            || voters.FirstOrDefault(voter => voter.Leads) is not { } leader)
            return false;
        c.Processes.Restart(leader);
        return c.TryElect(node, voters);
    }

    public static void Elect(this Conductor c, Member node, params Member[] voters)
    {
        var followers = Array.FindAll(voters, voter => !voter.Leads);
        if (!c.TryElectWithRestart(node, voters))
        {
            throw new SetupFailedException(Array.Find(followers, voter => voter.Leads) is { } winner
                ? $"the nodes elected {winner} instead of the candidate {node}, but the scenario must choose the leader"
                : $"{node} did not win an election with {Names(voters)}");
        }

        c.AddToTimeline($"{node} is elected{c.ForTerm(node)} by {Names(voters)}.");
    }

    /// <summary>Runs an election until the voter is in the candidate's term. Its reply is still held afterwards.</summary>
    public static void ElectUntilVote(this Conductor c, Member node, Member voter)
    {
        c.Watcher?.BeforeEvent(ScenarioEvent.Election);
        c.Awaited = $"{voter} to vote for {node}";
        var term = Math.Max(node.Term, voter.Term);
        TimeOutVotersFirst(c, node, [voter]);
        var hasVoted = c.Drive(node, [voter], () => voter.Term > term, 4 * LongestTimeout, c.Profile.VotersNeedTime ? 0 : LongestTimeout);
        Require(hasVoted && node.Term == voter.Term, $"{voter} did not vote for {node}");
        c.AddToTimeline($"{node} starts an election for term {node.Term}, and {voter} receives its RequestVote.");
    }

    /// <summary>
    /// Delivers a vote to a candidate whose status shows a win only after its first commit. The candidate runs until it sends again,
    /// because it may wait for all replies. That message is held, so the voter gets no entry of the new term.
    /// </summary>
    public static void WinUnseen(this Conductor c, Member node, Member voter)
    {
        var term = node.Term;
        c.Network.Release(c.Network.Waiting([voter], [node]));
        c.Drive(node, [], () => c.Network.Waiting([node], [voter]).Any(burst => burst.HasMessage), elections: 1);
        Require(node.Term == term && voter.Term == term, $"{node} did not win term {term}");
    }

    /// <summary>Makes a node the leader of a healthy cluster, by a transfer or else by an election.</summary>
    /// <remarks>A system that picks the successor itself gets only elections. After a transfer, Vault refuses to lead for 10 s.</remarks>
    public static bool TryMakeLeader(this Conductor c, Member node, bool mayTransfer = true)
    {
        var leader = ClusterActions.LeaderAmong(c.All) ?? c.Stabilize();
        if (leader != node && mayTransfer && c.Abilities is { CanTransfer: true, ChecksSuccessor: true })
        {
            var transfer = c.Clients.Operate(leader, Commands.Transfer, node);
            c.Elapse(c.All, c.Profile.ElectionsFor(Commands.Transfer), () => CommandActions.HasTransferred(c, leader, node));
            leader = c.Stabilize();
            c.Clients.Abandon(transfer);
        }

        for (var attempt = 0; attempt < 3 && leader != node; attempt++)
        {
            c.Exchange(leader, [node]); // Reads may have made the log longer.
            if (attempt > 0)
                GiveLongerLog(c, leader, node);
            var voters = c.Others(node, leader).Append(leader).Where(each => each.Membership == Membership.Voter);
            c.TryElect(node, [.. voters.Take(c.All.Length / 2)]);
            leader = c.Stabilize();
        }

        if (leader != node && Voters.Among(c, c.All).Length > 2)
        {
            // A particular node may be unable to win, but the nodes other than the leader must be able to elect someone.
            c.AddToTimeline($"{node} is not elected. {leader} is cut off, and time passes for {Names(c.Others(leader))}.");
            c.TryAwaitWrite(c.Others(leader));
            leader = c.Stabilize();
        }

        return leader == node;
    }

    /// <summary>
    /// Runs the voters' clocks at twice the speed of the candidate's, until the candidate may have timed out. In systems whose nodes
    /// campaign only when their peers have lost the leader too, the last node to time out is the first candidate.
    /// </summary>
    private static void TimeOutVotersFirst(Conductor c, Member candidate, Member[] voters)
    {
        if (!c.Profile.NeedsKeepalives || !candidate.IsPresent)
            return;
        var term = candidate.Term;
        var leader = c.Status.LeaderOf(term) ?? Array.Find(c.All, node => node.Leads);
        var endNs = leader is null || leader == candidate ? 0 : candidate.ClockNs - candidate.SilenceNs(leader) + c.Profile.ElectionNs;
        while (candidate.IsPresent && candidate.ClockNs <= endNs && !HasCampaigned())
        {
            foreach (var voter in voters)
                c.Tick(voter);
            if (!c.Exchange(candidate, voters, HasCampaigned))
                c.Tick(candidate, c.Profile.TickNs / 2);
        }

        bool HasCampaigned() => candidate.Leads || candidate.Term > term;
    }

    /// <summary>Replicates an entry to one follower only. Some systems prefer certain nodes, but only among equal logs.</summary>
    private static void GiveLongerLog(Conductor c, Member leader, Member follower)
    {
        var write = c.Clients.Write(leader, Clients.UnreadKey);
        c.Drive(leader, [follower], () => !write.IsOpen, elections: 0.2);
        c.Network.Lose([leader], c.Others(leader, follower));
        c.Clients.Abandon(write);
    }

    /// <summary>
    /// Waits for a leader's messages, and returns those of one connection. Heartbeats often have a separate one, so the caller must guess.
    /// </summary>
    /// <param name="guess">Which connection to use, counted from the newest.</param>
    public static Burst[] AwaitOneConnection(this Conductor c, Member node, Member leader, int guess)
    {
        Burst[] bursts = [];
        for (var tick = 0; tick < c.Profile.Ticks(0.3) && (tick < 2 || bursts.Length == 0); tick++)
        {
            c.Tick(leader);
            bursts = [.. c.Network.Waiting([leader], [node]).Where(burst => burst.HasMessage)];
        }

        int[] connections = [.. bursts.Reverse().Select(burst => burst.Connection).Distinct()];
        return connections is [] ? []
            : Array.FindAll(c.Network.Waiting([leader], [node]), burst => burst.Connection == connections[guess % connections.Length]);
    }

    /// <summary>Delivers the messages of <see cref="AwaitOneConnection"/>.</summary>
    /// <param name="stopsAtOnce">Whether the rest of them stays held once the node follows the leader.</param>
    /// <returns>
    /// Whether the node follows that leader afterwards. If its status is too slow to show that, whether it received a message from the
    /// leader.
    /// </returns>
    public static bool DeliverOnOneConnection(this Conductor c, Member node, Member leader, int guess, bool stopsAtOnce = false)
    {
        c.Watcher?.BeforeEvent(ScenarioEvent.Delivery);
        var bursts = c.AwaitOneConnection(node, leader, guess);
        var heard = node.CountFrom(leader);
        return c.Network.Release(bursts, stopsAtOnce ? Follows : null) || c.Drive(leader, [node], Follows);

        bool Follows() => c.Profile.SlowStatusNs > 0 ? heard() > 0 : !node.Leads && c.IsInTermOf(node, leader);
    }

    /// <summary>
    /// Advances a node's clock by the time that has passed for the others since the scenario began. A leader may serve reads alone while it
    /// has a lease, which is correct only if no clock is slower than the others (thesis, section 6.4.1).
    /// </summary>
    /// <param name="isPause">Whether its clock jumps. Otherwise its timers fire on the way.</param>
    /// <returns>How far its clock advanced.</returns>
    public static long CatchUpClock(this Conductor c, Member node, bool isPause)
    {
        var lagNs = c.All.Max(each => each.CausalNs) - node.TickedNs + c.Profile.TickNs;

        // No heartbeat reaches the node meanwhile, so a long lag acts like a delay of the leader's messages, and may force an election.
        if (lagNs > TransferCheck.MaxDelayNs(c))
            c.Checks.Publish(new ClusterEvent.Disrupted());
        if (isPause)
            c.Jump([node], lagNs);
        for (var ns = 0L; !isPause && ns < lagNs; ns += c.Profile.TickNs)
            c.Tick(node);
        return lagNs;
    }

    /// <summary>Returns a phrase such as <c> for term 4</c>, or an empty string if terms are not known.</summary>
    public static string ForTerm(this Conductor c, Member node) => c.HasTerms ? $" for term {node.Term}" : "";

    /// <summary>Whether a node is in the leader's term. If only leaders report terms, any older term of a follower counts too.</summary>
    public static bool IsInTermOf(this Conductor c, Member node, Member leader) =>
        node.Term == leader.Term || (!c.Abilities.ReportsFollowerTerms && node.Term < leader.Term);

    public static bool SendsToAll(this Conductor c, Member node, Burst[] sent) =>
        c.Others(node).All(other => sent.Any(burst => burst.To == other.Name));

    /// <summary>Records the inferred leader, for a system that reports no roles.</summary>
    public static void AssumeLeader(this Conductor c, Member? leader)
    {
        foreach (var node in c.All)
            node.LastStatus = node.LastStatus with { Leads = node == leader };
    }
}
