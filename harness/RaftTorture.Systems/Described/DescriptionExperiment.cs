using System.Diagnostics;
using RaftTorture.Scenarios.Faults;
using static RaftTorture.Systems.Described.ExperimentCluster;

namespace RaftTorture.Systems.Described;

/// <summary>Sends reads and writes to a running cluster, with and without a leader, and records each response and its effect.</summary>
/// <remarks><see cref="AnswerInference"/> and <see cref="StatusInference"/> say what the answers mean.</remarks>
internal sealed class DescriptionExperiment(ExperimentCluster cluster)
{
    private const string ContentType = "Content-Type", AbsentKey = "probe-0";

    private const int MaxOpenWrites = 100;

    private static readonly string[] ContentTypes = ["application/json", "application/x-www-form-urlencoded", "text/plain"];

    /// <summary>
    /// Long enough for most followers to time out on their leader, and for a deposed leader to answer its pending writes, respectively.
    /// </summary>
    private static readonly TimeSpan LeaderlessTime = TimeSpan.FromSeconds(3), OpenWriteTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A write that has no answer within this time was not refused outright.</summary>
    private static readonly TimeSpan RefusalTime = TimeSpan.FromMilliseconds(120);

    private readonly List<Exchange> _exchanges = [];

    /// <summary>The target file as the user wrote it.</summary>
    private readonly TargetFile _written = cluster.Target;

    private readonly StatusExperiment? _status = cluster.Target.Leader is null ? null : new(cluster);

    /// <summary>
    /// Whether an experiment can infer anything. A client program's answers need no rules, so only its status page is left to infer.
    /// </summary>
    public static bool IsPossible(TargetFile target) => !target.ClientPerformsOperations
        ? target.Operations.ContainsKey(Functions.Read) && target.Operations.ContainsKey(Functions.Write)
        : target is { ClientHasRegisters: true, Leader: not null };

    public async Task<DescriptionProposal> RunAsync()
    {
        if (await FindServiceAsync() is [_, ..] problems)
            return new([], problems);

        // Nodes may still be joining.
        await cluster.WaitAsync(2 * RestTime);
        await AskEachAsync();
        await (_status?.SampleCalmAsync() ?? Task.CompletedTask);
        var deletes = _written.Operations.ContainsKey(OptionalOperations.Delete) ? await DeleteAtEachAsync() : [];
        var swaps = _written.Operations.GetValueOrDefault(Functions.Cas) is { Answers: [] } ? await CasAtEachAsync() : [];
        if (cluster.Supports(FaultKind.Pause))
            await ChangeLeaderAsync();

        // A leader may lose its role just before it is cut off.
        var wasDeposed = !_written.ClientPerformsOperations && cluster.Supports(FaultKind.Partition)
            && await cluster.RepeatAsync(OpenWriteTimeout, DeposeAsync);
        await FindEffectsAsync(from: 0);
        await (_status?.RestartBehindAsync() ?? Task.CompletedTask);
        _exchanges.AddRange([.. deletes, .. swaps]);
        return DescriptionWriter.Propose(_written, cluster.Target, cluster.All, _exchanges, _status?.Samples ?? [], wasDeposed);
    }

