using static RaftTorture.Lockstep.Clients;
using static RaftTorture.Lockstep.Member;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>
/// Measures the <see cref="SystemProfile"/> before the first scenario, and waits until all nodes of a cluster are voters.
/// </summary>
internal static class Calibration
{
    /// <summary>A leader that has not stepped down within this many election timeouts is assumed never to step down.</summary>
    private const int MaxStepDownElections = 30;

    /// <summary>Nodes that join as learners are promoted by a timer, in dqlite every 30 seconds.</summary>
    private const long MaxPromotionNs = 100_000 * MsNs;

    /// <exception cref="FindingException">The cluster accepts no write, or elects no second leader.</exception>
    public static void Measure(Conductor c)
    {
        var cost = ClusterCost.Measure(c, () => MeasureBehaviour(c));
        c.Profiler.Calibrate(c.Profile with { Cost = cost });
    }

    private static void MeasureBehaviour(Conductor c)
    {
        var hasHeartbeats = MeasureSteps(c);
        var problem = AwaitAllMembers(c);
        c.Profiler.Calibrate(c.Profile with { MajorityProblem = problem?.Text, IsQuorumTooSmall = problem is { IsTooSmall: true } });
        if (!hasHeartbeats)
            MeasureSteps(c); // A follower that had not joined yet got no heartbeats.

        // This comes before any further election, whose loser may be the node that stops responding.
        if (c.Abilities.ReportsLeader)
            c.Profiler.Calibrate(c.Profile with { Responses = ClientServiceCheck.Measure(c) });

        var heartbeatNs = c.Profile.HeartbeatNs;
        var elections = ElectionMeasurement.MeasureSome(c);
        var electionNs = Math.Max(elections.Select(each => each.Ns).Order().ElementAt(elections.Length / 2), 2 * heartbeatNs);

        // If nodes report no roles, the measured election may include client delays, so it says less about the timeout.
        var maxTickNs = Math.Max((c.Abilities.ReportsLeader ? 4 : 1) * heartbeatNs, electionNs / 50);
        c.Profiler.Calibrate(c.Profile with
        {
            IsMeasured = true,
            ElectionNs = electionNs,
            TickNs = Math.Min(Math.Clamp(electionNs / 12, heartbeatNs, maxTickNs), electionNs / 5),
        });
        if (c.Abilities.ReportsLeader)
        {
            ElectionMeasurement.MeasureTerms(c, elections);
            MeasureRoles(c);
            var isLate = c.Profile.AppliedOnlyRises && elections.All(each => each.HasCommitted);
            c.Profiler.Calibrate(c.Profile with { ShowsRoleAfterCommit = isLate });
        }

        MeasureReconnect(c);
        MeasureLeadership(c);
        MeasureDigests(c);
        c.Stabilize();
        Voters.AwaitReturn(c); // The measurements made nodes unreachable, so the system may have demoted them.
        var listsMembers = c.All.Count(node => c.Cluster.AskMembers(node.Name) is not null) > 1;
        var doDiffer = listsMembers && MemberListCheck.FindDifference(c, c.All) is not null;
        c.Profiler.Calibrate(c.Profile with { AreMembersComparable = listsMembers && !doDiffer, DoMembersDiffer = doDiffer });
        if (c.Abilities is not { ReportsLeader: true, OwnsClocks: true })
            return;
        var followers = c.Others(ClusterActions.LeaderAmong(c.All) ?? c.Stabilize());
        var exchanged = followers[0].CountFrom(followers[^1]);
        ElectionMeasurement.MeasureStability(c);
        if (exchanged() > 0 && c.Profile is { LeaderProblem: null, IsNeverWhole: false })
            LinkMeasurement.MeasureKeepalives(c);
        if (c.Profile is { NeedsKeepalives: true, NonLeaders.IsEmpty: false })
            MeasureLeadership(c); // Its elections had no keepalives.
        LinkMeasurement.MeasureStepDown(c);
    }

