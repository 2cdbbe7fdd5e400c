using System.Diagnostics;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Histories;
using RaftTorture.Cli.Simulations;
using RaftTorture.Cli.Simulations.Plans;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Mutants;
using RaftTorture.Running;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Shrinking;
using Finding = RaftTorture.Campaigns.Finding;

namespace RaftTorture.Cli.Campaigns;

/// <summary>Runs in virtual time. The seed decides everything; the system is the reference node or a mutant.</summary>
/// <param name="jobs">How many run at once; null for one on each core.</param>
internal sealed class SimulatedCases(int? jobs) : ICaseRunner
{
    public JobPool Jobs { get; } = new(jobs ?? Environment.ProcessorCount, _ => { });

    public static bool Has(string system) => system == Plan.ReferenceSystem || MutantCatalog.Find(system) is not null;

    /// <exception cref="PlanException">The system is neither the reference node nor a mutant.</exception>
    public static void Demand(string system)
    {
        if (!Has(system))
            throw new PlanException($"the system {system} cannot be simulated: use {Plan.ReferenceSystem}, a mutant, or another world");
    }

    public Task<(CaseResult? Result, Overload Overload)> PlayAsync(CampaignCase each, CancellationToken interrupt) => Task.Run(
        (CaseResult?, Overload) () =>
        {
            var watch = Stopwatch.StartNew();
            var run = Play(each);
            return (ResultOf(each.Number, run) with { Seconds = watch.Elapsed.TotalSeconds }, Overload.None);
        },
        CancellationToken.None);

    internal static CaseResult ResultOf(int number, RunResult run) => new(number, run.Validity)
    {
        Signature = run.Finding?.Signature.ToString(),
        Sentence = run.Finding?.Sentence ?? run.Undecided ?? "",
        Operations = run.History.Count(e => e.Type == EventType.Invoke),
    };

    public Task<ShrunkFailure?> ShrinkAsync(Finding bug, TimeSpan budget, Action<string> report, CancellationToken interrupt)
    {
        using var deadline = interrupt.WithTimeout(budget > TimeSpan.Zero ? budget : TimeSpan.Zero);
        var (failure, timeIsUp) = (bug.Case, deadline.Token);
        var mutant = MutantCatalog.Find(failure.System);
        var run = Play(failure);
        var (hooks, firstOf) = (MutantCatalog.HooksOf(mutant), ParallelFirst.Until(timeIsUp));
        var smallest = Shrinker.Shrink(run, hooks, firstOf);
        return Task.FromResult<ShrunkFailure?>(new ShrunkFailure(
            failure.Number,
            RunSize.Of(smallest).ToString(),
            !timeIsUp.IsCancellationRequested,
            [.. RunNarrative.Of(smallest), .. FindingCause.Of(smallest, hooks, firstOf) is { } cause ? [cause.Sentence] : Array.Empty<string>()],
            RecordedRunYaml.Write(smallest, mutant),
            [.. RunSignatures.Of(run, hooks).Select(symptom => symptom.ToString())]));
    }

    private static RunResult Play(CampaignCase each) =>
        SimulatedRun.Of(SwarmPlanGenerator.Of((ulong)each.Seed), MutantCatalog.HooksOf(MutantCatalog.Find(each.System)));
}
