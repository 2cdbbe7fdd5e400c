using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Lockstep;

/// <summary>Finds a transfer that reports success, although its successor does not become the leader.</summary>
/// <remarks>
/// A sound leader may answer when it steps down, and a fault may still cost the successor its election. So only the first transfer of an
/// episode is judged, and only if nothing but clients and short delays has come in its way.
/// </remarks>
internal sealed class TransferCheck(Conductor c)
{
    /// <summary>The name of the check, for when it is skipped.</summary>
    public const string Name = "whether a transfer that reports success has its successor lead";

    private Transfer? _open, _lost;
    private bool _isCalm;

    /// <summary>Whether a fault would still matter.</summary>
    public bool IsWatching => _isCalm || _open is not null;

    public void BeginEpisode() => (_open, _lost, _isCalm) = (null, null, c.Habits.HasTerms);

    /// <summary>A connection or a node has ended, a burst or a disk call has waited for long, or an election was forced.</summary>
    public void NoteFault() => (_open, _isCalm) = (null, false);

    /// <summary>Called when a node has got a command of the operator.</summary>
    public void NoteCommand(Request command, Member node, Member member)
    {
        var isJudged = _isCalm && command.Operation.F == Commands.Transfer && node.Leads;
        NoteFault();
        if (isJudged && command.IsOk)
            c.Skip(Name, "the leader answers before it has heard from any node");
        else if (isJudged)
            _open = new(command, node, member, node.Term);
    }

    /// <summary>Called when a node has got the request of a client.</summary>
    public void NoteRequest(Request request)
    {
        if (_open is { Command.IsOk: true } open && request.IsWrite && open.Successor.Term > open.Term)
            open.LateWrites.Add(request);
    }

    public void AfterStep()
    {
        if (_open is not { } open)
            return;
        open.HasCampaigned |= open.Successor.Term > open.Term && c.Others(open.Successor).All(node => node.Term <= open.Term);
        if (open.Successor.ClaimsToLead || open.Command is { IsOpen: false, IsOk: false })
            _open = null;
        else if (open.LateWrites.Exists(write => write.IsOk) && open.Leader.Leads && open.Leader.Term == open.Term)
            (_open, _lost) = (null, open with { Outcome = $"it then committed a write while {open.Successor} campaigned" });
        else if (c.All.FirstOrDefault(node => node.Leads && node.Term > open.Term) is { } winner)
            (_open, _lost) = (null, UnlessRefused(open with { Outcome = $"{winner} became the next leader" }));
    }

    /// <summary>Gives the transfer the time to end. The transfers of the audit are not judged.</summary>
    public void EndEpisode()
    {
        if (_open is not null)
            c.Elapse(c.All, c.Habits.ElectionsFor(Commands.Transfer) + Habits.LongestTimeout, () => _open is null);
        _lost ??= UnlessRefused(_open);
        NoteFault();
    }

    /// <summary>Called in a healthy cluster. A command may only make the leader step down, so a control comes before the finding.</summary>
    /// <exception cref="FindingException">The transfer has reported a success that it did not have.</exception>
    public void Require()
    {
        if (_lost is not { Command.IsOk: true } lost)
            return;
        if (!CommandMoves.ChoosesSuccessor(c))
        {
            c.Skip(Name, "undisturbed transfers do not always reach their successor either");
            return;
        }

        var message = $"{lost.Leader} reported that its transfer to {lost.Successor} had succeeded, but {lost.Outcome}. "
            + "Until then no message was lost, and no node had restarted";
        throw new FindingException(LivenessVerdict.Name, message) { Symptom = Symptoms.FalseTransfer };
    }

    /// <summary>Null if the voters may be the reason why the successor does not lead.</summary>
    private Transfer? UnlessRefused(Transfer? lost)
    {
        if (lost is { HasCampaigned: true, Command.IsOk: true })
            c.Skip(Name, "a successor campaigned and lost, which sound voters may cause");
        return lost is { HasCampaigned: true } ? null : lost;
    }

    private sealed record Transfer(Request Command, Member Leader, Member Successor, long Term)
    {
        /// <summary>Those sent after the answer, while the successor campaigns. It cannot win if one is committed.</summary>
        public List<Request> LateWrites { get; } = [];

        /// <summary>Whether the successor was the first in a later term. Sound voters may still refuse it, as after their start.</summary>
        public bool HasCampaigned { get; set; }

        public string Outcome { get; init; } = $"{Successor} did not become the leader";
    }
}
