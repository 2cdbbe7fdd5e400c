using RaftTorture.Checking.Histories;
using static RaftTorture.Lockstep.Clients;
using static RaftTorture.Lockstep.Member;
using static RaftTorture.Lockstep.SetupFailedException;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>The actions that put entries into logs, and read them back.</summary>
internal static class WriteActions
{
    /// <summary>
    /// The final checks read all keys of a batch up to this size. Of a larger batch they read the first two and the last.
    /// </summary>
    private const int MaxReadBack = 6;

    /// <summary>Sends writes of new keys, and does not wait for the responses.</summary>
    /// <param name="bytes">The size of each value; 0 for a short one.</param>
    public static Request[] Write(this Conductor c, Member node, int count = 1, int bytes = 0)
    {
        c.Watcher?.BeforeEvent(ScenarioEvent.Write);
        Request[] requests = [.. Enumerable.Range(0, count).Select(n => c.Clients.Write(node, c.Clients.NewKey(IsReadBack(n)), bytes))];
        return AwaitSent(c, node, requests);

        bool IsReadBack(int n) => count <= MaxReadBack || n < 2 || n == count - 1;
    }

    /// <summary>Like <see cref="Write"/>, for writes that are in flight during a fault. See <see cref="Clients.Create"/>.</summary>
    public static Request[] Create(this Conductor c, Member node, int count = 1) =>
        AwaitSent(c, node, [.. Enumerable.Range(0, count).Select(_ => c.Clients.Create(node, c.Clients.NewKey(isReadBack: true)))]);

    /// <summary>Writes at a leader that talks only to these followers. Ends in the step in which the last write is answered.</summary>
    /// <returns>The last write.</returns>
    public static Request TryCommit(this Conductor c, Member leader, Member[] followers, int count = 1)
    {
        c.Watcher?.BeforeEvent(ScenarioEvent.Write);
        c.Awaited = $"{leader} to commit a write with {Names(followers)}";
        var writes = new List<Request>();
        while (writes.Count < count && writes.All(write => write.IsOk))
        {
            var isReadBack = writes.Count == 0 || writes.Count == count - 1;
            var write = WriteAndDrive(isReadBack, out var isAnswered);

            // A leader may refuse clients until it has committed its first entry, or give up on them while it connects. One that
            // forwarded writes as a follower may still have connections to the old leader, and try those first.
            var hasRecovered = !write.IsOk && leader.Leads && c.WriteUntilOk(leader, followers, (isAnswered ? 1 : 4) * LongestTimeout);
            writes.Add(hasRecovered ? WriteAndDrive(isReadBack, out _) : write);
        }

        var outcome = writes[^1].IsOk ? "acknowledges" : "does not acknowledge";
        var reach = followers.Length == c.All.Length - 1 ? "" : $"can reach only {Names(followers)}, and ";
        c.AddToTimeline($"{leader} {reach}{outcome} {Describe([.. writes])}.");
        return writes[^1];

        Request WriteAndDrive(bool isReadBack, out bool isAnswered)
        {
            var write = c.Clients.Write(leader, c.Clients.NewKey(isReadBack));
            isAnswered = c.Drive(leader, followers, () => !write.IsOpen);
            c.Clients.Abandon(write); // A wrong response in a later term must not be blamed on the current rule.
            return write;
        }
    }

    /// <inheritdoc cref="TryCommit"/>
    public static Request Commit(this Conductor c, Member leader, Member[] followers, int count = 1)
    {
        var write = c.TryCommit(leader, followers, count);
        Require(write.IsOk, $"{leader} did not commit a write with {Names(followers)}{ErrorOf(write)}");
        return write;
    }

    /// <summary>
    /// Commits a write with one follower whose log conflicts with the leader's. The two are a majority, so they must accept writes.
    /// </summary>
    /// <returns>Whether this leader committed the write, and not a later one.</returns>
    /// <exception cref="FindingException">The two nodes accept no write.</exception>
    public static bool CommitWithRepair(this Conductor c, Member leader, Member follower)
    {
        if (c.TryCommit(leader, [follower]).IsOk)
            return true;
        var term = leader.Term;
        return c.AwaitWrite(leader, follower) == leader && leader.Term == term;
    }

