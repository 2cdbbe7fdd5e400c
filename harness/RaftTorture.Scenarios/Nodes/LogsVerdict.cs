using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Nodes;

/// <summary>
/// Searches the nodes' logs for signs of a bug. A race or a panic in one thread is a finding, even if the node keeps running.
/// </summary>
public static partial class LogsVerdict
{
    public const string Name = "logs";

    /// <summary>The default patterns see only this much of a line, because they backtrack.</summary>
    private const int MaxSearched = 2_000;

    /// <summary>Matches within this time of the previous one belong to the same report. A later match is a new failure.</summary>
    private const long ReportGapNs = 2_000_000_000;

    /// <summary>Limits the work for a log that is full of failures. A known race is reported again after every restart.</summary>
    private const int MaxReportsOfNode = 2_000;

    /// <param name="lines">The lines, grouped by node. They are enumerated a second time after a failure, to get its stack.</param>
    /// <returns>Null if there is no pattern, or if there are only the default ones and no node logged anything.</returns>
    /// <exception cref="Plans.PlanException">A pattern is malformed.</exception>
    public static Verdict? Check(NodeChecks checks, IEnumerable<LogLine> lines) =>
        Check(checks, [.. checks.Fail.Select(LogPatterns.Parse)], [.. checks.Ignore.Select(LogPatterns.Parse)], lines, new());

    /// <summary>Creates a check of lines as they are logged. It returns the invalid verdict for a failure, and otherwise null.</summary>
    public static Func<LogLine, Verdict?> CreateStreaming(NodeChecks checks)
    {
        var (fail, ignore) = (checks.Fail.Select(LogPatterns.Parse).ToList(), checks.Ignore.Select(LogPatterns.Parse).ToList());
        var (held, erlang) = (new ConcurrentDictionary<string, LogLine>(), new ErlangReports());
        return line =>
        {
            LogLine[] lines = held.TryRemove(line.Node, out var panic) ? [panic, line] : [line];
            var isHeld = lines.Length == 1 && BeginsRustPanic(line) && held.TryAdd(line.Node, line);
            return !isHeld && Check(checks, fail, ignore, lines, erlang) is { Validity: Validity.Invalid } failure ? failure : null;
        };
    }

    private static Verdict? Check(NodeChecks checks, List<Regex> fail, List<Regex> ignore, IEnumerable<LogLine> lines, ErlangReports erlang)
    {
        if (!checks.DefaultPatterns && checks.Fail.IsEmpty)
            return null;
        var (count, matches, excused, lostConnections) = (0L, 0L, 0L, 0L);
        LogLine? firstLostConnection = null;
        var reports = new List<LogLine>();
        var ofNode = new Dictionary<string, (int Reports, long? LastMatchNs)>();
        foreach (var read in JoinRustPanics(lines))
        {
            count++;
            var isOwnMatch = fail.Exists(pattern => pattern.IsMatch(Searched(read)));
            var report = checks.DefaultPatterns && erlang.Add(read) is { } crash && !isOwnMatch ? crash : (LogLine?)null;
            var line = report ?? read;
            var start = Searched(line).AsSpan(0, Math.Min(Searched(line).Length, MaxSearched));
            var isOwnReport = MemoryErrors.BeginsSanitizerReport(line.Text);
            var isInexcusable = line.IsExcused && MemoryErrors.IsReportedIn(line.Text);
            var isMatch = isOwnMatch || report is not null
                || (checks.DefaultPatterns && (isOwnReport || isInexcusable || Failure().IsMatch(start)));
            if (!isMatch || ignore.Exists(pattern => pattern.IsMatch(Searched(line))))
                continue;
            if (line.IsExcused && !isInexcusable)
            {
                excused++;
                continue;
            }

            // A thread that exits on a lost connection is not a node failure. But a truncated file gives the same error (EOF), so the
            // verdict mentions it.
            if (!isOwnMatch && (report is null ? LogPatterns.LostConnection().IsMatch(start) : ErlangCrash.IsLostPeer(line.Text)))
            {
                (lostConnections, firstLostConnection) = (lostConnections + 1, firstLostConnection ?? line);
                continue;
            }

            matches++;
            var (earlier, lastNs) = ofNode.GetValueOrDefault(line.Node);
            var isNew = earlier < MaxReportsOfNode && (isOwnReport || lastNs is null || line.TimeNs - lastNs > ReportGapNs);
            ofNode[line.Node] = (earlier + (isNew ? 1 : 0), isOwnReport ? lastNs : line.TimeNs);
            if (isNew)
                reports.Add(line);
        }

        if (matches > 0)
            return Invalid([.. reports.OrderBy(line => line.TimeNs).ThenBy(line => line.Node, StringComparer.Ordinal)], matches, lines);
        var doubt = firstLostConnection is { } first
            ? $"; ignored {Lines(lostConnections)} whose error looks like a lost connection, first at {Place(first)}"
            : "";
        if (count > 0)
            return new Verdict(Name, Validity.Valid, $"no failure in {Lines(count)} that the nodes logged{Excused(excused)}{doubt}");
        return checks.Fail.IsEmpty
            ? null
            : new Verdict(Name, Validity.Unknown, "no node logged anything: log-patterns see only standard output and standard error");
    }

