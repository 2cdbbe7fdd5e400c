using System.Reflection;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Cli;

/// <summary>The commands that start this program again, for child processes and for hints to the user.</summary>
internal static class OwnProgram
{
    /// <summary>The executable, or <c>dotnet</c> and the assembly, depending on how this process was started.</summary>
    public static string[] Command()
    {
        var assembly = typeof(OwnProgram).Assembly;
        return Path.GetFileNameWithoutExtension(Environment.ProcessPath) == assembly.GetName().Name
            ? [Environment.ProcessPath!]
            : [Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet", assembly.Location];
    }

    /// <summary>The program as the user has started it, for hints: <c>raft-torture</c> or <c>./raft-torture</c>, also with sudo.</summary>
    public static string Name => AsStarted(IsEntry ? ToType(Relative) : RepeatCommand.Installed);

    /// <summary>
    /// Whether printed commands begin with sudo. After sudo all do, because the store belongs to root. Root itself may have no sudo.
    /// It is null for an ordinary user, who needs it only for some tests.
    /// </summary>
    public static bool? UsesSudo => IsEntry && OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && !NetnsReexec.IsWithoutRoot
        ? Environment.GetEnvironmentVariable("SUDO_USER") is [_, ..]
        : null;

    /// <summary>Puts sudo before a command if this program was started through it.</summary>
    public static string AsStarted(string command) => RepeatCommand.WithRoot(command, UsesSudo is true);

    /// <summary>
    /// The command that a user can type in any directory: the program's name if it is installed, otherwise its path or <c>dotnet run</c>.
    /// </summary>
    public static string ToType() => AsStarted(IsTool ? RepeatCommand.Installed : ToType(path => path));

    /// <summary>Replaces the program's name in quoted commands with <see cref="Name"/>.</summary>
    public static string InHints(string text) => text.Replace($"`{RepeatCommand.Installed} ", $"`{Name} ", StringComparison.Ordinal);

    private static bool IsEntry => Assembly.GetEntryAssembly() == typeof(OwnProgram).Assembly;

    /// <summary><c>dotnet tool install</c> puts this file beside a tool.</summary>
    private static bool IsTool => File.Exists(Path.Combine(AppContext.BaseDirectory, "DotnetToolSettings.xml"));

    private static string ToType(Func<string, string> shorten)
    {
        var command = Command();
        if (command is [var executable] && IsOnPath(executable))
            return RepeatCommand.Installed;
        if (IsTool && command.Length > 1)
            return $"dotnet {RepeatCommand.Installed}"; // A local tool.
        var sources = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../.."));
        return File.Exists(Path.Combine(sources, "RaftTorture.Cli.csproj"))
            ? $"dotnet run -c Release --project {Quoted(shorten(sources))} --"
            : string.Join(' ', command[..^1].Append(shorten(command[^1])).Select(Quoted));
    }

    private static bool IsOnPath(string executable) => ExternalProgram.Locate(Path.GetFileName(executable)) is { } found
        && (File.ResolveLinkTarget(found, returnFinalTarget: true)?.FullName ?? Path.GetFullPath(found)) == executable;

    /// <summary>A path below the current directory, as a shell takes it.</summary>
    private static string Relative(string path) => Path.GetRelativePath(Environment.CurrentDirectory, path) is var relative
        && (relative.StartsWith("..", StringComparison.Ordinal) || Path.IsPathRooted(relative))
            ? path
            : Path.Combine(".", relative);

    /// <summary>
    /// Quotes a word for the shell. On Windows only words with spaces are quoted, because its shells do not run a quoted path, and
    /// backslashes need no escaping.
    /// </summary>
    private static string Quoted(string word) => OperatingSystem.IsWindows() && !word.Contains(' ') ? word : RepeatCommand.Quoted(word);
}
