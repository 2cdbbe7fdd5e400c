using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The operator of an episode, who replaces members. Each replacement can stop at any stage, and two can overlap.</summary>
/// <remarks>
/// A reply proves nothing. A change is committed when a leader has listed it, and has then acknowledged a write in the same term. Only then
/// does a removed node lose its disk.
/// </remarks>
internal sealed class MembershipChanges(Conductor c)
{
    /// <summary>A leader may refuse a change for a while, as etcd does for 5 s after it has lost contact to a member.</summary>
    private const long MaxChangeNs = 20_000 * MsNs;

    private readonly List<Replacement> _all = [];

    /// <summary>The time that has passed while the operator waited.</summary>
    private long _nowNs;

    private long _lastLeaderNs;

    /// <summary>Whether a member is on its way out, or back in. If an episode ends then, its cluster is of no further use.</summary>
    public bool IsOpen => Open.Any();

    /// <summary>False while it is not known whether these changes work without an accident.</summary>
    public bool MustSucceed { get; set; } = true;

    public bool HasAny => _all.Count > 0;

    /// <summary>Whether <see cref="RequestUntil"/> only waits to ask again after a refusal. What nodes send meanwhile is no step.</summary>
    public bool IsWaitingToRetry { get; private set; }

    /// <summary>Those that are not complete, the furthest first, because most systems make one change at a time.</summary>
    private IEnumerable<Replacement> Open => _all.Where(each => each.Stage != Stage.Done).OrderByDescending(each => each.Stage);

    /// <summary>An operator shuts down a removed node, whose elections would disturb the others (thesis, section 4.2.3).</summary>
    private Member[] ActiveNodes =>
        [.. c.Others([.. Open.Where(each => each is { Stage: Stage.Removing, IsShown: true, Node.Leads: false }).Select(e => e.Node)])];

    private long LimitNs => Math.Max(MaxChangeNs, 20 * c.Profile.ElectionNs);

    /// <summary>After a refusal the nodes are asked only after so many ticks, because a question costs more than a tick.</summary>
    private int TicksOfRetry => c.Profile.Ticks(0.25);

    /// <summary>Replaces a follower twice in a cluster that nothing has disturbed, to learn whether and how that works.</summary>
    /// <exception cref="SetupFailedException">It does not.</exception>
    public static void Learn(Conductor c)
    {
        var (changes, node) = (new MembershipChanges(c), c.Others(c.Stabilize())[^1]);
        c.Profiler.NoteCommand(Commands.Remove, null);
        for (var round = 0; round < 2; round++)
        {
            var replacement = changes.Begin(node)!;
            if (round == 0)
                changes.LearnListing(replacement);
            changes.Reach(replacement, Stage.Done);
            c.Stabilize();
        }

        c.Profiler.NoteCommand(Commands.Remove, changes._nowNs / 2);
    }

    /// <summary>Notes that a node is to be replaced. Nothing is asked for yet.</summary>
    /// <param name="leavesOneVoter">Whether it is the second of three to go, after the first has lost its disk.</param>
    /// <returns>Null if it is being replaced already, if too many others are, or if it <see cref="Member.WasOnlyVoter"/>.</returns>
    /// <exception cref="SetupFailedException">The members cannot be read.</exception>
    public Replacement? Begin(Member node, bool leavesOneVoter = false)
    {
        // Of five, two empty nodes and one that has missed their removal would be a majority without the data.
        if (node.WasOnlyVoter || Open.Any(each => each.Node == node) || Open.Count() >= (c.All.Length == 4 || leavesOneVoter ? 2 : 1))
            return null;
        if (!HasAny && !c.WasDisturbed && ClusterActions.LeaderAmong(c.All) is { } leader)
        {
            var members = c.Cluster.AskMembers(leader.Name);
            SetupFailedException.RequirePrerequisite(
                members is not null, "'voters' under 'leader' in the target file, with an entry for each node");
            SetupFailedException.Require(c.All.All(each => members!.Has(each.Name)), $"{leader} lists only the {members}");
        }

        (node.IsLeaving, node.IsBeingReplaced, node.WasReplaced) = (true, true, true);
        c.Cluster.AllowExit(node.Name);
        _all.RemoveAll(each => each.Node == node);
        _all.Add(new Replacement(node));
        return _all[^1];
    }

