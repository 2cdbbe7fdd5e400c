namespace RaftTorture.Scenarios.Workloads;

/// <summary>An operation to perform.</summary>
/// <param name="F">A name from <see cref="Functions"/>.</param>
/// <param name="Key">The key; <see cref="NoKey"/> if the workload has only one object.</param>
/// <param name="Value">The arguments: the value of a write, <c>[expected, new]</c> of a cas, <see cref="Value.Absent"/> of a read.</param>
public sealed record Operation(string F, string Key, Value Value)
{
    public const string NoKey = "";

    /// <summary>Whether it must go to its client's home node, even while that node rejects requests.</summary>
    internal bool StaysHome { get; init; }

    /// <summary>Whether it deletes its key. A history records that as a write of null, which every register checker understands.</summary>
    internal bool IsDelete => this is { F: Functions.Write, Value: Value.Nil };

    /// <summary>Its name in messages and in the target file.</summary>
    internal string Name => IsDelete ? Functions.Delete : F;

    /// <summary>For a write that will be resent: the id of a client that sends no other request. Otherwise null.</summary>
    internal int? ClientId { get; init; }

    /// <summary>Whether it repeats an earlier write with the same <see cref="ClientId"/>. The history has only the first.</summary>
    internal bool IsResent { get; init; }

    /// <summary>Whether it changes state when it succeeds. Operations of a user-defined workload are assumed to.</summary>
    internal bool IsWrite => F switch
    {
        Functions.Read or Functions.Poll or Functions.Watch or Functions.Assign or Functions.Consume => false,
        Functions.Txn when Value is Value.Items parts =>
            parts.Content.Any(part => part is not Value.Items { Content: [Value.Text { Content: MicroOperation.Read }, ..] }),
        _ => true,
    };

    internal static Operation Delete(string key) => new(Functions.Write, key, Value.Absent);
}

/// <summary>Special forms of the register operations. A system lists those that it supports beside its <see cref="Functions"/>.</summary>
internal static class OptionalOperations
{
    /// <inheritdoc cref="Operation.IsDelete"/>
    public const string Delete = "delete-key";

    /// <summary>A compare-and-set of an absent key that takes a single request, so that it can stand in for a write.</summary>
    public const string Create = "create-key";

    /// <summary>A write that the system applies only once, however often it is sent.</summary>
    public const string Resend = "resend-write";
}

/// <summary>The names of operations in a history.</summary>
public static class Functions
{
    /// <summary>Returns the value of the key; <see cref="Value.Nil"/> if it is absent.</summary>
    public const string Read = "read";

    public const string Write = "write";

    /// <summary>Sets the key if it has the expected value. A miss reports the actual value.</summary>
    public const string Cas = "cas";

    /// <summary>Adds an element to the end of the key's list.</summary>
    public const string Append = "append";

    /// <summary>Adds an element to the key's set.</summary>
    public const string Add = "add";

    /// <summary>Increments the key's number by one.</summary>
    public const string Increment = "increment";

    /// <summary>Acquires the key's lock and returns a fencing token.</summary>
    public const string Acquire = "acquire";

    /// <summary>Releases the key's lock, with that token.</summary>
    public const string Release = "release";

    /// <summary>Transfers an amount between two accounts of the key's bank in one step: <c>[from, to, amount]</c>.</summary>
    public const string Transfer = "transfer";

    /// <summary>Performs several reads and writes in one step (<see cref="MicroOperation"/>).</summary>
    public const string Txn = "txn";

    /// <summary>Returns its argument (Maelstrom).</summary>
    public const string Echo = "echo";

    /// <summary>Returns a new id (Maelstrom).</summary>
    public const string Generate = "generate";

    /// <summary>Tells all nodes an element (Maelstrom).</summary>
    public const string Broadcast = "broadcast";

    /// <summary>Chooses the logs that the client polls (Maelstrom).</summary>
    public const string Assign = "assign";

    /// <summary>Returns the messages of the key's log from an offset on, each as <c>[offset, message]</c>.</summary>
    /// <remarks>For Maelstrom's programs it has no key and no offset, and returns new messages of the assigned logs.</remarks>
    public const string Poll = "poll";

    /// <summary>Adds a message to the key's log, and returns <c>[offset, message]</c>.</summary>
    public const string Send = "send";

    /// <summary>Adds a message to the key's queue.</summary>
    public const string Publish = "publish";

    /// <summary>Returns a message of the key's queue; <see cref="Value.Nil"/> if there is none.</summary>
    public const string Consume = "consume";

    /// <summary>Confirms the message that the process has just consumed, so that it is not delivered again.</summary>
    public const string Acknowledge = "acknowledge";

    /// <summary>Writes a watched key, and returns <c>[revision, value]</c>.</summary>
    public const string Put = "put";

