namespace RaftTorture.Lockstep.Tests;

internal enum StateDamage
{
    None,

    /// <summary>Not a bug: a key is missing after a snapshot installation, but only until the node's next tick.</summary>
    RestoresLate,
    DropsKeyAtInstall,

    /// <summary>The same, but the next entry that arrives repairs the state.</summary>
    DropsKeyUntilWrite,
    DropsKeyAtOwnSnapshot,
    MergesSnapshot,

    /// <summary>A restart applies the writes that the node had accepted but not committed.</summary>
    AppliesUncommitted,
}

/// <summary>The values that a <see cref="MemoryNode"/> serves: those of its replica, with some damage that a restart repairs.</summary>
internal sealed class ServedState(StateDamage damage, Func<string, string?> appliedValue)
{
    private const string DroppedKey = "chain8";

    private readonly Dictionary<string, string?> _wrong = [];

    /// <summary>What the damage adds to the digest.</summary>
    public string Digest => string.Concat(_wrong.Keys);

    public string? Read(string key, string? correct) => _wrong.GetValueOrDefault(key, correct);

    public void Tick()
    {
        if (damage == StateDamage.RestoresLate)
            _wrong.Clear();
    }

    public void ReceiveEntries()
    {
        if (damage == StateDamage.DropsKeyUntilWrite)
            _wrong.Clear();
    }

    public void Restart(IEnumerable<Request> uncommitted)
    {
        _wrong.Clear();
        if (damage == StateDamage.AppliesUncommitted)
            Apply(uncommitted);
    }

    public void Apply(IEnumerable<Request> uncommitted)
    {
        foreach (var write in uncommitted)
            _wrong[write.Operation.Key] = $"{write.Operation.Value}";
    }

    public void TakeSnapshot()
    {
        if (damage == StateDamage.DropsKeyAtOwnSnapshot && appliedValue(DroppedKey) is not null)
            _wrong[DroppedKey] = null;
    }

    /// <param name="deletedKeys">The keys that clients have deleted.</param>
    public void ReceiveSnapshot(IEnumerable<string> deletedKeys)
    {
        if (damage is StateDamage.RestoresLate or StateDamage.DropsKeyAtInstall or StateDamage.DropsKeyUntilWrite)
            _wrong[DroppedKey] = null;
        foreach (var key in damage == StateDamage.MergesSnapshot ? deletedKeys.Where(key => appliedValue(key) is not null) : [])
            _wrong[key] = appliedValue(key);
    }
}
