using RaftTorture.Linux.Cleanup;

namespace RaftTorture.Linux.Sysctls;

/// <param name="Name">Such as <c>net.ipv4.tcp_retries2</c>.</param>
internal sealed record ReadSysctl(string Name) : KernelRequest<SysctlValue>
{
    protected override string FileFailure => $"{Name} cannot be read";

    protected override Task<SysctlValue> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        var path = $"/proc/sys/{Name.Replace('.', '/')}";
        return Task.FromResult(new SysctlValue(File.Exists(path) ? File.ReadAllText(path).Trim() : null));
    }
}

/// <param name="Text">Null if the kernel has no such setting.</param>
internal sealed record SysctlValue(string? Text);
