namespace RaftTorture.Raft;

/// <summary>
/// Linearizable reads on a follower. The leader confirms an index, and the follower waits until it has applied it (thesis 6.4).
/// </summary>
public sealed partial class RaftCore
{
    private readonly List<ForwardedRead> _forwardedReads = [];

    private void AskLeader(NodeId leader, ImmutableArray<long> readIds)
    {
        // The id is random, not a counter. Otherwise a late reply from before a restart could match it, and carry an outdated index.
        var asked = new ForwardedRead(_prng.Next63(), readIds, NowMs);
        _forwardedReads.Add(asked);
        Send(new Message.ReadIndexRequest(asked.Number) { Term = Term, From = Id, To = leader });
    }

    private void OnReadIndexReply(Message.ReadIndexReply reply)
    {
        if (_forwardedReads.Find(asked => asked.Number == reply.ReadId) is not { } answered)
            return;
        if (reply.Index is null)
            Reject(answered, _leader);
        answered.Index = reply.Index;
        ServeForwardedReads();
    }

    private void ServeForwardedReads()
    {
        if (_forwardedReads.Count == 0)
            return;
        foreach (var asked in _forwardedReads.Where(asked => asked.Index <= CommitIndex))
        {
            foreach (var id in asked.ReadIds)
                _effects.Add(new Effect.AnswerRead(id, asked.Index!.Value));
        }

        _forwardedReads.RemoveAll(asked => asked.Index <= CommitIndex || asked.IsRejected);
    }

    private void ExpireForwardedReads()
    {
        if (_forwardedReads.Count == 0 || !IsLate(_forwardedReads[0]))
            return; // They are in order of time.
        foreach (var late in _forwardedReads.Where(IsLate))
            Reject(late, _leader);
        _forwardedReads.RemoveAll(asked => asked.IsRejected);
    }

    private bool IsLate(ForwardedRead asked) => NowMs - asked.AskedMs > _config.ElectionTimeoutMaxMs;

    private void RejectForwardedReads(NodeId? leader)
    {
        foreach (var asked in _forwardedReads)
            Reject(asked, leader);
        _forwardedReads.Clear();
    }

    private void Reject(ForwardedRead asked, NodeId? leader)
    {
        asked.IsRejected = true;
        foreach (var id in asked.ReadIds)
            _effects.Add(new Effect.RejectRead(id, leader));
    }

    /// <summary>Reads that were sent to the leader as one request.</summary>
    private sealed class ForwardedRead(long number, ImmutableArray<long> readIds, long askedMs)
    {
        public long Number { get; } = number;

        public ImmutableArray<long> ReadIds { get; } = readIds;

        public long AskedMs { get; } = askedMs;

        /// <summary>The index that must be applied first; null until the leader has answered.</summary>
        public LogIndex? Index { get; set; }

        public bool IsRejected { get; set; }
    }
}
