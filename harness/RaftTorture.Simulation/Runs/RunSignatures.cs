namespace RaftTorture.Simulation.Runs;

/// <summary>
/// Finds the other problems that a failing run has. It disables the invariant that stopped the run and repeats the run, until nothing new
/// is found.
/// </summary>
/// <remarks>
/// Several invariants may detect the same bug, and which one does so first depends on chance. Everything that one run shows is most likely the same
/// bug.
/// </remarks>
public static class RunSignatures
{
    /// <param name="failing">A run with a finding.</param>
    /// <returns>Each signature once, in the order in which they were found, starting with the run's own.</returns>
    public static IReadOnlyList<Signature> Of(RunResult failing, ReplicaHooks hooks)
    {
        var seen = new List<Signature>();
        for (var run = failing; run.Finding is { Signature: var next } && !seen.Contains(next); run = SimulatedRun.Of(Overlooking(run.Plan, next), hooks))
        {
            seen.Add(next);
            if (next.Layer != Layer.Invariant)
                break;
        }

        return seen;
    }

    private static RunPlan Overlooking(RunPlan plan, Signature signature) => plan with { Overlooked = [.. plan.Overlooked, signature.Name] };
}
