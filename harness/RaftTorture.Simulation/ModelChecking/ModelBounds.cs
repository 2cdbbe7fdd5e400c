namespace RaftTorture.Simulation.ModelChecking;

/// <summary>The bounds of a model that is small enough to be explored completely.</summary>
/// <remarks>
/// Only the states are bounded, not the sequences of steps: nodes may restart, links fail and messages get lost any number of times. Time is
/// non-deterministic, so any timer may fire next. Nodes therefore follow section 5 of the paper, without pre-votes, leases and check-quorum, which
/// depend on clocks.
/// </remarks>
public sealed record ModelBounds
{
    public required string Name { get; init; }

    public int Nodes { get; init; } = 3;

    /// <summary>The highest term. No node starts an election beyond it.</summary>
    public int Terms { get; init; } = 3;

    /// <summary>Leaders get new commands only while their log is shorter than this.</summary>
    public int Entries { get; init; } = 1;

    /// <summary>The maximum number of messages that are delayed at the same time. They may arrive late, out of order, or twice.</summary>
    public int LateMessages { get; init; }

    /// <summary>The number of linearizable reads that each node gets between two restarts, one after the other.</summary>
    public int Reads { get; init; }

    /// <summary>Whether leaders are also asked to remove members.</summary>
    public bool MembersLeave { get; init; }

    public IEnumerable<NodeId> Ids => Enumerable.Range(1, Nodes).Select(number => new NodeId(number));

    public Configuration Founding => Configuration.Of(Ids);

    public RaftConfig ConfigOf(NodeId node) => new()
    {
        Id = node,
        Members = [.. Ids],
        Seed = 0,
        PreVote = false,
        CheckQuorum = false,
        NoOpOnElection = false,
        HeartbeatMs = NodeBody.HeartbeatMs,
        ElectionTimeoutMinMs = NodeBody.ElectionTimeoutMs,
        ElectionTimeoutMaxMs = NodeBody.ElectionTimeoutMs + 1,
        MaxEntriesPerAppend = 1,
        SnapshotThreshold = 0,
    };

    public override string ToString() =>
        $"{Name}: {Nodes} nodes, {Terms} terms, logs of {Entries} entries, 1 per append, "
        + $"{LateMessages} late messages, {Reads} reads"
        + (MembersLeave ? ", with removals" : "");
}

/// <summary>Small models by name, from the smallest on. Each is just large enough to show some known bug.</summary>
public static class ModelBoundsCatalog
{
    public static IReadOnlyList<ModelBounds> All { get; } =
    [
        new() { Name = "votes", Nodes = 4, Terms = 1, Entries = 0, LateMessages = 1 },
        new() { Name = "reads", Terms = 2, Entries = 2, Reads = 2 },
        new() { Name = "late", Terms = 2, Entries = 2, LateMessages = 1 },
        new() { Name = "removals", Terms = 2, Entries = 3, MembersLeave = true },
        new() { Name = "figure8", Terms = 4 },
        new() { Name = "erratum", Nodes = 4, MembersLeave = true },
    ];
}