    /// <summary>Whether a line reports a panic or a failed assertion, as a runtime prints it.</summary>
    internal static bool IsPanic(string line) => Failure().IsMatch(line.AsSpan(0, Math.Min(line.Length, MaxSearched)));

    /// <summary>The node and time (nanoseconds since the start) of the first line that made a run invalid; null if there is none.</summary>
    public static (string Node, long AtNs)? FirstMatch(Verdict run) =>
        run.Parts.FirstOrDefault(part => part.Checker == Name)?.NodeFailure is { } first ? (first.Node, first.TimeNs) : null;

    /// <param name="reports">The first matching line of each report, earliest first.</param>
    private static Verdict Invalid(IReadOnlyList<LogLine> reports, long matches, IEnumerable<LogLine> lines)
    {
        var first = reports[0];
        var wanted = reports.SelectMany(BlocksAround).ToHashSet();
        var blocks = lines.Where(line => wanted.Contains(BlockOf(line))).ToLookup(BlockOf);
        var failures = reports.Select(match => ToFailure(match, [.. BlocksAround(match).SelectMany(block => blocks[block])])).ToList();
        var more = matches > 1 ? $" (the first of {Lines(matches)})" : "";
        return new Verdict(Name, Validity.Invalid, $"{first.Node} logged a failure{more} at {Place(first)}")
        {
            Facts = [.. reports.DistinctBy(line => line.Node).Select(line => KeyValuePair.Create(line.Node, Place(line)))],
            NodeFailure = failures[0],
            NodeFailures = [.. failures.DistinctBy(LoggedError.IdOf)],
        };
    }

    /// <summary>Divides a log into blocks of lines, so that a report lies within the block of its match and the two beside it.</summary>
    private static (string Node, int Number) BlockOf(LogLine line) => (line.Node, line.Number / CrashReport.MaxLines);

    private static IEnumerable<(string Node, int Number)> BlocksAround(LogLine match) =>
        Enumerable.Range(BlockOf(match).Number - 1, 3).Select(number => (match.Node, number));

    private static NodeFailure ToFailure(LogLine match, List<LogLine> nearby)
    {
        // A streaming check no longer has the first line of a report.
        var index = nearby.FindIndex(line => line.Number == match.Number);
        var report = index < 0 ? CrashReport.Read([match.Text], 0) : CrashReport.Read(nearby.ConvertAll(line => line.Text), index);
        return report.AddTo(new(match.Node, match.TimeNs) { Log = [match.Text] });
    }

