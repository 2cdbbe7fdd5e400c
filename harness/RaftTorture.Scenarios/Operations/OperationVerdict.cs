using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Scenarios.Operations;

/// <summary>Decides which failures of an operation test count, and which are only warnings.</summary>
internal static class OperationVerdict
{
    /// <summary>The name of the part of a verdict that has the result of the script.</summary>
    public const string Name = "operation";

    /// <summary>The name of the part, and of the warning, about nodes that had to be killed after their stop signal.</summary>
    public const string SlowShutdown = "slow-shutdown";

    private const string WarningFact = "warning", WarningLabel = "warning: ";

    /// <summary>Marks the result of a script in which a wiped or moved node did not run, or did not catch up.</summary>
    public static readonly KeyValuePair<string, string> Refusal = new("a node refused to run", "yes");

    public static readonly Symptom
        NoWrites = Stall("no-writes", "Cluster stops accepting writes"),
        NoCatchUp = Stall("no-catch-up", "Node does not catch up"),
        NotReady = Stall("no-restart-hangs", "Restarted node does not become ready"),
        NotRunning = Stall("not-running", "Moved node does not run"),
        OwnCluster = new("own-cluster", "Node with an empty disk founds a second cluster", Harm.TwoLeaders, Name, "own-cluster"),
        NoExit = Stall(SlowShutdown, "Node does not shut down in time", part: SlowShutdown);

    /// <summary>The warnings that <c>fail-on</c> can turn into failures.</summary>
    public static IEnumerable<string> WarningIds =>
        [SlowShutdown, .. OperationTest.All.Where(e => e.DisplacesNode).Select(e => e.Name)];

    /// <summary>Whether the run ends with its script. Waiting for recovery would only repeat a failure that the script has seen.</summary>
    /// <param name="script">The result of the script; null if the run has none.</param>
    public static bool SkipsFinalChecks(Verdict? script) =>
        script is not null && (script.Validity != Validity.Valid || script.Facts.Contains(Refusal));

    /// <summary>Whether an exit is that of a wiped or moved node, which may refuse to run. A segfault is no refusal.</summary>
    /// <param name="startNs">The start of the run on the machine's monotonic clock.</param>
    public static bool IsRefusal(NodeExit exit, long startNs, IEnumerable<Receipt> receipts) =>
        exit.Code != MemoryErrors.SegfaultCode && IsDisplaced(exit.Node, exit.ClockNs - startNs, receipts);

    /// <summary>Excuses what a wiped or moved node logs, because it may panic to refuse to run.</summary>
    public static IEnumerable<LogLine> ExcuseRefusals(IEnumerable<LogLine> lines, IEnumerable<Receipt> receipts)
    {
        var kills = receipts.Where(receipt => receipt.F is Fault.Wipe.Name or Fault.ChangeAddress.Name).ToList();
        return lines.Select(line => IsDisplaced(line.Node, line.TimeNs, kills) ? line with { IsExcused = true } : line);
    }

    /// <summary>Warns of the nodes that had to be killed after their stop signal; null if there are none.</summary>
    public static Verdict? CheckShutdowns(IEnumerable<Receipt> receipts, NodeChecks checks)
    {
        var killed = receipts.SelectMany(receipt => receipt.Killed ?? []).Distinct().Order(StringComparer.Ordinal).ToList();
        var limits = receipts.SelectMany(receipt => receipt.StopLimits ?? []).Distinct()
            .DefaultIfEmpty($"{checks.Operations.StopTimeoutSeconds} s of {checks.Operations.StopSignal}");
        var summary = $"{string.Join(", ", killed)} did not exit within {string.Join(" or ", limits)}, "
            + "and had to be killed ('operations' in the target file sets the signal and the time)";
        return killed is [] ? null : Warn(NoExit.ToVerdict(summary), SlowShutdown, checks);
    }

    /// <summary>Excuses a system that does not run alone, and turns the <see cref="Refusal"/> of a node into a warning.</summary>
    public static IReadOnlyList<Verdict> Excuse(Plan plan, IReadOnlyList<Verdict> parts, IReadOnlyList<Receipt> receipts, NodeChecks checks)
    {
        var (test, script) = (OperationTest.Find(plan.Operation), parts.FirstOrDefault(part => part.Checker == Name));
        if (test == OperationTest.SingleNode && receipts.Count == 0)
        {
            // With --stop-at-violation, a node that crashes when it is alone ends the run before the script has a result.
            if ((script ?? parts.FirstOrDefault(part => part.NodeFailures is not null)) is { } reason)
                return [new(Name, Validity.Unknown, DoesNotRunAlone(reason.Summary))];
        }

        var isRefusal = script is { Validity: Validity.Invalid } && script.Facts.Contains(Refusal);
        return [.. parts.Select(part => isRefusal && part == script ? Warn(part, test!.Name, checks) : part)];
    }

    public static string DoesNotRunAlone(string why) => $"the system does not run as a cluster of one node: {why}";

    /// <summary>Whether a part of a run's verdict is a failure that counts only as a warning.</summary>
    public static bool IsWarning(Verdict part) => part.Checker is Name or SlowShutdown && part.Facts.Any(fact => fact.Key == WarningFact);

    /// <summary>Lists the warnings in the verdict of a run.</summary>
    /// <remarks>A verdict that was read from a file has only the summary, from which the label is removed.</remarks>
    public static IEnumerable<(string Id, string Message)> WarningsOf(Verdict run) =>
        from part in run.Parts
        from fact in part.Facts
        where fact.Key == WarningFact && IsWarning(part)
        select (fact.Value, part.Warning ?? part.Summary.Replace(WarningLabel, "", StringComparison.Ordinal));

    private static Symptom Stall(string id, string title, string part = Name) => new(id, title, Harm.Stall, part, StoredText: id);

    /// <summary>Whether a node has lost its disk or its address by this time since the start of the run.</summary>
    private static bool IsDisplaced(string node, long ns, IEnumerable<Receipt> receipts) => receipts.Any(receipt =>
        receipt is { F: Fault.Wipe.Name or Fault.ChangeAddress.Name, Kind: FaultKind.Kill }
        && receipt.StartNs <= ns && receipt.Nodes!.Contains(node));

    private static Verdict Warn(Verdict failure, string id, NodeChecks checks) => checks.FailOn.Contains(id) ? failure
        : new(id == SlowShutdown ? id : Name, Validity.Valid, WarningLabel + failure.Summary)
        {
            Facts = [new(WarningFact, id), .. failure.Facts.Intersect([Refusal])],
            Warning = failure.Summary,
        };
}
