using RaftTorture.Checking.Transactions;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Faults.Paced;

namespace RaftTorture.Scenarios.Plans;

/// <summary>Checks whether a plan makes sense, before anything is started.</summary>
public static class PlanValidation
{
    /// <summary>Each node is a process, and the faults of a network have a link for each pair of nodes.</summary>
    internal const int MaxNodes = 1000;

    /// <summary>One day, which is longer than any useful phase and short enough for timers.</summary>
    private const double MaxSeconds = 86_400;

    /// <summary>The highest latency of a link, which is above that between any two places on earth.</summary>
    private const double MaxLinkLatencyMs = 1000;

    /// <summary>Throws if the plan is invalid.</summary>
    /// <exception cref="PlanException">All problems, one line each.</exception>
    public static void Demand(Plan plan)
    {
        var problems = Problems(plan);
        if (!problems.IsEmpty)
            throw new PlanException(string.Join('\n', problems));
    }

    /// <summary>Every problem, one line each; empty if there is none.</summary>
    public static ImmutableArray<string> Problems(Plan plan) => [.. Names(plan), .. NemesisValidation.Problems(plan), .. Nodes(plan), .. Numbers(plan), .. Stability(plan)];

    private static IEnumerable<string> Names(Plan plan)
    {
        if (!Plan.CanBeFolder(plan.Name))
            yield return $"the name '{plan.Name}' cannot be used as a folder name: use letters, digits and dashes";
        if (!WorldCatalog.Names.Contains(plan.World))
            yield return $"unknown world '{plan.World}': choose one of {string.Join(", ", WorldCatalog.Names)}";
        if (!plan.HasOwnWorkload && !WorkloadCatalog.Names.Concat(WorkloadCatalog.MaelstromNames).Contains(plan.Workload))
            yield return WorkloadCatalog.WhyUnknown(plan);
        foreach (var name in (plan.QueueGuarantees ?? []).Except(QueueWorkload.Guarantees))
            yield return $"unknown queue guarantee '{name}': choose from {string.Join(", ", QueueWorkload.Guarantees)}";
        if (plan.QueueGuarantees is [_, ..] && plan.Workload != QueueWorkload.Name)
            yield return $"queue guarantees are for the workload {QueueWorkload.Name}, not for {plan.Workload}";
        if (!plan.HasOwnWorkload && WorkloadCatalog.MaelstromNames.Contains(plan.Workload) && !plan.Traits().SpeaksMaelstrom)
            yield return $"the {plan.Workload} workload is for programs that speak Maelstrom's protocol: name one with --bin";
        if (ConsistencyLevel.Parse(plan.Consistency) is null)
            yield return $"unknown consistency level '{plan.Consistency}': choose one of {string.Join(", ", ConsistencyLevel.Names)}";
        if (ConsistencyLevel.Parse(plan.Consistency) is { NeedsLists: true } && plan.Workload == TransactionWorkload.Register)
            yield return $"{plan.Consistency} can be checked only for lists: use the workload {TransactionWorkload.Append}";
        if (!plan.Traits().HasRemoteHosts && (plan.Username ?? plan.SshPrivateKey ?? plan.SshConfig) is not null)
            yield return $"a username, an ssh key and an ssh configuration are for --world {WorldCatalog.Ssh}";
        if (plan.Revision is < 1 or > PlanDefaults.LatestRevision)
            yield return $"unknown revision {plan.Revision}: this version of raft-torture has 1 to {PlanDefaults.LatestRevision}";
        foreach (var name in (plan.DeferredSituations ?? []).Except(Coverage.SituationNames))
            yield return $"unknown situation '{name}': choose from {string.Join(", ", Coverage.SituationNames)}";
        foreach (var problem in Messages(plan).Concat(Rules(plan)))
            yield return problem;
    }

    private static IEnumerable<string> Rules(Plan plan)
    {
        if (plan is { Ext4Defaults: true, World: not (WorldCatalog.Lockstep or WorldCatalog.Netns) })
            yield return $"--ext4-defaults is for rules, fuzz and --world {WorldCatalog.Netns}";
        if (plan.Scheduler is not (null or Schedulers.Seeded or Schedulers.Kernel))
            yield return $"--scheduler must be {Schedulers.Seeded} or {Schedulers.Kernel}, not '{plan.Scheduler}'";
        if (plan.Scheduler is not null && !plan.Traits().IsStepped)
            yield return "--scheduler is for rules and fuzz";
        if (plan is { AfterRules: not null, Trial: null })
            yield return "--after-rule needs --rule and --trial";
        if (!plan.Traits().IsStepped)
        {
            if (plan.Rules is not null || plan.Trial is not null)
                yield return $"rules and trials are for --world {WorldCatalog.Lockstep}, or for `raft-torture rules`";
            if (plan.IsFuzz)
                yield return $"activities and episodes are for --world {WorldCatalog.Lockstep}, or for `raft-torture fuzz`";
            yield break;
        }

        if (plan.Workload != PlanDefaults.Register || plan.Nemesis.Any(name => name != "none") || plan.Scenario is [_, ..])
            yield return $"the {plan.World} world runs its own scenarios on registers: remove workload, nemesis and steps";
        if (plan.Trial is not null && (plan.Trial < 0 || plan.Rules is not [_]))
            yield return "--trial requires exactly one --rule, and must be 0 or more";
        foreach (var problem in plan.IsFuzz ? Episode.Problems(plan) : Rule.Problems(plan))
            yield return problem;
    }

