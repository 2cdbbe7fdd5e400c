using static RaftTorture.Lockstep.Clients;
using static RaftTorture.Lockstep.Habits;
using static RaftTorture.Lockstep.Member;

namespace RaftTorture.Lockstep;

/// <summary>What comes before a scenario: measuring the <see cref="Habits"/> of a system, and waiting until its cluster is whole.</summary>
internal static class Calibration
{
    /// <summary>Nodes draw their timeouts, and a vote may be split. So one election says little.</summary>
    private const int Elections = 3;

    /// <summary>A leader that has not stepped down within so many election times is taken never to do so.</summary>
    private const int MaxStepDownElections = 30;

    /// <summary>Nodes that join as learners are promoted by a timer, in dqlite every 30 seconds.</summary>
    private const long MaxPromotionNs = 100_000 * MsNs;

    /// <exception cref="FindingException">The cluster does not serve, or elects no second leader.</exception>
    public static void Measure(Conductor c)
    {
        var hasHeartbeats = MeasureSteps(c);
        var isWhole = AwaitWhole(c);
        c.Habits = c.Habits with { IsNeverWhole = !isWhole };
        if (!hasHeartbeats)
            MeasureSteps(c); // A follower that has not joined yet gets none.

        var heartbeatNs = c.Habits.HeartbeatNs;
        (long Ns, bool HasTerms)[] elections = [.. Enumerable.Range(0, Elections).Select(_ => MeasureElection(c))];
        var electionNs = Math.Max(elections.Select(each => each.Ns).Order().ElementAt(Elections / 2), 2 * heartbeatNs);

        // Without roles the measured election may include the clients' own delays, and says less about the timeout.
        var maxTickNs = Math.Max((c.Abilities.ReportsLeader ? 4 : 1) * heartbeatNs, electionNs / 50);
        c.Habits = c.Habits with
        {
            IsMeasured = true,
            ElectionNs = electionNs,
            TickNs = Math.Min(Math.Clamp(electionNs / 12, heartbeatNs, maxTickNs), electionNs / 5),
            HasTerms = c.Abilities.ChecksOneLeader && elections.All(each => each.HasTerms),
        };
        if (c.Abilities.ReportsLeader)
            MeasureRoles(c);
        MeasureReconnect(c);
        MeasureDigests(c);
        c.Stabilize();
        Voters.AwaitReturn(c); // Nodes were silent during the measurements.
        var listsMembers = c.All.Count(node => c.Cluster.AskMembers(node.Name) is not null) > 1;
        c.Habits = c.Habits with { AreMembersComparable = listsMembers && Audit.FindDifferentMembers(c, c.All) is null };
    }

    /// <summary>
    /// Waits until the leader commits with any majority, and not with less. Until then some nodes may still be joining, or have no vote.
    /// </summary>
    /// <returns>False if that does not happen, as with a bug in the counting, or with a node that only stands by.</returns>
    public static bool AwaitWhole(Conductor c)
    {
        for (var (waitedNs, pauseNs) = (0L, c.Habits.ElectionNs); ; waitedNs += pauseNs, pauseNs *= 2)
        {
            var leader = c.Stabilize();
            Voters.NoteFirstList(c, leader);
            if (IsWhole(c, leader))
                return true;
            if (waitedNs > Math.Max(MaxPromotionNs, 15 * c.Habits.ElectionNs) || c.Abilities.Voters < c.All.Length)
                return false;
            c.Awaited = "all nodes to become voters";
            var tickNs = Math.Max(c.Habits.TickNs, c.Habits.ElectionNs / 10);
            for (var ns = 0L; ns < pauseNs; ns += tickNs)
            {
                foreach (var node in c.All)
                    c.Tick(node, tickNs);
                c.Flow(c.All);
            }
        }
    }

