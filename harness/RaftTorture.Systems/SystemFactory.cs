using System.Collections.Immutable;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Systems;

/// <summary>A system that a plan can name.</summary>
/// <param name="Name">The name for <c>--system</c>.</param>
/// <param name="Make">Creates the system for a run. Also called once before the run, only to query its properties.</param>
public sealed record SystemFactory(string Name, Func<SystemContext, ISystem> Make)
{
    /// <summary>The available options.</summary>
    public ImmutableArray<SystemOption> Options { get; init; } = [];

    /// <summary>The trace file that nodes write, relative to their data directory; null if they write none.</summary>
    public string? Trace { get; init; }

    /// <summary>What a run with a plan demands of the logs and resources of the nodes.</summary>
    public Func<Plan, NodeChecks> Checks { get; init; } = _ => new NodeChecks();

    /// <summary>What a run with a plan needs on this machine; null if nothing is known, or if an image has it all.</summary>
    internal Func<Plan, Installation?> Installation { get; init; } = _ => null;

    /// <summary>The services that are its nodes, if a Compose file starts it; otherwise null.</summary>
    internal ImmutableArray<string>? ComposeNodes { get; init; }

    /// <summary>The kind of a system that exists already, for one cluster. Only that cluster disposes it.</summary>
    public static SystemFactory Of(ISystem system) => new(system.Name, _ => system) { IsMadeAlready = true };

    private bool IsMadeAlready { get; init; }

    /// <summary>Queries the properties of the system before a run.</summary>
    public async Task<T> AskAsync<T>(Plan plan, Func<ISystem, Task<T>> askAsync)
    {
        var system = Make(new SystemContext(plan));
        using (IsMadeAlready ? null : system as IDisposable)
            return await askAsync(system);
    }

    /// <summary>Checks that the system is installed, in both versions if it has two.</summary>
    /// <returns>The versions; null if they cannot be told.</returns>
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
        return known is null ? $"{Name} has no option '{chosen}': {(Options.IsEmpty ? "it has none" : $"there are {string.Join(", ", Options)}")}"
            : known.Values.Contains(chosen[(known.Name.Length + 1)..]) ? null
            : $"{Name} does not know '{chosen}': write {known}";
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

    /// <summary>What the plan's workload stores in a key.</summary>
    public ValueShape ValueShape => WorkloadValueShapes.Of(Plan.Workload);
}
