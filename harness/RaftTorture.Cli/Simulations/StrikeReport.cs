using RaftTorture.Mutants;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Simulation.Points;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Simulations;

/// <summary>
/// Prints the points of a simulated run, the results of the faults injected at them (strikes), and a command that reproduces each failure.
/// </summary>
/// <param name="seed">The seed of the recorded run.</param>
/// <param name="mutant">The mutant that ran; null for correct nodes.</param>
internal sealed class StrikeReport(ulong seed, Mutant? mutant, TextWriter output)
{
    /// <summary>Runs <c>raft-torture sim --points</c>: injects a fault at every disk call and message.</summary>
    /// <param name="most">The number of strikes; null for all.</param>
    /// <param name="isVerbose">Whether to list each point, and each strike with a finding.</param>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public int Run(int? most, bool isVerbose, TextWriter error, CancellationToken interrupt)
    {
        var hooks = MutantCatalog.HooksOf(mutant);
        PointRecording[] recordings = [.. PointScene.All.Select(scene => PointRecording.Of(scene, seed, hooks))];
        if (recordings.MaxBy(recording => recording.Run.Validity) is { Run: { Problem: { } problem } run, Scene: var scene })
        {
            output.WriteLine(run.Finding is { } finding
                ? $"the recorded run has a finding without any injected fault: {problem}, at {finding.AtMs} ms"
                : $"the recorded run is {problem}");
            output.WriteLine($"  repeat: {CommandFor("replay", run.Hash, scene.TextOf(PointStrike.None))}");
            return ExitCode.Of(run.Validity);
        }

        var all = PointStrike.Of(recordings);
        var strikes = all[..Math.Min(all.Length, most ?? all.Length)];
        error.WriteLine($"{strikes.Length:N0} strikes at {recordings.Sum(recording => recording.Points.Length):N0} points");
        var results = SimulatedSweep.Play(
            strikes.Length, "strikes", i => SimulatedRun.Of(strikes[i].Plan(), hooks), (i, run) => StrikeResult.Of(strikes[i], run),
            new Throttle(error, TimeSpan.FromSeconds(2)), interrupt);
        WriteTable([.. recordings.SelectMany(recording => recording.Points)], results, isVerbose);
        output.WriteLine();
        return WriteResult(results, strikes.Length, all.Length, isVerbose);
    }

    /// <summary>A line for each step, or for each of its points.</summary>
    private void WriteTable(IReadOnlyList<PassedPoint> points, IReadOnlyList<StrikeResult> results, bool isVerbose)
    {
        output.WriteLine("step         passed  strikes  findings");
        foreach (var step in points.GroupBy(point => point.Step).OrderBy(step => PointScene.StepByStep.StartOf(step.Key)))
        {
            WriteRow(PointFault.WordOf(step.Key), step.Count(), results.Where(result => result.Strike.Point.Step == step.Key));
            foreach (var point in isVerbose ? step.GroupBy(each => each.Point) : [])
                WriteRow("", point.Count(), results.Where(result => result.Strike.Point.Step == step.Key && result.Strike.Point.Point == point.Key), point.Key.Name);
        }
    }

    /// <summary>Prints each kind of finding and the unknown runs, with their first strike or all of them, and then the total.</summary>
    /// <param name="wanted">The number of strikes that were asked for.</param>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public int WriteResult(IReadOnlyList<StrikeResult> results, int wanted, int all, bool isVerbose)
    {
        WriteFindings(results, isVerbose);
        var (failed, unknown) = (results.Count(result => result.Found is not null), results.Count(result => result.IsUnknown));
        var count = new SweepCount(wanted, results.Count, failed, unknown);
        output.WriteLine($"{count.Describe("strikes")}{(results.Count < all ? $"; {all - results.Count} were not run" : "")}");
        return ExitCode.Of(count.Validity);
    }

    private void WriteFindings(IReadOnlyList<StrikeResult> results, bool isVerbose)
    {
        foreach (var kind in results.Where(result => result.Sentence is not null).GroupBy(result => result.Found?.ToString() ?? "Unknown"))
        {
            var first = kind.First();
            output.WriteLine($"{kind.Key}, {kind.Count()} strikes. The first: {first.Strike.Text}");
            output.WriteLine($"  {first.Sentence}");
            foreach (var result in isVerbose ? kind : kind.Take(1))
                output.WriteLine($"  repeat: {CommandFor("replay", result.Hash, result.Strike.Text)}");
            if (!first.IsUnknown)
                output.WriteLine($"  find the smallest such run: {CommandFor("shrink", first.Hash, first.Strike.Text)}");
        }
    }

    /// <param name="command">A command that takes a simulated run, such as <c>replay</c>.</param>
    private string CommandFor(string command, ulong hash, string strike) =>
        $"raft-torture {command} {seed}@{hash:x16} --strike '{strike}'{(mutant is null ? "" : $" --mutant {mutant.Id}")}";

    private void WriteRow(string step, int passed, IEnumerable<StrikeResult> results, string point = "")
    {
        var (strikes, findings) = (results.Count(), results.Count(result => result.Found is not null));
        output.WriteLine($"{step,-11}{passed,8}{strikes,9}{findings,10}  {point}".TrimEnd());
    }
}

/// <summary>The part of a strike's run that is kept when there are thousands.</summary>
/// <param name="Found">The finding; null if there is none.</param>
/// <param name="Sentence">Describes the finding, or why the run is unknown; null if it is valid.</param>
internal sealed record StrikeResult(PointStrike Strike, ulong Hash, Signature? Found, string? Sentence)
{
    public bool IsUnknown => Found is null && Sentence is not null;

    public static StrikeResult Of(PointStrike strike, RunResult run) => new(strike, run.Hash, run.Finding?.Signature, run.Problem);
}
