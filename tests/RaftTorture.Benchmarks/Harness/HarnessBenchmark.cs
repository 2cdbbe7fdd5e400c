using System.Diagnostics;
using RaftTorture.Running;
using RaftTorture.Running.Execution;
using RaftTorture.Running.Files;
using RaftTorture.Running.Recording;
using RaftTorture.Running.TestData;
using RaftTorture.Scenarios;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Benchmarks.Harness;

/// <summary>
/// Measures the harness's own overhead: generating, dispatching, timing, ordering and recording operations that cost nothing.
/// </summary>
internal static class HarnessBenchmark
{
    private const int OperationCount = 300_000;

    /// <summary>
    /// Runs the register workload with 50 workers, as a real run does. The clock stops only when every event is in the file.
    /// </summary>
    public static async Task<HarnessResult> RunAsync(long seed)
    {
        var plan = new Plan { Seed = seed, Concurrency = 50, RateHz = 10_000_000, KeyCount = 20 };
        var workload = RegisterWorkload.Create(plan, new ReadableTestData(seed), Functions.All);
        var load = new Limit<Operation>(OperationCount, new Stagger<Operation>((long)(1e9 / plan.RateHz), new SeededRandom(seed), workload.Load));
        var directory = Directory.CreateTempSubdirectory("raft-torture-benchmark-");
        try
        {
            return await TimeAsync(plan, load, RunDirectory.Create(directory.FullName, "benchmark", DateTimeOffset.UtcNow));
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static async Task<HarnessResult> TimeAsync(Plan plan, IGenerator<Operation> load, RunDirectory directory)
    {
        var cluster = new MemoryTarget();
        using var journal = new RunJournal(directory, new CountingObserver());
        var clock = journal.Clock;
        var clientsServedCheck = new ClientsServedCheck(cluster.Nodes, new ClientRouter(cluster.Nodes, _ => null, staysHome: true));
        var cpuBefore = Environment.CpuUsage.TotalTime;
        var watch = Stopwatch.StartNew();
        await using (var recorder = new HistoryRecorder(directory.History, clock))
        await using (var interpreter = new Interpreter(plan, cluster, recorder, clock, done => Completed(journal, clientsServedCheck, done)))
            await interpreter.PlayAsync(load, CancellationToken.None);
        return new HarnessResult(OperationCount, watch.Elapsed, Environment.CpuUsage.TotalTime - cpuBefore, new FileInfo(directory.History).Length);
    }

    /// <summary>Does the same work for a completed operation as a real run.</summary>
    private static void Completed(RunJournal journal, ClientsServedCheck clientsServedCheck, CompletedOperation completedOperation)
    {
        journal.Completed(completedOperation.Invocation, completedOperation.Completed);
        clientsServedCheck.Saw(completedOperation);
    }
}

/// <summary>What one run measured.</summary>
/// <param name="Cpu">CPU time, which is more reliable than elapsed time on a busy machine.</param>
internal sealed record HarnessResult(long OperationCount, TimeSpan Elapsed, TimeSpan Cpu, long FileBytes)
{
    public double OperationsPerSecond => OperationCount / Elapsed.TotalSeconds;
}
