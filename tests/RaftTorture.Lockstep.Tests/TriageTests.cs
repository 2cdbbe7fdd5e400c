using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using static RaftTorture.Lockstep.TriggerClass;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Shrinking, weakening and the ids of findings. A function of the episodes stands in for the cluster.</summary>
internal sealed class TriageTests
{
    private const string Guilty = "catch-up/behind: power-cut at disk 2";

    private static readonly TrialFailure Lost = TrialFailure.AllIn(
        Verdict.Compose("run", [new(RuleOutcome.Replicas, Validity.Invalid, "the digests differ")]), Episode.Parse(Guilty)).Single();

    [TestCase("walk/three", None)]
    [TestCase("catch-up/behind: writes at message 1", LogCatchUp)]
    [TestCase("catch-up/behind lag=3: lost at message 1", NetworkFault)]
    [TestCase("catch-up/behind lag=90", LargeWrites)]
    [TestCase("install-snapshot/deposed: torn-head at disk 1", SnapshotInstall | LogConflict | TornWrite)]
    [TestCase("install-snapshot/behind crash=power-cut: torn-head at disk 1", SnapshotInstall | PowerCut)]
    [TestCase("take-snapshot/leader crash=kill", Snapshot | Restart)]
    [TestCase("take-snapshot/leader crash=none", Snapshot)]
    [TestCase("recovery/torn crash=none", LeaderChange)]
    [TestCase("members/join second=led+restart: hang at disk 1", MembershipChange | LeaderChange | PowerCut | StalledFsync)]
    public void An_episode_has_the_trigger_classes_of_its_activity_its_starting_state_and_its_faults(
        string episode, TriggerClass classes) =>
        Assert.That(EpisodeTriggers.Of([Episode.Parse(episode)]), Is.EqualTo(classes));

    [Test]
    public void Every_id_parses_back_into_its_symptom_and_its_trigger()
    {
        var triggers = Enumerable.Range(0, 1 << Triggers.AllNames.Count()).Select(bits => (TriggerClass)bits).ToList();

        Assert.That(triggers.Select(each => Triggers.ParseId(Triggers.IdOf("no-election", each))?.Trigger), Is.EqualTo(triggers));
    }

    [TestCase("diverged-since-restart")]
    [TestCase("crash-failed-after-restart")]
    [TestCase("wrong-data-after-restart-and-snapshot")]
    [TestCase("wrong-data-after-lunch")]
    public void An_id_that_does_not_end_in_trigger_classes_has_no_trigger(string id) => Assert.That(Triggers.ParseId(id), Is.Null);

    /// <summary>Weakening must end, and each of its steps must be an episode that a user can type.</summary>
    [Test]
    public void Shrinking_can_remove_every_trigger_class_of_a_random_episode_except_log_catch_up()
    {
        var random = new SeededRandom((long)TestSize.Seed(1));
        for (var number = 0; number < TestSize.Cases(quick: 500, full: 5000); number++)
        {
            var activity = random.Pick(Activity.All);
            var fault = random.Pick([.. FuzzFault.All.Where(each => each.Steps != StepKind.Move && each.Suits(activity))]);
            FaultAt[] first = activity.IsWalk || activity.TestsScale ? []
                : [new(fault, new(fault.Steps.HasFlag(StepKind.Disk) ? StepKind.Disk : StepKind.Message, 1))];
            var moves = activity.IsRecovery || activity.TestsScale ? []
                : Walk.CreateRandom(activity, FuzzFault.All.Where(e => e.Suits(activity)), 3, ref random);
            var start = activity.IsRecovery
                ? StartingState.Default
                : StartingState.CreateRandom(activity, hasTerms: true, EarlierEvent.All, ref random);
            ImmutableArray<Episode> episodes = [new(activity, [.. first, .. moves]) { Start = start }];
            var drawn = $"{episodes[0]}";

            for (var step = 0; step < 30 && EpisodeTriggers.Of(episodes) is > LogCatchUp and var classes; step++)
            {
                var single = random.Pick([.. classes.Each()]);
                var weaker = EpisodeTriggers.Without(episodes, single);
                Assert.That(weaker, Is.Not.Null, $"{episodes[0]} without {single}");
                episodes = weaker!.Value;
            }

            Assert.That(EpisodeTriggers.Of(episodes), Is.AnyOf(None, LogCatchUp), drawn);
        }
    }

