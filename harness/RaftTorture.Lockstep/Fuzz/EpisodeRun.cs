namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Runs one episode on a cluster: it numbers the steps of the activity, and injects each fault before its step.</summary>
/// <remarks>An activity is written in the driver's larger actions. This class watches the single steps within them.</remarks>
/// <param name="nodes">All nodes, the leader first.</param>
internal sealed class EpisodeRun(Conductor c, Episode episode, Member[] nodes) : IStepWatcher
{
    /// <summary>The most steps of each kind, because a node may never stop syncing or sending.</summary>
    private const int MaxSteps = 40;

    /// <summary>The most disk calls that are intercepted, including those that are not steps.</summary>
    private const int MaxDiskCalls = 10 * MaxSteps;

    private static readonly StepId DiskStep = new(StepKind.Disk, 0);

    private readonly PendingFaults _due = new(episode);
    /// <summary>The nodes that the current fault has restarted.</summary>
    private readonly List<Member> _restarted = [];

    private readonly List<(FaultAt Fault, FaultConfirmation HasHit)> _confirmations = [];

    /// <summary>
    /// The bursts since the last large one. A repeated burst gets no message number, so heartbeats do not shift the numbers.
    /// </summary>
    private readonly HashSet<(string From, string To, int Bytes)> _smallBursts = [];

    /// <summary>
    /// The links that have carried no burst since the node's last disk call. The next burst may acknowledge or commit that write.
    /// </summary>
    private readonly HashSet<(string From, string To)> _silentLinks = [];
    private string? _beginning;
    private bool _isInjecting, _isStarting, _countsMessages;
    private int _diskCalls;

    /// <summary>The clock of each node at the end of the last fault.</summary>
    private long[] _lastFaultNs = [];

    public Conductor Conductor => c;

    public Episode Episode => episode;

    /// <summary>The episode whose text reproduces this run: the faults that were injected, with the numbers of their steps.</summary>
    public Episode AsRun =>
        episode.HasTargets ? episode with { Faults = Injected is [] ? [episode.Faults[0]] : [.. Injected] } : episode;

    /// <summary>The faults that had their steps, whether or not they took effect.</summary>
    public List<FaultAt> Injected { get; } = [];
    /// <summary>The faults that were seen to take effect. Some show that only after the final checks.</summary>
    public IEnumerable<FaultAt> Hits => _confirmations.Where(each => each.HasHit()).Select(each => each.Fault);

    /// <summary>The faults whose damage a later fault or restart may have repaired before anything was checked.</summary>
    public HashSet<FaultAt> Masked { get; } = [];

    public RestartCheck States { get; } = new(c);

    /// <summary>Whether the <see cref="Subject"/> was restarted although its state could not be compared first.</summary>
    public bool HasUncheckedRestart { get; private set; }

    public ClientLoad Load => field ??= new(this);

    public Activity Activity => episode.Activity;

    public StartingState Start => episode.Start;

    /// <summary>All nodes in their roles at the start of the episode.</summary>
    public Member[] Nodes => nodes;

    /// <summary>The node that has this role at the start of the episode.</summary>
    public Member Leader => nodes[0];

    /// <inheritdoc cref="Leader"/>
    public Member Second => nodes[1];

    /// <inheritdoc cref="Leader"/>
    public Member Third => nodes[2];

    /// <summary>In a cluster of four or five, a node that has no role in any script.</summary>
    public Member Bystander => nodes[^1];

    /// <summary>The node whose messages and disk calls are the steps.</summary>
    public Member Subject { get; private set; } = nodes[1];

    /// <summary>The node that a fault hits: the <see cref="Subject"/>, or the one that an action names.</summary>
    public Member Node { get; private set; } = nodes[1];

    /// <summary>The main counterpart of <see cref="Node"/>, which is usually the leader.</summary>
    public Member Peer { get; private set; } = nodes[0];

    /// <summary>The node that the activity has cut off; null for none.</summary>
    public Member? Absent { get; set; }

    /// <summary>The nodes that are up and not cut off during the activity.</summary>
    public Member[] Reachable => Array.FindAll(c.All, node => node.IsPresent && node != Absent);

    public Member? CurrentLeader => ClusterActions.LeaderAmong(Reachable);

