using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Decides which failures of a search are one finding, gives each its id, and chooses the failure to work on next.</summary>
internal sealed class Triage
{
    /// <summary>How many occurrences of a crash are shrunk, if the first does not reproduce.</summary>
    private const int MaxExplanationsOfCrash = 2;

    private readonly List<FailureShrinker> _all = [];
    private readonly Dictionary<string, int> _passes = [];
    private readonly HashSet<string> _knownIds = [];
    private ILookup<string, TriggerClass> _knownTriggers = Array.Empty<TriggerClass>().ToLookup(_ => "");

    /// <summary>The tested triggers of each symptom; null if they must be listed again. A night has thousands of failures.</summary>
    private ILookup<string, TriggerClass>? _testedTriggers;

    /// <inheritdoc cref="AddKnown" path="/param"/>
    public Triage(IReadOnlyCollection<string> knownIds) => AddKnown(knownIds);

    /// <summary>One shrinker for each failure.</summary>
    public IReadOnlyList<FailureShrinker> All => _all;

    /// <summary>For each id, the failure that explains it best.</summary>
    public IReadOnlyList<FailureShrinker> Findings => [.. BestOf(_all.Where(finding => DoubtAbout(finding) is null))];

    /// <summary>The failures whose trial directories may still be needed.</summary>
    public IEnumerable<FailureShrinker> Kept => BestOf(_all.Where(finding => finding.IsDone)).Concat(Unfinished);

    /// <summary>Whether a new failure would need replays to tell it apart from the known findings.</summary>
    public bool HasTriggers => _knownTriggers.Count > 0 || _all.Exists(finding => !finding.IsNamedCrash);

    /// <summary>Whether a failure waits for its first or next replay.</summary>
    public bool HasBacklog => Unfinished.Any(finding => !finding.IsRunning);

    /// <summary>
    /// Whether some failure needs no further replay. A second crash with the same error waits for the replays of the first.
    /// </summary>
    public bool HasSettledFinding =>
        _all.Exists(finding => finding.IsDone && !(finding.IsNamedCrash && Unfinished.Any(other => other.Symptom == finding.Symptom)));

    public int UnfinishedCount => Unfinished.Count();

    private IEnumerable<FailureShrinker> Unfinished => _all.Where(finding => !finding.IsDone);

    /// <summary>Adds findings to compare failures with. The other methods of a validation explain some while the search runs.</summary>
    /// <param name="knownIds">Findings whose trigger need not be found, because they are expected or were explained elsewhere.</param>
    public void AddKnown(IReadOnlyCollection<string> knownIds)
    {
        if (_knownIds.IsSupersetOf(knownIds))
            return;
        _knownIds.UnionWith(knownIds);
        _knownTriggers = _knownIds.Order(StringComparer.Ordinal).Select(Triggers.ParseId).Where(id => id is not null)
            .ToLookup(id => id!.Value.Symptom, id => id!.Value.Trigger);
        Update();
    }

    /// <param name="known">The trigger, if the failure is the replay of an explained finding; otherwise null.</param>
    public FailureShrinker Add(EpisodeFailure failure, TriggerEvidence? known = null)
    {
        // A crash without a message needs its trigger to tell it from other crashes, unless the target file expects all such crashes.
        var isNamedCrash =
            failure.Observed.Crash is not null && (!LoggedError.IsBareId(failure.Symptom) || _knownIds.Contains(failure.Symptom));
        var finding = new FailureShrinker(failure, _passes) { IsNamedCrash = isNamedCrash };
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
        foreach (var finding in Unfinished)
        {
            finding.PlanNext(KnownTriggersOf(finding));
            _testedTriggers = finding.IsDone ? null : _testedTriggers;
        }
    }

    /// <summary>Returns the failure to replay next, or null. One that may be a duplicate waits until the earlier one is shrunk.</summary>
    public FailureShrinker? Next() => Unfinished.Where(finding => !finding.IsRunning)
        .Where(each => KnownTriggersOf(each).Any(each.Contains) || each == Unfinished.First(other => other.Symptom == each.Symptom))
        .MinBy(finding => DoubtAbout(finding) is not null);

    /// <summary>Whether some failure is certainly not one of the known findings.</summary>
    public bool HasNewFinding => _all.Exists(finding => _knownIds.Count == 0 || (finding.IsDone && !_knownIds.Contains(IdOf(finding))));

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
        var earliest = Unfinished.First(other => other.Symptom == finding.Symptom && !KnownTriggersOf(other).Any(other.Contains));
        return earliest == finding ? null : IdOf(earliest);
    }

    private IEnumerable<FailureShrinker> BestOf(IEnumerable<FailureShrinker> findings) =>
        findings.GroupBy(IdOf).Select(same => same.MinBy(each =>
            (each.IsKnown, !each.Trigger.IsTested, each.Trigger.Classes.Count(), each.Failure.Episodes.Length))!);

    /// <summary>
    /// Attributes a failure that never reproduced to a new finding whose trigger occurred in any episode of the same cluster. Expected
    /// findings are excluded, because a long trial contains nearly every trigger.
    /// </summary>
    private string? NewFindingThatExplains(FailureShrinker finding) => _all
        .Where(other => other is { IsKnown: false, Trigger.IsTested: true } && other.Symptom == finding.Symptom)
        .Where(other => EpisodeTriggers.Of(finding.Failure.Episodes).WithImplied().HasFlag(other.Trigger.Classes))
        .Select(IdOf).FirstOrDefault(id => !_knownIds.Contains(id));

    private bool WantsExplanationOfCrash(string id)
    {
        var earlier = _all.FindAll(finding => finding.Symptom == id);
        return !_knownIds.Contains(id) && earlier.TrueForAll(finding => finding is { IsDone: true, Trigger.IsTested: false })
            && earlier.Count(finding => !finding.IsKnown) < MaxExplanationsOfCrash;
    }

    private List<TriggerClass> KnownTriggersOf(FailureShrinker finding)
    {
        _testedTriggers ??= _all.Where(each => each.IsDone && each.Trigger.IsTested).Select(each => (each.Symptom, each.Trigger.Classes))
            .Distinct().ToLookup(each => each.Symptom, each => each.Classes);
        return finding.IsNamedCrash ? [] : [.. _knownTriggers[finding.Symptom].Union(_testedTriggers[finding.Symptom])];
    }
}
