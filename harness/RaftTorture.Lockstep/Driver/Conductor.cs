using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Lockstep;

/// <summary>
/// Moves a cluster one step at a time. Nothing is delivered and no time passes unless a move says so. It knows sizes, roles and the
/// clients' answers, but never what a message means. It judges nothing, and publishes what happens to the <see cref="Checks"/>.
/// </summary>
/// <remarks>The larger moves are <see cref="ElectionActions"/>, <see cref="WriteActions"/>, <see cref="ClusterActions"/>.</remarks>
internal sealed class Conductor
{
    /// <summary>How many ticks a node gets to make a new connection, while time is meant to pass only for another one.</summary>
    private const int ReconnectTicks = 3;

    private readonly Dictionary<long, Member> _leaders = [];

    /// <summary>Connections whose bursts stay behind all newer traffic, by the node that sends them.</summary>
    private readonly HashSet<(int Connection, string From)> _parked = [];

    /// <summary>One burst of each connection that has ended only for its sender.</summary>
    private readonly List<Burst> _halfOpen = [];

    private readonly List<Burst> _trickling = [];
    private readonly List<Member> _stalled = [];
    private bool _hasLostConnection, _hasReconnected;

    public Conductor(ILockstepCluster cluster, Plan plan, SystemProfile profile)
    {
        (Cluster, Profile, LivenessNs) = (cluster, profile, (long)(plan.LivenessSeconds * 1e9));
        All = [.. plan.Nodes.Select(name => new Member(name, AskRole))];
        Clients = new Clients(this, plan.Seed);
        (Chains, StatusLag) = (new Chains(this), new StatusLag(this));
        (Links, Supervisor, Checks) = (new LinkFaults(this), new Supervisor(this), new ClusterChecks(this));
    }

    public ILockstepCluster Cluster { get; }

    public Member[] All { get; }

    public Clients Clients { get; }

    public Chains Chains { get; }

    public LinkFaults Links { get; }

    public Supervisor Supervisor { get; }

    public ClusterChecks Checks { get; }

    public StatusLag StatusLag { get; }

    public SystemProfile Profile { get; set; }

    /// <summary>Whether the terms that nodes report now are current.</summary>
    public bool HasTerms => Profile.HasTerms || (StatusLag.IsAwaited && Profile.StatusLagNs > 0);

    /// <summary>Whether the next sentence of the story tells the fault, or the test of the rule.</summary>
    public bool IsAtDecisiveStep { get; set; }

    /// <summary>Null unless the steps of an activity are counted.</summary>
    public IStepWatcher? Watcher { get; set; }

    /// <summary>The symptoms of stalls that have lasted for the whole limit before. Real time need not pass for them again.</summary>
    public IReadOnlyCollection<string> KnownStalls { get; set; } = [];

    /// <summary>How many writes were sent before the scenario began.</summary>
    public int EarlierWrites { get; private set; }

    /// <summary>
    /// Whether it runs episodes. They leave things unfinished, so a long wait for service ends with <see cref="HealAll"/>. And they are many,
    /// so bursts that nobody watches are delivered together.
    /// </summary>
    public bool RunsEpisodes { get; set; }

    /// <summary>Whether an unresolved episode will be run again by itself, so that this trial can leave a doubt to that one.</summary>
    public bool IsSearching { get; set; }

    /// <summary>Whether the cluster has served, and its timing is known.</summary>
    public bool IsCalibrated { get; set; }

    /// <summary>Null if this cluster was seen to need exactly a majority for a write.</summary>
    public QuorumProblem? QuorumProblem { get; set; }

    /// <summary>Whether an accident has happened to this cluster.</summary>
    public bool WasDisturbed { get; set; }

    /// <summary>Whether the cluster is still being set up, so that nobody may ask its nodes anything.</summary>
    public bool IsBootstrapping { get; set; }

    public bool HasBegunScenario { get; private set; }

    /// <summary>Why nobody knows whether the cluster is right, although nothing has failed; null if there is no such doubt.</summary>
    public string? WhyInconclusive { get; set; }

    public LockstepAbilities Abilities => Cluster.Abilities;

