using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Lockstep.Tests;

/// <summary>A reproducer's faults are tried at every step that may match the original, before its finding counts as fixed.</summary>
internal sealed class StepSearchTests
{
    private const string Reproducer = "install-snapshot/behind: power-cut at disk 2";

    /// <summary>An unrelated change has put five disk calls before the fsync and the rename of the snapshot.</summary>
    private static readonly SeenStep[] Today =
    [
        .. new[] { "fsync log", "fsync members", "rename members", "fsync log", "fsync log", "fsync snap-17", "rename snap-17" }
            .Select(call => call.Split(' '))
            .Select((call, n) => new SeenStep(new(StepKind.Disk, n + 1), 0, new(call[0], DiskCallKind.Flush, call[1], true, true))),
    ];

    [TestCase("rename snap.#", "7 7 7 6 5")]
    [TestCase("fsync log", "1 3 4 5 6 7", Description = "ambiguous")]
    [TestCase("rename state", "1 3 4 5 6 7", Description = "gone")]
    [TestCase(null, "1 3 4 5 6 7", Description = "not recorded")]
    public void A_replay_injects_its_fault_at_the_step_that_matches_the_description_or_else_at_every_step(string? description, string steps)
    {
        var search = new StepSearch([Episode.Parse(Reproducer)], description is null ? [] : [description], passes: 3);

        Assert.That(search.WhyIncomplete, Is.Not.Null);
        Assert.That((string.Join(' ', Run(search)), search.WhyIncomplete), Is.EqualTo((steps, (string?)null)));
    }

    [Test]
    public void Two_faults_are_tried_at_every_pair_of_steps() => Assert.That(
        Run(new([Episode.Parse($"{Reproducer}, power-cut at disk 3")], [], passes: 3)),
        Is.SupersetOf(["1,7", "3,6", "6,7"]).And.Unique);

    [Test]
    public void An_intermittent_failure_gets_several_tests_at_each_step() =>
        Assert.That(Run(new([Episode.Parse(Reproducer)], [], passes: 10)).Count(step => step == "7"), Is.EqualTo(3));

    [TestCase("", false)]
    [TestCase("rename snap.#", true)]
    public void A_fix_is_not_confirmed_if_another_bug_fails_a_step_where_the_fault_may_belong(string description, bool isComplete)
    {
        var search = new StepSearch([Episode.Parse(Reproducer)], [description], passes: 3);

        Run(search, failsAt: "6");

        Assert.That(search.WhyIncomplete is null, Is.EqualTo(isComplete));
    }

    [Test]
    public void A_step_whose_test_is_never_set_up_leaves_the_fix_unproved()
    {
        var search = new StepSearch([Episode.Parse(Reproducer)], [], passes: 3);

        Assert.That((Run(search, notSetUpAt: "6").Count(step => step == "6"), search.WhyIncomplete is null), Is.EqualTo((3, false)));
    }

    [Test]
    public void A_step_is_described_by_its_call_and_numbered_if_the_call_repeats() => Assert.That(
        StepSearch.Describe([Episode.Parse("catch-up/behind: power-cut at disk 4, power-cut at disk 7, power-cut at end")], [Today]),
        Is.EqualTo(["fsync log (number 2)", "rename snap.#"]));

    [Test]
    public void A_fault_that_no_longer_fires_at_its_step_is_replayed_where_it_does()
    {
        var replay = new EpisodeReplay([new("wrong-data", Seed: 1) { Episodes = [Reproducer], WantedPasses = 3 }]);

        while (replay.WantsTrial() && replay.Begin() is ([var episode], var moved))
            replay.End(moved, [Outcome(episode) with { WhyNot = episode.Faults[0].Step.Number == 6 ? null : "no effect" }], []);

        Assert.That(replay.Results(new([])).Single(each => each.Outcome is TrialOutcome.Passed).Count, Is.EqualTo(3));
    }

    [TestCase(false, 3)]
    [TestCase(true, 0)]
    public void A_replay_of_a_power_cut_passes_only_if_the_cut_hit_the_data(bool hasMissed, int passes)
    {
        var replay = new EpisodeReplay([new("wrong-data", Seed: 1) { Episodes = [Reproducer], WantedPasses = 3 }]);
        TrialOutcome[] checks = hasMissed ? [new TrialOutcome.Skipped("", "the log is elsewhere") { AbandonedCheck = "power-cuts" }] : [];

        while (replay.WantsTrial() && replay.Begin() is ([var episode], var moved))
            replay.End(moved, [Outcome(episode) with { CheckOutcomes = [.. checks] }], []);

        Assert.That(replay.Results(new([])).Where(each => each.Outcome is TrialOutcome.Passed).Sum(each => each.Count), Is.EqualTo(passes));
    }

    private static EpisodeOutcome Outcome(Episode episode) => new(episode, WhyNot: null) { Steps = [.. Today], WasChecked = true };

    /// <returns>The step numbers of each test other than the surveys.</returns>
    private static List<string> Run(StepSearch search, string? failsAt = null, string? notSetUpAt = null)
    {
        var tried = new List<string>();
        while (search.Waiting > 0 && search.Begin() is { Episodes: [var episode] } test)
        {
            var steps = string.Join(',', episode.Faults.Select(fault => fault.Step.Number));
            tried.AddRange(test.IsSurvey ? [] : [steps]);
            search.End(test, [steps == notSetUpAt ? new(episode, "no leader") : Outcome(episode)], steps == failsAt ? "crash" : null);
        }

        return tried;
    }
}
