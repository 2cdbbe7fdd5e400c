using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Objects.Registers.Explanations;
using RaftTorture.Checking.Tests.Oracle;

namespace RaftTorture.Checking.Tests.Explanations;

internal sealed class CounterExampleTests
{
    private const string Stale = "1 invoke write k 1\n1 ok\n2 invoke write k 2\n2 ok\n3 invoke read k\n3 ok 2\n4 invoke read k\n4 ok 1";

    [Test]
    public void A_violation_is_explained_with_any_search_function()
    {
        var history = Story.Of("1 invoke append l 1\n1 ok\n2 invoke append l 2\n2 ok\n3 invoke read l\n3 ok [1,2]\n4 invoke read l\n4 ok [2]");
        var key = KeyCalls.Of(history).Single();
        var orders = BruteForceOrders(Value.Of([]), Specifications.List);
        var example = CounterExample.Find(key, orders, (known, _) => new GenericOmissionRules(known), () => false);
        var violation = ModelExplainer.Of(key, example, () => false, findReason: _ => null);
        Assert.That(violation.Sentence, Is.EqualTo("key l: no linearization explains that process 4 got [2] from read"));
        Assert.That(violation.Core.Select(operation => operation.Invocation.Index), Is.EqualTo([0, 6]));
        Assert.That(violation.IsMinimal, Is.True);
    }

    [Test]
    public void If_time_runs_out_at_once_the_core_is_the_whole_history_and_not_minimal()
    {
        var example = Find(Stale, () => true);
        Assert.That((example.Core.Count, example.IsMinimal), Is.EqualTo((4, false)));
        Assert.That(example.Prefix, Is.Null);
    }

    [Test]
    public void A_huge_core_is_counted_but_shows_only_the_culprit_and_the_last_operations()
    {
        const int writes = 1_500;
        var story = "9 invoke read k\n" + string.Concat(Enumerable.Range(1, writes).Select(value => $"1 invoke write k {value}\n1 ok\n")) + "9 ok -1";
        var key = KeyCalls.Of(Story.Of(story)).Single();

        var violation = Find(story, () => true).ToViolation(key, Reason.Unexplained(key.Calls[0], "read"), []);

        Assert.That((violation.CoreCount, violation.Core.Count, violation.IsMinimal), Is.EqualTo((writes + 1, 1_000, false)));
        Assert.That(violation.Core.Single(violation.IsCulprit).Invocation.Index, Is.Zero);
        Assert.That(violation.Core[^1].Invocation.Index, Is.EqualTo((2 * writes) - 1));
    }

    [Test]
    public void A_contradiction_reported_by_a_search_is_verified_before_use([Values(0, 3)] int named)
    {
        var key = KeyCalls.Of(Story.Of(Stale)).Single();
        FindOrder real = new RegisterOrderSearch(Value.Absent, CheckLimits.None).Full;

        var example = CounterExample.Find(key, Lying, (known, culprit) => new RegisterOmissionRules(known, culprit), () => false, new OrderSearchResult.Impossible { Contradiction = [key.Calls[named]] });

        Assert.That((example.IsMinimal, example.Culprit), Is.EqualTo((true, key.Calls[3])));
        Assert.That(example.Core.Select(call => call.Invocation.Index), Is.EqualTo([0, 2, 6]));
        Assert.That(example.Prefix, Has.Count.EqualTo(3));

        OrderSearchResult Lying(IReadOnlyList<Call> calls) => real(calls) is OrderSearchResult.Impossible ? new OrderSearchResult.Impossible { Contradiction = [calls[0]] } : real(calls);
    }

    [TestCase(2)]
    [TestCase(3)]
    [TestCase(4)]
    public void If_time_runs_out_during_minimisation_the_core_is_still_impossible(int looks)
    {
        var example = Find(Stale, () => --looks < 0);
        Assert.That(example.IsMinimal, Is.False);
        Assert.That(new RegisterOrderSearch(Value.Absent, CheckLimits.None).Full(example.Core), Is.TypeOf<OrderSearchResult.Impossible>());
    }

