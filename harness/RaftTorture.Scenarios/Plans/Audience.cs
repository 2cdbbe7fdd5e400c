using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Plans;

/// <summary>What a user can change. Advice is worded for it, so that it can be followed.</summary>
internal sealed record Audience(SystemSource Source)
{
    /// <summary>What a unit test sets in place of each flag of <c>validate</c> that advice mentions.</summary>
    private static readonly Dictionary<string, string> Settings = new()
    {
        ["--budget"] = "the budget",
        ["--stop-at-violation"] = $"Plan.{nameof(Plan.StopAtViolation)}",
        ["--system-option"] = $"Plan.{nameof(Plan.SystemOptions)}",
        ["--liveness-limit"] = $"Plan.{nameof(Plan.LivenessSeconds)}",
        ["--node-count"] = $"Plan.{nameof(Plan.Nodes)}",
        ["--rate"] = $"Plan.{nameof(Plan.RateHz)}",
        ["--world"] = $"Plan.{nameof(Plan.World)}",
        ["--store"] = "TMPDIR",
    };

    /// <summary>How a built-in system can be made to install snapshots; null if nothing is known.</summary>
    public string? SnapshotAdvice { get; init; }

    /// <summary>Returns the advice to change the target file; null if the user has none.</summary>
    /// <param name="change">Such as "Add 'cas'".</param>
    public string? Edit(string change) => Source switch
    {
        SystemSource.TargetFile => $"{change} in the target file",
        SystemSource.Code => $"{change} in a target file, which ProgramSystem.TargetFile names",
        _ => null,
    };

    /// <summary>Appends the <see cref="Edit"/> to a reason, if there is one.</summary>
    public string WithEdit(string reason, string change) => Edit(change) is { } advice ? $"{reason}. {advice}" : reason;

    /// <summary>Names the settings of a unit test in place of flags. Many messages come from code that does not know its caller.</summary>
    public string Reword(string text) =>
        Source == SystemSource.Code ? Regex.Replace(text, @"--[\w=-]+", flag => Settings.GetValueOrDefault(flag.Value, flag.Value)) : text;
}

/// <summary>Where a system is described.</summary>
internal enum SystemSource
{
    /// <summary>In a file of the user's.</summary>
    TargetFile,

    /// <summary>In the tool, or in a target file that it ships.</summary>
    BuiltIn,

    /// <summary>In a unit test, which has no command line.</summary>
    Code,
}
