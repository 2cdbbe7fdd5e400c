using System.Text.RegularExpressions;
using RaftTorture.Lockstep;

namespace RaftTorture.Reporting.Rules;

/// <summary>A lockstep test as a sequence diagram, with a lane for each node, beside the sentences of its timeline.</summary>
/// <remarks>A move (<see cref="LockstepMove"/>) is one recorded action or event, such as a delivery, a clock tick or a restart.</remarks>
internal sealed partial class StorySection
{
    /// <summary>Makes a link open the page at the decisive step.</summary>
    public const string DecisiveAnchor = "#decisive";

    /// <summary>With at least this many deliveries in each direction, the traffic between two nodes is folded into one row.</summary>
    private const int MinRoundTrips = 4;

    private const int Width = 540, RowHeight = 22, ArrowHeight = 8, MaxLogLines = 4;

    private readonly string[] _nodes;
    private readonly HashSet<string> _leaders = [];
    private readonly SentMessage? _quoted;

    private StorySection(string[] nodes, SentMessage? quoted) => (_nodes, _quoted) = (nodes, quoted);

    public static Html Render(RunRecord record)
    {
        if (record.Moves.IsEmpty)
            return Html.Empty;
        var heading = Rule.OfTrial(record.Plan) is { } rule
            ? Html.Of($"The scenario of {rule.Name} <small>what must hold ({rule.Source}): {rule.Statement}</small>")
            : Html.Of($"Timeline <small>{(record.Plan.Episodes is [_] or [_, _] ? string.Join("; ", record.Plan.Episodes) : "")}</small>");
        var messageHint = SentMessage.AllIn(record.Moves).Any(sent => sent.IsDecoded)
            ? "Click a message above an arrow to see its content. (+2) stands for two similar messages, and [2×] for a list of two."
            : "";
        return Html.Of(
            $"""
            <section id="story">
              <h2>{heading}</h2>
              <p class="hint">A lane is thick while its node is the leader. Each message is held until an arrow shows it delivered,
                delayed or lost. Times are on each node's own clock. The nodes' log lines appear below the step they belong to.
                Steady traffic, such as heartbeats, is folded into one dotted line, and lines that nodes keep logging are shown once.
                {messageHint}</p>
              {Diagram(record, Story.Steps(record), Html.Trusted(" id=\"decisive\""))}
            </section>
            """);
    }

    /// <summary>Only the diagram, for a page that may have several.</summary>
    /// <param name="finding">The last sentence. It replaces that of the test's worst failure, which may be another one.</param>
    public static Html RenderFinding(RunRecord record, string finding)
    {
        var story = Story.Steps(record);
        story[^1] = story[^1] with { Sentence = finding };
        return Diagram(record, story, Html.Trusted(" class=\"decisive\""));
    }

    /// <param name="mark">The attribute of the decisive step.</param>
    private static Html Diagram(RunRecord record, List<StoryStep> story, Html mark)
    {
        var diagram = new StorySection([.. record.Plan.Nodes], story.Find(step => step.Quoted is not null)?.Quoted);
        var decisive = story.FindLastIndex(step => step.IsDecisive) is >= 0 and var marked ? marked : story.Count - 1;
        Html[] steps = [.. story.Select((step, n) => diagram.Step(n + 1, step, n == decisive ? mark : null))];
        return Html.Of($"""<ol class="story {(record.Verdict.Validity == Validity.Invalid ? "" : "sound")}">{steps}</ol>""");
    }

    /// <summary>Groups moves of one kind between the same nodes into a row, unless a role change or a restart separates them.</summary>
    private static IEnumerable<LockstepMove[]> Rows(LockstepMove[] moves)
    {
        var part = 0;
        var rows = moves
            .Where(move => move.To is null || move.Amount > 0)
            .ToLookup(move => (Part: move.Kind is MoveKind.Role or MoveKind.Restart ? part += 2 : part + 1, move.Kind, move.Node, move.To));
        return
            from row in rows
            let back = row.Key with { Node = row.Key.To, To = row.Key.Node }
            let isSteady = row.Key.Kind == MoveKind.Release && Math.Min(row.Count(), rows[back].Count()) >= MinRoundTrips
            group row by isSteady && string.CompareOrdinal(back.Node, back.To) < 0 ? back : row.Key into both
            select both.SelectMany(row => row).ToArray();
    }

    /// <summary>Whether a row has the traffic of both directions.</summary>
    private static bool IsFolded(LockstepMove[] row) => row[0].Node != row[^1].Node;

    private static string ClassOf(LockstepMove[] row) => IsFolded(row) ? "move-steady" : $"move-{row[0].Kind}".ToLowerInvariant();

    private static string Label(LockstepMove[] row) => row[0] switch
    {
        _ when IsFolded(row) => $"{row.Length:#,0}×, {row.Sum(move => move.Amount):#,0} B",
        { Kind: MoveKind.Release } => $"{row.Sum(move => move.Amount):#,0} B",
        { Kind: MoveKind.Lose } => $"{row.Sum(move => move.Amount):#,0} B lost",
        { Kind: MoveKind.Park } => $"{row.Sum(move => move.Amount):#,0} B delayed",
        { Kind: MoveKind.Tick } => $"+{row.Sum(move => move.Amount) / 1e6:#,0} ms",
        { Kind: MoveKind.Jump } => $"paused {row.Sum(move => move.Amount) / 1e6:#,0} ms",
        { Kind: MoveKind.HoldFlushes } => "fsync stalls",
        { Kind: MoveKind.AllowFlushes } => "fsync returns",
        { Kind: MoveKind.DiskCall } => $"{row[^1].Text}{More(row)}",
        { Kind: MoveKind.Role, Amount: 0 } role => role.Text ?? "no leader",
        { Kind: MoveKind.Role } role => role.Text is null ? $"term {role.Amount}" : $"leads term {role.Amount}",
        { Kind: MoveKind.Request } => $"→ {row[^1].Text}{More(row)}",
        { Kind: MoveKind.Answer } => $"← {row[^1].Key}: {row[^1].Result}{More(row)}",
        var other => $"{other.Text}",
    };

