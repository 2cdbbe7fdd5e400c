using System.Collections.Immutable;
using RaftTorture.Node.Tracing;

namespace RaftTorture.Node;

/// <summary>
/// The only thread that uses the replica. It takes the input that has arrived, handles it as one batch, and publishes the new state.
/// </summary>
/// <param name="inbox">The source of its input.</param>
/// <param name="applyDelayMs">For tests: extra time for each batch that applies an entry, to simulate a slow machine.</param>
/// <param name="trace">Written out after each batch; null if tracing is off.</param>
/// <param name="leaderless">Updated after each batch.</param>
internal sealed class EventLoop(RaftReplica replica, Inbox inbox, int applyDelayMs, TraceFile? trace, LeaderlessReport leaderless)
{
    /// <summary>Interval at which the replica checks its clock, in milliseconds. Well below any heartbeat.</summary>
    private const int TickMs = 5;

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ReplicaView _view = ReplicaView.Of(replica, leaderless.Problem);
    private volatile bool _isStopping;

    /// <summary>The state of the replica after the last batch.</summary>
    public ReplicaView View => _view;

    /// <summary>Completes when the loop ends, with the exception that stopped it, if any.</summary>
    public Task Ended => _ended.Task;

    public void Start() => new Thread(Run) { Name = "raft", IsBackground = true }.Start();

    public void Stop()
    {
        _isStopping = true;
        inbox.Close();
    }

    private void Run()
    {
        try
        {
            while (!_isStopping)
            {
                replica.Handle(inbox.Take(TickMs));
                trace?.WriteOut();
                leaderless.Update(replica.Leader, replica.Configuration, replica.ConnectedPeers, Environment.TickCount64);
                var view = ReplicaView.Of(replica, leaderless.Problem);
                if (applyDelayMs > 0 && view.AppliedIndex > _view.AppliedIndex)
                    Thread.Sleep(applyDelayMs);
                _view = view;
            }

            _ended.SetResult();
        }
        catch (Exception e) // After any exception the replica's state can no longer be trusted, so the node stops.
        {
            _ended.SetException(e);
        }
    }
}

/// <summary>A copy of the replica's state after a batch, for other threads.</summary>
internal sealed record ReplicaView(
    Role Role,
    Term Term,
    NodeId? Leader,
    LogIndex CommitIndex,
    LogIndex AppliedIndex,
    LogIndex LastIndex,
    LogIndex FirstIndex,
    LogIndex SnapshotIndex,
    ImmutableArray<NodeId> SnapshotTo,
    ulong StateHash,
    long Flushes,
    string? Problem)
{
    public static ReplicaView Of(RaftReplica replica, string? problem) => new(
        replica.Role,
        replica.Term,
        replica.Leader,
        replica.CommitIndex,
        replica.AppliedIndex,
        replica.LastIndex,
        replica.FirstIndex,
        replica.SnapshotIndex,
        replica.SnapshotTo,
        replica.StateHash,
        replica.Flushes,
        problem);
}
