using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Summaries;

/// <summary>A line that a node logged repeatedly, ignoring its numbers. It may point to a loop that makes no progress.</summary>
/// <param name="Node">Of the nodes that repeated it, the one with the longest burst.</param>
/// <param name="All">All its repetitions on that node.</param>
/// <param name="Burst">The longest series of repetitions without a pause.</param>
public sealed partial record RepeatedLine(string Node, Repetitions All, Repetitions Burst, IReadOnlyList<string> OtherNodes)
{
    /// <summary>A node must log a line this often.</summary>
    public const int MinCount = 100;

    private const long PauseNs = 1_000_000_000;

    /// <summary>Whether it reports a lost connection, which faults cause in every system.</summary>
    public bool IsLostConnection => LogPatterns.LostConnection().IsMatch(Burst.Text);

    /// <summary>Finds the repeated lines, the most sudden burst first, because a line that all nodes log all the time is normal.</summary>
    /// <param name="lines">The log lines, each node's in their original order.</param>
    public static IReadOnlyList<RepeatedLine> Find(IEnumerable<LogLine> lines)
    {
        var tallies = new Dictionary<(string Shape, string Node), Tally>();
        foreach (var line in WithoutStackTraces(lines))
        {
            var text = LogPatterns.Quote(line.Text);
            ref var tally = ref CollectionsMarshal.GetValueRefOrAddDefault(tallies, (ShapeOf(text), line.Node), out _);
            tally = tally.Add(new Repetitions(text, line.Number, 1, line.TimeNs, line.TimeNs));
        }

        return
        [
            .. from tally in tallies
               where tally.Value.All.Count >= MinCount
               orderby tally.Value.Longest.Count descending, tally.Key.Node
               group (tally.Key.Node, Tally: tally.Value) by tally.Key.Shape into nodes
               let worst = nodes.First()
               orderby worst.Tally.Longest.PerSecond / nodes.Sum(each => each.Tally.All.Count) descending, worst.Tally.All.FirstLine
               select new RepeatedLine(worst.Node, worst.Tally.All, worst.Tally.Longest, [.. nodes.Skip(1).Select(each => each.Node)]),
        ];
    }

    /// <summary>Returns a text that is equal for lines that differ only in numbers.</summary>
    internal static string ShapeOf(string line) => Number().Replace(LogPatterns.Shorten(line), "0");

    /// <summary>Leaves out lines without a word, and the frames of .NET, Java and Python. The line with the exception stays.</summary>
    internal static IEnumerable<LogLine> WithoutStackTraces(IEnumerable<LogLine> lines)
    {
        var isTraceback = false;
        foreach (var line in lines)
        {
            var isIndented = line.Text is [' ' or '\t', ..];
            var start = line.Text.AsSpan().TrimStart();
            isTraceback = start.StartsWith("Traceback ") || (isIndented && (isTraceback || start.StartsWith("File \"")));
            if (!isTraceback && !(isIndented && start.StartsWith("at ")) && line.Text.Any(char.IsLetter))
                yield return line;
        }
    }

    /// <summary>Long ids in capitals as in ASP.NET, hexadecimal ids, and numbers with their fractions and units of time.</summary>
    [GeneratedRegex(
        @"\b\d[0-9A-Z]{7,}\b(?!\.\d)|\b(0x)?[0-9a-f]*\d[0-9a-f]*\b(?!\.\d)|\d+(\.\d+)*((ns|µs|us|ms|s)\b)?", RegexOptions.ExplicitCapture)]
    private static partial Regex Number();

    private readonly record struct Tally(Repetitions All, Repetitions Current, Repetitions Longest)
    {
        public Tally Add(Repetitions one)
        {
            var current = one.FirstNs - Current.LastNs > PauseNs ? one : Current.Add(one);
            return new Tally(All.Add(one), current, current.Count > Longest.Count ? current : Longest);
        }
    }
}

/// <summary>Repetitions of a line. Times are nanoseconds since the run started.</summary>
/// <param name="Text">The first of them.</param>
/// <param name="FirstLine">Its number in the node's log.</param>
public readonly record struct Repetitions(string Text, int FirstLine, int Count, long FirstNs, long LastNs)
{
    /// <summary>Their rate, over at least a second.</summary>
    public double PerSecond => Count / Math.Max(1, (LastNs - FirstNs) / 1e9);

    internal Repetitions Add(Repetitions later) => Count == 0 ? later : this with { Count = Count + later.Count, LastNs = later.LastNs };
}