    /// <summary>The node that gets operator commands: a stale leader if there is one, or else the current leader.</summary>
    public Member? Claimant =>
        Node.ClaimsToLead ? Node : c.All.FirstOrDefault(node => node is { IsIsolated: true, Leads: true }) ?? CurrentLeader;

    public MembershipChanges Members { get; } = new(c);

    /// <summary>Actions that faults defer until the activity has ended. If there are any, the activity always runs to its end.</summary>
    public List<Action> Afterwards { get; } = [];

    /// <summary>The action that a fault runs before each later message step; null for none.</summary>
    public Action? BeforeEachMessage { get; set; }

    /// <summary>The burst that was about to be delivered, for a fault at a message step.</summary>
    public Burst? Burst { get; private set; }

    /// <summary>Whether bursts are parked. They arrive after the activity, and are the <see cref="LateBursts"/> then.</summary>
    public bool HasDelayed { get; set; }

    public Burst[] LateBursts { get; private set; } = [];

    /// <summary>Keys that get short values after the final checks, so that later snapshots are small again.</summary>
    public List<string> LargeKeys { get; } = [];

    public bool HasRestartedNode { get; private set; }

    /// <summary>What an activity that <see cref="Activity.TestsScale"/> has measured, for its row in the report.</summary>
    public string? Summary { get; set; }

    /// <summary>Whether the script has run the final checks itself, or has left the cluster in a state that they must not blame.</summary>
    public bool SkipsFinalChecks { get; set; }

    /// <summary>Whether the cluster has failed after large jumps of its clocks, so that a search must try small ones.</summary>
    public bool NeedsSmallSteps { get; set; }

    /// <summary>How many <see cref="RepeatedFailures"/> a search had time for; null if it had time for all.</summary>
    public int? FailuresInTime { get; set; }

    public bool IsDisturbed => _confirmations.Count > 0;

    /// <summary>
    /// Whether a fault may have changed the course of the activity. A fault at the end of a step-counting episode has not.
    /// </summary>
    public bool IsInterrupted => IsDisturbed && !episode.CountsSteps;

    /// <summary>The steps so far.</summary>
    public List<SeenStep> Steps { get; } = [];

    /// <summary>
    /// Whether all faults are injected. The script can stop then, because the activity completes during the final checks.
    /// </summary>
    private bool IsOver =>
        IsDisturbed && (_due.IsEmpty || HasStalled) && !HasDelayed && Afterwards.Count == 0 && BeforeEachMessage is null;

    /// <summary>
    /// Whether an election timeout has passed without the step of any fault, perhaps because the last fault ended the activity.
    /// </summary>
    private bool HasStalled => episode.HasTargets
        && c.All.Zip(_lastFaultNs).Any(each => each.First.ClockNs - each.Second > SystemProfile.LongestTimeout * c.Profile.ElectionNs);

    /// <summary>
    /// Which disk calls block. Writes block only just before a fault that targets them, because a node may log every request.
    /// </summary>
    private DiskHold Hold => _due.HitsWriteAt(NextStep(DiskStep)) ? DiskHold.CallsAndWrites : DiskHold.AllCalls;

    /// <summary>The conductor, and the nodes in their roles at the start.</summary>
    public void Deconstruct(out Conductor conductor, out Member leader, out Member second, out Member third) =>
        (conductor, leader, second, third) = (c, Leader, Second, Third);

    /// <summary>Swaps the roles of two followers. They are alike until a script has used them.</summary>
    public void MakeThird(Member follower) => (nodes[Array.IndexOf(nodes, follower)], nodes[2]) = (nodes[2], follower);

    /// <summary>Runs the activity, and injects the faults at their steps.</summary>
    /// <param name="beginning">A sentence for the timeline, without its full stop.</param>
    /// <param name="drive">Drives the cluster until its argument returns true, or for a limited time.</param>
    /// <param name="countsMessages">False if only disk calls are steps.</param>
    /// <exception cref="SetupFailedException">The activity was not seen to end, although nothing has disturbed it.</exception>
    public void RunActivity(
        Member node, Member peer, string beginning, Func<bool> isDone, Action<Func<bool>> drive, bool countsMessages = true)
    {
        (Subject, Node, Peer, _beginning, _countsMessages) = (node, node, peer, beginning, countsMessages);
        var earlierCommand = c.Clients.LastCommand;
        HoldDisk(Hold);
        c.Watcher = this;
        try
        {
            Load.SendRound();
            drive(() => IsOver || isDone());
        }
        finally
        {
            c.Watcher = null;
        }

        HoldDisk(DiskHold.None);
        var isComplete = !IsOver && isDone();
        if (isComplete)
            Reach(Describe(StepId.End), "The activity completes");
        var error = c.Clients.LastCommand == earlierCommand ? "" : Clients.ErrorOf(c.Clients.LastCommand);
        SetupFailedException.Require(isComplete || IsDisturbed, $"the activity '{beginning}' did not complete{error}");
        if (_beginning is not null)
            c.AddToTimeline($"{_beginning}.");
        if (HasDelayed)
            DeliverLate();
        Afterwards.ForEach(action => action());
        if (_confirmations.Exists(each => each.Fault.Kind.Lasts))
            LastingFaults.End(this);
    }