    /// <summary>Like <see cref="Begin"/>, for a script that cannot go on without it.</summary>
    /// <exception cref="SetupFailedException">The node cannot leave.</exception>
    public Replacement Require(Member node, bool leavesOneVoter = false) => Begin(node, leavesOneVoter) ?? throw new SetupFailedException(
        $"{node} cannot leave {(node.WasOnlyVoter ? "after it was the only voter" : "while another node is out")}");

    /// <summary>Asks a node once for the next change of a replacement.</summary>
    public Request Ask(Replacement replacement, Member asked)
    {
        c.Clients.Abandon(replacement.Request is { } last ? [last] : []);
        (replacement.AskedNs, replacement.Attempts) = (_nowNs, replacement.Attempts + 1);
        var request = replacement.Request = c.Clients.Operate(asked, replacement.Command, replacement.Node);
        replacement.WasRefused = request is { IsOpen: false, IsOk: false };
        if (!replacement.WasRefused)
            replacement.Taken.Add(request);
        return request;
    }

    /// <summary>Takes the next step of the furthest replacement: shuts a node down, starts it, or asks once.</summary>
    /// <returns>Whether it has asked for anything.</returns>
    public bool TryContinue(Member? node = null)
    {
        if (Open.FirstOrDefault(each => each.Node == (node ?? each.Node)) is not { } next)
            return false;
        while (next.Stage != Stage.Done && TryAdvance(next))
            Observe();
        if (next.Stage == Stage.Done || ClusterActions.LeaderAmong(c.All) is not { } leader || !NeedsRequest(next))
            return false;
        Ask(next, leader);
        c.AddToTimeline($"Meanwhile {leader} is asked to {next.Field} {next.Node}.");
        return true;
    }

    /// <summary>Asks for the present change of a replacement again and again, and lets time pass. It goes on to no further stage.</summary>
    public void RequestUntil(Replacement replacement, Func<bool> until)
    {
        c.Awaited = $"'{replacement.Field}' of {replacement.Node}";
        for (var endNs = _nowNs + LimitNs; _nowNs < endNs && !until();)
        {
            Observe();
            AskIfDue(replacement);
            IsWaitingToRetry = replacement is { WasRefused: true, IsShown: false };
            var ticks = IsWaitingToRetry ? TicksOfRetry : 1;
            for (var tick = 0; tick < ticks; tick++, _nowNs += c.Profile.TickNs)
                c.Elapse(c.All, (double)c.Profile.TickNs / c.Profile.ElectionNs, IsWaitingToRetry ? null : until);
            IsWaitingToRetry = false;
        }
    }

    /// <summary>Whether a node lists the present change. Where followers list nobody, the leader's list stands in for theirs.</summary>
    public bool IsKnownTo(Replacement replacement, Member node)
    {
        if (c.Cluster.AskMembers(node.Name) is { } list)
            return replacement.IsShownBy(list);
        return replacement is { Request.IsOpen: false, IsShown: true };
    }

    /// <summary>Reads the leader's list. Called before each accident too, which may hide what the leader has known.</summary>
    public void Observe()
    {
        if (IsOpen && ClusterActions.LeaderAmong(ActiveNodes) is { } leader && c.Cluster.AskMembers(leader.Name) is { } list)
        {
            _lastLeaderNs = _nowNs;
            foreach (var each in Open)
            {
                each.IsShown = each.IsShownBy(list);
                if (each is { Stage: Stage.Removing, IsShown: true, Attempts: > 0, Evidence: null } && c.Profile.ListsCommittedRemovals)
                    each.Evidence = $"{leader} has committed the removal of {each.Node}";
            }
        }

        // The removal may have been lost with its leader, and the node be needed for an election.
        foreach (var each in Open.Where(_ => _nowNs - _lastLeaderNs > 2 * LongestTimeout * c.Profile.ElectionNs))
            each.IsShown = false;
    }

