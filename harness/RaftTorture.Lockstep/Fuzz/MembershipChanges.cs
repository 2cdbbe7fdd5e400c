using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Replaces members as an operator would. Each replacement can stop at any stage, and two can overlap.</summary>
/// <remarks>
/// The response to a command is not trusted. A change counts as committed when a leader has listed it, and has then acknowledged a write in
/// the same term. Only then is a removed node wiped.
/// </remarks>
internal sealed class MembershipChanges(Conductor c)
{
    /// <summary>A leader may refuse a change for a while, as etcd does for 5 s after it has lost contact to a member.</summary>
    private const long MaxChangeNs = 20_000 * MsNs;

    private readonly List<Replacement> _all = [];

    private long _lastLeaderNs;

    /// <summary>Whether a replacement is unfinished. If an episode ends in that state, its cluster cannot be reused.</summary>
    public bool IsOpen => Open.Any();

    /// <summary>Whether a change that never completes is a finding. It is not until such changes have worked without faults.</summary>
    public bool MustSucceed { get; set; } = true;

    /// <summary>The time that has passed while the operator waited.</summary>
    public long NowNs { get; private set; }

    public MembershipRequests Requests => field ??= new(c, this);

    public MembershipCheck Check => field ??= new(c, this);

    public IReadOnlyList<Replacement> Replacements => _all;

    public bool HasAny => _all.Count > 0;

    /// <summary>Whether <see cref="RequestUntil"/> is waiting to retry after a refusal. Messages are not counted as steps then.</summary>
    public bool IsWaitingToRetry { get; private set; }

    /// <summary>The unfinished replacements, the most advanced first, because most systems make one change at a time.</summary>
    public IEnumerable<Replacement> Open => _all.Where(each => each.Stage != Stage.Done).OrderByDescending(each => each.Stage);

    /// <summary>
    /// The nodes that run. A removed node does not, because its elections would disrupt the rest (thesis, section 4.2.3).
    /// </summary>
    public Member[] ActiveNodes =>
        [.. c.Others([.. Open.Where(each => each is { Stage: Stage.Removing, IsShown: true, Node.Leads: false }).Select(e => e.Node)])];

    public Member? Leader => ClusterActions.LeaderAmong(ActiveNodes);

    public bool AddsBeforeStart => c.Profile.AddsBeforeStart ?? c.Abilities.AddsBeforeStart;

    /// <summary>Whether one of the last two voters is being removed.</summary>
    private bool IsShrinking => c.All.Length == Episode.NodeCount && Open.Count() == 2 && Open.Any(each => each.Stage == Stage.Removing);

    private bool IsOrderUnknown => c.Abilities.IsOrderGuessed && c.Profile.AddsBeforeStart is null;

    private long LimitNs => Math.Max(Math.Max(MaxChangeNs, c.LivenessNs), 20 * c.Profile.ElectionNs);

    /// <summary>The ticks between two status queries after a refusal, because a query costs more than a tick.</summary>
    private int TicksOfRetry => c.Profile.Ticks(0.25);

    /// <summary>Registers the replacement of a node, without sending a request yet.</summary>
    /// <param name="leavesOneVoter">Whether it is the second of three nodes to be removed, after the first was wiped.</param>
    /// <returns>Null if it is being replaced already, if too many others are, or if it <see cref="Member.WasOnlyVoter"/>.</returns>
    /// <exception cref="SetupFailedException">The members cannot be read.</exception>
    public Replacement? Begin(Member node, bool leavesOneVoter = false)
    {
        // In a cluster of five, two wiped nodes and one that missed their removal would be a majority without the data.
        var maxOpen = c.All.Length == 4 || leavesOneVoter ? 2 : 1;
        if (node.WasOnlyVoter || Open.Any(each => each.Node == node) || Open.Count() >= maxOpen)
            return null;
        if (!HasAny && !c.WasDisturbed && ClusterActions.LeaderAmong(c.All) is { } leader)
        {
            var members = c.Cluster.AskMembers(leader.Name);
            SetupFailedException.RequirePrerequisite(
                members is not null, "'voters' under 'leader' in the target file, with an entry for each node");
            SetupFailedException.Require(c.All.All(each => members!.Has(each.Name)), $"{leader} lists only the {members}");
        }

        (node.IsLeaving, node.IsBeingReplaced, node.WasReplaced) = (true, true, true);
        foreach (var other in c.Others(node))
            other.WasInSmallCluster |= c.Abilities.Voters >= c.All.Length;
        c.Cluster.AllowCleanExit(node.Name);
        _all.RemoveAll(each => each.Node == node);
        _all.Add(new Replacement(node));
        return _all[^1];
    }

