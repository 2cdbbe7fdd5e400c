using System.Globalization;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Checks whether every node ran until a fault stopped it. A crash is a finding, even if no client noticed it.</summary>
public static class ProcessesVerdict
{
    public const string Name = "processes";

    private const string KilledByOthers = "another program or user on this machine probably killed it";

    private const string CleanExit =
        "this is a clean exit, so the harness does not restart it: if the node expects a supervisor, use a restart script as its command";

    /// <param name="exits">Nodes that exited without a fault of the harness.</param>
    /// <param name="startNs">The start of the run on the machine's monotonic clock.</param>
    public static Verdict Of(IReadOnlyList<NodeExit> exits, long startNs = 0)
    {
        if (exits.Count == 0)
            return new Verdict(Name, Validity.Valid, "no node exited unexpectedly");
        var crashes = exits.Where(exit => !exit.IsFromOutside).ToList();
        if (crashes.Count == 0)
            return new Verdict(Name, Validity.Unknown, $"{Sentence(exits)}; {(exits[0].Code == 0 ? CleanExit : KilledByOthers)}");
        var dated = crashes.FindAll(exit => exit.ClockNs > 0);
        NodeFailure[] failures = [.. crashes.Select(exit => ToFailure(exit, startNs))];
        return new Verdict(Name, Validity.Invalid, Sentence(crashes))
        {
            Facts = [.. dated.Select(exit => Fact(exit, startNs))],
            NodeFailure = dated is [var first, ..] ? ToFailure(first, startNs) : null,
            NodeFailures = [.. failures.DistinctBy(LoggedError.IdOf)],
        };
    }

    /// <summary>
    /// The node and the time, in nanoseconds since the start, of the first crash in a run's verdict; null if there is none.
    /// </summary>
    public static (string Node, long AtNs)? FirstCrash(Verdict run) =>
        run.Parts.FirstOrDefault(part => part.Checker == Name)?.NodeFailure is { } first ? (first.Node, first.TimeNs) : null;

    private static NodeFailure ToFailure(NodeExit exit, long startNs)
    {
        var failure = new NodeFailure(exit.Node, Math.Max(0, exit.ClockNs - startNs), exit.IsAtStart)
        {
            ExitCode = exit.Code,
            Log = exit.Log,
        };
        return exit.Crash?.AddTo(failure) ?? failure;
    }

    private static KeyValuePair<string, string> Fact(NodeExit exit, long startNs) =>
        new($"{exit.Node} ended", string.Create(CultureInfo.InvariantCulture, $"{(exit.ClockNs - startNs) / 1e9:0.000} s"));

    private static string Sentence(IReadOnlyList<NodeExit> exits) =>
        (exits.Count > 1 ? $"nodes exited unexpectedly {exits.Count} times, and this was the first: " : "") + exits[0].Sentence;
}

/// <summary>A node process that exited although no fault had stopped it.</summary>
/// <param name="Code">Its exit code; 128 + n stands for signal n.</param>
/// <param name="Sentence">What happened, with the end of its log.</param>
public sealed record NodeExit(string Node, int Code, string Sentence)
{
    /// <summary>The code of a process whose end nobody has seen, as when its host is gone. It does not count as a crash.</summary>
    internal const int UnknownCode = -1;

    private const int FirstSignal = 128 + 1, LastSignal = 128 + 31;

    /// <summary>SIGHUP of a closed terminal, SIGINT of Ctrl-C, and STATUS_CONTROL_C_EXIT of Windows.</summary>
    private static readonly ImmutableArray<int> CodesFromTerminal = [128 + 1, 128 + 2, unchecked((int)0xC000013A)];

    /// <summary>
    /// An unknown code, a clean exit, and the signals by which users and systems end processes: SIGHUP, SIGINT, SIGKILL and SIGTERM.
    /// </summary>
    private static readonly ImmutableArray<int> CodesFromOutside = [UnknownCode, 0, .. CodesFromTerminal, 128 + 9, 128 + 15];

    /// <summary>When it exited, on the machine's monotonic clock; 0 if unknown.</summary>
    public long ClockNs { get; init; }

    /// <summary>The last lines of its log.</summary>
    public IReadOnlyList<string> Log { get; init; } = [];

    /// <summary>Its parsed crash report; null if only its last lines are known.</summary>
    internal CrashReport? Crash { get; init; }

    /// <summary>Whether it exited on every start, before it was ready. Even a clean exit then counts against the node.</summary>
    public bool IsAtStart { get; init; }

    /// <summary>
    /// Whether it exited cleanly, or was probably killed by a user or the out-of-memory killer. Neither is evidence against the node.
    /// </summary>
    public bool IsFromOutside => CodesFromOutside.Contains(Code) && !(IsAtStart && Code == 0);

    /// <summary>Whether the exit code means that the process was ended from the terminal.</summary>
    public static bool IsFromTerminal(int code) => CodesFromTerminal.Contains(code);

    /// <summary>Whether the exit code is a crash, such as an abort. A node that refuses to start exits with another code.</summary>
    public static bool IsCrash(int code) => code is >= FirstSignal and <= LastSignal && !CodesFromOutside.Contains(code);
}
