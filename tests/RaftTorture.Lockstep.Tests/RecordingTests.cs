using System.Text.Json;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Recordings of trials, and which scheduler each trial gets. A cluster in memory is a function of its seed too.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class RecordingTests
{
    private const string PowerCut = "catch-up/behind: power-cut at end";

    private static readonly Plan Three = new() { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] };
    private static readonly MemorySystem Buggy = Plain with { SkipsElectionsAfterPowerCut = true };

    [Test]
    public void A_reused_cluster_of_a_search_takes_the_same_steps_again_and_only_with_its_recording()
    {
        var episodes = new EpisodeSearch(Activity.Select(["catch-up", "failover"]), seed: 1);
        var next = new FuzzSearch(Three, episodes).Next()!;
        var searched = Run(next.Plan, cluster => next.Create(cluster, Plain.Measure()), next.CompletePlan);
        var stored = JsonSerializer.Deserialize<RunRecording>(JsonSerializer.Serialize(searched))!;
        var (plan, known) = (stored.ApplyTo(Three with { Seed = 9 }), stored.Inputs[0].Profile!);

        var replayed = Run(plan, cluster => new EpisodeTrial(plan, cluster, known) { Recording = stored });
        var withoutRecording = Run(plan, cluster => new EpisodeTrial(plan, cluster, known));

        Assert.That(plan.Episodes?.Length, Is.GreaterThan(5));
        Assert.That(replayed.Steps, Is.EqualTo(searched.Steps));
        Assert.That(withoutRecording.Steps, Is.Not.EqualTo(searched.Steps));
    }

    [Test]
    public void A_recording_that_passes_does_not_count_towards_a_fix()
    {
        var (trials, count) = Replay(Plain, Recorded());

        Assert.That(trials.Select(trial => trial.Recording is not null), Is.EqualTo([true, false, false, false]));
        Assert.That(count.Passes, Is.EqualTo(3));
    }

    [Test]
    public void A_recording_that_fails_needs_no_further_replay()
    {
        var (trials, count) = Replay(Buggy, Recorded());

        Assert.That((trials.Count, count.Failures), Is.EqualTo((1, 1)));
    }

    [Test]
    public void A_recording_is_not_used_for_a_test_that_was_edited()
    {
        var (trials, _) = Replay(Plain, Recorded() with { Episodes = ["catch-up/deposed: power-cut at end"] });

        Assert.That(trials.Select(trial => trial.Recording), Is.Not.Empty.And.All.Null);
    }

    [Test]
    public void A_failure_under_the_kernels_scheduler_is_replayed_under_that()
    {
        var (trials, _) = Replay(Plain, Recorded() with { Recording = null });

        Assert.That(trials.Select(trial => trial.Scheduler), Is.Not.Empty.And.All.EqualTo(Schedulers.Kernel));
    }

    [Test]
    public void Every_third_cluster_of_a_search_keeps_the_kernels_scheduler()
    {
        var search = new FuzzSearch(Three, new EpisodeSearch(Activity.Select(["catch-up", "failover", "election"]), seed: 1));

        var schedulers = Enumerable.Range(0, 3).Select(_ => search.Next()!.Scheduler);

        Assert.That(schedulers, Is.EqualTo([null, null, Schedulers.Kernel]));
    }

    private static RunRecording Run(Plan plan, Func<ILockstepCluster, SteppedTrial> create, Func<Plan, Plan>? complete = null)
    {
        var cluster = new MemoryCluster(Plain, plan.Nodes.Length, seed: 7) { Moves = [] };
        var trial = create(cluster);
        Assert.That(cluster.Run(trial).Validity, Is.Not.EqualTo(Validity.Invalid));
        return RunRecording.Create(complete?.Invoke(plan) ?? plan, new(7, 0), trial, cluster.Moves);
    }

    private static Reproducer Recorded()
    {
        var plan = Three with { Episodes = [PowerCut] };
        var known = new Reproducer("no-election-after-power-cut", Seed: 1)
        {
            Method = Method.Fuzz,
            Episodes = [PowerCut],
            Trigger = new(TriggerClass.PowerCut, IsTested: true),
            WantedPasses = 3,
        };
        return known with { Recording = Run(plan, cluster => new EpisodeTrial(plan, cluster, Plain.Measure())) with { Test = known.Test } };
    }

    private static (List<SweepTrial> Trials, ReplayCount Count) Replay(MemorySystem system, Reproducer known)
    {
        var (search, trials) = (new FuzzSearch(Three, new EpisodeSearch([], seed: 1), replays: [known]), new List<SweepTrial>());
        MemoryCluster.Sweep(search, _ => system, Plain.Measure(), (trial, _) =>
        {
            trials.Add(trial);
            return false;
        });
        return (trials, new Replays([], [.. search.ReplayResults], build: null, baseline: null).Of(known));
    }
}
