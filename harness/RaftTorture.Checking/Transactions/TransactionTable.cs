using System.Collections.Immutable;
using RaftTorture.Checking.Models;

namespace RaftTorture.Checking.Transactions;

/// <summary>What the keys of a history hold.</summary>
public enum TransactionObjects
{
    /// <summary>Lists to which transactions append. Each read shows the order of all earlier appends.</summary>
    Lists,

    /// <summary>Registers that transactions overwrite.</summary>
    Registers,
}

/// <summary>
/// The transactions of a history as columns, with one element for each transaction or micro-operation. A history has millions of these.
/// </summary>
/// <remarks>
/// A micro-operation is a list as in Jepsen's histories: <c>[r, key, value]</c>, <c>[append, key, element]</c> or <c>[w, key, value]</c>.
/// Of a transaction that is not known to have committed, only the writes are known.
/// </remarks>
internal sealed class TransactionTable
{
    /// <summary>In <see cref="WriteOf(int, Value)"/>: there is no such write.</summary>
    public const int None = -1;

    /// <summary>The minimum number of operations that is worth processing on a separate core.</summary>
    public const int WorthAPart = 1 << 16;

    private readonly Deadline _deadline;
    private readonly ValueNumbers _keyNumbers = new();

    /// <summary>For the keys to which the initial value is written, a micro-operation that does so.</summary>
    private readonly Dictionary<int, int> _writesInitial = [];
    private ValueNumbers _valueNumbers = new();
    private Dictionary<long, int> _writeOf;
    private int[]? _sources;
    private int[]? _committed;
    private int _count;

    /// <exception cref="HistoryFormatException">An operation is not a transaction over such objects.</exception>
    public TransactionTable(IReadOnlyList<Call> calls, TransactionObjects objects, Value initial, Deadline deadline)
    {
        (Calls, Objects, Initial, _deadline) = (calls, objects, initial, deadline);
        (First, BeganAt, CommittedAt) = (new int[calls.Count + 1], new int[calls.Count], new int[calls.Count]);
        var capacity = 0;
        foreach (var call in calls)
            capacity += OperationsOf(call).Length;
        (IsWrite, Key, Value, Read, TransactionOf) = (new bool[capacity], new int[capacity], new int[capacity], new Value?[capacity], new int[capacity]);

        // About half of the operations are writes. The table is sized up front, because growing it takes three times the memory.
        _writeOf = new Dictionary<long, int>(capacity * 5 / 8);
        for (var i = 0; i < calls.Count; i++)
        {
            deadline.Tick();
            Add(i, calls[i]);
            (First[i + 1], BeganAt[i], CommittedAt[i]) = (_count, calls[i].InvokedAt, calls[i].IsOk ? calls[i].CompletedAt : Call.Never);
        }

        for (var read = 0; read < _count && _writesInitial.Count > 0; read++)
        {
            if (Read[read] == initial && _writesInitial.TryGetValue(Key[read], out var write))
                Repeated ??= write;
        }
    }

    public TransactionObjects Objects { get; }

    /// <summary>The value of a register that nobody wrote.</summary>
    public Value Initial { get; }

    /// <summary>In order of invocation.</summary>
    public IReadOnlyList<Call> Calls { get; }

    public int Count => Calls.Count;

    /// <summary>For each transaction the position of its beginning in the history.</summary>
    public int[] BeganAt { get; }

    /// <summary>For each transaction the position of its end; <see cref="Call.Never"/> if it is not known to have committed.</summary>
    public int[] CommittedAt { get; }

    /// <summary>The transactions that are known to have committed, in the order of their ends.</summary>
    public int[] Committed => _committed ??= SortedByEnd();

    /// <summary>The first micro-operation of each transaction, and the total number at the end.</summary>
    public int[] First { get; }

    /// <summary>For each micro-operation, its transaction.</summary>
    public int[] TransactionOf { get; }

    public bool[] IsWrite { get; }

    public int[] Key { get; }

    /// <summary>
    /// The number of the value that was written or appended, or that was read from a register; <see cref="None"/> for the initial one.
    /// </summary>
    public int[] Value { get; }

    /// <summary>What a committed transaction read; null for writes.</summary>
    public Value?[] Read { get; }

    /// <summary>
    /// For each read of a register the write whose value it returned; <see cref="None"/> for writes, for the initial value, and for a value that
    /// nobody wrote.
    /// </summary>
    public int[] Sources => _sources ??= FindSources();

    public List<Value> Keys { get; } = [];

    /// <summary>
    /// A micro-operation that writes a value which its key had already been given or had at first, so that reads of it are ambiguous; null
    /// if there is none.
    /// </summary>
    public int? Repeated { get; private set; }

    /// <summary>A transaction whose response does not match its request; null if there is none.</summary>
    public Call? Strange { get; private set; }

    /// <summary>
    /// The micro-operation that appended this element to the key, whatever its outcome; <see cref="None"/> if there is none. For registers see
    /// <see cref="Sources"/>.
    /// </summary>
    public int WriteOf(int key, Value element) => _writeOf.GetValueOrDefault(Pair(key, _valueNumbers.Of(element)), None);

