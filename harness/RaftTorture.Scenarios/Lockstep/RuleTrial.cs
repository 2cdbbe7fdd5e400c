using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Lockstep;

/// <summary>One run of a rule's scenario on a new cluster: learn its times, build the situation, audit.</summary>
internal sealed class RuleTrial(Rule rule, Plan plan, ILockstepCluster cluster)
{
    private int _guesses = 1;
    private bool _hasBegun;
    private Verdict? _situation, _finding;

    public Conductor Conductor { get; } = new(cluster, plan.Nodes, plan.Seed) { LivenessNs = (long)(plan.LivenessSeconds * 1e9) };

    /// <summary>All nodes at the start of the scenario, the leader first.</summary>
    public Member[] Nodes { get; private set; } = [];

    /// <summary>The verdict of a trial that need not start, because the rule needs something that is missing.</summary>
    public static Verdict Untestable(string need) => NotBuilt(need) with { Facts = [RuleOutcome.Untestable] };

    /// <summary>What is known so far, also if <see cref="Run"/> was ended by an exception.</summary>
    public IEnumerable<Verdict> Verdicts(string clockMethod)
    {
        var situation = _situation ?? NotBuilt("the run ended early");
        KeyValuePair<string, string>[] facts =
        [
            .. _hasBegun ? [RuleOutcome.Reached] : Array.Empty<KeyValuePair<string, string>>(),
            new(RuleOutcome.Clocks, clockMethod),
            new(RuleOutcome.Times, $"heartbeat {Conductor.HeartbeatNs / 1e6:0} ms, election {Conductor.ElectionNs / 1e6:0} ms"
                + (Conductor.ReactionNs > 0 ? $", {Conductor.ReactionNs / 1e6:0} ms to act on a message" : "")),
        ];
        return new[] { situation with { Facts = [.. situation.Facts, .. Nodes.Length > 0 ? facts : []] }, _finding }.OfType<Verdict>();
    }

    /// <summary>Chooses what cannot be known from outside. Consecutive trials go through all combinations.</summary>
    public T Guess<T>(params T[] choices)
    {
        var choice = choices[(plan.Trial ?? 0) / _guesses % choices.Length];
        _guesses *= choices.Length;
        return choice;
    }

    /// <summary>Marks the moment from which the rule is put to the test. A failure before it is not one of this rule.</summary>
    public void BeginTest() => _hasBegun = true;

    /// <summary>Takes that back, because it has turned out that the situation is not the rule's.</summary>
    public void CancelTest() => _hasBegun = false;

    public void Run()
    {
        try
        {
            Conductor.LearnTimes();
            Nodes = Conductor.BeginScenario(isReversed: plan.Trial / rule.Variants % 2 == 1);
            if (rule.WhyUntestable(Conductor) is { } missing)
            {
                _situation = Untestable(missing);
                return;
            }

            var built = Build();
            _situation = built.Validity == Validity.Valid ? NotBuilt("the audit did not end") : built;
            var gap = Conductor.Audit();
            _situation = built.Validity == Validity.Valid && gap is not null ? NotBuilt(WithConnections($"in the audit, {gap}")) : built;
            _finding = new Verdict(LivenessVerdict.Name, Validity.Valid, "the cluster served again when all traffic was delivered");
        }
        catch (BrokenElectionException broken)
        {
            _situation = _hasBegun ? new Verdict(RuleOutcome.Situation, Validity.Valid, "built") : NotBuilt("a finding came first");
            _finding = new Verdict(RuleOutcome.Elections, Validity.Invalid, broken.Message);
        }
        catch (NoServiceException stuck)
        {
            // A cluster that has never served is probably described wrongly, and stopped processes disturb the timers of a sound one.
            var isFinding = Nodes.Length > 0 && cluster.Abilities.OwnsClocks;
            var why = WithConnections(stuck.Message);
            if (Conductor.NeverReconnected)
                CancelTest();
            _situation = NotBuilt(why);
            _finding = new Verdict(LivenessVerdict.Name, isFinding ? Validity.Invalid : Validity.Unknown, why);
        }
    }

    private static Verdict NotBuilt(string why) => new(RuleOutcome.Situation, Validity.Unknown, why);

    /// <summary>Scenarios lose messages by ending connections, so a system that does not connect again fails whatever the rule.</summary>
    private string WithConnections(string failure) =>
        Conductor.NeverReconnected ? $"no node connected again after a connection had ended: {failure}" : failure;

    private Verdict Build()
    {
        try
        {
            return new Verdict(RuleOutcome.Situation, Validity.Valid, rule.Scenario(this));
        }
        catch (NotBuiltException failed)
        {
            Conductor.Say($"The scenario ends here: {failed.Message}.");
            return failed.IsNeed ? Untestable(failed.Message) : NotBuilt(failed.Message);
        }
    }
}

/// <summary>What the verdict of a trial says about its rule.</summary>
/// <param name="Why">The finding, the evidence that the situation was built, or the move that failed.</param>
public sealed record RuleOutcome(RuleState State, string Why)
{
    /// <summary>The part of the verdict that says whether the situation was built.</summary>
    public const string Situation = "situation";

    /// <summary>The part that is present if the nodes' own reports break a rule of elections.</summary>
    public const string Elections = "elections";

    /// <summary>Facts of that part.</summary>
    public const string Clocks = "clocks", Times = "times";

    /// <summary>The fact of a rule that needs something that the system, its description or the machine lacks.</summary>
    public static readonly KeyValuePair<string, string> Untestable = new("untestable", "yes");

    internal static readonly KeyValuePair<string, string> Reached = new("reached the test", "yes");

    public static RuleOutcome From(Verdict trial)
    {
        var situation = trial.Parts.FirstOrDefault(part => part.Checker == Situation);
        return trial.Validity switch
        {
            Validity.Invalid when situation?.Facts.Contains(Reached) is true => new(RuleState.Broken, trial.Summary),
            Validity.Invalid => new(RuleState.FailedEarlier, trial.Summary),
            Validity.Valid when situation is not null => new(RuleState.Held, situation.Summary),
            _ when situation?.Facts.Contains(Untestable) is true => new(RuleState.Untestable, situation.Summary),
            _ => new(RuleState.NotTested, situation is { Validity: Validity.Unknown } ? situation.Summary : trial.Summary),
        };
    }
}

/// <summary>In the order of precedence: a rule has the last state that one of its trials has.</summary>
public enum RuleState
{
    NotTested,
    Untestable,
    Held,

    /// <summary>The system failed before the scenario had reached the rule, so another mistake is to blame.</summary>
    FailedEarlier,
    Broken,
}
