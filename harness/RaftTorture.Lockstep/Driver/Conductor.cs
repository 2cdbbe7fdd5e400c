namespace RaftTorture.Lockstep;

/// <summary>
/// Runs a cluster one step at a time. No message is delivered and no time passes unless the caller asks for it. The conductor sees message
/// sizes, roles and responses, but never the meaning of a message. It checks nothing, and publishes each event to <see cref="Checks"/>.
/// </summary>
/// <remarks>
/// <see cref="ElectionActions"/>, <see cref="WriteActions"/> and <see cref="ClusterActions"/> combine its steps into larger actions.
/// </remarks>
internal sealed class Conductor
{
    public Conductor(ILockstepCluster cluster, Plan plan, SystemProfile profile)
    {
        (Cluster, Profiler, LivenessNs) = (cluster, new Profiler(profile), (long)(plan.LivenessSeconds * 1e9));
        HasGivenLimit = plan.GivenLivenessSeconds is not null;
        (Network, Processes, Disks, Status) = (new(this), new(this), new(this), new(this));
        All = [.. plan.Nodes.Select(name => new Member(name, Status.Refresh))];
        Clients = new Clients(this, plan.Seed);
        (Chains, Deletes, StatusLag) = (new Chains(this), new Deletes(this), new StatusLag(this));
        (Links, Supervisor, Checks) = (new LinkFaults(this), new Supervisor(this), new ClusterChecks(this));
    }

    public ILockstepCluster Cluster { get; }

    public Member[] All { get; }

    public PeerNetwork Network { get; }

    public NodeProcesses Processes { get; }

    public NodeDisks Disks { get; }

    public StatusReader Status { get; }

    public Clients Clients { get; }

    public Chains Chains { get; }

    public Deletes Deletes { get; }

    public LinkFaults Links { get; }

    public Supervisor Supervisor { get; }

    public ClusterChecks Checks { get; }

    public StatusLag StatusLag { get; }

    public Profiler Profiler { get; }

    public SystemProfile Profile => Profiler.Profile;

    /// <summary>Whether the terms that nodes report now are current.</summary>
    public bool HasTerms => Profile.HasTerms || (StatusLag.IsAwaited && Profile.StatusLagNs > 0);

    /// <summary>Whether the next sentence of the timeline describes a fault, or the decisive action of a rule.</summary>
    public bool IsAtDecisiveStep { get; set; }

    /// <summary>The observer of single steps, which injects faults between them; null if there is none.</summary>
    public IStepWatcher? Watcher { get; set; }

    /// <summary>The symptom ids of stalls that have already outlasted the limit in real time. They are not waited for again.</summary>
    public IReadOnlyCollection<string> KnownStalls { get; set; } = [];

    /// <summary>How many steps this cluster has taken.</summary>
    public int Steps { get; private set; }

    /// <summary>How many writes were sent before the scenario began.</summary>
    public int EarlierWrites { get; private set; }

    /// <summary>Whether the cluster runs episodes. They may leave faults in effect, so a long wait calls <see cref="HealAll"/>.</summary>
    public bool RunsEpisodes { get; set; }

    /// <summary>
    /// Whether each burst is a step of its own, as in the scenario of a rule. Otherwise, to save time, bursts share a step unless a
    /// condition or a <see cref="Watcher"/> observes them.
    /// </summary>
    public bool DeliversOneByOne { get; set; }

    /// <summary>Whether a search will replay a failed or inconclusive episode, so that this trial can skip slow confirmations.</summary>
    public bool IsSearching { get; set; }

    public bool IsCalibrated => Profiler.IsCalibrated;

    /// <summary>Null if this cluster was seen to need exactly a majority for a write.</summary>
    public QuorumProblem? QuorumProblem { get; set; }

    /// <summary>Whether any fault has been injected into this cluster.</summary>
    public bool WasDisturbed { get; set; }

