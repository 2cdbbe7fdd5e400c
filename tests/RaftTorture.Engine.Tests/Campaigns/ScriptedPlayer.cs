using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Lockstep;

namespace RaftTorture.Engine.Tests.Campaigns;

/// <summary>
/// Returns scripted results for cases, and records which ones ran. It shrinks only if the test supplies a result for that.
/// </summary>
internal sealed class ScriptedPlayer(Func<CampaignCase, int, CaseResult?> play, Func<ShrunkFailure?>? shrink = null) : ICaseRunner
{
    private readonly List<int> _played = [];

    public JobPool Jobs { get; } = new(1, _ => { });

    /// <summary>The numbers of the cases, in order.</summary>
    public IReadOnlyList<int> Played => _played;

    public Task<(CaseResult? Result, Overload Overload)> PlayAsync(CampaignCase each, CancellationToken interrupt)
    {
        _played.Add(each.Number);
        return Task.FromResult((play(each, _played.Count(number => number == each.Number)), Overload.None));
    }

    public Task<ShrunkFailure?> ShrinkAsync(Finding bug, TimeSpan budget, Action<string> report, CancellationToken interrupt) =>
        Task.FromResult(shrink?.Invoke());

    public static CaseResult Invalid(CampaignCase each, string signature = "stale read") => new(each.Number, Validity.Invalid) { Signature = signature };

    public static CaseResult Valid(CampaignCase each) => new(each.Number, Validity.Valid)
    {
        Tests = each.Method is null ? [] : [new(each.Operation ?? Ledger.WholeMethod, new TrialOutcome.Passed(each.Known is null))],
    };

    /// <summary>Creates the result of a sweep, with tests that match the status of each subject.</summary>
    public static CaseResult Tested(CampaignCase each, IReadOnlyList<SubjectStatus> subjects)
    {
        var tests =
            from status in subjects
            let outcome = status.Validity == Validity.Valid ? new TrialOutcome.Passed()
                : status.IsSkipped ? new TrialOutcome.MissingPrerequisite(status.Why)
                : (TrialOutcome)new TrialOutcome.NotTriggered(status.Why)
            from trial in Rule.Find(status.Name)?.Cases.OfType<string>().DefaultIfEmpty("") ?? [""]
            select new TestResult(status.Name, outcome) { Trial = trial };
        return new(each.Number, subjects.Max(status => status.Validity)) { Subjects = subjects, Tests = [.. tests] };
    }
}
