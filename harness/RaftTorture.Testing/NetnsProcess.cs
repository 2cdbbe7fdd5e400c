using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using RaftTorture.Engine;
using RaftTorture.Running;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Testing;

/// <summary>
/// Runs a plan in network namespaces. A test host cannot enter them, so it starts this assembly there as a child process.
/// </summary>
/// <remarks>The kernel kills the child when the test host exits, and everything inside the namespaces when the child exits.</remarks>
internal static class NetnsProcess
{
    /// <summary>Starts the process and waits for its record.</summary>
    /// <param name="makeSystem">Creates the system. The child process calls it.</param>
    /// <exception cref="PlanException">The function cannot be called in another process, or the plan cannot run.</exception>
    /// <exception cref="ClusterException">There are no namespaces here, or a node does not start.</exception>
    public static async Task<RunRecord> PlayAsync(
        Delegate makeSystem, Plan plan, Func<RunDirectory> createDirectory, CancellationToken interrupt)
    {
        TypeOf(makeSystem);
        Namespaces();
        var directory = createDirectory();
        directory.WritePlan(plan);
        await RunAsync(makeSystem, directory, interrupt);
        return RunDirectory.Load(directory.Path);
    }

    /// <summary>Starts the process for a directory that has a plan, and waits until it exits.</summary>
    /// <inheritdoc cref="PlayAsync" path="/param|/exception"/>
    public static async Task RunAsync(Delegate makeSystem, RunDirectory directory, CancellationToken interrupt)
    {
        var (type, arguments) = (TypeOf(makeSystem), Namespaces());
        string[] command = ["unshare", .. arguments, .. Self(type.Assembly), directory.Path, type.AssemblyQualifiedName!, makeSystem.Method.Name];
        var start = ExternalProgram.StartInfo(command);
        NetnsReexec.Mark(start);
        using var process = Process.Start(start)!;
        await using (interrupt.Register(process.StandardInput.Close))
        {
            var (output, printed) = await process.ReadAllTextAsync(CancellationToken.None);
            await process.WaitForExitAsync(CancellationToken.None);
            Console.Write(output);
            var errors = printed.Trim();
            if (process.ExitCode != 0)
                throw process.ExitCode == ExitCode.BadArguments ? new PlanException(errors) : new ClusterException(errors);
        }
    }

    /// <summary>The entry point of the child process. Closing its standard input interrupts the run.</summary>
    /// <param name="type">The type that has the function.</param>
    /// <param name="function">The function that makes the system.</param>
    /// <returns>The exit code.</returns>
    public static async Task<int> PlayInsideAsync(string path, string type, string function)
    {
        using var interrupt = new CancellationTokenSource();
        _ = Task.Run(Console.In.ReadToEnd, CancellationToken.None).ContinueWith(_ => interrupt.Cancel(), TaskScheduler.Default);
        try
        {
            var owner = Type.GetType(type, throwOnError: true)!;
            await Torture.RunInAsync(RunDirectory.Open(path), () => Make(owner, function), interrupt.Token);
            return 0;
        }
        catch (Exception refused) when (refused is PlanException or ClusterException)
        {
            await Console.Error.WriteLineAsync(refused.Message);
            return refused is PlanException ? ExitCode.BadArguments : ExitCode.InternalError;
        }
    }

    /// <summary>The arguments of <c>unshare</c>.</summary>
    private static IEnumerable<string> Namespaces() => new NetnsAbility().Probe() is var (ability, arguments) && ability.Works
        ? arguments
        : throw new ClusterException($"network namespaces are unavailable: {ability.Words}; {ability.Remedy}");

    private static TortureTest Make(Type type, string function)
    {
        const BindingFlags any = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;
        var method = type.GetMethod(function, any, [])!;
        var made = method.Invoke(method.IsStatic ? null : Activator.CreateInstance(type, nonPublic: true), null)!;
        return made as TortureTest ?? new TortureTest((ISystem)made);
    }

    /// <summary>
    /// Returns the type that declares the function. It rejects a closure, whose variables another process would not have.
    /// </summary>
    public static Type TypeOf(Delegate makeSystem)
    {
        const BindingFlags own = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;
        if (makeSystem.Target?.GetType().GetFields(own) is { Length: > 0 } used)
            throw new PlanException(
                $"in the netns world another process creates the system, so that function cannot use {used[0].Name} of the test: "
                + "make it static");
        return makeSystem.Method.DeclaringType!;
    }

    /// <summary>The command that starts this assembly with the runtime and the libraries of the test.</summary>
    private static string[] Self(Assembly test)
    {
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../../dotnet"));
        var settings = Path.Combine(AppContext.BaseDirectory, test.GetName().Name!);
        return [dotnet, "exec", "--depsfile", $"{settings}.deps.json", "--runtimeconfig", $"{settings}.runtimeconfig.json", typeof(NetnsProcess).Assembly.Location];
    }
}
