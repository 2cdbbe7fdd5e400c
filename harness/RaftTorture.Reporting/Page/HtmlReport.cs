using RaftTorture.Reporting.Replay;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Sections;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Page;

/// <summary><c>report.html</c> of a run.</summary>
public static class HtmlReport
{
    /// <summary>The page as text, to be saved as UTF-8.</summary>
    /// <param name="replayData">The traces of the nodes; null if there are none.</param>
    /// <param name="logs">What the nodes wrote around the first violation; null for nothing.</param>
    /// <param name="repeats">The lines that nodes logged again and again; null for none.</param>
    /// <param name="resources">What the nodes used; null if it was not sampled.</param>
    /// <param name="related">Links to other files, such as the page of its campaign; null for none.</param>
    public static string Render(
        RunRecord record,
        ReplayData? replayData = null,
        IReadOnlyList<LogExcerpt>? logs = null,
        IReadOnlyList<RepeatedLine>? repeats = null,
        IReadOnlyList<ResourceSample>? resources = null,
        IReadOnlyList<(string Address, string Text)>? related = null)
    {
        if (SweepRow.AllIn(record.Verdict) is [_, ..] rules)
            return RulesPage.Render(record, rules, related ?? []);

        // A trial has a few operations, most of which are meant to fail, and it may end at its finding before any read.
        var isTrial = !record.Moves.IsEmpty;
        if (isTrial && record.Verdict is { Validity: Validity.Invalid } failed)
            record = record with { Verdict = failed with { Parts = [.. failed.Parts.Where(part => part.Validity != Validity.Unknown)] } };
        var summary = RunSummary.Of(record);
        var isRun = summary.HasRun && !isTrial;
        var moment = ViolationContext.PlaceOf(record);
        logs = moment is null ? [] : logs ?? [];
        var (charts, timeline) = (Html.Empty, Html.Empty);

        // Of a long history these take nearly all the time.
        Parallel.Invoke(
            () => timeline = TimelineSection.Render(summary),
            () => charts = isTrial ? Html.Empty : ChartsSection.Render(summary, resources ?? []));
        (string Address, string Name, Html Content)[] sections =
        [
            ("#story", "Steps", StorySection.Render(record)),
            ("#checkers", "Checkers", CheckersSection.Render(summary)),
            ("#logs", "Node logs", LogsSection.Render(logs, moment?.AtNs ?? 0, moment?.Node)),
            ("#repeats", "Repeated lines", RepeatedLinesSection.Render(repeats ?? [])),
            isTrial ? ("#facts", "Repeat", FactsSection.RenderTrial(summary)) : ("#facts", "Figures", FactsSection.Render(summary)),
            ("#charts", "Charts", charts),
            ("#availability", "Availability", isTrial ? Html.Empty : AvailabilitySection.Render(summary)),
            ("#timeline", "Timeline", timeline),
            ("#watch", "Replay", ReplaySection.Render(replayData)),
            ("#faults", "Faults", isRun ? ReceiptsSection.Render(summary) : Html.Empty),
            ("#phases", "Phases", isRun ? PhasesSection.Render(summary) : Html.Empty),
        ];
        var header = VerdictSection.Render(summary, hasReplay: replayData is not null, hasLogs: logs.Count > 0);
        return PageTemplate.Render(
            $"{VerdictWords.Symbol(record.Verdict.Validity)} {VerdictSection.NameOf(summary)}",
            [.. related ?? [], .. sections.Where(each => each.Content != Html.Empty).Select(each => (each.Address, each.Name))],
            ["page.js", .. PageTemplate.ReplayFiles, .. PageTemplate.TimelineFiles, "report.js"],
            Html.Of($"<main>{header}{sections.Select(each => each.Content)}</main>"));
    }
}
