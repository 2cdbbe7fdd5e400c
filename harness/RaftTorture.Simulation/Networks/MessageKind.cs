namespace RaftTorture.Simulation.Networks;

/// <summary>The kinds of messages that a filter can drop.</summary>
public enum MessageKind
{
    /// <summary>RequestVote and its replies.</summary>
    Vote,

    /// <summary>AppendEntries with entries.</summary>
    Append,

    /// <summary>AppendEntries without entries.</summary>
    Heartbeat,
    AppendReply,

    /// <summary>InstallSnapshot and its replies.</summary>
    Snapshot,

    /// <summary>Messages for reads and leadership transfers.</summary>
    Other,
}

internal static class MessageKinds
{
    public static MessageKind Of(Message message) => message switch
    {
        Message.RequestVote or Message.VoteReply => MessageKind.Vote,
        Message.AppendEntries { Entries.IsEmpty: true } => MessageKind.Heartbeat,
        Message.AppendEntries => MessageKind.Append,
        Message.AppendReply => MessageKind.AppendReply,
        Message.InstallSnapshot or Message.SnapshotReply => MessageKind.Snapshot,
        Message.TimeoutNow or Message.ReadIndexRequest or Message.ReadIndexReply => MessageKind.Other,
    };
}
