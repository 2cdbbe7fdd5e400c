using System.Diagnostics;
using RaftTorture.Kv;
using RaftTorture.Replica.Storage;

namespace RaftTorture.Replica;

/// <summary>Snapshots: writing, sending, receiving and installing them.</summary>
public sealed partial class RaftReplica
{
    private readonly List<(long Id, LogIndex At)> _snapshotRequests = [];
    private readonly int _chunkBytes;
    private SnapshotInProgress? _snapshotInProgress;

    private void ExecuteOnSnapshots(Effect effect)
    {
        switch (effect)
        {
            case Effect.TakeSnapshot take:
                BeginOwnSnapshot(take.Snapshot);
                break;
            case Effect.Compact compact:
                _storage.Log.Compact(compact.UpTo);
                break;
            case Effect.SendSnapshot send:
                SendChunk(send);
                break;
            case Effect.StoreSnapshot store:
                StoreChunk(store.Piece);
                break;
            case Effect.InstallSnapshot install:
                Install(install.Snapshot);
                break;
            default:
                throw new UnreachableException($"effect {effect} cannot be executed");
        }
    }

    private KvMachine MachineOf(SnapshotMeta snapshot) =>
        snapshot.LastIndex == LogIndex.Zero ? new KvMachine() : _options.Rules.Restore(_storage.Snapshots.ReadBlocks(), snapshot.LastIndex);

    private void BeginOwnSnapshot(SnapshotMeta meta)
    {
        if (meta.LastIndex != AppliedIndex)
            throw new BrokenPromiseException($"a snapshot of {meta.LastIndex} would hold a state of {AppliedIndex}");
        _snapshotInProgress = new SnapshotInProgress(meta, _options.Rules.Freeze(_machine), _storage.Snapshots.Begin(meta));
    }

    private void WriteOwnSnapshot()
    {
        if (_snapshotInProgress is { } own && own.Write(_options.SnapshotBytesPerBatch))
        {
            _snapshotInProgress = null;
            Step(new Input.SnapshotTaken(own.Meta));
        }

        if (_snapshotRequests.Count > 0 && _snapshotInProgress is null)
            AnswerSnapshotRequests();
    }

    /// <summary>
    /// Answers the operators' snapshot requests. If the latest snapshot was started before a request and covers too little, another one is
    /// started.
    /// </summary>
    private void AnswerSnapshotRequests()
    {
        foreach (var request in _snapshotRequests.Where(request => request.At <= SnapshotIndex))
            _outbox.Answer(request.Id, new ClientAnswer.Accepted());
        _snapshotRequests.RemoveAll(request => request.At <= SnapshotIndex);
        if (_snapshotRequests.Count == 0)
            return;
        Step(new Input.RequestSnapshot());
        if (_snapshotInProgress is not null)
            return;
        foreach (var request in _snapshotRequests)
            _outbox.Answer(request.Id, new ClientAnswer.Refused("a follower is downloading the last snapshot: try again later"));
        _snapshotRequests.Clear();
    }

    private void SendChunk(Effect.SendSnapshot send)
    {
        if (_storage.Snapshots.ReadPiece(send.Snapshot, send.Offset, _chunkBytes) is not { } piece)
            return; // A newer snapshot replaced it. The core starts a new transfer.
        Send(new Message.InstallSnapshot(send.Stream, send.Snapshot, send.Offset, piece.Bytes, piece.IsLast)
        {
            Term = send.Term,
            From = _core.Id,
            To = send.To,
        });
    }

    private void StoreChunk(Message.InstallSnapshot piece)
    {
        _storage.Snapshots.Receive(piece.Offset, piece.Data.Span);
        if (!piece.IsLast)
            return;
        _inputs.Enqueue(_storage.Snapshots.CompleteReceived() is { } snapshot
            ? new Input.SnapshotReceived(snapshot)
            : new Input.SnapshotSpoiled(piece.Stream));
    }

    /// <summary>Restarts the log after an installed snapshot, which is already durable.</summary>
    private void StartLogBehind(Effect.InstallSnapshot install)
    {
        _storage.Log.StartBehind(new LogPosition(install.Snapshot.LastIndex, install.Snapshot.LastTerm), install.KeepsLog);
        _isDirty = true;
        if (!install.KeepsLog)
            _lastWritten = null;
    }

    /// <remarks>One batch may bring two snapshots. The store then holds the newer one, and its install effect comes next.</remarks>
    private void Install(SnapshotMeta snapshot)
    {
        var latest = _storage.Snapshots.Latest ?? throw new BrokenPromiseException($"the snapshot of {snapshot.LastIndex} to install is missing");
        if (AppliedIndex >= latest.LastIndex)
            return;
        _snapshotInProgress = null; // The next snapshot overwrites the unfinished file.
        _machine = MachineOf(latest);
        SetLogClock(_machine.TimeMs, isOwn: false);
        AppliedIndex = latest.LastIndex;
        foreach (var observer in _options.Observers)
            observer.Applied(AppliedIndex, StateHash);
    }
}

/// <summary>A snapshot that is written a little after each batch, from an immutable copy of the state.</summary>
internal sealed class SnapshotInProgress(SnapshotMeta meta, Func<KvSnapshot> frozen, SnapshotDraft draft)
{
    private const int BlockBytes = 64 * 1024;

    private IEnumerator<ReadOnlyMemory<byte>>? _blocks;

    public SnapshotMeta Meta => meta;

    /// <summary>Writes the next part. Returns true once the whole snapshot is durable.</summary>
    public bool Write(int maxBytes)
    {
        _blocks ??= frozen().Blocks(BlockBytes).GetEnumerator();
        while (maxBytes > 0)
        {
            if (!_blocks.MoveNext())
            {
                draft.Complete();
                return true;
            }

            draft.Add(_blocks.Current.Span);
            maxBytes -= _blocks.Current.Length;
        }

        return false;
    }
}
