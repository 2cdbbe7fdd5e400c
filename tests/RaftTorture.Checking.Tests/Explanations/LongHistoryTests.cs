using System.Diagnostics;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Objects.Registers.Explanations;
using RaftTorture.Checking.Tests.Oracle;

namespace RaftTorture.Checking.Tests.Explanations;

/// <summary>Explaining a violation costs about as much as finding it, however long the history is.</summary>
internal sealed class LongHistoryTests
{
    private static readonly int Operations = Environment.GetEnvironmentVariable("RAFTTORTURE_LONG_FUZZ") is null ? 50_000 : 1_000_000;

    [Test]
    public void A_stale_read_is_explained_with_at_most_three_searches_of_the_whole_history([Values(0, 2)] int unknownPercent)
    {
        var key = KeyCalls.Of(new HotRegister(Operations, Clients: 20, Values: 0, unknownPercent).Generate(new Dice(17), isStale: true)).Single();
        FindOrder search = new RegisterOrderSearch(Value.Absent, CheckLimits.None).Full;
        var impossible = (OrderSearchResult.Impossible)search(key.Calls);
        var wholes = 0;

        var example = CounterExample.Find(key, Counted, (known, culprit) => new RegisterOmissionRules(known, culprit), () => false, impossible);

        Assert.That(example.IsMinimal, Is.True);
        Assert.That(example.Core.Count, Is.LessThanOrEqualTo(4));
        Assert.That(wholes, Is.LessThanOrEqualTo(3));

        OrderSearchResult Counted(IReadOnlyList<Call> calls)
        {
            wholes += calls.Count > 100 ? 1 : 0;
            return search(calls);
        }
    }

    [Test]
    public void A_stale_read_in_a_long_history_gets_a_minimal_core()
    {
        var history = new HotRegister(Operations, Clients: 20, Values: 0, UnknownPercent: 2).Generate(new Dice(17), isStale: true);
        var watch = Stopwatch.StartNew();
        var violation = new LinearizabilityChecker().Check(history, CheckLimits.None).Parts.Single().Violation!;
        TestContext.Out.WriteLine($"{Operations:N0} operations: {watch.Elapsed.TotalSeconds:0.00} s, core {violation.CoreCount}, {violation.Sentence}");
        Assert.That(violation.IsMinimal, Is.True);
    }
}
