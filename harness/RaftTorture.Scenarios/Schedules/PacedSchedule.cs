using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Schedules;

/// <summary>Takes the cluster through <see cref="Situations"/> in the seed's order, each step when the last had its effect.</summary>
internal sealed class PacedSchedule(Plan plan) : IGeneratedSchedule
{
    public ImmutableArray<FaultKind> Kinds => NemesisCatalog.Kinds(plan);

    public string Description => string.Join(' ', plan.Nemesis);

    public Verdict Judge(IReadOnlyList<Receipt> receipts) => FaultsVerdict.CheckPaced(Kinds, receipts);

    public ScheduleRun Start(Workload workload, ClusterTraits cluster)
    {
        var scene = new Scene(plan, new PacedLoad(plan, workload), cluster);
        var random = new SeededRandom(plan.Seed).Fork(PlanDefaults.Paced);
        return new(scene.Load, new Script(scene, Moves(scene, random), (long)(plan.TimeLimitSeconds * 1e9)), () => scene.PollNs)
        {
            Progress = () => scene.Progress,
            Coverage = (receipts, whyUnsupported) => Coverage.Count(scene, receipts, whyUnsupported),
            Exam = new ReplicaExam(scene, random, mayCrash: true),
        };
    }

    private static IEnumerable<Move> Moves(Scene scene, SeededRandom random)
    {
        var absentSinceNs = 0L;
        foreach (var (number, situation) in Order(scene.Plan, random.Fork("order")).Index())
        {
            if (scene.HasOutage)
                yield break;
            if (situation is not null && !situation.IsPossible(scene))
                continue;
            yield return scene.HealAll();
            yield return scene.AwaitService();
            if (scene.Absence is null)
                absentSinceNs = scene.NowNs;
            else if (scene.Spare < 1 || scene.NowNs - absentSinceNs >= Situations.AbsenceNs(scene))
                yield return new Move.Call(EndAbsence(scene, absentSinceNs, random.Fork("return").Fork(number)));
            yield return scene.AwaitLeader(scene.Up, 4);
            if (situation is null || scene.Spare < 1 || scene.HasOutage)
            {
                yield return scene.Rest(1);
                continue;
            }

            scene.Begin(situation, random.Fork(number));
            yield return new Move.Call(situation.Moves(scene));
        }
    }

    private static IEnumerable<Move> EndAbsence(Scene scene, long sinceNs, SeededRandom random)
    {
        yield return new Move.Wait(() => scene.NowNs >= sinceNs + Situations.AbsenceNs(scene), long.MaxValue);
        scene.Begin(Situations.Return, random);
        yield return new Move.Call(Situations.Return.Moves(scene));
        yield return scene.HealAll();
        yield return scene.AwaitService();
    }

    /// <summary>
    /// First a lost leader, which measures the election. Then all situations, each once before any comes again; null is a rest between
    /// rounds.
    /// </summary>
    private static IEnumerable<Situation?> Order(Plan plan, SeededRandom random)
    {
        yield return Situations.LostLeader;
        while (true)
        {
            foreach (var situation in Situations.For(plan).OrderBy(situation => random.Fraction() * (situation.IsEarly ? 1 : 3)))
                yield return situation;
            yield return null;
        }
    }
}
