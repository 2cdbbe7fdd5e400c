using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Sections;
using RaftTorture.Reporting.Summaries;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace RaftTorture.Cli.Progress;

/// <summary>Shows the progress of a run.</summary>
public abstract class ProgressView
{
    private readonly TimeSpan _interval;

    protected ProgressView(TimeSpan interval) => _interval = interval;

    /// <summary>A panel that is redrawn on a terminal; lines in a file or a pipe.</summary>
    public static ProgressView For(IAnsiConsole console) =>
        console.Profile.Capabilities.Interactive && console.Profile.Capabilities.Ansi ? new LiveProgress(console) : new PlainProgress(console.Profile.Out.Writer);

    /// <summary>Returns when the run has ended. It does not throw the run's exception.</summary>
    public abstract Task ShowUntilAsync(Task run, RunMeter meter);

    /// <summary>Calls <paramref name="show"/> at every interval until the run has ended.</summary>
    protected async Task RepeatAsync(Task run, Action show)
    {
        while (await Task.WhenAny(run, Task.Delay(_interval)) != run)
            show();
    }
}

/// <summary>A panel that is redrawn four times a second and disappears when the run ends.</summary>
public sealed class LiveProgress(IAnsiConsole console) : ProgressView(TimeSpan.FromMilliseconds(250))
{
    private static readonly Style Dim = new(decoration: Decoration.Dim);

    public override Task ShowUntilAsync(Task run, RunMeter meter) =>
        console.Live(Panel(meter.Read())).AutoClear(true).StartAsync(live => RepeatAsync(run, () =>
        {
            foreach (var notice in meter.TakeNotices())
                console.WriteLine(VisibleText.Of(notice));
            live.UpdateTarget(Panel(meter.Read()));
        }));

    public static IRenderable Panel(MeterReading reading)
    {
        var grid = new Grid().AddColumn(new GridColumn().NoWrap().PadRight(2)).AddColumn();
        foreach (var (name, text) in Lines(reading))
            grid.AddRow(new Text(name, Dim), new Text(VisibleText.Of(text)));
        return grid;
    }

    private static IEnumerable<(string Name, string Text)> Lines(MeterReading reading) =>
    [
        ("phase", $"{PlainProgress.PhaseName(reading)}  {Clock(reading.Elapsed)}{(reading.Remaining is { } left ? $", {Clock(left)} left" : "")}"),
        ("leader", reading.Leader is { } leader ? $"{leader.Node}, term {leader.Term}" : "none seen"),
        ("faults", reading.FaultsInForce.IsEmpty ? "none active" : string.Join("; ", reading.FaultsInForce)),
        ("rate", $"{reading.OperationsPerSecond} operations per second"),
        ("latency", $"p50 {PlainProgress.Latency(reading.P50Ns)}, p99 {PlainProgress.Latency(reading.P99Ns)}"),
        ("total", $"{reading.Ok:#,0} ok, {reading.Fail:#,0} fail, {reading.Info:#,0} info"),
    ];

    private static string Clock(TimeSpan time) => time.ToString(@"m\:ss");
}

/// <summary>A line every five seconds.</summary>
public sealed class PlainProgress(TextWriter output) : ProgressView(TimeSpan.FromSeconds(5))
{
    public override async Task ShowUntilAsync(Task run, RunMeter meter)
    {
        await RepeatAsync(run, () => Show(meter));
        WriteNotices(meter);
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

    internal static string PhaseName(MeterReading reading) => reading.Phase is { } phase ? PhasesSection.Name(phase) : "starting";

    internal static string Latency(long? latencyNs) => latencyNs is { } known ? Duration.Of(known) : "–";

    private void Show(RunMeter meter)
    {
        WriteNotices(meter);
        output.WriteLine(Line(meter.Read()));
    }

    private void WriteNotices(RunMeter meter)
    {
        foreach (var notice in meter.TakeNotices())
            output.WriteLine(notice);
    }
}
