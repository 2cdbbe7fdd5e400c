namespace RaftTorture.Replica;

/// <summary>Observes a replica without changing it: writes a trace in a node, checks invariants in the simulator.</summary>
public interface IReplicaObserver
{
    /// <summary>The replica has recovered its state and will now handle its first input.</summary>
    /// <param name="core">The protocol state, not a copy.</param>
    /// <param name="recovered">The state on disk from which the core started.</param>
    /// <param name="stateHash">Hash of the state machine restored from the snapshot.</param>
    void Started(RaftCore core, Recovered recovered, ulong stateHash);

    /// <summary>The core has handled an input. None of the effects is executed yet.</summary>
    void Stepped(Input input, ImmutableArray<Effect> effects, RaftCore core);

    /// <summary>Everything written so far has been flushed.</summary>
    void Flushed();

    void Sent(Message message);

    /// <summary>The state machine has reached this index, by applying an entry or loading a snapshot.</summary>
    void Applied(LogIndex index, ulong stateHash);
}
