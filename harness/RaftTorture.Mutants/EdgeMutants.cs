namespace RaftTorture.Mutants;

/// <summary>
/// Bugs in a node's sockets and threads. The simulator has neither, so only real runs can use these mutants. Their code is in
/// <c>RaftTorture.MutantNode</c>.
/// </summary>
public static class EdgeMutants
{
    public static readonly Mutant WaitsForFullQueue = new("N01", Property.Availability)
    {
        Source = "invented for this catalog: no known case",
        Bug = "The event loop waits when the send queue of a peer is full.",
        Exposure = "A peer that is down until its queue is full.",
    };

    public static readonly Mutant LeaksGreetingPlaces = new("N02", Property.Availability)
    {
        Source = "invented for this catalog: no known case",
        Bug = "A connection that closes during its handshake keeps its slot, until no peer can connect.",
        Exposure = "Many such connections, and then a peer that connects again.",
    };

    public static readonly Mutant GreetsOneAtATime = new("N03", Property.Availability)
    {
        Source = "invented for this catalog: no known case",
        Bug = "The node accepts no connection while another one has not finished its handshake.",
        Exposure = "Connections that go silent during the handshake, and then a peer that connects again.",
    };

    public static IReadOnlyList<Mutant> All { get; } = [WaitsForFullQueue, LeaksGreetingPlaces, GreetsOneAtATime];
}
