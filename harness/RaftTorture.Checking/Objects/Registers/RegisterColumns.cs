namespace RaftTorture.Checking.Objects.Registers;

/// <summary>A <see cref="RegisterHistory"/> as arrays with one element per operation, for the solvers.</summary>
internal sealed class RegisterColumns
{
    /// <summary>Stands for the operation that wrote the initial value: it completed before all others.</summary>
    public const int NoOperation = -1;

    private readonly Kind[] _kind;
    private readonly int[] _invokedAt;
    private readonly int[] _completedAt;

    public RegisterColumns(RegisterHistory history, Deadline deadline)
    {
        Count = history.Count;
        CertainCount = history.CertainCount;
        ValueCount = history.ValueCount;
        (Requires, Forbids, Writes) = (new int[Count], new int[Count], new int[Count]);
        (_kind, _invokedAt, _completedAt) = (new Kind[Count], new int[Count], new int[Count]);
        for (var i = 0; i < Count; i++)
        {
            deadline.Tick();
            var operation = history.Operations[i];
            (Requires[i], Forbids[i], Writes[i]) = operation;
            _kind[i] = KindOf(operation);
            HasBlindMisses |= IsBlindMiss(i);
            (_invokedAt[i], _completedAt[i]) = (history.Calls[i].InvokedAt, history.Calls[i].CompletedAt);
        }
    }

    /// <summary>The order matters: read-only kinds come first.</summary>
    private enum Kind : byte
    {
        Read,
        BlindMiss,
        BlindWrite,
        Cas,
    }

    public int Count { get; }

    /// <summary>The number of certain operations, which are known to have taken effect. They come first; the others are unknown.</summary>
    public int CertainCount { get; }

    public int ValueCount { get; }

    /// <summary>See <see cref="RegisterOperation.Requires"/>.</summary>
    public int[] Requires { get; }

    /// <summary>See <see cref="RegisterOperation.Forbids"/>.</summary>
    public int[] Forbids { get; }

    /// <summary>See <see cref="RegisterOperation.Writes"/>.</summary>
    public int[] Writes { get; }

    /// <summary>Whether a failed cas does not report the value that it found.</summary>
    public bool HasBlindMisses { get; }

    public bool IsCertain(int operation) => operation < CertainCount;

    public bool IsPure(int operation) => _kind[operation] <= Kind.BlindMiss;

    /// <summary>A plain write, which does not depend on the current value.</summary>
    public bool IsBlindWrite(int operation) => _kind[operation] == Kind.BlindWrite;

    /// <summary>A cas that changed the register, or may have.</summary>
    public bool IsCas(int operation) => _kind[operation] == Kind.Cas;

    /// <summary>A failed cas that does not report the value that it found.</summary>
    public bool IsBlindMiss(int operation) => _kind[operation] == Kind.BlindMiss;

    /// <summary>Position of the invocation in the history.</summary>
    public int InvokedAt(int operation) => operation == NoOperation ? -1 : _invokedAt[operation];

    /// <summary>Position of the completion in the history; <see cref="Histories.Call.Never"/> for unknown operations.</summary>
    public int CompletedAt(int operation) => operation == NoOperation ? -1 : _completedAt[operation];

    private static Kind KindOf(RegisterOperation operation) => operation switch
    {
        { IsBlindWrite: true } => Kind.BlindWrite,
        { IsPure: false } => Kind.Cas,
        { Requires: RegisterOperation.Anything } => Kind.BlindMiss,
        _ => Kind.Read,
    };
}
