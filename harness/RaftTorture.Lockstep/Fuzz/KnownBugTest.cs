using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>A test that has found a real bug in some Raft. Bugs repeat across implementations, so a search begins with these.</summary>
/// <param name="Id">Its text in <c>known-bugs.tsv</c>.</param>
/// <param name="Fault">Null if the activity needs no fault.</param>
/// <param name="IsAt">Whether a step is of the kind at which the fault is injected.</param>
internal sealed record KnownBugTest(string Id, Activity Activity, FuzzFault? Fault, Predicate<SeenStep> IsAt)
{
    /// <summary>The first column of <c>known-bugs.tsv</c>. Several bugs may have the same test.</summary>
    public static ImmutableArray<KnownBugTest> All { get; } = [.. ReadRows().Select(row => row.Split('\t')[0]).Distinct().Select(Parse)];

    /// <summary>The settings that its text names, such as the node whose steps get the fault.</summary>
    public StartingState Start => Episode.Parse(Id.Split(": ")[0]).Start;

    /// <param name="text">An activity, optionally with a fault at a kind of step, as in <c>recovery/killed: power-cut at end</c>.</param>
    public static KnownBugTest Parse(string text) => text.Split([": ", " at "], StringSplitOptions.None) switch
    {
        [var activity] => new(text, Episode.Parse(activity).Activity, Fault: null, _ => false),
        [var activity, var fault, var steps] => new(text, Episode.Parse(activity).Activity, FuzzFault.Named(fault), ParseSteps(steps)),
        _ => throw new FormatException($"'{text}' must have at most one fault"),
    };

    private static Predicate<SeenStep> ParseSteps(string kind) => kind switch
    {
        "end" => seen => seen.Step == StepId.End,
        "disk call" => seen => seen.Call is not null,
        "fsync" => seen => seen.Call is { Kind: not DiskCallKind.Name },
        "message" => seen => seen.Step.Kind == StepKind.Message,
        "small message" => seen => seen is { Step.Kind: StepKind.Message, IsLarge: false },
        "large message" => seen => seen is { Step.Kind: StepKind.Message, IsLarge: true },
        "election" => seen => seen.Event == ScenarioEvent.Election,
        "read" => seen => seen.Event == ScenarioEvent.Read,
        _ => throw new FormatException($"'{kind}' is not a kind of step"),
    };

    private static IEnumerable<string> ReadRows() => typeof(KnownBugTest).Assembly.ReadText("known-bugs.tsv")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Where(line => !line.StartsWith('#'));
}

/// <summary>The result of a <see cref="KnownBugTest"/>. Of two results of one test, the later member counts.</summary>
internal enum KnownBugResult
{
    Unfinished,

    /// <summary>The system lacks a prerequisite or that kind of step, or the fault never took effect.</summary>
    NotApplicable,
    Passed,
    Failed,
}
