using RaftTorture.Campaigns;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture validate</c>, which runs the suite and a search, and gives one verdict.</summary>
public sealed class ValidateCommand
{
    internal const string MethodCommand = "validate-case", TrendCommand = "check-trend";

    private readonly Flag<double?> _budget = new(
        "--budget", "MIN",
        $"A hard time limit in minutes. Default: the suite runs to its end, and the search until minute {Validation.DefaultMinutes}.");

    private readonly Flag _isQuick = new("--quick", "Run only the suite, which is all that a valid verdict needs.");

    private readonly Flag<long?> _seed = new(
        "--seed", "N", "The first seed. Default: continue after the last validation's seeds.");

    private readonly Option<bool> _stops = new(Validation.StopFlag) { Description = "Stop at the first finding." };
    private readonly ValidationOptions _options = new();

    public static Command Create()
    {
        var flags = new ValidateCommand();
        var common = flags._options.Campaign;
        common.Jobs.Description = "The maximum number of parallel jobs, and of clusters within `rules` or `fuzz`. "
            + "Default: `rules` or `fuzz`, plus one real-time test per two CPUs, as far as memory allows.";
        var command = new DocumentedCommand(
            "validate",
            "Test a Raft implementation against the rules of the paper and under faults, and write one report. After an interruption, "
            + "run the same command again to resume.")
        {
            flags._options.System,
            new Example("raft-torture validate my-raft.yaml", "Tests your own system for ten minutes or more."),
            new Example("raft-torture validate etcd --budget 240", "Tests etcd for four hours. As root, it also simulates power cuts."),
            { "Options", flags._isQuick, flags._budget, flags._options.Baseline, flags._stops, flags._seed, common.Jobs, common.Store },
        };
        flags._options.AddFlagsOfRun(command);
        command.Add("Results and sharding", common.Out, common.Trend, common.Part, common.DefersVerdict);
        command.SetAction(flags.RunAsync);
        return command;
    }

    /// <summary>Creates the hidden command that runs one case in a child process.</summary>
    internal static Command CreateMethod()
    {
        var path = new Argument<string>("directory");
        var command = new Command(MethodCommand, "Run the validation case that is stored in a directory.")
        {
            Arguments = { path },
            Hidden = true,
        };
        command.SetAction(async parsed =>
        {
            var files = RunDirectory.Open(parsed.GetRequiredValue(path));
            var method = MethodRun.Open(files) ?? throw new PlanException($"{files.Path} is not the directory of a case");
            var resolved = ResolvedPlan.Resolve(PlanYaml.Parse(YamlFile.Read(files.Plan), files.Plan), PlanOrigin.File);
            WorldSelector.Enter(resolved);
            using var interrupt = new Interrupt();
            var problems = new RunProblems(parsed.Error);
            var run = problems.TestRunOf(resolved.Plan, () => files) with { System = resolved.System, WritesReport = _ => true };
            await method.RunAsync(run, interrupt.Token);
            return problems.ExitCodeOf(Validity.Valid);
        });
        return command;
    }

    /// <summary>Creates the hidden command with which the GitHub action finds out whether its cached trend can be read.</summary>
    internal static Command CreateTrendCheck()
    {
        var path = new Argument<string>("file");
        var command = new Command(TrendCommand, "Refuse a trend file that is damaged.") { Arguments = { path }, Hidden = true };
        command.SetAction(parsed => { TrendFile.Read(parsed.GetRequiredValue(path)); });
        return command;
    }

    private Task<int> RunAsync(ParseResult parsed)
    {
        var validation = _options.Prepare(parsed, parsed.GetValue(_budget), parsed.GetValue(_stops) ? [Validation.StopFlag] : []);
        var plan = parsed.GetValue(_seed) is { } seed ? validation.Plan with { FirstSeed = seed } : validation.Plan;
        return _options.RunAsync(parsed, validation with { Plan = plan with { IsQuick = parsed.GetValue(_isQuick) } });
    }
}
