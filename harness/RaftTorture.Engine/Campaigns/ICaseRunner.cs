using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Jobs;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Runs the cases of one world.</summary>
public interface ICaseRunner
{
    /// <summary>Decides how many cases run at once.</summary>
    JobPool Jobs { get; }

    /// <param name="each">The case to run.</param>
    /// <param name="interrupt">Cancels the run.</param>
    /// <returns>The result; null if the run was interrupted, so that its result is unknown.</returns>
    Task<(CaseResult? Result, Overload Overload)> PlayAsync(CampaignCase each, CancellationToken interrupt);

    /// <summary>Passes the orders of a validation's schedule on to the sweeps that are running, or start next.</summary>
    void Follow(SweepOrders orders)
    {
    }

    /// <summary>Shrinks the first failure of a bug.</summary>
    /// <param name="bug">The bug.</param>
    /// <param name="budget">After this time, the smallest plan so far is returned.</param>
    /// <param name="report">Receives progress messages, one line each.</param>
    /// <param name="interrupt">Ends it at once.</param>
    /// <returns>Null if no plan was found that repeats the failure.</returns>
    Task<ShrunkFailure?> ShrinkAsync(Finding bug, TimeSpan budget, Action<string> report, CancellationToken interrupt);
}

/// <summary>Turns unexpected exceptions of a runner into unknown results, so that one broken case does not end the campaign.</summary>
/// <param name="runner">The runner. Its <see cref="PlanException"/> is passed on, because it concerns every case.</param>
internal sealed class SafeCaseRunner(ICaseRunner runner) : ICaseRunner
{
    public JobPool Jobs => runner.Jobs;

    public void Follow(SweepOrders orders) => runner.Follow(orders);

    public async Task<(CaseResult? Result, Overload Overload)> PlayAsync(CampaignCase each, CancellationToken interrupt)
    {
        try
        {
            return await runner.PlayAsync(each, interrupt);
        }
        catch (Exception failure) when (failure is not (PlanException or OperationCanceledException))
        {
            var sentence = $"the run failed with an error: {InOneLine(failure)}";
            return (new CaseResult(each.Number, Validity.Unknown) { IsHarnessFailure = true, Sentence = sentence }, Overload.None);
        }
    }

    public async Task<ShrunkFailure?> ShrinkAsync(Finding bug, TimeSpan budget, Action<string> report, CancellationToken interrupt)
    {
        try
        {
            return await runner.ShrinkAsync(bug, budget, report, interrupt);
        }
        catch (Exception bad) when (bad is not OperationCanceledException || bug.Case.Method is not null)
        {
            report($"{bug.Case} could not be shrunk: {InOneLine(bad)}");
            return null;
        }
    }

    private static string InOneLine(Exception failure) => failure.Message.ReplaceLineEndings(" ");
}
