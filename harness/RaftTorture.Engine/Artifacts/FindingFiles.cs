using RaftTorture.Engine.Campaigns;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Findings;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Engine.Artifacts;

/// <summary>Writes each finding as Markdown into the folder <c>findings</c>, with the evidence from the files of its test.</summary>
public static class FindingFiles
{
    /// <summary>Only this many lines before a failure are searched, because a long run may log millions.</summary>
    private const int MaxLinesOfNode = 10_000;

    /// <summary>Writes the failures of one run or one lockstep test. A sweep writes its own.</summary>
    /// <returns>The path of the folder; null if there is none.</returns>
    public static string? Save(RunDirectory directory, RunRecord record, Action<string> warn)
    {
        if (record.Verdict.Validity == Validity.Invalid && SweepRow.AllIn(record.Verdict) is [])
        {
            var failures = record.Plan.Traits().IsStepped ? Occurrences.FromTrial(record) : Occurrences.FromRun(record, "", ".");
            Save(directory.Path, record.Plan.System, failures.Select(seen => (seen, seen.Repeat)), warn, record);
        }

        var folder = Path.Combine(directory.Path, FindingMarkdown.Folder);
        return record.Verdict.Validity == Validity.Invalid && Directory.Exists(folder) ? folder : null;
    }

    /// <param name="directory">The directory of the report, to which those of the tests are relative.</param>
    /// <param name="findings">Each failure with the command that reproduces it. Of those with one id, the first is written.</param>
    /// <param name="warn">Receives a line for each file that cannot be read or written, which does not affect the verdict.</param>
    /// <param name="record">The test of all findings, if it is loaded already.</param>
    internal static void Save(
        string directory, string system, IEnumerable<(Occurrence Seen, string Command)> findings, Action<string> warn,
        RunRecord? record = null)
    {
        var (folder, distinct) = (new OutputFolder(directory), findings.DistinctBy(each => each.Seen.Id).ToList());

        // A resumed validation may have found the trigger of a finding, which changes its id.
        var current = distinct.Select(each => FindingMarkdown.PathOf(each.Seen.Id));
        FileErrors.Try(() => folder.DeleteOthers(FindingMarkdown.Folder, current), warn);
        foreach (var (seen, command) in distinct)
            FileErrors.Try(() => folder.Write(FindingMarkdown.PathOf(seen.Id), Render(seen, command)), warn);

        string Render(Occurrence seen, string command) =>
            FindingMarkdown.Render(seen, system, command, Load(Path.Combine(directory, seen.Directory), seen, record));
    }

    private static FailedTest? Load(string path, Occurrence seen, RunRecord? known)
    {
        if ((known ?? CampaignOutput.TryLoad(path)) is not { Verdict.Validity: Validity.Invalid, ClockStartNs: { } startNs } record)
            return null;
        var directory = RunDirectory.Open(path);
        var test = new FailedTest(seen, record) { DiskCalls = record.Plan.Nodes.ToDictionary(node => node, ReadCalls) };
        test.Log = [.. record.Plan.Nodes.SelectMany(ReadLog)];
        return test;

        IEnumerable<LogLine> ReadLog(string node) => NodeLogs.Read(directory, [node], startNs)
            .TakeWhile(line => line.TimeNs <= test.EndNs).TakeLast(MaxLinesOfNode)
            .Select(line => line with { Text = line.Text.Replace($"{directory.Path}/", "") });

        LoggedDiskCall[] ReadCalls(string node) =>
            DiskCallLog.PathOf(path, node) is var file && File.Exists(file)
                ? [.. DiskCallLog.Parse(BoundedLineReader.ReadCut(file), startNs)]
                : [];
    }
}