    [Test]
    public void Shrinking_removes_the_episodes_and_faults_that_a_failure_does_not_need()
    {
        string[] met = ["transfer/equal", "catch-up/behind", "take-snapshot/follower: slow-disk at disk 1, power-cut at disk 2"];

        var finding = Explain(new([]), episodes => episodes[^1].EndsWith("power-cut at disk 2") && !episodes[^1].Contains("crash="), met);

        Assert.That((string.Join("; ", finding.Reproducer), finding.Repeated), Is.EqualTo((Guilty, (3, 3))));
    }

    [Test]
    public void Shrinking_removes_the_settings_that_a_failure_does_not_need()
    {
        var finding =
            Explain(new([]), episodes => episodes[^1].Contains("tail"), "catch-up/deposed lag=3 tail=90 third=led: lost at message 1");

        Assert.That($"{finding.Reproducer.Single()}", Is.EqualTo("catch-up/deposed tail=90"));
    }

    [Test]
    public void Shrinking_keeps_an_earlier_episode_that_the_failure_needs([Values(0, 2, 7, 15, 18)] int place)
    {
        string[] met = [.. Enumerable.Range(0, 19).Select(n => n == place ? "members/join" : $"transfer/equal lag={n}"), Guilty];

        var finding = Explain(new([]), episodes => episodes.Contains("members/join") && episodes[^1] == Guilty, met);

        Assert.That(string.Join("; ", finding.Reproducer), Is.EqualTo($"members/join; {Guilty}"));
    }

    [Test]
    public void A_failure_that_does_not_reproduce_has_no_tested_trigger_and_only_its_last_episode()
    {
        var finding = Explain(new([]), _ => false, "transfer/equal", Guilty);

        Assert.That(($"{finding.Reproducer.Single()}", finding.Repeated), Is.EqualTo((Guilty, (2, 0))));
        Assert.That((finding.Trigger.IsTested, finding.Trigger.PassingTests.Count), Is.EqualTo((false, 0)));
    }

    [TestCase(TornWrite, "wrong-data-after-torn-write", "catch-up/behind crash=power-cut: torn-head at disk 1")]
    [TestCase(PowerCut, "wrong-data-after-power-cut", "catch-up/behind crash=kill: torn-head at disk 1")]
    [TestCase(Restart, "wrong-data-after-restart", "catch-up/behind crash=none: torn-head at disk 1")]
    [TestCase(SnapshotInstall, "wrong-data-after-snapshot-install", "catch-up/behind")]
    [TestCase(SnapshotInstall | LargeWrites, "wrong-data-after-snapshot-install-and-large-writes", "install-snapshot/behind")]
    public void Shrinking_reduces_a_failure_to_its_trigger_and_records_the_closest_passing_test(TriggerClass bug, string id, string passing)
    {
        var triage = new Triage([]);

        var finding = Explain(triage, Needs(bug), "install-snapshot/large: torn-head at disk 1");

        Assert.That(
            (triage.IdOf(finding), finding.Trigger.IsTested, finding.Trigger.PassingTests[0].Test), Is.EqualTo((id, true, passing)));
    }

    [TestCase(PowerCut, true, 1, 1)]
    [TestCase(PowerCut, false, 0, 3)]
    [TestCase(Restart, true, null, null)]
    public void A_failure_that_needs_a_power_cut_is_replayed_with_the_default_options_of_ext4(
        TriggerClass bug, bool failsWithDefaults, int? failed, int? runs)
    {
        var triage = new Triage([]);

        var finding = Explain(triage, episodes => Needs(bug)(episodes) && (failsWithDefaults || !triage.All[0].WantsExt4Defaults), Guilty);

        var result = finding.Trigger.WithExt4Defaults;
        Assert.That((finding.Trigger.Classes, finding.Repeated, result?.Failed, result?.Runs), Is.EqualTo((bug, (3, 3), failed, runs)));
    }

    [Test]
    public void Shrinking_to_a_simpler_activity_moves_the_fault_to_the_nearest_step()
    {
        var finding = Explain(new([]), Needs(PowerCut), "install-snapshot/behind: power-cut at disk 7");

        Assert.That($"{finding.Reproducer.Single()}", Is.EqualTo(Guilty));
    }

    [Test]
    public void A_simpler_test_that_passes_once_by_chance_does_not_change_the_trigger()
    {
        var (triage, runs) = (new Triage([]), new Dictionary<string, int>());

        // Each test passes once: the strong one in its second run, and all others in their first.
        var finding = Explain(triage, episodes => Needs(Restart)(episodes)
            && (runs[episodes[0]] = runs.GetValueOrDefault(episodes[0]) + 1) != (episodes[0] == Guilty ? 2 : 1), Guilty);

        Assert.That(triage.IdOf(finding), Is.EqualTo("wrong-data-after-restart"));
    }

