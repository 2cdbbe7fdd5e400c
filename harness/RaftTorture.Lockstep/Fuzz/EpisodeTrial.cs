using static RaftTorture.Lockstep.TrialResult;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Runs the episodes of a plan on one cluster, each followed by the final checks, until one fails.</summary>
/// <remarks>
/// Unlike a rule's trial, it keeps cutting the power after a node has failed to restart, because that failure must be shrunk.
/// </remarks>
/// <param name="planned">
/// The plan's episode as the search created it, with the target steps that its text omits; null outside a search.
/// </param>
internal sealed class EpisodeTrial(Plan plan, ILockstepCluster cluster, SystemProfile known, Episode? planned = null)
    : SteppedTrial(plan, cluster, known with { FailsAfterPowerCut = false })
{
    /// <summary>
    /// The length of a round, after which the followers must accept writes without the leader. A search ends trials only there.
    /// </summary>
    public const int EpisodesOfRound = 10;

    /// <summary>Longer trials collect no log lines, because their failures are replayed in a short trial.</summary>
    private const int MaxEpisodesWithLogLines = 4;

    /// <summary>How many keys of earlier episodes are read again if there is no digest.</summary>
    private const int MaxEarlierKeys = 16;

    private readonly List<string> _earlierKeys = [];
    private Episode[] _episodes = planned is not null ? [planned] : [.. (plan.Episodes ?? []).Select(Episode.Parse)];
    private EpisodeRun? _firstStart, _last;

    /// <summary>In a search: takes the outcome of each episode, and gives the next one or null. The plan has only the first.</summary>
    public Func<EpisodeOutcome, Episode?>? AskForNext { get; set; }

    /// <summary>The outcomes of the episodes that have ended without a finding, in order.</summary>
    public List<EpisodeOutcome> Outcomes { get; } = [];

    /// <summary>How many episodes have begun. It exceeds the number of outcomes if the trial ended during an episode.</summary>
    public int Begun { get; private set; }

    /// <summary>Whether the episode that began last has injected a fault.</summary>
    public bool LastHadFault => _last is { IsDisturbed: true };

    /// <summary>The steps that each episode has reached, including the one in which the trial ended.</summary>
    public IEnumerable<IReadOnlyList<SeenStep>> Steps =>
        Outcomes.Select(IReadOnlyList<SeenStep> (outcome) => outcome.Steps).Append(_last?.Steps ?? []);

    public override IEnumerable<TrialOutcome> CheckOutcomes => Outcomes.SelectMany(each => each.CheckOutcomes).Union(base.CheckOutcomes);

    public override bool KeepsLogLines => AskForNext is null && _episodes.Length <= MaxEpisodesWithLogLines;

    public override string? WhyUntestable() => _episodes.All(each => WhyUntestable(each) is not null) ? WhyUntestable(_episodes[0]) : null;

    /// <summary>Replaces each episode that has begun with the faults that it really injected.</summary>
    public ImmutableArray<Episode> AsRun(ImmutableArray<Episode> given) =>
    [
        .. given.Select((episode, n) => planned is null ? episode
            : episode.Activity.TestsScale ? AsFarAsRun(episode)
            : !episode.HasTargets ? episode
            : Outcomes.ElementAtOrDefault(n)?.Episode ?? (ReferenceEquals(_last?.Episode, episode) ? _last.AsRun : episode)),
    ];

    protected override Action? StartLast =>
        _episodes is [{ Activity.IsFirstStart: true } first, ..] && WhyUntestable(first) is null ? () => RunFirstStart(first) : null;

    /// <summary>The recording of a search has its own episodes, because a search skips some checks and aims its faults.</summary>
    protected override void TakeFirstInput()
    {
        var first = TakeInput(() => AskForNext is null ? null : planned);
        if (first is not null && Recording is not null)
            (_episodes, AskForNext) = ([first], _ => null);
    }

    protected override void RunScenario()
    {
        (Conductor.RunsEpisodes, Conductor.IsSearching) = (true, AskForNext is not null);
        for (var episode = _episodes.FirstOrDefault(); episode is not null;)
        {
            (Begun, HasBegun, _last) = (Begun + 1, true, episode.Activity.IsFirstStart ? _firstStart : null);
            var (outcome, isUsable) = RunScenario(episode);
            if (LeaderReadCheck.HasViolation(Conductor))
            {
                Situation = new(IsSetUp: true, "built");
                return;
            }

            Conductor.Checks.ThrowDeferredFinding();
            Outcomes.Add(outcome);
            episode = isUsable ? _episodes.ElementAtOrDefault(Begun) ?? TakeInput(() => AskForNext?.Invoke(outcome)) : null;
        }

        Situation = Outcomes.Find(outcome => outcome.WhyNot is not null) is not { WhyNot: { } why } first
            ? new(IsSetUp: true, Outcomes.LastOrDefault()?.Summary ?? "every fault triggered, and the final checks passed")
            : first.LacksPrerequisite ? Untestable(why) : NotSetUp(why);
    }

    /// <summary>Leaves out the failures and the restart that a test of scale has not reached, because each replay of it is slow.</summary>
    private Episode AsFarAsRun(Episode episode)
    {
        if (_last?.FailuresInTime is { } count)
            episode = episode with { Start = episode.Start.With(StartingState.Failures, $"{count}") };
        return HasFinding && Conductor.Processes.Crashes == TriggerClass.None
            ? (episode with { Start = episode.Start.WithWorstCrash(CrashLimit.None) }).Normalize()
            : episode;
    }

    /// <returns>The outcome, and whether another episode can follow on this cluster.</returns>
    private (EpisodeOutcome Outcome, bool IsUsable) RunScenario(Episode episode)
    {
        var c = Conductor;
        if (WhyUntestable(episode) is { } prerequisite)
            return (new EpisodeOutcome(episode, prerequisite) { LacksPrerequisite = true }, true);
        if (Attempt(() => LearnCommands(episode)) is { } unlearned)
            return (new EpisodeOutcome(episode, unlearned.Message) { LacksPrerequisite = unlearned.LacksPrerequisite }, false);

        var run = _last = episode.Activity.IsFirstStart ? _firstStart! : Begin(episode);
        var startNs = c.Cluster.ElapsedNs;
        run.Members.MustSucceed = AskForNext is null || !episode.Faults.IsEmpty;
        var failed = run == _firstStart ? null : Attempt(() => Build(run));
        var whyFailed = failed is { LacksPrerequisite: false } ? failed.Message + c.Clients.LastError : failed?.Message;
        (c.Chains.HasLargeValues, c.Chains.LastBytes) = (false, 0);
        var hasRunUndisturbed = failed is null && (episode.Faults.IsEmpty || episode.CountsSteps) && !episode.Activity.IsWalk;
        if (hasRunUndisturbed && !episode.Activity.TestsScale && !run.Steps.Exists(each => each.Call is not null))
            c.Checks.Waive(Waivers.DiskFaultMissed, $"no fsync, rename or unlink was seen in {episode.Activity.Name}");
        string? gap = null;
        var isHopeless = failed is not null && !run.SkipsFinalChecks && run.Members.IsOpen && !(c.WasDisturbed && run.Members.MustSucceed);

        // On costly nodes a search does not spend final checks on a test that never began. The next episode needs a working cluster too.
        var hasBegun = failed is null || run.IsDisturbed || run.Steps.Count > 0 || run.Members.HasAny;
        if (!hasBegun && c.IsSearching && c.Profile.Cost.HasCostlyStarts && !run.SkipsFinalChecks)
        {
            run.SkipsFinalChecks = true;
            c.HealAll();
            c.Links.LimitBuffers(null);
            c.Clients.AbandonAll();
        }

        if ((isHopeless ? failed : Attempt(() => gap = run.SkipsFinalChecks ? null : RunFinalChecks(run))) is { } stuck)
        {
            c.WhyInconclusive ??= run.IsDisturbed && stuck is { LacksPrerequisite: false, IsWaived: false } ? stuck.Message : null;
            return (new EpisodeOutcome(run.AsRun, (failed ?? stuck).Message) { CheckOutcomes = [.. c.Checks.Outcomes] }, false);
        }

        // A kill tests most of what the other activities are about, but it tears no write.
        var noPowerCut = c.Processes.Crashes == TriggerClass.None ? null : PowerCutCheck.WaiveIfMissed(c);
        if (noPowerCut is not null && episode.Activity.Trigger == TriggerClass.TornWrite)
            (failed, whyFailed) = (new($"needs {noPowerCut}") { LacksPrerequisite = true }, $"needs {noPowerCut}");
        var isUsable = c.WhyInconclusive is null && c.All.All(node => node.Membership == Membership.Voter);
        if (run.States.HasCancelledRestart && !run.SkipsFinalChecks && isUsable && gap is null && !LeaderReadCheck.HasViolation(c))
        {
            c.Profiler.NoteTransientStates();
            return RunScenario(episode);
        }

        var own = c.Abilities.OwnCommands.Keys.Order(StringComparer.Ordinal).Select(FuzzFault.OfCommand);
        var whyNot = whyFailed ?? run.WhyNotTriggered() ?? (gap is null ? null : WithConnections($"in the final checks, {gap}"))
            ?? c.WhyInconclusive;
        return (new EpisodeOutcome(run.AsRun, whyNot)
        {
            LacksPrerequisite = failed is { LacksPrerequisite: true },
            IsSetupFailure = failed is { LacksPrerequisite: false } && !run.IsInterrupted,
            WasChecked = (failed is null || run.IsInterrupted) && gap is null && c.WhyInconclusive is null,
            Steps = [.. run.Steps],
            Injected = [.. run.Injected],
            Hits = [.. run.Hits],
            Masked = [.. run.Masked],
            ComparesStates = run.States.IsPossible,
            HasUncheckedRestart = run.HasUncheckedRestart,
            ElapsedNs = c.Cluster.ElapsedNs - startNs,
            PossibleFaults = episode.Activity.TestsScale ? [] : [.. FuzzFault.All.Concat(own).Where(IsPossible)],
            Summary = run.Summary,
            NeedsSmallSteps = run.NeedsSmallSteps,
            CheckOutcomes = [.. c.Checks.Outcomes],
        }, isUsable);

        bool IsPossible(FuzzFault each) =>
            each.IsPossible(c.Abilities) && each.Suits(episode.Activity) && !(each.NeedsSnapshots && c.Profile.SnapshotEntries == 0);
    }

    private EpisodeRun Begin(Episode episode)
    {
        var c = Conductor;
        var leader = Outcomes is [.., { WhyNot: null }] && ClusterActions.LeaderAmong(c.All) is { } current ? current : c.Stabilize();
        leader = c.Deletes.Refill(leader);
        c.EqualizeLogs(leader);
        _earlierKeys.AddRange([.. c.Clients.Keys.Except(_earlierKeys)]);
        c.Clients.Keys.Clear();
        c.BeginScenario();
        c.AddToTimeline(
            $"{leader} leads{(c.Profile.HasTerms ? $" term {leader.Term}" : "")}, and {Member.Names(c.Others(leader))} follow it.");
        var followers = c.FollowersOf(leader);
        return new EpisodeRun(c, episode, [leader, .. episode.Start.SwapsFollowers ? followers.Reverse() : followers]);
    }

    /// <summary>Runs an episode during the bootstrap. Its final checks follow when the cluster is calibrated.</summary>
    private void RunFirstStart(Episode episode)
    {
        var c = Conductor;
        c.BeginScenario();
        Build(_last = _firstStart = new EpisodeRun(c, episode, [.. c.All]));
        c.Cluster.Record(new LockstepMove(MoveKind.Audit));
    }

    private string? WhyUntestable(Episode episode)
    {
        var c = Conductor;
        var impossible = episode.Faults.Select(each => each.Kind).FirstOrDefault(fault => !fault.IsPossible(c.Abilities));
        var hasFailed = c.Profile.CommandNs.GetValueOrDefault(Commands.Remove, 0) is null;
        var needsExactSize = episode.Activity is { HasOneVoter: true } or { Rule: not null };
        return episode.Activity.WhyUntestable(c.Abilities, c.Profile)
            ?? (episode.MinNodes > Math.Min(c.All.Length, c.Abilities.Voters ?? int.MaxValue) ? $"needs {episode.MinNodes} voters"
            : needsExactSize && c.All.Length > episode.Activity.MinNodes ? $"needs {episode.Activity.MinNodes} nodes, not {c.All.Length}"
            : impossible is { NeedsPowerCut: true } && c.Abilities.WhyNoPowerCut is { } why
                ? $"needs a power cut, but {WorldCatalog.WithoutAdviceToOmit(why)}"
            : impossible is { Trigger: TriggerClass.OwnCommand } ? $"needs {impossible} under 'faults' in the target file"
            : impossible is not null ? $"{impossible} needs restarts or a command under 'operator' that this system lacks"
            : episode.Start.EarlierEvents.Select(each => each.Past).FirstOrDefault(past => !past.IsPossible(c.Abilities)) is { } past
                ? $"{past} needs restarts or a command under 'operator' that this system lacks"
            : hasFailed && !episode.Faults.IsEmpty && episode.UsedCommands.Contains(Commands.Remove)
                ? "needs membership changes, which failed without any fault"
            : null);
    }

    /// <summary>
    /// Tries the operator commands without faults, because the final checks require only commands that have worked. A replay tries the
    /// commands of all its episodes before its first fault.
    /// </summary>
    private void LearnCommands(Episode episode)
    {
        var c = Conductor;
        var isAlone = KeepsLogLines && _episodes.All(each => !each.Faults.IsEmpty);
        var used = (isAlone ? _episodes.Where(each => WhyUntestable(each) is null) : [episode]).SelectMany(each => each.UsedCommands);
        if (episode.Activity.NeedsSnapshots && c.Abilities.CanSnapshot && !c.WasDisturbed)
            used = used.Append(Commands.Snapshot);
        foreach (var command in used.Distinct().Where(command => c.Profile.CommandNs.GetValueOrDefault(command) is null))
        {
            if (command == Commands.Remove)
                MembershipCalibration.Learn(c);
            else if (!c.Profile.CommandNs.ContainsKey(command))
                CommandActions.Learn(c, command);
            c.Stabilize();
        }

        if (episode.Activity.HasOneVoter && c.Profile.ShrinksToOne is null)
            MembershipActivities.LearnOneVoter(c);
    }

    private SetupFailedException? Attempt(Action moves)
    {
        try
        {
            moves();
            return null;
        }
        catch (SetupFailedException failed)
        {
            Conductor.AddToTimeline(failed.LacksPrerequisite ? $"The activity {failed.Message}." : $"The setup ends: {failed.Message}.");
            return failed;
        }
    }

    private static void Build(EpisodeRun run)
    {
        var (c, start) = (run.Conductor, run.Start);
        c.Processes.WorstCrash = start.WorstCrash;
        if (run.Activity is { IsCatchUp: true, NeedsSnapshots: true })
            LogActivities.LearnSnapshotEntries(run); // That needs values of the default size.
        EarlierEvent.Build(run);
        c.Chains.LastBytes = start.ValueBytes;
        c.Links.LimitBuffers(start.BufferBytes);
        if (start.ValueBytes > 0)
            c.AddToTimeline($"The last writes of each batch have values of {c.Clients.ValueBytes(start.ValueBytes):N0} bytes.");
        if (start.BufferBytes is { } bytes)
            c.AddToTimeline($"The buffers of connections are limited to {bytes:N0} bytes, so a sender of more must wait.");
        c.Checks.Publish(new ClusterEvent.ActivityStarted());
        foreach (var fault in run.Episode.Faults.Select(each => each.Kind).Distinct())
            fault.Prepare?.Invoke(run);
        run.Activity.Script(run);
    }

    /// <summary>
    /// Runs the final checks of an episode. It first compares the replicas, and then extends the chains, which exposes a node that
    /// skips entries after a fault.
    /// </summary>
    /// <returns>Null, or what could not be done.</returns>
    /// <exception cref="SetupFailedException">The members could not be restored.</exception>
    private string? RunFinalChecks(EpisodeRun run)
    {
        var c = Conductor;
        var isSuspect = run.States.HasCancelledRestart;
        if (!run.Members.IsOpen)
            BeforeWriteCheck.Compare(c, run.Reachable);
        if (!isSuspect && run.CurrentLeader is { } leader)
            c.Chains.TryExtend(leader, [.. run.Reachable.Except([leader])], Chains.Count, elections: 0.5);
        c.Checks.Publish(new ClusterEvent.ActivityEnded());
        run.Load.Stop();
        if (run.Members.IsOpen)
        {
            if (c.HealAll())
                c.AddToTimeline("All traffic is delivered again.");
            run.Members.Check.Run(isolatesLearner: run.Episode.Faults.IsEmpty);
            run.Members.Restore();
        }

        // A digest may cover only the log, and miss a wrong state. Each activity is therefore followed by reads on all nodes, once after
        // a restart and once without. Replays do the same where a leadership transfer makes it cheap.
        var isThorough = isSuspect || run.Episode is { Faults: [] } or { CountsSteps: true } or { AvoidsCures: true };
        var isReplayEnd = !c.IsSearching && Begun == _episodes.Length;
        if (!c.Profile.HasDigests && (run.Episode.AvoidsCures || isReplayEnd))
            c.Clients.Keys.AddRange(_earlierKeys.TakeLast(MaxEarlierKeys));
        var gap = FinalChecks.Run(c, isShort: true, trustsDigests: !isThorough && !(isReplayEnd && c.Abilities.CanTransfer));
        foreach (var command in run.AsRun.UsedCommands.Where(command => run.IsDisturbed && command != Commands.Remove))
            CommandCheck.Require(c, command, command == Commands.Snapshot ? run.Node : run.Leader);

        // An election costs as much as a short episode, so it can be deferred: a bug that prevents elections lasts until the trial ends.
        var mayBeLast = Begun % EpisodesOfRound == 0 || (AskForNext is null ? Begun == _episodes.Length : run == _firstStart);
        if (run.Members.HasAny || run.Activity.IsWalk || mayBeLast)
            AvailabilityCheck.RequireWithoutLeader(c, c.AwaitWrite(c.All), c.All);
        if (run.Members.HasAny)
            run.Members.Check.RequireKept();
        foreach (var key in run.LargeKeys)
            c.Clients.Write(ClusterActions.LeaderAmong(c.All) ?? c.Stabilize(), key);
        return gap;
    }
}

