namespace RaftTorture.Campaigns;

/// <summary>The recorded results of a campaign, in any order and possibly from several machines.</summary>
/// <param name="Results">Results of cases. If a case ran twice, the worse verdict counts.</param>
/// <param name="Reruns">Results of repeated failures in real worlds.</param>
public sealed record CampaignResults(
    IReadOnlyList<CaseResult> Results, IReadOnlyList<CaseResult> Reruns, IReadOnlyList<ShrunkFailure> Stories)
{
    public static CampaignResults Joined(IReadOnlyCollection<CampaignResults> parts) => new(
        [.. parts.SelectMany(part => part.Results)],
        [.. parts.SelectMany(part => part.Reruns)],
        [.. parts.SelectMany(part => part.Stories)]);

    /// <summary>
    /// Keeps only the failures, their comparisons and the search's coverage of the cases before a validation was resumed. Its suite must
    /// pass again, because the privileges or the machine may have changed.
    /// </summary>
    /// <param name="first">The number of the first case since.</param>
    public CampaignResults ResumedAt(int first)
    {
        var failed = Results.SelectMany(line => line.Tests).Where(test => test.Failure is not null).Select(test => test.Test).ToHashSet();
        return this with { Results = [.. Results.Select(line => line.Case < first && !line.HasOnlyBegun ? Reduce(line) : line)] };

        CaseResult Reduce(CaseResult line) => line with
        {
            IsInterrupted = true,
            IsHarnessFailure = false,
            IsLeftOut = false,
            Lacks = [],
            Forecast = null,
            Subjects = [.. line.Subjects.Where(_ => line.Ran!.IsSearch).Select(each => each.OnlyCoverage())],
            Tests = [.. line.Tests.Select(test => ReduceTest(test, line.Ran!)).OfType<TestResult>()],
        };

        TestResult? ReduceTest(TestResult test, CampaignCase each) => test.Outcome switch
        {
            _ when test.IsReplay => failed.Contains(test.Test) ? test : null,
            TrialOutcome.Failed failure => test with { Outcome = failure with { DecidesSubject = false } },
            _ when each is not { Method: Method.Fuzz or Method.Run, Known: null } => null,
            TrialOutcome.Passed => test with { Outcome = new TrialOutcome.Passed(CountsForSubject: false) },
            TrialOutcome.Inconclusive => test,
            _ => null,
        };
    }

    internal IReadOnlyDictionary<int, CaseResult> Verdicts() => Results.GroupBy(result => result.Case)
        .ToDictionary(same => same.Key, same => same.MaxBy(result => (!result.HasOnlyBegun, result.Validity))!);
}

/// <summary>The result of a case: one line of the campaign's journal.</summary>
/// <param name="Validity">The verdict. Unknown runs are counted separately, never as valid.</param>
public sealed record CaseResult(int Case, Validity Validity)
{
    /// <summary>Identifies the bug behind an invalid run. Failures of a system with the same signature count as one bug.</summary>
    public string? Signature { get; init; }

    /// <summary>The likely cause of a real run's first incident, or null. It tells bugs apart better than the signature.</summary>
    public LikelyCause? Cause { get; init; }

    /// <summary>The situations of a paced run; null for any other.</summary>
    public IReadOnlyList<SituationCoverage>? Coverage { get; init; }

    public string Sentence { get; init; } = "";

    /// <summary>Whether the harness failed or the cluster did not start. Such a run says nothing about the system.</summary>
    public bool IsHarnessFailure { get; init; }

    /// <summary>The duration in real time.</summary>
    public double Seconds { get; init; }

    /// <summary>How long a sweep had run when it reported its first failure; null for none, and for any other case.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? FirstFailureSeconds { get; init; }

    /// <summary>The number of operations that clients started.</summary>
    public long Operations { get; init; }

    /// <summary>The number of faults of a real run that were seen to take effect; null for a simulated run.</summary>
    public int? Faults { get; init; }

    /// <summary>Null unless the case is a real-time run, and in journals of earlier versions.</summary>
    public RunConditions? Conditions { get; init; }

    /// <summary>The run's directory, relative to the campaign's; null if the seed alone repeats the run.</summary>
    public string? Directory { get; init; }

    /// <summary>The case of a validation, which depends on the results before it; null in any other campaign.</summary>
    public CampaignCase? Ran { get; init; }

    /// <summary>Whether the line only says that the case has begun. A later line has its result.</summary>
    public bool HasOnlyBegun { get; init; }

    /// <summary>The results of the tests of a validation's case.</summary>
    public IReadOnlyList<TestResult> Tests { get; init; } = [];

    /// <summary>How far it has got with each rule, activity or operation.</summary>
    public IReadOnlyList<SubjectStatus> Subjects { get; init; } = [];

    /// <summary>How much of the budget was used when the case ended. A resumed validation continues from there.</summary>
    public double SpentSeconds { get; init; }

