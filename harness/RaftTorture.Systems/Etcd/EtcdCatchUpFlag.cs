using System.Collections.Concurrent;
using RaftTorture.Running;

namespace RaftTorture.Systems.Etcd;

/// <summary>
/// The flag that sets how many entries etcd keeps for slow followers after a snapshot. With the default of 5,000, no follower would need a
/// snapshot in an ordinary run.
/// </summary>
internal static class EtcdCatchUpFlag
{
    private static readonly string[] Names =
    [
        "--snapshot-catchup-entries", "--snapshot-catch-up-entries", "--experimental-snapshot-catchup-entries", "--experimental-snapshot-catch-up-entries",
    ];

    private static readonly TimeSpan RunTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The flag's name for each etcd binary; null if that binary has no such flag.</summary>
    private static readonly ConcurrentDictionary<string, string?> ByProgram = new();

    /// <param name="snapshotThreshold">The number of entries between snapshots; 0 for etcd's default.</param>
    /// <param name="userArguments">The arguments that the user has set. They are not overridden.</param>
    public static string[] Arguments(string program, int snapshotThreshold, IReadOnlyList<string> userArguments) =>
        snapshotThreshold > 0 && !userArguments.Any(argument => Names.Any(argument.StartsWith))
        && FlagOf(program) is { } flag
            ? [$"{flag}={Math.Max(1, snapshotThreshold / 10)}"]
            : [];

    /// <summary>Names the first version with the flag; null if the program has it.</summary>
    public static string? AdviceFor(string program) =>
        FlagOf(program) is null ? "Test etcd 3.5.14 or later, which can retain fewer entries, as in etcd@/path/to/etcd" : null;

    /// <param name="ask">Runs etcd with some arguments, and returns its exit code and output.</param>
    /// <remarks>Version 3.5 does not mention the flag in its help, but refuses flags that it does not know.</remarks>
    internal static string? FlagOf(Func<string[], (int ExitCode, string Output)> ask)
    {
        var help = ask(["--help"]).Output;
        return Array.Find(Names, help.Contains) ?? Array.Find(Names, name => ask([$"{name}=1", "--version"]).ExitCode == 0);
    }

    private static string? FlagOf(string program) => ByProgram.GetOrAdd(program, _ => FlagOf(arguments => Ask(program, arguments)));

    /// <summary>Runs etcd. A failure to start it is ignored here, because starting the cluster will report it.</summary>
    private static (int ExitCode, string Output) Ask(string program, string[] arguments)
    {
        var result = ExternalProgram.TryRunAsync([program, .. arguments], RunTimeout, CancellationToken.None).GetAwaiter().GetResult();
        return (result.ExitCode ?? -1, result.Output + result.Errors);
    }
}
