using RaftTorture.Linux.Disks;

namespace RaftTorture.Linux.Processes;

/// <summary>The processes below a process. The entry point of an image is often an init or a script, and the server its child.</summary>
internal static class ProcessTree
{
    /// <summary>All descendants of a process, parents before their children. Empty if the process is gone.</summary>
    public static IEnumerable<int> Descendants(int pid) =>
        ThreadsOf(pid)
            .SelectMany(thread => KernelFiles.ReadText($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(child => int.Parse(child, CultureInfo.InvariantCulture))
            .SelectMany(child => Descendants(child).Prepend(child));

    /// <summary>The directories of its threads in <c>/proc</c>. Empty if the process is gone.</summary>
    public static string[] ThreadsOf(int pid) => KernelFiles.ListEntries($"/proc/{pid}/task");

    /// <summary>The paths that a process has open, as it sees them, without its standard streams. Empty if it is gone.</summary>
    public static IEnumerable<string> OpenPathsOf(int pid) =>
        KernelFiles.ListDescriptors(pid).Where(open => open.Number > 2).Select(open => open.Target).Where(Path.IsPathRooted);

    /// <summary>The files that a process can write through a mapping, as it sees them. Empty if it is gone.</summary>
    public static IEnumerable<string> MappedPathsOf(int pid) =>
        from line in KernelFiles.ReadLines($"/proc/{pid}/maps")
        let fields = line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries)
        where fields is [_, "rw-s", _, _, _, _]
        select fields[5].TrimStart();

    /// <summary>Whether the process is the first of a PID namespace below ours, as that of a container is.</summary>
    public static bool IsContainerInit(int pid) => OperatingSystem.IsLinux()
        && KernelFiles.ReadLines($"/proc/{pid}/status").Any(line => line.Split('\t') is ["NSpid:", _, .., "1"]);

    /// <summary>The process or descendant that listens on a TCP port; null if none does.</summary>
    public static int? FindListener(int pid, int port)
    {
        const string listening = "0A";
        var sockets = ((string[])["tcp", "tcp6"])
            .SelectMany(table => KernelFiles.ReadLines($"/proc/{pid}/net/{table}"))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields[3] == listening && fields[1].EndsWith($":{port:X4}", StringComparison.Ordinal))
            .Select(fields => $"socket:[{fields[9]}]")
            .ToHashSet();
        return Descendants(pid).Prepend(pid).Cast<int?>().FirstOrDefault(each =>
            KernelFiles.ListDescriptors(each!.Value).Any(open => sockets.Contains(open.Target)));
    }

    /// <summary>
    /// Whether the process or a descendant waits for the pipe that is the standard input of the process, in a read or with epoll. A wait
    /// with <c>poll</c> or <c>select</c> is not seen.
    /// </summary>
    public static bool WaitsForInput(int pid)
    {
        // read, readv and splice, whose first argument is the descriptor.
        string[] reads = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? ["0", "19", "275"] : ["63", "65", "76"];
        return SystemCalls.TargetOf($"/proc/{pid}/fd/0") is { } input && input.StartsWith("pipe:", StringComparison.Ordinal)
            && Descendants(pid).Prepend(pid).Any(each => SystemCalls.TargetOf($"/proc/{each}/fd/0") == input && Waits(each));

        bool Waits(int process) =>
            Words(ThreadsOf(process).Select(thread => $"{thread}/syscall")).Any(call => call is [_, "0x0", ..] && reads.Contains(call[0]))
            || Words(KernelFiles.ListEntries($"/proc/{process}/fdinfo")).Any(line => line is ["tfd:", "0", ..]);

        static IEnumerable<string[]> Words(IEnumerable<string> files) => files.SelectMany(KernelFiles.ReadLines)
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }
}

/// <summary>Finds the server among a process and its descendants, by a port on which it listens.</summary>
/// <returns>Its id, or the id in the request if no process listens.</returns>
internal sealed record FindServer(int Pid, int Port) : KernelQuery<int>
{
    protected override int Answer(KernelServices services)
    {
        var server = ProcessTree.FindListener(Pid, Port) ?? Pid;
        if (server != Pid)
            services.Get<RegisteredProcesses>().Register(server);
        return server;
    }
}

/// <inheritdoc cref="ProcessTree.WaitsForInput"/>
internal sealed record LookAtInput(int Pid) : KernelQuery<bool>
{
    protected override bool Answer(KernelServices services) => OperatingSystem.IsLinux() && ProcessTree.WaitsForInput(Pid);
}
