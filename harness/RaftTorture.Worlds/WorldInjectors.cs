using RaftTorture.Linux.Clocks;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.Memory;
using RaftTorture.Linux.Packets;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds.Faults;

namespace RaftTorture.Worlds;

/// <summary>All fault families. A world may replace an injector: see <see cref="IWorld.InjectorOf"/>. A new family needs a file and a line here.</summary>
internal static class WorldInjectors
{
    private static readonly Ability Signals = new(true, "signals");

    private static readonly Ability Operator = new(true, "the node's operator port");

    private static readonly Ability NoOperator = Ability.Missing(
        $"the node's --help does not list {NodeAbilities.AdminPort} for such requests",
            $"{WorldCatalog.AdviceToOmit()}, or use another --node-binary");

    /// <summary>In the order of <see cref="FaultKind"/>.</summary>
    public static ImmutableArray<InjectorFamily> All { get; } =
    [
        new(FaultKind.Partition, Trial(new TryFirewall()), context => new KernelPartitionInjector(context.Network)),
        new(FaultKind.Packet, Trial(new TryPackets()), context => new KernelPacketInjector(context.Network)),
        new(FaultKind.Clock, (machine, cancellation) => machine.WhyNoFaketime is { } why
            ? ClockAbility.ProbeWithoutFaketimeAsync(
                machine.Kernel, machine.ClockMethod, why,
                $"{WorldCatalog.AdviceToOmit()}, or use --world netns, which falls back to libfaketime", cancellation)
            : ClockAbility.ProbeAsync(machine.Kernel, machine.ClockMethod, FaketimeLibrary.Installed, cancellation), ClockInjector.Create),
        new(FaultKind.Cpu, Trial(new TryStopping()),
            context => new CpuInjector(context.Kernel, context.Nodes, context.System, context.Starter)),
        new(FaultKind.Memory, Trial(new TryLimitingMemory()),
            context => new MemoryInjector(context.World, context.Nodes, context.Starter)),
        new(FaultKind.Disk, Trial(new PowerCutAbility()),
            context => new DiskInjector(context.Kernel, context.Nodes, context.World.DiskOf, context.Starter)),
        new(FaultKind.Pause, Always(Signals), context => new PauseInjector(context.Nodes)),
        new(FaultKind.Kill, Always(Signals), context => new DowntimeInjector(context)),
        new(FaultKind.Power, Trial(new PowerCutAbility()),
            context => new PowerInjector(context.Kernel, context.Nodes, context.World.DiskOf, context.Starter)),
        new(FaultKind.Point, (machine, cancellation) => SystemCallPointInjector.ProbeAsync(machine.Kernel, cancellation),
            context => new SystemCallPointInjector(context)),
        new(FaultKind.Restart, Always(new(true, "SIGKILL or SIGTERM, and starts")),
            context => new RestartInjector(context.Kernel, context.Nodes, context.Starter, context.Shutdowns)),
        new(FaultKind.Corruption, IfDamageable, context => new CorruptionInjector(
            context.Kernel, context.Nodes, context.World.DiskOf, context.Starter, context.Membership)
        {
            Files = context.System.DataFiles,
        }),
        new(FaultKind.Transfer, IfAsked(FaultKind.Transfer), context => new TransferInjector(context.Nodes, context.MaxEffectDelay)),
        new(FaultKind.Snapshot, IfAsked(FaultKind.Snapshot), context => context.Snapshots),
        new(FaultKind.Membership, IfAsked(FaultKind.Membership), context => context.Membership),
    ];

    private static Func<AbilityProbeContext, CancellationToken, Task<Ability>> Always(Ability ability) => (_, _) => Task.FromResult(ability);

    private static Func<AbilityProbeContext, CancellationToken, Task<Ability>> Trial(KernelRequest<Ability> trial) =>
        (machine, cancellation) => machine.Kernel.AskAsync(trial, cancellation);

    /// <summary>
    /// Checks whether corruption faults are available. A damaged reference node is replaced, which needs membership changes. Other systems
    /// must name their data files.
    /// </summary>
    private static Task<Ability> IfDamageable(AbilityProbeContext machine, CancellationToken cancellation) => machine.System switch
    {
        ReferenceSystem => IfAsked(FaultKind.Corruption)(machine, cancellation),
        { DataFiles.IsEmpty: false } => Task.FromResult(new Ability(true, "the system's data files")),
        var system => Task.FromResult(Ability.Missing(
            $"{system.Name} names no files that may be damaged",
            $"add data-files: [\"{{data}}/**\"] to a target file (DataFiles in C#), or {WorldCatalog.AdviceToOmit()}")),
    };

    private static Func<AbilityProbeContext, CancellationToken, Task<Ability>> IfAsked(FaultKind kind) => (machine, _) => Task.FromResult(
        machine.System is not IOperatedSystem operated || (operated.HasOperator && !operated.Takes(kind))
            ? Ability.Missing($"{machine.System.Name} has no administrative command for it", WorldCatalog.AdviceToOmit())
        : operated.HasOperator ? Operator
        : NoOperator);
}

/// <summary>A family of faults: how to test whether it is available, and how to create its injector.</summary>
/// <param name="ProbeAsync">Tests it on the machine before any node is started.</param>
/// <param name="Create">Called once the world is prepared.</param>
internal sealed record InjectorFamily(FaultKind Kind, Func<AbilityProbeContext, CancellationToken, Task<Ability>> ProbeAsync, Func<InjectorContext, IInjector> Create);

/// <summary>The context for testing fault families, before any node is started.</summary>
/// <param name="Kernel">The kernel of the machine on which the nodes will run.</param>
/// <param name="WhyNoFaketime">Why the world cannot start nodes with libfaketime; null if it can.</param>
internal sealed record AbilityProbeContext(ISystem System, IKernel Kernel, ClockMethod ClockMethod, string? WhyNoFaketime);
