using System.Text.Encodings.Web;
using System.Text.Json;
using RaftTorture.Reporting.Markup;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Rules;

/// <summary>The messages of an arrow: a line for each shape of message, which opens their content when it is clicked.</summary>
/// <remarks>It is HTML and no part of the SVG, so that it wraps on a narrow screen and opens without a script.</remarks>
internal static class ArrowLabel
{
    private const int MaxLines = 3, MaxContents = 8;

    /// <summary><see cref="Html"/> escapes the result.</summary>
    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <param name="row">The moves of the arrow. At least one has messages.</param>
    /// <param name="size">Such as "52 B lost".</param>
    /// <param name="quoted">The message that the timeline quotes; null for none. It is always shown.</param>
    public static Html Render(LockstepMove[] row, string size, SentMessage? quoted)
    {
        var all = SentMessage.AllIn(row.OrderBy(move => move.TimeNs)).GroupBy(sent => sent.Id)
            .Select(parts => parts.Contains(quoted) ? quoted! : parts.Last()).ToList();
        var decoded = all.FindAll(sent => sent.IsDecoded);
        if (decoded is [])
            return Html.Of($"""<div class="label"><span>{all[0].Message.Summary} <small>· {size}</small></span></div>""");

        // Rare shapes come first, so that heartbeats hide nothing.
        var shapes = decoded.GroupBy(sent => (sent.Move.Node, sent.Shape))
            .Select(same => (Example: same.Contains(quoted) ? quoted! : same.Last(), Count: same.Count()))
            .OrderBy(shape => (shape.Example != quoted, shape.Count, shape.Example.Message.Kind)).ToList();
        var isTwoWay = row[0].Node != row[^1].Node;
        var lines = shapes.Take(MaxLines).OrderBy(shape => decoded.IndexOf(shape.Example))
            .Select(shape => Line(shape.Example, shape.Count, isTwoWay, shape.Example == quoted));
        var others = shapes.Count > MaxLines ? $"and {shapes.Skip(MaxLines).Sum(shape => shape.Count):N0} more " : "";
        var opened = shapes.Select(shape => shape.Example).Union(decoded).Take(MaxContents).OrderBy(decoded.IndexOf).ToList();
        var rest = decoded.Count > opened.Count ? $"moves.jsonl has the other {decoded.Count - opened.Count:N0} messages." : "";
        return Html.Of(
            $"""
            <details>
            <summary class="label"><span>{Html.Trusted(string.Join("<br>", lines))} <small>{others}· {size}</small></span></summary>
            <pre tabindex="0">{opened.Select(Content)}{rest}</pre></details>
            """);
    }

    private static Html Line(SentMessage sent, int count, bool namesSender, bool isQuoted)
    {
        var prefix = $"{(namesSender ? $"{sent.Move.Node}: " : "")}{(sent.Message.IsPartial ? "part of " : "")}";
        var line = Html.Of($"{prefix}<b>{sent.Message.Name}</b> {sent.Message.Fields}");
        return Html.Of($"{(isQuoted ? Html.Of($"<mark>{line}</mark>") : line)}{(count > 1 ? $" (+{count - 1:N0})" : "")}");
    }

    private static Html Content(SentMessage sent)
    {
        var (move, message) = sent;
        var text = message.Content is { } content ? JsonSerializer.Serialize(content, Indented) : message.Summary;
        var lines = text.Split('\n').Select(line => Html.Of($"{line}\n"));
        return Html.Of($"<b>{$"{move.Node} → {move.To} {message.Name}".TrimEnd()}, {message.Bytes:N0} B</b>\n{lines}");
    }
}
