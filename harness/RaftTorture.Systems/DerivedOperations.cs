namespace RaftTorture.Systems;

/// <summary>
/// Builds sets, lists, counters, locks and banks from read and compare-and-set, for systems that lack their operations. The whole object is
/// the value of one key. An operation reads it, computes the next one, and writes that if the key has not changed.
/// </summary>
internal static class DerivedOperations
{
    /// <summary>
    /// Terminates each part of a value. No payload contains it, and it needs no escaping in a URL, in JSON or in the line protocol.
    /// </summary>
    private const char Separator = '_';

    private const string Held = "held", Free = "free";

    private static readonly ImmutableSortedDictionary<string, ImmutableArray<string>> Changes =
        ImmutableSortedDictionary.CreateRange<string, ImmutableArray<string>>(
        [
            new(UpdateWorkloads.Set, [Functions.Add]),
            new(UpdateWorkloads.Append, [Functions.Append]),
            new(UpdateWorkloads.Counter, [Functions.Increment]),
            new(LockWorkload.Name, [Functions.Acquire, Functions.Release]),
            new(BankWorkload.Name, [Functions.Transfer]),
        ]);

    /// <summary>The system's own operations, plus those that can be derived from them.</summary>
    public static ImmutableArray<string> Of(ISystem system) =>
        CanDerive(system) ? [.. system.Operations.Union(Changes.Values.SelectMany(changes => changes))] : system.Operations;

    /// <summary>Adds the derived operations of a workload to a client, unless the system supports them natively.</summary>
    public static IClient Wrap(IClient client, ISystem system, string? workload) =>
        workload is null || !Changes.TryGetValue(workload, out var changes) || system.Operations.Contains(changes[0]) || !CanDerive(system)
            ? client
            : client is IClientProgram program ? new DerivedProgram(program, workload) : new DerivedClient(client, workload);

    private static bool CanDerive(ISystem system) =>
        system.Operations.Contains(Functions.Read) && system.Operations.Contains(Functions.Cas) && system.CasCreatesKeys;

    /// <summary>
    /// Decodes the object stored in a key. A text that no operation wrote is returned unchanged, so the checker rejects it.
    /// </summary>
    private static Value Decode(Value stored, string workload) => (stored, workload) switch
    {
        (Value.Nil, UpdateWorkloads.Counter) => Value.Of(0),
        (Value.Nil, BankWorkload.Name) => BankWorkload.InitialBalances,
        (Value.Text { Content: [.. var parts, Separator] }, _) =>
            Value.Of(parts.Split(Separator).Select(part => ValueText.Read(part, ValueShape.Scalar))),
        _ => stored,
    };

    private static Value Encode(IEnumerable<Value> parts) => Value.Of(string.Concat(parts.Select(part => $"{part}{Separator}")));

    /// <returns>The key's next value and the operation's result, or null and the reason why the operation fails.</returns>
    private static (Value? Next, Completion Result) Apply(Operation operation, Value state) => (operation.F, state, operation.Value) switch
    {
        (Functions.Add or Functions.Append, Value.Nil or Value.Items, var element) =>
            (Encode([.. (state as Value.Items)?.Content ?? [], element]), new Completion.Ok(element)),
        (Functions.Increment, Value.Number count, _) => (Value.Of(count.Content + 1), new Completion.Ok(operation.Value)),
        (Functions.Acquire, Value.Nil, _) => Acquire(1),
        (Functions.Acquire, Value.Items { Content: [Value.Text { Content: Free }, Value.Number token] }, _) => Acquire(token.Content + 1),
        (Functions.Release, Value.Items { Content: [Value.Text { Content: Held }, var token] }, var own) when token == own =>
            (Encode([Value.Of(Free), token]), new Completion.Ok(token)),
        (Functions.Acquire or Functions.Release, _, _) => (null, new Completion.Fail(Completion.LockHeld)),
        (Functions.Transfer, Value.Items { Content.Length: BankWorkload.Accounts } balances, Value.Items transfer) =>
            Transfer(NumbersOf(balances), NumbersOf(transfer), operation),
        _ => (null, new Completion.Fail($"the key holds {state}")),
    };

    private static (Value?, Completion) Acquire(long token) =>
        (Encode([Value.Of(Held), Value.Of(token)]), new Completion.Ok(Value.Of(token)));

    private static (Value?, Completion) Transfer(long[] balances, long[] transfer, Operation operation)
    {
        var (from, to, amount) = (transfer[0], transfer[1], transfer[2]);
        (balances[from], balances[to]) = (balances[from] - amount, balances[to] + amount);
        return balances[from] < 0
            ? (null, new Completion.Fail(Completion.InsufficientFunds))
            : (Encode(balances.Select(Value.Of)), new Completion.Ok(operation.Value));
    }

    private static long[] NumbersOf(Value.Items items) =>
        [.. items.Content.Select(item => long.Parse($"{item}", CultureInfo.InvariantCulture))];

    private class DerivedClient(IClient inner, string workload) : IClient
    {
        private const int MaxAttempts = 3;

        public string? AnsweredBy => inner.AnsweredBy;

        /// <remarks>Only a rejected compare-and-set is retried, because it certainly had no effect.</remarks>
        public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline)
        {
            for (var attempt = 0; attempt < MaxAttempts; attempt++)
            {
                var read = await inner.InvokeAsync(new Operation(Functions.Read, operation.Key, Value.Absent), deadline);
                if (read is not Completion.Ok { Value: var found })
                    return read;

                // A client that knows the workload reads an absent counter as 0, which no key stores.
                var stored = found is Value.Number { Content: 0 } ? Value.Absent : found;
                if (operation.F == Functions.Read)
                    return new Completion.Ok(Decode(stored, workload));
                var (next, result) = Apply(operation, Decode(stored, workload));
                if (next is null)
                    return result;
                var written = await inner.InvokeAsync(new Operation(Functions.Cas, operation.Key, Value.Cas(stored, next)), deadline);
                if (written is not Completion.Fail { Error: HistoryEvent.CasMiss })
                    return written is Completion.Ok ? result : written;
            }

            return new Completion.Fail(Completion.Conflict);
        }

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }

    private sealed class DerivedProgram(IClientProgram program, string workload) : DerivedClient(program, workload), IClientProgram
    {
        public string Command => program.Command;

        public bool HasAnswered => program.HasAnswered;

        public Task<TimeSpan> StartAsync(CancellationToken cancellationToken) => program.StartAsync(cancellationToken);

        public Task RestartAsync(TimeSpan startTime) => program.RestartAsync(startTime);
    }
}
