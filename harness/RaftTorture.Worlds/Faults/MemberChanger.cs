using RaftTorture.Kv.Api;

namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Removes and re-adds members. A change is confirmed by the member lists of a majority, not by the reply to the request.
/// </summary>
internal sealed class MemberChanger(IReadOnlyDictionary<string, INode> nodes, MembershipBehavior rules)
{
    /// <summary>If a leader still lists itself this long after it was asked to remove itself, it is assumed to refuse.</summary>
    private static readonly TimeSpan OwnRemovalTime = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The nodes whose removal was requested while the leader listed them, each with the highest commit index before the request.
    /// </summary>
    private readonly ConcurrentDictionary<string, long> _askedToRemove = new(StringComparer.Ordinal);

    /// <inheritdoc cref="MembershipBehavior.IsForGood"/>
    public bool IsRemovalForGood => rules.IsForGood;

    /// <inheritdoc cref="MembershipBehavior.AddsBeforeStart"/>
    public bool AddsBeforeStart { get; private set; } = rules.AddsBeforeStart;

    /// <summary>Whether <see cref="AddsBeforeStart"/> is known to be right for this system, as opposed to being a guess.</summary>
    public bool KnowsOrder { get; private set; } = !rules.IsGuessed || rules.JoinsByItself;

    public void LearnOrder(bool addsBeforeStart) => (AddsBeforeStart, KnowsOrder) = (addsBeforeStart, true);

    /// <summary>Removes a member. Confirmed if a majority of the remaining members no longer lists it and still commits entries.</summary>
    /// <remarks>
    /// A node that is missing although its removal was never requested does not confirm it, because the lists may be misread.
    /// </remarks>
    public async Task<FaultEffect> ShrinkAsync(INode node, CancellationToken cancellation)
    {
        var before = await ClusterStatus.TakeAsync(nodes.Values, cancellation);
        long? commitAtRemoval = null;
        var (askedItself, handovers) = (new Stopwatch(), 0);
        return await AdminRequestRetry.RunAsync(TryAsync, cancellation, rules.Patience);

        async Task<FaultEffect?> TryAsync(AdminRequestRetry retry)
        {
            var seen = await ClusterStatus.TakeAsync(nodes.Values, cancellation);
            if (LeaderOf(seen, retry) is not { } leader)
                return null;
            var lack = IsMember(leader, node.Id) ? $"{leader.Id} still lists {node.Id}" : "no majority has committed the removal";
            retry.ReportProgress((leader.Id, leader.Term, IsMember(leader, node.Id)), lack);
            commitAtRemoval = IsMember(leader, node.Id) ? null : commitAtRemoval ?? leader.Commit;
            if (commitAtRemoval is { } commit)
                return WhenRemoved(node.Id, seen, commit, retry);
            _askedToRemove[node.Id] = before.HighestCommit;
            if (rules.LeaveSignal is { } signal)
            {
                retry.Record(node.Id, signal, await node.LeaveAsync(Signals.Parse(signal), isTraced: false, cancellation));
                return null;
            }

            if (leader.Id == node.Id && rules.IsGuessed && askedItself.Elapsed > OwnRemovalTime)
            {
                await DeposeAsync(node, handovers++ == 0 ? seen.Successor : null, retry, cancellation);
                askedItself.Restart();
                return null;
            }

            if (leader.Id == node.Id)
                askedItself.Start();
            await AskAsync(leader.Id, MemberChange.Remove, node.Id, retry, cancellation);
            return null;
        }
    }

    /// <summary>Adds a stopped node as a learner. Confirmed if a majority lists it.</summary>
    public Task<FaultEffect> AddAsync(INode node, CancellationToken cancellation) => AdminRequestRetry.RunAsync(
        async retry =>
        {
            var seen = await ClusterStatus.TakeAsync(nodes.Values, cancellation);
            if (seen.Majority(member => IsMember(member, node.Id)) is { } majority)
                return new FaultEffect(true, $"{node.Id} is a member according to {Names(majority)}");
            retry.ReportProgress(node.Id, $"no majority lists {node.Id} as a member");
            if (LeaderOf(seen, retry) is { } leader && !IsMember(leader, node.Id))
                await AskAsync(leader.Id, MemberChange.AddLearner, node.Id, retry, cancellation);
            return null;
        },
        cancellation,
        rules.Patience);

    /// <summary>
    /// Adds a node again, first as a learner, then as a voter once it has caught up. Steps that are already done are skipped.
    /// </summary>
    /// <remarks>
    /// Confirmed if a majority lists it as a voter, and it has applied everything that was committed when this was first observed.
    /// </remarks>
    public async Task<FaultEffect> GrowAsync(INode node, CancellationToken cancellation)
    {
        if (!node.IsRunning)
            return new FaultEffect(false, $"{node.Id} is down or paused, so it cannot catch up");
        var target = long.MaxValue;
        return await AdminRequestRetry.RunAsync(TryAsync, cancellation, rules.Patience);

        async Task<FaultEffect?> TryAsync(AdminRequestRetry retry)
        {
            var seen = await ClusterStatus.TakeAsync(nodes.Values, cancellation);
            if (seen.Majority(member => member.Voters.Contains(node.Id)) is not { } majority)
                return await AskToGrowAsync(node.Id, seen, retry, cancellation);
            _askedToRemove.TryRemove(node.Id, out _);
            target = Math.Min(target, seen.HighestCommit);
            return WhenCaughtUp(node.Id, seen.Of(node.Id), target, majority, retry);
        }
    }

