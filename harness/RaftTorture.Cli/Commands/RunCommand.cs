using System.Collections.Concurrent;
using RaftTorture.Cli.Progress;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Engine.Jobs;
using RaftTorture.Systems.Reference;
using Spectre.Console;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture run</c>: tests a real cluster, once or several times. The exit code is the verdict.</summary>
internal static class RunCommand
{
    public static Command Create() => Create(new PlanArgumentParser());

    /// <summary>The plan that <c>run</c> would have with these arguments.</summary>
    /// <exception cref="PlanException">They are wrong.</exception>
    internal static ResolvedPlan Resolve(string[] arguments) => Read(arguments, (flags, parsed) => flags.Read(parsed, drawSeed: () => 0));

    /// <summary>The same without its defaults.</summary>
    /// <inheritdoc cref="Resolve" path="/exception"/>
    internal static Plan Parse(string[] arguments) => Read(arguments, (flags, parsed) => flags.ReadWritten(parsed, drawSeed: () => 0));

    private static T Read<T>(string[] arguments, Func<PlanArgumentParser, ParseResult, T> read)
    {
        var flags = new PlanArgumentParser();
        var command = Create(flags);
        var parsed = command.Parse(Typing.LastOfEach(arguments, command));
        return parsed.Errors is [var error, ..] ? throw new PlanException(error.Message) : read(flags, parsed);
    }

    private static DocumentedCommand Create(PlanArgumentParser flags)
    {
        var testCount = CommonOptions.WithDefault("--test-count", "N", "The number of runs, each with the next seed.", 1);
        var store = CommonOptions.Store();
        var jobs = CommonOptions.Jobs();
        var target = new Flag<string?>("--out", "DIR", "The directory of a single run. Default: a new one in the store.");
        var noReport = new Flag("--no-report", "Do not write report.html.");
        var details = new Flag("--details", "Also print each check, and each situation with its result.");
        var nodeBinary = CommonOptions.NodeBinary();
        var otherNodeBinary = new Flag<string?>(
            "--other-node-binary", "PATH", "A second version of the node. The fault `restart` then switches between the two.");
        var nodeImage = new Flag<string?>(
            "--node-image", "NAME",
            "Only with --world docker: an image of the node, whose entry point takes the node's arguments. "
            + "Default: built from the node's binary.");
        var otherNodeImage = new Flag<string?>(
            "--other-node-image", "NAME", "Only with --world docker: an image of a second version of the node.");
        var command = new DocumentedCommand("run", "Start a cluster, inject faults on a seeded schedule, and check whether the clients' history is linearizable.")
        {
            new Example("raft-torture run --system my-raft.yaml", "Tests your own system for a minute."),
            new Example("raft-torture run --mutant Q02 --time-limit 10", "Finds a known bug in the reference node."),
            new Example("raft-torture run --seed 42 --nemesis kill,partition --time-limit 20",
                "Injects only kills and partitions, for 20 seconds, on a repeatable schedule."),
            new Example("raft-torture run --plan store/latest/plan.yaml", "Repeats the last run."),
            new Example(
                "raft-torture test -w echo --bin ./my-node.py --time-limit 10",
                "Uses Maelstrom's defaults, such as no faults and 5 operations per second. They apply to `test` with --bin."),
        };
        command.Aliases.Add(PlanArgumentParser.MaelstromCommand);
        command.Add("Run", testCount, jobs, store, target, noReport, details);
        flags.AddTo(command);
        command.Add("Binaries of the reference node", nodeBinary, otherNodeBinary, nodeImage, otherNodeImage);
        command.ShowFirst(
            "Common options", "--system", "--world", "--node-count", "--workload", "--nemesis", "--time-limit", "--rate", "--seed",
            "--test-count", "--stop-at-violation", "--plan", "--store");
        command.SetAction(async parsed =>
        {
            var resolved = flags.Read(parsed, () => Random.Shared.NextInt64(1, 1_000_000_000));
            WorldSelector.Enter(resolved);
            var programs = new NodeProgramOptions(
                parsed.GetValue(nodeBinary), parsed.GetValue(otherNodeBinary), parsed.GetValue(nodeImage), parsed.GetValue(otherNodeImage));
            var plan = resolved.Plan with { HasOtherVersion = programs.HasOther || resolved.System?.Other is not null };
            var problems = new RunProblems(parsed.Error);
            var run = problems.TestRunOf(plan, parsed.GetRequiredValue(store)) with
            {
                System = resolved.System,
                Programs = programs,
                WritesReport = _ => !parsed.GetValue(noReport),
            };
            var count = parsed.GetValue(testCount);
            if (count < 1)
                throw new PlanException($"--test-count {count} runs nothing: give 1 or more");
            if (parsed.GetValue(target) is { } path)
            {
                run = count == 1
                    ? run with { CreateDirectory = () => RunDirectory.At(path) }
                    : throw new PlanException("--out is the directory of one run: use --store with --test-count");
                RunDirectory.DemandNoRun(path);
                ArtifactWriter.DemandRoom(path, plan, withReport: !parsed.GetValue(noReport));
            }

            var console = Terminal.Open(parsed.Output);
            var pool = JobPool.For(plan.World, count == 1 ? 1 : parsed.GetValue(jobs), console.Profile.Out.Writer.WriteLine);
            console.Profile.Out.Writer.WriteLines(resolved.Notes);
            var trials = count == 1 ? parsed.GetValue(jobs) : null;
            return await RunBatchAsync(run, count, pool, trials, console, problems, parsed.GetValue(details));
        });
        return command;
    }