    /// <summary>Time passes for the members until a write has succeeded.</summary>
    /// <returns>The node that acknowledged it.</returns>
    /// <exception cref="FindingException">None does.</exception>
    public Member AwaitWrite()
    {
        c.Awaited = "the members to serve";
        var deadline = new Deadline(c);
        var write = new ProbeWrite(c, deadline);
        while (!write.IsOkAt(ActiveNodes))
        {
            Observe();

            // A voter that was added before its start may be needed.
            foreach (var each in Open.Where(each => each is { Stage: Stage.Empty, IsShown: true }).ToList())
                Start(each);
            Tick(deadline, () => $"no write succeeded at {Member.Names(ActiveNodes)}, which are all members that are up");
        }

        return write.Node;
    }

    /// <summary>
    /// With the members as they are, and without asking for anything: what was committed must have stayed, and every majority must serve.
    /// </summary>
    /// <exception cref="FindingException">One of these is not so.</exception>
    public void RunChecks()
    {
        RequireKept();
        foreach (var each in Open.Where(each => each.Stage == Stage.Removing).ToList())
            TryAdvance(each);
        AwaitAgreedVoters();
        var leader = ClusterActions.LeaderAmong(ActiveNodes) ?? AwaitWrite();
        if (c.Cluster.AskMembers(leader.Name) is not { } list)
            return;
        Member[] voters = [.. list.Voters.Select(c.Named)];

        // A new voter may need a cluster that serves to finish its start, so no majority counts on it yet.
        var isJoining = Open.Any(each => each.Stage != Stage.Removing && voters.Contains(each.Node));
        if (isJoining || !voters.Contains(leader) || voters.Any(voter => voter.IsLeaving && c.Cluster.AskRole(voter.Name) is null))
        {
            c.Checks.Waive(Waivers.VotersChanging);
            return;
        }

        c.AddToTimeline($"The configuration on {leader} has {list}. A write is tried with each majority of the voters.");

        // A system may complete a change by itself, long after the request.
        var change = Open.Any(each => each.Stage != Stage.Empty || each.Attempts > 0) ? new OpenChange(IsListed, Completes) : null;
        leader = AvailabilityCheck.RequireWithLeader(c, leader, voters, change);
        leader = AvailabilityCheck.RequireWithoutLeader(c, leader, voters, change);
        AvailabilityCheck.RequireWithLeader(c, leader, voters, change);
        RequireKept();

        bool Completes() => c.Cluster.AskMembers(AwaitWrite().Name)?.Voters.SequenceEqual(list.Voters) is not true;

        bool IsListed() => voters.Any(voter =>
            (voter.Leads || voter.IsLeaving) && c.Cluster.AskMembers(voter.Name) is var own
            && (own is null ? c.Cluster.AskRole(voter.Name) is null : voter.Leads && !own.Voters.SequenceEqual(list.Voters)));
    }

    /// <summary>A leader that has acknowledged a write must list each change that is known to be committed.</summary>
    /// <returns>That leader.</returns>
    /// <exception cref="FindingException">It does not, although its status has had time.</exception>
    public Member RequireKept()
    {
        for (var attempt = 0; ; attempt++)
        {
            var leader = AwaitWrite();
            if (c.Cluster.AskMembers(leader.Name) is not { } list || _all.Find(each => each.IsContradictedBy(list)) is not { } lost)
                return leader;
            if (lost.WhyMayBeUndone is { } why)
                throw Excuse(Waivers.ChangeMayBeUndone, why, $"{leader} lists the {list}, which may be right: {why}");
            if (attempt > 2 * LongestTimeout)
            {
                var message = $"{lost.Evidence}, but {leader} lists the {list}, and acknowledges writes";
                throw new FindingException(RuleOutcome.Replicas, message) { Symptom = Symptoms.Members };
            }

            c.Elapse(ActiveNodes, elections: 1);
        }
    }

    /// <summary>Completes all replacements. Once on the way, when the cluster is smallest, it is audited.</summary>
    /// <inheritdoc cref="Reach"/>
    public void Restore()
    {
        // Of three, an empty node returns only when the other removal is decided. It would learn of voters that are no longer there.
        foreach (var each in Open.Where(each => IsShrinking && each.Stage == Stage.Removing).ToList())
            Reach(each, Stage.Empty);
        foreach (var each in Open.ToList())
        {
            if (each.Stage == Stage.Removing)
            {
                Reach(each, Stage.Empty);
                RunChecks();
            }

            Reach(each, Stage.Done);
        }

        if (c.WasDisturbed)
            c.Checks.Complete(CommandCheck.Definition);
    }

