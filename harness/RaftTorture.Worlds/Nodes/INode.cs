using RaftTorture.Kv.Api;
using RaftTorture.Linux.Processes;
using RaftTorture.Systems;

namespace RaftTorture.Worlds.Nodes;

/// <summary>A node of the cluster. The object stays the same across restarts.</summary>
internal interface INode
{
    string Id { get; }

    /// <summary>The latest process or container of the node; null before the first start.</summary>
    INodeProcess? Process { get; }

    /// <summary>Whether the node is running and the harness has not paused it.</summary>
    bool IsRunning { get; }

    INodeApi Api { get; }

    IAdminApi Admin { get; }

    /// <summary>Whether the node is ready.</summary>
    Task<bool> IsHealthyAsync(CancellationToken cancellation) => Api.IsHealthyAsync(cancellation);

    /// <summary>Sends a signal to the running process, if there is one, and records its effect on the node.</summary>
    Task SendAsync(Signal signal, CancellationToken cancellation);

    /// <summary>Sends the signal that makes the node leave the cluster. A process gets it once, as a second may end it too soon.</summary>
    /// <param name="isTraced">Whether the node runs under the tracer, which must not get the signal.</param>
    Task<AdminReply> LeaveAsync(Signal signal, bool isTraced, CancellationToken cancellation) =>
        Task.FromResult<AdminReply>(new AdminReply.Refused("this world cannot send signals"));

    /// <summary>Whether the kernel reports the process as stopped; null if that is unknown.</summary>
    Task<bool?> IsStoppedAsync(CancellationToken cancellation);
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

    /// <summary>Whether the harness has paused it.</summary>
    bool IsPaused { get; set; }

    /// <summary>Called before the stop signal is sent. Until the timeout, a server may outlive the script that started it.</summary>
    /// <remarks>A container needs nothing, because it ends with its first process.</remarks>
    Task BeginShutdownAsync(TimeSpan timeout, CancellationToken cancellation) => Task.CompletedTask;
}
