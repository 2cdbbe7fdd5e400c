namespace RaftTorture.Scenarios.Lockstep;

/// <summary>The larger moves, in which scenarios are written. Their limits are multiples of the measured election time.</summary>
internal sealed partial class Conductor
{
    /// <summary>The size of values by which a burst with entries differs from a heartbeat.</summary>
    public const int LargeBytes = 1000;

    /// <summary>Some systems never fall silent, because each reply causes another message.</summary>
    private const int MaxRoundTrips = 4;

    /// <summary>Within so many election times every node has timed out. The measured one may be the shortest of a random range.</summary>
    private const double LongestTimeout = 2.5;

    /// <summary>Whether an election was won only after its voters had got time.</summary>
    private bool _votersNeedTime;

    /// <summary>The time from the loss of a leader to the next one.</summary>
    public long ElectionNs { get; private set; } = 1000 * MsNs;

    /// <exception cref="NotBuiltException">The condition is false.</exception>
    public static void Require(bool condition, string otherwise)
    {
        if (!condition)
            throw new NotBuiltException(otherwise);
    }

    /// <summary>Like <see cref="Require"/>, for something that only the user can provide.</summary>
    public static void Need(bool condition, string what)
    {
        if (!condition)
            throw new NotBuiltException($"needs {what}") { IsNeed = true };
    }

    public static string Names(IEnumerable<Member> nodes) => nodes.ToList() is [_, .., var last] list
        ? $"{string.Join(", ", list[..^1])} and {last}"
        : string.Concat(nodes);

    /// <summary>Round trips between one node and some peers, in which no time passes.</summary>
    public bool Exchange(Member node, Member[] peers, Func<bool>? until = null, int rounds = MaxRoundTrips)
    {
        for (var round = 0; round < rounds; round++)
        {
            if (Release(Waiting([node], peers), until) || Release(Waiting(peers, [node]), until))
                return true;
        }

        return until?.Invoke() is true;
    }

    /// <summary>Time passes for one node, and it talks only to these peers. Ends in the very step that fulfils the condition.</summary>
    /// <remarks>
    /// The peers get time only to reconnect, and more once the node has failed for a while: a voter may keep to its last leader until
    /// its own timer runs out. What they send as candidates then is lost, so that none of them wins.
    /// </remarks>
    /// <param name="peersAfter">That while, in election times.</param>
    public bool Drive(
        Member node, Member[] peers, Func<bool> until, double elections = LongestTimeout, double peersAfter = LongestTimeout)
    {
        for (var tick = 0; tick < Ticks(elections); tick++)
        {
            if (Exchange(node, peers, until))
                return true;
            Tick(node);
            var isPeersTurn = tick >= Ticks(peersAfter) && tick % 2 == 0;
            foreach (var peer in peers.Where(peer => peer.ReconnectTicks > 0 || isPeersTurn))
            {
                if (until())
                    return true;
                var isReconnecting = peer.ReconnectTicks-- > 0;
                if (SendsToAll(peer, Tick(peer)) && !isReconnecting && !node.Leads && peer.Term >= node.Term)
                    Lose([peer], [node]);
            }
        }

        return Exchange(node, peers, until);
    }

    /// <summary>Time passes for a follower that hears nobody, until it asks for votes or pre-votes. Its requests are held.</summary>
    /// <remarks>Keep-alives of its connections look like pre-votes, so only a new term ends the wait before the longest timeout.</remarks>
    /// <returns>Whether it has asked. A node that only votes, such as an arbiter, never does.</returns>
    public bool TimeOut(Member node)
    {
        var term = node.Term;
        for (var tick = 0; tick < Ticks(2 * LongestTimeout) && node.Term == term; tick++)
        {
            if (SendsToAll(node, Tick(node)) && tick >= Ticks(LongestTimeout))
                return true;
        }

        return node.Term != term;
    }

    /// <summary>Time passes for a leader that hears nobody. Many step down then (thesis, section 6.2), but none has to.</summary>
    public void StepDown(Member leader)
    {
        for (var tick = 0; tick < Ticks(LongestTimeout) && leader.Leads; tick++)
            Tick(leader);
    }

    /// <summary>Makes a node a candidate of a later term, with pre-votes of these peers if it needs them. Its requests are held.</summary>
    public void Campaign(Member node, params Member[] peers)
    {
        var term = peers.Append(node).Max(each => each.Term);
        var isOwnTerm = Drive(node, peers, () => node.Term > term, 2 * LongestTimeout) && peers.All(peer => peer.Term <= term);
        Require(isOwnTerm, $"{node} did not become a candidate");
    }

    /// <summary>Tries to make a node the leader by these votes. Its first messages as leader are still held afterwards.</summary>
    public bool TryElect(Member node, Member[] voters, double elections = 4 * LongestTimeout)
    {
        foreach (var voter in voters.Where(voter => voter.Leads))
        {
            StepDown(voter);
            Lose([voter], [node]);
        }

        if (Abilities.ReportsLeader)
        {
            var startNs = node.TickedNs;
            var hasWon = Drive(node, voters, HasWon, elections, peersAfter: _votersNeedTime ? 0 : LongestTimeout);
            _votersNeedTime |= hasWon && node.TickedNs - startNs > LongestTimeout * ElectionNs;
            return hasWon;
        }

        // Time passes for this node, and the last leader is not reached. So if a write succeeds, this node leads.
        if (!WriteUntilOk(node, voters, elections))
            return false;
        Presume(node);
        return true;

        bool HasWon() => node.Leads && voters.All(voter => voter.Term <= node.Term);
    }

    public void Elect(Member node, params Member[] voters)
    {
        Require(TryElect(node, voters), $"{node} did not win an election with {Names(voters)}");
        Say($"{node} is elected{ForTerm(node)} by {Names(voters)}.");
    }

