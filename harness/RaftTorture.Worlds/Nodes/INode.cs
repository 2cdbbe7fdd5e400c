using RaftTorture.Kv.Api;

namespace RaftTorture.Worlds.Nodes;

/// <summary>A node of the cluster. The object stays the same across restarts.</summary>
internal interface INode
{
    string Id { get; }

    NodeEndpoint Endpoint { get; }

    /// <summary>The latest process or container of the node; null before the first start.</summary>
    INodeProcess? Process { get; }

    /// <summary>Whether the node is running and the harness has not paused it.</summary>
    bool IsRunning => Process is { IsAlive: true, IsPaused: false };

    /// <summary>Whether its last start was of the second version, in clusters with two.</summary>
    bool RunsOtherVersion => false;

    INodeApi Api { get; }

    IAdminApi Admin { get; }

    Task<bool> IsHealthyAsync(CancellationToken cancellation) => Api.IsHealthyAsync(cancellation);

    /// <summary>Sends a signal to the running process, if there is one, and records its effect on the node.</summary>
    Task SendAsync(Signal signal, CancellationToken cancellation);

    /// <summary>Sends the signal that makes the node leave the cluster. A process gets it once, as a second may end it too soon.</summary>
    /// <param name="isTraced">Whether the node runs under the tracer, which must not get the signal.</param>
    Task<AdminReply> LeaveAsync(Signal signal, bool isTraced, CancellationToken cancellation) =>
        Task.FromResult<AdminReply>(new AdminReply.Refused("this world cannot send signals"));

    /// <summary>Whether the kernel reports the process as stopped; null if that is unknown.</summary>
    Task<bool?> IsStoppedAsync(CancellationToken cancellation);

    /// <summary>Lets its current process exit, because it is being removed. A panic or an abort is still a finding.</summary>
    void AllowCleanExit()
    {
    }
}

/// <summary>One run of a node from start to end, as a process or a container.</summary>
internal interface INodeProcess
{
    /// <summary>Its process id on the machine that runs it.</summary>
    int Pid { get; }

    /// <summary>
    /// The process that accepts requests, and whose clock is skewed. In a container it may be a child of <see cref="Pid"/>.
    /// </summary>
    int ServerPid => Pid;

    bool IsAlive { get; }

    /// <summary>Its exit code. Completes once it has exited and its output is in the log. After signal n the code is 128 + n.</summary>
    Task<int> Ended { get; }

    /// <summary>The exit code after a kill: 128 + SIGKILL.</summary>
    int KilledCode => 128 + 9;

    /// <summary>Whether it has ever been ready.</summary>
    bool HasServed { get; set; }

    /// <summary>Whether the harness has stopped it, or applied a fault that may crash a correct node, such as a failing disk.</summary>
    bool IsEndExpected { get; set; }

    bool IsPaused { get; set; }

    /// <summary>Whether it runs, and has not been ready yet.</summary>
    bool IsStarting => IsAlive && !HasServed && !IsPaused;

    /// <summary>Makes <see cref="Ended"/> wait for <see cref="EndShutdown"/>, after this kernel got <see cref="BeginShutdown"/>.</summary>
    void AwaitDescendants(IKernel kernel)
    {
    }

    /// <summary>The path of its network namespace on its machine, as <c>nsenter --net=</c> takes it.</summary>
    string NetworkNamespace => "/proc/self/ns/net";

    /// <summary>The path of its data directory on that machine. Valid while the node runs.</summary>
    string DataPath { get; }

    /// <summary>
    /// Whether the kernel killed it because it was out of memory. Known once it has exited; null if only its control group can tell.
    /// </summary>
    bool? RanOutOfMemory => null;

    /// <summary>The id of its container's image; null if it has none.</summary>
    string? ImageId => null;

    /// <summary>The stop signal and the timeout that its container names; null if it has no container.</summary>
    OperationSettings? StopSettings => null;

    /// <summary>Whether the node sees itself under the same process id. It does not in a container.</summary>
    bool IsPidItsOwn => true;

    /// <summary>The process id that is passed to the commands of user-defined faults.</summary>
    int PidForUsers => Pid;

    /// <summary>Returns zeros unless the process is a child of the harness on Linux.</summary>
    ProcessorTime ReadProcessorTime() => default;

    /// <summary>Sets <see cref="ServerPid"/>. Called when the node has become ready.</summary>
    /// <param name="port">A port on which the server listens.</param>
    Task FindServerAsync(IKernel kernel, int port, CancellationToken cancellation) => Task.CompletedTask;
}
