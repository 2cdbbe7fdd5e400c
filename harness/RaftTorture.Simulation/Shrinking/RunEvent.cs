using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Shrinking;

/// <summary>An event that can be removed from a run, to test whether it caused the finding.</summary>
/// <param name="AtUs">When it happens, virtual time.</param>
public closed record RunEvent(long AtUs)
{
    /// <summary>What happened, as a clause.</summary>
    public abstract string Words { get; }

    /// <param name="Number">Its place among all messages that arrive, from 0.</param>
    public sealed record Arrival(long AtUs, int Number, Message Message) : RunEvent(AtUs)
    {
        public override string Words => MessageWords.Of(Message);
    }

    /// <summary>A node asks the others for their votes. To remove this event, all of these requests are dropped.</summary>
    /// <param name="SentUs">When it sent the requests.</param>
    /// <param name="Request">One of them.</param>
    public sealed record Candidacy(long AtUs, long SentUs, Message.RequestVote Request) : RunEvent(AtUs)
    {
        public override string Words => Request switch
        {
            { IsPreVote: true } => $"the election timeout of {Request.From} expired, and it asked whether it could win term {Request.Term}",
            { IsTransfer: true } => $"{Request.From} took over the leadership, and asked for votes in term {Request.Term}",
            _ => $"{Request.From} started an election in term {Request.Term}",
        };
    }

    /// <summary>A node receives a request of a client.</summary>
    /// <param name="Number">Its place among all requests that arrive, from 0.</param>
    public sealed record ClientRequest(long AtUs, int Number, NodeId Node, int Client, string F, string Key) : RunEvent(AtUs)
    {
        public override string Words =>
            Key == "" ? $"{Node} received a command of client {Client}" : $"{Node} received the {F} of client {Client} on {Key}";
    }

    /// <summary>A fault that the plan deliberately keeps active after the fault phase.</summary>
    /// <param name="Changed">The plan without it.</param>
    public sealed record UnhealedFault(RunPlan Changed, string What) : RunEvent(Changed.FaultsForMs * 1000L)
    {
        public override string Words => What;

        internal static IEnumerable<RunEvent> Of(RunPlan plan)
        {
            if (plan is { LeavesLeaderDeaf: true, HealsQuorumFirst: false })
                yield return new UnhealedFault(plan with { LeavesLeaderDeaf = false }, "all faults ended, except that the leader received no messages");
            if (plan.HealsQuorumFirst)
                yield return new UnhealedFault(plan with { HealsQuorumFirst = false },
                    "all faults ended, except that only a quorum was restarted");
        }
    }

    /// <summary>
    /// A setting with which the nodes started. To remove it, the setting is reset to its default, or switched off if it is on by default.
    /// </summary>
    /// <param name="Changed">The plan without it.</param>
    public sealed record Setting(RunPlan Changed, string What) : RunEvent(0)
    {
        public override string Words => What;

        internal static IEnumerable<RunEvent> Of(RunPlan plan)
        {
            foreach (var setting in PlanSetting.All.Where(setting => setting.IsUnusual(plan)))
                yield return new Setting(setting.Reset(plan), setting.Words(plan));
            if (plan.PreVoteAndCheckQuorum)
                yield return new Setting(plan with { PreVoteAndCheckQuorum = false }, "pre-vote and check-quorum are on");
        }
    }

    /// <summary>
    /// All messages of one kind from one node to another. A cluster that never recovers keeps repeating its mistake, so no single message
    /// is decisive.
    /// </summary>
    /// <param name="First">The first one.</param>
    public sealed record Messages(long AtUs, Message First) : RunEvent(AtUs)
    {
        public override string Words => $"{MessageWords.Of(First)}, and again and again after that";

        public bool Has(Message message) => message.From == First.From && message.To == First.To && KindOf(message) == KindOf(First);

        internal static (Type, bool) KindOf(Message message) => (message.GetType(), message is Message.RequestVote { IsPreVote: true } or Message.VoteReply { IsPreVote: true });
    }

    /// <param name="Index">Its place in the plan.</param>
    public sealed record FaultStart(TimedFault Timed, int Index) : RunEvent(Timed.AtMs * 1000L)
    {
        public override string Words => $"this fault began: {FaultDescription.Of(Timed.Fault)}";
    }
}

/// <summary>Describes the arrival of a message in a clause.</summary>
internal static class MessageWords
{
    public static string Of(Message message) => message switch
    {
        Message.RequestVote { IsPreVote: true } => $"{message.To} received the pre-vote request of {message.From} for term {message.Term}",
        Message.RequestVote => $"{message.To} received the vote request of {message.From} in term {message.Term}",
        Message.VoteReply reply => $"{message.To} received {(reply.IsGranted ? "the" : "a refused")} {(reply.IsPreVote ? "pre-vote" : "vote")} of {message.From} for term {message.Term}",
        Message.AppendEntries { Entries: [] } => $"{message.To} received a heartbeat of {message.From}, the leader of term {message.Term}",
        Message.AppendEntries { Entries: [var only] } => $"{message.To} received entry {only.Index} from {message.From}, the leader of term {message.Term}",
        Message.AppendEntries { Entries: [var first, .., var last] } =>
            $"{message.To} received the entries {first.Index} to {last.Index} from {message.From}, the leader of term {message.Term}",
        Message.AppendReply { IsSuccess: true } reply => $"{message.To} learned that {message.From} has all entries up to {reply.MatchIndex}",
        Message.AppendReply reply => $"{message.To} learned that {message.From} lacks the entry {reply.RejectedIndex}",
        Message.InstallSnapshot snapshot => $"{message.To} received {(snapshot.IsLast ? "the last" : "a")} part of a snapshot from {message.From}",
        Message.SnapshotReply => $"{message.To} learned that {message.From} has a part of the snapshot",
        Message.TimeoutNow => $"{message.To} was asked by {message.From} to take over the leadership",
        Message.ReadIndexRequest => $"{message.To} received a ReadIndex request from {message.From}",
        Message.ReadIndexReply => $"{message.To} received a ReadIndex reply from {message.From}",
    };
}
