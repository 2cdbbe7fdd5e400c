using System.Collections.Immutable;
using System.Globalization;
using RaftTorture.Checking.Transactions;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Faults.Triggers;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Scenarios.Workloads.Maelstrom;
using RaftTorture.Systems;

namespace RaftTorture.Cli.Commands;

/// <summary>An option of <c>run</c> that sets one field of the plan.</summary>
/// <param name="Heading">The heading above it in <c>--help</c>.</param>
/// <param name="Apply">Sets the field if the option is given, and otherwise leaves the plan as it is.</param>
internal sealed record PlanOption(string Heading, Option Option, Func<ParseResult, Plan, Plan> Apply);

/// <summary>All options that set fields of a plan. Names and defaults are Jepsen's where Jepsen has the same option.</summary>
internal static class PlanOptions
{
    private const string SshHeading = "Hosts for --world ssh";

    private static readonly Plan Defaults = new() { Seed = 0 };

    /// <summary>In the order in which they are applied: the system and the world come before the options that depend on them.</summary>
    public static ImmutableArray<PlanOption> Create() =>
        [.. Cluster(), .. Ssh(), .. Clients(), .. Faults(), .. FaultDetails(), .. Phases(), .. Checks(), .. Maelstrom()];

    /// <summary>The options that name ssh hosts and how to reach them, for commands other than <c>run</c>.</summary>
    public static PlanOption[] CreateForHosts() => [.. Under(SshHeading, NodeNames()), .. Ssh()];

    /// <summary>Only the options with these names, for a command other than <c>run</c>.</summary>
    public static PlanOption[] Only(params string[] names) => [.. Create().Where(each => names.Contains(each.Option.Name))];

    /// <summary>Sets the fields of a plan whose options are given.</summary>
    public static Plan Apply(this IEnumerable<PlanOption> options, ParseResult parsed, Plan plan) =>
        options.Aggregate(plan, (before, option) => option.Apply(parsed, before));

    private static PlanOption[] Cluster() => Under("Cluster",
    [
        Of<string>("--system", "NAME",
            $"The system under test: {string.Join(", ", SystemCatalog.Names)}, or a target file (.yaml). "
            + $"NAME@VERSION or NAME@/path/to/program selects the binary. Default: {Defaults.System}.",
            (plan, system) => plan with { System = system }),
        Of<string[]>("--system-option", "NAME=VALUE", $"An option of the system: {string.Join("; ", SystemCatalog.Forms)}. Repeatable.",
            (plan, options) => plan with { SystemOptions = [.. options] }),
        Of<string>("--world", "NAME",
            $"Where the cluster runs: {string.Join(", ", WorldCatalog.Names)}. Default: {Defaults.World} for the reference system, "
            + "netns for others. `raft-torture doctor` shows which worlds work here.",
            (plan, world) => plan with { World = world }),
        Of<string>("--bin", "PATH",
            "Test a program that speaks Maelstrom's protocol, in the maelstrom world. Its arguments follow after --.",
            (plan, program) => plan with { System = program, World = WorldCatalog.Maelstrom }),
        Of<int>("--node-count", "N",
            $"The number of nodes, up to {PlanValidation.MaxNodes}, named n1 to nN; with --bin from n0, as in Maelstrom. Default: 5.",
            (plan, count) => plan with { Nodes = Numbered(count, plan.World) }),
        .. NodeNames(),
        Of<double>("--latency", "MS",
            "The latency between nodes in milliseconds; with --bin, the mean latency. The local world does not support it. Default: 0.",
            (plan, latencyMs) => plan with { LatencyMs = latencyMs }),
        Of<string>("--latency-dist", "NAME",
            $"The distribution of the latency: {string.Join(", ", Latency.Distributions)}; the last one requires --bin. "
            + $"Default: {Defaults.LatencyDist}.",
            (plan, distribution) => plan with { LatencyDist = distribution }),
        Of<string[]>("--node-arg", "ARG",
            $"An argument for every node, such as --node-arg=--heartbeat-ms --node-arg=20. {NodeArgument.Data} stands for the node's data directory. Repeatable.",
            WithNodeArguments),
        Of<string>(MutantArgument.Flag, "ID", "Give the reference node a known bug, such as Q02. `raft-torture mutants list` shows all.",
            WithMutant),
        Of<bool>("--trace", null, "Make every node write a trace, which the report can replay.",
            (plan, traces) => traces ? WithTrace(plan) : plan),
        Of<int>("--snapshot-threshold", "N",
            "The number of entries after which a node takes a snapshot and compacts its log; 0 disables snapshots. "
            + $"Default: {Defaults.SnapshotThreshold}.",
            (plan, entries) => plan with { SnapshotThreshold = entries }),
    ]);

