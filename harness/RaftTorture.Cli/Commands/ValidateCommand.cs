using System.CommandLine;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Cli.Help;
using RaftTorture.Cli.Progress;
using RaftTorture.Engine.Methods;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture validate</c>: all methods within one budget, and one answer.</summary>
public sealed class ValidateCommand
{
    internal const string MethodCommand = "validate-case";

    private readonly Option<int> _budget = new("--budget")
    {
        HelpName = "MIN",
        Description = $"Minutes for everything. From {Validation.MinutesForPoints} minutes on, it also crashes nodes at each flush. "
            + $"Default: {Validation.DefaultMinutes}.",
        DefaultValueFactory = _ => Validation.DefaultMinutes,
    };

    private readonly Option<long?> _seed = new("--seed")
    {
        HelpName = "N",
        Description = "The first seed. Default: the next after the last validation, whose findings are then tried again.",
    };

    private readonly Option<bool> _stops = new(Validation.StopFlag) { Description = "End at the first finding." };
    private readonly ValidationOptions _options = new();

    public static Command Create()
    {
        var flags = new ValidateCommand();
        var common = flags._options.Campaign;
        common.Jobs.Description = "At most so many methods at once, and so many clusters within rules or fuzz. "
            + "Default: one of these two, beside a run in real time for every two processors, if memory allows.";
        var command = new DocumentedCommand(
            "validate",
            "Test a Raft against the rules of the paper and under faults, and give one answer. "
            + "After an interruption, the same command resumes.")
        {
            flags._options.System,
            new Example("raft-torture validate my-raft.yaml", "Tests your own system for ten minutes."),
            new Example("raft-torture validate etcd --budget 240", "Tests etcd for four hours; as root also with power cuts."),
            { "Options", flags._budget, flags._stops, flags._seed, common.Jobs, common.Store },
        };
        flags._options.AddFlagsOfRun(command);
        command.Add("As a campaign", common.Out, common.Trend, common.Part, common.DefersVerdict);
        command.SetAction(flags.RunAsync);
        return command;
    }

    /// <summary>The command that runs one case in a process of its own. Nobody types it.</summary>
    internal static Command CreateMethod()
    {
        var path = new Argument<string>("directory");
        var command = new Command(MethodCommand, "Run the case of a validation that a directory holds.") { path };
        command.Hidden = true;
        command.SetAction(async parsed =>
        {
            var files = RunDirectory.Open(parsed.GetRequiredValue(path));
            var method = MethodRun.Open(files) ?? throw new PlanException($"{files.Path} is not the directory of a case");
            var resolved = ResolvedPlan.Resolve(PlanYaml.Parse(YamlFile.Read(files.Plan), files.Plan), PlanOrigin.File);
            WorldSelector.Enter(resolved);
            using var interrupt = new Interrupt();
            var problems = new RunProblems(parsed.InvocationConfiguration.Error);
            method.Program = OwnProgram.Command();
            var run = problems.TestRunOf(resolved.Plan, () => files) with { System = resolved.System, WritesReport = _ => true };
            await method.RunAsync(run, interrupt.Token);
            return problems.ExitCodeOf(Validity.Valid);
        });
        return command;
    }

    private Task<int> RunAsync(ParseResult parsed)
    {
        var validation = _options.Prepare(parsed, parsed.GetValue(_budget), parsed.GetValue(_stops) ? [Validation.StopFlag] : []);
        var plan = parsed.GetValue(_seed) is { } seed ? validation.Plan with { FirstSeed = seed } : validation.Plan;
        return _options.RunAsync(parsed, validation with { Plan = plan });
    }
}
