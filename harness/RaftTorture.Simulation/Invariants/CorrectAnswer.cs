using RaftTorture.Kv;

namespace RaftTorture.Simulation.Invariants;

/// <summary>Every reply to a client matches the result that <see cref="StoreSpecification"/> computes from the committed entries.</summary>
/// <remarks>An entry counts as committed when the first node applies it: <see cref="StateMachineSafety"/> checks the others.</remarks>
public sealed class CorrectAnswer : Invariant
{
    private readonly StoreSpecification _store = new();

    /// <summary>Each entry from index 1 on, with its result; null if it has no command.</summary>
    private readonly List<(Term Term, LogCommand Command, KvResult Result)?> _results = [];

    /// <summary>All values of each key, with the entry that wrote them.</summary>
    private readonly Dictionary<string, List<(LogIndex At, string? Value)>> _values = new(StringComparer.Ordinal);

    public override void OnApply(NodeId node, int incarnation, Entry entry, ulong stateHash)
    {
        if (entry.Index.Value != _results.Count + 1)
            return;
        if (entry.Kind != EntryKind.Command)
        {
            _results.Add(null);
            return;
        }

        var (timeMs, command) = CommandCodec.Decode(entry.Payload.Span);
        _results.Add((entry.Term, command, _store.Apply(entry.Index.Value, timeMs, command)));
        foreach (var key in KeysOf((command as LogCommand.InSession)?.Command ?? (command as LogCommand.Once)?.Command))
            Note(key, entry.Index);
    }

    public override void OnValueAnswered(NodeId node, string key, string? value, LogIndex applied)
    {
        var expected = _values.TryGetValue(key, out var values) ? values.FindLast(written => written.At <= applied).Value : null;
        if (value != expected)
            throw Broken($"{node} answers that {Brief(key)} is {Brief(value)}, but at {applied} it is {Brief(expected)}");
    }

    public override void OnResultAnswered(NodeId node, LogIndex command, KvResult result)
    {
        if (Find(command) is { Result: var expected } && !expected.Equals(result))
            throw Broken($"{node} answers {Describe(result)} to the command at {command}, but its result is {Describe(expected)}");
    }

    /// <remarks>
    /// Checks that the log entry holds the command that the client sent. The specification decodes the log with the node's codec, so
    /// without this check it would share the codec's bugs.
    /// </remarks>
    public override void OnCommandAnswered(NodeId node, LogPosition position, LogCommand asked)
    {
        if (Find(position.Index) is var (term, logged, _) && term == position.Term && !logged.Equals(asked))
            throw Broken($"{node} was asked for {Brief($"{asked}")}, but its entry {position} has {Brief($"{logged}")}");
    }

    private (Term Term, LogCommand Command, KvResult Result)? Find(LogIndex index) =>
        index.Value <= _results.Count ? _results[(int)index.Value - 1] : null;

    private static string Describe(KvResult result) => result is KvResult.TxnDone txn
        ? $"{(txn.Succeeded ? "then" : "else")} [{string.Join(", ", txn.Results.Select(Brief))}]"
        : Brief($"{result}");

    private static string Brief(string? text) => text is null ? "absent" : StepText.Shorten(text);

    private static IEnumerable<string> KeysOf(KvCommand? command) => command switch
    {
        null => [],
        KvCommand.Simple simple => [simple.Key],
        KvCommand.Cas cas => [cas.Key],
        KvCommand.Txn transaction => transaction.OnSuccess.Concat(transaction.OnFailure).Select(each => each.Key),
    };

    private void Note(string key, LogIndex at)
    {
        var value = _store.Read(key);
        if (!_values.TryGetValue(key, out var values))
            _values.Add(key, values = []);
        if (values.Count == 0 || values[^1].Value != value)
            values.Add((at, value));
    }
}