    /// <summary>Measures the times of a cluster that serves, and guesses that of an election from them.</summary>
    /// <returns>Whether heartbeats were seen.</returns>
    private static bool MeasureSteps(Conductor c)
    {
        var measuredNs = MeasureHeartbeat(c, c.Stabilize());
        var ns = measuredNs ?? c.Habits.TickNs;
        c.Habits = c.Habits with { HeartbeatNs = ns, TickNs = ns, ElectionNs = Math.Max(1000 * MsNs, 6 * ns) };
        MeasureReaction(c);
        MeasureApply(c);
        return measuredNs is not null;
    }

    private static bool IsWhole(Conductor c, Member leader)
    {
        var (followers, needed) = (c.Others(leader), c.All.Length / 2);
        return !Groups(needed - 1).Take(needed > 1 ? followers.Length : 1).Any(CommitsAtOnce)
            && Groups(needed).All(CommitsWith);

        IEnumerable<Member[]> Groups(int size) =>
            followers.Select((_, first) => followers.Concat(followers).Skip(first).Take(size).ToArray());

        bool CommitsWith(Member[] group)
        {
            var replies = group.Select(leader.CountFrom).ToArray();
            return c.WriteUntilOk(leader, group, elections: 1) && replies.All(count => count() > 0);
        }

        bool CommitsAtOnce(Member[] group)
        {
            var write = c.Clients.Write(leader, UnreadKey);
            for (var step = 0; step < 10 && !c.Exchange(leader, group, () => !write.IsOpen); step++)
                c.Tick(leader, MsNs); // A node that writes asynchronously seems to rest before it has answered.
            c.AwaitApplier(leader);
            c.Clients.Abandon(write);
            c.Exchange(leader, followers);
            return write.IsOk;
        }
    }

    /// <summary>The leader talks to one follower alone, because a reply of one may cause a message to another.</summary>
    private static long? MeasureHeartbeat(Conductor c, Member leader)
    {
        const int beats = 3;
        const long maxNs = 25_000 * MsNs;
        c.Awaited = $"heartbeats of {leader}";
        var (follower, gaps, gapNs) = (c.Others(leader)[0], new List<long>(), 0L);
        for (var totalNs = 0L; gaps.Count <= beats && totalNs < maxNs && leader.Leads;)
        {
            c.Exchange(leader, [follower]);
            var ns = Math.Max(5 * MsNs, gapNs / 10);
            (gapNs, totalNs) = (gapNs + ns, totalNs + ns);
            if (c.Tick(leader, ns).Any(burst => burst.To == follower.Name))
            {
                gaps.Add(gapNs);
                gapNs = 0;
            }

            c.Exchange(leader, [follower]);
            c.Tick(follower, ns);
        }

        // The first gap began before the measurement.
        return gaps.Count <= beats ? null : gaps.Skip(1).Order().ElementAt((gaps.Count - 1) / 2);
    }

    /// <summary>Finds the least time after a delivery with which a write is committed while ticks go only to the leader.</summary>
    private static void MeasureReaction(Conductor c)
    {
        foreach (var ns in (long[])[0, c.Habits.TickNs / 4, c.Habits.TickNs, Math.Max(c.Habits.TickNs, 20 * MsNs)])
        {
            var leader = c.Stabilize();
            foreach (var node in c.All)
                node.ReconnectTicks = 0;
            c.Habits = c.Habits with { ReactionNs = ns };
            if (c.WriteUntilOk(leader, c.Others(leader), elections: 0.5))
                return;
        }

        c.Habits = c.Habits with { ReactionNs = 0 };
    }

