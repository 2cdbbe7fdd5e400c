namespace RaftTorture.Lockstep;

/// <summary>Stalls and fails the disk calls of nodes.</summary>
/// <remarks>A node whose disk has failed may exit or stop working, so the caller must restart it before the final checks.</remarks>
internal sealed class NodeDisks(Conductor c)
{
    /// <summary>Systems wait up to a minute for their disks, and a stall must be longer to outlast that.</summary>
    private const long LongStallNs = 65_000 * SystemProfile.MsNs;

    private readonly List<Member> _stalled = [];

    /// <summary>Blocks a node's fsyncs until <see cref="ResumeFsyncs"/>, or until it restarts.</summary>
    /// <param name="hold">Which calls are blocked.</param>
    public void StallFsyncs(Member node, DiskHold hold = DiskHold.Flushes)
    {
        SetupFailedException.RequirePrerequisite(c.Abilities.OwnsClocks, "a stalled fsync, but this machine cannot trace the nodes");
        c.Record(new(MoveKind.HoldFlushes, node.Name));
        _stalled.Add(node);
        c.Step(() => c.Cluster.Nodes.HoldDisk(node.Name, hold));
    }

    /// <summary>Whether <see cref="StallFsyncs"/> is in effect.</summary>
    public bool IsStalled(Member node) => _stalled.Contains(node);

    /// <summary>Advances the clock of a node whose disk call is blocked, until all its timeouts have passed or it has exited.</summary>
    /// <remarks>
    /// Another node's clock advances only if it leads and gets replies. It then sends the heartbeats that keep the node from campaigning,
    /// and does not give up on the node before the node gives up on its disk.
    /// </remarks>
    /// <param name="connected">The nodes whose traffic is delivered, including this one.</param>
    public void OutlastTimeouts(Member node, Member[] connected, Func<bool> until)
    {
        var electionNs = c.Profile.ElectionNs;
        var ns = 0L;
        var hasReplied = true;
        var leader = Array.Find(connected, each => each != node && each.Leads);
        c.Awaited = $"the timeouts of {node} to pass";
        while (ns < Math.Max(LongStallNs, 30 * electionNs) && !node.HasDiskFailed && !until())
        {
            if (leader is not null && hasReplied)
                c.Drive(leader, [], () => c.Network.Waiting([leader], [node]).Length > 0, elections: 0.3);
            var received = leader?.CountFrom(node);
            var stepNs = ns < 10 * electionNs ? electionNs / 3 : ns / 4;
            c.Tick(node, stepNs);
            c.Deliver(connected, until);
            (ns, hasReplied) = (ns + stepNs, received?.Invoke() > 0);
        }

        c.AddToTimeline($"{ns / 1e9:0.0} s pass for {node} while its disk is stalled.");
    }

    /// <summary>Unblocks the fsyncs of all nodes, and restarts the nodes that exited during the stall.</summary>
    public void ResumeFsyncs()
    {
        while (_stalled is [var node, ..])
        {
            EndStall(node);
            c.Record(new(MoveKind.AllowFlushes, node.Name));
            c.Step(() => c.Cluster.Nodes.HoldDisk(node.Name, DiskHold.None));
            node.IsStatusStale = true;
        }

        c.Supervisor.RestartExited();
    }

    public void EndStall(Member node)
    {
        if (_stalled.RemoveAll(each => each == node) > 0 && c.Cluster.Nodes.HeldDiskCall(node.Name) is not null)
            node.StalledCalls++;
    }

    /// <summary>Makes the disk of a node fail. It takes no step of the conductor, so a watcher may call it.</summary>
    public void Fail(Member node, DiskFault fault)
    {
        c.Cluster.AllowExit(node.Name);
        (node.HasDiskFailed, node.IsStatusStale) = (true, true);
        c.Processes.Crashes |= TriggerClass.DiskError;
        foreach (var peer in c.Others(node))
            peer.LoseContact(node.Name);
        var text = fault switch
        {
            DiskFault.IoError => $"{c.Cluster.Nodes.HeldDiskCall(node.Name)?.Name} fails",
            DiskFault.Full => "disk full",
            _ => "short writes",
        };
        c.Record(new(MoveKind.DiskCall, node.Name) { Text = text });
        c.Cluster.Nodes.FailDisk(node.Name, fault);
    }

    /// <summary>Runs actions while every fsync of new data fails. A merely repeated fsync succeeds, as it does on Linux.</summary>
    /// <param name="spared">How many fsyncs succeed first.</param>
    /// <returns>The first call that failed, or null.</returns>
    public DiskCall? WhileFsyncsFail(Member node, int spared, Action actions)
    {
        var (failing, watcher) = (new FailingFsyncs(c, node, spared), c.Watcher);
        c.Step(() => c.Cluster.Nodes.HoldDisk(node.Name, DiskHold.Flushes));
        c.Watcher = failing;
        try
        {
            actions();
        }
        finally
        {
            c.Watcher = watcher;
        }

        c.Step(() => c.Cluster.Nodes.HoldDisk(node.Name, DiskHold.None));
        if (failing.First is { } call)
            AddFailureToTimeline(node, call, DiskFault.IoError);
        return failing.First;
    }

    public void AddFailureToTimeline(Member node, DiskCall call, DiskFault fault)
    {
        var result = fault switch
        {
            DiskFault.IoError => "fails with EIO",
            DiskFault.Full => "fails with ENOSPC (disk full)",
            _ => "writes only its first pages (a short write)",
        };
        c.AddToTimeline($"{node} calls {call}, which {result}. {node} {(c.Processes.HasExited(node) ? "exits" : "keeps running")}.");
    }

    private sealed class FailingFsyncs(Conductor c, Member node, int spared) : IStepWatcher
    {
        /// <summary>The disk works again after this many calls, because a correct node may rewrite and fsync until it succeeds.</summary>
        private const int MaxCalls = 16;

        private int _calls, _dataFsyncs;

        public DiskCall? First { get; private set; }

        public void BeforeDelivery(Burst burst)
        {
        }

        public void AfterStep()
        {
            while (c.Cluster.Nodes.HeldDiskCall(node.Name) is { } call)
            {
                node.IsStatusStale = true;
                if (++_calls > MaxCalls)
                {
                    c.Cluster.Nodes.HoldDisk(node.Name, DiskHold.None);
                }
                else if (call is { CanFail: true, HasNewData: true } && ++_dataFsyncs > spared)
                {
                    First ??= call;
                    c.Disks.Fail(node, DiskFault.IoError);
                }
                else
                {
                    c.Cluster.Nodes.ReleaseDiskCall(node.Name);
                }
            }
        }
    }
}
