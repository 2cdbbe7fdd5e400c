using System.Globalization;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Worlds.Nodes;

/// <summary>The output of a node across all restarts, in one file. Keeps the last lines for messages.</summary>
/// <remarks>
/// Lines that cannot be written, for example because the disk is full, are dropped, and the loss is reported. The node continues, and its output must still be
/// read.
/// </remarks>
internal sealed class NodeLog(string path) : IDisposable
{
    /// <summary>The prefix of the line that the harness adds when a process has exited.</summary>
    public const string EndOf = "-- process ";

    /// <summary>
    /// In lockstep, the prefix of a marker line with the number of the action that causes the node's next lines. Markers are not logged.
    /// </summary>
    public const string MoveMark = "\u001eraft-torture move ";

    private const string EndOfContainer = "-- container ";

    private const int MaxLinesOfMoves = 100_000;

    private const int TailLines = 5;

    /// <summary>The prefixes of all lines that the harness adds.</summary>
    private static readonly string[] OwnLines = [EndOf, EndOfContainer, "-- the rest of the log of container "];

    /// <summary>
    /// For how many lines a logged panic or error is remembered as the likely reason for an exit. The reason is near the end of the log,
    /// but a usage text may follow it. Stack frames do not count, because every thread may print its stack.
    /// </summary>
    private const int MaxLinesAfterPanic = 5_000, MaxLinesAfterError = 100;

    /// <summary>How much of a process's output is kept to identify its crash. The stacks of thousands of threads fit.</summary>
    private const int MaxOutputChars = 2_000_000;

    /// <summary>The minimum interval between two timestamps, so that their file stays smaller than the log.</summary>
    private static readonly TimeSpan NoteInterval = TimeSpan.FromMilliseconds(10);

    private readonly Lock _gate = new();
    private readonly Queue<string> _tail = [];
    private readonly Queue<string> _output = [];
    private readonly StreamWriter _file = Open(path);

    /// <summary>
    /// The file of timestamps, because not every node logs its own. Each entry has monotonic nanoseconds and a line number.
    /// </summary>
    private readonly StreamWriter _times = Open(TimesOf(path));

    /// <summary>
    /// The file of excused lines, whose errors are not findings. Each entry has the first and last line number of a range.
    /// </summary>
    private readonly Lazy<StreamWriter> _excused = new(() => Open(ExcusedOf(path)));

    /// <summary>The file of lines from which secrets were omitted. Each entry has a line number and the line as it was.</summary>
    private readonly Lazy<StreamWriter> _originals = new(() => Open(OriginalsOf(path)));
    private (string? Line, int Rank, int UntilLine) _reason;
    private bool _hasEnded;
    private bool _isOutputComplete;
    private long _outputChars;
    private long _notedAt;
    private int _lines;

    /// <summary>The machine's monotonic clock.</summary>
    public static long ClockNs => (long)(Stopwatch.GetTimestamp() * (1e9 / Stopwatch.Frequency));

    /// <summary>Receives every line as well, with its secrets.</summary>
    public Action<string>? Echo { get; init; }

    /// <summary>Whether a line is excused, because the node is allowed to fail at this moment.</summary>
    public Func<string, bool> IsExcused { get; init; } = _ => false;

    public int Count => Volatile.Read(ref _lines);

    /// <summary>The lines after each <see cref="MoveMark"/>, shortened.</summary>
    public ConcurrentQueue<(int Move, string Line)> LinesOfMoves { get; } = new();

    /// <summary>One sentence if lines were lost, else null.</summary>
    public string? Loss { get; private set; }

    /// <summary>The last lines without those of stack traces. An earlier line with an error comes first.</summary>
    public IReadOnlyList<string> LastLines
    {
        get
        {
            lock (_gate)
                return _reason.Line is { } reason && !_tail.Contains(reason) ? [reason, "...", .. _tail] : [.. _tail];
        }
    }

    /// <summary>The <see cref="LastLines"/> joined into one line, for a message.</summary>
    public string Tail => LastLines is [_, ..] lines ? LoggedError.QuoteTail(lines) : "its log is empty";

