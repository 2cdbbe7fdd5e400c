using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Stores;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture list</c>: prints what is in the store.</summary>
internal static class ListCommand
{
    private const int MaxSummaryLength = 100;

    public static Command Create()
    {
        var store = CommonOptions.Store();
        var verdict = new Flag<string?>(
            "--verdict", "NAME", "List only runs with this verdict: valid, invalid, unknown, none. Default: all.")
        { Choices = StoreFilter.Verdicts };
        var command = new DocumentedCommand("list", "List runs and campaigns, newest first.")
        {
            new Example("raft-torture list --verdict invalid", "Lists the runs that found a violation."),
            { "Options", store, verdict },
        };
        command.SetAction(parsed =>
        {
            var folder = parsed.ExistingStore(store);
            var filter = new StoreFilter(Verdict: parsed.GetValue(verdict) ?? "");
            foreach (var run in RunStore.List(folder).Where(filter.Takes))
            {
                var kind = run.Seed is null ? "campaign" : $"seed {run.Seed}";
                var summary = VisibleText.Of(run.Summary, MaxSummaryLength);
                parsed.Output.WriteLines($"{StoreFilter.WordOf(run),-7}  {run.Path}  {kind}  {summary}");
            }

            return ExitCode.Valid;
        });
        return command;
    }
}
