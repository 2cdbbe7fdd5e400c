using System.Diagnostics;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Http;

namespace RaftTorture.Systems.Described;

/// <summary>
/// Writes, reads and asks for the status of a running cluster, with and without a leader, and records the answers as they come. It uses
/// only the requests of the target file, and none of its rules.
/// </summary>
/// <remarks><see cref="AnswerInference"/> and <see cref="StatusInference"/> say what the answers mean.</remarks>
internal sealed class DescriptionExperiment(TargetFile target, ICluster cluster, IReadOnlyList<NodeEndpoint> all)
{
    private const string ContentType = "Content-Type", AbsentKey = "probe-0";

    private static readonly string[] ContentTypes = ["application/json", "application/x-www-form-urlencoded", "text/plain"];

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2), Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Long enough for followers to hear of the last commit; and for most of them to miss their leader.</summary>
    private static readonly TimeSpan RestTime = TimeSpan.FromMilliseconds(600), LeaderlessTime = TimeSpan.FromSeconds(3);

    private readonly List<Exchange> _exchanges = [];
    private readonly List<StatusSample> _samples = [];
    private readonly HashSet<NodeEndpoint> _stopped = [];

    /// <summary>The file as it is.</summary>
    private readonly TargetFile _written = target;

    /// <summary>The same with the headers that its requests need.</summary>
    private TargetFile _working = target;
    private (string Key, string Value) _known = ("", "");
    private int _values;

    private NodeEndpoint[] Running => [.. all.Except(_stopped)];

    private bool CanPause => cluster.WhyUnsupported(FaultKind.Pause) is null;

    public async Task<DescriptionProposal> RunAsync(CancellationToken cancellation)
    {
        if (await FindServiceAsync(cancellation) is [_, ..] problems)
            return new([], problems);

        // Nodes may still be joining.
        await Task.Delay(2 * RestTime, cancellation);
        await AskEachAsync(cancellation);
        for (var sample = 0; sample < StatusInference.CalmSamples; sample++)
            await SampleAsync(Moment.Calm, cancellation);
        if (CanPause)
            await ChangeLeaderAsync(cancellation);
        foreach (var write in _exchanges.Where(each => each is { IsWrite: true, HadEffect: false }).ToList())
            write.HadEffect = await IsStoredAsync(write.Key, write.Value!, cancellation);
        return DescriptionWriter.Propose(_written, _working, all, _exchanges, _samples);
    }

    /// <summary>Writes until a value is read back, and tries content types if the file names none.</summary>
    /// <returns>Empty after a success, or else what the nodes have answered.</returns>
    private async Task<string[]> FindServiceAsync(CancellationToken cancellation)
    {
        TargetFile[] variants = [_written, .. ContentTypes.Select(WithContentType).Where(variant => variant != _written)];
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < _written.Ready.Within;)
        {
            foreach (var variant in variants)
            {
                if (!await IsServedAsync(variant))
                    continue;

                // The leader may have been elected just now.
                _working = variant == _written || await IsServedAsync(_written) ? _written : variant;
                return [];
            }
        }

        var (key, value) = NewPair();
        var writes = await Task.WhenAll(all.Select(node => SendAsync(Functions.Write, node, key, value, cancellation)));
        var reads = await Task.WhenAll(all.Select(node => SendAsync(Functions.Read, node, key, null, cancellation)));
        return
        [
            $"no value that was written could be read within {_written.Ready.Within.TotalSeconds} s: check 'request' and 'body' of both",
            .. all.Select((node, n) => $"{node.Node} answers a write with {Quote(writes[n])}, and a read with {Quote(reads[n])}"),
        ];

        async Task<bool> IsServedAsync(TargetFile variant)
        {
            _working = variant;
            return await TryWriteAsync(cancellation);
        }

        static string Quote(HttpOutcome.Answered? answer) => answer is null ? "nothing" : $"'{answer.Quote()}'";
    }

    /// <returns>The file itself if no request with a body lacks that header.</returns>
    private TargetFile WithContentType(string type)
    {
        var lacking = _written.Operations.Where(each => each.Key is Functions.Read or Functions.Write && each.Value.Body is not null
            && !each.Value.Headers.Keys.Contains(ContentType, StringComparer.OrdinalIgnoreCase));
        return lacking.Aggregate(_written, (file, each) => file with
        {
            Operations = file.Operations.SetItem(each.Key, each.Value with { Headers = each.Value.Headers.Add(ContentType, type) }),
        });
    }

    /// <summary>Sends one write to all nodes, and reads it back. Nothing is recorded, because it is not known who has served it.</summary>
    private async Task<bool> TryWriteAsync(CancellationToken cancellation)
    {
        var (key, value) = NewPair();
        await Task.WhenAll(Running.Select(node => SendAsync(Functions.Write, node, key, value, cancellation)));
        await Task.Delay(Interval, cancellation);
        var isStored = await IsStoredAsync(key, value, cancellation);
        _known = isStored ? (key, value) : _known;
        return isStored;
    }

    private async Task<bool> AwaitServiceAsync(CancellationToken cancellation)
    {
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < _written.Ready.Within;)
        {
            if (await TryWriteAsync(cancellation))
                return true;
        }

        return false;
    }

    /// <summary>Each node of a cluster that serves gets a write, a read of an old key, and one of an absent key.</summary>
    private async Task AskEachAsync(CancellationToken cancellation)
    {
        foreach (var node in Running)
        {
            await RecordAsync(Moment.Calm, node, cancellation);
            await RecordReadAsync(Moment.Calm, node, AbsentKey, null, cancellation);
        }

        await Task.Delay(Interval, cancellation);
        foreach (var write in _exchanges.Where(each => each is { IsWrite: true, HadEffect: false, Moment: Moment.Calm }).ToList())
            write.HadEffect = await IsStoredAsync(write.Key, write.Value!, cancellation);
    }

    /// <summary>Stops the leader and one more node, then only the leader, and at last all but its successor.</summary>
    private async Task ChangeLeaderAsync(CancellationToken cancellation)
    {
        var guess = StatusInference.GuessLeader(_working, all, _samples) ?? SoleServer(from: 0);
        foreach (var old in all.OrderBy(node => node != guess))
        {
            var (lone, from) = (all.First(node => node != old), _exchanges.Count);
            await StopAllButAsync([lone], cancellation);
            for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < LeaderlessTime && old == guess;)
            {
                await RecordAsync(Moment.Leaderless, lone, cancellation);
                await Task.Delay(2 * Interval, cancellation);
            }

            await StopAllButAsync([.. all.Where(node => node != old)], cancellation);
            if (!await AwaitServiceAsync(cancellation))
                break;
            await Task.Delay(RestTime, cancellation);
            await AskEachAsync(cancellation);
            await SampleAsync(Moment.OneStopped, cancellation);
            if ((StatusInference.GuessLeader(_working, all, _samples) ?? SoleServer(from)) is { } next && next != old)
                await StallAsync(next, cancellation);
            if (_working.Leader is null || StatusInference.Find(_working, all, _samples) is not null)
                break;
        }

        await StopAllButAsync(all, cancellation);
        await AwaitServiceAsync(cancellation);
    }

    /// <summary>A leader without a majority gets a write. What it answers leaves the outcome open, and what rises is not applied.</summary>
    private async Task StallAsync(NodeEndpoint leader, CancellationToken cancellation)
    {
        await StopAllButAsync([leader], cancellation);
        var asking = RecordAsync(Moment.NoMajority, leader, cancellation);
        await Task.Delay(Interval, cancellation);
        _samples.Add(new(Moment.NoMajority, await AskStatusAsync(cancellation)));
        await asking;
    }

    /// <summary>The only node whose writes were stored, since an exchange; null if there is no such node.</summary>
    private NodeEndpoint? SoleServer(int from) => _exchanges.Skip(from).Where(each => each is { HadEffect: true, Moment: Moment.Calm })
        .Select(each => each.Node).Distinct().ToArray() is [var only] ? only : null;

    private async Task StopAllButAsync(IReadOnlyList<NodeEndpoint> running, CancellationToken cancellation)
    {
        if (Running.Except(running).ToList() is [_, ..] paused)
            await cluster.ApplyAsync(new Fault.Pause([.. paused.Select(node => node.Node)]), cancellation);
        if (_stopped.Intersect(running).ToList() is [_, ..] resumed)
            await cluster.ApplyAsync(new Fault.Resume([.. resumed.Select(node => node.Node)]), cancellation);
        _stopped.Clear();
        _stopped.UnionWith(all.Except(running));
    }

    /// <summary>Overwrites one key, so that a count of the keys is not taken for an index, and asks each node for its status.</summary>
    private async Task SampleAsync(Moment moment, CancellationToken cancellation)
    {
        if (_working.Leader is null)
            return;
        for (var write = 0; write < StatusInference.WritesOfSample; write++)
        {
            var value = NewPair().Value;
            await Task.WhenAll(Running.Select(node => SendAsync(Functions.Write, node, "probe-status", value, cancellation)));
        }

        await Task.Delay(RestTime, cancellation);
        _samples.Add(new(moment, await AskStatusAsync(cancellation)));
    }

    private async Task<Dictionary<NodeEndpoint, HttpOutcome.Answered>> AskStatusAsync(CancellationToken cancellation)
    {
        var answers = new Dictionary<NodeEndpoint, HttpOutcome.Answered>();
        foreach (var node in _working.Leader is null ? [] : Running)
        {
            if (await SendAsync(_working.Leader!.Request, node, NodeWords.Of(_working, node, all), cancellation) is { } answer)
                answers[node] = answer;
        }

        return answers;
    }

    /// <summary>Records what a node answers to a write of a new key, and to a read of an old one.</summary>
    private async Task RecordAsync(Moment moment, NodeEndpoint node, CancellationToken cancellation)
    {
        var (key, value) = NewPair();
        var writing = SendAsync(Functions.Write, node, key, value, cancellation);
        await RecordReadAsync(moment, node, _known.Key, _known.Value, cancellation);
        if (await writing is { } answer)
            _exchanges.Add(new Exchange(IsWrite: true, moment, node, key, value, answer));
    }

    private async Task RecordReadAsync(Moment moment, NodeEndpoint node, string key, string? value, CancellationToken cancellation)
    {
        if (await SendAsync(Functions.Read, node, key, null, cancellation) is { } answer)
            _exchanges.Add(new Exchange(IsWrite: false, moment, node, key, value, answer));
    }

    private async Task<bool> IsStoredAsync(string key, string value, CancellationToken cancellation) =>
        (await Task.WhenAll(Running.Select(node => SendAsync(Functions.Read, node, key, null, cancellation))))
        .Any(answer => answer is not null && AnswerInference.Contains(answer, value));

    /// <summary>All values have one length, so that none is a part of another.</summary>
    private (string Key, string Value) NewPair() => ($"probe-{++_values}", $"{1000 + _values}-amber");

    private Task<HttpOutcome.Answered?> SendAsync(string f, NodeEndpoint node, string key, string? value, CancellationToken cancellation)
    {
        var words = new Dictionary<string, string>(NodeWords.Of(_working, node, all))
        {
            ["key"] = key,
            ["value"] = value ?? "",
            ["process"] = $"{_written.Run.Requests.AddOrUpdate(default, 1, (_, last) => last + 1)}",
            ["request"] = "1",
        };
        return SendAsync(_working.Operations[f], node, words, cancellation);
    }

    /// <returns>Null if there is no answer in time.</returns>
    private static async Task<HttpOutcome.Answered?> SendAsync(
        OperationForm form, NodeEndpoint node, IReadOnlyDictionary<string, string> words, CancellationToken cancellation)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(AnswerTimeout);
        using var http = new SingleSendHttp();
        var outcome = await http.SendAsync(form.RequestTo(node.ReachOf(form.Port), words), deadline.Token);
        cancellation.ThrowIfCancellationRequested();
        return outcome as HttpOutcome.Answered;
    }
}

/// <summary>The state of the cluster in which a node has answered.</summary>
internal enum Moment
{
    /// <summary>The cluster serves.</summary>
    Calm,

    /// <summary>Only one follower runs.</summary>
    Leaderless,

    /// <summary>The cluster serves without one node, which has probably led it before. Only for a status.</summary>
    OneStopped,

    /// <summary>Only the leader runs.</summary>
    NoMajority,
}

/// <summary>A read or a write, and the answer to it.</summary>
/// <param name="Value">What was written, or what the key of a read has; null for an absent key.</param>
internal sealed record Exchange(bool IsWrite, Moment Moment, NodeEndpoint Node, string Key, string? Value, HttpOutcome.Answered Answer)
{
    /// <summary>Whether the value of a write was read later.</summary>
    public bool HadEffect { get; set; }
}

/// <summary>The status of each node that has answered at one time.</summary>
internal sealed record StatusSample(Moment Moment, IReadOnlyDictionary<NodeEndpoint, HttpOutcome.Answered> Answers);
