namespace RaftTorture.Raft;

/// <summary>
/// The members of the cluster. A configuration takes effect as soon as its entry is in the log, committed or not (section 6).
/// </summary>
public sealed class Configuration : IEquatable<Configuration>
{
    /// <summary>The configuration of a server that waits to be added. Such a server never starts an election.</summary>
    public static readonly Configuration Empty = new([]);

    public Configuration(IEnumerable<Member> members)
    {
        Members = [.. members.OrderBy(member => member.Id)];
        Voters = [.. Members.Where(member => member.IsVoter).Select(member => member.Id)];
    }

    /// <summary>All members, sorted by id.</summary>
    public ImmutableArray<Member> Members { get; }

    /// <summary>The members that vote, sorted by id.</summary>
    public ImmutableArray<NodeId> Voters { get; }

    /// <summary>The initial configuration. Every founding member must be started with the same one.</summary>
    public static Configuration Of(IEnumerable<NodeId> voters) => new(voters.Select(id => new Member(id, IsVoter: true, LogIndex.Zero, "")));

    public Member? Find(NodeId id)
    {
        foreach (var member in Members) // Runs for every message: a loop avoids a closure.
        {
            if (member.Id == id)
                return member;
        }

        return null;
    }

    public bool HasVoter(NodeId id) => Find(id) is { IsVoter: true };

    /// <summary>Returns a copy in which this member is marked as having lost data.</summary>
    public Configuration WithDataLost(Member member) => Replacing(member, member with { Disk = Member.LostDisk });

    /// <summary>The configuration after a change, or null if the change is not possible here.</summary>
    /// <param name="change">A single step.</param>
    /// <param name="at">The index of the entry that will hold the result.</param>
    public Configuration? With(MembershipChange change, LogIndex at) => (change, Find(change.Node)) switch
    {
        (MembershipChange.AddLearner add, null) => new([.. Members, new Member(add.Node, IsVoter: false, at, add.Address)]),
        (MembershipChange.Promote promote, { IsVoter: false } learner) => Replacing(learner, learner with { IsVoter = true, Disk = promote.Disk }),
        (MembershipChange.Demote, { IsVoter: true } voter) when Voters.Length > 1 => Replacing(voter, voter with { IsVoter = false }),
        (MembershipChange.Remove, { } member) when !member.IsVoter || Voters.Length > 1 => new(Members.Remove(member)),
        _ => null,
    };

    public bool Equals(Configuration? other) => other is not null && Members.SequenceEqual(other.Members);

    public override bool Equals(object? obj) => Equals(obj as Configuration);

    public override int GetHashCode() => Members.Aggregate(0, (hash, member) => unchecked((hash * 31) + member.Id.Value));

    public override string ToString() => string.Join(' ', Members.Select(member => member.IsVoter ? $"{member.Id}" : $"({member.Id})"));

    private Configuration Replacing(Member old, Member member) => new(Members.Replace(old, member));
}

/// <summary>A member of a configuration.</summary>
/// <param name="IsVoter">Whether the member counts in elections and commitment. A learner only receives the log (thesis 4.2.1).</param>
/// <param name="JoinedAt">
/// Index of the entry that added the member; 0 for a founding member. It changes if a server is removed and added again, and the server may
/// then have a different disk.
/// </param>
/// <param name="Address">
/// Where its peers reach it, for example <c>10.0.0.7:7000</c>. Empty if each server gets the address from its own arguments.
/// </param>
public sealed record Member(NodeId Id, bool IsVoter, LogIndex JoinedAt, string Address)
{
    /// <summary>
    /// The id of its disk, as the leader knew it when it promoted the member. Null for learners that were never promoted. Also null for
    /// founding members, whose disk ids each server records at first contact.
    /// </summary>
    public ulong? Disk { get; init; }

    /// <summary>
    /// The disk id that marks a member as having lost data. No real disk has this id, so every server treats the member as if its disk had
    /// been replaced.
    /// </summary>
    public const ulong LostDisk = 0;

    /// <summary>
    /// Whether the member has lost entries that it had acknowledged. It may also have lost votes, so it does not count until it is removed and
    /// added again.
    /// </summary>
    public bool HasLostData => Disk == LostDisk;

    /// <summary>For operators: what it means that this member has lost data, and what to do.</summary>
    public string DataLossAdvice =>
        $"{Id} does not count as a voter, because it has lost entries that it had acknowledged: remove it, empty its data directory, start it with --join and add it again";
}

/// <summary>
/// One step from a configuration to the next. It changes at most one voter, so that old and new majorities overlap (thesis 4.1).
/// </summary>
public closed record MembershipChange(NodeId Node)
{
    /// <summary>Adds a server that receives the log but does not vote.</summary>
    public sealed record AddLearner(NodeId Node, string Address) : MembershipChange(Node);

    /// <summary>Makes a learner that has caught up a voter.</summary>
    public sealed record Promote(NodeId Node) : MembershipChange(Node)
    {
        /// <summary>See <see cref="Member.Disk"/>.</summary>
        public ulong? Disk { get; init; }
    }

    /// <summary>Makes a voter a learner.</summary>
    public sealed record Demote(NodeId Node) : MembershipChange(Node);

    public sealed record Remove(NodeId Node) : MembershipChange(Node);
}

/// <summary>
/// All configurations in the log. The last one is in effect. If its entry is truncated, the previous one takes effect again (section 6).
/// </summary>
internal sealed class ConfigurationHistory
{
    private readonly List<(LogIndex Index, Configuration Configuration)> _known = [];

    private readonly RaftRules _rules;

    public ConfigurationHistory(SnapshotMeta ground, IEnumerable<Entry> entries, RaftRules rules)
    {
        _rules = rules;
        _known.Add((ground.LastIndex, ground.Configuration));
        foreach (var entry in entries)
            Append(entry);
    }

    public Configuration Current => _known[^1].Configuration;

    public LogIndex CurrentIndex => _known[^1].Index;

    /// <summary>The configuration that was in effect at an index. The index must not lie before the snapshot.</summary>
    public Configuration At(LogIndex index) => _known.Last(each => each.Index <= index).Configuration;

    /// <summary>Whether a server is a voter in the configuration that was in effect at an index, or in any later one.</summary>
    public bool HasVoterSince(LogIndex index, NodeId id)
    {
        for (var i = _known.Count - 1; i >= 0; i--)
        {
            if (_known[i].Configuration.HasVoter(id))
                return true;
            if (_known[i].Index <= index)
                return false;
        }

        return false;
    }

    /// <summary>Records the configuration that an entry holds, if it holds a new one.</summary>
    public void Append(Entry entry)
    {
        if (entry.Kind == EntryKind.Configuration && entry.Index > CurrentIndex)
            _known.Add((entry.Index, ConfigurationCodec.Decode(entry.Payload.Span)));
    }

    public void TruncateFrom(LogIndex first) => _known.RemoveAll(each => _rules.FallsWith(each.Index, first));

    /// <summary>Drops the configurations that a snapshot replaces.</summary>
    public void CompactTo(SnapshotMeta snapshot)
    {
        _known.RemoveAll(each => each.Index <= snapshot.LastIndex);
        _known.Insert(0, (snapshot.LastIndex, snapshot.Configuration));
    }
}
