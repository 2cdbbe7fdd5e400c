using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The words about an entry of a validation's report, which the terminal, the page and the files for CI share.</summary>
internal static class EntryText
{
    private const int MaxPlaces = 3, MaxTitleLength = 200;

    public static string Title(Finding finding) => VisibleText.Of(finding.Result.Occurrence!.Title, MaxTitleLength);

    /// <summary>Such as "rules (durable-vote, own-vote); run (seed 3)".</summary>
    public static string Places(Finding finding) => string.Join("; ",
        from each in finding.Seen.SelectMany(seen => seen.Runs)
        group each.Result.Occurrence!.Where by each.Case.Method!.Value into method
        orderby method.Key
        let places = method.Distinct().ToList()
        let more = places.Count > MaxPlaces ? $", {places.Count - MaxPlaces} more" : ""
        select $"{method.Key.Word()} ({string.Join(", ", places.Take(MaxPlaces))}{more})");

    /// <inheritdoc cref="FindingText.CommandOf"/>
    public static string CommandOf(Finding finding, string? directory = null) =>
        finding.Story is null ? finding.Result.Occurrence!.Repeat : FindingText.CommandOf(finding, directory);

    /// <summary>What is shown below the timeline of a finding, by name.</summary>
    public static IEnumerable<(string Name, string Text)> Notes(Finding finding)
    {
        var seen = finding.Result.Occurrence!;
        if (finding.Expected is { } reason)
            yield return ("expected", reason);
        foreach (var test in FindingTitle.PassingTests(seen.Trigger))
            yield return ("passes", test);
        if (seen is { BrokenRule: null, Rate: { } rate, Trigger.IsTested: false } && rate.Failed == 0)
            yield return ("replays", $"It did not reproduce in {English.Count(rate.Runs, "replay")}.");
        if (seen.Guess is { } guess)
            yield return ("a guess", guess);
        if (seen.SecondReading is { } advice)
            yield return ("or else", $"The target file may be wrong: {advice}.");
        yield return ("id", finding.Id);
    }

    /// <summary>The timeline, the notes and the command of a finding as plain text.</summary>
    public static string Details(Finding finding) => string.Join('\n', [
        .. finding.Result.Occurrence!.Story.Select((sentence, n) => $"{n + 1}. {sentence}"),
        "", .. Notes(finding).Select(note => $"{note.Name}: {note.Text}"), $"seen by: {Places(finding)}", $"repeat: {CommandOf(finding)}",
    ]);

    /// <summary>A further finding of an entry in one paragraph.</summary>
    public static string AsSymptom(Finding finding) => $"{Title(finding)} ({finding.Id}). {finding.Result.Occurrence!.Observation}";

    /// <summary>Such as " [new]"; empty without a trend.</summary>
    public static string Status(Finding finding, IReadOnlyList<FindingLife> lives) =>
        finding.Expected is not null ? " [expected]"
        : lives.FirstOrDefault(life => life.IsOf(finding)) is { } life ? $" [{life.Status}]"
        : "";

    /// <summary>
    /// The entries that a report shows in full. A retest has a line for each known finding, so it shows only new ids.
    /// </summary>
    public static IReadOnlyList<IReadOnlyList<Finding>> EntriesOf(ValidationSummary answer) =>
        answer.IsRetest ? [.. answer.EntriesWithNewIds] : answer.Entries;

    /// <summary>The one thing to do next, and its command if it has one; null if there is nothing to advise.</summary>
    /// <param name="retestFlags">The flags with which <c>retest</c> finds the trend; null if there is no trend.</param>
    public static (string Sentence, string? Command)? NextStep(CampaignSummary outcome, IEnumerable<string>? retestFlags)
    {
        var (answer, plan) = (outcome.Answer!, outcome.Plan);
        var flags = plan.RunFlags.Remove(Validation.StopFlag).Concat(retestFlags ?? []);
        if (answer.Findings.FirstOrDefault(finding => finding.Expected is null) is { } first)
        {
            // The time was up before its first replay, or during the experiments. A retest has the time for them.
            if (!answer.IsRetest && retestFlags is not null && first.First.Method == Method.Fuzz
                && first.Result.Occurrence is { Trigger.IsTested: false, Rate: null or { Failed: > 0 } })
            {
                return ("The trigger of the first finding is not known yet. To shrink the test and isolate the trigger, run:",
                    Command("retest", first.Id));
            }

            var name = answer.IsRetest ? first.Id : answer.Entries.Count > 1 ? "finding 1 first" : "this finding";
            return retestFlags is null
                ? ($"Fix {name}. To reproduce it, run:", CommandOf(first))
                : ($"Fix {name}. Then check the fix with:", Command("retest", first.Id));
        }

        if (answer.IsRetest)
            return outcome.Validity == Validity.Valid ? ("A fixed bug may have hidden others. Look for them with:", Command("validate"))
                : null;
        return outcome.Validity == Validity.Valid && answer.Gaps.FirstOrDefault(gap => gap.IsMajor) is { } gap ? (GapLine(gap), null)
            : null;

        string Command(string name, params string[] ids) =>
            string.Join(
                ' ', new[] { RepeatCommand.Installed, name, plan.Systems[0] }.Concat(ids).Concat(flags).Select(RepeatCommand.Quoted));
    }

    public static string GapLine(CoverageGap gap) => gap.Sentence;
}
