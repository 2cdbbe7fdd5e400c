using System.Buffers;
using System.Text;

namespace RaftTorture.Scenarios.Faults.Points;

/// <summary>The kind of system call at a crash point.</summary>
public enum SystemCallKind
{
    /// <summary>Makes written data durable: fsync, fdatasync, or a write that returns only when it is durable.</summary>
    Flush,

    /// <summary>Changes the length of a file, or reserves space for it.</summary>
    Truncate,

    /// <summary>Gives a file another name. The point has the new one.</summary>
    Rename,

    /// <summary>Deletes a file or a directory.</summary>
    Unlink,

    /// <summary>Creates a file, a directory or a link.</summary>
    Create,

    /// <summary>Writes to a file. Watched only if a plan names it, because there are many.</summary>
    Write,

    /// <summary>Sends to a peer. Watched only if a plan names it, because there are many.</summary>
    Send,
}

/// <summary>A crash point: a kind of system call on a file. Its name is stable across runs.</summary>
/// <param name="Action">What it does.</param>
/// <param name="File">The file below the node's data directory, with a slash first; or a part of its name.</param>
public sealed record SystemCallPoint(SystemCallKind Action, string File)
{
    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdef");

    /// <summary>
    /// The shortest run of hex digits that counts as a number. Shorter ones may be words, such as <c>feed</c> or <c>cafe</c>.
    /// </summary>
    private const int MinHexDigits = 8;

    public static ImmutableArray<string> Actions { get; } = [.. Enum.GetValues<SystemCallKind>().Select(Word)];

    /// <summary>Such as <c>flush /wal/*.wal</c>.</summary>
    public string Name => $"{Word(Action)} {File}";

    /// <summary>The point at which a node does something to a file.</summary>
    /// <param name="path">Relative to its data directory. What differs between runs, such as an index in the name, becomes an asterisk.</param>
    public static SystemCallPoint Of(SystemCallKind action, string path) => new(action, $"/{string.Join('/', path.Split('/').Select(WithoutNumbers))}");

    /// <returns>Null if the text names no action and file.</returns>
    public static SystemCallPoint? Parse(string text) => text.Split(' ') is [var word, { Length: > 0 } file] && Actions.IndexOf(word) is var index and >= 0
        ? new SystemCallPoint((SystemCallKind)index, file)
        : null;

    /// <summary>
    /// Whether a point in a plan matches this one. With a leading slash it must be the whole name; otherwise any part of it.
    /// </summary>
    public bool IsMeantBy(SystemCallPoint text) =>
        Action == text.Action && (text.File.StartsWith('/') ? File == text.File : File.Contains(text.File, StringComparison.Ordinal));

    public override string ToString() => Name;

    private static string Word(SystemCallKind action) => action.ToString().ToLowerInvariant();

    /// <summary>Replaces decimal numbers and long hexadecimal ones. Several in a row, such as a term and an index, become one asterisk.</summary>
    private static string WithoutNumbers(string name)
    {
        var text = new StringBuilder();
        for (var at = 0; at < name.Length;)
        {
            var hex = name.AsSpan(at).IndexOfAnyExcept(HexDigits) is var end and >= 0 ? end : name.Length - at;
            var isHex = hex >= MinHexDigits && name.AsSpan(at, hex).IndexOfAnyInRange('0', '9') >= 0;
            var length = isHex ? hex : name.AsSpan(at).IndexOfAnyExceptInRange('0', '9') is var other and >= 0 ? other : name.Length - at;
            if (length > 0)
                AddNumber(text);
            else
                text.Append(name[at]);
            at += Math.Max(1, length);
        }

        return text.ToString();
    }

    private static void AddNumber(StringBuilder text)
    {
        if (text is [.., '*', '-' or '_' or '.'])
            text.Length--;
        else
            text.Append('*');
    }
}
