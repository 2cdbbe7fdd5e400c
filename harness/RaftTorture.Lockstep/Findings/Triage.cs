namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Decides which failures of a search are one finding, gives each its id, and chooses the failure to work on next.</summary>
/// <param name="knownIds">Findings whose trigger need not be found, because they are expected or were explained elsewhere.</param>
internal sealed class Triage(IReadOnlyCollection<string> knownIds)
{
    /// <summary>How many occurrences of a crash are shrunk, if the first does not reproduce.</summary>
    private const int MaxExplanationsOfCrash = 2;

    private readonly List<FailureShrinker> _all = [];
    private readonly Dictionary<string, int> _passes = [];

    private readonly ILookup<string, TriggerClass> _knownTriggers = knownIds.Order(StringComparer.Ordinal).Select(Triggers.ParseId)
        .Where(id => id is not null).ToLookup(id => id!.Value.Symptom, id => id!.Value.Trigger);

    /// <summary>The tested triggers of each symptom; null if they must be listed again. A night has thousands of failures.</summary>
    private ILookup<(string Symptom, bool IsRegression), TriggerClass>? _testedTriggers;

    /// <summary>Whether each failure is compared with an older build.</summary>
    public bool HasBaseline { get; init; }

    public IReadOnlyList<FailureShrinker> All => _all;

    /// <summary>
    /// For each id, the failure that explains it best. With a baseline, one that may be a duplicate has a status of its own.
    /// </summary>
    public IReadOnlyList<FailureShrinker> Findings => [.. BestOf(_all.Where(finding => HasBaseline || DoubtAbout(finding) is null))];

    /// <summary>The failures whose trial directories may still be needed. One that may yet change its rank displaces no other.</summary>
    public IEnumerable<FailureShrinker> Kept => BestOf(_all.Where(HasFinalRank)).Concat(_all.Where(finding => !HasFinalRank(finding)));

    /// <summary>Whether a new failure would need replays to tell it apart from the known findings.</summary>
    public bool HasTriggers => _knownTriggers.Count > 0 || _all.Exists(finding => !finding.IsNamedCrash);

    /// <summary>
    /// Whether some failure needs no further replay. A second crash with the same error waits for the replays of the first.
    /// </summary>
    public bool HasSettledFinding =>
        _all.Exists(finding => finding.IsDone && (finding.IsRegression || !HasBaseline)
            && !(finding.IsNamedCrash && Unfinished.Any(other => other.Symptom == finding.Symptom)));

    public int UnfinishedCount => Unfinished.Count();

    private IEnumerable<FailureShrinker> Unfinished => _all.Where(finding => !finding.IsDone);

    private IEnumerable<FailureShrinker> Waiting =>
        Unfinished.Where(each => each is { IsRunning: false, Comparison: null or { IsDone: true } });

    /// <param name="known">The trigger, if the failure is the replay of an explained finding; otherwise null.</param>
    /// <param name="comparison">Null unless the search has a baseline.</param>
    public FailureShrinker Add(EpisodeFailure failure, TriggerEvidence? known = null, BaselineComparison? comparison = null)
    {
        // A crash without a message needs its trigger to tell it from other crashes, unless the target file expects all such crashes.
        var isNamedCrash =
            failure.Observed.Crash is not null && (!LoggedError.IsBareId(failure.Symptom) || knownIds.Contains(failure.Symptom));
        var finding = new FailureShrinker(failure, _passes) { IsNamedCrash = isNamedCrash, Comparison = comparison };
        if (known is not null)
            finding.AssignTo(known);
        else if (finding.IsNamedCrash && !WantsExplanationOfCrash(failure.Symptom))
            finding.AssignTo(finding.Trigger);
        _all.Add(finding);
        Update();
        return finding;
    }

    /// <summary>Plans the next attempt of each waiting shrinker, using what the others have found.</summary>
    public void Update()
    {
        _testedTriggers = null;
        foreach (var finding in Waiting)
        {
            finding.PlanNext(KnownTriggersOf(finding));
            _testedTriggers = finding.IsDone ? null : _testedTriggers;
        }
    }

    /// <summary>Returns the failure to replay next, or null. One that may be a duplicate waits until the earlier one is shrunk.</summary>
    /// <param name="hasTime">Whether the search has time for those that <see cref="MayStayUnshrunk"/>.</param>
    public FailureShrinker? Next(bool hasTime = true) => Waiting
        .Where(each => hasTime || !MayStayUnshrunk(each))
        .Where(each => KnownTriggersOf(each).Any(each.Contains) || each == Unfinished.First(other => MayBeSame(each, other)))
        .MinBy(finding => (!finding.IsRegression, DoubtAbout(finding) is not null));

