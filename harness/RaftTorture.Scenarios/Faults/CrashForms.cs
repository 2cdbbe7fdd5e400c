using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Faults;

/// <summary>
/// Parses the crash formats that <see cref="CrashReport"/> cannot recognize from a single line. Each parser returns null for other formats.
/// </summary>
internal static partial class CrashForms
{
    /// <summary>Other threads can log between a fatal message and the exit.</summary>
    private const int LastLines = 3;

    /// <summary>The number of earlier lines that are searched to see whether the node logs a line routinely.</summary>
    private const int ComparedLines = 2_000;

    /// <summary>The <c>LOG(FATAL)</c> of glog, or a signal that its failure handler has caught, with the stack that follows.</summary>
    public static CrashReport? ReadGlog(IReadOnlyList<string> lines)
    {
        var tail = lines.TakeLast(CrashReport.MaxLines).Select(LoggedError.Start).ToList();
        var (fatal, stack) = (tail.FindIndex(GlogFatal().IsMatch), tail.FindIndex(GlogStack().IsMatch));
        if (stack < 0)
            return null;
        var frames = tail.Skip(stack).Select(line => GlogFrame().Match(line).Groups["name"]).Where(name => name.Success);
        var place = StackFrames.FirstNativeFunction(frames.Select(name => name.Value));
        return fatal >= 0 && fatal < stack && GlogFatal().Match(tail[fatal]).Groups is var message
            ? new(LoggedError.MessageOf(message["text"].Value), place ?? message["file"].Value)
            : new("", place);
    }

    /// <summary>The first exception within a Python exception group, such as that of an asyncio task group.</summary>
    public static CrashReport? ReadExceptionGroup(IReadOnlyList<string> lines)
    {
        var group = lines.TakeLast(CrashReport.MaxLines)
            .SkipWhile(line => !line.EndsWith("+ Exception Group " + CrashReport.Traceback, StringComparison.Ordinal))
            .Select(line => GroupMargin().Replace(LoggedError.Start(line), "")).ToList();
        return group.IndexOf(CrashReport.Traceback) is >= 0 and var first ? CrashReport.Read(group, first) : null;
    }

    /// <summary>An uncaught exception in Node.js, recognized by the version that Node.js prints after it.</summary>
    public static CrashReport? ReadNodeJs(IReadOnlyList<string> lines)
    {
        if (!lines.TakeLast(LastLines).Any(line => line.StartsWith("Node.js v", StringComparison.Ordinal)))
            return null;
        var tail = lines.TakeLast(CrashReport.MaxLines).Select(LoggedError.Start).ToList();
        var error = Enumerable.Range(0, tail.Count - 1).LastOrDefault(n => NodeJsError().IsMatch(tail[n]), -1);
        var frames = tail.Skip(error).Select(line => NodeJsFrame().Match(line).Groups["name"]).Where(name => name.Success);
        return error < 0 ? null : new(LoggedError.MessageOf(tail[error]), frames.FirstOrDefault()?.Value);
    }

    /// <summary>
    /// Explains an exit without a crash report by the last line that the node does not log routinely. Go's <c>log.Fatal</c> looks like any
    /// other line and exits with 1. Any other last line counts only if it mentions a failure.
    /// </summary>
    /// <param name="error">The index of the last line with the word "error"; null if there is none.</param>
    public static CrashReport ReadLastLine(IReadOnlyList<string> lines, int exitCode, int? error)
    {
        var last = Enumerable.Range(0, lines.Count).Reverse().Where(n => CrashReport.IsOrdinary(lines[n])).Take(LastLines)
            .Where(n => (exitCode == 1 && GoLog().IsMatch(LoggedError.Start(lines[n]))) || Failure().IsMatch(LoggedError.Start(lines[n])));
        var errors = (error is { } index ? last.Append(index) : last).Where(n => !CrashReport.IsHarmless(LoggedError.Start(lines[n])));
        var warnings = last.Where(n => Warning().IsMatch(LoggedError.Start(lines[n])) && Failure().IsMatch(LoggedError.Start(lines[n])));
        return errors.Concat(warnings).Where(n => !IsUsual(lines, n)).Select(n => CrashReport.Read(lines, n)).FirstOrDefault() ?? new("");
    }

