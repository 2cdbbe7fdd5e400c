using System.Security.Cryptography;
using System.Text;

namespace RaftTorture.Linux.Processes;

/// <summary>Identifies the program that a process runs, by its loaded files.</summary>
/// <param name="DataDirectory">As the process sees it. The files in it are not part of the program.</param>
internal sealed record ReadProgram(int Pid, string DataDirectory) : KernelQuery<RunningProgram>
{
    protected override string FileFailure => $"the program of process {Pid} cannot be read";

    protected override RunningProgram Answer(KernelServices services)
    {
        // The process may have the root directory of a container.
        var root = $"/proc/{Pid}/root";
        var executable = LinkOf("exe");
        // The executable that .NET generates is the same for every version. The program is the assembly next to it.
        var assembly = CommandLine().FirstOrDefault(word => word.EndsWith(".dll", StringComparison.OrdinalIgnoreCase))
            ?? (File.Exists($"{root}{executable}.dll") ? $"{executable}.dll" : null);
        var program = assembly is null ? Executable(executable) : Assembly(root, Absolute(assembly));
        return program with { Launch = HashLaunch(root) };
    }

    private string[] CommandLine() => File.ReadAllText($"/proc/{Pid}/cmdline").Split('\0', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>
    /// Hashes everything that selects an interpreter's script or jar: the arguments, the files that they name, the environment and the
    /// working directory.
    /// </summary>
    private string HashLaunch(string root)
    {
        // HOSTNAME is skipped, because it differs in each new container. Devices and pipes have no length, and must not be read.
        var variables = File.ReadAllText($"/proc/{Pid}/environ").Split('\0').Where(each => each.Split('=')[0] != "HOSTNAME");
        var files = CommandLine().Skip(1).SelectMany(word => word.Split('=', ':')).Select(Absolute)
            .Where(path => !path.StartsWith($"{DataDirectory}/", StringComparison.Ordinal)).Select(path => root + path)
            .Where(path => File.Exists(path) && new FileInfo(path) is { Length: > 0, LinkTarget: null });
        string[] parts = [LinkOf("cwd"), Fingerprint(files), .. CommandLine(), .. variables.Order(StringComparer.Ordinal)];
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))))[..12];
    }

    private string Absolute(string path) => Path.IsPathRooted(path) ? path : Path.Combine(LinkOf("cwd"), path);

    private string LinkOf(string name) =>
        new FileInfo($"/proc/{Pid}/{name}").LinkTarget ?? throw new IOException($"/proc/{Pid}/{name} is not a link");

    private RunningProgram Executable(string path) => new(path, Fingerprint([$"/proc/{Pid}/exe"]));

    /// <summary>
    /// Identifies a .NET program. The fingerprint includes the other assemblies in its directory, because they are part of the program.
    /// </summary>
    private static RunningProgram Assembly(string root, string path) =>
        new(path, Fingerprint(Directory.GetFiles(root + Path.GetDirectoryName(path), "*.dll").Order(StringComparer.Ordinal)));

    private static string Fingerprint(IEnumerable<string> files)
    {
        using var all = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var file in files)
        {
            all.AppendData(Encoding.UTF8.GetBytes(Path.GetFileName(file)));
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            all.AppendData(SHA256.HashData(stream));
        }

        return Convert.ToHexStringLower(all.GetHashAndReset())[..12];
    }
}

/// <summary>The program of a running process.</summary>
/// <param name="Path">Its path as seen by the process.</param>
/// <param name="Fingerprint">A hash of its files. Different versions have different hashes.</param>
internal sealed record RunningProgram(string Path, string Fingerprint)
{
    /// <summary>A hash of how it was started. Two versions of a script differ only in this.</summary>
    public string Launch { get; init; } = "";

    public override string ToString() => $"{System.IO.Path.GetFileName(Path)} ({Fingerprint}, command {Launch})";
}
