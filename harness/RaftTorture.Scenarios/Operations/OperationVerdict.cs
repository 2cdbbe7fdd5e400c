using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Operations;

/// <summary>Decides which failures of an operation test count, and which are only warnings.</summary>
internal static class OperationVerdict
{
    /// <summary>The name of the part of a verdict that has the result of the script.</summary>
    public const string Name = "operation";

    /// <summary>The name of the part, and of the warning, about nodes that had to be killed after their stop signal.</summary>
    public const string SlowShutdown = "slow-shutdown";

    private const string WarningFact = "warning", WarningLabel = "warning: ";

    public static readonly Symptom
        NoWrites = Stall("no-writes", "Cluster stops accepting writes"),
        NoCatchUp = Stall("no-catch-up", "Node does not catch up"),
        NotReady = Stall("no-restart-hangs", "Restarted node does not become ready"),
        OwnCluster = new("own-cluster", "Node with an empty disk founds a second cluster", Harm.TwoLeaders, Name, "own-cluster"),
        NoExit = Stall(SlowShutdown, "Node does not shut down in time", part: SlowShutdown);

    /// <summary>The warnings that <c>fail-on</c> can turn into failures.</summary>
    public static IEnumerable<string> WarningIds => [SlowShutdown, .. OperationTest.All.Where(e => e.OnlyWarns).Select(e => e.Name)];

    /// <summary>Whether the run ends with its script. Waiting for recovery would only repeat a failure that the script has seen.</summary>
    /// <param name="script">The result of the script; null if the run has none.</param>
    public static bool SkipsFinalChecks(Plan plan, Verdict? script) =>
        script is not null && (script.Validity != Validity.Valid || plan.Operation == OperationTest.EmptyDisk.Name);

    /// <summary>Returns the part of a history that must be consistent. Raft promises nothing once a node has lost its disk.</summary>
    public static ImmutableArray<HistoryEvent> BeforeWipe(ImmutableArray<HistoryEvent> history, IEnumerable<Receipt> receipts) =>
        receipts.FirstOrDefault(IsWipe) is { } wipe ? [.. history.TakeWhile(each => each.TimeNs < wipe.StartNs)] : history;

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

    /// <summary>Removes the parts of a run's verdict that its operation excuses, and turns failures into its warning.</summary>
    /// <param name="parts">The first is the check of the history.</param>
    public static IReadOnlyList<Verdict> Excuse(Plan plan, IReadOnlyList<Verdict> parts, IReadOnlyList<Receipt> receipts, NodeChecks checks)
    {
        var (test, script) = (OperationTest.Find(plan.Operation), parts.FirstOrDefault(part => part.Checker == Name));
        if (test == OperationTest.SingleNode && receipts.Count == 0)
        {
            // With --stop-at-violation, a node that crashes when it is alone ends the run before the script has a result.
            if ((script ?? parts.FirstOrDefault(part => part.NodeFailures is not null)) is { } reason)
                return [new(Name, Validity.Unknown, DoesNotRunAlone(reason.Summary))];
        }

        if (test is not { OnlyWarns: true } || receipts.All(receipt => receipt.Kind != FaultKind.Kill))
            return parts;

        var wiped = receipts.Where(IsWipe).SelectMany(receipt => receipt.Nodes!).ToList();
        var excused = parts.Skip(1)
            .Where(part => wiped is not [] || part.Checker is Name or ProcessesVerdict.Name or LogsVerdict.Name or LivenessVerdict.Name);
        var failure = excused.Select(CrashOfOthers).FirstOrDefault(crash => crash is not null)
            ?? excused.FirstOrDefault(part => part is { Checker: Name or LivenessVerdict.Name, Validity: Validity.Invalid });
        var result = failure is null ? script : Warn(failure, test.Name, checks);
        var kept = parts.Where(part => !excused.Contains(part) || (wiped is [] && failure is null && part != script));
        return result is null ? [.. kept] : [.. kept, result];

        Verdict? CrashOfOthers(Verdict part) => part.NodeFailures?.Where(e => !wiped.Contains(e.Node)).ToList() is [var first, ..] crashes
            ? new(part.Checker, Validity.Invalid, LoggedError.Describe(first, first.Node, When(first)).TrimEnd('.'))
            {
                NodeFailure = first,
                NodeFailures = crashes,
            }
            : null;

        string When(NodeFailure crash) => wiped is [.., var last] ? $" after {last} returned with an empty disk"
            : receipts[0].Nodes!.Contains(crash.Node) ? " at a new address"
            : $" after {receipts[0].Description} lost its address";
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

    private static bool IsWipe(Receipt receipt) => receipt is { Kind: FaultKind.Kill, F: Fault.Wipe.Name };

    private static Verdict Warn(Verdict failure, string id, NodeChecks checks) => checks.FailOn.Contains(id) ? failure
        : new(id == SlowShutdown ? id : Name, Validity.Valid, WarningLabel + failure.Summary)
        {
            Facts = [new(WarningFact, id)],
            Warning = failure.Summary,
        };
}
