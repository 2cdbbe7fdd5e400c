using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.ModelChecking;

/// <summary>
/// All states of single nodes that were found so far. A real core executes each combination of state and input once; the result is then cached.
/// </summary>
internal sealed class NodeStateCache(ModelBounds bounds, ReplicaHooks hooks, StateSerializer hasher)
{
    private readonly Dictionary<long, NodeStep> _steps = [];

    public InternTable<NodeState> States { get; } = new(state => state.Name);

    public InternTable<NodeInput> Inputs { get; } = new(input => hasher.Of(input));

    public InternTable<ObservedStep> ObservedSteps { get; } = new(step => hasher.Of(step));

    /// <summary>The state of a node that starts for the first time.</summary>
    public int Start(NodeId node) => Begin(node, Recovered.Nothing(bounds.Founding)).After;

    /// <summary>The result of an input in a state, both by number.</summary>
    public NodeStep Step(int state, int input)
    {
        var both = ((long)state << 32) | (uint)input;
        if (_steps.TryGetValue(both, out var known))
            return known;
        return _steps[both] = Take(States[state], Inputs[input]);
    }

    /// <summary>All cached combinations.</summary>
    internal IEnumerable<(int State, int Input)> Taken => _steps.Keys.Select(both => ((int)(both >> 32), (int)both));

    /// <summary>Executes a step with a real core.</summary>
    internal NodeStep Take(NodeState state, NodeInput input)
    {
        var body = new NodeBody(bounds.ConfigOf(state.View.Id), hooks, state.DiskState);
        foreach (var earlier in state.Since)
            body.Take(earlier);
        try
        {
            if (input is NodeInput.Restart)
                return Begin(state.View.Id, body.DiskState(bounds.Founding));
            body.Take(input);
            return Seen(body, state.DiskState, state.Since.Add(input));
        }
        catch (BrokenPromiseException broken)
        {
            return new NodeStep(0, [], 0, new InvariantBrokenException("Promise", broken.Message, story: ""));
        }
    }

    private NodeStep Begin(NodeId node, Recovered diskState) => Seen(new NodeBody(bounds.ConfigOf(node), hooks, diskState), diskState, []);

    private NodeStep Seen(NodeBody body, Recovered diskState, ImmutableList<NodeInput> since)
    {
        var view = NodeView.Of(body.Core, incarnation: 0) with { Log = [.. body.Core.Entries] };
        var name = hasher.Of(view.Id, body.Core, body.Reads, body.IsReading, body.DiskState(bounds.Founding));
        var isAsked = !since.IsEmpty && since[^1] is NodeInput.Read;
        return new NodeStep(
            States.Of(new NodeState(view, diskState, since, MayRead: !body.IsReading && body.Reads < bounds.Reads, name)),
            [.. body.Sent.Select(message => Inputs.Of(new NodeInput.Hear(message)))],
            ObservedSteps.Of(new ObservedStep(view, [.. body.Applied], isAsked, [.. body.Answered])),
            Broken: null);
    }
}

/// <summary>A state of a node, stored as the inputs that first led to it. A core cannot be copied, but the same inputs reproduce it.</summary>
/// <param name="View">The state as invariants see it.</param>
/// <param name="DiskState">The content of its disk at its last start.</param>
/// <param name="Since">The inputs since then, oldest first.</param>
/// <param name="MayRead">Whether a client may ask it for a read.</param>
/// <param name="Name">Its complete state as text.</param>
internal sealed record NodeState(NodeView View, Recovered DiskState, ImmutableList<NodeInput> Since, bool MayRead, string Name);

/// <summary>An input to a node of the model.</summary>
internal closed record NodeInput
{
    public sealed record ElectionTimeout : NodeInput;

    /// <summary>A leader's heartbeat is due.</summary>
    public sealed record Heartbeat : NodeInput;

    /// <summary>The node crashes and restarts from its disk.</summary>
    public sealed record Restart : NodeInput;

    /// <summary>A client asks it to append a command.</summary>
    public sealed record Propose : NodeInput;

    /// <summary>A client asks it for a linearizable read.</summary>
    public sealed record Read : NodeInput;

    /// <summary>An operator asks it to remove a member.</summary>
    public sealed record Remove(NodeId Member) : NodeInput;

    public sealed record Hear(Message Message) : NodeInput;
}

/// <summary>The result of an input to a node.</summary>
/// <param name="After">The number of its new state.</param>
/// <param name="Sent">The numbers of the messages that it sent, in order.</param>
/// <param name="Seen">The number of the observed step, for the invariants.</param>
/// <param name="Broken">Why the node had to stop, or null.</param>
internal sealed record NodeStep(int After, ImmutableArray<int> Sent, int Seen, InvariantBrokenException? Broken);

/// <summary>A step as the invariants see it.</summary>
/// <param name="View">The node after the step.</param>
/// <param name="Answered">The indexes at which it answered reads.</param>
internal sealed record ObservedStep(NodeView View, ImmutableArray<Entry> Applied, bool IsReadAsked, ImmutableArray<LogIndex> Answered);
