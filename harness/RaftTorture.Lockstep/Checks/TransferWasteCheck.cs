using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Lockstep;

/// <summary>Compares the bytes that a node receives during a catch-up with the size of the state.</summary>
internal sealed class TransferWasteCheck(Conductor c, Member node, long stateBytes)
{
    public static readonly CheckDefinition Definition = CheckDefinition.Optional(
        "wasted-transfer", "whether a catch-up sends little more than the state", "A catch-up sends the state many times",
        Harm.Other, ResourcesVerdict.Name);

    /// <summary>A text encoding may double the size of the state, and one repetition may double that again.</summary>
    private const int MaxCopies = 5;

    private readonly long _bytesBefore = Received(c, node);
    private (long? Applied, long Bytes, long TickedNs, Deadline Deadline)? _progress;

    public long ReceivedBytes => Received(c, node) - _bytesBefore;

    /// <summary>Whether the node has applied none of several copies. The caller must then wait for progress or a stall.</summary>
    public bool IsRepeating => _progress is var (_, bytes, _, _) && ReceivedBytes - bytes > MaxBytes;

    public bool IsWasteful => ReceivedBytes > MaxBytes;

    /// <summary>A snapshot also has bytes that do not depend on the state, as when its file is preallocated.</summary>
    private long MaxBytes => MaxCopies * (stateBytes + c.Profile.SnapshotBytes);

    /// <summary>Applies the liveness limit to a transfer that only repeats itself.</summary>
    /// <exception cref="FindingException">The node is stuck.</exception>
    public void RequireProgress()
    {
        if (!c.Profile.IsAppliedComparable)
            return;
        var nowNs = c.All.Max(each => each.TickedNs);
        if (_progress is not var (applied, bytes, sinceNs, deadline) || node.Applied != applied)
        {
            _progress?.Deadline.End();
            _progress = (node.Applied, ReceivedBytes, nowNs, new Deadline(c) { Symptom = CatchUpCheck.StuckFollower });
        }
        else if (IsRepeating)
        {
            if (deadline.TickedNs == 0 && nowNs > sinceNs)
                c.AddToTimeline($"{node} is connected, and all traffic is delivered.");
            deadline.Check(nowNs - sinceNs, () => $"{node} did not catch up on a state of {LargeState.Format(stateBytes)}: "
                + $"it received {LargeState.Format(ReceivedBytes - bytes)} and applied nothing");
        }
    }

    /// <summary>Called when the node has caught up.</summary>
    public void End()
    {
        if (IsWasteful)
        {
            c.Checks.Report(Definition, $"{node} received {LargeState.Format(ReceivedBytes)} to catch up on a state of "
                + $"{LargeState.Format(stateBytes)}, although no message was lost or delayed");
        }
    }

    private static long Received(Conductor c, Member node) => c.All.Sum(node.ReceivedFrom);
}
