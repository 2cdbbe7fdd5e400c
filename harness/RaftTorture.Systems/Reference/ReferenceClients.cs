using System.Diagnostics;
using RaftTorture.Client;
using RaftTorture.Kv;

namespace RaftTorture.Systems.Reference;

/// <summary>Translates operations of a history to commands of the reference system, and results back.</summary>
/// <param name="shape">What the workload stores in a key.</param>
/// <param name="retriesWrites">
/// If false, each write is sent to the leader only once, because a retry within a session would hide a node that wrongly reports a failure.
/// Retries are then used only to find the leader: for the first write, and after a write that did not complete.
/// </param>
internal sealed class ReferenceClient(KvClient client, ValueShape shape, bool retriesWrites) : IClient
{
    private string? _leader;

    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline) =>
        await ExecuteAsync(ToCommand(operation), deadline) switch
        {
            KvOutcome.Done { Result: KvResult.TxnDone done } => new Completion.Ok(Answer(MicroOperation.In(operation.Value), done.Results, shape)),
            var outcome => ToCompletion(outcome, shape),
        };

    public string? AnsweredBy => client.AnsweredBy;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <exception cref="ArgumentException">The store has no such operation or cannot hold the value. The workload does not fit.</exception>
    internal static KvCommand ToCommand(Operation operation) => operation switch
    {
        { F: Functions.Read } => new KvCommand.Get(operation.Key),
        { IsDelete: true } => new KvCommand.Delete(operation.Key),
        { F: Functions.Write } => new KvCommand.Put(operation.Key, ValueText.Scalar(operation.Value)),
        { F: Functions.Cas, Value: Value.Items { Content: [var expected, var next] } } =>
            new KvCommand.Cas(operation.Key, expected is Value.Nil ? null : ValueText.Scalar(expected), ValueText.Scalar(next)),
        { F: Functions.Append or Functions.Add } => new KvCommand.Append(operation.Key, ValueText.Element(operation.Value)),
        { F: Functions.Increment } => new KvCommand.Incr(operation.Key, 1),
        { F: Functions.Txn } => new KvCommand.Txn([], [.. MicroOperation.In(operation.Value).Select(ToCommand)], []),
        _ => throw new ArgumentException($"the reference system has no operation {operation}"),
    };

    private async Task<KvOutcome> ExecuteAsync(KvCommand command, CancellationToken deadline)
    {
        if (retriesWrites || command is KvCommand.Get)
            return await client.ExecuteAsync(command, deadline);

        var outcome = _leader is null
            ? await client.ExecuteAsync(command, deadline)
            : await client.ExecuteOnceAsync(_leader, command, deadline);
        _leader = outcome is KvOutcome.Done ? client.AnsweredBy : null;
        return outcome;
    }

    private static KvCommand.Simple ToCommand(MicroOperation part) => part.F switch
    {
        MicroOperation.Read => new KvCommand.Get(part.Key),
        MicroOperation.Append => new KvCommand.Append(part.Key, ValueText.Element(part.Value)),
        _ => new KvCommand.Put(part.Key, ValueText.Scalar(part.Value)),
    };

    /// <summary>The parts of a transaction with what they read.</summary>
    private static Value Answer(ImmutableArray<MicroOperation> asked, ImmutableArray<string?> results, ValueShape shape) =>
        MicroOperation.ValueOf(asked.Select((part, i) => part.F == MicroOperation.Read ? part with { Value = ValueText.Read(results[i], shape) } : part));

    internal static Completion ToCompletion(KvOutcome outcome, ValueShape shape) => outcome switch
    {
        KvOutcome.Done { Result: KvResult.Done done } => new Completion.Ok(ValueText.Read(done.Value, shape)),
        KvOutcome.Done { Result: KvResult.CasMiss miss } => new Completion.Fail(HistoryEvent.CasMiss, ValueText.Read(miss.Observed, shape)),
        KvOutcome.Done { Result: KvResult.TooLong tooLong } => new Completion.Fail($"too long: {tooLong.Key ?? "the command"}"), // The state machine refused the command and changed nothing.
        KvOutcome.Done { Result: KvResult.NotANumber } => new Completion.Fail("it holds no number"), // Nothing changed here either.
        KvOutcome.Failed failed => new Completion.Fail(failed.Reason),
        KvOutcome.Unknown unknown => new Completion.Unknown(unknown.Reason),
        _ => throw new UnreachableException($"{outcome}"),
    };
}

/// <summary>Sends each operation on a register once, to one node.</summary>
internal sealed class DirectClient(KvClient client, string node) : IClient
{
    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline) =>
        ReferenceClient.ToCompletion(
            await client.ExecuteOnceAsync(node, ReferenceClient.ToCommand(operation), deadline), ValueShape.Scalar);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}

