using RaftTorture.Campaigns;
using RaftTorture.Reporting.Findings;
using RaftTorture.Reporting.Rules;
using Spectre.Console;
using static RaftTorture.Reporting.Terminal.ConsoleSummary;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The result of a validation or a retest on the terminal. It begins with what has changed, and the next step.</summary>
public static class ValidationTerminal
{
    /// <summary>The number of entries that show their whole timeline. The others show only its last sentence.</summary>
    private const int MaxTimelines = 3;

    private const int MaxGaps = 4, PlainTextWidth = 140;

    /// <param name="directory">The campaign's directory, as the user can type it.</param>
    public static void Write(IAnsiConsole console, ValidationNews news, string directory)
    {
        var (outcome, lives, next) = (news.Outcome, news.Lives, EntryText.NextStep(news));
        var (validity, entries) = (outcome.Validity, outcome.DetailedEntries);
        WriteSection(console, ValidationNews.Heading, [
            .. new[] { news.Last?.Sentence }.OfType<string>().Select(sentence => ("last", sentence)),
            .. news.Changes.Select(change => (change.Status, change.Text)),
            .. new[] { news.BaselineNote }.OfType<string>().Select(e => ("", e)),
        ]);
        if (outcome.Coverage.CheckLines is not [])
            WriteHeading(console, "Target check");
        foreach (var line in outcome.Coverage.CheckLines)
            console.Profile.Out.Writer.WriteLine(VisibleText.Of(line));
        if (outcome.IsRetest)
            WriteRetests(console, outcome.Retests);
        WriteSection(
            console, "Findings with a new id", entries.Where(_ => outcome.IsRetest).Select((e, n) => ($"{n + 1}.", EntryText.Title(e[0]))));
        WriteNextStep(console, next);
        foreach (var (n, entry) in entries.Index())
            WriteEntry(console, n + 1, entry, news, directory);

        // The top has them too, unless they were too many or too long.
        var reasons = ValidationText.Undecided(outcome).Except(news.Changes.Select(change => change.Text));
        WriteSection(console, ValidationText.UnknownHeading, reasons.Select(line => ("-", line)));
        foreach (var (heading, remarks) in ValidationText.Remarks(outcome, lives))
            WriteSection(console, heading, remarks.Select(line => ("-", line)));
        if (ValidationText.ToExpect(outcome) is { } lines)
        {
            WriteHeading(console, ValidationText.ExpectHeading);
            foreach (var line in lines)
                console.Profile.Out.Writer.WriteLine(line); // A wrapped line would not be YAML.
        }

        WriteSection(console, "Tested", ValidationText.Tested(outcome.Coverage).Select(each => (each.Method.Word(), each.Text)));
        WriteSection(console, "Not tested", Untested(outcome).Select(line => ("-", line)));

        // Whoever has a trend has seen them before, and the page still has them.
        if (news.Nights.Count < 2)
            WriteSection(console, Terms.Heading, Terms.UsedIn(news).Select(term => ("-", $"{term.Word}: {term.Meaning}")));
        console.WriteLine();
        WriteFact(console, "system", news.Tested);
        WriteFact(console, "report", Path.Combine(directory, CampaignPage.FileName));

        // Repeat the next step, because the details have pushed it off the screen.
        if (entries.Count > 0 && next?.Command is { } command)
            WriteFact(console, "next", command);
        var resume = ValidationText.CanResume(outcome) ? " (run the same command to resume)" : "";
        var interruption = outcome.IsComplete ? "" : $"; {outcome.Trouble ?? $"interrupted{resume}"}";
        console.WriteLine();
        console.Write(VerdictLine(validity, outcome.Summary + interruption));
    }

