using System.Diagnostics;
using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Faults;

/// <summary>What a node has printed about its crash.</summary>
/// <param name="Error">The kind and the message, with their values; empty if the node has printed none.</param>
/// <param name="Place">The first function outside the runtime and the logger, or else a file; null if the output has neither.</param>
internal sealed partial record CrashReport(string Error, string? Place = null)
{
    /// <summary>A report is read from at most this many lines on each side of its first line.</summary>
    public const int MaxLines = 300;

    /// <summary>
    /// Distances from the end of the log, in ordinary lines. Stack traces do not count, because every thread may print one.
    /// </summary>
    private const int Near = 20, Recent = 100, Far = 5_000;

    private const int Aborted = 128 + 6;

    internal const string Traceback = "Traceback (most recent call last):";

    /// <summary>The kinds of lines that can start a report, from the weakest to the strongest evidence of why a process exited.</summary>
    private enum Sign
    {
        None,

        /// <summary>A line with the word "error".</summary>
        Error,

        /// <summary>A stack that the node may have caught and logged.</summary>
        Trace,

        /// <summary>A line with a word such as "fatal".</summary>
        FatalLine,

        /// <summary>A runtime's report that a thread has died. The process may keep running.</summary>
        ThreadDied,

        /// <summary>A runtime's report that ends the process.</summary>
        ProcessDied,
    }

    /// <summary>Finds why a process exited. Among consecutive reports the first one counts, because it causes the others.</summary>
    /// <param name="lines">The end of its output.</param>
    /// <param name="exitCode">Null if it is not known.</param>
    public static CrashReport Find(IReadOnlyList<string> lines, int? exitCode)
    {
        var starts = Starts(lines).Where(start => MayExplain(start, lines[start.Index], exitCode)).ToList();
        var fatal = FirstOfLastGroup(starts.FindAll(start => start.Sign == Sign.FatalLine));
        var trace = starts.Find(start => start.Sign == Sign.Trace);

        // A logger prints its fatal line and the stack side by side, and only the stack has the place.
        var isTraceBetter = fatal is null || fatal.Distance - trace?.Distance is (>= -2 and <= 2) or > Near;
        var chosen = FirstOfLastGroup(starts.FindAll(start => start.Sign >= Sign.ThreadDied))
            ?? (isTraceBetter ? trace : null) ?? fatal ?? starts.FirstOrDefault();
        var report = chosen is null ? new("") : Read(lines, chosen.Index);
        var better = CrashForms.ReadGlog(lines) ?? CrashForms.ReadExceptionGroup(lines) ?? CrashForms.ReadNodeJs(lines)
            ?? (chosen is null or { Sign: Sign.Error } && exitCode is > 0 and var code && !NodeExit.IsCrash(code)
                ? CrashForms.ReadLastLine(lines, code, chosen?.Index)
                : null);
        if (better is null && chosen is not null && report.Place is null)
            better = report with { Place = ErlangCrash.FindPrintedFunction(lines.Skip(chosen.Index).Take(Near).Select(LoggedError.Start)) };
        return CrashForms.AddCause(better ?? report, lines);
    }

    public NodeFailure AddTo(NodeFailure failure) => failure with { Error = Error, Place = Place };

    public static bool IsHarmless(string line) => Harmless().IsMatch(line);

    /// <summary>Reads the report that a line begins, or the traceback that it ends.</summary>
    public static CrashReport Read(IReadOnlyList<string> lines, int index)
    {
        var (line, head) = (lines[index], LoggedError.Start(lines[index]));
        if (TracebackOf(lines, index) is { } traceback)
            return ReadPython(lines, traceback);
        if (ErlangCrash.IsStart(head))
            return ErlangCrash.Read([.. lines.Skip(index).Take(MaxLines)]);
        if (Assertion().Match(head) is { Success: true } assertion)
            return ReadAssertion(assertion);
        var body = BodyOf(lines, index);
        if (RustPanic().Match(head) is { Success: true } panic)
            return ReadRust(panic, body);

        // Logrus panics with a pointer, after it has logged the message.
        if (head.StartsWith("panic: (*logrus.Entry)", StringComparison.Ordinal) && index > 0)
            line = $"panic: {LoggedError.MessageOf(lines[index - 1])}";
        if (head.StartsWith("Process terminated.", StringComparison.Ordinal) && body is [var reason, ..] && IsOrdinary(reason))
            line = $"{head} {reason}";
        if (head.StartsWith("terminate called ", StringComparison.Ordinal))
            line = $"{head.Replace("'", "")} {body.Find(next => next.StartsWith("  what():", StringComparison.Ordinal))}";

        // The innermost exception is the cause. Java prints its stack last, and .NET first.
        var error = body.LastOrDefault(Cause().IsMatch) ?? line;
        var place = StackFrames.FirstFunction([.. LoggedError.StackOf(lines[index]), .. body]);
        return new(LoggedError.MessageOf(Wrapping().Replace(error, "")), place);
    }

