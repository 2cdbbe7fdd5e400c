using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Disks;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Worlds;

/// <summary>Which faults are available for a system on a machine. Determined by tests before anything is started.</summary>
internal sealed class WorldAbilities(IReadOnlyDictionary<FaultKind, Ability> found)
{
    /// <summary>The faults that act on a node's disk.</summary>
    public static readonly FaultKind[] DataFaults = [FaultKind.Power, FaultKind.Disk, FaultKind.Corruption];

    /// <summary>Faults that kill processes or damage their data.</summary>
    private static readonly ImmutableArray<FaultKind> NeedDurability =
    [
        FaultKind.Kill, FaultKind.Power, FaultKind.Disk, FaultKind.Corruption, FaultKind.Memory, FaultKind.Restart, FaultKind.Cpu,
        FaultKind.Point,
    ];

    /// <summary>Creates the system for queries, and tests the fault families of a plan.</summary>
    /// <exception cref="PlanException">The system does not support the plan's workload.</exception>
    public static async Task<WorldAbilities> ProbeAsync(
        Plan plan, SystemFactory kind, IKernel kernel, CancellationToken cancellation, string? whyNoFaketime = null)
    {
        var abilities = await kind.AskAsync(plan, system =>
        {
            Demand(plan, system);

            // Pauses are always probed: a run that has no other suitable fault uses them at its end to make each replica the leader in
            // turn.
            var kinds = NemesisCatalog.Kinds(plan).Append(FaultKind.Pause);
            return ProbeAsync(system, kernel, kinds, cancellation, ClockMethods.Parse(plan.ClockMethod), whyNoFaketime);
        });
        return PlannedStrikes.NeedsDisks(plan) && await kernel.AskAsync(new PowerCutAbility(), cancellation) is { Works: false } missing
            ? abilities.Except(FaultKind.Point, missing with
            {
                Words = $"to cut the power at a point, {missing.Words}",
                Remedy = $"{missing.Remedy}; or cut no power: run --point-effects kill,eio,enospc,stall, or points --world local",
            })
            : abilities;
    }

    /// <summary>Rejects a plan that needs operations or status fields that the system does not provide.</summary>
    /// <exception cref="PlanException">The message has one problem per line.</exception>
    public static void Demand(Plan plan, ISystem system)
    {
        WorkloadCatalog.Demand(plan, DerivedOperations.Of(system));
        if (string.Join('\n', NemesisValidation.Unseen(plan, system.Name, system.TellsStatus, system.Shows)) is { Length: > 0 } problems)
            throw new PlanException(problems);
    }

    /// <summary>Tests the given fault families concurrently.</summary>
    public static async Task<WorldAbilities> ProbeAsync(
        ISystem system, IKernel kernel, IEnumerable<FaultKind> kinds, CancellationToken cancellation,
        ClockMethod clockMethod = ClockMethod.Auto, string? whyNoFaketime = null)
    {
        var machine = new AbilityProbeContext(system, kernel, clockMethod, whyNoFaketime);
        var asked = WorldInjectors.All.Where(family => kinds.Contains(family.Kind)).ToArray();
        var abilities = await Task.WhenAll(asked.Select(family => TryAsync(family, machine, cancellation)));
        return new WorldAbilities(asked.Zip(abilities).ToDictionary(pair => pair.First.Kind, pair => pair.Second));
    }

    /// <summary>The result for a family; null if it was not tested or does not exist in this world.</summary>
    public Ability? Of(FaultKind kind) => found.GetValueOrDefault(kind);

    /// <summary>A copy in which a family is missing, because the world does not support it. Null changes nothing.</summary>
    public WorldAbilities Except(FaultKind kind, Ability? missing) =>
        missing is null || !found.ContainsKey(kind) ? this : With(kind, missing);

    /// <summary>A copy without the faults that are not possible in user-supplied containers.</summary>
    /// <param name="hasData">Whether it is known where the nodes keep their data.</param>
    public WorldAbilities InContainers(bool hasData, bool isCompose)
    {
        var noData = Ability.Missing("it is not known where the nodes keep their data", "set 'data' in the target file");
        var rest = hasData ? this : DataFaults.Aggregate(this, (abilities, kind) => abilities.Except(kind, noData));
        return !isCompose ? rest : rest.Except(
            FaultKind.Membership, Ability.Missing("a Compose file has no command by which a node joins", WorldCatalog.AdviceToOmit()));
    }

    /// <summary>Whether any of these families is available.</summary>
    public bool HasAny(params FaultKind[] kinds) => kinds.Any(kind => Of(kind) is { Works: true });

    /// <summary>A copy with another result for a family.</summary>
    public WorldAbilities With(FaultKind kind, Ability ability) => new(new Dictionary<FaultKind, Ability>(found) { [kind] = ability });

    /// <summary>The libfaketime with which nodes must be started for clock faults; null if it is not needed.</summary>
    public string? Faketime => (Of(FaultKind.Clock) as FaketimeAbility)?.Library;

    /// <inheritdoc cref="Running.Clusters.ICluster.WhyUnsupported"/>
    public string? WhyUnsupported(FaultKind kind) => Of(kind) switch
    {
        null when kind == FaultKind.Custom => null, // Custom faults need nothing from the machine.
        null => WorldCatalog.NoSuchFamily,
        { Works: true } => null,
        { Remedy: { } remedy } missing => $"{missing.Words}: {remedy}",
        var missing => missing.Words,
    };

    private static async Task<Ability> TryAsync(InjectorFamily family, AbilityProbeContext machine, CancellationToken cancellation)
    {
        if (WhySystemLacks(machine.System, family.Kind) is { } missing)
            return missing;
        try
        {
            return await family.ProbeAsync(machine, cancellation);
        }
        catch (KernelException refused)
        {
            return Ability.Missing(refused.Message, $"{WorldCatalog.AdviceToOmit()}, or use another --world");
        }
    }

    /// <returns>Null if the system supports the family, whatever the machine does.</returns>
    private static Ability? WhySystemLacks(ISystem system, FaultKind kind)
    {
        if (kind == FaultKind.Clock && !system.TellsClock)
        {
            return Ability.Missing(
                $"{system.Name} does not report its clock, so clock faults could not be confirmed",
                $"{WorldCatalog.AdviceToOmit()}, or describe 'clock' in a target file");
        }

        if (kind == FaultKind.Power && system.DelaysFsync)
            return Ability.Missing($"{system.Name} declares that it delays its fsyncs", WorldCatalog.AdviceToOmit());
        return !system.IsDurable && NeedDurability.Contains(kind)
            ? Ability.Missing($"{system.Name} declares that it does not keep data across restarts", WorldCatalog.AdviceToOmit())
            : null;
    }
}
