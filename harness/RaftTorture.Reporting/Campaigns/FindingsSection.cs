using RaftTorture.Campaigns;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Page;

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
        return findings.Length + controls.Length == 0 ? Html.Empty : Html.Of(
            $"""
            <section id="findings">
              <h2>Findings</h2>
              {findings}
              {(controls.Length == 0 ? Html.Empty : Controls(controls))}
            </section>

            """);
    }

    /// <summary>What this campaign found, and what it was the first not to find any more.</summary>
    public static IEnumerable<FindingLife> Current(CampaignSummary outcome, IReadOnlyList<FindingLife> lives) =>
        lives.Where(life => life.IsNews && outcome.Systems.Any(system => system.Name == life.System && system.Played > 0));

    public static Html Status(FindingLife life) =>
        Html.Of($"""<span class="status {life.Status.Replace(' ', '-')}">{life.Status}</span>""");

    private static Html Controls(Html[] controls) => Html.Of(
        $"""
        <details class="more"><summary>Bugs of controls <small>{controls.Length} found, as expected</small></summary>
        {controls}</details>
        """);

    private static Html RenderFinding(CampaignSummary outcome, Finding bug, FindingLife? life) => Html.Of(
        $"""
        <article class="finding">
          <h3>{(life is null ? Html.Empty : Status(life))} {FindingLives.TitleOf(bug.Id)} <small>{bug.SystemName}</small></h3>
          <p>{Sentence(bug)}</p>
          <table class="pairs"><tbody>
            {Facts(outcome, bug, life).Select(fact => Html.Of($"<tr><th>{fact.Name}</th><td>{fact.Value}</td></tr>"))}
          </tbody></table>
          {(bug.Shrunk is { } story ? PlanText(story) : Html.Empty)}
          <p class="hint">To repeat it, in the directory of this page:</p>
          <pre class="command"><code>{FindingText.CommandOf(bug)}</code></pre>
        </article>

        """);

    /// <summary>Without the signature, which the heading has.</summary>
    private static string Sentence(Finding bug) => bug.Sentence.Split(": ", 2) is [var name, var rest] && name == bug.Example.Id
        ? rest
        : bug.Sentence;

    private static IEnumerable<(string Name, Html Value)> Facts(CampaignSummary outcome, Finding bug, FindingLife? life)
    {
        if (bug.Cause is { } cause)
        {
            yield return ("likely cause", Html.Of($"{cause.Sentence}"));
            yield return ("rule", Html.Of($"{cause.Rule}"));
        }

        yield return ("rate", Html.Of($"{FindingText.Rate(bug, outcome)}"));
        var (first, others) = (bug.Case, bug.AlsoSeenAs.Select(same => FindingLives.TitleOf(same.Key)));
        if (others.Any())
            yield return ("also seen as", Html.Of($"{string.Join(", ", others)}"));
        if (life is { Campaigns: > 1 })
            yield return ("first seen", Html.Of($"{life.FirstSeen:yyyy-MM-dd}; found by {life.Campaigns} campaigns"));
        if (bug.Directory is not null)
        {
            var run = first.Known is { Plan: not null } ? "the plan of the known finding" : $"{first.Nemesis} · seed {first.Seed}";
            yield return ("report", CampaignPage.RunLink(outcome.Plan, bug.Directory, $"{first.Workload} · {run}"));
        }

        yield return ("smallest plan", bug.Shrunk is { } story ? Smallest(bug, story) : Html.Of($"not shrunk"));
    }

    private static Html Smallest(Finding bug, ShrunkFailure story) => Html.Of(
        $"""
        <a href="{PageTemplate.Address(CampaignFiles.ShrunkPlanOf(bug))}">{story.Size}</a>{FindingText.Remarks(story)}
        <div class="steps{(story.Lines.Count > 1 ? " detail" : "")}">{story.Lines.Select(line => Html.Of($"{line}\n"))}</div>
        """);

    private static Html PlanText(ShrunkFailure story) => Html.Of(
        $"""
        <details class="order"><summary>The plan file</summary>
        <pre class="command">{story.Plan.TrimEnd().Split('\n').Select(line => Html.Of($"{line.TrimEnd()}\n"))}</pre></details>
        """);

    private static Html NotFound(FindingLife life) => Html.Of(
        $"""
        <article class="finding">
          <h3>{Status(life)} {FindingLives.TitleOf(life.Signature)} <small>{life.System}</small></h3>
          <p>Last seen {life.LastSeen:yyyy-MM-dd}. No run of this campaign showed it, and it {life.ReplayWords}.</p>
        </article>

        """);
}