    /// <summary>Like <see cref="RunActivity"/>, for a node that is down. The steps are its disk calls during and after its start.</summary>
    public void RunNodeStart(Member node, Member peer, string beginning, Action<Func<bool>> drive)
    {
        var isDone = false;
        RunActivity(node, peer, beginning, () => isDone, until =>
        {
            // The cluster waits for one start at a time. A fault therefore ends that wait first, and is injected in the next step.
            _isStarting = true;
            c.Processes.Start(node, new StartWatch(Hold, PassDiskCalls));
            _isStarting = false;
            c.Step(() => c.Cluster.Nodes.Tick(node.Name, 0));
            drive(until);
            isDone = true;
        }, countsMessages: false);
    }

    /// <summary>Like <see cref="RunActivity"/>, for the scenario of a rule. It goes on after its faults for as long as it can.</summary>
    /// <exception cref="SetupFailedException">The scenario has thrown it.</exception>
    public void RunScenario(Member node, Member peer, Action scenario)
    {
        try
        {
            RunActivity(node, peer, $"The steps of the scenario are those of {node}", () => true, _ =>
            {
                c.AddToTimeline($"{_beginning}.");
                _beginning = null;
                c.Checks.Publish(new ClusterEvent.Disrupted()); // The scenario picks its leaders, so a transfer may rightly fail.
                scenario();
            });
        }
        catch (SetupFailedException)
        {
            HoldDisk(DiskHold.None);
            throw;
        }
    }

    /// <summary>Completes an activity that has no steps.</summary>
    public void End(string summary)
    {
        Summary = summary;
        Steps.Add(new(StepId.End));
    }

    /// <summary>Ends the episode without the final checks, because the system has reached a limit that is not a bug.</summary>
    /// <exception cref="SetupFailedException">Always.</exception>
    public void GiveUp(string prerequisite)
    {
        SkipsFinalChecks = true;
        SetupFailedException.RequirePrerequisite(false, prerequisite);
    }

    /// <summary>Returns the current leader. If only this node is in a later term, returns the leader of the other nodes.</summary>
    public Member? LeaderWithout(Member node) => CurrentLeader ?? ClusterActions.LeaderAmong([.. Reachable.Except([node])]);

    /// <summary>Returns the fewest followers that form a majority with the leader and include the <see cref="Node"/>.</summary>
    public Member[] FollowersWithNode(Member leader) =>
        [.. Reachable.Except([leader]).OrderBy(each => each != Node).Take(c.Others().Length / 2)];

    /// <summary>Injects an action of a random fault sequence at the given nodes.</summary>
    public void Inject(FaultAt action, Member node, Member peer, Burst? burst)
    {
        (Node, Peer, Burst) = (node, peer, burst);
        Inject(action);
    }

    /// <summary>Requires evidence that the activity went as intended, unless a fault has interrupted it.</summary>
    /// <exception cref="SetupFailedException">The evidence is missing.</exception>
    public void Observe(bool isSeen, string otherwise) => SetupFailedException.Require(isSeen || IsInterrupted, otherwise);

    /// <inheritdoc cref="NodeProcesses.Restart"/>
    /// <param name="beforeStop">Runs once the node's state is compared; null for nothing.</param>
    public NodeStop Restart(Member node, PowerTail? tail, Action? beforeStop = null)
    {
        // A recovery has only just started its node, which may not be ready for queries.
        var isCompared = !Activity.IsRecovery && States.Compare(node);
        HasRestartedNode |= node == Subject;
        _restarted.Add(node);
        if (node == Subject && !isCompared)
        {
            HasUncheckedRestart = true;
            Mask(Cure.Restart);
        }

        beforeStop?.Invoke();
        return c.Processes.Restart(node, tail, Members.IsOpen ? Reachable : []);
    }

