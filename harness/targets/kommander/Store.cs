using System.Collections.Concurrent;
using System.Text.Json;
using Kommander;
using Kommander.Data;
using Kommander.WAL;

namespace KommanderStore;

/// <summary>A command of the log.</summary>
/// <param name="Id">Finds the caller that waits for it.</param>
/// <param name="Value">Null deletes the key.</param>
/// <param name="Expected">The value that the key must have, null for none. Only for a compare-and-set.</param>
internal sealed record Command(Guid Id, string Key, string? Value, bool IsCas = false, string? Expected = null);

/// <summary>What became of a command.</summary>
/// <param name="IsSet">False if a compare-and-set found another value.</param>
internal sealed record Outcome(bool IsSet, string? Found);

/// <summary>The key-value store, which the library feeds with committed entries and with the leader's snapshots.</summary>
internal sealed class Store : IRaftPartitionStateTransfer, IApplicationDurabilityProvider
{
    public const string LogType = "store";

    /// <summary>Partition 0 is the library's own.</summary>
    public const int Partition = 1;

    private readonly ConcurrentDictionary<Guid, TaskCompletionSource<Outcome>> _waiting = [];
    private readonly SnapshotFile _file;
    private readonly Lock _saving = new();
    private volatile State _current, _saved;

    public Store(SnapshotFile file, IWAL log)
    {
        (_file, Log) = (file, log);
        _current = _saved = file.Load();
    }

    /// <summary>The library's log. The library disposes it.</summary>
    public IWAL Log { get; }

    /// <summary>The index of the last applied command, null before the first.</summary>
    public long? Applied => _current.LastCommand is > 0 and var index ? index : null;

    /// <summary>The index of the last command in the snapshot on disk.</summary>
    public long Snapshot => _saved.LastCommand;

    public string? Read(string key) => _current.Values.GetValueOrDefault(key);

    /// <summary>Completes when the command was applied here.</summary>
    public Task<Outcome> OutcomeOf(Command command) =>
        _waiting.GetOrAdd(command.Id, _ => new TaskCompletionSource<Outcome>(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void Forget(Command command) => _waiting.TryRemove(command.Id, out _);

    /// <summary>Called by the library for one entry after the other, also for those of its log at the start.</summary>
    public Task<bool> ApplyAsync(int partition, RaftLog entry)
    {
        // A received snapshot may be newer than its checkpoint. The library then delivers entries that the snapshot includes.
        if (entry is { LogType: LogType, LogData: { } data } && entry.Id > _current.Index)
            Apply(entry.Id, JsonSerializer.Deserialize<Command>(data)!);
        return Task.FromResult(true);
    }

    public void SaveSnapshot()
    {
        lock (_saving)
            Save(_current);
    }

    /// <summary>The library compacts its log only up to this index, and replays what follows at a start. -1 means no limit.</summary>
    public long GetDurablyAppliedIndex(int partition) => partition == Partition ? _saved.Index : -1;

    public Task<Stream> ExportPartitionState(int partition, long upToIndex, CancellationToken cancellation)
    {
        var state = _current;
        var missing = Log.ReadLogsRange(partition, state.Index + 1).TakeWhile(entry => entry.Id <= upToIndex);
        if (missing.Any(entry => entry.LogType == LogType))
            throw new InvalidOperationException($"The commands up to {upToIndex} are not applied yet."); // The library tries again.
        var exported = state with { Index = Math.Max(state.Index, upToIndex) };
        return Task.FromResult<Stream>(new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(exported)));
    }

    public async Task ImportPartitionState(int partition, Stream snapshot, CancellationToken cancellation)
    {
        var state = (await JsonSerializer.DeserializeAsync<State>(snapshot, cancellationToken: cancellation))!;
        lock (_saving)
        {
            Save(state);
            _current = state;
        }
    }

    private void Save(State state)
    {
        _file.Save(state);
        _saved = state;
    }

    private void Apply(long index, Command command)
    {
        var values = _current.Values;
        var found = Read(command.Key);
        var isSet = !command.IsCas || found == command.Expected;
        if (isSet)
            values = command.Value is null ? values.Remove(command.Key) : values.SetItem(command.Key, command.Value);
        _current = new State(index, index, values);
        if (_waiting.TryRemove(command.Id, out var waiting))
            waiting.SetResult(new Outcome(isSet, found));
    }
}
