using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Lockstep;

/// <summary>What happens on one cluster in lockstep: it is measured, a situation is built, and the outcome becomes verdicts.</summary>
/// <param name="known">What earlier trials of the sweep have learned.</param>
internal abstract class SteppedTrial(Plan plan, ILockstepCluster cluster, Habits known)
{
    private readonly bool _mustMeasure = !known.IsMeasured, _wereOthersWhole = known is { IsMeasured: true, IsNeverWhole: false };
    private Verdict? _finding;
    private string? _whyNotWhole;
    private bool _isCalibrated, _isWhole, _isFirstStartDisturbed;

    public Conductor Conductor { get; } = new(cluster, plan, known);

    /// <summary>Whether each move gets the lines that nodes have logged because of it. That takes time.</summary>
    public virtual bool KeepsLogLines => true;

    /// <summary>The checks that habits have switched off, and those that the audit of the last scenario has given up.</summary>
    public IEnumerable<TrialOutcome.Skipped> SkippedChecks => Audit.SkippedByHabits(Conductor, _isWhole).Union(Conductor.SkippedChecks);

    /// <summary>Whether the situation was built, with the evidence or the reason; null until that is known.</summary>
    protected Verdict? Situation { get; set; }

    /// <summary>Whether the situation is so far built that a failure is charged to it.</summary>
    protected bool HasBegun { get; set; }

    /// <summary>Whether the cluster was seen to need exactly a majority, or another one was, and this one lists all as voters.</summary>
    protected bool DoAllVote => _isWhole || (_wereOthersWhole && Conductor.All.All(node => node.BeganAsVoter));

    /// <summary>Starts the last node while the cluster is founded; null if that starts like the others.</summary>
    protected virtual Action? StartLast => null;

    /// <summary>
    /// Whether a stall is a failure. A cluster that has never served is probably described wrongly, and in one that is not whole a majority
    /// may lack the votes. Stopped processes disturb the timers of a sound one.
    /// </summary>
    private bool CanBlame => (_isWhole || (_isFirstStartDisturbed && _wereOthersWhole)) && cluster.Abilities.OwnsClocks;

    /// <summary>The verdict of a trial that cannot test its rule, because that needs something that is missing.</summary>
    public static Verdict Untestable(string need) => NotBuilt(need) with { Facts = [RuleOutcome.Untestable] };

    /// <summary>What the trial needs and is known to be missing before a node has started; null for nothing.</summary>
    public abstract string? WhyUntestable();

    /// <summary>Null if it has failed or passed, or has ended before its scenario. A cluster that never serves has shown nothing.</summary>
    public string? WhyUnresolved(TrialEnd end) =>
        _isFirstStartDisturbed && !_isCalibrated && end is { WhyStopped: null, Verdict.Validity: Validity.Unknown } ? end.Verdict.Summary
        : Conductor.HasBegunScenario ? RuleOutcome.WhyUnresolved(end.Verdict, isCutShort: end.WhyStopped is not null) : null;

    /// <summary>What is known so far, also if <see cref="Run"/> was ended by an exception.</summary>
    /// <param name="unread">A sentence for each answer or field that could not be read.</param>
    public IEnumerable<Verdict> Verdicts(string clockMethod, params string[] unread)
    {
        var situation = Situation ?? NotBuilt($"the trial ended while it waited for {Conductor.Awaited}");
        if (!_isCalibrated && cluster.Nodes.UsesIoUring)
            situation = situation with { Summary = $"the nodes use io_uring, whose timers stay in real time: {situation.Summary}" };
        KeyValuePair<string, string>[] facts =
        [
            .. HasBegun ? [RuleOutcome.Reached] : Array.Empty<KeyValuePair<string, string>>(),
            new(RuleOutcome.Clocks, clockMethod),
            new(RuleOutcome.Times, Conductor.Habits.Times),
            .. SkippedChecks.Select(each => KeyValuePair.Create(RuleOutcome.NotChecked, $"{each.Check}, because {each.Why}")),
            .. Conductor.WhyUnresolved is { } why ? [new(RuleOutcome.UnresolvedFact, why)] : Array.Empty<KeyValuePair<string, string>>(),
        ];
        var habits = Conductor.Habits;
        var majority = cluster.Abilities.Voters < Conductor.All.Length ? null : _whyNotWhole ?? habits.MajorityProblem;
        var obstacles = unread.Concat([habits.LeaderProblem, majority]).OfType<string>()
            .Select(obstacle => KeyValuePair.Create(RuleOutcome.ObstacleFact, obstacle));
        situation = situation with { Facts = [.. situation.Facts, .. _isCalibrated ? facts : [], .. obstacles] };
        return new[] { situation, _finding }.OfType<Verdict>();
    }

