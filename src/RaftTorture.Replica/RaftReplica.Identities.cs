using RaftTorture.Replica.Storage;

namespace RaftTorture.Replica;

/// <summary>Disk identities: checks that each member still has the disk with which it joined.</summary>
/// <remarks>
/// A member whose disk was wiped has lost its vote and its log. Under its old identity it could vote twice in a term, or help to elect a
/// leader that lacks entries that it had acknowledged. Its messages are therefore ignored until it is removed and added again. The entry
/// that promotes a learner records its disk id. The leader knows the right id by then, while other servers may still have a dead connection
/// with the old one.
/// </remarks>
public sealed partial class RaftReplica
{
    private const int MaxConnectedPeers = 1024;

    /// <summary>
    /// The connected peers and their disks. A connection may be older than the membership, if a server was removed and added again without
    /// disconnecting. Disconnected peers are dropped, because they may come back with another disk.
    /// </summary>
    private readonly SortedDictionary<NodeId, Incarnation> _connectedPeers = [];

    /// <summary>
    /// Records a peer's disk id when it connects, not at its first message. Two followers may never have exchanged a message, and the first
    /// one after a wipe could be the vote that must not count.
    /// </summary>
    private void OnPeerEvent(Greeted greeted)
    {
        if (greeted.IsGone)
        {
            if (_connectedPeers.TryGetValue(greeted.Peer, out var left) && left == greeted.Incarnation)
                _connectedPeers.Remove(greeted.Peer);
            return;
        }

        if (_connectedPeers.Count < MaxConnectedPeers || _connectedPeers.ContainsKey(greeted.Peer))
            _connectedPeers[greeted.Peer] = greeted.Incarnation;
        if (_core.Configuration.Find(greeted.Peer) is not { } member)
            return;
        if (HasNoHistory(member))
            BindDisk(member, greeted.Incarnation); // Replaces any disk recorded before.
        else
            RecordDiskOnce(member, greeted.Incarnation);
    }

    /// <summary>
    /// Whether the member has never been a voter since it was added, and the leader relies on nothing that it has stored.
    /// </summary>
    private bool HasNoHistory(Member member) =>
        member is { IsVoter: false, Disk: null } && member.JoinedAt > LogIndex.Zero && !_core.HasAcknowledged(member.Id);

    /// <summary>
    /// Records the disk ids of new members, which may be connected already. The ids become durable in the same fsync as the entry that
    /// added the members.
    /// </summary>
    private void RecordDisksOfNewMembers(Configuration configuration)
    {
        foreach (var member in configuration.Members)
        {
            if (member.Disk is { } disk)
                BindDisk(member, new Incarnation(disk));
            else if (_connectedPeers.TryGetValue(member.Id, out var incarnation))
                RecordDiskOnce(member, incarnation);
        }
    }

    /// <summary>If the change is a promotion, adds the id of the disk with which the learner caught up.</summary>
    private MembershipChange WithDisk(MembershipChange change) =>
        change is MembershipChange.Promote promote && _core.Configuration.Find(change.Node) is { } learner
            ? promote with { Disk = _storage.Log.DiskOf(learner.Id, learner.JoinedAt)?.Value }
            : change;

    private bool IsFromKnownDisk(Received received)
    {
        var sender = received.Message.From;
        if (_core.Configuration.Find(sender) is not { } member)
            return true; // It is not a member in this configuration, so it counts in no quorum here.
        var expected = RecordDiskOnce(member, received.Incarnation);
        if (_options.Rules.IsSameDisk(expected, received.Incarnation))
            return true;
        if (IsFromLeader(received.Message) || (member.HasLostData && IsAboutProgress(received.Message)))
            return true;
        _outbox.Warn(member.HasLostData
            ? member.DataLossAdvice
            : $"{sender} is ignored: its data directory was replaced (incarnation {received.Incarnation}, expected {expected}); remove it and add it again");
        return false;
    }

    /// <remarks>The record is durable before any message that depends on it is sent, because both are in the same batch.</remarks>
    private Incarnation RecordDiskOnce(Member member, Incarnation incarnation)
    {
        if (_storage.Log.DiskOf(member.Id, member.JoinedAt) is { } expected)
            return expected;
        BindDisk(member, incarnation);
        return incarnation;
    }

    private void BindDisk(Member member, Incarnation incarnation)
    {
        if (_storage.Log.DiskOf(member.Id, member.JoinedAt) == incarnation)
            return;
        _storage.Log.BindDisk(member.Id, member.JoinedAt, incarnation);
        _isDirty = true;
    }

    /// <summary>
    /// Messages from a leader are accepted whatever its disk id, because the majority that elected it has checked that. The leader may have
    /// been removed and added again while this server was down, and this server can learn that only from the leader's log.
    /// </summary>
    private static bool IsFromLeader(Message message) => message is Message.AppendEntries or Message.InstallSnapshot;

    /// <summary>
    /// Replication replies are accepted from a member that has lost data, so that it still receives the log. The core does not count its
    /// acknowledgements.
    /// </summary>
    private static bool IsAboutProgress(Message message) => message is Message.AppendReply or Message.SnapshotReply;
}