    /// <summary>How long a healthy cluster may take to serve, in the time of the nodes and also in real time.</summary>
    public long LivenessNs { get; }

    /// <summary>The same on the nodes' clocks, for a system whose election timeout may be long.</summary>
    public long StallLimitNs => Math.Max(LivenessNs, 15 * Profile.ElectionNs);

    /// <summary>What the current move waits for, as in "n2 to win an election".</summary>
    public string Awaited { get; set; } = "the cluster to start";

    /// <summary>Whether a connection was ended, and no node has opened any since. Some systems connect only when they start.</summary>
    public bool NeverReconnected => _hasLostConnection && !_hasReconnected;

    /// <summary>Whether a restart loses what was not flushed.</summary>
    public bool CutsPower => Abilities.WhyNoPowerCut is null && !Profile.FailsAfterPowerCut && WorstCrash >= CrashLimit.PowerCut;

    public CrashLimit WorstCrash { get; set; } = CrashLimit.Any;

    /// <summary>The kinds of crashes and disk errors since the scenario began.</summary>
    public TriggerClass Crashes { get; set; }

    /// <summary>Whether the last restart did.</summary>
    public bool HasCutPower { get; private set; }

    private IReadOnlyList<Burst> Held => Cluster.Nodes.Held;

    /// <summary>Without those that are wiped.</summary>
    public Member[] Others(params Member[] nodes) => [.. All.Except(nodes).Where(node => !node.IsWiped)];

    /// <summary>The other nodes. Those that never lead come last, so that they get the roles which need no election.</summary>
    public Member[] FollowersOf(Member leader) => [.. Others(leader).OrderBy(node => Profile.NonLeaders.Contains(node.Name))];

    /// <summary>The first node that was seen to lead a term; null for none.</summary>
    public Member? LeaderOf(long term) => _leaders.GetValueOrDefault(term);

    public Member Named(string name) => All.First(node => node.Name == name);

    /// <summary>Adds a sentence about the moves since the last one to the story.</summary>
    public void AddToTimeline(string sentence)
    {
        Cluster.Record(new LockstepMove(MoveKind.Sentence) { Text = sentence, IsDecisive = IsAtDecisiveStep });
        IsAtDecisiveStep = false;
    }

    /// <summary>Marks the start of a scenario. The nodes' clocks count from here.</summary>
    public void BeginScenario()
    {
        foreach (var node in All)
            (node.TickedNs, node.CausalNs, node.ReconnectTicks, node.HasSentSnapshot, node.WasReplaced) = (0, 0, 0, false, false);
        (EarlierWrites, HasBegunScenario, Crashes) = (Clients.Writes, true, TriggerClass.None);
        Checks.Reset();
        Checks.Publish(new ClusterEvent.ScenarioStarted());
        foreach (var burst in Held)
            burst.SentAtNs = 0;
        Cluster.Record(new LockstepMove(MoveKind.Scenario));
    }

    /// <summary>The bursts on these links that are not parked or held, oldest first, without those of a node that is away.</summary>
    public Burst[] Waiting(Member[] senders, Member[] receivers) =>
    [
        .. Held.Where(burst => !IsParked(burst) && !Links.Blocks(burst))
            .Where(burst => senders.Any(node => node.Name == burst.From && !node.IsIsolated))
            .Where(burst => receivers.Any(node => node.Name == burst.To && !node.IsIsolated)),
    ];

    /// <param name="ns">Null for one tick.</param>
    /// <returns>The bursts with data that the node has sent because of it.</returns>
    public Burst[] Tick(Member node, long? ns = null)
    {
        if (!node.IsPresent)
            return [];

        // A byte now and then keeps a timeout of the receiver's socket from ending the connection.
        foreach (var burst in _trickling.Where(burst => burst.To == node.Name && burst.Bytes > 1 && Held.Contains(burst)))
            Release(burst, 1);
        PassTime(node, ns ?? Profile.TickNs, MoveKind.Tick);
        var sent = Step(() => Supervisor.Tick(node, ns ?? Profile.TickNs));
        node.IsStatusStale |= node.LastStatus.Leads || Profile.ApplyNs > 0 || Profile.StatusLagNs > 0 || Profile.SlowStatusNs > 0;
        node.IsStatusStale |= All.All(peer => peer == node || peer.WasReplaced); // The only voter elects itself without a message.
        if (!node.LastStatus.Leads && sent.Any(burst => burst.From == node.Name && burst.HasMessage))
            StatusLag.NoteEvent(node);
        return [.. sent.Where(burst => burst.From == node.Name && burst.HasMessage)];
    }

