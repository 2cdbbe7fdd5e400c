using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Results;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>Names all failures of a trial or a run, so that a validation can tell which of them are one finding.</summary>
/// <remarks>
/// A broken rule is named by that rule, a crash by the error that the node logged, and the rest by its likely cause or else by what was
/// seen. A failure without a cause lists the mistakes that would explain it.
/// </remarks>
public static class Sightings
{
    private const string LostWrite = "lost-write", StaleRead = "stale-read";

    private static readonly string[] ReadRules = ["first-read", "deposed-read", "read-quorum"];

    private static readonly string[] RestartRules = ["durable-entry", "durable-vote", "durable-term"];

    private static readonly string[] ConflictRules = ["previous-entry", "follower-commit", "deposed-answer", "up-to-date", "figure-8"];

    /// <summary>Those after whose violation the logs of nodes may differ, with any effect.</summary>
    private static readonly string[] LogRules =
        [.. Rule.All.Where(rule => !rule.NeedsSnapshots).Select(rule => rule.Name).Except([.. ReadRules, "deposed-append"])];

    /// <summary>The different ways in which nodes have ended in a trial, or logged a failure.</summary>
    /// <param name="place">Says where the trial is, and how it is run again.</param>
    public static IEnumerable<Sighting> FromCrashes(RunRecord trial, Sighting place) =>
        Failure.OfNodes(trial.Verdict).Select(crash => FromCrash(crash, Story.Sentences(trial).SkipLast(1), place));

    /// <summary>The failure of a rule's trial that is no crash.</summary>
    /// <param name="isBroken">Whether the rule is to blame.</param>
    /// <inheritdoc cref="FromCrashes" path="/param"/>
    public static Sighting FromRule(RunRecord trial, Rule rule, bool isBroken, Sighting place)
    {
        var part = Symptoms.FailedPart(trial.Verdict);
        var seen = place with { Story = Story.Sentences(trial), Harm = Symptoms.HarmOf(part) };
        if (isBroken)
        {
            var cause = new LikelyCause(rule.Name, rule.Violation, part.Summary, $"{rule.Statement.TrimEnd('.')} ({rule.Source}).");
            var origins = WithOrigins(rule.FollowsFrom).Where(origin => Rule.Find(origin)!.Prevents.Contains(seen.Harm));
            return seen with { Cause = cause, ExplainedBy = [.. origins] };
        }

        // Any scenario may show the mistake of another rule.
        var mistake = EpisodeCause.MistakeOf(trial.Verdict, episode: null);
        var unexplained = Unexplained(part, part.Violations().FirstOrDefault(), seen);
        if (!ReadRules.Contains(rule.Name)) // Only their scenarios ask a deposed leader.
            unexplained = unexplained with { ExplainedBy = [.. unexplained.ExplainedBy.Except(["deposed-read", "read-quorum"])] };
        return mistake is null ? unexplained : unexplained with
        {
            Cause = new Guess(mistake, 0, part.Summary).ToCause(trial),
            ExplainedBy = mistake == Mistake.LostMembers ? [] : [.. WithOrigins([.. mistake.Rules, .. LogRules])],
        };
    }

    /// <param name="trial">An invalid trial of episodes.</param>
    public static IEnumerable<Sighting> FromEpisodes(RunRecord trial, string directory, string repeat)
    {
        var episodes = trial.Plan.Episodes!.Value;
        var last = episodes[Math.Clamp(trial.Moves.Count(move => move.Kind == MoveKind.Scenario), 1, episodes.Length) - 1];
        var place = Sighting.At(last, directory, repeat) with
        {
            ReplayFlags =
            [
                .. episodes.SelectMany(episode => (string[])["--episode", episode]),
                "--snapshot-threshold", $"{trial.Plan.SnapshotThreshold}",
            ],
        };
        if (Symptoms.WrongPart(trial.Verdict) is not { } part)
            return FromCrashes(trial, place);
        var episode = Episode.Parse(last);
        var cause = EpisodeCause.Find(trial.Verdict, episode);
        var mistake = cause.HasEvidence ? Mistake.Find(cause.Id) : null;
        return FromCrashes(trial, place).Prepend(place with
        {
            Cause = mistake is null ? new(cause.Id, cause.Sentence, part.Summary, "") : new Guess(mistake, 0, part.Summary).ToCause(trial),
            Story = Story.Sentences(trial) is [_, ..] story ? story : [part.Summary],
            Harm = Symptoms.HarmOf(part),
            ExplainedBy = [.. WithOrigins(mistake?.Rules ?? RulesIn(episode, part.Violations().FirstOrDefault()))],
        });
    }