    /// <summary>Appends entries to a leader's log that reach no other node.</summary>
    /// <param name="clientsWait">False makes the clients give up, so that a wrong response is not blamed on a rule about the log.</param>
    public static Request[] WriteAlone(this Conductor c, Member leader, int count, int bytes = 0, bool clientsWait = false)
    {
        c.Awaited = $"{leader} to accept {count} writes";
        var writes = c.Write(leader, count, bytes);
        if (clientsWait)
            c.Network.Withhold(leader, c.All);
        else
            c.Network.Lose([leader], c.All);
        var size = bytes > 0 ? $" with {c.Clients.ValueBytes(bytes):N0}-byte values" : "";
        c.AddToTimeline($"{leader} receives {Describe(writes)}{size}, which {(count == 1 ? "reaches" : "reach")} no other node.");
        var isRefused = writes.All(write => write.Completion is Completion.Fail);
        Require(!isRefused, $"{leader} refused a write{(bytes > 0 ? $" of {bytes} bytes" : "")}{ErrorOf(writes[0])}");
        c.Clients.Abandon(clientsWait ? [] : writes);
        return writes;
    }

    /// <summary>Commits many writes of one key, several at a time.</summary>
    /// <param name="key">Null for a new key, which the final checks read.</param>
    /// <returns>The key.</returns>
    public static string CommitMany(this Conductor c, Member leader, Member[] followers, int count, int bytes, string? key = null)
    {
        c.Awaited = $"{leader} to commit {count} writes";
        key ??= c.Clients.NewKey(isReadBack: true);
        var batch = Math.Min(25, c.Abilities.MaxOpenRequests);
        c.WriteUntilOk(leader, followers, LongestTimeout);
        for (var done = 0; done < count; done += batch)
        {
            Request[] writes = [.. Enumerable.Range(0, Math.Min(batch, count - done)).Select(_ => c.Clients.Write(leader, key, bytes))];
            c.Drive(leader, followers, () => !writes.Any(write => write.IsOpen));
            batch = writes.Count(write => write.IsOk); // A leader may take one write at a time.
            Require(batch > 0, $"{leader} did not commit writes of {bytes} bytes{ErrorOf(writes[0])}");
        }

        return key;
    }

    /// <summary>Commits many large writes of one key, so that a snapshot is much smaller than the log. Then asks for snapshots.</summary>
    public static void FillLog(this Conductor c, Member leader, Member[] followers, int count)
    {
        var key = c.CommitMany(leader, followers, count, LargeBytes);
        var before = leader.Snapshot;
        foreach (var node in followers.Prepend(leader))
            c.Cluster.TakeSnapshot(node.Name);
        c.Drive(leader, followers, () => false, LongestTimeout); // A node may look at the length of its log only now and then.
        var maxDelay = (double)CommandActions.MaxDelayNs / c.Profile.ElectionNs;
        if (c.Abilities.CanSnapshot && before is not null)
            c.Drive(leader, followers, () => leader.Snapshot > before, maxDelay, peersAfter: 0);
        c.AddToTimeline($"{leader} commits {count} writes of {key} with {Names(followers)}, and may compact its log.");
        c.CompactByRestart(leader, followers);
    }

    /// <summary>
    /// Takes a node through the events at which some systems compact: a shutdown, a start, and for a leader the loss and the gain of its
    /// role. It does nothing if writes cause snapshots.
    /// </summary>
    public static void CompactByRestart(this Conductor c, Member node, Member[] peers)
    {
        if (!c.Profile.SnapshotsNeedRestart || c.Profile.SnapshotEntries == 0)
            return;
        var (hasLed, mayRestart) = (node.Leads, c.Abilities.WhyNoRestart is null && c.Processes.WorstCrash != CrashLimit.None);
        if (mayRestart && c.Abilities.CanShutDown)
            c.Processes.ShutDown(node, peers);
        if (mayRestart)
            c.Processes.Restart(node, tail: null);
        if (!hasLed || peers is [])
            return;
        foreach (var next in (Member[])[ClusterActions.LeaderAmong(peers) ?? peers[0], node])
        {
            Member[] voters = [.. peers.Append(node).Except([next])];
            if (c.TryElect(next, voters) && c.WriteUntilOk(next, voters, LongestTimeout))
                c.AddToTimeline($"{next} is elected{c.ForTerm(next)} by {Names(voters)}, and may compact its log.");
        }
    }

