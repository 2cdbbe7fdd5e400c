using RaftTorture.Engine.Verdicts;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Simulation.Traces;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture trace check</c>: tests the traces of a cluster's nodes against Raft's guarantees.</summary>
internal static class TraceCommand
{
    public static Command Create()
    {
        var paths = new Argument<string[]>("files")
        {
            HelpName = "PATH",
            Description = "The traces of all nodes of one cluster, or folders that contain them, such as a run directory.",
            Arity = ArgumentArity.OneOrMore,
        };
        var check = new DocumentedCommand("check", "Check the traces of a cluster's nodes against Raft's guarantees.")
        {
            paths,
            new Example("raft-torture trace check store/latest", "Checks the traces that `run --trace` wrote."),
        };
        check.Working = "checking the traces";
        check.SetAction(parsed => Check(parsed.GetRequiredValue(paths), parsed.InvocationConfiguration));
        return new DocumentedCommand("trace", "Check traces of nodes. docs/histories/trace-format.md describes the format.") { check };
    }

    private static int Check(string[] paths, InvocationConfiguration streams)
    {
        try
        {
            var check = TraceCheck.Of(NodeTraceFiles.Find(paths));
            Write(streams.Output, check);
            return ExitCode.Of(check.Validity);
        }
        catch (Exception bad) when (bad is TraceFormatException or IOException or UnauthorizedAccessException)
        {
            Failure.Say(bad.Message, streams.Error);
            return bad is TraceFormatException { LinesAreMissing: true } ? ExitCode.Unknown : ExitCode.BadArguments;
        }
    }

    /// <summary>A row for each guarantee, on one line however long it is, so that the output can be searched.</summary>
    private static void Write(TextWriter output, TraceCheck check)
    {
        var width = check.Findings.Max(finding => finding.Name.Length);
        foreach (var finding in check.Findings)
        {
            var lines = finding.Lines > 0 ? $"{finding.Lines:N0} lines" : "";
            var row = $"{finding.Number,2}  {finding.Name.PadRight(width)}  {Word(finding.Validity),-12}  {lines,15}  {VisibleText.Of(finding.Why)}";
            output.WriteLine(row.TrimEnd());
        }

        output.WriteLines(["", .. check.Notices]);
        output.WriteLine(
            $"{VerdictWords.Label(check.Validity)}: {check.Lines:N0} lines of {check.Nodes} nodes; "
            + $"{Count(check, Validity.Valid)} guarantees hold, {Count(check, Validity.Invalid)} broken, {Count(check, Validity.Unknown)} not tested");
    }

    private static int Count(TraceCheck check, Validity validity) => check.Findings.Count(finding => finding.Validity == validity);

    private static string Word(Validity validity) => validity switch
    {
        Validity.Valid => "✓ holds",
        Validity.Invalid => "✗ BROKEN",
        _ => "? not tested",
    };
}
