namespace RaftTorture.Checking.Formats.Edn;

/// <summary>Reads histories in EDN: consecutive maps, or a vector or list of maps.</summary>
/// <remarks>
/// Only a parser that has read all preceding text knows where an operation begins, because a bracket may be inside a string or another map.
/// To use all cores, the reader guesses where each part of the text begins. It uses a part only if the previous part ended exactly there.
/// </remarks>
internal static class EdnFormat
{
    /// <summary>The maximum number of parts of the file that are parsed in parallel.</summary>
    private const int MostParts = 4;

    /// <param name="forEach">
    /// Runs actions in parallel, as <see cref="Checkers.CheckLimits.ForEach"/> does; null for sequential parsing.
    /// </param>
    /// <param name="partBytes">The size of a part. It has no influence on the history.</param>
    public static HistoryFile Read(Stream text, Action<int, Action<int>>? forEach, int partBytes = 1 << 20)
    {
        var window = new EdnWindow(text, forEach is null ? partBytes : MostParts * partBytes);
        var history = new EdnHistoryBuilder(HistoryFormat.Edn);
        var closing = TakeOpening(window);
        var opened = window.Line;
        var parts = new PartParser[MostParts];
        while (window.MoveToForm() && window.Text[0] != closing)
        {
            var bounds = GuessBounds(window.Text, forEach is null ? 1 : Math.Clamp((window.Text.Length + partBytes - 1) / partBytes, 1, MostParts));
            if (bounds.Count > 2)
                forEach!(bounds.Count - 1, Parse);
            else
                Parse(0);
            var end = 0;
            for (var i = 0; i < bounds.Count - 1 && bounds[i] == end; i++)
            {
                parts[i].AddTo(history);
                if (parts[i].IsTruncated)
                    return history.Build(isTruncated: true);
                end = parts[i].End;
            }

            window.Skip(end);

            void Parse(int part) => (parts[part] ??= new PartParser(window, closing)).Parse(bounds[part], bounds[part + 1]);
        }

        if (closing is { } bracket)
            TakeClosing(window, bracket, opened);
        return history.Build(isTruncated: false);
    }

    /// <returns>The bracket that closes the history; null if its maps are not inside a list.</returns>
    private static char? TakeOpening(EdnWindow window)
    {
        if (!window.MoveToForm() || window.Text[0] is not (((byte)'[' or (byte)'(') and var opening))
            return null;
        window.Skip(1);
        return opening == '[' ? ']' : ')';
    }

    private static void TakeClosing(EdnWindow window, char closing, int opened)
    {
        if (window.Text.IsEmpty)
            throw new HistoryFormatException(opened, $"the bracket opened here has no closing '{closing}'");
        window.Skip(1);
        if (window.MoveToForm())
            throw new HistoryFormatException(window.Line, $"unexpected text after the '{closing}' that closes the history");
    }

    /// <returns>
    /// The start offsets of at most <paramref name="parts"/> parts, and the end of the text. An operation probably begins where a map or a
    /// tag follows a map.
    /// </returns>
    private static List<int> GuessBounds(ReadOnlySpan<byte> text, int parts)
    {
        var bounds = new List<int> { 0 };
        for (var rest = text[(text.Length / parts)..]; bounds.Count < parts && rest.IndexOf((byte)'}') is >= 0 and var at;)
        {
            rest = rest[(at + 1)..].TrimStart(" \t\r\n,"u8);
            if (rest is not [(byte)'{' or (byte)'#', ..])
                continue;
            bounds.Add(text.Length - rest.Length);
            rest = rest[Math.Min(rest.Length, text.Length / parts)..];
        }

        bounds.Add(text.Length);
        return bounds;
    }

    /// <summary>Parses one part of the text, and buffers its events until the earlier parts have been added.</summary>
    private sealed class PartParser(EdnWindow window, char? closing)
    {
        private readonly RecentForms _recent = new();
        private readonly List<EdnEvent> _events = [];
        private HistoryFormatException? _problem;

        /// <summary>The offset in the window of the first byte that was not consumed.</summary>
        public int End { get; private set; }

        /// <summary>Whether the last map of the file is incomplete and on the last line, which has no newline.</summary>
        public bool IsTruncated { get; private set; }

        /// <summary>Parses the operations that begin between two offsets and end in the window, up to the first problem.</summary>
        public void Parse(int from, int to)
        {
            _events.Clear();
            (_problem, IsTruncated, End) = (null, false, from);
            var text = window.Text;
            var parser = new EdnParser(text[from..], window.LineAt(from), _recent);
            try
            {
                while (parser.MoveToForm())
                {
                    End = text.Length - parser.Rest.Length;
                    if (End >= to || text[End] == closing)
                        return;
                    _events.Add(EdnOperation.Read(ref parser));
                    End = text.Length - parser.Rest.Length;
                }
            }
            catch (HistoryFormatException) when (parser.IsCutOff && !window.IsLast)
            {
                _recent.Values.Lists.Abandon(); // The next window has the rest.
            }
            catch (HistoryFormatException problem)
            {
                IsTruncated = parser.IsCutOff && closing is null && IsMapOnLastLine(text[End..]);
                _problem = IsTruncated ? null : problem;
            }
        }

        /// <exception cref="HistoryFormatException">A form is not an operation, or is inconsistent with earlier ones.</exception>
        public void AddTo(EdnHistoryBuilder history)
        {
            foreach (var e in _events)
                history.Add(e);
            if (_problem is not null)
                throw _problem;
        }

        private static bool IsMapOnLastLine(ReadOnlySpan<byte> rest) =>
            rest[0] is (byte)'{' or (byte)'#' && !rest.StartsWith("#_"u8) && !rest.Contains((byte)'\n');
    }
}
