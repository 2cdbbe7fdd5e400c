using RaftTorture.Kv.Api;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems;
using RaftTorture.TestKit;
using RaftTorture.Worlds.Faults;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Faults;

/// <summary>
/// A confirmed removal lets the harness erase a disk, so it must have been both requested and observed. In these tests n1 is the leader and
/// n3 is removed.
/// </summary>
public sealed class RemovalEvidenceTests
{
    private static readonly string[] Three = ["n1", "n2", "n3"], Two = ["n1", "n2"];

    [Test]
    public async Task A_removal_is_requested_and_confirmed_if_only_the_leader_lists_members()
    {
        var effect = await RemoveAsync((node, isAsked) => (node != "n1" ? [] : isAsked ? Two : Three, isAsked ? 6 : 5), Hang.Limit);

        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        Assert.That(effect.Evidence, Does.StartWith("n3 is not a member according to n1,").And.Contain("n1 on remove n3: ok"));
    }

    [Test]
    public async Task Followers_with_empty_member_lists_do_not_outvote_a_leader_that_still_lists_the_node() =>
        Assert.That((await RemoveAsync((node, isAsked) => (node == "n1" ? Three : [], isAsked ? 6 : 5))).Confirmed, Is.False);

    [Test]
    public async Task A_removal_is_not_confirmed_by_empty_member_lists_of_followers_that_have_not_committed_it()
    {
        var effect = await RemoveAsync((node, isAsked) => node == "n1" ? (isAsked ? Two : Three, isAsked ? 9 : 5) : ([], isAsked ? 6 : 5));

        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [Test]
    public async Task A_node_that_was_never_listed_does_not_count_as_removed()
    {
        var commit = 0;
        var effect = await RemoveAsync((_, _) => (Two, ++commit));

        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("n1 does not list n3, although its removal was not asked for"));
    }

    [Test]
    public async Task No_removal_is_requested_from_a_leader_whose_member_list_is_unknown()
    {
        var effect = await RemoveAsync((_, _) => ([], 5));

        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("the members in the status of n1 cannot be read").And.Not.Contain("on remove"));
    }

    [Test]
    public async Task A_join_that_is_not_confirmed_says_what_is_missing()
    {
        var nodes = Three.ToDictionary(id => id, INode (id) => new ScriptedNode(id, () => (Two, 5), () => { }));
        var injector = new MemberChanger(nodes, new MembershipBehavior(IsForGood: true, TimeSpan.FromMilliseconds(200)));

        Assert.That((await injector.GrowAsync(nodes["n3"], default)).Evidence, Does.Contain("n1 does not list n3 as a member"));
    }

    [Test]
    public async Task A_learner_that_is_promoted_without_a_command_gets_no_request([Values] bool promotesByItself)
    {
        var isAsked = false;
        var nodes = Three.ToDictionary(
            id => id, INode (id) => new ScriptedNode(id, () => (Two, 5), () => isAsked = true) { Learner = "n3" });
        var behavior = new MembershipBehavior(IsForGood: true, TimeSpan.FromMilliseconds(200)) { PromotesByItself = promotesByItself };

        await new MemberChanger(nodes, behavior).GrowAsync(nodes["n3"], default);

        Assert.That(isAsked, Is.EqualTo(!promotesByItself));
    }

    [Test]
    public async Task A_signal_goes_to_the_member_that_is_to_leave()
    {
        var left = new List<string>();
        var nodes = Three.ToDictionary(id => id, INode (id) => new ScriptedNode(id, () => left is [] ? (Three, 5) : (Two, 6), () => { })
        {
            OnSignal = signal => left.Add($"{id} {signal.Name}"),
        });
        var injector = new MemberChanger(nodes, new MembershipBehavior(IsForGood: true, Hang.Limit) { LeaveSignal = "SIGINT" });

        Assert.That((await injector.ShrinkAsync(nodes["n3"], default)).Confirmed, Is.True);
        Assert.That(left, Is.EqualTo(["n3 SIGINT"]));
    }

    /// <param name="report">The voters and the commit index of a node, before and after the removal was asked for.</param>
    private static Task<FaultEffect> RemoveAsync(Func<string, bool, (string[] Voters, long Commit)> report, TimeSpan? timeout = null)
    {
        var isAsked = false;
        var nodes = Three.ToDictionary(id => id, INode (id) => new ScriptedNode(id, () => report(id, isAsked), () => isAsked = true));
        var behavior = new MembershipBehavior(IsForGood: true, timeout ?? TimeSpan.FromMilliseconds(200));
        return new MemberChanger(nodes, behavior).ShrinkAsync(nodes["n3"], default);
    }

    private sealed class ScriptedNode(string id, Func<(string[] Voters, long Commit)> report, Action onChange) : INode, INodeApi, IAdminApi
    {
        public string Id => id;

        public NodeEndpoint Endpoint => throw new NotSupportedException();

        public string? Learner { get; init; }

        public Action<Signal>? OnSignal { get; init; }

        public INodeProcess? Process => null;

        public bool IsRunning => true;

        public INodeApi Api => this;

        public IAdminApi Admin => this;

        public Task<NodeStatusDto?> StatusAsync(CancellationToken cancellation)
        {
            var (voters, commit) = report();
            var role = id == "n1" ? "leader" : "follower";
            return Task.FromResult<NodeStatusDto?>(new(id, Term: 1, role, commit, commit, "n1", Pid: 0)
            {
                Voters = voters,
                Learners = Learner is null ? [] : [Learner],
            });
        }

        public Task<AdminReply> LeaveAsync(Signal signal, bool isTraced, CancellationToken cancellation)
        {
            OnSignal!(signal);
            return Task.FromResult<AdminReply>(new AdminReply.Ok());
        }

        public Task<AdminReply> ChangeMembersAsync(string change, string node, CancellationToken cancellation)
        {
            onChange();
            return Task.FromResult<AdminReply>(new AdminReply.Ok());
        }

        public Task<bool> IsHealthyAsync(CancellationToken cancellation) => throw new NotSupportedException();

        public Task SendAsync(Signal signal, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<bool?> IsStoppedAsync(CancellationToken cancellation) => throw new NotSupportedException();

        public Task<AdminReply> TransferAsync(string? to, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<AdminReply> SnapshotAsync(CancellationToken cancellation) => throw new NotSupportedException();
    }
}