    /// <summary>Writes at a leader that talks only to these followers. Ends in the step in which the last write is answered.</summary>
    /// <returns>That write.</returns>
    public Request TryCommit(Member leader, Member[] followers, int count = 1)
    {
        var writes = new List<Request>();
        while (writes.Count < count && writes.All(write => write.IsOk))
        {
            var isAudited = writes.Count == 0 || writes.Count == count - 1;
            var write = WriteAndDrive(isAudited);

            // A leader may refuse clients until it has committed its first entry, or while another write is open.
            var isRefused = write is { IsOk: false, IsOpen: false } && leader.Leads;
            writes.Add(isRefused && WriteUntilOk(leader, followers, LongestTimeout) ? WriteAndDrive(isAudited) : write);
        }

        var outcome = writes[^1].IsOk ? "acknowledges" : "does not acknowledge";
        Say($"{leader} reaches only {Names(followers)}, and {outcome} {Describe([.. writes])}.");
        return writes[^1];

        Request WriteAndDrive(bool isAudited)
        {
            var write = Send(leader, NewKey(isAudited));
            Drive(leader, followers, () => !write.IsOpen);
            return write;
        }
    }

    /// <inheritdoc cref="TryCommit"/>
    public Request Commit(Member leader, Member[] followers, int count = 1)
    {
        var write = TryCommit(leader, followers, count);
        Require(write.IsOk, $"{leader} did not commit a write with {Names(followers)}");
        return write;
    }

    /// <summary>Gives a leader entries that nobody else gets.</summary>
    /// <param name="clientsWait">Otherwise they give up, so that a wrong answer to them does not break a rule about the log.</param>
    public Request[] WriteAlone(Member leader, int count, int bytes = 0, bool clientsWait = false)
    {
        var writes = Write(leader, count, bytes);
        Lose([leader], All);
        Say($"{leader} gets {Describe(writes)}, which {(count == 1 ? "reaches" : "reach")} no other node.");
        Require(writes.Any(write => write.IsOpen || write.IsOk), $"{leader} refused a write{(bytes > 0 ? $" of {bytes} bytes" : "")}");
        foreach (var write in clientsWait ? [] : writes)
            Abandon(write);
        return writes;
    }

    /// <summary>Commits many large writes of one key, so that a snapshot is much smaller than the log. Then asks for a snapshot.</summary>
    public void FillLog(Member leader, Member[] followers, int count)
    {
        var (key, batch) = (NewKey(isAudited: true), Math.Min(25, Abilities.MaxOpenRequests));
        WriteUntilOk(leader, followers, LongestTimeout);
        for (var done = 0; done < count; done += batch)
        {
            Request[] writes = [.. Enumerable.Range(0, batch).Select(_ => Send(leader, key, LargeBytes))];
            Drive(leader, followers, () => !writes.Any(write => write.IsOpen));
            batch = writes.Count(write => write.IsOk); // Some take one write at a time.
            Require(batch > 0, $"{leader} did not commit writes of {LargeBytes} bytes");
        }

        _cluster.TakeSnapshot(leader.Name);
        Drive(leader, followers, () => false, LongestTimeout); // Some look at the length of their log only now and then.
        Say($"{leader} commits {count} writes of {key} with {Names(followers)}, and may compact its log.");
    }

    /// <summary>Lets a node hear a leader on one connection alone. Heartbeats often have their own, so which one is a guess.</summary>
    /// <param name="guess">Counts from the newest connection.</param>
    public void HearOneConnection(Member node, Member leader, int guess)
    {
        Burst[] bursts = [];
        for (var tick = 0; tick < Ticks(0.3) && (tick < 2 || bursts.Length == 0); tick++)
        {
            Tick(leader);
            bursts = [.. Waiting([leader], [node]).Where(burst => burst.Bytes > 0)];
        }

        int[] connections = [.. bursts.Reverse().Select(burst => burst.Connection).Distinct()];
        if (connections.Length > 0)
            Release(Waiting([leader], [node]).Where(burst => burst.Connection == connections[guess % connections.Length]));
        Require(Drive(leader, [node], () => !node.Leads && node.Term == leader.Term), $"{node} did not hear of {leader}");
    }

    /// <summary><c> for term 4</c>, or nothing if terms are not known.</summary>
    public string ForTerm(Member node) => HasTerms ? $" for term {node.Term}" : "";

    private static string Describe(Request[] writes) => writes is [var only]
        ? $"a write of {only.Operation.Key}"
        : $"{writes.Length} writes ({writes[0].Operation.Key} to {writes[^1].Operation.Key})";

    private int Ticks(double elections) => (int)Math.Ceiling(elections * ElectionNs / TickNs);

    private bool SendsToAll(Member node, Burst[] sent) => Others(node).All(other => sent.Any(burst => burst.To == other.Name));

    private void Presume(Member? leader)
    {
        foreach (var node in All)
            node.LastReport = node.LastReport with { Leads = node == leader };
    }

    /// <summary>Drives a node until it acknowledges a write of a key that nobody reads.</summary>
    private bool WriteUntilOk(Member node, Member[] peers, double elections)
    {
        var (write, sentAtNs) = (Send(node, UnreadKey), node.TickedNs);
        return Drive(node, peers, IsOk, elections);

        bool IsOk()
        {
            if (!write.IsOk && node.TickedNs - sentAtNs > (write.IsOpen ? LongestTimeout * ElectionNs : 0))
            {
                Abandon(write);
                (write, sentAtNs) = (Send(node, UnreadKey), node.TickedNs);
            }

            return write.IsOk;
        }
    }
}
