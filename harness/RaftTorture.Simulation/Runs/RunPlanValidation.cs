using RaftTorture.Kv;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Networks;

namespace RaftTorture.Simulation.Runs;

/// <summary>Checks whether a plan from a file can be run.</summary>
public static class RunPlanValidation
{
    private const int MaxServers = 9;

    private const int MaxDurationMs = 600_000;
    private const int MinSessionTtlMs = 100;

    /// <returns>For each problem the property of the plan, the index if it is a list, and a message; empty if the plan is valid.</returns>
    public static IEnumerable<(string Field, int? Item, string What)> ProblemsOf(RunPlan plan) =>
    [
        .. ProblemsOfSizes(plan).Where(problem => problem.IsWrong).Select(problem => (problem.Field, (int?)null, problem.What)),
        .. ProblemsOfFaults(plan).Select(problem => (nameof(plan.Faults), (int?)problem.Item, problem.What)),
        .. ProblemsOfOperations(plan).Select(problem => (nameof(plan.Operations), (int?)problem.Item, problem.What)),
    ];

    private static IEnumerable<(bool IsWrong, string Field, string What)> ProblemsOfSizes(RunPlan plan) =>
    [
        (plan.Nodes is < 1 or > MaxServers, nameof(plan.Nodes), $"there must be 1 to {MaxServers} nodes"),
        (plan.Spares is < 0 or > MaxServers, nameof(plan.Spares), $"there must be 0 to {MaxServers} spares"),
        (plan.ReadMode == ReadMode.Lease && !plan.PreVoteAndCheckQuorum, nameof(plan.ReadMode), "leases need pre-vote-and-check-quorum"),
        (plan.MaxEntriesPerAppend is < 1 or > 10_000, nameof(plan.MaxEntriesPerAppend), "must be 1 to 10000"),
        (plan.MaxEntriesInFlight < plan.MaxEntriesPerAppend, nameof(plan.MaxEntriesInFlight), "must be at least max-entries-per-append"),
        (plan.MaxBytesPerAppend is < 1 or > 16_000_000, nameof(plan.MaxBytesPerAppend), "must be 1 to 16000000"),
        (plan.MaxBytesInFlight < plan.MaxBytesPerAppend, nameof(plan.MaxBytesInFlight), "must be at least max-bytes-per-append"),
        (plan.MaxUncommittedBytes is < 1 or > 1_000_000_000, nameof(plan.MaxUncommittedBytes), "must be 1 to 1000000000"),
        (plan.SnapshotThresholdBytes < 1, nameof(plan.SnapshotThresholdBytes), "must be 1 or more"),
        (plan.SnapshotBytesPerBatch < 1, nameof(plan.SnapshotBytesPerBatch), "must be 1 or more"),
        (plan.SessionTtlMs < MinSessionTtlMs, nameof(plan.SessionTtlMs),
            $"must be {MinSessionTtlMs} or more, so that a command can finish"),
        (plan.MaxInboxMessages < 1, nameof(plan.MaxInboxMessages), "must be 1 or more"),
        (plan.MaxInboxRequests < 1, nameof(plan.MaxInboxRequests), "must be 1 or more"),
        (plan.Clients.StoreClients is < 0 or > 100, nameof(plan.Clients), "store-clients must be 0 to 100"),
        (plan.Clients.MaxValueChars is < 0 or > KvLimits.MaxValueChars, nameof(plan.Clients),
            $"max-value-chars must be 0 to {KvLimits.MaxValueChars}"),
        (plan.SnapshotThreshold < 0, nameof(plan.SnapshotThreshold), "must be 0 or more; 0 means no snapshots"),
        (plan.EntriesKept < 0, nameof(plan.EntriesKept), "must be 0 or more"),
        (plan.SnapshotChunkBytes is < 1 or > 1_000_000, nameof(plan.SnapshotChunkBytes), "must be 1 to 1000000"),
        (plan.SegmentBytes < 1, nameof(plan.SegmentBytes), "must be 1 or more"),
        (plan.MaxFlushUs is < 0 or > 1_000_000, nameof(plan.MaxFlushUs), "must be 0 to 1000000"),
        (plan.StartUs is < 0 or > 10_000_000, nameof(plan.StartUs), "must be 0 to 10000000"),
        (plan.ClockDriftPermille is < 0 or > 500, nameof(plan.ClockDriftPermille), "must be 0 to 500"),
        (plan.MaxDisksLost < 0, nameof(plan.MaxDisksLost), "must be 0 or more"),
        (!IsValid(plan.Climate), nameof(plan.Climate),
            "delays must be at least 0 with the minimum first, and probabilities from 0 to 1000 permille"),
        (!IsValid(plan.Clients), nameof(plan.Clients),
            "count must be 1 to 100; keys, think-us and patience-ms at least 1; percentages and pipelined 0 to 100; "
            + "loss-permille 0 to 1000; session-commands at least 0; and value-chars 0 to 100000"),
        (plan.FaultsForMs is < 0 or > MaxDurationMs, nameof(plan.FaultsForMs), $"must be 0 to {MaxDurationMs}"),
    ];

