namespace RaftTorture.Scenarios.Faults;

/// <content>Faults of the nodes' disks.</content>
public abstract partial record Fault
{
    /// <summary>The machine loses power: the node dies, and writes that were not fsynced are lost.</summary>
    /// <param name="Tail">What is left of the last writes.</param>
    public sealed record CutPower(ImmutableArray<string> Nodes, PowerTail Tail = PowerTail.Lost) : ExclusiveFault(FaultKind.Power, Nodes)
    {
        public override Fault Heal => new RestorePower(Nodes);

        public override string Description => $"{string.Join(' ', Nodes)}, tail {Tail.ToString().ToLowerInvariant()}";
    }

    /// <summary>The file system replays its journal, and the node starts with the remaining data.</summary>
    public sealed record RestorePower(ImmutableArray<string> Nodes) : NodesHeal(FaultKind.Power, Nodes);

    /// <summary>The disk misbehaves while the node runs.</summary>
    /// <param name="DelayMs">The maximum delay of a write to a slow disk, milliseconds; otherwise 0.</param>
    public sealed record BreakDisk(ImmutableArray<string> Nodes, DiskTrouble Trouble, int DelayMs = 0)
        : ExclusiveFault(FaultKind.Disk, Nodes)
    {
        public override string F => Trouble switch
        {
            DiskTrouble.Full => "fill-disk",
            DiskTrouble.Slow => "slow-disk",
            DiskTrouble.Hung => "hang-disk",
            _ => "fail-disk",
        };

        public override Fault Heal => new MendDisk(Nodes);

        public override string Description => string.Join(' ', Nodes) + (DelayMs > 0 ? $", up to {DelayMs} ms" : "");
    }

    /// <summary>The disk works again. Nodes that exited because of it are started.</summary>
    public sealed record MendDisk(ImmutableArray<string> Nodes) : NodesHeal(FaultKind.Disk, Nodes);

    /// <summary>Damages durable data while the node is down, then starts the node.</summary>
    /// <param name="Seed">Selects the file and the position.</param>
    public sealed record Corrupt(ImmutableArray<string> Nodes, DataDamage Damage, long Seed) : ExclusiveFault(FaultKind.Corruption, Nodes)
    {
        /// <summary>The evidence that is recorded if a node had no file to damage, for example before its first snapshot.</summary>
        public const string NoData = "contains no data that could be damaged";

        public override string F => Damage switch
        {
            DataDamage.BitFlip => "bitflip",
            DataDamage.Truncate => "truncate",
            _ => "wipe-disk",
        };

        public override Fault Heal => new MendData(Nodes);
    }

    /// <summary>
    /// Brings a damaged reference node back into service. If it cannot repair itself, it is replaced by a new member with an empty disk, as
    /// an operator would do. Nodes of other systems keep their damage, and the fault log records what became of them.
    /// </summary>
    public sealed record MendData(ImmutableArray<string> Nodes) : NodesHeal(FaultKind.Corruption, Nodes);
}

/// <summary>What survives a power cut, of the writes that were not fsynced.</summary>
public enum PowerTail
{
    /// <summary>Nothing: the file system is as it was after its last fsync.</summary>
    Lost,

    /// <summary>Torn writes. Successive power cuts cycle through the four kinds below.</summary>
    Torn,

    /// <summary>The journal reached the disk, but not the data that it refers to. Files may be empty, or end in zeros.</summary>
    Metadata,

    /// <summary>The journal survives, and the first half of each file's unsynced pages.</summary>
    Head,

    /// <summary>The journal survives, and each file's unsynced pages except the first.</summary>
    Rest,

    /// <summary>The journal survives, and each file's unsynced pages except one in the middle.</summary>
    Gap,
}

/// <summary>Kinds of disk faults.</summary>
public enum DiskTrouble
{
    /// <summary>No space left (ENOSPC).</summary>
    Full,

    /// <summary>Every write and fsync may be delayed.</summary>
    Slow,

    /// <summary>Writes and fsyncs block until the fault is healed.</summary>
    Hung,

    /// <summary>Writes and fsyncs fail with EIO.</summary>
    Failing,
}

/// <summary>Kinds of damage to durable data.</summary>
public enum DataDamage
{
    /// <summary>One bit of a file is flipped.</summary>
    BitFlip,

    Truncate,

    /// <summary>All files are deleted.</summary>
    Wipe,
}
