using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The activities that age a cluster. All clocks jump ahead together, and the nodes run between two jumps.</summary>
/// <remarks>
/// A correct system may need to renew a lease or a token in time, or may exit when its clock jumps. A stall or an exit is therefore a
/// finding only if the jumps were small, and the cluster has survived several of them. Otherwise it is a warning.
/// </remarks>
internal sealed partial class Uptime(EpisodeRun run)
{
    public static readonly CheckDefinition Definition = new(
        "clock-jump", "whether the cluster survives a jump of all clocks", stallTitle: "The cluster does not survive a jump of all clocks")
    {
        IsWarning = true,
    };

    /// <summary>The largest step after which a failure is a finding.</summary>
    public const int SmallStepSeconds = 60;

    /// <summary>A search ages a cluster in these steps first, and uses small ones only to confirm a failure.</summary>
    public const int SearchStepSeconds = 1800;

    private const int Hour = 3600, Day = 24 * Hour;

    /// <summary>A failure in these first steps is caused by the jump, and not by the age.</summary>
    private const int ControlSteps = 4;

    /// <summary>In a search, large steps end after this much real time, because some runtimes replay each missed timer.</summary>
    private const long SearchLimitNs = 120_000 * MsNs;

    private readonly Conductor _c = run.Conductor;
    private readonly long _startNs = run.Conductor.Cluster.ElapsedNs;
    private int _stepSeconds, _steps;

    private long AgeSeconds => (long)_steps * _stepSeconds;

    private bool IsExcused => _steps > 0 && (_stepSeconds > SmallStepSeconds || _steps <= ControlSteps);

    /// <summary>Whether a failure only makes the search repeat this test with small steps.</summary>
    private bool IsFirstLook => _c.IsSearching && _stepSeconds == SearchStepSeconds;

    private bool IsOutOfTime => _c.IsSearching && _c.Cluster.ElapsedNs - _startNs > SearchLimitNs;

    private Member[] Running => Array.FindAll(_c.All, node => node.IsPresent);

    /// <summary>Ages an idle cluster past a day, changes its leader, and restarts the old one.</summary>
    public void AgeIdle() => Run(run.Start.StepSeconds, () =>
    {
        AgeTo(Day + Hour);
        Restart(ChangeLeader());
    });

    /// <summary>Ages a cluster past a day while a follower is down. That follower then returns, and the leader changes.</summary>
    public void AgeWithoutFollower() => Run(run.Start.StepSeconds, () =>
    {
        var (node, leaks) = (run.Second, new LeakCheck(_c));
        node.IsIsolated = true;
        _c.AddToTimeline($"{node} stops, and all connections to it fail.");
        AgeTo(Day + Hour, leaks);
        leaks.End($"while {node} was down for {Format(AgeSeconds)}");
        _c.HealAll();
        Restart(node);
        _c.AddToTimeline($"{node} is connected again.");
        CatchUpCheck.Require(_c, _c.Stabilize());
        Restart(ChangeLeader());
    });

    /// <summary>Passes 24.9 and 49.7 days, at which signed and unsigned 32-bit counters of milliseconds overflow.</summary>
    public void PassOverflows() => Run(Day, () =>
    {
        AgeTo(26 * Day);
        ChangeLeader();
        AgeTo(51 * Day);
        Restart(ChangeLeader());
    });

    /// <summary>Changes the leader many times, and watches for leaks. Each change also closes connections.</summary>
    public void RepeatElections() => Run(SmallStepSeconds, () =>
    {
        var (leaks, elections) = (new LeakCheck(_c), 0);
        for (; elections < LeakCheck.MinSamples || (elections < 4 * LeakCheck.MinSamples && leaks.NeedsMoreSamples); elections++)
        {
            if (elections >= LeakCheck.MinSamples && IsOutOfTime)
                break;
            ChangeLeader();
            leaks.Sample();
        }

        // Only now can the nodes close idle connections and threads, so these minutes pass before the last sample.
        AgeTo(ControlSteps * SmallStepSeconds);
        leaks.End($"during {elections} elections");
        run.Summary = $"the leader changed {elections} times";
    });

    private static string Format(long seconds) => seconds switch
    {
        >= 2 * Day => $"{seconds / Day} days",
        >= 2 * Hour => $"{seconds / Hour} hours",
        >= 120 => $"{seconds / 60} minutes",
        _ => $"{seconds} s",
    };

    /// <summary>Matches an authentication error. A number counts only as a status code, and not as a term or an index.</summary>
    [GeneratedRegex(@"(^|\b(answer|HTTP|status|code)\W+)40[13]\b|unauthenticated|unauthorized|invalid auth", RegexOptions.IgnoreCase)]
    private static partial Regex AuthenticationError();

    /// <summary>Whether the clients' token may have expired, which the target file saves only once.</summary>
    /// <remarks>An expired token between nodes can cause the same error. It is the cause if the nodes report no leader.</remarks>
    private bool MayClientsBeLockedOut() => _steps > 0 && AuthenticationError().IsMatch(Clients.ErrorText(_c.Clients.LastFailed) ?? "")
        && (ClusterActions.LeaderAmong(Running) is not null || Running.All(node => _c.Cluster.AskRole(node.Name) is null));

