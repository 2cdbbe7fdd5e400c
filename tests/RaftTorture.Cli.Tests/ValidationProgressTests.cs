using RaftTorture.Campaigns;
using RaftTorture.Cli.Progress;
using RaftTorture.Lockstep;

namespace RaftTorture.Cli.Tests;

public class ValidationProgressTests
{
    [Test]
    public void The_progress_line_shows_fuzz_beside_the_rules_and_shortens_a_long_id()
    {
        var plan = Validation.Create("test", "my.yaml", "netns", 3.5, [Method.Rules, Method.Fuzz]);
        var soFar = (ValidationSummary)CampaignSummary.Of(plan, Shard.Whole, new([], [], []));
        var progress = new ValidationProgress(each => each.Method == Method.Rules
            ? ("5 of 21 rules passed, 0 failed", [])
            : ("7 tests, 1 failed", ["crash-panic-runtime-error-invalid-memory-address"]));

        var (line, _) = progress.Describe(TimeSpan.FromSeconds(65), soFar, [Running(Method.Rules), Running(Method.Fuzz)]);

        Assert.That(line, Is.EqualTo(
            "1:05 of 3:30  found crash-panic-runtime-error-inval…; fuzz: 7 tests, 1 failed; rules: 5 of 21 rules passed, 0 failed"));
    }

    private static CampaignCase Running(Method method) => new(0, "netns", "my.yaml", null, null, 1) { Method = method };
}
