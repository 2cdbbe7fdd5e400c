using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Tests <c>run</c> on mutants, which must not pass.</summary>
[Platform("Linux", Reason = "pauses nodes and looks for processes in /proc"), FullTier]
[Parallelizable]
public class BrokenNodeTests
{
    /// <summary>The run ends when it has found the bug. The time limit only guards against a run that never does.</summary>
    private static readonly string[] UntilViolation = ["--stop-at-violation", "--time-limit", "900"];

    [OneTimeSetUp]
    public void TakeTimeOnlyInCi() => BeyondSdk.SkipUnlessOn("a few minutes");

    /// <remarks>
    /// A leader steps down after the longest election timeout without a response, and the others start an election after any timeout in the
    /// range. With a wide range, the old leader therefore accepts requests for a second alongside the new one.
    /// </remarks>
    [Test]
    public async Task A_leader_that_answers_reads_without_a_quorum_is_found_from_the_history()
    {
        using var run = TortureRun.StartBroken("Q01", [
            "--nemesis", "partition", "--partition-targets", "primary", "--nemesis-interval", "2", "--concurrency", "3n",
            "--rate", "500", "--seed", "11", .. UntilViolation,
            "--node-arg=--election-timeout-ms", "--node-arg=300-2000"]);

        var (exitCode, output, error) = await run.EndAsync(TimeSpan.FromMinutes(15));

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(run.Part("linearizable"), Is.EqualTo("invalid"));
    }

    /// <remarks>
    /// A transfer raises the term, and then all nodes are killed and forget their vote and term, so they elect a leader in an old term.
    /// The run ends at the first symptom: the leader fails an assertion, its term has had another leader, or clients see wrong data.
    /// </remarks>
    [Test, Slow]
    public async Task A_vote_that_is_lost_in_a_restart_is_found()
    {
        using var run = TortureRun.StartBroken("E02", [
            "--nemesis", "transfer", "--trigger", "kill all when leader-elected after 500ms", "--nemesis-interval", "2", "--rate", "300",
            "--liveness-limit", "5", "--seed", "12", .. UntilViolation]);

        var (exitCode, output, error) = await run.EndAsync(TimeSpan.FromMinutes(15));

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        var failed = run.Parts().Where(part => part.Validity == "invalid").Select(part => part.Checker);
        Assert.That(failed, Has.Some.AnyOf("processes", "status", "linearizable"), output);
    }
}
