using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>Decides what a validation's page says about each test. The picture and the tables show the same cells.</summary>
internal sealed class CoverageCells(ValidationNews news)
{
    private readonly ValidationSummary _outcome = news.Outcome;
    private readonly HashSet<string> _passedEarlier = [.. news.Nights.SkipLast(1).SelectMany(night => night.PassedTests ?? [])];

    /// <summary>Returns the cell of a rule, an activity or an operation as a whole.</summary>
    public Cell Whole(SubjectStatus item, Method method)
    {
        var failedAs = _outcome.Results.FailuresOf(method, item.Name).ToList();
        var findings = _outcome.Findings.Where(each => failedAs.Contains(each.Id)).ToList();
        var classes = method == Method.Fuzz ? _outcome.Coverage.FaultClasses.Of(item.Name) : null;
        var state = item switch
        {
            { Validity: Validity.Invalid } => CellState.Failed,
            { HasPassed: false } => _passedEarlier.Contains(item.Name) ? CellState.Earlier : CellState.Untested,
            { HasWarning: true } => CellState.Warned,
            _ => classes?.Covered < classes?.All ? CellState.Partly : CellState.Passed,
        };
        var why = _outcome.WhyNotTested(method, item.Name) ?? item.Why;
        return new(item.Name, Fault: null, state, why)
        {
            Classes = classes,
            Findings = findings,
            Failures = [.. findings.SelectMany(each => PlacesOf(each, method, item.Name))],
        };
    }

    /// <summary>Returns a cell for each kind of fault that an activity can have, in the order of the catalog.</summary>
    public IEnumerable<Cell> ByFault(SubjectStatus activity)
    {
        var counted = _outcome.Coverage.FaultClasses.ByFault(activity.Name).ToDictionary();
        var shown = (
            from finding in _outcome.Findings
            from seen in PlacesOf(finding, Method.Fuzz, activity.Name)
            where Episode.WhyInvalid(seen.Where) is null
            from fault in Episode.Parse(seen.Where).Faults
            select (fault.Kind.Class, Finding: finding, Seen: seen)).ToLookup(each => each.Class);
        foreach (var fault in FuzzFault.Classes)
        {
            var classes = counted.GetValueOrDefault(fault);
            if (shown.Contains(fault))
            {
                yield return new(activity.Name, fault, CellState.Failed, "a test with such a fault failed")
                {
                    Findings = [.. shown[fault].Select(each => each.Finding).DistinctBy(finding => finding.Id)],
                    Failures = [.. shown[fault].Select(each => each.Seen)],
                };
            }
            else if (activity.FailedFaults?.Contains(fault) is true)
            {
                // Shrinking has removed this fault from the failed test, so only the activity leads to the finding.
                var why = "a test with such a fault failed, but its finding is shown by a test without one";
                yield return Whole(activity, Method.Fuzz) with { Fault = fault, State = CellState.Failed, Why = why, Classes = null };
            }
            else if (classes is not null)
            {
                var why = _outcome.WhyNotTested(Method.Fuzz, activity.Name, fault);
                yield return new(activity.Name, fault, StateOf(classes), why) { Classes = classes };
            }
        }
    }

    private static CellState StateOf(ClassCoverage classes) => classes switch
    {
        { Covered: 0, Earlier: 0 } => CellState.Untested,
        { Covered: 0 } => CellState.Earlier,
        _ => classes.Covered < classes.All ? CellState.Partly : CellState.Passed,
    };

    /// <summary>The occurrences of a finding in one rule, activity or operation.</summary>
    private static IEnumerable<Occurrence> PlacesOf(Finding finding, Method method, string test) =>
        finding.Occurrences.Where(each => ValidationResults.IsIn(each, method, test)).Select(each => each.Seen);
}

internal enum CellState
{
    Untested,

    /// <summary>Only an earlier validation has passed it.</summary>
    Earlier,

    /// <summary>Some of its fault classes are covered, and none of its tests has failed.</summary>
    Partly,
    Passed,
    Warned,
    Failed,
}

/// <summary>The result of a rule, an operation, an activity, or one kind of fault in an activity.</summary>
/// <param name="Fault">Null for the test as a whole.</param>
/// <param name="Why">The evidence, or the reason for what was not tested; null if the counts say it all.</param>
internal sealed record Cell(string Test, string? Fault, CellState State, string? Why)
{
    public ClassCoverage? Classes { get; init; }

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>Its own tests among the occurrences of those findings.</summary>
    public IReadOnlyList<Occurrence> Failures { get; init; } = [];

    /// <summary>The id of its row in the tables.</summary>
    public string Anchor => $"test-{Test}{(Fault is null ? "" : $"-{Fault}")}".Replace('/', '-').Replace(' ', '-');

    /// <summary>Leads to its only finding if that shows its own test, or else to its row.</summary>
    public string Link => $"#{(Findings is [var only] && Failures.Contains(only.Example) ? ValidationPage.AnchorOf(only) : Anchor)}";

    /// <summary>The counts of its fault classes, and its reason.</summary>
    public string Text => Classes is { All: > 0 } ? string.Join("; ", new[] { $"{Classes}", Why }.OfType<string>()) : $"{Why}";

    public static string WordOf(CellState state) => state switch
    {
        CellState.Untested => "not tested",
        CellState.Earlier => "passed earlier",
        CellState.Partly => "partly passed",
        _ => $"{state}".ToLowerInvariant(),
    };
}
