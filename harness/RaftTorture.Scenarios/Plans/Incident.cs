namespace RaftTorture.Scenarios.Plans;

/// <summary>The failures of a run that trace back to the same moment.</summary>
/// <param name="TimeNs">When the first of them appeared, in nanoseconds since the start.</param>
/// <param name="Node">The node on which it appeared; null if that is not known.</param>
/// <param name="Title">What went wrong, in a few words.</param>
/// <param name="Story">The timeline: what happened, as sentences in chronological order.</param>
/// <param name="Size">The keys and other checks that failed with it, as text.</param>
public sealed record Incident(long TimeNs, string? Node, string Title, ImmutableArray<string> Story, string Size)
{
    /// <summary>The situation in which the cluster went wrong; null if it was in none.</summary>
    public string? Situation { get; init; }

    /// <summary>The checkers that it made invalid.</summary>
    public ImmutableArray<string> Checkers { get; init; } = [];

    /// <summary>The keys that it made invalid, the earliest first.</summary>
    public ImmutableArray<string> Keys { get; init; } = [];

    /// <summary>
    /// The target file's rule that classified the first wrong response, with the raw response; null if no rule is relevant.
    /// </summary>
    public string? TargetRule { get; init; }

    /// <summary>Null if the evidence fits no known cause, or several.</summary>
    public LikelyCause? Cause { get; init; }
}

/// <summary>A guess at the bug behind an incident. It does not affect the verdict.</summary>
/// <param name="Id">Identifies the cause in all runs, such as <c>deposed-read</c>.</param>
/// <param name="Sentence">What the system probably did wrong.</param>
/// <param name="Rule">The rule of Raft that this breaks, with its place in the paper.</param>
public sealed record LikelyCause(string Id, string Sentence, string Evidence, string Rule)
{
    /// <summary>The command that tests this rule alone; null if <c>rules</c> has no scenario for it, or cannot run this system.</summary>
    public string? Command { get; init; }
}

/// <summary>How a failure affects the users of a system, worst first.</summary>
public enum Harm
{
    /// <summary>Data are wrong or lost.</summary>
    WrongData,
    TwoLeaders,

    /// <summary>A node crashes, logs a failure, or stays down.</summary>
    NodeEnds,
    Stall,
    Other,
}
