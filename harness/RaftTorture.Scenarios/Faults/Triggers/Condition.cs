using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Scenarios.Faults.Triggers;

/// <summary>Something that a trigger waited for, in words, with its time.</summary>
public readonly record struct TriggerObservation(string What, long AtNs)
{
    /// <summary>The node that logged the line; null for other conditions.</summary>
    public string? Node { get; init; }
}

/// <summary>The condition of a trigger.</summary>
public closed record Condition
{
    /// <summary>The text that may follow <c>when</c>.</summary>
    public static ImmutableArray<string> Forms { get; } =
        ["leader-elected", "follower-behind ENTRIES", "snapshot-sent", "message KIND N", "write-in-flight", "log-matches REGEX"];

    /// <summary>Whether the condition depends on the status that nodes report, so that they must be polled often.</summary>
    public bool IsToldByNodes => this is LeaderElected or FollowerBehind or SnapshotSent;

    /// <summary>The observation that fulfils the condition now, or null.</summary>
    /// <param name="now">The current observations.</param>
    /// <param name="then">Those at the time when the trigger started to wait: earlier events do not count.</param>
    public TriggerObservation? Look(ClusterObservations now, ClusterObservations then) => this switch
    {
        LeaderElected => now.Elections > then.Elections && now.Election is { } election
            ? new TriggerObservation($"leader-elected: {election.Node} in term {election.Term}", election.AtNs)
            : null,
        FollowerBehind behind => now.Lags.Where(lag => lag.Entries >= behind.Entries).MaxBy(lag => lag.Entries) is { } lag
            ? new TriggerObservation($"follower-behind: {lag.Node} by {lag.Entries} entries", lag.AtNs)
            : null,
        SnapshotSent => now.Snapshots is [var snapshot, ..]
            ? new TriggerObservation($"snapshot-sent: {snapshot.From} to {snapshot.To}", snapshot.AtNs)
            : null,
        MessagePassed message => message.LookAt(now, then),
        LogMatches log => now.LogLines.GetValueOrDefault(log.Pattern) is { } line && line != then.LogLines.GetValueOrDefault(log.Pattern)
            ? new TriggerObservation($"log-matches: {line.Node} logged '{line.Text}'", line.AtNs) { Node = line.Node }
            : null,
        AtPoint => null,
        WriteInFlight => now.Writes.MaxBy(write => write.AtNs) is { } write ? new TriggerObservation($"write-in-flight: of {write.Key} through {write.Node}", write.AtNs) : null,
    };

    /// <summary>Whether the observation still holds after a delay. A write may have been answered since.</summary>
    public bool IsStill(TriggerObservation seen, ClusterObservations now) => this is not WriteInFlight || now.Writes.Any(write => write.AtNs == seen.AtNs);

    /// <summary>A new term has a leader.</summary>
    public sealed record LeaderElected : Condition;

    /// <summary>A node lags this many entries behind the most advanced one.</summary>
    public sealed record FollowerBehind(long Entries) : Condition;

    /// <summary>A leader is sending a snapshot.</summary>
    public sealed record SnapshotSent : Condition;

    /// <summary>This many messages of a kind have passed between nodes.</summary>
    /// <param name="Kind">Its name in the reference protocol.</param>
    /// <param name="Number">Counted from the time when the trigger started to wait.</param>
    public sealed record MessagePassed(string Kind, long Number) : Condition
    {
        internal TriggerObservation? LookAt(ClusterObservations now, ClusterObservations then)
        {
            if (!now.Messages.TryGetValue(Kind, out var passed))
                return null;
            var count = passed.Count - (then.Messages.GetValueOrDefault(Kind)?.Count ?? 0);
            return count >= Number ? new TriggerObservation($"message: {Kind} number {count}", passed.LastNs) : null;
        }
    }

    /// <summary>A client is waiting for the answer to a write.</summary>
    public sealed record WriteInFlight : Condition;

    /// <summary>A node logs a line in which a regular expression matches.</summary>
    public sealed record LogMatches(string Pattern) : Condition;

    /// <summary>A node reaches a crash point. Polling would be too slow, so the fault itself waits for it.</summary>
    public sealed record AtPoint(PointFault Strike) : Condition;
}

/// <summary>The message types of the reference protocol, in the order of their numbers on the wire, from 1.</summary>
public static class MessageKinds
{
    public static readonly ImmutableArray<string> All =
    [
        "RequestVote", "VoteReply", "AppendEntries", "AppendReply", "InstallSnapshot", "SnapshotReply", "TimeoutNow", "ReadIndexRequest", "ReadIndexReply",
    ];
}
