using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Running.Recording;

namespace RaftTorture.Running.Lockstep;

/// <summary>The schedule of one trial in lockstep.</summary>
internal sealed record LockstepSchedule(string Description, Func<ILockstepCluster, SteppedTrial> CreateTrial) : IDrivingSchedule
{
    /// <summary>Is called when all nodes have started.</summary>
    public Action Started { get; init; } = () => { };

    /// <summary>Receives the profile of the system when it is measured, and again at the end of the trial.</summary>
    public Action<SystemProfile> Learned { get; init; } = _ => { };

    /// <summary>Receives each action before it is taken, and null at the end of the trial. The cluster waits meanwhile.</summary>
    public Action<LockstepMove?, ISteppedWorld>? Watch { get; init; }

    /// <inheritdoc cref="SweepTrial.CompletePlan"/>
    public Func<Plan, Plan> CompletePlan { get; init; } = plan => plan;

    /// <summary>No kind of fault is required up front. A rule that needs an unavailable one is reported as not tested.</summary>
    public ImmutableArray<FaultKind> Kinds => [];

    /// <summary>Creates the schedule of a standalone trial of a rule, which calibrates the system first.</summary>
    public static LockstepSchedule ForRule(Rule rule, Plan plan) =>
        new($"the scenario of {rule.Name}, trial {plan.Trial}",
            cluster => new RuleTrial(rule, plan, cluster, new SystemProfile()) { IsStandalone = true });

    /// <summary>Creates the schedule of a standalone trial of a plan's episodes.</summary>
    public static LockstepSchedule ForEpisodes(Plan plan) =>
        new(string.Join("; ", plan.Episodes ?? []), cluster =>
            new EpisodeTrial(plan, cluster, new SystemProfile()) { IsStandalone = true });

    /// <summary>Creates the schedule that repeats a recorded trial.</summary>
    /// <param name="plan">From <see cref="RunRecording.ApplyTo"/>.</param>
    public static LockstepSchedule ForRecording(RunRecording recording, Plan plan) => new("a recorded run", cluster =>
    {
        var known = recording.Inputs[0].Profile!;
        return Rule.OfTrial(plan) is { } rule ? new RuleTrial(rule, plan, cluster, known) { Recording = recording }
            : new EpisodeTrial(plan, cluster, known) { Recording = recording };
    });

    /// <summary>Gives no verdict, because the scenario checks each fault confirmation itself, and ends at an unconfirmed restart.</summary>
    public Verdict? Judge(IReadOnlyList<Receipt> receipts) => null;

    public Task<RunEvidence> RunAsync(ICluster cluster, Workload workload, RunJournal journal, CancellationToken interrupt) =>
        LockstepRunner.RunAsync(this, cluster, journal, interrupt);
}
