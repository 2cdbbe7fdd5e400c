using System.Diagnostics;
using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.Runs;

/// <summary>Computes the hashes of many short runs, in this process or in another one.</summary>
internal static class SeedHashes
{
    /// <summary>The argument with which this assembly prints the hashes.</summary>
    public const string Command = "seed-hashes";

    public static readonly int Seeds = TestSize.Cases(quick: 30, full: 200);

    /// <returns>One hash per seed, from seed 0.</returns>
    public static IEnumerable<string> All() => Enumerable.Range(0, Seeds).Select(Of);

    public static string Of(int seed) => $"{SimulatedRun.Of(Short(SwarmPlanGenerator.Of((ulong)seed))).Hash:x16}";

    /// <param name="assembly">This one, or another build of it.</param>
    /// <param name="isOptimized">Whether the runtime may optimize its code.</param>
    public static string[] PrintedBy(string assembly, bool isOptimized)
    {
        var start = new ProcessStartInfo("dotnet", [assembly, Command]);
        start.Environment["DOTNET_JITMinOpts"] = isOptimized ? "0" : "1";
        return Output(start).Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }

    /// <summary>Builds this project in the other configuration, Debug or Release, and returns the path of the assembly.</summary>
    public static string OtherBuild()
    {
        var framework = new DirectoryInfo(AppContext.BaseDirectory); // PROJECT/bin/Release/net11.0
        var mine = framework.Parent!;
        var other = mine.Name == "Release" ? "Debug" : "Release";
        string[] build = ["build", mine.Parent!.Parent!.FullName, "-c", other, "--nologo", "-v", "q", "--no-restore"];
        Output(new ProcessStartInfo("dotnet", [.. build, "--disable-build-servers", "-p:RunAnalyzers=false"]));
        return Path.Combine(mine.Parent.FullName, other, framework.Name, Path.GetFileName(typeof(SeedHashes).Assembly.Location));
    }

    /// <summary>Shortens a plan. One second of faults is enough to make runs differ.</summary>
    private static RunPlan Short(RunPlan plan) => plan with { FaultsForMs = 1_500, Faults = [.. plan.Faults.Where(fault => fault.AtMs < 1_500)] };

    private static string Output(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = true;
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.That(process.ExitCode, Is.Zero, output);
        return output;
    }
}
