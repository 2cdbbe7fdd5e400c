using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Results;

namespace RaftTorture.Checking.Tests.Explanations;

/// <summary>Operations that were recorded as failed although they took effect.</summary>
internal sealed class WrongFailTests
{
    private const string First = "1 invoke write k 1\n1 ok\n";

    [TestCase(
        "7 invoke cas k [1,2]\n7 fail cas-miss\n2 invoke read k\n2 ok 2",
        "process 7 had its cas [1 2] rejected, but process 2 found 2: it took effect; if its outcome counts as unknown, the key is valid")]
    [TestCase(
        "7 invoke cas k [0,2]\n7 fail cas-miss\n2 invoke read k\n2 ok 2\n2 invoke read k\n2 ok 1",
        "process 2 read 2, but only the cas [0 2] of process 7 can have written that: it was rejected, and yet took effect")]
    [TestCase("7 invoke cas k [1,2]\n7 fail cas-miss 2\n2 invoke read k\n2 ok 2",
        "only the cas [1 2] of process 7 can have written that: it was rejected, and yet took effect; if its outcome")]
    [TestCase("7 invoke write k 2\n7 fail 503\n2 invoke read k\n2 ok 2", "only the write 2 of process 7 can have written that: it failed (503), and yet took effect; if its outcome")]
    [TestCase("7 invoke write k 2\n7 fail 503\n2 invoke cas k [1,3]\n2 fail cas-miss", "the key is valid if the outcome of the ",
        TestName = "A_wrong_failure_is_revealed_by_a_rejected_cas")]
    [TestCase("7 invoke write k 2\n7 fail 503\n8 invoke write k 2\n8 fail 504\n2 invoke read k\n2 ok 2", "all 2 operations that can have written that failed, such as the write 2 of process 7, which failed (503)")]
    [TestCase("7 invoke cas k [1,2]\n7 fail cas-miss\n2 invoke read k\n2 ok 1",
        "the outcome of the cas [1 2] of process 7, which was rejected, counts as unknown", TestName = "A_wrongly_rejected_cas_is_named")]
    public void A_wrongly_reported_failure_is_named_in_the_summary(string story, string words) =>
        Assert.That(Violation(First + story).Sentence, Does.Contain(words));

    [Test]
    public void A_wrong_failure_is_found_among_many_correct_ones()
    {
        var right = string.Concat(Enumerable.Range(10, 30).Select(process => $"{process} invoke cas k [5,6]\n{process} fail cas-miss\n"));
        var violation = Violation($"{First}{right}7 invoke cas k [1,2]\n7 fail cas-miss\n2 invoke read k\n2 ok 1");
        Assert.That(violation.Sentence, Does.Contain("the outcome of the cas [1 2] of process 7, which was rejected, counts as unknown"));
    }

    [Test]
    public void An_applied_write_that_was_reported_as_failed_is_shown_with_the_violation() =>
        Assert.That(Violation(First + "7 invoke write k 2\n7 fail 503\n2 invoke read k\n2 ok 2").Named.Single().Completion!.Error, Is.EqualTo("503"));

    [TestCase("7 invoke write k 3\n7 fail 503\n2 invoke write k 2\n2 ok\n2 invoke read k\n2 ok 1",
        TestName = "A_failed_write_that_explains_nothing_is_not_blamed")]
    [TestCase("7 invoke cas k [5,6]\n7 fail cas-miss null\n2 invoke read k\n2 ok 1",
        TestName = "A_rejected_cas_that_saw_a_stale_value_is_not_called_a_wrong_failure")]
    public void A_correct_failure_is_not_blamed(string story) =>
        Assert.That(Violation(First + story).Sentence, Does.Not.Contain("counts as unknown"));

    [TestCase("kv", "1 invoke put k a\n1 ok\n7 invoke append k b\n7 fail 503\n2 invoke get k\n2 ok ab", "the append \"b\" of process 7, which wrote a part of it, failed (503); if its outcome")]
    [TestCase("set", "7 invoke add k 4\n7 fail 503\n2 invoke read k\n2 ok [4]", "the add 4 of process 7 failed (503); if its outcome counts as unknown, the key is valid")]
    [TestCase("queue", "7 invoke enqueue k 4\n7 fail 503\n2 invoke dequeue k\n2 ok 4", "only the enqueue 4 of process 7 can have enqueued that: it failed (503), and yet took effect; if its outcome")]
    [TestCase("mutex", "1 invoke acquire k\n1 ok\n1 invoke release k\n1 fail 503\n2 invoke acquire k\n2 ok", "the key is valid if the outcome of the release of process 1, which failed (503), counts as unknown")]
    public void A_wrong_failure_is_named_for_every_model(string model, string story, string words) =>
        Assert.That(ModelCatalog.Create(model).Check(Story.Of(story), CheckLimits.None).Summary, Does.Contain(words));

    private static Violation Violation(string story) => new LinearizabilityChecker().Check(Story.Of(story), CheckLimits.None).Violations().Single();
}
