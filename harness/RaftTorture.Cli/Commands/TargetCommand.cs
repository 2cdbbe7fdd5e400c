using RaftTorture.Campaigns;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Docker.Compose;
using RaftTorture.Engine.Methods;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture target</c>: writes a file that describes a system, and tests such a file.</summary>
internal static class TargetCommand
{
    public static Command Create() =>
        new DocumentedCommand("target",
            "Create and check a target file, which describes your Raft to the harness.") { New(), Check(), List() };

    private static DocumentedCommand New()
    {
        var path = new Argument<string>("file") { Description = "The file to write. Default: my-raft.yaml.", DefaultValueFactory = _ => "my-raft.yaml" };
        var from = new Flag<string?>(
            "--from", "NAME",
            $"Copy a built-in target file, and the files that belong to it: {string.Join(", ", TargetSkeleton.Systems)}.");
        var compose = new Flag<string[]>(
            "--compose", "FILE",
            "Start from a Compose file whose services are the nodes; repeat it for overlays. Add --from if they run a built-in system.");
        var command = new DocumentedCommand("new", "Write a target file to start from, and its schema for editors.")
        {
            path,
            new Example("raft-torture target new my-raft.yaml", "Writes my-raft.yaml, with comments that explain every field."),
            new Example("raft-torture target new my-nats.yaml --from nats", "Copies the target file for NATS."),
            new Example("raft-torture target new --compose compose.yaml", "Describes the cluster of a Compose file."),
            { "Options", from, compose },
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var (file, system) = (parsed.GetRequiredValue(path), parsed.GetValue(from));
            var text = system is null ? TargetSkeleton.Text : TargetSkeleton.TextOf(system);
            string[] guess = [];
            if (parsed.GetValue(compose) is [_, ..] named)
                (text, guess) = await ComposeTarget.WriteAsync(named, file, system, cancellation);
            var written = string.Join(", ", WriteNew(file, system, text));
            var check = $"{OwnProgram.Name} target check {RepeatCommand.Quoted(file)}";
            var next = system is null ? $"Fill it in, then run `{check}`." : $"Test it with `{check}`.";
            parsed.Output.WriteLines([.. guess, $"Wrote {written}. {next}"]);
            return ExitCode.Valid;
        });
        return command;
    }

    /// <summary>
    /// Writes the target file and the files that belong to it. Writes nothing if that would overwrite one of the user's files.
    /// </summary>
    /// <returns>The target file, and the files that belong to it.</returns>
    /// <param name="system">The system whose other files are copied; null for none.</param>
    private static string[] WriteNew(string file, string? system, string text)
    {
        if (Path.Exists(file))
            throw new PlanException($"{file} already exists: give another name");
        var folder = Path.GetDirectoryName(file) ?? "";
        var copies = (system is null ? [] : ShippedFiles.FilesOf(system))
            .Select(source => (Source: source, Copy: Path.Combine(folder, Path.GetFileName(source))))
            .Where(each => !File.Exists(each.Copy) || !File.ReadAllBytes(each.Copy).SequenceEqual(File.ReadAllBytes(each.Source)))
            .ToArray();
        if (copies.FirstOrDefault(each => Path.Exists(each.Copy)).Copy is { } taken)
            throw new PlanException($"{taken} already exists, and differs from the shipped one: give a file in another folder");

        Directory.CreateDirectory(Path.GetFullPath(Path.Combine(folder, ".")));
        foreach (var (source, copy) in copies)
            File.WriteAllBytes(copy, File.ReadAllBytes(source));
        var schema = SchemaCommand.PathOf("target");
        if (!Path.Exists(Path.Combine(folder, Path.GetFileName(schema))))
            File.WriteAllText(Path.Combine(folder, Path.GetFileName(schema)), File.ReadAllText(schema));
        File.WriteAllText(file, $"# yaml-language-server: $schema=./{Path.GetFileName(schema)}\n{text}");
        return [file, .. copies.Select(each => each.Copy)];
    }

    private static DocumentedCommand List()
    {
        var command = new DocumentedCommand("list", "List the built-in systems, and show which are installed.")
        {
            new Example("raft-torture target list", "Prints each system with its version, or with the command that installs it."),
        };
        command.Working = "asking the systems for their versions";
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var rows = await Task.WhenAll(SystemCatalog.Names.Select(async name => (name, await StateOfAsync(name, cancellationToken))));
            new HelpPage(parsed.Output, Terminal.WidthOf(parsed.Output)).WriteList("Systems", rows);
            parsed.Output.WriteLines("", $"Test one: {OwnProgram.Name} validate tiny-raft");
            return ExitCode.Valid;
        });
        return command;
    }

    private static async Task<string> StateOfAsync(string name, CancellationToken cancellationToken)
    {
        var plan = DescriptionCheck.DefaultPlan with { System = name };
        if (SystemCatalog.Find(plan) is not { } system)
            return "ready: the included node";
        try
        {
            return VisibleText.Of($"ready: {await system.VerifyInstalledAsync(plan, cancellationToken)}");
        }
        catch (ClusterException)
        {
            return VisibleText.Of($"not installed: {OwnProgram.InHints(system.Installation(plan)?.Hint ?? "")}");
        }
    }

    private static DocumentedCommand Check()
    {
        var path = new Argument<string>("file")
        {
            Description = $"A target file, or a built-in system: {string.Join(", ", SystemCatalog.Names)}.",
        };
        var world = new Flag<string?>(
            "--world", "NAME", "Where the nodes run: netns, docker, ssh, local. Default: netns; docker for an image or a Compose file.");
        var logs = new Flag<string?>(
            "--logs", "DIR",
            "Keep the logs of a failure or a remark in a new folder below DIR. Default: the directory for temporary files.");
        var options = PlanOptions.Only("--system-option", "--node-arg", "--snapshot-threshold");
        var hosts = PlanOptions.CreateForHosts();
        var command = new DocumentedCommand("check", "Try each operation and command on a cluster, and forecast what can be tested.")
        {
            path,
            new Example("raft-torture target check my-raft.yaml", "Tests my-raft.yaml in network namespaces."),
            { "Options", [world, logs, .. options.Select(each => each.Option)] },
            hosts,
        };
        command.SetAction(async parsed =>
        {
            var plan = DescriptionCheck.DefaultPlan with { System = parsed.GetRequiredValue(path), World = WorldCatalog.Netns };
            plan = options.Apply(parsed, plan);
            var system = SystemCatalog.FindToCheck(plan);
            if (system is { NeedsImages: true })
                plan = plan with { Nodes = system.ComposeNodes ?? plan.Nodes, World = WorldCatalog.Docker };
            plan = hosts.Apply(parsed, plan with { World = parsed.GetValue(world) ?? plan.World });
            WorldSelector.Enter(ResolvedPlan.Resolve(plan, PlanOrigin.CommandLine, system));
            using var interrupt = new Interrupt();
            var problems = new RunProblems(parsed.Error);
            var directory = new Lazy<RunDirectory>(() => parsed.GetValue(logs) is { } folder
                ? RunDirectory.At(Path.Combine(folder, $"check-{Guid.NewGuid():N}"))
                : RunDirectory.CreateTemporary("raft-torture-target-"));
            var run = problems.TestRunOf(plan, () => directory.Value) with { System = SystemCatalog.FindToCheck(plan) };
            return problems.ExitCodeOf(await TestAsync(run, directory, parsed.Output, interrupt.Token));
        });
        return command;
    }

    private static async Task<Validity> TestAsync(
        TestRun template, Lazy<RunDirectory> directory, TextWriter output, CancellationToken interrupt)
    {
        var (plan, check, isRight) = (template.Plan, new DescriptionCheck(template, output.WriteLine), false);
        try
        {
            await check.RunAsync(interrupt);
            var isDefaultWorld = plan.World == (template.System is { NeedsImages: true } ? WorldCatalog.Docker : WorldCatalog.Netns);
            var isDescribedWell = check.WrongSteps.All(step => step.Meaning > StepMeaning.Doubt);
            var forecast = isDefaultWorld && isDescribedWell ? await ForecastAsync(template, directory.Value, output, interrupt) : null;
            var isLockstepBroken = forecast is { IsBroken: true } && template.System?.Expected?.Gaps.ContainsKey("rules") is not true;
            var wrong = check.WrongSteps.Count();
            isRight = wrong == 0 && !isLockstepBroken && forecast?.Failure is null;
            var run = $"{OwnProgram.Name} run --system {RepeatCommand.Quoted(plan.System)} --world {plan.World}"
                + (plan.Traits().HasRemoteHosts ? $" --nodes {RepeatCommand.Quoted(string.Join(',', plan.Nodes))}" : "");
            var next = isDefaultWorld ? $"{OwnProgram.Name} validate {RepeatCommand.Quoted(plan.System)}" : run;
            var failed = $"{English.Count(wrong, "check")} failed.";
            if (wrong > 0)
            {
                var advice = isDescribedWell
                    ? $"The target file works, so this is most likely a bug in the system. Test the rest with `{next}`."
                    : $"Correct {plan.System}, or the system.";
                output.WriteLine(check.HasProposal ? $"Paste that into {plan.System}, and check it again." : $"{failed} {advice}");
                return Validity.Invalid;
            }

            output.WriteLine(forecast?.WhyNoLockstep is null
                ? $"The target file works. Test the system with `{next}`."
                : $"The system runs only in real time, so `{next}` cannot test its rules.");
            return isLockstepBroken ? Validity.Unknown : Validity.Valid;
        }
        finally
        {
            if (isRight && !check.HasRemark)
                Directory.Delete(directory.Value.Path, recursive: true);
            else if (directory.IsValueCreated)
                output.WriteLine($"The node logs are in {Path.Combine(check.FailedRun ?? directory.Value.Path, "nodes")}.");
        }
    }

    /// <summary>Prints the forecast for a validation with the default budget.</summary>
    private static async Task<Forecast> ForecastAsync(TestRun check, RunDirectory directory, TextWriter output, CancellationToken interrupt)
    {
        var subject = ValidationOptions.SubjectOf(check.Plan, ResolvedPlan.Resolve(check.Plan, PlanOrigin.CommandLine));
        var plan = subject.CreateCampaign(check.Plan.System, minutes: null);
        var files = RunDirectory.At(Path.Combine(directory.Path, "forecast"));
        var forecast = await ForecastRun.StartAsync(subject, plan, files, ValidationOptions.StartAsync, jobs: null, interrupt);
        interrupt.ThrowIfCancellationRequested();
        output.WriteLines(forecast.Lines(plan));
        return forecast;
    }
}