    /// <summary>Asks and waits until a replacement has reached a stage. Others go on meanwhile if they were begun before.</summary>
    /// <exception cref="FindingException">A change never works, although it has before the accidents.</exception>
    /// <exception cref="SetupFailedException">A change never works, and may never have.</exception>
    public void Reach(Replacement replacement, Stage stage)
    {
        while (replacement.Stage < stage)
        {
            var isBlamed = MustSucceed && c.WasDisturbed && c.Profile.CommandNs.GetValueOrDefault(Commands.Remove) is not null
                && !(c.Abilities.JoinsByItself && replacement.Stage != Stage.Removing);
            var deadline = new Deadline(c) { Symptom = Symptoms.StuckCommand, MinLimitNs = 2 * LimitNs };
            var startNs = _nowNs;
            for (var tick = 1; !TryAdvance(replacement);)
            {
                c.Awaited = $"'{replacement.Field}' of {replacement.Node}";
                if (_nowNs - startNs > LimitNs && replacement.Stage == Stage.Empty && IsOrderUnknown)
                {
                    Start(replacement);
                    break;
                }

                var isDropped = c.All.Any(node => node.Membership == Membership.Removed
                    || (node.Membership == Membership.Learner && node != replacement.Node));
                if ((!isBlamed || isDropped) && _nowNs - startNs > LimitNs)
                    throw Excuse(isDropped ? Waivers.CommandBlocked : Waivers.CommandUnreliable,
                        "a membership change", Failure(replacement));

                AskIfDue(replacement);
                for (var end = tick + (replacement.WasRefused ? TicksOfRetry : 1); tick < end; tick++)
                {
                    if (tick % c.Profile.Ticks(LongestTimeout) == 0)
                        Unblock(replacement);
                    Tick(deadline, () => $"{Failure(replacement)}, although that worked before the faults");
                    c.Deliver(ActiveNodes);
                }
            }
        }
    }

    /// <summary>Whether one of the last two voters is being removed.</summary>
    private bool IsShrinking => c.All.Length == Episode.NodeCount && Open.Count() == 2 && Open.Any(each => each.Stage == Stage.Removing);

    private bool IsOrderUnknown => c.Abilities.IsOrderGuessed && c.Profile.AddsBeforeStart is null;

    private static string Failure(Replacement replacement) =>
        replacement is { IsBehind: true } or { Stage: Stage.Promoting, Applied: not null, Node.Applied: null }
            ? $"the new member {replacement.Node} did not catch up"
            : $"'{replacement.Field}' of {replacement.Node} had no effect{Clients.ErrorOf(replacement.Request)}";

    /// <summary>
    /// Gives the voters time to get the leader's list. A deposed leader may still have an uncommitted removal. It then campaigns without
    /// asking the removed node, and stays a term ahead of it: a sound Raft may need many timeouts for an election among these two.
    /// </summary>
    private void AwaitAgreedVoters()
    {
        for (var waited = 0; waited < 4 * LongestTimeout && !AreAgreed(); waited++)
            c.Elapse(ActiveNodes, elections: 1);

        bool AreAgreed() => ClusterActions.LeaderAmong(ActiveNodes) is { } leader && (c.Cluster.AskMembers(leader.Name) is not { } list
            || list.Voters.All(voter => c.Cluster.AskMembers(voter)?.Voters.SequenceEqual(list.Voters) is not false));
    }

    /// <summary>Gives up a check, and with it the episode.</summary>
    private SetupFailedException Excuse(Waiver waiver, string detail, string message)
    {
        c.Checks.Waive(waiver, detail);
        return new SetupFailedException(message) { IsWaived = true };
    }