    public string IdOf(FailureShrinker finding)
    {
        if (finding.IsNamedCrash)
            return finding.Symptom;
        if (finding is { IsDone: true, IsReproduced: false, IsKnown: false } && NewFindingThatExplains(finding) is { } id)
            return id;

        // A failure that needs all classes of a smaller trigger belongs to that finding, even if this failure was explained first.
        var (own, isTested) = finding.Trigger;
        var smaller = !isTested || _knownTriggers[finding.Symptom].Contains(own) ? []
            : KnownTriggersOf(finding).Where(known => known > TriggerClass.LogCatchUp && own.HasFlag(known));
        return Triggers.IdOf(finding.Symptom, smaller.OrderBy(Triggers.Count).FirstOrDefault(own));
    }

    /// <summary>Returns the id of a finding that this failure may duplicate, as long as that is untested; otherwise null.</summary>
    public string? DoubtAbout(FailureShrinker finding)
    {
        if (finding.IsDone || finding.IsNamedCrash)
            return null;
        if (KnownTriggersOf(finding).Where(finding.Contains).ToList() is [var known, ..])
            return Triggers.IdOf(finding.Symptom, known);
        var earliest = Unfinished.First(other => MayBeSame(finding, other) && !KnownTriggersOf(other).Any(other.Contains));
        return earliest == finding ? null : IdOf(earliest);
    }

    /// <summary>
    /// Whether shrinking cannot change the verdict, and is not worth a longer night: for a crash that is no regression, and for an open bug
    /// with a long test, unless a possible duplicate waits for its trigger.
    /// </summary>
    private bool MayStayUnshrunk(FailureShrinker finding)
    {
        if (finding.IsNamedCrash)
            return finding.Comparison is { Status: not BaselineStatus.Regression };
        var alike = Unfinished.Where(other => MayBeSame(finding, other));
        return finding.HasLongTest && alike.All(each => each.Comparison is { Status: BaselineStatus.Open });
    }

    /// <summary>A regression is never a duplicate of a bug that the baseline has, nor the other way round.</summary>
    private static bool MayBeSame(FailureShrinker one, FailureShrinker other) =>
        (one.Symptom, one.IsRegression) == (other.Symptom, other.IsRegression);

    private static bool HasFinalRank(FailureShrinker finding) => finding is { IsDone: true, Comparison: null or { IsDone: true } };

    private IEnumerable<FailureShrinker> BestOf(IEnumerable<FailureShrinker> findings) =>
        findings.GroupBy(IdOf).Select(same => same.MinBy(each =>
            (each.Comparison?.Status, each.IsKnown, !each.Trigger.IsTested, each.Trigger.Classes.Count(), each.Failure.Episodes.Length))!);

    /// <summary>
    /// Attributes a failure that never reproduced to a new finding whose trigger its own episode contains. Earlier episodes do
    /// not count, because a long trial contains nearly every trigger. Nor is it hidden behind an expected finding.
    /// </summary>
    private string? NewFindingThatExplains(FailureShrinker finding) => _all
        .Where(other => other is { IsKnown: false, Trigger.IsTested: true } && MayBeSame(finding, other))
        .Where(other => finding.Contains(other.Trigger.Classes))
        .Select(IdOf).FirstOrDefault(id => !knownIds.Contains(id));

    private bool WantsExplanationOfCrash(string id)
    {
        var earlier = _all.FindAll(finding => finding.Symptom == id);
        return !knownIds.Contains(id) && earlier.TrueForAll(finding => finding is { IsDone: true, Trigger.IsTested: false })
            && earlier.Count(finding => !finding.IsKnown) < MaxExplanationsOfCrash;
    }

    private List<TriggerClass> KnownTriggersOf(FailureShrinker finding)
    {
        _testedTriggers ??= _all.Where(each => each.IsDone && each.Trigger.IsTested)
            .Select(each => (Key: (each.Symptom, each.IsRegression), each.Trigger.Classes)).Distinct().ToLookup(e => e.Key, e => e.Classes);
        var known = finding.IsRegression ? [] : _knownTriggers[finding.Symptom];
        return finding.IsNamedCrash ? [] : [.. known.Union(_testedTriggers[(finding.Symptom, finding.IsRegression)])];
    }
}
