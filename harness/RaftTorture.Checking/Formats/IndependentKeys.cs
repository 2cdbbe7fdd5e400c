using System.Collections.Immutable;
using RaftTorture.Checking.Formats.Edn;

namespace RaftTorture.Checking.Formats;

/// <summary>
/// Jepsen's <c>independent</c> tests use several keys by making every value a pair of key and value. In a file, such a pair looks like any
/// list of two. The format is therefore recognised only if all invocations have such pairs. A cas on a single key does not count, because its second
/// element is not a pair.
/// </summary>
internal static class IndependentKeys
{
    /// <returns>The same history with keys, if it has this format.</returns>
    public static HistoryFile Split(HistoryFile file)
    {
        var names = new KeyNames();
        var invocations = file.Events.Where(e => e.Type == EventType.Invoke && !e.Process.IsNemesis);
        return !file.NamesKeys && invocations.Any() && invocations.All(e => PairOf(e) is { } pair && (e.F != "cas" || pair[1] is Value.Items { Content.Length: 2 }))
            ? Marked(file) with
            {
                Events = [.. file.Events.Select(e => PairOf(e) is [var key, var value] ? WithKey(e, key, value) : e)],
            }
            : file;

        HistoryEvent WithKey(HistoryEvent e, Value key, Value value) =>
            e with { Key = e.Key ?? names.NameOf(key, $"{key}"), Value = value };
    }

    /// <summary>Marks the file as having independent keys, and records that assumption.</summary>
    public static HistoryFile Marked(HistoryFile file) => file with
    {
        HasIndependentKeys = true,
        Assumptions = [.. file.Assumptions, "every value is a pair, so it was read as [key value] of independent keys"],
    };

    /// <summary>Whether a history can be written in this format, so that it is recognised and nothing is lost.</summary>
    public static bool CanBeUsed(IReadOnlyList<HistoryEvent> history)
    {
        var clients = history.Where(e => !e.Process.IsNemesis);
        return clients.All(e => e.Key is not null && (e is not { F: "cas", Type: EventType.Invoke } || e.Value is Value.Items { Content.Length: 2 }))
            && clients.Any(e => e.Type == EventType.Invoke);
    }

    /// <returns>Null if there is no pair: for the nemesis, for completions such as <c>:value :timed-out</c>, and for invocations of another format.</returns>
    public static (EdnForm Key, EdnForm Value)? PairOf(FileEvent read, EdnForm value) =>
        !read.Event.Process.IsNemesis
        && value is { First: EdnKind.Number or EdnKind.Text or EdnKind.Keyword or EdnKind.Word, Pair: { } pair }
        && (read.Event.Type != EventType.Invoke || (!read.NamesKey && (read.Event.F != "cas" || pair.Second.Pair is not null)))
            ? pair
            : null;

    private static ImmutableArray<Value>? PairOf(HistoryEvent e) =>
        !e.Process.IsNemesis && e.Value is Value.Items { Content: [Value.Number or Value.Text, _] pair } ? pair : null;
}

/// <summary>
/// Names the keys of a file. Different keys that would have the same name, such as <c>:a</c> and "a", get different ones.
/// </summary>
internal sealed class KeyNames
{
    private readonly Dictionary<Value, string> _names = [];
    private readonly HashSet<string> _used = [];
    private (Value? Key, string Name) _last;

    /// <param name="plain">The name to use, unless another key already has it.</param>
    public string NameOf(Value key, string plain)
    {
        if (ReferenceEquals(key, _last.Key))
            return _last.Name;
        if (!_names.TryGetValue(key, out var name))
        {
            name = _used.Contains(plain) ? key.Shown() : plain;
            while (!_used.Add(name))
                name += "'";
            _names[key] = name;
        }

        return (_last = (key, name)).Name;
    }
}
