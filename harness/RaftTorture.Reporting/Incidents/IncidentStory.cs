using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Incidents;

/// <summary>Describes an incident as a timeline of a few sentences.</summary>
/// <param name="decisiveNs">The moment at which the likely cause took effect; null if there is none.</param>
internal sealed class IncidentStory(RunSummary run, ClusterTimeline cluster, List<Failure> failures, long? decisiveNs)
{
    private const int MaxFaults = 4, MaxLosses = 3;

    /// <summary>Like <see cref="RecentNs"/>, but for an operator command.</summary>
    private const long CommandNs = 10_000_000_000;

    /// <summary>The timeline includes faults that ended at most this long before a relevant moment.</summary>
    private const long RecentNs = 1_000_000_000;

    private Failure First => failures[0];

    /// <summary>The situation of the last fault before the cluster went wrong; null unless that fault was recent.</summary>
    public string? Situation
    {
        get
        {
            var atNs = decisiveNs ?? (First.Wrong is null && !First.IsCrash && First.Conflict is null ? Outage() : First.SeenNs);
            var isFromStart = decisiveNs is null && First.Known is not null && First.SeenNs - First.SinceNs > RecentNs;
            var last = run.Record.Receipts.LastOrDefault(receipt => receipt.StartNs <= atNs && !receipt.IsHeal);
            var isRecent = run.Faults.Any(fault => fault.StartNs <= atNs && fault.EndNs + (2 * RecentNs) >= atNs);
            return run.Record.Plan.Nemesis.Contains(PlanDefaults.Paced) && isRecent && !isFromStart && !First.IsUndated
                ? last?.Cause
                : null;

            long Outage() => (First.SinceNs + First.SeenNs) / 2;
        }
    }

    public IEnumerable<string> Sentences()
    {
        if (run.Record.Plan.Operation is not null)
            return InOrder([.. Describe(StepsOfOperation()), .. First.IsUndated ? [] : Observations()]);
        if (First is { IsUndated: true, Part.Checker: var checker })
        {
            return checker == LivenessVerdict.Name
                ? ViolationContext.AfterHeal(run)
                : AroundLastWrite() ?? [$"The check '{checker}' does not say when the cluster went wrong."];
        }

        return InOrder([.. FaultsAndLeaders(), .. Observations()]);
    }

    private static IEnumerable<string> InOrder(IEnumerable<(long AtNs, string Text)> events) =>
        events.OrderBy(each => each.AtNs).Select(each => $"At {Duration.Moment(each.AtNs)}, {each.Text}.").Distinct();

    /// <summary>The last write of the key in which replicas differ, with the faults and leaders of that time; or null.</summary>
    private IEnumerable<string>? AroundLastWrite()
    {
        var key = First.Part.Facts.FirstOrDefault(fact => fact.Key == RuleOutcome.DifferingKey).Value;
        var write = run.Spans.LastOrDefault(span => key is not null && span.Invoke.Key == key
            && span is { Invoke.F: not Functions.Read, Outcome: not Outcome.Fail, Completion: not null });
        if (write is not { Invoke: var sent, Completion.TimeNs: var endNs })
            return null;
        var then = new IncidentStory(run, cluster, [new(First.Part, sent.TimeNs, endNs, sent.Node)], decisiveNs: null);
        return InOrder([.. then.FaultsAndLeaders(), (endNs, $"{sent.Node ?? "the cluster"} {Answered(write)}")])
            .Append("That was the last write of this key. The replicas may have diverged at any time since.");
    }

    /// <summary>
    /// The relevant moments: when the state was last correct, when the cause took effect, and when the failure was observed.
    /// </summary>
    private long[] Moments() => [Math.Min(decisiveNs ?? First.SeenNs, First.SeenNs), First.SinceNs, First.SeenNs];

    /// <summary>The relevant faults, and who led when each began and at the relevant moments.</summary>
    private IEnumerable<(long, string)> FaultsAndLeaders()
    {
        var faults = Faults().ToList();
        var answering = cluster.PeriodOf(First.Node, First.Wrong?.Invoke.TimeNs ?? First.SeenNs, First.SeenNs);
        var leaders = Moments().Concat(faults.Select(fault => fault.StartNs)).Select(cluster.LeaderAt).Append(answering)
            .OfType<LeaderPeriod>().Where(period => period.StartNs <= First.SeenNs);
        return [.. Describe(faults), .. leaders.Select(period => (period.StartNs, $"{period.Node} was seen to lead{period.InTerm}"))];
    }

    private IEnumerable<FaultPeriod> Faults()
    {
        var inForce = Moments().SelectMany(atNs => run.Faults.Where(fault => fault.StartNs <= atNs && fault.EndNs >= atNs).Reverse());
        var recent = run.Faults.Where(fault => fault.StartNs <= Moments()[0] && fault.EndNs + RecentNs >= Moments()[0]).Reverse();
        var last = run.Faults.Where(fault => fault.StartNs <= First.SeenNs).TakeLast(1).Where(_ => !inForce.Concat(recent).Any());

        // Of the crashes between a write and the read that missed it, the one with the most nodes has most likely lost it.
        var between = cluster.Crashes.Where(crash => First.Known is not null && crash.InForceNs >= First.SinceNs && IsBefore(crash))
            .OrderByDescending(crash => (crash.Nodes.Count, crash.Kind == FaultKind.Power)).Take(1);

        // A snapshot or a membership change has effects long after its command has ended, so the last one is always included.
        var command = run.Faults.Where(fault => fault.Kind is FaultKind.Snapshot or FaultKind.Membership or FaultKind.Transfer)
            .Where(fault => IsBefore(fault) && fault.EndNs + CommandNs >= Moments().Min()).TakeLast(1);
        return between.Concat(inForce).Concat(recent).Concat(last).Where(IsBefore).Distinct().Take(MaxFaults).Union(command);
    }

