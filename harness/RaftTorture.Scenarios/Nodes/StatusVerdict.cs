using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Nodes;

/// <summary>
/// Checks what nodes report about themselves: a term has at most one leader (Raft, figure 3), and a node that has led a term never returns
/// to an earlier one (figure 2).
/// </summary>
/// <remarks>
/// A status is easy to misread, so only a <em>proven</em> leader counts: two polls must agree, and the reported term must be the node's
/// current one. It may not be, because etcd 3.4 reports the term of its last applied entry, and a deposed leader may store the new term
/// before it changes its role. A write that the node acknowledged between the two polls rules out both. Without one, the run must have
/// shown that the system reports current terms, and the node must not have led just before. Terms that a node has not led are not checked,
/// because they may have existed only in memory. Role and term may also lag behind each other for seconds, as two separate gauges do;
/// <see cref="StatusLag"/> detects that.
/// </remarks>
public static class StatusVerdict
{
    public const string Name = "status";

    /// <summary>The names of the checks in a target file.</summary>
    public const string OneLeader = "one-leader", RisingTerms = "rising-terms", SameLog = "same-log";

    /// <summary>The checks that only lockstep episodes make, because they need the status after every step.</summary>
    public const string RisingApplied = "rising-applied", Majority = "majority", NamedSuccessor = "named-successor";

    private const string LagRemedy = "if a status may report its role or its term late, set 'status-checks: {one-leader: false}'";

    internal static readonly Symptom
        TwoLeadersInTerm = new("nodes-reported-terms-that-contradict-each-other", "Two leaders in one term", Harm.TwoLeaders, Name),
        EarlierTerm = TwoLeadersInTerm with { Title = "Former leader returns to an earlier term", FirstFact = RisingTerms };

    /// <returns>Null if no leader was proven, or if both checks are off.</returns>
    public static Verdict? Check(
        NodeChecks checks, IReadOnlyList<StatusSpan> spans, IReadOnlyList<HistoryEvent> history, IReadOnlyList<Receipt> receipts)
    {
        var loss = FirstLossOfData(receipts);
        var lag = new StatusLag(spans);
        var leaders = lag.WithoutLateClaims(ProvenLeaders(spans, history)).FindAll(leader => !(leader.FirstNs >= loss?.StartNs));
        string?[] held =
        [
            checks.Skipped.Contains(OneLeader) ? null : "no term had two leaders",
            checks.Skipped.Contains(RisingTerms) ? null : "no leader went back to an earlier term",
        ];
        if (leaders.Count == 0 || held is [null, null])
            return null;
        var conflicts = Conflicts(checks, spans, leaders, receipts).ToList();
        var scope = $"{leaders.DistinctBy(leader => leader.Term).Count()} seen with a leader"
            + (loss is null ? "" : $"; not checked after {Describe(loss)}");
        if (conflicts.Count == 0)
            return new Verdict(Name, Validity.Valid, $"{string.Join(", and ", held.OfType<string>())} ({scope})");
        var certain = conflicts.FindAll(conflict => conflict.Check != OneLeader || lag.WhyDoubtful(conflict) is null);
        if (certain is not [var first, ..])
        {
            var claims = $"{conflicts[0].Earlier.Node} and {conflicts[0].Later.Node} both claimed to lead term {conflicts[0].Later.Term}";
            return new Verdict(Name, Validity.Unknown, $"{claims}, but {lag.WhyDoubtful(conflicts[0])}; {LagRemedy}");
        }

        return new Verdict(Name, Validity.Invalid, first.Check == OneLeader ? $"{first.Sentence}; {LagRemedy}" : first.Sentence)
        {
            Facts = [.. certain.Select(conflict => conflict.ToFact())],
        };
    }

    /// <summary>Why <see cref="Check"/> has returned null.</summary>
    public static string WhyNone(NodeChecks checks, IReadOnlyList<StatusSpan> spans, IReadOnlyList<Receipt> receipts) =>
        checks.Skipped.Contains(OneLeader) && checks.Skipped.Contains(RisingTerms) ? "it is switched off for this system"
        : !spans.Any(span => span.Term > 0) ? "the nodes report no term: it needs 'term' under 'leader' in a target file"
        : $"no leader was seen for long enough{(FirstLossOfData(receipts) is { } loss ? $" before {Describe(loss)}" : "")}";

    /// <summary>The conflicts that the verdict of a run names, with the spans that show them; empty if it has none.</summary>
    public static IEnumerable<StatusConflict> ConflictsOf(RunRecord run)
    {
        if (run.Verdict.Parts.FirstOrDefault(part => part is { Checker: Name, Validity: Validity.Invalid }) is not { } status)
            return [];
        var leaders = new StatusLag(run.Statuses).WithoutLateClaims(ProvenLeaders(run.Statuses, run.History));
        return Conflicts(new NodeChecks(), run.Statuses, leaders, run.Receipts)
            .Where(conflict => status.Facts.Any(fact => fact.Key == conflict.Check));
    }