    /// <summary>Moves a node's clock as a pause would: its timers fire only after it has taken the next input.</summary>
    public void Jump(Member node, long ns)
    {
        SetupFailedException.RequirePrerequisite(Abilities.OwnsClocks, "a pause, but this machine cannot control the nodes' clocks");
        PassTime(node, ns, MoveKind.Jump);
        Cluster.Nodes.Jump(node.Name, ns);
    }

    /// <summary>Releases bursts in their order, and stops in the very step that fulfils the condition.</summary>
    public bool Release(IEnumerable<Burst> bursts, Func<bool>? until = null)
    {
        if (RunsEpisodes && until is null && Watcher is null && Links.BufferBytes is null)
        {
            ReleaseTogether([.. bursts.Where(Held.Contains)]);
            return false;
        }

        var receivers = new List<string>();
        foreach (var burst in bursts)
        {
            if (until?.Invoke() is true)
                return true;
            if (Watcher is not null && IsFree(burst))
                Watcher.BeforeDelivery(burst);
            if (Watcher is not null && !IsFree(burst))
                continue;
            if (Profile.ReactionNs > 0 && burst.Bytes > 0)
                receivers.Add(burst.To);
            ReleaseWithRest(burst);
        }

        foreach (var receiver in receivers.Distinct())
        {
            if (until?.Invoke() is true)
                return true;
            Tick(Named(receiver), Profile.ReactionNs);
        }

        return until?.Invoke() is true;
    }

    /// <summary>Releases the first bytes of a burst, unless it has been lost meanwhile.</summary>
    /// <returns>How many have arrived.</returns>
    public int Release(Burst burst, int bytes)
    {
        if (!Held.Contains(burst))
            return 0;
        var (receiver, before, hasArrived) = (Named(burst.To), burst.Bytes, false);
        receiver.CausalNs = Math.Max(receiver.CausalNs, burst.SentAtNs ?? 0);
        receiver.IsStatusStale = true;
        Record(MoveKind.Release, burst, Math.Min(bytes, before));
        Checks.Publish(new ClusterEvent.Delivered(burst));
        Step(() => hasArrived = Cluster.Nodes.Release(burst, bytes));
        var arrived = hasArrived ? before - (Held.Contains(burst) ? burst.Bytes : 0) : 0;
        receiver.CountReceived(burst.From, burst.IsControl ? 0 : arrived);
        if (arrived > 0 && !burst.IsControl)
            StatusLag.NoteEvent(receiver);
        return arrived;
    }

    /// <summary>Loses what waits on these links. TCP loses bytes only with their connection, so both nodes see that end.</summary>
    public void Lose(Member[] senders, Member[] receivers)
    {
        foreach (var opening in Waiting(senders, receivers).Where(burst => burst is { IsOpening: true, IsControl: true }))
            CompleteHandshake(opening);
        Lose(Waiting(senders, receivers));
    }

    /// <summary>Loses bursts with their connections.</summary>
    public void Lose(Burst[] lost)
    {
        foreach (var bursts in lost.GroupBy(burst => burst.Connection))
        {
            var first = bursts.First();
            foreach (var sent in bursts.Where(burst => burst == first || burst.Bytes > 0).GroupBy(burst => burst.From))
                Record(MoveKind.Lose, sent.First(), sent.Sum(burst => burst.Bytes));
            Cut(first, Named(first.From));
            Cut(first, Named(first.To));
        }
    }

