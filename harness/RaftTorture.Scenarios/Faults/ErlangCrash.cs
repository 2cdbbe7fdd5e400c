using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Parses what Erlang logs when one of its processes dies: either a term or a formatted crash report.</summary>
internal static partial class ErlangCrash
{
    private const int MaxReasonLength = 1_000, MaxReportLength = 100_000;

    /// <summary>The errors that the runtime raises for faulty code, and how a crash report begins to describe each.</summary>
    private static readonly (string Atom, string Sentence)[] Bugs =
    [
        ("badmatch", "no match of right hand side"), ("badarg", "bad argument"), ("badarith", "an error occurred when evaluating"),
        ("function_clause", "no function clause"), ("case_clause", "no case clause"), ("if_clause", "no true branch"),
        ("try_clause", "no try clause"), ("undef", "undefined function"), ("badfun", "bad function"), ("badkey", "bad key"),
        ("badmap", "bad map"), ("badrecord", "bad record"),
    ];

    /// <summary>Whether the reason of a crash begins in this line or in the next.</summary>
    public static bool IsStart(string line) => Head().IsMatch(LoggedError.Start(line));

    /// <summary>Whether more lines belong to the reason, which Erlang wraps wherever it is long.</summary>
    /// <param name="report">Its lines so far, joined by spaces.</param>
    public static bool IsIncomplete(string report)
    {
        var reason = ReasonOf(report);
        var isOpen = report.StartsWith(' ') ? !EndOfSentence().IsMatch(reason)
            : reason == "" || reason.Count('{') - reason.Count('}') > (reason.StartsWith("{{", StringComparison.Ordinal) ? 1 : 0);
        return isOpen && reason.Length < MaxReasonLength && !Frame().IsMatch(reason);
    }

    /// <summary>
    /// Whether the crash indicates a bug. Processes in correct nodes exit for other reasons all the time, such as timeouts.
    /// </summary>
    public static bool IsBug(string report) => KindOf(ReasonOf(report)) is var kind
        && (kind.StartsWith("assert", StringComparison.Ordinal) || Bugs.Any(bug => bug.Atom == kind));

    /// <summary>
    /// Whether the program has raised an error of its own, instead of stopping with a reason. A supervisor that has to restart such a
    /// process shows that nobody expected the error.
    /// </summary>
    public static bool IsOwnError(string report) => KindOf(ReasonOf(report)) is not ("shutdown" or "normal" or "killed" or "")
        && (ReasonOf(report).StartsWith("{{", StringComparison.Ordinal) || report.Contains("exception error: ", StringComparison.Ordinal));

    /// <summary>Whether a line belongs to the report of a supervisor whose child has died.</summary>
    public static bool IsSupervisorReport(string line) => line.Contains("child_terminated", StringComparison.Ordinal);

    /// <summary>Whether the process died because a peer was gone. It is good style in Erlang not to handle that.</summary>
    public static bool IsLostPeer(string report) => LostPeer().IsMatch(LoggedError.Start(ReasonOf(report)));

    /// <summary>Parses a crash. Only the reason's atom is used as the error, because the rest consists of values that vary.</summary>
    /// <param name="lines">The lines, starting with the one that <see cref="IsStart"/> accepts.</param>
    public static CrashReport Read(IReadOnlyList<string> lines)
    {
        var text = string.Join(' ', lines.TakeWhile((line, index) => index == 0 || !End().IsMatch(line)).Select(line => line.Trim()));
        var reason = ReasonOf(text[..Math.Min(text.Length, MaxReportLength)]);
        var place = Frame().Matches(reason).Where(frame => !Runtime().IsMatch(frame.Groups["module"].Value))
            .Select(frame => $"{frame.Groups["module"].Value}:{frame.Groups["name"].Value}").FirstOrDefault();
        return new($"process crashed: {KindOf(reason)}", place);
    }

    /// <summary>The first function of a stack that the program has printed itself, as RabbitMQ does when its start fails.</summary>
    public static string? FindPrintedFunction(IEnumerable<string> lines) => lines.Select(line => PrintedFrame().Match(line))
        .Where(frame => frame.Success && !Runtime().IsMatch(frame.Groups["module"].Value))
        .Select(frame => $"{frame.Groups["module"].Value}:{frame.Groups["name"].Value}").FirstOrDefault();

    private static string ReasonOf(string report) =>
        Head().Match(LoggedError.Start(report)) is var head ? report[(head.Index + head.Length)..].TrimStart(' ', '*') : "";

    private static string KindOf(string reason) =>
        Bugs.FirstOrDefault(bug => reason.StartsWith(bug.Sentence, StringComparison.Ordinal)).Atom ?? Atom().Match(reason).Value;

    [GeneratedRegex(
        @"Error in process <[\d.]+> (on node \S+ )?with exit value:|^\*\* Reason for termination ==?( (error|exit|throw):)?"
        + @"|^ *exception (error|exit|throw): |(Generic server|State machine) .{1,200}? terminating\. Reason: "
        + @"|crasher: initial call: .{1,300}?, (error|exit|throw): |^\{""init terminating in do_boot"",",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Head();

    [GeneratedRegex(@"^$|^=|^ +ancestors: |^\d{4}-\d\d-\d\d")]
    private static partial Regex End();

    [GeneratedRegex(" (in function|in call from|ancestors:) ", RegexOptions.ExplicitCapture)]
    private static partial Regex EndOfSentence();

    [GeneratedRegex(@"[a-z]\w*")]
    private static partial Regex Atom();

    /// <summary>
    /// Matches a stack frame, which differs from a value by naming its module's file. A fun is named after its enclosing function.
    /// </summary>
    [GeneratedRegex(
        @"\{(?<module>\w+), ?('-)?(?<name>\w+)(/[^']*')?, ?(\d+|\[.{0,20000}?\]), ?\[\{file, ?""([^""]*/)?\k<module>\.erl"""
        + @"|\b(?<module>\w+):('-)?(?<name>\w+)(/[^']*')?(/\d+|\(.{0,20000}?\)) \((\S*/)?\k<module>\.erl, line",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Frame();

    [GeneratedRegex(@"\s(?<module>\w+):('?-)?(?<name>\w+)(/\d+-\S*)?/\d+, line \d+$", RegexOptions.ExplicitCapture)]
    private static partial Regex PrintedFrame();

    [GeneratedRegex(
        @"^(erlang|erl_\w+|erts_\w+|prim_\w+|gen|gen_\w+|proc_lib|supervisor|logger\w*|lager\w*|lists|maps|ets|dets|dict|gb_\w+|sets"
        + "|ordsets|orddict|proplists|queue|array|binary|string|unicode|io|io_lib\\w*|file|filename|timer|rpc|erpc|inet|init)$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Runtime();

    /// <summary>Matches errors about an unreachable peer, but only in the reason itself, before the stack begins.</summary>
    [GeneratedRegex(
        @"^((?!\[\{|in function|in call from).)*?"
        + @"\b((tcp_)?closed|econn\w+|enotconn|epipe|etimedout|e(host|net)unreach|timeout|nodedown|noconnection|noproc|badrpc|shutdown)\b",
        RegexOptions.ExplicitCapture)]
    private static partial Regex LostPeer();
}
