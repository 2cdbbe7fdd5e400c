using System.Globalization;
using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Running.Files;

/// <summary>
/// Recovers the fields that earlier versions recorded only as text. The wording here is theirs, and does not follow later changes.
/// </summary>
internal static partial class OlderRuns
{
    public static Receipt AddFields(Receipt receipt)
    {
        if (receipt is { Kind: FaultKind.Power, Nodes: { } nodes, LostChanges: null } && ParseLosses(receipt, nodes) is [_, ..] losses)
            return receipt with { LostChanges = losses };
        if (receipt.Nodes is not null)
            return receipt;
        if (receipt.Kind != FaultKind.Partition || receipt.Description.Split(": ", 2) is not [var shape, var cut])
            return receipt with { Nodes = NodesText(receipt).Split(' ', StringSplitOptions.RemoveEmptyEntries) };
        var ends = cut.Split(' ').Select(link => link.Split('>')).Where(pair => pair.Length == 2).ToList();
        return receipt with
        {
            Nodes = [.. ends.SelectMany(pair => pair).Distinct()],
            Links = [.. ends.Select(pair => new Link(pair[0], pair[1]))],
            Shape = shape,
        };
    }

    public static Verdict AddFields(Verdict verdict) => verdict with
    {
        Parts = [.. verdict.Parts.Select(AddFields)],
        NodeFailure = verdict.NodeFailure ?? ParseNodeFailure(verdict),
        NodeFailures = verdict.NodeFailures ?? ParseLog(verdict),
        AnswerStatus = verdict.AnswerStatus ?? ParseStatus(verdict.Facts.FirstOrDefault(fact => fact.Key == "raw answer").Value),
    };

    public static LockstepMove AddFields(LockstepMove move) =>
        move is { Kind: MoveKind.Answer, Result: null, Text: { } text } && Response().Match(text) is { Success: true, Groups: var parts }
            ? move with { Operation = parts["operation"].Value, Key = parts["key"].Value, Result = parts["result"].Value }
            : move;

    /// <param name="answer">Such as "503 not ready".</param>
    public static int? ParseStatus(string? answer) => int.TryParse(answer?.Split(' ')[0], out var status) ? status : null;

    /// <summary>The text does not say which of the nodes has lost a change, so it counts for each of them.</summary>
    private static LostChange[] ParseLosses(Receipt cut, IEnumerable<string> nodes) =>
    [
        .. from loss in Loss().Matches(cut.Evidence)
           let kind = Enum.Parse<FileChange>(loss.Groups["kind"].Value, ignoreCase: true)
           from node in nodes
           select new LostChange(kind, loss.Groups["file"].Value, loss.Groups["new"].Value) { Node = node },
    ];

    private static string NodesText(Receipt receipt) => (receipt.Kind, receipt.Description) switch
    {
        (FaultKind.Partition or FaultKind.Packet, _) or (FaultKind.Transfer, "to anybody") => "",
        (FaultKind.Transfer, var text) => text.Split(' ')[^1],
        (FaultKind.Clock, var text) => text.Split(" on ")[^1],
        (FaultKind.Point, var text) => text.Split(": ")[^1].Replace("first of ", ""),
        (_, var text) => text.Split([",", " at ", " to "], StringSplitOptions.None)[0],
    };

    /// <summary>The summary ends with the last lines of the first node that ended.</summary>
    private static NodeFailure[]? ParseLog(Verdict verdict) =>
        verdict is { Checker: ProcessesVerdict.Name, Validity: Validity.Invalid }
        && verdict.Summary.Split("; its log ends: ", 2) is [_, var log]
            ? [(verdict.NodeFailure ?? ParseNodeFailure(verdict) ?? new("", 0)) with { Log = log.Split(" | "), HasEnded = true }]
            : null;

    /// <summary>The first fact is "n1 ended" or "n1", and its value begins with the seconds.</summary>
    private static NodeFailure? ParseNodeFailure(Verdict verdict) =>
        verdict is { Checker: ProcessesVerdict.Name or LogsVerdict.Name, Validity: Validity.Invalid, Facts: [var (node, time), ..] }
        && double.TryParse(time.Split(' ')[0], CultureInfo.InvariantCulture, out var seconds)
            ? new(node.Split(' ')[0], (long)(seconds * 1e9), verdict.Summary.Contains(" does not start again with its data: "))
            : null;

    [GeneratedRegex("(?<kind>creation|rename|unlink|truncation|write) (?:of|to) '(?<file>[^']*)'(?: to '(?<new>[^']*)')?")]
    private static partial Regex Loss();

    [GeneratedRegex(@"^(?:resent )?(?<operation>\S+) (?<key>\S*): (?<result>.*)", RegexOptions.Singleline)]
    private static partial Regex Response();
}
