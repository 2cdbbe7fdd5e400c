namespace RaftTorture.Reporting.Exports;

/// <summary>A test case for CI servers and code scanners: a checker of a run, or a system or bug of a campaign.</summary>
/// <param name="Group">The run or campaign.</param>
/// <param name="Name">Unique in the group.</param>
/// <param name="Rule">A stable id of the violation, such as <c>stale-read</c>; the name of the checker if there is no violation.</param>
/// <param name="Message">One sentence.</param>
public sealed record Trial(string Group, string Name, Validity Validity, string Rule, string Message)
{
    public double Seconds { get; init; }

    /// <summary>Whether it is unknown for a reason that does not affect the verdict, such as a missing privilege.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>Whether it deserves an error or a warning.</summary>
    public bool IsProblem => Validity != Validity.Valid && !IsSkipped;

    /// <summary>More lines of text.</summary>
    public string Details { get; init; } = "";

    /// <summary>The file with the evidence, relative to the results.</summary>
    public string File { get; init; } = "history.jsonl";

    /// <summary>The line in the file, from 1.</summary>
    public long Line { get; init; } = 1;
}
