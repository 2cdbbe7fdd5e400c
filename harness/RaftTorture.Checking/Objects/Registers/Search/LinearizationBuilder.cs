namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// Converts the moves of a search into an order of all operations. Operations that the pruning rules placed implicitly are inserted where
/// the rules put them.
/// </summary>
internal sealed class LinearizationBuilder(ConfigurationSpace space, RegisterColumns columns)
{
    private readonly int[] _usedOf = new int[space.Classes.Count];
    private readonly bool[] _isPlaced = new bool[columns.Count];
    private readonly List<int> _order = [];
    private readonly Dictionary<int, List<int>> _hiddenBefore = [];
    private readonly List<int> _openReads = [];
    private int _state = RegisterHistory.InitialState;
    private int _lastBlindWrite;

    /// <param name="path">The moves in order, each with the event at which it was made.</param>
    public int[] Order(IReadOnlyList<(int Time, Move Move)> path, Deadline deadline)
    {
        var next = 0;
        for (var time = 0; time < space.Events.Count; time++)
        {
            deadline.Tick();
            var (operation, isReturn) = space.Events.At(time);
            if (!isReturn)
            {
                Call(operation);
                continue;
            }

            for (; next < path.Count && path[next].Time == time; next++)
                Make(path[next].Move);
            if (!_isPlaced[operation])
                Hide(operation);
            _openReads.Remove(operation);
        }

        return [.. WithHidden(deadline)];
    }

    private void Call(int operation)
    {
        if (!columns.IsPure(operation))
            return;
        if (space.IsLegal(operation, _state))
            Place(operation);
        else
            _openReads.Add(operation);
    }

    private void Make(Move move)
    {
        if (move.HidesDue)
            return;
        var operation = move.IsUnknown ? space.Classes.Member(move.UnknownClass, _usedOf[move.UnknownClass]++) : move.Operation;
        if (_isPlaced[operation])
            return;
        Place(operation);
        if (columns.IsPure(operation))
            return;
        _state = columns.Writes[operation];
        if (columns.IsBlindWrite(operation))
            _lastBlindWrite = operation;
        foreach (var read in _openReads.Where(read => !_isPlaced[read] && space.IsLegal(read, _state)))
            Place(read);
    }

    private void Place(int operation)
    {
        _order.Add(operation);
        _isPlaced[operation] = true;
    }

    private void Hide(int operation)
    {
        if (!_hiddenBefore.TryGetValue(_lastBlindWrite, out var hidden))
            _hiddenBefore[_lastBlindWrite] = hidden = [];
        hidden.Add(operation);
    }

    private IEnumerable<int> WithHidden(Deadline deadline)
    {
        foreach (var operation in _order)
        {
            deadline.Tick();
            if (_hiddenBefore.TryGetValue(operation, out var hidden))
            {
                foreach (var one in hidden)
                    yield return one;
            }

            yield return operation;
        }
    }
}