    [Test]
    public void A_counterexample_is_not_called_minimal_after_an_undecided_search()
    {
        FindOrder real = new RegisterOrderSearch(Value.Absent, CheckLimits.None).Full;
        var key = KeyCalls.Of(Story.Of(Stale)).Single();
        var example = CounterExample.Find(
            key,
            calls => real(calls) is OrderSearchResult.Impossible impossible ? impossible : new OrderSearchResult.Undecided(),
            (known, culprit) => new RegisterOmissionRules(known, culprit),
            () => false);
        Assert.That((example.Core.Count, example.IsMinimal), Is.EqualTo((3, false)));
    }

    /// <summary>
    /// The few omitted writes that the register's rules keep allow exactly the same histories as all omitted writes would.
    /// </summary>
    [Test]
    public void Keeping_only_the_omitted_writes_that_matter_to_a_register_gives_the_same_result_as_keeping_all(
        [Values(true, false)] bool isUnique,
        [Values(0, 50)] int blindPercent)
    {
        var dice = new Dice(11);
        FindOrder findOrder = new RegisterOrderSearch(Value.Absent, CheckLimits.None).Full;
        var impossible = 0;
        for (var i = 0; i < 3_000; i++)
        {
            var history = RandomHistories.Register(dice, 2 + dice.Below(9), processes: 2 + dice.Below(4), unknownPercent: 20, isUnique, blindPercent);
            RandomHistories.TamperWithRegister(history, dice);
            Call[] calls = [.. Pairing.Pair(history).Where(call => call.Outcome != EventType.Fail || call.IsCasMiss)];
            Call[] told = [.. calls.Where(_ => dice.Percent(60))];
            var withAll = findOrder(ReducedHistory.History(told, new GenericOmissionRules(calls).MayMatter(told)));
            var withFew = findOrder(ReducedHistory.History(told, new RegisterOmissionRules(calls, calls[0]).MayMatter(told)));
            Assert.That(withFew is OrderSearchResult.Impossible, Is.EqualTo(withAll is OrderSearchResult.Impossible), () => Story.Tell(history));
            impossible += withAll is OrderSearchResult.Impossible ? 1 : 0;
        }

        Assert.That(impossible, Is.GreaterThan(200).And.LessThan(2_800));
    }

    [Test]
    public void Undecided_searches_do_not_move_the_blame_past_a_proven_culprit()
    {
        var calls = Pairing.Pair(Story.Of("1 invoke read k\n1 ok 1\n1 invoke read k\n1 ok 2\n1 invoke read k\n1 ok 3\n1 invoke read k\n1 ok 4"));
        var results = new Queue<OrderSearchResult>([new OrderSearchResult.Impossible()]);
        var first = FirstImpossible.In(
            calls,
            _ => results.TryDequeue(out var result) ? result : new OrderSearchResult.Undecided(),
            (_, _) => true,
            () => false,
            new OrderSearchResult.Impossible { Contradiction = [calls[2]] });
        Assert.That(first.Culprit, Is.EqualTo(calls[2]));
    }

    private static CounterExample Find(string story, Func<bool> isExpired) => CounterExample.Find(
        KeyCalls.Of(Story.Of(story)).Single(),
        new RegisterOrderSearch(Value.Absent, CheckLimits.None).Full,
        (known, culprit) => new RegisterOmissionRules(known, culprit),
        isExpired);

    private static FindOrder BruteForceOrders(Value initial, BruteForce.Specification specification) => calls =>
    {
        var events = calls.SelectMany(call => new[] { (At: call.InvokedAt, Event: call.Invocation with { Process = new ProcessId(call.InvokedAt) }) }
            .Concat(call.Completion is { } end && !call.IsUnknown ? [(call.CompletedAt, end with { Process = new ProcessId(call.InvokedAt) })] : []));
        HistoryEvent[] history = [.. events.OrderBy(x => x.At).Select((x, i) => x.Event with { Index = i })];
        return BruteForce.IsLinearizable(history, initial, specification) ? new OrderSearchResult.Found([]) : new OrderSearchResult.Impossible();
    };
}
