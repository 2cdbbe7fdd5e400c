using System.Text.RegularExpressions;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>Names the failures of trials and runs so that a validation can tell which of them are one finding.</summary>
/// <remarks>A broken rule is named by that rule, a crash by the error that the node logged, and the rest by its likely cause.</remarks>
public static partial class Sightings
{
    private const int MaxIdLength = 100;

    /// <param name="directory">That of the sweep, as the sighting is to have it.</param>
    public static Sighting FromRule(RuleRow row, string directory)
    {
        var rule = row.Rule;
        var seen = new Sighting(
            rule.Name, new(rule.Name, rule.Violation, row.Why, $"{rule.Statement.TrimEnd('.')} ({rule.Source})."),
            row.Story.Count > 0 ? row.Story : [row.Why], $"{directory}/{row.Directory}", $"{row.Repeat}")
        {
            ExplainedBy = [.. WithOrigins(rule.FollowsFrom)],
            ReplayFlags = Rule.Find(rule.Name) is null ? [] : ["--rule", rule.Name],
        };
        if (row.Outcome.State == RuleState.FailedEarlier)
        {
            var cause = new LikelyCause("failed-earlier", "The system failed in a scenario, but not by its rule.", row.Why, "");
            seen = seen with { Cause = cause, ExplainedBy = [Sighting.Any] };
        }

        return WithError(seen, new Verdict(rule.Name, Validity.Invalid, row.Why));
    }

    /// <param name="trial">An invalid trial of episodes.</param>
    public static Sighting FromEpisodes(RunRecord trial, string directory, string repeat)
    {
        var episodes = trial.Plan.Episodes!.Value;
        var last = episodes[Math.Clamp(trial.Moves.Count(move => move.Kind == MoveKind.Scenario), 1, episodes.Length) - 1];
        var mistake = Mistake.Find(EpisodeCause.Find(trial.Verdict, Episode.Parse(last)).Id)!;
        var failed = Symptoms.FailedPart(trial.Verdict);
        var cause = new Guess(mistake, 0, failed.Summary).ToCause(trial);
        var seen = new Sighting(last, cause, Story.Sentences(trial) is [_, ..] story ? story : [failed.Summary], directory, repeat)
        {
            ExplainedBy = [.. WithOrigins(mistake.Rules)],
            ReplayFlags =
            [
                .. episodes.SelectMany(episode => (string[])["--episode", episode]),
                "--snapshot-threshold", $"{trial.Plan.SnapshotThreshold}",
            ],
        };
        return WithError(seen, failed);
    }

    /// <param name="run">An invalid run in real time.</param>
    /// <param name="signature">Names it if it has no likely cause.</param>
    public static Sighting FromRun(RunRecord run, string where, string signature, string directory)
    {
        var (headline, incident) = (Headline.Create(run), run.Incidents.FirstOrDefault());
        var title = incident?.Title ?? headline.Lead;
        var cause = incident?.Cause ?? new(Slug(FindingLife.TitleOf(signature)), $"In a run: {title}", headline.Lead, "");
        var seen = new Sighting(where, cause, [.. incident?.Story ?? [], $"Finding: {headline}"], directory, RepeatCommand.For(run))
        {
            ExplainedBy = [.. WithOrigins(Mistake.Find(cause.Id)?.Rules ?? [])],
        };
        return WithError(seen, run.Verdict);
    }

    /// <summary>Those of the names that are rules, and the rules from which they follow.</summary>
    private static IEnumerable<string> WithOrigins(IEnumerable<string> names) =>
        names.Select(Rule.Find).OfType<Rule>().SelectMany(rule => WithOrigins(rule.FollowsFrom).Prepend(rule.Name)).Distinct();

    /// <summary>
    /// Methods guess different causes for one crash, but the node logs the same error. At its start, that error is another bug's.
    /// </summary>
    private static Sighting WithError(Sighting seen, Verdict failed)
    {
        if (Headline.Create(failed, plan: null).ErrorLine is not { } line)
            return seen;
        var error = TimeAndDirectories().Replace(line, "");
        var (kind, sentence) = seen.Cause.Id == Rule.Restart.Name || seen.Cause.Id == Mistake.UnreadableData.Id
            ? ("no restart", "A node did not start again")
            : ("crash", "A node ended by itself");
        return seen with
        {
            Cause = seen.Cause with { Id = Slug($"{kind} {error}"), Sentence = $"{sentence}: {error}" },
            ExplainedBy = [.. seen.ExplainedBy.Prepend(seen.Cause.Id).Where(id => Rule.Find(id) is not null)],
        };
    }

    /// <summary>The words without digits, because times, indexes, addresses and names of nodes differ each time.</summary>
    private static string Slug(string text)
    {
        var slug = string.Join('-', Words().Matches(text).Select(word => word.Value).Where(word => !word.Any(char.IsDigit)));
        return slug[..Math.Min(slug.Length, MaxIdLength)].ToLowerInvariant();
    }

    /// <summary>A time at the beginning of a line, and the directories of absolute paths, which differ from trial to trial.</summary>
    [GeneratedRegex(@"^\[?\d{4}[-/][\d/:.,TZ +-]+\]?\s|(?<![\w./:-])/(?:[^\s/]+/)+", RegexOptions.CultureInvariant)]
    private static partial Regex TimeAndDirectories();

    [GeneratedRegex("[A-Za-z0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex Words();
}
