using RaftTorture.Checking.Models;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>
/// Acquires and releases a lock. Only one process may hold it at a time, and every acquisition must return a greater fencing token.
/// </summary>
/// <remarks>
/// Only one lock is in use at a time, whatever the plan's number of keys. A process with an unknown outcome continues as a new process, which holds
/// nothing. With one lock, the generator sees everything that happens to the holder.
/// </remarks>
internal static class LockWorkload
{
    public const string Name = "lock";

    public static Workload Create(Plan plan, ITestData data) => new(
        Name,
        KeyedLoad.Over(plan with { KeyCount = 1 }, data, (key, random) => new Contention(key, random, null, IsOver: false)),
        new WithoutReads())
    {
        Model = FencedLockModel.Name,
        HasFixedInitialValue = true,
    };

    /// <summary>
    /// All workers try to acquire the lock, and the holder eventually releases it. After an unknown outcome the holder is unknown too, so
    /// the lock is retired.
    /// </summary>
    private sealed record Contention(string Key, SeededRandom SeededRandom, Possession? Holder, bool IsOver) : IGenerator<Operation>
    {
        public Step<Operation> Next(Context context)
        {
            if (IsOver)
                return new Step<Operation>.Done();
            var random = SeededRandom;
            var isReleased = random.Below(3) == 0;
            int[] others = [.. context.Free.Where(worker => worker != Holder?.Worker)];
            if (Holder is { } held && context.Free.Contains(held.Worker) && (isReleased || others.Length == 0))
            {
                return new Step<Operation>.Emit(
                    new Operation(Functions.Release, Key, held.Token), held.Worker, this with { SeededRandom = random, Holder = null });
            }
            return new Step<Operation>.Emit(new Operation(Functions.Acquire, Key, Value.Absent), others[0], this with { SeededRandom = random });
        }

        /// <summary>After a failed release the worker still holds the lock.</summary>
        public IGenerator<Operation> Observe(Outcome<Operation> outcome) => (outcome.Item.F, outcome.Completion) switch
        {
            (_, Completion.Unknown) => this with { IsOver = true },
            (Functions.Acquire, Completion.Ok acquired) => this with { Holder = new Possession(outcome.Worker, acquired.Value) },
            (Functions.Release, Completion.Fail) => this with { Holder = new Possession(outcome.Worker, outcome.Item.Value) },
            _ => this,
        };
    }

    private sealed record Possession(int Worker, Value Token);

    /// <summary>Ignores the final reads: they show that the lock can be reached, not who holds it.</summary>
    /// <remarks>If no acquisition returns a token, the lock is checked as a plain mutex.</remarks>
    private sealed class WithoutReads : IChecker
    {
        public string Name => FencedLockModel.Name;

        public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits)
        {
            var tokens = history.Where(e => e is { F: Functions.Acquire, Type: EventType.Ok }).Select(e => e.Value).ToList();
            IChecker checker = tokens.Count > 0 && tokens.All(token => token is Value.Nil)
                ? new ModelChecker<MutexModel, int>()
                : new ModelChecker<FencedLockModel, FencedLockState>();
            return checker.Check([.. history.Where(e => e.F != Functions.Read)], limits);
        }
    }
}