    /// <summary>Like <see cref="Begin"/>, for a script that cannot continue without the replacement.</summary>
    /// <exception cref="SetupFailedException">The node cannot be removed.</exception>
    public Replacement Require(Member node, bool leavesOneVoter = false) => Begin(node, leavesOneVoter) ?? throw new SetupFailedException(
        $"{node} cannot be removed {(node.WasOnlyVoter ? "because it was once the only voter" : "while another node is being replaced")}");

    /// <summary>Takes the next step of the most advanced replacement: shuts a node down, starts it, or sends one request.</summary>
    /// <returns>Whether it has sent a request.</returns>
    public bool TryContinue(Member? node = null)
    {
        if (Open.FirstOrDefault(each => each.Node == (node ?? each.Node)) is not { } next)
            return false;
        while (next.Stage != Stage.Done && TryAdvance(next))
            Observe();
        if (next.Stage == Stage.Done || ClusterActions.LeaderAmong(c.All) is not { } leader || !Requests.NeedsRequest(next))
            return false;
        Requests.Ask(next, leader);
        Requests.AddToTimeline(next, $"Meanwhile {leader}");
        return true;
    }

    /// <summary>
    /// Runs the cluster and retries the current change of a replacement until a condition holds. The stage does not advance.
    /// </summary>
    public void RequestUntil(Replacement replacement, Func<bool> until)
    {
        c.Awaited = $"'{replacement.Field}' of {replacement.Node}";
        for (var endNs = NowNs + LimitNs; NowNs < endNs && !until();)
        {
            Observe();
            Requests.AskIfDue(replacement);
            IsWaitingToRetry = replacement is { WasRefused: true, IsShown: false };
            var ticks = IsWaitingToRetry ? TicksOfRetry : 1;
            for (var tick = 0; tick < ticks; tick++, NowNs += c.Profile.TickNs)
                c.Elapse(c.All, (double)c.Profile.TickNs / c.Profile.ElectionNs, IsWaitingToRetry ? null : until);
            IsWaitingToRetry = false;
        }
    }

    /// <summary>Whether a node lists the current change. If followers report no members, the leader's list counts instead.</summary>
    public bool IsKnownTo(Replacement replacement, Member node)
    {
        if (c.Cluster.AskMembers(node.Name) is { } list)
            return replacement.IsShownBy(list);
        return replacement is { Request.IsOpen: false, IsShown: true };
    }

    /// <summary>Returns a condition that holds when a new member has the entries that the leader has now.</summary>
    /// <remarks>
    /// Without an applied index, the leader must list it, and it must have heard only short messages for an election timeout. No write can
    /// show it, because a learner is not part of any majority.
    /// </remarks>
    public Func<bool> WatchCatchUp(Replacement addition, Member leader)
    {
        var node = addition.Node;
        if (leader.Applied is { } applied)
            return () => node.Applied >= applied;
        var lastBytes = Received();
        var quietSinceNs = NowNs;
        var hasHeard = false;
        return () =>
        {
            var newBytes = Received() - lastBytes;
            lastBytes += newBytes;
            if (!addition.IsShown || !hasHeard || newBytes >= c.Clients.MarkedBytes)
                quietSinceNs = NowNs;
            hasHeard |= addition.IsShown && newBytes > 0;
            return NowNs - quietSinceNs > c.Profile.ElectionNs;
        };

        long Received() => c.All.Sum(node.ReceivedFrom);
    }

