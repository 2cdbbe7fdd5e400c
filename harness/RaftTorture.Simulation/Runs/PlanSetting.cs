using RaftTorture.Simulation.Clients;

namespace RaftTorture.Simulation.Runs;

/// <summary>
/// A setting of a plan that has a default. Descriptions mention it only if it differs from the default, and shrinking resets it if the
/// finding still reproduces.
/// </summary>
/// <param name="Words">Describes a value that is not the default.</param>
/// <param name="Reset">Returns the plan with the default value.</param>
internal sealed record PlanSetting(Func<RunPlan, string> Words, Func<RunPlan, RunPlan> Reset)
{
    private static readonly RunPlan Default = new() { Seed = 0 };

    public static IReadOnlyList<PlanSetting> All { get; } =
    [
        new(plan => $"the network: {plan.Climate}", plan => plan with { Climate = Default.Climate }),
        new(plan => $"{plan.Clients}", plan => plan with { Clients = new ClientSetup { Count = plan.Clients.Count } }),
        new(_ => "pre-vote and check-quorum are off", plan => plan with { PreVoteAndCheckQuorum = Default.PreVoteAndCheckQuorum }),
        new(_ => "new leaders append no no-op entry", plan => plan with { NoOpOnElection = Default.NoOpOnElection }),
        new(plan => plan.ReadMode == ReadMode.Lease ? "reads use leases" : $"reads: {plan.ReadMode}",
            plan => plan with { ReadMode = Default.ReadMode }),
        new(_ => "followers also serve reads", plan => plan with { FollowerReads = Default.FollowerReads }),
        new(
            plan => $"entries per append: {plan.MaxEntriesPerAppend}; in flight: {plan.MaxEntriesInFlight}",
            plan => plan with { MaxEntriesPerAppend = Default.MaxEntriesPerAppend, MaxEntriesInFlight = Default.MaxEntriesInFlight }),
        new(
            plan => $"bytes per append: {plan.MaxBytesPerAppend}; in flight: {plan.MaxBytesInFlight}",
            plan => plan with { MaxBytesPerAppend = Default.MaxBytesPerAppend, MaxBytesInFlight = Default.MaxBytesInFlight }),
        new(
            plan => $"a leader holds up to {plan.MaxUncommittedBytes} uncommitted bytes",
            plan => plan with { MaxUncommittedBytes = Default.MaxUncommittedBytes }),
        new(
            plan => $"a snapshot after {plan.SnapshotThresholdBytes} bytes",
            plan => plan with { SnapshotThresholdBytes = Default.SnapshotThresholdBytes }),
        new(
            plan => $"bytes of a snapshot that are written between two batches: {plan.SnapshotBytesPerBatch}",
            plan => plan with { SnapshotBytesPerBatch = Default.SnapshotBytesPerBatch }),
        new(plan => $"sessions expire after {plan.SessionTtlMs} ms", plan => plan with { SessionTtlMs = Default.SessionTtlMs }),
        new(
            plan => $"{plan.MaxInboxMessages} messages may wait for a node",
            plan => plan with { MaxInboxMessages = Default.MaxInboxMessages }),
        new(
            plan => $"{plan.MaxInboxRequests} requests may wait for a node",
            plan => plan with { MaxInboxRequests = Default.MaxInboxRequests }),
        new(
            plan => plan.SnapshotThreshold == 0 ? "no automatic snapshots" : $"a snapshot after {plan.SnapshotThreshold} entries",
            plan => plan with { SnapshotThreshold = Default.SnapshotThreshold }),
        new(plan => $"{plan.EntriesKept} entries are kept after a snapshot", plan => plan with { EntriesKept = Default.EntriesKept }),
        new(plan => $"snapshots are sent in chunks of {plan.SnapshotChunkBytes} bytes",
            plan => plan with { SnapshotChunkBytes = Default.SnapshotChunkBytes }),
        new(plan => $"log segments of {plan.SegmentBytes} bytes", plan => plan with { SegmentBytes = Default.SegmentBytes }),
        new(plan => $"an fsync takes up to {plan.MaxFlushUs} us", plan => plan with { MaxFlushUs = Default.MaxFlushUs }),
        new(plan => $"a start takes {plan.StartUs / 1000} ms", plan => plan with { StartUs = Default.StartUs }),
        new(plan => $"clocks run up to {plan.ClockDriftPermille} permille fast or slow",
            plan => plan with { ClockDriftPermille = Default.ClockDriftPermille }),
        new(plan => $"up to {plan.MaxDisksLost} nodes may lose their disk", plan => plan with { MaxDisksLost = Default.MaxDisksLost }),
        new(_ => "after the faults, only a quorum restarts at first", plan => plan with { HealsQuorumFirst = Default.HealsQuorumFirst }),
        new(_ => "after the faults, the leader receives no messages at first",
            plan => plan with { LeavesLeaderDeaf = Default.LeavesLeaderDeaf }),
        new(_ => "after the faults, members catch up under load", plan => plan with { CatchesUpUnderLoad = Default.CatchesUpUnderLoad }),
    ];

    public bool IsUnusual(RunPlan plan) => Reset(plan) != plan;
}