    private static PlanOption[] NodeNames() =>
    [
        Of<string>("--nodes", "NAMES", "The node names, separated by commas.",
            (plan, names) => plan with { Nodes = Listed(names) }),
        Of<string>("--nodes-file", "FILE", "A file with the name of a node on each line.",
            (plan, path) => plan with { Nodes = Listed(FileErrors.ReadOrRefuse(path, $"--nodes-file {path} cannot be read"), '\n') }),
        Of<string[]>("--node", "NAME", "The name of one node. Repeatable.",
            (plan, names) => plan with { Nodes = [.. names] }, "-n"),
    ];

    private static PlanOption[] Ssh() => Under(SshHeading,
    [
        Of<string>("--username", "NAME", "The ssh user: root, or a user with passwordless sudo. Default: from your ssh configuration.",
            (plan, name) => plan with { Username = name }),
        Of<string>("--ssh-private-key", "FILE", "A private key for the hosts. Default: from your ssh configuration.",
            (plan, path) => plan with { SshPrivateKey = FullPath("--ssh-private-key", path) }),
        Of<string>("--ssh-config", "FILE", "A configuration file for ssh, instead of ~/.ssh/config.",
            (plan, path) => plan with { SshConfig = FullPath("--ssh-config", path) }),
    ]);

    private static string FullPath(string flag, string path) =>
        path.Length > 0 ? Path.GetFullPath(path) : throw new PlanException($"{flag} is empty: name a file, or leave the flag out");

    private static PlanOption[] Clients() => Under("Clients",
    [
        Of<string>("--workload", "NAME",
            $"The client workload: {string.Join(", ", WorkloadCatalog.Names)}. Default: {Defaults.Workload}. With --bin: "
            + $"{string.Join(", ", WorkloadCatalog.AllNames.Except(WorkloadCatalog.Names))}.",
            (plan, workload) => plan with { Workload = WorkloadCatalog.Aliases.GetValueOrDefault(workload, workload) }, "-w"),
        Of<string>("--consistency", "LEVEL",
            $"The consistency model to check transactions against: {string.Join(", ", ConsistencyLevel.Names)}. "
            + $"Default: {Defaults.Consistency}.",
            (plan, level) => plan with { Consistency = level }, "--consistency-models"),
        Names("--queue-guarantees",
            $"The queue's guarantees beyond at-least-once delivery, separated by commas: {string.Join(", ", QueueWorkload.Guarantees)}.",
            (plan, names) => plan with { QueueGuarantees = names }),
        Of<string>("--concurrency", "N",
            "The number of client processes. 2n means two for each node. Default: 8n with the paced nemesis or a scenario, otherwise 1n.",
            WithConcurrency),
        Of<double>("--rate", "HZ", $"Operations per second across all clients. Default: {Defaults.RateHz}.",
            (plan, rate) => plan with { RateHz = rate }, "-r"),
        Of<int>("--timeout", "MS",
            $"The client timeout in milliseconds. An operation that times out has an unknown outcome. "
            + $"Default: {Defaults.OperationTimeoutMs}.",
            (plan, timeoutMs) => plan with { OperationTimeoutMs = timeoutMs }),
        Of<int>("--key-count", "N", $"The number of keys in use at the same time. Default: {Defaults.KeyCount}.",
            (plan, count) => plan with { KeyCount = count }),
        Of<int>("--ops-per-key", "N",
            $"The number of operations on a key before a new key replaces it. Default: {Defaults.OperationsPerKey}.",
            (plan, count) => plan with { OperationsPerKey = count }, "--max-writes-per-key"),
        Of<int>("--max-txn-length", "N",
            $"The maximum number of reads and writes in one transaction. Default: {Defaults.MaxTransactionLength}.",
            (plan, length) => plan with { MaxTransactionLength = length }),
    ]);