    /// <summary>Reads the leader's member list. It is also called before each fault, which may destroy what the leader knew.</summary>
    public void Observe()
    {
        if (IsOpen && Leader is { } leader && c.Cluster.AskMembers(leader.Name) is { } list)
        {
            _lastLeaderNs = NowNs;
            foreach (var each in Open)
            {
                each.IsShown = each.IsShownBy(list);
                if (each is { Stage: Stage.Removing, IsShown: true, Attempts: > 0, Evidence: null } && c.Profile.ListsCommittedRemovals)
                    each.Evidence = $"{leader} has committed the removal of {each.Node}";
            }
        }

        // Without a leader for this long, the removal may have been lost, and the election may need the removed node.
        foreach (var each in Open.Where(_ => NowNs - _lastLeaderNs > 2 * LongestTimeout * c.Profile.ElectionNs))
            each.IsShown = false;
    }

    /// <summary>Advances the members' clocks until a write succeeds.</summary>
    /// <returns>The node that acknowledged it.</returns>
    /// <exception cref="FindingException">No write succeeds.</exception>
    public Member AwaitWrite()
    {
        c.Awaited = "the members to accept requests";
        var deadline = new Deadline(c);
        var write = new ProbeWrite(c, deadline);
        while (!write.IsOkAt(ActiveNodes))
        {
            Observe();

            // A voter that was added before it started may be needed for the majority.
            foreach (var each in Open.Where(each => each is { Stage: Stage.Empty, IsShown: true }).ToList())
                Start(each);
            Tick(deadline, () => $"no write succeeded at {Member.Names(ActiveNodes)}, which are all the running members");
        }

        deadline.End();
        return write.Node;
    }

    /// <summary>Completes all replacements, and checks the cluster after each removal, when it is smallest.</summary>
    /// <inheritdoc cref="Reach"/>
    public void Restore()
    {
        // In a cluster of three, a wiped node rejoins only after the other removal. Otherwise it would learn of voters that are gone.
        foreach (var each in Open.Where(each => IsShrinking && each.Stage == Stage.Removing).ToList())
            Reach(each, Stage.Empty);
        foreach (var each in Open.ToList())
        {
            if (each.Stage == Stage.Removing)
            {
                Reach(each, Stage.Empty);
                Check.Run();
            }

            Reach(each, Stage.Done);
        }

        if (c.WasDisturbed)
            c.Checks.Complete(CommandCheck.Definition);
    }

    /// <summary>Drives a replacement until it reaches a stage. Other replacements that were already requested continue too.</summary>
    /// <exception cref="FindingException">A change that worked before the faults never completes.</exception>
    /// <exception cref="SetupFailedException">A change never completes, but the faults cannot be blamed for that.</exception>
    public void Reach(Replacement replacement, Stage stage)
    {
        while (replacement.Stage < stage)
        {
            var isBlamed = MustSucceed && c.WasDisturbed && c.Profile.CommandNs.GetValueOrDefault(Commands.Remove) is not null
                && !(replacement.Stage == Stage.Removing && c.Abilities.LeavesByItself);
            var deadline = new Deadline(c) { Symptom = CommandCheck.StuckCommand, MinLimitNs = 2 * LimitNs };
            var startNs = NowNs;
            for (var tick = 1; !TryAdvance(replacement);)
            {
                c.Awaited = $"'{replacement.Field}' of {replacement.Node}";
                var isOverdue = NowNs - startNs > LimitNs;
                if (isOverdue && replacement.Stage == Stage.Empty && IsOrderUnknown)
                {
                    Start(replacement);
                    break;
                }

                if (isOverdue)
                    HandleOverdue(replacement, isBlamed);
                Requests.AskIfDue(replacement);
                for (var end = tick + (replacement.WasRefused ? TicksOfRetry : 1); tick < end; tick++)
                {
                    if (tick % c.Profile.Ticks(LongestTimeout) == 0)
                        Unblock(replacement);
                    Tick(deadline, () => $"{replacement.Failure}, although that worked before the faults");
                    c.Deliver(ActiveNodes);
                }
            }

            deadline.End();
        }
    }

