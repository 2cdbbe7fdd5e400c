using System.Text.RegularExpressions;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Markup;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Rules;

/// <summary>What happened in a trial, as sentences that each sum up some moves.</summary>
public static class Story
{
    /// <summary>Of a trial with more episodes, the story has only the last one.</summary>
    private const int MaxEpisodes = 3;

    /// <summary>Empty for a run that is no trial. That of an invalid trial ends with the finding.</summary>
    public static IReadOnlyList<string> Sentences(RunRecord record) => [.. Steps(record).Select(step => step.Sentence)];

    /// <summary>The worst failure of an invalid trial in one line.</summary>
    public static string FindingOf(Verdict trial) =>
        TrialFailure.AllIn(trial, episode: null).Select(Describe).FirstOrDefault(trial.Summary);

    /// <summary>A failure in one line.</summary>
    internal static string Describe(TrialFailure failure) =>
        failure.Crash is { } crash ? LoggedError.Describe(crash, crash.Node) : failure.Part!.Summary;

    /// <summary>The moves before the scenario are left out, and those of the audit except for what its readers were told.</summary>
    internal static IEnumerable<(string Sentence, LockstepMove[] Moves)> Steps(RunRecord record)
    {
        var (moves, stage) = (new List<LockstepMove>(), (MoveKind?)null);
        var starts = record.Moves.Index().Where(each => each.Item.Kind == MoveKind.Scenario).Select(each => each.Index).ToList();
        if (starts.Count > MaxEpisodes)
            yield return ($"{starts.Count - 1} episodes pass on this cluster.", []);
        var violation = record.Verdict.Violations().FirstOrDefault();
        foreach (var move in record.Moves.Skip(starts.Count > MaxEpisodes ? starts[^1] : 0))
        {
            if (move.Kind == MoveKind.Audit && violation?.FirstImpossible.TimeNs < move.TimeNs)
                break; // The wrong answer came in the scenario.
            if (move.Kind is MoveKind.Scenario or MoveKind.Audit)
            {
                if (stage == MoveKind.Audit)
                    moves.RemoveAll(IsRead);
                stage = move.Kind;
            }
            else if (move.Kind == MoveKind.Sentence)
            {
                if (stage is null && starts.Count > 0 && record.Plan.Episodes is not null)
                    continue; // The commands are tried before the first episode.
                yield return (move.Text ?? "", [.. moves]);
                moves.Clear();
            }
            else if (stage == MoveKind.Scenario || move.Kind == MoveKind.Role || (stage == MoveKind.Audit && IsRead(move)))
            {
                if (stage is null)
                    moves.RemoveAll(earlier => earlier.Node == move.Node);
                moves.Add(move);
            }
        }

        if (record.Moves.IsEmpty || record.Verdict.Validity != Validity.Invalid)
            yield break;
        var prefix = $"read {violation?.FirstImpossible.Key}: ";
        moves.RemoveAll(move => IsRead(move) && !move.Text!.StartsWith(prefix, StringComparison.Ordinal));
        if (moves.Where(IsRead).Select(read => $"{read.Node} {read.Text![prefix.Length..]}").ToList() is [_, ..] answers)
        {
            yield return ($"The leaders answer for {violation!.FirstImpossible.Key}: {string.Join(", ", answers)}.", [.. moves]);
            moves.Clear();
        }

        yield return ($"Finding: {(violation?.Sentence ?? FindingOf(record.Verdict)).TrimEnd('.')}.", [.. moves]);

        static bool IsRead(LockstepMove move) =>
            move.Kind == MoveKind.Answer && move.Text?.StartsWith("read ", StringComparison.Ordinal) is true;
    }
}

/// <summary>The story of a trial as a sequence diagram, with a lane for each node. Each sentence stands beside its part of it.</summary>
internal sealed partial class StorySection
{
    private const int Width = 540, RowHeight = 22, LineHeight = 14, MaxLogLines = 4, MaxLogChars = 88;

    private readonly string[] _nodes;
    private readonly HashSet<string> _leaders = [];

    private StorySection(string[] nodes) => _nodes = nodes;

    public static Html Render(RunRecord record)
    {
        if (record.Moves.IsEmpty)
            return Html.Empty;
        var diagram = new StorySection([.. record.Plan.Nodes]);
        var heading = Rule.OfTrial(record.Plan) is { } rule
            ? Html.Of($"The scenario of {rule.Name} <small>what must hold ({rule.Source}): {rule.Statement}</small>")
            : Html.Of($"The story <small>{(record.Plan.Episodes is [_] or [_, _] ? string.Join("; ", record.Plan.Episodes) : "")}</small>");
        Html[] steps = [.. Story.Steps(record).Select((step, n) => diagram.Step(n + 1, step.Sentence, step.Moves))];
        return Html.Of(
            $"""
            <section id="story">
              <h2>{heading}</h2>
              <p class="hint">A lane is thick while its node leads. All that nodes send is held until an arrow shows it delivered,
                delayed or lost. Times are those of a node's own clock. Below a move stands what its nodes logged in that step.</p>
              <ol class="story {(record.Verdict.Validity == Validity.Invalid ? "" : "sound")}">{steps}</ol>
            </section>
            """);
    }

