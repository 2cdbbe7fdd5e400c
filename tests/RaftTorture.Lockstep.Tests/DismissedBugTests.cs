using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;

namespace RaftTorture.Lockstep.Tests;

/// <summary>What works without a fault and never completes after one is reported, and a correct design nearby passes.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class DismissedBugTests
{
    private const string Restart = "catch-up/behind: power-cut at end";

    private static readonly MemorySystem Joining = Operated with { JoinsByItself = true };

    [TestCase("hangs", long.MaxValue, "stuck-clients")]
    [TestCase("hangs", 5000, null)]
    [TestCase("refuses", long.MaxValue, "stuck-clients")]
    [TestCase("refuses", 5000, null)]
    [TestCase("names itself", long.MaxValue, "stuck-clients")]
    public void A_follower_must_redirect_its_clients_again_without_a_new_term(string habit, long ms, string? id)
    {
        var response = habit == "hangs" ? null : new Completion.Fail("no leader") { RedirectedTo = habit == "refuses" ? null : "n9" };
        var system = Operated with { Redirects = true, MistreatsClientsAfterRestart = (ms, response) };

        Assert.That(IdOf(Run(system, Restart, new Plan { Seed = 1 }).Verdict), Is.EqualTo(id));
    }

    [TestCase(0, null)]
    [TestCase(1, "stuck-clients")]
    public void A_follower_may_refuse_writes_only_if_it_did_so_without_faults(int forwardAttempts, string? id)
    {
        var refusal = new Completion.Fail("no leader");
        var system = Operated with { ForwardAttempts = forwardAttempts, MistreatsClientsAfterRestart = (long.MaxValue, refusal) };

        Assert.That(IdOf(RunEpisodes(system, Restart).Verdict), Is.EqualTo(id));
    }

    [TestCase(true, "stuck-command")]
    [TestCase(false, null)]
    public void A_node_that_joins_by_itself_must_ask_again_when_it_restarts(bool forgets, string? id)
    {
        var system = Joining with { LosesJoinAfterFault = true, ForgetsToJoin = forgets };

        var (verdict, trial, story) = RunEpisodes(system, "members/remove: power-cut at end");

        Assert.That(IdOf(verdict), Is.EqualTo(id));
        Assert.That(story.Count(sentence => sentence.Contains("is killed", StringComparison.Ordinal)), Is.EqualTo(1));
        Assert.That(trial.SkippedChecks.Select(each => each.Waiver), Does.Not.Contain(Waivers.CommandUnreliable.Id));
    }

    [TestCase(60_000, true)]
    [TestCase(15_000, false, Description = "the stall is still within the liveness limit")]
    public void A_stall_that_the_time_limit_cuts_off_is_inconclusive(int timeIsUpAtMs, bool isInconclusive)
    {
        var system = MemorySystem.Plain with { WaitsAfterPowerCutMs = int.MaxValue, TimeIsUpAtMs = timeIsUpAtMs };

        var (verdict, trial) = Run(system, Restart, new Plan { Seed = 1 }, MemorySystem.Plain);

        var why = trial.WhyInconclusive(new TrialEnd(verdict, WhyStopped: "the time limit was reached") { Result = trial.Result });
        Assert.That((verdict.Validity, why is not null), Is.EqualTo((Validity.Unknown, isInconclusive)), why);
    }

    [Test]
    public void A_stall_that_has_ended_leaves_the_test_conclusive()
    {
        var (_, trial) = Run(MemorySystem.Plain with { WaitsAfterPowerCutMs = 40_000 }, Restart, new Plan { Seed = 1 }, MemorySystem.Plain);

        Assert.That(trial.CheckOutcomes.OfType<TrialOutcome.Warned>(), Is.Not.Empty);
        Assert.That(trial.Result!.WhyInconclusive, Is.Null);
    }

    /// <returns>Null if the verdict is valid.</returns>
    internal static string? IdOf(Verdict verdict) => verdict.Validity == Validity.Valid ? null
        : verdict.Validity == Validity.Invalid ? Symptoms.Find(verdict).Id
        : verdict.Summary;

    private static (Verdict Verdict, EpisodeTrial Trial) Run(MemorySystem system, string episode, Plan plan, MemorySystem? measured = null)
    {
        var cluster = new MemoryCluster(system, 3, seed: 2);
        plan = plan with { Nodes = ["n1", "n2", "n3"], Episodes = [episode] };
        var trial = new EpisodeTrial(plan, cluster, (measured ?? system).Measure());
        return (cluster.Run(trial), trial);
    }
}
