using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Lockstep.Tests;

public sealed class EpisodeTests
{
    private const string Guilty = "take-snapshot/follower: power-cut at disk 2";

    private static readonly Plan Lockstep = new() { Seed = 1, World = WorldCatalog.Lockstep };

    private static IEnumerable<TestCaseData> Mistakes() =>
    [
        new(Lockstep with { Activities = ["snapshots"] }, "unknown activity 'snapshots': choose from all, install-snapshot,"),
        new(Lockstep with { Activities = [] }, "is empty"),
        new(Lockstep with { Activities = ["all"], Rules = ["one-vote"] }, "name only one of them"),
        new(Lockstep with { Activities = ["all"], Nodes = ["a", "b", "c", "d", "e", "f"] }, "need 3 to 5 nodes, not 6"),
        new(Lockstep with { Activities = ["all"], World = WorldCatalog.Netns }, "--world lockstep"),
        new(Lockstep with { Episodes = ["catch-up"] }, "unknown activity 'catch-up': choose from install-snapshot/behind,"),
        new(Lockstep with { Episodes = ["catch-up/behind: fire at end"] }, "unknown accident 'fire': choose from power-cut,"),
        new(Lockstep with { Episodes = ["catch-up/behind: lost at disk 1"] }, "lost cannot happen at disk 1"),
        new(Lockstep with { Episodes = ["catch-up/behind: lost at message 0"] }, "is not an accident at 'message N'"),
        new(Lockstep with { Episodes = ["catch-up/behind:"] }, "is not an accident at 'message N'"),
        new(Lockstep with { Episodes = ["recovery/torn: slow-disk at disk 1"] }, "slow-disk cannot happen at a start: choose from"),
        new(Lockstep with { Episodes = ["catch-up/behind", "recovery/first-start"] }, "it must be the first of its cluster"),
        new(Lockstep with { Episodes = ["catch-up/behind tail=3"] }, "'tail=3' is not a setting of catch-up/behind, which has lag=,"),
        new(Lockstep with { Episodes = ["catch-up/behind lag=99999999999"] }, "'lag' must be a number from 0 to 2000"),
        new(Lockstep with { Episodes = ["catch-up/behind lag=1 lag=2"] }, "'lag' is set twice"),
        new(Lockstep with { Episodes = ["catch-up/behind second=led+"] }, "unknown past '': choose from led,"),
        new(Lockstep with { Episodes = ["election/deposed: remove node +1"] }, "unknown move 'remove' for election/deposed"),
        new(Lockstep with { Episodes = [""] }, "unknown activity ''"),
    ];

    [TestCase("recovery/first-start: disk-error at sync-write 2")]
    [TestCase("transfer/equal")]
    [TestCase("catch-up/deposed tail=90 second=led+restart: hang at disk 1, cut-off leader +3, power-cut at end")]
    [TestCase("members/join: snapshot-power-cut at end")]
    [TestCase(Episode.Example)]
    public void An_episode_is_printed_as_it_is_read(string text)
    {
        Assert.That($"{Episode.Parse(text)}", Is.EqualTo(text));
        Assert.That(PlanValidation.Problems(Lockstep with { Episodes = [text] }), Is.Empty);
    }

    [TestCaseSource(nameof(Mistakes))]
    public void A_mistake_is_named(Plan plan, string problem) => Assert.That(PlanValidation.Problems(plan), Has.Some.Contains(problem));

    [Test]
    public void A_finding_loses_the_episodes_and_accidents_that_it_does_not_need()
    {
        string[] met = ["transfer/equal", "catch-up/behind", "take-snapshot/follower: slow-disk at disk 1, power-cut at disk 2"];

        var finding = Shrink(met, episodes => episodes[^1].Contains("power-cut", StringComparison.Ordinal));

        Assert.That((string.Join("; ", finding.Failure.Episodes), finding.Repeated), Is.EqualTo((Guilty, (3, 3))));
    }

    [Test]
    public void A_finding_loses_the_settings_that_it_does_not_need()
    {
        var finding = Shrink(["catch-up/deposed lag=3 tail=90 third=led: lost at message 1"], episodes => episodes[^1].Contains("tail"));

        Assert.That($"{finding.Failure.Episodes.Single()}", Is.EqualTo("catch-up/deposed tail=90"));
    }

    [Test]
    public void A_finding_keeps_the_earlier_episode_that_it_needs([Values(0, 2, 7, 15, 18)] int place)
    {
        string[] met = [.. Enumerable.Range(0, 19).Select(n => n == place ? "members/join" : "catch-up/behind"), Guilty];

        var finding = Shrink(met, episodes => episodes.Contains("members/join") && episodes[^1] == Guilty);

        Assert.That(string.Join("; ", finding.Failure.Episodes), Is.EqualTo($"members/join; {Guilty}"));
    }

    [Test]
    public void A_finding_that_does_not_repeat_stays_as_it_was_met()
    {
        var finding = Shrink(["transfer/equal", Guilty], _ => false);

        Assert.That((finding.Failure.Episodes.Length, finding.Repeated), Is.EqualTo((2, (3, 0))));
    }

    private static Finding Shrink(string[] met, Func<string[], bool> fails)
    {
        var finding = new Finding(new EpisodeFailure([.. met.Select(Episode.Parse)], "symptom", "cause"));
        while (!finding.IsDone)
        {
            var episodes = finding.BeginAttempt();
            finding.EndAttempt(fails([.. episodes.Select(episode => $"{episode}")]) ? finding.Failure with { Episodes = episodes } : null);
        }

        return finding;
    }
}
