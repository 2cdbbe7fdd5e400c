using static RaftTorture.Lockstep.Habits;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The activities that change the members. Each replaces a node, so that the cluster is whole again afterwards.</summary>
internal static class MemberActivities
{
    /// <summary>A leader may refuse a change for a while, as etcd does for 5 s after it has lost contact to a member.</summary>
    private const long MaxChangeNs = 20_000 * MsNs;

    /// <summary>A member is removed, loses its disk, joins again, and is promoted.</summary>
    /// <param name="counted">The command whose steps are the activity.</param>
    public static void Replace(EpisodeRun run, Member member, string counted)
    {
        var c = run.Conductor;
        var rest = c.Others(member);
        c.Chains.Extend(run.Leader, c.Others(run.Leader), Chains.Count);
        var members = c.Cluster.AskMembers(run.Leader.Name);
        NotBuiltException.Need(members is not null, "'voters' under 'leader' in the target file, with an entry for each node");
        NotBuiltException.Require(c.All.All(node => members!.Has(node.Name)), $"{run.Leader} lists only the {members}");
        (run.AllVote, run.Leaving) = (false, member);
        c.Cluster.AllowExit(member.Name);
        var removal = new Change(run, Commands.Remove, member, list => !list.Has(member.Name));
        if (run.Activity.HasConflict)
            LoseRemoval(run);
        else if (counted == Commands.Remove)
            removal.Count(run.Second, member == run.Leader ? run.Third : run.Leader, $"{member} is removed");
        removal.Finish(rest);
        NotBuiltException.Require(removal.WasAsked || run.Activity.HasConflict, $"{member} is not listed, although nobody removed it");
        c.Wipe(member);
        run.Reachable = rest;

        var addition = new Change(run, Commands.Add, member, list => list.Has(member.Name));
        var leader = c.Abilities.AddsBeforeStart ? addition.Finish(rest) : c.AwaitService(rest);
        var applied = leader.Applied;
        c.Join(member);
        (run.Reachable, run.Leaving) = (c.All, null);
        if (counted == Commands.Add)
            addition.Count(member, leader, $"{member} is added and catches up", () => member.Applied >= applied);
        leader = addition.Finish(c.All);
        c.AwaitApplied(applied);

        var promotion = new Change(run, Commands.Promote, member, list => list.Voters.Contains(member.Name));
        var isLearner = !promotion.IsMade;
        if (counted == Commands.Promote && isLearner)
            promotion.Count(member, leader, $"{member} is promoted");
        promotion.Finish(c.All);
        run.AllVote = true;
        NotBuiltException.Need(counted != Commands.Promote || isLearner, "learners, but a new member votes at once");
    }

    /// <summary>A leader is deposed with a removal that nobody else has. The lists are compared before the operator asks again.</summary>
    private static void LoseRemoval(EpisodeRun run)
    {
        var (c, old, successor, member) = run;
        var request = c.Clients.Operate(old, Commands.Remove, member);
        for (var ns = 0L; request is { IsOpen: false, IsOk: false } && ns < MaxChangeNs && old.Leads; ns += c.Habits.ElectionNs)
        {
            c.Elapse(c.All, elections: 1);
            request = c.Clients.Operate(old, Commands.Remove, member);
        }

        run.Observe(old.Leads && (request.IsOpen || request.IsOk), $"{old} refused to remove {member}{Clients.ErrorOf(request)}");
        c.Clients.Abandon(request);
        c.Lose([old], c.All);
        c.Say($"{old} is asked to remove {member}, which reaches no other node.");
        LogActivities.CatchUp(run, Chains.Count);
        var leader = c.AwaitService(old, successor);
        c.Elapse(c.All, LongestTimeout, () => old.Applied == leader.Applied && successor.Applied == leader.Applied);
        Audit.CompareMembers(c, [old, successor]);
    }

    /// <summary>One change of members. The operator asks the leader for it again and again, until that lists the result.</summary>
    private sealed class Change(EpisodeRun run, string command, Member member, Func<MemberList, bool> shows)
    {
        private readonly Conductor _c = run.Conductor;
        private Request? _request;

        public bool WasAsked => _request is not null;

        public bool IsMade => run.CurrentLeader is { } leader && IsListedBy(leader);

        /// <param name="isDone">Null to wait until the node lists the result.</param>
        public void Count(Member node, Member peer, string beginning, Func<bool>? isDone = null) =>
            run.Count(node, peer, beginning, isDone ?? (() => IsKnownTo(node)), until => Pursue(until));

        /// <summary>Completes it. It is committed when a leader that lists it has acknowledged a write.</summary>
        /// <param name="nodes">The members afterwards.</param>
        /// <returns>That leader.</returns>
        public Member Finish(Member[] nodes)
        {
            for (var attempt = 0; attempt < 3 && Pursue(() => IsMade); attempt++)
            {
                if (_c.AwaitService(nodes) is var leader && !IsListedBy(leader))
                    continue;
                _c.Say($"{leader} lists the {_c.Cluster.AskMembers(leader.Name)}, and acknowledges a write.");
                Audit.CompareMembers(_c, nodes);
                return leader;
            }

            throw new NotBuiltException($"'{command}' of {member} had no effect{Clients.ErrorOf(_request)}");
        }

        private bool IsListedBy(Member node) => _c.Cluster.AskMembers(node.Name) is { } list && shows(list);

        /// <summary>Where followers list nobody, the leader's answer to the operator stands in for their lists.</summary>
        private bool IsKnownTo(Member node) =>
            _c.Cluster.AskMembers(node.Name) is { } list ? shows(list) : _request is { IsOpen: false } && IsMade;

        private bool Pursue(Func<bool> until)
        {
            _c.Awaited = $"'{command}' of {member}";
            var (tickNs, electionNs, askedNs) = (_c.Habits.TickNs, _c.Habits.ElectionNs, (long?)null);
            for (var ns = 0L; ns < Math.Max(MaxChangeNs, 20 * electionNs); ns += tickNs)
            {
                if (until())
                    return true;
                var isDue = !(ns - askedNs < (_request is { IsOpen: true } ? LongestTimeout : 0.5) * electionNs);
                if (isDue && run.CurrentLeader is { } leader && !IsListedBy(leader))
                {
                    _c.Clients.Abandon(_request is null ? [] : [_request]);
                    (_request, askedNs) = (_c.Clients.Operate(leader, command, member), ns);
                }

                _c.Elapse(run.Reachable, (double)tickNs / electionNs);
            }

            return false;
        }
    }
}