    [TestCase("catch-up/behind crash=kill: power-cut at end", 0)]
    [TestCase("catch-up/behind: power-cut at end", 1)]
    [TestCase("members/join: lost at message 1, power-cut at disk 1", 2)]
    public void A_failure_is_assigned_to_a_known_finding_if_it_passes_without_the_trigger_of_that_finding(string episode, int replays)
    {
        var triage = new Triage(["wrong-data-after-restart"]);

        var finding = Explain(triage, Needs(Restart), episode);

        Assert.That((triage.IdOf(finding), finding.Attempts), Is.EqualTo(("wrong-data-after-restart", replays)));
    }

    [TestCase("wrong-data-after-restart", Restart)]
    [TestCase("wrong-data-after-large-writes-and-restart", LargeWrites | Restart)]
    [TestCase("wrong-data-after-snapshot-install-and-restart", SnapshotInstall | Restart)]
    public void A_second_bug_is_a_new_finding_even_if_its_test_contains_a_known_trigger(string known, TriggerClass first)
    {
        var triage = new Triage([known]);

        var finding =
            Explain(triage, e => Needs(first)(e) || Needs(SnapshotInstall | LargeWrites)(e), "install-snapshot/large: power-cut at end");

        Assert.That(triage.IdOf(finding), Is.EqualTo("wrong-data-after-snapshot-install-and-large-writes"));
    }

    [Test]
    public void A_known_catch_up_bug_does_not_absorb_a_failure_of_another_activity()
    {
        var triage = new Triage(["wrong-data-after-log-catch-up"]);

        var finding =
            Explain(triage, episodes => episodes[0].StartsWith("catch-up") || episodes[0].StartsWith("transfer"), "transfer/equal");

        Assert.That(triage.IdOf(finding), Is.EqualTo("wrong-data-after-leadership-transfer"));
    }

    [Test]
    public void A_finding_is_merged_into_one_with_a_smaller_trigger_that_is_found_later()
    {
        var triage = new Triage([]);
        Explain(triage, Needs(MembershipChange | PowerCut), "members/join: power-cut at end");

        Explain(triage, Needs(PowerCut), Guilty);

        Assert.That(triage.All.Select(triage.IdOf), Is.All.EqualTo("wrong-data-after-power-cut"));
        Assert.That($"{triage.Findings.Single().Reproducer.Single()}", Is.EqualTo(Guilty));
    }

    [TestCase("recovery/torn", "transfer/equal", "wrong-data-after-leadership-transfer")]
    [TestCase("transfer/equal", "members/join: torn-head at disk 1", "wrong-data-after-torn-write")]
    public void A_failure_that_never_reproduced_is_merged_only_into_a_finding_whose_trigger_its_own_episode_contains(
        string earlier, string last, string id)
    {
        var triage = new Triage([]);
        var once = Explain(triage, _ => false, earlier, last);

        Explain(triage, Needs(TornWrite), "catch-up/behind: torn-head at disk 1");

        Assert.That(triage.IdOf(once), Is.EqualTo(id));
    }

    /// <summary>The bug needs only a restart at the rename. With kill -9 the rename is the first call, or there is none.</summary>
    [TestCase("rename", "catch-up/behind crash=kill: power-cut at disk 1")]
    [TestCase("write", Guilty)]
    public void A_control_counts_only_at_the_call_that_the_failure_hit(string firstAfterKill, string shrunk)
    {
        var triage = new Triage([]);
        var finding = triage.Add(Failure(Guilty) with { Steps = [Calls("fsync", "rename")] });

        while (triage.Next() is not null && finding.BeginAttempt() is [var episode])
        {
            var steps = episode.Start.WorstCrash == CrashLimit.Kill ? Calls(firstAfterKill, "fsync") : Calls("fsync", "rename");
            var fails = episode.Start.WorstCrash != CrashLimit.None && episode.Faults is [{ Kind.Restarts: true } fault]
                && steps.Any(step => (step.Step, step.Call!.Name) == (fault.Step, "rename"));
            var same = fails ? finding.First with { Episodes = [episode], Steps = [steps] } : null;
            finding.EndAttempt(same, new(episode, null) { Steps = steps });
            triage.Update();
        }

        Assert.That($"{finding.Reproducer.Single()}", Is.EqualTo(shrunk));
        Assert.That(finding.Trigger.PassingTests.Select(test => test.Without), Has.No.Member(PowerCut));
    }

