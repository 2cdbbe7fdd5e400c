using RaftTorture.Checking.Core;

namespace RaftTorture.Scenarios.Workloads.Maelstrom;

/// <summary>Adds numbers to one counter, which may reach other nodes later. At the end every node must have their sum.</summary>
internal static class CounterWorkloads
{
    public const string GrowOnly = "g-counter", PositiveNegative = "pn-counter";

    /// <summary>The range of amounts, as in Maelstrom. Only the counter with decrements uses the negative ones.</summary>
    private const int MinAmount = -5, MaxAmount = 4;

    public static Workload Create(string name, Plan plan)
    {
        var random = new SeededRandom(plan.Seed).Fork("workload");
        var least = name == GrowOnly ? 0 : MinAmount;
        var read = new Always<Operation>(_ => new Operation(Functions.Read, Operation.NoKey, Value.Absent));
        var add = new Always<Operation>(context =>
            new Operation(Functions.Add, Operation.NoKey, Value.Of(least + random.Fork(context.Serial).Below(MaxAmount + 1 - least))));
        return new Workload(name, new Mix<Operation>(random, [add, read]), new Checker(name)).WithFinalReadsOfEveryNode();
    }

    /// <remarks>Sums have 128 bits, so that those of 64-bit amounts cannot wrap around.</remarks>
    private sealed class Checker(string name) : MaelstromChecker(name, Functions.Add, Functions.Read)
    {
        /// <summary>Each unknown addition can double the number of ranges. With Maelstrom's small amounts they merge into a few.</summary>
        private const int MaxRanges = 100_000;

        private const int MaxRangesShown = 8;

        protected override Verdict Check(IReadOnlyList<Call> calls, IReadOnlyList<HistoryEvent> history, Deadline deadline)
        {
            Call[] adds = [.. calls.Where(call => call.F == Functions.Add && call.Outcome != EventType.Fail)];
            if (Array.Find(adds, add => add.Argument is not Value.Number) is { } badAdd)
                throw Unreadable(badAdd.Invocation, "a whole number");
            if (calls.FirstOrDefault(call => call is { F: Functions.Read, IsOk: true, Result: not Value.Number }) is { } badRead)
                throw Unreadable(badRead.Completion!, "a whole number");

            Call[] finals = [.. ReadsAfterChanges(calls).Where(FinalReads.IsFinal)];
            if (finals.Length == 0)
                return NoFinalRead();
            if (PossibleSums(adds, deadline) is not { } possible)
                return Unknown($"not decided: {adds.Count(add => add.IsUnknown):N0} unknown additions allow too many different sums");
            var sums = Describe(possible);
            if (Array.Find(finals, read => !IsIn(possible, NumberIn(read.Result))) is { } wrong)
                return Invalid($"{ClientOf(wrong)} has {wrong.Result} at the end, but the sum is {sums}", wrong);
            return adds.Any(add => add.IsOk)
                ? Valid($"at the end all {finals.Length} reads had a possible sum: {sums}")
                : Unknown("no addition succeeded");
        }

        private static long NumberIn(Value value) => ((Value.Number)value).Content;

        private static bool IsIn(List<(Int128 Min, Int128 Max)> ranges, long sum) =>
            ranges.Exists(range => sum >= range.Min && sum <= range.Max);

        private static string Describe(List<(Int128 Min, Int128 Max)> ranges) => ranges.Count > MaxRangesShown
            ? $"in one of {ranges.Count:N0} ranges between {ranges[0].Min} and {ranges[^1].Max}"
            : string.Join(" or ", ranges.Select(range => range.Min == range.Max ? $"{range.Min}" : $"{range.Min} to {range.Max}"));

        /// <summary>Every sum that is possible if each of the unknown additions happened or not, as ranges in ascending order.</summary>
        /// <returns>Null if a limit was reached.</returns>
        private static List<(Int128 Min, Int128 Max)>? PossibleSums(Call[] adds, Deadline deadline)
        {
            var certain = adds.Where(add => add.IsOk).Aggregate(Int128.Zero, (sum, add) => sum + NumberIn(add.Argument));
            List<(Int128 Min, Int128 Max)> sums = [(certain, certain)];
            foreach (var amount in adds.Where(add => add.IsUnknown).Select(add => NumberIn(add.Argument)))
            {
                if (sums.Count > MaxRanges || deadline.IsExpired)
                    return null;
                List<(Int128 Min, Int128 Max)> joined = [];
                foreach (var (min, max) in sums.Concat(sums.Select(range => (range.Min + amount, range.Max + amount))).Order())
                {
                    if (joined.Count > 0 && min <= joined[^1].Max + 1)
                        joined[^1] = (joined[^1].Min, Int128.Max(joined[^1].Max, max));
                    else
                        joined.Add((min, max));
                }

                sums = joined;
            }

            return sums;
        }
    }
}