    /// <summary>Gives up a change that takes too long, unless the faults can be blamed for that.</summary>
    private void HandleOverdue(Replacement replacement, bool isBlamed)
    {
        var isDropped = c.All.Any(node => node.Membership == Membership.Removed
            || (node.Membership == Membership.Learner && node != replacement.Node));
        if (isDropped || !isBlamed)
            throw GiveUp(isDropped ? Waivers.CommandBlocked : Waivers.CommandUnreliable, "a membership change", replacement.Failure);

        // A fault may have lost the request of a new member that asks to join by itself. An operator can repeat it only by a restart.
        if (!c.Abilities.JoinsByItself || replacement is not { Stage: >= Stage.Adding, HasRestartedLast: false })
            return;
        c.AddToTimeline($"{replacement.Node} has not joined, so the operator restarts it.");
        c.Processes.Restart(replacement.Node, tail: null, ActiveNodes);
        replacement.HasRestartedLast = true;
    }

    /// <summary>Waives a check, and returns the exception that ends the episode.</summary>
    public SetupFailedException GiveUp(Waiver waiver, string detail, string message)
    {
        c.Checks.Waive(waiver, detail);
        return new SetupFailedException(message) { IsWaived = true };
    }

    private void Tick(Deadline deadline, Func<string> whatFailed)
    {
        // A removed node may stop before the last voter has persisted the commit of that removal. That voter then lacks a majority.
        var before = deadline.TickedNs;
        if (IsShrinking && Math.Min(before, NowNs - _lastLeaderNs) > 4 * LongestTimeout * c.Profile.ElectionNs
            && c.Others().Any(node => !node.IsLeaving && c.Cluster.AskMembers(node.Name) is not { Voters.Count: 1 }))
        {
            throw GiveUp(Waivers.CommandBlocked, "the last two voters lost their leader, and the removed one need not vote", whatFailed());
        }

        deadline.Tick(ActiveNodes, whatFailed);
        NowNs += deadline.TickedNs - before;
    }

    /// <summary>Provides what a change may be waiting for: a write in the leader's term, or the completion of another change.</summary>
    private void Unblock(Replacement waiting)
    {
        // A leader that was re-elected between two status queries gets no request until it has acknowledged a write.
        foreach (var claimant in ActiveNodes.Where(node => node is { ClaimsToLead: true, IsClaimDoubtful: true }))
        {
            if (c.WriteUntilOk(claimant, [.. ActiveNodes.Except([claimant])], elections: 1))
                c.Status.ConfirmClaim(claimant);
        }

        if (waiting is { Stage: Stage.Removing, Evidence: not null })
            Check.RequireKept();
        else if (Leader is { } leader)
            c.WriteUntilOk(leader, [.. ActiveNodes.Except([leader])], elections: 1);
        foreach (var other in Open.Where(each => each != waiting && each is { Attempts: > 0 }).ToList())
        {
            if (!TryAdvance(other))
                Requests.AskIfDue(other);
        }
    }

