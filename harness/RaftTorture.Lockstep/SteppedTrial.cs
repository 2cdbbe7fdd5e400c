using RaftTorture.Lockstep.Fuzz;
using static RaftTorture.Lockstep.TrialResult;

namespace RaftTorture.Lockstep;

/// <summary>One lockstep test on a new cluster: it calibrates, runs a scenario, and turns the outcome into verdicts.</summary>
/// <param name="known">What earlier trials of the sweep have learned.</param>
internal abstract class SteppedTrial(Plan plan, ILockstepCluster cluster, SystemProfile known)
{
    private readonly bool _mustMeasure = !known.IsMeasured, _hadOthersExactQuorum = known is { IsMeasured: true, IsNeverWhole: false };
    private Verdict? _finding;
    private bool _isFirstStartDisturbed;

    public Conductor Conductor { get; } = new(cluster, plan, known);

    /// <summary>Whether each action is stored with the log lines that it caused, which slows the trial down.</summary>
    public virtual bool KeepsLogLines => true;

    /// <summary>What it has got from outside so far, for its <see cref="Recording"/>.</summary>
    public List<TestInput> Inputs { get; } = [];

    /// <summary>The run that it repeats; null for a new one.</summary>
    public RunRecording? Recording { get; set; }

    /// <summary>Null until the trial has ended.</summary>
    public TrialResult? Result { get; private set; }

    /// <summary>Whether the trial runs outside a search, so that its own verdict must report a check that was always abandoned.</summary>
    public bool IsStandalone { get; init; }

    /// <summary>What the checks have completed, waived or warned of on this cluster.</summary>
    public virtual IEnumerable<TrialOutcome> CheckOutcomes => Conductor.Checks.Outcomes;

    public IEnumerable<TrialOutcome.Skipped> SkippedChecks => CheckOutcomes.OfType<TrialOutcome.Skipped>();

    /// <summary>Whether the situation was set up, with the evidence or the reason; null until that is known.</summary>
    protected TrialResult? Situation { get; set; }

    /// <summary>Whether the setup has got far enough for a failure to be blamed on the scenario.</summary>
    /// <remarks>It keeps the value that it had when a check failed, even if that finding is thrown later.</remarks>
    protected bool HasBegun { get; set => field = Conductor.Checks.HasDeferredFinding ? field : value; }

    /// <summary>Whether a check has ended the trial with a finding.</summary>
    protected bool HasFinding => _finding is { Validity: Validity.Invalid };

    /// <summary>Starts the last node while the cluster is bootstrapped; null if that node starts like the others.</summary>
    protected virtual Action? StartLast => null;

    /// <summary>
    /// Whether a stall counts as a failure. It does not if the cluster has never worked, which suggests a wrong target file, or if some
    /// nodes may have no vote. Nor does it without clock control, because stopping processes disturbs their timers.
    /// </summary>
    private bool CanBlame => (Conductor is { IsCalibrated: true, QuorumProblem: null } || (_isFirstStartDisturbed && _hadOthersExactQuorum))
        && cluster.Abilities.OwnsClocks;

    /// <summary>Returns a prerequisite that is known to be missing before any node starts, or null.</summary>
    public abstract string? WhyUntestable();

    /// <summary>Explains why the trial is inconclusive. Returns null if it passed, failed, or ended before its scenario.</summary>
    public string? WhyInconclusive(TrialEnd end)
    {
        if (_isFirstStartDisturbed && !Conductor.IsCalibrated && end is { WhyStopped: null, Verdict.Validity: Validity.Unknown })
            return end.Verdict.Summary;
        return Conductor.HasBegunScenario ? RuleOutcome.WhyInconclusive(end.Verdict, Result, isCutShort: end.WhyStopped is not null) : null;
    }

    /// <summary>Ends the trial without starting a node, because a prerequisite is missing.</summary>
    public Verdict Skip(string prerequisite) => (Result = TrialResult.Untestable(prerequisite)).ToVerdict();

