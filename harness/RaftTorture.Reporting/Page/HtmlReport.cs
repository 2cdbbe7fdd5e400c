using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Replay;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Sections;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Page;

/// <summary><c>report.html</c>: one page without external files.</summary>
/// <remarks>
/// Its content security policy allows only the page's own script, identified by its hash, and no requests. Even if text from a history
/// became markup by mistake, it could not run.
/// </remarks>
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
        var script = PageScript.Of(["page.js", "packed.js", .. PageScript.Timeline, .. PageScript.Replay, "report.js"]);
        return PageTemplate.Fill("report.html", slot => slot switch
        {
            "title" => Html.Of($"{VerdictWords.Symbol(record.Verdict.Validity)} {VerdictSection.NameOf(summary)}"),
            "script-hash" => Html.Trusted(script.Hash),
            "style" => Html.Trusted(PageResource.Read("report.css") + PageResource.Read("replay.css")),
            "verdict" => VerdictSection.Render(summary, hasReplay: replayData is not null, hasLogs: logs.Count > 0),
            "related" => Html.Concat([.. (related ?? []).Select(link => Html.Of($"""<a href="{link.Address}"><b>{link.Text}</b></a> """))]),
            "load-links" => isTrial
                ? Html.Empty
                : Html.Of($"""<a href="#facts">Figures</a> <a href="#charts">Charts</a> <a href="#availability">Availability</a> """),
            "facts" => isTrial ? FactsSection.RenderTrial(summary) : FactsSection.Render(summary),
            "story-link" => record.Moves.IsEmpty ? Html.Empty : Html.Of($"""<a href="#story">Steps</a> """),
            "story" => StorySection.Render(record),
            "checkers" => CheckersSection.Render(summary),
            "logs-link" => logs.Count == 0 ? Html.Empty : Html.Of($"""<a href="#logs">Node logs</a> """),
            "logs" => LogsSection.Render(logs, moment?.AtNs ?? 0, moment?.Node),
            "repeats-link" => repeats is null or [] ? Html.Empty : Html.Of($"""<a href="#repeats">Repeated lines</a> """),
            "repeats" => RepeatedLinesSection.Render(repeats ?? []),
            "charts" => charts,
            "availability" => isTrial ? Html.Empty : AvailabilitySection.Render(summary),
            "replay-link" => replayData is null ? Html.Empty : Html.Of($"""<a href="#watch">Replay</a> """),
            "replay" => ReplaySection.Render(replayData),
            "timeline" => timeline,
            "run-links" => isRun ? Html.Of($"""<a href="#faults">Faults</a> <a href="#phases">Phases</a>""") : Html.Empty,
            "faults" => isRun ? ReceiptsSection.Render(summary) : Html.Empty,
            "phases" => isRun ? PhasesSection.Render(summary) : Html.Empty,
            "script" => Html.Trusted(script.Text),
            _ => throw new InvalidOperationException($"report.html has an unknown slot: {slot}"),
        });
    }
}
