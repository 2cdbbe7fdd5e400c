using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace RaftTorture.Running.Files;

/// <summary>
/// Reads the events of a YAML text before its nodes are built, and refuses what is broken or past a limit. Building, comparing and printing
/// nodes is recursive and expands aliases, so a small file could overflow the stack or take hours.
/// </summary>
internal sealed partial class YamlValidation(string yaml, string file)
{
    private const int MaxDepth = 64;

    /// <summary>The limit for the total size of all expanded aliases. Each value counts as its length plus one.</summary>
    private const int MaxAliasedCharacters = 1_000_000;

    private const int MaxQuotedCharacters = 200;

    /// <summary>
    /// Characters that look like a space or are invisible, but are text to YAML. They come from web pages and word processors.
    /// </summary>
    private const string OddSpace = @"[\u00A0\u2000-\u200B\u202F\u205F\u2060\u3000]";

    private readonly Stack<Node> _open = [];
    private readonly Dictionary<AnchorName, Node> _anchors = [];
    private long _aliasedCharacters;

    /// <exception cref="PlanException">The first problem: file, line and reason.</exception>
    public void Validate()
    {
        var scanner = new LookaheadScanner(yaml);
        var parser = new Parser(scanner);
        try
        {
            while (parser.MoveNext())
                Accept(parser.Current!);
        }
        catch (YamlException problem)
        {
            RejectPlaceholderAt(problem.Start);
            var since = problem.Start.Line < problem.End.Line ? $" (from line {problem.Start.Line} on)" : "";
            var hasPosition = problem.End != Mark.Empty; // The error for a tab has none.
            throw RefusalOfLine(hasPosition ? problem.End.Line : scanner.CurrentPosition.Line, problem.Message.TrimEnd('.') + since);
        }
        catch (Exception problem) when (problem is InvalidOperationException or ArgumentException)
        {
            // The library throws these, without a position, for some brackets and escapes.
            throw RefusalOfLine(scanner.CurrentPosition.Line, "this is not valid YAML: check the brackets and escapes up to here");
        }
    }

    /// <summary>Whether an unquoted text has an unusual space at a place where an ordinary space would be a separator.</summary>
    public static bool HasOddSpace(string text) => OddSpaceInText().IsMatch(text);

    private void Accept(ParsingEvent e)
    {
        var line = e.Start.Line;
        switch (e)
        {
            case Scalar scalar:
                // This is valid YAML, but not what its author sees: after a comma, such a space becomes part of the next item.
                if (scalar.Style == ScalarStyle.Plain && HasOddSpace(scalar.Value))
                    throw RefusalOfLine(line, "there is a no-break or invisible space: use an ordinary one, or put the text in quotes");
                if (_open.TryPeek(out var parent) && parent is { Keys: { } keys } && parent.Count % 2 == 0 && !keys.Add(scalar.Value))
                    throw Refusal(line, $"{scalar.Value} is given twice: keep one of them");
                Add(new Node(scalar.Anchor) { Characters = 1 + scalar.Value.Length }, line);
                break;
            case AnchorAlias alias:
                var named = _anchors.GetValueOrDefault(alias.Value)
                    ?? throw Refusal(line, $"the alias *{alias.Value} needs a complete &{alias.Value} before it; or use quotes");
                if ((_aliasedCharacters += named.Characters) > MaxAliasedCharacters)
                    throw Refusal(line, $"the aliases expand to more than the limit of {MaxAliasedCharacters:N0} characters");
                Add(new Node(AnchorName.Empty) { Characters = named.Characters, Depth = named.Depth }, line);
                break;
            case NodeEvent start:
                if (start is MappingStart { Style: MappingStyle.Flow })
                    RejectPlaceholderAt(start.Start);
                _anchors.Remove(start.Anchor); // An alias within a collection must not name the collection itself.
                _open.Push(new Node(start.Anchor) { Characters = 1, Depth = 1, Keys = start is MappingStart ? [] : null });
                ValidateDepth(0, line);
                break;
            case MappingEnd or SequenceEnd:
                Add(_open.Pop(), line);
                break;
        }
    }

    /// <summary>Rejects a placeholder such as <c>{data}</c> that YAML takes for a mapping, because its text has no quotes.</summary>
    private void RejectPlaceholderAt(Mark at)
    {
        if (at.Index < yaml.Length && Placeholder().Match(yaml, (int)at.Index) is { Success: true } found)
            throw RefusalOfLine(at.Line, $"the text with {found.Value} needs quotes, because a brace begins a mapping in YAML");
    }

    private void Add(Node node, long line)
    {
        ValidateDepth(node.Depth, line);
        if (!node.Anchor.IsEmpty)
            _anchors[node.Anchor] = node;
        if (!_open.TryPeek(out var parent))
            return;
        parent.Count++;
        parent.Characters += node.Characters;
        parent.Depth = Math.Max(parent.Depth, node.Depth + 1);
    }

    private void ValidateDepth(int below, long line)
    {
        if (_open.Count + below > MaxDepth)
            throw Refusal(line, $"lists and mappings nest deeper than the limit of {MaxDepth}");
    }

    /// <summary>A refusal that quotes the line, with its invisible characters spelled out.</summary>
    private PlanException RefusalOfLine(long line, string reason)
    {
        var lines = yaml.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n');
        line = Math.Clamp(line, 1, lines.Length); // The end of the file counts as another line.
        var previous = line > 1 ? lines[line - 2] : "";

        // The library notices a wrong space after a colon only in the next line.
        var before = Invisible().IsMatch(previous) ? $" The line before is: {Quote(previous)}." : "";
        return Refusal(line, $"{reason}.{before} The line is: {Quote(lines[line - 1])}");
    }

    private static string Quote(string line)
    {
        var start = line.Length > MaxQuotedCharacters ? $"{line[..MaxQuotedCharacters]}..." : line;
        return Invisible().Replace(start, found => $"<U+{(int)found.Value[0]:X4}>");
    }

    private PlanException Refusal(long line, string reason) => new($"{file}, line {line}: {reason}");

    [GeneratedRegex($"(^-?|:)(?<space>{OddSpace})|(?<space>{OddSpace})(#|$)", RegexOptions.ExplicitCapture)]
    private static partial Regex OddSpaceInText();

    [GeneratedRegex(@"\G\{[\w.-]+\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex($@"\p{{Cc}}|{OddSpace}")]
    private static partial Regex Invisible();

    /// <summary>The size of a value with its aliases expanded.</summary>
    private sealed record Node(AnchorName Anchor)
    {
        public long Characters { get; set; }

        public int Depth { get; set; }

        /// <summary>Its items so far. In a mapping, keys and values alternate.</summary>
        public int Count { get; set; }

        /// <summary>The keys of a mapping so far; null for other values.</summary>
        public HashSet<string>? Keys { get; init; }
    }
}
