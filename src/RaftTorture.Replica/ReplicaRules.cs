using RaftTorture.Kv;
using RaftTorture.Replica.Storage;

namespace RaftTorture.Replica;

/// <summary>
/// The conditions outside the protocol that correct answers depend on: state machine, snapshots, client answers and disk identities. Small
/// named functions as in <see cref="RaftRules"/>, so that a mutant can break exactly one.
/// </summary>
public class ReplicaRules
{
    /// <summary>The correct rules.</summary>
    public static readonly ReplicaRules AsWritten = new();

    /// <summary>
    /// The effect of a committed command depends only on the log, and a command in a session is applied once (section 8, thesis 6.3).
    /// </summary>
    /// <param name="timeMs">The leader's timestamp in the entry, in log time.</param>
    /// <param name="nowMs">This server's own clock. It differs between servers, so the result must not depend on it.</param>
    public virtual KvResult Apply(KvMachine machine, LogIndex index, long timeMs, long nowMs, LogCommand command) =>
        machine.Apply(index.Value, timeMs, command);

    /// <summary>
    /// A snapshot holds the state at the time it was started, without entries that were applied while it was written (section 7).
    /// </summary>
    /// <returns>Returns the state; called when the first block is written.</returns>
    public virtual Func<KvSnapshot> Freeze(KvMachine machine)
    {
        var frozen = machine.Freeze();
        return () => frozen;
    }

    /// <summary>Loading a snapshot restores the whole state, including sessions (thesis 6.3).</summary>
    public virtual KvMachine Restore(IEnumerable<ReadOnlyMemory<byte>> blocks, LogIndex lastIndex) => KvMachine.Restore(blocks);

    /// <summary>
    /// A client gets an answer only for its own entry. Another leader may have put an entry of another term at the same index (section
    /// 5.3).
    /// </summary>
    public virtual bool IsSameEntry(Term accepted, Term applied) => accepted == applied;

    /// <summary>A leader that steps down does not know the outcome of its uncommitted commands: the next one may commit them.</summary>
    public virtual ClientAnswer AnswerAfterLeadership() => new ClientAnswer.Unknown("leadership was lost before the command was committed");

    /// <summary>
    /// A member with a different disk has lost its vote and its log, so its messages are ignored (Figure 2, persistent state).
    /// </summary>
    public virtual bool IsSameDisk(Incarnation pinned, Incarnation presented) => pinned == presented;

    /// <summary>
    /// A reply is valid only for the disk id that sent the request. A server that lost its disk must not count votes that were granted
    /// before that.
    /// </summary>
    /// <param name="meant">The disk id in the reply; null accepts any.</param>
    /// <param name="own">The disk id of this server.</param>
    public virtual bool IsForThisDisk(ulong? meant, Incarnation own) => meant is null || meant == own.Value;
}
