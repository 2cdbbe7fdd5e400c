using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Banks;

/// <summary>Jepsen's <c>bank</c>: every read has only known accounts, a balance for each, and the same total. It may be stale.</summary>
/// <param name="initial">
/// The initial balances, or only their total. Whatever is missing is taken from the first read, as elle-cli does.
/// </param>
internal sealed class BankTotalChecker(Value? initial, bool allowsOverdrafts)
    : SinglePassChecker(allowsOverdrafts ? OverdraftName : ModelName, "transfer", "read")
{
    public const string ModelName = "bank-total", OverdraftName = "bank-overdraft";

    private readonly Int128? _total = initial switch
    {
        null or Value.Nil => null,
        Value.Number total => total.Content,
        _ => BankModel.Total(BankModel.Initial(initial).Values),
    };

    /// <summary>
    /// Normalises an event. Unlike the model, this accepts a balance of null, which the check then reports as a violation.
    /// </summary>
    public static HistoryEvent Spell(HistoryEvent e) => !Spellings.IsAnswer(e, "read") ? BankModel.Spell(e)
        : Spellings.Require(e, BankModel.Accounts(e.Value)?.All(pair => pair.Value is Value.Number or Value.Nil) == true, "all balances");

    protected override Verdict Check(IReadOnlyList<Call> calls, Deadline deadline)
    {
        Call[] reads = [.. calls.Where(call => call is { F: "read", IsOk: true }).OrderBy(read => read.CompletedAt)];
        var first = initial is Value.Items ? BankModel.Accounts(initial)! : reads.Length > 0 ? AccountsIn(reads[0]) : [];
        var total = _total ?? BankModel.Total(first.Select(pair => pair.Value).OfType<Value.Number>());
        var transfers = calls.Where(call => call.F == "transfer").Select(BankModel.Transfer);
        HashSet<Value> known = [.. first.Select(pair => pair.Key), .. transfers.SelectMany(each => new[] { each.From, each.To })];
        var wrong = deadline.Watch(reads).Select(read => (Read: read, Why: WhyWrong(AccountsIn(read), known, total)))
            .Where(each => each.Why is not null)
            .ToList();
        var verdict = wrong is [var (culprit, why), ..]
            ? Invalid($"process {culprit.Process} read {why}; {wrong.Count} of {reads.Length} reads are wrong",
                wrong.Select(each => each.Read))
            : reads.Length > 0 && Array.TrueForAll(reads, read => AccountsIn(read).Length == 0)
                ? new Verdict(Name, Validity.Unknown, $"none of {reads.Length} reads returned an account, so no total was tested")
            : new Verdict(Name, Validity.Valid, $"all {reads.Length} reads have the total {total}");
        return verdict with
        {
            Figures = [("reads", reads.Length), ("wrong reads", wrong.Count)],
            Facts = [new("total", $"{total}"), new("reads", $"{reads.Length}"), new("wrong reads", $"{wrong.Count}")],
        };
    }

    private static KeyValuePair<Value, Value>[] AccountsIn(Call read) => BankModel.Accounts(Spell(read.Completion!).Value)!;

    private string? WhyWrong(KeyValuePair<Value, Value>[] accounts, HashSet<Value> known, Int128 total)
    {
        // Unless the accounts were given, the first read may have left out an empty one.
        var suspects = initial is Value.Items ? accounts : Array.FindAll(accounts, pair => pair.Value is not Value.Number { Content: 0 });
        if (Array.Find(suspects, pair => !known.Contains(pair.Key)).Key is { } unknown)
            return $"the unknown account {unknown.Shown()}";
        if (Array.Find(accounts, pair => pair.Value is Value.Nil).Key is { } empty)
            return $"no balance in account {empty.Shown()}";
        if (BankModel.Total(accounts.Select(pair => pair.Value)) is var sum && sum != total)
            return $"balances that sum to {sum}, but {(_total is null ? "those of the first read sum to" : "the total is")} {total}";
        return !allowsOverdrafts && Array.Find(accounts, pair => pair.Value is Value.Number { Content: < 0 }) is ({ } account, var balance)
            ? $"{balance} in account {account.Shown()}, and this model allows no overdraft"
            : null;
    }
}
