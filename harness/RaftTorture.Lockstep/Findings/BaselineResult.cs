using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Lockstep;

/// <summary>What the replays of a failure have shown about an older build, the <em>baseline</em>.</summary>
/// <param name="Basis">The replays on which the status rests, as a clause such as "its test fails on the baseline in the same way".</param>
/// <param name="Kind">
/// The symptom and the kind of test, such as <c>stuck-leader in members</c>. A failure that does not replay can be compared only by that.
/// </param>
public sealed record BaselineResult(BaselineStatus Status, string Basis, string Kind)
{
    /// <summary>A crash with a message is the same bug in any test.</summary>
    internal static string KindOf(string symptom, string test) => LoggedError.IsSpecificId(symptom) ? symptom : $"{symptom} in {test}";

    internal static BaselineResult Open(string kind) => new(BaselineStatus.Open, "its test fails on the baseline in the same way", kind);
}

/// <summary>Whether a failure is new in this build, from the worst answer to the best.</summary>
public enum BaselineStatus
{
    /// <summary>Its test passes on the baseline, and fails again on this build.</summary>
    Regression,

    /// <summary>The replays came to no result, for example because the time was up.</summary>
    Undecided,

    /// <summary>Its test fails too seldom on either build for replays to tell.</summary>
    NotReproduced,

    /// <summary>The baseline has the bug too.</summary>
    Open,
}