    /// <summary>Keeps what waits on a link behind all newer traffic, while its connections stay open.</summary>
    public Burst[] Park(Member sender, Member receiver)
    {
        var bursts = Waiting([sender], [receiver]);
        foreach (var burst in bursts)
        {
            Record(MoveKind.Park, burst, burst.Bytes);
            if (_parked.Add((burst.Connection, burst.From)) && !burst.IsDatagram)
                _trickling.Add(burst);
        }

        return bursts;
    }

    /// <summary>Parks what waits on a link. The sender sees its connections end, and makes new ones that overtake the old.</summary>
    public Burst[] ParkAndCut(Member sender, Member receiver)
    {
        var bursts = Park(sender, receiver);
        _trickling.RemoveAll(bursts.Contains);
        foreach (var burst in bursts.DistinctBy(burst => burst.Connection))
        {
            Cut(burst, sender);
            _halfOpen.Add(burst);
        }

        receiver.ReconnectTicks = ReconnectTicks;
        return bursts;
    }

    /// <summary>Releases all that was parked.</summary>
    /// <returns>The bursts with data that have arrived at a receiver that still had their connection open.</returns>
    public Burst[] Unpark()
    {
        var arrived = new List<Burst>();
        foreach (var burst in TakeParked())
        {
            if (Release(burst, burst.Bytes) > 0)
                arrived.Add(burst);
        }

        foreach (var receiver in arrived.Select(burst => burst.To).Distinct().Where(_ => Profile.ReactionNs > 0))
            Tick(Named(receiver), Profile.ReactionNs);
        return [.. arrived];
    }

    public void LoseParked() => Lose(TakeParked());

    /// <summary>
    /// The receivers of <see cref="ParkAndCut"/> see their connections end too, as they do in TCP after the last bytes. A node that keeps
    /// one connection for each peer would otherwise refuse all new ones.
    /// </summary>
    public void CloseHalfOpen()
    {
        foreach (var burst in _halfOpen)
            Cut(burst, Named(burst.To));
        _halfOpen.Clear();
    }

    /// <summary>Makes a node's calls of fsync wait until <see cref="ResumeFsyncs"/>, or until it restarts.</summary>
    /// <param name="hold">Which calls wait.</param>
    public void StallFsyncs(Member node, DiskHold hold = DiskHold.Flushes)
    {
        SetupFailedException.RequirePrerequisite(Abilities.OwnsClocks, "a stalled fsync, but this machine cannot trace the nodes");
        Cluster.Record(new LockstepMove(MoveKind.HoldFlushes, node.Name));
        _stalled.Add(node);
        Step(() => Cluster.Nodes.HoldDisk(node.Name, hold));
    }

    /// <summary>Whether <see cref="StallFsyncs"/> is in effect.</summary>
    public bool IsStalled(Member node) => _stalled.Contains(node);

    /// <summary>Lets the flushes of all nodes go on.</summary>
    public void ResumeFsyncs()
    {
        while (_stalled is [var node, ..])
        {
            EndStall(node);
            Cluster.Record(new LockstepMove(MoveKind.AllowFlushes, node.Name));
            Step(() => Cluster.Nodes.HoldDisk(node.Name, DiskHold.None));
            node.IsStatusStale = true;
        }

        Supervisor.RestartExited();
    }

    /// <summary>Connects the nodes that are away, and lets go of all flushes and bursts that are held back.</summary>
    /// <returns>Whether there were any.</returns>
    public bool HealAll()
    {
        var isolated = Array.FindAll(All, node => node.IsIsolated);
        var wasHeld = isolated.Length + _stalled.Count + _parked.Count + _halfOpen.Count > 0;
        foreach (var node in isolated)
            node.IsIsolated = false;
        Lose([.. Waiting(isolated, All).Union(Waiting(All, isolated))]);
        wasHeld |= Supervisor.RestartExited();
        ResumeFsyncs();
        Unpark();
        CloseHalfOpen();
        return Links.Heal() || wasHeld;
    }