    [Test]
    public void A_failure_not_yet_compared_with_a_known_finding_is_neither_expected_nor_new()
    {
        var triage = new Triage(["wrong-data-after-restart"]);

        var (alike, other) = (triage.Add(Failure("members/join: power-cut at end")), triage.Add(Failure("transfer/equal")));

        Assert.That((triage.DoubtAbout(alike), triage.DoubtAbout(other)), Is.EqualTo(("wrong-data-after-restart", (string?)null)));
        Assert.That(triage.Findings, Is.EqualTo([other]));
    }

    [Test]
    public void A_crash_with_a_message_is_shrunk_once_and_keeps_its_id()
    {
        var crash = Segfault with { Id = "crash-panic-nil" };
        var triage = new Triage([]);

        var first = Explain(triage, Needs(Restart), Failure(Guilty) with { Observed = crash });
        var second = Explain(triage, Needs(Restart), Failure("members/join") with { Observed = crash });

        Assert.That(triage.All.Select(triage.IdOf), Is.All.EqualTo("crash-panic-nil"));
        Assert.That((first.Trigger.Classes, second.Attempts, triage.Findings.Single()), Is.EqualTo((Restart, 0, first)));
    }

    [Test]
    public void A_second_crash_does_not_stop_a_search_before_the_first_is_shrunk()
    {
        var crash = Segfault with { Id = "crash-panic-nil" };
        var (triage, failure) = (new Triage([]), Failure(Guilty) with { Observed = crash });
        triage.Add(failure);
        triage.Add(failure);
        var wasSettled = triage.HasSettledFinding;

        Explain(triage, Needs(Restart), failure);

        Assert.That((wasSettled, triage.HasSettledFinding), Is.EqualTo((false, true)));
    }

    [TestCase("other", "crash-sigsegv-after-restart", "crash-sigsegv-after-membership-change")]
    [TestCase("crash-sigsegv-after-restart", "crash-sigsegv-after-restart", "crash-sigsegv-after-membership-change")]
    [TestCase("crash-sigsegv", "crash-sigsegv", "crash-sigsegv")]
    public void Crashes_without_a_message_get_the_trigger_in_their_id_unless_the_id_without_it_is_expected(
        string expected, string first, string second)
    {
        var triage = new Triage([expected]);

        Explain(triage, Needs(Restart), Failure(Guilty) with { Observed = Segfault });
        Explain(triage, Needs(MembershipChange), Failure("members/join: power-cut at end") with { Observed = Segfault });

        Assert.That(triage.All.Select(triage.IdOf), Is.EqualTo([first, second]));
        Assert.That(triage.All[0].IsKnown, Is.EqualTo(expected == first));
    }

    private static ImmutableArray<SeenStep> Calls(params string[] names) =>
        [.. names.Select((name, n) => new SeenStep(new(StepKind.Disk, n + 1), Call: new(name, DiskCallKind.Flush, "log", true, true)))];

    private static TrialFailure Segfault =>
        TrialFailure.AllIn(Verdict.Compose("run", [ProcessesVerdict.Of([new("n1", 139, "")])]), episode: null).Single();

    private static Predicate<string[]> Needs(TriggerClass bug) => texts =>
        EpisodeTriggers.Of(texts.Select(Episode.Parse)).WithImplied().HasFlag(bug);

    private static EpisodeFailure Failure(params string[] episodes) => new([.. episodes.Select(Episode.Parse)], Lost, "trial");

    private static FailureShrinker Explain(Triage triage, Predicate<string[]> fails, params string[] met) =>
        Explain(triage, fails, Failure(met));

    /// <summary>
    /// Shrinks a failure against a fake cluster, in which a log catch-up has two disk calls and every other step is reached.
    /// </summary>
    private static FailureShrinker Explain(Triage triage, Predicate<string[]> fails, EpisodeFailure met)
    {
        ImmutableArray<SeenStep> steps = [new(new(StepKind.Disk, 1)), new(new(StepKind.Disk, 2)), new(StepId.End)];
        var added = triage.Add(met);
        while (triage.Next() is { } finding)
        {
            var episodes = finding.BeginAttempt();
            var misses = episodes[^1] is { Activity.Name: "catch-up", Faults: [{ Step: { Kind: StepKind.Disk, Number: > 2 } }] };
            if (!misses && fails([.. episodes.Select(episode => $"{episode}")]))
                finding.EndAttempt(met with { Episodes = episodes }, last: null);
            else
                finding.EndAttempt(same: null, new(episodes[^1], misses ? "the step did not come" : null) { Steps = steps });
            triage.Update();
        }

        return added;
    }
}
