using RaftTorture.Engine.Artifacts;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Incidents;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture report</c>: writes the report of a recorded run again.</summary>
internal static class ReportCommand
{
    public static Command Create()
    {
        var path = new Argument<string>("directory") { HelpName = "DIR", Description = "The directory of a run, or of a campaign." };
        var command = new DocumentedCommand(
            "report", "Regenerate report.html and the other result files of a recorded run, or the report of a campaign.")
        {
            path,
            new Example("raft-torture report store/latest", "Writes the report of the last run."),
        };
        command.Working = "making the report";
        command.SetAction(parsed =>
        {
            if (CampaignDirectory.Exists(parsed.GetRequiredValue(path)))
                return WritePage(CampaignDirectory.Open(parsed.GetRequiredValue(path)), parsed.Output);
            var directory = RunDirectory.Open(parsed.GetRequiredValue(path));
            var record = Diagnosis.Add(RunDirectory.Load(directory.Path, parsed.Error.WriteLine));
            ArtifactWriter.Write(directory, record, withReport: true, withScript: true, parsed.Warn);
            CiJobOutput.Summarize(record, parsed.Warn);
            parsed.Output.WriteLine(directory.Report);
            return directory.Unwritten.Count == 0 ? ExitCode.Valid : ExitCode.InternalError;
        });
        return command;
    }

    private static int WritePage(CampaignDirectory campaign, TextWriter output)
    {
        new OutputFolder(campaign.Path).Write(CampaignPage.FileName, campaign.RenderPage());
        output.WriteLine(campaign.In(CampaignPage.FileName));
        return ExitCode.Valid;
    }
}
