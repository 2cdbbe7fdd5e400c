using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Findings;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Campaigns;

/// <summary><c>report.html</c> of a validation. It opens with what has changed and a picture of the tests. The rest is folded.</summary>
internal static class ValidationPage
{
    /// <inheritdoc cref="CampaignPage.Render"/>
    public static string Render(ValidationNews news, Func<string, RunRecord?>? loadTest)
    {
        var (outcome, trend, lives) = (news.Outcome, news.Nights, news.Lives);
        var (validity, plan) = (outcome.Validity, outcome.Plan);
        var reasons = outcome.IsComplete ? ValidationText.Undecided(outcome).Except(news.Changes.Select(change => change.Text))
            : ["This report is incomplete. Unless the command is still running, run it again to resume."];
        var (command, budget) = outcome.IsRetest ? ("retest", "retest")
            : ("validate", $"{plan.BudgetMinutes} min from seed {plan.FirstSeed}");
        string?[] facts =
        [
            news.Tested, plan.Baseline is { } baseline ? $"baseline {baseline.Version}" : null, budget,
            outcome.Shard == Shard.Whole ? null : $"shard {outcome.Shard}", trend is [.., var last] ? last.Time : null,
        ];
        var picture = new CoveragePicture(news);
        Html[] entries = [.. outcome.Entries.Select((entry, n) => Entry(n + 1, entry, news, loadTest))];
        var baselineNote = news.BaselineNote is { } note ? Html.Of($"<p class=\"hint\">{note}</p>") : Html.Empty;
        var changes = Html.Of($"{news.Changes.Select(change => Changed(change, outcome))}{baselineNote}");
        var title = $"{VerdictWords.Symbol(validity)} {plan.Systems[0]} · {command}";
        return PageTemplate.Render(title, links: [], PageTemplate.OverviewFiles, Html.Of(
            $"""
            <main class="answer">
            {PageTemplate.Header(string.Join(" · ", facts.OfType<string>()), validity, outcome.Summary, changes)}
            {picture.Render()}
            {Section("Target check", Listing(outcome.Coverage.CheckLines))}
            {Section("Retest", [.. outcome.Retests.Where(_ => outcome.IsRetest).Select(Retested)])}
            {Section(ValidationText.FindingsHeading(outcome), entries)}
            {Section("Next step", Step(EntryText.NextStep(news)))}
            {Section(ValidationText.UnknownHeading, [.. reasons.Select(Line)])}
            {ValidationText.Remarks(outcome, lives).Select(each => Section(each.Heading, [.. each.Lines.Select(Line)]))}
            {(ValidationText.ToExpect(outcome) is { } yaml ? ToExpect(yaml) : Html.Empty)}
            {Section("Tested", [.. ValidationText.Tested(outcome.Coverage).Select(each => Tested(outcome, picture, each))])}
            {Section(ValidationText.GapsHeading, Gaps(outcome))}
            {(trend.Count < 2 ? Html.Empty : Fold(Html.Of($"Trend of {trend.Count} validations"), TrendSection.Render(trend, lives)))}
            </main>
            """));
    }

    public static string AnchorOf(Finding finding) => $"finding-{finding.Id}";

    public static Html Link(string directory, string text, string file = CampaignPage.FileName, string anchor = "") =>
        Html.Of($"""<a href="{PageTemplate.Address($"{directory}/{file}")}{anchor}">{text}</a>""");

    private static Html Changed(Change change, ValidationSummary outcome) => Html.Of(
        $"""
        <p class="change">{Status(change.Status)} {(outcome.Findings.FirstOrDefault(each => each.Id == change.Id) is { } finding
            ? Html.Of($"<a href=\"#{AnchorOf(finding)}\">{change.Text}</a>")
            : Html.Of($"{change.Text}"))}</p>

        """);

    private static Html Status(string status) => Html.Of($"<span class=\"status {status.Replace(' ', '-')}\">{status}</span>");

    private static Html Section(string heading, Html[] parts) =>
        parts.Length == 0 ? Html.Empty : Html.Of($"<section><h2>{heading}</h2>\n{parts}</section>\n");

    private static Html Fold(Html summary, Html content, bool isOpen = false) => Html.Of(
        $"<details class=\"more\"{Html.Trusted(isOpen ? " open" : "")}><summary>{summary}</summary><div>{content}</div></details>\n");

    private static Html Line(string text) => Html.Of($"<p class=\"line\">{text}</p>\n");

    private static Html[] Listing(IReadOnlyList<string> lines) =>
        lines.Count == 0 ? [] : [Html.Of($"<pre class=\"tail\">{lines.Select(line => Html.Of($"{line}\n"))}</pre>")];

    private static Html ToExpect(string[] yaml) => Fold(
        Html.Of($"{ValidationText.ExpectHeading}"),
        Html.Of($"<pre class=\"command\"><code>{yaml.Select(line => Html.Of($"{line}\n"))}</code></pre>"));

    private static Html Retested(RetestResult result) => Html.Of(
        $"""
        <p class="line"><b class="{VerdictWords.Word(result.Validity)}">{VerdictWords.Symbol(result.Validity)} {result.Word}</b>
        {result.Title} <small>{result.Finding.Id}</small><br><span class="muted">{result.Evidence}</span></p>
        """);

    private static Html[] Step((string Sentence, string? Command)? step) => step switch
    {
        (var sentence, { } command) => [Line(sentence), Html.Of($"<pre class=\"command\"><code>{command}</code></pre>")],
        (var sentence, _) => [Line(sentence)],
        null => [],
    };

