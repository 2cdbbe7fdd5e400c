using RaftTorture.Cli.Campaigns;
using RaftTorture.Cli.Progress;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Reporting.Campaigns;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture merge</c>: joins the shards of a campaign.</summary>
internal static class MergeCommand
{
    public static Command Create()
    {
        var parts = new Argument<string[]>("directories")
        {
            HelpName = "DIR",
            Description = "The directories of the shards, in any order.",
            Arity = ArgumentArity.OneOrMore,
        };
        var target = CommonOptions.WithDefault("--out", "DIR", "The directory for the merged results.", "merged");
        var trend = CommonOptions.Trend("none");
        var command = new DocumentedCommand("merge", "Merge the results of a campaign's shards, as if it had run on one machine.")
        {
            parts,
            new Example("raft-torture merge part-1 part-2 --out merged", "Merges the results of two machines."),
            { "Options", target, trend },
        };
        command.Working = "merging the results";
        command.SetAction(parsed =>
        {
            var directory = parsed.GetRequiredValue(target);
            var outcome = ShardMerger.Merge(parsed.GetRequiredValue(parts), directory, parsed.Warn);
            if (CampaignDirectory.Exists(directory) && !CampaignDirectory.Open(directory).IsFinished)
                throw new PlanException($"{directory} holds an unfinished campaign, which would look finished: choose another directory");
            CampaignOutput.DemandRoom(directory, outcome.Plan);
            if (parsed.GetValue(trend) is { } trendFile)
                TrendFile.DemandWritable(trendFile);
            var commands =
                new CommandContext(RunConclusion.Shown(Path.GetFullPath(directory)), CampaignResultWriter.RetestFlags(parsed, trend));
            return CampaignResultWriter.Write(outcome, directory, parsed.GetValue(trend), parsed.Output, parsed.Warn, commands);
        });
        return command;
    }
}