    /// <summary>
    /// The first conflict of each check. Two leaders in a term are not reported separately if an earlier term regression explains them.
    /// </summary>
    private static IEnumerable<StatusConflict> Conflicts(
        NodeChecks checks, IReadOnlyList<StatusSpan> spans, List<StatusSpan> leaders, IReadOnlyList<Receipt> receipts)
    {
        var intactNs = FirstLossOfData(receipts)?.StartNs ?? long.MaxValue;
        leaders = leaders.FindAll(leader => leader.FirstNs < intactNs);
        var fallen = checks.Skipped.Contains(RisingTerms) ? null : FallenTerm(spans.Where(span => span.FirstNs < intactNs), leaders);
        var rivals = checks.Skipped.Contains(OneLeader) ? null : TwoLeaders(leaders);
        if (rivals is not null && !(fallen?.Earlier.Term >= rivals.Later.Term && fallen.Earlier.FirstNs < rivals.Later.FirstNs))
            yield return rivals;
        if (fallen is not null)
            yield return fallen;
    }

    /// <summary>The first fault that may destroy a node's data, including its term and its vote.</summary>
    private static Receipt? FirstLossOfData(IReadOnlyList<Receipt> receipts) =>
        receipts.FirstOrDefault(each => each.Kind is FaultKind.Corruption or FaultKind.Membership or FaultKind.Custom || each.IsWipe());

    private static string Describe(Receipt loss) =>
        $"the first {(loss.IsWipe() ? loss.F : loss.Kind.Word())} fault, which may erase a node's term and vote";

    private static StatusConflict? TwoLeaders(List<StatusSpan> leaders)
    {
        var firstOfTerm = new Dictionary<long, StatusSpan>();
        return leaders.Find(leader => !firstOfTerm.TryAdd(leader.Term, leader) && firstOfTerm[leader.Term].Node != leader.Node) is { } rival
            ? new StatusConflict(OneLeader, firstOfTerm[rival.Term], rival)
            : null;
    }

    /// <summary>
    /// Finds a node that returned to an earlier term than one that it had led. A starting node may report an old term until it has read its
    /// disk, so the earlier term counts only if it gained a new leader afterwards.
    /// </summary>
    private static StatusConflict? FallenTerm(IEnumerable<StatusSpan> spans, List<StatusSpan> leaders)
    {
        var (ofTerm, proven) = (leaders.ToLookup(leader => leader.Term), leaders.ToHashSet());
        var highest = new Dictionary<string, StatusSpan>();
        foreach (var span in spans.Where(span => span.IsStable()).OrderBy(span => span.FirstNs))
        {
            var led = highest.GetValueOrDefault(span.Node);
            if (span.Term < led?.Term && ofTerm[span.Term].Any(leader => IsNew(leader, led) && leader.FirstNs <= span.LastNs))
                return new StatusConflict(RisingTerms, led, span);
            if (proven.Contains(span) && !(span.Term <= led?.Term))
                highest[span.Node] = span;
        }

        return null;

        static bool IsNew(StatusSpan leader, StatusSpan led) => leader.FirstNs > led.LastNs;
    }

    /// <returns>In the order of time.</returns>
    private static List<StatusSpan> ProvenLeaders(IReadOnlyList<StatusSpan> spans, IReadOnlyList<HistoryEvent> history)
    {
        var areTermsCurrent = spans.Any(span => span.RoseWithoutEntry);
        var writes = spans.Count == 0 ? [] : AcknowledgedWrites(history);
        var (leaders, wasLeader) = (new List<StatusSpan>(), new Dictionary<string, bool>());
        foreach (var span in spans.OrderBy(span => span.FirstNs))
        {
            var isCurrent = areTermsCurrent && !wasLeader.GetValueOrDefault(span.Node);
            if (span is { IsLeader: true, Term: > 0 } && span.IsStable() && (isCurrent || HasWrite(span, writes)))
                leaders.Add(span);
            wasLeader[span.Node] = span.IsLeader;
        }

        return leaders;
    }

    /// <summary>Whether the node of a span has acknowledged a write that began and ended within the span.</summary>
    internal static bool HasWrite(StatusSpan span, IReadOnlyList<HistoryEvent> history) => HasWrite(span, AcknowledgedWrites(history));

    private static bool HasWrite(StatusSpan span, List<Write> writes)
    {
        var first = writes.BinarySearch(new("", 0, span.FirstNs), Comparer<Write>.Create((a, b) => a.EndNs.CompareTo(b.EndNs)));
        return writes.Skip(first < 0 ? ~first : first)
            .TakeWhile(write => write.EndNs <= span.LastNs)
            .Any(write => write.Node == span.Node && write.StartNs >= span.FirstNs);
    }

