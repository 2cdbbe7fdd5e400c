using RaftTorture.Raft;
using RaftTorture.Simulation.Clients;

namespace RaftTorture.Simulation.Runs;

/// <summary>A setting of a plan that has a default. Descriptions mention it if it differs, and shrinking resets it where the finding stays.</summary>
/// <param name="Words">Describes a value that is not the default.</param>
/// <param name="Reset">Returns the plan with the default value.</param>
public sealed record PlanSetting(Func<RunPlan, string> Words, Func<RunPlan, RunPlan> Reset)
{
    private static readonly RunPlan Usual = new() { Seed = 0 };

    public static IReadOnlyList<PlanSetting> All { get; } =
    [
        new(plan => $"the network: {plan.Climate}", plan => plan with { Climate = Usual.Climate }),
        new(plan => $"{plan.Clients}", plan => plan with { Clients = new ClientSetup { Count = plan.Clients.Count } }),
        new(_ => "pre-vote and check-quorum are off", plan => plan with { PreVoteAndCheckQuorum = Usual.PreVoteAndCheckQuorum }),
        new(_ => "new leaders append no no-op entry", plan => plan with { NoOpOnElection = Usual.NoOpOnElection }),
        new(plan => plan.ReadMode == ReadMode.Lease ? "reads use leases" : $"reads: {plan.ReadMode}", plan => plan with { ReadMode = Usual.ReadMode }),
        new(_ => "followers also serve reads", plan => plan with { FollowerReads = Usual.FollowerReads }),
        new(
            plan => $"entries that a leader sends at once: {plan.MaxEntriesPerAppend}; before it waits for an answer: {plan.MaxEntriesInFlight}",
            plan => plan with { MaxEntriesPerAppend = Usual.MaxEntriesPerAppend, MaxEntriesInFlight = Usual.MaxEntriesInFlight }),
        new(
            plan => $"bytes that a leader sends at once: {plan.MaxBytesPerAppend}; before it waits for an answer: {plan.MaxBytesInFlight}",
            plan => plan with { MaxBytesPerAppend = Usual.MaxBytesPerAppend, MaxBytesInFlight = Usual.MaxBytesInFlight }),
        new(
            plan => $"a leader holds up to {plan.MaxUncommittedBytes} uncommitted bytes",
            plan => plan with { MaxUncommittedBytes = Usual.MaxUncommittedBytes }),
        new(
            plan => $"a snapshot after {plan.SnapshotThresholdBytes} bytes",
            plan => plan with { SnapshotThresholdBytes = Usual.SnapshotThresholdBytes }),
        new(
            plan => $"bytes of a snapshot that are written between two batches: {plan.SnapshotBytesPerBatch}",
            plan => plan with { SnapshotBytesPerBatch = Usual.SnapshotBytesPerBatch }),
        new(plan => $"sessions expire after {plan.SessionTtlMs} ms", plan => plan with { SessionTtlMs = Usual.SessionTtlMs }),
        new(
            plan => $"{plan.MaxInboxMessages} messages may wait for a node",
            plan => plan with { MaxInboxMessages = Usual.MaxInboxMessages }),
        new(
            plan => $"{plan.MaxInboxRequests} requests may wait for a node",
            plan => plan with { MaxInboxRequests = Usual.MaxInboxRequests }),
        new(
            plan => plan.SnapshotThreshold == 0 ? "no automatic snapshots" : $"a snapshot after {plan.SnapshotThreshold} entries",
            plan => plan with { SnapshotThreshold = Usual.SnapshotThreshold }),
        new(plan => $"{plan.EntriesKept} entries are kept after a snapshot", plan => plan with { EntriesKept = Usual.EntriesKept }),
        new(plan => $"snapshots are sent in chunks of {plan.SnapshotChunkBytes} bytes", plan => plan with { SnapshotChunkBytes = Usual.SnapshotChunkBytes }),
        new(plan => $"log segments of {plan.SegmentBytes} bytes", plan => plan with { SegmentBytes = Usual.SegmentBytes }),
        new(plan => $"an fsync takes up to {plan.MaxFlushUs} us", plan => plan with { MaxFlushUs = Usual.MaxFlushUs }),
        new(plan => $"a start takes {plan.StartUs / 1000} ms", plan => plan with { StartUs = Usual.StartUs }),
        new(plan => $"clocks run up to {plan.ClockDriftPermille} permille fast or slow", plan => plan with { ClockDriftPermille = Usual.ClockDriftPermille }),
        new(plan => $"up to {plan.MaxDisksLost} nodes may lose their disk", plan => plan with { MaxDisksLost = Usual.MaxDisksLost }),
        new(_ => "after the faults, only a quorum restarts at first", plan => plan with { HealsQuorumFirst = Usual.HealsQuorumFirst }),
        new(_ => "after the faults, the leader receives no messages at first", plan => plan with { LeavesLeaderDeaf = Usual.LeavesLeaderDeaf }),
        new(_ => "after the faults, members catch up under load", plan => plan with { CatchesUpUnderLoad = Usual.CatchesUpUnderLoad }),
    ];

    public bool IsUnusual(RunPlan plan) => Reset(plan) != plan;
}
