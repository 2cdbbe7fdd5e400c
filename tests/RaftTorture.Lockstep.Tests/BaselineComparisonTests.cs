using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Tests how a search tells the bugs that an older build has too from regressions.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class BaselineComparisonTests
{
    private static readonly Replays Nothing = new([], [], "new", "old");

    private static readonly EpisodeFailure Failure = new(
        [Episode.Parse("catch-up/behind: lost at message 1")],
        TrialFailure.AllIn(Verdict.Compose("trial", [new("linearizable", Validity.Invalid, "a write is lost")]), episode: null)[0],
        "search-1");

    /// <remarks>
    /// Each build repeats its results: F fails in the same way, O fails in another way, p passes, and n is not triggered.
    /// </remarks>
    [TestCase("F", "F", BaselineStatus.Open, 1)]
    [TestCase("ppF", "F", BaselineStatus.Open, 5)]
    [TestCase("p", "F", BaselineStatus.Regression, 12)]
    [TestCase("p", "Fp", BaselineStatus.Regression, 30)]
    [TestCase("p", "p", BaselineStatus.Unconfirmed, 20)]
    [TestCase("p", "Fppp", BaselineStatus.Unconfirmed, 48)]
    [TestCase("p", "n", BaselineStatus.Unconfirmed, 11)]
    [TestCase("n", "F", BaselineStatus.Unconfirmed, 4)]
    [TestCase("O", "F", BaselineStatus.Unconfirmed, 4)]
    public void The_replays_on_both_builds_decide_whether_a_failure_is_a_regression(
        string baseline, string here, BaselineStatus status, int trials)
    {
        var (comparison, runs) = (new BaselineComparison(Failure), new int[2]);
        var replays = Nothing;

        for (comparison.PlanNext(replays, isDuplicate: false); !comparison.IsDone; comparison.PlanNext(replays, isDuplicate: false))
        {
            var (results, run) = comparison.IsOnBaseline ? (baseline, runs[0]++) : (here, runs[1]++);
            var (episodes, result) = (comparison.Begin(), results[run % results.Length]);
            var other = Failure with { Observed = Failure.Observed with { Id = "two-leaders" } };
            EpisodeFailure[] failures = result == 'F' ? [Failure with { Episodes = episodes }] : result == 'O' ? [other] : [];
            replays = replays.With(comparison.End(failures, failures is [] ? new(episodes[^1], result == 'n' ? "no step" : null) : null));
        }

        Assert.That((comparison.Status, runs.Sum()), Is.EqualTo((status, trials)));
    }

    /// <remarks>The baseline repeats its results at the original step, and always passes at another one.</remarks>
    [TestCase("nF", BaselineStatus.Open, 1)]
    [TestCase("pn", BaselineStatus.Regression, 0)]
    [TestCase("n", BaselineStatus.Regression, 6)]
    public void A_fault_is_moved_only_while_the_baseline_has_never_had_its_step(string baseline, BaselineStatus status, int movedTrials)
    {
        var failure = Failure with { Episodes = [Episode.Parse("catch-up/behind: lost at message 2")] };
        var (comparison, replays, runs, moved) = (new BaselineComparison(failure), Nothing, 0, 0);

        for (comparison.PlanNext(replays, isDuplicate: false); !comparison.IsDone; comparison.PlanNext(replays, isDuplicate: false))
        {
            var episode = comparison.Begin()[^1];
            var isMoved = episode.Faults[0].Step.Number != 2;
            var result = !comparison.IsOnBaseline ? 'F' : isMoved ? 'p' : baseline[runs++ % baseline.Length];
            var last = new EpisodeOutcome(episode, result == 'n' ? "no step" : null) { Steps = [new(new(StepKind.Message, 1))] };
            replays = replays.With(result == 'F' ? comparison.End([failure], last: null) : comparison.End([], last));
            moved += isMoved ? 1 : 0;
        }

        Assert.That((comparison.Status, moved), Is.EqualTo((status, movedTrials)));
    }

    [Test]
    public void The_files_of_an_open_bug_are_kept_until_its_duplicate_is_compared()
    {
        var (triage, trigger) = (new Triage([]) { HasBaseline = true }, new TriggerEvidence(TriggerClass.Restart, IsTested: true));
        BaselineComparison[] comparisons = [new(Failure), new(Failure)];
        triage.Add(Failure, trigger, comparisons[0]);
        triage.Add(Failure with { Trial = "search-2" }, trigger, comparisons[1]);

        FailOnBaseline(comparisons[0]);
        Assert.That(triage.Kept.Select(each => each.Failure.Trial), Is.EqualTo(["search-1", "search-2"]));
        FailOnBaseline(comparisons[1]);
        Assert.That(triage.Kept.Select(each => each.Failure.Trial), Is.EqualTo(["search-1"]));

        static void FailOnBaseline(BaselineComparison comparison)
        {
            comparison.PlanNext(Nothing, isDuplicate: false);
            comparison.Begin();
            comparison.PlanNext(Nothing.With(comparison.End([Failure], last: null)), isDuplicate: false);
        }
    }

    [TestCase(true, true, true, ExpectedResult = true)]
    [TestCase(true, true, false, ExpectedResult = false)]
    [TestCase(false, false, false, ExpectedResult = false)]
    [TestCase(false, true, false, ExpectedResult = true)]
    public bool A_crash_that_is_no_regression_is_shrunk_only_while_the_search_has_time(bool isOld, bool failsAgain, bool hasTime)
    {
        var crash = Failure with { Observed = TrialFailure.FromCrash(new("n1", TimeNs: 0) { ExitCode = 2, Error = "panic: log gap" }) };
        var (triage, comparison, replays) = (new Triage([]) { HasBaseline = true }, new BaselineComparison(crash), Nothing);
        triage.Add(crash, comparison: comparison);

        for (comparison.PlanNext(replays, isDuplicate: false); !comparison.IsDone; comparison.PlanNext(replays, isDuplicate: false))
        {
            var (fails, episodes) = (comparison.IsOnBaseline ? isOld : failsAgain, comparison.Begin());
            replays = replays.With(fails ? comparison.End([crash], last: null) : comparison.End([], new(episodes[^1], WhyNot: null)));
        }

        triage.Update();
        return triage.Next(hasTime) is not null;
    }

    [TestCase(2, false, ExpectedResult = true)]
    [TestCase(5, false, ExpectedResult = false)]
    [TestCase(5, true, ExpectedResult = true)]
    public bool After_the_search_an_open_bug_with_a_long_test_is_shrunk_only_for_a_possible_duplicate(int episodes, bool hasDuplicate)
    {
        var failure = Failure with { Episodes = [.. Enumerable.Repeat(Failure.Episodes[0], episodes)] };
        var (triage, comparison) = (new Triage([]) { HasBaseline = true }, new BaselineComparison(failure));
        var finding = triage.Add(failure, comparison: comparison);
        comparison.PlanNext(Nothing, isDuplicate: false);
        comparison.Begin();
        comparison.PlanNext(Nothing.With(comparison.End([Failure], last: null)), isDuplicate: false);
        triage.Update();
        finding.BeginAttempt();
        finding.EndAttempt(failure, last: null);

        if (hasDuplicate)
            triage.Add(Failure, comparison: new(Failure));
        triage.Update();

        return triage.Next(hasTime: false) == finding;
    }

    [TestCase(1407, 1340, 1072)]
    [TestCase(3000, 3000, 1970)]
    public void A_baseline_with_similar_timeouts_gets_the_times_of_the_tested_build_and_keeps_its_behaviours(
        long measured, long election, long voterWait)
    {
        var tested = new SystemProfile { IsMeasured = true, HeartbeatNs = 336, ElectionNs = 1340, VoterWaitNs = 1072, HasDigests = true };
        var baseline = tested with { ElectionNs = measured, VoterWaitNs = 1970, HasDigests = false, HasPreVotes = true };

        Assert.That(baseline.ForComparisonWith(tested), Is.EqualTo(baseline with { ElectionNs = election, VoterWaitNs = voterWait }));
    }

    [Test]
    public void A_baseline_is_calibrated_before_it_shares_a_calibration() =>
        Assert.That(new SystemProfile().ForComparisonWith(new() { IsMeasured = true }).IsMeasured, Is.False);

    [Test]
    public void A_failure_without_any_replay_is_unconfirmed() =>
        Assert.That(Nothing.Compare("any", Failure.Symptom).Status, Is.EqualTo(BaselineStatus.Unconfirmed));

    [TestCase(true, BaselineStatus.Open)]
    [TestCase(false, BaselineStatus.Regression)]
    public void A_search_replays_its_failures_on_the_baseline_and_records_nothing_of_that_build(bool isOld, BaselineStatus status)
    {
        var (broken, plan) =
            (Plain with { HangsAfterPowerCut = true }, new Plan { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] });
        var search = new FuzzSearch(plan, new EpisodeSearch(Activity.Select(["catch-up/behind"]), seed: 1), compared: Nothing);

        for (var n = 0; n < 20 && search.Triage.All is not [{ Comparison.IsDone: true }] && search.Next() is { } next; n++)
        {
            var cluster = new MemoryCluster(next.IsOnBaseline && !isOld ? Plain : broken, next.Plan.Nodes.Length, seed: (ulong)n);
            var trial = next.Create(cluster, Plain.Measure());
            next.Add(new TrialEnd(cluster.Run(trial)) { Result = trial.Result });
        }

        var (replays, failed) = (Nothing.With(search.ReplayResults), search.Ledger.Entries.Single(each => each.Failure is not null));
        Assert.That(replays.Compare(failed.Test, failed.Failure!.Id).Status, Is.EqualTo(status));
        Assert.That(search.Triage.All.Single().IsRegression, Is.EqualTo(!isOld));
    }
}
