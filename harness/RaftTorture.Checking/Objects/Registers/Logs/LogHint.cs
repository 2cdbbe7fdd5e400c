using RaftTorture.Checking.Objects.Registers;
using RaftTorture.Checking.Objects.Registers.Logs;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Checkers.Logs;

/// <summary>Combines the committed log of a cluster with the verdict on the clients' history.</summary>
/// <remarks>
/// The log may be wrong, so it is only used as a proposal. Its order is one in which the operations, including unknown ones, may have taken
/// effect. This order is replayed against every result:
/// <list type="bullet">
/// <item>If it explains all results, it is a linearization. The history is then valid, even if the search gave up. An unknown operation that is
/// not in the log had no visible effect before the log was read.</item>
/// <item>If it does not, then the log, its description in the target file, or the system is wrong, and it is unclear which. The history may
/// still be linearizable in another order, so the log does not make it invalid. The run is not valid either: the verdict is unknown and gives
/// the reason.</item>
/// <item>This applies only to a complete log: from its first entry, without gaps, and with the same end on all nodes after the last operation.
/// Compacted entries, or a node that lags or does not answer, could explain everything that seems to be missing. Such a log is ignored.</item>
/// <item>An invalid history stays invalid, whatever the log says.</item>
/// </list>
/// Entries are matched by key and value, which must be unique. If a command is in the log twice, it was forwarded twice, and only the first entry
/// has an effect, as in Raft with client sessions (thesis 6.3). If the second one had an effect, either clients saw it, or there is nothing to
/// explain.
/// </remarks>
/// <param name="Seen">The verdict on the clients' history, which the log may have decided.</param>
/// <param name="Log">The verdict on the log: valid unless it contradicts itself or the clients' history.</param>
public sealed record LogHint(Verdict Seen, Verdict Log)
{
    /// <summary>The checker's name.</summary>
    public const string Name = "log";

    private static readonly string[] Functions = ["read", "write", "cas"];

    /// <summary>
    /// Whether two nodes have different entries at the same index, although all logs end at the same index. A wrong target file may expose
    /// uncommitted or compacted entries, but that cannot explain such a difference.
    /// </summary>
    public bool HasDiverged { get; private init; }

    /// <param name="logs">The log of each node.</param>
    /// <param name="history">The clients' history. It must have ended before the logs were read.</param>
    /// <param name="seen">The verdict on the history without the logs.</param>
    public static LogHint Of(IReadOnlyList<CommittedLog> logs, IReadOnlyList<HistoryEvent> history, Verdict seen)
    {
        if (history.FirstOrDefault(e => !e.Process.IsNemesis && !Functions.Contains(e.F)) is { } other)
            return NoHelp(seen, $"entries with keys and values do not show what {other.F} does");
        var joint = JointLog.Of(logs);
        if (joint.Disagreement is { } disagreement)
        {
            var hasDiverged = CommittedLog.WhyUnsettled(logs) is null;
            return Contradiction(seen, "itself", new LogContradiction(disagreement)) with { HasDiverged = hasDiverged };
        }

        var byKey = KeyCalls.Of(history);

        // Deleted keys are left out, because an entry without a value may be a deletion or a read.
        var isDeleted = byKey.ToLookup(key => key.Calls.Any(call => call is { F: RegisterHistory.WriteF, Argument: Value.Nil }));
        KeyLogComparison[] keys = [.. isDeleted[false].Select(calls => new KeyLogComparison(calls))];
        if (keys.Select(key => key.Ambiguity).FirstOrDefault(why => why is not null) is { } ambiguity)
            return NoHelp(seen, ambiguity);
        var flaw = Replay(joint.Entries, keys);
        if (flaw is null && KeyVerdicts.WhyUntested(byKey.SelectMany(key => key.Calls), RegisterHistory.ShowsState) is { } untested)
            return NoHelp(seen, untested);
        return flaw is null ? Explained(seen, joint, keys, isDeleted.Contains(true))
            : joint.Gap is { } gap ? NoHelp(seen, gap)
            : keys.All(key => key.Entries == 0) ? NoHelp(seen, $"none of its {joint.Entries.Count:N0} entries has a key that clients used")
            : Contradiction(seen, "what clients saw", flaw);
    }

