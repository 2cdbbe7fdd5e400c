using System.Text.RegularExpressions;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The activities that age a cluster. All clocks jump ahead together, and the nodes run between two jumps.</summary>
/// <remarks>
/// A correct system may exit when its clock jumps, or stall because it could not renew a token in time. So an exit is a finding once the
/// cluster has survived several equal jumps, and a stall if those were also small. Otherwise the verdict is unknown, unless the target file
/// says which jumps the nodes must survive.
/// </remarks>
internal sealed partial class Uptime(EpisodeRun run)
{
    public static readonly CheckDefinition Definition = CheckDefinition.Optional(
        "clock-jump", "whether the cluster survives a jump of all clocks", "The cluster does not survive a jump of all clocks");

    /// <summary>The largest step after which a stall is a finding.</summary>
    public const int SmallStepSeconds = 60;

    /// <summary>A search ages a cluster in these steps first, and uses small ones only to confirm a failure.</summary>
    public const int SearchStepSeconds = 1800;

    private const int Hour = 3600, Day = 24 * Hour;

    /// <summary>A failure in these first steps is caused by the jump, and not by the age.</summary>
    private const int ControlSteps = 4;

    /// <summary>In a search, large steps end after this much real time, because some runtimes replay each missed timer.</summary>
    private const long SearchLimitNs = 120_000 * MsNs;

    private readonly Conductor _c = run.Conductor;
    private readonly KeyExpiryCheck _expiry = new(run.Conductor);
    private readonly int _maxJumpSeconds = run.Conductor.Abilities.MaxClockJumpSeconds ?? int.MaxValue;
    private int _stepSeconds, _steps;

    /// <summary>When the <see cref="SearchLimitNs"/> began. The <see cref="RepeatedFailures"/> before it have their own limit.</summary>
    private long _startNs = run.Conductor.Cluster.ElapsedNs;

    /// <summary>The largest jump so far. It exceeds the step after a wait for a backoff.</summary>
    private long _jumpSeconds;

    private long AgeSeconds { get; set; }

    private bool MayJumpsHarm => _steps > 0 && _c.Abilities.MaxClockJumpSeconds is null;

    private bool MayJumpExplainExit => MayJumpsHarm && (_steps <= ControlSteps || _jumpSeconds > _stepSeconds);

    private bool MayJumpExplainStall => MayJumpsHarm && (_steps <= ControlSteps || _jumpSeconds > SmallStepSeconds);

    /// <summary>Whether a failure makes the search repeat this test with small steps.</summary>
    private bool IsFirstLook => _c.IsSearching && _stepSeconds == SearchStepSeconds && _c.Abilities.MaxClockJumpSeconds is null;

    private bool IsOutOfTime => _c.IsSearching && _c.Cluster.ElapsedNs - _startNs > SearchLimitNs;

    private Member[] Running => Array.FindAll(_c.All, node => node.IsPresent);

    private Member? Leader => ClusterActions.LeaderAmong(Running);

    /// <summary>Ages an idle cluster past a day, changes its leader, and restarts the old one.</summary>
    public void AgeIdle() => Run(run.Start.StepSeconds, () =>
    {
        AgeTo(Day + Hour);
        Restart(ChangeLeader().Old);
    });

    /// <summary>Ages a cluster past a day while a follower is down. That follower then returns, and the leader changes.</summary>
    public void AgeWithoutFollower() => Run(run.Start.StepSeconds, () =>
    {
        var (node, leaks) = (run.Second, new LeakCheck(_c));
        var shortOutageSeconds = new RepeatedFailures(run).FailCalls();
        _startNs = _c.Cluster.ElapsedNs;
        ShutDownRemoved();
        _c.HealAll();
        AllowBackoff(node, shortOutageSeconds, () => CatchUpCheck.Require(_c, _c.Stabilize()));
        node.IsIsolated = !node.IsWiped;
        _c.AddToTimeline($"{node} stops, and all connections to it fail.");
        AgeTo(Day + Hour, leaks);
        while (leaks.NeedsMoreSamples && !IsOutOfTime)
        {
            Step(_stepSeconds);
            leaks.Sample(_steps);
        }

        var outageSeconds = AgeSeconds;
        leaks.End($"while {node} was down for {Format(outageSeconds)}");
        ShutDownRemoved();
        _c.HealAll();
        Restart(node);
        if (node.IsPresent)
            _c.AddToTimeline($"{node} is connected again.");
        AllowBackoff(node, outageSeconds, () => CatchUpCheck.Require(_c, _c.Stabilize()));
        var (old, cutOffNs) = (_c.Stabilize(), _c.All.Max(each => each.ClockNs));
        AllowBackoff(node, outageSeconds, () => old = ChangeLeader().Old);
        Restart(old);

        // If the election had to wait for a backoff, the old leader has had a long outage too.
        var cutOffSeconds = (_c.All.Max(each => each.ClockNs) - cutOffNs) / (1000 * MsNs);
        AllowBackoff(old, cutOffSeconds, () => CatchUpCheck.Require(_c, _c.Stabilize()));
    });

