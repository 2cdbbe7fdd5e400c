namespace RaftTorture.Running.Clusters;

/// <summary>
/// Finds the leader of a system that does not report it: the node that accepts requests while the others refuse or redirect them. This
/// guess only guides the faults. No node has claimed to lead, so no verdict may depend on it.
/// </summary>
/// <remarks>
/// If only one node accepts requests, it is not probed again until another one does too, or until it restarts. Each probe could add an
/// entry to its log, so the cluster would never become idle.
/// </remarks>
internal sealed class LeaderProbe : IAsyncDisposable
{
    /// <summary>The first process id of the probes. It is above those of all clients, so no client shares a session with a probe.</summary>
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
    /// <param name="cluster">Must be healthy and accept requests.</param>
    /// <returns>Null if the responses do not identify the leader, for example because followers forward every request.</returns>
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

    /// <summary>Forgets the role of a node whose process has exited.</summary>
    public void Forget(string node)
    {
        lock (_gate)
            _members.Single(member => member.Node == node).ServesSince = null;
    }

    /// <summary>Probes the nodes that may have become the leader. A slow response counts in a later call.</summary>
    /// <param name="running">The nodes that are neither down nor paused.</param>
    /// <returns>
    /// The node that most recently began to accept requests, because a deposed leader may still serve reads; null if none accepts any.
    /// </returns>
    public async Task<string?> FindAsync(IReadOnlyCollection<string> running, CancellationToken cancellationToken)
    {
        var members = Array.FindAll(_members, member => running.Contains(member.Node));
        var serving = Serving(members);
        var asked = members.Where(member => member.LastProbe.IsCompleted && !(serving is [var only] && only == member));
        var probes = Task.WhenAll(asked.Select(member => member.LastProbe = UpdateAsync(member)));
        await Task.WhenAny(probes, Task.Delay(AnswerWait, cancellationToken));
        return Serving(members).LastOrDefault()?.Node;
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        foreach (var member in _members)
        {
            await member.LastProbe;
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

    /// <summary>Whether, for several rounds in a row, one node accepts the operation and all others refuse or redirect it.</summary>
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

        /// <summary>The last probe of this node. Only one runs at a time.</summary>
        public Task LastProbe { get; set; } = Task.CompletedTask;

        /// <summary>When the node's current series of successful probes began; null if its last probe failed.</summary>
        public long? ServesSince { get; set; }

        public async Task StartAsync(CancellationToken cancellationToken) =>
            _startTime = client is IClientProgram program ? await program.StartAsync(cancellationToken) : TimeSpan.Zero;

        /// <returns>Whether it answered, and the node that served the operation; null if none did.</returns>
        public async Task<(bool IsInTime, string? Server)> AskAsync(Operation operation, CancellationToken cancellationToken)
        {
            // A client program starts again after a timeout.
            using var deadline = cancellationToken.WithTimeout(Timeout + (2 * _startTime));
            try
            {
                var completion = await client.InvokeAsync(operation, deadline.Token);
                return (!deadline.IsCancellationRequested, completion is Completion.Ok ? client.AnsweredBy ?? node : null);
            }
            catch (Exception) // An exception counts as no response, as it does for the clients of a run.
            {
                return (false, null);
            }
        }
    }
}
