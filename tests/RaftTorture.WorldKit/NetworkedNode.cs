using System.Net;
using RaftTorture.Linux.LinkProbes;
using RaftTorture.Linux.Processes;
using RaftTorture.Systems;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.WorldKit;

/// <summary>A node that consists only of its network namespace.</summary>
internal sealed class NetworkedNode(ProbedNode node) : INode, INodeProcess
{
    public string Id => node.Node;

    public NodeEndpoint Endpoint { get; } = new(node.Node, IPAddress.Parse(node.Address), "/data");

    public INodeProcess? Process => this;

    public string NetworkNamespace { get; set; } = node.Namespace;

    public string DataPath => Endpoint.DataDirectory;

    public bool IsRunning => true;

    public bool IsAlive => true;

    public int Pid => Environment.ProcessId;

    public Task<int> Ended => new TaskCompletionSource<int>().Task;

    public bool HasServed { get; set; }

    public bool IsEndExpected { get; set; }

    public bool IsPaused { get; set; }

    public INodeApi Api => throw new NotSupportedException();

    public IAdminApi Admin => throw new NotSupportedException();

    public Task SendAsync(Signal signal, CancellationToken cancellation) => Task.CompletedTask;

    public Task<bool?> IsStoppedAsync(CancellationToken cancellation) => Task.FromResult<bool?>(false);

    public Task<bool> IsHealthyAsync(CancellationToken cancellation) => Task.FromResult(true);
}
