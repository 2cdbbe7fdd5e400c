using System.Collections.Concurrent;

namespace RaftTorture.Linux.Processes;

/// <summary>Remembers the identity of a process, so that later requests do not affect another process that reuses its id.</summary>
/// <remarks>
/// Needed for processes that are not children of the harness, such as those of containers. Their id is free again before the harness learns
/// that they have exited.
/// </remarks>
internal sealed record RegisterProcessIdentity(int Pid) : KernelCommand
{
    protected override void Perform(KernelServices services) => services.Get<RegisteredProcesses>().Register(Pid);
}

internal sealed class RegisteredProcesses
{
    private readonly ConcurrentDictionary<int, ProcessIdentity?> _registered = [];

    public void Register(int pid) => Register(pid, ProcessIdentity.Of(pid));

    /// <param name="identity">Null if the process was gone already.</param>
    public void Register(int pid, ProcessIdentity? identity) => _registered[pid] = identity;

    /// <summary>Whether the registered process still runs. True for ids that were never registered.</summary>
    public bool IsStillThere(int pid) => !_registered.TryGetValue(pid, out var registered) || registered is { IsAlive: true };

    /// <exception cref="KernelException">The registered process is gone.</exception>
    public int Demand(int pid) => IsStillThere(pid) ? pid : throw new KernelException($"process {pid} is gone");
}