    private void Tick(Deadline deadline, Func<string> whatFailed)
    {
        // A removed node may stop before the other has stored that the removal is committed. That one is then no majority of the two.
        var before = deadline.TickedNs;
        if (IsShrinking && Math.Min(before, _nowNs - _lastLeaderNs) > 4 * LongestTimeout * c.Profile.ElectionNs
            && c.Others().Any(node => !node.IsLeaving && c.Cluster.AskMembers(node.Name) is not { Voters.Count: 1 }))
        {
            throw Excuse(Waivers.CommandBlocked, "two voters lost their leader, and a removed node need not vote", whatFailed());
        }

        deadline.Tick(ActiveNodes, whatFailed);
        _nowNs += deadline.TickedNs - before;
    }

    /// <summary>
    /// A change may wait for a write of the leader's term, or for another change that was left half-way. A lost one is a finding.
    /// </summary>
    private void Unblock(Replacement waiting)
    {
        if (waiting is { Stage: Stage.Removing, Evidence: not null })
            RequireKept();
        else if (ClusterActions.LeaderAmong(ActiveNodes) is { } leader)
            c.WriteUntilOk(leader, [.. ActiveNodes.Except([leader])], elections: 1);
        foreach (var other in Open.Where(each => each != waiting && each is { Attempts: > 0 }).ToList())
        {
            if (!TryAdvance(other))
                AskIfDue(other);
        }
    }

    /// <summary>Goes on to the next stage if the present change is committed.</summary>
    private bool TryAdvance(Replacement replacement)
    {
        var node = replacement.Node;
        if (replacement.Stage == Stage.Empty && !(c.Profile.AddsBeforeStart ?? c.Abilities.AddsBeforeStart) && !replacement.IsAddedFirst)
            return ClusterActions.LeaderAmong(ActiveNodes) is not null && Start(replacement);
        Observe();
        if (!replacement.IsShown || replacement.IsBehind || (replacement.Stage == Stage.Adding && node.IsIsolated))
            return false;
        if (replacement.Stage == Stage.Empty && c.Others() is [_])
            return Start(replacement); // The only voter commits nothing without a second one that it has added.
        if (ClusterActions.LeaderAmong(ActiveNodes) is not { } leader || !IsCommitted(leader))
            return false;
        SetupFailedException.Require(
            replacement is { Stage: not Stage.Removing } or { Attempts: > 0 }, $"{node} is not listed, although nobody removed it");
        var list = c.Cluster.AskMembers(leader.Name)!;
        c.AddToTimeline($"The configuration on {leader} has {list}, and {leader} acknowledges a write.");
        replacement.Evidence = $"{leader} has acknowledged a write while it listed the {list}";
        MemberListCheck.Compare(c, [.. ActiveNodes.Where(each => each.IsPresent && !each.IsLeaving)]);
        if (replacement.Stage == Stage.Removing)
        {
            c.Processes.Wipe(node);
            replacement.Enter(Stage.Empty);
            AwaitAnswers(replacement);
            return true;
        }

        if (IsOrderUnknown)
            c.Profiler.NoteAddsBeforeStart(replacement.Stage == Stage.Empty);
        if (replacement.Stage == Stage.Empty)
            return Start(replacement);
        node.IsBeingReplaced = false;
        Voters.ForgetSilence(c, node);
        replacement.Applied = c.Profile.IsAppliedComparable ? leader.Applied : null;
        replacement.Enter(list.Voters.Contains(node.Name) ? Stage.Done : Stage.Promoting);

        // An operator lets a new voter catch up before the next change, or the working nodes may be no majority (thesis, section 4.2.1).
        if (replacement.Stage == Stage.Done)
        {
            c.Elapse(ActiveNodes, (replacement.Applied is null ? 1 : 4) * LongestTimeout, () => node.Applied >= replacement.Applied);
            AwaitAnswers(replacement);
        }

        return true;

        bool IsCommitted(Member by)
        {
            var term = by.Term;
            return !(by == node && replacement.Stage == Stage.Removing) && c.WriteUntilOk(by, [.. ActiveNodes.Except([by])], elections: 1)
                && by.Leads && by.Term == term && c.Cluster.AskMembers(by.Name) is { } after && replacement.IsShownBy(after);
        }
    }

