using System.Collections.Immutable;
using RaftTorture.Checking.Histories;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Engine.Points;

/// <summary>
/// Finds the crash points of a system. It takes a cluster through startup, load, an election, a snapshot, a restart and a membership
/// change, and lists the points that the nodes reach in each.
/// </summary>
/// <param name="cluster">Not yet started. The caller disposes it.</param>
/// <param name="report">Receives a line for each step.</param>
internal sealed class PointRecording(Plan plan, ICluster cluster, Action<string> report)
{
    private static readonly ClusterActivity[] LaterSteps = [ClusterActivity.Load, ClusterActivity.Election, ClusterActivity.Snapshot, ClusterActivity.Restart, ClusterActivity.Membership];

    public async Task<ImmutableArray<ActivityPoints>> RecordAsync(CancellationToken interrupt)
    {
        await cluster.StartAsync(interrupt);
        var passed = await cluster.ReadPointsAsync(interrupt);
        var steps = new List<ActivityPoints> { ActivityPoints.Between(ClusterActivity.Start, ImmutableDictionary<string, ImmutableArray<PointCount>>.Empty, passed) };
        Report(steps[^1], "");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        var clients = Enumerable.Range(0, plan.Concurrency).Select(process => WriteAsync(process, stop.Token)).ToArray();
        foreach (var step in LaterSteps)
        {
            var fault = new Fault.StrikePoint(plan.Nodes, new PointFault(PointFaultKind.None, Point: null) { Step = step });
            var effect = await cluster.ApplyAsync(fault, interrupt);
            var now = await cluster.ReadPointsAsync(interrupt);
            steps.Add(ActivityPoints.Between(step, passed, now));
            Report(steps[^1], effect.Confirmed ? "" : $" ({effect.Evidence})");
            await cluster.ApplyAsync(fault.Heal!, interrupt);
            passed = await cluster.ReadPointsAsync(interrupt);
        }

        await stop.CancelAsync();
        await Task.WhenAll(clients);
        return [.. steps];
    }

    private void Report(ActivityPoints step, string problem) =>
        report($"{PointFault.WordOf(step.Step)}: {step.Points.Length} points{problem}");

    /// <summary>Writes until it is stopped, to give the nodes work. The results are not checked.</summary>
    private async Task WriteAsync(int process, CancellationToken stop)
    {
        await using var client = new FailoverClient(cluster, new ProcessId(process), plan.Nodes[process % plan.Nodes.Length]);
        for (var value = 1L; !stop.IsCancellationRequested; value++)
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
            deadline.CancelAfter(plan.OperationTimeoutMs);
            await ((Task)client.InvokeAsync(new Operation(Functions.Write, $"{process}", Value.Of(value)), deadline.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(TimeSpan.FromSeconds(plan.Concurrency / plan.RateHz), CancellationToken.None);
        }
    }
}
