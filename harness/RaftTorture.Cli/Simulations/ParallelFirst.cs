using RaftTorture.Simulation.Shrinking;

namespace RaftTorture.Cli.Simulations;

/// <summary>Finds the first index for which a condition holds, on all cores. The result does not depend on the number of cores.</summary>
internal static class ParallelFirst
{
    public static FirstOf Until(CancellationToken cancellation) => (count, holds) =>
    {
        var gate = new Lock();
        var (asked, first) = (-1, count);
        Parallel.For(0, Math.Min(count, Environment.ProcessorCount), _ =>
        {
            for (int i; !cancellation.IsCancellationRequested && (i = Interlocked.Increment(ref asked)) < Volatile.Read(ref first);)
            {
                if (!holds(i))
                    continue;
                lock (gate)
                    first = Math.Min(first, i);
            }
        });
        return first < count ? first : null;
    };
}
