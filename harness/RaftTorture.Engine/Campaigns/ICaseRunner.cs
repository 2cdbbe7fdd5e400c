using RaftTorture.Engine.Jobs;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Runs the cases of one world.</summary>
public interface ICaseRunner
{
    /// <summary>Decides how many cases run at once.</summary>
    JobPool Jobs { get; }

    /// <returns>The result; null if the run was interrupted, so that its result is unknown.</returns>
    Task<(CaseResult? Result, Overload Overload)> PlayAsync(CampaignCase each, CancellationToken interrupt);

    /// <summary>Shrinks the first failure of a bug.</summary>
    /// <param name="budget">After this time, the smallest plan so far is returned.</param>
    /// <param name="report">Receives progress messages, one line each.</param>
    /// <param name="interrupt">Ends it at once.</param>
    /// <returns>Null if no plan was found that repeats the failure.</returns>
    Task<ShrunkFailure?> ShrinkAsync(Finding bug, TimeSpan budget, Action<string> report, CancellationToken interrupt);
}