    /// <summary>Writes until a value is read back, and tries content types if the file names none.</summary>
    /// <returns>Empty after a success, or else what the nodes have answered.</returns>
    private async Task<string[]> FindServiceAsync()
    {
        TargetFile[] variants = [_written, .. ContentTypes.Select(WithContentType).Where(variant => variant != _written)];
        var attempts = 0;
        if (await cluster.RepeatAsync(_written.Ready.Within, () => IsServedAsync(variants[attempts++ % variants.Length])))
        {
            // The attempt without the header may have failed only because of an election, so try it again.
            var served = cluster.Target;
            if (served != _written && !await cluster.RepeatAsync(LeaderlessTime, () => IsServedAsync(_written)))
                cluster.Target = served;
            return [];
        }

        var ((key, value), all) = (cluster.NewPair(), cluster.All);
        var writes = await Task.WhenAll(all.Select(node => cluster.WriteAsync(node, key, value)));
        var reads = await Task.WhenAll(all.Select(node => cluster.ReadAsync(node, key)));
        var suspect = _written.ClientPerformsOperations ? "the client program"
            : _written.Operations[Functions.Write].Grpc is null ? "'request' and 'body' of 'read' and 'write'"
            : "'grpc' and 'body' of 'read' and 'write', and that the port serves gRPC without TLS";
        return
        [
            $"no written value could be read back within {_written.Ready.Within.TotalSeconds} s: check {suspect}",
            .. all.Select((node, n) => $"{node.Node} answers a write with {Quote(writes[n])}, and a read with {Quote(reads[n])}"),
        ];

        Task<bool> IsServedAsync(TargetFile variant)
        {
            cluster.Target = variant;
            return cluster.TryWriteAsync();
        }

        string Quote(HttpOutcome.Answered? answer) =>
            answer is null ? "nothing" : $"'{(_written.ClientPerformsOperations ? answer.Body : answer.Quote())}'";
    }

    /// <returns>The file with this content type on each request that has a body and lacks the header; the same instance if there is
    /// none.</returns>
    private TargetFile WithContentType(string type)
    {
        var lacking = _written.Operations.Where(each => each.Key != Functions.Txn
            && each.Value is { Body: not null, Grpc: null }
            && !each.Value.Headers.Keys.Contains(ContentType, StringComparer.OrdinalIgnoreCase));
        return lacking.Aggregate(_written, (file, each) => file with
        {
            Operations = file.Operations.SetItem(each.Key, each.Value with { Headers = each.Value.Headers.Add(ContentType, type) }),
        });
    }

    /// <summary>
    /// Sends each node a write, a read of an existing key, and a read of an absent key. Retries if no write was stored, as during an
    /// election.
    /// </summary>
    /// <returns>The only node whose write was stored; null if there is no such node.</returns>
    private async Task<NodeEndpoint?> AskEachAsync()
    {
        var servers = new List<NodeEndpoint>();
        await cluster.RepeatAsync(LeaderlessTime, async () =>
        {
            var from = _exchanges.Count;
            foreach (var node in cluster.Running)
            {
                await RecordAsync(Moment.Calm, node);
                await RecordAbsentAsync(node);
            }

            await cluster.WaitAsync(Interval);
            await FindEffectsAsync(from);
            servers = [.. _exchanges.Skip(from).Where(each => each.HadEffect).Select(each => each.Node)];
            return servers.Count > 0;
        });
        return servers is [var only] ? only : null;
    }

    /// <summary>Asks each node to delete a key, and reads whether the key is gone.</summary>
    private async Task<List<Exchange>> DeleteAtEachAsync()
    {
        var deletes = new List<Exchange>();
        foreach (var node in cluster.All)
        {
            // Write a newer key first. It replaces this one as the key that shows whether reads succeed.
            var (key, value) = cluster.Known;
            if (!await cluster.AwaitServiceAsync() || await cluster.DeleteAsync(node, key) is not { } answer)
                continue;
            await cluster.WaitAsync(RestTime);
            var isGone = !await cluster.MayBeStoredAsync(key, value);
            deletes.Add(new(IsWrite: true, Moment.Calm, node, key, null, answer) { HadEffect = isGone });
        }

        return deletes;
    }

    /// <summary>
    /// Sends each node a compare-and-set that should succeed, then one whose expected value is outdated, and one for an absent key.
    /// </summary>
    private async Task<List<Exchange>> CasAtEachAsync()
    {
        var swaps = new List<Exchange>();
        foreach (var node in cluster.All)
        {
            var (key, expected) = cluster.Known;
            if (!await cluster.AwaitServiceAsync())
                continue;
            var revision = await cluster.ReadRevisionAsync(key);
            var isServed = false;
            foreach (var each in (string[])[key, key, cluster.NewPair().Key])
            {
                var value = cluster.NewPair().Value;
                if (await cluster.CasAsync(node, each, expected, revision, value) is not { } answer)
                    break;
                await cluster.WaitAsync(Interval);
                var hadEffect = await cluster.MayBeStoredAsync(each, value);
                swaps.Add(new(IsWrite: true, Moment.Calm, node, each, value, answer)
                {
                    Operation = Functions.Cas,
                    HadEffect = hadEffect,
                    IsMiss = isServed && !hadEffect,
                });
                isServed |= hadEffect;
            }
        }

        return swaps;
    }

