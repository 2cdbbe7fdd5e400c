using System.Diagnostics;
using System.Net.Sockets;
using RaftTorture.Node.Options;
using RaftTorture.Node.Peers;
using RaftTorture.Replica.Storage;

namespace RaftTorture.Node;

/// <summary>Runs a node from its command line until it is stopped or fails, and returns the exit code.</summary>
public static class NodeHost
{
    public const int Stopped = 0;
    public const int BadArguments = 2;
    public const int Failed = 1;

    /// <summary>The node's state contradicted the Raft protocol, and the node stopped before it could send anything wrong.</summary>
    public const int BrokenPromise = 70;

    /// <summary>Returns the exit code of the process. Errors are one line on standard error.</summary>
    /// <param name="arguments">The options that <c>--help</c> lists.</param>
    /// <param name="hooks">The defaults, except for mutants.</param>
    public static async Task<int> RunAsync(string[] arguments, NodeHooks hooks)
    {
        try
        {
            if (CommandLine.AsksForHelp(arguments))
                await Console.Out.WriteAsync(CommandLine.Help());
            else if (TryParse(arguments) is { } options)
                await RunAsync(options, hooks);
            else
                return BadArguments;
            return Stopped;
        }
        catch (Exception e) when (e is FormatException or ArgumentException or IOException or SocketException or CorruptLogException or CorruptSnapshotException or UnsupportedLogException or UnauthorizedAccessException)
        {
            NodeLog.Fail(e.Message);
            return Failed;
        }
        catch (BrokenPromiseException e)
        {
            NodeLog.Fail($"the state contradicts the Raft protocol, this node stops: {e.Message}");
            return BrokenPromise;
        }
    }

    /// <summary>
    /// Parses separately, because corrupt data on disk also throws a <see cref="FormatException"/> and is not an error of the command line.
    /// </summary>
    private static NodeOptions? TryParse(string[] arguments)
    {
        try
        {
            return CommandLine.Parse(arguments);
        }
        catch (FormatException e)
        {
            NodeLog.Fail(e.Message);
            return null;
        }
    }

    private static async Task RunAsync(NodeOptions options, NodeHooks hooks)
    {
        if (options.ParentWatch)
        {
            Signals.Ignore();
            ParentWatch.Start();
        }

        foreach (var warning in OptionValidation.Warnings(options))
            NodeLog.Write($"warning: {warning}");
        await using var node = new RunningNode(options, hooks);
        if (!options.ParentWatch)
            Signals.StopAt(node.Stop);
        await node.RunAsync();
    }
}

/// <summary>
/// The replaceable parts of a node. Production uses the defaults. A mutant replaces one of them, to prove that the harness notices.
/// </summary>
public sealed record NodeHooks
{
    public static readonly NodeHooks None = new();

    /// <summary>The replaceable parts of its replica.</summary>
    public ReplicaHooks Replica { get; init; } = ReplicaHooks.None;

    public PeerRules Peers { get; init; } = PeerRules.AsWritten;

    /// <summary>The monotonic clock for elections and leases, in milliseconds. Only differences matter.</summary>
    public Func<long> NowMs { get; init; } = static () => Stopwatch.GetTimestamp() / (Stopwatch.Frequency / 1000);
}