    /// <summary>Whether this scenario has run one of the system's own faults, which may reset a node's state machine.</summary>
    public bool HasRunOwnCommand { get; set; }

    /// <summary>Whether the cluster is still being set up, so that its nodes must not be queried.</summary>
    public bool IsBootstrapping { get; set; }

    public bool HasBegunScenario { get; private set; }

    /// <summary>Why the test does not show whether the cluster is correct, although nothing has failed; otherwise null.</summary>
    public string? WhyInconclusive { get; set; }

    /// <summary>What has not happened within the liveness limit, while the harness still waits for it; otherwise null.</summary>
    public string? OpenStall { get; set; }

    public LockstepAbilities Abilities => Cluster.Abilities;

    /// <summary>How long a healthy cluster may take to accept a write, both on the nodes' clocks and in real time.</summary>
    public long LivenessNs { get; }

    /// <summary>Whether the user has set <see cref="LivenessNs"/>. Otherwise <see cref="StallCheck"/> extends it.</summary>
    public bool HasGivenLimit { get; }

    /// <summary>
    /// The liveness limit on the nodes' clocks, which is longer for a system with long timeouts. A leader that is slow to step down
    /// may be as slow to abandon a leadership transfer.
    /// </summary>
    public long StallLimitNs => Math.Max(LivenessNs, (15 * Profile.ElectionNs) + (Profile.StepDownNs ?? 0));

    /// <summary>What the current action waits for, as in "n2 to win an election".</summary>
    public string Awaited { get; set; } = "the cluster to start";

    /// <summary>Returns all nodes except the given ones and those that are wiped.</summary>
    public Member[] Others(params Member[] nodes) => [.. All.Except(nodes).Where(node => !node.IsWiped)];

    /// <summary>The other nodes. Those that never lead come last, so that they get the roles which need no election.</summary>
    public Member[] FollowersOf(Member leader) => [.. Others(leader).OrderBy(node => Profile.NonLeaders.Contains(node.Name))];

    public Member Named(string name) => All.First(node => node.Name == name);

    /// <summary>Adds a sentence to the timeline, which sums up the actions since the previous sentence.</summary>
    public void AddToTimeline(string sentence)
    {
        Record(new(MoveKind.Sentence) { Text = sentence, IsDecisive = IsAtDecisiveStep });
        IsAtDecisiveStep = false;
    }

    /// <summary>Records an action that is about to be taken, unless a check has already failed.</summary>
    public void Record(LockstepMove action)
    {
        Checks.ThrowDeferredFinding();
        Cluster.Record(action);
    }

    /// <summary>Marks the start of a scenario. The nodes' clocks count from here.</summary>
    public void BeginScenario()
    {
        foreach (var node in All)
            (node.TickedNs, node.CausalNs, node.ReconnectTicks, node.HasSentSnapshot, node.WasReplaced) = (0, 0, 0, false, false);
        Checks.Reset(keepsWarnings: !HasBegunScenario);
        (EarlierWrites, HasBegunScenario, Processes.Crashes) = (Clients.Writes, true, TriggerClass.None);
        HasRunOwnCommand = false;
        Checks.Publish(new ClusterEvent.ScenarioStarted());
        foreach (var burst in Network.Held)
            burst.SentAtNs = 0;
        Record(new(MoveKind.Scenario));
    }

    /// <param name="ns">How far to advance the node's clock; null for one tick.</param>
    /// <returns>The bursts with data that the node has sent because of it.</returns>
    public Burst[] Tick(Member node, long? ns = null)
    {
        if (!node.IsPresent)
            return [];
        Network.Trickle(node);
        PassTime(node, ns ?? Profile.TickNs, MoveKind.Tick);
        var sent = Step(() => Supervisor.Tick(node, ns ?? Profile.TickNs));
        node.IsStatusStale |= node.LastStatus.Leads || Profile.ApplyNs > 0 || Profile.StatusLagNs > 0 || Profile.SlowStatusNs > 0;
        node.IsStatusStale |= All.All(peer => peer == node || peer.WasReplaced); // The only voter elects itself without a message.
        if (!node.LastStatus.Leads && sent.Any(burst => burst.From == node.Name && burst.HasMessage))
            StatusLag.NoteEvent(node);
        return [.. sent.Where(burst => burst.From == node.Name && burst.HasMessage)];
    }

