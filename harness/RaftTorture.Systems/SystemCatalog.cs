using RaftTorture.Running;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Etcd;
using RaftTorture.Systems.Redis;
using RaftTorture.Systems.Reference;
using RaftTorture.Systems.ZooKeeper;

namespace RaftTorture.Systems;

/// <summary>
/// The systems that <c>--system</c> can name: the built-in ones listed here, and <see cref="ShippedFiles.Systems"/>. The reference node is
/// handled separately, because it has its own flags.
/// </summary>
public static class SystemCatalog
{
    /// <summary>The values of <c>--system</c>.</summary>
    public static ImmutableArray<string> Names => [Plan.ReferenceSystem, .. BuiltIn.Select(system => system.Name), .. ShippedFiles.Systems];

    /// <summary>Names and options of the built-in systems, one system per line.</summary>
    public static IEnumerable<string> Forms =>
        BuiltIn.Select(system => string.Join(' ', system.Options.Select(option => option.ToString()).Prepend(system.Name)));

    internal static ImmutableArray<BuiltInSystem> BuiltIn { get; } = [EtcdSystem.Kind, RedisSentinelSystem.Kind, ZooKeeperSystem.Kind];

    /// <summary>The reference system with a given node binary. Runs the binary to find out its optional features.</summary>
    /// <exception cref="ClusterException">There is no such file.</exception>
    public static async Task<SystemFactory> ReferenceAsync(string nodeBinary) =>
        ReferenceSystem.KindOf(NodeBinary.ProgramOf(nodeBinary), await NodeAbilities.AskAsync(nodeBinary));

    /// <summary>The system that a plan names, or the one that its target file describes.</summary>
    /// <exception cref="PlanException">There is no such system, the target file is invalid, or the system lacks an option that the plan sets.</exception>
    public static SystemFactory Of(Plan plan) => Of(plan, mayBeIncomplete: false);

    /// <summary>Like <see cref="Find"/>, but a target file may lack what <c>target check</c> can find by experiment.</summary>
    internal static SystemFactory? FindToCheck(Plan plan) =>
        plan.System == Plan.ReferenceSystem || plan.Traits().SpeaksMaelstrom ? null : Of(plan, mayBeIncomplete: true);

    private static SystemFactory Of(Plan plan, bool mayBeIncomplete)
    {
        var name = FromAnywhere(plan.System);
        var kind = Create(name, name.Versions.FirstOrDefault(), mayBeIncomplete) with
        {
            Other = name.Versions is [_, var second] ? Create(name, second, mayBeIncomplete) : null,
        };
        kind.Demand(plan);
        return kind;
    }

    /// <summary>
    /// Like <see cref="Of(Plan)"/>, but null for the reference system and for Maelstrom programs, which their worlds start.
    /// </summary>
    /// <exception cref="PlanException">As for <see cref="Of(Plan)"/>.</exception>
    public static SystemFactory? Find(Plan plan) =>
        plan.System == Plan.ReferenceSystem || plan.Traits().SpeaksMaelstrom ? null : Of(plan);

    /// <summary>The nodes that a plan has by default because a Compose file starts its system; null for any other system.</summary>
    internal static ImmutableArray<string>? ComposeNodesOf(Plan plan)
    {
        try
        {
            return Find(plan)?.ComposeNodes;
        }
        catch (PlanException)
        {
            return null; // The error is reported when the system is started.
        }
    }

    /// <summary>Resolves the plan's custom faults; see <see cref="SystemFactory.WithCustomFaults"/>.</summary>
    /// <param name="system">Null for the reference system and for Maelstrom's programs, which have none.</param>
    /// <exception cref="PlanException">The system lacks a fault that the plan names.</exception>
    internal static Plan WithCustomFaults(Plan plan, SystemFactory? system) =>
        system?.WithCustomFaults(plan) ?? (plan.Nemesis.Contains(NemesisCatalog.Custom)
            ? throw new PlanException($"{plan.System} has no custom faults: leave out {NemesisCatalog.Custom}")
            : plan);

    /// <summary>Replaces the plan's workload with the first supported one, if the system does not support it.</summary>
    internal static Plan WithSupportedWorkload(Plan plan, SystemFactory system)
    {
        var supported = system.Ask(plan, made => WorkloadCatalog.Supported(made.Operations).ToList());
        return !supported.Contains(plan.Workload) && system.DescribedWorkloads.Concat(supported).FirstOrDefault() is { } first
            ? plan with { Workload = first }
            : plan;
    }

