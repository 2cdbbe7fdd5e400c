using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.ModelChecking;

/// <summary>
/// The model checker's global state, which each step modifies: the state of each node, the state of the invariants, and the delayed
/// messages. Each of these is interned, and is represented here by its integer id.
/// </summary>
internal sealed class ModelState(ModelBounds bounds, NodeStateCache nodes, InvariantStates invariants)
{
    /// <summary>The maximum number of messages in one step; further ones are lost. Only nodes that never stop sending exceed it.</summary>
    private const int MaxMessages = 200;

    private readonly int[] _row = new int[bounds.Nodes + 1 + bounds.LateMessages];
    private readonly Queue<int> _inFlight = [];

    /// <summary>The state as a row of a <see cref="StateTable"/>. A delayed message is stored as its id plus 1; 0 means none.</summary>
    public ReadOnlySpan<int> Row => _row;

    /// <summary>The number of messages that the last step caused.</summary>
    public int Sent { get; private set; }

    /// <summary>The id of the message that the last step delayed, or <see cref="Move.None"/>.</summary>
    public int Delayed { get; private set; }

    /// <summary>The violation that the last step caused, or null.</summary>
    public InvariantBrokenException? Broken { get; private set; }

    private Span<int> Late => _row.AsSpan(bounds.Nodes + 1);

    /// <summary>Sets the initial state.</summary>
    public void Begin()
    {
        for (var node = 0; node < bounds.Nodes; node++)
            _row[node] = nodes.Start(new NodeId(node + 1));
        _row[bounds.Nodes] = invariants.Nothing;
    }

    /// <summary>Loads the state <paramref name="from"/> and applies one step to it.</summary>
    public void Play(ReadOnlySpan<int> from, Move move)
    {
        from.CopyTo(_row);
        (Sent, Delayed, Broken) = (0, Move.None, null);
        if (move.Late != Move.None)
            Late[move.Late] = 0;
        if (!move.IsLoss)
            RunUntilQuiescent(move);
        Late.Sort(); // Their order does not matter, because any of them may be delivered next.
    }

    public int ReceiverOf(int message) => ((NodeInput.Hear)nodes.Inputs[message]).Message.To.Value - 1;

    private void RunUntilQuiescent(Move move)
    {
        _inFlight.Clear();
        ApplyInput(move.Node, move.Input);
        while (Broken is null && Sent < MaxMessages && _inFlight.TryDequeue(out var message))
        {
            var isDelayed = Sent++ == move.Delayed;
            if (isDelayed)
                Late[Late.IndexOf(0)] = (Delayed = message) + 1;
            var receiver = ReceiverOf(message);
            if ((!isDelayed || move.IsDoubled) && (move.Group & (1 << receiver)) != 0)
                ApplyInput(receiver, message);
        }
    }

    private void ApplyInput(int node, int input)
    {
        var step = nodes.Step(_row[node], input);
        Broken = step.Broken;
        if (Broken is not null)
            return;
        _row[node] = step.After;
        foreach (var message in step.Sent)
            _inFlight.Enqueue(message);
        _row[bounds.Nodes] = invariants.After(_row[bounds.Nodes], step.Seen, out var broken);
        Broken = broken;
    }
}