    /// <summary>Deposes a leader by a leadership transfer or, if that fails, by pausing it until another node is elected.</summary>
    private async Task DeposeAsync(INode leader, string? successor, AdminRequestRetry retry, CancellationToken cancellation)
    {
        var reply = successor is null ? null : await leader.Admin.TransferAsync(successor, cancellation);
        if (reply is not null)
            retry.Record(leader.Id, "transfer", reply);
        if (reply is AdminReply.Ok || !leader.IsRunning)
            return;
        retry.Record($"{leader.Id} was paused, so that another node leads");
        await leader.SendAsync(Signal.Stop, cancellation);
        try
        {
            var others = nodes.Values.Where(node => node != leader).ToList();
            await Waits.UntilAsync(
                async () => (await ClusterStatus.TakeAsync(others, cancellation)).Leader is not null,
                rules.Patience / 2, PollInterval, cancellation);
        }
        finally
        {
            await leader.SendAsync(Signal.Continue, CancellationToken.None);
        }
    }

    /// <param name="commitAtRemoval">The leader's commit index when it was first seen not to list the node.</param>
    private FaultEffect? WhenRemoved(string node, ClusterStatus seen, long commitAtRemoval, AdminRequestRetry retry)
    {
        if (!_askedToRemove.TryGetValue(node, out var commitBefore))
        {
            retry.Record($"{seen.Leader!.Id} does not list {node}, although its removal was not asked for");
            return null;
        }

        if (seen.Majority(member => !IsMember(member, node), KeepsUp) is not { } majority)
            return null;
        var commits = ClusterStatus.HasApplied(seen.Leader!) ? $", committed from {commitBefore} to {seen.HighestCommit}" : "";
        return new FaultEffect(true, $"{node} is not a member according to {Names(majority)}{commits}, after {retry.ElapsedMs:0} ms");

        // Without indexes, only a member's own list shows that it has the entry.
        bool KeepsUp(NodeStatusDto member) => ClusterStatus.HasApplied(member)
            ? member.Commit > commitBefore && (ClusterStatus.ListsMembers(member) || member.Commit >= commitAtRemoval)
            : ClusterStatus.ListsMembers(member) && member.Term == seen.Leader!.Term;
    }

    private async Task<FaultEffect?> AskToGrowAsync(
        string node, ClusterStatus seen, AdminRequestRetry retry, CancellationToken cancellation)
    {
        if (LeaderOf(seen, retry) is not { } leader)
            return null;
        var lack = leader.Voters.Contains(node) ? $"no majority lists {node} as a voter"
            : !leader.Learners.Contains(node) ? $"{leader.Id} does not list {node} as a member"
            : $"{node} is still a learner{(rules.PromotesByItself ? ", and 'operator' has no 'promote'" : "")}";
        var advice = rules.IsGuessed ? " (if a new member takes longer, raise 'liveness-seconds')" : "";
        retry.ReportProgress((leader.Id, leader.Term, lack, seen.Of(node)?.Applied), lack + advice);
        if (leader.Learners.Contains(node) && !rules.PromotesByItself)
            await AskAsync(leader.Id, MemberChange.Promote, node, retry, cancellation);
        else if (!IsMember(leader, node) && !rules.JoinsByItself)
            await AskAsync(leader.Id, MemberChange.AddLearner, node, retry, cancellation);
        return null;
    }

    private static FaultEffect? WhenCaughtUp(
        string node, NodeStatusDto? back, long target, IReadOnlyList<string> majority, AdminRequestRetry retry)
    {
        var voter = $"{node} is a voter according to {Names(majority)}";
        retry.ReportProgress(
            (target, back?.Applied),
            back is null ? $"{voter}, but reports no status" : $"{voter}, but has applied {back.Applied} of {target}");
        return back?.Applied >= target
            ? new FaultEffect(true, $"{voter}{ClusterStatus.DescribeProgress(back, target)}, after {retry.ElapsedMs:0} ms")
            : null;
    }

    private async Task AskAsync(string leader, string change, string node, AdminRequestRetry retry, CancellationToken cancellation) =>
        retry.Record(leader, $"{change} {node}", await nodes[leader].Admin.ChangeMembersAsync(change, node, cancellation));

    /// <returns>Null if there is no leader, or if its members are not known.</returns>
    private static NodeStatusDto? LeaderOf(ClusterStatus seen, AdminRequestRetry retry)
    {
        if (seen.Leader is { } leader && ClusterStatus.ListsMembers(leader))
            return leader;
        retry.Record(seen.Leader is null ? "there is no leader" : $"the members in the status of {seen.Leader.Id} cannot be read");
        return null;
    }

    private static bool IsMember(NodeStatusDto status, string node) => status.Voters.Contains(node) || status.Learners.Contains(node);

    private static string Names(IReadOnlyList<string> nodes) => string.Join(' ', nodes);
}
