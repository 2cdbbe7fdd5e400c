using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Markup;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The picture that opens a validation's page: a cell for each rule, and for each kind of fault in each activity.</summary>
internal sealed class CoveragePicture(ValidationNews news)
{
    /// <summary>The row of an activity as a whole. It also has the failures that need no fault.</summary>
    private const string AnyFault = "any";

    private const int CurveWidth = 360, CurveHeight = 64, CurveMargin = 4;

    private readonly ValidationSummary _outcome = news.Outcome;
    private readonly HashSet<string> _passedEarlier = [.. news.Nights.SkipLast(1).SelectMany(night => night.PassedTests ?? [])];

    internal enum State
    {
        Untested,
        Earlier,
        Passed,
        Failed,
    }

    /// <summary>The cells of the rules.</summary>
    internal IEnumerable<Cell> Rules => _outcome.Coverage.Rules.Select(rule => Whole(rule, Method.Rules));

    /// <summary>The anchor of the place on the page that says what became of a rule or an activity.</summary>
    public static string AnchorOf(string test) => $"test-{test.Replace('/', '-').Replace(' ', '-')}";

    public static string AnchorOf(Finding finding) => $"finding-{finding.Id}";

    public Html Render()
    {
        var (rules, activities) = (Rules.ToList(), _outcome.Coverage.Activities);
        if (_outcome.IsRetest || rules.Count + activities.Count == 0)
            return Html.Empty;
        return Html.Of(
            $"""
            <figure class="coverage">
            <div class="rule-cells">{rules.Select(rule => Render(rule, rule.Name))}</div>
            {(activities.Count == 0 ? Html.Empty : Grid(activities))}
            <figcaption>
            <span><i class="passed"></i> passed in this validation</span> <span><i class="earlier"></i> passed earlier</span>
            <span><i class="failed">✗</i> failed</span> <span><i class="untested"></i> not tested</span>
            </figcaption>
            {Curve()}
            </figure>
            """);
    }

    /// <summary>Returns the cells of an activity by their kind of fault. A kind that it cannot have is missing.</summary>
    internal Dictionary<string, Cell> CellsOf(SubjectStatus activity)
    {
        var cells = _outcome.Coverage.FaultClasses.ByFault(activity.Name).ToDictionary(each => each.Fault, each => new Cell(
            activity.Name, each.Classes.Covered > 0 ? State.Passed : each.Classes.Earlier > 0 ? State.Earlier : State.Untested,
            $"{activity.Name}, {each.Fault}: {each.Classes}", $"#{AnchorOf(activity.Name)}"));
        foreach (var (finding, episode) in FailuresOf(activity.Name, Method.Fuzz).Reverse())
        {
            foreach (var fault in Episode.WhyInvalid(episode) is null ? Episode.Parse(episode).Faults : [])
                cells[fault.Kind.Class] = Failure(activity.Name, finding);
        }

        cells[AnyFault] = Whole(activity, Method.Fuzz);
        return cells;
    }

    private static Cell Failure(string test, Finding finding) =>
        new(test, State.Failed, $"{test}: {EntryText.Title(finding)}", $"#{AnchorOf(finding)}");

    private static Html Render(Cell cell, string text = "") => Html.Of(
        $"""<a class="{$"{cell.State}".ToLowerInvariant()}" href="{cell.Link}" title="{cell.Title}" aria-label="{cell.Title}">{(
            cell.State == State.Failed ? $"✗ {text}".TrimEnd() : text)}</a>""");

    private IEnumerable<(Finding Finding, string Where)> FailuresOf(string test, Method method) =>
        from finding in _outcome.Findings
        from each in finding.Occurrences
        where each.Case.Method == method && each.Seen.Where.Split(':', ' ')[0] == test
        select (finding, each.Seen.Where);

    private Cell Whole(SubjectStatus item, Method method) => FailuresOf(item.Name, method).FirstOrDefault() is ({ } finding, _)
        ? Failure(item.Name, finding)
        : new(
            item.Name,
            item.Validity == Validity.Invalid ? State.Failed : item.HasPassed ? State.Passed
                : _passedEarlier.Contains(item.Name) ? State.Earlier : State.Untested,
            $"{item.Name}: {item.Why}", $"#{AnchorOf(item.Name)}");

    /// <summary>The activities are the columns, so that all fit on a screen. A phone scrolls them.</summary>
    private Html Grid(IReadOnlyList<SubjectStatus> activities)
    {
        var order = Activity.All.Select(activity => activity.Id).ToList();
        var columns = activities.OrderBy(item => order.IndexOf(item.Name)).Select(item => (item.Name, Cells: CellsOf(item))).ToList();
        var faults = FuzzFault.All.Select(fault => fault.Class).Prepend(AnyFault).Union(FuzzFault.All.Select(fault => fault.Name))
            .Where(fault => columns.Exists(column => column.Cells.ContainsKey(fault)));
        return Html.Of(
            $"""
            <div class="scroll" tabindex="0" role="region" aria-label="Kinds of faults by activities"><table>
            <thead><tr><td></td>{columns.Select(column => Html.Of($"<th scope=\"col\"><span>{column.Name}</span></th>"))}</tr></thead>
            <tbody>{faults.Select(Row)}</tbody>
            </table></div>
            """);

        Html Row(string fault) => Html.Of(
            $"""
            <tr><th scope="row">{fault}</th>{columns.Select(column => Html.Of(
                $"<td>{(column.Cells.TryGetValue(fault, out var cell) ? Render(cell) : Html.Empty)}</td>"))}</tr>

            """);
    }

    /// <summary>The fault classes that were known after each validation, and those that some validation had covered by then.</summary>
    private Html Curve()
    {
        var nights = news.Nights.Where(night => night.KnownClasses > 0 && night.Name == _outcome.Plan.Name).TakeLast(Trend.DetailedNights)
            .Select(night => (night.Time, Known: night.KnownClasses, Covered: night.CoveredClasses)).ToList();
        if (nights.Count < 2)
            return Html.Empty;
        const string legend = "The dashed line is the number of known classes.";
        var most = nights.Max(night => night.Known);
        var words = $"{nights[^1].Covered:N0} of {nights[^1].Known:N0} fault classes covered so far, up from {nights[0].Covered:N0}";
        return Html.Of(
            $"""
            <div class="curve"><svg viewBox="0 0 {CurveWidth} {CurveHeight}" role="img" aria-label="{words}">
            <polyline class="known" points="{Points(night => night.Known)}"/><polyline points="{Points(night => night.Covered)}"/>
            {nights.Select((night, n) => Dot(X(n), Y(night.Covered), $"{night.Time}: {night.Covered} of {night.Known}"))}
            </svg><p class="hint">{words} over the last {nights.Count} validations. {legend}</p></div>
            """);

        static Html Dot(int x, int y, string title) => Html.Of($"""<circle cx="{x}" cy="{y}" r="3"><title>{title}</title></circle>""");

        int X(int night) => CurveMargin + ((CurveWidth - (2 * CurveMargin)) * night / (nights.Count - 1));

        int Y(int classes) => CurveHeight - CurveMargin - ((CurveHeight - (2 * CurveMargin)) * classes / most);

        string Points(Func<(string Time, int Known, int Covered), int> value) =>
            string.Join(' ', nights.Select((e, n) => $"{X(n)},{Y(value(e))}"));
    }

    /// <param name="Link">Leads to its finding, or else to the reason for its state.</param>
    internal sealed record Cell(string Name, State State, string Title, string Link);
}
