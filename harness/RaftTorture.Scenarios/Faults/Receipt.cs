using System.Text.Json.Serialization;

namespace RaftTorture.Scenarios.Faults;

/// <summary>The evidence that a fault or a heal took effect: one line of <c>faults.jsonl</c>.</summary>
/// <param name="F">The fault's name in the history.</param>
/// <param name="Description">The fault, with its nodes.</param>
/// <param name="Confirmed">Whether a probe saw the effect. An unconfirmed fault makes the run unknown.</param>
/// <param name="Evidence">What the probe measured, with figures, or why it measured nothing.</param>
/// <param name="StartNs">When the fault was applied, nanoseconds since the run started.</param>
/// <param name="EndNs">When the probe had its result.</param>
public sealed record Receipt(
    FaultKind Kind,
    string F,
    string Description,
    bool IsHeal,
    bool Confirmed,
    string Evidence,
    long StartNs,
    long EndNs)
{
    /// <summary>
    /// The situation, sequence stage (<c>pause-kill 3/6</c>) or trigger that caused the fault; null if it came from its family's random
    /// schedule.
    /// </summary>
    public string? Cause { get; init; }

    /// <summary>The description of the heal that ends it; null if it needs none, or if any heal of its kind ends it.</summary>
    public string? HealedBy { get; init; }

    /// <summary>The fault as a step of a scenario, by which it can be applied again; null for a heal.</summary>
    public string? Step { get; init; }

    /// <summary>
    /// The nodes that the fault names, including the ends of its links. Null only in records written by earlier versions.
    /// </summary>
    public IReadOnlyList<string>? Nodes { get; init; }

    /// <summary>The directed links that a partition cuts; empty for other faults.</summary>
    public IReadOnlyList<Link> Links { get; init; } = [];

    /// <summary>The name of a partition's shape, such as <c>halves</c>; null for other faults.</summary>
    public string? Shape { get; init; }

    /// <summary>
    /// For a power cut: a description of each file change that was lost because it had not been fsynced. Null if there was none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Losses { get; init; }

    /// <summary>The same changes as values, however many they are. <see cref="Losses"/> describes only the first few.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LostChange>? LostChanges { get; init; }

    /// <summary>For a shutdown: the nodes that did not exit in time, and were killed. Null if there were none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Killed { get; init; }

    /// <summary>The limits that those nodes exceeded, such as "10 s of SIGTERM". Null in records written by earlier versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? StopLimits { get; init; }

    /// <summary>For the heal of a partition: how many packets of the nodes all partitions have stopped so far; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? StoppedPackets { get; init; }

    /// <summary>Whether it has emptied the disk of a node that stays a member.</summary>
    internal bool IsWipe() => this is { Kind: FaultKind.Kill, F: Fault.Wipe.Name };

    /// <summary>Whether the fault ends by itself, so that there is nothing to heal.</summary>
    public bool IsMomentary() => Kind.IsMomentary() || this is { Kind: FaultKind.Custom, IsHeal: false, HealedBy: null };
}

/// <summary>A change of a file that a power cut has undone.</summary>
/// <param name="File">Relative to the node's data directory. For a rename it is the old name.</param>
/// <param name="NewName">Empty unless it is a rename.</param>
public sealed record LostChange(FileChange Kind, string File, string NewName = "")
{
    public string Node { get; init; } = "";
}

public enum FileChange
{
    Creation,
    Rename,
    Unlink,
    Truncation,
    Write,
}

/// <summary>Why a fault was applied at this moment, if it was not simply due in its family's schedule.</summary>
/// <param name="Name">The name that is recorded with the fault: a situation, <c>pause-kill 3/6</c>, or the trigger's text.</param>
public record FaultCause(string Name)
{
    public static FaultCause Stage(string sequence, int number, int count) => new($"{sequence} {number}/{count}");

    /// <summary>The prefix for the fault's recorded evidence.</summary>
    /// <param name="nowNs">When the fault was started.</param>
    public virtual string Evidence(long nowNs) => $"{Name}: ";

    /// <summary>A trigger names a point in a node's execution. The fault's evidence says when it was reached.</summary>
    public sealed record Point(string Name) : FaultCause(Name)
    {
        public override string Evidence(long nowNs) => "";
    }

    /// <summary>The condition of a trigger was observed.</summary>
    /// <param name="What">The observation, with names and figures.</param>
    /// <param name="AtNs">When it was observed, nanoseconds since the run started.</param>
    public sealed record Seen(string Name, string What, long AtNs) : FaultCause(Name)
    {
        public override string Evidence(long nowNs) =>
            string.Create(null, $"when {What}, {Math.Max(0, nowNs - AtNs) / 1e6:0.0} ms before: ");
    }
}
