using System.Text.RegularExpressions;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Results;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Violations;

namespace RaftTorture.Reporting.Rules;

/// <summary>The mistake that fits the failure of an episode. Findings are told apart by it.</summary>
/// <param name="Error">What a node has logged as its reason to end, without the numbers; empty if none has.</param>
/// <param name="Key">Equal for failures that are taken for one finding.</param>
public sealed partial record EpisodeCause(string Id, string Sentence, string Error, string Key)
{
    /// <param name="trial">An invalid verdict.</param>
    /// <param name="episode">The last one of that trial.</param>
    public static EpisodeCause Find(Verdict trial, Episode episode)
    {
        var mistake = MistakeOf(trial, episode);
        var error = Numbers().Replace(Headline.Create(Symptoms.FailedPart(trial), plan: null).ErrorLine ?? "", "");

        // A follower that stays behind without conflicting entries most likely has another bug than one with them.
        var hasConflict = mistake == Mistake.StuckReplication && episode.Activity.HasConflict;
        return new(mistake.Id, mistake.Sentence, error, $"{mistake.Id} {hasConflict} {error}");
    }

    private static Mistake MistakeOf(Verdict trial, Episode episode) => Symptoms.Find(trial) switch
    {
        _ when RuleOutcome.IsFailedRestart(trial) => Mistake.UnreadableData,
        Symptoms.Behind => Mistake.StuckReplication,
        Symptoms.NoLeader => Mistake.NoElection,
        Symptoms.NoService => Mistake.StuckLeader,
        Symptoms.Members => Mistake.LostMembers,
        Symptoms.State => WrongState(trial.Violations().FirstOrDefault(), episode),
        RuleOutcome.Elections => episode.HasRestart ? Mistake.ForgottenVote : Mistake.SecondVote,
        _ => Mistake.UnexpectedState,
    };

    private static Mistake WrongState(Violation? violation, Episode episode) => (violation?.Class, episode.Activity) switch
    {
        _ when violation?.Sentence.Contains($"\"{Symptoms.DecoyPrefix}", StringComparison.Ordinal) is true => Mistake.AppliedTwice,
        (ViolationClass.DuplicateApply, _) => Mistake.AppliedTwice,
        (ViolationClass.AbortedRead, _) => Mistake.FailedWriteApplied,
        (_, { Name: "failover" }) => Mistake.DeposedRequest,
        (_, { HasConflict: true }) => Mistake.KeptConflict,
        (_, { Name: "install-snapshot" }) => Mistake.DivergedSinceRestart,
        _ => episode.HasRestart ? Mistake.DivergedSinceRestart : Mistake.DivergedReplica,
    };

    /// <summary>Times, indexes, ids, addresses and names of nodes.</summary>
    [GeneratedRegex(@"[\w-]*\d[\w-]*", RegexOptions.CultureInvariant)]
    private static partial Regex Numbers();
}
