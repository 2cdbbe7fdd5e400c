using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Sysctls;

/// <summary>Reads a setting of the kernel; empty if it has no such setting.</summary>
/// <param name="Name">Such as <c>net.ipv4.tcp_retries2</c>.</param>
internal sealed record ReadSysctl(string Name) : KernelQuery<string>
{
    protected override string Answer(KernelServices services) => KernelFiles.ReadText($"/proc/sys/{Name.Replace('.', '/')}").Trim();
}