    /// <summary>Restarts a node. What it has sent is still on its way.</summary>
    /// <param name="tail">What the power cut leaves; null for a kill. A kill also stands in if no power cut is possible.</param>
    /// <param name="activeNodes">The nodes that get time and traffic if it is slow to start. A new member may need its peers for that.</param>
    /// <exception cref="RestartFailedException">It does not start again.</exception>
    public NodeStop Restart(Member node, PowerTail? tail = PowerTail.Lost, params Member[] activeNodes)
    {
        var (stop, how) = End(node, tail);
        var failure = stop.Failure ?? Cluster.Start(node.Name, () => TickWhileStarting(node, activeNodes), watch: null);
        AddToTimeline($"{node} {how} and {(failure is null ? "restarts" : "fails to restart")}.{stop.SentenceOfLosses}");
        RequireStarted(node, failure);
        return stop;
    }

    /// <summary>The first half of a <see cref="Restart"/> whose start is watched.</summary>
    public NodeStop Stop(Member node, PowerTail? tail)
    {
        var (stop, how) = End(node, tail);
        AddToTimeline($"{node} {how}.{stop.SentenceOfLosses}");
        return stop.Failure is null ? stop : throw new RestartFailedException(stop.Failure);
    }

    /// <summary>Starts a node that is down. The watch may end the wait before it is ready.</summary>
    public void Start(Member node, StartWatch watch)
    {
        var failure = Cluster.Start(node.Name, () => TickWhileStarting(node, []), watch);
        if (failure is not null)
            AddToTimeline($"{node} fails to restart.");
        RequireStarted(node, failure);
    }

    /// <summary>Ends a node that was removed from the cluster, and empties its disk. All its traffic is lost.</summary>
    public void Wipe(Member node)
    {
        Cluster.Record(new LockstepMove(MoveKind.Restart, node.Name) { Text = "loses its disk" });
        Cluster.Wipe(node.Name);
        Links.Forget(node);
        (node.LastStatus, node.IsClaimDoubtful) = (new RoleReport(Leads: false, Term: 0, Applied: 0), false);
        (node.IsWiped, node.IsIsolated) = (true, false);
        Supervisor.Forget(node);
        EndStall(node);
        Step(() => Cluster.Nodes.Tick(node.Name, 0));
        Lose([.. Held.Where(burst => burst.From == node.Name || burst.To == node.Name)]);
        AddToTimeline($"{node} is shut down, and its disk is wiped.");
    }

    /// <summary>Starts a wiped node as a new member.</summary>
    /// <returns>Null, or why it did not start.</returns>
    public string? Join(Member node)
    {
        Awaited = $"{node} to start as a new member";
        Cluster.Record(new LockstepMove(MoveKind.Restart, node.Name) { Text = "starts empty" });
        if (Cluster.Join(node.Name, () => TickWhileStarting(node, All)) is { } failure)
            return $"{node} did not start as a new member: {failure}";
        (node.IsWiped, node.IsLeaving, node.HasJoined) = (false, false, true);
        Started(node);
        AddToTimeline($"{node} starts as a new member.");
        return null;
    }

    /// <summary>A write that a node has acknowledged confirms its claim to lead, unless it can have forwarded it to its rival.</summary>
    public void ConfirmClaim(Member node)
    {
        if (node.IsClaimDoubtful && node.ClaimsToLead && (_leaders.TryAdd(node.Term, node) || _leaders[node.Term] == node))
            node.IsClaimDoubtful = false;
    }

    /// <summary>Takes a step, and notes what came of it.</summary>
    /// <returns>The new bursts.</returns>
    public Burst[] Step(Action step)
    {
        step();
        Supervisor.NoteExits();
        Watcher?.AfterStep();
        Clients.TakeAnswers();
        Burst[] sent = [.. Held.Where(burst => burst.SentAtNs is null)];
        foreach (var burst in sent)
        {
            var sender = Named(burst.From);
            (burst.SentAtNs, sender.IsStatusStale) = (sender.CausalNs, true);
            _hasReconnected |= _hasLostConnection && burst.IsOpening;
            Links.NoteSent(burst);
        }

        Checks.Publish(new ClusterEvent.StepEnded());
        return sent;
    }

    public void Record(MoveKind kind, Burst burst, int bytes) => Cluster.Record(
        new LockstepMove(kind, burst.From) { To = burst.To, Connection = burst.Connection, Offset = burst.Offset, Amount = bytes });

