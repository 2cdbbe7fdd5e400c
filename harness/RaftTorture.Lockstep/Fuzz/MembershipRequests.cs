using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Sends the operator commands of <see cref="MembershipChanges"/>, and retries them with a backoff.</summary>
internal sealed class MembershipRequests(Conductor c, MembershipChanges changes)
{
    /// <summary>Sends one request for the next change of a replacement to a node.</summary>
    public Request Ask(Replacement replacement, Member asked)
    {
        c.Clients.Abandon(replacement.Request is { } last ? [last] : []);
        (replacement.AskedNs, replacement.Attempts) = (changes.NowNs, replacement.Attempts + 1);
        var request = replacement.Request = c.Clients.Operate(asked, replacement.Command, replacement.Node);
        replacement.WasRefused = request is { IsOpen: false, IsOk: false };
        if (!replacement.WasRefused)
            replacement.Taken.Add(request);
        return request;
    }

    /// <summary>Retries a change when its backoff has passed. A leader that does not complete its own removal is deposed first.</summary>
    public void AskIfDue(Replacement replacement)
    {
        var elections = replacement.Request is { IsOpen: true } ? LongestTimeout : Math.Min(0.5 * replacement.Attempts, LongestTimeout);
        if (changes.NowNs - replacement.AskedNs < elections * c.Profile.ElectionNs || changes.Leader is not { } leader)
            return;
        if (leader == replacement.Node && replacement.Stage == Stage.Removing && (replacement.IsShown || replacement.Attempts % 3 == 2))
            Depose(replacement);
        else if (NeedsRequest(replacement))
            AskAndRecord();

        void AskAndRecord()
        {
            var asked = replacement.Via is { IsPresent: true } follower && replacement.Attempts % 2 == 0 ? follower : leader;
            var isNewLeader = replacement is { Via: null, Request: { } last } && last.Node != leader.Name;
            if (replacement.Request is null || replacement is { Via: not null, Attempts: 1 })
                AddToTimeline(replacement, asked == leader ? $"{asked}" : $"The follower {asked}");
            Ask(replacement, asked);
            if (isNewLeader)
                AddToTimeline(replacement, $"{leader} leads now, and");
        }
    }

    /// <param name="subject">The beginning of the sentence, which names the node that is asked.</param>
    public void AddToTimeline(Replacement replacement, string subject)
    {
        if (replacement.Command != Commands.Promote || !c.Abilities.PromotesByItself)
            c.AddToTimeline($"{subject} is asked to {replacement.Field} {replacement.Node}.");
    }

    public bool NeedsRequest(Replacement replacement) => replacement is { IsShown: false, IsBehind: false }
        && replacement is not { Stage: Stage.Removing, Evidence: not null }
        && !(c.Abilities.JoinsByItself && replacement.Command == Commands.Add);

    /// <summary>Waits for the responses to a committed change, because a node may retry it and so undo the opposite change.</summary>
    /// <remarks>
    /// A request may also stay active if it was abandoned, failed late, or was accepted twice. No response will end that, so the wait is
    /// short, and the command is added to <see cref="Member.UnansweredCommands"/>.
    /// </remarks>
    public void AwaitAnswers(Replacement replacement)
    {
        var taken = replacement.Taken;
        if (taken.Exists(request => request.IsOpen))
        {
            c.Awaited = $"the response to a command about {replacement.Node}";
            var elections = Math.Max(2 * LongestTimeout, (double)CommandActions.MaxDelayNs / c.Profile.ElectionNs);
            c.Elapse(changes.ActiveNodes, elections, () => !taken.Exists(request => request.IsOpen));
        }

        var byCommand = taken.GroupBy(request => request.Operation.F);
        string[] unclear = [.. byCommand.Where(same => same.ToList() is not [{ IsOk: true }]).Select(same => same.Key)];
        if (unclear.Length > 0)
            c.Elapse(changes.ActiveNodes, 2 * LongestTimeout);
        replacement.Node.UnansweredCommands.UnionWith(unclear);
        taken.Clear();
    }

    /// <summary>Transfers leadership away from the node that is to be removed, or else isolates it until another node leads.</summary>
    private void Depose(Replacement replacement)
    {
        var (leader, rest) = (replacement.Node, Array.FindAll(changes.ActiveNodes, node => node != replacement.Node));
        (replacement.AskedNs, replacement.Attempts, replacement.WasRefused) = (changes.NowNs, replacement.Attempts + 1, false);
        if (c.Profile.CommandNs.GetValueOrDefault(Commands.Transfer, 0) is not null && c.Abilities.CanTransfer && replacement.Attempts <= 3
            && rest.FirstOrDefault(node => node is { IsPresent: true, IsLeaving: false }) is { } successor)
        {
            c.AddToTimeline($"{leader} still leads, and is asked to transfer leadership to {successor}.");
            c.Clients.Operate(leader, Commands.Transfer, successor);
            c.Elapse(changes.ActiveNodes, c.Profile.ElectionsFor(Commands.Transfer), () => successor.Leads);
            return;
        }

        c.AddToTimeline($"{leader} still leads, and is cut off until another node does.");
        c.Elapse(rest, 4 * LongestTimeout, () => ClusterActions.LeaderAmong(rest) is not null);
    }
}
