namespace RaftTorture.Lockstep;

/// <summary>Finds a leader that is elected, or a write that is acknowledged, without messages from a majority.</summary>
/// <remarks>Any message counts as a vote or an acknowledgement. That misses some bugs, but works with every protocol.</remarks>
internal sealed class QuorumCheck(Conductor c) : IClusterCheck
{
    public static readonly Symptom MinorityCommit = new(
        "minority-commit", "Write acknowledged before a majority had received it", Harm.WrongData, RuleOutcome.Replicas,
        "a write without a majority");

    public static readonly Symptom MinorityLeader = new(
        "minority-leader", "Leader elected before a majority had heard from it", Harm.TwoLeaders, RuleOutcome.Elections,
        "a leader without a majority");

    public static readonly CheckDefinition Definition =
        new("quorum", "whether every election and every commit involves a majority", MinorityCommit, MinorityLeader)
        {
            Create = c => new QuorumCheck(c),
        };

    /// <summary>The last delivery on each link: its number, and the receiver's clock.</summary>
    private readonly Dictionary<(string From, string To), (long Number, long ClockNs)> _heard = [];

    /// <summary>For each open write, the number of the last delivery before it.</summary>
    private readonly Dictionary<Request, long> _writes = [];

    /// <summary>For each node: its highest term, and the times on its clock at which it last reported that term and a lower one.</summary>
    private readonly Dictionary<Member, (long Term, long SeenNs, long? LowerNs)> _terms = [];

    private long _deliveries;

    public static bool IsSwitchedOff(Conductor c) => !c.Abilities.ChecksMajority || c.Abilities.Voters < c.All.Length;

    /// <summary>Whether the check runs. It needs all nodes to be voters, and stays on if calibration saw too small a quorum.</summary>
    /// <remarks>
    /// Tests of rules run it only if calibration saw too small a quorum, and never on four nodes, which the <c>majority</c> rule covers.
    /// </remarks>
    public static bool IsOn(Conductor c) => c.IsCalibrated && !IsSwitchedOff(c) && c.QuorumProblem switch
    {
        { IsTooSmall: true } => c.RunsEpisodes || c.All.Length % 2 == 1,
        null => c.RunsEpisodes,
        _ => c.RunsEpisodes && !c.Profile.IsNeverWhole && c.All.All(node => node.BeganAsVoter),
    };

    /// <summary>Requires that a leader is not alone in its term. Late messages count as hearing from a node, but are no votes.</summary>
    /// <exception cref="FindingException">No other node can have voted for it.</exception>
    public static void RequireVoter(Conductor c, Member node)
    {
        var areTermsCurrent = c is { Profile.HasTerms: true, Abilities: { ChecksOneLeader: true, ReportsFollowerTerms: true } };
        if (!IsOn(c) || !areTermsCurrent || !node.Leads || c.All.Any(each => each.WasReplaced))
            return;
        if (c.Others(node).All(other => c.Cluster.AskRole(other.Name)?.Term is > 0 and var term && term < node.Term))
            throw new FindingException(MinorityLeader, $"{node} leads term {node.Term}, but all other nodes report an earlier term");
    }

    public void Observe(ClusterEvent clusterEvent)
    {
        switch (clusterEvent)
        {
            case ClusterEvent.Delivered({ Bytes: > 0 } burst):
                _heard[(burst.From, burst.To)] = (++_deliveries, c.Named(burst.To).ClockNs);
                break;

            // A node may answer a duplicate, or the delete of an absent key, without a new entry.
            case ClusterEvent.RequestSent({ IsWrite: true, Operation: { IsResent: false, IsDelete: false } } request) when IsOn(c):
                _writes[request] = _deliveries;
                break;
            case ClusterEvent.RequestAnswered(var request):
                CheckAnswer(request);
                break;
            case ClusterEvent.StatusRead(var node, var report, var isNewLeader) when IsOn(c):
                CheckRole(node, report, isNewLeader);
                break;
            case ClusterEvent.CaughtUp when IsOn(c):
                c.Checks.Complete(Definition);
                break;
        }
    }

