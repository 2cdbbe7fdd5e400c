using System.ComponentModel;
using RaftTorture.Running;

namespace RaftTorture.Systems.Reference;

/// <summary>The optional features of a node binary, according to its <c>--help</c>. Nodes never get flags that they do not know.</summary>
/// <param name="HasAdminPort">Whether it has a port for leadership transfer, membership changes and snapshots.</param>
/// <param name="Compacts">Whether the snapshot threshold and the number of retained entries can be set.</param>
public sealed record NodeAbilities(bool HasAdminPort, bool Compacts)
{
    public const string AdminPort = "--admin-port";
    public const string AdminTokenFile = "--admin-token-file";
    public const string AdminTokenEnv = "--admin-token-env";
    public const string SnapshotThreshold = "--snapshot-threshold";
    public const string EntriesKept = "--entries-kept";
    public const string PeerQueueMessages = "--peer-queue-messages";

    public static readonly NodeAbilities None = new(false, false);

    public static readonly NodeAbilities All = new(true, true);

    private static readonly TimeSpan HelpTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Whether the length of its send queues can be set. This is not part of <see cref="All"/>, which every image is assumed to have.
    /// </summary>
    public bool SetsPeerQueue { get; init; }

    /// <summary>Runs the program with <c>--help</c>. If it prints nothing useful or does not exit in time, no optional feature is assumed.</summary>
    /// <exception cref="ClusterException">There is no such file.</exception>
    public static async Task<NodeAbilities> AskAsync(string nodeBinary)
    {
        using var timeout = new CancellationTokenSource(HelpTimeout);
        try
        {
            var (_, output, errors) = await ExternalProgram.RunAsync(NodeBinary.ToStart(nodeBinary, ["--help"]), null, timeout.Token);
            return Of(output + errors);
        }
        catch (Exception useless) when (useless is Win32Exception or IOException or OperationCanceledException)
        {
            return None; // If it cannot be started at all, the start of the cluster will report it.
        }
    }

    /// <summary>The arguments that set how often a node snapshots, except for options that the user has set or the program does not know.</summary>
    /// <param name="threshold">The number of entries between snapshots, 0 for never. Null uses the node's default.</param>
    /// <remarks>Few entries are kept after a snapshot, so that followers that were briefly away need the snapshot.</remarks>
    internal string[] SnapshotArguments(int? threshold, IReadOnlyList<string> userArguments)
    {
        return Compacts && threshold is { } entries ? [.. Unless(SnapshotThreshold, entries), .. Unless(EntriesKept, entries / 10)] : [];

        string[] Unless(string option, int value) => userArguments.Contains(option) ? [] : [option, $"{value}"];
    }

    /// <summary>
    /// The arguments for send queues short enough that a leader's heartbeats and reads fill them in seconds, unless the user has set a
    /// length.
    /// </summary>
    internal string[] ShortQueueArguments(IReadOnlyList<string> userArguments) =>
        SetsPeerQueue && !userArguments.Contains(PeerQueueMessages) ? [PeerQueueMessages, "64"] : [];

    internal static NodeAbilities Of(string help) =>
        new(Knows(help, AdminPort, AdminTokenFile, AdminTokenEnv), Knows(help, SnapshotThreshold, EntriesKept))
        {
            SetsPeerQueue = Knows(help, PeerQueueMessages),
        };

    private static bool Knows(string help, params string[] options) => options.All(help.Contains);
}
