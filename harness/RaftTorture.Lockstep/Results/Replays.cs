using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Lockstep;

/// <summary>The one rule for replays: whether a failure is fixed, open or a regression, and on which build to run its test next.</summary>
/// <remarks>
/// A failure is open as soon as its test fails on the baseline. It is a regression once it has failed here six times, or in all of four
/// replays, and has passed at least as many replays on the baseline. If both builds are equal, each further failure falls on this build
/// with a chance below one half. Under 2 % of such comparisons therefore end as a regression, over however many nights they continue.
/// </remarks>
/// <param name="earlier">The results of earlier validations. Only those of the two builds count.</param>
/// <param name="current">The results of this validation.</param>
/// <param name="build">The id of the tested build.</param>
/// <param name="baseline">The id of the older build; null for none.</param>
public sealed class Replays(IReadOnlyList<TestResult> earlier, IReadOnlyList<TestResult> current, string? build, string? baseline)
{
    private const int FailuresOfRegression = 6;

    /// <summary>If this many replays on a build have all failed, or all come to nothing, more would show little.</summary>
    public const int FewRuns = 4;

    /// <summary>How often one validation runs a test on each build. The next one continues from there.</summary>
    private const int MaxRuns = 12;

    private readonly ILookup<string?, TestResult> _earlier = earlier.ToLookup(result => result.Test);
    private readonly ILookup<string?, TestResult> _current = current.ToLookup(result => result.Test);

    private readonly HashSet<(string? Build, string Id)> _failures =
        [.. earlier.Concat(current).Where(result => result.Failure is not null).Select(result => (result.Build, result.Failure!.Id))];

    public string? Build => build;

    public string? Baseline => baseline;

    /// <summary>The results that this validation has added.</summary>
    public IReadOnlyList<TestResult> Current => current;

    /// <summary>Whether two ids have the same symptom. A replay may narrow the trigger down, which changes the rest of the id.</summary>
    public static bool IsSameFailure(string id, string other) => SymptomOf(id) == SymptomOf(other);

    public Replays With(IEnumerable<TestResult> more) => new(earlier, [.. current, .. more], build, baseline);

    /// <summary>Counts this validation's replays of a reproducer on the tested build.</summary>
    public ReplayCount Of(Reproducer known) => new(_current[known.Test], build, known.Id);

    /// <summary>Whether a finding has occurred on the tested build, now or earlier. No number of passes shows a fix then.</summary>
    public bool HasFailed(Reproducer known) =>
        (build is not null && known.FailedOn == build) || _failures.Contains((build, known.Id)) || HasFailed(known.Test, known.Id, build);

    /// <summary>
    /// Whether an earlier validation saw a finding on the tested build, and the replays have neither excused it nor failed to repeat it.
    /// </summary>
    public bool IsOutstanding(Reproducer known)
    {
        var failed = earlier.Where(result => build is not null && result.Build == build && result.Failure?.Id == known.Id);
        return baseline is null ? failed.Any() : !IsSettled(known.Test) && failed.Any(result => !IsSettled(result.Test));

        bool IsSettled(string? test) => Compare(test, known.Id).Status is BaselineStatus.Open or BaselineStatus.NotReproduced;
    }

    /// <summary>How many replays on the tested build have passed so far and count towards a fix.</summary>
    public int PassesTowardsFix(Reproducer known) =>
        HasFailed(known) || Of(known).OtherFailures is not [] ? 0 : Total(known.Test, known.Id, build).Passes;

    /// <summary>Decides whether the baseline has the failure of a test too.</summary>
    public BaselineResult Compare(string? test, string id)
    {
        if (HasFailed(test, id, baseline))
            return new(BaselineStatus.Open, "its test fails on the baseline in the same way");
        if (IsCrashOfBaseline(id))
            return new(BaselineStatus.Open, "the baseline crashes with the same error");
        var (here, there) = (Total(test, id, build), Total(test, id, baseline));
        var counts = $"its test failed in {here.Failures} of {here.Runs} replays on this build, and passed {there.Passes} on the baseline";
        var failsOften = here.Failures >= (here.Passes == 0 ? FewRuns : FailuresOfRegression);
        if (failsOften && there.Passes >= here.Runs)
            return new(BaselineStatus.Regression, counts);
        if (there.Attempts == 0)
            return new(BaselineStatus.Undecided, "it was not replayed on the baseline, because the time was up");
        if (there.Passes == 0)
            return new(BaselineStatus.Undecided, $"its test has not passed on the baseline: {there.WhyNoPass}");
        return new(here is { Failures: 0, Passes: > 0 } ? BaselineStatus.NotReproduced : BaselineStatus.Undecided, counts);
    }

