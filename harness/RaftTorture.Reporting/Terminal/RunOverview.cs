using RaftTorture.Campaigns;
using RaftTorture.Scenarios.Operations;

namespace RaftTorture.Reporting.Terminal;

/// <summary>Sums up what a run did, in one named line each for its operations, faults, leaders and checks.</summary>
internal static class RunOverview
{
    /// <param name="sumsUpChecks">Whether to add the checks that passed and what was not tested, because no table lists them.</param>
    public static IEnumerable<(string Name, string Text)> Lines(RunSummary summary, bool sumsUpChecks)
    {
        var (total, verdict) = (summary.Total, summary.Record.Verdict);
        yield return ("checked", $"{English.Count(total.Total, "operation")}: "
            + $"{total.Ok:#,0} succeeded, {total.Fail:#,0} failed, {total.Info:#,0} with an unknown result");
        yield return ("faults", Faults(summary));
        yield return ("leader", Leader(summary));
        if (!sumsUpChecks)
            yield break;
        var passed = verdict.Parts.Where(part => part.Validity == Validity.Valid && !OperationVerdict.IsWarning(part));
        if (string.Join(", ", passed.Select(part => part.Checker)) is not "" and var names)
            yield return ("passed", names);
        foreach (var (id, message) in OperationVerdict.WarningsOf(verdict))
            yield return ("warning", $"{id}: {message}");
        if (NotTested(summary.Record) is [_, ..] gaps)
            yield return ("not tested", $"{FaultWords.Listed(gaps)}; the report and --details say why");
    }

    private static string Faults(RunSummary summary)
    {
        var receipts = summary.Record.Receipts;
        var counts = receipts.Where(receipt => receipt is { IsHeal: false, Confirmed: true })
            .CountBy(receipt => (receipt.Kind, IsShutdown: receipt.F == Fault.Shutdown.Name))
            .Select(each => each.Key.IsShutdown ? English.Count(each.Value, "graceful shutdown") : Count(each.Value, each.Key.Kind));
        var confirmed = string.Join(", ", counts.DefaultIfEmpty("none"));
        var refused = receipts.Count(receipt => receipt is { IsHeal: false, Confirmed: false } && receipt.Kind.IsAsked());
        var unconfirmed = receipts.Length - summary.ConfirmedReceiptCount - refused;

        // A cluster may refuse a command during a fault. That matters only to someone who wants to know why a run is not valid.
        return confirmed
            + (refused == 0 || summary.Record.Verdict.Validity == Validity.Valid
                ? "" : $"; {English.Count(refused, "operator command")} had no effect")
            + (unconfirmed == 0 ? "" : $"; {unconfirmed} of {receipts.Length} faults and heals were not confirmed");
    }

    private static string Count(int count, FaultKind kind) => kind switch
    {
        FaultKind.Partition or FaultKind.Pause or FaultKind.Restart or FaultKind.Snapshot => English.Count(count, kind.Word()),
        FaultKind.Kill => English.Count(count, "crash", "crashes"),
        FaultKind.Clock => English.Count(count, "clock skew"),
        FaultKind.Power => English.Count(count, "power cut"),
        FaultKind.Transfer => English.Count(count, "leadership transfer"),
        FaultKind.Membership => English.Count(count, "membership change"),
        FaultKind.Point => English.Count(count, "crash point"),
        _ => English.Count(count, $"{kind.Word()} fault"),
    };

    private static string Leader(RunSummary summary) =>
        !summary.ReportsLeader ? "not reported by the nodes"
        : summary.Record.Leaders.IsEmpty ? "none was seen"
        : English.Count(summary.LeaderChanges, "change");

    private static string[] NotTested(RunRecord run)
    {
        var situations = run.Verdict.Validity == Validity.Valid ? TestedSituations.Create(run).MissingCount : 0;
        return
        [
            .. situations == 0 ? [] : new[] { English.Count(situations, "further fault situation") },
            .. SkippedChecks.Read(run.Verdict).Select(skipped => $"the check '{skipped.Check}'"),
        ];
    }
}
