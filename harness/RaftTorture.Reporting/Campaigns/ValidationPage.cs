using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Findings;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Nodes;
using static RaftTorture.Reporting.Markup.Elements;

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
            : ("validate", $"{Validation.Describe(plan)}, from seed {plan.FirstSeed}");
        string?[] facts =
        [
            news.Tested, plan.Baseline is { } baseline ? $"baseline {baseline.Version}" : null, budget,
            outcome.Shard == Shard.Whole ? null : $"shard {outcome.Shard}", trend is [.., var last] ? last.Time : null,
        ];
        var picture = new CoveragePicture(news);
        Html[] entries = [.. outcome.Entries.Select((entry, n) => Entry(n + 1, entry, news, loadTest))];
        var changes = Stack(LastNight(news), news.Changes.Select(change => Changed(change, news)), Hint(news.BaselineNote));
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
            {(trend.Count < 2 ? Html.Empty : Fold($"Trend of {trend.Count} validations", TrendSection.Render(trend, lives, outcome)))}
            {Section(ValidationText.UnknownHeading, [.. reasons.Select(Line)])}
            {ValidationText.Remarks(outcome, lives).Select(each => Section(each.Heading, [.. each.Lines.Select(Line)]))}
            {(ValidationText.ToExpect(outcome) is { } yaml ? Fold(ValidationText.ExpectHeading, Command(Lines(yaml))) : Html.Empty)}
            {Section("Tested", [.. ValidationText.Tested(outcome.Coverage).Select(each => Tested(outcome, picture, each))])}
            {Section(ValidationText.GapsHeading, [.. outcome.Gaps.Select(Gap)])}
            {Fold(Terms.Heading, Pairs(Terms.UsedIn(news)))}
            </main>
            """));
    }

    public static string AnchorOf(Finding finding) => AnchorOf(finding.Id);

    /// <summary>The place of a finding in any campaign's page. One that did not occur has its row of the trend.</summary>
    public static string AnchorOf(string id) => $"finding-{id.Replace(' ', '-')}";

    public static Html Link(string directory, string text, string file = CampaignPage.FileName, string anchor = "") =>
        Html.Of($"""<a href="{PageTemplate.Address($"{directory}/{file}")}{anchor}">{text}</a>""");

    private static Html LastNight(ValidationNews news) => news.Last is not var (night, sentence) ? Html.Empty : Html.Of(
        $"""<p class="change">{Status("last")} {TrendSection.Link(night, sentence)} · <a href="#trend">Trend</a></p>""");

    private static Html Changed(Change change, ValidationNews news)
    {
        var hasPlace = news.Outcome.Findings.Any(each => each.Id == change.Id) || news.Lives.Any(life => life.Signature == change.Id);
        var text = hasPlace ? Html.Of($"<a href=\"#{AnchorOf(change.Id!)}\">{change.Text}</a>") : Html.Of($"{change.Text}");
        return Html.Of($"<p class=\"change\">{Status(change.Status)} {text}</p>");
    }

    private static Html Section(string heading, Html[] parts) =>
        parts.Length == 0 ? Html.Empty : Html.Of($"<section><h2>{heading}</h2>\n{parts}</section>\n");

    private static Html Fold(object summary, Html content, bool isOpen = false) =>
        Details("more", summary, Html.Of($"<div>{content}</div>"), isOpen);

    private static Html Line(string text) => Html.Of($"<p class=\"line\">{text}</p>\n");

    private static Html[] Listing(IReadOnlyList<string> lines) =>
        lines.Count == 0 ? [] : [Html.Of($"<pre class=\"tail\">{Lines(lines)}</pre>")];

    private static Html Retested(RetestResult result) => Html.Of(
        $"""
        <p class="line"><b class="{VerdictWords.Word(result.Validity)}">{VerdictWords.Symbol(result.Validity)} {result.Word}</b>
        {result.Title} <small>{result.Finding.Id}</small><br><span class="muted">{result.Evidence}</span></p>
        """);

    private static Html[] Step((string Sentence, string? Command)? step) => step switch
    {
        (var sentence, { } command) => [Line(sentence), Command(command)],
        (var sentence, _) => [Line(sentence)],
        null => [],
    };

    private static Html Entry(int number, IReadOnlyList<Finding> entry, ValidationNews news, Func<string, RunRecord?>? loadTest)
    {
        var symptoms = entry.Count == 1 ? Html.Empty : Stack(
            Hint("These may be the same bug. They share its trigger, symptom or test, or follow from its rule:"),
            entry.Skip(1).Select(finding => RenderFinding(number: null, [finding], news, Timeline(finding, loadTest), Html.Empty)));
        return RenderFinding(number, entry, news, Timeline(entry[0], loadTest), symptoms);
    }

    /// <summary>The sequence diagram of a lockstep test whose files still exist, and otherwise only the sentences.</summary>
    private static Html Timeline(Finding finding, Func<string, RunRecord?>? loadTest) =>
        finding is { Case.Method: Method.Rules or Method.Fuzz, Directory: { } directory }
        && loadTest?.Invoke(directory) is { Moves.IsEmpty: false, Verdict.Validity: Validity.Invalid } test
            ? StorySection.RenderFinding(test, finding.Sentence)
            : List("ol", finding.Example.Story);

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
            <p class="hint">To reproduce it, run this in the folder in which the validation was started:</p>
            {Command(news.CommandOf(finding))}
            {timeline}
            {Listing([.. seen.Log.Select(LogPatterns.Quote)])}
            {EntryText.Notes(finding).Select(note => Html.Of($"<p><b>{note.Name}</b> {note.Text}</p>"))}
            {Paragraph(seen.Cause.Rule == "" || seen.Guess is not null ? null : $"The rule: {seen.Cause.Rule}")}
            {Paragraph(finding.Shrunk is { } story ? $"Shrunk to {story.Size}{FindingText.Remarks(story)}." : null)}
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
        var knownBugs = known is [] ? Html.Empty : Fold(ValidationText.KnownBugsHeading, Html.Concat(known));
        return Fold(
            Html.Of($"<b class=\"method\">{method.Word()}</b> {text}"),
            Html.Of($"{knownBugs}{table}<p class=\"moment-links\">{reports}</p>"));
    }

    private static Html Gap(CoverageGap gap) =>
        gap.Names.Count == 0 ? Line(gap.Sentence) : Fold(gap.Sentence, Line(string.Join(", ", gap.Names)));
}
