using System.Net;

namespace RaftTorture.Linux.Ports;

/// <summary>Finds unused TCP ports. They are not reserved: the caller must use them soon, and may fail.</summary>
/// <param name="Place">Where in the range the search starts. Concurrent searches should use different values.</param>
/// <remarks>The range is below the ephemeral ports of Linux (from 32768), so the ports stay free while a node is down.</remarks>
internal sealed record FindFreePorts(int Count, int Place) : KernelRequest<ImmutableArray<int>>
{
    private const int First = 20_000;
    private const int RangeLength = 12_000;

    protected override Task<ImmutableArray<int>> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        var ports = Enumerable.Range(0, RangeLength).Select(step => First + (Place + step) % RangeLength);
        ImmutableArray<int> free = [.. ports.Where(port => IsFree(IPAddress.Any, port)).Take(Count)];
        return free.Length == Count
            ? Task.FromResult(free)
            : throw new KernelException(
                $"{Count} ports are needed, but only {free.Length} of those from {First} to {First + RangeLength - 1} are free");
    }

    public static bool IsFree(IPAddress address, int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(address, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