    /// <param name="measured">Called as soon as the habits are known, so that other trials can begin.</param>
    public void Run(Action<Habits>? measured = null)
    {
        try
        {
            StartAll();
            if (_mustMeasure)
                Calibration.Measure(Conductor);
            _whyNotWhole = Conductor.Habits.MajorityProblem ?? (_mustMeasure ? null : Calibration.AwaitWhole(Conductor));
            (_isWhole, _isCalibrated) = (_whyNotWhole is null, true);
            if (_isFirstStartDisturbed && !_isWhole && (_mustMeasure || _wereOthersWhole))
                Conductor.WhyUnresolved = "after the fault at the first start, the cluster did not commit with exactly a majority";
            measured?.Invoke(Conductor.Habits);
            Play();
            _finding = new Verdict(LivenessVerdict.Name, Validity.Valid, "the cluster served again when all traffic was delivered");
        }
        catch (TwoLeadersException claim)
        {
            if (IsLasting(claim))
                Note(new FindingException(RuleOutcome.Elections, claim.Message));
            else
                Situation = NotBuilt(Conductor.Habits.TermProblem!);
        }
        catch (AppliedFellException fall)
        {
            if (IsLasting(fall))
                Note(new FindingException(RuleOutcome.Replicas, fall.Message) { Symptom = Symptoms.AppliedFalls });
            else
                Situation = NotBuilt($"the applied index in the status of {fall.Node} dips for a moment, so it cannot show that it falls");
        }
        catch (FindingException finding)
        {
            Note(finding);
        }
        catch (RestartFailedException failed)
        {
            HasBegun = false;
            Situation = NotBuilt(failed.Message) with { Facts = [RuleOutcome.NoRestart] };
            if (failed.Hanging is { } node)
            {
                if (!CanBlame || Conductor.All.Any(each => each.IsLeaving))
                    return; // It is unresolved, and its repeat must cut the power again.
                NodeFailure[] hang = [new(node.Name, cluster.ElapsedNs, IsAtStart: true)];
                _finding = new Verdict(RuleOutcome.Restart, Validity.Invalid, failed.Message) { NodeFailures = hang };
            }

            Conductor.Habits = Conductor.Habits with { FailsAfterPowerCut = Conductor.Habits.FailsAfterPowerCut || failed.IsAfterPowerCut };
        }
    }

    protected static Verdict NotBuilt(string why) => new(RuleOutcome.Situation, Validity.Unknown, why);

    /// <summary>Builds the situation in a cluster that serves, audits it, and sets <see cref="Situation"/>.</summary>
    protected abstract void Play();

    /// <summary>Scenarios lose messages by ending connections, so a system that does not connect again fails whatever the rule.</summary>
    protected string WithConnections(string failure) =>
        Conductor.NeverReconnected ? $"no node connected again after a connection had ended: {failure}" : failure;

    private void StartAll()
    {
        Conductor.IsFounding = true;
        try
        {
            cluster.StartAll(StartLast);
        }
        finally
        {
            (Conductor.IsFounding, _isFirstStartDisturbed) = (false, Conductor.WasDisturbed);
        }

        foreach (var node in Conductor.All)
            node.IsReportOld = true;
    }

    private void Note(FindingException finding)
    {
        KeyValuePair<string, string>[] facts = finding.Symptom is { } symptom ? [new(Symptoms.Fact, symptom)] : [];
        if (finding.Check != LivenessVerdict.Name)
        {
            Situation = HasBegun ? new Verdict(RuleOutcome.Situation, Validity.Valid, "built") : NotBuilt("a finding came first");
            _finding = new Verdict(finding.Check, Validity.Invalid, finding.Message) { Facts = facts };
            return;
        }

        var serves = finding.Symptom is Symptoms.StuckCommand or Symptoms.FalseTransfer;
        var why = serves ? finding.Message : WithConnections(finding.Message);
        HasBegun &= serves || !Conductor.NeverReconnected;
        Situation = NotBuilt(why);
        _finding = new Verdict(LivenessVerdict.Name, CanBlame ? Validity.Invalid : Validity.Unknown, why) { Facts = facts };
    }

    /// <summary>
    /// Role and term of a status may each lag behind the other. So the second leader gets time, and hears nobody. It must keep its role
    /// for two heartbeats, and its term for as long as its role.
    /// </summary>
    private bool IsLasting(TwoLeadersException claim)
    {
        var (c, node, habits) = (Conductor, claim.Later, Conductor.Habits);
        c.Habits = habits with { HasTerms = false }; // That ends the check which has thrown.
        (c.Quorums.IsOn, c.Watcher) = (false, null);
        var (heartbeatNs, ledNs) = (Math.Min(habits.HeartbeatNs, habits.ElectionNs / 8), 0L);
        for (; ledNs < Habits.LongestTimeout * habits.ElectionNs && node.ClaimsToLead && node.Term == claim.Term; ledNs += heartbeatNs)
            c.Tick(node, heartbeatNs);
        var isLasting = ledNs > (2 * heartbeatNs) + habits.StatusLagNs && node.Term == claim.Term;
        var problem = $"the role or the term in the status of {node} lags, so it cannot show who leads a term";
        c.Habits = isLasting ? habits : habits with { HasTerms = false, StatusLagNs = 0, TermProblem = problem };
        return isLasting;
    }

