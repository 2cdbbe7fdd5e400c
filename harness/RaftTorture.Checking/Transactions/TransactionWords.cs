using System.Diagnostics;
using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Transactions;

/// <summary>Names the parts of transactions in sentences.</summary>
internal static class TransactionWords
{
    public static string Process(TransactionTable table, int operation) => $"process {table.Calls[table.TransactionOf[operation]].Process}";

    public static string Key(TransactionTable table, int operation) => $"key {ShownValue.Cut(table.Keys[table.Key[operation]].ToString()!)}";

    /// <summary>What a transaction did to a key, in the past tense.</summary>
    public static string Wrote(TransactionTable table) => table.Objects == TransactionObjects.Lists ? "appended" : "wrote";

    /// <summary>The participle of <see cref="Wrote"/>, for use after "had".</summary>
    public static string Written(TransactionTable table) => table.Objects == TransactionObjects.Lists ? "appended" : "written";

    public static string Value(TransactionTable table, int write) => table.Written(write).Shown();

    /// <summary>
    /// Reports a read of a value that nobody wrote to its key. If the value was written to another key, the sentence names it.
    /// </summary>
    public static string Unwritten(TransactionTable table, int read, Histories.Value value)
    {
        var unwritten = new UnwrittenValue(value, Wrote(table));
        var write = Enumerable.Range(0, table.First[^1])
            .FirstOrDefault(each => table.IsWrite[each] && table.Written(each) == value, TransactionTable.None);
        var why = write == TransactionTable.None ? unwritten.Nowhere : unwritten.Elsewhere(Process(table, write), Key(table, write));
        return $"{Process(table, read)} read {value.Shown()} from {Key(table, read)}, but {why}";
    }
}

/// <summary>Explains the steps of a cycle, each with the values that prove it.</summary>
internal sealed class CycleWords(TransactionTable table, VersionOrders versions)
{
    /// <summary>The transactions of a cycle and the reads that prove the order of writes, with a sentence for each step.</summary>
    public Anomaly Explain(Cycle cycle)
    {
        var names = NamesOf([.. cycle.Steps.Select(step => step.From)]);
        var shown = cycle.Steps.Select(step => step.From).ToList();
        return new Anomaly(cycle.Class, shown, [.. cycle.Steps.Select(step => Sentence(step, names, shown))]);
    }

    /// <summary>A process that occurs twice is named with the event that began its transaction.</summary>
    private Dictionary<int, string> NamesOf(int[] transactions)
    {
        var processes = transactions.Distinct().ToLookup(transaction => table.Calls[transaction].Process);
        return transactions.Distinct().ToDictionary(
            transaction => transaction,
            transaction => table.Calls[transaction] is var call && processes[call.Process].Count() == 1
                ? $"process {call.Process}"
                : $"process {SummaryParts.ProcessAt(call.Invocation)}");
    }

    private string Sentence(CycleStep step, Dictionary<int, string> names, List<int> shown)
    {
        var (from, to) = (names[step.From], names[step.To]);
        switch (step.Kind)
        {
            case Dependency.RealTime:
                var ms = Milliseconds.Between(table.Calls[step.From].Completion!, table.Calls[step.To].Invocation);
                return $"the transaction of {from} had ended {Milliseconds.Before("before", ms)} that of {to} began";
            case Dependency.Session:
                return $"{from} came before {to}";
            case Dependency.WriteRead:
                var read = table.OperationsOf(step.To).Where(IsRead)
                    .First(each => Source(each) is not TransactionTable.None and var source && table.TransactionOf[source] == step.From);
                return $"{to} read {TransactionWords.Value(table, Source(read))} from {TransactionWords.Key(table, read)}, which {from} had {TransactionWords.Written(table)}";
            case Dependency.ReadWrite:
                var (missing, next) = Missed(step.From, step.To);
                return $"{from} read {table.Read[missing]!.Shown()} from {TransactionWords.Key(table, missing)} without {TransactionWords.Value(table, next)}, which {to} {TransactionWords.Wrote(table)}";
            case Dependency.WriteWrite:
                var (earlier, later) = Overwritten(step.From, step.To);
                return $"{to} {TransactionWords.Wrote(table)} {TransactionWords.Value(table, later)} to {TransactionWords.Key(table, later)} after {from} had {TransactionWords.Written(table)} {TransactionWords.Value(table, earlier)}{Proof(earlier, later, shown)}";
            default:
                throw new UnreachableException($"{step.Kind}");
        }
    }

    private bool IsRead(int operation) => table.Read[operation] is not null;

    private int Source(int read) => DependencyGraph.SourceOf(table, versions, read);

    /// <summary>The read of the first transaction and the write of the second that it would have seen if it came later.</summary>
    private (int Read, int Write) Missed(int reader, int writer) => table.OperationsOf(reader)
        .Where(read => IsRead(read) && versions.Version[read] != TransactionTable.None)
        .SelectMany(read => table.OperationsOf(writer)
            .Where(write => table.IsWrite[write] && table.Key[write] == table.Key[read] && (versions.Position[write] == 0 || versions.Position[write] > versions.Version[read]))
            .Select(write => (read, write)))
        .First();

    private (int Earlier, int Later) Overwritten(int first, int second) => table.OperationsOf(second)
        .Where(later => table.IsWrite[later])
        .SelectMany(later => table.OperationsOf(first)
            .Where(earlier => table.IsWrite[earlier] && table.Key[earlier] == table.Key[later] && versions.Position[earlier] > 0
                && (versions.Position[later] == 0 || versions.Position[earlier] < versions.Position[later]))
            .Select(earlier => (earlier, later)))
        .First();

    /// <summary>
    /// A read that shows both elements of a list, or only the first of them. Registers, and elements that nobody read, have no such proof.
    /// </summary>
    private string Proof(int earlier, int later, List<int> shown)
    {
        var needed = versions.Position[later] == 0 ? versions.Position[earlier] : versions.Position[later];
        int[] proofs = table.Objects == TransactionObjects.Registers ? []
            : [.. Enumerable.Range(0, table.First[^1]).Where(read => IsRead(read) && table.Key[read] == table.Key[later] && versions.Version[read] >= needed).Take(1)];
        shown.AddRange(proofs.Select(read => table.TransactionOf[read]));
        return string.Concat(proofs.Select(read => $", as {TransactionWords.Process(table, read)} read {table.Read[read]!.Shown()}"));
    }
}
