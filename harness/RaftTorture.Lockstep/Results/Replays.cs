using System.Text.Json.Serialization;

namespace RaftTorture.Lockstep;

/// <summary>Decides whether a failure is a regression, an open bug or unconfirmed, and on which build to replay it next.</summary>
/// <remarks>
/// The test is replayed in pairs, on the baseline first. One failure there makes it an open bug. It is a regression once it has failed here
/// eight times, or six times of six, and never there. If both builds are equal, each failure falls on this build with a chance of at most
/// one half, so under 0.4 % of such comparisons end as a regression.
/// </remarks>
/// <param name="earlier">The failures of earlier validations. They never show that a bug is open or fixed.</param>
/// <param name="current">The results of this validation.</param>
/// <param name="build">The fingerprint of the tested build.</param>
/// <param name="baseline">The id of the older build; null for none.</param>
public sealed class Replays(IReadOnlyList<TestResult> earlier, IReadOnlyList<TestResult> current, string? build, string? baseline)
{
    private const int FailuresOfRegression = 8, FailuresInARow = 6, MaxPairs = 24, MaxPairsWithoutFailure = 10;

    /// <summary>A test is given up on a build once it has come to no result this much more often than it has passed.</summary>
    private const int MaxMisses = 4;

    private readonly ILookup<string?, TestResult> _current = current.ToLookup(result => result.Test);
    private readonly List<TestResult> _failures = [.. current.Where(result => result.Failure is not null)];

    public string? Build => build;

    public string? Baseline => baseline;

    /// <summary>The results that this validation has added.</summary>
    public IReadOnlyList<TestResult> Current => current;

    private IEnumerable<TestResult> AllFailures => earlier.Where(result => result.Failure is not null).Concat(_failures);

    /// <summary>Whether two ids have the same symptom. A replay may narrow the trigger down, which changes the rest of the id.</summary>
    public static bool IsSameFailure(string id, string other) => SymptomOf(id) == SymptomOf(other);

    public Replays With(IEnumerable<TestResult> more) => new(earlier, [.. current, .. more], build, baseline);

    /// <summary>Counts this validation's replays of a reproducer on the tested build.</summary>
    public ReplayCount Of(Reproducer known) => new(_current[known.Test], build, known.Id);

    /// <summary>Whether a finding has occurred on the tested build, now or earlier. No number of passes shows a fix then.</summary>
    public bool HasFailed(Reproducer known) => (build is not null && known.FailedOn == build)
        || AllFailures.Where(result => result.Build == build)
            .Any(result => result.Failure!.Id == known.Id || IsFailureOf(result, known.Test, known.Id));

    /// <summary>Whether the baseline has failed any test with the symptom of an id, in this validation or an earlier one.</summary>
    public bool BaselineHasSymptom(string id) =>
        baseline is not null && AllFailures.Any(result => result.Build == baseline && IsSameFailure(result.Failure!.Id, id));

    /// <summary>Decides whether the baseline has the failure of a test too.</summary>
    /// <param name="test">Null if the failure has no reproducer.</param>
    public BaselineResult Compare(string? test, string id)
    {
        var result = Decide(test, id);
        if (result.Status != BaselineStatus.Unconfirmed || test is null || NextBuild(test, id) is not null)
            return result;
        return result with { IsFinal = true, IsKnownSymptom = BaselineHasSymptom(id) };
    }

    /// <summary>Returns the build on which a failed test runs next; null once its comparison has ended.</summary>
    /// <param name="isDuplicate">
    /// Whether the same bug is compared in another test. This one then matters only as long as it fails every time.
    /// </param>
    public string? NextBuild(string test, string id, bool isDuplicate = false)
    {
        var (here, there) = (Count(test, id, build), Count(test, id, baseline));
        if (baseline is null || Decide(test, id).Status != BaselineStatus.Unconfirmed || there.Misses >= MaxMisses + there.Passes)
            return null;
        if (isDuplicate && here.Attempts > here.Failures)
            return null;
        if (there.Passes < here.Runs)
            return baseline;
        if (here.Attempts >= (here.Failures == 0 ? MaxPairsWithoutFailure : MaxPairs))
            return null;
        return there.Passes == here.Runs ? baseline : build;
    }

    private static string SymptomOf(string id) => Triggers.ParseId(id)?.Symptom ?? id;

    private static bool IsFailureOf(TestResult failed, string? test, string id) =>
        test is not null && failed.Test == test && IsSameFailure(failed.Failure!.Id, id);

    /// <summary>The id of a crash with a message has its cause and its place. A bare signal says nothing about the bug.</summary>
    private static bool IsSameCrash(string id, string other) =>
        OperationTest.WithoutPrefix(id) is var crash && LoggedError.IsSpecificId(crash) && OperationTest.WithoutPrefix(other) == crash;

    private ReplayCount Count(string? test, string id, string? on) => new(test is null ? [] : _current[test], on, id);

    private BaselineResult Decide(string? test, string id)
    {
        var ofBaseline = _failures.FindAll(result => result.Build == baseline);
        if (ofBaseline.Exists(result => IsFailureOf(result, test, id)))
            return new(BaselineStatus.Open, "its test fails on the baseline in the same way");
        if (ofBaseline.Exists(result => IsSameCrash(id, result.Failure!.Id)))
            return new(BaselineStatus.Open, "the baseline crashes with the same error");
        var (here, there) = (Count(test, id, build), Count(test, id, baseline));
        if (there.Attempts == 0)
            return new(BaselineStatus.Unconfirmed, "the validation ended before it was replayed on the baseline");
        if (there.Passes == 0)
            return new(BaselineStatus.Unconfirmed, $"its test has not passed on the baseline: {there.WhyNoPass}");
        var failsOften = here.Failures >= (here.Passes == 0 ? FailuresInARow : FailuresOfRegression);
        var counts = $"its test failed in {here.Failures} of {here.Runs} replays on this build, and passed {there.Passes} on the baseline";
        return new(failsOften && there.Passes >= here.Runs ? BaselineStatus.Regression : BaselineStatus.Unconfirmed, counts);
    }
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

    /// <summary>How many came to no result, or failed in another way.</summary>
    public int Misses => Attempts - Runs;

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
public sealed record BaselineResult(BaselineStatus Status, string Basis)
{
    /// <summary>Whether no further replay is due. Only a time limit or an interruption leaves a comparison unfinished.</summary>
    [JsonIgnore]
    public bool IsFinal { get => field || Status != BaselineStatus.Unconfirmed; init; }

    /// <summary>Whether the comparison has ended unconfirmed, but this baseline has had the same symptom in some test.</summary>
    [JsonIgnore]
    public bool IsKnownSymptom { get; init; }

    /// <summary>Whether the verdict can be valid despite the failure.</summary>
    [JsonIgnore]
    public bool IsExcused => Status == BaselineStatus.Open || IsKnownSymptom;
}

/// <summary>Whether a bug is new in this build. Of the answers for its tests, the earliest member counts.</summary>
public enum BaselineStatus
{
    /// <summary>Its test passes on the baseline, and fails again on this build.</summary>
    Regression,

    /// <summary>The baseline has the bug too.</summary>
    Open,

    /// <summary>The replays have shown neither.</summary>
    [JsonStringEnumMemberName("undecided")]
    Unconfirmed,
}
