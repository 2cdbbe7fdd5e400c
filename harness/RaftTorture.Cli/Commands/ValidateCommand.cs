using System.CommandLine;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Cli.Help;
using RaftTorture.Cli.Progress;
using RaftTorture.Docker;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Methods;
using RaftTorture.Reporting.Markup;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture validate</c>: all methods within one budget, and one answer.</summary>
public sealed class ValidateCommand
{
    internal const string MethodCommand = "validate-case";

    private const string SystemHeading = "The system", RunHeading = "Runs in real time";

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
    private readonly CampaignOptions _options = new();
    private readonly List<Option> _passedOn = [];

    public static Command Create()
    {
        var flags = new ValidateCommand();
        var common = flags._options;
        common.Jobs.Description = "At most so many methods at once, and so many clusters within rules or fuzz. "
            + "Default: one of these two, beside a run in real time for every two processors.";
        var command = new DocumentedCommand(
            "validate",
            "Test a Raft against the rules of the paper and under faults, and give one answer. "
            + "After an interruption, the same command resumes.")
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

    private async Task<int> RunAsync(ParseResult parsed)
    {
        var system = parsed.GetRequiredValue(_system);
        string[] flags =
        [
            .. _passedOn.SelectMany(option => (parsed.GetResult(option)?.Tokens ?? []).Select(token => $"{option.Name}={token.Value}")),
            .. parsed.GetValue(_stops) ? [Validation.StopFlag] : Array.Empty<string>(),
        ];
        var written = RunCommand.Parse([.. CampaignDefaults.FlagsOf(system), .. flags]);
        var run = ResolvedPlan.Resolve(written, PlanOrigin.CommandLine);
        PlanValidation.Demand(run.Plan);
        if (run.World is { IsStepped: true } or { HasRemoteHosts: true } or { SpeaksMaelstrom: true })
            throw new PlanException($"--world {run.World.Name} is not for validate: choose netns, docker or local");
        var subject = new ValidationSubject(
            written, run.System, each => ResolvedPlan.Resolve(each, PlanOrigin.CommandLine, run.System).Plan);
        var plan = subject.CreateCampaign(system, parsed.GetValue(_budget)) with { RunFlags = [.. flags] };
        plan = parsed.GetValue(_seed) is { } seed ? plan with { FirstSeed = seed } : plan;
        if (string.Join('\n', plan.Problems()) is { Length: > 0 } problems)
            throw new PlanException(problems);
        foreach (var warning in run.Notes.AddRange(run.System?.Warnings ?? []))
            Failure.Say(warning, parsed.InvocationConfiguration.Error);
        using var images = run.World.HasContainers ? await ImageWatch.OpenAsync(run.Plan, run.System, CancellationToken.None) : null;
        return await _options.RunAsync(parsed, plan, isBisection: false, RunUntilLostAsync, subject.Fingerprint(images?.ImageIds ?? []));

        async Task<bool> RunUntilLostAsync(CampaignDirectory directory, CancellationToken interrupt)
        {
            var lost = images?.Watchdog.Lost ?? CancellationToken.None;
            using var end = CancellationTokenSource.CreateLinkedTokenSource(interrupt, lost);
            await using var _ = lost.Register(() => Failure.Say(images!.Watchdog.WhyLost!, parsed.InvocationConfiguration.Error));
            return await RunCasesAsync(parsed, subject, directory, end.Token);
        }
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

    private static async Task<string?> StartAsync(Plan plan, RunDirectory files, CancellationToken interrupt) =>
        await ChildRun.RunAsync([.. OwnProgram.Command(), MethodCommand, files.Path], interrupt) is { ExitCode: not ExitCode.Valid } child
            ? $"its process failed: {child.LastError}"
            : null;

    private async Task<bool> RunCasesAsync(
        ParseResult parsed, ValidationSubject subject, CampaignDirectory directory, CancellationToken interrupt)
    {
        var (plan, maxJobs) = (directory.Identity.Plan, parsed.GetValue(_options.Jobs));
        var cases = new ValidationCases(subject, directory, StartAsync, maxJobs)
        {
            Shrinker = new RealCases(
                plan, directory, OwnProgram.Command(), CampaignDefaults.FlagsOf, JobPool.For(plan.Worlds[0], maxJobs, _ => { })),
        };
        var run = new CampaignRun(plan, directory.Identity.Shard, directory, _ => cases, report: _ => { });
        var (output, error) = (parsed.InvocationConfiguration.Output, parsed.InvocationConfiguration.Error);
        using var line = new ProgressLine(Terminal.Open(Terminal.IsTerminal(output) ? output : error), TimeSpan.FromMinutes(1));
        var running = Task.Run(() => run.PlayAsync(interrupt), CancellationToken.None);
        string[] ids = []; // They are kept here, because a sweep that has just ended is not yet in the answer.
        while (await Task.WhenAny(running, Task.Delay(TimeSpan.FromSeconds(0.5), CancellationToken.None)) != running)
        {
            if (run.Schedule is not { Elapsed: var elapsed } schedule)
                continue;
            var sweep = run.Running.Select(cases.ProgressOf).FirstOrDefault(progress => progress is not null);
            ids = [.. ids.Union(schedule.Answer.Findings.Select(finding => finding.Id)).Union(sweep?.Findings ?? [])];
            var found = string.Join(", ", ids);
            var doing = run.Running.OrderByDescending(each => each.Method).Select(each =>
                each.Known is not null ? "a known finding"
                : each.Method == Method.Run ? $"run of seed {each.Seed}"
                : each.Method!.Value.Word());
            var state = $"{(found == "" ? "" : $"found {found}; ")}{string.Join(", ", doing.DefaultIfEmpty("finishing"))}";
            var time = $"{(int)elapsed.TotalMinutes}:{elapsed.Seconds:00} of {plan.BudgetMinutes}:00";
            line.Show(VisibleText.Of($"{time}  {state}{(sweep is var (counts, _) ? $": {counts}" : "")}"), state);
        }

        return await running;
    }
}
