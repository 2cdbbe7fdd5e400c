using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Sections;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running;
using Spectre.Console;

namespace RaftTorture.Cli.Progress;

/// <summary>Shows the progress of a run.</summary>
internal static class ProgressView
{
    private static readonly Style Dim = new(decoration: Decoration.Dim);

    /// <summary>
    /// A terminal gets a panel that is redrawn four times a second and disappears when the run ends. A file or a pipe gets a line every
    /// five seconds. It returns when the run has ended, and does not throw the run's exception.
    /// </summary>
    public static async Task ShowUntilAsync(IAnsiConsole console, Task run, RunMeter meter)
    {
        if (console.Profile.Capabilities is { Interactive: true, Ansi: true })
        {
            await console.Live(Panel(meter.Read())).AutoClear(true).StartAsync(async live =>
            {
                while (!await run.EndsWithinAsync(TimeSpan.FromMilliseconds(250)))
                {
                    WriteNotices(notice => console.WriteLine(VisibleText.Of(notice)));
                    live.UpdateTarget(Panel(meter.Read()));
                }
            });
            return;
        }
        var output = console.Profile.Out.Writer;
        while (!await run.EndsWithinAsync(TimeSpan.FromSeconds(5)))
        {
            WriteNotices(output.WriteLine);
            output.WriteLine(Line(meter.Read()));
        }
        WriteNotices(output.WriteLine);

        void WriteNotices(Action<string> write)
        {
            foreach (var notice in meter.TakeNotices())
                write(notice);
        }
    }

    public static string Line(MeterReading reading) => string.Join(
        ", ",
        [
            $"{reading.Elapsed.TotalSeconds:0} s {PhaseName(reading)}",
            $"{reading.OperationsPerSecond} ops/s",
            $"p50 {Latency(reading.P50Ns)} p99 {Latency(reading.P99Ns)}",
            $"{reading.Ok} ok {reading.Fail} fail {reading.Info} info",
            reading.Leader?.Sentence ?? "no leader seen",
            reading.FaultsInForce.IsEmpty ? "no active fault" : string.Join("; ", reading.FaultsInForce),
        ]);

    private static Grid Panel(MeterReading reading)
    {
        var grid = new Grid().AddColumn(new GridColumn().NoWrap().PadRight(2)).AddColumn();
        foreach (var (name, text) in Lines(reading))
            grid.AddRow(new Text(name, Dim), new Text(VisibleText.Of(text)));
        return grid;
    }

    private static IEnumerable<(string Name, string Text)> Lines(MeterReading reading) =>
    [
        ("phase", $"{PhaseName(reading)}  {Clock(reading.Elapsed)}{(reading.Remaining is { } left ? $", {Clock(left)} left" : "")}"),
        ("leader", reading.Leader is { } leader ? $"{leader.Node}, term {leader.Term}" : "none seen"),
        ("faults", reading.FaultsInForce.IsEmpty ? "none active" : string.Join("; ", reading.FaultsInForce)),
        ("rate", $"{reading.OperationsPerSecond} operations per second"),
        ("latency", $"p50 {Latency(reading.P50Ns)}, p99 {Latency(reading.P99Ns)}"),
        ("total", $"{reading.Ok:#,0} ok, {reading.Fail:#,0} fail, {reading.Info:#,0} info"),
    ];

    private static string Clock(TimeSpan time) => time.ToString(@"m\:ss");

    private static string PhaseName(MeterReading reading) => reading.Phase is { } phase ? PhasesSection.Name(phase) : "starting";

    private static string Latency(long? latencyNs) => latencyNs is { } known ? Duration.Of(known) : "–";
}
