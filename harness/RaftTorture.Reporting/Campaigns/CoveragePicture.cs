using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>
/// The picture that opens a validation's page, with a cell for each rule and for each kind of fault in each activity, and the tables to
/// which its cells lead.
/// </summary>
internal sealed class CoveragePicture(ValidationNews news)
{
    private const int CurveWidth = 360, CurveHeight = 64, CurveMargin = 4;

    private readonly ValidationSummary _outcome = news.Outcome;
    private readonly CoverageCells _cells = new(news);

    public Html Render()
    {
        var (rules, activities) = (_outcome.Coverage.Rules, _outcome.Coverage.Activities);
        if (_outcome.IsRetest || rules.Count + activities.Count == 0)
            return Html.Empty;
        var legend = Enum.GetValues<CellState>().Except([CellState.Warned])
            .Select(state => Html.Of($"<span><i class=\"{ClassOf(state)}\">{MarkOf(state)}</i> {Cell.WordOf(state)}</span> "));
        return Html.Of(
            $"""
            <figure class="coverage">
            <div class="rule-cells">{rules.Select(rule => Square(_cells.Whole(rule, Method.Rules), rule.Name))}</div>
            {(activities.Count == 0 ? Html.Empty : Grid(activities))}
            <figcaption>{legend}</figcaption>
            <p id="cell-text" class="hint">Each cell leads to its finding or its reason. The arrow keys move between the cells.</p>
            {Curve()}
            </figure>
            """);
    }

    /// <summary>The table of a method. An activity is followed by a row for each of its kinds of faults.</summary>
    public Html Table(Method method)
    {
        var groups =
            from item in _outcome.Coverage.SubjectsOf(method)
            let faults = method == Method.Fuzz ? _cells.ByFault(item) : []
            select Html.Of($"<tbody>{faults.Prepend(_cells.Whole(item, method)).Select(Row)}</tbody>");
        return Html.Of($"<table class=\"results\">{groups}</table>");
    }

    private static string ClassOf(CellState state) => $"{state}".ToLowerInvariant();

    private static string MarkOf(CellState state) => state == CellState.Failed ? "✗" : "";

    /// <summary>A cell that has partly passed is filled by the share of its classes that are covered.</summary>
    private static Html Square(Cell cell, string name = "")
    {
        var details = cell.Findings is [] ? cell.Text : string.Join("; ", cell.Findings.Select(EntryText.Title));
        var title = $"{cell.Test}{(cell.Fault is null ? "" : $", {cell.Fault}")}: {Cell.WordOf(cell.State)}: {details}";
        var fill = cell is { State: CellState.Partly, Classes: { } classes }
            ? Html.Of($" style=\"--share: {100 * classes.Covered / classes.All}%\"")
            : Html.Empty;
        var text = $"{MarkOf(cell.State)} {name}".Trim();
        return Html.Of($"""<a class="{ClassOf(cell.State)}" href="{cell.Link}" title="{title}" aria-label="{title}"{fill}>{text}</a>""");
    }

    private static Html Row(Cell cell)
    {
        var findings = cell.Findings.Select(each => Html.Of($"<a href=\"#{ValidationPage.AnchorOf(each)}\">{EntryText.Title(each)}</a>"));
        var tests = cell.Failures.DistinctBy(seen => seen.Where)
            .Select(seen => ValidationPage.Link(seen.Directory, $"The test: {seen.Where}", seen.Report));
        return Html.Of(
            $"""
            <tr id="{cell.Anchor}" class="{(cell.Fault is null ? "" : "of-fault")}"><th scope="row">{cell.Fault ?? cell.Test}</th>
            <td class="{ClassOf(cell.State)}">{Cell.WordOf(cell.State)}</td><td>{cell.Text}{findings}{tests}</td></tr>

            """);
    }

    /// <summary>The activities are the columns, so that all fit on a screen. The style sheet turns the grid if that is narrow.</summary>
    private Html Grid(IReadOnlyList<SubjectStatus> activities)
    {
        var order = Activity.All.Concat(Activity.OfRules).Select(activity => activity.Id).ToList();
        var columns = activities.OrderBy(item => order.IndexOf(item.Name)).ToList();
        var cells = columns.SelectMany(item => _cells.ByFault(item).Prepend(_cells.Whole(item, Method.Fuzz))).ToLookup(cell => cell.Fault);
        var faults = FuzzFault.Classes.Where(cells.Contains).Prepend<string?>(null);
        return Html.Of(
            $"""
            <table aria-label="Kinds of faults by activities" style="--columns: {columns.Count}; --rows: {faults.Count()}">
            <thead><tr><td></td>{columns.Select(column => Html.Of($"<th scope=\"col\"><span>{column.Name}</span></th>"))}</tr></thead>
            <tbody>{faults.Select(Line)}</tbody>
            </table>
            """);

        Html Line(string? fault)
        {
            var squares = columns.Select(column => cells[fault].Where(cell => cell.Test == column.Name).Select(cell => Square(cell)));
            var name = Html.Of($"<th scope=\"row\"><span>{fault ?? "overall"}</span></th>");
            return Html.Of($"<tr>{name}{squares.Select(square => Html.Of($"<td>{square}</td>"))}</tr>\n");
        }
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
}
