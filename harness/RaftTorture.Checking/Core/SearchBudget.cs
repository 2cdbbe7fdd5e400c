using System.Runtime.CompilerServices;
using RaftTorture.Checking.Checkers;

namespace RaftTorture.Checking.Core;

/// <summary>The limits for one run of one solver. Disposing it releases the memory.</summary>
/// <param name="isExpired">See <see cref="CheckLimits.IsExpired"/>.</param>
/// <param name="memory">Shared by all concurrent searches.</param>
/// <param name="maxSteps">Maximum number of configurations.</param>
internal sealed class SearchBudget(Func<bool> isExpired, MemoryBudget memory, long maxSteps) : IDisposable
{
    /// <summary>Steps between two checks of the clock.</summary>
    private const long StepsPerPoll = 256;

    private long _held;
    private long _nextPoll;

    /// <summary>For work that is not counted in steps.</summary>
    public Deadline Deadline { get; } = new(isExpired);

    /// <summary>The first limit that was reached, or null.</summary>
    public SearchLimit? Reached { get; private set; }

    /// <summary>Configurations explored so far.</summary>
    public long Steps { get; private set; }

    /// <summary>
    /// A budget for a solver that may give up. Exhausting it does not exhaust this budget, and its memory is released for the next solver.
    /// </summary>
    public SearchBudget ForAttempt(long steps) => new(isExpired, memory, Math.Min(steps, maxSteps));

    public bool TrySpendStep()
    {
        if (Reached is not null)
            return false;
        if (++Steps > maxSteps)
            Reached = SearchLimit.Steps;
        else if (Steps > _nextPoll)
            Poll();
        return Reached is null;
    }

    /// <summary>Checks the clock, for work that is not counted in steps.</summary>
    public bool IsInTime()
    {
        Poll();
        return Reached is null;
    }

    /// <summary>Reserves memory for a larger table. The old table counts too until it is released.</summary>
    public bool TryTake(long bytes)
    {
        if (memory.TryTake(bytes))
            _held += bytes;
        else
            Reached ??= SearchLimit.Memory;
        return Reached is null;
    }

    /// <summary>Doubles the length of a table.</summary>
    /// <returns>False if there is no memory, which <see cref="Reached"/> records.</returns>
    public bool TryGrow<T>(ref T[] table)
    {
        var length = 2L * table.Length;
        if (length > Array.MaxLength)
            Reached ??= SearchLimit.Memory;
        var bytes = length * Unsafe.SizeOf<T>();
        if (Reached is not null || !TryTake(bytes))
            return false;
        Deadline.Grow(ref table, (int)length);
        GiveBack(bytes / 2);
        return true;
    }

    public void GiveBack(long bytes)
    {
        _held -= bytes;
        memory.GiveBack(bytes);
    }

    public void Dispose()
    {
        memory.GiveBack(_held);
        _held = 0;
    }

    private void Poll()
    {
        _nextPoll = Steps + StepsPerPoll;
        if (isExpired())
            Reached ??= SearchLimit.Time;
    }
}

/// <summary>The shared memory limit for the tables of all running searches. Thread-safe.</summary>
internal sealed class MemoryBudget(long maxBytes)
{
    private long _held;

    /// <summary>Memory in use, in bytes.</summary>
    public long Held => Interlocked.Read(ref _held);

    public bool TryTake(long bytes)
    {
        if (Interlocked.Add(ref _held, bytes) <= maxBytes)
            return true;
        Interlocked.Add(ref _held, -bytes);
        return false;
    }

    public void GiveBack(long bytes) => Interlocked.Add(ref _held, -bytes);
}
