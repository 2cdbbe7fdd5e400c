namespace RaftTorture.Lockstep;

/// <summary>Keeps a supply of keys that every node has, so that episodes can delete one while a node lags.</summary>
/// <remarks>A node that merges a snapshot into its state, instead of replacing the state, keeps such a key.</remarks>
internal sealed class Deletes(Conductor c)
{
    /// <summary>Enough keys for the setup of any one episode.</summary>
    private const int MinKeys = 6;

    private readonly Queue<string> _keys = new();

    /// <summary>Writes more keys on a healthy cluster if few are left.</summary>
    /// <returns>The leader afterwards.</returns>
    public Member Refill(Member leader)
    {
        if (!c.Abilities.CanDelete || _keys.Count >= MinKeys)
            return leader;

        // A leader may accept only one write at a time.
        for (var round = 0; round < MinKeys && _keys.Count < MinKeys; round++)
        {
            var writes = c.Clients.SendAll(leader, [.. Enumerable.Range(0, Chains.Count).Select(_ => NewWrite())]);
            c.Drive(leader, c.Others(leader), () => !writes.Any(write => write.IsOpen));
            foreach (var write in writes.Where(write => write.IsOk))
                _keys.Enqueue(write.Operation.Key);
        }

        return c.Stabilize();

        Operation NewWrite() => new(Functions.Write, $"deleted-{c.Clients.NewKey(isReadBack: false)}", c.Clients.NewValue(0));
    }

    /// <summary>Returns the delete of the oldest key, which the final checks will read; null if no key is left.</summary>
    public Operation? Take()
    {
        if (!_keys.TryDequeue(out var key))
            return null;
        c.Clients.Keys.Add(key);
        return Operation.Delete(key);
    }
}
