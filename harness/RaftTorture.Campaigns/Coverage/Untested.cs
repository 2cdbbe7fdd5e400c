using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;

namespace RaftTorture.Campaigns;

/// <summary>Says why a validation has not tested something, and what its user can do. Every report takes its reasons from here.</summary>
internal sealed class Untested(ValidationSummary validation)
{
    private readonly ValidationCoverage _coverage = validation.Coverage;

    /// <summary>A rule that has failed under its own name is a finding, not a gap.</summary>
    private readonly Dictionary<string, string> _blockingFindings = validation.Obligations.Blocked
        .Where(each => !validation.HasStopped && !each.Findings.SequenceEqual([each.Name]))
        .ToDictionary(each => each.Name, each => string.Join(", ", each.Findings));

    /// <summary>The prerequisites that a cluster was seen to lack, in the order in which to supply them.</summary>
    public IReadOnlyList<Prerequisite> Missing { get; } =
        [.. Prerequisite.All.IntersectBy(validation.Cases.SelectMany(each => LacksOf(each.Result!)), each => each.Id)];

    /// <summary>The reason for everything that a longer validation would have tested.</summary>
    public NotTested Late => field ??= validation switch
    {
        { HasStopped: true } => new(GapKind.Time, "the validation ended at its first finding", $"Leave out {Validation.StopFlag}"),
        { IsComplete: false } => new(GapKind.Time, "the validation has not finished"),
        { Plan.IsQuick: true, Plan.RunsToEnd: true } => new(GapKind.Optional, "only the suite was run", "Leave out --quick"),
        _ => new(GapKind.Time, "the time was up", _coverage.MayTestMore ? _coverage.BudgetAdvice() : null),
    };

    /// <param name="name">A rule, an activity, an operation, a real-time situation, or the method itself.</param>
    /// <returns>Null if it was tested.</returns>
    public NotTested? Why(Method method, string name)
    {
        if (_blockingFindings.TryGetValue(name, out var ids))
            return new(GapKind.Finding, $"the tests end in {ids}", $"Fix {ids}");
        if (method != Method.Operations && _coverage.Skipped.FirstOrDefault(each => each.Method == method).Why is { } whyNotRun)
            return new(GapKind.Blocker, whyNotRun);
        var item = method == Method.Run ? StatusOfSituation(name) : _coverage.SubjectsOf(method).FirstOrDefault(each => each.Name == name);
        if (item is null)
            return Late;
        if (item.Validity != Validity.Unknown)
            return null;
        if (item.Obstacle is { } blocker)
            return new(GapKind.Blocker, item.IsSkipped ? blocker : $"most likely because {blocker}");
        if (Missing.FirstOrDefault(each => each.IsNeededBy(method, name)) is { } prerequisite)
            return prerequisite.Explain(validation.Plan.Audience, validation.Expected);
        if (item.Why == Coverage.NoSuchFault)
            return new(GapKind.Optional, item.Why, AdviceOnFaults());
        if (ValidationCoverage.IsLate(item))
            return Late;
        return new(item.IsSkipped ? GapKind.Optional : GapKind.NoResult, item.Why);
    }

    /// <summary>Says why a kind of fault has not been injected at every kind of step of an activity; null if it has.</summary>
    public NotTested? WhyNotCovered(string activity, string fault)
    {
        var classes = _coverage.FaultClasses.ByFault(activity).FirstOrDefault(each => each.Fault == fault).Classes;
        if (classes is not null && classes.Covered == classes.All)
            return null;
        if (classes is { NotTriggered: > 0, Open: 0 })
            return new(GapKind.Optional, "the fault had no effect at its step, or the step did not occur");
        return Why(Method.Fuzz, activity) ?? Late;
    }

    private static IEnumerable<string> LacksOf(CaseResult result) => result.Lacks.Concat(result.Forecast?.Lacks ?? []);

    /// <summary>Names the fault families of the situations that a validation leaves to <c>run</c>. Some exclude each other.</summary>
    private string AdviceOnFaults()
    {
        var names = _coverage.Situations.Select(each => each.Name).Where(name => StatusOfSituation(name)!.Why == Coverage.NoSuchFault);
        var kinds = Situations.All.IntersectBy(names, each => each.Name).SelectMany(each => each.Needs, (_, any) => any[0].Word());
        var setting = validation.Plan.Audience.Source == SystemSource.Code ? "Plan.Nemesis of a single run" : "--nemesis of `run`";
        return $"Set {setting} to {PlanDefaults.Paced} and one of {string.Join(", ", kinds.Distinct())}";
    }

    /// <summary>Joins what the real-time tests say about a situation. The test that got furthest with it gives the reason.</summary>
    private SubjectStatus? StatusOfSituation(string name)
    {
        var best = _coverage.Situations.Where(each => each.Name == name)
            .OrderByDescending(each => (each.WhyNot is null, each.Begun > 0, each.WhyNot == Coverage.NoTurn))
            .FirstOrDefault();
        if (best is null)
            return null;
        return new(name, best.WhyNot is null ? Validity.Valid : Validity.Unknown, best.WhyNot ?? "")
        {
            IsSkipped = true,
            IsUnfinished = best.WhyNot == Coverage.NoTurn,
        };
    }
}

/// <summary>Why something was not tested.</summary>
/// <param name="Advice">What the user can do about it; null for nothing.</param>
internal sealed record NotTested(GapKind Kind, string Reason, string? Advice = null)
{
    public override string ToString() => Advice is null ? Reason : $"{Reason}. {Advice}";
}

/// <summary>The kinds of reasons, in the order in which to deal with them.</summary>
internal enum GapKind
{
    /// <summary>A behaviour of the system or the machine prevents the test.</summary>
    Blocker,
    Finding,

    /// <summary>The test ran, but could not be set up, or has an unknown result.</summary>
    NoResult,
    Prerequisite,
    Time,

    /// <summary>The verdict can be valid without it.</summary>
    Optional,
}
