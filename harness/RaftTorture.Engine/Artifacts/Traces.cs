using System.Text;
using System.Text.Json;
using RaftTorture.Engine.Verdicts;
using RaftTorture.Reporting.Replay;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Traces;

namespace RaftTorture.Engine.Artifacts;

/// <summary>The trace files of nodes, as the replay reads them and as CI uploads them.</summary>
public static class Traces
{
    /// <summary>The size up to which traces are shown in full. It is a few minutes of a busy cluster.</summary>
    private const long MaxBytes = 128 * 1024 * 1024;

    private const long AroundNs = 15_000_000_000;

    /// <summary>Whether the path is a run directory or a trace, and not a plan file or a seed.</summary>
    public static bool AreAt(string path)
    {
        if (!File.Exists(path))
            return Directory.Exists(path);
        using var file = File.OpenRead(path);
        return file.ReadByte() is '{';
    }

    /// <param name="path">A run directory or a trace.</param>
    /// <returns>The title, and the data of the replay.</returns>
    /// <exception cref="IOException">The nodes of the run wrote no traces.</exception>
    /// <exception cref="JsonException">The file is not a trace. The message has the file and the line.</exception>
    public static (string Name, ReplayData Data) At(string path)
    {
        if (!Directory.Exists(path))
            return (Path.GetFileName(path), ReplayData.Of(Lines(path)));
        var record = RunDirectory.Load(path);
        return ReplayOf(RunDirectory.Open(path), record) is { } replayData
            ? ($"{record.Plan.Name}, seed {record.Plan.Seed}", replayData)
            : throw new IOException($"{path} has no traces: start the run with --trace");
    }

    /// <summary>The traces of a run's nodes, together with its faults; null if there are no traces.</summary>
    /// <remarks>If the traces are too large for a page, only the seconds around the first violation are used, or the last ones if there is no violation.</remarks>
    public static ReplayData? ReplayOf(RunDirectory directory, RunRecord record)
    {
        var lines = directory.Traces.SelectMany(WholeLines);
        if (record.ClockStartNs is { } zeroNs && directory.Traces.Sum(file => new FileInfo(file).Length) > MaxBytes)
            lines = lines.Where(line => Math.Abs(line.Ts - zeroNs - MomentNs(record)) < AroundNs);
        TraceLine[] seen = [.. lines];
        if (seen.Length == 0)
            return null;
        if (record.ClockStartNs is not { } startNs)
            return ReplayData.Of(seen);
        var faults = FaultLines.Of(RunSummary.Of(record).Faults, startNs);
        return ReplayData.Of([.. seen, .. faults, .. ViolationLines.Of(record.Verdict, startNs)], startNs);
    }

    /// <summary>Replaces each trace that has a known secret by a copy without it. The original gets a name that CI leaves out.</summary>
    internal static void OmitSecrets(RunDirectory directory)
    {
        // An empty one may be a pipe, and opening that blocks.
        foreach (var trace in directory.Traces.Where(file => new FileInfo(file).Length > 0))
        {
            directory.Try(trace, () =>
            {
                if (CutLines(trace).All(line => Secrets.Known.OmitLearned(line) == line))
                    return;
                var original = NodeTraceFiles.OriginalOf(trace);
                File.Move(trace, original, overwrite: true);
                var lines = CutLines(original).Select((line, n) => (n == 0 ? "" : "\n") + Secrets.Known.OmitLearned(line));
                AtomicFile.Write(trace, NodeTraceFiles.IsCutOff(original) ? lines : lines.Append("\n"));
            });
        }
    }

    private static IEnumerable<string> CutLines(string file) => BoundedLineReader.ReadCut(file, BoundedLineReader.MaxDataBytes);

    private static long MomentNs(RunRecord record) =>
        record.Verdict.Violations().FirstOrDefault()?.FirstImpossible.TimeNs ?? record.History.Select(happened => happened.TimeNs).LastOrDefault();

    /// <remarks>A killed node may leave an incomplete last line.</remarks>
    private static IEnumerable<TraceLine> Lines(string file)
    {
        using var bytes = File.OpenRead(file);
        using var lines = BoundedLineReader.ReadWhole(bytes, file).GetEnumerator();
        for (var number = 1; lines.MoveNext(); number++)
        {
            TraceLine parsed;
            try
            {
                parsed = Parse(lines.Current);
            }
            catch (JsonException damage)
            {
                if (number == 1 || lines.MoveNext())
                    throw new JsonException($"{file}, line {number}: {damage.Message}", damage);
                yield break;
            }

            yield return parsed;
        }
    }

    /// <summary>Reads a trace without its damaged lines. A power cut can remove data that were not fsynced from the middle of it.</summary>
    private static IEnumerable<TraceLine> WholeLines(string file) =>
        CutLines(file).Select(line => FileErrors.OrNull(() => Parse(line))).OfType<TraceLine>();

    private static TraceLine Parse(string line) => TraceLine.Parse(Encoding.UTF8.GetBytes(line));
}
