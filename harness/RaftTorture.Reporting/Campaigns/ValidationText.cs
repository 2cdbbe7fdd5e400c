using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Summaries;
using Spectre.Console;
using static RaftTorture.Campaigns.ValidationAnswer;
using static RaftTorture.Reporting.Terminal.ConsoleSummary;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The answer of a validation in words: for the terminal, the summary of a CI job, and <c>junit.xml</c>.</summary>
public static class ValidationText
{
    /// <summary>Further findings have only their last sentence on the terminal.</summary>
    private const int MaxStories = 4;

    private const string Interruption = "It was interrupted. The same command resumes it.";

    internal const string ExpectHeading = "To accept these findings while they are open, put this into the target file";

    internal const string GapsHeading = "Not tested, and what to do in this order";

    private const string UnknownHeading = "Why the verdict is unknown";

    private const int MaxPlaces = 3, MaxTitleLength = 160;

    /// <summary>A string of JSON is one of YAML too.</summary>
    private static readonly JsonSerializerOptions QuotedYaml = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>A line for each method that has run.</summary>
    public static IEnumerable<(Method Method, string Text)> Tested(ValidationAnswer answer)
    {
        if (answer.Rules.Count > 0)
            yield return (Method.Rules, $"{Passed(answer.Rules)} rules of Raft held{Failed(answer.Rules, "failed")}");
        if (answer.Activities.Count > 0)
        {
            var ((tried, all), combined) = (answer.Pairs, Count(answer.Combined, "combination"));
            var reached = answer.Activities.Count(item => item.Validity != Validity.Unknown);
            var share = all == 0 ? "no fault tried"
                : $"{tried:N0} of {Count(all, "single fault")} ({Percent(tried, all)} %) and {combined} tried";
            var activities = $"{reached} of {answer.Activities.Count} activities reached{Failed(answer.Activities, "failed")}";
            yield return (Method.Fuzz, $"{share}; {activities}");
        }

        if (answer.ResultsOf(Method.Run) is [_, ..] runs)
        {
            var situations = answer.Situations.GroupBy(each => each.Name).ToList();
            var sizes = runs.Select(run => run.Details?.Nodes).OfType<int>().Distinct().Order().ToList();
            yield return (Method.Run, $"{Count(runs.Count, "run")}{(sizes.Count == 0 ? "" : $" of {string.Join(", ", sizes)} nodes")} "
                + $"built {situations.Count(same => same.Any(each => each.WhyNot is null))} of {situations.Count} situations; "
                + $"{Count(runs.Sum(run => run.Operations), "operation")} checked"
                + (runs.Count(run => run.Validity == Validity.Unknown) is > 0 and var open ? $"; {open} inconclusive" : ""));
        }

        if (answer.Strikes.Count > 0)
            yield return (Method.Points, $"{Passed(answer.Strikes)} crashes at calls of the disk passed{Failed(answer.Strikes, "failed")}");

        static string Passed(IReadOnlyList<TestedItem> items) => $"{items.Count(item => item.Validity == Validity.Valid)} of {items.Count}";

        static string Failed(IReadOnlyList<TestedItem> items, string word) =>
            items.Count(item => item.Validity == Validity.Invalid) is > 0 and var count ? $", {count} {word}" : "";
    }

    /// <param name="directory">That of the campaign, as the user can type it.</param>
    /// <param name="isComplete">False if it was interrupted.</param>
    public static void Write(
        IAnsiConsole console, CampaignSummary outcome, IReadOnlyList<FindingLife> lives, string directory, bool isComplete)
    {
        var answer = outcome.Answer!;
        foreach (var line in answer.CheckLines)
            console.Profile.Out.Writer.WriteLine(VisibleText.Of(line));
        foreach (var (n, finding) in answer.Findings.Index())
        {
            var seen = finding.Result.Sighting!;
            var style = StyleOf(finding.Expected is null ? Validity.Invalid : Validity.Unknown);
            console.Write(new Text($"\n✗ {Title(finding)}{Status(finding, lives)}\n", style));
            if (n < MaxStories && finding.Expected is null)
                RulesSummary.WriteStory(console, seen.Story);
            else
                WriteRows(console, [("…", seen.Story[^1])]);
            WriteRows(console, Notes(finding).Append(("seen by", Places(finding))));
            WriteFact(console, "repeat", CommandOf(finding, directory));
        }

        foreach (var (heading, remarks) in Remarks(answer, lives))
            WriteSection(console, heading, remarks.Select(line => ("-", line)));
        if (ToExpect(answer) is { } lines)
        {
            console.Write(new Text($"\n{ExpectHeading}\n", new Style(decoration: Decoration.Bold)));
            foreach (var line in lines)
                console.Profile.Out.Writer.WriteLine(line); // A wrapped line would not be YAML.
        }

        WriteSection(console, "Tested", Tested(answer).Select(each => (each.Method.Word(), each.Text)));
        WriteSection(console, GapsHeading, GapLines(answer).Select(line => ("-", line)));
        var validity = CampaignPage.ValidityOf(outcome, isComplete);
        WriteSection(console, UnknownHeading, Undecided(outcome, isComplete).Select(line => ("-", line)));
        console.WriteLine();
        WriteFact(console, "report", Path.Combine(directory, CampaignPage.FileName));
        console.Write(new Paragraph()
            .Append($"\n{VerdictWords.Symbol(validity)} {VerdictWords.Word(validity)}", StyleOf(validity))
            .Append($"  {answer.Summary}{(isComplete ? "" : "; interrupted, the same command resumes")}\n"));
    }

