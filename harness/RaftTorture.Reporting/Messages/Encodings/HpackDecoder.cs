namespace RaftTorture.Reporting.Messages.Encodings;

/// <summary>Decodes the headers of one direction of an HTTP/2 connection (RFC 7541). The decoder of .NET is not public.</summary>
internal sealed class HpackDecoder
{
    /// <summary>Enough for a table of 64 KiB. Indexes count from the newest entry, so keeping evicted ones does no harm.</summary>
    private const int MaxEntries = 2048;

    private const int MaxHeaders = 100;

    /// <summary>Appendix A.</summary>
    private static readonly (string Name, string Value)[] StaticTable =
    [
        (":authority", ""), (":method", "GET"), (":method", "POST"), (":path", "/"), (":path", "/index.html"), (":scheme", "http"),
        (":scheme", "https"), (":status", "200"), (":status", "204"), (":status", "206"), (":status", "304"), (":status", "400"),
        (":status", "404"), (":status", "500"), ("accept-charset", ""), ("accept-encoding", "gzip, deflate"), ("accept-language", ""),
        ("accept-ranges", ""), ("accept", ""), ("access-control-allow-origin", ""), ("age", ""), ("allow", ""), ("authorization", ""),
        ("cache-control", ""), ("content-disposition", ""), ("content-encoding", ""), ("content-language", ""), ("content-length", ""),
        ("content-location", ""), ("content-range", ""), ("content-type", ""), ("cookie", ""), ("date", ""), ("etag", ""), ("expect", ""),
        ("expires", ""), ("from", ""), ("host", ""), ("if-match", ""), ("if-modified-since", ""), ("if-none-match", ""), ("if-range", ""),
        ("if-unmodified-since", ""), ("last-modified", ""), ("link", ""), ("location", ""), ("max-forwards", ""),
        ("proxy-authenticate", ""), ("proxy-authorization", ""), ("range", ""), ("referer", ""), ("refresh", ""), ("retry-after", ""),
        ("server", ""), ("set-cookie", ""), ("strict-transport-security", ""), ("transfer-encoding", ""), ("user-agent", ""),
        ("vary", ""), ("via", ""), ("www-authenticate", ""),
    ];

    /// <summary>The length of the Huffman code of each byte, from appendix B. The code is canonical, so these determine it.</summary>
    private static readonly int[] CodeLengths =
    [
        13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 28, 6,
        10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10, 13, 6, 7, 7, 7, 7, 7, 7,
        7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7,
        6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24,
        23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20, 22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23,
        22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23, 26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27,
        26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27,
        27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26,
    ];

    private static readonly Dictionary<(int Code, int Length), char> Symbols = AssignCodes();

    private readonly List<(string? Name, string Value)> _table = [];

    /// <returns>The headers, without those that refer to an entry which this decoder has not seen.</returns>
    /// <exception cref="InvalidDataException">The block is malformed.</exception>
    public List<(string Name, string Value)> Decode(ReadOnlySpan<byte> block)
    {
        var headers = new List<(string, string)>();
        while (!block.IsEmpty)
        {
            if (ReadField(ref block) is ({ } name, var value) && headers.Count < MaxHeaders)
                headers.Add((name, value));
        }

        return headers;
    }

    private (string? Name, string Value) ReadField(ref ReadOnlySpan<byte> block)
    {
        switch (block[0])
        {
            case >= 0x80:
                return Entry(ReadInteger(ref block, prefixBits: 7));
            case >= 0x40:
                _table.Insert(0, ReadLiteral(ref block, prefixBits: 6));
                if (_table.Count > MaxEntries)
                    _table.RemoveAt(MaxEntries);
                return _table[0];
            case >= 0x20:
                ReadInteger(ref block, prefixBits: 5); // A new size of the table.
                return default;
            default:
                return ReadLiteral(ref block, prefixBits: 4);
        }
    }

    private (string? Name, string Value) ReadLiteral(ref ReadOnlySpan<byte> block, int prefixBits) =>
        (ReadInteger(ref block, prefixBits) is > 0 and var index ? Entry(index).Name : ReadString(ref block), ReadString(ref block));

    private (string? Name, string Value) Entry(int index) =>
        index > StaticTable.Length ? _table.ElementAtOrDefault(index - StaticTable.Length - 1) : StaticTable.ElementAtOrDefault(index - 1);

    private static int ReadInteger(ref ReadOnlySpan<byte> block, int prefixBits)
    {
        var mask = (1 << prefixBits) - 1;
        var value = Take(ref block, 1)[0] & mask;
        for (var (shift, hasMore) = (0, value == mask); hasMore; shift += 7)
        {
            var next = shift <= 21 ? Take(ref block, 1)[0] : throw new InvalidDataException("The integer is too large.");
            (value, hasMore) = (value + ((next & 0x7f) << shift), next >= 0x80);
        }

        return value;
    }

    private static string ReadString(ref ReadOnlySpan<byte> block)
    {
        var isHuffman = block is [>= 0x80, ..];
        var bytes = Take(ref block, ReadInteger(ref block, prefixBits: 7));
        if (!isHuffman)
            return Encoding.Latin1.GetString(bytes);
        var (text, code, length) = (new StringBuilder(), 0, 0);
        for (var bit = 0; bit < 8 * bytes.Length; bit++)
        {
            code = (code << 1) | ((bytes[bit / 8] >> (7 - (bit % 8))) & 1);
            if (!Symbols.TryGetValue((code, ++length), out var symbol))
                continue;
            text.Append(symbol);
            (code, length) = (0, 0);
        }

        return text.ToString();
    }

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> block, int count)
    {
        var taken = count <= block.Length ? block[..count] : throw new InvalidDataException("The header is incomplete.");
        block = block[count..];
        return taken;
    }

    private static Dictionary<(int Code, int Length), char> AssignCodes()
    {
        var (symbols, code, lastLength) = (new Dictionary<(int, int), char>(), -1, 0);
        foreach (var (symbol, length) in CodeLengths.Index().OrderBy(each => each.Item))
        {
            (code, lastLength) = ((code + 1) << (length - lastLength), length);
            symbols[(code, length)] = (char)symbol;
        }

        return symbols;
    }
}
