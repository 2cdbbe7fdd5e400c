using RaftTorture.Reporting.Timelines;

namespace RaftTorture.Reporting.Sections;

/// <summary>Every operation as a bar, with a row for each client. The page's script draws it.</summary>
internal static class TimelineSection
{
    /// <summary>Each row has 10 to 24 pixels, and the axis 40. The page sets the height, so that drawing moves nothing.</summary>
    private static int Height(RunSummary summary)
    {
        var workers = Math.Max(1, summary.Record.Plan.Concurrency);
        return 40 + (workers * Math.Clamp(480 / workers, 10, 24));
    }

    public static Html Render(RunSummary summary) => Html.Of(
        $"""
        <section id="timeline" tabindex="-1">
          <h2>Timeline</h2>
          <div class="controls">
            <label>Key <input id="timeline-key" list="timeline-keys" placeholder="all keys" autocomplete="off"></label>
            <datalist id="timeline-keys"></datalist>
            <fieldset><legend class="unseen">Outcomes shown</legend>
              <label><input type="checkbox" data-outcome="0" checked><span class="key ok"></span>ok</label>
              <label><input type="checkbox" data-outcome="1" checked><span class="key fail"></span>fail</label>
              <label><input type="checkbox" data-outcome="2 3" checked><span class="key info"></span>info</label>
            </fieldset>
            <span class="buttons">
              <button type="button" data-zoom="in" aria-label="Zoom in">+</button>
              <button type="button" data-zoom="out" aria-label="Zoom out">−</button>
              <button type="button" data-zoom="fit">Whole run</button>
            </span>
          </div>
          <canvas id="timeline-canvas" style="height:{Height(summary)}px" tabindex="0" role="application" aria-label="Timeline of operations" aria-describedby="timeline-help"></canvas>
          <p id="timeline-detail" class="detail" aria-live="polite">Point at an operation or a fault, or use the arrow keys.</p>
          <p id="timeline-help" class="hint">Each row is a client, labelled with its process, which changes after an unknown result.
            Framed bars contradict each other, the red one is impossible. Solid bars are ok, outlined bars fail, fading bars info (unknown).
            Coloured bands are faults. Drag to move, pinch or Ctrl + wheel to zoom. Keys: ← → previous and next operation,
            ↑ ↓ another client, Shift + ← → move, + − zoom, 0 whole run.</p>
          <noscript><p>The timeline needs JavaScript. The rest of the page does not.</p></noscript>
          {TimelineData.Render(summary, "timeline-data")}
        </section>

        """);
}
