namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Something that a cluster does in several steps, from one starting state. <see cref="All"/> lists them.</summary>
/// <param name="Start">The name of the starting state.</param>
/// <param name="Trigger">The events that it contains without any fault. They become part of the ids of its findings.</param>
public sealed partial record Activity(string Name, string Start, TriggerClass Trigger, string Description)
{
    /// <summary>Stands for all activities.</summary>
    public const string Any = "all";

    public static IEnumerable<string> Names => All.Concat(OfRules).Select(activity => activity.Name).Distinct();

    /// <summary>Its name in an episode.</summary>
    public string Id => $"{Name}/{Start}";

    /// <summary>Whether a node has entries that must be replaced.</summary>
    public bool HasConflict { get; private init; }

    public bool IsWalk => Kind == ActivityKind.RandomFaults;

    public bool TestsScale => Kind is ActivityKind.Scale or ActivityKind.ScaleWithFaults;

    /// <summary>Sets up the starting state in a healthy cluster, and then calls <see cref="EpisodeRun.RunActivity"/>.</summary>
    internal Action<EpisodeRun> Script { get; init; } = _ => { };

    /// <summary>The rule whose scenario it runs; null for any other activity.</summary>
    internal Rule? Rule { get; private init; }

    /// <summary>The one of <see cref="LockstepAbilities.OwnCommands"/> that it runs; null for any other activity.</summary>
    internal string? OwnCommand { get; private init; }

    /// <summary>The operator command that it needs; null for none.</summary>
    internal string? Command { get; init; }

    internal ActivityPrerequisites Prerequisites { get; private init; }

    internal int MinNodes { get; private init; } = Episode.NodeCount;

    /// <summary>The settings by which an episode may change its <see cref="StartingState"/>.</summary>
    internal ActivitySettings Settings { get; private init; } = ActivitySettings.Usual;

    /// <summary>Derives further starting states from the default one: the edge cases at which implementations branch.</summary>
    internal Func<StartingState, SystemProfile, StartingState[]> Boundaries { get; private init; } = (_, _) => [];

    /// <summary>
    /// The episodes that replace it when shrinking removes one class of its <see cref="Trigger"/>. For a class that is not listed, a
    /// catch-up from the log replaces it.
    /// </summary>
    internal ImmutableArray<(TriggerClass Without, string Episode)> Simpler { get; private init; } = [];

    /// <summary>Whether its script runs while the cluster is bootstrapped, so that it must be the first episode of its trial.</summary>
    internal bool IsFirstStart { get; private init; }

    internal bool EndsWithRestart { get; private init; }

    /// <summary>Whether there may be no reachable leader until it ends.</summary>
    internal bool IsElection { get; private init; }

    internal bool IsCatchUp => Kind == ActivityKind.CatchUp;

    internal bool IsRecovery => Kind == ActivityKind.Recovery;

    internal bool TakesFaults => Kind != ActivityKind.Scale;

    internal bool NeedsSnapshots => Prerequisites.HasFlag(ActivityPrerequisites.Snapshots);

    internal bool NeedsTerms => Prerequisites.HasFlag(ActivityPrerequisites.Terms);

    internal bool NeedsTracer => Prerequisites.HasFlag(ActivityPrerequisites.Tracer);

    internal bool HasOneVoter => Prerequisites.HasFlag(ActivityPrerequisites.OneVoter);

    /// <summary>A removed node is restarted too, when it joins again.</summary>
    internal bool NeedsRestarts => EndsWithRestart || Command == Commands.Remove;

    private ActivityKind Kind { get; init; }

    /// <param name="names">Each is a name, a name with a starting state, or <see cref="Any"/> for the activities of the suite.</param>
    public static IEnumerable<Activity> Select(IReadOnlyCollection<string> names) =>
        from activity in All.Concat(OfRules).Union(names.Select(Find).OfType<Activity>())
        where (names.Contains(Any) && All.Contains(activity)) || names.Contains(activity.Name) || names.Contains(activity.Id)
        select activity;

