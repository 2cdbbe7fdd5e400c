using System.Security.Cryptography;
using RaftTorture.Checking.Checkers;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Systems.Described;

namespace RaftTorture.Systems;

/// <summary>A system that a plan can name.</summary>
/// <param name="Make">Creates the system for a run. Also called once before the run, only to query its properties.</param>
public sealed record SystemFactory(string Name, Func<SystemContext, ISystem> Make)
{
    internal const int DefaultDiskSizeMib = 512;

    public ImmutableArray<SystemOption> Options { get; init; } = [];

    /// <summary>The trace file that nodes write, relative to their data directory; null if they write none.</summary>
    public string? Trace { get; init; }

    /// <summary>What a run with a plan demands of the logs and resources of the nodes.</summary>
    public Func<Plan, NodeChecks> Checks { get; init; } = _ => new NodeChecks();

    /// <summary>The size of the disk that each node gets for power cuts and disk faults.</summary>
    internal int DiskSizeMib { get; init; } = DefaultDiskSizeMib;

    /// <summary>The liveness limit of a plan that sets none; null for the default.</summary>
    internal int? LivenessSeconds { get; init; }

    /// <summary>The .proto files of its target file with their imports, as a serialized <c>FileDescriptorSet</c>; empty for none.</summary>
    internal ImmutableArray<byte> ProtoDescriptors { get; init; } = [];

    /// <summary>Faults besides those that the system has itself.</summary>
    internal ImmutableArray<CustomFault> Faults { get; init; } = [];

    /// <summary>Creates the checkers that a run has besides that of its workload, from its plan and its directory.</summary>
    internal Func<Plan, RunDirectory, IEnumerable<IChecker>> Checkers { get; init; } = (_, _) => [];

    /// <summary>The workloads whose operations its target file describes, besides registers and transactions.</summary>
    internal ImmutableArray<string> DescribedWorkloads { get; init; } = [];

    /// <summary>Whether its target file defines custom faults or checkers.</summary>
    internal bool HasCustomCommands { get; init; }

    /// <summary>The name that its target file gives it; null if it has no target file.</summary>
    internal string? Title { get; init; }

    /// <inheritdoc cref="Described.TargetFile.Checkout"/>
    internal Described.Checkout? Checkout { get; init; }

    /// <summary>Finds out what its user can change. That may run its program.</summary>
    internal Func<Audience> Audience { get; init; } = () => new(SystemSource.Code);

    /// <summary>Probable mistakes in its target file, one line each.</summary>
    internal ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>What a run with a plan needs on this machine; null if nothing is known, or if an image has it all.</summary>
    internal Func<Plan, Installation?> Installation { get; init; } = _ => null;

    /// <summary>The local files that determine its behaviour in a run: its target file, and the programs that the file names.</summary>
    internal Func<Plan, IEnumerable<string>> Files { get; init; } = _ => [];

    /// <summary>The findings and gaps that its target file lists as expected; null if there are none.</summary>
    internal Expectations? Expected { get; init; }

    /// <summary>A hash of its <see cref="Files"/>, followed by that of its second version if it has one.</summary>
    internal string Fingerprint(Plan plan, IEnumerable<string> images) =>
        Combine(Files(plan).Select(Systems.Installation.HashOf).Concat(images)) + Other?.Fingerprint(plan, []);

