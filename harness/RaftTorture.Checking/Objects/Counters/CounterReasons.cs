using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Counters;

/// <summary>Explains a violation of a counter: a value that the additions cannot produce, or one that decreases.</summary>
internal static class CounterReasons
{
    /// <param name="amountOf">The amount that a call adds; 0 for reads.</param>
    public static Reason? Find(ModelExplanationContext evidence, Func<Call, long> amountOf, long initial)
    {
        var additions = evidence.Known.Select(call => (Call: call, Amount: amountOf(call))).Where(addition => addition.Amount != 0).ToArray();
        return MayWrapAround(additions, initial) ? null : OutOfBounds(evidence, additions, initial) ?? WentBack(evidence, additions)
            ?? Behind(evidence, additions) ?? NoSum(evidence, initial);
    }

    /// <summary>With overflow, a smaller value may result from more additions.</summary>
    private static bool MayWrapAround((Call Call, long Amount)[] additions, long initial)
    {
        var (least, most) = ((Int128)initial, (Int128)initial);
        foreach (var (_, amount) in additions)
            (least, most) = (least + Math.Min(0, amount), most + Math.Max(0, amount));
        return least < long.MinValue || most > long.MaxValue;
    }

    private static Reason? OutOfBounds(ModelExplanationContext evidence, (Call Call, long Amount)[] additions, long initial)
    {
        var read = evidence.Culprit;
        if (read is not { IsOk: true, F: "read", Result: Value.Number { Content: var seen } })
            return null;
        var (least, most) = ((Int128)initial, (Int128)initial);
        foreach (var (call, amount) in additions)
        {
            var isIn = evidence.IsInCore(call) && call.CompletedAt < read.InvokedAt;
            least += isIn ? amount : Math.Min(0, amount);
            most += isIn ? amount : Math.Max(0, amount);
        }

        if (seen >= least && seen <= most)
            return null;
        var bound = seen < least
            ? $"the additions before it sum to at least {least - initial}"
            : $"all possible additions sum to at most {most - initial}";
        return new Reason(ViolationClass.ImpossibleSum, $"process {read.Process} read {seen}, but {bound}{Start(initial)}");
    }

    private static Reason? WentBack(ModelExplanationContext evidence, (Call Call, long Amount)[] additions)
    {
        if (additions.Any(addition => addition.Amount < 0) || evidence.Culprit is not { F: "read", Result: Value.Number { Content: var seen } } later)
            return null;
        var earlier = evidence.Core.FirstOrDefault(call =>
            call is { F: "read", IsOk: true, Result: Value.Number { Content: var before } } && call.CompletedAt < later.InvokedAt && before > seen);
        return earlier is null
            ? null
            : new Reason(
                ViolationClass.Inversion,
                $"process {later.Process} read {seen}, but process {earlier.Process} had read {earlier.Result.Shown()} before, and nothing was subtracted");
    }

    /// <summary>Without subtractions, a read must return at least the result of an earlier read plus what was added since.</summary>
    private static Reason? Behind(ModelExplanationContext evidence, (Call Call, long Amount)[] additions)
    {
        if (additions.Any(addition => addition.Amount < 0) || evidence.Culprit is not { F: "read", Result: Value.Number { Content: var seen } } read)
            return null;
        foreach (var earlier in evidence.Core.Where(call => call is { F: "read", IsOk: true } && call.CompletedAt < read.InvokedAt))
        {
            var since = additions.Where(addition => evidence.IsInCore(addition.Call) && addition.Call.InvokedAt > earlier.CompletedAt && addition.Call.CompletedAt < read.InvokedAt).ToArray();
            var sum = since.Sum(addition => addition.Amount);
            if (earlier.Result is Value.Number { Content: var before } && before + sum > seen)
            {
                return new Reason(
                    ViolationClass.StaleRead,
                    $"process {read.Process} read {seen}, but the counter was at least {before + sum}: process {earlier.Process} had read {before}, and the additions since then sum to {sum}");
            }
        }

        return null;
    }

    /// <summary>If a read contradicts the additions alone, whatever their times, then no subset of them adds up to its result.</summary>
    private static Reason? NoSum(ModelExplanationContext evidence, long initial) =>
        evidence is { IsAlone: true, Culprit: { F: "read", Result: Value.Number seen } read }
            ? new Reason(
                ViolationClass.ImpossibleSum,
                $"process {read.Process} read {seen}, but no subset of the additions sums to "
                + (initial == 0 ? "that" : $"{(Int128)seen.Content - initial}{Start(initial)}"))
            : null;

    private static string Start(long initial) => initial == 0 ? "" : $", and the counter started at {initial}";
}
