using RaftTorture.Kv;

namespace RaftTorture.Simulation.Invariants;

/// <summary>Inputs, effects and messages in the terms of the Raft paper.</summary>
internal static class StepText
{
    public static string Of(Input input) => input switch
    {
        Input.Clock => "reads the clock",
        Input.Tick => "the clock ticks",
        Input.Receive receive => $"receives from {receive.Message.From}: {Of(receive.Message)}",
        Input.Propose propose => $"is asked to append {Runs.Plural.Of(propose.Proposals.Length, "command")}",
        Input.Read read => $"is asked for {Runs.Plural.Of(read.ReadIds.Length, "read")}",
        Input.Persisted persisted => $"has {persisted.LastIndex}@{persisted.LastTerm} on disk",
        Input.ChangeMembership change => $"is asked to {Faults.FaultDescription.Of(change.Change)}",
        Input.TransferLeadership transfer => $"is asked to transfer leadership to {transfer.Target?.ToString() ?? "anybody"}",
        Input.RequestSnapshot => "is asked for a snapshot",
        Input.SnapshotTaken taken => $"has a snapshot up to {Of(taken.Snapshot)} on disk",
        Input.SnapshotReceived received => $"has received the snapshot up to {Of(received.Snapshot)}",
        Input.SnapshotSpoiled spoiled => $"finds the snapshot of stream {spoiled.Stream} damaged",
    };

    public static string Of(Effect effect) => effect switch
    {
        Effect.Persist persist => $"persist{Of(persist.HardState)}{Of(persist.Entries)}",
        Effect.Send send => $"send {send.Message.To}: {Of(send.Message)}",
        Effect.Apply apply => $"apply{Of(apply.Entries)}",
        Effect.AcceptProposal accepted => $"accept as {accepted.Index}@{accepted.Term}",
        Effect.RejectProposal rejected => $"reject, leader is {Of(rejected.Leader)}{(rejected.Reason is { } reason ? $": {reason}" : "")}",
        Effect.AnswerRead { LeaseEndMs: { } endMs } answer => $"answer the read at {answer.ReadIndex} if the clock is before {endMs} ms",
        Effect.AnswerRead answer => $"answer the read at {answer.ReadIndex}",
        Effect.RejectRead rejected => $"reject the read, leader is {Of(rejected.Leader)}",
        Effect.Configured configured => $"the members are {configured.Configuration}",
        Effect.TransferEnded ended => $"the leadership transfer has ended{(ended.Problem is { } problem ? $": {problem}" : "")}",
        Effect.TakeSnapshot take => $"take a snapshot up to {Of(take.Snapshot)}",
        Effect.Compact compact => $"compact the log up to {compact.UpTo}",
        Effect.SendSnapshot piece => $"send {piece.To}: snapshot {Of(piece.Snapshot)} from byte {piece.Offset}, stream {piece.Stream}",
        Effect.StoreSnapshot store => $"store {Of(store.Piece)}",
        Effect.InstallSnapshot install => $"install the snapshot up to {Of(install.Snapshot)}{(install.KeepsLog ? "" : ", remove the log")}",
        Effect.DataLost lost => $"{lost.Follower} has lost entries: it had {lost.Acknowledged}, and now {lost.Held}",
        Effect.RoleChanged changed => $"is {changed.Role} of term {changed.Term}, leader is {Of(changed.Leader)}",
    };

    public static string Of(Message message) => message switch
    {
        Message.RequestVote { IsPreVote: true } asked =>
            $"would you vote in term {asked.Term}? my log ends at {asked.LastLogIndex}@{asked.LastLogTerm}",
        Message.RequestVote { IsTransfer: true } asked =>
            $"vote for me in term {asked.Term} (leadership transfer); my log ends at {asked.LastLogIndex}@{asked.LastLogTerm}",
        Message.RequestVote asked => $"vote for me in term {asked.Term}; my log ends at {asked.LastLogIndex}@{asked.LastLogTerm}",
        Message.VoteReply { IsPreVote: true } reply => $"{(reply.IsGranted ? "I would" : "I would not")}, term {reply.Term}",
        Message.VoteReply reply => $"{(reply.IsGranted ? "granted" : "refused")}, term {reply.Term}",
        Message.AppendEntries append =>
            $"append after {append.PreviousIndex}@{append.PreviousTerm}:{Of(append.Entries)}; "
            + $"commit {append.CommitIndex}, round {append.ReadRound}, term {append.Term}",
        Message.AppendReply { IsSuccess: true } reply => $"accepted up to {reply.MatchIndex}, round {reply.ReadRound}, term {reply.Term}",
        Message.AppendReply reply => $"no match at {reply.RejectedIndex}, try {reply.MatchIndex}, term {reply.Term}",
        Message.InstallSnapshot piece =>
            $"snapshot {Of(piece.Snapshot)}, {piece.Data.Length} bytes from {piece.Offset}{(piece.IsLast ? ", the last" : "")}, "
            + $"stream {piece.Stream}, term {piece.Term}",
        Message.SnapshotReply reply => $"continue from byte {reply.NextOffset}, stream {reply.Stream}, term {reply.Term}",
        Message.TimeoutNow urge => $"campaign now, term {urge.Term}",
        Message.ReadIndexRequest request => $"at which index may I read? term {request.Term}",
        Message.ReadIndexReply { Index: { } index } reply => $"read at {index}, term {reply.Term}",
        Message.ReadIndexReply reply => $"I am not the leader, term {reply.Term}",
    };

    /// <summary>What an entry contains: a command, a list of members, or <c>-</c> for the empty entry of a new leader.</summary>
    public static string CommandOf(Entry entry)
    {
        try
        {
            return entry.Kind switch
            {
                EntryKind.NoOp => "-",
                EntryKind.Configuration => $"[{ConfigurationCodec.Decode(entry.Payload.Span)}]",
                _ => Shorten(Of(CommandCodec.Decode(entry.Payload.Span).Command)),
            };
        }
        catch (FormatException damaged)
        {
            return $"[{damaged.Message}]"; // The damage may be the very bug that these steps explain.
        }
    }

    /// <summary>Truncates a long text, because a value may have a million characters.</summary>
    internal static string Shorten(string text) =>
        text.Length <= 240 ? text : $"{text[..(char.IsHighSurrogate(text[199]) ? 199 : 200)]}… ({text.Length} characters)";

    private static string Of(LogCommand command) => command switch
    {
        LogCommand.Once { Command: KvCommand.Put put } => $"{put.Key}={put.Value}",
        LogCommand.Once once => $"{once.Command}",
        _ => $"{command}",
    };

    private static string Of(LogPosition position) => $"{position.Index}@{position.Term}";

    private static string Of(SnapshotMeta snapshot) => $"{snapshot.LastIndex}@{snapshot.LastTerm}";

    private static string Of(ImmutableArray<Entry> entries) => string.Concat(entries.Select(entry => $" {entry}:{CommandOf(entry)}"));

    private static string Of(HardState? state) => state is { } known ? $" term {known.Term} vote {Of(known.VotedFor)}" : "";

    private static string Of(NodeId? node) => node?.ToString() ?? "nobody";
}
