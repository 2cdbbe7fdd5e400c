using System.Diagnostics;
using RaftTorture.Scenarios.Operations;

namespace RaftTorture.Reporting.Summaries;

/// <summary>A symbol and a word for each verdict, because not everybody can tell the colours apart.</summary>
public static class VerdictWords
{
    /// <summary>The fact that <c>RunVerdict</c> adds to the verdict of an interrupted run.</summary>
    private const string Interrupted = "interrupted";

    public static string Label(Validity validity) => $"{Symbol(validity)} {Word(validity)}";

    public static string Symbol(Validity validity) => validity switch
    {
        Validity.Valid => "✓",
        Validity.Unknown => "?",
        Validity.Invalid => "✗",
        _ => throw new UnreachableException(),
    };

    public static string Word(Validity validity) => $"{validity}".ToLowerInvariant();

    /// <summary>The last line of a run. It must not sound reassuring after a warning, or if the run had no time for a crash.</summary>
    public static string LastLine(RunRecord run)
    {
        if (run.Verdict.Validity != Validity.Valid)
            return LastLine(run.Verdict);
        if (OperationVerdict.WarningsOf(run.Verdict).Select(warning => warning.Id).ToArray() is [_, ..] ids)
            return $"No violation was found, but see the {(ids is [_] ? "warning" : "warnings")} {FaultWords.Listed(ids)}.";
        return TestedSituations.HadNoCrash(run) ? "No violation was found, but no node was killed under load." : LastLine(run.Verdict);
    }

    /// <summary>The last line of a check. For valid and invalid the sentences are Jepsen's, because scripts search for them.</summary>
    public static string LastLine(Verdict verdict) => verdict.Validity switch
    {
        Validity.Valid => "Everything looks good!",
        Validity.Unknown when verdict.Facts.Any(fact => fact.Key == Interrupted) => "Unknown: the run was interrupted.",
        Validity.Unknown => $"Unknown: {VisibleText.Sentence(Headline.WithErrorLine(verdict)).TrimEnd('.')}.",
        Validity.Invalid => "Analysis invalid!",
        _ => throw new UnreachableException(),
    };
}
