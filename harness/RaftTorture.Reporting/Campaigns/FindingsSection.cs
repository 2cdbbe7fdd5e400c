using RaftTorture.Campaigns;
using RaftTorture.Reporting.Page;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The findings of a campaign: new ones first, gone ones last. Those of controls are expected, and folded.</summary>
internal static class FindingsSection
{
    /// <returns>Empty if there is nothing to show.</returns>
    public static Html Render(CampaignSummary outcome, IReadOnlyList<FindingLife> lives)
    {
        Html[] findings =
        [
            .. outcome.Findings.Where(bug => !bug.IsControl)
                .Select(bug => (Bug: bug, Life: lives.FirstOrDefault(life => life.IsOf(bug))))
                .OrderBy(finding => finding.Life?.Stage)
                .Select(finding => RenderFinding(outcome, finding.Bug, finding.Life)),
            .. Current(outcome, lives).Where(life => life.Stage >= FindingTrend.NotTried).Select(NotFound),
        ];
        Html[] controls = [.. outcome.Findings.Where(bug => bug.IsControl).Select(bug => RenderFinding(outcome, bug, life: null))];
        var folded = Details("more", WithRemark("Bugs of controls", $"{controls.Length} found, as expected"), controls);
        return findings.Length + controls.Length == 0
            ? Html.Empty
            : Section("findings", "Findings", findings, controls is [] ? null : folded);
    }

    /// <summary>What this campaign found, and what it was the first not to find any more.</summary>
    public static IEnumerable<FindingLife> Current(CampaignSummary outcome, IReadOnlyList<FindingLife> lives) =>
        lives.Where(life => life.IsNews && outcome.Systems.Any(system => system.Name == life.System && system.Played > 0));

    private static Html RenderFinding(CampaignSummary outcome, Finding bug, FindingLife? life) => Article(
        life,
        bug.Id,
        bug.SystemName,
        Paragraph(Sentence(bug)),
        Pairs(Facts(outcome, bug, life)),
        bug.Shrunk is { } story ? Details("order", "The plan file", Command(Lines(story.Plan.TrimEnd().Split('\n')))) : null,
        Hint("To repeat it, in the directory of this page:"),
        Command(FindingText.CommandOf(bug)));

    private static Html Article(FindingLife? life, string id, string system, params object?[] parts)
    {
        var status = life is null ? Html.Empty : Status(life.Status);
        var heading = WithRemark(FindingLives.TitleOf(id), system);
        var anchor = ValidationPage.AnchorOf(id);
        return Html.Of($"<article class=\"finding\" id=\"{anchor}\">\n<h3>{status} {heading}</h3>\n{Stack(parts)}</article>");
    }

    /// <summary>Without the signature, which the heading has.</summary>
    private static string Sentence(Finding bug) => bug.Sentence.Split(": ", 2) is [var name, var rest] && name == bug.Example.Id
        ? rest
        : bug.Sentence;

    private static IEnumerable<(string Name, object Value)> Facts(CampaignSummary outcome, Finding bug, FindingLife? life)
    {
        if (bug.Cause is { } cause)
        {
            yield return ("likely cause", cause.Sentence);
            yield return ("rule", cause.Rule);
        }

        yield return ("rate", FindingText.Rate(bug, outcome));
        var (first, others) = (bug.Case, bug.AlsoSeenAs.Select(same => FindingLives.TitleOf(same.Key)));
        if (others.Any())
            yield return ("also seen as", string.Join(", ", others));
        if (life is { Campaigns: > 1 })
            yield return ("first seen", $"{life.FirstSeen:yyyy-MM-dd}; found by {life.Campaigns} campaigns");
        if (bug.Directory is not null)
        {
            var run = first.Known is { Plan: not null } ? "the plan of the known finding" : $"{first.Nemesis} · seed {first.Seed}";
            yield return ("report", CampaignPage.RunLink(outcome.Plan, bug.Directory, $"{first.Workload} · {run}"));
        }

        yield return ("smallest plan", bug.Shrunk is { } story ? Smallest(bug, story) : "not shrunk");
    }

    private static Html Smallest(Finding bug, ShrunkFailure story) => Html.Of(
        $"""
        <a href="{PageTemplate.Address(CampaignFiles.ShrunkPlanOf(bug))}">{story.Size}</a>{FindingText.Remarks(story)}
        <div class="steps{(story.Lines.Count > 1 ? " detail" : "")}">{Lines(story.Lines)}</div>
        """);

    private static Html NotFound(FindingLife life) => Article(
        life, life.Signature, life.System,
        Paragraph($"Last seen {life.LastSeen:yyyy-MM-dd}. No run of this campaign showed it, and it {life.ReplayWords}."));
}
