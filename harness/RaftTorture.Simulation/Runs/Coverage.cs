using RaftTorture.Kv;
using RaftTorture.Replica.Storage;

namespace RaftTorture.Simulation.Runs;

/// <summary>The limits and rare branches of the node that one run has reached. </summary>
public sealed class Coverage(RunPlan plan)
{
    private readonly HashSet<string> _reached = [];

    /// <summary>The leaders that were sending a snapshot after their last step.</summary>
    private readonly HashSet<NodeId> _sending = [];

    /// <summary>The offset that each snapshot transfer has reached, bytes.</summary>
    private readonly Dictionary<(Term Term, long Stream), long> _offsets = [];

    public IReadOnlyCollection<string> Reached => _reached;

    internal void Reach(string goal, bool isReached = true)
    {
        if (isReached)
            _reached.Add(goal);
    }

    /// <summary>A node has handled a batch.</summary>
    internal void Handled(RaftReplica replica, ReplicaStorage storage)
    {
        Reach(CoverageGoal.SnapshotBytesPerBatch, replica.IsWritingSnapshot);
        Reach(CoverageGoal.SegmentBytes, storage.Log.SegmentCount > 1);
        Reach(CoverageGoal.TornTail, storage.TornTailBytes > 0);
    }

    internal void Stepped(RaftCore core, Input input, ImmutableArray<Effect> effects)
    {
        var wasSending = core.SnapshotTo.IsEmpty ? _sending.Remove(core.Id) : !_sending.Add(core.Id);
        Reach(CoverageGoal.TransferOvertaken, wasSending && input is Input.SnapshotTaken);
        Reach(CoverageGoal.SnapshotRefused, input is Input.SnapshotSpoiled);
        Reach(CoverageGoal.VoteWithinOldLease, effects.IsEmpty && IsIgnoredWithoutLeader(core, input));
        foreach (var effect in effects)
            Note(core, input, effect);
    }

    internal void Answered(LogCommand logged, KvResult result)
    {
        var command = (logged as LogCommand.InSession)?.Command ?? (logged as LogCommand.Once)?.Command;
        var appends = command is KvCommand.Append
            || (command is KvCommand.Txn txn && txn.OnSuccess.Concat(txn.OnFailure).Any(operation => operation is KvCommand.Append));
        Reach(CoverageGoal.SessionTtl, result is KvResult.SessionExpired && command is not null && plan.Clients.SessionCommands == 0);
        Reach(CoverageGoal.StaleSequence, result is KvResult.StaleSequence);
        Reach(appends ? CoverageGoal.ValueChars : CoverageGoal.ReplyChars, result is KvResult.TooLong);
        Reach(CoverageGoal.KeyChars, command is KvCommand.Simple { Key.Length: KvLimits.MaxKeyChars });
        Reach(CoverageGoal.TxnItems, result is KvResult.TxnDone { Results.Length: KvLimits.MaxTxnItems });
        Reach(CoverageGoal.RolledBack, command is KvCommand.Txn && result is KvResult.NotANumber or KvResult.TooLong);
    }

    /// <summary>
    /// Whether this is a vote request to a restarted follower that has not heard from a leader yet. If the follower ignores it, the only
    /// possible reason is an old lease.
    /// </summary>
    private bool IsIgnoredWithoutLeader(RaftCore core, Input input) =>
        plan.ReadMode == ReadMode.Lease && input is Input.Receive { Message: Message.RequestVote } && core.Leader is null
        && core.CommitIndex == core.Snapshot.LastIndex;

    private void Note(RaftCore core, Input input, Effect effect)
    {
        switch (effect)
        {
            case Effect.Send { Message: Message.AppendEntries { Entries.IsEmpty: false } append }:
                NoteAppend(core, append);
                break;
            case Effect.RejectProposal { IsBacklogFull: true }:
                Reach(CoverageGoal.UncommittedBytes);
                break;
            case Effect.TakeSnapshot take when input is not Input.RequestSnapshot:
                var isByCount = take.Snapshot.LastIndex.Value - core.Snapshot.LastIndex.Value >= plan.SnapshotThreshold;
                Reach(isByCount ? CoverageGoal.SnapshotThreshold : CoverageGoal.SnapshotThresholdBytes);
                break;
            case Effect.SendSnapshot send:
                Reach(CoverageGoal.SnapshotChunkBytes, send.Offset > 0);
                Reach(CoverageGoal.TransferRestarted, send.Offset == 0 && _offsets.GetValueOrDefault((send.Term, send.Stream)) > 0);
                _offsets[(send.Term, send.Stream)] = send.Offset;
                break;
            case Effect.InstallSnapshot install:
                Reach(install.KeepsLog ? CoverageGoal.SnapshotKeepsLog : CoverageGoal.SnapshotReplacesLog);
                break;
            case Effect.TransferEnded:
                Reach(CoverageGoal.HandoverFailed, input is Input.Tick && core.Role == Role.Leader);
                break;
            case Effect.Apply:
                var isLeadersInput = input is Input.Persisted or Input.Receive { Message: Message.AppendReply };
                Reach(CoverageGoal.LeaderRemoved, isLeadersInput && core.Role != Role.Leader);
                break;
            case Effect.DataLost:
                Reach(CoverageGoal.DataLost);
                break;
        }
    }

