using RaftTorture.Checking.Formats;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Cli.Checks;

/// <summary>The result for one file: a verdict, or the reason why it could not be read.</summary>
internal sealed record CheckedFile(CheckTarget Target)
{
    /// <summary>Null if there is a <see cref="Problem"/>.</summary>
    public Verdict? Verdict { get; init; }

    /// <summary>Why the file could not be read, worded to follow its name.</summary>
    public string? Problem { get; init; }

    public int ProblemExitCode { get; init; } = Engine.ExitCode.BadArguments;

    public long? ProblemLine { get; init; }

    /// <summary>One of <see cref="HistoryFormatNames"/>, or <c>run</c>.</summary>
    public string? Format { get; init; }

    public bool IsPacked { get; init; }

    /// <summary>The format, with <c>gz</c> if the file was compressed.</summary>
    public string FormatWords => IsPacked ? $"{Format} gz" : $"{Format}";

    /// <summary>Operations of clients, without faults.</summary>
    public int Operations { get; init; }

    public int Keys { get; init; }

    public ModelChoice? Model { get; init; }

    /// <summary>Null for runs, whose histories need no interpretation.</summary>
    public HistoryMeaning? Meaning { get; init; }

    public TimeSpan Reading { get; init; }

    public TimeSpan Judging { get; init; }

    /// <summary>Omitted lines and assumptions.</summary>
    public IReadOnlyList<string> Notices { get; init; } = [];

    /// <summary>Whether the verdict is the expected one.</summary>
    public bool IsRight => Target.Expected is { } expected && Verdict?.Validity == expected.Validity;

    /// <summary>Whether the verdict contradicts the expected one. An unknown verdict does not.</summary>
    public bool IsWrong => Target.Expected is { } expected && Verdict is { Validity: not Validity.Unknown } verdict && verdict.Validity != expected.Validity;

    /// <summary>The exit code for this file alone. An expected verdict counts as success, even if it is invalid.</summary>
    public int ExitCode => this switch
    {
        { Verdict: null } => ProblemExitCode,
        { IsRight: true } => Engine.ExitCode.Valid,
        { IsWrong: true } => Engine.ExitCode.Invalid,
        _ => Engine.ExitCode.Of(Verdict.Validity),
    };
}

/// <summary>The model that a history was checked against, for the output.</summary>
/// <param name="Name">The name of the model, or of the workload.</param>
/// <param name="IsGuessed">Whether it was recognised by the operations.</param>
public sealed record ModelChoice(string Name, bool IsGuessed = false)
{
    /// <summary>The initial value of each object; null for the model's own.</summary>
    public Value? Initial { get; init; }

    /// <summary>Whether the model's operations use several keys, so that all keys are one object.</summary>
    public bool SpansKeys { get; init; }

    /// <summary>For the output, with the assumptions.</summary>
    public string Words =>
        $"model {Name}{(IsGuessed ? " (recognised by its operations)" : "")}"
        + (Initial is null ? "" : $", initially {ValueSyntax.Words(Initial)}");

    public static ModelChoice OfWorkload(string workload) => new($"of workload {workload}");
}
