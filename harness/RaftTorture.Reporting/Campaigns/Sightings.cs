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

/// <summary>Gives each failure of a trial or a run its story, and the mistakes that would explain it.</summary>
/// <remarks>The id of a sighting comes from <see cref="TrialFailure"/>. Its cause may be a guess, and only shapes the page.</remarks>
public static class Sightings
{
    private const string LostWrite = "lost-write", StaleRead = "stale-read";

    private static readonly string[] ReadRules = ["first-read", "deposed-read", "read-quorum"];

    private static readonly string[] RestartRules = ["durable-entry", "durable-vote", "durable-term"];

    private static readonly string[] ConflictRules = ["previous-entry", "follower-commit", "deposed-answer", "up-to-date", "figure-8"];

    /// <summary>Those after whose violation the logs of nodes may differ, with any effect.</summary>
    private static readonly string[] LogRules =
        [.. Rule.All.Where(rule => !rule.NeedsSnapshots).Select(rule => rule.Name).Except([.. ReadRules, "deposed-append"])];

    /// <param name="place">Says where the trial is, and how it is run again.</param>
    internal static Sighting FromRule(RunRecord trial, RuleFailure found, Sighting place)
    {
        var (rule, seen) = (found.Rule, InTrial(trial, found.Failure, place));
        if (found.Failure.Part is not { } part)
            return seen;
        if (found.IsBroken)
        {
            var cause = new LikelyCause(rule.Name, rule.Violation, part.Summary, $"{rule.Statement.TrimEnd('.')} ({rule.Source}).");
            var origins = WithOrigins(rule.FollowsFrom).Where(origin => Rule.Find(origin)!.Prevents.Contains(seen.Harm));
            return seen with { Cause = cause, ExplainedBy = [.. origins] };
        }

        // Any scenario may show the mistake of another rule.
        if (EpisodeCause.MistakeOf(found.Failure) is { } mistake)
            return seen with { ExplainedBy = mistake == Mistake.LostMembers ? [] : [.. WithOrigins([.. mistake.Rules, .. LogRules])] };

        // Only the scenarios of the rules of reads ask a deposed leader.
        return ReadRules.Contains(rule.Name) ? seen
            : seen with { ExplainedBy = [.. seen.ExplainedBy.Except(["deposed-read", "read-quorum"])] };
    }

    /// <param name="trial">An invalid trial of episodes.</param>
    /// <param name="begun">How many of them it has begun; null to count those whose scenario has.</param>
    public static IEnumerable<Sighting> FromEpisodes(RunRecord trial, string directory, string repeat, int? begun = null)
    {
        string[] episodes = [.. trial.Plan.Episodes!.Value.Take(begun ?? Math.Max(1, trial.Moves.Count(e => e.Kind == MoveKind.Scenario)))];
        var last = episodes[^1];
        var place = Sighting.At(last, directory, repeat) with
        {
            ReplayFlags =
            [
                .. episodes.SelectMany(episode => (string[])["--episode", episode]),
                "--snapshot-threshold", $"{trial.Plan.SnapshotThreshold}",
            ],
        };
        var episode = Episode.Parse(last);
        return TrialFailure.AllIn(trial.Verdict, episode).Select(failure =>
        {
            var seen = InTrial(trial, failure, place);
            return failure.Part is not { } part ? seen
                : EpisodeCause.Circumstances(failure) is { } sentence ? seen with
                {
                    Cause = new(failure.Id, sentence, part.Summary, ""),
                    ExplainedBy = [.. WithOrigins(RulesIn(episode, part.Violations().FirstOrDefault()))],
                }
                : seen with { ExplainedBy = [.. WithOrigins(EpisodeCause.MistakeOf(failure)?.Rules ?? [])] };
        });
    }