    /// <summary><c>summary.md</c>.</summary>
    public static string Markdown(CampaignSummary outcome, IReadOnlyList<FindingLife> lives, bool isComplete = true)
    {
        var (answer, validity) = (outcome.Answer!, CampaignPage.ValidityOf(outcome, isComplete));
        var text = new StringBuilder($"### {VerdictWords.Symbol(validity)} {VerdictWords.Word(validity)}: ")
            .Append($"{MarkdownText.Of(outcome.Plan.Systems[0])}\n\n{MarkdownText.Of(answer.Summary)}\n");
        if (answer.CheckLines is [_, ..] steps)
            text.Append($"\n{MarkdownText.Fenced("", string.Join('\n', steps))}");
        foreach (var finding in answer.Findings)
        {
            text.Append($"\n#### ✗ {MarkdownText.Of(Title(finding) + Status(finding, lives))}\n\n")
                .Append(MarkdownText.Fenced("", Details(finding)));
        }

        foreach (var (heading, lines) in Remarks(answer, lives))
            Section(heading, lines);
        if (ToExpect(answer) is { } yaml)
            text.Append($"\n**{ExpectHeading}**\n\n{MarkdownText.Fenced("yaml", string.Join('\n', yaml))}");
        Section("Tested", Tested(answer).Select(each => $"{each.Method.Word()}: {each.Text}"));
        Section(GapsHeading, GapLines(answer));
        Section(UnknownHeading, isComplete ? Undecided(outcome, isComplete) : [Interruption]);
        return text.ToString();

        void Section(string heading, IEnumerable<string> items) =>
            text.AppendJoin("", items.Select((item, n) => $"{(n == 0 ? $"\n**{heading}**\n\n" : "")}- {MarkdownText.Of(item)}\n"));
    }

    /// <summary>A failure for each finding, and an error for each reservation. What failed with a finding is not listed again.</summary>
    internal static IReadOnlyList<Trial> TestCases(CampaignSummary outcome, bool isComplete)
    {
        var (answer, name) = (outcome.Answer!, outcome.Plan.Name);
        (Method Method, IReadOnlyList<TestedItem> Items)[] items =
            [(Method.Rules, answer.Rules), (Method.Fuzz, answer.Activities), (Method.Points, answer.Strikes)];
        return
        [
            .. answer.Findings.Select(finding => new Trial(
                name, finding.Id, finding.Expected is null ? Validity.Invalid : Validity.Unknown, finding.Id, Title(finding))
            {
                IsSkipped = finding.Expected is not null,
                Details = Details(finding),
                File = $"{finding.Result.Directory}/{finding.Result.Sighting!.Report.Replace(CampaignPage.FileName, "history.jsonl")}",
            }),
            .. (isComplete ? outcome.Reservations : [Interruption]).Select(
                (why, n) => Create(name, $"undecided {n + 1}", Validity.Unknown, why) with { IsSkipped = false }),
            .. answer.LeftOut.Select(each => Create(name, each.Method.Word(), Validity.Unknown, each.Why)),
            .. from each in items
               from item in each.Items
               where item.Validity != Validity.Invalid
               select Create($"{name}.{each.Method.Word()}", item.Name, item.Validity, item.Why),
            .. from each in outcome.Cases
               where each is { Case: { Method: Method.Run, Known: null }, Result.Validity: not Validity.Invalid }
               select Create($"{name}.run", $"seed {each.Case.Seed}", each.Result!.Validity, each.Result.Sentence),
        ];

        static Trial Create(string group, string test, Validity validity, string message) =>
            new(group, test, validity, "undecided", message) { IsSkipped = validity == Validity.Unknown, File = CampaignFiles.Results };
    }

    /// <summary>The lines of the whole section <c>expected</c>, with what it has already; null if nothing is to be added.</summary>
    internal static string[]? ToExpect(ValidationAnswer answer)
    {
        return answer.ToExpect is { } all ? ["expected:", .. Lines("findings", all.Findings), .. Lines("gaps", all.Gaps)] : null;

        static IEnumerable<string> Lines(string name, IReadOnlyDictionary<string, string> reasons) =>
            reasons.Count == 0 ? [] : reasons.Select(each => $"    {Scalar(each.Key)}: {Scalar(each.Value)}").Prepend($"  {name}:");

        static string Scalar(string text) =>
            text is [>= 'a' and <= 'z', .., not ' '] and not "null"
            && text.All(each => char.IsAsciiLetterOrDigit(each) || " ,-/".Contains(each))
                ? text
                : JsonSerializer.Serialize(text, QuotedYaml);
    }

