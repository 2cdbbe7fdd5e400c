using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Memory;

/// <summary>The memory control groups of this run, one for each start of a node. Disposal removes them.</summary>
internal sealed class MemoryGroups : IAsyncDisposable
{
    private static readonly TimeSpan RemoveTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly List<MemoryGroup> _made = [];
    private readonly List<SafeFileHandle> _holds = [];

    /// <summary>Creates a group and moves a process into it. Memory that the process takes from now on is counted.</summary>
    /// <exception cref="KernelException">There are no control groups here, or this user may not create any.</exception>
    public MemoryGroup Make(int pid, string name)
    {
        var hierarchy = MemoryHierarchy.Demand();
        try
        {
            if (hierarchy.IsVersion2)
                File.WriteAllText($"{hierarchy.Root}/cgroup.subtree_control", "+memory");
            var group = new MemoryGroup(MakeHeld($"{hierarchy.Root}/{MemoryGroup.Prefix}{name}"), hierarchy.IsVersion2);
            lock (_gate)
                _made.Add(group);
            group.Add(pid);
            return group;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new KernelException($"a memory control group cannot be created: {refused.Message}", refused);
        }
    }

    /// <summary>Removes every group that has no process and is not locked by a running harness. A locked group may be waiting for its process.</summary>
    /// <returns>How many were removed.</returns>
    public static int RemoveEmpty()
    {
        var groups = MemoryHierarchy.Find() is { } hierarchy ? KernelFiles.ListEntries(hierarchy.Root) : [];
        return groups.Where(group => Path.GetFileName(group).StartsWith(MemoryGroup.Prefix, StringComparison.Ordinal))
            .Count(RemoveAbandoned);
    }

    /// <summary>Kills the processes that are still in the groups, because a group with processes cannot be removed.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await RemoveAllAsync();
        }
        finally
        {
            _holds.ForEach(hold => hold.Dispose());
        }
    }

    private async Task RemoveAllAsync()
    {
        var start = Stopwatch.GetTimestamp();
        while (true)
        {
            _made.RemoveAll(group => Remove(group.Directory) || !Directory.Exists(group.Directory));
            if (_made.Count == 0)
                return;
            if (Stopwatch.GetElapsedTime(start) > RemoveTimeout)
                throw new KernelException($"processes are still running in {string.Join(", ", _made.Select(group => group.Directory))}");
            foreach (var pid in _made.SelectMany(Members))
                Signal.Kill.SendTo(pid);
            await Task.Delay(10);
        }
    }

    /// <summary>Creates a group and locks it for the lifetime of this process. A lock works across PID namespaces, where process ids would not.</summary>
    private string MakeHeld(string name)
    {
        while (true)
        {
            var directory = Directory.CreateDirectory($"{name}-{Guid.NewGuid():n}").FullName;
            if (TryHold(directory) is { } hold)
            {
                lock (_gate)
                    _holds.Add(hold);
                return directory;
            }
        }
    }

    /// <summary>Locks a group's directory. Returns null if the cleanup of another run removes it first.</summary>
    private static SafeFileHandle? TryHold(string directory)
    {
        SafeFileHandle hold;
        try
        {
            hold = SystemCalls.OpenForReading(directory);
        }
        catch (KernelException) when (!Directory.Exists(directory))
        {
            return null;
        }

        if (SystemCalls.TryLock(hold) && Directory.Exists(directory))
            return hold;
        hold.Dispose();
        return null;
    }

    private static bool RemoveAbandoned(string directory)
    {
        try
        {
            using var hold = TryHold(directory);
            return hold is not null && Remove(directory);
        }
        catch (KernelException)
        {
            return false; // It belongs to another user.
        }
    }

    private static IEnumerable<int> Members(MemoryGroup group) =>
        KernelFiles.ReadLines($"{group.Directory}/cgroup.procs").Select(int.Parse).Where(pid => pid > 0);

    /// <summary>Removes a group. Returns false if the kernel refuses, as it does while the group has processes.</summary>
    private static bool Remove(string directory)
    {
        try
        {
            Directory.Delete(directory);
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
