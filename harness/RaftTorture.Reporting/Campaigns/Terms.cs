using System.Text.RegularExpressions;
using RaftTorture.Campaigns;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>Explains the words of a validation's result that are not Raft's, so that it can be read without the manual.</summary>
internal static class Terms
{
    public const string Heading = "Terms";

    /// <summary>Each with a pattern for the texts that need it.</summary>
    private static readonly (string Word, string Pattern, string Meaning)[] All =
    [
        ("lockstep", "lockstep|^(rules|fuzz) ", "how rules and fuzz run: the harness delivers each message, and advances each clock"),
        ("activity", "activit", "what the cluster does while fuzz injects faults, such as installing a snapshot"),
        ("episode", "episode|fuzz \\(", "one test of fuzz: an activity, and the faults after its colon"),
        ("disk 4", @"at (disk|message) \d", "where a fault hits: the activity's disk call, or message, with that number"),
        ("passes", "^passes:", "a similar test that did not fail, which shows what the bug needs"),
        ("tests of known bugs", "of known bugs", "tests of fuzz that have found a bug in another Raft"),
        ("operations", "^operations ", "tests of an operator's tasks, such as a graceful restart or an upgrade"),
        ("digest", "digest", "a hash of a node's state, by which replicas are compared"),
        ("not triggered", "not triggered", "the test ran, but its fault or its situation did not occur, so it shows nothing"),
    ];

    public static IEnumerable<(string Word, string Meaning)> UsedIn(ValidationNews news)
    {
        var outcome = news.Outcome;
        var text = string.Join('\n', [
            .. ValidationText.Tested(outcome.Coverage).Select(each => $"{each.Method.Word()} {each.Text}"),
            .. outcome.Entries.Select(entry => EntryText.Details(entry[0], news)),
            .. outcome.Gaps.Select(gap => gap.Sentence), .. outcome.Retests.Select(result => result.Sentence),
            .. outcome.Reservations, $"{outcome.Coverage.Classes}",
        ]);
        return All.Where(term => Regex.IsMatch(text, term.Pattern, RegexOptions.Multiline)).Select(term => (term.Word, term.Meaning));
    }
}
