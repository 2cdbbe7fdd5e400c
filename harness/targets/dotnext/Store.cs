using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace DotNextStore;

/// <summary>A command of the log.</summary>
/// <param name="Value">Null deletes the key.</param>
/// <param name="Expected">The value that the key must have, null for none. Only for a compare-and-set.</param>
internal sealed record Command(string Key, string? Value, bool IsCas = false, string? Expected = null);

/// <summary>What the state machine tells the caller that waits for a command.</summary>
internal sealed class Outcome
{
    public bool IsApplied { get; set; }

    /// <summary>False if a compare-and-set found another value.</summary>
    public bool IsSet { get; set; }

    public string? Found { get; set; }
}

/// <summary>The key-value store, which the library feeds with committed entries.</summary>
internal sealed class Store(DirectoryInfo directory, int snapshotThreshold) : SimpleStateMachine(directory)
{
    // Immutable, because requests read while the library applies entries and writes snapshots.
    private volatile ImmutableDictionary<string, string> _values = ImmutableDictionary<string, string>.Empty;

    public string? Read(string key) => _values.GetValueOrDefault(key);

    protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        if (entry.TryGetPayload(out var payload) && !payload.IsEmpty)
            Apply(JsonSerializer.Deserialize<Command>(payload.ToArray())!, entry.Context as Outcome ?? new Outcome());
        return new ValueTask<bool>(entry.Index % snapshotThreshold == 0);
    }

    protected override async ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token) =>
        await writer.Invoke(JsonSerializer.SerializeToUtf8Bytes(_values), token);

    protected override async ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token)
    {
        await using var file = snapshotFile.OpenRead();
        _values = (await JsonSerializer.DeserializeAsync<ImmutableDictionary<string, string>>(file, cancellationToken: token))!;
    }

    private void Apply(Command command, Outcome outcome)
    {
        outcome.Found = Read(command.Key);
        outcome.IsSet = !command.IsCas || outcome.Found == command.Expected;
        if (outcome.IsSet)
            _values = command.Value is null ? _values.Remove(command.Key) : _values.SetItem(command.Key, command.Value);
        outcome.IsApplied = true;
    }
}
