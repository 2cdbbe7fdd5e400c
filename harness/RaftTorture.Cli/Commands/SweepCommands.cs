using System.CommandLine;
using RaftTorture.Cli.Help;
using RaftTorture.Cli.Progress;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;

namespace RaftTorture.Cli.Commands;

/// <summary>
/// <c>raft-torture rules</c> and <c>fuzz</c>: the sweeps in lockstep. <c>run --world lockstep</c> is another spelling of both.
/// </summary>
public static class SweepCommands
{
    public static Command CreateRules()
    {
        var command = new DocumentedCommand(
            "rules", "Test each rule of the Raft paper on an unchanged binary, by moving its cluster one step at a time.")
        {
            new Example("raft-torture rules my-raft.yaml", "Tests all rules, within five minutes."),
            new Example("raft-torture rules --mutant E01 --rule durable-vote", "Shows a vote that the included node forgets."),
        };
        return Complete(
            command, "Decides the values that clients write.", plan => plan,
            ("--rule", null), ("--trial", null), ("--time-limit", "Seconds for all trials. Default: 290."),
            ("--node-count", "The most nodes that a scenario may have. Most need 3. Default: 5."));
    }

    public static Command CreateFuzz()
    {
        var command = new DocumentedCommand(
            "fuzz", "Inject faults at the steps of snapshots, restarts and changes of members, as many as the time allows.")
        {
            new Example("raft-torture fuzz my-raft.yaml", "Searches for three minutes."),
            new Example("raft-torture fuzz --mutant S03 --activity install-snapshot", "Shows a bug of the included node."),
        };
        return Complete(
            command, "Decides the order of steps, and the episodes that are drawn.",
            plan => plan.IsFuzz ? plan : plan with { Activities = [Activity.Any] },
            ("--activity", $"The activities to fuzz, with commas: {string.Join(", ", Activity.Names)}. Default: all."),
            ("--episode", $"Run only this episode, and keep its files: '{Episode.Example}'. Repeatable."),
            ("--time-limit", "Seconds for all trials. Default: 175."));
    }

    /// <summary>Adds the options that both commands have, and the action.</summary>
    /// <param name="withDefaults">Completes the plan of the flags.</param>
    /// <param name="own">Flags of <c>run</c>, each with another description or null.</param>
    private static DocumentedCommand Complete(
        DocumentedCommand command, string seedDescription, Func<Plan, Plan> withDefaults, params (string Flag, string? Description)[] own)
    {
        (string Flag, string? Description)[] flags =
        [
            .. own, ("--system", "The same as SYSTEM."), ("--system-option", null), ("--nodes", null), ("--node-arg", null),
            ("--mutant", null), ("--snapshot-threshold", null), ("--liveness-limit", null),
            ("--stop-at-violation", "End at the first finding."),
        ];
        PlanOption[] options = [.. PlanOptions.Create().Where(option => flags.Any(each => each.Flag == option.Option.Name))];
        var seed = new Option<long?>("--seed") { HelpName = "N", Description = $"{seedDescription} Default: 1." };
        var (store, jobs) = (CommonOptions.Store(), CommonOptions.Jobs());
        jobs.Description = "At most so many trials at once. Default: two more than the processors, if memory allows.";
        var nodeBinary = new Option<string?>("--node-binary") { HelpName = "PATH", Description = "Another build of the reference node." };
        var system = AddSystemArgument(command);
        command.Add("Options", flags.Select(each => Find(each.Flag)));
        command.Add("Options", jobs, seed, store, nodeBinary);
        foreach (var (flag, description) in flags)
            Find(flag).Description = description ?? Find(flag).Description;
        command.SetAction(async parsed =>
        {
            var start = new Plan { Seed = parsed.GetValue(seed) ?? 1, World = WorldCatalog.Lockstep };
            start = start with { System = parsed.GetValue(system) ?? start.System };
            var written = withDefaults(options.Aggregate(start, (plan, each) => each.Apply(parsed, plan)));
            var resolved = ResolvedPlan.Resolve(written, PlanOrigin.CommandLine);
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

    private static Argument<string?> AddSystemArgument(Command command)
    {
        var system = new Argument<string?>("system")
        {
            HelpName = "SYSTEM",
            Arity = ArgumentArity.ZeroOrOne,
            Description = $"A target file, or a shipped system: {string.Join(", ", SystemCatalog.Names)}. "
                + $"NAME@VERSION or NAME@/path/to/program chooses its program. Default: {Plan.ReferenceSystem}.",
        };
        command.Add(system);
        command.Validators.Add(result =>
        {
            if (result.GetResult(system)?.Tokens is not [{ Value: var name }])
                return;

            // The parser takes any word that it does not know for the argument, also a misspelt flag.
            if (name.StartsWith('-'))
            {
                var hint = Typing.Meant(name, command) is { } meant ? $"; did you mean {meant}?" : "";
                result.AddError($"'{name}' is not a flag of {command.Name}{hint}");
            }
            else if (result.GetResult("--system")?.Tokens is [.., { Value: var other }] && other != name)
            {
                result.AddError($"two systems are named, '{name}' and --system '{other}': give one");
            }
        });
        return system;
    }
}