    /// <summary>Sets the <see cref="Result"/> from what is known so far, even if <see cref="Run"/> was ended by an exception.</summary>
    /// <param name="blockers">A sentence for each response or field that could not be read, and for other problems of the nodes.</param>
    /// <returns>The parts of the run's verdict that only the trial knows.</returns>
    public IEnumerable<Verdict> Finish(string clockMethod, params string[] blockers)
    {
        var (c, result) = (Conductor, Situation ?? NotSetUp($"the test ended while it waited for {Conductor.Awaited}"));
        var abandoned = new Ledger(CheckOutcomes.Select(outcome => new TestResult("", outcome))).AbandonedChecks.FirstOrDefault();
        if (IsStandalone && result.IsSetUp && abandoned is not null)
            result = NotSetUp(Ledger.Describe(abandoned));
        var majority = cluster.Abilities.Voters < c.All.Length ? null : (c.QuorumProblem?.Text ?? c.Profile.MajorityProblem);
        var cutOffStall = _finding is null && CanBlame && c.OpenStall is { } stall ? $"it was stopped during a stall: {stall}" : null;
        Result = result with
        {
            HasReachedTest = HasBegun,
            WhyInconclusive = c.IsCalibrated ? c.WhyInconclusive ?? cutOffStall : null,
            Blockers = [.. blockers.Concat([c.Profile.LeaderProblem, majority]).OfType<string>()],
        };
        KeyValuePair<string, string>[] notes =
        [
            new(RuleOutcome.Clocks, clockMethod),
            new(RuleOutcome.Times, c.Profile.Times),
            .. SkippedChecks.Select(each => KeyValuePair.Create(RuleOutcome.NotChecked, $"{each.Check}, because {each.Why}")),
            .. CheckOutcomes.OfType<TrialOutcome.Warned>().Select(each => KeyValuePair.Create(RuleOutcome.Warning, each.Describe())),
        ];
        return new[] { Result.ToVerdict(c.IsCalibrated ? notes : []), _finding }.OfType<Verdict>();
    }

    /// <param name="measured">Is called as soon as the profile is measured, so that other trials can begin.</param>
    /// <param name="started">Is called when all nodes have started.</param>
    public void Run(Action<SystemProfile>? measured = null, Action? started = null)
    {
        TakeFirstInput();
        try
        {
            CalibrateAndRun(measured, started);
            Conductor.Checks.ThrowDeferredFinding();
        }
        catch (FindingException finding)
        {
            Conductor.Checks.Suspend();
            (Conductor.Watcher, Conductor.OpenStall, _finding) = (null, null, null);
            if (finding.FindDoubt?.Invoke() is { } doubt)
            {
                Situation = NotSetUp(doubt);
                return;
            }

            Note(finding);
            Investigate(finding);
        }
        catch (RestartFailedException failed)
        {
            HasBegun = false;
            Situation = NotSetUp(failed.Message) with { HasFailedRestart = true };
            if (failed.Hanging is { } node)
            {
                if (!CanBlame || Conductor.All.Any(each => each.IsLeaving))
                    return; // It is inconclusive, and its repeat must cut the power again.
                NodeFailure[] hang = [new(node.Name, cluster.ElapsedNs, IsAtStart: true)];
                _finding = new Verdict(RuleOutcome.Restart, Validity.Invalid, failed.Message) { NodeFailures = hang };
            }

            if (failed.IsAfterPowerCut && plan.WriteBack)
                Conductor.Profiler.NoteFailsAfterPowerCut();
        }
    }

    /// <summary>Runs the scenario and the final checks on a healthy cluster, and sets <see cref="Situation"/>.</summary>
    protected abstract void RunScenario();

    /// <summary>Is called before the nodes start.</summary>
    protected virtual void TakeFirstInput() => TakeInput(() => null);

    /// <summary>Records what a search tells the trial before an episode, or takes that from the <see cref="Recording"/> instead.</summary>
    /// <returns>The episode; null if there is none.</returns>
    protected Episode? TakeInput(Func<Episode?> askSearch)
    {
        var (c, before) = (Conductor, Conductor.Profile);
        var recorded = Recording?.Inputs.ElementAtOrDefault(Inputs.Count);
        var episode = Recording is null ? askSearch() : recorded?.Episode?.ToEpisode();
        if (recorded is not null)
        {
            c.Profiler.Adopt(recorded.Profile ?? before);
            c.KnownStalls = recorded.KnownStalls;
        }

        var profile = Inputs is [] || !c.Profile.HasSameValues(before) ? c.Profile : null;
        Inputs.Add(new(profile, [.. c.KnownStalls], episode is null ? null : PlannedEpisode.From(episode)));
        return episode;
    }