    /// <summary>Passes 24.9 and 49.7 days, at which signed and unsigned 32-bit counters of milliseconds overflow.</summary>
    public void PassOverflows() => Run(Day, () =>
    {
        AgeTo(26 * Day);
        ChangeLeader();
        AgeTo(51 * Day);
        Restart(ChangeLeader().Old);
    });

    /// <summary>Changes the leader many times, and watches for leaks. Each change also closes connections.</summary>
    public void RepeatElections() => Run(SmallStepSeconds, () =>
    {
        var (leaks, elections) = (new LeakCheck(_c), 0);
        var first = run.Leader;
        new RepeatedFailures(run).DropProposals();
        _startNs = _c.Cluster.ElapsedNs;
        if (ChangeLeader().HasChanged && _c.TryMakeLeader(first))
            _c.AddToTimeline($"{first} leads again, and acknowledges a write.");
        while (elections < LeakCheck.MinSamples || (leaks.NeedsMoreSamples && !IsOutOfTime))
        {
            if (!ChangeLeader().HasChanged)
                run.GiveUp("three voters or a leadership transfer, but the cluster has dropped a voter");
            leaks.Sample(++elections);
        }

        // Only now can the nodes close idle connections and threads, so these minutes pass before the last sample.
        AgeTo(ControlSteps * SmallStepSeconds);
        leaks.End($"during {elections} elections");
        run.Summary = $"the leader changed {elections} times{(leaks.NeedsMoreSamples ? ", too few to tell growth from a leak" : "")}";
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
        && (Leader is not null || Running.All(node => _c.Cluster.AskRole(node.Name) is null));

    /// <summary>Runs a script and the final checks, whose failures a jump may explain too.</summary>
    private void Run(int stepSeconds, Action script)
    {
        // Smaller steps than these would take too long.
        var minSeconds = Math.Min(stepSeconds, stepSeconds == Day ? SearchStepSeconds : SmallStepSeconds);
        if (_maxJumpSeconds < minSeconds)
            run.GiveUp($"jumps of {minSeconds} s, but 'max-clock-jump-seconds' is {_maxJumpSeconds}");
        (_stepSeconds, run.SkipsFinalChecks, _c.WasDisturbed) = (Math.Min(stepSeconds, _maxJumpSeconds), true, true);
        if (IsFirstLook)
            _c.KnownStalls = [AvailabilityCheck.NoLeader.Id, AvailabilityCheck.StuckLeader.Id]; // This shortens the wait for them.
        _c.Chains.Extend(run.Leader, _c.Others(run.Leader), Chains.Count);
        _c.TryReadAll(run.Leader, _c.Others(run.Leader), [.. _c.Chains.Keys]); // That shows which of them vanish later.
        _expiry.NoteWrites();
        try
        {
            script();
            _expiry.AllowExpiry();
            var gap = FinalChecks.Run(_c, isShort: true);
            RequireRunning();
            SetupFailedException.Require(gap is null, $"in the final checks, {gap}");
            _c.Checks.Complete(Definition);
            if (_expiry.FindLoss(Format(AgeSeconds)) is { } loss)
            {
                _c.Checks.ReportDoubt(Waivers.KeysMayExpire, loss);
                run.GiveUp($"'key-ttl-seconds' in the target file: {loss}");
            }

            _c.Checks.Complete(KeyExpiryCheck.Definition);
            run.End(run.Summary ?? $"the cluster reached an age of {Format(AgeSeconds)}, in steps of {Format(_stepSeconds)}");
        }
        catch (FindingException failed) when (failed.Symptom.Harm == Harm.Stall)
        {
            var hasExited = failed.Symptom == Definition.Symptoms.Single();
            if (!hasExited && MayClientsBeLockedOut())
            {
                _c.Checks.Waive(Waivers.ClientsLockedOut);
                run.GiveUp($"credentials for clients that last {Format(AgeSeconds)}{_c.Clients.LastError}");
            }

            if (!hasExited && !MayJumpExplainStall)
                throw;
            EndUndecided(failed.Message, hasExited);
        }
    }

    /// <summary>Ends a test whose failure a jump may explain. Small steps can clear a stall, but the node that exited has exited.</summary>
    private void EndUndecided(string failure, bool hasExited)
    {
        var message = $"after all clocks had advanced by {Format(AgeSeconds)}, in jumps of {Format(_jumpSeconds)}, {failure}";
        run.NeedsSmallSteps = IsFirstLook;
        if (hasExited || !IsFirstLook)
            _c.Checks.ReportDoubt(Waivers.ClockJump, message);
        SetupFailedException.Require(!IsFirstLook, $"{message}; small steps have not confirmed that");
        run.GiveUp($"'max-clock-jump-seconds' in the target file: {message}");
    }

    /// <summary>Ages the running nodes. They must accept a write whenever their age has doubled, and are idle in between.</summary>
    private void AgeTo(long seconds, LeakCheck? leaks = null)
    {
        var sampleEvery = Math.Max(1, (int)(seconds / _stepSeconds / (2 * LeakCheck.MinSamples)));
        var halfTtl = _c.Abilities.KeyTtlSeconds / 2;
        while (AgeSeconds < seconds)
        {
            if (_stepSeconds > SmallStepSeconds && IsOutOfTime)
                run.GiveUp($"nodes that handle a jump of their clocks faster: two minutes aged them by only {Format(AgeSeconds)}");
            _c.Awaited = $"the cluster to age by {Format(seconds)}";
            var isKeyDue = seconds - AgeSeconds > halfTtl && seconds - AgeSeconds - _stepSeconds <= halfTtl;
            var hasLeader = Step(_stepSeconds);
            if (_steps % sampleEvery == 0)
                leaks?.Sample(_steps);
            if (hasLeader && !int.IsPow2(_steps) && AgeSeconds < seconds && !isKeyDue)
                continue;
            _c.IsAtDecisiveStep = true;
            _c.AddToTimeline($"All clocks advance in steps of {Format(_stepSeconds)}, to an age of {Format(AgeSeconds)}.");
            var leader = _c.AwaitWrite(Running);
            RequireRunning();
            if (!isKeyDue)
                continue;

            // The first keys will have expired by the end, so the final checks need one that is old but must still exist.
            _c.TryCommit(leader, [.. Running.Except([leader])]);
            _expiry.NoteWrites();
        }

        // The kernel's clock has not jumped. A later power cut must not lose what it would have written back long ago.
        _c.Cluster.WriteBack();
    }

    /// <summary>Runs actions that need a node which was down. Its peers may wait as long as the outage before they dial it again.</summary>
    private void AllowBackoff(Member node, long outageSeconds, Action actions)
    {
        try
        {
            actions();
        }
        catch (FindingException stall) when (stall.Symptom is { Harm: Harm.Stall, NamesCause: false } && node.IsPresent)
        {
            var (ageBefore, jumpBefore, stepsBefore, knownStalls) = (AgeSeconds, _jumpSeconds, _steps, _c.KnownStalls);
            _c.KnownStalls = [.. knownStalls, stall.Symptom.Id];
            var hasRecovered = SucceedsAfterBackoff(node, outageSeconds, actions);
            _c.KnownStalls = knownStalls;
            if (!hasRecovered)
            {
                (AgeSeconds, _jumpSeconds, _steps) = (ageBefore, jumpBefore, stepsBefore);
                throw;
            }

            _c.Checks.Report(StallCheck.Definition, $"after {node} had been down for {Format(outageSeconds)}, a stall ended only when "
                + $"another {Format(AgeSeconds - ageBefore)} had passed, as with a long reconnect backoff");
        }
    }

    /// <summary>Ages the cluster in doubling jumps, by the length of the outage or until the node catches up. Then retries.</summary>
    private bool SucceedsAfterBackoff(Member node, long outageSeconds, Action actions)
    {
        var leader = Leader;
        var (term, applied, endSeconds) = (leader?.Term, leader?.Applied, AgeSeconds + outageSeconds);
        var wasBehind = !(node.Applied >= applied);
        try
        {
            // A new leader may cure a stuck follower. If the old one could reach it, no backoff explains that.
            var needsSameLeader = wasBehind && leader is not null && SendsHeartbeats(leader, node);
            for (long seconds = SmallStepSeconds; AgeSeconds < endSeconds && !HasCaughtUp(); seconds = Math.Min(2 * seconds, Day))
            {
                Step(Math.Min(seconds, _maxJumpSeconds));
                _c.Elapse(Running, 2 * LongestTimeout, HasCaughtUp);
                if (needsSameLeader && !(leader!.Leads && leader.Term == term))
                    return false;
            }

            _c.AddToTimeline($"All clocks advance to an age of {Format(AgeSeconds)}, in case a reconnect backoff explains the stall.");
            actions();
            return true;
        }
        catch (FindingException again) when (again.Symptom.Harm == Harm.Stall)
        {
            return false;
        }

        bool HasCaughtUp() => wasBehind && node.Applied >= applied;
    }

    private bool SendsHeartbeats(Member leader, Member node)
    {
        for (var tick = 0; tick < _c.Profile.Ticks(1); tick++)
        {
            _c.Deliver(Running);
            if (_c.Tick(leader).Any(burst => burst.To == node.Name))
                return true;
        }

        return false;
    }

    /// <returns>Whether there is a leader afterwards.</returns>
    private bool Step(long seconds)
    {
        var leader = Leader;
        (_steps, AgeSeconds, _jumpSeconds) = (_steps + 1, AgeSeconds + seconds, Math.Max(_jumpSeconds, seconds));
        AllowExits();

        // The jump may end the clients' sessions, and makes each node look dead to its peers for a moment.
        _c.Clients.AbandonAll();
        _c.Cluster.CloseIdleClients();
        foreach (var node in _c.All)
            node.WasUnreachable = true;
        _c.Jump(_c.Others(), seconds * 1000 * MsNs);

        // The leader's heartbeats arrive before the followers' timers fire, which saves an election in most systems.
        foreach (var node in Running.OrderByDescending(node => node == leader))
        {
            _c.Tick(node);
            _c.Deliver(Running);
        }

        _c.Network.Lose([.. _c.Network.Held.Where(burst => _c.Named(burst.To).IsIsolated)]);
        RequireRunning();
        return Leader is not null || _c.Elapse(Running, 2 * LongestTimeout, () => Leader is not null);
    }

    private void AllowExits()
    {
        foreach (var node in _c.Others())
            _c.Cluster.AllowExit(node.Name, MayJumpExplainExit);
    }

    private void RequireRunning()
    {
        if (MayJumpExplainExit && _c.Others().FirstOrDefault(_c.Processes.HasExited) is { } node)
            throw new FindingException(Definition.Symptoms.Single(), $"{node} exited");
    }

    /// <returns>The old leader, which has caught up. It stays the leader if the cluster has dropped a voter.</returns>
    private (Member Old, bool HasChanged) ChangeLeader()
    {
        ShutDownRemoved();
        if (_c.All.Any(node => node.Membership == Membership.Learner))
            Voters.AwaitReturn(_c);
        var old = ClusterActions.LeaderAmong(_c.All) ?? _c.Stabilize();
        if (Voters.Among(_c, _c.Others(old)).Length > 1)
        {
            _c.Network.Lose([old], _c.All);
            var successor = _c.TryAwaitWrite(_c.Others(old));
            _c.Network.Lose(_c.Others(old), [old]);
            if (successor is not null)
                _c.AddToTimeline($"{old} is cut off, and {successor} acknowledges a write. {old} is then connected again.");
            _c.Stabilize();
            if (successor is not null)
                return (old, true);
        }

        var hasChanged = Voters.Among(_c, _c.Others(old)) is [var other, ..] && _c.TryMakeLeader(other);
        _c.AddToTimeline($"The remaining voters need {old} for a majority. {(hasChanged ? "Another one takes over" : "It still leads")}.");
        return (old, hasChanged);
    }

    /// <summary>Shuts down the nodes that the cluster has removed, whose elections would disrupt it (thesis, section 4.2.3).</summary>
    private void ShutDownRemoved()
    {
        if (FindRemoved() is [])
            return;
        _c.AwaitWrite(Running); // That commits the removal.
        foreach (var node in FindRemoved())
        {
            _c.AddToTimeline($"The cluster has removed {node}.");
            node.IsLeaving = true;
            _c.Cluster.AllowExit(node.Name);
            _c.Processes.Wipe(node);
        }

        Member[] FindRemoved()
        {
            Voters.Refresh(_c);
            return Array.FindAll(_c.Others(), node => node.Membership == Membership.Removed);
        }
    }

    private void Restart(Member node)
    {
        if (run.Start.WorstCrash != CrashLimit.None && _c.Abilities.WhyNoRestart is null && !node.IsWiped)
            run.Restart(node, PowerTail.Metadata);
        AllowExits();
    }
}
