using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Running.Clusters;

/// <summary>
/// A client for operations that are in no history. It sends a refused operation to the other nodes in turn, and keeps to the one that
/// serves it.
/// </summary>
/// <param name="first">The node that it asks first.</param>
internal sealed class FailoverClient(ICluster cluster, ProcessId process, string first) : IClient
{
    private readonly Dictionary<string, IClient> _clients = [];

    /// <summary>The node that is asked first: the last one that did not refuse.</summary>
    public string Node { get; private set; } = first;

    public RawAnswer? LastAnswer { get; private set; }

    /// <summary>Lets the next node be asked first.</summary>
    public void MoveOn() => Node = cluster.Nodes.SkipWhile(node => node != Node).Skip(1).FirstOrDefault(cluster.Nodes[0]);

    /// <returns>If all nodes refuse, a failure with each of their different errors.</returns>
    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline)
    {
        List<(string Node, string Error)> refusals = [];
        foreach (var node in cluster.Nodes.Where(other => other != Node).Prepend(Node).ToArray())
        {
            if (!_clients.TryGetValue(node, out var client))
                _clients[node] = client = cluster.OpenClient(process, node);
            var completion = await client.InvokeAsync(operation, deadline);

            // Of refusals, one that no rule covers says most.
            LastAnswer = refusals.Count > 0 && completion.IsRefusal && LastAnswer is { RuleLine: null } ? LastAnswer : client.LastAnswer;
            if (!completion.IsRefusal)
            {
                Node = node;
                return completion;
            }

            refusals.Add((node, ((Completion.Fail)completion).Error));
            if (deadline.IsCancellationRequested)
                break;
        }

        var different = refusals.DistinctBy(refusal => refusal.Error).ToList();
        return new Completion.Fail(
            different is [var only] ? only.Error : string.Join("; ", different.Select(refusal => $"{refusal.Node}: {refusal.Error}")));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients.Values.ToArray())
            await client.DisposeAsync();
    }
}
