using RaftTorture.Raft;
using RaftTorture.Replica;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Guided;
using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.Guided;

/// <summary>The guided search prefers states that it has not reached yet, and is determined by its seed.</summary>
public sealed class GuidedSearchTests
{
    [Test, Slow]
    public void The_same_seed_gives_the_same_search_and_another_seed_a_different_one()
    {
        var first = HashesOf(seed: 1);
        Assert.That(HashesOf(seed: 1), Is.EqualTo(first));
        Assert.That(HashesOf(seed: 1_000).Intersect(first), Is.Empty);
    }

    [Test]
    public void Every_second_plan_of_a_guided_search_is_the_random_plan_of_the_next_seed()
    {
        var search = new GuidedSearch(7);
        var plans = search.Draw(3).Concat(search.Draw(3)).ToArray();
        Assert.That(plans.Where((_, i) => GuidedSearch.IsRandom(i)).Select(plan => $"{plan}"), Is.EqualTo(new ulong[] { 7, 8, 9 }.Select(seed => $"{SwarmPlanGenerator.Of(seed)}")));
    }

    [Test]
    public void A_run_advances_the_search_if_it_reaches_a_new_state()
    {
        var search = new GuidedSearch(3);
        var played = GuidedSearch.Play(search.Draw(1)[0], ReplicaHooks.None);
        search.Learn([played, played]);
        Assert.That((search.Advances, search.States), Is.EqualTo((1, played.Reached.All.Count)), "the second time it reaches nothing new");
        Assert.That(search.States, Is.GreaterThan(100));
    }

    [Test]
    public void The_guided_search_derives_no_new_plans_from_a_plan_with_a_finding()
    {
        var (run, reached) = GuidedSearch.Play(SwarmPlanGenerator.Of(1), ReplicaHooks.None);
        var failed = run with { Finding = new Finding(Layer.Client, "any", "any", 0) };
        Assert.That(PlansAfter([(failed, reached)]), Is.EqualTo(PlansAfter([])));
        Assert.That(PlansAfter([(run, reached)]), Is.Not.EqualTo(PlansAfter([])));

        static string[] PlansAfter((RunResult, ReachedStates)[] round)
        {
            var search = new GuidedSearch(3);
            search.Learn(round);
            return [.. search.Draw(GuidedSearch.PlansPerRound).Select(plan => $"{plan}")];
        }
    }

    [Test]
    public void A_lease_read_is_a_different_state_from_a_ReadIndex_read()
    {
        var plan = new RunPlan { Seed = 1, FaultsForMs = 2_000 };
        var confirmed = GuidedSearch.Play(plan, ReplicaHooks.None).Reached.All;
        var leased = GuidedSearch.Play(plan with { ReadMode = ReadMode.Lease }, ReplicaHooks.None).Reached.All;
        Assert.That(leased.Except(confirmed), Is.Not.Empty);
    }

    [Test]
    public void Shifting_some_faults_of_a_plan_in_time_neither_loses_nor_repeats_any([Range(1, 10)] int seed)
    {
        var faults = SwarmPlanGenerator.Of((ulong)seed).Faults;
        var moved = new PlanVariation(new Prng((ulong)seed)).PartMoved(faults, byMs: 100_000);
        Assert.That(moved.Select(timed => timed.Fault), Is.EquivalentTo(faults.Select(timed => timed.Fault)));
        Assert.That(moved.Count(timed => timed.AtMs >= 100_000), faults.IsEmpty ? Is.Zero : Is.InRange(1, 5));
    }

    [Test]
    public void Collecting_states_does_not_change_a_run([Range(1, 5)] int seed)
    {
        var plan = SwarmPlanGenerator.Of((ulong)seed);
        Assert.That(GuidedSearch.Play(plan, ReplicaHooks.None).Run.Hash, Is.EqualTo(SimulatedRun.Of(plan).Hash));
    }

    /// <summary>The mutant is a promoted learner that refuses to vote. Only 4 of 30,000 random runs find it.</summary>
    [Test, Slow]
    public void The_guided_search_finds_a_mutant_that_as_many_random_runs_miss()
    {
        const int MaxRuns = 150, FirstSeed = 1001;
        var hooks = Mutant.Of<RefusesVotesAfterPromotion>().Hooks;
        var search = new GuidedSearch(FirstSeed);
        var (played, isFound) = (0, false);
        while (!isFound && played < MaxRuns)
        {
            var round = search.Draw(GuidedSearch.PlansPerRound).Select(plan => GuidedSearch.Play(plan, hooks)).ToArray();
            search.Learn(round);
            (played, isFound) = (played + round.Length, round.Any(each => each.Run.Finding is not null));
        }

        Assert.That(isFound, Is.True, $"not found in {MaxRuns} runs");
        var random = Enumerable.Range(FirstSeed, played).Select(seed => SimulatedRun.Of(SwarmPlanGenerator.Of((ulong)seed), hooks));
        Assert.That(random.Select(run => run.Finding), Is.All.Null);
    }

