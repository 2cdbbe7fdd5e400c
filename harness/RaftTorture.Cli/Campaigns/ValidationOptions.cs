using System.Diagnostics;
using RaftTorture.Campaigns;
using RaftTorture.Cli.Commands;
using RaftTorture.Cli.Progress;
using RaftTorture.Docker;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Methods;
using RaftTorture.Reporting.Markup;
using RaftTorture.Running;
using RaftTorture.Systems;
using RaftTorture.Worlds.Lockstep;

namespace RaftTorture.Cli.Campaigns;

/// <summary>
/// The code that <c>validate</c> and <c>retest</c> share: the flags that describe the system, and running the cases with a progress line.
/// </summary>
internal sealed class ValidationOptions
{
    private const string SystemHeading = "The system", RunHeading = "Real-time tests";

    /// <summary>The flags that are passed on to <c>run</c>, each with its own help text, or with null to keep that of <c>run</c>.</summary>
    private static readonly (string Heading, string Flag, string? Description)[] PassedOn =
    [
        (SystemHeading, "--system-option", null), (SystemHeading, "--node-arg", null), (SystemHeading, "--snapshot-threshold", null),
        (SystemHeading, "--liveness-limit", null), (SystemHeading, "--mutant", null),
        (RunHeading, "--node-count", "The number of nodes. Default: 5, 3 and 4 in turn."),
        (RunHeading, "--workload", "The client workload."),
        (RunHeading, "--rate", null), (RunHeading, "--timeout", null), (RunHeading, "--min-ok", null),
        (RunHeading, "--world", "Where the nodes run: netns, docker or local. Default: the same as for `run`."),
    ];

    private readonly List<Option> _passedOn = [];

    public Argument<string> System { get; } = new("system")
    {
        HelpName = "SYSTEM",
        Description = $"A target file, or a built-in system: {string.Join(", ", SystemCatalog.Names)}.",
    };

    public CampaignOptions Campaign { get; } = new();

    public Flag<string?> Baseline { get; } = new(
        "--baseline", "VERSION",
        "Fail only on regressions: replay each failing test on this older build, and accept the bugs that it has too. "
        + "VERSION is a folder with a second checkout, the path of a program, a version or an image tag.");

    public void AddFlagsOfRun(DocumentedCommand command)
    {
        var all = PlanOptions.Create().ToDictionary(each => each.Option.Name, each => each.Option);
        foreach (var (heading, flag, description) in PassedOn)
        {
            all[flag].Description = description ?? all[flag].Description;
            command.Add(heading, all[flag]);
            _passedOn.Add(all[flag]);
        }
    }

    /// <summary>Reads the target file, and makes the plan of its validation.</summary>
    /// <exception cref="PlanException">The target file or a flag is wrong.</exception>
    public PreparedValidation Prepare(ParseResult parsed, double? minutes, params string[] moreFlags)
    {
        var (system, baseline) = (parsed.GetRequiredValue(System), parsed.GetValue(Baseline));
        string[] flags =
        [
            .. _passedOn.SelectMany(option => (parsed.GetResult(option)?.Tokens ?? []).Select(token => $"{option.Name}={token.Value}")),
            .. moreFlags,
        ];
        var (olderRun, older) = baseline is null ? default : Resolve(WithBaseline(system, baseline), flags, parsed, baseline: null);
        var (run, subject) = Resolve(system, flags, parsed, older);
        var plan = subject.CreateCampaign(system, minutes) with
        {
            RunFlags = [.. flags],
            Baseline = baseline is null ? null : new(baseline, null),
        };
        return new(run, subject, plan) { Baseline = olderRun };
    }

    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(ParseResult parsed, PreparedValidation validation, bool usesTrend = true)
    {
        var (run, subject, plan) = validation;
        if (string.Join('\n', plan.Problems()) is { Length: > 0 } problems)
            throw new PlanException(problems);
        var machineWarnings = subject.WhyNoLockstep is null ? LockstepWorld.MachineWarnings : [];
        foreach (var warning in machineWarnings.Concat(run.Notes).Concat(run.System?.Warnings ?? []))
            parsed.Warn(warning);

        // A night must not find out only at its first failure that the baseline is missing.
        if (validation.Baseline is { World.HasContainers: false } older && older.System?.Installation(older.Plan) is { } installation)
            await installation.VerifyAsync(CancellationToken.None);
        if (validation.Baseline is { World.HasContainers: true } tagged)
        {
            // A tag may name another image tomorrow, and that image may lack today's open bugs.
            using var watch = await ImageWatch.OpenAsync(tagged.Plan, tagged.System, CancellationToken.None);
            subject.Baseline!.Images = watch.ImageIds;
        }

        var folder = ReproducerFiles.FolderOf(plan.Systems[0]);
        var saved = plan.IsRetest ? [] : ReproducerFiles.Read(folder, plan);
        if (saved is not [] && validation.Baseline?.System?.Checkout is { } checkout)
            plan = plan with { AddedReproducers = ReproducerFiles.FindAdded(folder, checkout.Locate(folder), plan) };
        using var images = run.World.HasContainers ? await ImageWatch.OpenAsync(run.Plan, run.System, CancellationToken.None) : null;
        subject.Images = images?.ImageIds ?? [];
        var surveying = Stopwatch.StartNew();
        return await Campaign.RunAsync(parsed, plan, isBisection: false, RunUntilLostAsync, IdentifyAsync, saved, usesTrend);

        async Task<(CampaignPlan, string?)> IdentifyAsync(CampaignPlan begun, CancellationToken interrupt) =>
            (await new BuildSurvey(StartAsync).IdentifyAsync(subject, begun, interrupt), subject.Fingerprint());

        async Task<bool> RunUntilLostAsync(CampaignDirectory directory, CancellationToken interrupt)
        {
            var lost = images?.Watchdog.Lost ?? CancellationToken.None;
            using var end = CancellationTokenSource.CreateLinkedTokenSource(interrupt, lost);
            await using var _ = lost.Register(() => parsed.Warn(images!.Watchdog.WhyLost!));
            return await RunCasesAsync(parsed, subject, directory, surveying.Elapsed, end.Token);
        }
    }

