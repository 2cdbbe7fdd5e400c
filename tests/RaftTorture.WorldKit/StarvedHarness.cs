using System.Diagnostics;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems.Reference;

namespace RaftTorture.WorldKit;

/// <summary>A separate harness process with a low limit of file descriptors, so that a cluster runs out of them.</summary>
internal static class StarvedHarness
{
    public const string Command = "--starved-harness";

    private const int Descriptors = 300;
    private const int Nodes = 25;

    /// <summary>
    /// The main function of the child process: starts a cluster that is too large, and prints the error and the number of leaked sockets on
    /// two lines.
    /// </summary>
    public static async Task<int> RunAsync(string directory)
    {
        // The runtime already has a socket open, for diagnostics.
        var before = OpenSockets();
        var told = "no shortage";
        try
        {
            await using var cluster = await new LocalSetup { Directory = directory, Nodes = Nodes }.CreateAsync();
            await cluster.StartAsync(CancellationToken.None);
        }
        catch (ClusterException shortage)
        {
            told = shortage.Message;
        }

        Console.WriteLine(told);
        Console.WriteLine(OpenSockets() - before);
        return 0;
    }

    private static int OpenSockets() => Directory.GetFiles("/proc/self/fd").Count(IsSocket);

    private static bool IsSocket(string descriptor) =>
        new FileInfo(descriptor).LinkTarget?.StartsWith("socket:", StringComparison.Ordinal) == true;

    /// <summary>Runs the child process and returns its output lines.</summary>
    public static async Task<string[]> RunToEndAsync(string directory)
    {
        var start = NodeBinary.ToStart(typeof(StarvedHarness).Assembly.Location, [Command, directory]);
        string[] limited = ["-c", $"ulimit -n {Descriptors} && exec \"$0\" \"$@\"", start.FileName, .. start.ArgumentList];
        var harness = await Process.RunAndCaptureTextAsync("sh", limited);
        return harness.StandardOutput.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
