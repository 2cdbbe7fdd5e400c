using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Lockstep;

/// <summary>Passes the events of one cluster to its checks, and collects what they completed, waived or warned of.</summary>
internal sealed class ClusterChecks
{
    private readonly Conductor _conductor;
    private readonly IClusterCheck[] _observers;
    private readonly List<TrialOutcome> _outcomes = [];
    private bool _isSuspended;
    private FindingException? _deferred;

    public ClusterChecks(Conductor conductor) =>
        (_conductor, _observers) = (conductor, [.. All.Select(check => check.Create?.Invoke(conductor)).OfType<IClusterCheck>()]);

    /// <summary>All checks, in the order in which they observe an event. To add one, write its file and list it here.</summary>
    public static ImmutableArray<CheckDefinition> All { get; } =
    [
        OneLeaderCheck.Definition,
        QuorumCheck.Definition,
        AppliedIndexCheck.Definition,
        TransferCheck.Definition,
        AvailabilityCheck.Definition,
        CatchUpCheck.Definition,
        DigestCheck.Definition,
        MemberListCheck.Definition,
        ClientServiceCheck.Definition,
        LeaderReadCheck.Definition,
        CommandCheck.Definition,
        DiskErrorCheck.Definition,
        DeadConnectionCheck.Definition,
        UnansweredRequestCheck.Definition,
        StallCheck.Definition,
        SlowTransfer.Definition,
        Uptime.Definition,
        KeyExpiryCheck.Definition,
        TransferWasteCheck.Definition,
        LeakCheck.Definition,
        ResourceCheck.Definition,
        ExitCheck.Definition,
        PowerCutCheck.Definition,
    ];

    /// <summary>What the checks have completed, waived or warned of since the last <see cref="Reset"/>.</summary>
    public IEnumerable<TrialOutcome> Outcomes =>
        Waivers.All.Where(waiver => _conductor.IsCalibrated && waiver.AppliesTo(_conductor)).Select(waiver => waiver.ToOutcome(_conductor))
            .Union(_outcomes);

    public bool HasDeferredFinding => _deferred is not null;

    /// <exception cref="FindingException">A check has failed.</exception>
    public void Publish(ClusterEvent clusterEvent)
    {
        ThrowDeferredFinding();
        for (var index = 0; index < _observers.Length && !_isSuspended; index++)
            _observers[index].Observe(clusterEvent);
    }

    /// <summary>Publishes an event from within a property such as <see cref="Member.Term"/>. The next action throws any finding.</summary>
    public void PublishDeferred(ClusterEvent clusterEvent)
    {
        try
        {
            Publish(clusterEvent);
        }
        catch (FindingException finding)
        {
            _deferred = finding;
        }
    }

    public void ThrowDeferredFinding()
    {
        (var finding, _deferred) = (_deferred, null);
        if (finding is not null)
            throw finding;
    }

    /// <summary>Stops publishing events, so that a check can drive the cluster to confirm a finding.</summary>
    public void Suspend() => _isSuspended = true;

    /// <param name="keepsWarnings">True before the first scenario, because nobody has collected the warnings of the calibration.</param>
    public void Reset(bool keepsWarnings) => _outcomes.RemoveAll(outcome => !(keepsWarnings && outcome is TrialOutcome.Warned));

    /// <summary>Records that a check ran to its end. Otherwise a waiver that abandons it makes the verdict unknown.</summary>
    public void Complete(CheckDefinition check) => Add(new TrialOutcome.Checked(check.Id));

    /// <param name="detail">What was observed, to follow the waiver's reason; null for nothing.</param>
    public void Waive(Waiver waiver, string? detail = null) => Add(waiver.ToOutcome(_conductor, detail));

    /// <summary>Whether a check still needs to run. One warning of each kind is enough for a whole search.</summary>
    public bool IsWanted(CheckDefinition check) => IsFatal(check) || !_conductor.Profile.Warnings.Contains(check.Id);

    /// <summary>Reports a liveness problem under the id of its check: as a failure, or as a warning if Raft does not forbid it.</summary>
    /// <exception cref="FindingException">The problem counts as a failure.</exception>
    public void Report(CheckDefinition check, string message)
    {
        if (IsFatal(check))
            throw new FindingException(check.Symptoms.Single(), message);
        Add(new TrialOutcome.Warned(check.Id, message));
        _conductor.Profiler.NoteWarning(check.Id);
        _conductor.AddToTimeline($"Warning: {message}.");
    }

    /// <summary>Reports a failure that a correct design could explain. It abandons a check that is not under <c>fail-on</c>.</summary>
    /// <exception cref="FindingException">It counts as a failure.</exception>
    public void ReportDoubt(Waiver explanation, string message)
    {
        if (IsFatal(explanation.Check))
            throw new FindingException(explanation.Check.Symptoms.Single(), message);
        Waive(explanation, message);
    }

    private bool IsFatal(CheckDefinition check) => !check.NeedsFailOn || _conductor.Abilities.FailOn.Contains(check.Id);

    private void Add(TrialOutcome outcome)
    {
        ThrowDeferredFinding();
        if (!_outcomes.Contains(outcome))
            _outcomes.Add(outcome);
    }
}

/// <summary>A check that observes the events of a cluster. It owns its state, and may drive the cluster itself.</summary>
internal interface IClusterCheck
{
    /// <exception cref="FindingException">The check has failed.</exception>
    void Observe(ClusterEvent clusterEvent);
}

/// <param name="Id">Its name under <c>gaps</c> and <c>fail-on</c> in a target file.</param>
/// <param name="Question">What it checks, worded to follow "Not checked".</param>
internal sealed record CheckDefinition(string Id, string Question, params Symptom[] Symptoms)
{
    /// <summary>Defines a check for one specific kind of stall, whose symptom has the id of the check.</summary>
    public CheckDefinition(string id, string question, string stallTitle)
        : this(id, question, new Symptom(id, stallTitle, Harm.Stall, LivenessVerdict.Name, StoredText: id) { NamesCause = true })
    {
    }

    /// <summary>Creates its observer; null for a check that the final checks call in their own order.</summary>
    public Func<Conductor, IClusterCheck>? Create { get; init; }

    /// <summary>Whether it fails only if the target file lists it under <c>fail-on</c>. Otherwise it warns, or is abandoned.</summary>
    public bool NeedsFailOn { get; private init; }

    /// <summary>Defines a check that <see cref="NeedsFailOn"/>. Its one symptom has the id of the check.</summary>
    public static CheckDefinition Optional(
        string id, string question, string title, Harm harm = Harm.Stall, string part = LivenessVerdict.Name) =>
        new(id, question, new Symptom(id, title, harm, part, StoredText: id) { NamesCause = harm == Harm.Stall }) { NeedsFailOn = true };
}
