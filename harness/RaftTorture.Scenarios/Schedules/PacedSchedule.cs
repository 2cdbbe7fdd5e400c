using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Schedules;

/// <summary>
/// Takes the cluster through the <see cref="Situations"/> in an order that the seed chooses. Each step waits for the effect of the last.
/// </summary>
internal sealed class PacedSchedule(Plan plan) : IGeneratedSchedule
{
    /// <summary>
    /// The number of groups that the situations are split into. This many consecutive seeds together begin with all of them.
    /// </summary>
    private const int Shares = 5;

    /// <summary>A cheap situation is repeated after this many others.</summary>
    private const int CheapEvery = 5;

    /// <summary>The situations with which a run begins, so that even a short one has a partition, a crash and clock skew.</summary>
    private static readonly Situation[] Opening = [Situations.LostLeader, Situations.CrashedLeader, Situations.PausedLeader];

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
        foreach (var (number, situation) in Order(scene, random.Fork("order")).Index())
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
    /// Orders the situations. The <see cref="Opening"/> comes first, and its lost leader measures an election. All others follow, each
    /// once before any is repeated, with the cheap ones in between. Null is a pause between rounds.
    /// </summary>
    /// <remarks>
    /// The situations are split into groups, and each seed begins with its own group. Consecutive seeds therefore complement each other,
    /// however few situations a run gets through. If the plan defers some situations, the run begins with all the others instead.
    /// </remarks>
    private static IEnumerable<Situation?> Order(Scene scene, SeededRandom random)
    {
        Situation[] cheap = [Situations.NewLeader, Situations.PausedLeader];
        var possible = Situations.For(scene.Plan).Where(each => each.IsPossible(scene)).OrderBy(each => each.Urgency).ToList();
        var share = ((scene.Plan.Seed % Shares) + Shares) % Shares;
        var own = possible.Except(Opening)
            .Where((each, index) => scene.Plan.DeferredSituations is { } later ? !later.Contains(each.Name) : index % Shares == share)
            .ToList();
        foreach (var situation in Opening.Concat(Shuffled(own)))
            yield return situation;
        var count = 0;
        for (var round = possible.Except([.. Opening, .. own]); ; round = possible)
        {
            foreach (var situation in Shuffled(round))
            {
                yield return situation;
                if (++count % CheapEvery == 0)
                    yield return cheap[count / CheapEvery % cheap.Length];
            }

            yield return null;
        }

        IEnumerable<Situation> Shuffled(IEnumerable<Situation> situations) => random.Shuffle(situations).OrderBy(each => each.Urgency);
    }
}
