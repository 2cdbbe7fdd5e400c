namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The replacement of one member, which is removed, wiped, added again and promoted.</summary>
internal sealed class Replacement(Member node)
{
    public Member Node => node;

    public Stage Stage { get; private set; }

    /// <summary>The last request for the change of this stage; null before the first.</summary>
    public Request? Request { get; set; }

    /// <summary>Whether the last request was refused at once, before any other node could learn of it.</summary>
    public bool WasRefused { get; set; }

    /// <summary>The requests for the current removal or addition that were not refused at once.</summary>
    public List<Request> Taken { get; } = [];

    /// <summary>Why a correct system could have undone the last committed change; null if it could not.</summary>
    public string? WhyMayBeUndone => Stage <= Stage.Empty
        ? node.UnansweredCommands.Overlaps([Commands.Add, Commands.Promote]) ? $"a request to add {node} had an unknown outcome" : null
        : node.UnansweredCommands.Contains(Commands.Remove) ? $"a request to remove {node} had an unknown outcome"
        : node.WasUnreachable ? $"{node} was unreachable, and a system may remove such a member by itself"
        : null;

    public int Attempts { get; set; }

    public long AskedNs { get; set; }

    /// <summary>Whether the leader's last member list showed the change of this stage.</summary>
    public bool IsShown { get; set; }

    /// <summary>How the last change was seen to be committed; null if none was.</summary>
    public string? Evidence { get; set; }

    /// <summary>Whether the node must be added before it starts, because a start without that has failed.</summary>
    public bool IsAddedFirst { get; set; }

    /// <summary>The follower that gets every second request, which it may forward or refuse; null if the leader gets all.</summary>
    public Member? Via { get; set; }

    /// <summary>Whether the last fault was a restart of only this node, so that a request which it sent then was not disturbed.</summary>
    public bool HasRestartedLast { get; set; }

    /// <summary>The index that the node must have applied before it is promoted; null for none.</summary>
    public long? Applied { get; set; }

    public bool IsBehind => Stage == Stage.Promoting && node.Applied < Applied;

    public string Command => Stage == Stage.Removing ? Commands.Remove : Stage == Stage.Promoting ? Commands.Promote : Commands.Add;

    /// <summary>The name of the command in a target file.</summary>
    public string Field => Command == Commands.Add ? "add" : Command;

    /// <summary>Describes the failure if the current stage never ends.</summary>
    public string Failure => this is { IsBehind: true } or { Stage: Stage.Promoting, Applied: not null, Node.Applied: null }
        ? $"the new member {node} did not catch up"
        : $"'{Field}' of {node} had no effect{Clients.ErrorOf(Request)}";

    public void Enter(Stage stage)
    {
        // The request to add a node stays in effect while the node starts.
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

/// <summary>The stages of replacing a member.</summary>
internal enum Stage
{
    Removing,

    /// <summary>The node is down and wiped. Some systems add it now.</summary>
    Empty,

    /// <summary>The node runs again, and is being added.</summary>
    Adding,
    Promoting,
    Done,
}
