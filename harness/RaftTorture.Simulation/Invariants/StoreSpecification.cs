using System.Diagnostics;
using System.Globalization;
using RaftTorture.Kv;
using Data = System.Collections.Immutable.ImmutableDictionary<string, string>;

namespace RaftTorture.Simulation.Invariants;

/// <summary>What the store must answer to each command, as <c>src/RaftTorture.Node/README.md</c> describes it.</summary>
/// <remarks>
/// It shares only the types of commands and results with the node, not even the limits, because an oracle with the node's code has the
/// node's bugs. It also works in another way: a command returns new data, so nothing is rolled back, and a session expires
/// only when it is looked up.
/// </remarks>
internal sealed class StoreSpecification
{
    private const int MaxKeyChars = 1_024;
    private const int MaxValueChars = 1_048_576;
    private const int MaxListItems = 128;
    private const int MaxResultChars = 2_097_152;

    private readonly Dictionary<long, Session> _sessions = [];
    private Data _data = Data.Empty;
    private long _nowMs;

    /// <summary>The value of a key; null if it is absent.</summary>
    public string? Read(string key) => _data.GetValueOrDefault(key);

    /// <summary>Applies the command of a log entry.</summary>
    public KvResult Apply(long index, long timeMs, LogCommand command)
    {
        _nowMs = Math.Max(_nowMs, timeMs);
        switch (command)
        {
            case LogCommand.Once once:
                return Execute(once.Command);
            case LogCommand.OpenSession open:
                _sessions[index] = new Session(open.TtlMs, _nowMs, Sequence: 0, Result: null);
                return new KvResult.SessionOpened(index);
            case LogCommand.CloseSession close:
                return IsOpen(close.Session) && _sessions.Remove(close.Session) ? new KvResult.Done(null) : new KvResult.SessionExpired();
            case LogCommand.InSession inSession:
                return IsOpen(inSession.Session) ? ExecuteOnce(inSession) : new KvResult.SessionExpired();
            default:
                throw new UnreachableException($"{command}");
        }
    }

    private bool IsOpen(long number) => _sessions.TryGetValue(number, out var session) && _nowMs - session.UsedMs < session.TtlMs;

    private KvResult ExecuteOnce(LogCommand.InSession command)
    {
        var session = _sessions[command.Session] with { UsedMs = _nowMs };
        if (command.Sequence > session.Sequence)
            session = session with { Sequence = command.Sequence, Result = Execute(command.Command) };

        _sessions[command.Session] = session;
        return command.Sequence == session.Sequence && session.Result is { } result ? result : new KvResult.StaleSequence(session.Sequence);
    }

    private KvResult Execute(KvCommand command)
    {
        (_data, var result) = IsTooLong(command) ? (_data, new KvResult.TooLong(null)) : Run(_data, command);
        return result;
    }

    private static bool IsTooLong(KvCommand command) => command switch
    {
        KvCommand.Simple simple => simple.Key.Length > MaxKeyChars,
        KvCommand.Cas cas => cas.Key.Length > MaxKeyChars,
        KvCommand.Txn txn => new[] { txn.Compares.Length, txn.OnSuccess.Length, txn.OnFailure.Length }.Max() > MaxListItems
            || txn.Compares.Any(compare => compare.Key.Length > MaxKeyChars) || txn.OnSuccess.Concat(txn.OnFailure).Any(IsTooLong),
    };

    private static (Data After, KvResult Result) Run(Data data, KvCommand command) => command switch
    {
        KvCommand.Get get => (data, new KvResult.Done(data.GetValueOrDefault(get.Key))),
        KvCommand.Put put => Store(data, put.Key, put.Value),
        KvCommand.Delete delete => (data.Remove(delete.Key), new KvResult.Done(null)),
        KvCommand.Append append => Store(data, append.Key, data.GetValueOrDefault(append.Key, "") + append.Suffix),
        KvCommand.Incr incr => Sum(data.GetValueOrDefault(incr.Key, "0"), incr.Delta) is { } sum
            ? (data.SetItem(incr.Key, sum), new KvResult.Done(sum))
            : (data, new KvResult.NotANumber(incr.Key)),
        KvCommand.Cas cas => data.GetValueOrDefault(cas.Key) is var found && found == cas.Expected
            ? Store(data, cas.Key, cas.Value)
            : (data, new KvResult.CasMiss(found)),
        KvCommand.Txn txn => RunTransaction(data, txn),
    };

    private static (Data After, KvResult Result) Store(Data data, string key, string value) =>
        value.Length > MaxValueChars ? (data, new KvResult.TooLong(key)) : (data.SetItem(key, value), new KvResult.Done(null));

    private static (Data After, KvResult Result) RunTransaction(Data before, KvCommand.Txn txn)
    {
        var holds = txn.Compares.All(compare => Holds(before.GetValueOrDefault(compare.Key), compare.Relation, compare.Target));
        var (data, results) = (before, ImmutableArray<string?>.Empty);
        foreach (var operation in holds ? txn.OnSuccess : txn.OnFailure)
        {
            (data, var result) = Run(data, operation);
            if (result is not KvResult.Done done)
                return (before, result);

            results = results.Add(done.Value);
            if (results.Sum(value => value?.Length ?? 0) > MaxResultChars)
                return (before, new KvResult.TooLong(operation.Key));
        }

        return (data, new KvResult.TxnDone(holds, results));
    }

    private static bool Holds(string? value, KvRelation relation, string? target) => relation switch
    {
        KvRelation.Equal => value == target,
        KvRelation.NotEqual => value != target,
        _ when value is null || target is null => false,
        KvRelation.Less => value.AsSpan().SequenceCompareTo(target) < 0,
        KvRelation.Greater => value.AsSpan().SequenceCompareTo(target) > 0,
        _ => throw new UnreachableException($"{relation}"),
    };

    /// <summary>Null unless the text and the sum are 64-bit numbers. A number has no plus sign and no leading zero.</summary>
    private static string? Sum(string text, long delta)
    {
        var digits = text.StartsWith('-') ? text[1..] : text;
        if (text != "0" && (digits.Length is 0 or > 19 || digits[0] == '0' || !digits.All(char.IsAsciiDigit)))
            return null;

        var number = decimal.Parse(text, CultureInfo.InvariantCulture);
        return Fits(number) && Fits(number + delta) ? (number + delta).ToString(CultureInfo.InvariantCulture) : null;

        static bool Fits(decimal number) => number is >= long.MinValue and <= long.MaxValue;
    }

    private sealed record Session(long TtlMs, long UsedMs, long Sequence, KvResult? Result);
}