    private static (ResolvedPlan Run, ValidationSubject Subject) Resolve(
        string system, string[] flags, ParseResult parsed, ValidationSubject? baseline)
    {
        var written = RunCommand.Parse([.. CampaignDefaults.FlagsOf(system), .. flags]);
        var run = ResolvedPlan.Resolve(written, PlanOrigin.CommandLine);
        PlanValidation.Demand(run.Plan);
        if (run.World is { IsStepped: true } or { HasRemoteHosts: true } or { SpeaksMaelstrom: true })
            throw new PlanException(
                $"--world {run.World.Name} is not supported by {parsed.CommandResult.Command.Name}: choose netns, docker or local");
        return (run, SubjectOf(written, run, baseline));
    }

    /// <param name="written">The plan of the flags, without defaults.</param>
    public static ValidationSubject SubjectOf(Plan written, ResolvedPlan run, ValidationSubject? baseline = null) =>
        new(written, run.System, each => ResolvedPlan.Resolve(each, PlanOrigin.CommandLine, run.System).Plan) { Baseline = baseline };

    /// <summary>Returns the system with the baseline in place of its version, or of the newer of its two versions.</summary>
    private static string WithBaseline(string system, string version)
    {
        if (version is "" || version.Contains(','))
            throw new PlanException($"--baseline must be one version, image tag or path, not '{version}'");
        if (SystemName.IsPath(version) && !Path.Exists(version))
            throw new PlanException($"the baseline '{version}' does not exist: build it first, or correct --baseline");
        var name = SystemName.Parse(system);
        return $"{name with { Versions = [.. name.Versions.SkipLast(1), version] }}";
    }

    /// <summary>Runs a method in a child process. If that fails, its log gets the whole error, because a bug report needs it.</summary>
    public static async Task<string?> StartAsync(Plan plan, RunDirectory files, CancellationToken interrupt)
    {
        var child = await ChildRun.RunAsync([.. OwnProgram.Command(), ValidateCommand.MethodCommand, files.Path], interrupt);
        if (child.ExitCode == ExitCode.Valid)
            return null;
        await File.AppendAllTextAsync(files.Log, child.Errors, CancellationToken.None);
        return $"its process failed: {child.LastError}";
    }

    private async Task<bool> RunCasesAsync(
        ParseResult parsed, ValidationSubject subject, CampaignDirectory directory, TimeSpan spent, CancellationToken interrupt)
    {
        var (plan, maxJobs) = (directory.Identity.Plan, parsed.GetValue(Campaign.Jobs));
        var writer = Terminal.IsTerminal(parsed.Output) ? parsed.Output : parsed.Error;
        using var line = new ProgressLine(Terminal.Open(writer), TimeSpan.FromMinutes(1));
        var cases = new ValidationCases(subject, directory, StartAsync, maxJobs);
        var jobs = JobPool.For(plan.Worlds[0], maxJobs, _ => { });
        var shrinker = new RealCases(plan, directory, OwnProgram.Command(), CampaignDefaults.FlagsOf, jobs);
        var run = cases.CreateRun(forecast => line.Print(forecast.Lines(plan).Select(text => VisibleText.Of(text))), shrinker, spent);
        var running = Task.Run(() => run.RunAsync(interrupt), CancellationToken.None);
        var progress = new ValidationProgress(cases.ProgressOf);
        while (!await running.EndsWithinAsync(TimeSpan.FromSeconds(0.5)))
        {
            var (text, state) = progress.Describe(run.Elapsed, run.SoFar, run.Running);
            line.Show(VisibleText.Of(text), state);
        }

        return await running;
    }
}

/// <param name="Run">The plan of its real-time runs, and the system.</param>
internal sealed record PreparedValidation(ResolvedPlan Run, ValidationSubject Subject, CampaignPlan Plan)
{
    /// <summary>The same for the baseline; null for none.</summary>
    public ResolvedPlan? Baseline { get; init; }
}
