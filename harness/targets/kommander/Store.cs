using System.Collections.Concurrent;
using System.Text.Json;
using Kommander.Data;

namespace KommanderStore;

/// <summary>A command of the log.</summary>
/// <param name="Id">Finds the caller that waits for it.</param>
/// <param name="Value">Null deletes the key.</param>
/// <param name="Expected">The value that the key must have, null for none. Only for a compare-and-set.</param>
internal sealed record Command(Guid Id, string Key, string? Value, bool IsCas = false, string? Expected = null);

/// <summary>What became of a command.</summary>
/// <param name="IsSet">False if a compare-and-set found another value.</param>
internal sealed record Outcome(bool IsSet, string? Found);

/// <summary>The key-value store, which the library feeds with committed entries.</summary>
internal sealed class Store
{
    public const string LogType = "store";

    private readonly ConcurrentDictionary<string, string> _values = [];
    private readonly ConcurrentDictionary<Guid, TaskCompletionSource<Outcome>> _waiting = [];
    private long _applied;

    /// <summary>The index of the last applied entry, null before the first.</summary>
    public long? Applied => Volatile.Read(ref _applied) is > 0 and var index ? index : null;

    public string? Read(string key) => _values.GetValueOrDefault(key);

    /// <summary>Completes when the command was applied here.</summary>
    public Task<Outcome> OutcomeOf(Command command) =>
        _waiting.GetOrAdd(command.Id, _ => new TaskCompletionSource<Outcome>(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void Forget(Command command) => _waiting.TryRemove(command.Id, out _);

    /// <summary>Called by the library for one entry after the other, also for those of its log at the start.</summary>
    public Task<bool> ApplyAsync(int partition, RaftLog entry)
    {
        if (entry is { LogType: LogType, LogData: { } data })
            Apply(JsonSerializer.Deserialize<Command>(data)!);
        Volatile.Write(ref _applied, entry.Id);
        return Task.FromResult(true);
    }

    private void Apply(Command command)
    {
        var found = Read(command.Key);
        var isSet = !command.IsCas || found == command.Expected;
        if (command.Value is null)
            _values.TryRemove(command.Key, out _);
        else if (isSet)
            _values[command.Key] = command.Value;
        if (_waiting.TryRemove(command.Id, out var waiting))
            waiting.SetResult(new Outcome(isSet, found));
    }
}