    /// <summary>The same as plain text, for the message of a unit test.</summary>
    public static string Render(ValidationNews news, string directory)
    {
        using var text = new StringWriter();
        var console = AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(text), ColorSystem = ColorSystemSupport.NoColors });
        (console.Profile.Width, console.Profile.Capabilities.Ansi) = (PlainTextWidth, false);
        Write(console, news, directory);
        var lines = text.ToString().Trim().Split('\n').Select(line => line.TrimEnd());
        return news.Outcome.Plan.Audience.Reword(string.Join('\n', lines));
    }

    private static void WriteRetests(IAnsiConsole console, IEnumerable<RetestResult> results)
    {
        foreach (var result in results)
        {
            var expected = result.IsAccepted ? " [expected]" : "";
            var line = $"{VerdictWords.Symbol(result.Validity)} {result.Word}: {result.Finding.Id}{expected}";
            console.Write(new Text($"\n{VisibleText.Of(line)}\n", StyleOf(result.Validity)));
            WriteRows(console, new[] { result.Title, result.Evidence }.OfType<string>().Select(text => ("", text)));
        }
    }

    private static void WriteNextStep(IAnsiConsole console, (string Sentence, string? Command)? next)
    {
        if (next is not var (sentence, command))
            return;
        WriteSection(console, "Next step", [("", sentence)]);
        if (command is not null)
            console.Profile.Out.Writer.WriteLine($"     {VisibleText.Of(command)}"); // A wrapped line could not be pasted.
    }

    private static void WriteEntry(IAnsiConsole console, int number, IReadOnlyList<Finding> entry, ValidationNews news, string directory)
    {
        var (finding, story) = (entry[0], entry[0].Example.Story);
        var style = StyleOf(finding.IsBlamed ? Validity.Invalid : Validity.Unknown);
        console.Write(new Text($"\n✗ {number}. {EntryText.Title(finding)} [{news.StatusOf(entry)}]\n", style));
        if (number <= MaxTimelines && !finding.IsAccepted)
            RulesSummary.WriteStory(console, story);
        else
            WriteRows(console, [("…", story[^1])]);
        WriteRows(console, [
            .. EntryText.Notes(finding), ("seen by", EntryText.Places(finding)), .. entry.Skip(1)
                .Select(e => ("also", EntryText.AsSymptom(e))),
        ]);
        WriteFact(console, "markdown", Path.Combine(directory, FindingMarkdown.PathOf(finding.Id)));
        WriteFact(console, "repeat", news.CommandOf(finding));
        if (news.Since(finding) is not var (sentence, command))
            return;
        WriteRows(console, [("since", sentence)]);
        if (command is not null)
            WriteFact(console, "bisect", command);
    }

    /// <summary>The first gaps, and all that the budget or an option would close. The page has the rest.</summary>
    private static List<string> Untested(ValidationSummary outcome)
    {
        var shown = outcome.Gaps.Where((gap, n) => n < MaxGaps || gap.Why is { Kind: >= GapKind.Time, Advice: not null })
            .Select(gap => gap.Sentence).ToList();
        var rest = outcome.Gaps.Count - shown.Count;
        return rest == 0 ? shown : [.. shown, $"The report has {English.Count(rest, "more reason")}."];
    }

    private static void WriteHeading(IAnsiConsole console, string heading) =>
        console.Write(new Text($"\n{heading}\n", new Style(decoration: Decoration.Bold)));

    private static void WriteSection(IAnsiConsole console, string heading, IEnumerable<(string Name, string Text)> rows)
    {
        if (rows.ToList() is not [_, ..] all)
            return;
        WriteHeading(console, heading);
        WriteRows(console, all);
    }

    private static void WriteRows(IAnsiConsole console, IEnumerable<(string Name, string Text)> rows)
    {
        var grid = new Grid().AddColumn(new GridColumn().NoWrap().PadLeft(2).PadRight(1)).AddColumn();
        foreach (var (name, text) in rows)
            grid.AddRow(new Text(name.Any(char.IsLetter) ? name.PadRight(8) : name, Dim), Words(text));
        console.Write(grid);
    }
}
