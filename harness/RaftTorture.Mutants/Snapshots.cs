using System.Collections.Immutable;
using RaftTorture.Kv;

namespace RaftTorture.Mutants;

/// <summary>Installs a snapshot that is older than its committed state (section 7).</summary>
[Mutant("S01", Property.StateMachineSafety,
    Source = "openraft #543, databend #7294",
    Bug = "A late snapshot replaces a newer state.",
    Exposure = "The chunks of a snapshot arrive again.")]
public sealed class InstallsOldSnapshots : RaftRules
{
    public override bool IsNews(LogIndex snapshot, LogIndex commit) => true;
}

/// <summary>Keeps a log on its disk that conflicts with the installed snapshot (section 7 discards the whole log).</summary>
[Mutant("S03", Property.LogMatching,
    Source = "openraft #559, #753",
    Bug = "A log that conflicts with an installed snapshot is kept.",
    Exposure = "A follower with a conflicting log gets a snapshot.")]
public sealed class KeepsLogBesideSnapshot : EffectMutant
{
    protected override Effect Break(Effect effect) => effect is Effect.InstallSnapshot install ? install with { KeepsLog = true } : effect;
}

/// <summary>
/// Deletes the whole log from its disk when it installs a snapshot (section 7 keeps the entries that follow the snapshot).
/// </summary>
[Mutant("S05", Property.Durability,
    Source = "invented for this catalog: no known case",
    Bug = "Entries after an installed snapshot are removed from the disk.",
    Exposure = "A follower that has acknowledged later entries gets a snapshot.")]
public sealed class DropsLogAtSnapshot : EffectMutant
{
    protected override Effect Break(Effect effect) => effect is Effect.InstallSnapshot install ? install with { KeepsLog = false } : effect;
}

/// <summary>Restores a snapshot without the client sessions, which are part of the state (thesis 6.3).</summary>
[Mutant("S04", Property.Linearizability,
    Source = "LogCabin 445f383",
    Bug = "A snapshot is restored without the client sessions.",
    Exposure = "A retry after a snapshot was installed.")]
public sealed class ForgetsSessions : ReplicaRules
{
    public override KvMachine Restore(IEnumerable<ReadOnlyMemory<byte>> blocks, LogIndex lastIndex)
    {
        var machine = base.Restore(blocks, lastIndex);
        for (var session = 1L; session <= lastIndex.Value; session++)
            machine.Apply(lastIndex.Value, machine.TimeMs, new LogCommand.CloseSession(session));
        return machine;
    }
}

/// <summary>Captures the state when a snapshot is written, not when it is started (section 7).</summary>
[Mutant("S06", Property.StateMachineSafety,
    Source = "invented for this catalog: no known case",
    Bug = "A snapshot has entries after its last included index.",
    Exposure = "Entries that are applied while a snapshot is started, and a restart.")]
public sealed class CapturesStateLate : ReplicaRules
{
    public override Func<KvSnapshot> Freeze(KvMachine machine) => machine.Freeze;
}

/// <summary>Sends entries to a follower that needs a snapshot (section 7).</summary>
[Mutant("S07", Property.StateMachineSafety,
    Source = "WRaft #118.2",
    Bug = "A leader sends entries to a follower that needs the snapshot.",
    Exposure = "A follower that lags behind the compacted log.")]
public sealed class SendsWhatIsGone : RaftRules
{
    public override bool NeedsSnapshot(Term? previousTerm) => false;
}

/// <summary>Writes a snapshot whose configuration lacks the learners (section 7 requires the whole configuration).</summary>
[Mutant("S08", Property.Availability,
    Source = "openraft dba2403, NuRaft f9c7462",
    Bug = "The configuration in a snapshot has no learners.",
    Exposure = "A snapshot that is taken after a learner was added.")]
public sealed class ForgetsLearners : EffectMutant
{
    protected override Effect Break(Effect effect) => effect is Effect.TakeSnapshot { Snapshot: var snapshot }
        ? new Effect.TakeSnapshot(snapshot with { Configuration = new Configuration(snapshot.Configuration.Members.Where(member => member.IsVoter)) })
        : effect;
}

/// <summary>Combines the chunks of two transfers into one snapshot (section 7).</summary>
[Mutant("S09", Property.Availability,
    Source = "etcd #18055",
    Bug = "Chunks of two transfers are combined into one snapshot.",
    Exposure = "A leader that is replaced while it sends a snapshot.")]
public sealed class MixesSnapshots : RaftRules
{
    public override bool IsSameTransfer((NodeId From, Term Term, long Stream) known, (NodeId From, Term Term, long Stream) heard) => true;
}

/// <summary>Compacts the log when a snapshot is started (section 7 waits until it is written).</summary>
[Mutant("S11", Property.Durability,
    Source = "RedisRaft #43",
    Bug = "The log is compacted before the snapshot is durable.",
    Exposure = "The power fails while a snapshot is written.")]
public sealed class CompactsBeforeItSaves : IHooksMutant
{
    public ReplicaHooks Hooks => new() { Effects = Break };

    private static ImmutableArray<Effect> Break(ImmutableArray<Effect> effects) =>
        [.. effects.SelectMany(static effect => effect is Effect.TakeSnapshot take ? [new Effect.Compact(take.Snapshot.LastIndex), take] : new[] { effect })];
}

/// <summary>Takes new snapshots during a snapshot transfer, which then has to start over each time.</summary>
[Mutant("S12", Property.Availability,
    Source = "invented for this catalog: no known case",
    Bug = "Each new snapshot restarts the transfer to a follower, which never catches up under load.",
    Exposure = "A transfer that takes longer than the clients need to reach the snapshot threshold.")]
public sealed class OvertakesTransfers : RaftRules
{
    public override bool PostponesSnapshot(bool isBeingFetched) => false;
}

/// <summary>Mistakes a follower's request for an earlier chunk for a delayed reply, and ignores it.</summary>
[Mutant("S13", Property.Availability,
    Source = "invented for this catalog: no known case",
    Bug = "A leader does not restart a snapshot transfer when the follower has restarted.",
    Exposure = "A follower that restarts during a transfer, and few writes after that.")]
public sealed class NeverRewindsTransfer : RaftRules
{
    public override long NextChunk(long requestedOffset, long lastSentOffset) => Math.Max(requestedOffset, lastSentOffset);
}

/// <summary>Continues to send a snapshot whose file was deleted.</summary>
[Mutant("S14", Property.Availability,
    Source = "invented for this catalog: no known case",
    Bug = "A leader keeps trying to send a snapshot that a newer one has replaced.",
    Exposure = "A follower that is down from the middle of a snapshot transfer until the leader's next snapshot.")]
public sealed class SendsReplacedSnapshot : RaftRules
{
    public override bool MayGoOnSending(LogIndex sent, LogIndex latest) => true;
}
