using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Guided;

/// <summary>
/// Searches for protocol states that no run has reached yet. Every second plan is the random one that <see cref="SwarmPlanGenerator"/>
/// creates from the next seed, so the search never needs more than twice as many runs as random testing. The other plans vary one that
/// reached a rare state, or set up a situation that is known to expose bugs.
/// </summary>
/// <remarks>
/// This is coverage-guided fuzzing, with protocol states in place of code branches. The plans depend only on the seed and on the results of
/// earlier rounds, so the plans of one round may run in any order.
/// </remarks>
/// <param name="seed">
/// The first seed of the random plans. Together with the behaviour of the nodes, it also determines the other plans.
/// </param>
public sealed class GuidedSearch(ulong seed)
{
    /// <summary>
    /// The number of plans in a round, half of which are random. A round learns only from earlier rounds, so larger rounds use more cores
    /// but learn more slowly.
    /// </summary>
    public const int PlansPerRound = 20;

    /// <summary>
    /// The search samples this many states and varies a plan that reached the rarest. A larger sample reaches more states, but makes the
    /// runs longer.
    /// </summary>
    private const int StatesToChooseFrom = 5;

    private readonly Prng _prng = new(seed);
    private readonly TellingSituations _situations = new(new Prng(~seed));
    private readonly Dictionary<int, KnownState> _reached = [];

    /// <summary>The states that passing runs have reached, in order of discovery.</summary>
    private readonly List<KnownState> _choices = [];
    private int _drawn;

    /// <summary>The number of states that all runs so far have reached.</summary>
    public int States => _reached.Count;

    /// <summary>The number of runs that reached new states.</summary>
    public int Advances { get; private set; }

    /// <summary>Whether the plan at this index is purely random.</summary>
    /// <param name="index">Its place among all plans of the search, from 0.</param>
    public static bool IsRandom(int index) => index % 2 == 0;

    /// <summary>Generates the next plans. Each has its own seed.</summary>
    public IReadOnlyList<RunPlan> Draw(int count) => [.. Enumerable.Range(0, count).Select(_ => Next())];

    /// <summary>Runs a plan that <see cref="Draw"/> returned.</summary>
    public static (RunResult Run, ReachedStates Reached) Play(RunPlan plan, ReplicaHooks hooks, Coverage? coverage = null)
    {
        var reached = new ReachedStates();
        var run = new SimulatedRun(plan, hooks, coverage) { Cluster = { Stepped = reached.Stepped, Stopped = reached.Stopped } };
        return (run.Play(), reached);
    }

    /// <summary>Records the results of a round, which must be in the order of its plans.</summary>
    public void Learn(IEnumerable<(RunResult Run, ReachedStates Reached)> round)
    {
        foreach (var (run, reached) in round)
        {
            var before = States;
            foreach (var state in reached.All)
                Learn(run, state);
            Advances += States > before ? 1 : 0;
        }
    }

    private void Learn(RunResult run, int reached)
    {
        if (!_reached.TryGetValue(reached, out var state))
            _reached.Add(reached, state = new KnownState());
        state.Runs++;
        if (run.Finding is not null || run.Events >= state.Events)
            return; // Variations of a failing plan would mostly find the same bug again.
        if (state.Plan is null)
            _choices.Add(state);
        (state.Plan, state.Events) = (run.Plan, run.Events);
    }

    private RunPlan Next()
    {
        var index = _drawn++;
        if (IsRandom(index))
            return SwarmPlanGenerator.Of(seed + (ulong)(index / 2));
        return _choices.Count == 0 || _prng.OneIn(2) ? InTellingSituation() : new PlanVariation(_prng).Of(Choose(), _prng.OneIn(2) ? Choose() : DrawRandom());
    }

    /// <summary>Chooses a plan that reached a rare state, and prefers short runs.</summary>
    private RunPlan Choose() =>
        Enumerable.Range(0, StatesToChooseFrom).Select(_ => _prng.Pick(_choices)).MinBy(state => (state.Runs, state.Events))!.Plan!;

    private RunPlan DrawRandom() => SwarmPlanGenerator.Of((ulong)_prng.Between(1, 999_999_999));

    private RunPlan InTellingSituation()
    {
        var plan = DrawRandom();
        plan = (plan with { Clients = DrawClients(plan.Clients) }).Until(_prng.Pick([2_000, 3_000, 6_000]));
        for (var left = _prng.Between(1, 2); left > 0; left--)
            plan = _situations.Into(plan);
        return PlanLimits.Fit(plan);
    }

    private ClientSetup DrawClients(ClientSetup clients) => clients with
    {
        Keys = _prng.Pick([clients.Keys, clients.Keys, 100]),
        OtherPercent = _prng.Pick([0, 20, 50]),
        Pipelined = _prng.Pick([0, 0, 1, 5]),
        SessionCommands = _prng.Pick([0, 0, 1, 10]),
        ValueChars = _prng.Pick([0, 0, 0, 0, 0, 1_200]), // 1,200 exceeds the smallest log segment. It is rare because it is slow.
    };

    private sealed class KnownState
    {
        public int Runs { get; set; }

        /// <summary>The plan of the shortest passing run that reached it; null if there is none.</summary>
        public RunPlan? Plan { get; set; }

        /// <summary>The number of events of that run.</summary>
        public long Events { get; set; } = long.MaxValue;
    }
}
