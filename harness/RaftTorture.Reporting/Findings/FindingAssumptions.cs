using RaftTorture.Campaigns;
using RaftTorture.Checking.Results;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Findings;

/// <summary>Says which promise a finding breaks, and what it assumes about the disk, the network and the clocks.</summary>
internal static class FindingAssumptions
{
    public static string Promise(Occurrence seen, FailedTest? test) => seen.BrokenRule is { } name && Rule.Find(name) is { } rule
        ? $"{rule.Statement.TrimEnd('.')} (Raft, {rule.Source})."
        : test?.Violation is { } violation ? Promise(violation, test.Record)
        : seen.Harm switch
        {
            Harm.WrongData => "A committed entry is on a majority, is never lost, and has the same effect on every node (Raft, figure 3).",
            Harm.TwoLeaders => "A term has at most one leader, which a majority has elected (Raft, §5.2).",
            Harm.NodeEnds when test?.Crash is { IsAtStart: true } => "A node starts again from its own data after a crash.",
            Harm.NodeEnds => "A node does not crash or log a fatal error while its disk works.",
            Harm.Stall => "Once the faults have ended, the cluster has a leader, serves requests, and brings every node up to date.",
            _ => "A node stays within the limits that the test has set.",
        };

    /// <summary>Says whether a power-cut failure also occurs with ext4's default options; null if that was not tested.</summary>
    public static string? DescribeExt4(TriggerEvidence? trigger) => trigger?.WithExt4Defaults switch
    {
        null => null,
        { Failed: > 0 } rate =>
            $"It also occurs with ext4's default mount options ({rate.Failed} of {English.Count(rate.Runs, "replay")}).",
        var rate => $"It did not occur in {English.Count(rate.Runs, "replay")} with ext4's default mount options.",
    };

    /// <summary>Says whether the reproducer of a lockstep test replays exactly; null for any other test.</summary>
    public static string? DescribeReplay(Occurrence seen) => seen.Reproducer switch
    {
        not { Method: Method.Rules or Method.Fuzz } => null,
        { Recording: null } => "It failed under the kernel's scheduler, so its replays take other steps.",
        { Recording.IsExact: true } => "Its reproducer replays it step for step on this build, as one replay has shown.",
        { Recording.IsExact: false } => "A replay of its recording took other steps, so it does not replay exactly.",
        _ => "It has a recording, but the time was up before a replay could show whether that is exact.",
    };

    public static IEnumerable<(string Name, string Text)> Of(Occurrence seen, FailedTest test)
    {
        yield return ("Disk", string.Join(' ', Disk(seen, test).DefaultIfEmpty("The test injects no crash and no disk fault.")));
        if (!test.IsLockstep)
        {
            var kinds = string.Join(", ", test.Faults.Select(fault => fault.Kind.Word()).Distinct());
            yield return ("Faults", kinds is "" ? "None were injected before the failure."
                : $"The test ran in real time. It had injected these kinds of faults before the failure, and may not need all: {kinds}.");
            yield break;
        }

        yield return ("Network", "Messages between nodes may be delayed, or lost together with their connection. None is changed, "
            + "duplicated, or reordered within a connection.");
        yield return ("Clocks", "The nodes take turns, so a node's clock may lag as if it had been paused. It may also stand still while "
            + "the node works, so that even an fsync seems to take no time. No clock goes backwards.");
        if (test.HasEarlierTests)
            yield return ("State", "Other tests had run on the same cluster before. The command below repeats those that may be needed.");
    }

    private static string Promise(Violation violation, RunRecord test) => violation switch
    {
        _ when SecondApply.IsShownBy(violation, test) => "A write takes effect at most once, if the client sends it once.",
        { Class: ViolationClass.AbortedRead } => "A write that is reported as failed takes no effect.",
        { RulesOut: { } level } => $"Transactions are isolated. This history rules out {level}.",
        _ when StaleReadPromise.HasSettledReads(test.History) =>
            "Reads may be stale, but a healthy cluster comes to return the latest writes.",
        _ => "Operations are linearizable: each takes effect at one moment between its request and its response. So a read sees every "
            + "write that was acknowledged before it began.",
    };

    private static IEnumerable<string> Disk(Occurrence seen, FailedTest test)
    {
        var faults = test.DiskCalls.Values.SelectMany(calls => calls)
            .Where(call => call.TimeNs >= test.StartNs && call.TimeNs <= test.EndNs).Select(call => call.Fault).ToHashSet();
        if (faults.Contains("EIO"))
            yield return "A call may fail with EIO. As on Linux, the data of a failed fsync are not stored by a later one.";
        if (faults.Contains("ENOSPC") || faults.Contains("short"))
            yield return "The disk may be full for a while, so that writes are short or fail with ENOSPC.";
        if (test.Faults.Any(fault => fault.Kind == FaultKind.Kill))
            yield return "A kill -9 loses nothing that the node has written, with or without an fsync.";
        if (!test.Faults.Any(fault => fault.Kind == FaultKind.Power))
            yield break;
        yield return "A power cut keeps all that was fsynced, and may lose the rest.";
        if (test.Record.Plan.Ext4Defaults)
        {
            yield return "The disks were ext4 with its default mount options.";
            yield break;
        }

        yield return "The disks were ext4 with commit=300,noauto_da_alloc, which keeps unsynced changes at risk longer than its defaults.";
        var world = test.Record.Plan.World is WorldCatalog.Netns or WorldCatalog.Lockstep ? "" : $" with --world {WorldCatalog.Netns}";
        yield return DescribeExt4(seen.Trigger)
            ?? $"It was not replayed with the defaults; `run`, `rules` and `fuzz` do that with --ext4-defaults{world}.";
        if (seen.Trigger?.WithExt4Defaults is { Failed: > 0 })
            yield return "With those, ext4 writes names back within about 5 s and data within about 30 s, so the power must fail before.";
    }
}
