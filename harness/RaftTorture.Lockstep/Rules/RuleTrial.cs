using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.TrialResult;

namespace RaftTorture.Lockstep;

/// <summary>
/// Runs tests of rules on one cluster, until one fails or the cluster is unusable. The observations and controls that a scenario records
/// here are its only evidence.
/// </summary>
/// <param name="isBaseline">Whether the scenario leaves out its decisive action, to show whether a failure needs it.</param>
internal sealed class RuleTrial(Rule rule, Plan plan, ILockstepCluster cluster, SystemProfile known, bool isBaseline = false)
    : SteppedTrial(plan, cluster, known)
{
    private readonly RuleTest[] _planned = [.. (plan.AfterRules ?? []).Select(text => RuleTest.Parse(text)!), new(rule, plan.Trial ?? 0)];
    private readonly List<string> _observations = [], _controls = [];
    private RuleTest _test = new(rule, plan.Trial ?? 0);
    private string? _missing, _ruledOut;
    private Func<bool>? _isToBlame;
    private bool _passedFinalChecks;

    /// <summary>Returns another test for this cluster once the planned ones have passed, or null to stop.</summary>
    public Func<RuleTest?>? AskForNext { get; init; }

    /// <summary>The tests before the last one. The trial's own result is that of the last.</summary>
    public List<EarlierRuleTest> Earlier { get; } = [];

    /// <summary>Whether the last test passed too, as far as can be told before the cluster stops and its logs are checked.</summary>
    public bool HasLastPassed { get; private set; }

    /// <summary>All nodes at the start of the scenario, the leader first.</summary>
    public Member[] Nodes { get; private set; } = [];

    /// <summary>How many trials of its variant come before it.</summary>
    public int Attempt => (_test.Number - (_test.Range * Rule.TrialsPerRange)) / _test.Rule.Variants;

    /// <summary>Null unless it tests one of the <see cref="Rule.ExtraVariants"/>.</summary>
    public ExtraVariant? Extra => _test.Extra;

    public bool HasEarlierVote => Extra == ExtraVariant.EarlierVote;

    /// <summary>False in a baseline, which leaves out the decisive action.</summary>
    public bool TakesDecisiveAction => !isBaseline || IsBeforeOwnRule;

    private bool IsBeforeOwnRule => Earlier.Count < _planned.Length - 1;

    /// <summary>The conductor, and the first three nodes.</summary>
    public void Deconstruct(out Conductor conductor, out Member leader, out Member second, out Member third) =>
        (conductor, leader, second, third) = (Conductor, Nodes[0], Nodes[1], Nodes[2]);

    /// <summary>Returns the choice for the trial's variant. There is one choice for each of the rule's <see cref="Rule.Cases"/>.</summary>
    public T Variant<T>(params T[] choices) => choices[_test.Number % _test.Rule.Variants];

    /// <summary>Marks the moment from which a failure is blamed on the rule.</summary>
    public void BeginTest() => (HasBegun, Conductor.IsAtDecisiveStep) = (!IsBeforeOwnRule, true);

    /// <summary>
    /// Undoes <see cref="BeginTest"/>, because the intended situation did not arise, or the system was seen to obey the rule.
    /// </summary>
    public void CancelTest() => HasBegun = false;

    /// <summary>Cancels the test unless a condition holds after the final checks. This is for responses that may still arrive.</summary>
    public void BlameOnlyIf(Func<bool> condition) => _isToBlame = condition;

    /// <summary>
    /// Records a fact that the test depends on. If it was not seen, the rule counts as not tested, but the scenario continues.
    /// </summary>
    public void Observe(bool isSeen, string sentence)
    {
        _observations.Add(sentence);
        _missing ??= isSeen ? null : $"the test could not confirm that {sentence}{Conductor.Clients.LastError}";
    }

    /// <summary>States that the system or the machine was seen to prevent the situation. The scenario still runs to its end.</summary>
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

    public override string? WhyUntestable() => _test.Rule.WhyUntestable(Conductor);

    protected override void RunScenario()
    {
        var c = Conductor;
        for (_test = _planned[0]; ;)
        {
            RunTest();
            c.Checks.ThrowDeferredFinding();
            var isSound = c.WhyInconclusive is null && !LeaderReadCheck.HasViolation(c);
            HasLastPassed = isSound && Situation is { IsSetUp: true };

            // A new cluster gives a better chance after a failed setup, so only a replay and a system with costly starts keep theirs.
            var mayGoOn = HasLastPassed || (isSound && _passedFinalChecks && (IsBeforeOwnRule || c.Profile.Cost.HasCostlyStarts));
            if (!mayGoOn || NextTest() is not { } next)
                break;
            Earlier.Add(new(_test, Situation!, [.. CheckOutcomes], c.Cluster.ElapsedNs));
            (_test, _missing, _ruledOut, _isToBlame, Situation, HasBegun, HasLastPassed) = (next, null, null, null, null, false, false);
            _observations.Clear();
            _controls.Clear();
            c.Clients.Keys.Clear();
        }

        if (IsBeforeOwnRule)
            Situation = NotSetUp($"the earlier test {_test} did not pass: {Situation!.Summary}");
    }

    private RuleTest? NextTest()
    {
        if (IsBeforeOwnRule)
            return _planned[Earlier.Count + 1];
        var isIntact = Conductor.QuorumProblem is null && Conductor.All.All(node => node.Membership == Membership.Voter);
        return isIntact ? AskForNext?.Invoke() : null;
    }

    private void RunTest()
    {
        var c = Conductor;
        _passedFinalChecks = false;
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
        c.DeliversOneByOne = true;
        var built = Build();
        c.DeliversOneByOne = false;
        Situation = built.IsSetUp || built.IsRuledOut ? null : built;
        try
        {
            var gap = FinalChecks.Run(c);
            _passedFinalChecks = gap is null;
            Situation ??= gap is null ? built : NotSetUp(WithConnections($"in the final checks, {gap}"));
        }
        finally
        {
            HasBegun &= _isToBlame?.Invoke() ?? true;
        }
    }

    private TrialResult Build()
    {
        try
        {
            var needsTerms = _test.Rule.Prerequisites.HasFlag(RulePrerequisites.Terms);
            Conductor.StatusLag.During(needsTerms ? Conductor.Profile.StatusLagNs : 0, () => _test.Rule.Scenario(this));
            if (!TakesDecisiveAction)
                return new(IsSetUp: true, $"set up without {_test.Rule.DecisiveAction}");
            if (_missing is not null)
                return NotSetUp(_missing);
            if (_test.Rule.RestartsNodes && PowerCutCheck.WaiveIfMissed(Conductor) is { } prerequisite)
                RuleOut(prerequisite);
            if (_ruledOut is not null)
                return Untestable(_ruledOut) with { IsRuledOut = true };

            // An optional variant does not decide its rule, so it needs no control. It must be able to pass as the replay of a finding.
            var hasControl = _controls.Count > 0 || _test.Case is null;
            SetupFailedException.Require(
                _observations.Count > 0 && hasControl, "the test did not confirm its setup, or ran no control experiment");
            var controls = string.Join("; ", _controls.DefaultIfEmpty("none"));
            return new(IsSetUp: true, $"{string.Join("; ", _observations)}. Control experiment: {controls}");
        }
        catch (SetupFailedException failed)
        {
            if (failed.LacksPrerequisite)
                return Untestable(failed.Message); // A missing prerequisite is not an event, so the timeline omits it.
            Conductor.AddToTimeline($"The scenario ends here: {failed.Message}.");
            return NotSetUp(failed.Message + Conductor.Clients.LastError);
        }
    }
}
