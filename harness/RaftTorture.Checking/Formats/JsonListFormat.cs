using System.Text.Json;

namespace RaftTorture.Checking.Formats;

/// <summary>Reads a JSON list of the objects that <c>history.jsonl</c> stores one per line. elle-cli accepts this format.</summary>
internal static class JsonListFormat
{
    public static HistoryFile Read(Stream text)
    {
        var (history, recent, objects) = (new HistoryBuilder("\"value\""), new RecentValues(), new JsonObjectReader(text));
        objects.TryTake('[');
        var opened = objects.Line;
        while (!objects.TryTake(']'))
        {
            if (!objects.TryRead(out var json, out var line))
                throw new HistoryFormatException(opened, "the bracket opened here has no closing ']'");
            var read = HistoryLineParser.Parse(json, line, recent, history.UnknownFields);
            history.Add(read.HasIndex ? read : read with { Event = read.Event with { Index = history.Count } }, line);
            objects.TryTake(',');
        }

        return objects.MoveToToken()
            ? throw new HistoryFormatException(objects.Line, "unexpected text after the ']' that closes the history")
            : history.Build(HistoryFormat.JsonList, isTruncated: false);
    }
}

/// <summary>Reads JSON objects one after the other, wherever their lines end. Only one of them needs to be in memory.</summary>
internal sealed class JsonObjectReader(Stream stream) : TextWindow(stream, usualBytes: 64 << 10)
{
    /// <summary>Skips white space.</summary>
    /// <returns>False at the end of the file.</returns>
    public bool MoveToToken()
    {
        while (true)
        {
            Skip(Text.Length - Text.TrimStart(" \t\r\n"u8).Length);
            if (!Text.IsEmpty || IsLast)
                return !Text.IsEmpty;
            Fill();
        }
    }

    /// <summary>Consumes a character if it comes next.</summary>
    public bool TryTake(char symbol)
    {
        if (!MoveToToken() || Text[0] != symbol)
            return false;
        Skip(1);
        return true;
    }

    /// <param name="json">Valid until the next call.</param>
    /// <returns>False at the end of the file.</returns>
    /// <exception cref="HistoryFormatException">What comes next is not a complete object, or is beyond the limits.</exception>
    public bool TryRead(out ReadOnlySpan<byte> json, out int line)
    {
        var hasMore = MoveToToken();
        var length = 0;
        while (hasMore && (length = LengthOfObject()) == 0)
        {
            if (IsLast)
                throw new HistoryFormatException(Line, "the file ends within the object that begins here");
            Fill();
        }

        json = Text[..length];
        line = Line;
        Skip(length);
        return hasMore;
    }

    /// <returns>The length of the next object in bytes; 0 if it does not end within the buffer.</returns>
    private int LengthOfObject()
    {
        if (Text[0] != '{')
            throw new HistoryFormatException(Line, "an event must be a JSON object");
        var reader = new Utf8JsonReader(Text, isFinalBlock: false, new JsonReaderState(new() { MaxDepth = InputLimits.MaxDepth }));
        try
        {
            while (reader.Read())
            {
                if (reader is { TokenType: JsonTokenType.EndObject, CurrentDepth: 0 })
                    return (int)reader.BytesConsumed;
            }

            return 0;
        }
        catch (JsonException broken)
        {
            var reason = reader.CurrentDepth >= InputLimits.MaxDepth - 1 ? InputLimits.TooDeep : "this is not valid JSON";
            throw new HistoryFormatException(Line + (broken.LineNumber ?? 0), reason);
        }
    }
}
