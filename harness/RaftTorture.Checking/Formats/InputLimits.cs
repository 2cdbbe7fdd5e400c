namespace RaftTorture.Checking.Formats;

/// <summary>The limits of all formats, which docs/histories/check.md states. They protect the stack and the memory.</summary>
internal static class InputLimits
{
    public const int MaxDepth = 64;

    /// <summary>Enough for a read of a set of three million numbers.</summary>
    public const int MaxEventBytes = 32 << 20;

    public static readonly string TooDeep = $"brackets nest deeper than {MaxDepth}";

    public static HistoryFormatException TooLong(int line, string what = "event") =>
        new(line, $"the {what} is longer than the limit of {MaxEventBytes >> 20} MiB");
}

/// <summary>
/// Stops reading a stream when a limit is reached. It wraps the decompressed stream, because decompression can multiply the work.
/// </summary>
internal sealed class ExpiringStream(Stream inner, Func<bool> isExpired) : ForwardStream
{
    /// <exception cref="TimeoutException">The limit was reached.</exception>
    public override int Read(Span<byte> buffer) =>
        isExpired() ? throw new TimeoutException("a limit was reached while the file was read") : inner.Read(buffer);
}
