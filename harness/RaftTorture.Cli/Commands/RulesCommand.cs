using System.Collections.Immutable;
using System.CommandLine;
using RaftTorture.Cli.Help;
using RaftTorture.Cli.Progress;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems.Reference;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture rules</c>: the sweep over the rules of Raft. <c>run --world lockstep</c> is another spelling.</summary>
public static class RulesCommand
{
    private static readonly ImmutableArray<string> Flags =
    [
        "--system", "--rule", "--trial", "--time-limit", "--system-option", "--node-count", "--nodes", "--node-arg", "--mutant",
        "--snapshot-threshold", "--liveness-limit", "--stop-at-violation",
    ];

    public static Command Create()
    {
        PlanOption[] options = [.. PlanOptions.Create().Where(option => Flags.Contains(option.Option.Name))];
        var seed = new Option<long?>("--seed") { HelpName = "N", Description = "Decides the values that clients write. Default: 1." };
        var (store, jobs) = (CommonOptions.Store(), CommonOptions.Jobs());
        jobs.Description = "At most so many trials at once. Default: one more than the processors.";
        var nodeBinary = new Option<string?>("--node-binary") { HelpName = "PATH", Description = "Another build of the reference node." };
        var command = new DocumentedCommand(
            "rules", "Test each rule of the Raft paper on an unchanged binary, by moving its cluster one step at a time.")
        {
            new Example("raft-torture rules --system my-raft.yaml", "Tests all rules, within five minutes."),
            new Example("raft-torture rules --mutant E01 --rule durable-vote", "Shows a vote that the included node forgets."),
        };
        command.Add("Options", Flags.Select(Find));
        command.Add("Options", jobs, seed, store, nodeBinary);
        Find("--time-limit").Description = "Seconds for all trials. Default: 290.";
        Find("--node-count").Description = "The most nodes that a scenario may have. Most need 3. Default: 5.";
        Find("--stop-at-violation").Description = "End at the first finding.";
        command.SetAction(async parsed =>
        {
            var start = new Plan { Seed = parsed.GetValue(seed) ?? 1, World = WorldCatalog.Lockstep };
            var resolved = ResolvedPlan.Resolve(options.Aggregate(start, (plan, each) => each.Apply(parsed, plan)), PlanOrigin.CommandLine);
            WorldSelector.Enter(resolved);
            var problems = new RunProblems(parsed.InvocationConfiguration.Error);
            var run = problems.TestRunOf(resolved.Plan, parsed.GetRequiredValue(store)) with
            {
                System = resolved.System,
                Programs = new NodeProgramOptions(parsed.GetValue(nodeBinary)),
                WritesReport = _ => true,
            };
            using var interrupt = new Interrupt();
            var console = Terminal.Open(parsed.InvocationConfiguration.Output);
            var (show, _) = await RunConclusion.AwaitAsync(
                () => SweepProgress.RunAsync(run, parsed.GetValue(jobs), console, interrupt.Token), console, problems, interrupt.Token);
            return show();
        });
        return command;

        Option Find(string flag) => options.Single(each => each.Option.Name == flag).Option;
    }
}