    /// <summary>
    /// Explains which fault had no step or no effect, or returns null. In a search or a random sequence, one hit is enough.
    /// </summary>
    public string? WhyNotTriggered() => episode.HasTargets && Hits.Any() ? null
        : _due.First is { } due && !(episode.HasTargets && IsDisturbed) ? $"the activity had no {due.Step}"
        : episode.Faults.Any(each => each.Role is not null) ? (Hits.Any() ? null : "no action had an observed effect")
        : _confirmations.Find(each => !each.HasHit()).Fault is { } missed ? $"{missed} had no observed effect"
        : null;

    public void BeforeDelivery(Burst burst)
    {
        var mayRestart = !_isInjecting && !Activity.IsRecovery && (_due.HasRestart || Activity.EndsWithRestart);
        if (mayRestart && burst.HasMessage && c.Named(burst.To) is { LastStatus.Leads: true } leader)
            States.Record(leader);
        var isCounting = _countsMessages && !_isInjecting && !Members.IsWaitingToRetry;
        if (!isCounting || !burst.HasMessage || (burst.From != Node.Name && burst.To != Node.Name))
            return;
        if (burst.Bytes >= Clients.LargeBytes)
            _smallBursts.Clear();
        var isNew = _smallBursts.Add((burst.From, burst.To, burst.Bytes - burst.ControlBytes));
        var followsDisk = _silentLinks.Remove((burst.From, burst.To));
        if ((isNew || followsDisk) && NextStep(new(StepKind.Message, 0) { IsRepeat = !isNew }) is { } step)
        {
            Load.BeforeMessage();
            if (!c.Cluster.Nodes.Held.Contains(burst))
                return; // A request has led to a disk call, and the fault at that call has ended the connection.
            Burst = burst;
            BeforeEachMessage?.Invoke();
            Reach(Describe(step, burst.Bytes), $"{burst.Bytes:N0} bytes are in flight from {burst.From} to {burst.To}");
        }
    }

    public void BeforeEvent(ScenarioEvent kind)
    {
        if (Activity.Rule is null || _isInjecting)
            return;
        Burst = null;
        if (NextStep(new(StepKind.Event, 0)) is { } step)
            Reach(Describe(step, kind: kind), $"The scenario is before its next {$"{kind}".ToLowerInvariant()}");
        if (kind == ScenarioEvent.Read && IsDisturbed)
            RuleActivity.CatchUpDeposed(c);
    }

    /// <summary>Releases blocked disk calls at once, so that a node waits for its disk only during a fault.</summary>
    public void AfterStep() => PassDiskCalls();

    /// <returns>False if a disk call of a starting node is left blocked, because a fault is due there.</returns>
    private bool PassDiskCalls()
    {
        var stepped = c.Cluster.Nodes;
        while (!_isInjecting && !c.Disks.IsStalled(Node) && stepped.HeldDiskCall(Node.Name) is { } call)
        {
            if (NextStep(DiskStep) is null || ++_diskCalls > MaxDiskCalls)
            {
                stepped.HoldDisk(Node.Name, DiskHold.None);
                break;
            }

            if (StepOf(call) is { } step)
            {
                if (_isStarting && _due.IsDueAt(Describe(step, call: call)))
                    return false;
                if (!step.IsSyncWrite)
                    _silentLinks.UnionWith([(Node.Name, Peer.Name), (Peer.Name, Node.Name)]);
                Reach(Describe(step, call: call), $"{Node} is about to call {call}");
                if (stepped.HeldDiskCall(Node.Name) is null || c.Disks.IsStalled(Node))
                    break;
                if (Hold == DiskHold.CallsAndWrites)
                    stepped.HoldDisk(Node.Name, Hold);
                c.Cluster.Record(new LockstepMove(MoveKind.DiskCall, Node.Name) { Text = call.Name });
            }

            stepped.ReleaseDiskCall(Node.Name);
            Node.IsStatusStale = true;
        }

        return true;
    }