    private static Html Entry(int number, IReadOnlyList<Finding> entry, ValidationNews news, Func<string, RunRecord?>? loadTest)
    {
        var symptoms = entry.Count == 1 ? Html.Empty : Html.Of(
            $"""
            <p class="hint">These may be the same bug. They share its trigger, symptom or test, or follow from its rule:</p>
            {entry.Skip(1).Select(finding => RenderFinding(number: null, [finding], news, Timeline(finding, loadTest), Html.Empty))}
            """);
        return RenderFinding(number, entry, news, Timeline(entry[0], loadTest), symptoms);
    }

    /// <summary>The sequence diagram of a lockstep test whose files still exist, and otherwise only the sentences.</summary>
    private static Html Timeline(Finding finding, Func<string, RunRecord?>? loadTest) =>
        finding is { Case.Method: Method.Rules or Method.Fuzz, Directory: { } directory }
        && loadTest?.Invoke(directory) is { Moves.IsEmpty: false, Verdict.Validity: Validity.Invalid } test
            ? StorySection.RenderFinding(test, finding.Sentence)
            : Html.Of($"<ol>{finding.Example.Story.Select(sentence => Html.Of($"<li>{sentence}</li>"))}</ol>");

    private static Html RenderFinding(int? number, IReadOnlyList<Finding> entry, ValidationNews news, Html timeline, Html symptoms)
    {
        var (finding, symptomCount, status) = (entry[0], entry.Count - 1, Status(news.StatusOf(entry)));
        var (seen, all) = (finding.Example, finding.Occurrences);
        var methods = string.Join(", ", all.Select(each => each.Case.Method!.Value).Distinct().Order().Select(Validation.Word));
        var places =
            from each in all.DistinctBy(each => each.Seen.Where)
            let place = each.Seen
            let other = place.Guess is null || place.Guess == seen.Guess ? "" : $" Possible cause: {place.Guess}"
            let anchor = each.Case.Method is Method.Rules or Method.Fuzz ? StorySection.DecisiveAnchor : ""
            select Html.Of($"<li>{each.Case.Method!.Value.Word()}: {Link(place.Directory, place.Where, place.Report, anchor)}{other}</li>");
        var more = symptomCount == 0 ? "" : $"; {English.Count(symptomCount, "further symptom")}";
        var about = Html.Of($"<small>{finding.Id}, seen by {methods}{more}</small>");
        var title = $"{(number is null ? "" : $"{number}. ")}{EntryText.Title(finding)}";
        return Fold(Html.Of($"{status} <b class=\"invalid\">{title}</b> {about}"), Html.Of(
            $"""
            <span id="{AnchorOf(finding)}"></span>
            {timeline}
            {Listing([.. seen.Log.Select(LogPatterns.Quote)])}
            {EntryText.Notes(finding).Select(note => Html.Of($"<p><b>{note.Name}</b> {note.Text}</p>"))}
            {(seen.Cause.Rule == "" || seen.Guess is not null ? Html.Empty : Html.Of($"<p>The rule: {seen.Cause.Rule}</p>"))}
            {(finding.Shrunk is { } story ? Html.Of($"<p>Shrunk to {story.Size}{FindingText.Remarks(story)}.</p>") : Html.Empty)}
            <p class="hint">To reproduce it, run this in the folder in which the validation was started:</p>
            <pre class="command"><code>{news.CommandOf(finding)}</code></pre>
            {Step(news.Since(finding))}
            <p class="hint">To report it, paste {Link(FindingMarkdown.Folder, "its Markdown", $"{finding.Id}.md")} into an issue.</p>
            <p class="hint">Diagrams, histories and logs:</p>
            <ul>{places}</ul>
            {symptoms}
            """), isOpen: number == 1 && !finding.IsAccepted);
    }

    private static Html Tested(ValidationSummary outcome, CoveragePicture picture, (Method Method, string Text) line)
    {
        var (method, text) = line;
        var reports =
            from each in outcome.Cases
            where each.Case.Method == method && each is { Case.Known: null, Result.Directory: not null }
            let name = each.Case.Operation ?? $"seed {each.Case.Seed}"
            let file = each.Result!.IsHarnessFailure ? "raft-torture.log" : CampaignPage.FileName
            select Link(each.Result!.Directory!, $"{VerdictWords.Symbol(each.Result.Validity)} {name}", file);
        var table = method == Method.Run ? TestedSituations.Sum(outcome.Situations).Render(namesOtherRules: false)
            : picture.Table(method);
        var known = method == Method.Fuzz ? ValidationText.KnownBugs(outcome).Select(Line).ToList() : [];
        var knownBugs = known is [] ? Html.Empty : Fold(Html.Of($"{ValidationText.KnownBugsHeading}"), Html.Concat(known));
        return Fold(
            Html.Of($"<b class=\"method\">{method.Word()}</b> {text}"),
            Html.Of($"{knownBugs}{table}<p class=\"moment-links\">{reports}</p>"));
    }

    private static Html[] Gaps(ValidationSummary outcome)
    {
        return [.. outcome.Gaps.Select(gap => gap.Names.Count == 0 ? Line(gap.Sentence) : Fold(Html.Of($"{gap.Sentence}"), Names(gap)))];

        static Html Names(CoverageGap gap) => Line(string.Join(", ", gap.Names));
    }
}
