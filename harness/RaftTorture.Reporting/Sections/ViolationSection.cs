using RaftTorture.Checking.Results;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Sections;

/// <summary>Explains a violation: its class, the operations that contradict each other, figures, and the longest order that still works.</summary>
internal static class ViolationSection
{
    public static Html Render(Violation? violation, RunSummary summary)
    {
        if (violation is null)
            return Html.Empty;

        // The header of the page already shows one violation.
        var isDescribed = ReferenceEquals(violation, ViolationContext.InHeadline(summary.Record.Verdict));
        var isPictured = ReferenceEquals(violation, VerdictSection.PicturedViolation(summary.Record));
        var (name, meaning) = (ViolationWords.Name(violation.Class), ViolationWords.Meaning(violation.Class));
        var content = Stack(
            Html.Of($"<p class=\"kind\"><b>{name}</b> <span>{meaning}</span></p>"),
            isDescribed ? null : Paragraph(ViolationContext.Of(summary, violation)),
            isPictured ? null : CoreDiagram.Render(violation, summary.Record.History),
            violation.Forced.Count == 0 ? null : List("ul", ViolationFacts.Forced(violation), "forced"),
            Pairs(ViolationFacts.Of(violation, withOrder: violation.LongestPrefix is null)),
            violation.LongestPrefix is { } prefix ? LinearizationList.Render("Longest order that still works", prefix, summary) : null);
        return Html.Of($"<div class=\"violation\">{content}</div>");
    }
}