    private async Task FindEffectsAsync(int from)
    {
        foreach (var write in _exchanges.Skip(from).Where(each => each is { IsWrite: true, HadEffect: false }))
            write.HadEffect = await cluster.MayBeStoredAsync(write.Key, write.Value!);
    }

    private async Task<NodeEndpoint?> FindLeaderAsync() =>
        (_status is null ? null : await _status.FindLeaderAsync()) ?? await AskEachAsync();

    /// <summary>Pauses the leader and a follower, then only the leader, and finally every node except the new leader.</summary>
    private async Task ChangeLeaderAsync()
    {
        var (guess, all) = (await FindLeaderAsync(), cluster.All);
        foreach (var old in all.OrderBy(node => node != guess))
        {
            if (old == guess)
                await AskAloneAsync(all.First(node => node != old));
            await cluster.PauseAllButAsync([.. all.Where(node => node != old)]);
            if (!await cluster.AwaitServiceAsync())
                break;
            await cluster.WaitAsync(RestTime);
            await AskEachAsync();
            await (_status?.SampleAsync(Moment.OneStopped) ?? Task.CompletedTask);
            if (await FindLeaderAsync() is { } next)
                await StallAsync(next);
            if (_status is null || _status.Inference.Find() is not null)
                break;
        }

        await cluster.PauseAllButAsync(all);
        await cluster.AwaitServiceAsync();
    }