    /// <summary>Rounded down, so that a part never reads as all; and never to 0, so that it does not read as nothing.</summary>
    internal static string Percent(int part, int all) => part > 0 && 100 * part < all ? "under 1" : $"{100 * part / all}";

    internal static string Title(FoundBug finding) => VisibleText.Of(finding.Cause!.Sentence, MaxTitleLength);

    /// <summary>Such as "rules (durable-vote, own-vote); run (seed 3)".</summary>
    internal static string Places(FoundBug finding) => string.Join("; ",
        from each in finding.Seen.SelectMany(seen => seen.Runs)
        group each.Result.Sighting!.Where by each.Case.Method!.Value into method
        orderby method.Key
        let places = method.Distinct().ToList()
        let more = places.Count > MaxPlaces ? $", {places.Count - MaxPlaces} more" : ""
        select $"{method.Key.Word()} ({string.Join(", ", places.Take(MaxPlaces))}{more})");

    /// <inheritdoc cref="FoundBugText.CommandOf"/>
    internal static string CommandOf(FoundBug finding, string? directory = null) =>
        finding.Story is null ? finding.Result.Sighting!.Repeat : FoundBugText.CommandOf(finding, directory);

    /// <summary>What is shown below the story of a finding, by name.</summary>
    internal static IEnumerable<(string Name, string Text)> Notes(FoundBug finding)
    {
        var seen = finding.Result.Sighting!;
        if (finding.Expected is { } reason)
            yield return ("expected", reason);
        if (seen.SecondReading is { } advice)
            yield return ("or else", $"The description is wrong: {advice}.");
        if (finding.LikelyFrom is { } other)
            yield return ("maybe", $"a result of {other}, or another bug");
        yield return ("id", finding.Id);
    }

    /// <summary>What became of the findings of earlier validations that did not show, and what concerns the target file.</summary>
    internal static IEnumerable<(string Heading, IEnumerable<string> Lines)> Remarks(
        ValidationAnswer answer, IReadOnlyList<FindingLife> lives) =>
    [
        ("Gone", InStage(lives, FindingTrend.Gone)),
        ("Known, and not tried enough", InStage(lives, FindingTrend.NotTried)),
        ("Expected", answer.ExpectationNotes),
        ("Warnings", answer.CheckWarnings),
        ("Notices", answer.Warnings),
    ];

    /// <summary>Beside a finding they do not matter, because the verdict is certain.</summary>
    internal static IEnumerable<string> Undecided(CampaignSummary outcome, bool isComplete) =>
        isComplete && outcome.Validity == Validity.Unknown && outcome.Answer!.FailedCheck?.Details?.Items is not [_, ..]
            ? outcome.Reservations
            : [];

    private static IEnumerable<string> InStage(IReadOnlyList<FindingLife> lives, FindingTrend stage) =>
        lives.Where(life => life.IsNews && life.Stage == stage)
            .Select(life => $"{life.What}, last seen {life.LastSeen:yyyy-MM-dd}, {life.ReplayWords}");

    private static string Details(FoundBug finding) => string.Join('\n', [
        .. finding.Result.Sighting!.Story.Select((sentence, n) => $"{n + 1}. {sentence}"),
        "", .. Notes(finding).Select(note => $"{note.Name}: {note.Text}"), $"seen by: {Places(finding)}", $"repeat: {CommandOf(finding)}",
    ]);

    private static string Status(FoundBug finding, IReadOnlyList<FindingLife> lives) =>
        finding.Expected is not null ? " [expected]"
        : lives.FirstOrDefault(life => life.IsOf(finding)) is { } life ? $" [{life.Status}]"
        : "";

    private static IEnumerable<string> GapLines(ValidationAnswer answer)
    {
        var rest = answer.Gaps.Where(gap => !gap.IsMajor).Sum(gap => Math.Max(1, gap.Names.Count));
        return answer.Gaps.Where(gap => gap.IsMajor).Select(gap => $"{gap.Title.TrimEnd('.')}: {gap.Gain}")
            .Concat(rest == 0 ? [] : [$"{rest} more, whose reasons are in the report"]);
    }

    private static void WriteSection(IAnsiConsole console, string heading, IEnumerable<(string Name, string Text)> rows)
    {
        if (rows.ToList() is not [_, ..] all)
            return;
        console.Write(new Text($"\n{heading}\n", new Style(decoration: Decoration.Bold)));
        WriteRows(console, all);
    }

    private static void WriteRows(IAnsiConsole console, IEnumerable<(string Name, string Text)> rows)
    {
        var grid = new Grid().AddColumn(new GridColumn().NoWrap().PadLeft(2).PadRight(1)).AddColumn();
        foreach (var (name, text) in rows)
            grid.AddRow(new Text(name.Length > 1 ? name.PadRight(9) : name, new Style(decoration: Decoration.Dim)), Words(text));
        console.Write(grid);
    }
}