/// <summary>A lock with fencing tokens, built on transactions. One key exists while the lock is held; another counts the acquisitions.</summary>
internal sealed class LockClient(KvClient client) : IClient
{
    private const string Held = "held";

    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline) =>
        CompletionOf(operation, await client.ExecuteAsync(CommandOf(operation), deadline));

    public string? AnsweredBy => client.AnsweredBy;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <exception cref="ArgumentException">A lock has no such operation. The workload does not fit.</exception>
    internal static KvCommand CommandOf(Operation operation)
    {
        var (key, tokens) = (operation.Key, $"{operation.Key}/token");
        return operation.F switch
        {
            Functions.Read => new KvCommand.Get(key),
            Functions.Acquire => new KvCommand.Txn(
                [new KvCompare(key, KvRelation.Equal, null)],
                [new KvCommand.Incr(tokens, 1), new KvCommand.Put(key, Held)],
                []),
            Functions.Release => new KvCommand.Txn(
                [new KvCompare(key, KvRelation.Equal, Held), new KvCompare(tokens, KvRelation.Equal, ValueText.Scalar(operation.Value))],
                [new KvCommand.Delete(key)],
                []),
            _ => throw new ArgumentException($"a lock has no operation {operation}"),
        };
    }

    internal static Completion CompletionOf(Operation operation, KvOutcome outcome) => (operation.F, outcome) switch
    {
        (Functions.Acquire, KvOutcome.Done { Result: KvResult.TxnDone { Succeeded: true, Results: [var token, ..] } }) =>
            new Completion.Ok(ValueText.Read(token, ValueShape.Number)),
        (Functions.Release, KvOutcome.Done { Result: KvResult.TxnDone { Succeeded: true } }) => new Completion.Ok(operation.Value),
        (_, KvOutcome.Done { Result: KvResult.TxnDone }) => new Completion.Fail(Completion.LockHeld),
        _ => ReferenceClient.ToCompletion(outcome, ValueShape.Scalar),
    };
}

/// <summary>A bank with one key per account. Each key holds the sum of all transfers, so initial balances need not be written.</summary>
internal sealed class BankClient(KvClient client) : IClient
{
    private static readonly IEnumerable<int> Accounts = Enumerable.Range(0, BankWorkload.Accounts);

    /// <exception cref="ArgumentException">A bank has no such operation. The workload does not fit.</exception>
    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline)
    {
        var gets = Accounts.Select(account => new KvCommand.Get(KeyOf(operation.Key, account)));
        var look = await client.ExecuteAsync(new KvCommand.Txn([], [.. gets], []), deadline);
        if (look is not KvOutcome.Done { Result: KvResult.TxnDone { Results: var moved } })
            return new Completion.Fail($"the accounts cannot be read: {look}");
        return operation switch
        {
            { F: Functions.Read } => new Completion.Ok(Value.Of(moved.Select(text => Value.Of(BalanceOf(text))))),
            { F: Functions.Transfer, Value: Value.Items { Content: [Value.Number from, Value.Number to, Value.Number amount] } } =>
                await MoveAsync(operation, (int)from.Content, (int)to.Content, amount.Content, moved[(int)from.Content], deadline),
            _ => throw new ArgumentException($"a bank has no operation {operation}"),
        };
    }

    public string? AnsweredBy => client.AnsweredBy;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Transfers an amount if the paying account has not changed since its balance was checked.</summary>
    private async Task<Completion> MoveAsync(Operation operation, int from, int to, long amount, string? seen, CancellationToken deadline)
    {
        if (BalanceOf(seen) < amount)
            return new Completion.Fail(Completion.InsufficientFunds);
        var (payer, payee) = (KeyOf(operation.Key, from), KeyOf(operation.Key, to));
        KvCommand.Simple[] move = [new KvCommand.Incr(payer, -amount), new KvCommand.Incr(payee, amount)];
        var outcome = await client.ExecuteAsync(new KvCommand.Txn([new KvCompare(payer, KvRelation.Equal, seen)], [.. move], []), deadline);
        return outcome switch
        {
            KvOutcome.Done { Result: KvResult.TxnDone { Succeeded: true } } => new Completion.Ok(operation.Value),
            KvOutcome.Done { Result: KvResult.TxnDone } => new Completion.Fail(Completion.Conflict),
            _ => ReferenceClient.ToCompletion(outcome, ValueShape.Number),
        };
    }

    private static string KeyOf(string bank, int account) => $"{bank}/{account}";

    private static long BalanceOf(string? moved) => BankWorkload.InitialBalance + long.Parse(moved ?? "0", CultureInfo.InvariantCulture);
}
