namespace RaftTorture.Linux.Processes;

/// <summary>The content of <c>/proc/PID/stat</c> (proc(5)).</summary>
/// <param name="State">One letter: R, S and D are alive, T is stopped, Z and X are dead.</param>
/// <param name="Parent">The process id of its parent.</param>
/// <param name="StartTicks">Its start time in clock ticks since boot.</param>
/// <param name="ProcessorSeconds">Its time and that of all its descendants that have exited: fields 14 to 17, in ticks of 1/100 s.</param>
internal sealed record ProcStat(char State, int Parent, string StartTicks, double ProcessorSeconds)
{
    /// <summary>The index of the start time among the fields after the name. It is field 22 in proc(5), and the name is field 2.</summary>
    private const int StartField = 22 - 3;

    /// <summary>For a zombie: the status that its parent will get from wait(2). It is field 52.</summary>
    public int ExitStatus { get; init; }

    public bool IsStopped => State == 'T';

    public bool IsDead => State is 'Z' or 'X';

    /// <summary>Reads the state of a process. Null if there is none.</summary>
    public static ProcStat? Read(int pid) => ReadFrom($"/proc/{pid}/stat");

    public static ProcStat ReadOwn() => ReadFrom("/proc/self/stat")!;

    public static ProcStat? OfThread(int pid, string thread) => ReadFrom($"/proc/{pid}/task/{thread}/stat");

    private static ProcStat? ReadFrom(string path)
    {
        if (KernelFiles.ReadText(path) is not { Length: > 0 } line)
            return null;

        // The name is in parentheses and may contain any character. The fields after the last parenthesis are regular.
        var fields = line[(line.LastIndexOf(')') + 2)..].Split(' ');
        var ticks = fields[(14 - 3)..(18 - 3)].Sum(field => long.Parse(field, CultureInfo.InvariantCulture));
        return new ProcStat(fields[0][0], int.Parse(fields[1], CultureInfo.InvariantCulture), fields[StartField], ticks / 100.0)
        {
            ExitStatus = int.Parse(fields[52 - 3], CultureInfo.InvariantCulture),
        };
    }
}