    /// <summary>A script is short, so its timeline has every restart and snapshot. Its other faults only choose a leader.</summary>
    private IEnumerable<FaultPeriod> StepsOfOperation() =>
        run.Faults.Where(fault => IsBefore(fault) && fault.Kind is not (FaultKind.Transfer or FaultKind.Partition or FaultKind.Pause));

    private bool IsBefore(FaultPeriod fault) => fault.StartNs <= First.SeenNs;

    private IEnumerable<(long, string)> Describe(IEnumerable<FaultPeriod> faults)
    {
        var nodes = run.Record.Plan.Nodes;
        foreach (var fault in faults)
        {
            var length = fault.Kind is FaultKind.Snapshot or FaultKind.Transfer
                || fault.F is Fault.Shutdown.Name or Fault.Wipe.Name or Fault.ChangeAddress.Name ? ""
                : $", for {Duration.Of(fault.HealNs - Since(fault))}";
            var isSlow = fault.IsConfirmed && fault.InForceNs - Since(fault) > ClusterTimeline.SecondNs;
            var confirmed = isSlow ? $" (confirmed at {Duration.Moment(fault.InForceNs)})" : "";
            yield return (Since(fault), $"{FaultWords.Of(fault, nodes)}{confirmed}{length}{Unsynced(fault)}");
            if (fault.HealNs < First.SeenNs && FaultWords.Heal(fault, nodes) is { } heal)
                yield return (fault.HealNs, heal);
        }

        // Nodes crash one after the other, and the last still answers meanwhile.
        static long Since(FaultPeriod fault) =>
            fault is { Kind: FaultKind.Kill or FaultKind.Power, F: not Fault.Shutdown.Name } ? fault.InForceNs : fault.StartNs;
    }

    private string Unsynced(FaultPeriod fault) =>
        run.Record.Receipts.FirstOrDefault(receipt => receipt.StartNs == fault.StartNs)?.Losses is [_, ..] losses
            ? $". On disk, {string.Join("; ", losses.Take(MaxLosses))}"
            : "";

    private IEnumerable<(long, string)> Observations()
    {
        var named = First.Violation?.Named.Where(other => other.Completion?.TimeNs < First.SeenNs)
            .Select(other => new OperationSpan(other.Invocation, other.Completion));
        if ((First.Known ?? named?.FirstOrDefault()) is { } known)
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
            yield return (First.SeenNs, $"{First.Node} {(First.Part.Checker == ProcessesVerdict.Name ? "exited" : "logged a failure")}");
        }
        else if (First.Conflict is null)
        {
            yield return (First.SinceNs, "the last write was acknowledged");
            yield return (First.SeenNs, "the faults were healed, and still no further write had been acknowledged");
        }
    }

    private string Role(OperationSpan wrong)
    {
        if (cluster.PeriodOf(First.Node, wrong.Invoke.TimeNs, First.SeenNs) is not { } period)
        {
            var follows = First.Node is { } node && cluster.LeaderAt(First.SeenNs) is not null && !cluster.MayStillLead(node, First.SeenNs);
            return follows ? ", a follower," : "";
        }

        var still = cluster.SuccessorOf(period, First.SeenNs) is null ? "" : "still ";
        return $", {still}the leader{(period.Term > 0 ? $" of term {period.Term}" : "")},";
    }

    internal static string Answered(OperationSpan span)
    {
        const int maxValueLength = 30;
        var (key, value) = (span.Invoke.Key is { } name ? $" of key {name}" : "", span.Completion!.Value.Shown());
        return (span.Invoke.F, span.Outcome) switch
        {
            (Functions.Read, Outcome.Ok) => $"answered a read{key} with {VisibleText.Of(value, maxValueLength)}",
            (Functions.Write, Outcome.Ok) when span.Invoke.Value is Value.Nil => $"acknowledged a delete{key}",
            (Functions.Write, Outcome.Ok) => $"acknowledged a write{key} with the value {VisibleText.Of(value, maxValueLength)}",
            (Functions.Cas, Outcome.Ok) => $"acknowledged a request{key}: {OperationWords.Cut(span.Invoke, span.Completion)}",
            (Functions.Cas, Outcome.Fail) when span.Completion.Observed is { } seen =>
                $"rejected a compare-and-set{key}, because the value was {VisibleText.Of(seen.Shown(), maxValueLength)}",
            (_, Outcome.Info) => $"gave no result for a request{key}: {OperationWords.Cut(span.Invoke, span.Completion)}",
            _ => $"answered a request{key}: {OperationWords.Cut(span.Invoke, span.Completion)}",
        };
    }
}
