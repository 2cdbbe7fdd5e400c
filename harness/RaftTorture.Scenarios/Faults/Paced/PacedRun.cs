using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Faults.Paced;

/// <summary>
/// The load and the faults of a run with the nemesis <c>paced</c>. It takes the cluster through <see cref="Situations"/> in the seed's
/// order, each step as soon as the last one had its effect. At the end it restarts the nodes and reads each of them as the leader.
/// </summary>
/// <remarks>
/// It is for one run. <see cref="Load"/> must run beside each of its generators of faults, which run one after the other.
/// A plan's scenario takes the place of the situations. It has the same load, and no faults but its own, also at the end.
/// </remarks>
public sealed class PacedRun
{
    /// <summary>The name of the nemesis.</summary>
    public const string Name = "paced";

    /// <summary>The name of the verdict on liveness during faults.</summary>
    public const string ProgressName = "progress";

    /// <summary>The cause in the receipts of the faults that only serve to read the replicas.</summary>
    public const string Examination = "examination of replicas";

    /// <summary>Enough clients that some are free while others hang in requests to a leader that was cut off.</summary>
    private const int ClientsPerNode = 8;

    /// <summary>The families that it uses unless the plan names some. Every Raft must survive them.</summary>
    public static readonly ImmutableArray<FaultKind> DefaultKinds =
    [
        FaultKind.Partition, FaultKind.Kill, FaultKind.Pause, FaultKind.Packet, FaultKind.Clock, FaultKind.Power, FaultKind.Disk,
        FaultKind.Transfer, FaultKind.Snapshot,
    ];

    private readonly Scene _scene;
    private readonly SeededRandom _random;

    public PacedRun(Plan plan, Workload workload, ClusterTraits traits)
    {
        _scene = new Scene(plan, new PacedLoad(plan, workload), traits);
        _random = new SeededRandom(plan.Seed).Fork(Name);
    }

    /// <summary>The operations of the clients, at the plan's rate. Endless.</summary>
    public IGenerator<Operation> Load => _scene.Load;

    /// <summary>How often the nodes should be asked who leads, at the moment.</summary>
    public long PollNs => _scene.PollNs;

    /// <summary>Whether a healthy majority served whenever that was required; null if that was never required during a fault.</summary>
    public Verdict? Progress => HasScenario && !_scene.HasOutage ? null : _scene.Progress;

    /// <summary>How long the keys of one replica are read at most: a thirtieth of the fault phase, as each is read twice.</summary>
    public long ReadBudgetNs => (long)(Math.Max(0.5, _scene.Plan.TimeLimitSeconds / 30) * 1e9);

    /// <summary>Whether <see cref="CrashAll"/> does anything.</summary>
    public bool CanCrash => _scene.CanCrash && !HasScenario;

    /// <summary>Whether the replicas can be examined at the end. A scenario may have a cluster or a world in which they cannot.</summary>
    public bool CanExamine => !NemesisValidation.PacedConflicts(_scene.Plan).Any();

    private bool HasScenario => !_scene.Plan.Scenario.IsEmpty;

    public static bool IsPaced(Plan plan) => plan.Nemesis.Contains(Name);

    /// <summary>Whether a plan is run by this class: it is paced, or has a scenario.</summary>
    public static bool HasPacedLoad(Plan plan) => IsPaced(plan) || !plan.Scenario.IsEmpty;

    /// <summary>The number of clients on the command line without <c>--concurrency</c>, whether the plan is paced or not.</summary>
    public static int DefaultConcurrency(Plan plan) => (HasPacedLoad(plan) ? ClientsPerNode : 1) * plan.Nodes.Length;

    /// <summary>
    /// Names the families of a plan that says only <c>paced</c>: those that work here. So its file repeats the same schedule.
    /// </summary>
    /// <param name="isAvailable">Whether the world, the machine and the system have a family.</param>
    /// <returns>The same plan if it names families, or if none is available.</returns>
    public static Plan WithFamilies(Plan plan, Func<FaultKind, bool> isAvailable) => NamesNoFamily(plan)
        ? plan with { Nemesis = [Name, .. NemesisCatalog.Kinds(plan).Where(isAvailable).Select(kind => kind.Word())] }
        : plan;

    /// <summary>Whether a plan says only <c>paced</c>, perhaps with custom faults.</summary>
    internal static bool NamesNoFamily(Plan plan) => plan.Nemesis.Remove(NemesisCatalog.Custom) is [Name];

    /// <summary>The faults of the fault phase. They end at its time limit, or at an outage, and may leave faults in force.</summary>
    public IGenerator<Fault> Faults() => HasScenario
        ? new Script(_scene, new ScenarioScript(_scene, _random).Moves())
        : new Script(_scene, SituationMoves(), (long)(_scene.Plan.TimeLimitSeconds * 1e9));

    /// <summary>
    /// Crashes all nodes at once, by a power cut if the run has them. Nothing if it has no kills either. Leaves them down.
    /// </summary>
    public IGenerator<Fault> CrashAll() => new Script(_scene, CanCrash ? CrashAllMoves() : []);