    private static PlanOption[] Faults() => Under("Faults",
    [
        Of<string>("--nemesis", "NAMES",
            "The faults to inject, separated by commas. Default: paced, which steers the cluster through situations that often expose Raft "
            + "bugs. It uses the fault families listed with it, or else all that Raft must tolerate. Without paced, "
            + "faults are injected at random. `all` means every family that the world supports, "
            + $"and `custom` every fault that the system defines. Names: {string.Join(", ", NemesisCatalog.Names)}.",
            (plan, names) => plan with { Nemesis = names == "none" ? [] : Named("--nemesis", names), CustomFaults = null }),
        Names("--defer-situations", "The situations that the paced schedule sets up only after all others, separated by commas.",
            (plan, names) => plan with { DeferredSituations = names }),
        Of<double>("--nemesis-interval", "S",
            $"The mean number of seconds between two actions of a random fault family. Default: {Defaults.NemesisIntervalSeconds}. "
            + "If you change it, or set a stable period, targets or triggers, the default nemesis becomes partition,kill,pause.",
            (plan, seconds) => plan with { NemesisIntervalSeconds = seconds }),
        Of<double>("--nemesis-stable-period", "S",
            "Let the fault families take turns in groups, and change the group after this many seconds. Default: 0, "
            + $"which groups them only if there are more than {FamilyGroups.MostAtOnce}.",
            (plan, seconds) => plan with { NemesisStablePeriodSeconds = seconds }),
        Of<string[]>("--trigger", "TEXT",
            $"A fault that waits for a condition: '{TriggerText.Form}'. Conditions: {string.Join(", ", Condition.Forms)}. Repeatable.",
            (plan, triggers) => plan with { Triggers = [.. triggers] }),
        Of<string[]>("--step", "TEXT",
            "A step of a scripted scenario, which replaces the nemesis: 'kill leader', 'wait 2s', 'heal'. Repeatable.",
            (plan, steps) => plan with { Scenario = [.. steps] }),
        Of<string>("--operation", "NAME",
            $"A short scripted test of an operation, which replaces the nemesis: {string.Join(", ", OperationTest.Names)}.",
            (plan, name) => plan with { Operation = name }),
        Names("--rule",
            $"In the lockstep world, the rules to test, separated by commas: {string.Join(", ", Rule.All.Select(rule => rule.Name))}. "
            + "Default: all.",
            (plan, names) => plan with { Rules = names }),
        Of<int>("--trial", "N",
            "Run only this test of one rule in the lockstep world, and keep its files. The number selects the variant of the scenario.",
            (plan, trial) => plan with { Trial = trial }),
        Of<string>("--after-rule", "TESTS",
            "With --trial, first run these tests on the same cluster, separated by commas: one-vote/0,up-to-date/1.",
            (plan, tests) => plan with { AfterRules = Named("--after-rule", tests) }),
        Of<string>("--scheduler", "NAME",
            "In lockstep, who orders a node's threads: seeded, so that a test repeats step for step, or kernel. Default: seeded for a "
            + "single test, and both in a search.",
            (plan, scheduler) => plan with { Scheduler = scheduler }),
        Of<bool>("--ext4-defaults", null,
            "Mount the nodes' disks with ext4's default options instead of commit=300,noauto_da_alloc, so that a power cut loses less.",
            (plan, isDefault) => plan with { Ext4Defaults = isDefault }),
        Of<bool>("--write-back", null,
            "Sync the nodes' disks once after the first start, so that a file which that start does not fsync hides no other bug.",
            (plan, writesBack) => plan with { WriteBack = writesBack }),
        Names("--activity",
            $"In the lockstep world, the activities to fuzz, separated by commas: {Activity.Any}, {string.Join(", ", Activity.Names)}.",
            (plan, names) => plan with { Activities = names }),
        Of<string[]>("--episode", "TEXT",
            $"In the lockstep world, run only this episode, and keep its files: '{Episode.Example}'. Repeatable.",
            (plan, episodes) => plan with { Episodes = [.. episodes] }),
    ]);

