using RaftTorture.Cli.Commands;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Cli.Tests;

public class RetestIdTests
{
    private static readonly string[] Ids = ["up-to-date-stall", "up-to-date", "crash-panic-in-apply", "crash-panic-in-install"];

    [TestCase("crash-panic-in-i", "crash-panic-in-install")]
    [TestCase("up-to-date", "up-to-date")]
    public void A_whole_id_or_a_unique_prefix_names_a_finding(string typed, string id) => Assert.That(Find(typed), Is.EqualTo(id));

    [Test]
    public void An_ambiguous_prefix_is_refused_with_the_ids_that_it_matches() => Assert.That(
        () => Find("crash"), Throws.TypeOf<PlanException>().With.Message.EndsWith("from crash-panic-in-apply, crash-panic-in-install"));

    [TestCase("crash-panic-in-a", "crash-panic-in-apply")]
    [TestCase("durable", "durable-vote")]
    public void A_shipped_reproducer_counts_only_if_no_finding_of_the_user_matches(string typed, string id) =>
        Assert.That(Find(typed, "crash-panic-in-append", "durable-vote"), Is.EqualTo(id));

    private static string Find(string typed, params string[] shipped) =>
        RetestCommand.Find(typed, [.. Ids.Select(Known)], shipped.Select(Known)).Id;

    private static Reproducer Known(string id) => new(id, 1);
}