    /// <summary>
    /// For a message about a node that still runs, whose last lines are mostly routine: the last line, a recent error or else the line
    /// before it, and the path of the file.
    /// </summary>
    public string ShortTail
    {
        get
        {
            lock (_gate)
            {
                string[] lines = _reason.Line is { } reason && !_tail.TakeLast(2).Contains(reason)
                    ? [reason, "...", _tail.Last()]
                    : [.. _tail.TakeLast(2)];
                return lines is [] ? "its log is empty"
                    : $"{LoggedError.QuoteTail(lines.Select(LogPatterns.Quote))}; see {path}";
            }
        }
    }

    /// <summary>Extracts the crash report from the output of the last process.</summary>
    public CrashReport FindCrash(int exitCode)
    {
        string[] output;
        lock (_gate)
            output = [.. _output];
        return CrashReport.Find(output, exitCode);
    }

    public void Write(string line) => Add(line);

    /// <summary>Records that errors in a range of lines are not findings.</summary>
    public void Excuse(int first, int last)
    {
        lock (_gate)
            TryWrite(() => _excused.Value.WriteLine($"{first} {last}"));
    }

    /// <summary>
    /// Reads what a node has logged, without the lines of the harness. A timestamp may be early by up to <see cref="NoteInterval"/>.
    /// </summary>
    /// <param name="path">The path of a log. If it is missing, there are no lines.</param>
    /// <param name="startNs">The start of the run on the machine's monotonic clock.</param>
    public static IEnumerable<LogLine> Read(string path, string node, long startNs)
    {
        var excused = ReadPairs(ExcusedOf(path))
            .Where(range => range.First <= range.Second)
            .SelectMany(range => Enumerable.Sequence(range.First, range.Second, 1))
            .ToHashSet();
        var times = new Queue<(long ClockNs, long Line)>(ReadPairs(TimesOf(path)));
        using var originals = ReadOriginals(path).GetEnumerator();
        var hasOriginal = originals.MoveNext();
        var (number, timeNs) = (0, 0L);
        foreach (var text in File.Exists(path) ? BoundedLineReader.ReadCut(path) : [])
        {
            number++;
            while (times.TryPeek(out var next) && next.Line <= number)
                timeNs = times.Dequeue().ClockNs - startNs;
            while (hasOriginal && originals.Current.Number < number)
                hasOriginal = originals.MoveNext();
            var original = hasOriginal && originals.Current.Number == number ? originals.Current.Line : null;
            if (!IsOwn(text))
                yield return new LogLine(node, number, timeNs, text, excused.Contains(number)) { Original = original };
        }
    }

    /// <summary>The number of the first line that came after a moment, from 1; null if there is none.</summary>
    /// <param name="clockNs">On the machine's monotonic clock.</param>
    /// <exception cref="FileNotFoundException">An earlier version wrote the log, without timestamps.</exception>
    public static int? FirstLineAfter(string path, long clockNs) =>
        Pairs(BoundedLineReader.ReadCut(TimesOf(path)))
            .Where(noted => noted.First > clockNs).Select(noted => (int?)noted.Second).FirstOrDefault();

