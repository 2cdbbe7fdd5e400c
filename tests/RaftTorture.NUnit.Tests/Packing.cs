using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace RaftTorture.Packages;

/// <summary>Packs the build under test and uses it as a user would, without the sources and without the network.</summary>
internal static class Packing
{
    /// <summary>The root of the repository.</summary>
    public static string Sources { get; } = Path.GetFullPath(Path.Combine(Here(), "../../.."));

    /// <summary>The NuGet package folder into which this build was restored.</summary>
    public static string Restored { get; } = Environment.GetEnvironmentVariable("NUGET_PACKAGES") is { Length: > 0 } named
        ? named
        : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    /// <param name="project">Its folder in the sources.</param>
    /// <param name="target">Where the package goes.</param>
    public static Task PackAsync(string project, string target)
    {
        var configuration = new DirectoryInfo(AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar)).Parent!.Name;
        return DotnetAsync(Sources, "pack", project, "--no-build", "-c", configuration, "-o", target, "-p:GenerateDocumentationFile=false", "-nodeReuse:false");
    }

    /// <summary>Runs <c>dotnet</c>, which must exit with code 0.</summary>
    /// <returns>Its output.</returns>
    public static Task<string> DotnetAsync(string directory, params string[] arguments) => RunAsync(directory, "dotnet", arguments);

    /// <inheritdoc cref="DotnetAsync"/>
    public static Task<string> RunAsync(string directory, string program, params string[] arguments) =>
        RunAsync(exitCode: 0, directory, program, arguments);

    /// <summary>Runs a program that must end with this exit code, and returns its output.</summary>
    public static async Task<string> RunAsync(int exitCode, string directory, string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = directory, RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var ours in start.Environment.Keys.Where(name => name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase)).ToArray())
            start.Environment.Remove(ours); // They belong to the build that runs these tests.
        start.Environment.Remove("Configuration"); // .ci/run sets it, and MSBuild would take it for the user's project too.
        var result = await Process.RunAndCaptureTextAsync(start);
        var output = result.StandardOutput + result.StandardError;
        Assert.That(result.ExitStatus.ExitCode, Is.EqualTo(exitCode), $"{program} {string.Join(' ', arguments)}\n{output}");
        return output;
    }

    private static string Here([CallerFilePath] string file = "") => file;
}
