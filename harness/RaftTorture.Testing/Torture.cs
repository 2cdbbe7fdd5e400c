using System.Globalization;
using System.Runtime.ExceptionServices;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;

namespace RaftTorture.Testing;

/// <summary>Tests a system from within a unit test: a cluster, clients, faults, and a verdict.</summary>
public static class Torture
{
    private const string Own = "own";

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
    public static async Task<Verdict> RunAsync(ISystem system, Plan plan, CancellationToken interrupt)
    {
        if (plan.World == WorldCatalog.Netns)
            throw new PlanException("a run in network namespaces needs a process of its own: give a function that makes the system, Torture.RunAsync(() => new ProgramSystem(...), plan)");
        plan = Completed(plan, system);
        return await JudgeAsync(plan, createDirectory => PlayAsync(plan, system, createDirectory, interrupt));
    }

    /// <inheritdoc cref="RunAsync(ISystem, Plan)"/>
    /// <param name="makeSystem">Makes the system under test. In the <c>netns</c> world another process calls it, so it must use no variables of the test.</param>
    public static Task<Verdict> RunAsync(Func<ISystem> makeSystem, Plan plan) => RunAsync(makeSystem, plan, CancellationToken.None);

    /// <inheritdoc cref="RunAsync(Func{ISystem}, Plan)"/>
    /// <param name="interrupt">Ends the run early. The history up to then is checked.</param>
    public static async Task<Verdict> RunAsync(Func<ISystem> makeSystem, Plan plan, CancellationToken interrupt)
    {
        var system = makeSystem();
        if (plan.World != WorldCatalog.Netns)
            return await RunAsync(system, plan, interrupt);
        using (system as IDisposable)
            plan = Completed(plan, system);
        return await JudgeAsync(plan, createDirectory => NetnsProcess.PlayAsync(makeSystem, plan, createDirectory, interrupt));
    }

    /// <summary>The paths of <c>report.html</c> and <c>repro.sh</c>, to attach them to a test of xUnit or MSTest.</summary>
    /// <param name="verdict">The verdict of a run. A valid one has no files.</param>
    public static IReadOnlyList<string> Attachments(Verdict verdict) =>
        [.. verdict.Facts.Where(fact => fact.Key == FailedRun.AttachmentFact).Select(fact => fact.Value)];

    /// <summary>A system with a container runs in the <c>docker</c> world, without being told to.</summary>
    private static Plan Completed(Plan plan, ISystem system) => plan with
    {
        Seed = SeedOfEnvironment() ?? plan.Seed,
        System = Own,
        Name = Plan.UsualName(system.Name, plan.Workload),
        World = plan.World == WorldCatalog.Local && system is ProgramSystem { Container: not null } ? WorldCatalog.Docker : plan.World,
    };

    private static long? SeedOfEnvironment() => Environment.GetEnvironmentVariable(FailedRun.SeedVariable) switch
    {
        null or "" => null,
        var text when long.TryParse(text, CultureInfo.InvariantCulture, out var seed) => seed,
        var text => throw new PlanException($"{FailedRun.SeedVariable} must be an integer, not '{text}'"),
    };

    /// <summary>Runs a plan in this process.</summary>
    /// <exception cref="ClusterException">
    /// The cluster does not start; or it cannot be taken down, and there is no violation to report.
    /// </exception>
    internal static async Task<RunRecord> PlayAsync(
        Plan plan, ISystem system, Func<RunDirectory> createDirectory, CancellationToken interrupt)
    {
        var program = system as ProgramSystem;
        if (plan.World == WorldCatalog.Docker && program is { Container: null })
            throw new PlanException("the docker world needs an image: set Container = new ContainerBuilder(\"my-raft:dev\")");
        program?.NodeArguments = plan.NodeArguments;
        Exception? cleanupFailure = null;
        var run = new TestRun(plan, createDirectory)
        {
            System = SystemFactory.Of(system),
            Container = program?.Container,
            Warn = Console.WriteLine,
            CleanupFailed = failure => cleanupFailure = failure,
        };
        var (record, _, startFailure) = await run.RunAsync(interrupt);
        if (cleanupFailure is not null)
            Console.WriteLine(cleanupFailure.Message);
        if ((startFailure ?? cleanupFailure) is { } failure && record.Verdict.Validity != Validity.Invalid)
            ExceptionDispatchInfo.Throw(failure);
        return record;
    }

    /// <summary>Keeps the directory of a run only if it is not valid.</summary>
    private static async Task<Verdict> JudgeAsync(Plan plan, Func<Func<RunDirectory>, Task<RunRecord>> playAsync)
    {
        PlanValidation.Demand(plan);
        var test = CallingTest.Find();
        var store = Path.Combine(Path.GetTempPath(), "raft-torture-tests");
        var directory = new Lazy<RunDirectory>(() => RunDirectory.Create(store, plan.Name, DateTimeOffset.UtcNow));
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
