using RaftTorture.Checking.Histories;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Sections;

/// <summary>
/// The verdicts of all checkers. Invalid and unknown ones are open and show their evidence; valid ones are closed. Of several violations the first is open.
/// </summary>
internal static class CheckersSection
{
    public static Html Render(RunSummary summary)
    {
        var verdict = summary.Record.Verdict;
        var checkers = verdict.Parts.Count == 0
            ? Node(verdict, summary, isOpen: verdict.Validity != Validity.Valid, above: verdict)
            : Children(verdict, summary, isWhole: true);
        var skipped = SkippedChecks.Read(verdict).Select(each => Html.Of($"<p><b>{each.Check}</b> was not run: {each.Why}.</p>"));
        return Section("checkers", "Checkers", checkers, skipped);
    }

    /// <param name="above">The parent verdict, whose summary is not repeated.</param>
    private static Html Node(Verdict verdict, RunSummary summary, bool isOpen, Verdict above)
    {
        var content = Stack(
            ViolationSection.Render(verdict.Violation, summary),
            Children(verdict, summary),
            Evidence(verdict),
            Pairs(verdict.Facts.Select(fact => (fact.Key, fact.Value))),
            LinearizationList.Render(verdict.Linearizations, summary));
        return Fold(verdict.Validity, Title(verdict), Headline.Repeats(verdict, above) ? "" : Sentence(verdict), content, isOpen);
    }

    /// <summary>
    /// Worst verdicts first. Many parts, such as one for each key, are folded together, so that they do not hide the rest.
    /// </summary>
    private static Html Children(Verdict verdict, RunSummary summary, bool isWhole = false)
    {
        const int manyValid = 8, manyInvalid = 3;
        var valid = verdict.Parts.Where(part => part.Validity == Validity.Valid).ToList();
        var others = verdict.Parts.Where(part => part.Validity != Validity.Valid).OrderByDescending(part => part.Validity).ToList();
        if (isWhole)
            return Html.Concat(others.Concat(valid).Select(Child));
        var failed = others.ConvertAll(Child);
        if (others.Count > manyInvalid)
            failed = [failed[0], Fold(others[1].Validity, $"{others.Count - 1:N0} others", "are not valid either", Stack(failed[1..]))];
        var items = valid.Select(part => Html.Of($"<li><b>{Title(part)}</b> {Sentence(part)}</li>"));
        var passed = valid.Count < manyValid
            ? valid.Select(Child)
            : [Fold(Validity.Valid, $"{valid.Count} others", "are valid", Html.Of($"<ul>{items}</ul>"))];
        return Html.Concat(failed.Concat(passed));

        Html Child(Verdict part) =>
            Node(part, summary, isOpen: part.Validity != Validity.Valid && (isWhole || part == others[0]), above: verdict);
    }

    /// <summary>Renders the evidence. It is folded if the diagram of the violation shows the same operations.</summary>
    private static Html Evidence(Verdict verdict) => verdict.Violation is null
        ? EvidenceTable.Render(verdict.Evidence)
        : Details("order", "Events, with full values", EvidenceTable.Render(verdict.Evidence));

    private static Html Fold(Validity validity, string title, string sentence, Html content, bool isOpen = false) => Details(
        $"checker {VerdictWords.Word(validity)}",
        Html.Of($"""<span class="badge">{VerdictWords.Label(validity)}</span> <b>{title}</b> <span>{sentence}</span>"""),
        Html.Of($"""<div class="inside">{content}</div>"""),
        isOpen);

    private static string Title(Verdict verdict) => verdict.Key is null ? verdict.Checker : $"{verdict.Checker} · key {verdict.Key}";

    /// <summary>Returns the summary without the key, which the title already has.</summary>
    private static string Sentence(Verdict verdict)
    {
        var (sentence, key) = (Headline.WithoutLog(verdict), $"key {verdict.Key}: ");
        return sentence.StartsWith(key, StringComparison.Ordinal) ? sentence[key.Length..] : sentence;
    }
}

/// <summary>The events that prove a violation. Each links to its place in the timeline.</summary>
internal static class EvidenceTable
{
    public static Html Render(IReadOnlyList<HistoryEvent> evidence)
    {
        (string Head, Func<HistoryEvent, object?> Cell)[] all =
        [
            ("event", e => Html.Of($"""<a href="#timeline" data-event="{e.Index}">{e.Index}</a>""")),
            ("time", e => Duration.Moment(e.TimeNs)),
            ("process", e => e.Process),
            ("node", e => e.Node),
            ("type", e => Html.Of($"""<span class="key {Word(e.Type)}"></span>{Word(e.Type)}""")),
            ("operation", e => e.F),
            ("key", e => e.Key),
            ("value", e => e is { Type: EventType.Invoke, Value: Value.Nil } ? null : e.Value),
            ("error", e => e.Observed is { } observed ? $"{e.Error}, saw {observed}" : e.Error),
        ];
        var columns = Array.FindAll(all, column => column.Head != "node" || evidence.Any(e => e.Node is not null));
        var rows = evidence.Select(e => Row(columns.Select(column => column.Cell(e))));
        return evidence.Count == 0 ? Html.Empty : Scrolling("Evidence", Table("evidence", columns.Select(column => column.Head), rows));
    }

    private static string Word(EventType type) => type.ToString().ToLowerInvariant();
}