    /// <summary>
    /// Delivers the HTTP/2 handshake of a connection that is about to be cut, and none of its messages. gRPC redials at once if it loses an
    /// established connection. After a failed handshake it backs off for a second or more, which outlasts most scenarios.
    /// </summary>
    private void CompleteHandshake(Burst opening)
    {
        Release(opening, opening.Bytes);
        var reply = Held.FirstOrDefault(burst => burst.Connection == opening.Connection && burst.From == opening.To);
        if (reply is { IsControl: true } && IsFree(reply))
            Release(reply, reply.Bytes);
    }

    /// <summary>What a small buffer has kept in the sender follows at once. A small buffer is no slow link.</summary>
    private void ReleaseWithRest(Burst burst)
    {
        const int maxParts = 1000;
        for (var part = 0; Release(burst, burst.Bytes) > 0 && burst.FillsBuffer && part < maxParts; part++)
        {
            var next = Held.FirstOrDefault(each => (each.Connection, each.From) == (burst.Connection, burst.From));
            if (next is null || !IsFree(next))
                return;
            burst = next;
        }
    }

    private void ReleaseTogether(Burst[] bursts)
    {
        if (bursts.Length == 0)
            return;
        var bytes = bursts.ToDictionary(burst => burst, burst => burst.Bytes);
        foreach (var burst in bursts)
        {
            var receiver = Named(burst.To);
            (receiver.CausalNs, receiver.IsStatusStale) = (Math.Max(receiver.CausalNs, burst.SentAtNs ?? 0), true);
            Record(MoveKind.Release, burst, burst.Bytes);
            Checks.Publish(new ClusterEvent.Delivered(burst));
        }

        Burst[] arrived = [];
        Step(() => arrived = Cluster.Nodes.ReleaseAll(bursts));
        foreach (var burst in arrived.Where(burst => !burst.IsControl))
            Named(burst.To).CountReceived(burst.From, bytes[burst]);
        foreach (var receiver in bursts.Where(burst => Profile.ReactionNs > 0 && bytes[burst] > 0).Select(burst => burst.To).Distinct())
            Tick(Named(receiver), Profile.ReactionNs);
    }

    private void EndStall(Member node)
    {
        if (_stalled.RemoveAll(each => each == node) > 0 && Cluster.Nodes.HeldDiskCall(node.Name) is not null)
            node.StalledCalls++;
    }

    private bool IsParked(Burst burst) => _parked.Contains((burst.Connection, burst.From));

    private bool IsFree(Burst burst) => Held.Contains(burst) && !IsParked(burst) && !Links.Blocks(burst);

    private (NodeStop Stop, string How) End(Member node, PowerTail? tail)
    {
        Checks.Publish(new ClusterEvent.NodeStopping(node));
        Supervisor.Forget(node);
        HasCutPower = CutsPower && tail is not null;
        Crashes |= HasCutPower ? TriggerClass.PowerCut : TriggerClass.Restart;
        tail = WorstCrash < CrashLimit.Any && tail != PowerTail.Metadata ? PowerTail.Lost : tail;
        var how = HasCutPower ? "loses power" : Cluster.Nodes.HasEnded(node.Name) ? "is down" : "is killed";
        Awaited = $"{node} to restart";
        Cluster.Record(new LockstepMove(MoveKind.Restart, node.Name) { Text = how });
        (node.LastStatus, node.HasDiskFailed) = (node.LastStatus with { Leads = false }, false);
        EndStall(node);
        foreach (var leader in All.Where(each => each.LastStatus.Leads))
            leader.LoseContact(node.Name); // It may wait for a while before it connects again.
        return (Cluster.Stop(node.Name, HasCutPower ? tail : null), how);
    }

    private void RequireStarted(Member node, string? failure)
    {
        if (failure is not null)
            throw new RestartFailedException(failure) { IsAfterPowerCut = HasCutPower, Hanging = Hangs(node, failure) ? node : null };
        Started(node);
    }

