using System.Collections.Immutable;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>What a search knows about an activity when it starts: from earlier validations, and from before an interruption.</summary>
internal sealed record ActivityMemory
{
    public static readonly ActivityMemory None = new();

    /// <summary>For each <see cref="CoverageClass.Key"/>, how many validations ago it was covered; 0 if it never was.</summary>
    public IReadOnlyDictionary<string, int> Ages { get; init; } = ImmutableDictionary<string, int>.Empty;

    /// <summary>Null unless the search resumes, and had counted the steps. Steps of another validation may be of another build.</summary>
    public CountedSteps? Counted { get; init; }

    /// <summary>The state of each class when the search was interrupted.</summary>
    public IReadOnlyDictionary<string, ClassState> Classes { get; init; } = ImmutableDictionary<string, ClassState>.Empty;

    /// <summary>The result of each of its <see cref="KnownBugTest"/>s when the search was interrupted, by id.</summary>
    public IReadOnlyDictionary<string, KnownBugResult> KnownBugs { get; init; } = ImmutableDictionary<string, KnownBugResult>.Empty;

    /// <summary>Whether a test of it had passed before the interruption.</summary>
    public bool HasPassed { get; init; }

    /// <summary>The episodes that were still inconclusive then. The search repeats them first.</summary>
    public IReadOnlyList<string> Inconclusive { get; init; } = [];
}

/// <summary>What the run of an activity without faults has shown. It is stored as JSON, so faults and starting states are text.</summary>
/// <param name="Faults">The names of the faults and actions that the activity can have on this system.</param>
/// <param name="Starts">For each starting state that has classes, an episode without faults.</param>
internal sealed record CountedSteps(ImmutableArray<SeenStep> Steps, IReadOnlyList<string> Faults, IReadOnlyList<string> Starts)
{
    /// <inheritdoc cref="ActivityTally.ComparesStates"/>
    public bool ComparesStates { get; init; }

    /// <inheritdoc cref="EpisodeRun.HasUncheckedRestart"/>
    public bool HasUncheckedRestart { get; init; }

    /// <inheritdoc cref="EpisodeRun.Summary"/>
    public string? Summary { get; init; }
}

/// <summary>How far a search has got with a <see cref="CoverageClass"/>. Of two states of one class, the later member counts.</summary>
internal enum ClassState
{
    Open,

    /// <summary>Its faults were tried repeatedly, and never took effect.</summary>
    NotTriggered,

    /// <summary>Only an earlier validation has covered it.</summary>
    Earlier,
    Covered,
}
