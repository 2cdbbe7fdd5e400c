using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;

namespace RaftTorture.Checking.Tests.Objects.Registers;

/// <summary>Boundary cases between violation classes, where one event changes the class. The corpus has the plain cases.</summary>
internal sealed class RegisterClassTests
{
    private const string Overwritten = "1 invoke write k 1\n1 ok\n2 invoke write k 2\n2 ok\n";

    [TestCase(ViolationClass.GarbageRead, "2 invoke read k\n2 ok 9")]
    [TestCase(ViolationClass.GarbageRead, "2 invoke cas k [9,3]\n2 ok")]
    [TestCase(ViolationClass.GarbageRead, "2 invoke cas k [1,3]\n2 fail cas-miss 9")]
    [TestCase(ViolationClass.AbortedRead, "1 invoke write k 9\n1 fail\n2 invoke read k\n2 ok 9")]
    [TestCase(ViolationClass.AbortedRead, "1 invoke write k 9\n2 invoke read k\n2 ok 9\n1 fail")]
    [TestCase(ViolationClass.FutureRead, "2 invoke read k\n2 ok 9\n1 invoke write k 9\n1 fail\n3 invoke write k 9\n3 ok")]
    [TestCase(ViolationClass.FutureRead, "2 invoke read k\n2 ok 9\n1 invoke write k 9\n1 fail")]
    public void A_value_that_was_never_present_is_classified_by_who_tried_to_write_it(ViolationClass kind, string story) =>
        AssertClass(kind, story);

    [TestCase(ViolationClass.StaleRead, "3 invoke read k\n3 ok 1", TestName = "One_read_of_an_overwritten_value_is_a_stale_read")]
    [TestCase(ViolationClass.LostWrite, "3 invoke read k\n3 ok 1\n4 invoke read k\n4 ok 1",
        TestName = "Two_reads_of_the_old_value_and_none_of_the_new_are_a_lost_write")]
    [TestCase(ViolationClass.StaleRead, "3 invoke read k\n3 ok 1\n4 invoke read k\n4 ok 1\n5 invoke read k\n5 ok 2",
        TestName = "A_write_that_is_read_later_is_not_lost")]
    [TestCase(ViolationClass.LostWrite, "3 invoke read k\n3 ok 1\n4 invoke cas k [1,3]\n4 ok\n3 invoke read k\n3 ok 3",
        TestName = "A_write_is_lost_if_a_cas_succeeds_on_the_old_value")]
    [TestCase(ViolationClass.StaleRead, "3 invoke read k\n3 ok 1\n4 invoke read k\n4 ok 1\n5 invoke write k 3\n5 ok",
        TestName = "A_write_that_is_overwritten_later_is_not_known_to_be_lost")]
    [TestCase(ViolationClass.LostUpdate, "3 invoke cas k [1,3]\n3 ok", TestName = "A_cas_on_an_overwritten_value_is_a_lost_update")]
    [TestCase(ViolationClass.LostUpdate, "3 invoke cas k [1,3]\n3 ok\n4 invoke read k\n4 ok 2",
        TestName = "A_lost_update_keeps_its_class_whatever_is_read_later")]
    public void A_reappearing_value_is_classified_by_what_happens_to_the_newer_one(ViolationClass kind, string story) =>
        AssertClass(kind, Overwritten + story);

    [TestCase(ViolationClass.DuplicateApply, "1 info", "4 invoke read k\n4 ok 1",
        TestName = "An_unknown_write_that_reappears_permanently_is_a_duplicate_apply")]
    [TestCase(ViolationClass.LostWrite, "1 ok", "4 invoke read k\n4 ok 1",
        TestName = "An_acknowledged_write_that_reappears_means_a_lost_write")]
    [TestCase(ViolationClass.StaleRead, "1 info", "4 invoke read k\n4 ok 2",
        TestName = "An_unknown_write_that_reappears_briefly_is_a_stale_read")]
    public void A_write_is_a_duplicate_apply_only_if_it_may_have_been_retried(ViolationClass kind, string end, string after) =>
        AssertClass(kind, $"1 invoke write k 1\n{end}\n3 invoke read k\n3 ok 1\n2 invoke write k 2\n2 ok\n3 invoke read k\n3 ok 1\n{after}");

