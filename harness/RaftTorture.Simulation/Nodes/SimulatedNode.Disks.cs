using RaftTorture.Replica.Storage;
using RaftTorture.Simulation.Disks;

namespace RaftTorture.Simulation.Nodes;

/// <summary>The disk faults of a node.</summary>
internal sealed partial class SimulatedNode
{
    /// <summary>The interval at which a supervisor restarts the node while its disk is full, milliseconds.</summary>
    private const int RestartMs = 100;

    /// <summary>How long the power stays off after the next power cut, milliseconds; null if none is pending.</summary>
    private long? _powerOutageMs;

    /// <summary>The log index at which the node last joined the cluster, as far as it knows.</summary>
    private LogIndex _joinedAt;

    /// <summary>How long the node stays down after its disk has failed, milliseconds.</summary>
    private long _diskOutageMs;

    /// <summary>Cuts the power during one of the next disk operations.</summary>
    /// <param name="operations">The number of operations that still succeed.</param>
    /// <param name="outageMs">The time until the node restarts, milliseconds.</param>
    public void FailPowerAfter(int operations, long outageMs)
    {
        _powerOutageMs = outageMs;
        Disk.FailPowerAfter(operations, _prng);
    }

    /// <summary>Triggers a pending power cut now, if there is one.</summary>
    public void CutPendingPower()
    {
        if (_powerOutageMs is not null)
            CutPower();
        (Disk.FailsNextFlush, Disk.FailsFlushes) = (false, false);
    }

    /// <summary>Makes the next fsync fail, which crashes the process.</summary>
    /// <param name="outageMs">The time until the node restarts, milliseconds.</param>
    public void FailNextFlush(long outageMs)
    {
        Disk.FailsNextFlush = true;
        _diskOutageMs = outageMs;
    }

    /// <summary>Replaces the disk by an empty one, or by a copy from a backup. The node must be started again.</summary>
    public void Wipe(MemoryDisk? backup = null)
    {
        Die();
        NoteCrash();
        Disk = backup ?? new MemoryDisk();
        DiskNumber++;
        _durability.Wipe(backup is null ? null : Recover(backup));
        foreach (var invariant in _cluster.InvariantMonitor.All)
            invariant.OnWiped(Id, _joinedAt);
    }

    /// <summary>
    /// Kills the process and writes a log to its disk, as if the node had written it earlier. The node must be started again.
    /// </summary>
    public void WriteLog(HardState hardState, ImmutableArray<Entry> entries)
    {
        Kill();
        using (var storage = ReplicaStorage.Open(Disk, Configuration.Of(FoundersHere), newIncarnation: 0, _cluster.Setup.Storage))
        {
            storage.Log.Write(hardState, entries.AsSpan());
            storage.Log.Flush();
        }

        _durability.Write([new Effect.Persist(hardState, entries)]);
    }

    /// <summary>Lets no file on the disk grow. A node that must write exits.</summary>
    public void FillDisk()
    {
        Disk.IsFull = true;
        _diskOutageMs = RestartMs;
    }

    public void MakeRoom() => Disk.IsFull = false;

    /// <summary>While true, the disk reports every flush as successful but stores nothing.</summary>
    public bool DiskLies
    {
        set
        {
            Disk.Lies = value;
            _durability.Flush(Disk);
        }
    }

    /// <summary>
    /// Kills the process and flips one bit of its files. If the node would refuse these files, the disk is replaced by an empty one.
    /// </summary>
    public void FlipBit()
    {
        Kill();
        Disk.FlipBit(_prng);
        if (RefusesDisk())
            Wipe();
    }

    private bool RefusesDisk()
    {
        try
        {
            Recover(Disk);
            return false;
        }
        catch (Exception refusal) when (refusal is CorruptLogException or CorruptSnapshotException or UnsupportedLogException)
        {
            return true;
        }
    }

    /// <summary>Opens a copy of a disk, as a start would.</summary>
    private Recovered Recover(MemoryDisk disk)
    {
        using var storage = ReplicaStorage.Open(_cluster.Setup.Hooks.WrapDisk(disk.Copy()), Configuration.Of(FoundersHere), newIncarnation: 0, _cluster.Setup.Storage);
        return storage.Recovered;
    }
}
