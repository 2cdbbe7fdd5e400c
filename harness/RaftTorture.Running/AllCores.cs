using System.Collections.Concurrent;

namespace RaftTorture.Running;

/// <summary>Lets a checker use all cores. See <see cref="CheckLimits.ForEach"/>.</summary>
public static class AllCores
{
    /// <summary>Runs the work items in parallel. Low indexes start first, because a checker puts its most useful work there.</summary>
    public static void ForEach(int count, Action<int> work) => Parallel.ForEach(
        Partitioner.Create(Enumerable.Range(0, count), EnumerablePartitionerOptions.NoBuffering),
        new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount },
        work);
}
