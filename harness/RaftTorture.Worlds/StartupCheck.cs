using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Worlds.Faults;

namespace RaftTorture.Worlds;

/// <summary>
/// Checks before the load that a started cluster serves clients, and that kills and pauses reach its servers. Otherwise a long run would
/// test nothing. Each check throws a <see cref="ClusterException"/> that names the cause.
/// </summary>
/// <param name="nodes">The nodes, all of which have become ready.</param>
/// <param name="timeout">The time limit of each check.</param>
/// <param name="runDirectory">The run directory, which error messages name.</param>
internal sealed class StartupCheck(ISystem system, IReadOnlyList<WorldNode> nodes, TimeSpan timeout, string runDirectory)
{
    private const string StartedElsewhere = "let its command be the node itself, not a program that starts it elsewhere";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan FirstAttemptTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The length of the test pause. It is enough for a server that was not paused to answer, and shorter than most election timeouts.
    /// </summary>
    private static readonly TimeSpan TestPause = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The timeout of one attempt. It doubles while a client program does not answer, because the program may need that long to start.
    /// </summary>
    private TimeSpan _attemptTimeout = FirstAttemptTimeout;

    /// <summary>The last client, if it was a program.</summary>
    private IClientProgram? _program;

    private string Logs => $"see the logs in {runDirectory}/nodes";

    private string FirstLog => $"{nodes[0].Id}: {nodes[0].Log.ShortTail}";

    /// <param name="needsCommit">
    /// Whether the leader must have committed an entry, so that it serves reads (Raft thesis, section 6.4). A Raft as in figure 2 of the
    /// paper commits none before a client writes.
    /// </param>
    public async Task FindLeaderAsync(
        Func<CancellationToken, Task<IReadOnlyList<NodeStatus>>> observeAsync, bool needsCommit, CancellationToken cancellationToken)
    {
        var start = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(start) < timeout && !HasLostMajority)
        {
            if ((await observeAsync(cancellationToken)).Any(status => status.IsLeader && (status.CommitIndex > 0 || !needsCommit)))
                return;
            await Task.Delay(PollInterval, cancellationToken);
        }

