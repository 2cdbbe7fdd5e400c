using System.Globalization;
using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Objects.Banks;

namespace RaftTorture.Checking.Models;

/// <summary>
/// A bank, as in Jepsen's workload. <c>transfer</c> [from, to, amount] needs sufficient funds. <c>read</c> returns all balances, as
/// [[account, balance], ...] or as a list for the accounts 0, 1, ... The total never changes. Missing accounts have a balance of 0.
/// </summary>
public readonly struct BankModel : IModel<ValueMap>
{
    /// <summary>The fast search supports only this many accounts, because it stores all balances for each read.</summary>
    private const int MostAccounts = 100;

    /// <summary>The largest amount that the fast search supports. Sums of such amounts cannot overflow.</summary>
    private const long MostNumbered = 1L << 31;

    public static string Name => "bank";

    public static bool IsPerKey => false;

    public static ValueMap Initial(Value? given)
    {
        var balances = (given is null ? null : Balances(given))
            ?? throw new ArgumentException("a bank needs initial balances: [[account, balance], ...] or [balance, ...]", nameof(given));

        // Without overdrafts no account can get more than this sum, so no balance overflows.
        return Total(balances.Values.Where(balance => balance is Value.Number { Content: > 0 })) <= long.MaxValue
            ? balances
            : throw new ArgumentException("the sum of the initial balances must fit in 64 bits", nameof(given));
    }

    public static bool Step(ValueMap state, Call call, out ValueMap next)
    {
        next = state;
        if (call.F == "read")
            return call.IsUnknown || state.Equals(Balances(call.Result));
        if (call.F != "transfer")
            throw Arguments.Unknown(Name, call);
        var (from, to, amount) = Transfer(call);
        if (Balance(state, from) < amount)
            return false;
        next = Move(Move(state, from, -amount), to, amount);
        return true;
    }

    public static bool IsReadOnly(Call call) => call.F == "read";

    /// <summary>Only reads reveal the state. A transfer shows only that there were enough funds.</summary>
    static bool IModel<ValueMap>.ShowsState(Call call) => IsReadOnly(call);

    public static long SizeOf(ValueMap state) => 64 + (80L * state.Count);

    static Reason? IModel<ValueMap>.FindReason(ModelExplanationContext evidence, ValueMap initial) =>
        BankReasons.Find(evidence, initial);

    static SearchResult? IModel<ValueMap>.Decide(ModelHistory history, ValueMap initial, SearchBudget budget) =>
        Numbered(history, initial, budget.Deadline) is { } numbered ? TransferSearch.Run(numbered, budget) : null;

    /// <returns>
    /// Null if a read did not return balances, there are too many accounts, or an amount is large enough to risk overflow.
    /// </returns>
    private static TransferHistory? Numbered(ModelHistory history, ValueMap initial, Deadline deadline)
    {
        var accounts = new ValueNumbers();
        foreach (var (account, _) in initial.Pairs)
            accounts.Of(account);
        var reads = new ValueMap?[history.CertainCount];
        for (var i = 0; i < history.Calls.Length; i++)
        {
            deadline.Tick();
            if (!IsReadOnly(history.Calls[i]))
            {
                var (from, to, amount) = Transfer(history.Calls[i]);
                if (amount > MostNumbered || Math.Max(accounts.Of(from), accounts.Of(to)) > MostAccounts)
                    return null;
                continue;
            }

            if (Balances(history.Calls[i].Result) is not { } balances)
                return null;
            reads[i] = balances;
            foreach (var (account, _) in balances.Pairs)
                accounts.Of(account);
        }

        if (accounts.Count > MostAccounts)
            return null;
        var numbered = new TransferHistory(history, InOrder(initial));
        for (var i = 0; i < history.Calls.Length; i++)
        {
            deadline.Tick();
            if (i < reads.Length && reads[i] is { } balances)
                numbered.SetRead(i, InOrder(balances));
            else if (Transfer(history.Calls[i]) is var (from, to, amount))
                numbered.SetTransfer(i, accounts.Of(from), accounts.Of(to), amount);
        }

        return numbered;

        long[] InOrder(ValueMap balances)
        {
            var numbers = new long[accounts.Count];
            foreach (var (account, balance) in balances.Pairs)
                numbers[accounts.Of(account)] = ((Value.Number)balance).Content;
            return numbers;
        }
    }

    /// <summary>A transfer may be a map, as in <c>{:from 0, :to 1, :amount 5}</c>.</summary>
    internal static HistoryEvent Spell(HistoryEvent e)
    {
        if (Spellings.IsAnswer(e, "read"))
            return Spellings.Require(e, Balances(e.Value) is not null, "all balances");
        return e.F == "transfer" && Field("from") is { } from && Field("to") is { } to && Field("amount") is { } amount
            ? e with { Value = Value.Of([from, to, amount]) }
            : e;

        Value? Field(string name) => Spellings.FieldOf(e.Value, name);
    }

    internal static (Value From, Value To, long Amount) Transfer(Call call) => call.Argument switch
    {
        Value.Items { Content: [var from, var to, Value.Number { Content: >= 0 and var amount }] } => (Account(from), Account(to), amount),
        _ => throw Arguments.Unreadable(call, $"a transfer takes [from, to, amount], not {call.Argument}"),
    };

    /// <summary>Converts a numeric string to an account number, because JSON field names are strings, as in <c>{"0": 10}</c>.</summary>
    private static Value Account(Value name) =>
        name is Value.Text { Content: var text } && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? Value.Of(number) : name;

    internal static long Balance(ValueMap state, Value account) => ((Value.Number?)state.Get(account))?.Content ?? 0;

    internal static Int128 Total(IEnumerable<Value> balances)
    {
        Int128 total = 0;
        foreach (var balance in balances)
            total += ((Value.Number)balance).Content;
        return total;
    }

    private static ValueMap Move(ValueMap state, Value account, long amount)
    {
        var balance = checked(Balance(state, account) + amount);
        return balance == 0 ? state.Without(account) : state.With(account, Value.Of(balance));
    }

    /// <summary>The accounts in the result of a read, each with its reported balance.</summary>
    /// <returns>Null if the value is not a list, or has an account twice.</returns>
    internal static KeyValuePair<Value, Value>[]? Accounts(Value answer)
    {
        if (answer is not Value.Items list)
            return null;
        KeyValuePair<Value, Value>[] accounts = [.. list.Content.Select((item, number) =>
            item is Value.Items { Span: [var name, var balance] }
                ? new(Account(name), balance)
                : KeyValuePair.Create(Value.Of(number), item))];
        return accounts.DistinctBy(account => account.Key).Count() == accounts.Length ? accounts : null;
    }

    /// <returns>Null if the value does not contain balances.</returns>
    internal static ValueMap? Balances(Value answer) =>
        Accounts(answer) is { } accounts && Array.TrueForAll(accounts, account => account.Value is Value.Number)
            ? ValueMap.Of(accounts.Where(account => account.Value is not Value.Number { Content: 0 }))
            : null;
}