    /// <summary>Checks an acknowledged write. It may have been forwarded, so any node may be the one that reached a majority.</summary>
    /// <exception cref="FindingException">No node has heard from a majority since the request.</exception>
    private void CheckAnswer(Request request)
    {
        if (!_writes.Remove(request, out var sentAt) || !request.IsOk)
            return;
        var count = 1 + c.All.Max(node => HeardBy(node).Length);
        if (MayBeMajority(c.Named(request.Node), count))
            return;

        // Each half overlaps every majority that can elect a leader, as long as the voters stay the same (Flexible Paxos).
        if (2 * count == c.All.Length)
        {
            if (c.Abilities.CanChangeMembers)
                c.Checks.Waive(Waivers.HalfCommits);
            return;
        }

        var message = $"{request.Node} acknowledged a write of {request.Operation.Key} without a majority: since the request, "
            + $"it has received bytes from {Describe(HeardBy(c.Named(request.Node)))}";
        if (c.QuorumProblem is { IsTooSmall: true })
            message += ". That also happened without faults. If some nodes have no vote by design, set 'voters' in the target file";
        throw new FindingException(MinorityCommit, message);

        Member[] HeardBy(Member node) => Senders(node, heard => heard.Number > sentAt);
    }

    /// <summary>Checks a new leader. Its votes must have arrived after it last reported a lower term, allowing for a status lag.</summary>
    /// <param name="isNewLeader">Whether no node was seen to lead this term before.</param>
    /// <exception cref="FindingException">The leader has not heard from a majority in that time.</exception>
    private void CheckRole(Member node, RoleReport report, bool isNewLeader)
    {
        // A node may report no term while it starts, and its last durable one while an fsync hangs.
        var isKnown = _terms.TryGetValue(node, out var known);
        if (report.Term < Math.Max(1, known.Term) || (!isNewLeader && c.Cluster.Nodes.HeldDiskCall(node.Name) is not null))
            return;
        var lowerNs = isKnown && report.Term > known.Term ? known.SeenNs : known.LowerNs;
        _terms[node] = (report.Term, node.ClockNs, lowerNs);
        if (!isNewLeader || lowerNs is null)
            return;
        var voters = Senders(node, heard => heard.ClockNs >= lowerNs - (c.Profile.ElectionNs / 2));
        if (MayBeMajority(node, 1 + voters.Length))
            return;
        var message = $"{node} leads term {report.Term} without a majority: since it reported a lower term, "
            + $"it has received bytes from {Describe(voters)}";
        throw new FindingException(MinorityLeader, message);
    }

    private string Describe(Member[] senders) =>
        $"{(senders is [] ? "none" : $"only {Member.Names(senders)}")} of its {c.All.Length - 1} peers";

    private Member[] Senders(Member node, Predicate<(long Number, long ClockNs)> counts) =>
        Array.FindAll(c.All, peer => _heard.TryGetValue((peer.Name, node.Name), out var heard) && counts(heard));

    /// <summary>Whether this many nodes are a majority of the smallest set of voters that a correct node could have.</summary>
    private bool MayBeMajority(Member node, int count)
    {
        // A node that has joined may be listed as a voter long before it is one.
        var voters = Math.Min(c.All.Count(each => !each.WasReplaced), Math.Max(2, c.All.Count(each => !each.HasJoined)));
        if (count > voters / 2)
            return true;

        // A system may remove unreachable voters. The node is then at most one such change ahead of its peers' member lists.
        if (!c.All.Any(each => each.WasUnreachable || each.MayBeDropped) || !c.Others(node).Any(IsAllowedBy))
            return false;
        c.Checks.Waive(Waivers.QuorumShrank);
        return true;

        // Without a member list, the number of dropped voters is unknown. Only a node that acts alone is certainly wrong then.
        bool IsAllowedBy(Member peer)
        {
            var listed = peer.BeganAsVoter ? c.Cluster.AskMembers(peer.Name)?.Voters : null;
            var remaining = c.All.Count(each => !each.IsBeingReplaced && listed?.Contains(each.Name) is not false);
            return count > (remaining - 1) / 2 || (listed is null && count > 1);
        }
    }
}