    /// <summary>Returns null if the call is not a step. For example, a starting runtime renames its own temporary files.</summary>
    private StepId? StepOf(DiskCall call) => call.Kind switch
    {
        DiskCallKind.Name when Activity.IsRecovery && !call.IsData => null,
        DiskCallKind.Write when Hold != DiskHold.CallsAndWrites => null,
        var kind => NextStep(DiskStep with { IsSyncWrite = kind is DiskCallKind.SyncWrite or DiskCallKind.AsyncFlush }),
    };

    /// <param name="series">A step with the number 0.</param>
    private StepId? NextStep(StepId series) => Steps.Count(each => each.Step with { Number = 0 } == series) is < MaxSteps and var count
        ? series with { Number = count + 1 }
        : null;

    private SeenStep Describe(StepId step, int bytes = 0, DiskCall? call = null, ScenarioEvent? kind = null) =>
        new SeenStep(step, bytes, call) { IsIncoming = step.Kind == StepKind.Message && Burst!.To == Node.Name, Event = kind }
            .After(Steps, Load.IsSending, Injected.LastOrDefault()?.Step);

    private void Reach(SeenStep seen, string moment)
    {
        var step = seen.Step;
        Steps.Add(seen);

        // Read the statuses now. A re-elected leader must be seen to step down first, or its claim stays doubtful and the activity never
        // ends.
        if (step.Kind == StepKind.Message && !IsDisturbed)
            _ = (Node.Status, Peer.Status);

        // A node whose disk the scenario has failed may be down. A fault would count it among the majority that must accept writes.
        if (Activity.Rule is not null && c.All.Any(node => node.HasDiskFailed))
            return;
        if (_due.Take(seen) is not [_, ..] due)
            return;
        c.AddToTimeline($"{(_beginning is null ? "" : $"{_beginning}. ")}{moment} (step '{step}').");
        (_beginning, _isInjecting) = (null, true);
        HoldDisk(DiskHold.WaitingCalls);
        Injected.AddRange(due);
        InjectAll(due);
        _lastFaultNs = Array.ConvertAll(c.All, node => node.ClockNs);
        if (step.Kind != StepKind.End)
            HoldDisk(IsOver ? DiskHold.WaitingCalls : Hold);
        _isInjecting = false;
    }

    private void InjectAll(List<FaultAt> due)
    {
        var atStep = (Node, Peer, Burst);
        foreach (var fault in due.Where(each => each.Role is null))
            Inject(fault);
        foreach (var action in due.Where(each => each.Role is not null))
        {
            HoldDisk(DiskHold.None); // The disk call of this step proceeds, unless a fault stalled it.
            Walk.RunAction(this, action);
        }

        (Node, Peer, Burst) = atStep;
    }

    private void Inject(FaultAt fault)
    {
        Members.Observe();
        (c.WasDisturbed, c.IsAtDecisiveStep) = (true, true);

        // Only the end of the activity shows that no earlier fault has left the node stuck.
        if (fault.Step != StepId.End)
            Mask(fault.Kind.Cure);
        _restarted.Clear();
        _confirmations.Add((fault, fault.Kind.Inject(this)));
        var isRestart = fault.Kind.Class is FuzzFault.CrashClass or FuzzFault.ShutdownClass;
        var isHealthy = Members.IsOpen && isRestart && CurrentLeader is not null && !c.Links.HasAny
            && c.Others().All(node => !node.IsIsolated && !c.Disks.IsStalled(node));
        foreach (var each in Members.Open)
            each.HasRestartedLast = isHealthy && _restarted is [var only] && only == each.Node;
    }

    private void Mask(Cure cure) => Masked.UnionWith(_confirmations.Select(each => each.Fault).Where(each => each.Kind.Cure < cure));

    private void HoldDisk(DiskHold hold)
    {
        if (!c.Disks.IsStalled(Subject))
            c.Step(() => c.Cluster.Nodes.HoldDisk(Subject.Name, hold));
    }

    /// <summary>Delivers the delayed bursts after newer entries, which they must not undo.</summary>
    private void DeliverLate()
    {
        if (CurrentLeader is { } leader)
            c.Chains.TryExtend(leader, [.. Reachable.Except([leader])], 2 * Chains.Count, elections: 1);
        LateBursts = c.Network.Unpark();
        if (LateBursts.Length > 0)
            c.AddToTimeline($"After further writes, the delayed bytes arrive at {LateBursts[0].To}.");
    }
}
