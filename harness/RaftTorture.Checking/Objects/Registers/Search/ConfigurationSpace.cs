namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// The configurations that both searches explore, and how events and moves change them. Operations take effect only when another operation
/// is about to return that is not linearized yet; until then they can wait (just-in-time linearization; Lowe, CCPE 29(4), 2017).
/// </summary>
/// <param name="isRelaxed">
/// Allows unknown operations to be used any number of times. Every linearizable history stays linearizable, so "impossible" is still
/// correct; "found" is not.
/// </param>
internal sealed class ConfigurationSpace
{
    private readonly RegisterColumns _columns;
    private readonly PruningRules _rules;
    private readonly bool _isRelaxed;
    private readonly Dictionary<int, List<int>> _lastUses = [];

    public ConfigurationSpace(RegisterColumns columns, PruningRules rules, bool isRelaxed, Deadline deadline)
    {
        (_columns, _rules, _isRelaxed) = (columns, rules, isRelaxed);
        Events = new SearchEvents(columns, rules, deadline);
        Classes = new UnknownClasses(Events, rules, deadline);
        Layout = new ConfigurationLayout(Events, Classes, deadline);
        Open = new OpenOperations(Events, Classes, _lastUses);
        for (var c = 0; c < Classes.Count; c++)
        {
            deadline.Tick();
            LastUsesAt(Events.LastUse(Classes.Member(c, 0))).Add(c);
        }
    }

    public SearchEvents Events { get; }

    public UnknownClasses Classes { get; }

    public ConfigurationLayout Layout { get; }

    /// <summary>The open operations at the current event.</summary>
    public OpenOperations Open { get; }

    public ulong[] Start()
    {
        var configuration = new ulong[Layout.Words];
        ConfigurationLayout.SetState(configuration, Events.StateAfter(-1, RegisterHistory.InitialState));
        return configuration;
    }

    /// <summary>Updates a configuration when an operation is invoked.</summary>
    public void Call(Span<ulong> configuration, int operation)
    {
        if (_rules.EagerReads && _columns.IsPure(operation) && IsLegal(operation, ConfigurationLayout.State(configuration)))
            Layout.SetDone(configuration, operation);
    }

    /// <summary>Updates a configuration after an operation has returned.</summary>
    public void Return(Span<ulong> configuration, int operation, int time)
    {
        Layout.Clear(configuration, operation);
        ConfigurationLayout.SetState(configuration, Events.StateAfter(time, ConfigurationLayout.State(configuration)));
        ConfigurationLayout.SetReleasedBefore(configuration, NormalRelease(configuration));
        if (!_lastUses.TryGetValue(time, out var classes))
            return;
        foreach (var unknownClass in classes)
            Layout.Forget(configuration, unknownClass);
    }

    /// <summary>Lets an operation take effect just before the return at an event.</summary>
    public void Apply(Span<ulong> configuration, Move move, int time)
    {
        var operation = move.IsUnknown ? Classes.Member(move.UnknownClass, 0) : move.Operation;
        if (!move.IsUnknown)
            Layout.SetDone(configuration, operation);
        else if (!_isRelaxed)
            Layout.Use(configuration, move.UnknownClass);
        if (_columns.IsPure(operation))
            return;

        // The operation that is about to return may still read the value.
        var state = Events.StateAfter(time - 1, _columns.Writes[operation]);
        ConfigurationLayout.SetState(configuration, state);
        if (_rules.Hiding && _columns.IsBlindWrite(operation))
            ConfigurationLayout.SetReleasedBefore(configuration, time);
        if (_rules.EagerReads)
            AnswerReads(configuration, state);
    }

    public bool IsLegal(int operation, int state) =>
        (_columns.Requires[operation] == RegisterOperation.Anything || _columns.Requires[operation] == state) && _columns.Forbids[operation] != state;

    private List<int> LastUsesAt(int time)
    {
        if (!_lastUses.TryGetValue(time, out var classes))
            _lastUses[time] = classes = [];
        return classes;
    }

    private void AnswerReads(Span<ulong> configuration, int state)
    {
        foreach (var open in Open.Certain)
        {
            if (_columns.IsPure(open) && IsLegal(open, state))
                Layout.SetDone(configuration, open);
        }
    }

    /// <summary>The smallest event number that releases the same writes, so that equivalent configurations have equal words.</summary>
    private int NormalRelease(ReadOnlySpan<ulong> configuration)
    {
        var (released, normal) = (ConfigurationLayout.ReleasedBefore(configuration), 0);
        if (released == 0)
            return 0;
        foreach (var open in Open.Certain)
        {
            var calledAt = Events.CalledAt[open];
            if (calledAt < released && calledAt >= normal && _columns.IsBlindWrite(open) && !Layout.IsDone(configuration, open))
                normal = calledAt + 1;
        }

        return normal;
    }
}
