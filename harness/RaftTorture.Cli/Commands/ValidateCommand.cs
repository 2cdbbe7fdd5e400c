using System.CommandLine;
using RaftTorture.Campaigns;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Cli.Help;
using RaftTorture.Cli.Progress;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Reporting.Markup;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture validate</c>: all methods within one budget, and one answer.</summary>
public sealed class ValidateCommand
{
    private const string SystemHeading = "The system", RunHeading = "Paced runs";

    /// <summary>The flags of <c>run</c> that it passes on, each with another description or null.</summary>
    private static readonly (string Heading, string Flag, string? Description)[] PassedOn =
    [
        (SystemHeading, "--system-option", null), (SystemHeading, "--node-arg", null), (SystemHeading, "--snapshot-threshold", null),
        (SystemHeading, "--liveness-limit", null), (SystemHeading, "--mutant", null),
        (RunHeading, "--node-count", "The number of nodes. Default: 5, 3 and 4 in turn."),
        (RunHeading, "--workload", "What the clients do."),
        (RunHeading, "--rate", null), (RunHeading, "--timeout", null), (RunHeading, "--min-ok", null),
        (RunHeading, "--world", "Where they run: netns, docker or local. Default: as for run."),
    ];

    private readonly Argument<string> _system = new("system")
    {
        HelpName = "SYSTEM",
        Description = $"A target file, or a shipped system: {string.Join(", ", SystemCatalog.Names)}.",
    };

    private readonly Option<int> _budget = new("--budget")
    {
        HelpName = "MIN",
        Description =
            $"Minutes for everything. From {Validation.MinutesForPoints} on, points has a share. Default: {Validation.DefaultMinutes}.",
        DefaultValueFactory = _ => Validation.DefaultMinutes,
    };

    private readonly Option<long?> _seed = new("--seed")
    {
        HelpName = "N",
        Description = "The first seed. Default: the next after the last validation, whose findings are then tried again.",
    };

    private readonly Option<bool> _stops = new(Validation.StopFlag) { Description = "End at the first finding." };
    private readonly CampaignOptions _options = new();
    private readonly List<Option> _passedOn = [];

    public static Command Create()
    {
        var flags = new ValidateCommand();
        var common = flags._options;
        var command = new DocumentedCommand(
            "validate", "Test a Raft by rules, fuzz and paced runs, and give one answer. After an interruption, the same command resumes.")
        {
            flags._system,
            new Example("raft-torture validate my-raft.yaml", "Tests your own system for ten minutes."),
            new Example("raft-torture validate etcd --budget 240", "Tests etcd for four hours; as root also with power cuts."),
            { "Options", flags._budget, flags._stops, flags._seed, common.Jobs, common.Store },
        };
        var all = PlanOptions.Create().ToDictionary(each => each.Option.Name, each => each.Option);
        foreach (var (heading, flag, description) in PassedOn)
        {
            all[flag].Description = description ?? all[flag].Description;
            command.Add(heading, all[flag]);
            flags._passedOn.Add(all[flag]);
        }

        command.Add("As a campaign", common.Out, common.Trend, common.Part, common.DefersVerdict);
        command.SetAction(flags.RunAsync);
        return command;
    }

    private Task<int> RunAsync(ParseResult parsed)
    {
        var system = parsed.GetRequiredValue(_system);
        string[] flags =
        [
            .. _passedOn.SelectMany(option => (parsed.GetResult(option)?.Tokens ?? []).Select(token => $"{option.Name}={token.Value}")),
            .. parsed.GetValue(_stops) ? [Validation.StopFlag] : Array.Empty<string>(),
        ];
        var run = RunCommand.Resolve([.. CampaignDefaults.FlagsOf(system), .. flags]);
        PlanValidation.Demand(run.Plan);
        if (run.World is { IsStepped: true } or { HasRemoteHosts: true } or { SpeaksMaelstrom: true })
            throw new PlanException($"--world {run.World.Name} is not for validate: choose netns, docker or local");
        var methods = Enum.GetValues<Method>().Where(method => method != Method.Check || run.System is not null);
        var name = Plan.UsualName(system, "validate");
        var plan = Validation.Create(name, system, run.Plan.World, parsed.GetValue(_budget), methods) with { RunFlags = [.. flags] };
        plan = parsed.GetValue(_seed) is { } seed ? plan with { FirstSeed = seed } : plan;
        if (string.Join('\n', plan.Problems()) is { Length: > 0 } problems)
            throw new PlanException(problems);
        foreach (var warning in run.Notes.AddRange(run.System?.Warnings ?? []))
            Failure.Say(warning, parsed.InvocationConfiguration.Error);
        return _options.RunAsync(parsed, plan, isBisection: false, (directory, interrupt) => RunCasesAsync(parsed, directory, interrupt));
    }

    private async Task<bool> RunCasesAsync(ParseResult parsed, CampaignDirectory directory, CancellationToken interrupt)
    {
        var (plan, maxJobs) = (directory.Identity.Plan, parsed.GetValue(_options.Jobs));
        var jobs = JobPool.For(plan.Worlds[0], maxJobs, _ => { });
        var cases = new ValidationCases(plan, directory, OwnProgram.Command(), CampaignDefaults.FlagsOf, jobs, maxJobs);
        var run = new ValidationRun(directory, cases);
        var (output, error) = (parsed.InvocationConfiguration.Output, parsed.InvocationConfiguration.Error);
        using var line = new ProgressLine(Terminal.Open(Terminal.IsTerminal(output) ? output : error), TimeSpan.FromMinutes(1));
        var running = Task.Run(() => run.RunAsync(interrupt), CancellationToken.None);
        while (await Task.WhenAny(running, Task.Delay(TimeSpan.FromSeconds(0.5), CancellationToken.None)) != running)
        {
            var sweep = cases.SweepProgress;
            var found = string.Join(", ", run.Findings.Select(finding => finding.Id).Union(sweep.Skip(1)));
            var doing = run.Current is not { Method: { } method } current ? "shrinking"
                : current.Known is not null ? "a known finding"
                : method == Method.Run ? $"run, seed {current.Seed}"
                : method.Word();
            var state = $"{(found == "" ? "" : $"found {found}; ")}{doing}";
            var time = $"{(int)run.Elapsed.TotalMinutes}:{run.Elapsed.Seconds:00} of {plan.BudgetMinutes}:00";
            line.Show(VisibleText.Of($"{time}  {state}{(sweep.Count > 0 ? $": {sweep[0]}" : "")}"), state);
        }

        return await running;
    }
}