    /// <summary>Each write follows the answer to the last one at once, so it waits for a whole period of a timer.</summary>
    private static void MeasureApply(Conductor c)
    {
        var (leader, longestNs, tickNs) = (c.Stabilize(), 0L, c.Habits.TickNs / 4);
        for (var sample = 0; sample < 3; sample++)
        {
            var (applied, write, waitedNs) = (leader.Applied, c.Clients.Write(leader, UnreadKey), 0L);
            while (!c.Exchange(leader, c.Others(leader), IsDone) && waitedNs < c.Habits.ElectionNs)
            {
                c.Tick(leader, tickNs);
                waitedNs += tickNs;
            }

            longestNs = write.IsOk && IsDone() ? Math.Max(longestNs, waitedNs) : longestNs;
            c.Clients.Abandon(write);

            bool IsDone() => !write.IsOpen && (applied is null || leader.Applied != applied);
        }

        c.Habits = c.Habits with { ApplyNs = longestNs };
    }

    /// <returns>
    /// The time until the others begin a new term, or else until they have a leader; and whether a majority reported its term when it won.
    /// </returns>
    private static (long Ns, bool HasTerms) MeasureElection(Conductor c)
    {
        var leader = c.Stabilize();
        var (term, rest) = (leader.Term, c.Others(leader));
        var (deadline, write) = (new Deadline(c), new ProbeWrite(c));
        var claims = rest.Where(node => node.Leads).ToArray(); // A status may name the last known leader.
        c.Awaited = $"{Names(rest)} to elect a leader";
        var newTermNs = c.Abilities.ReportsLeader ? null : AwaitHeartbeats(c, rest, deadline);
        while (!(c.Abilities.ReportsLeader ? c.Flow(rest, IsElected) : write.IsOkAt(rest)))
            deadline.Tick(rest, () => $"{Names(rest)} elected no leader after {leader} was cut off", IsElected);
        var hasTerms = Successor()?.Term is { } next && next > term && rest.Count(node => node.Term == next) > c.All.Length / 2;
        return (newTermNs ?? deadline.TickedNs, hasTerms);

        bool IsElected()
        {
            newTermNs ??= rest.Any(node => node.Term > term) ? deadline.TickedNs : null;
            return Successor() is not null;
        }

        Member? Successor() => rest.Except(claims).FirstOrDefault(node => node.Leads);
    }

    /// <summary>Without roles, a new leader shows by its heartbeats. A write may succeed much later, with a client's retry.</summary>
    /// <returns>When they began; null if they did not, or if these nodes talk that often anyway.</returns>
    private static long? AwaitHeartbeats(Conductor c, Member[] nodes, Deadline deadline)
    {
        const int beats = 4, maxHeartbeats = 60;
        var (heartbeatNs, talks) = (c.Habits.HeartbeatNs, new List<long>());
        while (talks.Count < beats && deadline.TickedNs < maxHeartbeats * heartbeatNs)
        {
            var before = Received();
            deadline.Tick(nodes, () => $"{Names(nodes)} elected no leader");
            c.Flow(nodes);
            if (talks is [.., var last] && deadline.TickedNs - last > 2 * heartbeatNs + c.Habits.TickAfter(last))
                talks.Clear();
            if (Received() > before && (talks is [] || deadline.TickedNs - talks[^1] >= heartbeatNs / 2))
                talks.Add(deadline.TickedNs);
        }

        return talks.Count == beats && talks[0] > 2 * heartbeatNs ? talks[0] : null;

        long Received() => nodes.Sum(node => nodes.Sum(node.ReceivedFrom));
    }

    /// <summary>The first connection after a long time may be made at once, so the second one counts.</summary>
    private static void MeasureReconnect(Conductor c)
    {
        var leader = c.Stabilize();
        Member[] pair = [leader, c.Others(leader)[0]];
        c.Awaited = $"{Names(pair)} to connect again";
        c.EqualizeLogs(leader);
        Func<int>[] largest = [pair[0].LargestFrom(pair[1]), pair[1].LargestFrom(pair[0])];
        for (var round = 0; round < 2; round++)
        {
            c.Drive(leader, [], () => c.Waiting(pair, pair).Length > 0, elections: 0.5);
            c.Lose(pair, pair);
            var (received, waitedNs) = (pair[1].CountFrom(leader), 0L);
            for (; received() == 0 && waitedNs < MaxStepDownElections * c.Habits.ElectionNs; waitedNs += c.Habits.TickNs)
            {
                foreach (var node in c.All)
                    c.Tick(node);
                c.Flow(c.All);
            }

            c.Habits = c.Habits with { ReconnectNs = received() > 0 ? waitedNs : 0 };
        }

        c.Flow(c.All);
        c.Habits = c.Habits with { GreetingBytes = largest.Max(bytes => bytes()) };
    }

