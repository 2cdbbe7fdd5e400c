namespace RaftTorture.Systems;

/// <summary>
/// A user-defined fault, such as sealing or draining a node. The schedule chooses the nodes and the times, as for the built-in faults, and
/// calls the functions for each chosen node. If a function throws, the fault counts as unconfirmed.
/// </summary>
/// <param name="Name">Its name in plans, logs and reports: lower-case letters, digits and dashes.</param>
/// <param name="Inject">Applies it to a node.</param>
/// <param name="Probe">
/// Returns whether the fault is in effect on the node. It must return false before <paramref name="Inject"/>. It is polled until it returns
/// true after the injection, and until it returns false after <see cref="Heal"/>. It should examine the node itself, not state that those
/// two functions have stored.
/// </param>
public sealed record CustomFault(
    string Name, Func<FaultedNode, CancellationToken, Task> Inject, Func<FaultedNode, CancellationToken, Task<bool>> Probe)
{
    /// <summary>Heals the fault; null if it ends by itself. No other fault is injected into the node until then.</summary>
    public Func<FaultedNode, CancellationToken, Task>? Heal { get; init; }
}

/// <summary>A running node that a <see cref="CustomFault"/> is applied to.</summary>
/// <param name="Endpoint">Its name, addresses and data directory.</param>
/// <param name="ProcessId">The id of its process, on the machine that runs it.</param>
public sealed record FaultedNode(NodeEndpoint Endpoint, int ProcessId, IReadOnlyList<NodeEndpoint> All);
