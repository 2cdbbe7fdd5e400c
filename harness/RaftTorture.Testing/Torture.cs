using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.ExceptionServices;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine;
using RaftTorture.Engine.Methods;
using RaftTorture.Engine.Sweeps;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems;

namespace RaftTorture.Testing;

/// <summary>Tests a system from within a unit test: a cluster, clients, faults, and a verdict.</summary>
public static class Torture
{
    private const string Own = "own";

    /// <summary>The folder in which runs that were not valid are kept.</summary>
    internal static string Store => Path.Combine(Path.GetTempPath(), "raft-torture-tests");

    /// <summary>Tests a system by the rules of Raft, by fuzzing and by paced runs, as <c>raft-torture validate</c> does.</summary>
    /// <remarks>If the system has a target file, the reproducers that are saved beside it run first.</remarks>
    /// <param name="makeSystem">Makes the system under test. Other processes call it, so it must use no variables of the test.</param>
    /// <param name="budget">The hard limit for the suite and the search together, rounded up to minutes.</param>
    /// <param name="plan">
    /// Supplies the first seed, the settings of the paced runs, and whether to stop at the first finding. Null for seed 1 and the defaults.
    /// </param>
    /// <param name="interrupt">Ends it early. The verdict is then not valid.</param>
    /// <returns>The verdict. Unless it is valid, its summary has the timeline of each finding, and the report is an attachment.</returns>
    /// <exception cref="PlanException">The plan is wrong, or the function uses variables of the test.</exception>
    public static Task<Verdict> ValidateAsync(
        Func<ISystem> makeSystem, TimeSpan budget, Plan? plan = null, CancellationToken interrupt = default) =>
        TestValidation.RunAsync(makeSystem, plan ?? new Plan { Seed = 1 }, budget, retested: null, interrupt);

    /// <summary>Runs only the suite of a validation, to its end, as <c>raft-torture validate --quick</c> does.</summary>
    /// <inheritdoc cref="ValidateAsync"/>
    public static Task<Verdict> ValidateQuickAsync(Func<ISystem> makeSystem, Plan? plan = null, CancellationToken interrupt = default) =>
        TestValidation.RunAsync(makeSystem, plan ?? new Plan { Seed = 1 }, budget: null, retested: null, interrupt);

    /// <summary>Replays the saved reproducers of a system, as <c>raft-torture retest</c> does. That takes seconds for each.</summary>
    /// <param name="makeSystem">Makes the system under test. Other processes call it, so it must use no variables of the test.</param>
    /// <param name="reproducers">The folder of the reproducers. A validation that fails leaves such a folder beside its report.</param>
    /// <param name="interrupt">Ends it early. The verdict is then not valid.</param>
    /// <returns>The verdict. It is valid if each finding is fixed or expected, and unknown if the folder has no reproducer.</returns>
    /// <exception cref="PlanException">A reproducer is malformed, or the function uses variables of the test.</exception>
    public static Task<Verdict> RetestAsync(Func<ISystem> makeSystem, string reproducers, CancellationToken interrupt = default) =>
        TestValidation.RunAsync(makeSystem, new Plan { Seed = 1 }, budget: null, reproducers, interrupt);

    /// <summary>Runs a plan against a system.</summary>
    /// <param name="system">The system under test. It is disposed with its cluster.</param>
    /// <param name="plan">The plan. The same seed repeats the schedule. The variable <c>RAFTTORTURE_SEED</c> replaces it.</param>
    /// <returns>
    /// The verdict. Unless it is valid, its summary names the seed, the node, the fault and the run directory, and an NUnit test gets the
    /// <see cref="Attachments"/>.
    /// </returns>
    /// <exception cref="PlanException">The plan cannot run here, or not with this system.</exception>
    /// <exception cref="ClusterException">A node does not start. The message contains the end of its log.</exception>
    public static Task<Verdict> RunAsync(ISystem system, Plan plan) => RunAsync(system, plan, CancellationToken.None);

    /// <inheritdoc cref="RunAsync(ISystem, Plan)"/>
    /// <param name="interrupt">Ends the run early. The history up to then is checked.</param>
    public static Task<Verdict> RunAsync(ISystem system, Plan plan, CancellationToken interrupt) =>
        RunAsync(new TortureTest(system), plan, interrupt);

    /// <inheritdoc cref="RunAsync(ISystem, Plan)"/>
    /// <param name="test">The system, with a custom workload, checkers and faults.</param>
    public static Task<Verdict> RunAsync(TortureTest test, Plan plan) => RunAsync(test, plan, CancellationToken.None);

