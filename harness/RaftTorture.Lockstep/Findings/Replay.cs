using System.Collections.Immutable;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Lockstep;

/// <summary>A known finding that a sweep is to replay.</summary>
/// <param name="Passes">How many replays must pass before it counts as fixed.</param>
internal sealed record Replay(string Id, int Passes)
{
    /// <summary>The episodes to replay; empty if the finding belongs to a rule.</summary>
    public ImmutableArray<Episode> Episodes { get; init; } = [];

    /// <summary>
    /// For each fault at a numbered step, a description of that step when the failure occurred; empty if none was recorded.
    /// </summary>
    public IReadOnlyList<string> Steps { get; init; } = [];

    public Rule? Rule { get; init; }

    /// <summary>The number of the rule's trial that has failed; null if that is not known.</summary>
    public int? Trial { get; init; }

    /// <inheritdoc cref="Plan.AfterRules"/>
    public ImmutableArray<string> AfterRules { get; init; } = [];

    /// <summary>Overrides the sweep's snapshot threshold, unless it is null.</summary>
    public int? SnapshotThreshold { get; init; }

    /// <inheritdoc cref="Scenarios.Plans.Plan.WriteBack"/>
    public bool WritesBack { get; init; }

    /// <summary>After this share of the sweep's time limit, episodes that have passed once are not repeated.</summary>
    public double RepeatShare { get; init; } = 1;

    /// <summary>The tested trigger. If it is null, a failing replay is shrunk to find one.</summary>
    public TriggerEvidence? Trigger { get; init; }

    /// <summary>Whether a pass needs a real power cut. With kill -9 in its place, the replay would pass even without a fix.</summary>
    public bool NeedsPowerCut =>
        (Episodes.IsEmpty ? Trigger?.Classes ?? TriggerClass.None : EpisodeTriggers.Of(Episodes)).WithImplied()
            .HasFlag(TriggerClass.PowerCut);

    public static string WhyKillIsNotEnough(LockstepAbilities abilities) =>
        $"it needs a power cut, but {WorldCatalog.WithoutAdviceToOmit(abilities.WhyNoPowerCut ?? "nodes do not start after one")}";
}

/// <summary>What the replays of a known finding have shown in one sweep.</summary>
/// <param name="Passed">The number of replays in which every fault fired, and nothing failed.</param>
public sealed record ReplayResult(string Id, int Passed)
{
    /// <summary>The id under which it failed again; null if it did not. The id is new if this replay first found the trigger.</summary>
    public string? FailedAgainAs { get; init; }

    /// <summary>The ids of the other failures of its replays.</summary>
    public IReadOnlyList<string> OtherFailures { get; init; } = [];

    /// <summary>Why the last replay that did not count was not triggered; null if all counted.</summary>
    public string? WhyNotTriggered { get; init; }
}