        throw new ClusterException(await EndedNodesAsync() is { } ended
            ? $"no leader was elected, and {ended}"
            : $"no leader after {timeout.TotalSeconds} s though all nodes are up{WhyNoStatus()}; {FirstLog}")
        {
            MayBeMisread = !HasLostMajority,
        };
    }

    /// <summary>Reads through one node after the other until one answers. A system without reads is not asked.</summary>
    /// <param name="verifiesPause">Whether the plan pauses nodes.</param>
    public async Task AwaitServiceAsync(bool verifiesPause, CancellationToken cancellationToken)
    {
        if (!system.Operations.Contains(Functions.Read) || await WhyNoServiceAsync(verifiesPause, cancellationToken) is not { } why)
            return;
        var late = $"within {timeout.TotalSeconds} s";
        throw new ClusterException(
            await EndedNodesAsync() is { } ended ? $"no client was served, and {ended}"
            : _program is { HasAnswered: false } program
                ? $"the client program `{program.Command}` gave no answer {late} ({why}): check that it starts and flushes its output, "
                + $"or allow more time with 'ready: {{within: SECONDS}}'; if it waits for a node, {Logs}"
            : $"all nodes are up, but no client was served {late}: {why}; {FirstLog}")
        {
            MayBeMisread = !HasLostMajority,
        };
    }

    /// <summary>
    /// Waits until a system that picks its own voters has promoted them all. A fault before that could leave no majority, and the outage
    /// would be blamed on the system. If the status lists no members, it waits only for a leader.
    /// </summary>
    public async Task AwaitVotersAsync(CancellationToken cancellationToken)
    {
        if (system is not IOperatedSystem || system.Voters is not { } voters || voters > nodes.Count)
            return;
        if (!await Waits.UntilAsync(HasAllAsync, timeout, RetryInterval, cancellationToken))
        {
            throw new ClusterException($"the leader has not listed {voters} voters within {timeout.TotalSeconds} s: correct 'voters', "
                + "or allow more time with 'ready: {within: SECONDS}'");
        }

        async Task<bool> HasAllAsync()
        {
            var status = await ClusterStatus.TakeAsync(nodes, cancellationToken);
            if (status.Leader is not { } leader)
                return !status.HasAnswers; // Nodes that only log their role give no answer.
            return !ClusterStatus.ListsMembers(leader) || leader.Voters.Count >= voters;
        }
    }

    /// <summary>
    /// Checks that a kill really stops a node. If the command starts the node in the background, a kill would miss it. If the node then
    /// crashes during its restart, the run continues, so that the crash is reported as a finding.
    /// </summary>
    public async Task VerifyKillAsync(IStarter starter, CancellationToken cancellationToken)
    {
        var node = nodes[^1];
        if (await KillInjector.KillAsync([node], cancellationToken) is { Confirmed: false } survived)
            throw new ClusterException($"{survived.Evidence}: {StartedElsewhere}; {node.Log.Tail}");
        try
        {
            await starter.StartAsync(node, StartHow.Again, cancellationToken);
        }
        catch (ClusterException failed) when (failed.HasNodeEnded && node.Process is { } process)
        {
            if (NodeExit.IsCrash(await process.Ended))
                return;
            throw new ClusterException(
                $"the harness killed {node.Id} before the load, as a test, and it failed to restart: {failed.Message}", failed);
        }

        // Wait for service again, because the startup of client programs is timed next, and must not include an election.
        if (_program is not null)
            await WhyNoServiceAsync(verifiesPause: false, cancellationToken);
    }

    private bool HasLostMajority => 2 * nodes.Count(node => node.Process is { IsAlive: true }) <= nodes.Count;

    /// <returns>Null after a successful read, or else the last error.</returns>
    private async Task<string?> WhyNoServiceAsync(bool verifiesPause, CancellationToken cancellationToken)
    {
        var start = Stopwatch.GetTimestamp();
        NodeEndpoint[] endpoints = [.. nodes.Select(node => node.Endpoint)];
        var (isWriteLost, errors) = (false, new Dictionary<string, string>());
        for (var attempt = 0; ; attempt++)
        {
            var node = nodes[attempt % nodes.Count].Id;
            await using var client = system.OpenClient(new ProcessId(0), node, endpoints);
            _program = client as IClientProgram;

            // A leader that writes no no-op entry serves reads only after a write of its term. After an unanswered write this client cannot
            // be used again, and the next attempt only reads.
            var begun = Stopwatch.GetTimestamp();
            var writes = !isWriteLost && Stopwatch.GetElapsedTime(start) > FirstAttemptTimeout
                && system.Operations.Contains(Functions.Write);
            var completion = writes ? await InvokeAsync(client, ProbeOperations.Write, _attemptTimeout, cancellationToken) : null;
            isWriteLost = completion is Completion.Unknown;
            if (!isWriteLost)
                completion = await InvokeAsync(client, ProbeOperations.Read, _attemptTimeout, cancellationToken);
            if (completion is Completion.Ok)
            {
                if (verifiesPause && client.AnsweredBy is null)
                    await VerifyPauseAsync(client, cancellationToken);
                return null;
            }

            if (!isWriteLost)
                errors[node] = $"{(completion as Completion.Fail)?.Error ?? (completion as Completion.Unknown)?.Error}";
            var mayBeStarting = _program is { HasAnswered: false } && Stopwatch.GetElapsedTime(begun) > _attemptTimeout / 2;
            if (mayBeStarting && _attemptTimeout < timeout)
                _attemptTimeout *= 2;
            else if (Stopwatch.GetElapsedTime(start) > timeout || HasLostMajority)
                return errors.Count == 0 ? "no read was answered" : await DescribeAsync(errors, cancellationToken);
            await Task.Delay(RetryInterval, cancellationToken);
        }
    }

    /// <summary>
    /// Checks that a pause reaches the servers. The run itself can detect a paused node that still answers only if clients know who
    /// answered. For other clients, all nodes are paused here, so that any answer reveals it.
    /// </summary>
    private async Task VerifyPauseAsync(IClient client, CancellationToken cancellationToken)
    {
        var isServed = (await PauseInjector.PauseAsync(nodes, cancellationToken)).Confirmed
            && await InvokeAsync(client, ProbeOperations.Read, TestPause, cancellationToken) is Completion.Ok;
        await PauseInjector.ResumeAsync(nodes, cancellationToken);
        if (isServed)
            throw new ClusterException(
                $"a client was served while all nodes were paused, so a pause misses the server: {StartedElsewhere}");
    }

    private static async Task<Completion> InvokeAsync(
        IClient client, Operation operation, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var deadline = cancellationToken.WithTimeout(limit);
        try
        {
            return await client.InvokeAsync(operation, deadline.Token).WaitAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new Completion.Unknown($"no answer within {limit.TotalSeconds} s");
        }
    }

    /// <summary>
    /// Describes the last error of a read through each node. The leader's comes first, because a follower may simply refuse.
    /// </summary>
    private async Task<string> DescribeAsync(Dictionary<string, string> errors, CancellationToken cancellationToken)
    {
        var statuses = await Task.WhenAll(nodes.Select(node => system.ObserveAsync(node.Endpoint, cancellationToken)));
        var leader = statuses.Where(status => status is { IsLeader: true }).MaxBy(status => status!.Term)?.Node;
        return string.Join("; ", errors.OrderBy(each => each.Key != leader)
            .GroupBy(each => each.Value, each => each.Key == leader ? $"the leader {each.Key}" : each.Key)
            .Select(same => $"a read through {string.Join(", ", same)}: {same.Key}"));
    }

    /// <returns>The nodes that have exited, with the last lines of the first; null if all are up.</returns>
    private async Task<string?> EndedNodesAsync() =>
        nodes.Where(node => node.Process is { IsAlive: false }).ToArray() is [var first, ..] ended
            ? $"{ended.Length} of {nodes.Count} nodes exited unexpectedly ({string.Join(", ", ended.Select(node => node.Id))}): "
                + $"{first.Id} with code {await first.Process!.Ended}; {first.Log.Tail}"
            : null;

    /// <summary>
    /// Explains for each node why its role is unknown. A node whose status is too slow comes first, because it may be the leader.
    /// </summary>
    private string WhyNoStatus() => string.Concat(nodes.OrderBy(node => system.WhyStatusIsLate(node.Endpoint) is null)
        .GroupBy(node => system.WhyNoStatus(node.Endpoint), node => node.Id).Where(same => same.Key is not null)
        .Select(same => $", and the role of {string.Join(", ", same)} is unknown because {same.Key}"));
}