    private static PlanOption[] FaultDetails() => Under("Fault details (comma-separated lists; default: all values)",
    [
        Names("--partition-targets", $"Shapes of partitions: {string.Join(", ", PartitionFaultGenerator.Shapes)}.",
            (plan, names) => plan with { PartitionTargets = names }),
        Names("--db-node-targets", $"The targets of node faults, such as kill and pause: {string.Join(", ", NodeTargets.Choices)}.",
            (plan, names) => plan with { NodeTargets = names }),
        Names("--packet-behaviors", $"What happens to packets: {string.Join(", ", PacketFaultGenerator.Behaviors)}.",
            (plan, names) => plan with { PacketBehaviors = names }),
        Names("--clock-faults", $"What happens to clocks: {string.Join(", ", ClockFaultGenerator.Ways)}.",
            (plan, names) => plan with { ClockFaults = names }),
        Of<string>("--clock-method", "NAME",
            $"How clock faults are injected: {string.Join(", ", ClockMethods.Names)}. "
            + $"faketime has no effect on Go programs or statically linked ones. Default: {Defaults.ClockMethod}.",
            (plan, method) => plan with { ClockMethod = method }),
        Names("--power-tails", $"What a power cut does to writes that were not fsynced: {string.Join(", ", NodeFaults.PowerTails)}.",
            (plan, names) => plan with { PowerTails = names }),
        Names("--disk-faults", $"What happens to disks: {string.Join(", ", NodeFaults.DiskTroubles)}.",
            (plan, names) => plan with { DiskFaults = names }),
        Names("--corruptions", $"What happens to stored data: {string.Join(", ", CorruptionFaultGenerator.Damages)}.",
            (plan, names) => plan with { Corruptions = names }),
        Names("--point-effects", $"The faults that the `point` nemesis injects: {string.Join(", ", PointFaultGenerator.Effects)}.",
            (plan, names) => plan with { PointEffects = names }),
    ]);

    private static PlanOption[] Phases() => Under("Duration",
    [
        Of<double>("--time-limit", "S",
            $"The length of the fault phase in seconds, excluding setup and teardown. Default: {Defaults.TimeLimitSeconds}.",
            (plan, seconds) => plan with { TimeLimitSeconds = seconds }),
        Of<double>("--initial-quiet-period", "S", $"Seconds of load before the first fault. Default: {Defaults.QuietSeconds}.",
            (plan, seconds) => plan with { QuietSeconds = seconds }),
        Of<double>("--liveness-limit", "S",
            "The cluster must accept requests again within this many seconds after the faults are healed. "
            + $"Default: 'liveness-seconds' in the target file, or {Defaults.LivenessSeconds}. Without either, lockstep waits up to 90.",
            (plan, seconds) => plan with { LivenessSeconds = seconds }),
    ]);

    private static PlanOption[] Checks() => Under("Checks",
    [
        Of<string>("--availability", "PART", "The fraction of operations that must succeed: a number from 0 to 1, or total. Default: 0.",
            (plan, text) => plan with { Availability = Availability(text) }),
        Of<double>("--min-ok", "PERCENT",
            "The percentage of operations that must succeed, or the verdict is unknown. Lower it if followers reject requests by design. "
            + "Default: 10.",
            (plan, percent) => plan with { MinOk = percent }),
        Of<bool>("--stop-at-violation", null,
            "Check the history during the run. At the first violation, heal the faults, run the final checks and write the report.",
            (plan, stops) => plan with { StopAtViolation = stops }),
        Of<double>("--check-time-limit", "S", $"The time limit for the checkers, in seconds. Default: {Defaults.CheckSeconds}.",
            (plan, seconds) => plan with { CheckSeconds = seconds }),
        Of<long>("--check-memory", "BYTES", $"The memory limit for one search of a checker. Default: {Defaults.CheckBytes}.",
            (plan, bytes) => plan with { CheckBytes = bytes }),
    ]);

