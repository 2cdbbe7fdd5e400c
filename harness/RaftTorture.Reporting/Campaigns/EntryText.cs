using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Findings;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The text of an entry in a validation's report, which the terminal, the page and the files for CI share.</summary>
internal static class EntryText
{
    private const int MaxPlaces = 3, MaxTitleLength = 330;
    private const string KnownSymptom = " The baseline has had this symptom in another test, so it does not change the verdict.";

    public static string Title(Finding finding) => Title(finding.Title);

    /// <summary>Shortens a long title in the middle of the error with which it ends, because a wrapped error has its cause last.</summary>
    public static string Title(string title, int maxLength = MaxTitleLength) => VisibleText.WithoutMiddle(title, maxLength, maxLength / 4);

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
        else if (finding.Baseline is { Basis: var basis })
            yield return ("baseline", $"{English.Capitalized(basis)}.{(finding.Baseline.IsKnownSymptom ? KnownSymptom : "")}");
        foreach (var test in FindingTitle.PassingTests(seen.Trigger))
            yield return ("passes", test);
        if (FindingAssumptions.DescribeExt4(seen.Trigger) is { } ext4)
            yield return ("ext4", ext4);
        if (seen is { BrokenRule: null, Rate: { } rate, Trigger.IsTested: false } && rate.Failed == 0)
            yield return ("replays", $"It did not reproduce in {English.Count(rate.Runs, "replay")}.");
        if (FindingAssumptions.DescribeReplay(seen) is { } replay)
            yield return ("exact", replay);
        if (seen.Guess is { } guess)
            yield return ("guess", guess);
        if (seen.SecondReading is { } advice)
            yield return ("or else", $"The target file may be wrong: {advice}.");
        yield return ("id", finding.Id);
    }

    /// <summary>The timeline, the notes and the command of a finding as plain text.</summary>
    public static string Details(Finding finding, ValidationNews news) => string.Join('\n', [
        .. finding.Example.Story.Select((sentence, n) => $"{n + 1}. {sentence}"),
        "", .. Notes(finding).Select(note => $"{note.Name}: {note.Text}"), $"seen by: {Places(finding)}",
        $"repeat: {news.CommandOf(finding)}",
    ]);

    /// <summary>Describes a secondary finding of an entry in one paragraph. Its grouping is a guess, and is marked as one.</summary>
    public static string AsSymptom(Finding finding) =>
        $"{finding.Id} (may be the same bug): {Title(finding)}. {finding.Example.Observation}";

    /// <summary>The one thing to do next, and its command if it has one; null if there is nothing to advise.</summary>
    public static (string Sentence, string? Command)? NextStep(ValidationNews news)
    {
        var outcome = news.Outcome;
        if (outcome.Findings.FirstOrDefault(finding => finding.IsBlamed || finding.IsUndecided) is { } first)
        {
            var retest = news.RetestCommand(first);
            if (!first.IsBlamed)
                return ("To compare this finding with the baseline again, run:", news.CompareCommand(first));

            // The time was up before the first replay or during shrinking. A retest has enough time to finish them.
            if (!outcome.IsRetest && retest is not null && first.Case.Method == Method.Fuzz
                && first.Example is { Trigger.IsTested: false, Rate: null or { Failed: > 0 } })
                return ("The first finding is not fully shrunk. To finish that and confirm its trigger, run:", retest);
            var name = outcome.IsRetest ? first.Id : outcome.Entries.Count > 1 ? "finding 1 first" : "this finding";
            return retest is null ? ($"Fix {name}. To reproduce it, run:", news.CommandOf(first))
                : ($"Fix {name}. Then check the fix with:", retest);
        }

        if (outcome.Validity != Validity.Valid)
            return null;
        if (outcome.Gaps.FirstOrDefault(gap => gap.Why is { Kind: < GapKind.Optional, Advice: not null }) is { } next)
            return ($"{next.Title}. That would test {next.Gain}.", null);
        return !outcome.IsRetest || outcome.Plan.Audience.Source == SystemSource.Code ? null
            : ("A fixed bug may have hidden others. Look for them with:", news.Command("validate", needsRoot: false));
    }
}
