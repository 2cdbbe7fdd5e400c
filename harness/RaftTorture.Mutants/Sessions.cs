using RaftTorture.Kv;

namespace RaftTorture.Mutants;

/// <summary>Applies a retried command again (section 8 and thesis 6.3 require exactly once).</summary>
[Mutant("K01", Property.Linearizability,
    Source = "etcd #14890, #18424",
    Bug = "A retried command is executed again.",
    Exposure = "Lost replies, and another client that writes in between.")]
public sealed class RepeatsRetries : ReplicaRules
{
    public override KvResult Apply(KvMachine machine, LogIndex index, long timeMs, long nowMs, LogCommand command) =>
        base.Apply(machine, index, timeMs, nowMs, command is LogCommand.InSession retry ? new LogCommand.Once(retry.Command) : command);
}

/// <summary>Repeats a compare-and-set when it is retried, instead of returning the first result (thesis 6.3).</summary>
[Mutant("K02", Property.Linearizability,
    Source = "invented for this catalog: no known case",
    Bug = "The retry of a successful compare-and-set reports a failure.",
    Exposure = "Lost replies to a compare-and-set.")]
public sealed class RepeatsCas : ReplicaRules
{
    public override KvResult Apply(KvMachine machine, LogIndex index, long timeMs, long nowMs, LogCommand command) =>
        base.Apply(machine, index, timeMs, nowMs, command is LogCommand.InSession { Command: KvCommand.Cas cas } ? new LogCommand.Once(cas) : command);
}

/// <summary>Expires sessions by its own clock (thesis 6.3 uses the time in the log).</summary>
[Mutant("K04", Property.StateMachineSafety,
    Source = "LogCabin 445f383",
    Bug = "Client sessions expire by each server's own clock.",
    Exposure = "Clocks that differ.")]
public sealed class ExpiresByItsClock : ReplicaRules
{
    public override KvResult Apply(KvMachine machine, LogIndex index, long timeMs, long nowMs, LogCommand command) =>
        base.Apply(machine, index, nowMs, nowMs, command);
}

/// <summary>Keeps what a transaction did before the operation that failed.</summary>
[Mutant("K05", Property.Linearizability,
    Source = "invented for this catalog: no known case",
    Bug = "A transaction that fails is not rolled back.",
    Exposure = "A transaction that writes, and then increments a value that is not a number.")]
public sealed class SkipsRollback : ReplicaRules
{
    public override KvResult Apply(KvMachine machine, LogIndex index, long timeMs, long nowMs, LogCommand command)
    {
        var result = base.Apply(machine, index, timeMs, nowMs, command);
        if (result is not KvResult.NotANumber || command is not LogCommand.InSession { Command: KvCommand.Txn txn })
            return result;

        foreach (var operation in txn.Compares.All(compare => compare.Holds(machine.Read(compare.Key))) ? txn.OnSuccess : txn.OnFailure)
        {
            if (machine.Apply(index.Value, timeMs, new LogCommand.Once(operation)) is not KvResult.Done)
                break;
        }

        return result;
    }
}

/// <summary>Drops the error of a command that exceeds a limit of the store.</summary>
[Mutant("K06", Property.Linearizability,
    Source = "invented for this catalog: no known case",
    Bug = "A command whose value or result is too long is reported as done.",
    Exposure = "A value of the maximum length.")]
public sealed class HidesTooLong : ReplicaRules
{
    public override KvResult Apply(KvMachine machine, LogIndex index, long timeMs, long nowMs, LogCommand command) =>
        base.Apply(machine, index, timeMs, nowMs, command) is var result and not KvResult.TooLong ? result : new KvResult.Done(null);
}

/// <summary>Reports uncommitted commands as failed when it steps down, although the next leader may commit them (section 5.4).</summary>
[Mutant("K07", Property.Linearizability,
    Source = "invented for this catalog: no known case",
    Bug = "A leader that steps down tells its clients that their commands were not done.",
    Exposure = "A leader change during a write, and a client that does not retry.")]
public sealed class FailsPendingCommands : ReplicaRules
{
    public override ClientAnswer AnswerAfterLeadership() => new ClientAnswer.NotLeader(Leader: null);
}
