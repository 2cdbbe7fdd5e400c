using RaftTorture.Reporting.Page;

namespace RaftTorture.Reporting.Replay;

/// <summary>A written summary of a replayed run, which the page shows beside the animation.</summary>
/// <param name="MomentUs">Where the replay begins.</param>
/// <param name="Headline">What broke, and why, a sentence each.</param>
/// <param name="Steps">Faults, operations and leaders, a line each.</param>
public sealed record ReplayStory(long MomentUs, IReadOnlyList<string> Headline, IReadOnlyList<string> Steps);

/// <summary>A page that plays a run, or lessons to choose from. It needs no other files.</summary>
public static class ReplayPage
{
    /// <param name="recordings">Names and data. The names are shown only if there are several.</param>
    public static string Render(string title, params IReadOnlyList<(string Name, ReplayData Data)> recordings) => Render(title, story: null, recordings);

    /// <param name="story">What the run shows; null for nothing.</param>
    /// <param name="recordings">Names and data. The names are shown only if there are several.</param>
    public static string Render(string title, ReplayStory? story, params IReadOnlyList<(string Name, ReplayData Data)> recordings)
    {
        var moment = story is null ? Html.Empty : Html.Of($" data-moment=\"{story.MomentUs}\"");
        var headline = story?.Headline.Select(line => Html.Of($"<p>{line}</p>"));
        var steps = story?.Steps.Select(line => Html.Of($"{line}\n"));
        return PageTemplate.Render(title, links: [], [.. PageTemplate.ReplayFiles, "start.js"], Html.Of(
            $"""
            <main{moment}>
            <h1>{title}</h1>
            {(headline is null ? Html.Empty : Html.Of($"<div class=\"headline\">{headline}</div>"))}
            {(recordings.Count > 1 ? Chooser(recordings) : Html.Empty)}
            {Html.Trusted(PageResource.Read("player.html"))}
            {(steps is null ? Html.Empty : Html.Of($"<h2>The whole run</h2>\n<pre class=\"steps\" tabindex=\"0\">{steps}</pre>"))}
            {recordings.Select((recording, n) => recording.Data.Render(Id(n)))}
            </main>
            """));
    }

    private static Html Chooser(IReadOnlyList<(string Name, ReplayData Data)> recordings)
    {
        var buttons = recordings.Select((recording, n) => Html.Of($"""<button type="button" data-recording="{Id(n)}">{recording.Name}</button>"""));
        return Html.Of($"""<p class="chooser" role="group" aria-label="Lessons">{buttons}</p>""");
    }

    private static string Id(int recording) => $"recording-{recording}";
}