    internal static string Combine(IEnumerable<string?> hashes) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(' ', hashes))))[..16];

    /// <summary>The services that are its nodes, if a Compose file starts it; otherwise null.</summary>
    internal ImmutableArray<string>? ComposeNodes { get; init; }

    /// <summary>Whether its nodes can start only from an image or a Compose file.</summary>
    internal bool NeedsImages { get; init; }

    /// <inheritdoc cref="Described.TargetFile.WhyIncomplete"/>
    internal string? WhyIncomplete { get; init; }

    /// <summary>Whether its target file has enough requests for <c>target check</c> to infer the rest by experiment.</summary>
    internal bool CanBeLearned { get; init; }

    /// <summary>
    /// Whether its clusters are used for the experiments of <c>target check</c>. They count as started once all nodes are ready.
    /// </summary>
    internal bool IsForExperiments { get; init; }

    /// <summary>Wraps an existing system for use in one cluster. Only that cluster disposes it.</summary>
    public static SystemFactory Of(ISystem system) => new(system.Name, _ => system) { IsMadeAlready = true };

    private bool IsMadeAlready { get; init; }

    /// <summary>Queries the properties of the system before a run.</summary>
    public async Task<T> AskAsync<T>(Plan plan, Func<ISystem, Task<T>> askAsync)
    {
        var system = Make(new SystemContext(plan));
        using (IsMadeAlready ? null : system as IDisposable)
            return await askAsync(system);
    }

    /// <inheritdoc cref="AskAsync"/>
    internal T Ask<T>(Plan plan, Func<ISystem, T> ask)
    {
        var system = Make(new SystemContext(plan));
        using (IsMadeAlready ? null : system as IDisposable)
            return ask(system);
    }

    /// <summary>
    /// Resolves the plan's custom faults. A nemesis that names one of the system's own faults is replaced by <c>custom</c>, and its name is
    /// added to the plan's custom faults.
    /// </summary>
    /// <exception cref="PlanException">The system lacks a fault that the plan names.</exception>
    internal Plan WithCustomFaults(Plan plan)
    {
        if (plan.Nemesis.All(name => name != NemesisCatalog.Custom && NemesisCatalog.Knows(name)))
            return plan;
        var faults = Ask(plan, system => system.Faults).AddRange(Faults);
        var known = faults.Select(fault => fault.Name).ToList();
        if (known.CountBy(name => name).FirstOrDefault(each => each.Value > 1).Key is { } twice)
            throw new PlanException($"two faults have the name {twice}: rename one");
        if (known.Select(NemesisCatalog.WhyNoCustomName).OfType<string>().FirstOrDefault() is { } why)
            throw new PlanException($"the name of a fault {why}");
        var named = plan.Nemesis.Intersect(known).ToList();
        var isAll = plan.Nemesis.Contains(NemesisCatalog.Custom) && plan.CustomFaults is null or [];
        ImmutableArray<string> chosen = [.. isAll ? known : (plan.CustomFaults ?? []).Union(named)];
        var unknown = plan.Nemesis.Where(name => !NemesisCatalog.Knows(name)).Concat(chosen).Except(known).FirstOrDefault();
        if (unknown is not null && known.Count > 0)
            throw new PlanException($"unknown nemesis '{unknown}': choose from {string.Join(", ", known.Concat(NemesisCatalog.Names))}");
        if (known.Count == 0 && plan.Nemesis.Contains(NemesisCatalog.Custom))
            throw new PlanException(
                $"{Name} has no custom faults: describe 'faults' in a target file, or leave out {NemesisCatalog.Custom}");
        return known.Count == 0 ? plan : plan with
        {
            Nemesis = [.. plan.Nemesis.Except(named).Union([NemesisCatalog.Custom])],
            CustomFaults = chosen,
            MomentaryFaults = [.. faults.Where(fault => fault.Heal is null).Select(fault => fault.Name)],
        };
    }

    /// <summary>Checks that the system is installed, in both versions if it has two.</summary>
    /// <returns>The versions; null if they cannot be determined.</returns>
    /// <exception cref="Running.Clusters.ClusterException">It is not installed. The message says how to install it.</exception>
    internal async Task<string?> VerifyInstalledAsync(Plan plan, CancellationToken cancellationToken)
    {
        var own = Installation(plan) is { } installation ? await installation.VerifyAsync(cancellationToken) : null;
        return Other is not null && await Other.VerifyInstalledAsync(plan, cancellationToken) is { } other ? $"{own}; and {other}" : own;
    }

    /// <summary>The same system in another version, which every second node runs at the start; null if all run the same.</summary>
    public SystemFactory? Other { get; init; }

    /// <exception cref="PlanException">The plan sets an option that does not exist. The message has one line per problem.</exception>
    public void Demand(Plan plan)
    {
        var problems = plan.SystemOptions.Select(WhyNot).OfType<string>();
        if (string.Join('\n', problems) is { Length: > 0 } all)
            throw new PlanException(all);
    }

    private string? WhyNot(string chosen)
    {
        var known = Options.FirstOrDefault(option => chosen.StartsWith($"{option.Name}=", StringComparison.Ordinal));
        return known is null
            ? $"{Name} has no option '{chosen}': {(Options.IsEmpty ? "it has none" : $"choose from {string.Join(", ", Options)}")}"
            : known.Values.Contains(chosen[(known.Name.Length + 1)..]) ? null
            : $"{Name} does not support '{chosen}': write {known}";
    }
}

/// <summary>An option of a system, such as the kind of its reads.</summary>
/// <param name="Name">Letters and dashes.</param>
/// <param name="Values">The allowed values. The first is the default.</param>
public sealed record SystemOption(string Name, params ImmutableArray<string> Values)
{
    /// <summary>The value that a plan sets.</summary>
    public string In(Plan plan) =>
        plan.SystemOptions.LastOrDefault(chosen => chosen.StartsWith($"{Name}=", StringComparison.Ordinal))?[(Name.Length + 1)..] ?? Values[0];

    public override string ToString() => $"{Name}={string.Join('|', Values)}";
}

/// <summary>The context for which a system is created.</summary>
/// <param name="Plan">The plan of the run: workload, seed, node arguments and system options.</param>
public sealed record SystemContext(Plan Plan)
{
    /// <summary>The directory for the run's files; null if the system is only queried for its properties.</summary>
    public string? RunDirectory { get; init; }

    /// <summary>Identifies the run. Contains only characters that are valid in file names.</summary>
    public string RunId { get; init; } = "";

    /// <summary>Both versions of a system in one cluster share these values.</summary>
    internal RunWords Words { get; } = new();

    /// <summary>What the plan's workload stores in a key.</summary>
    public ValueShape ValueShape => WorkloadValueShapes.Of(Plan.Workload);
}