    /// <returns>Null if no activity has this id.</returns>
    public static Activity? Find(string? id) =>
        OwnCommands.NameIn(id) is { } name ? OfCommand(name) : All.Concat(OfRules).FirstOrDefault(activity => activity.Id == id);

    /// <summary>Whether one of these findings breaks its <see cref="Rule"/>. Its scenario would show that bug under a second id.</summary>
    internal bool WouldRepeat(IEnumerable<string> findingIds) =>
        Rule is not null && findingIds.Any(id => id == Rule.Name || id.StartsWith($"{Rule.Name}-", StringComparison.Ordinal));

    /// <summary>The id identifies an activity, because those of <see cref="OfCommand"/> are created anew.</summary>
    public bool Equals(Activity? other) => (Name, Start) == (other?.Name, other?.Start);

    public override int GetHashCode() => Start.Length;

    public override string ToString() => Id;

    /// <summary>Returns a prerequisite that the target file or earlier trials show to be missing, or null.</summary>
    internal string? WhyUntestable(LockstepAbilities abilities, SystemProfile profile) =>
        abilities.AllowsStaleReads && Prerequisites.HasFlag(ActivityPrerequisites.FreshReads) ? $"needs {StaleReadPromise.Prerequisite}"
        : !abilities.ReportsLeader ? "needs 'leader' in the target file"
        : abilities.Voters < Episode.NodeCount ? $"needs {Episode.NodeCount} voters, but 'voters' is {abilities.Voters}"
        : Command == Commands.Transfer && !abilities.CanTransfer ? "needs 'transfer' under 'operator' in the target file"
        : Command == Commands.Snapshot && !abilities.CanSnapshot ? "needs 'snapshot' under 'operator' in the target file"
        : Command == Commands.Remove && !abilities.CanChangeMembers ? "needs 'remove' and 'add' under 'operator' in the target file"
        : OwnCommand is { } own && !abilities.OwnCommands.ContainsKey(own) ? $"needs '{own}' under 'faults' in the target file"
        : NeedsRestarts && abilities.WhyNoRestart is { } why ? $"needs restarts, but {WorldCatalog.WithoutAdviceToOmit(why)}"
        : IsRecovery && !abilities.OwnsClocks ? "needs disk calls as steps, but this machine cannot trace the nodes"
        : NeedsTracer && !abilities.OwnsClocks ? "needs the tracer, which does not work on this machine"
        : NeedsSnapshots && profile.SnapshotEntries == 0 ? $"needs {Lag.NoSnapshots}"
        : HasOneVoter && profile.ShrinksToOne is false ? $"needs {MembershipActivities.OneVoter}"
        : NeedsTerms && profile is { IsMeasured: true, HasTerms: false } ? profile.NeedOfTerms
        : Rule?.WhyUntestable(abilities) ?? Rule?.WhyUntestable(profile);
}

internal enum ActivityKind
{
    /// <summary>Faults are injected at the messages and disk calls of its script.</summary>
    Scripted,

    /// <summary>The same, while a node that was left behind catches up, by the log or from a snapshot.</summary>
    CatchUp,

    /// <summary>Its steps are the disk calls of a start.</summary>
    Recovery,

    /// <summary>A random fault sequence, which has no steps.</summary>
    RandomFaults,

    /// <summary>It tests a large state, a slow link or a long uptime on a cluster of its own, and takes no faults.</summary>
    Scale,

    /// <summary>The same, but an episode may add faults.</summary>
    ScaleWithFaults,
}

/// <summary>What an activity needs besides <c>leader</c>, its nodes, its operator command and its restarts.</summary>
[Flags]
internal enum ActivityPrerequisites
{
    None = 0,
    Snapshots = 1,
    Terms = 2,

    /// <summary>It makes the clocks jump, or holds disk calls.</summary>
    Tracer = 4,

    /// <summary>Its cluster of three has only one voter for a while.</summary>
    OneVoter = 8,

    /// <summary>All that it can show is a stale read.</summary>
    FreshReads = 16,
}