    /// <summary>One for each crash and each likely cause, and one for each harm of the incidents without a cause.</summary>
    /// <param name="record">An invalid run in real time.</param>
    public static IReadOnlyList<Sighting> FromRun(RunRecord record, string where, string directory)
    {
        var (run, place) = (RunSummary.Of(record), Sighting.At(where, directory, RepeatCommand.For(record)));
        var crashes = Failure.OfNodes(record.Verdict).Select(crash => FromCrash(crash, Diagnosis.StoryOf(crash, run), place)).ToList();
        var incidents = Diagnosis.WithoutCrashes(run).Select(each => (each.Worst.Part, Seen: FromIncident(each.Worst, each.Incident)))
            .OrderBy(each => each.Seen.Cause.Id != LostWrite)
            .DistinctBy(each => each.Seen.Cause.Rule == "" ? $"{each.Seen.Harm}" : each.Seen.Cause.Id)
            .ToList();
        var first = record.Verdict.Parts.First(part => part.Validity == Validity.Invalid);
        var primary = incidents.Find(each => each.Part == first).Seen ?? (first.NodeFailures is null ? null : crashes.FirstOrDefault());
        return [.. incidents.Select(each => each.Seen).Concat(crashes).Select(seen => seen with { IsSecondary = seen != primary })];

        Sighting FromIncident(Failure worst, Incident incident)
        {
            var finding = $"Finding: {(worst.Violation?.Sentence ?? incident.Title).TrimEnd('.')}. {incident.Size}".TrimEnd();
            var seen = place with { Story = [.. incident.Story, finding], Harm = Symptoms.HarmOf(worst.Part) };
            seen = incident.Cause is { } cause
                ? seen with { Cause = cause, ExplainedBy = [.. WithOrigins(Mistake.Find(cause.Id)!.Rules)] }
                : Unexplained(worst.Part, worst.Violation, seen);

            // A cluster that has lost nodes need not recover.
            return seen.Harm != Harm.Stall ? seen
                : seen with { ExplainedBy = [.. crashes.Select(crash => crash.Cause.Id), .. seen.ExplainedBy] };
        }
    }

    /// <summary>A failure that the check of a description has met.</summary>
    internal static Sighting FromMistake(Mistake mistake, IReadOnlyList<string> story, Sighting place) => place with
    {
        Cause = new LikelyCause(mistake.Id, mistake.Sentence, story[^1], ""),
        Story = story,
        Harm = Harm.WrongData,
        ExplainedBy = [.. WithOrigins(mistake.Rules)],
    };

    /// <summary>Methods guess different causes for one crash, but the node logs the same error.</summary>
    internal static Sighting FromCrash(NodeFailure crash, IEnumerable<string> story, Sighting place) => place with
    {
        Cause = new LikelyCause(LoggedError.IdOf(crash), LoggedError.Describe(crash), LoggedError.FindLine(crash.Log ?? []) ?? "", ""),
        Story = [.. story, $"Finding: {LoggedError.Describe(crash, crash.Node)}"],
        Harm = Harm.NodeEnds,
        Log = crash.Log ?? [],
    };

    /// <summary>Names a failure by what was seen.</summary>
    private static Sighting Unexplained(Verdict part, Violation? violation, Sighting seen)
    {
        var signature = violation is { Class: not ViolationClass.Unexplained } ? $"{part.Checker} {violation.Class}" : part.Checker;
        var id = LoggedError.Slug(FindingLife.TitleOf(signature));
        var sentence = violation is not null ? ViolationWords.Meaning(violation.Class) : seen.Harm switch
        {
            Harm.TwoLeaders => "nodes reported terms that contradict each other",
            Harm.Stall => "a healthy majority did not serve, or a node did not catch up",
            _ => part.Checker == RuleOutcome.Replicas ? "the replicas differ" : $"the check '{part.Checker}' failed",
        };
        string[] rules = seen.Harm == Harm.Other ? [] : IsStale(violation) ? [.. ReadRules, .. LogRules] : LogRules;
        rules = [.. rules.OrderBy(name => !Rule.Find(name)!.Prevents.Contains(seen.Harm))];
        var causes = Mistake.All.Where(each => each.Rules.Intersect(rules).Any() || (IsStale(violation) && each == Mistake.FollowerRead));
        string[] plainer = seen.Harm != Harm.WrongData || id is LostWrite or StaleRead ? [] : [LostWrite, StaleRead];
        return seen with
        {
            Cause = new LikelyCause(id, $"{char.ToUpperInvariant(sentence[0])}{sentence[1..]}.", part.Summary, ""),
            ExplainedBy = [.. rules, .. causes.Select(mistake => mistake.Id), .. plainer],
        };
    }

    /// <summary>The rules whose situations an episode has, so that their violation would explain a wrong state after it.</summary>
    private static string[] RulesIn(Episode episode, Violation? violation) =>
    [
        .. IsStale(violation) && episode.Activity.Name is "failover" or "transfer" ? ReadRules : [],
        .. episode.HasRestart ? RestartRules : [],
        .. episode.Activity.HasConflict ? ConflictRules : [],
        .. episode.Activity is { HasConflict: true, Name: "install-snapshot" } ? ["snapshot-conflict"] : Array.Empty<string>(),
        .. episode.Accidents.Any(each => each.Accident.Name == "delayed") ? ["late-request", "late-snapshot"] : Array.Empty<string>(),
    ];

    private static bool IsStale(Violation? violation) => violation?.Class is ViolationClass.StaleRead or ViolationClass.Inversion;

    /// <summary>Those of the names that are rules, and the rules from which they follow.</summary>
    private static IEnumerable<string> WithOrigins(IEnumerable<string> names) =>
        names.Select(Rule.Find).OfType<Rule>().SelectMany(rule => WithOrigins(rule.FollowsFrom).Prepend(rule.Name)).Distinct();
}
