using System.ComponentModel;
using System.Net.Sockets;

namespace RaftTorture.Worlds.Nodes;

/// <summary>Recognizes a lack of ports or file descriptors. A cluster of n nodes needs n² of each, and the default limit is low.</summary>
internal static class Shortage
{
    private const int TooManyFilesOnSystem = 23;
    private const int TooManyFiles = 24;

    public static bool IsCauseOf(Exception failure) => failure switch
    {
        SocketException => true,
        Win32Exception refused => IsDescriptorShortage(refused.NativeErrorCode),
        IOException refused => IsDescriptorShortage(refused.HResult),
        _ => false,
    };

    /// <summary>Wraps the failure in a one-line error that says what to do.</summary>
    public static ClusterException ToClusterException(Exception failure) =>
        new($"no free port or descriptor ({failure.Message}): raise `ulimit -n`, free ports, or use fewer nodes", failure);

    private static bool IsDescriptorShortage(int error) =>
        !OperatingSystem.IsWindows() && error is (TooManyFiles or TooManyFilesOnSystem);
}
