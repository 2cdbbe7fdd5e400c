using RaftTorture.Engine;

namespace RaftTorture.Cli.Tests.EndToEnd;

public sealed class RealShrinkTests
{
    [Test]
    [Explicit("runs real clusters for minutes")]
    public async Task A_campaign_shrinks_a_real_failure_to_a_plan_with_its_rate()
    {
        using var store = new ScriptedStore();
        var (plan, folder) = (Path.Combine(store.Folder, "campaign.yaml"), Path.Combine(store.Folder, "out"));
        File.WriteAllText(plan, """
            {seeds: 1, systems: [C03], worlds: [local], nemeses: [paced], workloads: [mixed], budget-minutes: 15,
             run-flags: [--node-count=3, --rate=50, --stop-at-violation]}
            """);

        var answer = await Invocation.OfAsync("campaign", plan, "--out", folder);

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Invalid), answer.Error);
        Assert.That(answer.Output, Does.Match(@"shrunk to \d of \d+ faults?, which failed in \d+ of 10 runs"));
        Assert.That(File.ReadAllText(Directory.GetFiles(Path.Combine(folder, "stories")).Single()), Does.Contain("scenario:"));
    }
}
