namespace RaftTorture.Systems.Redis;

/// <summary>A connection in Redis's protocol (RESP2), for one command at a time.</summary>
internal sealed class RespConnection(Stream stream) : IDisposable
{
    private readonly BufferedStream _input = new(stream);

    /// <exception cref="IOException">There is no connection, so nothing was sent.</exception>
    public static async Task<RespConnection> OpenAsync(string authority, CancellationToken deadline) =>
        new(await NodeConnector.OpenAsync(authority, deadline));

    /// <summary>Sends a command and reads the whole reply.</summary>
    /// <exception cref="IOException">The connection ended, or the reply is invalid. The command may have been executed.</exception>
    /// <exception cref="OperationCanceledException">There was no reply in time. The command may have been executed.</exception>
    public async Task<RespReply> AskAsync(CancellationToken deadline, params IReadOnlyList<string> command)
    {
        var text = new StringBuilder($"*{command.Count}\r\n");
        foreach (var word in command)
            text.Append(CultureInfo.InvariantCulture, $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n");
        await stream.WriteAsync(Encoding.UTF8.GetBytes(text.ToString()), deadline);
        return await ReadAsync(deadline);
    }

    public void Dispose() => _input.Dispose();

    private async Task<RespReply> ReadAsync(CancellationToken deadline)
    {
        var line = await ReadLineAsync(deadline);
        return line switch
        {
            ['+', .. var word] => new RespReply.Text(word),
            ['-', .. var words] => new RespReply.Error(words),
            [':', .. var number] => new RespReply.Number(NumberIn(number)),
            ['$', .. var bytes] => new RespReply.Text(await ReadBulkAsync((int)NumberIn(bytes), deadline)),
            ['*', .. var count] => await ReadItemsAsync((int)NumberIn(count), deadline),
            _ => throw new IOException($"invalid reply from Redis: {line}"),
        };
    }

    private async Task<RespReply> ReadItemsAsync(int count, CancellationToken deadline)
    {
        var items = new List<RespReply>();
        while (items.Count < count)
            items.Add(await ReadAsync(deadline));
        return new RespReply.Items([.. items]);
    }

    /// <returns>Null for length -1, which means a missing value.</returns>
    private async Task<string?> ReadBulkAsync(int length, CancellationToken deadline)
    {
        if (length < 0)
            return null;
        var bytes = new byte[length + 2];
        await _input.ReadExactlyAsync(bytes, deadline);
        return Encoding.UTF8.GetString(bytes, 0, length);
    }

    private async Task<string> ReadLineAsync(CancellationToken deadline)
    {
        var (line, one) = (new List<byte>(), new byte[1]);
        while (line is not [.., (byte)'\r', (byte)'\n'])
        {
            await _input.ReadExactlyAsync(one, deadline);
            line.Add(one[0]);
        }

        return Encoding.UTF8.GetString([.. line[..^2]]);
    }

    private static long NumberIn(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new IOException($"invalid number from Redis: {text}");
}

/// <summary>A reply in Redis's protocol (RESP2).</summary>
internal closed record RespReply
{
    /// <summary>A simple or a bulk string; null for a missing value.</summary>
    public sealed record Text(string? Content) : RespReply;

    public sealed record Number(long Content) : RespReply;

    /// <summary>The first word is the error code.</summary>
    public sealed record Error(string Words) : RespReply;

    public sealed record Items(ImmutableArray<RespReply> Content) : RespReply
    {
        /// <summary>The value after a name in a flat list of names and values; null if there is none.</summary>
        public string? ValueOf(string name)
        {
            var at = Content.IndexOf(new Text(name));
            return at >= 0 && at + 1 < Content.Length ? (Content[at + 1] as Text)?.Content : null;
        }
    }
}
