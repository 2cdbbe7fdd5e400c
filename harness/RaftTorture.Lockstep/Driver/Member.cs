namespace RaftTorture.Lockstep;

/// <summary>The conductor's view of a node. Its status is queried only when it is needed and may have changed.</summary>
internal sealed class Member(string name, Action<Member> askRole)
{
    private readonly Dictionary<string, long> _received = [], _heardAtNs = [];
    private readonly List<(string Sender, int Bytes)> _bursts = [];

    /// <summary>For each peer whose traffic was held or lost, how long this node has not heard from it.</summary>
    private readonly Dictionary<string, long> _withoutContactNs = [];

    public string Name => name;

    public bool Leads => Status.Leads && !IsClaimDoubtful;

    /// <summary>Whether its status says that it leads, even if that is doubtful.</summary>
    public bool ClaimsToLead => Status.Leads;

    public long Term => Status.Term;

    public long? Applied => Status.Applied;

    public long? Snapshot => Status.Snapshot;

    /// <summary>The last status that was read. If the system reports no roles, it holds the role that the harness has inferred.</summary>
    public RoleReport LastStatus { get; set; } = new(Leads: false, Term: 0, Applied: null);

    public bool IsStatusStale { get; set; } = true;

    /// <summary>Whether it answered the last request for its status. If not, <see cref="LastStatus"/> is an older one.</summary>
    public bool HasAnsweredStatus { get; set; }

    /// <summary>
    /// Whether its term has changed while it claimed to lead, and it has acknowledged no write since. A status that names the last known
    /// leader does that when a leader is deposed.
    /// </summary>
    public bool IsClaimDoubtful { get; set; }

    /// <summary>Whether it has reported sending a snapshot. Most systems never report that.</summary>
    public bool HasSentSnapshot { get; set; }

    /// <summary>How far its clock has moved since the scenario began.</summary>
    public long TickedNs { get; set; }

    /// <summary>How far its clock has moved since the cluster was bootstrapped.</summary>
    public long ClockNs { get; set; }

    /// <summary>
    /// The longest causal chain of ticks, across all nodes, that led to its state. In reality this much time would have passed.
    /// </summary>
    public long CausalNs { get; set; }

    /// <summary>Whether the node stays isolated during all actions: its traffic is held, and its clock is frozen.</summary>
    public bool IsIsolated { get; set; }

    /// <summary>Whether it was removed and is down. If the operator removed it, its disk is empty.</summary>
    public bool IsWiped { get; set; }

    public bool IsPresent => !IsIsolated && !IsWiped;

    /// <summary>Whether the node's removal was requested. It may then exit, and its status may say anything.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>Whether the node has got its stop signal. It may then exit, and its status is not read.</summary>
    public bool IsStopping { get; set; }

    /// <summary>Whether the node's disk has failed since its last start. It may then exit, and its applied index may decrease.</summary>
    public bool HasDiskFailed { get; set; }

    /// <summary>Whether the operator is replacing the node, and its addition is not committed yet. Member lists may omit it then.</summary>
    public bool IsBeingReplaced { get; set; }

    /// <summary>Whether a replacement of the node began in this scenario, so that some peer may not count it as a voter.</summary>
    public bool WasReplaced { get; set; }

    /// <summary>
    /// Whether the log may contain a configuration with this node as the only voter. The node must then never be wiped: while it catches up
    /// under the same id, it would reach that entry and correctly elect itself.
    /// </summary>
    public bool WasOnlyVoter { get; set; }

    /// <summary>Whether it has ever started as a new member.</summary>
    public bool HasJoined { get; set; }

    /// <summary>Whether the leader has listed all nodes as voters at the start. Otherwise its absence from a list means nothing.</summary>
    public bool BeganAsVoter { get; set; }

    /// <summary>Whether a peer could not hear it for half an election timeout, since it was last seen as an up-to-date voter.</summary>
    public bool WasUnreachable { get; set; }

    /// <summary>
    /// Whether a system that picks its own voters has had too few members, since this node was last seen as an up-to-date voter. Below
    /// three members, go-dqlite demotes all but the leader.
    /// </summary>
    public bool WasInSmallCluster { get; set; }

    /// <summary>The <see cref="Commands"/> for this node whose outcome is unknown. They may take effect at any time.</summary>
    public HashSet<string> UnansweredCommands { get; } = [];

    /// <summary>Whether a correct system may demote or remove the node without a current request from the operator.</summary>
    public bool MayBeDropped => !IsBeingReplaced && (WasInSmallCluster || IsVoterInDoubt);

    private bool IsVoterInDoubt => BeganAsVoter && (WasUnreachable || UnansweredCommands.Contains(Commands.Remove));

    /// <summary>
    /// The node's membership at the last <see cref="Voters.Refresh"/>. It is a voter unless it <see cref="MayBeDropped"/>.
    /// </summary>
    public Membership Membership { get; set; }

    /// <summary>Whether it has been the leader of a cluster that accepted a write.</summary>
    public bool HasLed { get; set; }

    /// <summary>How many of its disk stalls have really blocked a call.</summary>
    public int StalledCalls { get; set; }

    public int ReconnectTicks { get; set; }

    public RoleReport Status
    {
        get
        {
            if (IsStatusStale)
            {
                IsStatusStale = false;
                askRole(this);
            }

            return LastStatus;
        }
    }

    /// <summary>Formats nodes as in <c>n1, n2 and n3</c>.</summary>
    public static string Names(IEnumerable<Member> nodes) => nodes.ToList() is [_, .., var last] list
        ? $"{string.Join(", ", list[..^1])} and {last}"
        : string.Concat(nodes);

    /// <summary>All bytes from another node that have arrived at it.</summary>
    public long ReceivedFrom(Member sender) => _received.GetValueOrDefault(sender.Name);

    /// <returns>A function that counts the bytes received from the sender since this call.</returns>
    public Func<long> CountFrom(Member sender)
    {
        var before = ReceivedFrom(sender);
        return () => ReceivedFrom(sender) - before;
    }

    /// <returns>A function that gives the size of the largest burst received from the sender since this call.</returns>
    public Func<int> LargestFrom(Member sender)
    {
        var before = _bursts.Count;
        return () => _bursts.Skip(before).Where(burst => burst.Sender == sender.Name).Select(burst => burst.Bytes).DefaultIfEmpty().Max();
    }

    public void CountReceived(string sender, int bytes)
    {
        _received[sender] = _received.GetValueOrDefault(sender) + bytes;
        _bursts.Add((sender, bytes));
        if (bytes == 0)
            return;
        RegainContact(sender);
        _heardAtNs[sender] = ClockNs;
    }

    /// <summary>How far its clock has moved since bytes from another node last arrived.</summary>
    public long SilenceNs(Member sender) => ClockNs - _heardAtNs.GetValueOrDefault(sender.Name);

    /// <summary>Notes that an action keeps it from hearing a peer.</summary>
    public void LoseContact(string peer) => _withoutContactNs.TryAdd(peer, 0);

    public void RegainContact(string peer) => _withoutContactNs.Remove(peer);

    /// <summary>Counts time that passes for this node.</summary>
    /// <returns>How long it has been without contact to the peer; 0 if it has contact.</returns>
    public long AddTimeWithoutContact(string peer, long ns) => _withoutContactNs.ContainsKey(peer) ? _withoutContactNs[peer] += ns : 0;

    public override string ToString() => name;
}

/// <summary>A node's role in the leader's member list.</summary>
internal enum Membership
{
    Voter,
    Learner,
    Removed,
}
