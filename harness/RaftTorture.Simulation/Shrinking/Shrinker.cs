using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Shrinking;

/// <summary>
/// Shrinks a failing run to the smallest one with the same signature. It removes faults and operations until each is needed, and resets all other
/// settings as far as possible.
/// </summary>
/// <remarks>
/// Every change of a plan also changes all later random delays. So a smaller plan is tried with several seeds before it counts as passing.
/// </remarks>
public sealed class Shrinker
{
    private readonly ReplicaHooks _hooks;
    private readonly FirstOf _firstOf;
    private readonly Action<RunResult>? _onSmaller;
    private readonly Signature _signature;
    private RunResult _smallest;

    /// <summary>The number of seeds with which a plan is tried. The first pass uses one, because most items can be removed with any seed.</summary>
    private int _seeds = 1;

    private Shrinker(RunResult failing, ReplicaHooks hooks, FirstOf firstOf, Action<RunResult>? onSmaller)
    {
        (_hooks, _firstOf, _onSmaller) = (hooks, firstOf, onSmaller);
        _signature = failing.Finding?.Signature ?? throw new ArgumentException("this run has no finding", nameof(failing));
        _smallest = UpToItsFinding(failing);
    }

    /// <param name="failing">A run with a finding.</param>
    /// <param name="firstOf">Tries candidates. When the time is up it returns null, and the smallest run so far is the result.</param>
    /// <param name="onSmaller">Called with each smaller run.</param>
    /// <returns>The smallest run that was found, with a finding of the same signature.</returns>
    public static RunResult Shrink(RunResult failing, ReplicaHooks hooks, FirstOf firstOf, Action<RunResult>? onSmaller = null) =>
        new Shrinker(failing, hooks, firstOf, onSmaller).Shrink();

    private RunResult Shrink()
    {
        RemoveStoreClients();
        Rounds();
        LowerSnapshotThreshold();
        _seeds = 8;
        Rounds();
        return SimulatedRun.Of(Until(_smallest, slackMs: 1), _hooks);
    }

    /// <summary>
    /// Tries to remove the store clients, whose commands cannot be removed one by one. They must go first: once the other operations are
    /// gone, a finding that needs any load at all would depend on them.
    /// </summary>
    private void RemoveStoreClients()
    {
        if (_smallest.Plan is { Clients.StoreClients: > 0 } plan)
            Try([plan with { Clients = plan.Clients with { StoreClients = 0 } }], seeds: 32);
    }

    /// <summary>Repeats rounds until one changes nothing.</summary>
    private void Rounds()
    {
        for (RunPlan? before = null; before != _smallest.Plan;)
        {
            before = _smallest.Plan;
            Round();
        }
    }

    private void Round()
    {
        While(Simplifications.OfSettings, _seeds);
        DeltaDebugging.Minimize<TimedFault>(
            _smallest.Plan.Faults,
            lists => Try(lists.Select(faults => _smallest.Plan with { Faults = [.. faults] }), _seeds)?.Faults);
        While(Simplifications.OfServers, _seeds);
        While(Simplifications.OfClients, _seeds);
        ShrinkOperations();
        if (!_smallest.FailsBeforeHeal)
            While(Simplifications.OfPhases, seeds: 1);
        While(Simplifications.OfLengths, seeds: 1);
        While(Simplifications.OfPauses, seeds: 1);
    }

    /// <summary>Random operations are first written out in the plan. This does not change the run, but allows to remove them one by one.</summary>
    private void ShrinkOperations()
    {
        if (_smallest.Plan.Operations is null && Try([_smallest.Plan with { Operations = [] }, _smallest.WithOperations()], _seeds) is null)
            return;
        DeltaDebugging.Minimize<TimedOperation>(
            _smallest.Plan.Operations!.Value,
            lists => Try(lists.Select(operations => _smallest.Plan with { Operations = [.. operations] }), _seeds)?.Operations);
    }

    /// <summary>
    /// If the finding needs a snapshot, a lower threshold needs fewer operations. Tried only once, because the next round may find that no snapshot
    /// is needed.
    /// </summary>
    private void LowerSnapshotThreshold()
    {
        if (_smallest.Plan.Operations is { Length: > 10 } && Try([_smallest.Plan with { SnapshotThreshold = 10, EntriesKept = 0 }], _seeds) is not null)
            ShrinkOperations();
    }

    private void While(Func<RunPlan, IEnumerable<RunPlan>> simpler, int seeds)
    {
        while (Try(simpler(_smallest.Plan), seeds) is not null)
        {
        }
    }

    /// <summary>Runs all plans with one seed before any with the next.</summary>
    /// <returns>The first plan with the finding, cut off after it; null if none has it.</returns>
    private RunPlan? Try(IEnumerable<RunPlan> smaller, int seeds)
    {
        RunPlan[] plans = [.. smaller];
        ulong[] seedValues = [_smallest.Plan.Seed, .. Enumerable.Range(1, seeds - 1).Select(seed => (ulong)seed)];
        var failures = new RunResult?[plans.Length * seedValues.Length];
        var first = _firstOf(failures.Length, i =>
        {
            var run = SimulatedRun.Of(plans[i % plans.Length] with { Seed = seedValues[i / plans.Length] }, _hooks);
            failures[i] = HasSameFinding(run) ? run : null;
            return failures[i] is not null;
        });
        if (first is not { } index)
            return null;
        _smallest = UpToItsFinding(failures[index]!);
        _onSmaller?.Invoke(_smallest);
        return _smallest.Plan;
    }

    /// <summary>
    /// Whether a run has the finding that is being shrunk. A finding from the fault phase must stay in that phase, because later operations
    /// are not part of the plan.
    /// </summary>
    private bool HasSameFinding(RunResult run) =>
        run.Finding?.Signature == _signature && (run.FailsBeforeHeal || !_smallest.FailsBeforeHeal);

    /// <summary>Removes everything after the finding. The slack allows for other seeds, with which the finding may come a little later.</summary>
    private static RunResult UpToItsFinding(RunResult run) => run with { Plan = Until(run, slackMs: 1_000) };

    private static RunPlan Until(RunResult run, int slackMs)
    {
        var (plan, atMs) = (run.Plan, (int)run.Finding!.AtMs);
        return run.FailsBeforeHeal ? plan.Until(atMs + 1) with { FaultsForMs = Math.Min(plan.FaultsForMs, atMs + slackMs) } : plan;
    }
}

/// <summary>
/// Finds the first index that satisfies a condition. An implementation may test indexes out of order and on several cores; the result does not depend
/// on that.
/// </summary>
/// <param name="holds">The condition, for an index from 0.</param>
/// <returns>The lowest index that satisfies it; null if none does, or if the time is up.</returns>
public delegate int? FirstOf(int count, Func<int, bool> holds);
