namespace RaftTorture.Simulation.ModelChecking;

/// <summary>Generates every possible next step of a model state.</summary>
internal sealed class PossibleSteps(ModelBounds bounds, NodeStateCache nodes, ModelState model)
{
    private readonly int _electionTimeout = nodes.Inputs.Of(new NodeInput.ElectionTimeout());
    private readonly int _heartbeat = nodes.Inputs.Of(new NodeInput.Heartbeat());
    private readonly int _restart = nodes.Inputs.Of(new NodeInput.Restart());
    private readonly int _read = nodes.Inputs.Of(new NodeInput.Read());
    private readonly int[] _requests =
    [
        nodes.Inputs.Of(new NodeInput.Propose()),
        .. bounds.Ids.Where(_ => bounds.MembersLeave).Select(id => nodes.Inputs.Of(new NodeInput.Remove(id))),
    ];

    /// <summary>For each node, all sets of nodes that contain it, one bit each.</summary>
    private readonly int[][] _groups =
        [.. Enumerable.Range(0, bounds.Nodes).Select(node => Enumerable.Range(0, 1 << bounds.Nodes).Where(group => (group & (1 << node)) != 0).ToArray())];

    /// <summary>Applies each step to the model state, always from the same state. The result can be read there after each iteration.</summary>
    public IEnumerable<Move> Play(int[] from)
    {
        foreach (var move in InTime(from))
        {
            model.Play(from, move);
            var sent = HasRoom(from, move) ? model.Sent : 0;
            yield return move;
            for (var delayed = 0; delayed < sent; delayed++)
            {
                foreach (var isDoubled in new[] { false, true })
                {
                    var late = move with { Delayed = delayed, IsDoubled = isDoubled };
                    model.Play(from, late);
                    yield return late;
                }
            }
        }
    }

    /// <summary>The steps in which no message is delayed.</summary>
    private IEnumerable<Move> InTime(int[] from)
    {
        for (var node = 0; node < bounds.Nodes; node++)
        {
            yield return new Move(node, _restart, Group: 0);
            foreach (var input in InputsOf(nodes.States[from[node]]))
            {
                foreach (var group in _groups[node])
                    yield return new Move(node, input, group);
            }
        }

        for (var late = 0; late < bounds.LateMessages; late++)
        {
            if (LateIn(from, late) is not { } message)
                continue;
            var receiver = model.ReceiverOf(message);
            yield return new Move(receiver, message, Group: 0) { Late = late, IsLoss = true };
            foreach (var group in _groups[receiver])
                yield return new Move(receiver, message, group) { Late = late };
        }
    }

    private IEnumerable<int> InputsOf(NodeState state)
    {
        if (state.MayRead)
            yield return _read;
        if (state.View.Role == Role.Leader)
            yield return _heartbeat;
        else if (state.View.Term.Value < bounds.Terms)
            yield return _electionTimeout;
        if (state.View.Role != Role.Leader || state.View.LastIndex.Value >= bounds.Entries)
            yield break;
        foreach (var request in _requests)
            yield return request;
    }

    private int? LateIn(int[] from, int late) => from[bounds.Nodes + 1 + late] is > 0 and var message ? message - 1 : null;

    private bool HasRoom(int[] from, Move move) =>
        !move.IsLoss && (move.Late != Move.None || Enumerable.Range(0, bounds.LateMessages).Any(late => LateIn(from, late) is null));
}

/// <summary>One step of the model: an input to a node, and all messages that follow from it until no node sends any more.</summary>
/// <remarks>
/// Steps overlap only through delayed messages, whose number is bounded: delay-bounded scheduling (Emmi, Qadeer and Rakamaric, POPL 2011). Few delays
/// suffice to show most bugs. If every message could be delayed, the search would explore little except delays.
/// </remarks>
/// <param name="Node">The node, from 0.</param>
/// <param name="Group">The nodes that can communicate during the step, one bit each. Messages to others are lost.</param>
internal readonly record struct Move(int Node, int Input, int Group)
{
    public const int None = -1;

    /// <summary>The index of the delayed message that is delivered or lost; <see cref="None"/> for a new input.</summary>
    public int Late { get; init; } = None;

    /// <summary>Whether the delayed message is lost.</summary>
    public bool IsLoss { get; init; }

    /// <summary>Which message of this step is delayed, counted from 0; or <see cref="None"/>.</summary>
    public int Delayed { get; init; } = None;

    /// <summary>Whether the delayed message is also delivered now.</summary>
    public bool IsDoubled { get; init; }
}
