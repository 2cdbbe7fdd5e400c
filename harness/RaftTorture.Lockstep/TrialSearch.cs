namespace RaftTorture.Lockstep;

/// <summary>The bookkeeping of a sweep: which trial comes next, what the trials have shown, and whose files are worth keeping.</summary>
/// <remarks>It has no clock and no files, so tests run it on clusters in memory. Its members are called one at a time.</remarks>
internal abstract class TrialSearch
{
    /// <summary>Lets a running trial call the search.</summary>
    public Action<Action> Enter { get; set; } = action => action();

    /// <inheritdoc cref="ClusterCost.HasCostlyStarts"/>
    public bool HasCostlyStarts { get; set; }

    public abstract Ledger Ledger { get; }

    /// <summary>Whether there is a finding that needs no further trial.</summary>
    public abstract bool HasFinding { get; }

    /// <summary>The names of the trials whose files explain a result.</summary>
    public abstract IEnumerable<string> KeptTrials { get; }

    /// <summary>What the replays of known findings have shown so far.</summary>
    public abstract IEnumerable<TestResult> ReplayResults { get; }

    /// <summary>Returns the most urgent trial, or null if there is none until a running trial ends.</summary>
    public abstract SweepTrial? Next();
}

/// <summary>A trial that a sweep is to run.</summary>
/// <param name="Name">The name of the trial's folder.</param>
/// <param name="Create">Creates the trial from its cluster and the known profile of the system.</param>
/// <param name="Add">Records how it has ended, and returns a line for the log.</param>
internal sealed record SweepTrial(
    string Name, Plan Plan, Func<ILockstepCluster, SystemProfile, SteppedTrial> Create, Func<TrialEnd, string> Add)
{
    /// <summary>Adds to the plan the tests that the trial was given while it ran.</summary>
    public Func<Plan, Plan> CompletePlan { get; init; } = plan => plan;

    /// <summary>Whether it runs the older build with which a validation compares its failures.</summary>
    public bool IsOnBaseline { get; init; }

    /// <summary>One of <see cref="Schedulers"/>; null for the seeded one if the system repeats exactly under it.</summary>
    public string? Scheduler { get; init; }

    /// <summary>The run that it repeats; null for a new one.</summary>
    public RunRecording? Recording { get; init; }
}

/// <param name="WhyStopped">Why the sweep has cut the trial short; null if it has not.</param>
internal sealed record TrialEnd(Verdict Verdict, string? WhyStopped = null, double Seconds = 0)
{
    /// <summary>Null if the cluster was never created, or did not start.</summary>
    public TrialResult? Result { get; init; }

    /// <summary>Null unless the trial has failed under the seeded scheduler.</summary>
    public RunRecording? Recording { get; init; }
}
