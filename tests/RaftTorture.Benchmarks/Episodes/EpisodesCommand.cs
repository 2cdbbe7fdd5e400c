using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using RaftTorture.Benchmarks.Machine;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using Spectre.Console;

namespace RaftTorture.Benchmarks.Episodes;

/// <summary><c>episodes</c>: compares builds of the tool on fixed episodes, in tests per CPU second.</summary>
internal static class EpisodesCommand
{
    /// <summary>The unit of the times in <c>/proc</c>.</summary>
    private const double TicksPerSecond = 100;

    /// <summary>How often a run repeats the episodes, so that its start and its calibration count little.</summary>
    private const int Repeats = 8;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Episodes that most systems can run and pass.</summary>
    private static readonly string[] Episodes =
    [
        "recovery/killed: power-cut at end", "catch-up/deposed", "catch-up/behind: lost at message 1",
        "failover/unsent: power-cut at disk 1", "election/higher-term", "transfer/behind: lost at message 1", "read/new-leader",
    ];

    public static Command Create()
    {
        var tools = new Option<string[]>("--tool")
        {
            Description = "The program. Repeat it to compare builds with the first.",
            DefaultValueFactory = _ => ["raft-torture"],
        };
        var system = new Option<string>("--system") { Description = "A name or a target file.", DefaultValueFactory = _ => "etcd" };
        var runs = new Option<int>("--runs") { Description = "The number of runs of each build.", DefaultValueFactory = _ => 3 };
        var command = new Command("episodes", "Lockstep tests per CPU second (Linux only).") { tools, system, runs };
        command.SetAction(parsed => RunAsync(parsed.GetValue(tools)!, parsed.GetValue(system)!, parsed.GetValue(runs)));
        return command;
    }

    /// <summary>The builds take turns, because the speed of a machine drifts.</summary>
    private static async Task<int> RunAsync(string[] tools, string system, int runs)
    {
        LoadAverage.Print("episodes");
        using var work = new WorkDirectory(null);
        var results = Array.ConvertAll(tools, _ => new List<(int Tests, Times Times)>());
        for (var run = 0; run < runs; run++)
        {
            foreach (var (index, tool) in tools.Index())
                results[index].Add(await MeasureAsync(tool, system, work.Child($"{run}-{index}")));
        }

        var table = new Table().Title($"{Markup.Escape(system)}, median of {runs}")
            .AddColumns("tool", "tests/CPU s", "range", "ratio", "tests/s", "harness", "tracer", "nodes");
        var rates = Array.ConvertAll(results, own => new Spread(own.Select(each => each.Tests / each.Times.All)));
        foreach (var (index, own) in results.Index())
        {
            var (rate, all) = (rates[index], own.Sum(each => each.Times.All));
            var (tracer, nodes) = (own.Sum(each => each.Times.Tracer) / all, own.Sum(each => each.Times.Nodes) / all);
            var perSecond = new Spread(own.Select(each => each.Tests / each.Times.Wall));
            table.AddRow(
                Markup.Escape(tools[index]), $"{rate.Median:0.00}", $"{rate.Min:0.00}-{rate.Max:0.00}",
                $"{rate.Median / rates[0].Median:0.00}", $"{perSecond.Median:0.00}", $"{1 - tracer - nodes:P0}", $"{tracer:P0}",
                $"{nodes:P0}");
        }

        AnsiConsole.Write(table);
        return 0;
    }

    /// <summary>Runs all episodes on one cluster. It counts those that reached their final checks, because a setup can fail.</summary>
    private static async Task<(int Tests, Times Times)> MeasureAsync(string tool, string system, string store)
    {
        var episodes = Enumerable.Repeat(Episodes, Repeats).SelectMany(all => all).Select(episode => $"--episode={episode}");
        var times = await TimeAsync(tool, ["fuzz", "--system", system, "--time-limit=3600", "--store", store, .. episodes]);
        return (RunDirectory.Load(Path.Combine(store, "latest")).Moves.Count(move => move.Kind == MoveKind.Audit), times);
    }

    /// <summary>
    /// Runs the tool, and measures wall-clock and CPU seconds. Traced processes count as nodes, and helper programs as harness.
    /// </summary>
    private static async Task<Times> TimeAsync(string tool, string[] arguments)
    {
        var (watch, before) = (Stopwatch.StartNew(), SecondsOf("self", ofChildren: true));
        var (tracers, nodes) = (new Dictionary<string, double>(), new Dictionary<string, double>());
        using var process = Process.Start(new ProcessStartInfo(tool, arguments) { RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEndAsync();
        for (; !process.HasExited; await Task.Delay(SampleInterval))
        {
            foreach (var pid in new DirectoryInfo("/proc").GetDirectories().Select(each => each.Name).Where(name => char.IsDigit(name[0])))
                Sample(pid, tracers, nodes);
        }

        if (process.ExitCode is 1 or > 2)
            throw new BenchmarkException($"{tool} ended with exit code {process.ExitCode}: {await output}");
        return new(watch.Elapsed.TotalSeconds, SecondsOf("self", ofChildren: true) - before, tracers.Values.Sum(), nodes.Values.Sum());
    }

    private static void Sample(string pid, Dictionary<string, double> tracers, Dictionary<string, double> nodes)
    {
        try
        {
            var line = File.ReadLines($"/proc/{pid}/status").First(each => each.StartsWith("TracerPid:", StringComparison.Ordinal));
            if (line.Split('\t')[1] is not "0" and var tracer)
                (nodes[pid], tracers[tracer]) = (SecondsOf(pid), SecondsOf(tracer));
        }
        catch (IOException)
        {
            // The process has exited, so its last sample stands.
        }
    }

    /// <param name="ofChildren">
    /// Whether to return the time of the children that the process has waited for, instead of its own. See proc_pid_stat(5).
    /// </param>
    private static double SecondsOf(string pid, bool ofChildren = false) => File.ReadAllText($"/proc/{pid}/stat")
        .Split(')')[^1].Split(' ').Skip(ofChildren ? 14 : 12).Take(2)
        .Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture)) / TicksPerSecond;

    /// <summary>The seconds of one run: on the clock, and of CPU time.</summary>
    private sealed record Times(double Wall, double All, double Tracer, double Nodes);
}
