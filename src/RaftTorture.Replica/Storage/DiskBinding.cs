namespace RaftTorture.Replica.Storage;

/// <summary>
/// Binds a member to its disk id. No other disk may act as this member, because it would lack the member's votes and entries.
/// </summary>
/// <param name="Node">The member.</param>
/// <param name="JoinedAt">
/// Index of the entry that added the member (0: a founder). A server that is removed and added again has a new membership.
/// </param>
/// <param name="Incarnation">The id of its data directory.</param>
public readonly record struct DiskBinding(NodeId Node, LogIndex JoinedAt, Incarnation Incarnation);

/// <summary>The disks of all members, by node and membership.</summary>
internal sealed class DiskBindingTable
{
    private readonly Dictionary<(NodeId Node, LogIndex JoinedAt), Incarnation> _bindings = [];

    public IEnumerable<DiskBinding> All => _bindings.OrderBy(binding => binding.Key).Select(binding => new DiskBinding(binding.Key.Node, binding.Key.JoinedAt, binding.Value));

    public Incarnation? Find(NodeId node, LogIndex joinedAt) => _bindings.TryGetValue((node, joinedAt), out var incarnation) ? incarnation : null;

    public void Set(DiskBinding diskBinding) => _bindings[(diskBinding.Node, diskBinding.JoinedAt)] = diskBinding.Incarnation;
}

/// <summary>The random id of a data directory, created with it. A node with a new id has lost its votes and its log.</summary>
public readonly record struct Incarnation(ulong Value)
{
    public override string ToString() => $"{Value:x16}";
}