    /// <summary>One for each crash, and one for each other id with each of its likely causes.</summary>
    /// <param name="record">An invalid run in real time.</param>
    public static IReadOnlyList<Sighting> FromRun(RunRecord record, string where, string directory)
    {
        var (run, place) = (RunSummary.Of(record), Sighting.At(where, directory, RepeatCommand.For(record)));
        var crashes = TrialFailure.CrashesIn(record.Verdict).Select(each => FromCrash(each, Diagnosis.StoryOf(each, run), place)).ToList();
        var incidents = Diagnosis.WithoutCrashes(run)
            .Select(each => (each.First.Part, Seen: FromIncident(each.First, each.Incident, each.WorstId) with { Id = each.Id }))
            .DistinctBy(each => (each.Seen.Id, each.Seen.Cause.Id))
            .ToList();
        var first = record.Verdict.Parts.First(part => part.Validity == Validity.Invalid);
        var primary = incidents.Find(each => each.Part == first).Seen ?? (first.NodeFailures is null ? null : crashes.FirstOrDefault());
        return [.. incidents.Select(each => each.Seen).Concat(crashes).Select(seen => seen with { IsSecondary = seen != primary })];

        Sighting FromIncident(Failure failure, Incident incident, string? worstId)
        {
            var finding = $"Finding: {(failure.Violation?.Sentence ?? incident.Title).TrimEnd('.')}. {incident.Size}".TrimEnd();
            var seen = place with { Story = [.. incident.Story, finding], Harm = Symptoms.HarmOf(failure.Part) };
            seen = incident.Cause is { } cause
                ? seen with { Cause = cause, ExplainedBy = [.. WithOrigins(Mistake.Find(cause.Id)!.Rules)] }
                : Unexplained(failure.Part, failure.Violation, seen);

            // A cluster that has lost nodes need not recover. Wrong answers at one moment mostly have one cause.
            var beside = seen.Harm == Harm.Stall ? crashes.Select(crash => crash.Id) : worstId is null ? [] : [worstId];
            return seen with { ExplainedBy = [.. beside, .. seen.ExplainedBy] };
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
        Cause = new(LoggedError.IdOf(crash), LoggedError.Describe(crash), crash.Error ?? LoggedError.FindLine(crash.Log ?? []) ?? "", ""),
        Story = [.. story, $"Finding: {LoggedError.Describe(crash, crash.Node)}"],
        FormerId = LoggedError.FormerIdOf(crash),
        Harm = Harm.NodeEnds,
        Log = crash.Log ?? [],
    };

    /// <summary>The story of a trial ends with its worst failure. Any other takes that place in its own story.</summary>
    private static Sighting InTrial(RunRecord trial, TrialFailure failure, Sighting place)
    {
        var story = Story.Sentences(trial);
        if (failure.Part is not { } part)
            return FromCrash(failure.Crash!, story.SkipLast(1), place);
        var violation = part.Violations().FirstOrDefault();
        var finding = $"Finding: {(violation?.Sentence ?? part.Summary).TrimEnd('.')}.";
        var seen = place with { Id = failure.Id, Harm = failure.Harm, Story = [.. story.SkipLast(1), finding] };
        return EpisodeCause.MistakeOf(failure) is { } mistake
            ? seen with { Cause = new Guess(mistake, 0, part.Summary).ToCause(trial) }
            : ClusterChecks.Find(failure.Id) is { Title: { } title } ? seen with { Cause = new(failure.Id, title, part.Summary, "") }
            : Unexplained(part, violation, seen);
    }

    /// <summary>Describes a failure by what was seen.</summary>
    private static Sighting Unexplained(Verdict part, Violation? violation, Sighting seen)
    {
        var signature = violation is { Class: not ViolationClass.Unexplained } ? $"{part.Checker} {violation.Class}" : part.Checker;
        var id = LoggedError.Slug(FindingLife.TitleOf(signature));
        var sentence = violation is not null ? ViolationWords.Meaning(violation.Class) : seen.Harm switch
        {
            Harm.TwoLeaders => "nodes reported terms that contradict each other",
            Harm.Stall => "a healthy majority did not serve, or a node did not catch up",
            _ => part.Checker == RuleOutcome.Replicas ? "a replica has wrong data" : $"the check '{part.Checker}' failed",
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
        .. IsStale(violation) && HasReads(episode) ? ReadRules : [],
        .. episode.HasRestart ? RestartRules : [],
        .. episode.Activity.HasConflict ? ConflictRules : [],
        .. episode.Activity is { HasConflict: true, Name: "install-snapshot" } ? ["snapshot-conflict"] : Array.Empty<string>(),
        .. episode.Accidents.Any(each => each.Accident.Name == "delayed") ? ["late-request", "late-snapshot"] : Array.Empty<string>(),
    ];

    private static bool HasReads(Episode episode) =>
        episode.Activity.Name is "failover" or "transfer" || episode.Accidents.Any(each => each.Accident.Name == "read");

    private static bool IsStale(Violation? violation) => violation?.Class is ViolationClass.StaleRead or ViolationClass.Inversion;

    /// <summary>Those of the names that are rules, and the rules from which they follow.</summary>
    private static IEnumerable<string> WithOrigins(IEnumerable<string> names) =>
        names.Select(Rule.Find).OfType<Rule>().SelectMany(rule => WithOrigins(rule.FollowsFrom).Prepend(rule.Name)).Distinct();
}
