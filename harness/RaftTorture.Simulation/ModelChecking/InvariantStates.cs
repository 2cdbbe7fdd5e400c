using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.ModelChecking;

/// <summary>
/// The state of the invariants, which is part of a model state: two clusters with equal nodes still differ if different entries were committed
/// before.
/// </summary>
/// <remarks>
/// Only the invariants for Raft's guarantees are used (Figure 3), not those for the rules that ensure them. A counterexample therefore ends
/// with a violated guarantee, not just a broken rule. As for a core, the state of the invariants is stored as the steps that they have
/// seen.
/// </remarks>
internal sealed class InvariantStates
{
    private readonly InternTable<(ImmutableList<ObservedStep> Shown, string Name)> _pasts = new(past => past.Name);
    private readonly Dictionary<long, int> _after = [];
    private readonly InternTable<ObservedStep> _observedSteps;
    private readonly ModelBounds _bounds;
    private readonly StateSerializer _hasher;

    public InvariantStates(ModelBounds bounds, InternTable<ObservedStep> observedSteps, StateSerializer hasher)
    {
        (_bounds, _observedSteps, _hasher) = (bounds, observedSteps, hasher);
        Nothing = Remember(Fresh(), []);
    }

    /// <summary>The initial state.</summary>
    public int Nothing { get; }

    /// <summary>The state after a step.</summary>
    /// <param name="past">The state before it.</param>
    /// <param name="broken">The violation, or null.</param>
    public int After(int past, int observedStep, out InvariantBrokenException? broken)
    {
        broken = null;
        var both = ((long)past << 32) | (uint)observedStep;
        if (_after.TryGetValue(both, out var known))
            return known;
        var invariants = Fresh();
        foreach (var earlier in _pasts[past].Shown)
            Show(earlier, invariants);
        try
        {
            Show(_observedSteps[observedStep], invariants);
        }
        catch (InvariantBrokenException exception)
        {
            broken = exception;
            return past;
        }

        return _after[both] = Remember(invariants, _pasts[past].Shown.Add(_observedSteps[observedStep]));
    }

    private int Remember(Invariant[] invariants, ImmutableList<ObservedStep> shown) => _pasts.Of((shown, _hasher.Of(invariants)));

    private Invariant[] Fresh()
    {
        Invariant[] fresh = [new ElectionSafety(), new LeaderCompleteness(), new StateMachineSafety(), new FreshRead()];
        foreach (var node in _bounds.Ids)
            StandAt(node, LogIndex.Zero, fresh);
        return fresh;
    }

    private void Show(ObservedStep observedStep, Invariant[] invariants)
    {
        var node = observedStep.View.Id;
        if (!observedStep.Applied.IsEmpty)
            StandAt(node, observedStep.Applied[0].Index.Previous, invariants);
        foreach (var invariant in invariants)
        {
            if (observedStep.IsReadAsked)
                invariant.OnReadAsked(node.Value);
            invariant.OnStep(observedStep.View, []);
            foreach (var entry in observedStep.Applied)
                invariant.OnApply(node, incarnation: 0, entry, stateHash: 0);
            foreach (var readIndex in observedStep.Answered)
                invariant.OnReadAnswered(node.Value, readIndex, observedStep.View.CommitIndex);
        }

        StandAt(node, LogIndex.Zero, invariants);
    }

    /// <summary>
    /// Tells the invariants a node's applied index. This is done before each step, so that the index need not be part of the state.
    /// </summary>
    private void StandAt(NodeId node, LogIndex applied, Invariant[] invariants)
    {
        foreach (var invariant in invariants)
            invariant.OnRestored(node, incarnation: 0, new SnapshotView(new SnapshotMeta(applied, Term.Zero, _bounds.Founding), StateHash: 0));
    }
}