    /// <summary>The node gets two heartbeats to finish what it does, and hears nobody.</summary>
    private bool IsLasting(AppliedFellException fall)
    {
        var (c, node) = (Conductor, fall.Node);
        (c.WatchesApplied, c.Quorums.IsOn, c.Watcher, node.IsAway) = (false, false, null, false);
        c.Step(() => c.Cluster.Nodes.HoldDisk(node.Name, DiskHold.None));
        c.Tick(node, c.Habits.HeartbeatNs);
        c.Tick(node, c.Habits.HeartbeatNs);
        var isLasting = c.Cluster.AskRole(node.Name)?.Applied is > 0 and var applied && applied < fall.Before;
        c.Habits = c.Habits with { AppliedOnlyRises = isLasting };
        return isLasting;
    }
}

/// <summary>The nodes do what no correct Raft does.</summary>
/// <param name="check">The part of the verdict that says so.</param>
internal sealed class FindingException(string check, string message) : Exception(message)
{
    public string Check => check;

    /// <summary>One of <see cref="Symptoms"/>; null if the check has only one.</summary>
    public string? Symptom { get; init; }
}

/// <summary>The kinds of findings that one check tells apart. A verdict has its own as a fact.</summary>
public static class Symptoms
{
    public const string Fact = "symptom";

    public const string Behind = "a node stays behind", NoLeader = "no leader", NoService = "a leader does not serve";

    public const string Members = "lists of members differ";

    public const string StuckCommand = "a command no longer works", AppliedFalls = "an applied index goes back";

    public const string MinorityCommit = "a write without a majority", MinorityLeader = "a leader without a majority";

    public const string FalseTransfer = "a failed transfer reports success";

    /// <summary>The history is not linearizable, or digests differ. One mistake may show as either.</summary>
    public const string State = "wrong state";

    /// <summary>The beginning of a value that only a replica has which has applied entries twice. See <see cref="Chains"/>.</summary>
    public const string DecoyPrefix = "decoy";

    /// <summary>The part of an invalid trial's verdict with the worst harm; the verdict itself if it is such a part.</summary>
    public static Verdict FailedPart(Verdict trial) =>
        trial.Checker == "run" ? trial.Parts.Where(part => part.Validity == Validity.Invalid).MinBy(HarmOf) ?? trial : trial;

    /// <summary>The same; null if a node has ended and nothing worse was seen. Its end also stalls the cluster.</summary>
    public static Verdict? WrongPart(Verdict trial) => FailedPart(trial) is var part && HarmOf(part) != Harm.NodeEnds ? part : null;

    /// <param name="part">An invalid part of the verdict of a run or a trial.</param>
    public static Harm HarmOf(Verdict part) => part.Checker switch
    {
        RuleOutcome.Elections or StatusVerdict.Name => Harm.TwoLeaders,
        ProcessesVerdict.Name or LogsVerdict.Name or RuleOutcome.Restart => Harm.NodeEnds,
        LivenessVerdict.Name or LivenessVerdict.ProgressName or AvailabilityVerdict.Name or "stats" => Harm.Stall,
        ResourcesVerdict.Name => Harm.Other,
        _ => Harm.WrongData,
    };

    /// <summary>One of the above, or else the name of the check that an invalid trial has failed.</summary>
    public static string Find(Verdict trial) => FailedPart(trial) switch
    {
        var part when part.Facts.FirstOrDefault(fact => fact.Key == Fact).Value is { } symptom => symptom,
        { Checker: "linearizable" or RuleOutcome.Replicas } => State,
        var part => part.Checker,
    };
}

/// <summary>Two nodes have reported to lead the same term.</summary>
internal sealed class TwoLeadersException(Member earlier, Member later, long term)
    : Exception($"{earlier} and {later} both lead term {term}")
{
    public Member Later => later;

    public long Term => term;
}

/// <summary>A node has reported a lower applied index than before, without a restart.</summary>
internal sealed class AppliedFellException(Member node, long before, long after)
    : Exception($"the applied index of {node} went back from {before} to {after} while it ran")
{
    public Member Node => node;

    public long Before => before;
}

/// <summary>A node did not become ready after a restart. It is a finding only if the node has ended, or hangs.</summary>
internal sealed class RestartFailedException(string message) : Exception(message)
{
    /// <summary>The node, if it runs, and has not become ready with time and traffic for all nodes either; otherwise null.</summary>
    public Member? Hanging { get; init; }

    public bool IsAfterPowerCut { get; init; }
}

/// <summary>A move did not have the effect that the scenario needs. That is no fault of the system.</summary>
internal sealed class NotBuiltException(string message) : Exception(message)
{
    /// <summary>Whether the system, its description or the machine lacks something, so that the rule cannot be tested.</summary>
    public bool IsNeed { get; init; }

    /// <summary>Whether a habit of sound systems explains it, so that the trial is not unresolved. The check is named as skipped.</summary>
    public bool IsExcused { get; init; }

    /// <exception cref="NotBuiltException">The condition is false.</exception>
    public static void Require(bool condition, string otherwise)
    {
        if (!condition)
            throw new NotBuiltException(otherwise);
    }

    /// <summary>Like <see cref="Require"/>, for something that another attempt would not bring.</summary>
    public static void Need(bool condition, string what)
    {
        if (!condition)
            throw new NotBuiltException($"needs {what}") { IsNeed = true };
    }
}