    private static PlanOption[] Maelstrom() => Under("Only with --bin",
    [
        Of<string>("--topology", "NAME",
            $"The neighbours that broadcast suggests to nodes: {string.Join(", ", Topology.Names)}. Default: {Topology.Grid}.",
            (plan, topology) => plan with { Topology = topology }),
        Of<int>("--reads-per-element", "N",
            "In broadcast and g-set, half of the operations are reads until the set has 3N elements; then reads become rarer. "
            + $"Default: {SetWorkloads.DefaultReadsPerElement}.",
            (plan, reads) => plan with { ReadsPerElement = reads }),
        .. MessageLogKinds.Names.Select(what => Of<bool>($"--log-{what}", null, $"Print {MessageLogKinds.Words(what)}.",
            (plan, isLogged) => plan with { Logged = isLogged ? [.. plan.Logged, what] : [.. plan.Logged.Remove(what)] })),
    ]);

    private static PlanOption[] Under(string heading, PlanOption[] options) => [.. options.Select(each => each with { Heading = heading })];

    private static PlanOption Of<T>(string name, string? value, string meaning, Func<Plan, T, Plan> set, params string[] aliases)
    {
        var option = new Flag<T>(name, value, meaning, aliases);
        return new("", option, (parsed, plan) => parsed.Has(option) ? set(plan, parsed.GetRequiredValue(option)) : plan);
    }

    private static PlanOption Names(string name, string meaning, Func<Plan, ImmutableArray<string>, Plan> set) =>
        Of<string>(name, "NAMES", meaning, (plan, names) => set(plan, Named(name, names)));

    /// <summary>
    /// Replaces the node arguments. A plan file's trace and mutant are kept unless the arguments name others, because they have their own
    /// flags.
    /// </summary>
    private static Plan WithNodeArguments(Plan plan, string[] arguments)
    {
        var replaced = plan with { NodeArguments = [.. arguments] };
        if (plan.NodeArguments.Zip(plan.NodeArguments.Skip(1)).Contains((NodeArgument.Trace[0], NodeArgument.Trace[1])))
            replaced = WithTrace(replaced);
        return MutantArgument.Set(replaced, MutantArgument.Find(replaced) ?? MutantArgument.Find(plan));
    }

    private static Plan WithTrace(Plan plan) => plan.NodeArguments.Contains(NodeArgument.Trace[0])
        ? plan
        : plan with { NodeArguments = [.. plan.NodeArguments, .. NodeArgument.Trace] };

    private static Plan WithMutant(Plan plan, string id) => plan.System == Plan.ReferenceSystem
        ? MutantArgument.Set(plan, MutantOptions.Find(id).Id)
        : throw new PlanException($"--mutant is for the reference system, not for {plan.System}");

    /// <summary>
    /// Parses a non-empty list of names. An empty text probably comes from an unset variable, and must mean neither "none" nor "all".
    /// </summary>
    private static ImmutableArray<string> Named(string flag, string names) =>
        Listed(names) is { IsEmpty: false } listed
            ? listed
            : throw new PlanException($"{flag} is empty: name at least one, or leave the flag out");

    private static ImmutableArray<string> Listed(string names, char separator = ',') =>
        [.. names.Split(separator, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)];

    /// <summary>Generates node names. Maelstrom programs count from n0, and may give that node a special role.</summary>
    private static ImmutableArray<string> Numbered(int count, string world) => count > PlanValidation.MaxNodes
        ? throw new PlanException($"--node-count must be at most {PlanValidation.MaxNodes}, not {count}")
        : [.. Enumerable.Range(WorldCatalog.Find(world).SpeaksMaelstrom ? 0 : 1, Math.Max(0, count)).Select(n => $"n{n}")];

    private static Plan WithConcurrency(Plan plan, string text)
    {
        var isMultiple = text.EndsWith('n');
        if (!int.TryParse(isMultiple ? text[..^1] : text, out var number))
            throw new PlanException($"--concurrency {text} is neither a number (10) nor a multiple of the nodes (2n)");
        return isMultiple ? plan.WithClientsPerNode(number) : plan with { Concurrency = number };
    }

    private static double Availability(string text) =>
        text == "total" ? 1
        : double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var part) ? part
        : throw new PlanException($"--availability {text} is neither a number from 0 to 1 nor total");
}
