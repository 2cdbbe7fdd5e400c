using RaftTorture.Checking.Models;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>Transfers money between the accounts of a bank. Every read must see the same total (Jepsen's workload).</summary>
/// <remarks>Each key is a separate bank, so that no history becomes too long to check.</remarks>
public static class BankWorkload
{
    public const string Name = "bank";

    /// <summary>Accounts in each bank, numbered from 0.</summary>
    public const int Accounts = 4;

    /// <summary>The initial balance of each account.</summary>
    public const long InitialBalance = 50;

    private const int MaxAmount = 20;

    /// <summary>What a read of a new bank returns.</summary>
    public static Value InitialBalances { get; } = Value.Of(Enumerable.Repeat(Value.Of(InitialBalance), Accounts));

    public static Workload Create(Plan plan, ITestData data) =>
        new(Name, KeyedLoad.Over(plan, data, OnKey), new BankByBank()) { Model = BankModel.Name, HasFixedInitialValue = true };

    private static Mix<Operation> OnKey(string bank, SeededRandom random)
    {
        var read = new Always<Operation>(_ => new Operation(Functions.Read, bank, Value.Absent));
        var transfer = new Always<Operation>(context => new Operation(Functions.Transfer, bank, Transfer(random.Fork(context.Serial))));
        return new Mix<Operation>(random, [transfer, read]);
    }

    /// <summary><c>[from, to, amount]</c>, never to the same account.</summary>
    private static Value Transfer(SeededRandom random)
    {
        var from = random.Below(Accounts);
        var to = (from + 1 + random.Below(Accounts - 1)) % Accounts;
        return Value.Of([Value.Of(from), Value.Of(to), Value.Of(1 + random.Below(MaxAmount))]);
    }

    private sealed class BankByBank : IChecker
    {
        private readonly ModelChecker<BankModel, ValueMap> _checker = new(InitialBalances);

        public string Name => _checker.Name;

        public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits)
        {
            var calls = Pairing.Pair(history);
            if (calls.FirstOrDefault(call => call.Key is null) is { } keyless)
            {
                throw new HistoryFormatException(
                    keyless.Invocation.Index + 1,
                    $"this {keyless.F} has no key, but the bank workload has a bank for each key: use --model bank");
            }

            var byBank = calls.GroupBy(call => call.Key);
            Verdict[] banks = [.. byBank.Select(bank => _checker.Check(Call.EventsOf(bank), limits) with { Key = bank.Key })];
            var verdict = Verdict.Compose(Name, banks);
            return verdict with { Parts = [.. banks.Where(bank => bank.Validity != Validity.Valid)] };
        }
    }
}
