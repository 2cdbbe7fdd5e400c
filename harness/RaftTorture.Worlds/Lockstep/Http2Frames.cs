namespace RaftTorture.Worlds.Lockstep;

/// <summary>Follows the frames in one direction of an HTTP/2 connection (RFC 9113), to find where a unary call ends.</summary>
/// <remarks>Settings, pings and window updates travel both ways at any time, so mere bytes do not show whose turn it is.</remarks>
/// <param name="isClient">Whether the bytes begin with the client's preface.</param>
internal sealed class Http2Frames(bool isClient)
{
    private const byte Data = 0, Headers = 1, ResetStream = 3, EndStreamFlag = 1;

    private readonly byte[] _header = new byte[9];
    private int _prefaceLeft = isClient ? Preface.Length : 0;
    private int _headerRead, _payloadRead;

    public static ReadOnlySpan<byte> Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    /// <summary>Takes the next bytes of the connection.</summary>
    /// <returns>
    /// Whether they complete a request or a response, and the index of the last byte of the first DATA payload that ends in them.
    /// </returns>
    public (bool EndsStream, int? LastDataByte) Read(ReadOnlySpan<byte> bytes)
    {
        var (endsStream, lastDataByte) = (false, (int?)null);
        var at = Math.Min(_prefaceLeft, bytes.Length);
        _prefaceLeft -= at;
        while (at < bytes.Length)
        {
            while (_headerRead < _header.Length && at < bytes.Length)
                _header[_headerRead++] = bytes[at++];
            var (length, type, flags) = ((_header[0] << 16) | (_header[1] << 8) | _header[2], _header[3], _header[4]);
            var count = Math.Min(length - _payloadRead, bytes.Length - at);
            (at, _payloadRead) = (at + count, _payloadRead + count);
            if (_headerRead < _header.Length || _payloadRead < length)
                break;

            // A client that resets its stream has given up, and waits for nothing.
            endsStream |= type is Data or Headers ? (flags & EndStreamFlag) != 0 : type == ResetStream && !isClient;
            lastDataByte ??= type == Data && length > 0 ? at - 1 : null;
            (_headerRead, _payloadRead) = (0, 0);
        }

        return (endsStream, lastDataByte);
    }
}
