using RaftTorture.Checking.Objects.Registers.Streaming;
using RaftTorture.Checking.Objects.Sets;

namespace RaftTorture.Checking.Streaming;

/// <summary>Checkers that can run during a test. Histories of other objects are checked at the end.</summary>
public static class StreamingCheckers
{
    public const string VerdictName = StreamingChecker.VerdictName;

    /// <summary>Registers with <c>read</c>, <c>write</c> and <c>cas</c>, one per key, where each value is written once.</summary>
    /// <param name="initial">Value of each key before the first write.</param>
    /// <remarks>
    /// If values are unique and every failed cas reports the value it found, each violation is reported at the event that causes it. Failed
    /// cas without that value are ignored. If a value is written again while it may still be seen, the key is left to the check of the
    /// whole history.
    /// </remarks>
    public static IStreamingChecker Register(Value initial) => new StreamingChecker(() => new RegisterStream(initial));

    /// <summary>Grow-only sets with unique elements and the functions <c>add</c> and <c>read</c>.</summary>
    /// <remarks>All elements of a key are kept in memory, because reads may return them.</remarks>
    public static IStreamingChecker Set() => new StreamingChecker(() => new CollectionStream("add", new SubsetOrder()));

    /// <summary>Append-only lists with unique elements and the functions <c>append</c> and <c>read</c>.</summary>
    /// <inheritdoc cref="Set" path="/remarks"/>
    public static IStreamingChecker List() => new StreamingChecker(() => new CollectionStream("append", new PrefixOrder()));
}
