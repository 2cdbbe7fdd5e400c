using System.Diagnostics;
using RaftTorture.Scenarios.Faults;
using static RaftTorture.Systems.Described.ExperimentCluster;

namespace RaftTorture.Systems.Described;

/// <summary>Samples the nodes' status pages, each time after an event that would expose a wrongly guessed field.</summary>
/// <remarks>It overwrites one key, so that a count of the keys is not taken for an index.</remarks>
internal sealed class StatusExperiment(ExperimentCluster cluster)
{
    private const string Key = "probe-status", UsualValue = "1-olive", OtherValue = "2-olive";

    /// <summary>Together these exceed 1,024 writes, the largest of the commonly used small snapshot thresholds.</summary>
    private const int Batches = 70, WritesOfBatch = 16;

    private static readonly TimeSpan LoadTime = TimeSpan.FromSeconds(8), CatchUpTime = TimeSpan.FromSeconds(10);

    public List<StatusSample> Samples { get; } = [];

    public StatusInference Inference => new(cluster.Target, cluster.All, Samples);

    /// <summary>Takes three samples of the healthy cluster. The first and the last have the same state but different logs.</summary>
    public async Task SampleCalmAsync()
    {
        foreach (var value in (string[])[UsualValue, OtherValue, UsualValue])
            await SampleAsync(Moment.Calm, value);
    }

    public async Task SampleAsync(Moment moment, string value = UsualValue)
    {
        for (var write = 0; write < StatusInference.WritesOfSample; write++)
            await cluster.RepeatAsync(AnswerTimeout, async () => await WriteAsync(value) is not null);
        await cluster.WaitAsync(RestTime);

        // A cluster whose leader keeps changing may have none just now.
        var limit = Samples is [] || Inference.NamesLeader ? AnswerTimeout : TimeSpan.Zero;
        Samples.Add(await cluster.AskStatusAsync(moment));
        await cluster.RepeatAsync(limit, async () =>
        {
            if (!Inference.NamesLeader)
                Samples[^1] = await cluster.AskStatusAsync(moment);
            return Inference.NamesLeader;
        });
    }

    /// <summary>Takes a sample without writing first.</summary>
    public async Task LookAsync(Moment moment) => Samples.Add(await cluster.AskStatusAsync(moment));

    /// <summary>Keeps a follower down during many writes and restarts it, so that it catches up from a snapshot if there is one.</summary>
    public async Task RestartBehindAsync()
    {
        if (Inference.Find() is not { Applied: [_, ..] } || !cluster.Supports(FaultKind.Kill))
            return;
        var leader = await FindLeaderAsync();
        var node = cluster.All.Last(each => each != leader);
        await cluster.ApplyAsync(new Fault.Kill([node.Node]), node);
        await LoadAsync();
        if (!await cluster.ApplyAsync(new Fault.Start([node.Node]), node))
            return;
        await cluster.RepeatAsync(CatchUpTime, SampleAgainAsync);
        await SampleAgainAsync(); // One field may have caught up before another.

        async Task<bool> SampleAgainAsync()
        {
            Samples.RemoveAll(sample => sample.Moment == Moment.Restarted);
            await WriteAsync(UsualValue);
            await cluster.WaitAsync(RestTime);
            await LookAsync(Moment.Restarted);
            return Inference.Find() is { IsRestartSeen: true };
        }
    }

    /// <returns>Null if the status does not show who leads now.</returns>
    public async Task<NodeEndpoint?> FindLeaderAsync()
    {
        NodeEndpoint? leader = null;
        await cluster.RepeatAsync(
            AnswerTimeout, async () => (leader = Inference.LeaderIn(await cluster.AskStatusAsync(Moment.Calm))) is not null);
        return leader;
    }

    private async Task LoadAsync()
    {
        var start = Stopwatch.GetTimestamp();
        await LookAsync(Moment.Loaded);
        for (var batch = 0; batch < Batches && Stopwatch.GetElapsedTime(start) < LoadTime; batch++)
        {
            if (await WriteAsync(OtherValue) is { } taker)
                await Task.WhenAll(Enumerable.Range(1, WritesOfBatch - 1).Select(_ => cluster.WriteAsync(taker, Key, OtherValue)));
            else
                await cluster.WaitAsync(Interval);
            await LookAsync(Moment.Loaded);
        }
    }

    /// <returns>A node that accepted the write, preferably the leader; null if none did.</returns>
    private async Task<NodeEndpoint?> WriteAsync(string value)
    {
        var nodes = cluster.Running;
        var answers = await Task.WhenAll(nodes.Select(node => cluster.WriteAsync(node, Key, value)));
        var takers = nodes.Where((_, n) => answers[n] is { Status: < 300 }).ToList();
        var leader = takers.Count > 1 && Samples is [.., var last] ? Inference.LeaderIn(last) : null;
        return takers.Find(node => node == leader) ?? takers.FirstOrDefault();
    }
}

/// <summary>The status responses of all nodes that answered at one moment.</summary>
internal sealed record StatusSample(Moment Moment, IReadOnlyDictionary<NodeEndpoint, HttpOutcome.Answered> Answers);