    /// <inheritdoc cref="RunAsync(TortureTest, Plan)"/>
    /// <param name="interrupt">Ends the run early. The history up to then is checked.</param>
    public static async Task<Verdict> RunAsync(TortureTest test, Plan plan, CancellationToken interrupt)
    {
        if (plan.Traits().NeedsNamespaces)
            throw new PlanException(
                "a run in network namespaces needs its own process: pass a function that creates the system, as in "
                + "Torture.RunAsync(() => new ProgramSystem(...), plan)");
        plan = Completed(plan, test);
        return await RunForVerdictAsync(plan, createDirectory => PlayAsync(plan, test, createDirectory, interrupt));
    }

    /// <inheritdoc cref="RunAsync(ISystem, Plan)"/>
    /// <param name="makeSystem">Makes the system under test. In the <c>netns</c> world another process calls it, so it must use no variables of the test.</param>
    public static Task<Verdict> RunAsync(Func<ISystem> makeSystem, Plan plan) => RunAsync(makeSystem, plan, CancellationToken.None);

    /// <inheritdoc cref="RunAsync(Func{ISystem}, Plan)"/>
    /// <param name="interrupt">Ends the run early. The history up to then is checked.</param>
    public static async Task<Verdict> RunAsync(Func<ISystem> makeSystem, Plan plan, CancellationToken interrupt) =>
        await RunInAnyWorldAsync(new TortureTest(makeSystem()), makeSystem, plan, interrupt);

    /// <inheritdoc cref="RunAsync(ISystem, Plan)"/>
    /// <param name="makeTest">In the <c>netns</c> world another process calls it, so it must use no variables of the test.</param>
    public static Task<Verdict> RunAsync(Func<TortureTest> makeTest, Plan plan) => RunAsync(makeTest, plan, CancellationToken.None);

    /// <inheritdoc cref="RunAsync(Func{TortureTest}, Plan)"/>
    /// <param name="interrupt">Ends the run early. The history up to then is checked.</param>
    public static async Task<Verdict> RunAsync(Func<TortureTest> makeTest, Plan plan, CancellationToken interrupt) =>
        await RunInAnyWorldAsync(makeTest(), makeTest, plan, interrupt);

    /// <summary>The paths of <c>report.html</c> and <c>repro.sh</c>, to attach them to a test of xUnit or MSTest.</summary>
    /// <param name="verdict">The verdict of a run. A valid one has no files.</param>
    public static IReadOnlyList<string> Attachments(Verdict verdict) =>
        [.. verdict.Facts.Where(fact => fact.Key == FailedRun.AttachmentFact).Select(fact => fact.Value)];

    /// <param name="make">The function that has made the test or its system.</param>
    private static async Task<Verdict> RunInAnyWorldAsync(TortureTest test, Delegate make, Plan plan, CancellationToken interrupt)
    {
        if (!plan.Traits().NeedsNamespaces)
            return await RunAsync(test, plan, interrupt);
        using (test.System as IDisposable)
            plan = Completed(plan, test);
        return await RunForVerdictAsync(plan, createDirectory => NetnsProcess.PlayAsync(make, plan, createDirectory, interrupt));
    }

    /// <summary>
    /// Completes a plan for a test. A system with a container runs in the <c>docker</c> world by default. The test's custom faults are
    /// added to the nemesis, unless that already names some of them.
    /// </summary>
    internal static Plan Completed(Plan plan, TortureTest test)
    {
        var written = WithWorkload(plan, test) with
        {
            Seed = SeedOfEnvironment() ?? plan.Seed,
            System = Own,
            World = plan.World == WorldCatalog.Local && test.System is ProgramSystem { Container: not null }
                ? WorldCatalog.Docker
                : plan.World,
        };
        var resolved = ResolvedPlan.Resolve(written, PlanOrigin.Code, FactoryOf(test, written));
        foreach (var note in resolved.Notes)
            Console.WriteLine(note);
        plan = resolved.Plan with { Name = Plan.UsualName(test.System.Name, resolved.Plan.Workload) };
        return test.Faults.IsEmpty || plan.Traits().IsStepped || test.Faults.Any(fault => written.Nemesis.Contains(fault.Name))
            ? plan
            : resolved.System!.WithCustomFaults(plan with { Nemesis = [.. plan.Nemesis.Remove("none").Union([NemesisCatalog.Custom])] });
    }

    private static Plan WithWorkload(Plan plan, TortureTest test) =>
        test.Workload is { } own ? plan with { Workload = own.Name, HasOwnWorkload = true } : plan;

    internal static SystemFactory FactoryOf(TortureTest test, Plan plan)
    {
        var factory = test.System is ProgramSystem program ? program.ToFactory(plan) : SystemFactory.Of(test.System);
        return factory with
        {
            Faults = test.Faults,
            Checkers = (run, directory) => [.. factory.Checkers(run, directory), .. test.Checkers],
        };
    }

    private static long? SeedOfEnvironment() => Environment.GetEnvironmentVariable(FailedRun.SeedVariable) switch
    {
        null or "" => null,
        var text when long.TryParse(text, CultureInfo.InvariantCulture, out var seed) => seed,
        var text => throw new PlanException($"{FailedRun.SeedVariable} must be an integer, not '{text}'"),
    };