    /// <summary>Returns the build on which a failed test runs next; null if it is decided, or has had its replays for now.</summary>
    public string? NextBuild(string test, string id)
    {
        if (baseline is null || Compare(test, id).Status is BaselineStatus.Open or BaselineStatus.Regression)
            return null;
        var (here, there) = (new ReplayCount(_current[test], build, id), new ReplayCount(_current[test], baseline, id));
        var (allHere, allThere) = (Total(test, id, build), Total(test, id, baseline));
        var mayRunThere = there.Attempts < (there.Passes == 0 ? FewRuns : MaxRuns);
        var mayRunHere = here.Attempts < (here.Failures == 0 ? FewRuns : MaxRuns) && allThere.Passes > 0;

        // The baseline goes first, because one failure there settles it.
        var isBaselineBehind = allThere.Passes <= allHere.Runs;
        if (mayRunThere && (isBaselineBehind || !mayRunHere))
            return baseline;
        return mayRunHere ? build : null;
    }

    private static string SymptomOf(string id) => Triggers.ParseId(id)?.Symptom ?? id;

    private IEnumerable<TestResult> ResultsOf(string? test) => test is null ? [] : _earlier[test].Concat(_current[test]);

    private ReplayCount Total(string? test, string id, string? on) => new(ResultsOf(test), on, id);

    private bool HasFailed(string? test, string id, string? on) =>
        ResultsOf(test).Any(result => result.Build == on && result.Failure is { } failure && IsSameFailure(failure.Id, id));

    /// <summary>The id of a crash with a message has its cause and its place. A bare signal says nothing about the bug.</summary>
    private bool IsCrashOfBaseline(string id) => OperationTest.WithoutPrefix(id) is var crash && LoggedError.IsSpecificId(crash)
        && _failures.Any(each => each.Build == baseline && OperationTest.WithoutPrefix(each.Id) == crash);
}

/// <summary>Counts the replays of one test on one build, for the finding with one id.</summary>
public sealed class ReplayCount(IEnumerable<TestResult> ofTest, string? build, string id)
{
    private readonly List<TestResult> _results = [.. ofTest.Where(result => result.IsReplay && result.Build == build)];

    public int Attempts => _results.Sum(result => result.Count);

    public int Passes => _results.Where(result => result.Outcome is TrialOutcome.Passed).Sum(result => result.Count);

    /// <summary>How many have failed with the symptom of the finding.</summary>
    public int Failures => _results.Where(IsSame).Sum(result => result.Count);

    public int Runs => Passes + Failures;

    /// <summary>The id under which it has failed again; null if it has not.</summary>
    public string? FailedAs => _results.Find(IsSame)?.Failure!.Id;

    public IReadOnlyList<string> OtherFailures =>
        [.. _results.Where(result => !IsSame(result)).Select(result => result.Failure?.Id).OfType<string>().Distinct()];

    /// <summary>Why the last replay that did not count has not passed.</summary>
    public string WhyNoPass => OtherFailures is [var other, ..] ? $"it fails with {other}"
        : _results.Select(result => result.Outcome).OfType<TrialOutcome.NotTriggered>().LastOrDefault()?.Why ?? "the time was up";

    private bool IsSame(TestResult result) => result.Failure is { } failure && Replays.IsSameFailure(failure.Id, id);
}

/// <summary>What the replays of a failure have shown about an older build, the <em>baseline</em>.</summary>
/// <param name="Basis">The replays on which the status rests, as a clause.</param>
public sealed record BaselineResult(BaselineStatus Status, string Basis);

/// <summary>Whether a failure is new in this build, from the worst answer to the best.</summary>
public enum BaselineStatus
{
    /// <summary>Its test passes on the baseline, and fails again on this build.</summary>
    Regression,

    /// <summary>The replays came to no result, for example because the time was up.</summary>
    Undecided,

    /// <summary>It is undecided because no replay has failed on either build.</summary>
    NotReproduced,

    /// <summary>The baseline has the bug too.</summary>
    Open,
}