    private async Task AskAloneAsync(NodeEndpoint follower)
    {
        await cluster.PauseAllButAsync([follower]);
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < LeaderlessTime; await cluster.WaitAsync(2 * Interval))
            await RecordAsync(Moment.Leaderless, follower);
        await (_status?.LookAsync(Moment.Leaderless) ?? Task.CompletedTask);
    }

    /// <summary>
    /// Sends a write to a leader that has no majority. Its response cannot be a definite outcome, and a status field that rises meanwhile
    /// cannot be the applied index.
    /// </summary>
    private async Task StallAsync(NodeEndpoint leader)
    {
        await cluster.PauseAllButAsync([leader]);
        await (_status?.LookAsync(Moment.NoMajority) ?? Task.CompletedTask);
        var asking = RecordAsync(Moment.NoMajority, leader);
        await cluster.WaitAsync(Interval);
        await (_status?.LookAsync(Moment.NoMajority) ?? Task.CompletedTask);
        await asking;
    }

    /// <summary>
    /// Partitions the leader until a new one is elected, and records its responses to the writes that are pending meanwhile.
    /// </summary>
    /// <returns>Whether a write was pending, a new leader was elected, and the cluster recovered.</returns>
    private async Task<bool> DeposeAsync()
    {
        if (await FindLeaderAsync() is not { } leader)
            return false;
        var links = cluster.All.Where(node => node != leader)
            .SelectMany(node => (Link[])[new(leader.Node, node.Node), new(node.Node, leader.Node)]);
        using var stop = new CancellationTokenSource();
        var cutting = cluster.ApplyAsync(new Fault.Partition("leader", [.. links]), leader);
        var writing = KeepWriteOpenAsync(leader, cutting, stop.Token);
        var hasSuccessor = await cutting && await cluster.AwaitServiceAsync();
        await cluster.ApplyAsync(new Fault.HealPartition(), leader);
        stop.CancelAfter(LeaderlessTime);
        var open = await writing;
        _exchanges.AddRange(open.OfType<Exchange>().GroupBy(AnswerInference.KindOf).SelectMany(same => same.Take(3)));
        return await cluster.AwaitServiceAsync() && hasSuccessor && open.Count > 0;
    }

    /// <summary>
    /// Keeps sending writes until the node rejects one immediately. A recent write is therefore pending when the node steps down, however
    /// short its own request timeout is.
    /// </summary>
    /// <returns>The writes that the node left pending, or accepted while partitioned. An element is null if its write got no
    /// response.</returns>
    private async Task<List<Exchange?>> KeepWriteOpenAsync(NodeEndpoint leader, Task cutting, CancellationToken stop)
    {
        var open = new List<Task<Exchange?>>();
        while (!stop.IsCancellationRequested && open.Count < MaxOpenWrites)
        {
            var (isCutOff, write) = (cutting.IsCompleted, SendAsync());
            await cluster.WaitAsync(RefusalTime);
            if (!write.IsCompleted || (isCutOff && await write is { } taken && _exchanges.Exists(each => IsSameSuccess(each, taken))))
                open.Add(write);
            else if (isCutOff)
                break;
        }

        return [.. await Task.WhenAll(open)];

        async Task<Exchange?> SendAsync()
        {
            var (key, value) = cluster.NewPair();
            var answer = await cluster.WriteAsync(leader, key, value, OpenWriteTimeout);
            return answer is null ? null : new Exchange(IsWrite: true, Moment.Deposed, leader, key, value, answer);
        }

        static bool IsSameSuccess(Exchange earlier, Exchange write) =>
            earlier is { HadEffect: true, Moment: Moment.Calm } && AnswerInference.KindOf(earlier) == AnswerInference.KindOf(write);
    }

    /// <summary>Records what a node answers to a write of a new key, and to a read of an old one.</summary>
    private async Task RecordAsync(Moment moment, NodeEndpoint node)
    {
        var ((key, value), known) = (cluster.NewPair(), cluster.Known);
        var writing = cluster.WriteAsync(node, key, value);
        if (await cluster.ReadAsync(node, known.Key) is { } read)
            _exchanges.Add(new Exchange(IsWrite: false, moment, node, known.Key, known.Value, read));
        if (await writing is { } answer)
            _exchanges.Add(new Exchange(IsWrite: true, moment, node, key, value, answer));
    }

    /// <summary>
    /// Records the response for an absent key, but only if the node's next read succeeds. Otherwise it may be a rejection.
    /// </summary>
    private async Task RecordAbsentAsync(NodeEndpoint node)
    {
        if (await cluster.ReadAsync(node, AbsentKey) is { } answer
            && await cluster.ReadAsync(node, cluster.Known.Key) is { } next && AnswerInference.Contains(next, cluster.Known.Value))
        {
            _exchanges.Add(new Exchange(IsWrite: false, Moment.Calm, node, AbsentKey, null, answer));
        }
    }
}

/// <summary>The state of the cluster in which a node has answered.</summary>
internal enum Moment
{
    /// <summary>The cluster is healthy and accepts requests.</summary>
    Calm,

    /// <summary>Only one follower runs.</summary>
    Leaderless,

    /// <summary>One node, probably the former leader, is paused, and the others accept requests. Used only for status samples.</summary>
    OneStopped,

    /// <summary>Only the leader runs.</summary>
    NoMajority,

    /// <summary>The leader is partitioned and deposed while the write is pending.</summary>
    Deposed,

    /// <summary>The cluster handles many writes while a follower is down. Used only for status samples.</summary>
    Loaded,

    /// <summary>The follower that was down has restarted and had time to catch up. Used only for status samples.</summary>
    Restarted,
}

/// <summary>An operation on a register, and the answer to it.</summary>
/// <param name="Value">The value that was written, or that a read should return; null for an absent key and for a delete.</param>
internal sealed record Exchange(bool IsWrite, Moment Moment, NodeEndpoint Node, string Key, string? Value, HttpOutcome.Answered Answer)
{
    /// <summary>False only if the value of a write was later seen to be absent.</summary>
    public bool HadEffect { get; set; }

    /// <summary>Whether it is a compare-and-set that had no effect on a node that had just accepted one.</summary>
    public bool IsMiss { get; init; }

    /// <summary>Its name in <see cref="TargetFile.Operations"/>.</summary>
    public string Operation
    {
        get => field ?? (!IsWrite ? Functions.Read : Value is null ? OptionalOperations.Delete : Functions.Write);
        init;
    }
}
