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

    /// <summary>Wall clocks that are further apart may explain a stall, for example because a certificate is not valid yet.</summary>
    private const long MaxDriftNs = 10_000 * SystemProfile.MsNs;

    private readonly long _startNs = c.Cluster.ElapsedNs;

    /// <summary>The scenario's writes before the wait. Later ones are only probes, which must not extend the limit.</summary>
    private readonly int _writes = c.Clients.Writes - c.EarlierWrites;

    /// <summary>What had not happened when the default limit passed; null before that.</summary>
    private string? _overdue;

    /// <summary>How long the wait had lasted when the wall clocks were synchronized; null before that.</summary>
    private long? _synchronizedAtNs;

    /// <summary>The reason that this check has given for an inconclusive test; null for none.</summary>
    private string? _doubt;

    /// <summary>A seeded run counts only its own pauses as real time, so that its number of ticks does not depend on the machine.</summary>
    private long _sleptNs;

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

        var isConfirmed = !wait.WaitsInRealTime || c.KnownStalls.Contains(symptom.Id);
        if (!isConfirmed && (c.Abilities.IsSeeded ? _sleptNs : c.Cluster.ElapsedNs - _startNs) <= c.LivenessNs)
        {
            _sleptNs += SleepNs;
            c.Cluster.Sleep(SleepNs);
            return;
        }

        if (!isConfirmed && WaitsWithEqualWallClocks(sinceHealNs, whatFailed))
            return;
        if (c.WhyInconclusive == _doubt)
            c.WhyInconclusive = null; // The wall clocks were not the cause, and the caller may allow the stall.
        var but = c.Links.HasAny ? $" except between {Names(c.Links.Ends)}" : "";
        var traffic = nodes.Length > 1 && c.Others(nodes).Length > 0 ? $"all traffic between {Names(nodes)}" : "all traffic";
        var message = $"{whatFailed()}, even after {wait.TickedNs / 1e9:0} s on the nodes' clocks, with {traffic} delivered{but}";
        throw new FindingException(symptom, $"{message} ({LivenessVerdict.HowToSetLimit})");
    }

    /// <inheritdoc cref="Deadline.End"/>
    public void End(long sinceHealNs)
    {
        c.OpenStall = null;
        if (_overdue is not null && _synchronizedAtNs is null)
            c.Checks.Report(Definition, $"a stall ended only after {sinceHealNs / 1e9:0} s on the nodes' clocks. Until then, {_overdue}");
    }

    /// <summary>
    /// Synchronizes wall clocks that lockstep has moved far apart, and waits for one more limit. If the stall ends, the test is
    /// inconclusive, because the jump may also have fired a timer that cured a real one.
    /// </summary>
    private bool WaitsWithEqualWallClocks(long sinceHealNs, Func<string> whatFailed)
    {
        var hasDrift = c is { IsCalibrated: true, Abilities: { OwnsClocks: true, SynchronizesWallClocks: false } }
            && c.Supervisor.ClockDriftNs > MaxDriftNs;
        if (hasDrift && _synchronizedAtNs is null)
        {
            var drift = $"the harness had moved the wall clocks {c.Supervisor.ClockDriftNs / 1e9:0} s apart";
            c.WhyInconclusive ??= _doubt = $"{whatFailed()} while {drift}. {ClockDriftControl.Advice}";
            c.Cluster.Nodes.SynchronizeWallClocks();
            _synchronizedAtNs = sinceHealNs;
        }

        return sinceHealNs - _synchronizedAtNs <= c.StallLimitNs;
    }

    /// <summary>Whether the wait gets the extended limit. Ticks cost CPU time, so a stuck system gets it once per symptom.</summary>
    private bool MayBeSlow(Deadline wait, Symptom symptom) => !c.HasGivenLimit
        && (c.Profile.Warnings.Contains(Definition.Id)
            || (wait.WaitsInRealTime && !c.Profile.Stalls.Contains(symptom.Id) && !c.KnownStalls.Contains(symptom.Id)));
}
