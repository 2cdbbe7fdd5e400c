using System.Text.Json;

namespace RaftTorture.Checking.Formats;

/// <summary>Reads <c>history.jsonl</c>.</summary>
internal static class JsonLinesFormat
{
    /// <summary>The maximum number of parts of the file that are parsed in parallel.</summary>
    private const int MostParts = 4;

    /// <param name="forEach">
    /// Runs actions in parallel, as <see cref="Checkers.CheckLimits.ForEach"/> does; null for sequential parsing. Parallel parsing shares
    /// fewer values, so it needs more memory.
    /// </param>
    public static HistoryFile Read(LineReader lines, Action<int, Action<int>>? forEach = null)
    {
        var history = new HistoryBuilder("\"value\"");
        var parts = new LineParser[forEach is null ? 1 : MostParts];
        for (var i = 0; i < parts.Length; i++)
            parts[i] = new LineParser();
        while (true)
        {
            var count = 0;
            while (count < parts.Length && parts[count].TryTake(lines))
                count++;
            if (forEach is null || count < 2)
                parts[0].Parse();
            else
                forEach(count, i => parts[i].Parse());
            for (var i = 0; i < count; i++)
                parts[i].AddTo(history);
            if (count == parts.Length)
                continue;

            // What is left is the end of the file, or a line longer than a part.
            if (!lines.TryRead(out var line))
                return history.Build(HistoryFormat.JsonLines, isTruncated: false);
            if (!lines.HasNewline && IsHalf(line))
                return history.Build(HistoryFormat.JsonLines, isTruncated: true);
            parts[0].Parse(line, lines.LineNumber);
            parts[0].AddTo(history);
        }
    }

    /// <summary>
    /// Whether a last line without a newline is an incomplete object, which means that the writer was killed. A complete object is kept,
    /// because some tools write no final newline.
    /// </summary>
    private static bool IsHalf(ReadOnlySpan<byte> line)
    {
        if (line.Trim(" \r\t"u8).IsEmpty)
            return false;
        var reader = new Utf8JsonReader(line, isFinalBlock: false, state: default);
        try
        {
            return !(reader.Read() && reader.TrySkip());
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>Parses a batch of lines, and buffers their events until the earlier batches have been added.</summary>
    private sealed class LineParser
    {
        private readonly RecentValues _recent = new();
        private readonly SortedSet<string> _unknownFields = new(StringComparer.Ordinal);
        private readonly List<(FileEvent Event, int Line)> _events = [];
        private HistoryFormatException? _problem;
        private byte[] _text = [];
        private int _length;
        private int _firstLine;

        public bool TryTake(LineReader lines)
        {
            _firstLine = lines.LineNumber + 1;
            _length = lines.TakeMany(ref _text);
            return _length > 0;
        }

        /// <summary>Parses the lines that were taken, up to the first one that is not an event.</summary>
        public void Parse()
        {
            var line = _firstLine;
            for (var rest = _text.AsSpan(0, _length); !rest.IsEmpty && _problem is null; line++)
            {
                var end = rest.IndexOf((byte)'\n');
                Parse(rest[..end], line);
                rest = rest[(end + 1)..];
            }

            _length = 0;
        }

        public void Parse(ReadOnlySpan<byte> line, int number)
        {
            if (line.Trim(" \r\t"u8).IsEmpty)
                return;
            try
            {
                _events.Add((HistoryLineParser.Parse(line, number, _recent, _unknownFields), number));
            }
            catch (HistoryFormatException problem)
            {
                _problem = problem;
            }
        }

        /// <exception cref="HistoryFormatException">A line is not an event, or is inconsistent with earlier ones.</exception>
        public void AddTo(HistoryBuilder history)
        {
            history.UnknownFields.UnionWith(_unknownFields);
            foreach (var (read, line) in _events)
                history.Add(read, line);
            _events.Clear();
            if (_problem is not null)
                throw _problem;
        }
    }
}
