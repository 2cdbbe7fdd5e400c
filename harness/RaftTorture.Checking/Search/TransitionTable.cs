using RaftTorture.Checking.Models;

namespace RaftTorture.Checking.Search;

/// <summary>
/// Numbers the states of a model and caches the transitions for each class of operations, so that the model is called once per pair (as in
/// Knossos' memoized models). States that no operation can distinguish any more are treated as one.
/// </summary>
internal sealed class TransitionTable<TModel, TState>
    where TModel : struct, IModel<TState>
    where TState : notnull, IEquatable<TState>
{
    /// <summary>The operation is impossible in this state. Also returned if a limit was reached, which the budget records.</summary>
    public const int Impossible = -1;

    private const long BytesPerState = 100;
    private const long BytesPerTransition = 48;

    /// <summary>The maximum initial capacity. It holds the transitions of a short history without growing.</summary>
    private const int MostAtFirst = 256;

    /// <summary>The equality of states is tested until the search has found this many. That doubles the cost of a step.</summary>
    private const int MaxProbedStates = 64;

    private readonly ModelHistory _history;
    private readonly SearchBudget _budget;
    private readonly Predicate<TState>? _canBeSeen;
    private readonly List<TState> _states = [];

    // Only for lookup, never enumerated.
    private readonly Dictionary<TState, int> _numbers = [];
    private readonly Dictionary<(int State, int Class), int> _next;
    private int _unseen = Impossible;

    public TransitionTable(ModelHistory history, TState initial, SearchBudget budget)
    {
        _history = history;
        _budget = budget;
        _next = new Dictionary<(int State, int Class), int>(Math.Min(2 * history.Calls.Length, MostAtFirst));
        _canBeSeen = TModel.CanBeSeen(budget.Deadline.Watch(history.Calls));
        InitialState = NumberOf(initial);
    }

    public int InitialState { get; }

    /// <returns>The state after the operation, or <see cref="Impossible"/>.</returns>
    public int Next(int state, int operation)
    {
        var pair = (state, _history.Classes.Of(operation));
        if (_next.TryGetValue(pair, out var next))
            return next;
        if (!_budget.TryTake(BytesPerTransition))
            return Impossible;
        next = Ask(state, operation);

        // A model may be slow, so the clock is checked after each of its steps.
        if (!_budget.IsInTime())
            return Impossible;
        _next.Add(pair, next);
        return next;
    }

    private int Ask(int state, int operation)
    {
        var call = _history.Calls[operation];
        var isProbed = _states.Count <= MaxProbedStates;
        var before = _states[state];
        var hash = isProbed ? before.GetHashCode() : 0;
        if (!TModel.Step(before, call, out var after))
            return Impossible;
        if (isProbed && before.GetHashCode() != hash)
            throw new InvalidOperationException($"the model {TModel.Name} changes its state in place in {call.F}: return a new state");
        if (after.Equals(before))
            return state;
        if (isProbed && _budget.IsInTime())
            RequireValueEquality(before, call, after);
        var next = NumberOf(after);
        if (next != state && next != Impossible && _history.IsReadOnly[operation])
            throw new InvalidOperationException($"the model {TModel.Name} says that {call.F} is read-only, but it changed the state");
        return next;
    }

    /// <summary>Repeats a step. If states are compared by reference, the search recognises none, and runs into its time limit.</summary>
    private static void RequireValueEquality(TState before, Call call, TState after)
    {
        if (TModel.Step(before, call, out var again) && after.Equals(again) && after.GetHashCode() == again.GetHashCode())
            return;
        throw new InvalidOperationException(
            $"the state of the model {TModel.Name} lacks value equality: the same {call.F} gave two different {typeof(TState).Name}. "
            + "Arrays, lists and immutable collections compare by reference, also within a record: use Value, ValueBag or ValueMap, "
            + "or implement Equals and GetHashCode");
    }

    private int NumberOf(TState state)
    {
        if (_numbers.TryGetValue(state, out var number))
            return number;
        var isUnseen = _canBeSeen?.Invoke(state) == false;
        if (isUnseen && _unseen != Impossible)
            return _unseen;
        if (!_budget.TryTake(BytesPerState + TModel.SizeOf(state)))
            return Impossible;
        number = _states.Count;
        _states.Add(state);
        _numbers.Add(state, number);
        if (isUnseen)
            _unseen = number;
        return number;
    }
}
