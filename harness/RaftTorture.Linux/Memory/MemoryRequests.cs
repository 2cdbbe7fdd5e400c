using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Memory;

/// <summary>Reads the memory usage and limit of the control group that a process is in.</summary>
internal sealed record LookAtMemory(int Pid) : KernelQuery<MemoryReading>
{
    protected override string FileFailure => $"the memory of process {Pid} cannot be read";

    protected override MemoryReading Answer(KernelServices services) => MemoryHierarchy.Demand().GroupOf(Pid).Look();
}

/// <summary>Reads the memory usage and limit of a control group by its directory, which also works after its process has died.</summary>
internal sealed record LookAtMemoryGroup(string Group) : KernelQuery<MemoryReading>
{
    protected override string FileFailure => $"{Group} cannot be read";

    protected override MemoryReading Answer(KernelServices services) =>
        new MemoryGroup(Group, File.Exists(Path.Combine(Group, "memory.current"))).Look();
}

/// <summary>Limits the memory of a process that has its own control group; null removes the limit.</summary>
internal sealed record LimitMemory(int Pid, long? Bytes) : KernelCommand
{
    protected override string FileFailure => $"the memory of process {Pid} cannot be limited";

    protected override void Perform(KernelServices services)
    {
        var group = MemoryHierarchy.Demand().GroupOf(Pid);
        if (!group.IsOurs)
            throw new KernelException($"process {Pid} is in {group.Directory}, a control group that the harness did not create");
        group.Limit(Bytes);
    }
}

/// <summary>Puts a process into a new memory control group. The group is removed when the services are disposed.</summary>
/// <param name="Name">Characters that are valid in a file name.</param>
internal sealed record JoinMemoryGroup(int Pid, string Name) : KernelQuery<MemoryReading>
{
    protected override MemoryReading Answer(KernelServices services) => services.Get<MemoryGroups>().Make(Pid, Name).Look();
}

/// <summary>Removes memory control groups of dead runs.</summary>
/// <returns>How many there were.</returns>
internal sealed record RemoveEmptyMemoryGroups : KernelQuery<int>
{
    protected override int Answer(KernelServices services) => MemoryGroups.RemoveEmpty();
}

/// <summary>Tests on a throwaway process whether its memory can be limited and the limit be read back.</summary>
internal sealed record TryLimitingMemory : KernelTrial
{
    private const long Enough = 64 << 20;

    protected override async Task<string> TryAsync(KernelServices services, CancellationToken cancellation)
    {
        MemoryHierarchy.Demand(); // Before the process is started, which works only on Linux.
        await using var groups = new MemoryGroups();
        await using var trial = new TrialProcess(); // Disposed first, because a group with a process cannot be removed.
        var group = groups.Make(trial.Id, "trial");
        group.Limit(Enough);
        return group.Look().LimitBytes == Enough
            ? $"control groups, version {(group.IsVersion2 ? 2 : 1)}"
            : throw new KernelException("a memory limit that was set cannot be read back");
    }

    protected override string RemedyFor(string failure) => "sudo, on a machine with control groups (ls /sys/fs/cgroup), or --world docker";
}