    /// <summary>Copies lines until the process closes the stream. It cuts them at <see cref="BoundedLineReader.MaxLogBytes"/>.</summary>
    public async Task CopyAsync(StreamReader from)
    {
        var (move, begun) = (-1, "");
        var reader = new BoundedLineReader(from.BaseStream, BoundedLineReader.MaxLogBytes);
        while (await reader.ReadLineAsync() is { } read)
        {
            // A marker may interrupt a line of the node.
            if (read.Split(MoveMark) is [var start, var number] && int.TryParse(number, CultureInfo.InvariantCulture, out var next))
            {
                (move, begun) = (next, begun.Length < BoundedLineReader.MaxLogBytes ? begun + start : begun);
                continue;
            }

            (var line, begun) = (Add(begun + read), "");
            if (move >= 0 && LinesOfMoves.Count < MaxLinesOfMoves)
                LinesOfMoves.Enqueue((move, LogPatterns.Quote(line)));
        }

        if (begun.Length > 0)
            Write(begun);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _file.Dispose();
            _times.Dispose();
            foreach (var file in new[] { _excused, _originals }.Where(file => file.IsValueCreated))
                file.Value.Dispose();
        }
    }

    private static bool IsOwn(string line) => OwnLines.Any(start => line.StartsWith(start, StringComparison.Ordinal));

    private static string TimesOf(string path) => $"{path}.times";

    private static string ExcusedOf(string path) => $"{path}.excused";

    private static string OriginalsOf(string path) => $"{path}.secrets";

    /// <summary>Reads lazily, in the order of the log, because every line of a large log may have an original.</summary>
    private static IEnumerable<(int Number, string Line)> ReadOriginals(string path)
    {
        foreach (var entry in File.Exists(OriginalsOf(path)) ? BoundedLineReader.ReadCut(OriginalsOf(path)) : [])
        {
            if (entry.Split(' ', 2) is [var left, var line] && int.TryParse(left, CultureInfo.InvariantCulture, out var number))
                yield return (number, line);
        }
    }

    private static IEnumerable<(long First, long Second)> ReadPairs(string path) =>
        Pairs(File.Exists(path) ? BoundedLineReader.ReadCut(path) : []);

    /// <summary>Parses lines of two numbers. It skips other lines, because a killed harness may leave half a line.</summary>
    private static IEnumerable<(long First, long Second)> Pairs(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            if (line.Split(' ') is [var left, var right]
                && long.TryParse(left, CultureInfo.InvariantCulture, out var first)
                && long.TryParse(right, CultureInfo.InvariantCulture, out var second))
                yield return (first, second);
        }
    }

    private static StreamWriter Open(string path)
    {
        // No buffer in the file stream. It would retain data that could not be written, and fail again on disposal.
        var file = new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0);
        return new StreamWriter(file) { AutoFlush = true };
    }

    /// <returns>The line without its secrets.</returns>
    private string Add(string original)
    {
        Echo?.Invoke(original);
        var line = Secrets.Known.OmitFrom(original);
        lock (_gate)
        {
            WriteToFile(line, original);
            KeepOutput(line);
            if (_hasEnded || _lines > _reason.UntilLine)
                _reason = default; // The error is from an earlier process, or too old.
            _hasEnded = line.StartsWith(EndOf, StringComparison.Ordinal);
            if (line == "" || StackFrames.IsFrame(LoggedError.Start(line)))
            {
                _reason.UntilLine++;
                return line;
            }

            if (LoggedError.Rank(line) is > 0 and var rank && rank >= _reason.Rank)
                _reason = (line, rank, _lines + (rank > 1 ? MaxLinesAfterPanic : MaxLinesAfterError));
            _tail.Enqueue(line);
            if (_tail.Count > TailLines)
                _tail.Dequeue();
        }

        return line;
    }

    /// <summary>Keeps the end of the output of the last process.</summary>
    private void KeepOutput(string line)
    {
        if (_isOutputComplete)
        {
            _output.Clear();
            _outputChars = 0;
        }

        _isOutputComplete = line.StartsWith(EndOf, StringComparison.Ordinal) || line.StartsWith(EndOfContainer, StringComparison.Ordinal);
        if (IsOwn(line))
            return;
        _output.Enqueue(line);
        _outputChars += line.Length + 1;
        while (_outputChars > MaxOutputChars && _output.Count > CrashReport.MaxLines)
            _outputChars -= _output.Dequeue().Length + 1;
    }

    private void WriteToFile(string line, string original) => TryWrite(() =>
    {
        _file.WriteLine(line.Replace('\r', ' ')); // A reader would count two lines.
        _lines++;
        if (line != original)
            _originals.Value.WriteLine($"{_lines} {original.Replace('\r', ' ')}");
        if (IsExcused(original))
            Excuse(_lines, _lines);
        if (_lines > 1 && Stopwatch.GetElapsedTime(_notedAt) < NoteInterval)
            return;
        _notedAt = Stopwatch.GetTimestamp();
        _times.WriteLine($"{ClockNs} {_lines}");
    });

    private void TryWrite(Action write)
    {
        try
        {
            write();
        }
        catch (IOException full)
        {
            Loss ??= $"its log is incomplete: {full.Message}";
        }
    }
}
