using RaftTorture.Simulation.Traces;

namespace RaftTorture.Engine.Verdicts;

/// <summary>Checks the traces that the nodes of a run have written against Raft's guarantees.</summary>
internal static class TraceVerdictBuilder
{
    public const string Checker = "traces";

    /// <param name="directory">The run directory, after the nodes have ended.</param>
    /// <param name="traceFile">The trace that each node must have written; null if only the plan can ask for one.</param>
    /// <returns>Null if no traces were asked for, and there are none, or if nodes keep damaged files.</returns>
    public static Verdict? Check(Plan plan, RunDirectory directory, string? traceFile)
    {
        // A node with damaged files has lost data that it had promised to keep, so its trace would show false violations.
        if (CorruptionFaultGenerator.IsPermanent(plan) && NemesisCatalog.Kinds(plan).Contains(FaultKind.Corruption))
            return null;
        traceFile ??= IsAskedFor(plan) ? RunDirectory.TraceName : null;

        // The harness has killed the nodes, so one trace may lack the message to which another trace has the response.
        TraceSource[] traces = [.. NodeTraceFiles.In(directory.Path).Select(trace => trace with { IsGrowing = true })];
        if (traces.Length == 0 && traceFile is null)
            return null;
        var verdict = Decide(traces);
        var silent = plan.Nodes.Where(node => !traces.Any(trace => IsOf(node, trace))).ToArray();
        return traceFile is not null && silent.Length > 0 && verdict.Validity != Validity.Invalid
            ? new Verdict(Checker, Validity.Unknown, $"there is no {traceFile} in the data directory of {string.Join(", ", silent)}")
            : verdict;
    }

    public static bool IsAskedFor(Plan plan) =>
        plan.NodeArguments.Any(word => word.EndsWith(RunDirectory.TraceName, StringComparison.Ordinal));

    private static bool IsOf(string node, TraceSource trace) =>
        trace.Name.StartsWith($"{Path.Combine("nodes", node)}{Path.DirectorySeparatorChar}", StringComparison.Ordinal);

    private static Verdict Decide(IReadOnlyList<TraceSource> traces)
    {
        try
        {
            var check = TraceCheck.Of(traces);
            return new Verdict(Checker, check.Validity, Sentence(check));
        }
        catch (Exception bad) when (bad is TraceFormatException or IOException)
        {
            return new Verdict(Checker, Validity.Unknown, bad.Message);
        }
    }

    private static string Sentence(TraceCheck check)
    {
        if (check.Findings.FirstOrDefault(finding => finding.Validity == Validity.Invalid) is { } broken)
            return $"{broken.Name} is broken: {broken.Why}";
        if (check.Findings.FirstOrDefault(finding => finding.IsMissed) is { } missed)
            return $"the traces are incomplete: {missed.Why}";
        var held = check.Findings.Count(finding => finding.Validity == Validity.Valid);
        return check.Validity == Validity.Unknown
            ? "the traces have no leader"
            : $"{held} guarantees of Raft hold in the traces of {check.Nodes} nodes ({check.Lines:N0} lines)";
    }
}