    private static IEnumerable<string> Messages(Plan plan)
    {
        if (!Latency.Distributions.Contains(plan.LatencyDist))
            yield return $"unknown latency distribution '{plan.LatencyDist}': choose one of {string.Join(", ", Latency.Distributions)}";
        foreach (var name in plan.Logged.Except(MessageLogKinds.Names))
            yield return $"'{name}' cannot be logged: choose from {string.Join(", ", MessageLogKinds.Names)}";
        if (plan.Topology is { } topology && !Topology.Names.Contains(topology))
            yield return $"unknown topology '{topology}': choose one of {string.Join(", ", Topology.Names)}";
        if (plan.Traits().SpeaksMaelstrom)
            yield break;
        if (plan.Topology is not null || plan.ReadsPerElement is not null)
            yield return "a topology and reads per element are for programs that speak Maelstrom's protocol: name one with --bin";
        if (!plan.Logged.IsEmpty)
            yield return $"logs of messages are for --world {WorldCatalog.Maelstrom}, where the harness is the network";
        if (!plan.Traits().HasPackets && plan.LatencyMs != 0)
            yield return $"the {plan.World} world cannot add latency: use --world netns or docker, or --nemesis packet";
        else if (plan.LatencyMs != Math.Truncate(plan.LatencyMs) || plan.LatencyMs > MaxLinkLatencyMs
            || plan.LatencyDist == Latency.Exponential)
            yield return $"in the {plan.World} world the latency must be constant or uniform, in whole milliseconds, "
                + $"and at most {MaxLinkLatencyMs}";
    }

    private static IEnumerable<string> Nodes(Plan plan)
    {
        if (plan.Nodes.IsEmpty)
            yield return "there are no nodes: name at least one";
        if (plan.Nodes.Any(string.IsNullOrWhiteSpace))
            yield return "a node has an empty name";
        foreach (var name in plan.Nodes.Where(name => !string.IsNullOrWhiteSpace(name) && !Plan.CanBeFolder(name)))
            yield return $"the node name '{name}' cannot be used as a folder name: use letters, digits and dashes";
        foreach (var twice in plan.Nodes.GroupBy(node => node).Where(group => group.Count() > 1))
            yield return $"node '{twice.Key}' is listed {twice.Count()} times: list each node once";
    }

    private static IEnumerable<string> Numbers(Plan plan)
    {
        (string Name, double Value, double Least, double Most)[] bounds =
        [
            ("number of nodes", plan.Nodes.Length, 0, MaxNodes),
            ("concurrency", plan.Concurrency, 1, 10_000),
            ("snapshot threshold (entries)", plan.SnapshotThreshold, 0, int.MaxValue),
            ("time limit (seconds)", plan.TimeLimitSeconds, 0, MaxSeconds),
            ("rate (operations a second)", plan.RateHz, plan.Traits().SpeaksMaelstrom ? 0 : double.Epsilon, 10_000_000),
            ("nemesis interval (seconds)", plan.NemesisIntervalSeconds, double.Epsilon, MaxSeconds),
            ("nemesis stable period (seconds)", plan.NemesisStablePeriodSeconds, 0, MaxSeconds),
            ("quiet period (seconds)", plan.QuietSeconds, 0, MaxSeconds),
            ("liveness limit (seconds)", plan.LivenessSeconds, double.Epsilon, MaxSeconds),
            ("latency (ms)", plan.LatencyMs, 0, MaxSeconds * 1000),
            ("operation timeout (ms)", plan.OperationTimeoutMs, 1, MaxSeconds * 1000),
            ("number of keys", plan.KeyCount, 1, 1_000_000_000),
            ("operations per key", plan.OperationsPerKey, 1, 1_000_000_000),
            ("length of transactions", plan.MaxTransactionLength, 1, 128),
            ("number of reads per element", plan.ReadsPerElement ?? 1, 1, int.MaxValue),
            ("availability", plan.Availability, 0, 1),
            ("share of successes (percent)", plan.MinOk ?? 0, 0, 100),
            ("check limit (seconds)", plan.CheckSeconds, double.Epsilon, MaxSeconds),
            ("check memory (bytes)", plan.CheckBytes, 1, long.MaxValue),
        ];
        return bounds
            .Where(bound => !(bound.Value >= bound.Least && bound.Value <= bound.Most))
            .Select(bound => $"the {bound.Name} is {bound.Value}: it must be {(bound.Value > bound.Most ? $"at most {bound.Most}" : Least(bound.Least))}");
    }

    private static IEnumerable<string> Stability(Plan plan)
    {
        if (plan.NemesisStablePeriodSeconds > plan.TimeLimitSeconds)
            yield return $"the nemesis stable period of {plan.NemesisStablePeriodSeconds} s is longer than the time limit of {plan.TimeLimitSeconds} s: "
                + "shorten --nemesis-stable-period, or leave it out";
    }

    private static string Least(double least) => least is > 0 and < 1 ? "more than 0" : $"at least {least}";
}