    /// <inheritdoc cref="ISteppedNodes.Jump"/>
    public void Jump(Member[] nodes, long ns)
    {
        SetupFailedException.RequirePrerequisite(Abilities.OwnsClocks, "a pause, but this machine cannot control the nodes' clocks");
        foreach (var node in nodes)
            PassTime(node, ns, MoveKind.Jump);
        Cluster.Nodes.Jump(nodes.Select(node => node.Name), ns);
    }

    /// <summary>Reconnects isolated nodes, resumes stalled fsyncs, delivers delayed bursts and heals the links.</summary>
    /// <returns>Whether any fault was in effect.</returns>
    public bool HealAll()
    {
        var isolated = Array.FindAll(All, node => node.IsIsolated);
        var wasHeld = isolated.Length > 0 || All.Any(Disks.IsStalled) || Network.HasParked;
        foreach (var node in isolated)
            node.IsIsolated = false;
        Network.Lose([.. Network.Waiting(isolated, All).Union(Network.Waiting(All, isolated))]);
        wasHeld |= Supervisor.RestartExited();
        Disks.ResumeFsyncs();
        Network.Unpark();
        Network.CloseHalfOpen();
        return Links.Heal() || wasHeld;
    }

    /// <summary>Takes one step, and collects the exits, responses and messages that it has caused.</summary>
    /// <returns>The new bursts.</returns>
    public Burst[] Step(Action step)
    {
        Checks.ThrowDeferredFinding();
        step();
        Steps++;
        Supervisor.NoteExits();
        Watcher?.AfterStep();
        Clients.TakeAnswers();
        var sent = Network.CollectSent();
        Checks.Publish(new ClusterEvent.StepEnded());
        return sent;
    }

    /// <summary>Accounts for time that is about to pass for a node. The caller then advances its clock.</summary>
    public void PassTime(Member node, long ns, MoveKind kind)
    {
        Record(new(kind, node.Name) { Amount = ns });
        node.TickedNs += ns;
        node.CausalNs += ns;
        node.ClockNs += ns;
        NoteUnreachablePeers(node, ns);
        Checks.Publish(new ClusterEvent.TimePassed(node));
    }

    /// <summary>Marks a peer as unreachable once the harness has kept a node from hearing it for half an election timeout.</summary>
    private void NoteUnreachablePeers(Member node, long ns)
    {
        foreach (var burst in Network.Held.Where(burst => burst.From == node.Name || burst.To == node.Name))
        {
            node.LoseContact(burst.PeerOf(node.Name));
            burst.WaitedNs += ns;
        }

        foreach (var peer in All.Where(peer => peer != node))
        {
            if (Cluster.Nodes.HeldDiskCall(peer.Name) is not null)
                node.LoseContact(peer.Name);
            peer.WasUnreachable |= node.AddTimeWithoutContact(peer.Name, ns) > Profile.ElectionNs / 2;
        }
    }
}

/// <summary>Observes the single steps within the larger actions of a <see cref="Conductor"/>, and may act between them.</summary>
internal interface IStepWatcher
{
    /// <summary>Is called before a burst is delivered. Losing or parking the burst cancels the delivery.</summary>
    void BeforeDelivery(Burst burst);

    void AfterStep();

    /// <summary>Is called before a larger action.</summary>
    void BeforeEvent(ScenarioEvent kind)
    {
    }
}

/// <summary>The larger actions of a scenario, between which its situation is complete.</summary>
internal enum ScenarioEvent
{
    Election,
    Write,
    Read,

    /// <summary>Messages that were held back arrive.</summary>
    Delivery,
}
