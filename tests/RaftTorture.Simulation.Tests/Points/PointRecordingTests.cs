using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Points;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Tests.Points;

/// <summary>
/// Injects faults at the crash points of recorded runs. Correct nodes tolerate them, and a few faults are enough to find a bug.
/// </summary>
public sealed class PointRecordingTests
{
    /// <summary>A prime, so that the sample covers all kinds of points.</summary>
    private const int TryOneIn = 601;

    private static readonly PointRecording[] Correct = [.. PointScene.All.Select(scene => PointRecording.Of(scene, 1, ReplicaHooks.None))];

    private static readonly PointRecording StepByStep = Correct[^1];

    [Test]
    public void Each_cluster_activity_records_its_expected_crash_points()
    {
        Assert.That(StepByStep.Run.Finding, Is.Null);
        Assert.That(StepByStep.Points.Select(point => point.Step).Distinct(), Is.EquivalentTo(Enum.GetValues<ClusterActivity>()));
        Assert.That(NamesIn(ClusterActivity.Start), Does.Contain("create /log-*").And.Contain("send RequestVote"));
        Assert.That(NamesIn(ClusterActivity.Load), Does.Contain("flush /log-*").And.Contain("send answer"));
        Assert.That(NamesIn(ClusterActivity.Election), Does.Contain("send VoteReply"));
        Assert.That(NamesIn(ClusterActivity.Snapshot), Does.Contain("rename /snapshot-*").And.Contain("unlink /log-*"));
        Assert.That(NamesIn(ClusterActivity.Membership), Does.Contain("send InstallSnapshot"));
        Assert.That(NamesIn(ClusterActivity.Restart), Does.Contain("truncate /durable"));

        static IEnumerable<string> NamesIn(ClusterActivity step) => StepByStep.Points.Where(point => point.Step == step).Select(point => point.Point.Name);
    }

    [Test]
    public void In_a_busy_run_followers_need_snapshots_and_leaders_change_without_any_crash([Range(1, 10)] int seed)
    {
        foreach (var recording in PointScene.Busy.Select(scene => PointRecording.Of(scene, (ulong)seed, ReplicaHooks.None)))
        {
            Assert.That((recording.Run.Finding, recording.Run.Crashes), Is.EqualTo(((Finding?)null, 0)));
            Assert.That(recording.Run.Leaders, Has.Count.GreaterThan(1));
            Assert.That(recording.Points.Count(point => point.Point.File == "InstallSnapshot"), Is.GreaterThan(5));
        }
    }

    [Test]
    public void Every_sampled_fault_reaches_its_point_and_correct_nodes_tolerate_it()
    {
        var kinds = PointStrike.Of(Correct).GroupBy(strike => strike.Fault.Strike.Effect).ToList();
        var strikes = kinds.SelectMany(kind => kind.Where((_, i) => i % TryOneIn == 0)).ToList();

        Assert.That(kinds, Has.Count.EqualTo(PointFault.SimulatedEffects.Length));
        Assert.That(strikes, Has.Count.GreaterThan(50));
        foreach (var strike in strikes)
        {
            var struck = SimulatedRun.Of(strike.Plan());
            Assert.That(struck.Finding, Is.Null, strike.Text);
            // A delayed message may change nothing, because it is lost anyway if its receiver is down.
            if (!strike.Fault.Strike.IsOfMessage)
                Assert.That(struck.Hash, Is.Not.EqualTo(SimulatedRun.Of(Missing(strike)).Hash), $"{strike.Text} was not reached");
        }
    }

    /// <summary>These seeds are chosen so that the recorded runs alone do not show the bug.</summary>
    [TestCase("D02", 1, PointFaultKind.Lose, 1)]
    [TestCase("D07", 1, PointFaultKind.Lose, 1)]
    [TestCase("D10", 1, PointFaultKind.Wipe, 5)]
    [TestCase("D14", 1, PointFaultKind.Wipe, 20)]
    [TestCase("S01", 3, PointFaultKind.Repeat, 10)]
    [TestCase("S05", 33, PointFaultKind.Late, 10)]
    public void A_timing_dependent_bug_is_found_by_a_few_faults_of_one_kind(string id, int seed, PointFaultKind kind, int most)
    {
        var hooks = MutantCatalog.Find(id)!.Hooks;
        PointRecording[] recordings = [.. PointScene.Busy.Select(scene => PointRecording.Of(scene, (ulong)seed, hooks))];

        Assert.That(recordings.Select(recording => recording.Run.Finding), Is.All.Null, "the bug must need a fault at a crash point");
        Assert.That(PointStrike.Of(recordings).Where(strike => strike.Fault.Strike.Effect == kind).Take(most).Any(strike => SimulatedRun.Of(strike.Plan(), hooks).Finding is not null));
    }

    [Test]
    public void The_plan_of_a_fault_is_found_by_its_name([Values(0, 1, 2)] int scene)
    {
        var recording = Correct[scene];
        var strike = PointStrike.Of(recording)[500];

        Assert.That(FaultsOf(strike.Text), Is.EqualTo(strike.Plan().Faults.Select(fault => $"{fault}")));
        Assert.That(FaultsOf(recording.Scene.TextOf(PointStrike.None)), Is.EqualTo(recording.Run.Plan.Faults.Select(fault => $"{fault}")));
        Assert.That(PointStrike.Find(1, ReplicaHooks.None, recording.Scene.TextOf("kill n9 before flush /log-*")), Is.Null);

        static IEnumerable<string> FaultsOf(string strike) => PointStrike.Find(1, ReplicaHooks.None, strike)!.Faults.Select(fault => $"{fault}");
    }

    /// <summary>The same plan with a fault whose point is never reached.</summary>
    private static RunPlan Missing(PointStrike strike)
    {
        var never = strike.Fault with { Strike = strike.Fault.Strike with { Number = int.MaxValue } };
        var plan = strike.Plan();
        return plan with { Faults = [.. plan.Faults.Select(timed => timed.Fault is Fault.StrikePoint ? timed with { Fault = never } : timed)] };
    }
}
