namespace RaftTorture.Lockstep;

/// <summary>Finds a leadership transfer that reports success, although the named successor does not become the leader.</summary>
/// <remarks>
/// A correct leader may report success when it steps down, and a fault may still cost the successor its election. Only the first transfer
/// of an episode is therefore checked, and only if nothing but client requests and short delays interfered.
/// </remarks>
internal sealed class TransferCheck(Conductor c) : IClusterCheck
{
    public static readonly Symptom FalseSuccess = new(
        "false-transfer", "Failed leadership transfer reported as a success", Harm.Stall, LivenessVerdict.Name,
        "a failed transfer reports success");

    public static readonly CheckDefinition Definition =
        new("named-successor", "whether a successful leadership transfer elects the named node", FalseSuccess)
        {
            Create = c => new TransferCheck(c),
        };

    /// <summary>The transfer that is being watched, and the one whose successor did not become the leader.</summary>
    private Transfer? _pending, _failed;

    private bool _isFaultFree;

    /// <summary>The longest delay that does not count as a fault.</summary>
    public static long MaxDelayNs(Conductor c) => c.Profile.ElectionNs / 4;

    public void Observe(ClusterEvent clusterEvent)
    {
        switch (clusterEvent)
        {
            case ClusterEvent.ActivityStarted:
                (_pending, _failed, _isFaultFree) = (null, null, c.Profile.HasTerms && c.Abilities.ChecksSuccessor);
                break;
            case ClusterEvent.Disrupted or ClusterEvent.NodeStopping:
            case ClusterEvent.TimePassed when (_isFaultFree || _pending is not null) && IsDelayed():
                StopWatching();
                break;
            case ClusterEvent.CommandSent(var command, var node, var member):
                NoteCommand(command, node, member);
                break;
            case ClusterEvent.RequestSent({ IsWrite: true } write)
                when _pending is { Command.IsOk: true } open && open.Successor.Term > open.Term:
                open.LateWrites.Add(write);
                break;
            case ClusterEvent.StepEnded:
                AfterStep();
                break;
            case ClusterEvent.ActivityEnded:
                AwaitEnd();
                break;
            case ClusterEvent.StateVerified:
                ReportFalseSuccess();
                break;
        }
    }

    private void StopWatching() => (_pending, _isFaultFree) = (null, false);

    /// <summary>Whether a message has been delayed for long, or a node is isolated or blocked on its disk.</summary>
    /// <remarks>Any message may wait for one tick of each of its two nodes, which is long with few heartbeats per timeout.</remarks>
    private bool IsDelayed() => c.Cluster.Nodes.Held.Any(burst => burst.WaitedNs > Math.Max(MaxDelayNs(c), 2 * c.Profile.TickNs))
        || c.All.Any(node => !node.IsPresent || c.Cluster.Nodes.HeldDiskCall(node.Name) is not null);

    private void NoteCommand(Request command, Member node, Member member)
    {
        var isChecked = _isFaultFree && command.Operation.F == Commands.Transfer && node.Leads;
        StopWatching();
        if (isChecked && command.IsOk)
            c.Checks.Waive(Waivers.TransferIsAsync);
        else if (isChecked)
            _pending = new(command, node, member, node.Term);
    }

    private void AfterStep()
    {
        if (_pending is not { } open)
            return;
        open.HasCampaigned |= open.Successor.Term > open.Term && c.Others(open.Successor).All(node => node.Term <= open.Term);
        if (open.Successor.ClaimsToLead)
            c.Checks.Complete(Definition);
        if (open.Successor.ClaimsToLead || open.Command is { IsOpen: false, IsOk: false })
            _pending = null;
        else if (open.LateWrites.Exists(write => write.IsOk) && open.Leader.Leads && open.Leader.Term == open.Term)
            (_pending, _failed) = (null, open with { Outcome = $"it then committed a write while {open.Successor} campaigned" });
        else if (c.All.FirstOrDefault(node => node.Leads && node.Term > open.Term) is { } winner)
            (_pending, _failed) = (null, UnlessRefused(open with { Outcome = $"{winner} became the next leader" }));
    }

    /// <summary>Gives the transfer time to finish. Then stops watching, so that transfers in the final checks are ignored.</summary>
    private void AwaitEnd()
    {
        if (_pending is not null)
            c.Elapse(c.All, c.Profile.ElectionsFor(Commands.Transfer) + SystemProfile.LongestTimeout, () => _pending is null);
        _failed ??= UnlessRefused(_pending);
        StopWatching();
    }

    /// <summary>Reports a failed transfer, unless a control experiment shows that the command never picks the successor.</summary>
    /// <exception cref="FindingException">A failed transfer was reported as a success.</exception>
    private void ReportFalseSuccess()
    {
        if (_failed is not { Command.IsOk: true } failed)
            return;
        if (!CommandActions.ChoosesSuccessor(c))
        {
            c.Checks.Waive(Waivers.SuccessorIgnored);
            return;
        }

        var message = $"{failed.Leader} reported that its leadership transfer to {failed.Successor} had succeeded, but {failed.Outcome}. "
            + "Until then no message was lost, and no node had restarted";
        throw new FindingException(FalseSuccess, message);
    }

    /// <summary>Returns the failed transfer, or null if correct voters may have rejected its successor.</summary>
    private Transfer? UnlessRefused(Transfer? failed)
    {
        if (failed is { HasCampaigned: true, Command.IsOk: true })
            c.Checks.Waive(Waivers.SuccessorLost);
        return failed is { HasCampaigned: true } ? null : failed;
    }

    private sealed record Transfer(Request Command, Member Leader, Member Successor, long Term)
    {
        /// <summary>The writes sent after the response, while the successor campaigns. It cannot win if one is committed.</summary>
        public List<Request> LateWrites { get; } = [];

        /// <summary>Whether the successor was the first to enter a later term. Correct voters may still reject it.</summary>
        public bool HasCampaigned { get; set; }

        public string Outcome { get; init; } = $"{Successor} did not become the leader";
    }
}
