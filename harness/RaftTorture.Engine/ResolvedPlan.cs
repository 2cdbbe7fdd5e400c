using System.Collections.Immutable;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Engine;

/// <summary>A plan with all defaults filled in, and the system that it names. Every run resolves its plan here.</summary>
/// <param name="Plan">The complete plan. Resolving it again changes nothing.</param>
/// <param name="System">Null for the reference system and for Maelstrom's programs, which their worlds start.</param>
public sealed record ResolvedPlan(Plan Plan, SystemFactory? System)
{
    /// <summary>A line for each setting that has made the run weaker than the default one, or was replaced.</summary>
    public ImmutableArray<string> Notes { get; private init; } = [];

    public WorldTraits World => Plan.Traits();

    public ISchedule Schedule => Plan.Episodes is not null ? LockstepSchedule.ForEpisodes(Plan)
        : Rule.OfTrial(Plan) is { } rule ? LockstepSchedule.ForRule(rule, Plan)
        : ScheduleCatalog.Create(Plan);

    /// <summary>
    /// Adds the defaults that depend on the system to those of <see cref="PlanDefaults"/>. <see cref="PlanValidation"/> checks whether
    /// the result makes sense.
    /// </summary>
    /// <param name="system">Null for the one that the plan names.</param>
    /// <exception cref="PlanException">There is no such system, its target file is wrong, or it lacks an option or a fault.</exception>
    public static ResolvedPlan Resolve(Plan written, PlanOrigin origin, SystemFactory? system = null)
    {
        written = written with { NodeArguments = GivenSecrets.Hide(written.NodeArguments) };
        system ??= FindSystem(written);
        var plan = SystemCatalog.WithCustomFaults(written, system);
        var notes = ImmutableArray.CreateBuilder<string>();
        if (system?.ComposeNodes is { } services)
            plan = InCompose(plan, origin, services, notes.Add);
        else if (!plan.Has.World)
            plan = plan with { World = DefaultWorld(plan, origin, system, notes.Add) };
        if (!plan.Has.Workload && system is not null && !plan.Traits().IsStepped
            && SystemCatalog.WithSupportedWorkload(plan, system) is { Has.Workload: true } other)
            plan = other;
        notes.AddRange(PlanDefaults.Notes(plan));

        // A file of the reference system keeps the documented folder, whatever its workload.
        var keepsName = plan.Has.Name || (origin != PlanOrigin.CommandLine && plan.System == Plan.ReferenceSystem);
        var nodes = system?.ComposeNodes is null ? Episode.NodesFor(plan) : plan.Nodes;
        plan = plan with
        {
            Name = keepsName ? plan.Name : DefaultName(plan, system),
            Nodes = Rule.OfTrial(plan) is { } rule ? [.. plan.Nodes.Take(rule.NodeCount)] : nodes,
            Revision = plan.Revision is 1 or 2 ? null : plan.Revision,
            Workload = plan.Workload,
            Nemesis = !plan.Has.Nemesis && OperatingSystem.IsWindows() ? plan.Nemesis.Remove("pause") : plan.Nemesis, // It cannot pause.
            Concurrency = plan.Concurrency,
            GivenLivenessSeconds = plan.GivenLivenessSeconds ?? system?.LivenessSeconds,
        };
        return new ResolvedPlan(plan, system) { Notes = notes.ToImmutable() };
    }

    /// <summary>
    /// Names the run after the <c>name</c> in the target file, with dashes for characters that a folder name cannot have.
    /// </summary>
    private static string DefaultName(Plan plan, SystemFactory? system)
    {
        var usual = Plan.UsualName(plan.System, plan.IsFuzz ? "fuzz" : plan.Traits().IsStepped ? "rules" : plan.Workload);
        var file = Path.GetFileNameWithoutExtension(SystemName.Parse(plan.System).Name);
        if (system?.Title is not { } title || title == file)
            return usual;
        var named = string.Concat(title.Select(letter => char.IsLetterOrDigit(letter) || letter is '_' or '.' ? letter : '-'))
            + usual[file.Length..];
        return Plan.CanBeFolder(named) ? named : usual;
    }

    /// <summary>
    /// Finds the system. An error in it is reported after the plan's other problems, unless it may define a fault of the plan.
    /// </summary>
    private static SystemFactory? FindSystem(Plan plan)
    {
        try
        {
            return SystemCatalog.Find(plan);
        }
        catch (PlanException) when (plan.Nemesis.All(NemesisCatalog.Knows))
        {
            PlanValidation.Demand(plan.Has.World ? plan : plan with { World = Plan.UsualWorld(plan.System) });
            throw;
        }
    }

    /// <summary>Adapts a plan to a Compose file. A plan file may be meant for any system, so its world and nodes are overridden.</summary>
    private static Plan InCompose(Plan plan, PlanOrigin origin, ImmutableArray<string> services, Action<string> note)
    {
        var isFile = origin == PlanOrigin.File;
        var composed = plan with
        {
            World = plan.Has.World && (!isFile || plan.Traits().IsStepped) ? plan.World : WorldCatalog.Docker,
            Nodes = plan.Has.Nodes && !(isFile && plan.Nodes.Except(services).Any()) ? plan.Nodes : services,
        };
        if ((plan.Has.World && plan.World != composed.World) || (plan.Has.Nodes && plan.Nodes != composed.Nodes))
            note($"using the {composed.World} world and the nodes {string.Join(", ", composed.Nodes)}: a Compose file starts the system");
        return composed;
    }

    /// <summary>
    /// Chooses the world for a plan that names none. A unit test's own process cannot enter namespaces. Plan files have always run in the
    /// <c>local</c> world by default, and their systems may rely on the machine's loopback interface. So a plan file gets another world
    /// only if it needs faults that <c>local</c> lacks.
    /// </summary>
    private static string DefaultWorld(Plan plan, PlanOrigin origin, SystemFactory? system, Action<string> note)
    {
        if (system is { NeedsImages: true })
            return WorldCatalog.Docker;
        if (origin != PlanOrigin.Code && plan.Operation is not null)
            return WorldCatalog.Netns;
        if (origin == PlanOrigin.Code || system is null)
            return WorldCatalog.Local;
        var usual = plan with { World = Plan.UsualWorld(plan.System) };
        var local = plan with { World = WorldCatalog.Local };
        if (origin == PlanOrigin.CommandLine || system.Other is not null || !PlanValidation.Problems(local).IsEmpty)
            return usual.World;
        if (NemesisCatalog.Kinds(usual).All(kind => kind is not (FaultKind.Partition or FaultKind.Packet or FaultKind.Clock)))
            return local.World;
        if (!plan.Has.Nemesis || !plan.IsPaced || NetnsReexec.IsInside || new NetnsAbility().Probe().Ability is not { Works: false } netns)
            return usual.World;
        note($"using the {local.World} world, which has no network faults for this system: {netns.Words}; {netns.Remedy}");
        return local.World;
    }
}

/// <summary>Where a plan comes from. That decides only its default world and name.</summary>
public enum PlanOrigin
{
    /// <summary>The flags of a command, or of a campaign's runs.</summary>
    CommandLine,

    /// <summary>A plan file, perhaps with flags that override it.</summary>
    File,

    /// <summary>A program that runs the plan in its own process, such as a unit test.</summary>
    Code,
}
