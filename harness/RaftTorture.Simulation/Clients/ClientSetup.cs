namespace RaftTorture.Simulation.Clients;

/// <summary>The settings that all simulated clients share.</summary>
public sealed record ClientSetup
{
    public int Count { get; init; } = 4;

    /// <summary>The mean pause between two commands of a client, microseconds.</summary>
    public int ThinkUs { get; init; } = 20_000;

    /// <summary>The time limit of a command, milliseconds.</summary>
    public int PatienceMs { get; init; } = 3_000;

    /// <summary>How many of a thousand requests, and of a thousand replies, are lost.</summary>
    public int LossPermille { get; init; }

    public int Keys { get; init; } = 3;

    public int ReadPercent { get; init; } = 50;

    public int CasPercent { get; init; } = 10;

    /// <summary>
    /// How many of a hundred commands are neither reads nor writes nor compare-and-sets, but deletes, appends, sums and transactions. They have keys of
    /// their own, and invariants judge their results, because the history has only registers.
    /// </summary>
    public int OtherPercent { get; init; }

    /// <summary>How many such commands a client sends at once, at most as often as it pauses, without waiting for any answer.</summary>
    public int Pipelined { get; init; }

    /// <summary>A client ends its session after so many commands; 0 for never.</summary>
    public int SessionCommands { get; init; }

    /// <summary>Written values are at least this long.</summary>
    public int ValueChars { get; init; }

    /// <summary>
    /// Further clients, which send the commands of <see cref="StoreCommands"/>, also if the plan lists the operations of the others.
    /// </summary>
    public int StoreClients { get; init; }

    /// <summary>The values of those clients have all lengths up to this one.</summary>
    public int MaxValueChars { get; init; } = 300;

    public override string ToString() =>
        $"{Count} clients with pauses of {ThinkUs} us and {PatienceMs} ms of patience, {Keys} keys, {ReadPercent} % reads and {CasPercent} % cas, "
        + $"{LossPermille} permille of requests and answers lost"
        + (OtherPercent > 0 ? $", {OtherPercent} % other commands" : "")
        + (Pipelined > 0 ? $", {Pipelined} at a time are sent without waiting" : "")
        + (SessionCommands > 0 ? $", a new session after {SessionCommands} commands" : "")
        + (ValueChars > 0 ? $", values of {ValueChars} characters" : "")
        + (StoreClients > 0 ? $"; {StoreClients} more with all kinds of commands and values of up to {MaxValueChars} characters" : "");
}
