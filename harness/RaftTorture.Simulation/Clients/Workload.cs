using RaftTorture.Checking.Histories;
using RaftTorture.Kv;

namespace RaftTorture.Simulation.Clients;

/// <summary>
/// Generates the operations of the clients: reads, unique writes, and compare-and-sets that expect the last known value. Uses the plan's operations
/// if it has them.
/// </summary>
/// <param name="prng">Generates random operations.</param>
/// <param name="script">The plan's operations until the heal; null if they are random.</param>
internal sealed class Workload(Prng prng, ClientSetup setup, Script? script)
{
    /// <summary>After this many commands all keys are replaced, so that no key gets more unknown operations than the checker can handle.</summary>
    private const int CommandsPerGeneration = 400;

    private readonly SortedDictionary<string, string?> _lastSeen = new(StringComparer.Ordinal);

    /// <summary>The names of the current keys by number. They are cached, because every event of the history refers to one.</summary>
    private readonly Dictionary<long, string> _keys = [];
    private int _generation;
    private int _made;

    /// <summary>If set, all commands come from this generator, and none is recorded in the history.</summary>
    public StoreCommands? Store { get; init; }

    /// <summary>Set after the heal: operations alternate between reads and writes, so that both occur soon.</summary>
    public bool Alternates { get; set; }

    /// <summary>When the next command of a client is due, microseconds; null if it starts after a random pause.</summary>
    public long? DueUs(int client) => Alternates ? null : script?.DueUs(client);

    /// <summary>The next command of a client; null if it has none for now.</summary>
    public ClientCommand? Next(int client)
    {
        if (Store is not null)
            return ClientCommand.Other(Store.Next());

        if (Alternates || script is null)
            return Draw();
        if (script.Take(client) is not { } operation)
            return null;
        Draw(); // Consumes the random numbers anyway, so that a plan with recorded operations gives the same run as the original.
        return ClientCommand.Of(operation);
    }

    /// <summary>Records the last known value of a key, which a compare-and-set may expect.</summary>
    public void Saw(string key, Value value) => _lastSeen[key] = value is Value.Text text ? text.Content : null;

    private ClientCommand Draw()
    {
        if (setup.OtherPercent > 0 && !Alternates && prng.Between(1, 100) <= setup.OtherPercent)
            return ClientCommand.Other(DrawOther());
        var key = KeyOf(prng.Between(1, setup.Keys));
        var value = NextValue();
        if (Alternates)
            return _made % 2 == 0 ? ClientCommand.Read(key) : ClientCommand.Write(key, value);
        var roll = prng.Between(1, 100);
        return roll <= setup.ReadPercent ? ClientCommand.Read(key)
            : roll <= setup.ReadPercent + setup.CasPercent ? ClientCommand.Cas(key, _lastSeen.GetValueOrDefault(key), value)
            : ClientCommand.Write(key, value);
    }

    /// <summary>A command on a few keys that no register operation uses.</summary>
    public KvCommand DrawOther() => prng.Between(1, 10) switch
    {
        1 => new KvCommand.Get(OtherKey()),
        2 => new KvCommand.Cas(OtherKey(), Expected: null, NextValue()),
        <= 5 => new KvCommand.Txn(
            [new KvCompare(OtherKey(), KvRelation.Equal, Target: null)],
            [DrawChange(), DrawChange()],
            [DrawChange(), new KvCommand.Get(OtherKey())]),
        _ => DrawChange(),
    };

    private KvCommand.Simple DrawChange() => prng.Between(1, 5) switch
    {
        1 => new KvCommand.Put(OtherKey(), NextValue()),
        2 => new KvCommand.Append(OtherKey(), "+"),
        3 => new KvCommand.Incr(OtherKey(), prng.Between(-5, 5)),
        _ => new KvCommand.Delete(OtherKey()),
    };

    private string OtherKey() => $"other-{prng.Between(1, 4)}";

    private string KeyOf(long number)
    {
        if (_generation != _made / CommandsPerGeneration)
        {
            _generation = _made / CommandsPerGeneration;
            _keys.Clear();
        }

        if (!_keys.TryGetValue(number, out var key))
            _keys.Add(number, key = $"k{number}-{_generation}");
        return key;
    }

    private string NextValue()
    {
        var value = Draw();
        while (Alternates && script is not null && script.Writes(value))
            value = Draw();
        return value;

        string Draw() => $"v{++_made}".PadRight(setup.ValueChars, '.');
    }
}

/// <summary>The operations of a plan, by client.</summary>
internal sealed class Script
{
    private readonly Queue<TimedOperation>[] _left;
    private readonly SortedSet<string> _values;

    /// <param name="operations">In any order. Each client performs its own in order of time.</param>
    public Script(IReadOnlyList<TimedOperation> operations, int clients)
    {
        _left = [.. Enumerable.Range(0, clients).Select(QueueOf)];
        _values = new SortedSet<string>(operations.Select(each => each.Operation.Written).OfType<string>(), StringComparer.Ordinal);

        Queue<TimedOperation> QueueOf(int client) => new(operations.Where(each => each.Client == client).OrderBy(each => each.AtUs));
    }

    /// <summary>When the next operation of a client is due, microseconds; null if it has none left.</summary>
    public long? DueUs(int client) => _left[client].TryPeek(out var next) ? next.AtUs : null;

    /// <summary>Removes and returns the next operation of a client; null if it has none left.</summary>
    public Operation? Take(int client) => _left[client].TryDequeue(out var next) ? next.Operation : null;

    /// <summary>Whether an operation writes this value. No other operation may write it, because the checker needs unique values.</summary>
    public bool Writes(string value) => _values.Contains(value);
}