    /// <summary>Ends the workload, makes each of the nodes the leader in turn, and reads keys from it. May leave faults in force.</summary>
    /// <param name="nodes">Empty to read from any node.</param>
    /// <param name="keys">The keys of the history.</param>
    /// <param name="examined">Told of each node that answered: its name, the number of keys that it answered, and that of all keys.</param>
    public IGenerator<Fault> ReadReplicas(IReadOnlyList<string> nodes, IReadOnlyList<string> keys, Action<string, int, int> examined)
    {
        _scene.IsLoadOver = true;
        _scene.EndScript();
        return new Script(_scene, ReadMoves([.. nodes], [.. ContendedKeys(keys)], examined));
    }

    /// <summary>
    /// The keys of the history that may have a value, those that most likely show a mistake first. Not while the load runs.
    /// </summary>
    public IEnumerable<string> ByRisk(IReadOnlyList<string> keys) => _scene.Load.KeysByRisk(0).Concat(ContendedKeys(keys));

    private static IEnumerable<string> ContendedKeys(IEnumerable<string> keys) => keys.Where(key => !MixedWorkload.IsWrittenOnce(key));

    private IEnumerable<Move> SituationMoves()
    {
        var absentSinceNs = 0L;
        foreach (var (number, situation) in Order().Index())
        {
            if (_scene.HasOutage)
                yield break;
            if (situation is not null && !situation.IsPossible(_scene))
                continue;
            yield return _scene.HealAll();
            yield return _scene.AwaitService();
            if (_scene.Absence is null)
                absentSinceNs = _scene.NowNs;
            else if (_scene.Spare < 1 || _scene.NowNs - absentSinceNs >= Situations.AbsenceNs(_scene))
                yield return new Move.Call(EndAbsence(absentSinceNs + Situations.AbsenceNs(_scene), number));
            yield return _scene.AwaitLeader(_scene.Up, 4);
            if (situation is null || _scene.Spare < 1 || _scene.HasOutage)
            {
                yield return _scene.Rest(1);
                continue;
            }

            _scene.Begin(situation.Name, _random.Fork(number));
            yield return new Move.Call(situation.Moves(_scene));
        }
    }

    private IEnumerable<Move> EndAbsence(long endNs, int number)
    {
        yield return new Move.Wait(() => _scene.NowNs >= endNs, long.MaxValue);
        _scene.Begin("return", _random.Fork("return").Fork(number));
        yield return new Move.Call(Situations.EndAbsence(_scene));
        yield return _scene.HealAll();
        yield return _scene.AwaitService();
    }

    /// <summary>
    /// First a lost leader, which measures the election. Then all situations, each once before any comes again; null is a rest between
    /// rounds.
    /// </summary>
    private IEnumerable<Situation?> Order()
    {
        yield return Situations.LostLeader;
        var random = _random.Fork("order");
        while (true)
        {
            foreach (var situation in Situations.For(_scene.Plan).OrderBy(situation => random.Fraction() * (situation.IsEarly ? 1 : 3)))
                yield return situation;
            yield return null;
        }
    }

    private IEnumerable<Move> CrashAllMoves()
    {
        _scene.Begin(Examination, _random.Fork(Examination));
        if (_scene.Has(FaultKind.Power))
            yield return new Fault.CutPower(_scene.Up);
        else if (_scene.Has(FaultKind.Kill))
            yield return new Fault.Kill(_scene.Up);
    }

    private IEnumerable<Move> ReadMoves(List<string> left, IReadOnlyList<string> keys, Action<string, int, int> examined)
    {
        _scene.Absence = null;
        _scene.Begin(Examination, _random.Fork(Examination));
        if (left.Count == 0 || !_scene.ReportsLeader)
        {
            yield return _scene.Read(new Audit(null, 0, keys), ReadBudgetNs);
            yield break;
        }

        // A node may win that was read already, or lose the lead before it is read. So each gets a second attempt.
        // The last leader stays cut off until the next election. It is behind then, and cannot win that.
        foreach (var wanted in left.Concat(left).ToArray())
        {
            if (!left.Contains(wanted))
                continue;
            if (_scene.Up.Count(node => _scene.LeaderAmong([node]) is not null) != 1)
            {
                yield return _scene.HealAll();
                yield return _scene.AwaitLeader(_scene.Up);
            }

            if (_scene.LeaderAmong(left) is { } first)
                yield return new Move.Call(ReadLeader(first));
            if (left.Contains(wanted) && !HasScenario)
                yield return _scene.Elect(wanted);
            if (_scene.LeaderAmong(left) is { } elected)
                yield return new Move.Call(ReadLeader(elected));
        }

        IEnumerable<Move> ReadLeader(string leader)
        {
            var audit = new Audit(leader, 0, keys);
            yield return _scene.Read(audit, ReadBudgetNs);
            if (audit.Read > 0 && left.Remove(leader))
                examined(leader, audit.Read, audit.Total);
        }
    }
}
