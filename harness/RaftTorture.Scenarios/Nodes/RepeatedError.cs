using System.Globalization;
using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Nodes;

/// <summary>
/// Finds an error that only the stuck nodes of a stalled cluster keep logging. It often names the cause, but never affects the verdict.
/// </summary>
internal static partial class RepeatedError
{
    private const string Fact = "repeated error";

    /// <summary>
    /// An error counts as repeated from <c>MinCount</c> lines on. At most <c>MaxKinds</c> distinct errors are tracked, to bound memory.
    /// </summary>
    private const int MinCount = 10, MaxKinds = 10_000;

    /// <param name="part">Any part of a run's verdict. The error is added only to a stall, and only once.</param>
    /// <param name="lines">The nodes' logs. They are read only for a stall.</param>
    public static Verdict AddTo(Verdict part, IReadOnlyList<string> nodes, IEnumerable<LogLine> lines)
    {
        if (part is not { Checker: LivenessVerdict.Name or LivenessVerdict.ProgressName, Validity: not Validity.Valid }
            || part.Facts.Any(fact => fact.Key == Fact))
            return part;

        // If the verdict does not say which nodes are stuck, an error that some node never logs is the best evidence.
        var stuck = LivenessVerdict.StuckNodes(part);
        var errors = Count(lines).Where(error => error.Lines >= MinCount)
            .Where(error => stuck.Length > 0 ? error.Nodes.IsSubsetOf(stuck) : error.Nodes.Count < nodes.Count);
        if (errors.MaxBy(error => error.Lines) is not { } most)
            return part;
        var who = most.Nodes.Count == nodes.Count ? "every node" : $"only {string.Join(", ", most.Nodes)}";
        var sentence = string.Create(CultureInfo.InvariantCulture, $"{who} logged this error, {most.Lines:N0} times: {most.First}");
        return part with { Summary = $"{part.Summary}; {sentence}", Facts = [.. part.Facts, new(Fact, sentence)] };
    }

    /// <summary>
    /// Groups the errors by their text without times and numbers. Every fault causes lost connections, so those are left out,
    /// like lines that have a level but no message.
    /// </summary>
    private static OrderedDictionary<string, Error>.ValueCollection Count(IEnumerable<LogLine> lines)
    {
        var errors = new OrderedDictionary<string, Error>();
        foreach (var line in lines.Where(line => LoggedError.Rank(line.Text) > 0 && !LogPatterns.LostConnection().IsMatch(line.Text)))
        {
            var message = LogPatterns.Shorten(LoggedError.MessageOf(line.Text));
            var key = string.Concat(message.Where(char.IsLetter));
            if (errors.Count < MaxKinds && !OnlyLevel().IsMatch(key))
                errors.TryAdd(key, new Error(message));
            if (errors.TryGetValue(key, out var error))
            {
                error.Lines++;
                error.Nodes.Add(line.Node);
            }
        }

        return errors.Values;
    }

    [GeneratedRegex("^(error|exception|fatal|panic|[EF])*$", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex OnlyLevel();

    private sealed record Error(string First)
    {
        public int Lines { get; set; }

        public SortedSet<string> Nodes { get; } = new(StringComparer.Ordinal);
    }
}