    /// <summary>
    /// Adds a hint to a failure if no node has reconnected. Scenarios close connections, so such a system fails them all.
    /// </summary>
    protected string WithConnections(string failure) =>
        Conductor.Network.NeverReconnected ? $"no node reconnected after a connection was closed: {failure}" : failure;

    private void CalibrateAndRun(Action<SystemProfile>? measured, Action? started)
    {
        try
        {
            StartAll();
            started?.Invoke();
            if (_mustMeasure && ClockDriftControl.Measure(Conductor) is { } drift)
            {
                Situation = NotSetUp(drift);
                return;
            }

            Calibration.Finish(Conductor, hasMeasured: _mustMeasure);
            if (_isFirstStartDisturbed && Conductor.QuorumProblem is not null && (_mustMeasure || _hadOthersExactQuorum))
                Conductor.WhyInconclusive = "after the fault at the first start, the cluster did not commit with exactly a majority";
            measured?.Invoke(Conductor.Profile);
            RunScenario();
            Conductor.OpenStall = null;
            _finding = new Verdict(LivenessVerdict.Name, Validity.Valid,
                "the cluster accepted requests again once all traffic was delivered");
        }
        catch (Exception) when (Conductor.Checks.HasDeferredFinding)
        {
            // The deferred finding came first, so the caller reports that instead.
        }
    }

    private void StartAll()
    {
        Conductor.IsBootstrapping = true;
        try
        {
            cluster.StartAll(StartLast);
        }
        finally
        {
            (Conductor.IsBootstrapping, _isFirstStartDisturbed) = (false, Conductor.WasDisturbed);
        }

        foreach (var node in Conductor.All)
            node.IsStatusStale = true;
    }

    private void Investigate(FindingException finding)
    {
        try
        {
            finding.Investigate?.Invoke();
        }
        catch (Exception failed) when (failed is FindingException or SetupFailedException or RestartFailedException)
        {
            Conductor.AddToTimeline($"No further keys can be read: {failed.Message}.");
        }
    }

    private void Note(FindingException finding)
    {
        _finding = finding.ToVerdict();
        if (finding.Symptom.Part != LivenessVerdict.Name)
        {
            Situation = HasBegun ? new(IsSetUp: true, "built") : NotSetUp("the test ended early with a finding");
            return;
        }

        var neverReconnected = finding.Symptom.MayFollowLostConnection && Conductor.Network.NeverReconnected;
        HasBegun &= !finding.Symptom.NamesCause && !neverReconnected;
        Situation = NotSetUp(neverReconnected ? WithConnections(finding.Message) : finding.Message);
        _finding = _finding with { Validity = CanBlame ? Validity.Invalid : Validity.Unknown, Summary = Situation.Summary };
        if (CanBlame)
            Conductor.Profiler.NoteStall(finding.Symptom.Id);
    }
}

/// <summary>A node did not become ready after a restart. That is a finding only if the node has crashed, or hangs.</summary>
internal sealed class RestartFailedException(string message) : Exception(message)
{
    /// <summary>The node, if it is running but stayed unready even with the whole cluster running; otherwise null.</summary>
    public Member? Hanging { get; init; }

    public bool IsAfterPowerCut { get; init; }
}

/// <summary>An action did not have the effect that the scenario needs. That is not a bug in the system.</summary>
internal sealed class SetupFailedException(string message) : Exception(message)
{
    /// <summary>Whether the system, its target file or the machine lacks something, so that the rule cannot be tested.</summary>
    public bool LacksPrerequisite { get; init; }

    /// <summary>Whether a <see cref="Waiver"/> explains the failure, so that the trial is not inconclusive.</summary>
    public bool IsWaived { get; init; }

    /// <exception cref="SetupFailedException">The condition is false.</exception>
    public static void Require(bool condition, string otherwise)
    {
        if (!condition)
            throw new SetupFailedException(otherwise);
    }

    /// <summary>Like <see cref="Require"/>, for a prerequisite that another attempt would lack too.</summary>
    public static void RequirePrerequisite(bool condition, string what)
    {
        if (!condition)
            throw new SetupFailedException($"needs {what}") { LacksPrerequisite = true };
    }
}