/// <summary>The result of an episode that ended without a finding.</summary>
/// <param name="WhyNot">
/// Why the episode does not count; null if it was set up, its faults took effect, and the final checks were complete.
/// </param>
internal sealed record EpisodeOutcome(Episode Episode, string? WhyNot)
{
    /// <summary>Whether the system, its target file or the machine lacks something, so that another attempt is useless.</summary>
    public bool LacksPrerequisite { get; init; }

    /// <summary>Whether the activity could not be set up although no fault had been injected.</summary>
    public bool IsSetupFailure { get; init; }

    /// <summary>Whether the activity ran and the final checks were complete, even if a fault had no step or no effect.</summary>
    public bool WasChecked { get; init; }

    /// <inheritdoc cref="TrialOutcome.Inconclusive"/>
    public bool IsInconclusive { get; init; }

    /// <inheritdoc cref="RuleOutcome.BlockerOf(Checking.Checkers.Verdict)"/>
    public string? Blocker { get; init; }

    /// <summary>What the checks have completed, waived or warned of in it.</summary>
    public ImmutableArray<TrialOutcome> CheckOutcomes { get; init; } = [];

    /// <inheritdoc cref="EpisodeRun.Steps"/>
    public ImmutableArray<SeenStep> Steps { get; init; } = [];

    /// <inheritdoc cref="EpisodeRun.Injected"/>
    public ImmutableArray<FaultAt> Injected { get; init; } = [];

    /// <inheritdoc cref="EpisodeRun.Hits"/>
    public ImmutableArray<FaultAt> Hits { get; init; } = [];

    /// <inheritdoc cref="EpisodeRun.Masked"/>
    public ImmutableArray<FaultAt> Masked { get; init; } = [];

    /// <inheritdoc cref="ActivityTally.ComparesStates"/>
    public bool ComparesStates { get; init; }

    /// <inheritdoc cref="EpisodeRun.HasUncheckedRestart"/>
    public bool HasUncheckedRestart { get; init; }

    /// <summary>The real time that the episode took with its final checks; 0 if that is not known.</summary>
    public long ElapsedNs { get; init; }

    /// <inheritdoc cref="EpisodeRun.Summary"/>
    public string? Summary { get; init; }

    /// <inheritdoc cref="EpisodeRun.NeedsSmallSteps"/>
    public bool NeedsSmallSteps { get; init; }

    /// <summary>The faults that the episode's activity can have on this system.</summary>
    public ImmutableArray<FuzzFault> PossibleFaults { get; init; } = [];
}