    /// <summary>Drives a node until it acknowledges a write of a key that nobody reads.</summary>
    /// <inheritdoc cref="ElectionActions.Drive" path="/param"/>
    public static bool WriteUntilOk(this Conductor c, Member node, Member[] peers, double elections, double peersAfter = LongestTimeout)
    {
        var (write, sentAtNs, attempts) = (c.Clients.Write(node, UnreadKey), node.TickedNs, 1);
        var isOk = c.Drive(node, peers, IsOk, elections, peersAfter);
        c.Clients.Abandon(write);
        return isOk;

        bool IsOk()
        {
            var waitNs = write.IsOpen ? LongestTimeout * c.Profile.ElectionNs : c.Clients.RetryDelayNs(write, attempts);
            if (!write.IsOk && node.TickedNs - sentAtNs > waitNs)
            {
                c.Clients.Abandon(write);
                (write, sentAtNs, attempts) = (c.Clients.Write(node, UnreadKey), node.TickedNs, attempts + 1);
            }

            return write.IsOk;
        }
    }

    /// <summary>
    /// Replicates the leader's entries to one follower at a time, because a reply from one may trigger a message to another.
    /// </summary>
    public static void EqualizeLogs(this Conductor c, Member leader)
    {
        foreach (var follower in c.Others(leader))
            c.Exchange(leader, [follower]);
    }

    /// <summary>Gives a leader the time that it needs to act on what it has received, and to apply what that has committed.</summary>
    public static void AwaitApplier(this Conductor c, Member leader)
    {
        for (var ns = 0L; ns < c.Profile.ApplyNs + c.Profile.ReactionNs; ns += c.Profile.TickNs)
            c.Tick(leader);
    }

    /// <summary>Reads from a leader that talks only to these followers. A read that gets no response is abandoned.</summary>
    public static Request TryRead(this Conductor c, Member leader, Member[] followers, string key)
    {
        c.Awaited = $"{leader} to answer a read";
        var read = c.Clients.Read(leader, key);
        c.Drive(leader, followers, () => !read.IsOpen);
        c.Clients.Abandon(read);
        return read;
    }

    /// <summary>Like <see cref="TryRead"/>, for several keys at once.</summary>
    public static Request[] TryReadAll(this Conductor c, Member leader, Member[] followers, string[] keys)
    {
        c.Awaited = $"{leader} to answer reads";

        // With a client program, each further open request starts a process, which costs more than another round trip.
        return [.. keys.Chunk(Math.Max(1, c.Abilities.MaxOpenRequests / 5)).SelectMany(Read)];

        Request[] Read(string[] some)
        {
            var reads = c.Clients.SendAll(leader, [.. some.Select(key => new Operation(Functions.Read, key, Value.Absent))]);
            c.Drive(leader, followers, () => !reads.Any(read => read.IsOpen));
            c.Clients.Abandon(reads);
            return reads;
        }
    }

    /// <summary>
    /// Advances a node by one tick unless it has sent something, because a leader may batch entries until its next heartbeat.
    /// </summary>
    private static Request[] AwaitSent(Conductor c, Member node, Request[] writes)
    {
        if (writes[^1].IsOpen && !c.Network.Waiting([node], c.All).Any(burst => burst.HasMessage))
            c.Tick(node);
        return writes;
    }

    private static string Describe(Request[] writes) => writes is [var only]
        ? $"a write of {only.Operation.Key}"
        : $"{writes.Length} writes ({writes[0].Operation.Key} to {writes[^1].Operation.Key})";
}
