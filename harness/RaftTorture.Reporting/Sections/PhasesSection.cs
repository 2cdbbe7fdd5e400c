using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Sections;

/// <summary>The phases of the run, with start and duration.</summary>
public static class PhasesSection
{
    public static Html Render(RunSummary summary)
    {
        var phases = summary.Record.Phases;
        var items = phases.Select((phase, n) => Item(phase, (phases.ElementAtOrDefault(n + 1) ?? phase).TimeNs - phase.TimeNs));
        return Section("phases", "Phases", Html.Of($"<ol class=\"phases\">{items}</ol>"));
    }

    public static string Name(Phase phase) => phase switch
    {
        Phase.SetUp => "set up",
        Phase.FinalReads => "final reads",
        _ => $"{phase}".ToLowerInvariant(),
    };

    private static Html Item(PhaseStarted started, long lengthNs)
    {
        var length = lengthNs > 0 ? $", for {Duration.Of(lengthNs)}" : "";
        return Html.Of($"<li><b>{Name(started.Phase)}</b> <span>at {Duration.Moment(started.TimeNs)}{length}</span></li>");
    }
}
