using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Objects.Registers.Search;

namespace RaftTorture.Checking.Objects.Registers.Explanations;

/// <summary>Explains why a register's history is not linearizable: a counterexample and the first specific reason that applies.</summary>
internal static class RegisterExplainer
{
    private static readonly Func<RegisterExplanationContext, Reason?>[] Reasons =
        [NeverWritten.Find, FalseMiss.Find, ConflictingCas.Find, ReappearedValue.Find, TwoValuesAtOnce.Find, CounterfactualReason.Find];

    /// <param name="key">All calls of the key, which are known not to be linearizable.</param>
    /// <param name="initial">Value of the register before the first write.</param>
    /// <param name="limits">If they are reached, the result so far is returned.</param>
    /// <param name="impossible">What a search of all calls found, if there was one.</param>
    public static Violation Of(KeyCalls key, Value initial, CheckLimits limits, OrderSearchResult.Impossible? impossible = null)
    {
        var search = new RegisterOrderSearch(initial, limits);
        var example = CounterExample.Find(
            key,
            search.Full,
            (known, culprit) => new RegisterOmissionRules(known, culprit),
            limits.IsExpired,
            impossible,
            search.Easy,
            search.Reduced);
        var unexplained = Reason.Unexplained(example.Culprit, example.Culprit.Describe());
        return example.InTime(key.Calls, limits.IsExpired, Reasoned) ?? example.ToViolation(key, unexplained, []);

        Violation Reasoned(IReadOnlyList<Call> calls)
        {
            var evidence = new RegisterExplanationContext(calls, example, initial, search.Full);
            var forced = ForcedValue.Of(evidence);
            var reason = Reasons.Select(find => find(evidence)).FirstOrDefault(reason => reason is not null)
                ?? unexplained;
            return example.ToViolation(key, reason, forced.SelectMany(value => new[] { value.First, value.Last }).OfType<Call>()) with
            {
                Forced = [.. forced.Select(value => value.Interval)],
            };
        }
    }
}

/// <summary>
/// The culprit saw a value that cannot have been written by then: it was never written, its write failed, or it was written later.
/// </summary>
internal static class NeverWritten
{
    public static Reason? Find(RegisterExplanationContext evidence)
    {
        var culprit = evidence.Culprit;
        if (culprit.Seen() is not { } seen || seen == evidence.Initial)
            return null;
        var reason = new ImpossibleValue(ViolationClass.GarbageRead, "wrote", "written")
            .Find(culprit, culprit.Describe(), seen, [.. evidence.Writers(seen)], evidence.Attempted);
        var mayExpectInitial = seen.LooksLike(evidence.Initial) || !evidence.Calls.Any(call => call.IsOk && call.Written() is not null && call.InvokedAt < culprit.InvokedAt);
        return reason is { Class: ViolationClass.GarbageRead } && mayExpectInitial
            ? reason with { Sentence = $"{reason.Sentence}, and the initial value was {evidence.Initial.Shown()}" }
            : reason;
    }
}

/// <summary>
/// A cas was rejected although the key had the expected value. If a rejected cas that reports no value is the first impossible operation,
/// then every linearization of the earlier history has the expected value throughout that cas. Later operations may show that the cas even
/// took effect.
/// </summary>
internal static class FalseMiss
{
    public static Reason? Find(RegisterExplanationContext evidence)
    {
        var culprit = evidence.Culprit;
        if (!culprit.IsCasMiss || culprit.Argument is not Value.Items { Content: [var expected, _] })
            return null;
        if (evidence.FinderOfFailed(culprit) is { } finder)
        {
            var shown = culprit.Attempted()!.Shown();
            return new Reason(ViolationClass.AbortedRead, $"process {culprit.Process} {culprit.Describe()}, but process {finder.Process} found {shown}: it took effect")
            {
                Named = [culprit, finder],
            };
        }

        if (culprit.Seen() == expected)
            return new Reason(ViolationClass.FalseMiss, $"process {culprit.Process} {culprit.Describe()}, but that is the value that it expected");
        return culprit.IsBlindMiss() && evidence.IsFirstImpossible
            ? new Reason(ViolationClass.FalseMiss,
                $"process {culprit.Process} {culprit.Describe()}, although the key had the expected value the whole time")
            : null;
    }
}

/// <summary>Two cas succeeded on a value that was written once, although the first must have changed it.</summary>
internal static class ConflictingCas
{
    public static Reason? Find(RegisterExplanationContext evidence)
    {
        var culprit = evidence.Culprit;
        if (!culprit.IsSuccessfulCas() || culprit.Expected() is not { } value || culprit.Written() == value || !evidence.WasThereOnce(value))
            return null;
        var other = evidence.Core.FirstOrDefault(call =>
            call.IsSuccessfulCas() && call.InvokedAt != culprit.InvokedAt && call.Expected() == value && call.Written() != value);
        if (other is null)
            return null;
        var once = value == evidence.Initial ? "was only the initial value" : "was written only once";
        return new Reason(
            ViolationClass.LostUpdate,
            $"process {culprit.Process} {culprit.Describe()}, but so did process {other.Process} in a cas {other.Argument.Shown()}, and {value.Shown()} {once}");
    }
}

