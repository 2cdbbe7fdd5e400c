using RaftTorture.Lockstep;

namespace RaftTorture.Reporting.Findings;

/// <summary>Lists the file system calls of a node before its crashes and disk errors, and marks those that were not durable.</summary>
internal static class DiskCallListing
{
    /// <summary>How many rows are shown before a crash, and before and after a lost or failed call.</summary>
    private const int BeforeCrash = 12, Before = 8, After = 4;

    /// <summary>Only this many of the first and of the last lost or failed calls are sure to be shown.</summary>
    private const int MaxNotable = 3;

    /// <returns>Empty if the node had no crash and no disk error in the test, or made no call.</returns>
    public static IReadOnlyList<string> Lines(FailedTest test, string node)
    {
        // A power cut may undo a call from before the test, such as one of the node's first start.
        var all = RowsOf(test, node);
        var startNs = Math.Min(test.StartNs, all.Find(row => row.IsLost)?.TimeNs ?? long.MaxValue);
        var rows = all.FindAll(row => row.TimeNs >= test.StartNs || (row.TimeNs >= startNs && row.Call is { Fault: "" }));
        if (!rows.Exists(row => row.Call is not null) || !rows.Exists(row => row.Call is null or { Fault: not "" }))
            return [];

        var notable = IndexesOf(row => row.IsLost || row.Call is { Fault: not "" });
        notable = notable is [] ? IndexesOf(row => row is { Call: not null, Mark: not "" }) : notable;
        var shown = notable.Take(MaxNotable).Concat(notable.TakeLast(MaxNotable))
            .SelectMany(index => Enumerable.Range(index - Before, Before + 1 + After))
            .Concat(IndexesOf(row => row.Call is null).SelectMany(index => Enumerable.Range(index - BeforeCrash, BeforeCrash + 1)))
            .Where(index => index >= 0 && index < rows.Count).Distinct().Order();
        var (lines, next) = (new List<string>(), 0);
        foreach (var index in shown)
        {
            if (index > next)
                lines.Add($"{"",-8}  … {rows[next..index].Sum(row => row.Count):N0} more");
            lines.Add(Describe(rows[index], test));
            next = index + 1;
        }

        return lines;

        List<int> IndexesOf(Func<Row, bool> isWanted) => [.. Enumerable.Range(0, rows.Count).Where(index => isWanted(rows[index]))];
    }

    /// <summary>Returns the calls and crashes of a node until the failure, in order.</summary>
    private static List<Row> RowsOf(FailedTest test, string node)
    {
        var crashes = test.Record.Receipts
            .Where(fault => fault is { IsHeal: false, Kind: FaultKind.Kill or FaultKind.Power } && fault.Nodes?.Contains(node) is true)
            .Where(fault => fault.StartNs <= test.EndNs).ToList();
        var cuts = crashes.FindAll(crash => crash.Kind == FaultKind.Power);
        var calls = WithoutDebugLogs(test.DiskCalls.GetValueOrDefault(node) ?? [], cuts.SelectMany(cut => LostBy(node, cut)))
            .FindAll(call => call.TimeNs <= test.EndNs);
        var marks = Durability.FindUnsynced(calls, cuts.Select(cut => cut.EndNs));
        var rows = calls.Select((call, n) => marks.TryGetValue(n, out var mark) && cuts.First(e => e.EndNs >= call.TimeNs) is var cut
            ? new Row(call.TimeNs, call, mark.Why)
            {
                IsLost = cut.StartNs >= test.StartNs && LostBy(node, cut).Any(lost => Undoes(lost, call, mark.File)),
            }
            : new Row(call.TimeNs, call, ""));
        var ends = crashes.Select(crash => new Row(crash.EndNs, null, crash.Kind == FaultKind.Power ? "POWER CUT" : "KILL -9"));
        return Fold(rows.Concat(ends).OrderBy(row => row.TimeNs), test);
    }

    /// <summary>Whether a change that a power cut was seen to lose undoes this call.</summary>
    /// <param name="written">The name that the call's file had at the power cut.</param>
    private static bool Undoes(LostChange lost, LoggedDiskCall call, string written) => (call.Name, lost.Kind) switch
    {
        ("rename", FileChange.Rename) => lost.File == call.File || lost.NewName == written,
        ("unlink", FileChange.Unlink) or ("open" or "mkdir", FileChange.Creation) => lost.File == call.File,
        ("rename" or "write", FileChange.Creation) or ("truncate", FileChange.Truncation) or ("write", FileChange.Write) =>
            lost.File == written,
        _ => false,
    };

    private static IEnumerable<LostChange> LostBy(string node, Receipt cut) => (cut.LostChanges ?? []).Where(lost => lost.Node == node);

    /// <summary>Leaves out the writes to files that the node never fsyncs or renames, unless a disk fault has hit them.</summary>
    private static List<LoggedDiskCall> WithoutDebugLogs(LoggedDiskCall[] calls, IEnumerable<LostChange> losses)
    {
        var data = calls.Where(call => call is not { Name: "write" or "open" or "truncate", Fault: "" })
            .SelectMany(call => (string[])[call.File, call.NewName]).ToHashSet();
        data.UnionWith(losses.SelectMany(lost => (string[])[lost.File, lost.NewName]).Except([""]));
        return [.. calls.Where(call => data.Contains(call.File))];
    }

    /// <summary>Merges consecutive writes of one step to one file.</summary>
    private static List<Row> Fold(IEnumerable<Row> all, FailedTest test)
    {
        var rows = new List<Row>();
        foreach (var row in all)
        {
            if (rows is [.., { Call: { Name: "write" } earlier } last] && row.Call is { Name: "write" } call && last.Mark == row.Mark
                && (earlier.File, earlier.Fault) == (call.File, call.Fault) && test.When(last.TimeNs) == test.When(row.TimeNs))
            {
                rows[^1] = last with { Call = earlier with { Bytes = earlier.Bytes + call.Bytes }, Count = last.Count + 1 };
            }
            else
            {
                rows.Add(row);
            }
        }

        return rows;
    }

    private static string Describe(Row row, FailedTest test)
    {
        if (row.Call is not { } call)
            return $"{test.When(row.TimeNs),-8}  ===== {row.Mark} =====";
        var name = call.Name switch { "open" => "create", "sync-write" => "synchronous write", var other => other };
        var file = call.File == "." ? "the data directory" : call.File;
        var details = call switch
        {
            { NewName: not "" } => $" -> {call.NewName}",
            { Name: "truncate", Bytes: { } length } => $" to {length:N0} B",
            { Bytes: { } bytes } => $", {bytes:N0} B",
            _ => "",
        };
        var fault = call.Fault switch { "" => "", "short" => "  <== SHORT WRITE", var error => $"  <== FAILS WITH {error}" };
        return $"{test.When(row.TimeNs),-8}  {name} {file}{details}{(row.Count > 1 ? $" in {row.Count:N0} calls" : "")}{fault}"
            + (row.Mark == "" ? "" : row.IsLost ? $"  <== NOT DURABLE, AND LOST: {row.Mark}" : $"  (not durable: {row.Mark})");
    }

    /// <param name="Call">Null for a crash.</param>
    /// <param name="Mark">The kind of the crash, or why the call was not durable; empty if it was.</param>
    private sealed record Row(long TimeNs, LoggedDiskCall? Call, string Mark, int Count = 1)
    {
        /// <summary>Whether a power cut was seen to undo the call.</summary>
        public bool IsLost { get; init; }
    }
}