    /// <summary>Runs a script and the final checks, whose failures may be only warnings too.</summary>
    private void Run(int stepSeconds, Action script)
    {
        (_stepSeconds, run.SkipsFinalChecks, _c.WasDisturbed) = (stepSeconds, true, true);
        if (IsFirstLook)
            _c.KnownStalls = [AvailabilityCheck.NoLeader.Id, AvailabilityCheck.StuckLeader.Id]; // This shortens the wait for them.
        _c.Chains.Extend(run.Leader, _c.Others(run.Leader), Chains.Count);
        _c.TryReadAll(run.Leader, _c.Others(run.Leader), [.. _c.Chains.Keys]); // After a warning, no final check reads them.
        try
        {
            script();
            var gap = FinalChecks.Run(_c, isShort: true);
            RequireRunning();
            SetupFailedException.Require(gap is null, $"in the final checks, {gap}");
            _c.Checks.Complete(Definition);
            run.End(run.Summary ?? $"the cluster reached an age of {Format(AgeSeconds)}, in steps of {Format(_stepSeconds)}");
        }
        catch (FindingException failed) when (failed.Symptom.Harm == Harm.Stall)
        {
            if (MayClientsBeLockedOut())
            {
                _c.Checks.Waive(Waivers.ClientsLockedOut);
                run.GiveUp($"credentials for clients that last {Format(AgeSeconds)}{_c.Clients.LastError}");
            }

            if (!IsExcused)
                throw;
            Excuse(failed.Message);
        }
    }

    private void Excuse(string failure)
    {
        var message = $"after all clocks had advanced by {Format(AgeSeconds)}, in jumps of {Format(_stepSeconds)}, {failure}";
        run.NeedsSmallSteps = IsFirstLook;
        SetupFailedException.Require(!run.NeedsSmallSteps, $"{message}; small steps have not confirmed that");
        _c.Checks.Report(Definition, message);
        if (_stepSeconds <= SmallStepSeconds)
            run.GiveUp($"nodes that survive a jump of their clocks by {Format(_stepSeconds)}");
        run.End($"the cluster failed at an age of {Format(AgeSeconds)}, after jumps of {Format(_stepSeconds)}");
    }

    /// <summary>Ages the running nodes. They must accept a write whenever their age has doubled, and are idle in between.</summary>
    private void AgeTo(long seconds, LeakCheck? leaks = null)
    {
        var sampleEvery = Math.Max(1, (int)(seconds / _stepSeconds / (2 * LeakCheck.MinSamples)));
        while (AgeSeconds < seconds)
        {
            if (_stepSeconds > SmallStepSeconds && IsOutOfTime)
                run.GiveUp($"nodes that handle a jump of their clocks faster: two minutes aged them by only {Format(AgeSeconds)}");
            _c.Awaited = $"the cluster to age by {Format(seconds)}";
            var hasLeader = Step();
            if (_steps % sampleEvery == 0)
                leaks?.Sample();
            if (hasLeader && !int.IsPow2(_steps) && AgeSeconds < seconds)
                continue;
            _c.IsAtDecisiveStep = true;
            _c.AddToTimeline($"All clocks advance in steps of {Format(_stepSeconds)}, to an age of {Format(AgeSeconds)}.");
            _c.AwaitWrite(Running);
            RequireRunning();
        }
    }

    /// <returns>Whether there is a leader afterwards.</returns>
    private bool Step()
    {
        var leader = ClusterActions.LeaderAmong(Running);
        _steps++;
        AllowExits();
        _c.Jump(_c.All, _stepSeconds * 1000 * MsNs);

        // The leader's heartbeats arrive before the followers' timers fire, which saves an election in most systems.
        foreach (var node in Running.OrderByDescending(node => node == leader))
        {
            _c.Tick(node);
            _c.Deliver(Running);
        }

        _c.Network.Lose([.. _c.Network.Held.Where(burst => _c.Named(burst.To).IsIsolated)]);
        RequireRunning();
        return ClusterActions.LeaderAmong(Running) is not null
            || _c.Elapse(Running, 2 * LongestTimeout, () => ClusterActions.LeaderAmong(Running) is not null);
    }

    private void AllowExits()
    {
        foreach (var node in _c.All)
            _c.Cluster.AllowExit(node.Name, IsExcused);
    }

    private void RequireRunning()
    {
        if (IsExcused && _c.All.FirstOrDefault(_c.Processes.HasExited) is { } node)
            throw new FindingException(Definition.Symptoms.Single(), $"{node} exited");
    }

    /// <returns>The old leader, which has caught up with the new one.</returns>
    private Member ChangeLeader()
    {
        var old = ClusterActions.LeaderAmong(_c.All) ?? _c.Stabilize();
        _c.Network.Lose([old], _c.All);
        var successor = _c.AwaitWrite(_c.Others(old));
        _c.Network.Lose(_c.Others(old), [old]);
        _c.AddToTimeline($"{old} is cut off, and {successor} acknowledges a write. {old} is then connected again.");
        _c.Stabilize();
        return old;
    }

    private void Restart(Member node)
    {
        if (run.Start.WorstCrash != CrashLimit.None && _c.Abilities.WhyNoRestart is null)
            run.Restart(node, PowerTail.Metadata);
        AllowExits();
    }
}