    /// <summary>Reads the digests right after each of some writes. They replace one value, so a count of the keys does not pass.</summary>
    private static void MeasureDigests(Conductor c)
    {
        const int rounds = 3;
        if (c.Cluster.ReadDigests().Count == 0)
            return;
        var (leader, digests) = (c.Stabilize(), new List<(string Node, string Position, string Value)>());
        for (var round = 0; round < rounds; round++)
        {
            c.WriteUntilOk(leader, c.Others(leader), LongestTimeout);
            digests.AddRange(c.Cluster.ReadDigests());
            c.Stabilize();
            digests.AddRange(c.Cluster.ReadDigests());
        }

        var states = digests.Where(each => each.Node == leader.Name).Distinct().ToList();
        var problem =
            states.Count < 2 || states.DistinctBy(each => each.Value).Count() < states.Count ? "it does not change with each write"
            : digests.GroupBy(each => each.Position).Any(same => same.DistinctBy(each => each.Value).Count() > 1)
                ? "it differs at one position although nothing has disturbed the cluster"
            : null;
        c.Habits = c.Habits with { HasDigests = problem is null, DigestProblem = problem };
    }

    /// <summary>Whether a write that reaches no follower leaves the applied index alone. The length of a log may rightly go back.</summary>
    private static bool AwaitsCommit(Conductor c, Member leader)
    {
        var (applied, write) = (leader.Applied, c.Clients.Write(leader, UnreadKey));
        c.Tick(leader);
        c.AwaitApplier(leader);
        var isStill = leader.Applied == applied;
        c.Flow(c.All);
        c.Clients.Abandon(write);
        return isStill;
    }

    /// <summary>Measures what needs a status: how followers apply, when a leader steps down, and whether there are pre-votes.</summary>
    private static void MeasureRoles(Conductor c)
    {
        var leader = c.Stabilize();
        var lags = c.All.Any(node => node.Applied < leader.Applied);
        var isComparable = leader.Applied is not null && c.AwaitApplied(leader.Applied, elections: 2 * LongestTimeout);
        c.Habits = c.Habits with { AppliedLags = lags, IsAppliedComparable = isComparable };
        c.Habits = c.Habits with { LacksApplied = c.All.All(node => node.Applied is null) };
        c.Habits = c.Habits with { AppliedOnlyRises = isComparable && c.Abilities.ChecksApplied && AwaitsCommit(c, c.Stabilize()) };

        leader = c.Stabilize();
        var (follower, term, startNs) = (c.Others(leader)[0], leader.Term, leader.TickedNs);
        c.Awaited = $"{leader} to step down";
        while (leader.Leads && leader.TickedNs - startNs < MaxStepDownElections * c.Habits.ElectionNs)
            c.Tick(leader, Math.Max(c.Habits.TickNs, (leader.TickedNs - startNs) / 10));
        c.Habits = c.Habits with { StepDownNs = leader.Leads ? null : leader.TickedNs - startNs };
        c.TimeOut(follower);
        c.Habits = c.Habits with { HasPreVotes = c.Habits.HasTerms && follower.Term == term };
        if (!c.Habits.HasTerms || !leader.Leads || follower.Term <= term)
            return;

        // The leader's heartbeats stay held, because an answer to one would depose it. So it gets time only to act on the request.
        c.Release(c.Waiting([follower], [leader]));
        c.AwaitApplier(leader);
        c.Habits = c.Habits with { LeaderIgnoresCandidates = leader.Leads && leader.Term == term };
    }
}
