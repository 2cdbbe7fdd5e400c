using System.Diagnostics;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Memory;

/// <summary>Reads the memory usage and limit of the control group that a process is in.</summary>
internal sealed record LookAtMemory(int Pid) : KernelRequest<MemoryReading>
{
    protected override Task<MemoryReading> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        Task.FromResult(ProcessMemoryGroup.Process(Pid, static group => group.Look()));
}

/// <summary>Reads the memory usage and limit of a control group by its directory, which also works after its process has died.</summary>
internal sealed record LookAtMemoryGroup(string Group) : KernelRequest<MemoryReading>
{
    protected override string FileFailure => $"{Group} cannot be read";

    protected override Task<MemoryReading> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        return Task.FromResult(new MemoryGroup(Group, File.Exists(Path.Combine(Group, "memory.current"))).Look());
    }
}

/// <summary>Limits the memory of a process that has its own control group; null removes the limit.</summary>
/// <returns>The state after the change.</returns>
internal sealed record LimitMemory(int Pid, long? Bytes) : KernelRequest<MemoryReading>
{
    protected override Task<MemoryReading> PerformAsync(KernelServices services, CancellationToken cancellation) => Task.FromResult(ProcessMemoryGroup.Process(Pid, group =>
    {
        if (!group.IsOurs)
            throw new KernelException($"process {Pid} is in {group.Directory}, a control group that the harness did not create");
        group.Limit(Bytes);
        return group.Look();
    }));
}

/// <summary>Puts a process into a new memory control group. The group is removed when the services are disposed.</summary>
/// <param name="Name">Characters that are valid in a file name.</param>
internal sealed record JoinMemoryGroup(int Pid, string Name) : KernelRequest<MemoryReading>
{
    protected override Task<MemoryReading> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        Task.FromResult(services.Get<MemoryGroups>().Make(Pid, Name).Look());
}

/// <summary>Removes memory control groups of dead runs.</summary>
/// <returns>How many there were.</returns>
internal sealed record RemoveEmptyMemoryGroups : KernelRequest<int>
{
    protected override Task<int> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        Task.FromResult(MemoryGroups.RemoveEmpty());
}

/// <summary>Finds the control group of a process, and converts errors to <see cref="KernelException"/>.</summary>
internal static class ProcessMemoryGroup
{
    public static MemoryReading Process(int pid, Func<MemoryGroup, MemoryReading> act)
    {
        var hierarchy = MemoryHierarchy.Find() ?? throw new KernelException("the kernel has no memory control groups");
        var group = hierarchy.GroupOf(pid) ?? throw new KernelException($"the memory control group of process {pid} was not found");
        try
        {
            return act(group);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new KernelException($"the memory of process {pid} in {group.Directory}: {refused.Message}", refused);
        }
    }
}

/// <summary>Tests on a throwaway process whether its memory can be limited and the limit be read back.</summary>
internal sealed record TryLimitingMemory : KernelRequest<Ability>
{
    private const long Enough = 64 << 20;
    private const string Remedy = "sudo, on a machine with control groups (ls /sys/fs/cgroup), or --world docker";

    protected override async Task<Ability> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        if (MemoryHierarchy.Find() is not { } hierarchy)
            return Ability.Missing("the kernel has no memory control groups", Remedy);
        await using var groups = new MemoryGroups();
        await using var trial = new TrialProcess(); // Disposed first, because a group with a process cannot be removed.
        try
        {
            var group = groups.Make(trial.Id, "trial");
            group.Limit(Enough);
            return group.Look().LimitBytes == Enough
                ? new Ability(true, $"control groups, version {(hierarchy.IsVersion2 ? 2 : 1)}")
                : Ability.Missing("a memory limit that was set cannot be read back", Remedy);
        }
        catch (Exception refused) when (refused is KernelException or IOException or UnauthorizedAccessException)
        {
            return Ability.Missing(refused.Message, Remedy);
        }
    }
}