    [TestCase(ViolationClass.DuplicateApply, 7)]
    [TestCase(ViolationClass.LostWrite, 2)]
    public void An_unknown_cas_is_a_duplicate_apply_only_if_the_key_returned_to_its_expected_value(ViolationClass kind, int newer) =>
        AssertClass(kind, "2 invoke write k 7\n2 ok\n1 invoke cas k [7,1]\n1 info\n3 invoke read k\n3 ok 1\n"
            + $"2 invoke write k {newer}\n2 ok\n3 invoke read k\n3 ok 1\n4 invoke read k\n4 ok 1");

    [TestCase("3 invoke cas k [1,4]\n3 ok", "1 was written only once", TestName = "Two_cas_on_a_value_written_once_are_a_lost_update")]
    [TestCase("3 invoke cas k [1,4]\n2 invoke write k 1\n2 ok\n4 invoke cas k [1,5]\n3 ok\n4 ok", "1 cannot have been the value",
        TestName = "Three_cas_on_a_value_written_twice_are_a_lost_update")]
    [TestCase("4 invoke cas k [1,4]\n5 invoke read k\n5 ok 4", "so the cas [1 4] of process 4 took effect, but 1 cannot",
        TestName = "A_pending_cas_whose_value_was_read_can_be_a_lost_update")]
    public void A_cas_whose_expected_value_was_gone_is_a_lost_update(string story, string words)
    {
        var violation = Violation($"1 invoke write k 1\n1 ok\n2 invoke cas k [1,3]\n2 ok\n{story}");
        Assert.That((violation.Class, violation.IsMinimal), Is.EqualTo((ViolationClass.LostUpdate, true)), violation.Sentence);
        Assert.That(violation.Sentence, Does.Contain(words));
    }

    [TestCase(ViolationClass.StaleRead, "", TestName = "A_read_of_an_overwritten_cas_value_is_a_stale_read")]
    [TestCase(ViolationClass.LostUpdate, "4 invoke cas k [3,4]\n4 ok",
        TestName = "An_overwritten_cas_value_that_a_later_cas_finds_is_a_lost_update")]
    public void The_cas_that_wrote_an_impossible_value_is_shown(ViolationClass kind, string after)
    {
        var violation = Violation($"1 invoke write k 1\n1 ok\n2 invoke cas k [1,3]\n1 invoke write k 2\n2 ok\n1 ok\n3 invoke read k\n3 ok 3\n{after}");
        Assert.That(violation.Class, Is.EqualTo(kind), violation.Sentence);
        Assert.That(violation.Core.Concat(violation.Named).Select(operation => operation.Invocation.F), Does.Contain("cas"));
    }

    [TestCase(ViolationClass.Inversion, "2 invoke write k 2", TestName = "An_old_value_after_a_read_of_a_pending_write_is_an_inversion")]
    [TestCase(ViolationClass.StaleRead, "2 invoke write k 2\n2 ok", TestName = "An_old_value_after_an_acknowledged_write_is_a_stale_read")]
    public void An_old_read_is_an_inversion_only_if_the_newer_write_was_not_acknowledged(ViolationClass kind, string write) =>
        AssertClass(kind, $"1 invoke write k 1\n1 ok\n{write}\n3 invoke read k\n3 ok 2\n4 invoke read k\n4 ok 1");

    [TestCase(ViolationClass.LostWrite, "n2", "n3")]
    [TestCase(ViolationClass.StaleRead, "n2", "n2", TestName = "One_node_that_lags_behind_has_lost_nothing")]
    public void A_write_is_lost_if_a_majority_lacks_it(ViolationClass kind, string first, string second) =>
        AssertClass(kind, OnNodes("3 invoke read k\n3 ok 1\n4 invoke read k\n4 ok 1", "n1", "n1", first, second));