    /// <summary>
    /// The acknowledged operations that certainly append a log entry. Transactions are excluded, because one may only read.
    /// </summary>
    private static List<Write> AcknowledgedWrites(IReadOnlyList<HistoryEvent> history)
    {
        var (writes, invokedNs) = (new List<Write>(), new Dictionary<ProcessId, long>());
        foreach (var e in history.Where(e => e.F is "write" or "cas" or "put" or "append" or "add"))
        {
            if (e.Type == EventType.Invoke)
                invokedNs[e.Process] = e.TimeNs;
            else if (e is { Type: EventType.Ok, Node: { } node } && invokedNs.TryGetValue(e.Process, out var startNs))
                writes.Add(new(node, startNs, e.TimeNs));
        }

        return writes;
    }

    private readonly record struct Write(string Node, long StartNs, long EndNs);
}

/// <summary>Detects that the role and the term in a status lag behind each other.</summary>
/// <remarks>
/// A Raft leader steps down before it enters another term (figure 2). A node that seems to lead two terms in a row has therefore reported
/// either its term or its role late, unless it stepped down and won again between two polls.
/// </remarks>
file sealed class StatusLag
{
    /// <summary>After a longer gap between polls, the node may well have stepped down and won again.</summary>
    private const long MaxGapNs = 2_000_000_000;

    private readonly List<(StatusSpan Before, StatusSpan After)> _changes;

    /// <summary>A term change as leader that no re-election explains, which proves a lag; null if the run has none.</summary>
    private readonly (StatusSpan Before, StatusSpan After)? _proof;

    public StatusLag(IReadOnlyList<StatusSpan> spans)
    {
        _changes =
        [
            .. spans.OrderBy(span => span.FirstNs).GroupBy(span => span.Node).SelectMany(own => own.Zip(own.Skip(1)))
                .Where(pair => pair.First.IsLeader && pair.Second.IsLeader && pair.First.Term < pair.Second.Term),
        ];
        var claims = spans.Where(span => span.IsLeader && span.IsStable()).ToLookup(span => span.Term);
        var firstClaim = claims.SelectMany(term => term).MinBy(span => span.FirstNs);
        var proofs = _changes.Where(IsDirect).Where(each => each.Before == firstClaim || HasRival(each.Before) || HasRival(each.After));
        _proof = proofs.Any() ? proofs.First() : null;

        bool HasRival(StatusSpan claim) => claims[claim.Term].Any(other => other.Node != claim.Node);
    }

    /// <summary>
    /// Removes leadership claims that conflict with another node's only because of a lag. Either the node's term was late and it then led a
    /// later one, or its role was late and another node had taken over.
    /// </summary>
    public List<StatusSpan> WithoutLateClaims(List<StatusSpan> leaders)
    {
        var direct = _changes.FindAll(IsDirect);
        var (lateTerms, lateRoles) = (direct.Select(each => each.Before).ToHashSet(), direct.Select(each => each.After).ToHashSet());
        return leaders.FindAll(leader => !(lateTerms.Contains(leader) && Rivals(leader).Any())
            && !(lateRoles.Contains(leader) && Rivals(leader).Any(rival => rival.FirstNs <= leader.LastNs)));

        IEnumerable<StatusSpan> Rivals(StatusSpan claim) => leaders.Where(other => other.Term == claim.Term && other.Node != claim.Node);
    }

    /// <summary>Why two leaders of a term may be due to a lag; null if nothing suggests that.</summary>
    public string? WhyDoubtful(StatusConflict conflict)
    {
        StatusSpan[] claims = [conflict.Earlier, conflict.Later];
        var own = _changes.FindIndex(change => claims.Contains(change.Before) || claims.Contains(change.After));
        return (own >= 0 ? _changes[own] : _proof) is var (before, after)
            ? $"{before.Node} went from term {before.Term} to term {after.Term} as the leader, so role and term may lag behind each other"
            : null;
    }

    private static bool IsDirect((StatusSpan Before, StatusSpan After) change) =>
        change.Before.IsStable() && change.After.IsStable() && change.After.FirstNs - change.Before.LastNs <= MaxGapNs;
}

/// <summary>Two reports of nodes that cannot both be right.</summary>
/// <param name="Check"><see cref="StatusVerdict.OneLeader"/> or <see cref="StatusVerdict.RisingTerms"/>.</param>
/// <param name="Earlier">A proven leader.</param>
/// <param name="Later">Its rival in that term, or the same node in an earlier term.</param>
public sealed record StatusConflict(string Check, StatusSpan Earlier, StatusSpan Later)
{
    public string Sentence => Check == StatusVerdict.OneLeader
        ? $"term {Earlier.Term} had two leaders: {Earlier.Node} from {Seconds(Earlier)} and {Later.Node} from {Seconds(Later)}"
        : $"{Earlier.Node} led term {Earlier.Term} at {Seconds(Earlier)}, and was back in term {Later.Term} at {Seconds(Later)}";

    internal KeyValuePair<string, string> ToFact() => new(Check, Sentence);

    private static string Seconds(StatusSpan span) => string.Create(null, $"{span.FirstNs / 1e9:0.000} s");
}