    private void NoteAppend(RaftCore core, Message.AppendEntries append)
    {
        var (bytes, last) = (append.Entries.Sum(entry => entry.Payload.Length), append.Entries[^1].Index);
        Reach(CoverageGoal.EntriesPerAppend, append.Entries.Length == plan.MaxEntriesPerAppend);
        Reach(CoverageGoal.OversizedEntry, bytes > plan.MaxBytesPerAppend);
        Reach(CoverageGoal.BytesPerAppend, bytes + BytesBetween(last, last.Next) > plan.MaxBytesPerAppend);

        // The next index moves past the entries only if the leader does not probe.
        if (core.Followers.FirstOrDefault(follower => follower.Peer == append.To) is not { } receiver || receiver.Next <= last)
            return;

        Reach(CoverageGoal.EntriesInFlight, last.Value - receiver.Match.Value >= plan.MaxEntriesInFlight);
        Reach(CoverageGoal.BytesInFlight, BytesBetween(receiver.Match, last) >= plan.MaxBytesInFlight);

        long BytesBetween(LogIndex after, LogIndex upTo) =>
            core.Entries.Take(Offset(after)..Offset(upTo)).Sum(entry => (long)entry.Payload.Length);

        int Offset(LogIndex index) => (int)Math.Max(0, index.Value - core.LogStart.Index.Value);
    }
}

/// <summary>The limits and rare branches of the node, each by its description.</summary>
public static class CoverageGoal
{
    public const string EntriesPerAppend = "limit: entries per append";
    public const string BytesPerAppend = "limit: bytes per append";
    public const string EntriesInFlight = "limit: entries in flight";
    public const string BytesInFlight = "limit: bytes in flight";
    public const string UncommittedBytes = "limit: uncommitted bytes";
    public const string SnapshotThreshold = "limit: entries between snapshots";
    public const string SnapshotThresholdBytes = "limit: bytes between snapshots";
    public const string SnapshotBytesPerBatch = "limit: snapshot bytes written per batch";
    public const string SnapshotChunkBytes = "limit: bytes of a snapshot chunk";
    public const string SegmentBytes = "limit: bytes of a log segment";
    public const string InboxMessages = "limit: messages in the inbox";
    public const string InboxRequests = "limit: requests in the inbox";
    public const string SessionTtl = "limit: lifetime of a session";
    public const string KeyChars = "limit: length of a key";
    public const string ValueChars = "limit: length of a value";
    public const string ReplyChars = "limit: length of a transaction's results";
    public const string TxnItems = "limit: operations of a transaction";
    public const string OversizedEntry = "an entry exceeds the bytes per append";
    public const string RolledBack = "a transaction is rolled back";
    public const string StaleSequence = "a command arrives after a later one of its session";
    public const string TornTail = "recovery truncates a torn write";
    public const string SnapshotKeepsLog = "an installed snapshot keeps the log";
    public const string SnapshotReplacesLog = "an installed snapshot replaces the log";
    public const string SnapshotRefused = "a received snapshot is damaged or outdated";
    public const string TransferRestarted = "a snapshot transfer starts again";
    public const string TransferOvertaken = "a newer snapshot replaces one that is being sent";
    public const string VoteWithinOldLease = "a restarted voter ignores a candidate because of a lease";
    public const string HandoverFailed = "a leadership transfer times out";
    public const string LeaderRemoved = "a leader commits its own removal or demotion";
    public const string DataLost = "a follower has lost acknowledged entries";

    public static IEnumerable<string> All =>
        typeof(CoverageGoal).GetFields().OrderBy(goal => goal.MetadataToken).Select(goal => (string)goal.GetRawConstantValue()!);
}
