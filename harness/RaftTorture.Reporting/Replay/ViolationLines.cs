using System.Text.RegularExpressions;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Scenarios.Traces;

namespace RaftTorture.Reporting.Replay;

/// <summary>Converts violations to trace lines: requests and answers that contradict each other, and captions that say what should have been answered.</summary>
public static partial class ViolationLines
{
    private const int MostViolations = 50;

    /// <summary>Longer texts do not fit beside a node.</summary>
    private const int MostOfRequest = 16;

    /// <param name="startNs">The start of the run on the clock of the traces.</param>
    public static IEnumerable<TraceLine> Of(Verdict verdict, long startNs) =>
        verdict.Violations().Take(MostViolations).SelectMany(violation => Of(violation))
            .Select(line => new TraceLine(startNs + line.AtNs, null, null, null) { World = line.World });

    private static IEnumerable<(long AtNs, TraceWorld World)> Of(Violation violation)
    {
        foreach (var row in CoreRow.Of(violation))
        {
            yield return (row.Invocation.TimeNs, Request("Asked", row.Completion?.Node ?? row.Invocation.Node, OperationWords.Asked(row.Invocation)));
            if (row.Part == OperationRole.Impossible)
                yield return (row.Invocation.TimeNs, new TraceWorld("Caption") { Words = Question(row, violation) });
            if (row.EndedNs is null)
                continue;
            var answer = row.Completion!;
            yield return (answer.TimeNs, Response(answer, row.Part == OperationRole.Impossible));
            yield return (answer.TimeNs, new TraceWorld("Caption") { Words = row.Part == OperationRole.Impossible ? Verdict(answer, violation) : $"{Client(answer)}: {row.Operation}." });
        }
    }

    private static TraceWorld Response(HistoryEvent answer, bool isWrong)
    {
        var result = answer.F == "read" ? answer.Value.Shown() : "done";
        var (name, text) = answer.Type == EventType.Ok ? ("Answered", result) : ("Refused", "failed");
        return Request(isWrong ? "AnsweredWrongly" : name, answer.Node, text);
    }

    private static string Question(CoreRow row, Violation violation)
    {
        var asked = $"{Client(row.Invocation)} asks{(row.Invocation.Node is { } node ? $" {node}" : "")}: {OperationWords.Asked(row.Invocation)}{Key(row.Invocation)}.";
        return ViolationWords.Expected(violation) is { } expected ? $"{asked} The answer must be {expected}, or a newer value." : asked;
    }

    private static string Verdict(HistoryEvent answer, Violation violation) =>
        $"{answer.Node ?? "The system"} answers {(answer.F == "read" ? answer.Value.Shown() : answer.F)}{(ViolationWords.Expected(violation) is { } expected ? $", but should have answered {expected}, or a newer value" : "")}. "
        + $"This is the violation: {ViolationWords.Meaning(violation.Class)}.";

    private static string Client(HistoryEvent happened) => $"process {happened.Process}";

    private static string Key(HistoryEvent happened) => happened.Key is { } key ? $" {ShownValue.Cut(key)}" : "";

    private static TraceWorld Request(string name, string? node, string text) =>
        new(name) { Node = Number().Match(node ?? "").Groups[1].Value is { Length: > 0 } number ? number : "0", Text = Markup.VisibleText.Of(text, MostOfRequest) };

    [GeneratedRegex(@"^n(\d+)$")]
    private static partial Regex Number();
}
