using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>
/// Checks whether the cluster recovered. After the heal every node must catch up, clients must be answered, a write must succeed,
/// and every key must be readable.
/// </summary>
public static class LivenessVerdict
{
    public const string Name = "liveness";

    /// <summary>The name of the verdict on liveness during faults.</summary>
    public const string ProgressName = "progress";

    /// <summary>Ends the finding of a stall, because a correct system may only be slow.</summary>
    internal const string HowToSetLimit = "--liveness-limit, or 'liveness-seconds' in the target file, sets the limit";

    private const int MaxErrorLength = 200;
    private const string LagFact = "behind", StuckFact = "stuck";

    internal static readonly Symptom
        NoRecovery = new("the-cluster-did-not-recover", "Cluster does not recover when the faults are healed", Harm.Stall, Name),
        NoProgress = new(ProgressName, "Healthy majority stops accepting requests", Harm.Stall, ProgressName);

    /// <param name="isHealed">Whether every heal was confirmed. Nodes that are still faulty may stay unavailable.</param>
    /// <param name="behindNodes">Nodes that did not answer or did not catch up.</param>
    /// <param name="silentNodes">Nodes whose clients completed no operation in time.</param>
    /// <param name="unreadKeys">Keys that could not be read.</param>
    /// <param name="exits">Nodes that exited without a fault of the harness. A node that was killed from outside cannot be expected to
    /// recover.</param>
    /// <param name="writes">Whether a write has succeeded; unknown if too few were tried, or their results could not be parsed.</param>
    public static Verdict Of(
        double limitSeconds,
        bool isHealed,
        IReadOnlyList<string> behindNodes,
        IReadOnlyList<string> silentNodes,
        IReadOnlyList<string> unreadKeys,
        Validity writes = Validity.Valid,
        params IReadOnlyList<NodeExit> exits)
    {
        var complaint = (behindNodes, silentNodes, unreadKeys) switch
        {
            ([], [], _) when writes == Validity.Invalid => "no write succeeded",
            ([], [], []) => null,
            ([], [], _) => $"{Some(unreadKeys)} could not be read",
            ([], _, _) => $"clients of {string.Join(", ", silentNodes)} completed no operation",
            _ => $"{string.Join(", ", behindNodes)} did not catch up",
        };
        var killed = exits.Where(exit => exit.IsFromOutside && exit.Code != 0).Select(exit => exit.Node).Distinct().ToList();
        var left = exits.Where(exit => exit.IsFromOutside && exit.Code == 0).Select(exit => exit.Node).Distinct().ToList();
        var verdict = (complaint, isHealed) switch
        {
            (null, _) when writes == Validity.Unknown => new Verdict(
                Name,
                Validity.Unknown,
                "no write is known to have succeeded after the last heal: few were tried, or the results are unreadable"),
            (null, _) => new Verdict(Name, Validity.Valid, "every node caught up, and every key could be read, once the faults were healed"),
            _ when killed.Count > 0 => new Verdict(Name, Validity.Unknown, $"{complaint}, but another program or user ended {string.Join(", ", killed)}"),
            _ when left.Count > 0 => new Verdict(Name, Validity.Unknown, $"{complaint}, but {string.Join(", ", left)} exited with code 0"),
            (_, true) => Stuck(complaint, limitSeconds),
            (_, false) => new Verdict(Name, Validity.Unknown, $"{complaint}, but not every heal was confirmed"),
        };
        var stuck = behindNodes.Count > 0 ? behindNodes : silentNodes;
        return stuck.Count == 0 ? verdict : verdict with { Facts = [.. stuck.Select(node => KeyValuePair.Create(StuckFact, node))] };
    }

    /// <summary>Adds to the verdict how far each lagging node got, or that it never answered.</summary>
    /// <param name="applied">The last applied index of each node that has answered since the heal.</param>
    /// <param name="target">The commit index at the heal.</param>
    public static Verdict WithLags(Verdict verdict, IReadOnlyList<string> behind, IReadOnlyDictionary<string, long> applied, long target)
    {
        string[] lags = [.. behind.Where(applied.ContainsKey).Select(node => $"{node} had applied {applied[node]} of {target} entries")];
        var silent = behind.Where(node => !applied.ContainsKey(node)).Select(node => $"{node} answered no request for its status");
        return behind.Count == 0 ? verdict : verdict with
        {
            Summary = $"{verdict.Summary}; {string.Join(", ", lags.Concat(silent))}",
            Facts = lags.Length == 0 ? verdict.Facts : [new(LagFact, string.Join(", ", lags)), .. verdict.Facts],
        };
    }

    /// <summary>Describes the progress of the nodes that answered but did not catch up; null if there were none.</summary>
    public static string? Lags(Verdict liveness) => liveness.Facts.FirstOrDefault(fact => fact.Key == LagFact).Value;

    /// <summary>The nodes that did not catch up, or else those that served no client; empty if that is not known.</summary>
    internal static string[] StuckNodes(Verdict liveness) =>
        [.. liveness.Facts.Where(fact => fact.Key == StuckFact).Select(fact => fact.Value)];

    /// <summary>
    /// Describes a stall on an overloaded machine. The stall comes first, because the nodes themselves may have caused the load, as a retry
    /// loop does.
    /// </summary>
    internal static string Overloaded(string stall) =>
        $"{stall}; that proves nothing, because the nodes or other programs overloaded the machine";

    /// <summary>The verdict for a system whose nodes report no status: it does not claim that they caught up.</summary>
    public static Verdict ByClientsAlone(Verdict verdict) => verdict.Validity == Validity.Valid
        ? verdict with { Summary = "every client was served, and every key could be read, once the faults were healed" }
        : verdict;

    /// <summary>The verdict for a workload without keys: it does not claim that they were read.</summary>
    public static Verdict WithoutKeys(Verdict verdict) => verdict.Validity == Validity.Valid
        ? verdict with { Summary = "every client was served once the faults were healed" }
        : verdict;

    /// <summary>Says which nodes were not required to recover, because their data are damaged.</summary>
    public static Verdict Excepting(Verdict verdict, IReadOnlyList<string> damaged) => damaged.Count == 0
        ? verdict
        : verdict with { Summary = $"{verdict.Summary}; not required of {string.Join(", ", damaged)}, whose files were damaged" };

    /// <summary>Adds the last error that clients received, because it often names the cause.</summary>
    public static Verdict WithError(Verdict verdict, string? lastError) => verdict.Validity == Validity.Valid || lastError is null
        ? verdict
        : verdict with { Summary = $"{verdict.Summary}; the last error was: {Shortened(lastError)}" };

    internal static string Shortened(string error) => error.Length > MaxErrorLength ? $"{error[..MaxErrorLength]}..." : error;

    private static Verdict Stuck(string what, double limitSeconds) =>
        NoRecovery.ToVerdict($"{what} within {limitSeconds} s of the last heal");

    private static string Some(IReadOnlyList<string> keys) => keys.Count == 1 ? $"key {keys[0]}" : $"key {keys[0]} and {keys.Count - 1} more";
}