    /// <summary>Prepares a cluster for its scenario. The checks that need the calibration begin here.</summary>
    /// <param name="hasMeasured">Whether <see cref="Measure"/> has run on this cluster, and not on an earlier one.</param>
    public static void Finish(Conductor c, bool hasMeasured)
    {
        c.QuorumProblem = c.Profile.MajorityProblem is { } known ? new(known, c.Profile.IsQuorumTooSmall)
            : hasMeasured ? null : AwaitAllMembers(c);
        c.Profiler.EndCalibration();
    }

    /// <summary>
    /// Waits until the leader commits with any majority, and not with less. Until then some nodes may still be joining, or have no vote.
    /// </summary>
    /// <returns>Null, or how the quorum differs from a majority, for example because of a counting bug or a standby node.</returns>
    public static QuorumProblem? AwaitAllMembers(Conductor c)
    {
        for (var (waitedNs, pauseNs) = (0L, c.Profile.ElectionNs); ; waitedNs += pauseNs, pauseNs *= 2)
        {
            var leader = c.Stabilize();
            Voters.NoteFirstList(c, leader);
            var (problem, doAllCount) = TryMajorities(c, leader);
            var isOver = waitedNs > Math.Max(MaxPromotionNs, 15 * c.Profile.ElectionNs) || c.Abilities.Voters < c.All.Length;
            if (problem is null || doAllCount || isOver)
                return problem is { IsTooSmall: true } && MayHaveNonVoters(c, leader) ? problem with { IsTooSmall = false } : problem;
            c.Awaited = $"writes to commit with exactly a majority ({problem.Text})";
            var tickNs = Math.Max(c.Profile.TickNs, c.Profile.ElectionNs / 10);
            for (var ns = 0L; ns < pauseNs; ns += tickNs)
            {
                foreach (var node in c.All)
                    c.Tick(node, tickNs);
                c.Deliver(c.All);
            }
        }
    }

    /// <summary>Whether the leader lists fewer voters than nodes, or a fault at the first start may have kept one from joining.</summary>
    private static bool MayHaveNonVoters(Conductor c, Member leader) =>
        c.WasDisturbed || c.Cluster.AskMembers(leader.Name)?.Voters.Union([leader.Name]).Count() < c.All.Length;

    /// <summary>Finds the nodes that do not stay the leader even without faults, such as witnesses and nodes of low priority.</summary>
    private static void MeasureLeadership(Conductor c)
    {
        if (c is not { Abilities: { ReportsLeader: true, OwnsClocks: true }, Profile.IsNeverWhole: false, WasDisturbed: false })
            return;
        var nonLeaders = c.All.Where(node => !node.HasLed && !c.TryMakeLeader(node) && !c.TryMakeLeader(node))
            .Select(node => node.Name).ToList();
        c.Profiler.Calibrate(c.Profile with { NonLeaders = [.. nonLeaders] });
    }

    /// <summary>
    /// Measures the heartbeat interval and the delays of a healthy cluster, and estimates the election timeout from them.
    /// </summary>
    /// <returns>Whether heartbeats were seen.</returns>
    private static bool MeasureSteps(Conductor c)
    {
        var measuredNs = MeasureHeartbeat(c, c.Stabilize());
        var ns = measuredNs ?? c.Profile.TickNs;
        c.Profiler.Calibrate(c.Profile with { HeartbeatNs = ns, TickNs = ns, ElectionNs = Math.Max(1000 * MsNs, 6 * ns) });
        MeasureReaction(c);
        MeasureApply(c);
        return measuredNs is not null;
    }