    [Test]
    public void Two_of_four_nodes_may_lag_behind() =>
        AssertClass(ViolationClass.StaleRead, OnNodes("3 invoke read k\n3 ok 1\n4 invoke read k\n4 ok 1", "n1", "n2", "n3", "n4"));

    [TestCase(ViolationClass.LostWrite, "n2", TestName = "A_node_that_regresses_to_an_old_value_has_lost_a_write")]
    [TestCase(ViolationClass.StaleRead, "n3", TestName = "A_node_that_never_returned_the_write_may_just_be_lagging")]
    public void A_write_is_lost_if_the_same_node_returned_it_before(ViolationClass kind, string reader) =>
        AssertClass(kind, OnNodes("3 invoke read k\n3 ok 2\n4 invoke read k\n4 ok 1", "n1", "n1", "n2", reader));

    [TestCase("1", "n3", TestName = "Followers_may_lag_behind_until_the_next_write")]
    [TestCase("2", "n2", TestName = "A_restarted_node_may_replay_its_log_until_the_next_write")]
    public void A_value_that_was_overwritten_later_is_not_known_to_be_lost(string first, string reader) => AssertClass(
        ViolationClass.StaleRead,
        OnNodes($"3 invoke read k\n3 ok {first}\n4 invoke read k\n4 ok 1\n1 invoke write k 3\n1 ok", "n1", "n1", "n2", reader));

    /// <param name="nodes">The node of each process, from process 1 on.</param>
    private static HistoryEvent[] OnNodes(string story, params string[] nodes) =>
        [.. Story.Of(Overwritten + story).Select(e => e with { Node = nodes[e.Process.Number - 1] })];

    [Test]
    public void A_stale_read_reports_how_many_versions_and_milliseconds_it_is_behind()
    {
        var violation = Violation("""
            1 invoke write k 1
            1 ok
            1 invoke write k 2
            1 ok
            1 invoke write k 3
            1 ok
            2 invoke read k
            2 ok 1
            """);
        Assert.That((violation.LeastK, violation.StaleMs), Is.EqualTo((3, 3.0)));
    }

    [Test]
    public void A_garbage_read_has_no_staleness()
    {
        var violation = Violation("2 invoke read k\n2 ok 9");
        Assert.That((violation.LeastK, violation.StaleMs), Is.EqualTo(((int?)null, (double?)null)));
    }

    [Test]
    public void A_counterexample_marks_and_describes_the_operations_that_prove_what_the_value_was()
    {
        var violation = Violation(Overwritten + "3 invoke read k\n3 ok 1");
        Assert.That(violation.Core.Select(operation => operation.IsForcing), Is.EqualTo([true, false, true]));
        var forced = violation.Forced.Single();
        Assert.That((forced.Value, forced.From!.Index, forced.Until.Index), Is.EqualTo(("1", 1, 4)));
        Assert.That(forced.Sentence, Is.EqualTo("process 1 wrote 1, and later process 3 read 1, so the value was 1 all that time"));
    }

    [Test]
    public void A_violation_has_the_longest_linearizable_prefix_of_the_history()
    {
        var violation = Violation(Overwritten + "3 invoke read k\n3 ok 1\n4 invoke read k\n4 ok 2");
        Assert.That(violation.LongestPrefix!.Positions, Is.EqualTo([0, 2]));
        Assert.That(violation.FirstImpossible.Index, Is.EqualTo(5));
    }

    private static void AssertClass(ViolationClass kind, string story) => AssertClass(kind, Story.Of(story));

    private static void AssertClass(ViolationClass kind, IReadOnlyList<HistoryEvent> history)
    {
        var violation = Violation(history);
        Assert.That((violation.Class, violation.IsMinimal), Is.EqualTo((kind, true)), violation.Sentence);
    }

    private static Violation Violation(string story) => Violation(Story.Of(story));

    private static Violation Violation(IReadOnlyList<HistoryEvent> history) =>
        new LinearizabilityChecker().Check(history, CheckLimits.None).Parts.Single().Violation!;
}
