namespace RaftTorture.Lockstep.Fuzz;

/// <summary>What a search knows about an activity when it starts: from earlier validations, and from before an interruption.</summary>
internal sealed record ActivityMemory
{
    public static readonly ActivityMemory None = new();

    /// <summary>For each <see cref="CoverageClass.Key"/>, how many validations ago it was covered; 0 if it never was.</summary>
    public IReadOnlyDictionary<string, int> Ages { get; init; } = ImmutableDictionary<string, int>.Empty;

    /// <summary>The state of each class when the search was interrupted.</summary>
    public IReadOnlyDictionary<string, ClassState> Classes { get; init; } = ImmutableDictionary<string, ClassState>.Empty;

    /// <summary>The episodes that were still inconclusive then. The search repeats them first.</summary>
    public IReadOnlyList<string> Inconclusive { get; init; } = [];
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
