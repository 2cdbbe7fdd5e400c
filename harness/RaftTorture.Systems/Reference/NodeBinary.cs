using System.Diagnostics;
using RaftTorture.Running;

namespace RaftTorture.Systems.Reference;

/// <summary>Locates node binaries and builds their command lines.</summary>
public static class NodeBinary
{
    internal const string MutantName = "RaftTorture.MutantNode";

    private const string Name = "RaftTorture.Node";

    /// <summary>Finds the reference node next to the harness.</summary>
    /// <exception cref="ClusterException">The reference node is missing.</exception>
    public static string Locate() => Locate(AppContext.BaseDirectory);

    /// <summary>Finds the reference node in a directory.</summary>
    /// <exception cref="ClusterException">The reference node is missing.</exception>
    public static string Locate(string directory) => Locate(directory, Name);

    /// <summary>Finds the node that can have a known bug next to the harness.</summary>
    /// <exception cref="ClusterException">It is missing.</exception>
    internal static string LocateMutant() => Locate(AppContext.BaseDirectory, MutantName);

    /// <summary>Prefers the executable to the assembly, which needs <c>dotnet</c>.</summary>
    private static string Locate(string directory, string name)
    {
        var executable = Path.Combine(directory, OperatingSystem.IsWindows() ? name + ".exe" : name);
        var assembly = Path.Combine(directory, name + ".dll");
        return File.Exists(executable) ? executable
            : File.Exists(assembly) ? assembly
            : throw new ClusterException($"no node binary in {directory}: build it there with `dotnet build`, or name one");
    }

    /// <summary>The command that runs a binary: assemblies run with <c>dotnet</c>, anything else directly.</summary>
    /// <returns>The program, with the arguments that precede the node's own.</returns>
    /// <exception cref="ClusterException">There is no such file.</exception>
    internal static ImmutableArray<string> ProgramOf(string path)
    {
        if (!File.Exists(path))
            throw new ClusterException($"node binary {path} is missing: build it, or correct the path");
        return Path.GetExtension(path).Equals(".dll", StringComparison.OrdinalIgnoreCase) ? [DotnetHost, path] : [path];
    }

    /// <summary>The same command as a process to start.</summary>
    /// <exception cref="ClusterException">There is no such file.</exception>
    internal static ProcessStartInfo ToStart(string path, IEnumerable<string> arguments) =>
        ExternalProgram.StartInfo([.. ProgramOf(path), .. arguments]);

    /// <summary>The SDK sets this variable to the host in use. Otherwise <c>dotnet</c> is searched in PATH.</summary>
    private static string DotnetHost => Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";
}
