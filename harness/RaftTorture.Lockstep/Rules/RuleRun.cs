using static RaftTorture.Lockstep.TrialResult;

namespace RaftTorture.Lockstep;

/// <summary>Runs the scenario of a rule once. The observations and controls that it records here are its only evidence.</summary>
/// <param name="nodes">All nodes at the start of the scenario, the leader first.</param>
internal sealed class RuleRun(Conductor c, RuleTest test, Member[] nodes)
{
    private readonly List<string> _observations = [], _controls = [];
    private string? _missing, _ruledOut;

    public Conductor Conductor => c;

    public Member[] Nodes => nodes;

    /// <inheritdoc cref="RuleTest.Attempt"/>
    public int Attempt => test.Attempt;

    /// <summary>Null unless it tests one of the <see cref="Rule.ExtraVariants"/>.</summary>
    public ExtraVariant? Extra => test.Extra;

    public bool HasEarlierVote => Extra == ExtraVariant.EarlierVote;

    /// <summary>False in a baseline, which leaves out the decisive action.</summary>
    public bool TakesDecisiveAction { get; init; } = true;

    /// <summary>Receives whether a failure from now on is blamed on the rule.</summary>
    public Action<bool> SetBlame { get; init; } = _ => { };

    /// <summary>Whether a fault has interfered, so that the scenario no longer knows which messages a node has received.</summary>
    public Func<bool> IsDisturbed { get; init; } = () => false;

    /// <summary>The condition of <see cref="BlameOnlyIf"/>.</summary>
    public Func<bool> IsToBlame { get; private set; } = () => true;

    /// <summary>The conductor, and the first three nodes.</summary>
    public void Deconstruct(out Conductor conductor, out Member leader, out Member second, out Member third) =>
        (conductor, leader, second, third) = (c, nodes[0], nodes[1], nodes[2]);

    /// <returns>Whether the situation was set up, with the evidence or the reason.</returns>
    /// <exception cref="SetupFailedException">The scenario has ended early, or has recorded no evidence.</exception>
    public TrialResult Run()
    {
        var needsTerms = test.Rule.Prerequisites.HasFlag(RulePrerequisites.Terms);
        c.StatusLag.During(needsTerms ? c.Profile.StatusLagNs : 0, () => test.Rule.Scenario(this));
        if (!TakesDecisiveAction)
            return new(IsSetUp: true, $"set up without {test.Rule.DecisiveAction}");
        if (_missing is not null)
            return NotSetUp(_missing);
        if (test.Rule.RestartsNodes && PowerCutCheck.WaiveIfMissed(c) is { } prerequisite)
            RuleOut(prerequisite);
        if (_ruledOut is not null)
            return Untestable(_ruledOut) with { IsRuledOut = true };

        // An optional variant does not decide its rule, so it needs no control. It must be able to pass as the replay of a finding.
        var hasControl = _controls.Count > 0 || test.Case is null;
        SetupFailedException.Require(
            _observations.Count > 0 && hasControl, "the test did not confirm its setup, or ran no control experiment");
        var controls = string.Join("; ", _controls.DefaultIfEmpty("none"));
        return new(IsSetUp: true, $"{string.Join("; ", _observations)}. Control experiment: {controls}");
    }

    /// <summary>Returns the choice for the test's variant. There is one choice for each of the rule's <see cref="Rule.Cases"/>.</summary>
    public T Variant<T>(params T[] choices) => choices[test.Number % test.Rule.Variants];

    /// <summary>Marks the moment from which a failure is blamed on the rule.</summary>
    public void BeginTest()
    {
        SetBlame(true);
        c.IsAtDecisiveStep = true;
    }

    /// <summary>
    /// Undoes <see cref="BeginTest"/>, because the intended situation did not arise, or the system was seen to obey the rule.
    /// </summary>
    public void CancelTest() => SetBlame(false);

    /// <summary>Cancels the test unless a condition holds after the final checks. This is for responses that may still arrive.</summary>
    public void BlameOnlyIf(Func<bool> condition) => IsToBlame = condition;

    /// <summary>
    /// Records a fact that the test depends on. If it was not seen, the rule counts as not tested, but the scenario continues.
    /// </summary>
    public void Observe(bool isSeen, string sentence)
    {
        _observations.Add(sentence);
        _missing ??= isSeen ? null : $"the test could not confirm that {sentence}{c.Clients.LastError}";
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
        _missing ??= succeeds ? null : $"the control test could not confirm that {sentence}{c.Clients.LastError}";
    }

    /// <summary>Ends the trial with a finding if an election has gone wrong, unless the target file distrusts reported roles.</summary>
    public void Forbid(bool happens, string sentence)
    {
        if (happens && c.Abilities.ChecksOneLeader && !IsDisturbed())
            throw new FindingException(OneLeaderCheck.TwoLeaders, sentence);
    }

    /// <summary>Restarts a node, unless an episode leaves out the restarts of its activity.</summary>
    public void Restart(Member node, PowerTail tail = PowerTail.Lost)
    {
        if (c.Processes.WorstCrash != CrashLimit.None)
            c.Processes.Restart(node, tail);
    }
}
