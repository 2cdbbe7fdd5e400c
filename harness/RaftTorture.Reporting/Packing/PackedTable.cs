using System.IO.Compression;
using System.Runtime.InteropServices;

namespace RaftTorture.Reporting.Packing;

/// <summary>
/// Texts and columns of integers, compressed for a web page: deflate in base 64. Each number is stored as the difference to the previous one in the column,
/// with seven bits in a byte, so that a million operations need a few megabytes. <c>packed.js</c> reads the format.
/// </summary>
/// <param name="maxCharacters">Longer texts are cut. The run's files have the full texts.</param>
internal sealed class PackedTable(int maxCharacters)
{
    private readonly List<byte> _numbers = [];
    private readonly OrderedDictionary<string, int> _texts = [];

    /// <summary>The same text often comes several times in a row, as the same object.</summary>
    private (string? Text, int Position) _last = (null, -1);

    /// <summary>The index of a text in the table; −1 for null. Each is stored once, because a history repeats a few thousand.</summary>
    public int PositionOf(string? text)
    {
        if (text is null)
            return -1;
        if (!ReferenceEquals(text, _last.Text))
        {
            _texts.TryAdd(VisibleText.Of(text, maxCharacters), 0, out var position);
            _last = (text, position);
        }

        return _last.Position;
    }

    public void Add(IReadOnlyList<long> column) => AddColumns(column, number => number);

    /// <summary>Adds several columns in one pass over the rows, which may be millions.</summary>
    public void AddColumns<T>(IReadOnlyList<T> rows, params ReadOnlySpan<Func<T, long>> columns)
    {
        var written = new List<byte>[columns.Length];
        for (var column = 0; column < written.Length; column++)
            written[column] = new List<byte>(rows.Count);
        var last = new long[columns.Length];
        foreach (var row in rows)
        {
            for (var column = 0; column < last.Length; column++)
            {
                var number = columns[column](row);
                Write(written[column], number - last[column]);
                last[column] = number;
            }
        }

        foreach (var column in written)
        {
            Write(_numbers, rows.Count);
            _numbers.AddRange(column);
        }
    }

    /// <summary>Adds the rows as columns, in the order of their elements.</summary>
    /// <param name="columns">The number of columns, which is needed if there are no rows.</param>
    /// <param name="rows">All of the same length.</param>
    public void Add(int columns, IReadOnlyCollection<long[]> rows)
    {
        for (var column = 0; column < columns; column++)
            Add([.. rows.Select(row => row[column])]);
    }

    /// <summary>The data as an element of the page.</summary>
    public Html Render(string id) => Html.Of($"""<script type="application/octet-stream" id="{id}">{Html.Trusted(Base64())}</script>""");

    private string Base64()
    {
        using var packed = new MemoryStream();
        using (var deflated = new ZLibStream(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            deflated.Write(Encoding.UTF8.GetBytes(string.Join('\n', _texts.Keys) + '\0')); // Visible text contains neither separator.
            deflated.Write(CollectionsMarshal.AsSpan(_numbers));
        }

        return Convert.ToBase64String(packed.GetBuffer().AsSpan(0, (int)packed.Length));
    }

    /// <summary>Maps signed numbers to unsigned ones, small to small: 0, −1, 1, −2, 2 become 0, 1, 2, 3, 4.</summary>
    private static void Write(List<byte> output, long number)
    {
        var rest = (ulong)((number << 1) ^ (number >> 63));
        for (; rest >= 0x80; rest >>= 7)
            output.Add((byte)(rest | 0x80));
        output.Add((byte)rest);
    }
}
