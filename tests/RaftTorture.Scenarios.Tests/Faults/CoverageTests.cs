using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Lockstep;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Scenarios.Tests.Fakes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Faults;

public sealed class CoverageTests
{
    private static readonly Plan Default = new() { Seed = 1, World = WorldCatalog.Netns, RateHz = 20 };

    [Test]
    public void A_long_run_builds_its_situations_and_names_rules_that_exist()
    {
        var rows = new ObedientCluster(Default with { TimeLimitSeconds = 120 }).Run();

        Assert.That(rows.Where(row => row.Built > 0).Select(row => row.Name), Is.SupersetOf(new[] { "paused leader", "blackout", "return" }));
        Assert.That(rows.Select(row => row.WhyNot is null), Is.EqualTo(rows.Select(row => row.Built > 0)));
        Assert.That(rows.SelectMany(row => row.Rules).Distinct(), Is.Not.Empty.And.SubsetOf(Rule.All.Select(rule => rule.Name)));
    }

    [Test]
    public void A_situation_is_not_built_by_a_fault_that_was_not_confirmed()
    {
        var rows = new ObedientCluster(Default) { Unconfirmed = FaultKind.Pause }.Run();

        var paused = rows.Single(row => row.Name == "paused leader");
        Assert.That((paused.Begun > 0, paused.Built), Is.EqualTo((true, 0)));
        Assert.That(paused.WhyNot, Does.StartWith("began, but"));
    }

    [Test]
    public void A_leader_that_is_never_replaced_was_not_lost()
    {
        var lost = new ObedientCluster(Default) { Elects = false }.Run()[0];

        Assert.That((lost.Name, lost.Begun, lost.Built), Is.EqualTo(("lost leader", 1, 0)));
    }

    [Test]
    public void A_guessed_leader_does_not_count()
    {
        var lost = new ObedientCluster(Default) { ReportsLeader = false }.Run()[0];

        Assert.That((lost.Begun > 0, lost.Built), Is.EqualTo((true, 0)));
        Assert.That(lost.WhyNot, Does.Contain("add 'leader' to the target file"));
    }

    [TestCase("netns", "deposed leader", "the run ended before its turn: increase --time-limit, or run more seeds with --test-count")]
    [TestCase("netns", "paused leader", "needs the family pause: add it to --nemesis")]
    [TestCase("netns", "transfers", "needs the family transfer: add 'transfer' under 'operator' in the target file")]
    [TestCase("netns", "disk", "needs the family disk: no loop device: run as root")]
    [TestCase("local", "disk", "needs the family disk: use --world netns, as root")]
    public void A_run_without_time_says_how_to_get_each_situation(string world, string situation, string whyNot)
    {
        var rows = new ObedientCluster(Default with { World = world, Nemesis = ["paced", "partition"], TimeLimitSeconds = 0 }).Run();

        Assert.That(rows.Select(row => row.Built), Is.All.Zero);
        Assert.That(rows.Single(row => row.Name == situation).WhyNot, Is.EqualTo(whyNot));
    }

    [Test]
    public void The_receipts_of_an_earlier_run_show_only_what_began()
    {
        string[] causes = ["blackout", "blackout", "lost leader", "blackout"];
        var receipts = causes.Select((cause, at) => new Receipt(FaultKind.Kill, "kill", "n1", false, true, "", at, at) { Cause = cause });
        var record = new RunRecord(Default, [], [.. receipts], [], [], new Verdict("run", Validity.Valid, ""), []);

        var begun = Coverage.For(record).Where(row => row.WhyNot is null).Select(row => (row.Name, row.Begun, row.Built));

        Assert.That(begun, Is.EquivalentTo(new (string, int, int?)[] { ("lost leader", 1, null), ("blackout", 2, null) }));
        Assert.That(Coverage.For(record with { Plan = Default with { Nemesis = ["kill"] } }), Is.Empty);
    }

