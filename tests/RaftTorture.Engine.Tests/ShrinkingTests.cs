using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Shrinking;
using RaftTorture.Running.Files;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Tests;

/// <summary>Tests the shrinking of real-time runs, with a predicate in place of a cluster.</summary>
public sealed class ShrinkingTests : IDisposable
{
    private readonly Store _store = new();
    private readonly List<Trial> _tried = [];

    public void Dispose() => _store.Dispose();

    [Test]
    public async Task Only_the_faults_and_clients_that_the_failure_needs_are_left()
    {
        var shrunk = await ShrinkAsync(plan => Needs(plan, "kill n2", "pause n5") && plan.Concurrency > 5);

        Assert.That(Faults(shrunk!.Plan), Is.EqualTo(new[] { "kill n2", "pause n5" }));
        Assert.That((shrunk.Size, $"{shrunk.Rate}", shrunk.IsSmallest), Is.EqualTo(("2 of 10 faults", "10 of 10", true)));
        Assert.That((shrunk.Plan.Concurrency, shrunk.Plan.KeyCount, shrunk.Plan.Scenario[^1]), Is.EqualTo((15, 1, "wait 500ms")));
        Assert.That(PlanYaml.Write(PlanYaml.Parse(shrunk.Yaml)), Is.EqualTo(PlanYaml.Write(shrunk.Plan)));
        Assert.That(PlanValidation.Problems(shrunk.Plan), Is.Empty);
    }

    [Test]
    public async Task An_intermittent_failure_gets_a_longer_scenario_and_its_rate_is_measured_on_new_runs()
    {
        var shrunk = await ShrinkAsync(plan => Needs(plan, "pause n5") && _tried.Count % (plan.TimeLimitSeconds < 60 ? 2 : 5) != 0);

        Assert.That((Faults(shrunk!.Plan).Single(), shrunk.Plan.Scenario[^1]), Is.EqualTo(("pause n5", "repeat")));
        Assert.That((shrunk.Plan.TimeLimitSeconds, shrunk.Rate), Is.EqualTo((60.0, new Lockstep.FailureRate(8, 10))));
        Assert.That(_tried.TakeLast(10).Where(trial => trial.IsMeasurement).DistinctBy(trial => trial.Plan.Seed).Count(), Is.EqualTo(10));
    }

    [Test]
    public async Task A_failure_that_needs_no_fault_shrinks_to_zero_faults()
    {
        var shrunk = await ShrinkAsync(_ => true);

        Assert.That((shrunk!.Size, shrunk.Sentence), Is.EqualTo(("0 of 10 faults", "No fault is needed.")));
        Assert.That(_tried.SelectMany(trial => Faults(trial.Plan)), Is.Empty);
    }

    [Test]
    public async Task A_fault_that_only_makes_a_failure_more_likely_is_reported_as_such()
    {
        var shrunk = await ShrinkAsync(plan => _tried.Count == 1 || Needs(plan, "pause n5"));

        Assert.That(shrunk!.Sentence, Does.StartWith("Pause n5").And.EndWith("the faults only make it more likely."));
    }

    [Test]
    public async Task The_shrunk_plan_names_its_target_file_from_any_directory()
    {
        var file = Path.Combine(Directory.CreateDirectory(_store.Root).FullName, "my-raft.yaml");
        File.WriteAllText(file, "");

        var shrunk = await ShrinkAsync(_ => true, system: Path.GetRelativePath(".", file));

        Assert.That(PlanYaml.Parse(shrunk!.Yaml).System, Is.EqualTo(file));
    }

    [Test]
    public async Task A_single_chance_failure_gives_no_shrunk_plan() => Assert.That(await ShrinkAsync(_ => _tried.Count == 1), Is.Null);

