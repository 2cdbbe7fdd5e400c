using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Incidents;

/// <summary>Groups the failures of an invalid run into incidents, and finds the story and the likely cause of each.</summary>
public static class Diagnosis
{
    /// <summary>The names of the facts of a key's verdict that say how the target file read its wrong answer.</summary>
    public const string TargetRuleFact = "rule of the target file", RawAnswerFact = "raw answer";

    /// <summary>What begins within this time after an incident is a part of it.</summary>
    private const long GapNs = 2_000_000_000;

    /// <summary>Further failures are counted with the last incident.</summary>
    private const int MaxIncidents = 20;

    /// <summary>Adds the incidents to a run, and gives its verdict the summary of the earliest failure.</summary>
    /// <remarks>A trial of a rule has a story of its own, and a history from elsewhere has nothing to tell one from.</remarks>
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

    /// <summary>
    /// A failure belongs to the first incident that it may have begun in. So writes that were lost together stay together, however late
    /// each is read, and an outage follows the crash that caused it.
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
        : first.Conflict?.Sentence ?? Headline.WithoutLog(first.Part.Summary);

    /// <summary>Such as "19 of 812 keys: lost write on 14, stale read on 5. Also invalid: progress."</summary>
    private static string Size(List<Failure> failures, RunSummary run)
    {
        var keyed = failures.FindAll(failure => failure.Owner?.Key is not null);
        var kinds = keyed.CountBy(failure => failure.Violation!.Class).OrderByDescending(kind => kind.Value)
            .Select(kind => $"{ViolationWords.Name(kind.Key)} on {kind.Value:N0}");
        var all = run.Spans.Select(span => span.Invoke.Key).OfType<string>().Distinct().Count();
        string[] others = [.. failures.Where(each => each.Owner?.Key is null).Select(each => each.Part.Checker).Except([failures[0].Part.Checker])];
        string?[] sentences =
        [
            keyed.Count == 0 ? null : $"{keyed.Count:N0} of {Math.Max(all, keyed.Count):N0} keys: {string.Join(", ", kinds)}.",
            others.Length == 0 ? null : $"Also invalid: {FaultWords.Listed(others)}.",
        ];
        return string.Join(' ', sentences.OfType<string>());
    }
}

/// <summary>Tells an incident in a few sentences, in the order of time.</summary>
/// <param name="decisiveNs">The moment at which the likely cause acted; null if there is none.</param>
file sealed class IncidentStory(RunSummary run, ClusterTimeline cluster, List<Failure> failures, long? decisiveNs)
{
    private const int MaxFaults = 4;

    /// <summary>A fault that ended at most this long before a moment is told with it.</summary>
    private const long RecentNs = 1_000_000_000;

    private Failure First => failures[0];

    /// <summary>That of the last fault before the cluster went wrong, if that fault was recent.</summary>
    public string? Situation
    {
        get
        {
            var atNs = decisiveNs ?? (First.Wrong is null && !First.IsCrash && First.Conflict is null ? Outage() : First.SeenNs);
            var isFromStart = decisiveNs is null && First.Known is not null && First.SeenNs - First.SinceNs > RecentNs;
            var last = run.Record.Receipts.LastOrDefault(receipt => receipt.StartNs <= atNs && !receipt.IsHeal);
            var isRecent = run.Faults.Any(fault => fault.StartNs == last?.StartNs && fault.EndNs + (2 * RecentNs) >= atNs);
            return run.Record.Plan.Nemesis.Contains(PlanDefaults.Paced) && isRecent && !isFromStart && !First.IsUndated ? last!.Cause : null;

            long Outage() => (First.SinceNs + First.SeenNs) / 2;
        }
    }

    public IEnumerable<string> Sentences()
    {
        if (First.IsUndated)
            return ViolationContext.AfterHeal(run);
        (long AtNs, string Text)[] events = [.. Faults(), .. Elections(), .. Observations()];
        return events.OrderBy(each => each.AtNs).Select(each => $"At {Duration.Moment(each.AtNs)}, {each.Text}.").Distinct();
    }

    /// <summary>The moments that matter: when all was still right, when the cause acted, and when the failure showed.</summary>
    private long[] Moments() => [decisiveNs ?? First.SeenNs, First.SinceNs, First.SeenNs];

    private IEnumerable<(long, string)> Faults()
    {
        var nodes = run.Record.Plan.Nodes;
        var inForce = Moments().SelectMany(atNs => run.Faults.Where(fault => fault.StartNs <= atNs && fault.EndNs >= atNs).Reverse());
        var recent = run.Faults.Where(fault => fault.StartNs <= Moments()[0] && fault.EndNs + RecentNs >= Moments()[0]).Reverse();
        var last = run.Faults.Where(fault => fault.StartNs <= First.SeenNs).TakeLast(1).Where(_ => !inForce.Concat(recent).Any());
        return inForce.Concat(recent).Concat(last).Distinct().Take(MaxFaults)
            .Select(fault => (fault.StartNs, $"{FaultWords.Of(fault, nodes)}, for {Duration.Of(fault.HealNs - fault.StartNs)}"));
    }

    private IEnumerable<(long, string)> Elections()
    {
        var answering = cluster.ReignOf(First.Node, First.Wrong?.Invoke.TimeNs ?? First.SeenNs, First.SeenNs);
        return Moments().Select(cluster.LeaderAt).Append(answering).OfType<Reign>().Distinct()
            .Select(reign => (reign.StartNs, $"{reign.Node} was seen to lead{reign.InTerm}"));
    }

    private IEnumerable<(long, string)> Observations()
    {
        if (First.Known is { } known)
            yield return (known.Completion!.TimeNs, $"{known.Completion.Node ?? "the cluster"} {Answered(known)}");
        if (First.Wrong is { } wrong)
        {
            yield return (First.SeenNs, $"{First.Node ?? "the cluster"}{Role(wrong)} {Answered(wrong)}");
        }
        else if (First.Conflict is { Later: { IsLeader: false } fallen })
        {
            yield return (First.SeenNs, $"{fallen.Node} reported term {fallen.Term}");
        }
        else if (First.IsCrash)
        {
            yield return (First.SeenNs, $"{First.Node} {(First.Part.Checker == ProcessesVerdict.Name ? "ended" : "logged a failure")}");
        }
        else if (First.Conflict is null)
        {
            yield return (First.SinceNs, "the last write was acknowledged");
            yield return (First.SeenNs, "there had still been no other, and the faults were healed");
        }
    }

    private string Role(OperationSpan wrong)
    {
        if (cluster.ReignOf(First.Node, wrong.Invoke.TimeNs, First.SeenNs) is not { } reign)
            return First.Node is null || cluster.LeaderAt(First.SeenNs) is null ? "" : ", a follower,";
        var still = cluster.SuccessorOf(reign, First.SeenNs) is null ? "" : "still ";
        return $", {still}the leader{(reign.Term > 0 ? $" of term {reign.Term}" : "")},";
    }

    private static string Answered(OperationSpan span)
    {
        var key = span.Invoke.Key is { } name ? $" on key {name}" : "";
        return $"{(Failure.IsAcknowledgedWrite(span) ? "acknowledged" : "answered")} {OperationWords.Cut(span.Invoke, span.Completion)}{key}";
    }
}