    /// <summary>Deletes a watched key, and returns <c>[revision, null]</c>; <see cref="Value.Nil"/> if the key was absent.</summary>
    public const string Delete = "delete";

    /// <summary>
    /// Returns the changes of all watched keys from a revision on, each as <c>[revision, key, value]</c> with null for a deletion. If that
    /// revision is compacted, it fails, and reports the oldest one that can be watched.
    /// </summary>
    public const string Watch = "watch";

    /// <summary>The operations of a key-value store.</summary>
    public static ImmutableArray<string> All { get; } = [Read, Write, Cas, Append, Add, Increment, Acquire, Release, Transfer, Txn];
}

/// <summary>The outcome of an operation. Anything unclear is <see cref="Unknown"/>.</summary>
public closed record Completion
{
    /// <summary>The error of an operation that was not sent, because the system does not have it.</summary>
    public const string Unsupported = "not sent, because the system does not have it";

    /// <summary>The errors of operations that the system processed, but that the object's state did not allow.</summary>
    internal const string LockHeld = "another client holds the lock", InsufficientFunds = "insufficient funds",
        Conflict = "the key has changed in the meantime";

    /// <summary>Whether it failed because the node did not accept the request, so that another node might have.</summary>
    internal bool IsRefusal => this is Fail
    {
        Observed: null, Error: not (HistoryEvent.CasMiss or Unsupported or LockHeld or InsufficientFunds or Conflict),
    };

    /// <summary>The history event that completes an invocation. It keeps the invocation's position.</summary>
    /// <remarks>
    /// A failed or unknown read has no value. An operation without a result repeats its arguments, as in Jepsen, because Knossos takes a
    /// write's value from its completion. For all other operations, including user-defined ones, null is a real result.
    /// </remarks>
    internal HistoryEvent EventOf(HistoryEvent invocation) => this switch
    {
        Ok { Value: Value.Nil } when !HasResult(invocation.F) => invocation with { Type = EventType.Ok },
        Ok ok => invocation with { Type = EventType.Ok, Value = ok.Value },
        Fail fail => invocation with { Type = EventType.Fail, Error = fail.Error, Observed = fail.Observed },
        Unknown unknown => invocation with { Type = EventType.Info, Error = unknown.Error },
    };

    private static bool HasResult(string f) => f == Functions.Read
        || !(Functions.All.Contains(f) || f is Functions.Broadcast or Functions.Assign or Functions.Publish or Functions.Acknowledge);

    /// <summary>It took effect and returned this value.</summary>
    public sealed record Ok(Value Value) : Completion;

    /// <summary>
    /// It certainly did not take effect. <paramref name="Observed"/> is the value that a rejected compare-and-set found, otherwise null.
    /// </summary>
    public sealed record Fail(string Error, Value? Observed = null) : Completion
    {
        /// <summary>The node that a redirect has named, if the client did not follow it; otherwise null.</summary>
        internal string? RedirectedTo { get; init; }
    }

    /// <summary>It may have taken effect, or may do so later, or never.</summary>
    public sealed record Unknown(string Error) : Completion
    {
        /// <summary>Whether the node reported success, but its result could not be parsed. The target file may be at fault.</summary>
        internal bool IsUnreadable { get; init; }

        /// <summary>Whether a client program has exited or broken its protocol, which says nothing about the system.</summary>
        internal bool IsClientFailure { get; init; }
    }
}

#pragma warning disable RS0016 // Only for the built-in workloads, and may change.
/// <summary>
/// A part of a transaction: <c>[r, key, value]</c>, <c>[append, key, element]</c> or <c>[w, key, value]</c>. A read has a value in the
/// answer only.
/// </summary>
public sealed record MicroOperation(string F, string Key, Value Value)
{
    public const string Read = "r", Append = "append", Write = "w";

    /// <summary>The transaction that performs these parts atomically, in order.</summary>
    public static Operation Transaction(IEnumerable<MicroOperation> parts) => new(Functions.Txn, Operation.NoKey, ValueOf(parts));

    /// <summary>The argument of a transaction, or its result.</summary>
    public static Value ValueOf(IEnumerable<MicroOperation> parts) =>
        Value.Of(parts.Select(part => Value.Of([Value.Of(part.F), Value.Of(part.Key), part.Value])));

    /// <summary>The parts of an argument that <see cref="ValueOf"/> made.</summary>
    public static ImmutableArray<MicroOperation> In(Value transaction) => [.. ((Value.Items)transaction).Content
        .OfType<Value.Items>()
        .Select(part => new MicroOperation(part.Content[0].ToString()!, part.Content[1].ToString()!, part.Content[2]))];
}
#pragma warning restore RS0016
