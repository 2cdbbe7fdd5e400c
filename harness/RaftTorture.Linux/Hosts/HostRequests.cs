using System.Formats.Tar;
using System.IO.Compression;
using System.Net;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.Packets;
using RaftTorture.Linux.Ports;

namespace RaftTorture.Linux.Hosts;

/// <summary>Does nothing. It shows each side that the other is still there.</summary>
internal sealed record Heartbeat : KernelRequest<EmptyReply>
{
    protected override Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        Task.FromResult(EmptyReply.It);
}

/// <summary>Makes all later partitions and packet faults act on what this machine receives.</summary>
internal sealed record UseHostRules(HostRules Rules) : KernelCommand
{
    protected override void Perform(KernelServices services)
    {
        services.Get<FirewallService>().Host = Rules;
        services.Get<PacketQueueService>().Host = Rules;
    }
}

/// <summary>
/// Checks that a node's ports are free on this machine, and that its peers are reached from its address. It sends no packets.
/// </summary>
/// <param name="Peers">The addresses of the other nodes.</param>
internal sealed record InspectHost(string Address, ImmutableArray<string> Peers, ImmutableArray<int> Ports) : KernelQuery<HostState>
{
    private const int DiscardPort = 9;

    protected override HostState Answer(KernelServices services)
    {
        var taken = Ports.Where(port => !FindFreePorts.IsFree(IPAddress.Parse(Address), port));
        return new HostState([.. taken], [.. Peers.Where(peer => SourceFor(peer) != Address)]);
    }

    private static string? SourceFor(string peer)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.Connect(IPAddress.Parse(peer), DiscardPort);
            return $"{((IPEndPoint)socket.LocalEndPoint!).Address}";
        }
        catch (SocketException)
        {
            return null;
        }
    }
}

/// <param name="TakenPorts">Ports on which another program listens.</param>
/// <param name="Misrouted">Peers that the machine reaches from another of its addresses, or not at all.</param>
internal sealed record HostState(ImmutableArray<int> TakenPorts, ImmutableArray<string> Misrouted);

/// <summary>Writes the regular files below a directory into a gzipped tar archive.</summary>
internal sealed record PackFiles(string Directory, string Archive) : KernelRequest<EmptyReply>
{
    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        await using var archive = new GZipStream(File.Create(Archive), CompressionLevel.Fastest);
        await using var writer = new TarWriter(archive);
        foreach (var file in DataFiles.Below(Directory))
            await writer.WriteEntryAsync(file.FullName, Path.GetRelativePath(Directory, file.FullName), cancellation);
        return EmptyReply.It;
    }
}

/// <summary>Reads a piece of a file that is small enough not to delay the heartbeat.</summary>
/// <returns>Empty at the end of the file.</returns>
internal sealed record ReadPiece(string Path, long Offset) : KernelRequest<byte[]>
{
    private const int MaxBytes = 256 * 1024;

    protected override async Task<byte[]> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        using var file = File.OpenHandle(Path);
        var bytes = new byte[MaxBytes];
        var count = await RandomAccess.ReadAsync(file, bytes, Offset, cancellation);
        return bytes[..count];
    }
}