    /// <summary>The number of the transaction that began with the same event.</summary>
    public int NumberOf(Call call) => Calls.CountBelow(call.Invocation.Index, each => each.Invocation.Index);

    public IEnumerable<int> OperationsOf(int transaction) =>
        Enumerable.Range(First[transaction], First[transaction + 1] - First[transaction]);

    public Value Written(int operation)
    {
        var transaction = TransactionOf[operation];
        return ((Value.Items)OperationsOf(Calls[transaction])[operation - First[transaction]]).Span[2];
    }

    public ReadOnlySpan<Value> ListOf(int read) => Read[read] is Value.Items list ? list.Span : [];

    /// <summary>
    /// Combines a key and a value into one number. The factor exceeds any value. It is not 2^32, because the hash of a long is the XOR of
    /// its halves, and many keys have the same values.
    /// </summary>
    private static long Pair(int key, int value) => (key * 0x9E3779B1L) + value;

    private static ReadOnlySpan<Value> OperationsOf(Call call) =>
        (call.IsOk ? call.Result : call.Argument) is Value.Items operations ? operations.Span
        : call.IsOk && call.Result is Value.Nil ? throw Arguments.Unreadable(call, "a transaction must return its micro-operations, with what it read")
        : throw Arguments.Unreadable(call,
            "a transaction must be a list of micro-operations, such as [[r, x, null], [w, y, 1]], not "
            + $"{(call.IsOk ? call.Result : call.Argument)}");

    private int[] SortedByEnd()
    {
        var committed = Enumerable.Range(0, Count).Where(transaction => CommittedAt[transaction] != Call.Never).ToArray();
        Array.Sort(Array.ConvertAll(committed, transaction => CommittedAt[transaction]), committed);
        return committed;
    }

    private int[] FindSources()
    {
        var sources = new int[Key.Length];
        _deadline.InParts(_count, WorthAPart, (start, end, deadline) =>
        {
            for (var read = start; read < end; read++)
            {
                deadline.Tick();
                sources[read] = Read[read] is null || Value[read] == None ? None : _writeOf.GetValueOrDefault(Pair(Key[read], Value[read]), None);
            }
        });
        (_writeOf, _valueNumbers) = ([], new ValueNumbers()); // They are large, and no longer needed for registers.
        return sources;
    }

    private void Add(int transaction, Call call)
    {
        if (call.F is not ("txn" or "read" or "write"))
            throw Arguments.Unreadable(call, $"'{call.F}' is not a transaction: its function must be txn");
        if (call.IsOk && !MicroOperations.Repeats(OperationsOf(call), call.Argument))
            Strange ??= call;
        foreach (var operation in OperationsOf(call))
        {
            if (operation is not Value.Items { Content: [Value.Text { Content: var f }, var key, ..] and { Length: <= 3 } parts })
                throw Unreadable(call, operation);
            var isWrite = IsWriteOf(f) ?? throw Unreadable(call, operation);
            if (isWrite && parts.Length < 3)
                throw Unreadable(call, operation);
            TransactionOf[_count] = transaction;
            IsWrite[_count] = isWrite;
            Key[_count] = KeyNumber(key);
            Value[_count] = None;
            if (isWrite)
                AddWrite(parts[2]);
            else if (call.IsOk)
                AddRead(call, parts.Length < 3 ? Histories.Value.Absent : parts[2]);
            _count++;
        }
    }

    private int KeyNumber(Value key)
    {
        var number = _keyNumbers.Of(key);
        if (number == Keys.Count)
            Keys.Add(key);
        return number;
    }

    private void AddWrite(Value value)
    {
        Value[_count] = _valueNumbers.Of(value);
        if (!_writeOf.TryAdd(Pair(Key[_count], Value[_count]), _count))
            Repeated ??= _count;
        if (Objects == TransactionObjects.Registers && value == Initial && Calls[TransactionOf[_count]].Outcome != EventType.Fail)
            _writesInitial[Key[_count]] = _count;
    }

    private void AddRead(Call call, Value value)
    {
        if (Objects == TransactionObjects.Lists && value is not (Histories.Value.Nil or Histories.Value.Items))
            throw Arguments.Unreadable(call, $"a read must return a list, not {value}");
        Read[_count] = value;
        if (Objects == TransactionObjects.Registers && value != Initial)
            Value[_count] = _valueNumbers.Of(value);
    }

    /// <summary>Whether a function is a write, in any of Jepsen's spellings; null if it is unknown.</summary>
    private bool? IsWriteOf(string f) => f switch
    {
        "r" or ":r" or "read" or ":read" => false,
        "append" or ":append" when Objects == TransactionObjects.Lists => true,
        "w" or ":w" or "write" or ":write" when Objects == TransactionObjects.Registers => true,
        _ => null,
    };

    private HistoryFormatException Unreadable(Call call, Value operation) => Arguments.Unreadable(
        call,
        "a micro-operation must be [r, key, value] or "
        + $"{(Objects == TransactionObjects.Lists ? "[append, key, element]" : "[w, key, value]")}, not {operation}");
}