    private static bool IsValid(NetworkConditions conditions) =>
        conditions.MinDelayUs >= 0 && conditions.MaxDelayUs >= conditions.MinDelayUs && conditions.StragglerUs >= 0
        && IsChance(conditions.DropPermille) && IsChance(conditions.DuplicatePermille) && IsChance(conditions.StragglerPermille);

    private static bool IsValid(ClientSetup clients) =>
        clients is { Count: > 0 and <= 100, Keys: > 0, ThinkUs: > 0, PatienceMs: > 0, ReadPercent: >= 0 and <= 100, CasPercent: >= 0 and <= 100 }
        && clients is { OtherPercent: >= 0 and <= 100, Pipelined: >= 0 and <= 100, SessionCommands: >= 0, ValueChars: >= 0 and <= 100_000 }
        && IsChance(clients.LossPermille);

    private static bool IsChance(int permille) => permille is >= 0 and <= 1000;

    private static IEnumerable<(int Item, string What)> ProblemsOfFaults(RunPlan plan)
    {
        for (var i = 0; i < plan.Faults.Length; i++)
        {
            var (atMs, fault) = plan.Faults[i];
            if (atMs < 0 || atMs >= plan.FaultsForMs)
                yield return (i, $"at-ms must be at least 0 and less than faults-for-ms ({plan.FaultsForMs}); got {atMs}");
            if (fault.ForMs is < 0 or > MaxDurationMs)
                yield return (i, $"for-ms must be 0 to {MaxDurationMs}; got {fault.ForMs}");
            if (fault is Fault.Storm storm && !IsValid(storm.Weather))
                yield return (i, "delays must be at least 0 with the minimum first, and probabilities from 0 to 1000 permille");
            foreach (var node in NodesOf(fault).Where(node => node.Value > plan.Nodes + plan.Spares))
                yield return (i, $"there is no {node} among {plan.Nodes} nodes and {plan.Spares} spares");
        }
    }

    private static IEnumerable<(int Item, string What)> ProblemsOfOperations(RunPlan plan)
    {
        var written = new SortedSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < (plan.Operations?.Length ?? 0); i++)
        {
            var (atUs, client, operation) = plan.Operations!.Value[i];
            if (atUs < 0 || atUs > plan.FaultsForMs * 1000L)
                yield return (i, $"an operation must start within faults-for-ms ({plan.FaultsForMs} ms); got {atUs} us");
            if (client < 0 || client >= plan.Clients.Count)
                yield return (i, $"client must be 0 to {plan.Clients.Count - 1}; got {client}");
            if (operation.Written is { } value && !written.Add(value))
                yield return (i, $"{value} is written twice: written values must be unique");
        }
    }

    /// <summary>The nodes that a fault names. A fault of the leader names none.</summary>
    private static List<NodeId> NodesOf(Fault fault)
    {
        var named = new List<NodeId>();
        FaultNodes.Renamed(fault, node =>
        {
            named.Add(node);
            return node;
        });
        return named;
    }
}
