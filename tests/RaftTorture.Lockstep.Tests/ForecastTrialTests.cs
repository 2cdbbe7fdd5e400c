using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Lockstep.Tests;

/// <summary>What one cluster shows about the rules and activities that can run.</summary>
public class ForecastTrialTests
{
    private static readonly MemorySystem Full = EpisodeTableTests.Operated with { DetectsDuplicates = true };

    [TestCase("nothing", "")]
    [TestCase("snapshots", "late-snapshot snapshot-conflict")]
    [TestCase("applied", "figure-8")]
    [TestCase("power cuts", "durable-vote own-vote durable-term durable-entry retried-write")]
    public void The_rules_that_cannot_run_follow_from_what_the_system_lacks(string lack, string rules)
    {
        var system = lack switch
        {
            "snapshots" => Full with { HasSnapshots = false, HasOperator = false },
            "applied" => Full with { ReportsApplied = false },
            "power cuts" => Full with { CanCutPower = false },
            _ => Full,
        };

        var untestable = ForecastTrial.FindUntestable(Run(system), nodes: null);

        Assert.That(string.Join(' ', untestable.Where(name => Rule.Find(name) is not null)), Is.EqualTo(rules));
    }

    [Test]
    public void It_times_an_election_installs_a_snapshot_and_cuts_the_power()
    {
        var c = Run(Full).Conductor;

        Assert.That(c.Profile.ElectionNs / 1e6, Is.InRange(300, 900));
        Assert.That(c.Profile.SnapshotEntries, Is.Positive);
        Assert.That(c.Processes.Crashes.HasFlag(TriggerClass.PowerCut));
    }

    [Test]
    public void A_system_that_reports_no_leader_is_calibrated_although_no_activity_can_run()
    {
        var trial = Run(MemorySystem.Plain with { ReportsRoles = false });

        Assert.That(trial.Conductor.IsCalibrated);
        Assert.That(ForecastTrial.FindUntestable(trial, nodes: null), Is.SupersetOf(Activity.All.Select(activity => activity.Id)));
    }

    [Test]
    public void A_cluster_of_a_fixed_size_rules_out_the_tests_of_larger_ones() => Assert.That(
        ForecastTrial.FindUntestable(Run(Full), nodes: 3), Is.SupersetOf(["majority", "old-reply", "read-quorum", "walk/four"]));

    private static SteppedTrial Run(MemorySystem system)
    {
        var plan = ForecastTrial.PlanFrom(new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"], LivenessSeconds = 1 });
        var cluster = new MemoryCluster(system, 3, seed: 1);
        var trial = ForecastTrial.Create(plan, cluster, new());
        cluster.Run(trial);
        return trial;
    }
}
