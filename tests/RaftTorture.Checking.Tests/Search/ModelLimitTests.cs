using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Core;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Search;
using RaftTorture.Checking.Tests.Oracle;

namespace RaftTorture.Checking.Tests.Search;

internal sealed class ModelLimitTests
{
    /// <summary>
    /// A hard history: concurrent additions of even numbers, one of them negative, and a read of an odd number within their bounds. None of
    /// the 2^20 sums explains the read.
    /// </summary>
    private static readonly string Hard =
        string.Concat(Enumerable.Range(0, 20).Select(i => $"{i} invoke add k {(i == 0 ? -2 : 2 << i)}\n"))
        + "99 invoke read k\n99 ok 7\n"
        + string.Concat(Enumerable.Range(0, 20).Select(i => $"{i} ok\n"));

    [Test]
    public void A_slow_model_is_not_called_again_after_the_time_limit()
    {
        Counted.Steps = 0;
        var history = HistoryOf(Story.Of(Hard));
        var result = ModelSolver.Run<Counted, long>([history], 0, CheckLimits.None with { IsExpired = () => Counted.Steps >= 5 })[0];
        Assert.That((result as SearchResult.Undecided)?.Limit, Is.EqualTo(SearchLimit.Time));
        Assert.That(Counted.Steps, Is.EqualTo(5));
    }

    [Test]
    public void A_search_stays_within_its_memory_limit_and_releases_all_memory([Values(100, 10_000, 1_000_000)] long cap)
    {
        var pool = new MemoryBudget(cap);
        var most = 0L;
        var run = new ModelRun<CounterModel, long>(HistoryOf(Story.Of(Hard)), 0, CheckLimits.None with { IsExpired = Note }, pool);
        var result = run.GoOn(long.MaxValue);
        Assert.That((result as SearchResult.Undecided)?.Limit, Is.EqualTo(SearchLimit.Memory));
        Assert.That((most <= cap, pool.Held), Is.EqualTo((true, 0)));

        bool Note()
        {
            most = Math.Max(most, pool.Held);
            return false;
        }
    }

    [Test]
    public void An_unknown_verdict_names_the_key_the_limit_and_the_proven_prefix()
    {
        var checker = new ModelChecker<CounterModel, long>();
        var verdict = checker.Check(Story.Of("50 invoke read k\n50 ok 0\n" + Hard), CheckLimits.None with { MaxBytes = 10_000 });
        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Is.EqualTo(
            $"key k: not decided, the memory limit of {10_000:N0} bytes was reached; linearizable at least up to the end of 1 of 22 completed operations"));
    }

    [Test]
    public void A_hard_key_does_not_delay_the_verdict_on_an_invalid_one()
    {
        var broken = Story.Of(Hard + "50 invoke read b\n50 ok 1");
        var verdict = new ModelChecker<CounterModel, long>().Check(broken, CheckLimits.None with { MaxBytes = 1_000_000 });
        Assert.That((verdict.Validity, verdict.Parts.Count), Is.EqualTo((Validity.Invalid, 2)));
        Assert.That(verdict.Summary, Does.Contain("key b"));
    }

    [Test]
    public void The_prefix_that_is_reported_as_proven_is_linearizable()
    {
        var (dice, trial, shortened) = (new Dice(44), ModelTrials.Of("counter"), 0);
        for (var i = 0; i < 1_000; i++)
        {
            var events = trial.Generate(dice, 7);
            if (events.Exists(e => e.Type == EventType.Fail))
                continue;
            using var budget = new SearchBudget(() => false, new MemoryBudget(long.MaxValue), long.MaxValue);
            if (new ModelSearch<CounterModel, long>(HistoryOf(events), 0, budget).Run(dice.Below(8)) is not SearchResult.Undecided undecided)
                continue;
            shortened++;
            var ends = events.FindAll(e => e.Type == EventType.Ok);
            var end = undecided.ProvenCompletions == 0 ? 0 : ends[undecided.ProvenCompletions - 1].Index + 1;
            var proven = events.FindAll(e => e.Index < end);
            Assert.That(BruteForce.IsLinearizable(proven, trial.Initial, trial.Specification), Is.True, () => Story.Tell(events));
        }

        Assert.That(shortened, Is.GreaterThan(100));
    }

    private static ModelHistory HistoryOf(List<HistoryEvent> events) =>
        new(Pairing.Pair(events), CounterModel.IsReadOnly, looksAtProcess: false, Deadline.None);
}