    [Test]
    public void A_situation_names_its_rules()
    {
        Assert.That(Coverage.RulesOf("restarted voters"), Does.Contain("durable-vote"));
        Assert.That(Coverage.RulesOf(ReplicaExam.Examination), Is.Empty);
    }

    /// <summary>Runs a paced plan. A node serves while it reaches the leader, and a lost leader is replaced after a fixed time.</summary>
    private sealed class ObedientCluster(Plan plan)
    {
        private const long StepNs = 10_000_000, ElectionNs = 300_000_000;

        private readonly List<Receipt> _receipts = [];
        private ClusterView _view = ClusterView.Nothing;
        private ElectionObserved _election = new("n1", 1, 0);
        private long _nowNs, _ledNs;

        public FaultKind? Unconfirmed { get; init; }

        public bool Elects { get; init; } = true;

        public bool ReportsLeader { get; init; } = true;

        public ImmutableArray<SituationCoverage> Run()
        {
            var run = ScheduleCatalog.Create(plan).Start(WorkloadCatalog.Create(plan, new PlainData()), new(ReportsLeader));
            var free = Enumerable.Range(0, plan.Concurrency).ToList();
            for (var serial = 0; Inject(run.Faults); _nowNs += StepNs)
            {
                Elect();
                for (var left = 5; left > 0 && run.Load.Next(new(_nowNs, serial++, free)) is Step<Operation>.Emit sent; left--)
                {
                    var serves = _ledNs == _nowNs && Reaches(plan.Nodes[sent.Worker % plan.Nodes.Length], _election.Node);
                    run.Load.Observe(new(sent.Worker, sent.Item, serves ? new Completion.Ok(sent.Item.Value) : new Completion.Fail("no")));
                    free.Remove(sent.Worker);
                    free.Add(sent.Worker);
                }
            }

            return run.Coverage(_receipts, kind => kind switch
            {
                FaultKind.Disk => "no loop device: leave disk out of --nemesis, or run as root",
                FaultKind.Transfer => "no command",
                _ => null,
            });
        }

        private void Elect()
        {
            if (HasMajority(_election.Node))
                _ledNs = _nowNs;
            else if (Elects && _nowNs - _ledNs >= ElectionNs && plan.Nodes.FirstOrDefault(HasMajority) is { } next)
                (_election, _ledNs) = (new(next, _election.Term + 1, _nowNs), _nowNs);
            if (!ReportsLeader)
                return;
            _view = _view with
            {
                Leader = _election.Node,
                IsLeaderless = _ledNs < _nowNs,
                Primaries = _ledNs < _nowNs ? [] : [_election.Node],
                Observations = new() { Election = _election, Elections = _election.Term },
            };
        }

        private bool HasMajority(string node) => plan.Nodes.Count(other => Reaches(node, other)) > plan.Nodes.Length / 2;

        private bool Reaches(string from, string to) =>
            !_view.InForce.Any(fault => fault.Kind.StopsNodes() && fault.Holds.Intersect([from, to]).Any())
            && _view.InForce.OfType<Fault.Partition>().LastOrDefault()?.Cut.Contains(new(from, to)) != true;

        /// <returns>Whether the schedule goes on.</returns>
        private bool Inject(IGenerator<Fault> faults)
        {
            var step = _nowNs == 0 ? null : faults.Next(new(_nowNs, 0, [0]) { Cluster = _view });
            if (step is not Step<Fault>.Emit { Item: var fault } emit)
                return step is not Step<Fault>.Done;
            var inForce = _view.InForce.RemoveAll(other => fault.Equals(other.Heal));
            _view = _view with { InForce = fault.Heal is null ? inForce : inForce.Add(fault) };
            _receipts.Add(new(fault.Kind, fault.F, fault.Description, fault.IsHeal, fault.Kind != Unconfirmed, "", _nowNs, _nowNs)
            {
                Cause = emit.Cause?.Name,
            });
            return true;
        }
    }
}
