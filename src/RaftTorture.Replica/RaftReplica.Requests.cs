using System.Diagnostics;
using RaftTorture.Kv;

namespace RaftTorture.Replica;

/// <summary>Client requests, from submission to answer.</summary>
public sealed partial class RaftReplica
{
    private readonly LogClock _logClock = new();

    // The reads and proposals of the current batch, which are each submitted in one step. Empty between batches.
    private readonly List<long> _reads = [];
    private readonly List<Proposal> _proposals = [];

    /// <param name="isOwn">Whether this server wrote the timestamp, as the leader of the current term.</param>
    private void SetLogClock(long logTimeMs, bool isOwn)
    {
        if (isOwn)
            _logClock.Hear(logTimeMs, _options.NowMs());
        else
            _logClock.Follow(Math.Max(logTimeMs, _machine.TimeMs), _options.NowMs());
    }

    private void HandleRequests(IReadOnlyList<ClientRequest> requests)
    {
        if (requests.Count == 0)
            return;
        for (var i = 0; i < requests.Count; i++) // A for loop avoids allocating an enumerator per batch.
        {
            switch (requests[i])
            {
                case ClientRequest.Read read:
                    _pending.AddRead(read.Id, read.Key);
                    _reads.Add(read.Id);
                    break;
                case ClientRequest.Write write:
                    _proposals.Add(new Proposal(write.Id, CommandCodec.Encode(_logClock.Stamp(_options.NowMs()), write.Command)));
                    break;
                default:
                    HandleOperatorRequest(requests[i]);
                    break;
            }
        }

        if (_reads.Count > 0)
            Step(new Input.Read(Taken(_reads)));
        if (_proposals.Count > 0)
            Step(new Input.Propose(Taken(_proposals)));
    }

    private static ImmutableArray<T> Taken<T>(List<T> gathered)
    {
        ImmutableArray<T> all = [.. gathered];
        gathered.Clear();
        return all;
    }

    private void HandleOperatorRequest(ClientRequest request)
    {
        switch (request)
        {
            case ClientRequest.Transfer transfer:
                Step(new Input.TransferLeadership(transfer.Id, transfer.Target));
                break;
            case ClientRequest.ChangeMembers change:
                Step(new Input.ChangeMembership(change.Id, WithDisk(change.Change)));
                break;
            case ClientRequest.Snapshot snapshot:
                _snapshotRequests.Add((snapshot.Id, AppliedIndex));
                break;
            default:
                throw new UnreachableException($"unknown request {request}");
        }
    }

    private void Apply(ImmutableArray<Entry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Index != AppliedIndex.Next)
                throw new BrokenPromiseException($"entry {entry} would be applied after {AppliedIndex}");
            var answer = Apply(entry);
            AppliedIndex = entry.Index;
            foreach (var observer in _options.Observers)
                observer.Applied(AppliedIndex, StateHash);
            if (answer is not null && _pending.TakeProposal(entry.Index, entry.Term) is { } requestId)
                _outbox.Answer(requestId, answer);
        }
    }

    private ClientAnswer? Apply(Entry entry)
    {
        switch (entry.Kind)
        {
            case EntryKind.NoOp:
                return null;
            case EntryKind.Configuration:
                return new ClientAnswer.Accepted();
            case EntryKind.Command:
                var (timeMs, command) = CommandCodec.Decode(entry.Payload.Span);
                SetLogClock(timeMs, isOwn: Role == Role.Leader && entry.Term == Term);
                return new ClientAnswer.Done(_options.Rules.Apply(_machine, entry.Index, timeMs, _options.NowMs(), command));
            default:
                throw new UnreachableException($"{entry.Kind}");
        }
    }

    /// <summary>Reads the state first and then checks the clock. If the lease is still valid then, it was valid during the read.</summary>
    private void AnswerRead(Effect.AnswerRead answer)
    {
        if (AppliedIndex < answer.ReadIndex)
            throw new BrokenPromiseException($"a read at {answer.ReadIndex} would see a state of {AppliedIndex}");
        var value = _machine.Read(_pending.KeyOf(answer.ReadId));
        if (_options.NowMs() is var nowMs && nowMs >= answer.LeaseEndMs)
        {
            _inputs.Enqueue(new Input.Clock(nowMs));
            _inputs.Enqueue(new Input.Read([answer.ReadId]));
            return;
        }

        _pending.TakeRead(answer.ReadId);
        _outbox.Answer(answer.ReadId, new ClientAnswer.Done(new KvResult.Done(value)));
    }

    private void AnswerPendingAsUnknown()
    {
        foreach (var requestId in _pending.TakeAllProposals())
            _outbox.Answer(requestId, _options.Rules.AnswerAfterLeadership());
    }
}

/// <summary>Pending client requests: commands that wait to be committed, and reads that wait for confirmation.</summary>
internal sealed class PendingRequests(ReplicaRules rules)
{
    private readonly Dictionary<LogIndex, (Term Term, long RequestId)> _proposals = [];
    private readonly Dictionary<long, string> _readKeys = [];

    public int Proposals => _proposals.Count;

    public int Reads => _readKeys.Count;

    public void AddProposal(LogIndex index, Term term, long requestId) => _proposals.Add(index, (term, requestId));

    public void AddRead(long requestId, string key) => _readKeys.Add(requestId, key);

    /// <summary>Removes and returns the request that proposed this entry, if any. An entry of another term answers no request.</summary>
    public long? TakeProposal(LogIndex index, Term term) =>
        _proposals.TryGetValue(index, out var open) && rules.IsSameEntry(open.Term, term) && _proposals.Remove(index) ? open.RequestId : null;

    public string KeyOf(long requestId) => _readKeys[requestId];

    public void TakeRead(long requestId)
    {
        if (!_readKeys.Remove(requestId))
            throw new BrokenPromiseException($"read {requestId} is answered twice");
    }

    public IReadOnlyList<long> TakeAllProposals()
    {
        long[] requests = [.. _proposals.OrderBy(open => open.Key).Select(open => open.Value.RequestId)];
        _proposals.Clear();
        return requests;
    }
}
