using System.Security.Cryptography;
using RaftTorture.Running;

namespace RaftTorture.Systems;

/// <summary>What a system needs on this machine, and how to find out which version is there.</summary>
/// <param name="System">Its name, for messages.</param>
/// <param name="Files">The program, by name or path, and after it the script or assembly that it runs, if any.</param>
/// <param name="VersionCommand">Prints the version in its first line. If empty, the hash of the last file identifies the version.</param>
/// <param name="Hint">How to install the system. Without one, missing files are left for the start of the nodes to report.</param>
internal sealed record Installation(string System, ImmutableArray<string> Files, ImmutableArray<string> VersionCommand, string? Hint)
{
    private const int MaxVersionLength = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The version that the user has asked for, which the program must report; null for any.</summary>
    public string? Expected { get; init; }

    /// <summary>The full path of a program in a directory such as <c>/usr/sbin</c>, which PATH may lack; otherwise its name.</summary>
    public static string ToStart(string program) =>
        ExternalProgram.Locate(program) is { } path && ExternalProgram.AdminDirectories.Contains(Path.GetDirectoryName(path))
            ? path
            : program;

    /// <returns>The version; null if it cannot be determined.</returns>
    /// <exception cref="ClusterException">The system is not installed, or not in the expected version.</exception>
    public async Task<string?> VerifyAsync(CancellationToken cancellationToken)
    {
        if (Files.FirstOrDefault(file => ExternalProgram.Locate(file) is null) is { } missing)
            return Hint is null ? null : throw Unavailable($"{missing} is missing");
        if (VersionCommand.IsEmpty)
        {
            return Files is [.., var last] && ExternalProgram.Locate(last) is { } path && HashOf(path) is { } hash
                ? $"{path}, SHA-256 {hash}"
                : null;
        }

        var command = VersionCommand.SetItem(0, ToStart(VersionCommand[0]));
        var (whyFailed, printed, errors) = await ExternalProgram.TryRunAsync(command, Timeout, cancellationToken);
        var output = $"{printed}\n{errors}";
        if (whyFailed is not null)
            throw Unavailable(whyFailed);
        var line = output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).FirstOrDefault() ?? "";
        var version = line[..Math.Min(line.Length, MaxVersionLength)];
        return Expected is null || Regex.IsMatch(version, $@"(?<![\d.]){Regex.Escape(Expected)}(?!\d)")
            ? version
            : throw new ClusterException(
                $"{System} {Expected} is not installed (found \"{version}\"): name its program, as in --system {System}@/path/to/program");
    }

    private ClusterException Unavailable(string reason) =>
        new($"{System} is not available: {reason}{(Hint is null ? "" : $". To install it: {Hint}")}");

    /// <returns>Null if the file cannot be read.</returns>
    public static string? HashOf(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            return Convert.ToHexStringLower(SHA256.HashData(file))[..16];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null; // A program can be executable without being readable.
        }
    }
}
