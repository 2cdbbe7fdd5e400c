using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Findings;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The text of an entry in a validation's report, which the terminal, the page and the files for CI share.</summary>
internal static class EntryText
{
    private const int MaxPlaces = 3, MaxTitleLength = 200;

    public static string Title(Finding finding) => VisibleText.Of(finding.Title, MaxTitleLength);

    /// <summary>Such as "rules (durable-vote, own-vote); run (seed 3)".</summary>
    public static string Places(Finding finding) => string.Join("; ",
        from each in finding.Occurrences
        group each.Seen.Where by each.Case.Method!.Value into method
        orderby method.Key
        let places = method.Distinct().ToList()
        let more = places.Count > MaxPlaces ? $", {places.Count - MaxPlaces} more" : ""
        select $"{method.Key.Word()} ({string.Join(", ", places.Take(MaxPlaces))}{more})");

    /// <summary>The labelled notes that are shown below the timeline of a finding.</summary>
    public static IEnumerable<(string Name, string Text)> Notes(Finding finding)
    {
        var seen = finding.Example;
        if (finding.Expected is { } reason)
            yield return ("expected", reason);
        foreach (var test in FindingTitle.PassingTests(seen.Trigger))
            yield return ("passes", test);
        if (FindingAssumptions.DescribeExt4(seen.Trigger) is { } ext4)
            yield return ("ext4", ext4);
        if (seen is { BrokenRule: null, Rate: { } rate, Trigger.IsTested: false } && rate.Failed == 0)
            yield return ("replays", $"It did not reproduce in {English.Count(rate.Runs, "replay")}.");
        if (seen.Guess is { } guess)
            yield return ("guess", guess);
        if (seen.SecondReading is { } advice)
            yield return ("or else", $"The target file may be wrong: {advice}.");
        yield return ("id", finding.Id);
    }

    /// <summary>The timeline, the notes and the command of a finding as plain text.</summary>
    public static string Details(Finding finding) => string.Join('\n', [
        .. finding.Example.Story.Select((sentence, n) => $"{n + 1}. {sentence}"),
        "", .. Notes(finding).Select(note => $"{note.Name}: {note.Text}"), $"seen by: {Places(finding)}",
        $"repeat: {FindingText.CommandOf(finding)}",
    ]);

    /// <summary>Describes a secondary finding of an entry in one paragraph.</summary>
    public static string AsSymptom(Finding finding) => $"{finding.Id}: {Title(finding)}. {finding.Example.Observation}";

    /// <summary>Such as " [new]"; empty without a trend.</summary>
    public static string Status(Finding finding, IReadOnlyList<FindingLife> lives) =>
        finding.Expected is not null ? " [expected]"
        : lives.FirstOrDefault(life => life.IsOf(finding)) is { } life ? $" [{life.Status}]"
        : "";

    /// <summary>The one thing to do next, and its command if it has one; null if there is nothing to advise.</summary>
    /// <param name="retestFlags">The flags with which <c>retest</c> finds the trend; null if there is no trend.</param>
    public static (string Sentence, string? Command)? NextStep(ValidationSummary outcome, IEnumerable<string>? retestFlags)
    {
        var plan = outcome.Plan;
        var flags = plan.RunFlags.Remove(Validation.StopFlag).Concat(retestFlags ?? []);
        if (outcome.Findings.FirstOrDefault(finding => finding.Expected is null) is { } first)
        {
            // The time was up before the first replay or during shrinking. A retest has enough time to finish them.
            if (!outcome.IsRetest && retestFlags is not null && first.Case.Method == Method.Fuzz
                && first.Example is { Trigger.IsTested: false, Rate: null or { Failed: > 0 } })
            {
                return ("The first finding is not fully shrunk. To finish that and confirm its trigger, run:",
                    Command("retest", first.Id));
            }

            var name = outcome.IsRetest ? first.Id : outcome.Entries.Count > 1 ? "finding 1 first" : "this finding";
            return retestFlags is null
                ? ($"Fix {name}. To reproduce it, run:", FindingText.CommandOf(first))
                : ($"Fix {name}. Then check the fix with:", Command("retest", first.Id));
        }

        if (outcome.IsRetest)
            return outcome.Validity == Validity.Valid ? ("A fixed bug may have hidden others. Look for them with:", Command("validate"))
                : null;
        return outcome.Validity == Validity.Valid
            && outcome.Gaps.FirstOrDefault(gap => gap is { IsMajor: true, IsOfOperations: false, IsOfOptions: false }) is { } gap
            ? (gap.Sentence!, null)
            : null;

        string Command(string name, params string[] ids) =>
            string.Join(
                ' ', new[] { RepeatCommand.Installed, name, plan.Systems[0] }.Concat(ids).Concat(flags).Select(RepeatCommand.Quoted));
    }
}
