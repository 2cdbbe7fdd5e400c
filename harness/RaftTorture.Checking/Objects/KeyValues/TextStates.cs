using RaftTorture.Checking.Objects.Registers;

namespace RaftTorture.Checking.Objects.KeyValues;

/// <summary>
/// The text before and after each put and append, as far as results show it. The result of a get starts with the word of a put, followed by
/// the words of appends. Each append found the text before its word.
/// </summary>
internal sealed class TextStates
{
    private const int NotSeen = -1;

    private readonly ModelHistory _history;
    private readonly WordSplitter _code;

    /// <summary>The operation that wrote each word.</summary>
    private readonly List<int> _writers;
    private readonly int[] _found;
    private readonly int[] _left;
    private readonly Deadline _deadline;

    /// <summary>Where each word of the last result ends, and the state there. Most results begin like the previous one, so only the rest is parsed.</summary>
    private readonly Stack<(int End, int State)> _lastWords = new(16);
    private string _last = "";

    private TextStates(ModelHistory history, WordSplitter code, List<int> writers, Deadline deadline)
    {
        (_history, _code, _writers, _deadline) = (history, code, writers, deadline);
        (_found, _left) = (new int[history.Calls.Length], new int[history.Calls.Length]);
        Array.Fill(_found, NotSeen);
        Array.Fill(_left, NotSeen);
    }

    /// <summary>The number of states. The initial state is 0.</summary>
    public int Count { get; private set; } = 1;

    /// <returns>
    /// Null if results are ambiguous: something other than text is written, or a word is empty, is written twice, or is a prefix of
    /// another.
    /// </returns>
    public static TextStates? Of(ModelHistory history, Deadline deadline)
    {
        var (writers, words) = (new List<int>(history.Calls.Length), new List<string>(history.Calls.Length));
        for (var i = 0; i < history.Calls.Length; i++)
        {
            deadline.Tick();
            if (history.IsReadOnly[i])
                continue;
            if (history.Calls[i] is not { F: "put" or "append", Argument: Value.Text word })
                return null;
            writers.Add(i);
            words.Add(word.Content);
        }

        return WordSplitter.Of(words, deadline) is { } code ? new TextStates(history, code, writers, deadline) : null;
    }

    /// <summary>Parses a result.</summary>
    /// <returns>The state that it shows; null if no order of operations leads to it.</returns>
    public int? See(string text)
    {
        var common = text.AsSpan().CommonPrefixLength(_last);
        while (_lastWords.TryPeek(out var last) && last.End > common)
            _lastWords.Pop();
        _last = text;
        var (begun, state) = _lastWords.TryPeek(out var known) ? known : (0, RegisterHistory.InitialState);
        for (var rest = text.AsSpan(begun); !rest.IsEmpty;)
        {
            _deadline.Tick();
            var isFirst = rest.Length == text.Length;
            if (_code.FirstOf(rest, out var length) is not { } word || Follow(state, _writers[word], isFirst) is not { } next)
                return null;
            state = next;
            rest = rest[length..];
            _lastWords.Push((text.Length - rest.Length, state));
        }

        return state;
    }

    /// <summary>
    /// The equivalent register operation, where the register holds the number of the state. If no result shows the text that an operation
    /// produced, no other operation can depend on it.
    /// </summary>
    public RegisterOperation EffectOf(int operation) => _left[operation] == NotSeen
        ? RegisterOperation.Write(Count++)
        : IsPut(operation) ? RegisterOperation.Write(_left[operation]) : RegisterOperation.Cas(_found[operation], _left[operation]);

    private int? Follow(int state, int operation, bool isFirst)
    {
        if (IsPut(operation) && !isFirst)
            return null;
        if (_left[operation] != NotSeen)
            return _found[operation] == state ? _left[operation] : null;
        (_found[operation], _left[operation]) = (state, Count++);
        return _left[operation];
    }

    private bool IsPut(int operation) => _history.Calls[operation].F == "put";
}

/// <summary>Splits a text into the words it was built from. No word may be a prefix of another, so there is at most one way.</summary>
internal sealed class WordSplitter(int wordCount)
{
    // Only for lookup, never enumerated.
    private readonly Dictionary<string, int> _numbers = new(wordCount);

    /// <summary>The lengths of the words, the shortest first.</summary>
    private readonly List<int> _lengths = [];

    /// <returns>Null if a word is empty or a prefix of another.</returns>
    public static WordSplitter? Of(List<string> words, Deadline deadline)
    {
        var splitter = new WordSplitter(words.Count);
        for (var i = 0; i < words.Count; i++)
        {
            deadline.Tick();
            if (words[i].Length == 0 || !splitter._numbers.TryAdd(words[i], i))
                return null;
            if (splitter._lengths.BinarySearch(words[i].Length) is < 0 and var at)
                splitter._lengths.Insert(~at, words[i].Length);
        }

        foreach (var word in words)
        {
            deadline.Tick();
            if (splitter.FirstOf(word.AsSpan(..^1), out _) is not null)
                return null;
        }

        return splitter;
    }

    /// <summary>The number of the word at the start of a text, or null.</summary>
    public int? FirstOf(ReadOnlySpan<char> text, out int length)
    {
        foreach (var some in _lengths)
        {
            length = some;
            if (some > text.Length)
                break;
            if (TryFind(text[..some], out var number))
                return number;
        }

        length = 0;
        return null;
    }

    private bool TryFind(ReadOnlySpan<char> word, out int number) =>
        _numbers.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(word, out number);
}
