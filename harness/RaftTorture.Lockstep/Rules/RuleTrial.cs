using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.TrialResult;

namespace RaftTorture.Lockstep;

/// <summary>One run of a rule's scenario on a new cluster. What the scenario states here is its only evidence.</summary>
/// <param name="isBaseline">Whether the scenario leaves out its decisive action, to show whether a failure needs it.</param>
internal sealed class RuleTrial(Rule rule, Plan plan, ILockstepCluster cluster, SystemProfile known, bool isBaseline = false)
    : SteppedTrial(plan, cluster, known)
{
    private readonly int _number = plan.Trial ?? 0;
    private readonly List<string> _observations = [], _controls = [];
    private string? _missing, _ruledOut;

    /// <summary>All nodes at the start of the scenario, the leader first.</summary>
    public Member[] Nodes { get; private set; } = [];

    /// <summary>How many trials of its variant come before it.</summary>
    public int Attempt => _number / rule.Variants;

    /// <summary>False in a baseline, which leaves out the decisive action.</summary>
    public bool TakesDecisiveAction => !isBaseline;

    /// <summary>The conductor, and the first three nodes.</summary>
    public void Deconstruct(out Conductor conductor, out Member leader, out Member second, out Member third) =>
        (conductor, leader, second, third) = (Conductor, Nodes[0], Nodes[1], Nodes[2]);

    /// <summary>Chooses by the trial's variant. There is one choice for each of the rule's <see cref="Rule.Cases"/>.</summary>
    public T Variant<T>(params T[] choices) => choices[_number % rule.Variants];

    /// <summary>Marks the moment from which a failure is blamed on the rule.</summary>
    public void BeginTest() => (HasBegun, Conductor.IsAtDecisiveStep) = (true, true);

    /// <summary>
    /// Undoes <see cref="BeginTest"/>, because the intended situation did not arise, or the system was seen to obey the rule.
    /// </summary>
    public void CancelTest() => HasBegun = false;

    /// <summary>
    /// Records a fact that the test depends on. If it was not seen, the rule counts as not tested, but the scenario continues.
    /// </summary>
    public void Observe(bool isSeen, string sentence)
    {
        _observations.Add(sentence);
        _missing ??= isSeen ? null : $"the test could not confirm that {sentence}{Conductor.Clients.LastError}";
    }

    /// <summary>States that the system's design was seen to prevent the situation. The scenario still runs to its end.</summary>
    /// <param name="prerequisite">What the rule needs, and what the system does instead.</param>
    public void RuleOut(string prerequisite) => _ruledOut = $"needs {prerequisite}";

    /// <summary>
    /// Records a control experiment: the system does what the rule allows. Without one, a refusal could have any other reason.
    /// </summary>
    public void Control(bool succeeds, string sentence)
    {
        _controls.Add(sentence);
        _missing ??= succeeds ? null : $"the control test could not confirm that {sentence}{Conductor.Clients.LastError}";
    }

    /// <summary>Ends the trial with a finding if an election has gone wrong, unless the target file distrusts reported roles.</summary>
    public void Forbid(bool happens, string sentence)
    {
        if (happens && Conductor.Abilities.ChecksOneLeader)
            throw new FindingException(OneLeaderCheck.TwoLeaders, sentence);
    }

    public override string? WhyUntestable() => rule.WhyUntestable(Conductor.Abilities) ?? rule.WhyUntestable(Conductor.Profile);

    protected override void RunScenario()
    {
        var c = Conductor;
        var leader = c.Stabilize();
        c.EqualizeLogs(leader);
        if (WhyUntestable() is { } missing)
        {
            Situation = Untestable(missing);
            return;
        }

        // Followers differ, for example in who opens their connections. So every second attempt takes them in the other order.
        Nodes = [leader, .. Attempt % 2 == 0 ? c.FollowersOf(leader) : c.FollowersOf(leader).Reverse()];
        c.BeginScenario();
        c.AddToTimeline(
            $"{leader} leads{(c.Profile.HasTerms ? $" term {leader.Term}" : "")}, and {Member.Names(c.Others(leader))} follow it.");
        var built = Build();
        Situation = built.IsSetUp || built.IsRuledOut ? null : built;
        var gap = FinalChecks.Run(c);
        Situation ??= gap is null ? built : NotSetUp(WithConnections($"in the final checks, {gap}"));
    }

    private TrialResult Build()
    {
        try
        {
            Conductor.StatusLag.During(
                rule.Prerequisites.HasFlag(RulePrerequisites.Terms) ? Conductor.Profile.StatusLagNs : 0, () => rule.Scenario(this));
            if (isBaseline)
                return new(IsSetUp: true, $"set up without {rule.DecisiveAction}");
            SetupFailedException.Require(_missing is null, _missing ?? "");
            if (_ruledOut is not null)
                return Untestable(_ruledOut) with { IsRuledOut = true };

            // An optional variant does not decide its rule, so it needs no control. It must be able to pass as the replay of a finding.
            var hasControl = _controls.Count > 0 || rule.Cases[_number % rule.Variants] is null;
            SetupFailedException.Require(_observations.Count > 0 && hasControl, "the scenario has no observation, or no control");
            var isKilled = rule.RestartsNodes && !Conductor.Processes.CutsPower;
            var kill = isKilled ? ". The power cut was replaced by kill -9, which cannot expose a missing fsync" : "";
            var controls = string.Join("; ", _controls.DefaultIfEmpty("none"));
            var evidence = $"{string.Join("; ", _observations)}. Control experiment: {controls}{kill}";
            return new(IsSetUp: true, evidence);
        }
        catch (SetupFailedException failed)
        {
            if (failed.Message == _missing)
                return NotSetUp(_missing);
            if (failed.LacksPrerequisite)
                return Untestable(failed.Message); // A missing prerequisite is not an event, so the timeline omits it.
            Conductor.AddToTimeline($"The scenario ends here: {failed.Message}.");
            return NotSetUp(failed.Message + Conductor.Clients.LastError);
        }
    }
}