    private static LogContradiction? Replay(IReadOnlyList<CommittedEntry> entries, KeyLogComparison[] keys)
    {
        var byName = keys.Where(key => key.Key is not null).ToDictionary(key => key.Key!);
        foreach (var entry in entries)
        {
            if (entry is { Key: { } name, Value: not null } && byName.TryGetValue(name, out var key) && key.Take(entry) is { } flaw)
                return flaw;
        }

        return keys.Select(key => key.End()).FirstOrDefault(flaw => flaw is not null);
    }

    private static LogHint Explained(Verdict seen, JointLog log, KeyLogComparison[] keys, bool hasDeletes)
    {
        var isComplete = !hasDeletes && keys.All(key => key.IsComplete);
        if (seen.Validity == Validity.Invalid && isComplete)
            return Contradiction(seen, "the check of the history", new LogContradiction("the order of the log explains all results, but the check found no such order, so one of them has a bug"));
        var answers = (keys.All(key => key.IsComplete) ? "all responses" : "all responses that report a value")
            + (hasDeletes ? ", not counting deleted keys" : "");
        var explained = new Verdict(Name, Validity.Valid, $"the order of {log.Entries.Count:N0} committed entries explains {answers}{Resolved(keys)}");
        return new LogHint(seen.Validity == Validity.Unknown && isComplete ? Decided(seen, keys) : seen, explained);
    }

    /// <summary>How many operations with an unknown outcome took effect.</summary>
    private static string Resolved(KeyLogComparison[] keys) =>
        keys.Sum(key => key.Unknown) is > 0 and var unknown ? $"; of {unknown} changes with unknown outcome, {keys.Sum(key => key.Happened)} took effect" : "";

    private static Verdict Decided(Verdict seen, KeyLogComparison[] keys) => seen with
    {
        Validity = Validity.Valid,
        Summary = "the operations on every key are linearizable in the order of the committed log; the search found no order in time",
        Parts = [],
        Linearizations = [.. keys.Select(key => key.Order)],
    };

    private static LogHint NoHelp(Verdict seen, string why) =>
        new(seen, new Verdict(Name, Validity.Valid, $"skipped, because the committed log cannot be used: {why}"));

    private static LogHint Contradiction(Verdict seen, string what, LogContradiction flaw) =>
        new(seen, new Verdict(Name, Validity.Unknown, $"the committed log contradicts {what}: {flaw.Sentence}") { Evidence = Call.EventsOf(flaw.Calls) });
}

/// <summary>The committed logs of all nodes, combined.</summary>
/// <param name="Entries">The longest log.</param>
/// <param name="Disagreement">Describes two nodes with different entries at the same index; null if there are none.</param>
/// <param name="Gap">Why committed entries may be missing; null if the log is complete.</param>
internal sealed record JointLog(IReadOnlyList<CommittedEntry> Entries, string? Disagreement, string? Gap)
{
    public static JointLog Of(IReadOnlyList<CommittedLog> logs)
    {
        var entries = logs.Select(log => log.Entries).MaxBy(entries => entries.Count) ?? [];
        return new JointLog(entries, DisagreementOf(logs), CommittedLog.WhyUnsettled(logs) ?? GapIn(entries));
    }

    private static string? DisagreementOf(IReadOnlyList<CommittedLog> logs)
    {
        var known = new Dictionary<long, (string Node, CommittedEntry Entry)>();
        foreach (var log in logs)
        {
            foreach (var entry in log.Entries)
            {
                if (!known.TryAdd(entry.Index, (log.Node, entry)) && known[entry.Index] is var first && first.Entry != entry)
                    return $"committed entry {entry.Index} is {first.Entry} on {first.Node}, but {entry} on {log.Node}";
            }
        }

        return null;
    }

    private static string? GapIn(IReadOnlyList<CommittedEntry> entries)
    {
        if (entries.Count == 0)
            return "it is empty";
        if (entries[0].Index > 1)
            return $"it begins at entry {entries[0].Index}";
        for (var i = 1; i < entries.Count; i++)
        {
            if (entries[i].Index != entries[i - 1].Index + 1)
                return $"entry {entries[i - 1].Index} is followed by {entries[i].Index}";
        }

        return null;
    }
}
