using System.Text.Encodings.Web;
using System.Text.Json;

namespace RaftTorture.Reporting.Rules;

/// <summary>The messages of an arrow: a line for each shape of message, which opens their content when it is clicked.</summary>
/// <remarks>It is HTML and not part of the SVG, so that it wraps on a narrow screen and opens without a script.</remarks>
internal static class ArrowLabel
{
    private const int MaxLines = 3, MaxContents = 5;

    /// <summary><see cref="Html"/> escapes the result.</summary>
    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <param name="row">The actions that the arrow represents. At least one has messages.</param>
    /// <param name="size">Such as "52 B lost".</param>
    /// <param name="quoted">The message that the timeline quotes; null for none. It is always shown.</param>
    public static Html Render(LockstepMove[] row, string size, SentMessage? quoted)
    {
        var all = SentMessage.AllIn(row.OrderBy(move => move.TimeNs)).GroupBy(sent => sent.Id)
            .Select(parts => parts.Contains(quoted) ? quoted! : parts.Last()).ToList();
        var decoded = all.FindAll(sent => sent.IsDecoded);
        if (decoded is [])
            return Html.Of($"""<div class="label"><span>{all[0].Message.Summary} <small>· {size}</small></span></div>""");

        // Each shape is represented by its latest message. Rare shapes get the lines, so that heartbeats hide nothing.
        var shapes = Enumerable.Reverse(decoded).OrderBy(sent => sent != quoted)
            .GroupBy(sent => (sent.Move.Node, sent.Shape), (_, same) => same.ToList())
            .OrderBy(same => (same[0] != quoted, same.Count, same[0].Message.Kind)).ToList();
        var isTwoWay = row[0].Node != row[^1].Node;
        var lines = shapes.Take(MaxLines).OrderBy(same => decoded.IndexOf(same[0]))
            .Select(same => (Text: Line(same[0], same.Count, isTwoWay, same[0] == quoted), Messages: same)).ToList();
        if (shapes.Skip(MaxLines).SelectMany(same => same).ToList() is [_, ..] others)
            lines.Add((Html.Of($"and {others.Count:N0} more"), others));
        lines[^1] = lines[^1] with { Text = Html.Of($"{lines[^1].Text} <small>· {size}</small>") };
        return Html.Concat(lines.Select(line => Expandable(line.Text, line.Messages)));
    }

    private static Html Expandable(Html line, List<SentMessage> messages)
    {
        var rest = messages.Count > MaxContents ? $"moves.jsonl has {messages.Count - MaxContents:N0} more." : "";
        return Html.Of(
            $"""
            <details><summary class="label"><span>{line}</span></summary>
            <pre tabindex="0">{messages.Take(MaxContents).Select(Content)}{rest}</pre></details>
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