    private static string More(LockstepMove[] row) => row.Length > 1 ? $" +{row.Length - 1}" : "";

    /// <summary>Selects the node log lines to show for a row. <c>moves.jsonl</c> has all lines of each move.</summary>
    /// <remarks>Of lines that differ only in numbers, the last is shown. Errors come first, and then the rare ones.</remarks>
    private static List<string> LogOf(LockstepMove[] row)
    {
        var all = row.SelectMany(move => move.Log ?? []).ToList();
        if (all.Count <= MaxLogLines)
            return all;
        var shown = all.Index().GroupBy(line => Number().Replace(line.Item, ""))
            .OrderBy(same => (-LoggedError.Rank(same.Last().Item), same.Count())).Take(MaxLogLines - 1)
            .Select(same => same.Last()).OrderBy(line => line.Index).Select(line => line.Item).ToList();
        return [.. shown, $"… and {all.Count - shown.Count} more lines"];
    }

    [GeneratedRegex(@"(?<=^\S+:) \[?(\d{4}[-/]\d\d[-/]\d\d[T ])?\d\d:\d\d:\d\d\S* +", RegexOptions.CultureInvariant)]
    private static partial Regex Timestamp();

    [GeneratedRegex(@"\d+")]
    private static partial Regex Number();

    private Html Step(int number, StoryStep step, Html? decisiveMark)
    {
        var (y, parts, blocks) = (0, new List<Html>(), new List<Html>());
        if (number == 1 || decisiveMark is not null || step.Quoted is not null)
        {
            parts.AddRange(_nodes.Select(node => Html.Of($"""<text class="name" x="{X(node)}" y="16">{node}</text>""")));
            y += RowHeight;
        }

        foreach (var row in Rows(step.Moves))
        {
            if (row[0] is { Kind: MoveKind.Role or MoveKind.Restart, Node: { } node } change)
                _ = change is { Kind: MoveKind.Role, Text: not null } ? _leaders.Add(node) : _leaders.Remove(node);
            var hasMessages = SentMessage.AllIn(row).Any();
            if (hasMessages)
                blocks.AddRange([EndDrawing(), Messages(row)]);
            Draw(hasMessages ? ArrowHeight : RowHeight, bottom => Row(row, bottom, hasMessages ? "" : Label(row)));
            if (LogOf(row) is [_, ..] lines)
                blocks.AddRange([EndDrawing(), Logged(lines)]);
        }

        Draw(RowHeight, _ => Html.Empty);
        return Html.Of(
            $"""
            <li{decisiveMark ?? Html.Empty}><p><b>{number}</b> {step.Sentence}</p>
            <div>{blocks}{EndDrawing()}</div></li>
            """);

        void Draw(int height, Func<int, Html> aboveBottom)
        {
            parts.AddRange([.. Lanes(y, height), aboveBottom(y + height)]);
            y += height;
        }

        Html EndDrawing()
        {
            var drawing = y == 0 ? Html.Empty : Html.Of($"""<svg viewBox="0 0 {Width} {y}" role="img">{parts}</svg>""");
            (y, parts) = (0, []);
            return drawing;
        }
    }

    /// <summary>Puts the label of an arrow above its middle, and stretches the lanes behind it.</summary>
    private Html Messages(LockstepMove[] row)
    {
        var middle = (X(row[0].Node) + X(row[0].To)) / 2;
        return Html.Of(
            $"""
            <div class="messages {ClassOf(row)}" style="--before: {middle}fr; --after: {Width - middle}fr">
            {StretchedLanes()}{ArrowLabel.Render(row, Label(row), _quoted)}</div>
            """);
    }

    /// <summary>Shows log lines as text that wraps, because the message may follow a long prefix. Timestamps are left out.</summary>
    private Html Logged(List<string> lines) => Html.Of(
        $"""
        <div class="messages logged">{StretchedLanes()}
        {lines.Select(line => Html.Of($"<p><span>{Timestamp().Replace(line, " ", 1)}</span></p>"))}</div>
        """);

    private Html StretchedLanes() =>
        Html.Of($"""<svg viewBox="0 0 {Width} 1" preserveAspectRatio="none" aria-hidden="true">{Lanes(0, 1)}</svg>""");

    private Html[] Lanes(int y, int height) =>
    [
        .. _nodes.Select(node => Html.Of(
            $"""<path class="lane {(_leaders.Contains(node) ? "leader" : "")}" d="M{X(node)} {y}v{height}"/>""")),
    ];

    private Html Row(LockstepMove[] row, int bottom, string label)
    {
        var (kind, from, y) = (ClassOf(row), X(row[0].Node), bottom - 4);
        if (row[0].To is not { } receiver)
            return Html.Of($"""<g class="{kind}"><text x="{from}" y="{y - 3}">{label}</text></g>""");
        var way = Math.Sign(X(receiver) - from);
        var to = X(receiver) - (way * (row[0].Kind == MoveKind.Release ? 4 : 24));
        return Html.Of(
            $"""
            <g class="{kind}"><line x1="{from}" x2="{to}" y1="{y}" y2="{y}"/><path d="M{to} {y}l{-7 * way} -3v6z"/>
            <text x="{from + (way * Width / _nodes.Length / 2)}" y="{y - 4}">{label}</text></g>
            """);
    }

    private int X(string? node) => (int)((Array.IndexOf(_nodes, node) + 0.5) * Width / _nodes.Length);
}