    /// <summary>The target file of a system, by its name or path; null for a built-in or unknown system.</summary>
    internal static string? TargetFileOf(string name) =>
        name == Plan.ReferenceSystem || BuiltIn.Any(system => system.Name == name) ? null
        : IsTargetFile(name) ? name
        : ShippedFiles.FindTarget(name);

    /// <summary>Whether a name refers to a shipped target file, and not to the user's copy of it.</summary>
    internal static bool IsShipped(string name) => ShippedFiles.Systems.Contains(name) && TargetFileOf(name) == ShippedFiles.TargetOf(name);

    /// <param name="system">Null for the reference system.</param>
    internal static Audience AudienceOf(SystemFactory? system) => system?.Audience() ?? new(SystemSource.BuiltIn);

    /// <summary>The value of <c>--system</c> with the full paths of its programs, because nodes start in other directories.</summary>
    internal static SystemName FromAnywhere(string system)
    {
        var name = File.Exists(system) ? new SystemName(system, []) : SystemName.Parse(system);
        return name with { Versions = [.. name.Versions.Select(each => SystemName.IsPath(each) ? Path.GetFullPath(each) : each)] };
    }

    private static SystemFactory Create(SystemName asked, string? version, bool mayBeIncomplete)
    {
        var name = asked.Name;
        if (BuiltIn.FirstOrDefault(system => system.Name == name) is { } builtIn)
            return builtIn.In(version);
        if (TargetFileOf(name) is { } file)
        {
            var source = new TargetSource(file, version) { MayBeIncomplete = mayBeIncomplete, Versions = asked.Versions };
            var described = DescribedSystem.KindOf(name, source);
            return described with { Audience = () => new(IsShipped(name) ? SystemSource.BuiltIn : SystemSource.TargetFile) };
        }

        throw new PlanException(name == Plan.ReferenceSystem
            ? "the reference system has no versions: name its program with --node-binary"
            : $"unknown system '{name}': choose one of {string.Join(", ", Names)}, or name a target file (.yaml)");
    }

    /// <summary>
    /// Whether a name is the path of a target file. A file named like a shipped system, such as <c>nats</c>, is more likely that system's
    /// program.
    /// </summary>
    private static bool IsTargetFile(string name) =>
        Path.GetExtension(name) is ".yaml" or ".yml" || (File.Exists(name) && !ShippedFiles.Systems.Contains(name));
}

/// <summary>A system with C# code of its own, whose program the user can choose.</summary>
/// <param name="Program">The program that runs by default.</param>
/// <param name="Hint">How to install it.</param>
/// <param name="Make">Creates the system with a program.</param>
internal sealed record BuiltInSystem(string Name, string Program, string Hint, Func<SystemContext, string, ISystem> Make)
{
    public ImmutableArray<SystemOption> Options { get; init; } = [];

    public Func<Plan, NodeChecks> Checks { get; init; } = _ => new();

    /// <summary>Returns the <see cref="Audience.SnapshotAdvice"/> for a program.</summary>
    public Func<string, string?> SnapshotAdvice { get; init; } = _ => null;

    /// <summary>The command that prints the version of a program.</summary>
    public Func<string, ImmutableArray<string>> VersionCommand { get; init; } = program => [program, "--version"];

    /// <param name="version">
    /// The path of a program, a version number, or null. A version number selects a program with that suffix (<c>etcd-3.5</c>), or else the
    /// default program, which must report that version.
    /// </param>
    public SystemFactory In(string? version)
    {
        var isPath = version is not null && SystemName.IsPath(version);
        var versioned = Program.Insert(Program.Length - Path.GetExtension(Program).Length, $"-{version}");
        var program = isPath ? version! : version is not null && ExternalProgram.Locate(versioned) is not null ? versioned : Program;
        var installation = new Installation(Name, [program], VersionCommand(program), Hint) { Expected = isPath ? null : version };
        return new SystemFactory(Name, context => Make(context, program))
        {
            Options = Options,
            Checks = Checks,
            Audience = () => new(SystemSource.BuiltIn) { SnapshotAdvice = SnapshotAdvice(program) },
            Installation = _ => installation,
            Files = _ => ExternalProgram.Locate(program) is { } path ? [path] : [],
        };
    }
}
