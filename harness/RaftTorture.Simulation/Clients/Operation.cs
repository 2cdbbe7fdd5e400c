using System.Diagnostics;
using RaftTorture.Checking.Histories;
using RaftTorture.Kv;

namespace RaftTorture.Simulation.Clients;

/// <summary>An operation on a register.</summary>
public closed record Operation(string Key)
{
    /// <summary>The value that it writes if it succeeds; null if it writes none.</summary>
    public virtual string? Written => null;

    public sealed record Read(string Key) : Operation(Key)
    {
        public override string ToString() => $"reads {Key}";
    }

    public sealed record Write(string Key, string Value) : Operation(Key)
    {
        public override string Written => Value;

        public override string ToString() => $"writes {Value} to {Key}";
    }

    /// <summary>Writes if the key has the expected value; null expects an absent key.</summary>
    public sealed record Cas(string Key, string? Expected, string Value) : Operation(Key)
    {
        public override string Written => Value;

        public override string ToString() => $"changes {Key} from {Expected ?? "nothing"} to {Value}";
    }
}

/// <summary>An operation of a plan. If the client is still busy at that time, the operation starts when the client is free.</summary>
/// <param name="AtUs">When it starts, microseconds of virtual time.</param>
/// <param name="Client">The client, from 0.</param>
public sealed record TimedOperation(long AtUs, int Client, Operation Operation)
{
    /// <summary>The operation of an invocation.</summary>
    /// <param name="invocation">An invocation in the history of a simulated run.</param>
    /// <param name="clients">The number of clients. After an unknown outcome, a client's process number increases by this.</param>
    public static TimedOperation Of(HistoryEvent invocation, int clients) =>
        new(invocation.TimeNs / 1000, invocation.Process.Number % clients, OperationOf(invocation));

    private static Operation OperationOf(HistoryEvent invocation) => (invocation.F, invocation.Value) switch
    {
        ("read", _) => new Operation.Read(invocation.Key!),
        ("write", Value.Text value) => new Operation.Write(invocation.Key!, value.Content),
        ("cas", Value.Items { Content: [var expected, Value.Text next] }) =>
            new Operation.Cas(invocation.Key!, (expected as Value.Text)?.Content, next.Content),
        _ => throw new UnreachableException($"no simulated client does {invocation}"),
    };
}

/// <summary>A register operation, as the store's command and as the history's function and argument.</summary>
internal sealed record ClientCommand(string F, string Key, KvCommand Command, Value Argument)
{
    /// <summary>Stands for closing the client's session. Its <see cref="Command"/> is a placeholder and is not sent.</summary>
    public static readonly ClientCommand EndOfSession = Other(new KvCommand.Get(""));

    /// <summary>Whether the command is recorded in the history. Invariants check the results of the others.</summary>
    public bool IsRecorded { get; private init; } = true;

    public static ClientCommand Of(Operation operation) => operation switch
    {
        Operation.Read read => Read(read.Key),
        Operation.Write write => Write(write.Key, write.Value),
        Operation.Cas cas => Cas(cas.Key, cas.Expected, cas.Value),
    };

    /// <summary>A command that is not a register operation, and so is not recorded in the history.</summary>
    public static ClientCommand Other(KvCommand command) => new("other", "", command, Value.Absent) { IsRecorded = false };

    public static ClientCommand Read(string key) => new("read", key, new KvCommand.Get(key), Value.Absent);

    public static ClientCommand Write(string key, string value) => new("write", key, new KvCommand.Put(key, value), Value.Of(value));

    public static ClientCommand Cas(string key, string? expected, string value) =>
        new("cas", key, new KvCommand.Cas(key, expected, value), Value.Cas(Value.Of(expected), Value.Of(value)));
}
