using System.Text.Encodings.Web;
using System.Text.Json;
using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Exports;
using static RaftTorture.Campaigns.English;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>
/// The text of a validation's result: the sections that the terminal and the page share, the summary of a CI job, and <c>junit.xml</c>.
/// </summary>
internal static class ValidationText
{
    internal const string ExpectHeading = "To accept these findings until they are fixed, add this to the target file";

    internal const string GapsHeading = "What was not tested, and what to do about it, in order";

    internal const string UnknownHeading = "Why the verdict is unknown";

    internal const string KnownBugsHeading = "Tests that have found a bug in another Raft";

    /// <summary>Quotes strings as JSON, which is also valid YAML.</summary>
    private static readonly JsonSerializerOptions QuotedYaml = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>A line for each method that has run. Their first numbers add up to the passed tests of the summary.</summary>
    internal static IEnumerable<(Method Method, string Text)> Tested(ValidationCoverage coverage)
    {
        if (coverage.Rules.Count > 0)
        {
            yield return (Method.Rules, $"{Tests(Method.Rules)}; "
                + $"{Passed(coverage.Rules)} Raft rules passed{Failed(coverage.Rules)}{Untested(coverage.Rules)}");
        }

        if (coverage.Activities.Count > 0)
        {
            var reached = coverage.Activities.Count(item => item.Validity != Validity.Unknown);
            var (faults, classes) = (coverage.Activities.Sum(item => item.Tried.Count), coverage.Classes);
            var share = classes.All == 0 ? "" : $", which cover {classes.Covered:N0} of {classes.All:N0} combinations of fault and step";
            yield return (Method.Fuzz, $"{Tests(Method.Fuzz)}; "
                + $"{reached} of {coverage.Activities.Count} activities tested{Failed(coverage.Activities)}; "
                + $"{Count(faults, "distinct fault")}{share}{Also(classes.Earlier, "more in earlier validations")}"
                + (coverage.KnownBugs is { All: > 0 } known ? $"; {known}" : ""));
        }

        if (coverage.ResultsOf(Method.Run) is [_, ..] runs)
        {
            var verdicts = runs.CountBy(run => run.Validity).Select(each => $"{each.Value} {VerdictWords.Word(each.Key)}");
            var sizes = runs.Select(run => run.Nodes).OfType<int>().Distinct().Order().ToList();
            var nodes = sizes is [] ? "" : sizes is [var size] ? $" with {size} nodes" : $" with {sizes[0]} to {sizes[^1]} nodes";
            yield return (Method.Run, $"{Tests(Method.Run)}; {Count(runs.Count, "real-time test")}{nodes}: {string.Join(", ", verdicts)}; "
                + $"{Count(runs.Sum(run => run.Faults ?? 0), "fault")} and {Count(runs.Sum(run => run.Operations), "client operation")}");
        }

        if (coverage.Results[Method.Operations].Any())
        {
            var groups = coverage.Operations.OrderBy(item => item.Validity == Validity.Unknown).GroupBy(ResultOf, item => item.Name);
            var names = groups.Select(same => $"{same.Key}: {string.Join(", ", same)}");
            yield return (Method.Operations, string.Join("; ", names.Prepend(Tests(Method.Operations))));
        }

        if (coverage.SubjectsOf(Method.Points) is [_, ..] points)
            yield return (Method.Points, $"{Passed(points)} crash points passed{Failed(points)}");

        string Tests(Method method) => $"{Count(coverage.PassedTests(method), "test")} passed";

        static string ResultOf(SubjectStatus operation) => operation.Validity switch
        {
            Validity.Invalid => "failed",
            Validity.Unknown => "not tested",
            _ => operation.HasWarning ? "warned" : "passed",
        };

        static string Passed(IReadOnlyList<SubjectStatus> items) =>
            $"{items.Count(item => item.Validity == Validity.Valid)} of {items.Count}";

        static string Failed(IReadOnlyList<SubjectStatus> items) => Also(items.Count(item => item.Validity == Validity.Invalid), "failed");

        static string Untested(IReadOnlyList<SubjectStatus> items) => Also(items.Count(e => e.Validity == Validity.Unknown), "not tested");

        static string Also(int count, string what) => count > 0 ? $", {count} {what}" : "";
    }

    /// <summary>A line for each test of a known bug that applies to the system.</summary>
    internal static IEnumerable<string> KnownBugs(ValidationSummary outcome) =>
        from activity in outcome.Coverage.Activities
        from test in activity.KnownBugs ?? new Dictionary<string, KnownBugResult>()
        where test.Value != KnownBugResult.NotApplicable
        let why = outcome.Untested.Why(Method.Fuzz, activity.Name) ?? outcome.Untested.Late
        let result = test.Value == KnownBugResult.Unfinished ? $"not tested: {why.Reason}" : $"{test.Value}".ToLowerInvariant()
        select $"{test.Key} ({result})";