    /// <summary>Moves a replacement to its next stage if the current change is committed.</summary>
    public bool TryAdvance(Replacement replacement)
    {
        var node = replacement.Node;
        if (replacement.Stage == Stage.Empty && !AddsBeforeStart && !replacement.IsAddedFirst)
            return Leader is not null && Start(replacement);
        Observe();
        if (!replacement.IsShown || replacement.IsBehind || (replacement.Stage == Stage.Adding && node.IsIsolated))
            return false;
        if (replacement.Stage == Stage.Empty && c.Others() is [_])
            return Start(replacement); // Once the only voter has added a second, it cannot commit without that node.
        if (Leader is not { } leader || !IsCommitted(leader))
            return false;
        if (replacement is { Stage: Stage.Removing, Attempts: 0 })
        {
            // A cluster may remove an unreachable node by itself, before the operator has asked for that.
            SetupFailedException.Require(node.WasUnreachable, $"{node} is not a member, although nobody removed it");
            throw GiveUp(Waivers.CommandBlocked, "a membership change", $"the cluster removed {node} while it was unreachable");
        }

        var list = c.Cluster.AskMembers(leader.Name)!;
        c.AddToTimeline($"The configuration on {leader} has {list}, and {leader} acknowledges a write.");
        replacement.Evidence = $"{leader} has acknowledged a write while it listed the {list}";
        MemberListCheck.Compare(c, [.. ActiveNodes.Where(each => each.IsPresent && !each.IsLeaving)]);
        if (replacement.Stage == Stage.Removing)
        {
            // A voter that the cluster has dropped may have missed this removal. With the wiped node it would be a majority without data.
            if (Array.Find(c.All, each => each.MayBeDropped && !list.Has(each.Name)) is { } dropped)
                throw GiveUp(Waivers.CommandBlocked, "a membership change", $"the cluster removed {dropped} while it was unreachable");
            c.Processes.Wipe(node);
            replacement.Enter(Stage.Empty);
            Requests.AwaitAnswers(replacement);
            return true;
        }

        if (IsOrderUnknown)
            c.Profiler.NoteAddsBeforeStart(replacement.Stage == Stage.Empty);
        if (replacement.Stage == Stage.Empty)
            return Start(replacement);
        node.IsBeingReplaced = false;
        Voters.MarkReachable(c, node);
        replacement.Applied = c.Profile.IsAppliedComparable ? leader.Applied : null;
        replacement.Enter(list.Voters.Contains(node.Name) ? Stage.Done : Stage.Promoting);

        // A new voter catches up before the next change, or the up-to-date nodes may not be a majority (thesis, section 4.2.1).
        if (replacement.Stage == Stage.Done)
        {
            c.Elapse(ActiveNodes, (replacement.Applied is null ? 1 : 4) * LongestTimeout, () => node.Applied >= replacement.Applied);
            Requests.AwaitAnswers(replacement);
        }

        return true;

        bool IsCommitted(Member by)
        {
            var term = by.Term;
            return !(by == node && replacement.Stage == Stage.Removing) && c.WriteUntilOk(by, [.. ActiveNodes.Except([by])], elections: 1)
                && by.Leads && by.Term == term && c.Cluster.AskMembers(by.Name) is { } after && replacement.IsShownBy(after);
        }
    }

    /// <returns>False if the start failed, so that the node must be added first.</returns>
    private bool Start(Replacement replacement)
    {
        var wasPeerBehind = replacement.IsShown && !IsListedByAll(replacement.Node);
        if (c.Processes.Join(replacement.Node) is not { } failure)
        {
            replacement.Enter(Stage.Adding);
            return true;
        }

        // The start command names all nodes as members, and the node may compare that with the cluster, as etcd does.
        if (!IsOrderUnknown && Open.Any(each => each != replacement && (each.Stage > Stage.Removing || each.Attempts > 0)))
            throw GiveUp(Waivers.CommandBlocked, "a new member did not start; its peer list may name a removed node", failure);
        if (wasPeerBehind)
            return StartAgain(replacement, failure);
        SetupFailedException.Require(IsOrderUnknown && replacement is { IsAddedFirst: false, Attempts: 0 }, failure);
        c.Processes.Wipe(replacement.Node);
        replacement.IsAddedFirst = true;
        return false;
    }

    /// <summary>
    /// Starts a new member again once all nodes list it, as an operator would. It may have asked a node that had not applied its addition
    /// yet, for example after a restart.
    /// </summary>
    private bool StartAgain(Replacement replacement, string failure)
    {
        var node = replacement.Node;
        c.Processes.Wipe(node);
        c.AddToTimeline($"{node} did not start, while some nodes did not list it yet. The operator waits for them.");
        return c.Elapse(ActiveNodes, 4 * LongestTimeout, () => IsListedByAll(node)) ? Start(replacement)
            : throw GiveUp(Waivers.CommandBlocked, "a new member did not start while some nodes did not list it", failure);
    }

    /// <summary>Whether all running nodes list a node. In some systems only the leader reports the members.</summary>
    private bool IsListedByAll(Member node) =>
        ActiveNodes.Except([node]).All(other => c.Cluster.AskMembers(other.Name)?.Has(node.Name) ?? !c.Profile.AreMembersComparable);
}
