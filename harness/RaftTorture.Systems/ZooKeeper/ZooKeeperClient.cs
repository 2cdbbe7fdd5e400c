using static RaftTorture.Systems.Described.OperationSyntax;

namespace RaftTorture.Systems.ZooKeeper;

/// <summary>A client that stays with one server. A register is a znode, and a cas is a write that requires the version that was read before.</summary>
/// <param name="authority">The server.</param>
/// <param name="isCurrent">Whether reads must see all earlier writes.</param>
internal sealed class ZooKeeperClient(string authority, bool isCurrent) : IClient
{
    /// <summary>The znode that is written before each linearizable read. No workload key has this name.</summary>
    private const string Barrier = "/raft-torture.barrier";

    private static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(4);

    private ZooKeeperSession? _session;

    /// <remarks>Without an answer the session is closed. Otherwise a late reply could be taken for the reply to the next request.</remarks>
    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline)
    {
        try
        {
            _session ??= await ZooKeeperSession.OpenAsync(authority, SessionTimeout, deadline);
        }
        catch (Exception silent) when (NoAnswerErrors.Is(silent))
        {
            return new Completion.Fail(silent is OperationCanceledException ? "no session in time" : silent.Message);
        }

        try
        {
            return await PerformAsync(_session, operation, deadline);
        }
        catch (Exception silent) when (NoAnswerErrors.Is(silent))
        {
            _session.Dispose();
            _session = null;
            return Unclear(operation, silent is OperationCanceledException ? "no answer in time" : silent.Message);
        }
    }

    public ValueTask DisposeAsync()
    {
        _session?.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <exception cref="ArgumentException">A znode cannot hold this value, or there is no such operation. The workload does not fit.</exception>
    private Task<Completion> PerformAsync(ZooKeeperSession session, Operation operation, CancellationToken deadline)
    {
        var path = $"/{operation.Key}";
        return operation switch
        {
            { F: Functions.Read } => ReadAsync(session, path, deadline),
            { F: Functions.Write } => WriteAsync(session, path, operation.Value, deadline),
            { F: Functions.Cas, Value: Value.Items { Content: [Value.Nil, var next] } } => CreateAsync(session, path, operation.Value, next, deadline),
            { F: Functions.Cas, Value: Value.Items { Content: [var expected, var next] } } => CasAsync(session, path, (expected, next), deadline),
            _ => throw new ArgumentException($"zookeeper has no operation {operation}"),
        };
    }

    private async Task<Completion> ReadAsync(ZooKeeperSession session, string path, CancellationToken deadline) =>
        new Completion.Ok(ValueText.Read((await LookAsync(session, path, deadline))?.Text, ValueShape.Scalar));

    /// <summary>
    /// Sets a znode, or creates it if it is missing. At most the last request has an effect, because rejected requests change nothing.
    /// </summary>
    private static async Task<Completion> WriteAsync(ZooKeeperSession session, string path, Value value, CancellationToken deadline)
    {
        var text = ValueText.Scalar(value);
        var error = await session.SetAsync(path, text, version: -1, deadline);
        if (error == ZooKeeperError.NoNode)
            error = await session.CreateAsync(path, text, deadline);
        if (error == ZooKeeperError.NodeExists)
            error = await session.SetAsync(path, text, version: -1, deadline);
        ZooKeeperError.Demand(error);
        return new Completion.Ok(value);
    }

    /// <summary>Znodes are never deleted, so an existing one always holds a value.</summary>
    private static async Task<Completion> CreateAsync(ZooKeeperSession session, string path, Value cas, Value next, CancellationToken deadline)
    {
        var error = await session.CreateAsync(path, ValueText.Scalar(next), deadline);
        if (error == ZooKeeperError.NodeExists)
            return new Completion.Fail(HistoryEvent.CasMiss);
        ZooKeeperError.Demand(error);
        return new Completion.Ok(cas);
    }

    /// <summary>
    /// If the znode changes between the read and the write, the cas fails. It is not reported as a miss, because no other value was observed.
    /// </summary>
    private async Task<Completion> CasAsync(ZooKeeperSession session, string path, (Value Expected, Value Next) cas, CancellationToken deadline)
    {
        var found = await LookAsync(session, path, deadline);
        var seen = ValueText.Read(found?.Text, ValueShape.Scalar);
        if (found is not { } held || !seen.Equals(cas.Expected))
            return new Completion.Fail(HistoryEvent.CasMiss, seen);
        var error = await session.SetAsync(path, ValueText.Scalar(cas.Next), held.Version, deadline);
        if (error == ZooKeeperError.BadVersion)
            return new Completion.Fail(Completion.Conflict);
        ZooKeeperError.Demand(error);
        return new Completion.Ok(Value.Cas(cas.Expected, cas.Next));
    }

    /// <remarks>
    /// A server answers a session's write only after it has applied all earlier ones, and the write needs a quorum. ZooKeeper's <c>sync</c> needs none: a
    /// leader that was paused answers it before it learns that it was replaced.
    /// </remarks>
    private async Task<(string Text, int Version)?> LookAsync(ZooKeeperSession session, string path, CancellationToken deadline)
    {
        if (isCurrent)
            await WriteAsync(session, Barrier, Value.Of("-"), deadline);
        return await session.GetAsync(path, deadline);
    }
}