    [Test]
    public async Task An_interrupted_search_has_a_result_and_resumes_without_repeating_a_run()
    {
        using var interrupt = new CancellationTokenSource();
        var first = await ShrinkAsync(plan => Fails(plan, _tried.Count == 12 ? interrupt.Cancel : () => { }), interrupt: interrupt.Token);
        var second = await ShrinkAsync(plan => Needs(plan, "kill n2"));
        var runs = _tried.Count;
        File.Delete(Path.Combine(_store.Root, "trials.jsonl"));
        await ShrinkAsync(plan => Needs(plan, "kill n2"));

        Assert.That((first!.IsSmallest, first.Rate.Runs, second!.IsSmallest, second.Faults), Is.EqualTo((false, 0, true, 1)));
        Assert.That(runs, Is.EqualTo(_tried.Count - runs), "as many as without the interruption");

        static bool Fails(Plan plan, Action meanwhile)
        {
            meanwhile();
            return Needs(plan, "kill n2");
        }
    }

    [Test]
    public async Task No_run_starts_that_would_end_after_the_budget()
    {
        Assert.That(await ShrinkAsync(_ => true, secondsPerRun: 1e9), Is.Null);
        Assert.That(_tried, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task A_run_records_its_faults_so_that_they_can_be_applied_again()
    {
        var plan = Store.Quick with { Scenario = ["pause n2", "kill n3 n4", "heal pause", "heal"], RateHz = 500 };
        var cluster = new MemoryCluster { TellsStatus = false };

        await _store.TestRunOf(plan, cluster).RunAsync(CancellationToken.None);

        Assert.That(cluster.Applied.Select(fault => fault.F), Is.EqualTo(new[] { "pause", "kill", "resume", "start" }));
        var record = RunDirectory.Load(Path.Combine(_store.Root, "latest"));
        var steps = new RecordedFaults(plan.Nodes, record.Receipts, []).Scenario([0, 1]).Where(step => step is not ScenarioStep.Wait);
        Assert.That(steps.Select(step => step.Text), Is.EqualTo(new[] { "pause n2", "kill n3 n4", "heal pause", "heal kill" }));
    }

    private static bool Needs(Plan plan, params string[] steps) => steps.All(plan.Scenario.Contains);

    private static IEnumerable<string> Faults(Plan plan) => ScenarioStep.FaultsOf(plan).Select(FaultText.Write);

    /// <summary>Shrinks a run that killed, and then paused, each of five nodes in turn.</summary>
    private Task<ShrunkRun?> ShrinkAsync(
        Func<Plan, bool> fails, double secondsPerRun = 0, string system = Plan.ReferenceSystem, CancellationToken interrupt = default)
    {
        var plan = PlanYaml.Parse("{seed: 1, nemesis: [paced], workload: mixed}") with { System = system };
        Fault[] faults = [.. plan.Nodes.Select(node => new Fault.Kill([node])), .. plan.Nodes.Select(node => new Fault.Pause([node]))];
        var receipts = faults.SelectMany(fault => (Fault[])[fault, fault.Heal!]).Select((fault, second) =>
            new Receipt(fault.Kind, fault.F, fault.Description, fault.IsHeal, true, "", second * 1_000_000_000L, second * 1_000_000_000L)
            {
                HealedBy = fault.Heal?.Description,
                Step = fault.IsHeal ? null : FaultText.Write(fault),
            });
        var verdict = Verdict.Compose("run", [new("liveness", Validity.Invalid, "n1 did\nnot catch up")]);
        var failed = new RunRecord(plan, [], [.. receipts], [], [new(Phase.Heal, 20_000_000_000)], verdict, []);
        var trials = new ShrinkTrials(_store.Root, new JobPool(1, _ => { }), (trial, _) =>
        {
            _tried.Add(trial);
            return Task.FromResult<(TrialResult?, Overload)>((new(trial.Key, fails(trial.Plan), secondsPerRun), Overload.None));
        });
        return new RunShrinker(failed, trials, _ => { }).ShrinkAsync(TimeSpan.FromDays(1), interrupt);
    }
}
