using static RaftTorture.Lockstep.SetupFailedException;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The activities in which a follower catches up over a slow link or onto a slow disk, while clients keep writing.</summary>
/// <remarks>A transfer that never completes is only a warning. The final checks require the follower to catch up afterwards.</remarks>
internal sealed class SlowTransfer(EpisodeRun run, bool isDiskSlow)
{
    public static readonly CheckDefinition Definition = CheckDefinition.Optional(
        "slow-transfer", "whether a slow transfer completes", "A follower never catches up while its link or disk is slow");

    private const int StateBytes = 600_000;

    /// <summary>The link carries one copy of the state in this many election timeouts.</summary>
    private const int ElectionsPerState = 10;

    /// <summary>How many election timeouts each fsync takes on a slow disk.</summary>
    private const double ElectionsPerFsync = 1.5;

    /// <summary>The follower gets at least this many election timeouts, and more while it is receiving its first few copies.</summary>
    private const int MinElections = 6 * ElectionsPerState;

    /// <summary>It gets no more than this, because the heartbeats of some systems are enough to look like a transfer.</summary>
    private const int MaxElections = 3 * MinElections;

    private readonly Conductor _c = run.Conductor;
    private readonly Member _node = run.Second;
    private int _slowFsyncs, _bytesPerElection;
    private long _fsyncNs;

    /// <param name="isSnapshot">Whether the other nodes compact their logs first.</param>
    public void Run(bool isSnapshot)
    {
        LargeState.LeaveBehind(run, StateBytes, isSnapshot);
        var (index, traffic) = (run.Leader.Applied, new TransferWasteCheck(_c, _node, StateBytes));
        _bytesPerElection = (int)((StateBytes + (isSnapshot ? _c.Profile.SnapshotBytes : 0)) / ElectionsPerState);
        var obstacle = isDiskSlow ? $"a disk that needs {ElectionsPerFsync * _c.Profile.ElectionNs / 1e9:0.0} s for each fsync"
            : $"a link of {_bytesPerElection / (_c.Profile.ElectionNs / 1e6):0} kB/s";
        (_c.WasDisturbed, _c.IsAtDecisiveStep) = (true, true);
        _c.AddToTimeline($"{_node} is connected again, with {obstacle}. Clients keep writing.");
        _c.Awaited = $"{_node} to catch up slowly";
        if (isDiskSlow)
            _c.Disks.StallFsyncs(_node);
        else
            _c.Links.LimitBuffers(LinkFaults.OrdinaryBufferBytes);

        var (elections, bytesBefore) = (0, 0L);
        for (; elections < MaxElections && !IsOver(); elections++)
        {
            if (elections % ElectionsPerState == 0)
            {
                var isReceiving = traffic.ReceivedBytes - bytesBefore > StateBytes / 20;
                if (elections >= MinElections && (!isReceiving || traffic.IsWasteful))
                    break;
                bytesBefore = traffic.ReceivedBytes;
            }

            ElapseOneElection(hasWrite: elections % 3 == 0);
        }

        var seconds = $"{elections * _c.Profile.ElectionNs / 1e9:0.#} s";
        var outcome = $"{_node} received {LargeState.Format(traffic.ReceivedBytes)} in {seconds} ({elections} election timeouts)"
            + $" for a state of {LargeState.Format(StateBytes)}";
        if (_c.Profile.IsAppliedComparable)
            outcome += _node.Applied >= index ? ", and caught up" : ", and did not catch up";
        run.End(outcome);
        _c.Clients.AbandonAll();
        if (IsOver())
            _c.AddToTimeline($"{outcome}.");
        else
            _c.Checks.Report(Definition, $"with {obstacle}, {outcome}");
        _c.Links.LimitBuffers(null);
        RequirePrerequisite(!isDiskSlow || _slowFsyncs > 0 || _node.HasDiskFailed, "an fsync during the installation of a snapshot");

        // Without an applied index, only the final checks show whether the node has caught up.
        bool IsOver() =>
            _node.HasDiskFailed || (_c.Profile.IsAppliedComparable ? _node.Applied >= index : elections >= 2 * ElectionsPerState);
    }

    private void ElapseOneElection(bool hasWrite)
    {
        var others = _c.Others(_node);
        if (hasWrite && ClusterActions.LeaderAmong(others) is { } leader)
        {
            _c.Clients.AbandonAll();
            _c.Clients.Write(leader, Clients.UnreadKey);
        }

        for (var tick = 0; tick < _c.Profile.Ticks(1); tick++)
        {
            foreach (var node in _c.All)
            {
                _c.Tick(node);
                for (var round = 0; round < ElectionActions.MaxRoundTrips; round++)
                    _c.Network.Release(_c.Network.Waiting(_c.All, isDiskSlow ? _c.All : others));
            }

            if (isDiskSlow)
                PassSlowFsync();
            else
                DeliverSlowly(_bytesPerElection / _c.Profile.Ticks(1));
        }
    }

    /// <summary>Delivers some bytes to the follower. Its connections share them, so a heartbeat can overtake a snapshot.</summary>
    private void DeliverSlowly(int bytes)
    {
        for (var round = 0; round < ElectionActions.MaxRoundTrips && bytes > 0; round++)
        {
            var connections = _c.Network.Waiting(_c.All, [_node]).GroupBy(burst => burst.Connection)
                .OrderBy(bursts => bursts.Sum(burst => burst.Bytes)).ToList();
            foreach (var (index, bursts) in connections.Index())
            {
                var share = Math.Max(1, bytes / (connections.Count - index));
                foreach (var burst in bursts.TakeWhile(_ => share > 0))
                {
                    var sent = burst.IsDatagram ? burst.Bytes : Math.Min(burst.Bytes, share);
                    _c.Network.Release(burst, sent);
                    (share, bytes) = (share - sent, bytes - sent);
                    if (_c.Network.Held.Contains(burst))
                        break;
                }
            }

            _c.Network.Release(_c.Network.Waiting([_node], _c.All));
        }
    }

    private void PassSlowFsync()
    {
        _fsyncNs = _c.Cluster.Nodes.HeldDiskCall(_node.Name) is null ? 0 : _fsyncNs + _c.Profile.TickNs;
        if (_fsyncNs < ElectionsPerFsync * _c.Profile.ElectionNs)
            return;
        (_fsyncNs, _slowFsyncs, _node.IsStatusStale) = (0, _slowFsyncs + 1, true);
        _c.Step(() => _c.Cluster.Nodes.ReleaseDiskCall(_node.Name));
    }
}