    /// <summary><c>summary.md</c>. Only the verdict and what has changed are not folded. A gate has nothing else.</summary>
    public static string Markdown(ValidationNews news)
    {
        var outcome = news.Outcome;
        var text = new StringBuilder($"### {VerdictWords.Label(outcome.Validity)}: ")
            .Append($"{MarkdownText.Of(news.Tested)}\n\n{MarkdownText.Of(outcome.Summary)}\n");
        if (news.Last is var (night, sentence))
            text.Append($"\n{MarkdownText.Of(sentence)}{(TrendSection.JobOf(night) is { } job ? $" [Its job](<{job}>)" : "")}\n");
        text.AppendJoin("", news.Changes.Select((each, n) => $"{(n == 0 ? "\n" : "")}- **{each.Status}:** {MarkdownText.Of(each.Text)}\n"));
        text.Append(List(outcome.IsRetest ? outcome.Retests.Select(each => each.Sentence) : []));
        text.Append(news.BaselineNote is { } note ? $"\n{MarkdownText.Of(note)}\n" : "");
        Fold("Target check", outcome.Coverage.CheckLines is [_, ..] steps ? $"\n{MarkdownText.Fenced("", string.Join('\n', steps))}" : "");
        foreach (var entry in outcome.DetailedEntries.Where(news.IsInSummary))
            Fold($"{news.StatusOf(entry)}: {EntryText.Title(entry[0])}", Details(entry));
        Fold(UnknownHeading, List(outcome.IsComplete ? Undecided(outcome) : [WhyIncomplete(outcome)]));
        if (news.IsGate)
            return text.ToString();
        foreach (var (heading, lines) in Remarks(outcome, news.Lives))
            Fold(heading, List(lines));
        Fold(ExpectHeading, ToExpect(outcome) is { } yaml ? $"\n{MarkdownText.Fenced("yaml", string.Join('\n', yaml))}" : "");
        Fold("Tested", List(Tested(outcome.Coverage).Select(each => $"{each.Method.Word()}: {each.Text}")));
        Fold(KnownBugsHeading, List(KnownBugs(outcome)));
        Fold(GapsHeading, List(outcome.Gaps.Select(gap => gap.Sentence)));
        Fold(Terms.Heading, List(Terms.UsedIn(news).Select(term => $"{term.Word}: {term.Meaning}")));
        return text.ToString();

        void Fold(string heading, string content) => text.Append(content == "" ? ""
            : $"\n<details><summary>{FoldTitle(heading)}</summary>\n{content}\n</details>\n");

        // Within HTML, GitHub links a mention or an issue number unless it is in a code element. Only titles quote a node.
        static Html FoldTitle(string heading) =>
            heading.AsSpan().ContainsAny('@', '#') ? Html.Of($"<code>{heading}</code>") : Html.Of($"{heading}");

        static string List(IEnumerable<string> items) =>
            string.Concat(items.Select((e, n) => $"{(n == 0 ? "\n" : "")}- {MarkdownText.Of(e)}\n"));

        string Details(IReadOnlyList<Finding> entry)
        {
            var symptoms = entry.Skip(1).Select(finding => $"\nalso: {EntryText.AsSymptom(finding)}");
            return $"\n{MarkdownText.Fenced("", EntryText.Details(entry[0], news) + string.Concat(symptoms))}"
                + (news.RetestCommand(entry[0]) is { } retest ? Step(("To replay it, or to check a fix, run:", retest)) : "")
                + (news.Since(entry[0]) is { } since ? Step(since) : "");
        }

        static string Step((string Sentence, string? Command) step) =>
            $"\n{MarkdownText.Of(step.Sentence)}\n{(step.Command is null ? "" : $"\n{MarkdownText.Fenced("sh", step.Command)}")}";
    }

