namespace RaftTorture.Scenarios.Workloads;

/// <summary>
/// The contended registers of <see cref="RegisterWorkload"/>, plus keys that are written once. In a register the next write hides a lost
/// one, but a key that is written once shows the loss until the end of the run. Further keys are <see cref="CasChain"/>s, which detect
/// entries that were applied twice or skipped. If the system can delete, some of the write-once keys are deleted later.
/// </summary>
public static class MixedWorkload
{
    public const string Name = PlanDefaults.Mixed;

    /// <summary>The suffix of the value in a compare-and-set that is meant to be rejected.</summary>
    public const string DecoySuffix = "-decoy";

    private const string OncePrefix = "once-", ChainPrefix = "chain-";

    /// <summary>
    /// One value in <c>OneIn</c> has this size in bytes. The largest spans disk pages and packets, but still fits into a URL.
    /// </summary>
    private static readonly ImmutableArray<(int OneIn, int Bytes)> Sizes = [(61, 6000), (29, 1500), (7, 200)];

    /// <param name="operations">The operations that the system supports. Without cas, registers are only read and written.</param>
    public static Workload Create(Plan plan, ITestData data, ImmutableArray<string> operations)
    {
        var registers = RegisterWorkload.Create(plan, data, operations);
        var random = new SeededRandom(plan.Seed).Fork(Name);
        var writes = new Always<Operation>(context => WriteOnce(context.Serial));
        IGenerator<Operation>[] chains = !operations.Contains(Functions.Cas)
            ? []
            : [KeyedLoad.Over(plan with { KeyCount = 1 }, number => $"{ChainPrefix}{number}", (key, own) => new CasChain(key, data, own))];
        IGenerator<Operation> changes = operations.Contains(OptionalOperations.Delete) ? new LateDeletes(writes, []) : writes;
        var once = new Mix<Operation>(random.Fork("once"), [changes, new RecentReads(writes, random.Fork("reads"), []), .. chains]);
        return registers with
        {
            Name = Name,
            Load = new Mix<Operation>(random, [registers.Load, once]),
            WriteOnce = WriteOnce,
            Commits = Functions.Write,
            Final = (keys, workers) => FinalReads.Of(keys, workers, registers.Read, key => IsWrittenOnce(key) ? 1 : FinalReads.Readers),
        };

        Operation WriteOnce(long serial) => new(Functions.Write, $"{OncePrefix}{serial}", Sized(data, serial));
    }

    internal static Value LargestValue(ITestData data) => Sized(data, Sizes[0].OneIn - 1);

    public static bool IsWrittenOnce(string key) => key.StartsWith(OncePrefix, StringComparison.Ordinal);

    /// <summary>Whether a key is that of a <see cref="CasChain"/>.</summary>
    public static bool IsChain(string key) => key.StartsWith(ChainPrefix, StringComparison.Ordinal);

    /// <summary>Pads a value by repeating it, so that a fragment of one value cannot be mistaken for a fragment of another.</summary>
    private static Value Sized(ITestData data, long serial)
    {
        var (value, size) = (data.Value(serial), Sizes.FirstOrDefault(size => serial % size.OneIn == size.OneIn - 1));
        var (text, bytes) = ($"{value}", Math.Min(size.Bytes, data.MaxValueBytes ?? int.MaxValue));
        return bytes == 0 ? value : Value.Of(string.Join('-', Enumerable.Repeat(text, bytes / (text.Length + 1))));
    }

    /// <summary>
    /// A key that only compare-and-sets change, each expecting the previous one's value. A replica that skips one keeps the old value
    /// permanently. Each is preceded by a decoy, which expects the value that is about to be written and is therefore rejected. A replica
    /// that replays both entries accepts the decoy, and keeps its value permanently. Values stay unique, so the checker's fast path
    /// applies.
    /// </summary>
    /// <remarks>Plain writes would hide both bugs, because later entries would restore the correct state.</remarks>
    private sealed record CasChain(string Key, ITestData Data, SeededRandom Random) : IGenerator<Operation>
    {
        private const int ReadOneIn = 3;

        private Value Current { get; init; } = Value.Absent;

        /// <summary>The value that the last decoy expected, until it is written.</summary>
        private Value? Announced { get; init; }

        public Step<Operation> Next(Context context)
        {
            var (random, fresh) = (Random, Data.Value(context.Serial));
            return Announced is not null ? Emit(Functions.Cas, Value.Cas(Current, Announced), announced: null)
                : random.Below(ReadOneIn) == 0 ? Emit(Functions.Read, Value.Absent, announced: null)
                : Current is Value.Nil ? Emit(Functions.Cas, Value.Cas(Current, fresh), announced: null)
                : Emit(Functions.Cas, Value.Cas(fresh, Value.Of($"{fresh}{DecoySuffix}")), announced: fresh);

            Step<Operation> Emit(string f, Value value, Value? announced) =>
                new Step<Operation>.Emit(new(f, Key, value), context.Free[0], this with { Random = random, Announced = announced });
        }

        public IGenerator<Operation> Observe(Outcome<Operation> outcome) =>
            RegisterWorkload.Seen(outcome) is { } seen ? this with { Current = seen } : this;
    }

    /// <summary>
    /// Deletes some keys a while after they were written. A node that lags meanwhile must drop them when it installs a snapshot.
    /// </summary>
    /// <param name="Writes">The generator to use while no key is due for deletion.</param>
    /// <param name="Keys">The keys to delete, the oldest first.</param>
    private sealed record LateDeletes(IGenerator<Operation> Writes, ImmutableArray<string> Keys) : IGenerator<Operation>
    {
        /// <summary>Most keys stay, because a deletion hides the loss of its key.</summary>
        private const int OneIn = 8, KeysWaiting = 4;

        private int Acknowledged { get; init; }

        public Step<Operation> Next(Context context) => Keys.Length > KeysWaiting
            ? new Step<Operation>.Emit(Operation.Delete(Keys[0]), context.Free[0], this with { Keys = Keys[1..] })
            : Writes.Next(context).Wrap(_ => this);

        public IGenerator<Operation> Observe(Outcome<Operation> outcome) =>
            outcome is { Item: { F: Functions.Write, IsDelete: false, Key: var key }, Completion: Completion.Ok } && IsWrittenOnce(key)
                ? this with { Acknowledged = Acknowledged + 1, Keys = Acknowledged % OneIn == 0 ? Keys.Add(key) : Keys }
                : this;
    }

    /// <summary>
    /// Reads the keys of the latest acknowledged writes, usually the very last. These are the first keys that a stale node lacks.
    /// </summary>
    /// <param name="Writes">The generator to use until a write is acknowledged.</param>
    /// <param name="Keys">The newest first.</param>
    private sealed record RecentReads(IGenerator<Operation> Writes, SeededRandom Random, ImmutableArray<string> Keys)
        : IGenerator<Operation>
    {
        private const int MaxKeys = 16;

        public Step<Operation> Next(Context context)
        {
            if (Keys.IsEmpty)
                return Writes.Next(context).Wrap(_ => this);
            var random = Random;
            var key = random.Below(3) > 0 ? Keys[0] : random.Pick(Keys);
            return new Step<Operation>.Emit(new(Functions.Read, key, Value.Absent), context.Free[0], this with { Random = random });
        }

        public IGenerator<Operation> Observe(Outcome<Operation> outcome) =>
            outcome is { Item: { F: Functions.Write, Key: var key }, Completion: Completion.Ok } && IsWrittenOnce(key)
                ? this with { Keys = [key, .. Keys.Take(MaxKeys - 1)] }
                : this;
    }
}
