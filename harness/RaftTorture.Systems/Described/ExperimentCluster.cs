using System.Diagnostics;
using RaftTorture.Running;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Systems.Described;

/// <summary>Sends the requests and injects the faults of an experiment. It uses a target file's requests but ignores its rules.</summary>
internal sealed class ExperimentCluster(
    TargetFile target, ICluster cluster, IReadOnlyList<NodeEndpoint> all, CancellationToken cancellation) : IAsyncDisposable
{
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2), Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Long enough for followers to hear of the last commit.</summary>
    public static readonly TimeSpan RestTime = TimeSpan.FromMilliseconds(600);

    private readonly HashSet<NodeEndpoint> _away = [];

    /// <summary>A client program takes one request at a time.</summary>
    private readonly Dictionary<NodeEndpoint, (IClient Client, SemaphoreSlim Turn)> _programs = all.Index()
        .Where(_ => target.ClientPerformsOperations)
        .ToDictionary(each => each.Item, each => (cluster.OpenClient(new ProcessId(each.Index), each.Item.Node), new SemaphoreSlim(1)));

    private int _values;

    /// <summary>The file, with the headers that its requests need.</summary>
    public TargetFile Target { get; set; } = target;

    public IReadOnlyList<NodeEndpoint> All => all;

    /// <summary>The nodes that are not paused, killed or partitioned.</summary>
    public NodeEndpoint[] Running => [.. all.Except(_away)];

    /// <summary>The last value that was written and read back.</summary>
    public (string Key, string Value) Known { get; private set; } = ("", "");

    public bool Supports(FaultKind kind) => cluster.WhyUnsupported(kind) is null;

    public Task WaitAsync(TimeSpan time) => Task.Delay(time, cancellation);

    /// <summary>Retries until an attempt succeeds or the time is up. There is always at least one attempt.</summary>
    public async Task<bool> RepeatAsync(TimeSpan limit, Func<Task<bool>> tryAsync)
    {
        for (var start = Stopwatch.GetTimestamp(); !await tryAsync(); await WaitAsync(Interval / 2))
        {
            if (Stopwatch.GetElapsedTime(start) > limit)
                return false;
        }

        return true;
    }

    /// <summary>Sends one write to all nodes, and reads it back.</summary>
    public async Task<bool> TryWriteAsync()
    {
        var (key, value) = NewPair();
        await Task.WhenAll(Running.Select(node => WriteAsync(node, key, value)));
        await WaitAsync(Interval);
        var isStored = await IsReadAsync(key, value);
        Known = isStored ? (key, value) : Known;
        return isStored;
    }

    public Task<bool> AwaitServiceAsync() => RepeatAsync(Target.Ready.Within, TryWriteAsync);

    /// <summary>
    /// Whether a write may have taken effect. It is ruled out only by a read without the value between two successful reads of a known key.
    /// </summary>
    public async Task<bool> MayBeStoredAsync(string key, string value)
    {
        var isStored = false;
        var isSure = await RepeatAsync(AnswerTimeout, async () =>
        {
            var wasServed = await IsReadAsync(Known.Key, Known.Value);
            isStored = await IsReadAsync(key, value);
            return isStored || (wasServed && await IsReadAsync(Known.Key, Known.Value));
        });
        return isStored || !isSure;
    }

    public async Task PauseAllButAsync(IReadOnlyList<NodeEndpoint> running)
    {
        if (Running.Except(running).ToList() is [_, ..] paused)
            await cluster.ApplyAsync(new Fault.Pause([.. paused.Select(node => node.Node)]), cancellation);
        if (_away.Intersect(running).ToList() is [_, ..] resumed)
            await cluster.ApplyAsync(new Fault.Resume([.. resumed.Select(node => node.Node)]), cancellation);
        _away.Clear();
        _away.UnionWith(all.Except(running));
    }

    /// <summary>Applies a fault that makes one node unavailable, or the heal for that fault.</summary>
    /// <returns>Whether its effect was seen.</returns>
    public async Task<bool> ApplyAsync(Fault fault, NodeEndpoint node)
    {
        var effect = await cluster.ApplyAsync(fault, cancellation);
        _ = fault.IsHeal ? _away.Remove(node) : _away.Add(node);
        return effect.Confirmed;
    }

    /// <summary>Returns an unused key and value. All values have the same length, so that none is a substring of another.</summary>
    public (string Key, string Value) NewPair()
    {
        var number = Interlocked.Increment(ref _values);
        return ($"probe-{number}", $"{10_000 + number}-amber");
    }

    /// <returns>Null if there is no answer in time.</returns>
    public Task<HttpOutcome.Answered?> WriteAsync(NodeEndpoint node, string key, string value, TimeSpan? timeout = null) =>
        SendAsync(Functions.Write, node, key, value, timeout ?? AnswerTimeout);

    /// <inheritdoc cref="WriteAsync"/>
    public Task<HttpOutcome.Answered?> ReadAsync(NodeEndpoint node, string key) => SendAsync(Functions.Read, node, key, "", AnswerTimeout);

    /// <inheritdoc cref="WriteAsync"/>
    public Task<HttpOutcome.Answered?> DeleteAsync(NodeEndpoint node, string key) =>
        SendAsync(OptionalOperations.Delete, node, key, "", AnswerTimeout);

    /// <inheritdoc cref="WriteAsync"/>
    public Task<HttpOutcome.Answered?> CasAsync(NodeEndpoint node, string key, string expected, string revision, string value) =>
        SendAsync(Functions.Cas, node, key, value, AnswerTimeout, ("expected", expected), ("revision", revision));

    /// <summary>Returns the revision of a key, as the rules of <c>read</c> find it; empty if they find none.</summary>
    public async Task<string> ReadRevisionAsync(string key)
    {
        var answers = await Task.WhenAll(Running.Select(node => ReadAsync(node, key)));
        var (form, read) = (Target.Operations[Functions.Read], new Operation(Functions.Read, key, Value.Absent));
        return answers.OfType<HttpOutcome.Answered>().Max(answer => InterpretedAnswer.Of(form, read, answer).Reference) ?? "";
    }

    public async Task<StatusSample> AskStatusAsync(Moment moment)
    {
        var answers = await Task.WhenAll(Running.Select(async node =>
            (Node: node, Answer: await SendAsync(Target.Leader!.Request, node, NodeWords.Of(Target, node, all), AnswerTimeout))));
        return new(moment, answers.Where(each => each.Answer is not null).ToDictionary(each => each.Node, each => each.Answer!));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (client, _) in _programs.Values)
            await client.DisposeAsync();
    }

    private async Task<bool> IsReadAsync(string key, string value) =>
        (await Task.WhenAll(Running.Select(node => ReadAsync(node, key))))
        .Any(answer => answer is not null && AnswerInference.Contains(answer, value));

    private Task<HttpOutcome.Answered?> SendAsync(
        string f, NodeEndpoint node, string key, string value, TimeSpan timeout, params (string Name, string Text)[] more)
    {
        if (Target.ClientPerformsOperations)
            return AskProgramAsync(node, new Operation(f, key, f == Functions.Read ? Value.Absent : Value.Of(value)), timeout);
        var words = new Dictionary<string, string>(NodeWords.Of(Target, node, all))
        {
            ["key"] = key,
            ["value"] = value,
            ["process"] = $"{Target.Run.Requests.AddOrUpdate(default, 1, (_, last) => last + 1)}",
            ["request"] = "1",
        };
        foreach (var (name, text) in more)
            words[name] = text;
        return SendAsync(Target.Operations[f], node, words, timeout);
    }

    /// <summary>
    /// Runs an operation through the client program, and maps success to status 200 and anything else to 503. A program that has never
    /// answered may still be starting, so it gets a longer timeout.
    /// </summary>
    private async Task<HttpOutcome.Answered?> AskProgramAsync(NodeEndpoint node, Operation operation, TimeSpan timeout)
    {
        var (client, turn) = _programs[node];
        await turn.WaitAsync(cancellation);
        using var deadline = cancellation.WithTimeout(client is IClientProgram { HasAnswered: false } ? Target.Ready.Within : timeout);
        var result = await client.InvokeAsync(operation, deadline.Token);
        turn.Release();
        cancellation.ThrowIfCancellationRequested();
        return result is Completion.Ok ok
            ? new(200, $"{ok.Value}", null, null)
            : new(503, (result as Completion.Fail)?.Error ?? ((Completion.Unknown)result).Error, null, null);
    }

    private async Task<HttpOutcome.Answered?> SendAsync(
        OperationForm form, NodeEndpoint node, IReadOnlyDictionary<string, string> words, TimeSpan timeout)
    {
        using var deadline = cancellation.WithTimeout(timeout);
        using var http = new SingleSendHttp();
        var outcome = await form.SendAsync(http, node, words, deadline.Token);
        cancellation.ThrowIfCancellationRequested();
        return outcome as HttpOutcome.Answered;
    }
}