    private void TickWhileStarting(Member node, Member[] activeNodes)
    {
        PassTime(node, Profile.TickNs, MoveKind.Tick);
        Cluster.Nodes.Tick(node.Name, Profile.TickNs);
        foreach (var peer in activeNodes.Where(peer => peer != node))
            Tick(peer);
        this.Deliver(activeNodes);
    }

    /// <summary>Waits once more for a node that runs and is not ready, with time and traffic for all: it may only need its peers.</summary>
    private bool Hangs(Member node, string failure)
    {
        if (node.IsLeaving || !Cluster.IsStarting(node.Name))
            return false;
        (Watcher, WhyInconclusive) = (null, failure);
        foreach (var each in Others())
            Step(() => Cluster.Nodes.HoldDisk(each.Name, DiskHold.None));
        HealAll();
        var isReady = Cluster.AwaitStart(node.Name, () => TickWhileStarting(node, All));
        AddToTimeline($"All traffic is delivered, and time passes for all nodes. {node} {(isReady ? "becomes" : "is still not")} ready.");
        WhyInconclusive = isReady ? null : failure;
        return !isReady && Cluster.IsStarting(node.Name);
    }

    private void Started(Member node)
    {
        if (node.IsLeaving)
            Cluster.AllowExit(node.Name); // An election may restart a voter whose removal is open.
        Checks.Publish(new ClusterEvent.NodeStarted(node));
        Step(() => Cluster.Nodes.Tick(node.Name, 0));
        AskRole(node);
        foreach (var each in All)
            each.ReconnectTicks = ReconnectTicks;
    }

    private Burst[] TakeParked()
    {
        Burst[] late = [.. Held.Where(IsParked)];
        _parked.Clear();
        _trickling.Clear();
        return late;
    }

    private void Cut(Burst burst, Member node)
    {
        node.ReconnectTicks = ReconnectTicks;
        node.LoseContact(burst.PeerOf(node.Name));
        Checks.Publish(new ClusterEvent.Disrupted());
        _hasLostConnection |= !burst.IsDatagram;
        Step(() => Cluster.Nodes.Cut(burst.Connection, node.Name));
    }

    private void PassTime(Member node, long ns, MoveKind kind)
    {
        Cluster.Record(new LockstepMove(kind, node.Name) { Amount = ns });
        node.TickedNs += ns;
        node.CausalNs += ns;
        node.ClockNs += ns;
        NoteSilence(node, ns);
        Checks.Publish(new ClusterEvent.TimePassed(node));
    }

    /// <summary>A peer is silent if the moves have kept it from being heard, and time has passed for the node since then.</summary>
    private void NoteSilence(Member node, long ns)
    {
        foreach (var burst in Held.Where(burst => burst.From == node.Name || burst.To == node.Name))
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

    private void AskRole(Member node)
    {
        var isDown = node.HasDiskFailed && Cluster.Nodes.HasEnded(node.Name);
        if (isDown)
            node.LastStatus = node.LastStatus with { Leads = false };
        if (!Abilities.ReportsLeader || node.IsWiped || isDown || IsBootstrapping || StatusLag.Ask(node) is not { } report)
            return;
        var last = node.LastStatus;
        if ((report.Leads, report.Term) != (last.Leads, last.Term))
            Cluster.Record(new LockstepMove(MoveKind.Role, node.Name) { Amount = report.Term, Text = report.Leads ? "leader" : null });
        node.IsClaimDoubtful = report.Leads && last.Leads && (node.IsClaimDoubtful || (HasTerms && report.Term != last.Term));
        node.LastStatus = report;
        node.HasSentSnapshot |= report.SendsSnapshot;
        var isNewLeader = report.Leads && !node.IsClaimDoubtful && HasTerms && _leaders.TryAdd(report.Term, node);
        Checks.Publish(new ClusterEvent.StatusRead(node, report, isNewLeader));
    }
}

/// <summary>Sees the single steps within the larger moves of a <see cref="Conductor"/>, and may make moves between them.</summary>
internal interface IStepWatcher
{
    /// <summary>The burst is not delivered if it is lost or parked afterwards.</summary>
    void BeforeDelivery(Burst burst);

    void AfterStep();
}
