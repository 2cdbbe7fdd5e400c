using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Lockstep;

/// <summary>
/// The worst that may happen to a node in a test. Anything worse is replaced by this, to show whether a failure needs it.
/// </summary>
internal enum CrashLimit
{
    /// <summary>Activities and disk faults leave out their own restarts. Any other restart is a kill.</summary>
    None,
    Kill,

    /// <summary>Power cuts tear no write, and no disk fails.</summary>
    PowerCut,
    Any,
}

/// <summary>The moves that make a disk fail. The node may then end or stop working, so it must be restarted before the audit.</summary>
internal static class DiskActions
{
    /// <summary>Makes the disk of a node fail. It takes no step of the conductor, so a watcher may call it.</summary>
    public static void FailDisk(this Conductor c, Member node, DiskFault fault)
    {
        c.Cluster.AllowExit(node.Name);
        (node.HasDiskFailed, node.IsStatusStale) = (true, true);
        c.Crashes |= TriggerClass.DiskError;
        foreach (var peer in c.Others(node))
            peer.LoseContact(node.Name);
        var text = fault switch
        {
            DiskFault.IoError => $"{c.Cluster.Nodes.HeldDiskCall(node.Name)?.Name} fails",
            DiskFault.Full => "disk full",
            _ => "short writes",
        };
        c.Cluster.Record(new LockstepMove(MoveKind.DiskCall, node.Name) { Text = text });
        c.Cluster.Nodes.FailDisk(node.Name, fault);
    }

    /// <summary>Makes moves while each flush of new data fails. A flush that is only repeated succeeds, as it does on Linux.</summary>
    /// <param name="spared">So many flushes succeed first.</param>
    /// <returns>The first that has failed; null if none has.</returns>
    public static DiskCall? WhileFsyncsFail(this Conductor c, Member node, int spared, Action moves)
    {
        var failing = new FailingFsyncs(c, node, spared);
        c.Step(() => c.Cluster.Nodes.HoldDisk(node.Name, DiskHold.Flushes));
        c.Watcher = failing;
        try
        {
            moves();
        }
        finally
        {
            c.Watcher = null;
        }

        c.Step(() => c.Cluster.Nodes.HoldDisk(node.Name, DiskHold.None));
        if (failing.First is { } call)
            c.AddFailureToTimeline(node, call, DiskFault.IoError);
        return failing.First;
    }

    public static bool HasExited(this Conductor c, Member node) => c.Cluster.Nodes.HasEnded(node.Name);

    public static void AddFailureToTimeline(this Conductor c, Member node, DiskCall call, DiskFault fault)
    {
        var result = fault switch
        {
            DiskFault.IoError => "fails with EIO",
            DiskFault.Full => "fails with ENOSPC (disk full)",
            _ => "writes only its first pages (a short write)",
        };
        c.AddToTimeline($"{node} calls {call}, which {result}. {node} {(c.HasExited(node) ? "exits" : "keeps running")}.");
    }

    private sealed class FailingFsyncs(Conductor c, Member node, int spared) : IStepWatcher
    {
        /// <summary>A sound node may write and flush again and again, until that works.</summary>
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
                    c.FailDisk(node, DiskFault.IoError);
                }
                else
                {
                    c.Cluster.Nodes.ReleaseDiskCall(node.Name);
                }
            }
        }
    }
}
