using RaftTorture.Cli.Progress;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;

namespace RaftTorture.Cli.Commands;

/// <summary>
/// <c>raft-torture rules</c> and <c>fuzz</c>, the two commands that test in lockstep. <c>run --world lockstep</c> is an alias for both.
/// </summary>
internal static class SweepCommands
{
    public static Command CreateRules()
    {
        var command = new DocumentedCommand(
            "rules", "Test an unmodified binary against the rules of the Raft paper. Each rule has a scenario that runs in lockstep: "
                + "the harness controls every message and clock.")
        {
            new Example("raft-torture rules my-raft.yaml", "Tests all rules, within five minutes."),
            new Example("raft-torture rules --mutant E01 --rule durable-vote", "Finds the bug in a mutant that does not persist its vote."),
        };
        return Complete(
            command, "The seed for the values that clients write.", plan => plan,
            ("--rule", null), ("--trial", null), ("--after-rule", null), ("--time-limit", "The total time limit in seconds. Default: 290."),
            ("--node-count", "The maximum cluster size. Most scenarios need 3 nodes. Default: 5."));
    }

    public static Command CreateFuzz()
    {
        var command = new DocumentedCommand(
            "fuzz", "Inject faults at each step of activities such as snapshots, restarts and membership changes, "
                + "for as long as the time limit allows.")
        {
            new Example("raft-torture fuzz my-raft.yaml", "Searches for three minutes."),
            new Example("raft-torture fuzz --mutant S03 --activity install-snapshot",
                "Finds the snapshot bug in a mutant of the reference node."),
        };
        return Complete(
            command, "The seed for the order of the tests and for the random fault sequences.",
            plan => plan.IsFuzz ? plan : plan with { Activities = [Activity.Any] },
            ("--activity", $"The activities to fuzz, separated by commas: {string.Join(", ", Activity.Names)}. Default: all."),
            ("--episode", $"Run only this episode (one activity with its faults), and keep its files: '{Episode.Example}'. Repeatable."),
            ("--time-limit", "The total time limit in seconds. Default: 175."));
    }

    /// <summary>Adds the options that both commands have, and the action.</summary>
    /// <param name="withDefaults">Fills in the command's defaults in the plan that the flags describe.</param>
    /// <param name="own">The flags of <c>run</c> that only this command has, each with its own description or null.</param>
    private static DocumentedCommand Complete(
        DocumentedCommand command, string seedDescription, Func<Plan, Plan> withDefaults, params (string Flag, string? Description)[] own)
    {
        (string Flag, string? Description)[] flags =
        [
            .. own, ("--system", "The same as SYSTEM."), ("--system-option", null), ("--nodes", null), ("--node-arg", null),
            ("--mutant", null), ("--snapshot-threshold", null), ("--liveness-limit", null), ("--ext4-defaults", null),
            ("--write-back", null), ("--scheduler", null), ("--stop-at-violation", "Stop at the first finding."),
        ];
        var options = PlanOptions.Only([.. flags.Select(each => each.Flag)]);
        var seed = new Flag<long?>("--seed", "N", $"{seedDescription} Default: 1.");
        var (store, jobs) = (CommonOptions.Store(), CommonOptions.Jobs());
        jobs.Description = "The maximum number of parallel clusters. Default: the number of CPUs plus two, if memory allows.";
        var nodeBinary = CommonOptions.NodeBinary();
        var system = AddSystemArgument(command);
        command.Add("Options", flags.Select(each => Find(each.Flag)));
        command.Add("Options", jobs, seed, store, nodeBinary);
        foreach (var (flag, description) in flags)
            Find(flag).Description = description ?? Find(flag).Description;
        command.SetAction(async parsed =>
        {
            var start = new Plan { Seed = parsed.GetValue(seed) ?? 1, World = WorldCatalog.Lockstep };
            start = start with { System = parsed.GetValue(system) ?? start.System };
            var written = withDefaults(options.Apply(parsed, start));
            var resolved = ResolvedPlan.Resolve(written, PlanOrigin.CommandLine);
            WorldSelector.Enter(resolved);
            var problems = new RunProblems(parsed.Error);
            var run = problems.TestRunOf(resolved.Plan, parsed.GetRequiredValue(store)) with
            {
                System = resolved.System,
                Programs = new NodeProgramOptions(parsed.GetValue(nodeBinary)),
                WritesReport = _ => true,
            };
            using var interrupt = new Interrupt();
            var console = Terminal.Open(parsed.Output);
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
            Description = $"A target file, or a built-in system: {string.Join(", ", SystemCatalog.Names)}. "
                + $"NAME@VERSION or NAME@/path/to/program selects the binary. Default: {Plan.ReferenceSystem}.",
        };
        command.Add(system);
        command.Validators.Add(result =>
        {
            if (result.GetResult(system)?.Tokens is not [{ Value: var name }])
                return;

            // The parser takes any unknown word as the argument, even a misspelt flag.
            if (name.StartsWith('-'))
            {
                var hint = Typing.Meant(name, command) is { } meant ? $"; did you mean {meant}?" : "";
                result.AddError($"'{name}' is not a flag of {command.Name}{hint}");
            }
            else if (result.GetResult("--system")?.Tokens is [.., { Value: var other }] && other != name)
            {
                result.AddError($"two systems are named, '{name}' and --system '{other}': give only one");
            }
        });
        return system;
    }
}
