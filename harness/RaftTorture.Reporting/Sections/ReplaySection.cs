using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Replay;

namespace RaftTorture.Reporting.Sections;

/// <summary>The replay of the nodes' traces. Without traces, neither it nor the links to it are shown.</summary>
internal static class ReplaySection
{
    public static Html Render(ReplayData? replayData) => replayData is null
        ? Html.Empty
        : Html.Of(
            $"""
            <section id="watch" tabindex="-1">
              <h2>Replay</h2>
              {Html.Trusted(PageResource.Read("player.html"))}
              <p class="hint">Keys: Space plays and pauses, ← → previous and next event, Home and End first and last. Busy moments play more slowly; the clock shows the time of the run.</p>
              {replayData.Render("recording-0")}
            </section>

            """);

    /// <summary>A link to a moment of the replay.</summary>
    /// <param name="timeNs">Nanoseconds since the start of the run.</param>
    public static Html Link(long timeNs) =>
        Html.Of($"""<a class="watch" href="#watch" data-moment="{timeNs / 1000}" aria-label="Replay this moment">▸</a>""");
}
