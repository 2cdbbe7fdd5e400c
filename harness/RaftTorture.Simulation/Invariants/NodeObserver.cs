using RaftTorture.Kv;
using RaftTorture.Simulation.Nodes;

namespace RaftTorture.Simulation.Invariants;

/// <summary>
/// Observes a node from one start to the next. It reports the node's events to the invariants, and updates the model of its disk.
/// </summary>
internal sealed class NodeObserver(SimulatedNode node, DurabilityModel durability, SimulatedCluster cluster) : IReplicaObserver
{
    private readonly InvariantMonitor _monitor = cluster.InvariantMonitor;
    private readonly Queue<Entry> _toApply = [];
    private readonly Dictionary<long, (LogIndex Index, Term Term, long? LeaseEndMs)> _reads = [];
    private readonly Dictionary<long, LogPosition> _writes = [];
    private LogIndex _applied;
    private Configuration _configuration = Configuration.Empty;

    /// <summary>Reused for every step, because there are many.</summary>
    private NodeView? _view;

    /// <summary>The node's state, not a copy; null until it has recovered.</summary>
    public RaftCore? Core { get; private set; }

    /// <inheritdoc cref="SimulatedNode.SnapshotBytesReceived"/>
    public long SnapshotBytesReceived { get; private set; }

    public void Started(RaftCore core, Recovered recovered, ulong stateHash)
    {
        Core = core;
        durability.Settle(recovered);
        _configuration = core.Configuration;
        _view = NodeView.Of(core, node.Life);
        foreach (var invariant in _monitor.All)
            invariant.OnStart(_view, core.VotedFor, durability.Storage);
        if (recovered.Snapshot.LastIndex > LogIndex.Zero)
            Restored(recovered.Snapshot, stateHash);
        _applied = recovered.Snapshot.LastIndex;
    }

    /// <summary>Steps without effects are skipped: they change neither the log nor the vote nor the commit index.</summary>
    public void Stepped(Input input, ImmutableArray<Effect> effects, RaftCore core)
    {
        cluster.Setup.Coverage?.Stepped(core, input, effects);
        if (SavedIn(input) is { } snapshot)
            durability.Save(snapshot);
        if (effects.IsEmpty)
            return;
        cluster.Steps.Add(node.Id, input, effects);
        durability.Write(effects);
        _configuration = core.Configuration;
        foreach (var effect in effects)
            Expect(effect, core.Term);
        var (role, term) = (_view!.Role, _view.Term);
        _view.Look(core);
        cluster.Stepped?.Invoke(_view, role, term, input, effects);
        foreach (var invariant in _monitor.OfSteps)
            invariant.OnStep(_view, cluster.Disks);
    }

    public void Flushed()
    {
        durability.Flush(node.Disk);
        foreach (var invariant in _monitor.OfFlushes)
            invariant.OnFlush(cluster.Disks);
    }

    public void Sent(Message message)
    {
        foreach (var invariant in _monitor.OfMessages)
            invariant.OnSend(message, durability.Storage);
    }

    public void Applied(LogIndex index, ulong stateHash)
    {
        while (_toApply.TryPeek(out var skipped) && skipped.Index < index)
            _toApply.Dequeue(); // A snapshot was installed instead.
        if (index == _applied.Next && _toApply.TryPeek(out var entry) && entry.Index == index)
            Applied(_toApply.Dequeue(), stateHash);
        else
            Restored(durability.Storage.Snapshot ?? SnapshotMeta.Founding(_configuration), stateHash);
        _applied = index;
    }

    /// <summary>A client gets the result of a write or a read.</summary>
    public void Answered(ClientRequest request, KvResult result, LogIndex applied)
    {
        if (_writes.Remove(request.Id, out var command))
        {
            foreach (var invariant in _monitor.OfWrites)
                invariant.OnWriteAnswered(node.Id, command, applied);
            foreach (var invariant in _monitor.OfResults)
                invariant.OnResultAnswered(node.Id, command.Index, result);
            if (request is ClientRequest.Write write)
            {
                foreach (var invariant in _monitor.OfCommands)
                    invariant.OnCommandAnswered(node.Id, command, write.Command);
                cluster.Setup.Coverage?.Answered(write.Command, result);
            }
        }

        if (!_reads.Remove(request.Id, out var read))
            return;
        if (read.LeaseEndMs is { } endMs)
        {
            var untilMs = node.TrueMsAt(endMs);
            foreach (var invariant in _monitor.All)
                invariant.OnLease(node.Id, read.Term, untilMs);
        }
        foreach (var invariant in _monitor.OfReads)
            invariant.OnReadAnswered(request.Id, read.Index, applied);
        if (request is ClientRequest.Read { Key: var key } && result is KvResult.Done { Value: var value })
        {
            foreach (var invariant in _monitor.OfValues)
                invariant.OnValueAnswered(node.Id, key, value, applied);
        }
    }

    /// <summary>A client is told that its request failed.</summary>
    public void Refused(ClientRequest request)
    {
        if (_writes.Remove(request.Id, out var command))
        {
            foreach (var invariant in _monitor.All)
                invariant.OnWriteRefused(node.Id, command);
        }
    }

    private void Restored(SnapshotMeta snapshot, ulong stateHash)
    {
        foreach (var invariant in _monitor.All)
            invariant.OnRestored(node.Id, node.Life, new SnapshotView(snapshot, stateHash));
    }

    private void Applied(Entry entry, ulong stateHash)
    {
        foreach (var invariant in _monitor.OfEntries)
            invariant.OnApply(node.Id, node.Life, entry, stateHash);
        foreach (var invariant in _monitor.OfData)
            invariant.OnDataChanged(node.Id, entry, node.Replica.DataHash);
    }

    private static SnapshotMeta? SavedIn(Input input) => input switch
    {
        Input.SnapshotTaken taken => taken.Snapshot,
        Input.SnapshotReceived received => received.Snapshot,
        _ => null,
    };

    private void Expect(Effect effect, Term term)
    {
        if (effect is Effect.Apply apply)
        {
            foreach (var entry in apply.Entries)
                _toApply.Enqueue(entry);
        }
        else if (effect is Effect.Persist { Entries: [var first, ..] } && first.Index <= durability.Storage.LastIndex)
        {
            cluster.Repairs(node);
        }
        else if (effect is Effect.AcceptProposal accept)
        {
            _writes[accept.ProposalId] = new LogPosition(accept.Index, accept.Term);
        }
        else if (effect is Effect.AnswerRead answer)
        {
            _reads[answer.ReadId] = (answer.ReadIndex, term, answer.LeaseEndMs);
        }
        else if (effect is Effect.StoreSnapshot { Piece: var piece })
        {
            SnapshotBytesReceived = piece.IsLast ? 0 : piece.Offset + piece.Data.Length;
        }
    }
}
