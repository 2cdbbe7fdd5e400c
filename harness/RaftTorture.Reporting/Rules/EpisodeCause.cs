using RaftTorture.Lockstep;
using RaftTorture.Reporting.Incidents;

namespace RaftTorture.Reporting.Rules;

/// <summary>The likely cause of a failure in lockstep, for the page.</summary>
internal static class EpisodeCause
{
    /// <summary>The id and the sentence of the cause; those of the failure if nothing shows one.</summary>
    public static (string Id, string Sentence) Describe(TrialFailure failure) => MistakeOf(failure) is { } mistake
        ? (mistake.Id, mistake.Sentence)
        : (failure.Id, Circumstances(failure) ?? ClusterChecks.Find(failure.Id)?.Title ?? $"The check '{failure.Part!.Checker}' failed.");

    /// <returns>Null if the state is wrong, and nothing shows why.</returns>
    public static Mistake? MistakeOf(TrialFailure failure) => failure.Crash is { } crash
        ? crash.IsAtStart ? Mistake.UnreadableData : Mistake.UnexpectedState
        : Circumstances(failure) is null ? Mistake.Find(failure.Id) : null;

    /// <summary>After what the data were wrong; null for any other failure.</summary>
    public static string? Circumstances(TrialFailure failure) => failure.Id switch
    {
        TrialFailure.AfterFailover => "Data were wrong after a leader with open requests was deposed.",
        TrialFailure.AfterConflict => "Data were wrong after a node had conflicting entries.",
        TrialFailure.AfterRestart => "Data were wrong after a restart or a snapshot.",
        TrialFailure.WithoutRestart => "Data were wrong, although no node had restarted or had conflicting entries.",
        _ => null,
    };
}