/// <summary>Explains a violation of a bank: the total has changed, or an account was overdrawn.</summary>
internal static class BankReasons
{
    private const string NoOverdrafts = "and this model allows no overdraft";

    public static Reason? Find(ModelExplanationContext evidence, ValueMap initial) => evidence.Culprit switch
    {
        { F: "read", IsOk: true } read when BankModel.Balances(read.Result) is { } balances => OfRead(read, balances, initial),
        { F: "transfer", IsOk: true } transfer => OfTransfer(transfer, evidence.Known, initial),
        _ => null,
    };

    private static Reason? OfRead(Call read, ValueMap balances, ValueMap initial)
    {
        var (seen, total) = (BankModel.Total(balances.Values), BankModel.Total(initial.Values));
        if (seen != total)
            return new Reason(ViolationClass.TotalChanged,
                $"process {read.Process} read balances that sum to {seen}, but the total is {total}");
        var (account, balance) = balances.Pairs.FirstOrDefault(
            pair => BankModel.Balance(balances, pair.Key) < Math.Min(0, BankModel.Balance(initial, pair.Key)));
        return account is null
            ? null
            : new Reason(ViolationClass.Unexplained, $"process {read.Process} read {balance} in account {account.Shown()}, {NoOverdrafts}");
    }

    private static Reason? OfTransfer(Call transfer, IReadOnlyList<Call> known, ValueMap initial)
    {
        var (from, _, amount) = BankModel.Transfer(transfer);
        Int128 most = BankModel.Balance(initial, from);
        foreach (var other in known.Where(call => call.F == "transfer" && call.InvokedAt != transfer.InvokedAt))
        {
            var moved = BankModel.Transfer(other);
            most += moved.To == from ? moved.Amount : 0;
            most -= moved.From == from && other.CompletedAt < transfer.InvokedAt ? moved.Amount : 0;
        }

        var deed = $"process {transfer.Process} transferred {amount} from account {from.Shown()}";
        return most < amount ? new Reason(ViolationClass.Unexplained, $"{deed}, which had at most {most}, {NoOverdrafts}") : null;
    }
}
