using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using static RaftTorture.Lockstep.Member;

namespace RaftTorture.Lockstep;

/// <summary>Decides when the wait of a <see cref="Deadline"/> has become a liveness failure, and warns if it was only slow.</summary>
/// <remarks>The limit must pass in real time too, because the nodes may depend on a timer that the harness does not control.</remarks>
internal sealed class StallCheck(Conductor c)
{
    public static readonly CheckDefinition Definition = CheckDefinition.Optional(
        "slow-recovery", "whether the cluster recovers within the liveness limit", "The cluster was slow to recover");

    /// <summary>The pause between ticks while only the limit in real time remains. It leaves the CPU to other trials.</summary>
    private const long SleepNs = 100 * SystemProfile.MsNs;

    /// <summary>The limit unless the user has set one. Correct systems have timeouts of 30 or 60 s, as for a peer to connect.</summary>
    private const long ExtendedLimitNs = 90_000 * SystemProfile.MsNs;

    private readonly long _startNs = c.Cluster.ElapsedNs;

    /// <summary>The scenario's writes before the wait. Later ones are only probes, which must not extend the limit.</summary>
    private readonly int _writes = c.Clients.Writes - c.EarlierWrites;

    /// <summary>What had not happened when the default limit passed; null before that.</summary>
    private string? _overdue;

    /// <param name="sinceHealNs">How long the nodes have waited on their clocks since the last fault was healed.</param>
    /// <exception cref="FindingException">The limit is reached.</exception>
    public void Check(Deadline wait, long sinceHealNs, Member[] nodes, Func<string> whatFailed)
    {
        // A leader may back up in a follower's log by only one entry per heartbeat.
        var repairNs = (_writes * c.Profile.HeartbeatNs) + (3 * c.Profile.CatchUpNs);
        var limitNs = Math.Max(Math.Max(c.StallLimitNs, wait.MinLimitNs), c.Profile.IsMeasured ? 0 : 200 * c.Profile.ElectionNs);
        if (sinceHealNs > limitNs && (wait.HasPassedElection || c.OpenStall is null))
            c.OpenStall = $"{whatFailed()} in {wait.TickedNs / 1e9:0} s on the nodes' clocks";
        if (sinceHealNs <= limitNs + repairNs)
            return;
        var symptom = wait.Symptom ?? (nodes.Any(node => node.Leads) ? AvailabilityCheck.StuckLeader : AvailabilityCheck.NoLeader);
        if (sinceHealNs <= ExtendedLimitNs + repairNs && MayBeSlow(wait, symptom))
        {
            _overdue ??= whatFailed();
            return;
        }

        if (!wait.WaitsInRealTime || c.Cluster.ElapsedNs - _startNs > c.LivenessNs || c.KnownStalls.Contains(symptom.Id))
        {
            var but = c.Links.HasAny ? $" except between {Names(c.Links.Ends)}" : "";
            var traffic = nodes.Length > 1 && c.Others(nodes).Length > 0 ? $"all traffic between {Names(nodes)}" : "all traffic";
            var message = $"{whatFailed()}, even after {wait.TickedNs / 1e9:0} s on the nodes' clocks, with {traffic} delivered{but}";
            throw new FindingException(symptom, $"{message} ({LivenessVerdict.HowToSetLimit})");
        }

        c.Cluster.Sleep(SleepNs);
    }

    /// <inheritdoc cref="Deadline.End"/>
    public void End(long sinceHealNs)
    {
        c.OpenStall = null;
        if (_overdue is not null)
            c.Checks.Report(Definition, $"a stall ended only after {sinceHealNs / 1e9:0} s on the nodes' clocks. Until then, {_overdue}");
    }

    /// <summary>Whether the wait gets the extended limit. Ticks cost CPU time, so a stuck system gets it once per symptom.</summary>
    private bool MayBeSlow(Deadline wait, Symptom symptom) => !c.HasGivenLimit
        && (c.Profile.Warnings.Contains(Definition.Id)
            || (wait.WaitsInRealTime && !c.Profile.Stalls.Contains(symptom.Id) && !c.KnownStalls.Contains(symptom.Id)));
}
