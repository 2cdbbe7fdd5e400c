using System.Collections.Concurrent;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Generators;

namespace RaftTorture.Running.Execution;

/// <summary>
/// Examines the state of every node at the end of a paced run. Clients see only the state of leaders, so they would not notice a follower
/// that has diverged.
/// </summary>
/// <remarks>
/// Digests compare whole states, and local reads compare single keys. Each node that neither can examine is made the leader in turn. A
/// leader's responses are part of the history, so the workload's checker checks them.
/// </remarks>
/// <param name="runAsync">Applies faults while the load continues, and heals them.</param>
/// <param name="limit">How long nodes may take to catch up.</param>
/// <param name="initial">The digests before the load. Later ones count only if these agreed, and if the load has changed them.</param>
internal sealed class ReplicaCheck(
    ICluster cluster, Workload workload, ReplicaExam exam, Func<IGenerator<Fault>, Task> runAsync, TimeSpan limit,
    IReadOnlyList<StateDigest> initial)
{
    public const string Name = "replicas";

    private const int LocalReadsAtOnce = 8, MaxShown = 40;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly List<(string Node, string When, string How)> _examined = [];
    private readonly List<string> _rounds = [];
    private readonly SortedSet<string> _withoutDigest = new(StringComparer.Ordinal);
    private KeyDifference? _keyDifference;
    private string? _digestDifference, _digestProblem;

    /// <summary>Whether every node can be examined, and not only those that happen to lead.</summary>
    private bool _canExamineAll;
    private bool _hasKeys, _hasSeenDigest;

    /// <summary>Which replicas were examined, and whether one differs from the others; null if there was nothing to compare.</summary>
    public Verdict? Verdict
    {
        get
        {
            if (!_hasKeys && !_canExamineAll)
                return null;
            var facts = _examined.OrderBy(each => each.Node, StringComparer.Ordinal)
                .GroupBy(each => $"{each.Node} {each.When}", each => each.How)
                .Select(ways => KeyValuePair.Create(ways.Key, string.Join("; ", ways)));
            if (_keyDifference is { Key: var key })
                facts = facts.Append(new(RuleOutcome.DifferingKey, key));
            var (validity, summary) = Decide();
            summary += _digestProblem is null ? "" : $"; the digest was ignored, because {_digestProblem}";
            return new Verdict(Name, validity, summary) { Facts = [.. facts] };
        }
    }

    /// <summary>The nodes that store no state, according to the target file.</summary>
    public IReadOnlyList<string> Witnesses { get; init; } = [];

    /// <inheritdoc cref="ReadPasses.WaitsNs"/>
    public Func<string?, IEnumerable<long>>? Passes { get; init; }

    /// <summary>The nodes that must have the state. A node whose files were damaged may be down, and its state may be wrong.</summary>
    private IEnumerable<string> IntactNodes => cluster.Nodes.Except(cluster.DamagedNodes).Except(Witnesses);

    /// <summary>Blames the replica that returned the first impossible read after the last write was sent.</summary>
    /// <param name="part">Any part of a run's verdict. Only this check's part changes, unless it is already invalid.</param>
    /// <param name="seen">The verdict of the workload's checker.</param>
    public static Verdict WithViolation(Verdict part, Verdict seen, IReadOnlyList<HistoryEvent> history)
    {
        if (part is not { Checker: Name, Validity: not Validity.Invalid })
            return part;
        var loadEnd = history.LastOrDefault(e => e is { Type: EventType.Invoke, F: not Functions.Read })?.Index ?? 0;
        var read = seen.Violations().Select(violation => violation.FirstImpossible).FirstOrDefault(e => e.Index > loadEnd);
        return read is not { F: Functions.Read } ? part : part with
        {
            Validity = Validity.Invalid,
            Summary = $"{read.Node} has {Shown(read.Value)} in key {read.Key}, which contradicts the history",
        };
    }

    /// <param name="when">Such as "at the end".</param>
    /// <param name="keys">The keys of the history. A queue or a log has none, and is compared only by digests.</param>
    public async Task ExamineAsync(string when, IReadOnlyList<string> keys, CancellationToken interrupt)
    {
        _rounds.Add(when);
        var left = IntactNodes.ToList();
        await CompareDigestsAsync(when, Examined, interrupt);
        if (keys.Count == 0)
            return;
        (_hasKeys, _canExamineAll) = (true, _canExamineAll || (exam.CanElect && !cluster.InfersLeader));
        await ReadLocallyAsync([.. IntactNodes], [.. exam.ByRisk(keys)], when, Examined, interrupt);
        await runAsync(exam.ReadReplicas(left, keys, (node, read, all) => Examined(node, $"as the leader, {read} of {all} keys"), Passes));

        void Examined(string node, string how)
        {
            left.Remove(node);
            _examined.Add((node, when, how));
        }
    }

    private (Validity Validity, string Summary) Decide()
    {
        const string remedy = "to examine each replica, describe";
        if ((_keyDifference?.Text ?? _digestDifference) is { } difference)
            return (Validity.Invalid, difference);
        if (_withoutDigest.Count > 0)
            return (Validity.Unknown, $"the digest of {string.Join(", ", _withoutDigest)} could not be read: check the fields of 'digest'");
        if (_examined.Count == 0)
        {
            return _canExamineAll || cluster.TellsStatus
                ? (Validity.Unknown, "no replica could be examined: none answered as the leader, or with a digest")
                : (Validity.Valid,
                    $"only the state that clients see was checked: {remedy} 'leader', 'digest' or 'local-read' in a target file");
        }

        var coverage = $"examined {string.Join(", and ", _rounds.Select(Coverage))}";
        return _rounds.Max(when => Unexamined(when).Intersect(IntactNodes).Count()) switch
        {
            0 => (Validity.Valid, coverage),
            var missing when missing <= exam.Standbys => (Validity.Valid, $"{coverage}: only {cluster.Voters} nodes can lead"),
            _ when _canExamineAll => (Validity.Unknown, $"{coverage}; the others could not be read, and may have diverged"),
            _ when cluster.InfersLeader => (Validity.Valid, $"{coverage}: {remedy} 'leader', 'digest' or 'local-read' in a target file"),
            _ => (Validity.Valid, $"{coverage}: a run without faults keeps its leader; {remedy} 'digest' or 'local-read' in a target file"),
        };
    }

    private List<string> Unexamined(string when) =>
        [.. cluster.Nodes.Except(_examined.Where(each => each.When == when).Select(each => each.Node))];

    private string Coverage(string when)
    {
        var missing = Unexamined(when);
        return missing.Count == 0 ? $"all {cluster.Nodes.Count} replicas {when}"
            : missing.Count == cluster.Nodes.Count ? $"none {when}"
            : $"{string.Join(", ", cluster.Nodes.Except(missing))} but not {string.Join(", ", missing)} {when}";
    }

    /// <summary>Waits until all nodes are at the same log position, because only then can their digests be compared.</summary>
    private async Task CompareDigestsAsync(string when, Action<string, string> examined, CancellationToken interrupt)
    {
        var unread = IntactNodes.ToHashSet();
        for (var start = Stopwatch.GetTimestamp(); ; await Task.Delay(RetryInterval, CancellationToken.None))
        {
            var digests = (await cluster.ReadDigestsAsync(CancellationToken.None)).IntersectBy(IntactNodes, each => each.Node).ToList();
            if (digests.Count == 0 && !cluster.HasDigests && !_hasSeenDigest)
                return;
            if ((_digestProblem ??= WhyUseless(digests)) is not null)
                return;
            _canExamineAll = _hasSeenDigest = true;
            unread.ExceptWith(digests.Select(digest => digest.Node));
            var positions = digests.GroupBy(digest => digest.Position).ToList();
            var isComplete = positions is [var only] && only.Count() == IntactNodes.Count();

            // A node may compute its digest later than it reads its position, so only a lasting difference counts.
            var isEqual = isComplete && digests.DistinctBy(digest => digest.Value).Count() == 1;
            if (!isEqual && Stopwatch.GetElapsedTime(start) < limit && !interrupt.IsCancellationRequested)
                continue;

            // Nodes at another position, or without a digest, must not hide a difference between the others.
            _digestDifference ??= positions.Select(same => Difference(same, when, isComplete)).FirstOrDefault(found => found is not null);
            _withoutDigest.UnionWith(cluster.HasDigests ? unread : []);
            foreach (var digest in isComplete && _digestDifference is null ? digests : [])
                examined(digest.Node, $"by its digest {digest.Value} at position {digest.Position}");
            return;
        }
    }

    /// <returns>Why these digests cannot be compared; null if they can.</returns>
    private string? WhyUseless(List<StateDigest> digests) =>
        initial.ExceptBy(Witnesses, digest => digest.Node).GroupBy(digest => digest.Position)
            .Any(same => same.DistinctBy(digest => digest.Value).Count() > 1)
            ? "it differed between the nodes before the load"
        : digests.Count > 0 && digests.TrueForAll(digest => initial.Any(before => before.Value == digest.Value))
            ? "it did not change with the writes"
        : null;

    /// <returns>Null if the digests at a position are equal.</returns>
    private string? Difference(IGrouping<string, StateDigest> digests, string when, bool areAll)
    {
        var states = digests.GroupBy(digest => digest.Value).OrderBy(state => state.Count()).ToList();
        var sides = string.Join("; of ", states.Select(state => $"{string.Join(", ", state.Select(each => each.Node))}: {state.Key}"));
        var unchanged = string.Join(", ", digests
            .Where(each => initial.Any(before => before.Node == each.Node && before.Value == each.Value))
            .Select(each => each.Node));
        var advice = unchanged == "" ? "" : $". The digest of {unchanged} never changed: for a witness, set 'witnesses: [{unchanged}]'";
        return states.Count > 1
            ? $"the replicas differ {when}, {(areAll ? "all " : "")}at position {digests.Key}; digests of {sides}{advice}"
            : null;
    }

    private async Task ReadLocallyAsync(
        IReadOnlyList<string> nodes, string[] keys, string when, Action<string, string> examined, CancellationToken interrupt)
    {
        if (!cluster.HasLocalReads || workload.Read(Operation.NoKey).F != Functions.Read)
            return;
        _canExamineAll = true;
        var agreed = new ConcurrentDictionary<string, Value>();
        foreach (var node in nodes)
        {
            var start = Stopwatch.GetTimestamp();
            var counts = await Task.WhenAll(Enumerable.Range(0, LocalReadsAtOnce).Select(async lane =>
            {
                // All nodes are compared with the clients of one, because each node may answer its own clients from its own state.
                await using var leader = new FailoverClient(cluster, new ProcessId(lane), nodes[0]);
                await using var local = cluster.OpenLocalClient(node);
                var read = 0;
                for (var i = lane; i < keys.Length && _keyDifference is null && !interrupt.IsCancellationRequested; i += LocalReadsAtOnce)
                {
                    var isKnown = agreed.TryGetValue(keys[i], out var known) && known.Equals(await ReadAsync(local, keys[i], interrupt));
                    if ((isKnown ? known : await CompareAsync(local, leader, node, keys[i], when, interrupt)) is { } value)
                        (agreed[keys[i]], read) = (value, read + 1);
                    if (Stopwatch.GetElapsedTime(start).TotalNanoseconds > exam.ReadBudgetNs)
                        break;
                }

                return read;
            }));
            if (counts.Sum() > 0)
                examined(node, $"by local reads, {counts.Sum()} of {keys.Length} keys");
        }
    }

    /// <summary>
    /// A local read may be stale for a moment. Only a difference that lasts as long as a node may take to catch up counts.
    /// </summary>
    /// <returns>The value that clients read; null if the leader or the node did not respond.</returns>
    private async Task<Value?> CompareAsync(
        IClient local, IClient leader, string node, string key, string when, CancellationToken interrupt)
    {
        var start = Stopwatch.GetTimestamp();
        for (; !interrupt.IsCancellationRequested; await Task.Delay(RetryInterval, CancellationToken.None))
        {
            var waited = Stopwatch.GetElapsedTime(start);
            var (expected, found) = (await ReadAsync(leader, key, interrupt), await ReadAsync(local, key, interrupt));
            if (expected is not null && expected.Equals(found))
                return expected;
            if (waited < (expected is null || found is null ? limit / 10 : limit))
                continue;
            if (expected is null || found is null)
                return null;
            _keyDifference ??= new(key, $"{node} has {Shown(found)} in key {key} {when}, while clients read {Shown(expected)}");
            return expected;
        }

        return null;
    }

    private async Task<Value?> ReadAsync(IClient client, string key, CancellationToken interrupt)
    {
        using var deadline = interrupt.WithTimeout(limit);
        try
        {
            return (await client.InvokeAsync(workload.Read(key), deadline.Token).WaitAsync(deadline.Token) as Completion.Ok)?.Value;
        }
        catch (Exception) // A user's client may throw anything, which counts as no response.
        {
            return null;
        }
    }

    private static string Shown(Value value) =>
        value is Value.Nil ? "nothing" : $"{value}" is { Length: > MaxShown } text ? $"{text[..MaxShown]}..." : $"{value}";

    private sealed record KeyDifference(string Key, string Text);
}