    /// <summary>
    /// Lets the requests for a committed change end before the opposite change begins. A node may go on trying one until it has answered.
    /// </summary>
    /// <remarks>
    /// A request may also live on if it was given up or has failed late, or if it was accepted twice. No answer ends that, so the wait is
    /// short, and the node is marked.
    /// </remarks>
    private void AwaitAnswers(Replacement replacement)
    {
        var taken = replacement.Taken;
        if (taken.Exists(request => request.IsOpen))
        {
            c.Awaited = $"the answer to a command about {replacement.Node}";
            var elections = Math.Max(2 * LongestTimeout, (double)CommandActions.MaxDelayNs / c.Profile.ElectionNs);
            c.Elapse(ActiveNodes, elections, () => !taken.Exists(request => request.IsOpen));
        }

        var byCommand = taken.GroupBy(request => request.Operation.F);
        string[] unclear = [.. byCommand.Where(same => same.ToList() is not [{ IsOk: true }]).Select(same => same.Key)];
        if (unclear.Length > 0)
            c.Elapse(ActiveNodes, 2 * LongestTimeout);
        replacement.Node.UnansweredCommands.UnionWith(unclear);
        taken.Clear();
    }

    /// <returns>False if it must be added first after all.</returns>
    private bool Start(Replacement replacement)
    {
        if (c.Processes.Join(replacement.Node) is not { } failure)
        {
            replacement.Enter(Stage.Adding);
            return true;
        }

        // Its command names all nodes as members, and it may compare that with the cluster, as etcd does.
        if (!IsOrderUnknown && Open.Any(each => each != replacement && (each.Stage > Stage.Removing || each.Attempts > 0)))
            throw Excuse(Waivers.CommandBlocked, "a new member did not start while another is out, which its command may name", failure);
        SetupFailedException.Require(IsOrderUnknown && replacement is { IsAddedFirst: false, Attempts: 0 }, failure);
        c.Processes.Wipe(replacement.Node);
        replacement.IsAddedFirst = true;
        return false;
    }

    private bool NeedsRequest(Replacement replacement) => replacement is { IsShown: false, IsBehind: false }
        && replacement is not { Stage: Stage.Removing, Evidence: not null }
        && !(c.Abilities.JoinsByItself && replacement.Command == Commands.Add);

    /// <summary>Asks more and more rarely. A leader that is to leave and stays for long must give way first.</summary>
    private void AskIfDue(Replacement replacement)
    {
        var elections = replacement.Request is { IsOpen: true } ? LongestTimeout : Math.Min(0.5 * replacement.Attempts, LongestTimeout);
        if (_nowNs - replacement.AskedNs < elections * c.Profile.ElectionNs || ClusterActions.LeaderAmong(ActiveNodes) is not { } leader)
            return;
        if (leader == replacement.Node && replacement.Stage == Stage.Removing && (replacement.IsShown || replacement.Attempts % 3 == 2))
            Depose(replacement);
        else if (NeedsRequest(replacement))
            AskAndRecord();

        void AskAndRecord()
        {
            var isAnother = replacement.Request is { } last && last.Node != leader.Name;
            if (replacement.Request is null)
                c.AddToTimeline($"{leader} is asked to {replacement.Field} {replacement.Node}.");
            Ask(replacement, leader);
            if (isAnother)
                c.AddToTimeline($"{leader} leads now, and is asked to {replacement.Field} {replacement.Node}.");
        }
    }

    /// <summary>Asks the leader to hand over, or else cuts it off until another node leads.</summary>
    private void Depose(Replacement replacement)
    {
        var (leader, rest) = (replacement.Node, Array.FindAll(ActiveNodes, node => node != replacement.Node));
        (replacement.AskedNs, replacement.Attempts, replacement.WasRefused) = (_nowNs, replacement.Attempts + 1, false);
        if (c.Profile.CommandNs.GetValueOrDefault(Commands.Transfer, 0) is not null && c.Abilities.CanTransfer && replacement.Attempts <= 3
            && rest.FirstOrDefault(node => node is { IsPresent: true, IsLeaving: false }) is { } successor)
        {
            c.AddToTimeline($"{leader} still leads, and is asked to transfer leadership to {successor}.");
            c.Clients.Operate(leader, Commands.Transfer, successor);
            c.Elapse(ActiveNodes, c.Profile.ElectionsFor(Commands.Transfer), () => successor.Leads);
            return;
        }

        c.AddToTimeline($"{leader} still leads, and is cut off until another node does.");
        c.Elapse(rest, 4 * LongestTimeout, () => ClusterActions.LeaderAmong(rest) is not null);
    }