/// <summary>Two values must have been present at the same moment, although no single operation shows it.</summary>
internal static class TwoValuesAtOnce
{
    public static Reason? Find(RegisterExplanationContext evidence)
    {
        var forced = ForcedValue.Of(evidence);
        foreach (var (earlier, later) in forced.Zip(forced.Skip(1)))
        {
            if (later.From >= earlier.Until)
                continue;
            var why = $"{earlier.Interval.Sentence}; {later.Interval.Sentence}";
            return new Reason(
                ViolationClass.OrderDisagreement,
                $"{earlier.Value.Shown()} and {later.Value.Shown()} must both have been the value at the same moment ({why})");
        }

        return null;
    }
}

/// <summary>The search that explanations of registers use. This is their only connection to the solvers.</summary>
/// <param name="limits">If they are reached, the result is undecided.</param>
internal sealed class RegisterOrderSearch(Value initial, CheckLimits limits)
{
    /// <summary>The step limit of one search: a fixed part plus a part per call.</summary>
    private const long MaxSteps = 100_000;

    private const long MaxStepsPerCall = 20;

    private readonly BitmaskTables _tables = new();

    /// <summary>Once the relaxed search has failed to refute an impossible history, it will also fail with more calls omitted.</summary>
    private bool _isRepetitionInVain;

    public OrderSearchResult Full(IReadOnlyList<Call> calls)
    {
        if (limits.IsExpired())
            return new OrderSearchResult.Undecided();
        var history = RegisterHistory.Of(calls, initial);
        return OrderSearchResult.Of(ByAllSolvers(history, calls.Count), history.Calls);
    }

    /// <summary>
    /// The search for reduced histories, in which most operations are pending. It first lets each pending operation take effect any number
    /// of times, which proves impossibility sooner.
    /// </summary>
    public OrderSearchResult Reduced(IReadOnlyList<Call> calls)
    {
        if (limits.IsExpired())
            return new OrderSearchResult.Undecided();
        var history = RegisterHistory.Of(calls, initial);
        using var budget = NewBudget();
        var result = _isRepetitionInVain
            ? null
            : SingleRegisterSolver.ByBitmasks(history, budget, SingleRegisterSolver.FewSteps(history), isRelaxed: true, _tables);
        if (result is null)
        {
            result = ByAllSolvers(history, calls.Count);
            _isRepetitionInVain |= result is SearchResult.Impossible;
        }

        return OrderSearchResult.Of(result, history.Calls);
    }

    /// <summary>
    /// A short search for histories with many unknown operations. If such a history is linearizable, it has many linearizations, and one is
    /// found in about one step per call. If it takes longer, the result is undecided.
    /// </summary>
    public OrderSearchResult Easy(IReadOnlyList<Call> calls)
    {
        var history = RegisterHistory.Of(calls, initial);
        using var budget = NewBudget();
        return OrderSearchResult.Of(SingleRegisterSolver.Briefly(history, budget, calls.Count, _tables), history.Calls);
    }

    private SearchResult ByAllSolvers(RegisterHistory history, int calls) =>
        SingleRegisterSolver.Run(history, limits, MaxSteps + (MaxStepsPerCall * calls), _tables);

    private SearchBudget NewBudget() => new(limits.IsExpired, new MemoryBudget(limits.MaxBytes), long.MaxValue);
}

/// <summary>
/// An interval in which a value must have been present: from the first return of an operation that wrote or saw it to the last invocation
/// of one that saw it. Only for values that were written once (the forward zones of Gibbons and Korach 1997).
/// </summary>
/// <param name="First">The operation that returned first; null for the initial value.</param>
/// <param name="Last">The operation that was invoked last.</param>
internal sealed record ForcedValue(Value Value, Call? First, Call Last)
{
    public int From => First?.CompletedAt ?? -1;

    public int Until => Last.InvokedAt;

    public ForcedInterval Interval => new(Value.ToString(), First?.Completion, Last.Invocation, Sentence);

    private string Sentence => $"{Beginning}, and later process {Last.Process} {Last.DescribeUse(Value)}, so the value was {Value.Shown()} all that time";

    private string Beginning => First is null ? $"the initial value was {Value.Shown()}" : $"process {First.Process} {First.DescribeUse(Value)}";

    /// <summary>All intervals that follow from the core of a violation, in order of time.</summary>
    public static IReadOnlyList<ForcedValue> Of(RegisterExplanationContext evidence)
    {
        var touching = evidence.Core.SelectMany(call => Touched(call).Select(value => (Value: value, Call: call))).ToLookup(x => x.Value, x => x.Call);
        return [.. touching.Select(calls => Of(calls.Key, [.. calls], evidence)).OfType<ForcedValue>().OrderBy(forced => forced.From)];
    }

    private static ForcedValue? Of(Value value, Call[] touching, RegisterExplanationContext evidence)
    {
        if (!evidence.WasThereOnce(value))
            return null;
        var first = value == evidence.Initial ? null : touching.MinBy(call => call.CompletedAt);
        var forced = new ForcedValue(value, first, touching.MaxBy(call => call.InvokedAt)!);
        return forced.From < forced.Until ? forced : null;
    }

    /// <summary>The values that were certainly present at some time during a call.</summary>
    private static IEnumerable<Value> Touched(Call call) =>
        new[] { call.Seen(), call.IsOk ? call.Written() : null }.OfType<Value>();
}
