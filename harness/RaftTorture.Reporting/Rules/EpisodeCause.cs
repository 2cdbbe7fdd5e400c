using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Reporting.Rules;

/// <summary>What the failure of an episode shows about its cause. Findings are told apart by it.</summary>
/// <param name="Error">Names the error with which a node has ended; empty if none has.</param>
/// <param name="Key">Equal for failures that are taken for one finding.</param>
public sealed record EpisodeCause(string Id, string Sentence, string Error, string Key)
{
    /// <summary>Whether the trial has evidence of a mistake. Otherwise the sentence says only after what the state was wrong.</summary>
    public bool HasEvidence { get; private init; }

    /// <param name="trial">An invalid verdict.</param>
    /// <param name="episode">The last one of that trial.</param>
    public static EpisodeCause Find(Verdict trial, Episode episode)
    {
        var mistake = MistakeOf(trial, episode);
        var (id, sentence) = mistake is null ? Circumstances(episode) : (mistake.Id, mistake.Sentence);
        var error = string.Join(' ', Failure.OfNodes(trial).Select(LoggedError.IdOf).Take(1));

        // A follower that stays behind without conflicting entries most likely has another bug than one with them.
        var hasConflict = mistake == Mistake.StuckReplication && episode.Activity.HasConflict;
        return new(id, sentence, error, $"{id} {hasConflict} {error}") { HasEvidence = mistake is not null };
    }

    /// <returns>Null if the state is wrong, and nothing shows why.</returns>
    internal static Mistake? MistakeOf(Verdict trial, Episode? episode) => Symptoms.Find(trial) switch
    {
        _ when RuleOutcome.IsFailedRestart(trial) && Symptoms.WrongPart(trial) is null => Mistake.UnreadableData,
        Symptoms.Behind => Mistake.StuckReplication,
        Symptoms.NoLeader => Mistake.NoElection,
        Symptoms.NoService => Mistake.StuckLeader,
        Symptoms.Members => Mistake.LostMembers,
        Symptoms.StuckCommand => Mistake.StuckCommand,
        Symptoms.AppliedFalls => Mistake.AppliedFalls,
        RuleOutcome.Elections => episode is { HasRestart: true } ? Mistake.ForgottenVote : Mistake.SecondVote,
        _ when Symptoms.WrongPart(trial) is null => Mistake.UnexpectedState,
        _ => trial.Violations().FirstOrDefault() switch
        {
            { Class: ViolationClass.DuplicateApply } => Mistake.AppliedTwice,
            { FirstImpossible: var answer } when IsDecoy(answer.Observed ?? answer.Value) => Mistake.AppliedTwice,
            { Class: ViolationClass.AbortedRead } => Mistake.FailedWriteApplied,
            _ => null,
        },
    };

    private static bool IsDecoy(Value value) =>
        value is Value.Text text && text.Content.StartsWith(Symptoms.DecoyPrefix, StringComparison.Ordinal);

    /// <summary>Trend files have these ids.</summary>
    private static (string Id, string Sentence) Circumstances(Episode episode) => episode switch
    {
        { Activity.Name: "failover" } => ("deposed-request", "Data were wrong after a leader with open requests was deposed."),
        { Activity.HasConflict: true } => (Mistake.KeptConflict.Id, "Data were wrong after a node had conflicting entries."),
        { HasRestart: true } or { Activity.Name: "install-snapshot" } =>
            (Mistake.DivergedSinceRestart.Id, "Data were wrong after a restart or a snapshot."),
        _ => (Mistake.DivergedReplica.Id, "Data were wrong, although no node had restarted or had conflicting entries."),
    };
}
