namespace RaftTorture.Linux.Memory;

/// <summary>A memory control group.</summary>
/// <remarks>Its files throw <see cref="IOException"/> if the group is gone or the kernel refuses.</remarks>
internal sealed record MemoryGroup(string Directory, bool IsVersion2)
{
    /// <summary>
    /// A limit above the machine's memory means no limit. Cgroup version 1 reports it this way, and container engines remove limits this way.
    /// </summary>
    private static readonly Lazy<long> NoLimit = new(MachineBytes);

    /// <summary>The name prefix of groups that the harness created. Other groups are only read, never changed.</summary>
    public const string Prefix = "raft-torture-";

    public bool IsOurs => Path.GetFileName(Directory).StartsWith(Prefix, StringComparison.Ordinal);

    public MemoryReading Look() => new(
        Directory,
        Number("memory.usage_in_bytes", "memory.current") ?? 0,
        Number("memory.limit_in_bytes", "memory.max") is { } limit && limit < NoLimit.Value ? limit : null,
        IsVersion2 ? Event("memory.events", "max") : Refusals(),
        IsVersion2 ? Event("memory.events", "oom_kill") : Event("memory.oom_control", "oom_kill"),
        IsVersion2 ? 0 : Event("memory.stat", "pgpgin"));

    /// <summary>Limits memory and, where swap is counted, swap too. Null removes the limit.</summary>
    public void Limit(long? bytes)
    {
        var none = IsVersion2 ? "max" : "-1";
        var text = bytes?.ToString(CultureInfo.InvariantCulture) ?? none;
        // The limit of memory plus swap must never be below that of memory alone. So it is removed first and set last.
        if (!IsVersion2)
            WriteIfThere("memory.memsw.limit_in_bytes", none);
        File.WriteAllText(PathOf(IsVersion2 ? "memory.max" : "memory.limit_in_bytes"), text);
        if (IsVersion2)
            WriteIfThere("memory.swap.max", bytes is null ? none : "0");
        else if (bytes is not null)
            WriteIfThere("memory.memsw.limit_in_bytes", text);
    }

    public void Add(int pid) => File.WriteAllText(PathOf("cgroup.procs"), pid.ToString(CultureInfo.InvariantCulture));

    /// <summary>
    /// How often the limit was hit. Where swap is counted too, its limit is hit first. Recent kernels have the file but do not update it.
    /// </summary>
    private long Refusals() =>
        (Number("memory.failcnt", "") ?? 0) + (File.Exists(PathOf("memory.memsw.failcnt")) ? Number("memory.memsw.failcnt", "") ?? 0 : 0);

    /// <summary>Parses a line such as <c>MemTotal: 24679424 kB</c> (proc_meminfo(5)).</summary>
    private static long MachineBytes() => File.ReadLines("/proc/meminfo")
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Where(fields => fields is ["MemTotal:", _, "kB"])
        .Select(fields => long.Parse(fields[1], CultureInfo.InvariantCulture) * 1024)
        .First();

    private string PathOf(string file) => Path.Combine(Directory, file);

    private void WriteIfThere(string file, string text)
    {
        if (File.Exists(PathOf(file)))
            File.WriteAllText(PathOf(file), text);
    }

    private long? Number(string first, string second) =>
        long.TryParse(File.ReadAllText(PathOf(IsVersion2 ? second : first)), CultureInfo.InvariantCulture, out var number) ? number : null;

    private long Event(string file, string name) => File.ReadLines(PathOf(file))
        .Select(line => line.Split(' '))
        .Where(fields => fields[0] == name)
        .Select(fields => long.Parse(fields[1], CultureInfo.InvariantCulture))
        .FirstOrDefault();
}

/// <summary>The memory usage of a control group as the kernel reports it.</summary>
/// <param name="Group">Its directory.</param>
/// <param name="UsedBytes">Usage including the page cache.</param>
/// <param name="LimitBytes">Null for no limit.</param>
/// <param name="Hits">How often the group hit its limit and the kernel had to reclaim memory first. 0 if the kernel does not count this.</param>
/// <param name="OomKills">How many of its processes the OOM killer has killed.</param>
/// <param name="PagesIn">How many pages the group has ever received. Always 0 in cgroup version 2, where the hits suffice.</param>
internal sealed record MemoryReading(string Group, long UsedBytes, long? LimitBytes, long Hits, long OomKills, long PagesIn);