    /// <summary>
    /// Returns a failure for each finding, and an error for each reason why the verdict is unknown. Tests that failed with a finding are
    /// not listed again.
    /// </summary>
    internal static IReadOnlyList<Trial> TestCases(ValidationNews news)
    {
        var (outcome, coverage, name) = (news.Outcome, news.Outcome.Coverage, news.Outcome.Plan.Name);
        return
        [
            .. outcome.Entries.SelectMany(entry => entry, (entry, finding) => new Trial(
                name, finding.Id, finding.IsBlamed ? Validity.Invalid : Validity.Unknown, finding.Id,
                $"{news.StatusOf(entry)}: {EntryText.Title(finding)}")
            {
                IsSkipped = !finding.IsBlamed,
                Details = EntryText.Details(finding, news),
                File = $"{finding.Directory}/{finding.Example.Report.Replace(CampaignPage.FileName, "history.jsonl")}",
            }),
            .. news.Changes.Where(change => change.Status == "fixed")
                .Select(change => Create(name, change.Id!, Validity.Valid, $"{change}")),
            .. outcome.Retests.Where(result => outcome.IsRetest && result.Status == RetestStatus.Fixed)
                .Select(result => Create(name, result.Finding.Id, Validity.Valid, result.Evidence)),
            .. (!outcome.IsComplete ? [WhyIncomplete(outcome)] : outcome.HasBlamed ? [] : outcome.Reservations)
                .Select((why, n) => Create(name, $"undecided {n + 1}", Validity.Unknown, why) with { IsSkipped = false }),
            .. coverage.Skipped.Select(each => Create(name, each.Method.Word(), Validity.Unknown, each.Why)),
            .. from method in Enum.GetValues<Method>()
               from item in coverage.SubjectsOf(method)
               where item.Validity != Validity.Invalid
               select Create($"{name}.{method.Word()}", item.Name, item.Validity, WhyOf(method, item)),
            .. from each in outcome.Cases
               where each is { Case: { Method: Method.Run, Known: null }, Result.Validity: not Validity.Invalid }
               select Create($"{name}.run", $"seed {each.Case.Seed}", each.Result!.Validity, each.Result.Sentence),
        ];

        string WhyOf(Method method, SubjectStatus item) => outcome.WhyNotTested(method, item.Name) ?? item.Why;

        static Trial Create(string group, string test, Validity validity, string message) =>
            new(group, test, validity, "undecided", message) { IsSkipped = validity == Validity.Unknown, File = CampaignFiles.Results };
    }

    /// <summary>
    /// Returns the lines of the whole section <c>expected</c>, including its existing entries; null if nothing needs to be added.
    /// </summary>
    internal static string[]? ToExpect(ValidationSummary outcome)
    {
        return ExpectedSection.Propose(outcome) is { } all
            ? ["expected:", .. Lines("findings", all.Findings), .. Lines("gaps", all.Gaps)] : null;

        static IEnumerable<string> Lines(string name, IReadOnlyDictionary<string, string> reasons) =>
            reasons.Count == 0 ? [] : reasons.Select(each => $"    {Scalar(each.Key)}: {Scalar(each.Value)}").Prepend($"  {name}:");

        static string Scalar(string text) =>
            text is [>= 'a' and <= 'z', .., not ' '] and not "null"
            && text.All(each => char.IsAsciiLetterOrDigit(each) || " ,-/".Contains(each))
                ? text
                : JsonSerializer.Serialize(text, QuotedYaml);
    }

    internal static string WhyIncomplete(ValidationSummary outcome) =>
        $"It was interrupted{(outcome.Trouble is { } trouble ? $", because {trouble}" : "")}."
        + (CanResume(outcome) ? " Run the same command again to resume." : "");

    internal static bool CanResume(ValidationSummary outcome) => !outcome.IsRetest && outcome.Plan.Audience.Source != SystemSource.Code;

    internal static string FindingsHeading(ValidationSummary outcome) =>
        outcome.Entries.Count > 1 ? "Findings, in the order to fix them" : "Finding";

    /// <summary>Returns the sections about earlier findings that did not occur, and about the target file.</summary>
    internal static IEnumerable<(string Heading, IEnumerable<string> Lines)> Remarks(
        ValidationSummary outcome, IReadOnlyList<FindingLife> lives) =>
    [
        ("Findings that no longer reproduce", InStage(outcome.IsRetest ? [] : lives, FindingTrend.Gone)),
        ("Known findings that need more replays", InStage(outcome.IsRetest ? [] : lives, FindingTrend.NotTried)),
        ("Saved reproducers", outcome.IsRetest ? [] : SavedLines([.. outcome.Retests.Where(result => result.Finding.IsSaved)])),
        ("Expected", ExpectedSection.Notes(outcome)),
        ("Warnings", outcome.Results.Combined.Warnings.Select(warning => warning.Describe(outcome.Plan.Audience))),
        ("Notices", outcome.Coverage.Notices),
    ];

    /// <summary>
    /// Returns the reasons why the verdict is unknown. They are omitted if there is a finding, because the verdict is then certain.
    /// </summary>
    internal static IEnumerable<string> Undecided(ValidationSummary outcome) =>
        outcome is { IsComplete: true, IsRetest: false, Validity: Validity.Unknown }
        && outcome.Coverage.FailedCheck is not { Output: [_, ..] } ? outcome.Reservations : [];

    private static IEnumerable<string> InStage(IReadOnlyList<FindingLife> lives, FindingTrend stage) =>
        lives.Where(life => life.IsNews && life.Stage == stage)
            .Select(life => $"{life.What} (last seen {life.LastSeen:yyyy-MM-dd}) {life.ReplayWords}.");

    private static IEnumerable<string> SavedLines(List<RetestResult> saved) => saved.Count == 0 ? [] :
    [
        $"{saved.Count(result => result.Status == RetestStatus.Fixed)} of {saved.Count} passed.",
        .. saved.Where(result => result.Status is RetestStatus.NotTriggered or RetestStatus.FailingDifferently).Select(e => e.Sentence),
    ];
}
