using System.Diagnostics;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Running.Clusters;

/// <summary>
/// Finds the leader of a system that does not report it, by the node that serves while the others refuse or redirect. That is a guess for
/// the schedule: no node has claimed anything, so no verdict may rest on it.
/// </summary>
/// <remarks>
/// A node that serves alone is not asked again, until another one serves too or it is restarted. Each of its answers could add an entry
/// to the log, and the cluster would never come to rest.
/// </remarks>
internal sealed class LeaderProbe : IAsyncDisposable
{
    /// <summary>No client of a run has such a number, so none shares a session with a probe.</summary>
    private const int FirstProcess = 1_000_000_000;

    /// <summary>Followers that forward requests refuse them too, until they have heard of the leader. So one round is not enough.</summary>
    private const int AgreeingRounds = 3, MaxRounds = 6;

    private static readonly TimeSpan RoundInterval = TimeSpan.FromMilliseconds(150), AnswerWait = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _end = new();
    private readonly Lock _gate = new();
    private readonly Member[] _members;
    private Operation _operation = ProbeOperations.Read;

    private LeaderProbe(ICluster cluster) => _members =
        [.. cluster.Nodes.Select((node, index) => new Member(node, cluster.OpenDirectClient(new ProcessId(FirstProcess + index), node)))];

    /// <summary>Tries reads, which change nothing, and then writes.</summary>
    /// <param name="cluster">Healthy, and serving.</param>
    /// <returns>Null if the answers do not show the leader, as where followers forward every request.</returns>
    public static async Task<LeaderProbe?> StartAsync(ICluster cluster, CancellationToken cancellationToken)
    {
        var (probe, isUseful) = (new LeaderProbe(cluster), false);
        try
        {
            await Task.WhenAll(probe._members.Select(member => member.StartAsync(cancellationToken)));
            foreach (var operation in (Operation[])[ProbeOperations.Read, ProbeOperations.Write])
            {
                isUseful = cluster.Operations.Contains(operation.F) && await probe.ShowsLeaderAsync(operation, cancellationToken);
                if (isUseful)
                    return probe;
            }

            return null;
        }
        finally
        {
            if (!isUseful)
                await probe.DisposeAsync();
        }
    }

    /// <summary>Forgets the role of a node whose process has ended.</summary>
    public void Forget(string node)
    {
        lock (_gate)
            _members.Single(member => member.Node == node).ServesSince = null;
    }

    /// <summary>Asks the nodes that may have taken over. Answers that take longer than a moment count in a later call.</summary>
    /// <param name="running">The nodes that are neither down nor paused.</param>
    /// <returns>Of those that serve, the one that began last, because a deposed leader may still serve reads; null if none does.</returns>
    public async Task<string?> FindAsync(IReadOnlyCollection<string> running, CancellationToken cancellationToken)
    {
        var members = Array.FindAll(_members, member => running.Contains(member.Node));
        var serving = Serving(members);
        var asked = members.Where(member => member.Question.IsCompleted && !(serving is [var only] && only == member));
        var questions = Task.WhenAll(asked.Select(member => member.Question = UpdateAsync(member)));
        await Task.WhenAny(questions, Task.Delay(AnswerWait, cancellationToken));
        return Serving(members).LastOrDefault()?.Node;
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        foreach (var member in _members)
        {
            await member.Question;
            await member.Client.DisposeAsync();
        }

        _end.Dispose();
    }

    private Member[] Serving(Member[] members)
    {
        lock (_gate)
            return [.. members.Where(member => member.ServesSince is not null).OrderBy(member => member.ServesSince)];
    }

    private async Task UpdateAsync(Member member)
    {
        var (_, server) = await member.AskAsync(_operation, _end.Token);
        lock (_gate)
            member.ServesSince = server == member.Node ? member.ServesSince ?? Stopwatch.GetTimestamp() : null;
    }

    /// <summary>Whether one node serves the operation in several rounds in a row, while each other one refuses it or names it.</summary>
    private async Task<bool> ShowsLeaderAsync(Operation operation, CancellationToken cancellationToken)
    {
        _operation = operation;
        for (var (round, agreeing) = (0, 0); round < MaxRounds; round++)
        {
            var answers = await Task.WhenAll(_members.Select(member => member.AskAsync(operation, cancellationToken)));
            cancellationToken.ThrowIfCancellationRequested();
            var servers = answers.Select(answer => answer.Server).OfType<string>().Distinct().Count();
            if (servers > 1)
                return false;
            agreeing = servers == 1 && answers.All(answer => answer.IsInTime) ? agreeing + 1 : 0;
            if (agreeing == AgreeingRounds)
                return true;
            await Task.Delay(RoundInterval, cancellationToken);
        }

        return false;
    }

    private sealed class Member(string node, IClient client)
    {
        private TimeSpan _startTime;

        public string Node => node;

        public IClient Client => client;

        /// <summary>Its last probe. It has one at a time.</summary>
        public Task Question { get; set; } = Task.CompletedTask;

        /// <summary>The timestamp of the first of the probes that it has served in a row; null if it did not serve the last one.</summary>
        public long? ServesSince { get; set; }

        public async Task StartAsync(CancellationToken cancellationToken) =>
            _startTime = client is IClientProgram program ? await program.StartAsync(cancellationToken) : TimeSpan.Zero;

        /// <returns>Whether it answered, and the node that served the operation; null if none did.</returns>
        public async Task<(bool IsInTime, string? Server)> AskAsync(Operation operation, CancellationToken cancellationToken)
        {
            // A client program starts again after a timeout.
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            deadline.CancelAfter(Timeout + (2 * _startTime));
            try
            {
                var completion = await client.InvokeAsync(operation, deadline.Token);
                return (!deadline.IsCancellationRequested, completion is Completion.Ok ? client.AnsweredBy ?? node : null);
            }
            catch (Exception) // As for the clients of a run, an exception is no answer.
            {
                return (false, null);
            }
        }
    }
}