    /// <summary>Whether an interruption or the time limit has ended the case early.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>Whether its method cannot run here, or not with this system. The sentence says why.</summary>
    public bool IsLeftOut { get; init; }

    /// <summary>Whether the cluster could not be started or reached. In <c>target check</c>, that ends the validation.</summary>
    public bool IsUnusable { get; init; }

    /// <summary>The output of a <c>target check</c> in which a step has failed without being a finding.</summary>
    public IReadOnlyList<string> Output { get; init; } = [];

    /// <summary>The id of each <see cref="Prerequisite"/> that is missing.</summary>
    public IReadOnlyList<string> Lacks { get; init; } = [];

    /// <summary>The forecast that was made before this case; null for any but the first sweep of a validation.</summary>
    public Forecast? Forecast { get; init; }

    /// <summary>The settings of the target file that the world has ignored, such as those of a container.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Names the disk if the store was full during the case; otherwise null.</summary>
    public string? Trouble { get; init; }

    /// <summary>The <see cref="RunRecord.SystemVersion"/> that it has tested; null if that is not known.</summary>
    public string? SystemVersion { get; init; }

    /// <summary>The cluster size of a real-time test.</summary>
    public int? Nodes { get; init; }

    /// <summary>The hash of each file that the nodes read for the first time in this case, by its path; null for none.</summary>
    public IReadOnlyDictionary<string, string>? LateFiles { get; init; }

    /// <summary>A file of either build that had changed when the case ended; null for none.</summary>
    public string? ChangedFile { get; init; }

    internal IEnumerable<Occurrence> Occurrences => Tests.Select(test => test.Evidence).OfType<Occurrence>();

    internal bool IsInconclusive => new Ledger(Tests).Inconclusive.Any();

    /// <summary>Returns a copy in which every path is changed.</summary>
    public CaseResult WithPaths(Func<string, string> change) => this with
    {
        Directory = Directory is null ? null : change(Directory),
        Tests = WithEvidence(seen => seen with { Directory = change(seen.Directory) }).Tests,
    };

    /// <summary>Returns a copy in which the evidence of every failure is changed.</summary>
    internal CaseResult WithEvidence(Func<Occurrence, Occurrence> change) =>
        this with { Tests = [.. Tests.Select(test => test.Evidence is { } seen ? test with { Evidence = change(seen) } : test)] };

    /// <summary>Creates a replay for each finding of its case that has none among its tests, so that every attempt counts.</summary>
    internal IEnumerable<TestResult> AsReplays(CampaignCase each)
    {
        TrialOutcome.Failed[] failures = each.IsSweep ? [] : [.. new Ledger(Tests.Where(test => !test.IsReplay)).Failures];
        var asRun = each.IsSweep ? this with { Validity = Validity.Unknown } : this;
        return each.Replays.DistinctBy(known => known.Test).Where(known => !Tests.Any(test => test.IsReplay && test.Test == known.Test))
            .SelectMany(known => asRun.AsReplayOf(known, failures));
    }

    /// <summary>Says what a real-time run, a simulated run or a <c>target check</c> shows about a finding that it has replayed.</summary>
    internal IEnumerable<TestResult> AsReplayOf(Reproducer known, IReadOnlyList<TrialOutcome.Failed> failures)
    {
        var whyNoPass = Validity == Validity.Unknown || IsUnusable || (Validity == Validity.Invalid && failures is [])
            ? Sentence
            : Conditions?.WhyNotEnoughFor(known);

        // The check continues after a wrong response, so only a crash or a failed step can hide the finding.
        if (known.Method == Method.Check)
        {
            failures = [.. failures.Where(failure => failure.Id == known.Id || failure.Harm == Harm.NodeEnds)];
            whyNoPass ??= Tests.Select(test => test.Outcome).OfType<TrialOutcome.Inconclusive>().FirstOrDefault()?.Why;
        }

        return failures is []
            ? TestResult.OfReplays(known, passes: whyNoPass is null ? 1 : 0, [], whyNoPass)
            : TestResult.OfReplays(known, passes: 0, failures.DistinctBy(failure => failure.Id), whyNoPass: null);
    }
}

/// <summary>A failure after shrinking.</summary>
/// <param name="Size">The number of events or faults that are left, in words.</param>
/// <param name="IsSmallest">False if the time was up while more could perhaps be removed.</param>
/// <param name="Lines">The run, described step by step; a real run in one sentence.</param>
/// <param name="Plan">A plan file that repeats it.</param>
/// <param name="Symptoms">The signatures of all violations in the run. Failures with any of them count as the same bug.</param>
public sealed record ShrunkFailure(
    int Case, string Size, bool IsSmallest, IReadOnlyList<string> Lines, string Plan, IReadOnlyList<string> Symptoms)
{
    /// <summary>How often the plan of a real run failed in the same way; null for a simulated run, which always does.</summary>
    public FailureRate? Rate { get; init; }

    /// <summary>Flags of <c>run</c> that the plan of a real run needs, such as <c>--node-binary</c>.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];
}