    /// <summary>A run that cannot be completed does not end the batch, and does not hide what other runs found.</summary>
    /// <param name="trials">How many trials of a sweep run at once; null for its default.</param>
    private static async Task<int> RunBatchAsync(
        TestRun first, int testCount, JobPool jobs, int? trials, IAnsiConsole console, RunProblems problems, bool hasDetails)
    {
        using var interrupt = new Interrupt();
        var codes = new List<int>();
        var seeds = Enumerable.Range(0, testCount)
            .Select(n => new Seeded(first with { Plan = first.Plan with { Seed = first.Plan.Seed + n } }));
        await jobs.ForEachAsync(
            seeds.TakeWhile(_ => !interrupt.Token.IsCancellationRequested),
            async each =>
            {
                var (show, record) = jobs.Limit > 1
                    ? await RunChildAsync(each.Run, console, problems, hasDetails, interrupt.Token)
                    : await RunConclusion.AwaitAsync(
                        () => RunHereAsync(each.Run, trials, console, interrupt.Token), console, problems, interrupt.Token, hasDetails);
                return (show, interrupt.Token.IsCancellationRequested ? Overload.None : record.ToOverload());
            },
            (_, show) => codes.Add(show()));
        return ExitCode.OfBatch(codes);
    }

    /// <summary>Runs in a process of its own, so that it has its own namespaces. Several runs at once show no progress.</summary>
    /// <returns>What prints the result and returns its exit code, and the record if there is one.</returns>
    private static async Task<(Func<int> Show, RunRecord? Record)> RunChildAsync(
        TestRun run, IAnsiConsole console, RunProblems problems, bool hasDetails, CancellationToken interrupt)
    {
        try
        {
            var directory = run.CreateDirectory();
            console.Profile.Out.Writer.WriteLine(StartLine(run.Plan, directory));
            string[] flags = [.. run.Programs.Flags, .. run.WritesReport(Validity.Valid) ? [] : (string[])["--no-report"]];
            var child = await ChildRun.RunAsync([.. OwnProgram.Command(), "run", .. flags], run.Plan, directory, interrupt);
            return (() => Show(child, directory), child.Record);
        }
        catch (Exception failure)
        {
            return (() => problems.Report(failure), null);
        }

        int Show(ChildRun child, RunDirectory directory)
        {
            problems.PassOn(child.Errors);
            if (child.Record is { } record)
            {
                var hasStarted = record.Phases.Any(each => each.Phase == Phase.Done);
                RunConclusion.Summarize(record, directory, hasStarted, console, problems, hasDetails);
            }

            return child.ExitCode;
        }
    }

    /// <summary>Runs in this process, and shows the progress.</summary>
    private static async Task<TestRunResult> RunHereAsync(TestRun run, int? trials, IAnsiConsole console, CancellationToken interrupt)
    {
        if (run.Plan.Traits().IsStepped)
            return await SweepProgress.RunAsync(run, trials, console, interrupt);
        var output = console.Profile.Out.Writer;
        var started = new TaskCompletionSource<RunMeter>(TaskCreationOptions.RunContinuationsAsynchronously);
        var held = new ConcurrentQueue<Action>();
        var running = (run with
        {
            Observe = Start,
            Warn = problem => Hold(() => run.Warn(problem)),
            CleanupFailed = failure => Hold(() => run.CleanupFailed(failure)),
        }).RunAsync(interrupt);
        await Task.WhenAny(running, started.Task);
        if (started.Task.IsCompleted)
            await ProgressView.ShowUntilAsync(console, running, await started.Task);
        foreach (var report in held)
            report();
        return await running;

        // What is printed under a live panel is erased with it, so problems wait for its end.
        void Hold(Action report)
        {
            if (started.Task.IsCompleted)
                held.Enqueue(report);
            else
                report();
        }

        RunMeter Start(RunDirectory directory)
        {
            var meter = new RunMeter(run.Plan, TimeProvider.System);
            output.WriteLine(StartLine(run.Plan, directory));
            started.SetResult(meter);
            return meter;
        }
    }

    private static string StartLine(Plan plan, RunDirectory directory) =>
        $"seed {plan.Seed}, workload {plan.Workload} on {string.Join(' ', plan.Nodes)}, files in {RunConclusion.Shown(directory.Path)}";

    /// <summary>A run of a batch, as messages name it.</summary>
    private sealed record Seeded(TestRun Run)
    {
        public override string ToString() => $"seed {Run.Plan.Seed}";
    }
}