    /// <returns>
    /// The problem, if any, and whether every follower was seen to count towards the quorum. If so, all are voters, and waiting would
    /// change nothing.
    /// </returns>
    private static (QuorumProblem? Problem, bool DoAllCount) TryMajorities(Conductor c, Member leader)
    {
        var (followers, needed) = (c.Others(leader), c.All.Length / 2);
        if (Groups(needed - 1).Take(needed > 1 ? followers.Length : 1).FirstOrDefault(CommitsAtOnce) is { } few)
        {
            var doAllCount = needed == 2 && Groups(1).All(CommitsAtOnce) && !CommitsAtOnce([]);
            if (doAllCount && c.All.Length % 2 == 0)
                return (null, true); // Two of four may commit, because an election needs three.
            return (new($"the majority is too small: {leader} acknowledged a write that had reached {Share(few)}", true), doAllCount);
        }

        return Groups(needed).FirstOrDefault(group => !CommitsWith(group)) is { } group
            ? (new($"{leader} did not commit a write with {Names(group)}, although together they are {Share(group)}",
                IsTooSmall: false), false)
            : (null, true);

        string Share(Member[] reached) => $"{reached.Length + 1} of {c.All.Length} nodes";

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
                c.Tick(leader, MsNs); // A node that writes asynchronously looks idle before it has replied.
            c.AwaitApplier(leader);
            c.Clients.Abandon(write);
            c.Exchange(leader, followers);
            return write.IsOk;
        }
    }

    /// <summary>
    /// Measures the heartbeat interval. It uses only one follower, because a reply from one may trigger a message to another.
    /// </summary>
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

    /// <summary>
    /// Finds the shortest time that a node needs after a delivery, so that a write commits while only the leader gets ticks.
    /// </summary>
    private static void MeasureReaction(Conductor c)
    {
        foreach (var ns in (long[])[0, c.Profile.TickNs / 4, c.Profile.TickNs, Math.Max(c.Profile.TickNs, 20 * MsNs)])
        {
            var leader = c.Stabilize();
            foreach (var node in c.All)
                node.ReconnectTicks = 0;
            c.Profiler.Calibrate(c.Profile with { ReactionNs = ns });
            if (c.WriteUntilOk(leader, c.Others(leader), elections: 0.5))
                return;
        }

        c.Profiler.Calibrate(c.Profile with { ReactionNs = 0 });
    }

    /// <summary>
    /// Measures how long a leader takes to apply a write. Each write follows the last response at once, so it waits for a whole period of
    /// any timer.
    /// </summary>
    private static void MeasureApply(Conductor c)
    {
        var (leader, longestNs, tickNs) = (c.Stabilize(), 0L, c.Profile.TickNs / 4);
        for (var sample = 0; sample < 3; sample++)
        {
            var (applied, write, waitedNs) = (leader.Applied, c.Clients.Write(leader, UnreadKey), 0L);
            while (!c.Exchange(leader, c.Others(leader), IsDone) && waitedNs < c.Profile.ElectionNs)
            {
                c.Tick(leader, tickNs);
                waitedNs += tickNs;
            }

            longestNs = write.IsOk && IsDone() ? Math.Max(longestNs, waitedNs) : longestNs;
            c.Clients.Abandon(write);

            bool IsDone() => !write.IsOpen && (applied is null || leader.Applied != applied);
        }

        c.Profiler.Calibrate(c.Profile with { ApplyNs = longestNs });
    }

    /// <summary>
    /// Measures the reconnection delay twice and keeps the second result, because the first reconnection may have no backoff.
    /// </summary>
    private static void MeasureReconnect(Conductor c)
    {
        var leader = c.Stabilize();
        Member[] pair = [leader, c.Others(leader)[0]];
        c.Awaited = $"{Names(pair)} to reconnect";
        c.EqualizeLogs(leader);
        Func<int>[] largest = [pair[0].LargestFrom(pair[1]), pair[1].LargestFrom(pair[0])];
        for (var round = 0; round < 2; round++)
        {
            c.Drive(leader, [], () => c.Network.Waiting(pair, pair).Length > 0, elections: 0.5);
            c.Network.Lose(pair, pair);
            var (received, waitedNs) = (pair[1].CountFrom(leader), 0L);
            for (; received() == 0 && waitedNs < MaxStepDownElections * c.Profile.ElectionNs; waitedNs += c.Profile.TickNs)
            {
                foreach (var node in c.All)
                    c.Tick(node);
                c.Deliver(c.All);
            }

            c.Profiler.Calibrate(c.Profile with { ReconnectNs = received() > 0 ? waitedNs : 0 });
        }

        c.Deliver(c.All);
        c.Profiler.Calibrate(c.Profile with { GreetingBytes = largest.Max(bytes => bytes()) });
    }

    /// <summary>
    /// Tests whether digests change with each write, and agree. The writes overwrite one key, so a mere key count does not pass.
    /// </summary>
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

        string[] witnesses =
            [.. c.Profile.NonLeaders.Where(node => digests.Where(e => e.Node == node).DistinctBy(e => e.Value).Count() <= 1)];
        digests.RemoveAll(each => witnesses.Contains(each.Node));
        var states = digests.Where(each => each.Node == leader.Name).Distinct().ToList();
        var problem =
            states.Count < 2 || states.DistinctBy(each => each.Value).Count() < states.Count ? Waivers.DigestConstant.Reason
            : digests.GroupBy(each => each.Position).Any(same => same.DistinctBy(each => each.Value).Count() > 1)
                ? DigestCheck.DiffersWithoutFault
            : null;
        c.Profiler.Calibrate(c.Profile with { HasDigests = problem is null, DigestProblem = problem, Witnesses = [.. witnesses] });
    }

    /// <summary>
    /// Whether an uncommitted write leaves the applied index unchanged. If not, the reported index is really the log length, which may
    /// decrease.
    /// </summary>
    private static bool AwaitsCommit(Conductor c, Member leader)
    {
        var (applied, write) = (leader.Applied, c.Clients.Write(leader, UnreadKey));
        c.Tick(leader);
        c.AwaitApplier(leader);
        var isStill = leader.Applied == applied;
        c.Deliver(c.All);
        c.Clients.Abandon(write);
        return isStill;
    }

    /// <summary>
    /// Measures what only a status shows: how followers apply entries, when a leader steps down, and whether PreVote is on.
    /// </summary>
    private static void MeasureRoles(Conductor c)
    {
        var leader = c.Stabilize();
        var lags = c.All.Any(node => node.Applied < leader.Applied);
        var isComparable = leader.Applied is not null && c.AwaitApplied(leader.Applied, elections: 2 * LongestTimeout);
        c.Profiler.Calibrate(c.Profile with { AppliedLags = lags, IsAppliedComparable = isComparable });
        c.Profiler.Calibrate(c.Profile with { LacksApplied = c.All.All(node => node.Applied is null) });
        c.Profiler.Calibrate(
            c.Profile with { AppliedOnlyRises = isComparable && c.Abilities.ChecksApplied && AwaitsCommit(c, c.Stabilize()) });

        leader = c.Stabilize();
        var (follower, term, startNs) = (c.Others(leader)[0], leader.Term, leader.TickedNs);
        c.Awaited = $"{leader} to step down";
        while (leader.Leads && leader.TickedNs - startNs < MaxStepDownElections * c.Profile.ElectionNs)
            c.Tick(leader, Math.Max(c.Profile.TickNs, (leader.TickedNs - startNs) / 10));
        c.Profiler.Calibrate(c.Profile with { StepDownNs = leader.Leads ? null : leader.TickedNs - startNs });
        c.Profiler.Calibrate(c.Profile with { CampaignsAtStepDown = !leader.Leads && leader.Term == term + 1 });
        c.StatusLag.During(c.Profile.StatusLagNs, () => MeasureCandidacy(c, leader, follower, term));
    }

    private static void MeasureCandidacy(Conductor c, Member leader, Member follower, long term)
    {
        c.TimeOut(follower);
        c.Profiler.Calibrate(c.Profile with { HasPreVotes = c.HasTerms && follower.Term == term });
        if (!c.HasTerms || !leader.Leads || follower.Term <= term)
            return;

        // The leader's heartbeats stay held, because a reply to one would depose it. It only gets time to handle the RequestVote.
        c.Network.Release(c.Network.Waiting([follower], [leader]));
        c.AwaitApplier(leader);
        c.Profiler.Calibrate(c.Profile with { LeaderIgnoresCandidates = leader.Leads && leader.Term == term });
    }
}

/// <summary>Evidence that the commit quorum is not exactly a majority of the nodes.</summary>
/// <param name="IsTooSmall">Whether fewer nodes than a majority were enough, and nothing indicates that some nodes are non-voters.</param>
internal sealed record QuorumProblem(string Text, bool IsTooSmall);
