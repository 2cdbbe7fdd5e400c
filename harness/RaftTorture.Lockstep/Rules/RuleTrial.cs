using static RaftTorture.Lockstep.TrialResult;

namespace RaftTorture.Lockstep;

/// <summary>Runs tests of rules on one cluster, until one fails or the cluster is unusable.</summary>
/// <param name="isBaseline">Whether the scenario leaves out its decisive action, to show whether a failure needs it.</param>
internal sealed class RuleTrial(Rule rule, Plan plan, ILockstepCluster cluster, SystemProfile known, bool isBaseline = false)
    : SteppedTrial(plan, cluster, known)
{
    private readonly RuleTest[] _planned = [.. (plan.AfterRules ?? []).Select(text => RuleTest.Parse(text)!), new(rule, plan.Trial ?? 0)];
    private RuleTest _test = new(rule, plan.Trial ?? 0);
    private bool _passedFinalChecks;

    /// <summary>Returns another test for this cluster once the planned ones have passed, or null to stop.</summary>
    public Func<RuleTest?>? AskForNext { get; init; }

    /// <summary>The tests before the last one. The trial's own result is that of the last.</summary>
    public List<EarlierRuleTest> Earlier { get; } = [];

    /// <summary>Whether the last test passed too, as far as can be told before the cluster stops and its logs are checked.</summary>
    public bool HasLastPassed { get; private set; }

    private bool IsBeforeOwnRule => Earlier.Count < _planned.Length - 1;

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
            (_test, Situation, HasBegun, HasLastPassed) = (next, null, false, false);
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
        Member[] nodes = [leader, .. _test.Attempt % 2 == 0 ? c.FollowersOf(leader) : c.FollowersOf(leader).Reverse()];
        var run = new RuleRun(c, _test, nodes)
        {
            TakesDecisiveAction = !isBaseline || IsBeforeOwnRule,
            SetBlame = isBlamed => HasBegun = isBlamed && !IsBeforeOwnRule,
        };
        c.BeginScenario();
        c.AddToTimeline(
            $"{leader} leads{(c.Profile.HasTerms ? $" term {leader.Term}" : "")}, and {Member.Names(c.Others(leader))} follow it.");
        c.DeliversOneByOne = true;
        var built = Build(run);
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
            HasBegun &= run.IsToBlame();
        }
    }

    private TrialResult Build(RuleRun run)
    {
        try
        {
            return run.Run();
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
