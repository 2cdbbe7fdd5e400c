namespace RaftTorture.Running.Clusters;

/// <summary>
/// A client for operations that are not recorded in the history. If a node refuses an operation, it tries the other nodes in turn, and
/// stays with the one that accepts it.
/// </summary>
/// <param name="first">The node that it asks first.</param>
internal sealed class FailoverClient(ICluster cluster, ProcessId process, string first) : IClient
{
    private readonly Dictionary<string, IClient> _clients = [];
    private readonly Dictionary<string, Completion> _errors = [];

    /// <summary>The node that is asked first: the last one that did not refuse.</summary>
    public string Node { get; private set; } = first;

    public RawAnswer? LastAnswer { get; private set; }

    /// <summary>The last refusal or indeterminate response of a node; null if it gave none.</summary>
    public string? ErrorOf(string node) => _errors.TryGetValue(node, out var error) ? SmokeTestComparison.Words(error) : null;

    /// <summary>Makes the next node the one that is tried first.</summary>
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
            if (completion.IsRefusal || completion is Completion.Unknown)
                _errors[node] = completion;

            // Among refusals, keep the response that no rule of the target file matches, because it is the most informative.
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