    private static string Place(LogLine line) => string.Create(
        CultureInfo.InvariantCulture,
        $"{line.TimeNs / 1e9:0.000} s, in line {line.Number} of nodes/{line.Node}/node.log: {LogPatterns.Quote(line.Text)}");

    private static string Lines(long count) => count == 1 ? "1 line" : string.Create(CultureInfo.InvariantCulture, $"{count:N0} lines");

    private static string Excused(long count) => count == 0 ? "" : $", apart from {Lines(count)} from when a node was allowed to fail";

    /// <summary>Rust prints the reason for a panic on the next line, and patterns need both.</summary>
    private static IEnumerable<LogLine> JoinRustPanics(IEnumerable<LogLine> lines)
    {
        LogLine? held = null;
        foreach (var line in lines)
        {
            if (held is { } other && other.Node != line.Node)
                yield return other;
            var next = held is { } panic && panic.Node == line.Node ? Join(panic, line) : line;
            held = next == line && BeginsRustPanic(line) ? line : null;
            if (held is null)
                yield return next;
        }

        if (held is { } last)
            yield return last;
    }

    private static LogLine Join(LogLine first, LogLine next) =>
        first with { Text = $"{first.Text} {next.Text}", Original = $"{Searched(first)} {Searched(next)}" };

    /// <summary>Patterns see what the node has written, so that an omitted secret never changes the verdict.</summary>
    private static string Searched(LogLine line) => line.Original ?? line.Text;

    private static bool BeginsRustPanic(LogLine line) =>
        line.Text.EndsWith(':') && line.Text.Contains(" panicked at ", StringComparison.Ordinal);

    /// <summary>Only what runtimes and tools print. Correct systems log "error", "fatal" and plain stack traces too.</summary>
    [GeneratedRegex(
        @"^(panic|fatal error): |http2?: panic serving " // Go
        + @"|^thread '.* panicked at " // Rust
        + @"|: Assertion [`'].*' failed|^Assertion failed: |^terminate called |\*\*\* stack smashing detected" // C and C++
        + @"|^F\d{4}.*\] Check failed: " // glog
        + @"|java\.lang\.AssertionError|^# A fatal error has been detected by the Java Runtime" // Java
        + @"|^Exception in thread "".*"" java\.lang\.(NullPointerException|\w*IndexOutOfBoundsException|StackOverflowError)"
        + @"|^Unhandled exception\. |^Process terminated\.|^Stack overflow\." // .NET
        + @"|^AssertionError\b", // Python
        RegexOptions.ExplicitCapture)]
    private static partial Regex Failure();

    /// <summary>Joins the lines of each Erlang report, because only the complete reason shows whether it is a bug.</summary>
    private sealed class ErlangReports
    {
        private readonly ConcurrentDictionary<string, LogLine> _begun = new();

        /// <summary>For each node, the last crash that is a bug only if a supervisor reports it too.</summary>
        private readonly ConcurrentDictionary<string, LogLine> _suspects = new();

        /// <returns>The report of a bug that this line completes, as one line; else null.</returns>
        public LogLine? Add(LogLine line)
        {
            if (ErlangCrash.IsSupervisorReport(line.Text) && _suspects.TryRemove(line.Node, out var suspect))
                return line.TimeNs - suspect.TimeNs <= ReportGapNs ? suspect : null;
            var isBegun = _begun.TryRemove(line.Node, out var begun);
            var isStart = ErlangCrash.IsStart(line.Text);
            if (!isStart && !isBegun)
                return null;
            var report = isStart ? line : Join(begun, line with { Text = line.Text.Trim(), Original = line.Original?.Trim() });
            if (ErlangCrash.IsIncomplete(report.Text))
                _begun[line.Node] = report;
            else if (ErlangCrash.IsBug(report.Text))
                return report;
            else if (ErlangCrash.IsOwnError(report.Text))
                _suspects[line.Node] = report;
            else
                _suspects.TryRemove(line.Node, out _);
            return null;
        }
    }
}