    /// <summary>
    /// The list shows commits if the applied index has risen when the removal first shows in it, and rises no further afterwards.
    /// </summary>
    private void LearnListing(Replacement replacement)
    {
        var leader = c.Stabilize();
        var (before, shownAt) = (leader.Applied, (long?)null);
        RequestUntil(replacement, () =>
            (shownAt = c.Cluster.AskMembers(leader.Name) is { } list && replacement.IsShownBy(list) ? list.Applied : null) is not null);
        c.Elapse(c.Others(replacement.Node), elections: 1);
        var isAtCommit = c.Profile.AppliedOnlyRises && leader.Leads && !replacement.WasRefused
            && shownAt > before && shownAt == leader.Applied;
        c.Profiler.NoteListsCommittedRemovals(isAtCommit);
        SetupFailedException.Require(shownAt is not null || !leader.Leads, Failure(replacement));
    }
}

/// <summary>How far the replacement of a member is.</summary>
internal enum Stage
{
    Removing,

    /// <summary>It is down, with an empty disk. Some systems add it now.</summary>
    Empty,

    /// <summary>It runs again.</summary>
    Adding,
    Promoting,
    Done,
}

/// <summary>A member that is removed, loses its disk, joins again, and is promoted.</summary>
internal sealed class Replacement(Member node)
{
    public Member Node => node;

    public Stage Stage { get; private set; }

    /// <summary>The last request for the change of this stage; null before the first.</summary>
    public Request? Request { get; set; }

    /// <summary>Whether that request has failed before any node could hear of it.</summary>
    public bool WasRefused { get; set; }

    /// <summary>The requests for its removal, or for its way back, that were not refused at once.</summary>
    public List<Request> Taken { get; } = [];

    /// <summary>Why a sound system may have undone its last committed change; null if none may.</summary>
    public string? WhyMayBeUndone => Stage <= Stage.Empty
        ? node.UnansweredCommands.Overlaps([Commands.Add, Commands.Promote]) ? $"a request to add {node} had no clear answer" : null
        : node.UnansweredCommands.Contains(Commands.Remove) ? $"a request to remove {node} had no clear answer"
        : node.WasUnreachable ? $"{node} was silent, and a system may remove such a member"
        : null;

    public int Attempts { get; set; }

    public long AskedNs { get; set; }

    /// <summary>Whether the last list of a leader had the change of this stage.</summary>
    public bool IsShown { get; set; }

    /// <summary>How the last change was seen to be committed; null if none was.</summary>
    public string? Evidence { get; set; }

    /// <summary>Whether it has failed to start before it was added.</summary>
    public bool IsAddedFirst { get; set; }

    /// <summary>What it must have applied before it is promoted; null for nothing.</summary>
    public long? Applied { get; set; }

    public bool IsBehind => Stage == Stage.Promoting && node.Applied < Applied;

    public string Command => Stage == Stage.Removing ? Commands.Remove : Stage == Stage.Promoting ? Commands.Promote : Commands.Add;

    /// <summary>The name of the command in a target file.</summary>
    public string Field => Command == Commands.Add ? "add" : Command;

    public void Enter(Stage stage)
    {
        // An addition goes on across the start of the node.
        if (stage != Stage.Adding)
            (Request, Attempts, IsShown) = (null, 0, false);
        (Stage, WasRefused) = (stage, false);
    }

    public bool IsShownBy(MemberList list) =>
        Stage == Stage.Removing ? !list.Has(node.Name) : Stage >= Stage.Promoting ? list.Voters.Contains(node.Name) : list.Has(node.Name);

    /// <summary>Whether a list lacks its last committed change, although no later one can have undone that.</summary>
    public bool IsContradictedBy(MemberList list) => Evidence is not null && Stage switch
    {
        Stage.Removing => list.Has(node.Name),
        Stage.Empty => Attempts == 0 && list.Has(node.Name),
        Stage.Adding => false,
        _ => !list.Has(node.Name),
    };
}
