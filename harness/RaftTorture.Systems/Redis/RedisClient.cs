using static RaftTorture.Systems.Described.OperationSyntax;

namespace RaftTorture.Systems.Redis;

/// <summary>
/// A client of Redis Sentinel. For each operation it asks the same sentinel for the master, and sends the operation there.
/// </summary>
/// <param name="askMasterAsync">Returns the address of the master. Throws like a connection attempt.</param>
/// <param name="shape">What the workload stores in a key.</param>
/// <param name="waits">Whether a write counts as successful only after a replica has it.</param>
internal sealed class RedisClient(Func<CancellationToken, Task<string>> askMasterAsync, ValueShape shape, bool waits) : IClient
{
    private const int ReplicaTimeoutMs = 1000;

    /// <summary>In Lua, a missing key and an omitted argument are both false. On a mismatch the script returns the value found, in a list.</summary>
    private const string Cas =
        """
        local seen = redis.call('GET', KEYS[1])
        if seen ~= (ARGV[2] or false) then return {seen} end
        redis.call('SET', KEYS[1], ARGV[1])
        return 1
        """;

    /// <summary>Errors with which a server refuses a command before it executes anything.</summary>
    private static readonly ImmutableArray<string> Refusals = ["READONLY", "LOADING", "MASTERDOWN", "MISCONF", "NOREPLICAS", "OOM"];

    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline)
    {
        RespConnection connection;
        try
        {
            connection = await RespConnection.OpenAsync(await askMasterAsync(deadline), deadline);
        }
        catch (Exception silent) when (NoAnswerErrors.Is(silent))
        {
            return new Completion.Fail(silent.Message);
        }

        using (connection)
        {
            try
            {
                var completion = CompletionOf(operation, await connection.AskAsync(deadline, CommandOf(operation)), shape);
                return waits && completion is Completion.Ok && operation.F != Functions.Read ? await WaitAsync(connection, completion, deadline) : completion;
            }
            catch (Exception silent) when (NoAnswerErrors.Is(silent))
            {
                return Unclear(operation, silent is OperationCanceledException ? "no answer in time" : silent.Message);
            }
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <exception cref="ArgumentException">A key cannot hold this value, or Redis has no such operation. The workload does not fit.</exception>
    internal static ImmutableArray<string> CommandOf(Operation operation) => operation switch
    {
        { F: Functions.Read } => ["GET", operation.Key],
        { F: Functions.Write } => ["SET", operation.Key, ValueText.Scalar(operation.Value)],
        { F: Functions.Append or Functions.Add } => ["APPEND", operation.Key, ValueText.Element(operation.Value)],
        { F: Functions.Increment } => ["INCR", operation.Key],
        { F: Functions.Cas, Value: Value.Items { Content: [Value.Nil, var next] } } => ["EVAL", Cas, "1", operation.Key, ValueText.Scalar(next)],
        { F: Functions.Cas, Value: Value.Items { Content: [var expected, var next] } } =>
            ["EVAL", Cas, "1", operation.Key, ValueText.Scalar(next), ValueText.Scalar(expected)],
        _ => throw new ArgumentException($"redis has no operation {operation}"),
    };

    /// <summary>Interprets a reply. If it is not understood, the outcome is unknown.</summary>
    internal static Completion CompletionOf(Operation operation, RespReply reply, ValueShape shape) => (operation.F, reply) switch
    {
        (Functions.Read, RespReply.Text found) => new Completion.Ok(ValueText.Read(found.Content, shape)),
        (Functions.Write, RespReply.Text { Content: "OK" }) => new Completion.Ok(operation.Value),
        (Functions.Append or Functions.Add or Functions.Increment, RespReply.Number) => new Completion.Ok(operation.Value),
        (Functions.Cas, RespReply.Number) => new Completion.Ok(operation.Value),
        (Functions.Cas, RespReply.Items { Content: [RespReply.Text found] }) => new Completion.Fail(HistoryEvent.CasMiss, ValueText.Read(found.Content, shape)),
        (_, RespReply.Error error) when Refusals.Contains(error.Words.Split(' ')[0]) => new Completion.Fail(error.Words),
        _ => Unclear(operation, $"{reply}"),
    };

    private static async Task<Completion> WaitAsync(RespConnection connection, Completion done, CancellationToken deadline) =>
        await connection.AskAsync(deadline, "WAIT", "1", $"{ReplicaTimeoutMs}") is RespReply.Number { Content: > 0 } ? done
        : new Completion.Unknown("no replica confirmed the write");
}
