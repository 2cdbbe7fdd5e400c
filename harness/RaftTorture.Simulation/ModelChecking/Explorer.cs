namespace RaftTorture.Simulation.ModelChecking;

/// <summary>
/// A model checker: it explores every reachable state of a small cluster once, breadth first, so that counterexamples are shortest.
/// </summary>
public sealed class Explorer
{
    private readonly ModelState _state;
    private readonly PossibleSteps _steps;
    private readonly StateTable _states;
    private readonly CounterexampleFormatter _formatter;
    private int _next;

    /// <param name="hooks">Hooks that change the nodes, such as a mutant.</param>
    public Explorer(ModelBounds bounds, ReplicaHooks hooks)
    {
        var hasher = new StateSerializer();
        Nodes = new NodeStateCache(bounds, hooks, hasher);
        _state = new ModelState(bounds, Nodes, new InvariantStates(bounds, Nodes.ObservedSteps, hasher));
        _state.Begin();
        _steps = new PossibleSteps(bounds, Nodes, _state);
        _states = new StateTable(_state.Row.Length);
        _states.Add(_state.Row, parent: -1);
        _formatter = new CounterexampleFormatter(bounds, Nodes, _state, _steps, _states);
    }

    /// <summary>The number of different states found so far.</summary>
    public int States => _states.Count;

    /// <summary>The number of steps taken so far.</summary>
    public long Moves { get; private set; }

    /// <summary>The number of steps from the initial state to the latest states.</summary>
    public int Depth { get; private set; }

    /// <summary>Whether every reachable state has been explored without a violation.</summary>
    public bool IsExhausted => Found is null && _next == _states.Count;

    /// <summary>The shortest counterexample, or null.</summary>
    public Counterexample? Found { get; private set; }

    internal NodeStateCache Nodes { get; }

    /// <summary>Explores one more level: every step from the states that were found last.</summary>
    /// <param name="isOver">Called before each state; returns true when the time is up.</param>
    /// <returns>Whether there are more states to explore.</returns>
    public bool Deepen(Func<bool> isOver)
    {
        for (var end = _states.Count; _next < end; _next++)
        {
            if (isOver() || !PlayAll(_next))
                return false;
        }

        if (IsExhausted)
            return false;
        Depth++;
        return true;
    }

    private bool PlayAll(int state)
    {
        var row = _states[state].ToArray();
        foreach (var _ in _steps.Play(row))
        {
            Moves++;
            if (_state.Broken is { } broken)
            {
                Found = _formatter.Tell(state, broken);
                return false;
            }

            _states.Add(_state.Row, parent: state);
        }

        return true;
    }
}

/// <summary>The shortest sequence of steps that violates an invariant.</summary>
/// <param name="Moves">One sentence per step, from the initial state.</param>
public sealed record Counterexample(string Invariant, string What, IReadOnlyList<string> Moves);