    /// <summary>Matches the errors that every node sees when a peer or a client is down or cut off.</summary>
    [GeneratedRegex(
        @"broken ?pipe|connection ?(reset|refused|aborted|closed|timed out)|i/o timeout|dial tcp|\bEOF\b|UnexpectedEof"
        + "|no route to host|(network|host) ?(is )?unreachable|closed network connection",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    public static partial Regex LostConnection();

    /// <summary>The lines that may say why the process ended, the last one first.</summary>
    private static IEnumerable<Start> Starts(IReadOnlyList<string> lines)
    {
        for (var (index, distance) = (lines.Count - 1, 0); index >= 0 && distance <= Far; index--)
        {
            var sign = SignOf(lines, index);

            // Correct nodes lose connections too, so such a trace counts only as an ordinary error.
            if (sign is Sign.Trace or Sign.ThreadDied && distance <= Recent && IsLostConnection(lines, index))
                sign = Sign.Error;
            if (sign != Sign.None)
                yield return new(index, sign, distance);
            distance += IsOrdinary(lines[index]) ? 1 : 0;
        }
    }

    private static Sign SignOf(IReadOnlyList<string> lines, int index) => LoggedError.Start(lines[index]) switch
    {
        var line when ProcessDied().IsMatch(line) || Assertion().IsMatch(line) => Sign.ProcessDied,
        Traceback => index > 0 && PythonThread().IsMatch(lines[index - 1]) ? Sign.ThreadDied : Sign.Trace,
        var line when PythonThread().IsMatch(line) || Cause().IsMatch(line) || StackFrames.IsFrame(line) => Sign.None,
        var line when RustPanic().IsMatch(line) || JavaThread().IsMatch(line) || ErlangCrash.IsStart(line) => Sign.ThreadDied,
        var line when Survived().IsMatch(line) => Sign.Trace,
        var line when ExceptionLine().IsMatch(line) =>
            TracebackOf(lines, index) is not null ? Sign.None
            : lines.Skip(index + 1).Take(3).Any(StackFrames.IsFrame) ? Sign.Trace
            : Sign.Error,
        var line when Harmless().IsMatch(line) => Sign.None,
        var line => LoggedError.Rank(line) switch { 2 => Sign.FatalLine, 1 => Sign.Error, _ => Sign.None },
    };

    /// <summary>
    /// Whether a report can explain this exit code. Errors and exceptions do not raise signals, so they do not explain a death by signal.
    /// The exception is a Rust panic, which may abort.
    /// </summary>
    private static bool MayExplain(Start start, string line, int? exitCode)
    {
        var isSignal = exitCode is { } code && NodeExit.IsCrash(code);
        return start.Sign switch
        {
            Sign.ProcessDied => true,
            Sign.ThreadDied when isSignal => exitCode == Aborted && start.Distance <= Near && RustPanic().IsMatch(LoggedError.Start(line)),
            Sign.FatalLine => !isSignal || start.Distance <= Near,
            Sign.Trace => !isSignal && start.Distance <= Near,
            Sign.ThreadDied or Sign.Error => !isSignal && start.Distance <= Recent,
            _ => throw new UnreachableException(),
        };
    }

    private static Start? FirstOfLastGroup(List<Start> lastFirst) =>
        lastFirst.FindLast(start => start.Distance - lastFirst[0].Distance <= Near);

    private static bool IsLostConnection(IReadOnlyList<string> lines, int index) => ErlangCrash.IsStart(lines[index])
        ? ErlangCrash.IsLostPeer(string.Join(' ', lines.Skip(index).Take(3)))
        : LostConnection().IsMatch(Read(lines, index).Error);

    /// <summary>The lines after the first of a report, up to the next report. Other threads may log in between.</summary>
    private static List<string> BodyOf(IReadOnlyList<string> lines, int index)
    {
        var (body, ordinary) = (new List<string>(), 0);
        for (var next = index + 1; next < lines.Count && body.Count < MaxLines && ordinary <= Near; next++)
        {
            // The stack of a logged line may begin right after it, with the exception or the panic.
            if (body.Count > 0 && SignOf(lines, next) is Sign.Trace or > Sign.FatalLine)
                break;
            body.Add(LoggedError.Start(lines[next]));
            ordinary += IsOrdinary(lines[next]) ? 1 : 0;
        }

        return body;
    }

    public static bool IsOrdinary(string line) =>
        line is [not (' ' or '\t' or '*' or '='), ..] && !StackFrames.IsFrame(LoggedError.Start(line));

    /// <summary>Without a backtrace, Rust names only the file.</summary>
    private static CrashReport ReadRust(Match panic, List<string> body)
    {
        var message = panic.Groups["message"].Success ? panic.Groups["message"].Value : body.FirstOrDefault();
        var file = string.Join('/', panic.Groups["file"].Value.Split('/', '\\').TakeLast(2));
        var inFile = new CrashReport(LoggedError.MessageOf($"panic: {message}"), file);
        return StackFrames.FirstFunction(body) is { } function ? inFile with { Place = function } : inFile;
    }

    /// <summary>C++ prints the whole signature of the function.</summary>
    private static CrashReport ReadAssertion(Match assertion)
    {
        var function = assertion.Groups["function"].Value.Replace("(anonymous namespace)::", "").Split('(')[0];
        var name = StackFrames.WithoutTypeArguments(function).Split(' ')[^1].TrimStart('*', '&');
        return new(assertion.Groups["message"].Value, $"{assertion.Groups["file"].Value}:{name}");
    }

    /// <summary>
    /// Parses a traceback, following <c>raise from</c> back to the root cause. An exception that was merely being handled is not a cause.
    /// </summary>
    private static CrashReport ReadPython(IReadOnlyList<string> lines, int start)
    {
        while (start >= 4 && PythonChain().IsMatch(lines[start - 2]) && EarlierTraceback(lines, start) is { } earlier)
            start = earlier;
        var end = EndOfTraceback(lines, start);
        var place = StackFrames.LastPythonFunction(lines.Take(end ?? start + MaxLines).Skip(start));
        return new(LoggedError.MessageOf(lines[end ?? start]), place);
    }

    /// <summary>The first line of the traceback that this line begins or ends; null if it does neither.</summary>
    private static int? TracebackOf(IReadOnlyList<string> lines, int index) => lines[index] == Traceback ? index
        : EarlierTraceback(lines, index) is { } start && EndOfTraceback(lines, start) == index ? start
        : null;

    private static int? EarlierTraceback(IReadOnlyList<string> lines, int index) => Enumerable.Range(1, Math.Min(index, MaxLines))
        .Select(back => (int?)(index - back)).FirstOrDefault(earlier => lines[earlier!.Value] == Traceback);

    private static int? EndOfTraceback(IReadOnlyList<string> lines, int start) =>
        Enumerable.Range(start + 1, Math.Min(lines.Count - start - 1, MaxLines))
            .Select(index => (int?)index).FirstOrDefault(index => PythonException().IsMatch(LoggedError.Start(lines[index!.Value])));

    [GeneratedRegex(
        @"^(panic|fatal error): |^SIG[A-Z]+: " // Go
        + @"|^Assertion failed: |=== ASSERTION FAILED|^F\d{4}.*\] Check failed: |ERROR: \w+Sanitizer: " // C and C++
        + @"|^terminate called |\*\*\* stack smashing detected|^(double free or corruption|(free|malloc)\(\): )"
        + "|^# A fatal error has been detected by the Java Runtime" // Java
        + @"|^Unhandled exception\. |^Process terminated\.|^Stack overflow\.", // .NET
        RegexOptions.ExplicitCapture)]
    private static partial Regex ProcessDied();

    /// <summary>As glibc and musl print it.</summary>
    [GeneratedRegex(
        @"(^|[ /])(?<file>[^\s/:]+):\d+: (?<function>.+?): (?<message>Assertion [`'].*)"
        + @"|^(?<message>Assertion failed: .*) \((\S*/)?(?<file>[^\s/:]+): (?<function>\S+): \d+\)$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Assertion();

    /// <summary>Since Rust 1.73 the message is on the next line.</summary>
    [GeneratedRegex(
        @"^thread '.* panicked at ('(?<message>.*)', (?<file>\S+):\d+:\d+$|(?<file>.+?):\d+:\d+:( (?<message>.+))?$)",
        RegexOptions.ExplicitCapture)]
    private static partial Regex RustPanic();

    [GeneratedRegex(@"^Exception in thread "".*"" ")]
    private static partial Regex JavaThread();

    [GeneratedRegex(@"^Exception in thread [^""].*:$")]
    private static partial Regex PythonThread();

    [GeneratedRegex("^The above exception was the direct cause")]
    private static partial Regex PythonChain();

    /// <summary>Matches a Python exception line. A class name, unlike a log level, has a lower-case letter after a capital.</summary>
    [GeneratedRegex(@"^([\w.<>]+\.\w+|_?[A-Z]+[a-z]\w*)(: |$)", RegexOptions.ExplicitCapture)]
    private static partial Regex PythonException();

    [GeneratedRegex(@"^\s*[\w.$]*(Exception|Error)(: |$)", RegexOptions.ExplicitCapture)]
    private static partial Regex ExceptionLine();

    [GeneratedRegex("^Caused by: |^ ---> ")]
    private static partial Regex Cause();

    [GeneratedRegex(@"http2?: panic serving |^WARNING: (DATA RACE|\w+Sanitizer: )", RegexOptions.ExplicitCapture)]
    private static partial Regex Survived();

    /// <summary>Matches the text that runtimes print around an error. It is removed because thread names differ between runs.</summary>
    [GeneratedRegex(
        @"^(Exception in thread "".*?"" |Unhandled exception\. |Caused by: | ---> )| \[recovered[a-z, ]*\]$", RegexOptions.ExplicitCapture)]
    private static partial Regex Wrapping();

    /// <summary>A line with a level below error, whichever words follow.</summary>
    [GeneratedRegex(
        @"^((?!error|fatal|panic|assert|exception).)*\b(warn|warning|info|debug|notice|non-?fatal)\b|^[IW]\d{4} "
        + @"|level""?[:=] ?""?(warn|info|debug|trace)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Harmless();

    /// <param name="Distance">The number of ordinary lines after it.</param>
    private sealed record Start(int Index, Sign Sign, int Distance);
}
