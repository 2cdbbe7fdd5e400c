namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The position in a trial for which an episode is chosen, with its constraints.</summary>
/// <param name="Nodes">The cluster size that the episode must need, so that its replay has the same size; null for any size.</param>
/// <param name="Abilities">Null until a trial has had a cluster.</param>
/// <param name="Running">The episodes of the other trials.</param>
internal sealed record EpisodeSlot(int? Nodes, SystemProfile Profile, LockstepAbilities? Abilities, IReadOnlyList<Episode> Running)
{
    /// <summary>The calibration may know this before any trial has filled in the profile.</summary>
    public bool HasCostlyStarts { get => field || Profile.Cost.HasCostlyStarts; init; }

    public bool IsFirst { get; init; } = true;

    /// <summary>Whether no fault has happened to the cluster.</summary>
    public bool IsFresh { get; init; } = true;

    /// <summary>False once a node <see cref="Member.WasOnlyVoter"/>.</summary>
    public bool MayRemove { get; init; } = true;

    /// <summary>False while node starts have used up their share of the time. A membership change starts a node too.</summary>
    public bool AllowsRestarts { get; init; } = true;

    /// <summary>False while episodes that need a snapshot have used up their share of the time.</summary>
    public bool AllowsSnapshots { get; init; } = true;

    public bool HasSize(int needed) => needed == (Nodes ?? needed);

    /// <summary>Whether an activity can run here now. It waits while another trial is measuring something that it needs.</summary>
    public bool Fits(Activity activity) => (IsFirst || !(activity.IsFirstStart || activity.TestsScale))
        && (AllowsRestarts || activity is { EndsWithRestart: false, Command: not Commands.Remove })
        && (AllowsSnapshots || !activity.NeedsSnapshots)
        && (Abilities is null || activity.WhyUntestable(Abilities, Profile) is null)
        && (CanUse(activity.Command) || MayLearn(activity.Command!))
        && !(IsUnknown(activity) && Running.Any(other => other.Activity.Name == activity.Name && IsUnknown(other.Activity)));

    public bool Allows(FuzzFault fault) => Allows(fault.Command) && (AllowsSnapshots || !fault.NeedsSnapshots)
        && (AllowsRestarts || fault is { Restarts: false, Command: not Commands.Remove });

    /// <summary>Whether a fault or an <see cref="EarlierEvent"/> may use a command.</summary>
    public bool Allows(string? command) => CanUse(command) || Learns(command);

    /// <summary>Whether an episode with this command would be the first to try it. That needs a cluster that has had no fault.</summary>
    public bool Learns(string? command) => command is not null && !Profile.CommandNs.ContainsKey(command) && MayLearn(command);

    /// <summary>
    /// Whether a command was tried before. A membership change must also have worked, or it would leave the cluster unusable.
    /// </summary>
    public bool CanUse(string? command) => command is null
        || (Profile.CommandNs.TryGetValue(command, out var ns) && (command != Commands.Remove || (ns is not null && MayRemove)));

    private bool MayLearn(string command) => IsFresh && MayRemove && !Running.Any(other => other.UsedCommands.Contains(command));

    private bool IsUnknown(Activity activity) =>
        activity.HasOneVoter ? Profile.ShrinksToOne is null : activity.NeedsSnapshots && Profile.SnapshotEntries is null;
}
