namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// Rules that reduce the search. Each one is justified by an exchange argument: every linearization can be transformed into one that the
/// reduced search still finds, so no verdict changes. All are on by default, because without any one of them some histories
/// stay undecided.
/// </summary>
internal sealed record PruningRules
{
    public static readonly PruningRules All = new();

    /// <summary>
    /// A read or failed cas that is legal now is linearized immediately, without alternatives, because it does not change the state.
    /// </summary>
    public bool EagerReads { get; init; } = true;

    /// <summary>
    /// When a plain write becomes visible, all other open plain writes may have happened just before it, where nobody can see them. They
    /// then no longer need a place of their own.
    /// </summary>
    public bool Hiding { get; init; } = true;

    /// <summary>
    /// A plain write or an unknown operation is made visible only when it must return or when an open operation can use its value. Until
    /// then it can wait.
    /// </summary>
    public bool Justification { get; init; } = true;

    /// <summary>Of several open operations with the same effect, the one that returns first is used first, and unknown ones last.</summary>
    public bool Symmetry { get; init; } = true;

    /// <summary>
    /// Values that no remaining operation can distinguish are treated as one state, and unknown operations that write such a value are
    /// ignored.
    /// </summary>
    public bool DeadValues { get; init; } = true;

    /// <summary>
    /// Breadth-first search drops a configuration if another one can do everything that it can. See <see cref="Search.Dominance"/>.
    /// </summary>
    public bool Dominance { get; init; } = true;

    /// <summary>
    /// If a value cannot be written again, the state does not leave it while certain operations that found it are still to come.
    /// </summary>
    public bool Stranding { get; init; } = true;
}
