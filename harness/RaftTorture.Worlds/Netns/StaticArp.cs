namespace RaftTorture.Worlds.Netns;

/// <summary>Fixed MAC addresses and permanent ARP entries, as text for <c>ip -batch</c>.</summary>
/// <remarks>
/// All network namespaces share one ARP table. By default it holds 1,024 learned entries, and beyond that the kernel drops packets.
/// A few dozen clusters would fill it, but permanent entries do not count.
/// </remarks>
internal static class StaticArp
{
    /// <summary>The locally administered MAC address for the interface that has this IPv4 address.</summary>
    public static string MacOf(IPAddress address) => $"02:00:{string.Join(':', address.GetAddressBytes().Select(part => $"{part:x2}"))}";

    /// <param name="owner">The main address of the neighbour's interface, if that has several.</param>
    public static string Entry(string device, IPAddress neighbour, IPAddress? owner = null) =>
        $"neigh replace {neighbour} lladdr {MacOf(owner ?? neighbour)} dev {device} nud permanent";
}
