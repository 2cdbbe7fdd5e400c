using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using RaftTorture.Kv;

namespace RaftTorture.Mutants;

/// <summary>Commits an entry of any term once a majority has it (section 5.4.2 forbids it).</summary>
[Mutant("C01", Property.LeaderCompleteness,
    Source = "LogCabin #44, canonical/raft 524f735, async-raft #106, PySyncObj #169",
    Bug = "A leader commits entries of earlier terms by counting replicas (Figure 8).",
    Exposure = "Two leaders that alternate, and crash while an entry is partly replicated.")]
public sealed class CountsOldEntries : RaftRules
{
    public override bool MayCommitByCounting(Term entryTerm, Term currentTerm) => true;
}

/// <summary>Commits and acknowledges entries that are only on its own disk (section 5.3 requires a majority).</summary>
[Mutant("C03", Property.Durability,
    Source = "a common misreading of the paper: replying before the commit",
    Bug = "A leader commits and replies as soon as its own fsync has returned.",
    Exposure = "A leader that fails under load.")]
public sealed class CommitsAlone : RaftRules
{
    public override LogIndex Committable(LogIndex onQuorum, LogIndex onOwnDisk) => onOwnDisk;
}

/// <summary>Counts its own entries towards a quorum before they are on its disk (thesis 10.2.1 forbids it).</summary>
[Mutant("C05", Property.Durability,
    Source = "etcd #14370",
    Bug = "A leader counts itself before its own fsync has returned.",
    Exposure = "The power fails after the commit and before the leader's fsync.",
    Equivalent = "the node fsyncs a batch before it processes the next one, so its disk has the entry before a reply can arrive.")]
public sealed class CountsItselfUnflushed : RaftRules
{
    public override LogIndex OwnMatch(LogIndex persisted, LogIndex last) => last;
}

/// <summary>Counts learners towards a quorum (thesis 4.2.1 forbids it).</summary>
[Mutant("C06", Property.LeaderCompleteness,
    Source = "openraft beb0302, a commit with no voter",
    Bug = "A leader counts learners for commits, read confirmations and leadership.",
    Exposure = "A learner that is closer to the leader than the voters.")]
public sealed class CountsLearners : RaftRules
{
    public override ImmutableArray<NodeId> WhoCounts(Configuration configuration) => [.. configuration.Members.Select(member => member.Id)];
}

/// <summary>Decides by its own clock whether to apply a command (section 2 requires a deterministic state machine).</summary>
[Mutant("C10", Property.StateMachineSafety,
    Source = "LogCabin 445f383",
    Bug = "The node does not apply a write that is old by its own clock.",
    Exposure = "A server that applies entries later than the others.")]
public sealed class ReadsItsClock : ReplicaRules
{
    private const long OldMs = 500;

    /// <summary>How far each node's clock was ahead of log time at its first entry, because the two start at different moments.</summary>
    private readonly ConditionalWeakTable<KvMachine, StrongBox<long>> _offsetsMs = [];

    public override KvResult Apply(KvMachine machine, LogIndex index, long timeMs, long nowMs, LogCommand command)
    {
        var ageMs = nowMs - timeMs - _offsetsMs.GetValue(machine, _ => new(nowMs - timeMs)).Value;
        return command is LogCommand.InSession { Command: KvCommand.Put } && ageMs > OldMs
            ? new KvResult.Done(null)
            : base.Apply(machine, index, timeMs, nowMs, command);
    }
}

/// <summary>Skips an entry that it fails to apply (section 5.3 requires all entries to be applied in order).</summary>
[Mutant("C11", Property.StateMachineSafety,
    Source = "JRaft 913a85a",
    Bug = "A node skips an entry that it fails to apply.",
    Exposure = "An error on only one server. The mutant injects it at certain times of its own clock.")]
public sealed class SkipsFailedEntries : ReplicaRules
{
    private const int TroubleEveryMs = 64;

    public override KvResult Apply(KvMachine machine, LogIndex index, long timeMs, long nowMs, LogCommand command) =>
        nowMs % TroubleEveryMs == 0 ? new KvResult.Done(null) : base.Apply(machine, index, timeMs, nowMs, command);
}

/// <summary>Answers a client when any entry at its command's index is applied (by section 5.3, the term must match too).</summary>
[Mutant("C12", Property.Linearizability,
    Source = "invented for this catalog: no known case",
    Bug = "A client is told that its command is done when another leader's entry is applied at its index.",
    Exposure = "A partitioned leader with pending commands returns.")]
public sealed class AnswersByIndex : ReplicaRules
{
    public override bool IsSameEntry(Term accepted, Term applied) => true;
}
