namespace RaftTorture.Lockstep;

/// <summary>Counts the failed setups of a test by their cause.</summary>
internal sealed class SetupFailures
{
    private readonly Dictionary<string, int> _counts = [];

    /// <summary>The message of the last failure; null if there was none.</summary>
    public string? Last { get; private set; }

    /// <summary>Whether one cause has occurred twice for each way to set up the test, so that further attempts would waste time.</summary>
    public bool IsHopeless(int approaches) => _counts.Values.Any(count => count >= 2 * approaches);

    /// <summary>Records a failure. Messages that differ only in their numbers, such as nodes and terms, have the same cause.</summary>
    public void Add(string message)
    {
        Last = message;
        var cause = string.Concat(message.Where(letter => !char.IsAsciiDigit(letter)));
        _counts[cause] = _counts.GetValueOrDefault(cause) + 1;
    }

    public void Clear()
    {
        _counts.Clear();
        Last = null;
    }
}
