namespace RaftTorture.Linux.Ports;

/// <summary>Identifies the network of a machine. Two machines with equal replies share a network namespace of one kernel.</summary>
internal sealed record WhichNetwork : KernelQuery<NetworkIdentity>
{
    protected override NetworkIdentity Answer(KernelServices services) => NetworkIdentity.Own();
}

/// <param name="Boot">The kernel's boot id; empty where there is none.</param>
/// <param name="Namespace">Such as <c>net:[4026531840]</c>; empty where there is none.</param>
internal sealed record NetworkIdentity(string Boot, string Namespace)
{
    private const string BootPath = "/proc/sys/kernel/random/boot_id";
    private const string NamespacePath = "/proc/self/ns/net";

    public static NetworkIdentity Own() => OperatingSystem.IsLinux()
        ? new(File.ReadAllText(BootPath).Trim(), new FileInfo(NamespacePath).LinkTarget ?? "")
        : new("", "");
}