    /// <summary>Q12 votes during a lease, and D10 trusts a wiped disk. Random runs find them once in 140 and once in 84 runs.</summary>
    [TestCase("Q12")]
    [TestCase("D10")]
    [Slow]
    public void A_hundred_guided_runs_find_a_mutant_that_needs_a_rare_situation(string mutant)
    {
        var hooks = MutantCatalog.HooksOf(MutantCatalog.Find(mutant));
        var search = new GuidedSearch(1);
        var guided = Enumerable.Range(0, 200).Select(_ => search.Draw(1)[0]).Where((_, i) => !GuidedSearch.IsRandom(i));
        Assert.That(guided.Any(plan => SimulatedRun.Of(plan, hooks).Finding is not null), Is.True, "not found by 100 guided runs");
    }

    /// <summary>No plan is run, so this is quick.</summary>
    [Test]
    public void All_situations_are_used_equally_often()
    {
        var situations = new TellingSituations(new Prng(3));
        RunPlan[] plans = [.. Enumerable.Range(0, 1_000).Select(_ => situations.Into(new RunPlan { Seed = 1 }))];
        var (withEqualClocks, withDeafLeader) = (plans.Count(plan => plan.Nodes == 9), plans.Count(plan => plan.LeavesLeaderDeaf));
        Assert.That(withEqualClocks, Is.GreaterThan(20).And.EqualTo(withDeafLeader).Within(1));
    }

    [Test, Slow]
    public void The_guided_search_finds_nothing_in_a_correct_cluster()
    {
        var search = new GuidedSearch(4);
        for (var round = 0; round < 4; round++)
        {
            var results = search.Draw(GuidedSearch.PlansPerRound).Select(plan => GuidedSearch.Play(plan, ReplicaHooks.None)).ToArray();
            search.Learn(results);
            Assert.That(results.Select(each => each.Run).Where(run => run.Finding is not null).Select(run => $"{run.Plan}\n{run.Finding}"), Is.Empty);
        }
    }

    /// <summary>No plan is run, so this is quick.</summary>
    [Test]
    public void Every_variation_is_a_valid_plan_that_correct_nodes_tolerate()
    {
        var prng = new Prng(5);
        var variation = new PlanVariation(prng);
        RunPlan[] plans = [.. Enumerable.Range(1, 20).Select(seed => SwarmPlanGenerator.Of((ulong)seed)), .. new GuidedSearch(5).Draw(20)];
        for (var i = 0; i < TestSize.Cases(quick: 1_000, full: 5_000); i++)
        {
            var place = i % plans.Length;
            var plan = plans[place] = variation.Of(plans[place], plans[(int)prng.Between(0, plans.Length - 1)]);
            Assert.That(RunPlanValidation.ProblemsOf(plan), Is.Empty, plan.ToString());
            Assert.That(plan.Faults.Select(timed => timed.AtMs), Is.Ordered);
            Assert.That(plan.Faults.Where(timed => !IsTolerated(timed.Fault, plan)), Is.Empty, plan.ToString());
            Assert.That(plan is { Spares: > 0, HealsQuorumFirst: true } or { Spares: > 0, LeavesLeaderDeaf: true } or { LeavesLeaderDeaf: true, PreVoteAndCheckQuorum: false }, Is.False);
        }
    }

    private static bool IsTolerated(Fault fault, RunPlan plan) => fault switch
    {
        Fault.LyingDisk => false,
        Fault.Wipe or Fault.BitFlip => plan is { Spares: 0, Nodes: >= 3 },
        Fault.ClockRate or Fault.ClockJump => plan.ReadMode != ReadMode.Lease,
        _ => true,
    };

    private static string[] HashesOf(ulong seed)
    {
        var (search, hashes) = (new GuidedSearch(seed), new List<string>());
        for (var round = 0; round < 2; round++)
        {
            var results = search.Draw(GuidedSearch.PlansPerRound).Select(plan => GuidedSearch.Play(plan, ReplicaHooks.None)).ToArray();
            search.Learn(results);
            hashes.AddRange(results.Select(each => $"{each.Run.Hash:x16}"));
        }

        return [.. hashes];
    }
}
