using System.Collections.Immutable;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Findings;
using RaftTorture.Reporting.Messages;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Engine.Artifacts;

/// <summary>Writes the report of a run, and the files that other programs read.</summary>
public static class ArtifactWriter
{
    /// <summary>The result of shrinking, in the run's directory.</summary>
    public const string ShrunkPlan = "shrunk.yaml";

    private const string Report = "report.html";
    private const UnixFileMode Executable = (UnixFileMode)0b111_101_101; // rwxr-xr-x

    /// <summary>Refuses a directory that the user has chosen for a new run, if one of its files has a name that the run needs.</summary>
    /// <exception cref="PlanException">A name is taken.</exception>
    public static void DemandRoom(string directory, Plan plan, bool withReport)
    {
        var folder = new OutputFolder(directory);
        folder.DemandAbsent([
            .. RunDirectory.EvidenceNames, .. RunExports.Names, .. withReport ? [Report] : (string[])[],
            .. plan.Traits().IsStepped ? ["trials", StandaloneFindings.FileName] : (string[])[],
        ]);
        folder.DemandOurs(["plan.yaml"]); // The parent of a child run has written it already.
        folder.DemandFolders([FindingMarkdown.Folder]);
    }

    /// <param name="withReport">
    /// Whether to write <c>report.html</c>, with a replay if the nodes have written traces, and what they logged around a violation.
    /// </param>
    /// <param name="withScript">Whether to write the script that repeats the run.</param>
    /// <param name="warn">Receives a line for each file of the run that could not be written, here or before.</param>
    public static void Write(RunDirectory directory, RunRecord record, bool withReport, bool withScript, Action<string> warn)
    {
        if (withReport)
            TryWrite(directory, Report, [Render(directory, record)]);
        foreach (var (name, text) in RunExports.Of(record))
        {
            var (path, isScript) = (Path.Combine(directory.Path, name), name == RunExports.Script);
            if ((withScript || !isScript) && TryWrite(directory, name, text) && isScript && !OperatingSystem.IsWindows())
                File.SetUnixFileMode(path, Executable);
        }

        foreach (var problem in directory.Unwritten.Distinct())
            warn(problem);
    }

    /// <summary>Keeps the result of shrinking in the run's directory, and links to it from the report, if the run has one.</summary>
    /// <inheritdoc cref="Write"/>
    public static void AddShrunkPlan(RunDirectory directory, RunRecord record, string yaml, Action<string> warn)
    {
        if (TryWrite(directory, ShrunkPlan, [yaml]) && File.Exists(directory.Report))
            TryWrite(directory, Report, [Render(directory, record)]);
        foreach (var problem in directory.Unwritten.Distinct())
            warn(problem);
    }

    /// <summary>Decodes the messages for the diagram and stores them with their steps, because the raw traffic is not kept.</summary>
    /// <inheritdoc cref="TrafficDecoder" path="/param"/>
    internal static RunRecord AddMessages(
        RunDirectory directory, RunRecord record, TrafficCapture traffic, ImmutableArray<byte> protoDescriptors, Action<string> warn)
    {
        Dictionary<LockstepMove, PeerMessage[]> messages;
        try
        {
            messages = new TrafficDecoder(traffic, protoDescriptors).Decode(Story.Steps(record).SelectMany(step => step.Moves));
        }
        catch (Exception failure)
        {
            // Malformed bytes do not throw, so this is a bug in a decoder. The finding must still be reported.
            warn($"The diagram shows only the sizes of the messages, because decoding them failed: {failure.Message}");
            return record;
        }

        record = record with { Moves = [.. record.Moves.Select(move => move with { Messages = messages.GetValueOrDefault(move) })] };
        directory.WriteMoves(record.Moves);
        return record;
    }

    private static bool TryWrite(RunDirectory directory, string name, IEnumerable<string> text) =>
        directory.Try(Path.Combine(directory.Path, name), () => new OutputFolder(directory.Path).Write(name, text));

    /// <summary>A campaign keeps its runs in <c>runs/case-N/TIME</c>.</summary>
    private static bool IsInCampaign(string run) => CampaignDirectory.Exists(Path.Combine(run, "../../.."));

    private static IEnumerable<(string Address, string Text)> RelatedFiles(RunDirectory directory)
    {
        // A test of `rules` or `fuzz` is in trials/NAME of their run.
        var isTrial = Directory.GetParent(directory.Path)?.Name == "trials" && File.Exists(Path.Combine(directory.Path, "../../plan.yaml"));
        var up = isTrial ? "../../" : "";
        var run = Path.Combine(directory.Path, up);
        if (IsInCampaign(run))
            yield return ($"{up}../../../{Report}", MethodRun.IsCase(run) ? "Validation" : "Campaign");
        else if (isTrial)
            yield return ($"{up}{Report}", "All tests");
        if (File.Exists(Path.Combine(directory.Path, ShrunkPlan)))
            yield return (ShrunkPlan, "Shrunk plan");
    }

    /// <summary>
    /// Names a run after its system. Earlier versions named the runs of a campaign by number, which means nothing on a page.
    /// </summary>
    private static RunRecord WithSystemName(RunDirectory directory, RunRecord record) =>
        record.Plan.Name.StartsWith("case-", StringComparison.Ordinal) && IsInCampaign(directory.Path)
            ? record with { Plan = record.Plan with { Name = Plan.UsualName(record.Plan.System, record.Plan.Workload) } }
            : record;

    private static string Render(RunDirectory directory, RunRecord record) => HtmlReport.Render(
        WithSystemName(directory, record),
        FileErrors.OrNull(() => Traces.ReplayOf(directory, record)), // The rest of the report does not need the traces.
        NodeLogs.Around(directory, record),
        record.ClockStartNs is { } startNs ? RepeatedLine.Find(NodeLogs.Read(directory, record.Plan.Nodes, startNs)) : [],
        directory.ReadResources(),
        [.. RelatedFiles(directory)]);
}