    /// <summary>Runs the plan of a directory in this process, or the case of a validation that the directory holds.</summary>
    /// <inheritdoc cref="PlayAsync" path="/exception"/>
    internal static async Task RunInAsync(RunDirectory directory, Func<TortureTest> makeTest, CancellationToken interrupt)
    {
        var (plan, test) = (PlanYaml.Parse(YamlFile.Read(directory.Plan), directory.Plan), makeTest());
        if (MethodRun.Open(directory) is not { } method)
        {
            await PlayAsync(plan, test, () => directory, interrupt, makeTest);
            return;
        }

        using var owned = test.System as IDisposable;
        Exception? cleanupFailure = null;
        var run = CreateRun(plan, test, () => directory, makeTest, failure => cleanupFailure = failure);
        await method.RunAsync(run with { WritesReport = _ => true }, interrupt);
        if (cleanupFailure is not null)
            throw new ClusterException(cleanupFailure.Message, cleanupFailure);
    }

    /// <summary>Runs a plan in this process.</summary>
    /// <exception cref="ClusterException">
    /// The cluster does not start; or it cannot be taken down, and there is no violation to report.
    /// </exception>
    private static async Task<RunRecord> PlayAsync(
        Plan plan, TortureTest test, Func<RunDirectory> createDirectory, CancellationToken interrupt, Func<TortureTest>? makeAnother = null)
    {
        Exception? cleanupFailure = null;
        var run = CreateRun(plan, test, createDirectory, plan.Traits().IsStepped ? makeAnother : null, failure => cleanupFailure = failure);
        var (record, _, startFailure) =
            await (Sweep.IsFor(plan) ? Sweep.For(run).RunAsync(interrupt) : run.RunAsync(interrupt));
        if (cleanupFailure is not null)
            Console.WriteLine(cleanupFailure.Message);
        if ((startFailure ?? cleanupFailure) is { } failure && record.Verdict.Validity != Validity.Invalid)
            ExceptionDispatchInfo.Throw(failure);
        return record;
    }

    /// <param name="makeAnother">For a method with many clusters, each of which disposes its system; otherwise null.</param>
    private static TestRun CreateRun(
        Plan plan, TortureTest test, Func<RunDirectory> createDirectory, Func<TortureTest>? makeAnother, Action<Exception> cleanupFailed)
    {
        var program = test.System as ProgramSystem;
        if (plan.Traits().HasContainers && program is { Container: null, TargetFile: null })
            throw new PlanException("the docker world needs an image: set Container = new ContainerBuilder(\"my-raft:dev\")");
        return new TestRun(WithWorkload(plan, test), createDirectory)
        {
            System = program is null && makeAnother is not null
                ? new SystemFactory(test.System.Name, _ => makeAnother().System) { Checkers = (_, _) => test.Checkers }
                : FactoryOf(test, plan),
            Workload = test.Workload,
            Container = program?.Container,
            Warn = Console.WriteLine,
            CleanupFailed = cleanupFailed,
        };
    }

    /// <summary>Runs a plan and returns its verdict. The directory is kept only if the verdict is not valid.</summary>
    private static async Task<Verdict> RunForVerdictAsync(Plan plan, Func<Func<RunDirectory>, Task<RunRecord>> playAsync)
    {
        PlanValidation.Demand(plan);
        var test = CallingTest.Find();
        var directory = new Lazy<RunDirectory>(() => RunDirectory.Create(Store, plan.Name, DateTimeOffset.UtcNow));
        RunRecord record;
        try
        {
            record = await playAsync(() => directory.Value);
        }
        catch (ClusterException failure) when (directory.IsValueCreated)
        {
            throw new ClusterException($"{failure.Message}\n{FailedRun.Save(plan, directory.Value, test).Footer}", failure);
        }

        if (record.Verdict.Validity != Validity.Valid)
            return FailedRun.Save(record.Plan, directory.Value, test).Explain(record);
        Console.WriteLine($"{plan.Name}, seed {plan.Seed}: {string.Join("; ", record.Verdict.Parts.Select(part => part.Summary))}");
        Directory.Delete(directory.Value.Path, recursive: true);
        return record.Verdict;
    }
}

/// <summary>A system under test, with the test's custom workload, checkers and faults.</summary>
/// <param name="System">The system under test. It is disposed with its cluster.</param>
public sealed record TortureTest(ISystem System)
{
    /// <summary>The operations of the clients and their checker; null for the workload that the plan names.</summary>
    public Workload? Workload { get; init; }

    /// <summary>Further checkers of the history. Each is a part of the verdict.</summary>
    public ImmutableArray<IChecker> Checkers { get; init; } = [];

    /// <summary>Faults besides those of the plan. If <c>Plan.Nemesis</c> names some of them, only these are applied.</summary>
    public ImmutableArray<CustomFault> Faults { get; init; } = [];
}
