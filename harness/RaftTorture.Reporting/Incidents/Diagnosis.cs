using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Incidents;

/// <summary>Groups the failures of an invalid run into incidents, and finds the timeline and the likely cause of each.</summary>
public static class Diagnosis
{
    /// <summary>The names of the facts in a key's verdict that say how the target file interpreted the wrong response.</summary>
    public const string TargetRuleFact = "rule of the target file", RawAnswerFact = "raw answer";

    /// <summary>A failure that begins within this time after an incident belongs to it.</summary>
    private const long GapNs = 2_000_000_000;

    /// <summary>Further failures are counted with the last incident.</summary>
    private const int MaxIncidents = 20;

    /// <summary>The maximum length of the titles of an incident's other checkers. Their own rows have the whole text.</summary>
    private const int MaxTitleLength = 200;

    /// <summary>Adds the incidents to a run, and gives its verdict the summary of the earliest failure.</summary>
    /// <remarks>A lockstep test has its own timeline, and a history from another tool has no faults or leaders to build one from.</remarks>
    public static RunRecord Add(RunRecord record)
    {
        if (record.Verdict.Validity != Validity.Invalid || record.Plan.Nodes.IsEmpty || record.Plan.Traits().IsStepped)
            return record;
        var run = RunSummary.Of(record);
        if (Group(Failure.AllOf(run)) is not [[var first, ..], ..] groups)
            return record;
        var cluster = new ClusterTimeline(run);
        var causes = new CauseFinder(run, cluster);
        return record with
        {
            Verdict = record.Verdict with { Summary = first.Part.Summary },
            Incidents = [.. groups.Select(failures => Explain(failures, causes.Find(failures), run, cluster))],
        };
    }

    /// <summary>Lists each distinct failure of each incident, except crashes, so that no failure hides another.</summary>
    /// <returns>Only the worst failure of an incident has its likely cause.</returns>
    internal static IEnumerable<(Failure First, Incident Incident)> WithoutCrashes(RunSummary run)
    {
        var cluster = new ClusterTimeline(run);
        var causes = new CauseFinder(run, cluster);
        return
            from failures in Group(Failure.AllOf(run).FindAll(failure => !failure.IsCrash))
            let byHarm = failures.OrderBy(failure => failure.Name.Harm).ToList()
            from same in byHarm.GroupBy(failure => failure.Name.Id)
            let isWorst = same.Key == byHarm[0].Name.Id
            let incident = Explain([.. same], isWorst ? causes.Find(byHarm) : null, run, cluster)
            select (same.First(), incident);
    }

    /// <summary>Returns the timeline that led to the exit of a node, or to a failure that it logged.</summary>
    internal static IEnumerable<string> StoryOf(NodeFailure crash, RunSummary run)
    {
        var part = new Verdict(crash.ExitCode is null ? LogsVerdict.Name : ProcessesVerdict.Name, Validity.Invalid, "");
        return new IncidentStory(run, new ClusterTimeline(run), [new(part, crash.TimeNs, crash.TimeNs, crash.Node)], null).Sentences();
    }

    /// <summary>
    /// Assigns each failure to the first incident in which it may have begun. Writes that were lost together therefore stay together,
    /// however late each is read, and an outage stays with the crash that caused it.
    /// </summary>
    private static List<List<Failure>> Group(List<Failure> failures)
    {
        var incidents = new List<(List<Failure> Failures, long EndNs)>();
        foreach (var failure in failures)
        {
            var index = incidents.FindIndex(incident => failure.SinceNs <= incident.EndNs + GapNs);
            if (index < 0 && incidents.Count < MaxIncidents)
            {
                incidents.Add(([failure], failure.SeenNs));
                continue;
            }

            index = index < 0 ? MaxIncidents - 1 : index;
            incidents[index].Failures.Add(failure);
            incidents[index] = (incidents[index].Failures, Math.Max(incidents[index].EndNs, failure.SinceNs));
        }

        return incidents.ConvertAll(incident => incident.Failures);
    }

    private static Incident Explain(List<Failure> failures, Guess? guess, RunSummary run, ClusterTimeline cluster)
    {
        var first = failures[0];
        var story = new IncidentStory(run, cluster, failures, guess?.AtNs);
        return new Incident(first.SeenNs, first.Node, Title(first), [.. story.Sentences()], Size(failures, run))
        {
            Situation = story.Situation,
            Checkers = [.. failures.Select(failure => failure.Part.Checker).Distinct()],
            Keys = [.. failures.Select(failure => failure.Owner?.Key).OfType<string>()],
            TargetRule = first.Owner?.Facts.FirstOrDefault(fact => fact.Key == TargetRuleFact).Value,
            Cause = guess?.ToCause(run.Record),
        };
    }

    private static string Title(Failure first) =>
        first.Violation is { } violation ? ViolationWords.Meaning(violation.Class)
        : first.Conflict?.Sentence ?? Headline.WithoutLog(first.Part);

    /// <summary>Such as "19 of 812 keys: lost write on 14, stale read on 5. Also invalid (progress): no client was served."</summary>
    private static string Size(List<Failure> failures, RunSummary run)
    {
        var keyed = failures.FindAll(failure => failure.Owner?.Key is not null);
        var kinds = keyed.CountBy(failure => failure.Violation!.Class).OrderByDescending(kind => kind.Value)
            .Select(kind => $"{ViolationWords.Name(kind.Key)} on {kind.Value:N0}");
        var all = run.Spans.Select(span => span.Invoke.Key).OfType<string>().Distinct().Count();
        var others = failures.Where(each => each.Owner?.Key is null && each.Part.Checker != failures[0].Part.Checker)
            .DistinctBy(each => each.Part.Checker)
            .Select(each => $"Also invalid ({each.Part.Checker}): {VisibleText.Of(Title(each), MaxTitleLength).TrimEnd('.')}.");
        string?[] sentences =
        [
            keyed.Count == 0 ? null : $"{keyed.Count:N0} of {Math.Max(all, keyed.Count):N0} keys: {string.Join(", ", kinds)}.",
            .. others,
        ];
        return string.Join(' ', sentences.OfType<string>());
    }
}
