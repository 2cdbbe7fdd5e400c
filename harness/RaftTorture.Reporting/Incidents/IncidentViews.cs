using RaftTorture.Campaigns;
using RaftTorture.Reporting.Exports;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Workloads;
using Spectre.Console;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Incidents;

/// <summary>Shows incidents on the page, on the terminal and in Markdown, each with the same parts in the same order.</summary>
internal static class IncidentViews
{
    /// <summary>The maximum number of incidents that the terminal lists after the first.</summary>
    private const int MaxLaterLines = 5;

    /// <param name="example">The markup to show below the size.</param>
    public static Html Page(Incident incident, Html example) => Html.Of(
        $"""
        <div class="incident">
          <div>
            <h2>What happened <small>{(Situation(incident) is { } situation ? $"in {situation}" : "")}</small></h2>
            {List("ol", incident.Story)}
            {Note("size", incident.Size)}
            {example}
            {Note("raw response", incident.TargetRule)}
            {Note("decoy", Decoy(incident))}
          </div>
          {(incident.Cause is { } cause ? Cause(cause) : Html.Empty)}
        </div>
        """);

    /// <summary>The incidents after the first, folded.</summary>
    public static Html Later(IReadOnlyList<Incident> incidents) => incidents.Count < 2 ? Html.Empty : Details(
        "more later",
        English.Count(incidents.Count - 1, "later incident"),
        incidents.Skip(1).Select(each => Html.Of($"<details><summary>{Line(each)}</summary>{Page(each, Html.Empty)}</details>")));

    public static string Markdown(Incident incident) => string.Join(
        "\n\n",
        [
            string.Join('\n', Story(incident).Select(sentence => $"- {MarkdownText.Of(sentence)}")),
            .. Notes(incident).Select(note => $"**{note.Name}:** {MarkdownText.Of(note.Text)}"),
            .. incident.Cause?.Command is { } command ? [MarkdownText.Fenced("sh", command)] : Array.Empty<string>(),
        ]);

    /// <param name="example">The lines to show below the size.</param>
    public static void Write(IAnsiConsole console, IReadOnlyList<Incident> incidents, IEnumerable<(string Name, string Text)> example)
    {
        var first = incidents[0];
        var story = new Grid().AddColumn(new GridColumn().PadLeft(2));
        foreach (var sentence in Story(first))
            story.AddRow(new Text(VisibleText.Sentence(sentence)));
        console.Write(story);
        console.WriteLine();
        var notes = new Grid().AddColumn(new GridColumn().NoWrap().PadLeft(2).PadRight(2)).AddColumn();
        var later = incidents.Skip(1).Take(MaxLaterLines).Select((incident, i) => (Name: i == 0 ? "Later" : "", Text: Line(incident)));
        foreach (var (name, text) in Notes(first, example).Concat(later))
            notes.AddRow(new Text(name.ToLowerInvariant(), new Style(decoration: Decoration.Bold)), new Text(VisibleText.Sentence(text)));
        if (incidents.Count > MaxLaterLines + 1)
            notes.AddRow(new Text(""), new Text($"and {incidents.Count - MaxLaterLines - 1} more in the report"));
        console.Write(notes);
    }

    private static IEnumerable<string> Story(Incident incident) =>
        Situation(incident) is { } situation ? incident.Story.Prepend($"In {situation}:") : incident.Story;

    /// <summary>
    /// Describes the situation. Any bug may occur in it, so its rules are named only if they cannot contradict a likely cause.
    /// </summary>
    private static string? Situation(Incident incident) => incident.Situation is not { } name ? null
        : incident.Cause is null && Coverage.RulesOf(name) is [_, ..] rules
            ? $"the situation '{name}', which tests {FaultWords.Listed([.. rules])}"
        : $"the situation '{name}'";

    private static string? Decoy(Incident incident) =>
        incident.Story.Any(sentence => sentence.Contains(MixedWorkload.DecoySuffix, StringComparison.Ordinal))
            ? $"A compare-and-set that writes a '{MixedWorkload.DecoySuffix}' value detects replayed entries. It expects the value "
                + "that the next one writes, so it is meant to be rejected. It succeeds only if the two are replayed or reordered."
            : null;

    public static Html Note(string name, string? text) =>
        string.IsNullOrEmpty(text) ? Html.Empty : Html.Of($"<p class=\"example\"><b>{name}:</b> {text}</p>");

    private static IEnumerable<(string Name, string Text)> Notes(Incident incident, params IEnumerable<(string, string)> example)
    {
        (string Name, string? Text)[] notes =
        [
            ("Size", incident.Size),
            .. example,
            ("Raw response", incident.TargetRule),
            ("Decoy", Decoy(incident)),
            ("Likely cause", incident.Cause?.Sentence),
            ("Evidence", incident.Cause?.Evidence),
            ("Rule", incident.Cause?.Rule),
        ];
        return notes.Where(note => !string.IsNullOrEmpty(note.Text))!;
    }

    private static string Line(Incident incident) =>
        $"{Duration.Moment(incident.TimeNs)}: {incident.Title}{(incident.Cause is { } cause ? $" (likely cause: {cause.Id})" : "")}";

    private static Html Cause(LikelyCause cause) => Html.Of(
        $"""
        <aside class="cause">
          <h2>Likely cause</h2>
          <p class="guess">{cause.Sentence}</p>
          <p><b>Evidence:</b> {cause.Evidence}</p>
          <p><b>Rule:</b> {cause.Rule}</p>
          {(cause.Command is { } command ? Stack(Hint("To test this rule alone:"), Command(command)) : Html.Empty)}
        </aside>
        """);
}