    /// <summary>
    /// Appends the complaints just before an error that has no place, and only says that something has failed. Many servers log why they
    /// cannot go on, often as a warning, and then always exit with the same line.
    /// </summary>
    public static CrashReport AddCause(CrashReport report, IReadOnlyList<string> lines)
    {
        if (report.Place is not null || !GivesUp().IsMatch(report.Error.Split(": ")[^1]))
            return report;
        var causes = Enumerable.Range(0, lines.Count).Reverse().Where(n => CrashReport.IsOrdinary(lines[n]))
            .SkipWhile(n => LoggedError.MessageOf(lines[n]) != report.Error).Skip(1).Take(LastLines)
            .Where(n => IsComplaint(LoggedError.Start(lines[n])) && !IsUsual(lines, n))
            .Select(n => LoggedError.MessageOf(lines[n]))
            .Where(cause => !cause.Contains(report.Error, StringComparison.Ordinal));
        return report with { Error = string.Join(": ", causes.Prepend(report.Error)) };

        static bool IsComplaint(string line) =>
            Warning().IsMatch(line) || (!CrashReport.IsHarmless(line) && (Failure().IsMatch(line) || LoggedError.Rank(line) > 0));
    }

    /// <summary>Whether a line is about an unreachable peer, or was logged earlier without causing an exit.</summary>
    private static bool IsUsual(IReadOnlyList<string> lines, int index)
    {
        var (line, words) = (LoggedError.Start(lines[index]), WordsOf(lines[index]));
        var earlier = lines.Take(index + 1 - LastLines).TakeLast(ComparedLines);
        return (LostPeer().IsMatch(line) && index < lines.Count - 1) || earlier.Any(e => WordsOf(e) == words);

        static string WordsOf(string line) => LoggedError.Slug(LoggedError.MessageOf(line));
    }

    [GeneratedRegex(@"^F\d{4}(\d{4})? [\d:.]+ +\d+ (?<file>[^\s:]+):\d+\] (?<text>.*)", RegexOptions.ExplicitCapture)]
    private static partial Regex GlogFatal();

    [GeneratedRegex(@"^\*\*\* .*stack trace: \*\*\*")]
    private static partial Regex GlogStack();

    [GeneratedRegex(@"^ +@ +0x[\da-f]+ +(?<name>[A-Za-z_][^(]*)", RegexOptions.ExplicitCapture)]
    private static partial Regex GlogFrame();

    [GeneratedRegex(@"^ +[|+] ")]
    private static partial Regex GroupMargin();

    [GeneratedRegex(@"^\w*(Error|Exception)( \[\w+\])?(: |$)", RegexOptions.ExplicitCapture)]
    private static partial Regex NodeJsError();

    /// <summary>The runtime's own frames are in modules such as <c>node:internal</c>.</summary>
    [GeneratedRegex(@"^ +at (async |new )?(?<name>[\w$.#]+) \((?!node:|<anonymous>)", RegexOptions.ExplicitCapture)]
    private static partial Regex NodeJsFrame();

    [GeneratedRegex(@"^(\S+ )?\d{4}/\d\d/\d\d \d\d:\d\d:\d\d", RegexOptions.ExplicitCapture)]
    private static partial Regex GoLog();

    [GeneratedRegex(
        @"(error|exception)\b|\b(fail(s|ed|ure)?|cannot|can't|could ?n[o']t|unable|invalid|corrupt\w*|mismatch|unexpected|inconsistent)\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Failure();

    [GeneratedRegex(
        @"\b(fail|cannot|can't|could ?n[o']t|unable|error|fatal|exit|abort|giving up|shut|stop|terminat)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex GivesUp();

    [GeneratedRegex(@"\bwarn(ing)?\b|^W\d{4} ", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Warning();

    /// <summary>
    /// Matches errors about an unreachable peer. Unlike <see cref="CrashReport.LostConnection"/> it excludes EOF, which a torn file also
    /// causes.
    /// </summary>
    [GeneratedRegex(
        @"connection ?(reset|refused)|broken ?pipe|i/o timeout|dial tcp", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex LostPeer();
}
