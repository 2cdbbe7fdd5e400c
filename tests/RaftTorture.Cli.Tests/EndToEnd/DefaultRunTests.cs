using RaftTorture.Running.Files;
using RaftTorture.TestKit;

namespace RaftTorture.Cli.Tests.EndToEnd;

/// <summary>The paced schedule on real nodes.</summary>
[NonParallelizable] // Its runs must reach their situations within a few seconds.
public class DefaultRunTests
{
    [OneTimeSetUp]
    public void TakeTimeOnlyInCi() => BeyondSdk.SkipUnlessOn("a minute");

    [Test]
    public async Task A_default_run_examines_every_replica_and_its_plan_names_the_families()
    {
        using var run = TortureRun.Start("--node-count", "3", "--rate", "50", "--time-limit", "8", "--seed", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(run.Lines("faults.jsonl")[0].GetProperty("cause").GetString(), Is.EqualTo("lost leader"));
        Assert.That($"{run.Results()}", Does.Contain("examined all 3 replicas at the end, and all 3 replicas after a restart"));
        Assert.That(output, Does.Contain("--workload mixed --nemesis paced,partition,kill,"));
        var lost = RunDirectory.Load(run.RunDirectory).Coverage[0];
        Assert.That((lost.Name, lost.Begun > 0, lost.Built is not null), Is.EqualTo(("lost leader", true, true)));
    }

    [Test]
    public async Task A_mutant_is_found_through_its_target_file_and_correct_nodes_are_not_blamed()
    {
        Need.Namespaces();
        var store = Directory.CreateTempSubdirectory("raft-torture-black-box-");
        try
        {
            var run = await Invocation.OfAsync(
                "mutants", "black-box", "--mutant", "Q02", "--node-count", "3", "--time-limit", "10", "--nemesis", "paced,partition",
                "--jobs", "1", "--store", store.FullName);

            Assert.That(run.Output, Does.Contain("| Q02 | 1 | 1 | 0 | 0 | 0 |").And.Contain("| none | 1 | 0 | 0 | 0 |"), run.Error);
        }
        finally
        {
            store.Delete(recursive: true);
        }
    }
}