    /// <summary>Moves of one kind between the same nodes become one row, unless a role or a restart lies between them.</summary>
    private static IEnumerable<LockstepMove[]> Rows(LockstepMove[] moves)
    {
        var part = 0;
        return moves
            .Where(move => move.To is null || move.Amount > 0)
            .GroupBy(move => (move.Kind is MoveKind.Role or MoveKind.Restart ? part += 2 : part + 1, move.Kind, move.Node, move.To))
            .Select(group => group.ToArray());
    }

    private static string Label(LockstepMove[] row) => row[0] switch
    {
        { Kind: MoveKind.Release } => $"{row.Sum(move => move.Amount):#,0} B",
        { Kind: MoveKind.Lose } => $"{row.Sum(move => move.Amount):#,0} B lost",
        { Kind: MoveKind.Park } => $"{row.Sum(move => move.Amount):#,0} B delayed",
        { Kind: MoveKind.Tick } => $"+{row.Sum(move => move.Amount) / 1e6:#,0} ms",
        { Kind: MoveKind.Jump } => $"paused {row.Sum(move => move.Amount) / 1e6:#,0} ms",
        { Kind: MoveKind.HoldFlushes } => "fsync hangs",
        { Kind: MoveKind.AllowFlushes } => "fsync returns",
        { Kind: MoveKind.DiskCall } => $"{row[^1].Text}{More(row)}",
        { Kind: MoveKind.Role, Amount: 0 } role => role.Text ?? "no leader",
        { Kind: MoveKind.Role } role => role.Text is null ? $"term {role.Amount}" : $"leads term {role.Amount}",
        { Kind: MoveKind.Request } => $"→ {row[^1].Text}{More(row)}",
        { Kind: MoveKind.Answer } => $"← {row[^1].Text?.Split(' ', 2)[^1]}{More(row)}",
        var other => $"{other.Text}",
    };

    private static string More(LockstepMove[] row) => row.Length > 1 ? $" +{row.Length - 1}" : "";

    /// <summary>A row stands for several moves, and may have many lines. <c>moves.jsonl</c> has those of each move.</summary>
    private static List<string> LogOf(LockstepMove[] row)
    {
        var lines = row.SelectMany(move => move.Log ?? []).ToList();
        return lines.Count > MaxLogLines ? [.. lines.Take(MaxLogLines - 1), $"… and {lines.Count - MaxLogLines + 1} more lines"] : lines;
    }

    /// <summary>The time at the start of a line says nothing here, and takes the room. The tooltip has the whole line.</summary>
    private static Html LogLine(string line, int bottom)
    {
        var shown = VisibleText.Of(Timestamp().Replace(line, " ", 1), MaxLogChars);
        return Html.Of($"""<text class="logged" x="2" y="{bottom - 3}"><title>{line}</title>{shown}</text>""");
    }

    [GeneratedRegex(@"(?<=^\S+:) \[?(\d{4}[-/]\d\d[-/]\d\d[T ])?\d\d:\d\d:\d\d\S* +", RegexOptions.CultureInvariant)]
    private static partial Regex Timestamp();

    private Html Step(int number, string sentence, LockstepMove[] moves)
    {
        var (y, parts) = (0, new List<Html>());
        if (number == 1)
            parts.AddRange(_nodes.Select(node => Html.Of($"""<text class="name" x="{X(node)}" y="16">{node}</text>""")));
        y += number == 1 ? RowHeight : 0;
        foreach (var row in Rows(moves))
        {
            if (row[0] is { Kind: MoveKind.Role or MoveKind.Restart, Node: { } node } change)
                _ = change is { Kind: MoveKind.Role, Text: not null } ? _leaders.Add(node) : _leaders.Remove(node);
            parts.AddRange([.. Lanes(y), Row(row, y + RowHeight)]);
            y += RowHeight;
            foreach (var line in LogOf(row))
            {
                parts.AddRange([.. Lanes(y, LineHeight), LogLine(line, y + LineHeight)]);
                y += LineHeight;
            }
        }

        return Html.Of(
            $"""<li><p><b>{number}</b> {sentence}</p><svg viewBox="0 0 {Width} {y + RowHeight}" role="img">{Lanes(y)}{parts}</svg></li>""");
    }

    private Html[] Lanes(int y, int height = RowHeight) =>
    [
        .. _nodes.Select(node => Html.Of(
            $"""<path class="lane {(_leaders.Contains(node) ? "leader" : "")}" d="M{X(node)} {y}v{height}"/>""")),
    ];

    private Html Row(LockstepMove[] row, int bottom)
    {
        var (kind, from, y) = ($"move-{row[0].Kind}".ToLowerInvariant(), X(row[0].Node), bottom - 4);
        if (row[0].To is not { } receiver)
            return Html.Of($"""<g class="{kind}"><text x="{from}" y="{y - 3}">{Label(row)}</text></g>""");
        var way = Math.Sign(X(receiver) - from);
        var to = X(receiver) - (way * (row[0].Kind == MoveKind.Release ? 4 : 24));
        return Html.Of(
            $"""
            <g class="{kind}"><line x1="{from}" x2="{to}" y1="{y}" y2="{y}"/><path d="M{to} {y}l{-7 * way} -3v6z"/>
            <text x="{from + (way * Width / _nodes.Length / 2)}" y="{y - 4}">{Label(row)}</text></g>
            """);
    }

    private int X(string? node) => (int)((Array.IndexOf(_nodes, node) + 0.5) * Width / _nodes.Length);
}
