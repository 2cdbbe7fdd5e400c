using System.Collections.Concurrent;
using RaftTorture.Node.Peers;
using RaftTorture.Node.Tracing;

namespace RaftTorture.Node;

/// <summary>Sends the replica's output to the sockets: messages to peer links, and answers to waiting HTTP requests.</summary>
internal sealed class NodeOutbox(NodeId self, PeerLinks links, RateLimitedLog log, TraceFile? trace = null) : IOutbox
{
    private readonly ConcurrentDictionary<long, TaskCompletionSource<ClientAnswer>> _waiting = new();
    private volatile Configuration _configuration = Configuration.Empty;
    private long _messagesSent;
    private long _roleChanges;
    private long _leaderChanges;
    private Term _lastLedTerm;

    public long MessagesSent => Interlocked.Read(ref _messagesSent);

    public long RoleChanges => Interlocked.Read(ref _roleChanges);

    /// <summary>
    /// The number of terms in which this node has known a leader. Rediscovering the leader of the same term does not count.
    /// </summary>
    public long LeaderChanges => Interlocked.Read(ref _leaderChanges);

    public Configuration Configuration => _configuration;

    public void Send(Message message)
    {
        trace?.WriteOut(); // Otherwise a node that is killed now would have sent a message that is missing from its trace.
        Interlocked.Increment(ref _messagesSent);
        links.Post(message);
    }

    public void Answer(long requestId, ClientAnswer answer)
    {
        if (_waiting.TryRemove(requestId, out var waiting))
            waiting.TrySetResult(answer);
    }

    public void RoleChanged(Role role, Term term, NodeId? leader)
    {
        Interlocked.Increment(ref _roleChanges);
        if (leader is not null && term != _lastLedTerm)
        {
            _lastLedTerm = term;
            Interlocked.Increment(ref _leaderChanges);
        }

        NodeLog.Write($"{self} is {role} in term {term}, leader {leader?.ToString() ?? "unknown"}");
    }

    public void Configured(Configuration configuration)
    {
        _configuration = configuration;
        links.Configured(configuration);
        NodeLog.Write($"{self} has members {configuration}");
        foreach (var member in configuration.Members.Where(member => member.HasLostData))
            NodeLog.Write($"warning: {member.DataLossAdvice}");
    }

    public void Warn(string sentence) => log.Write($"warning: {sentence}");

    /// <summary>Posts a request to the event loop, and waits for its answer.</summary>
    /// <param name="aborted">Cancelled when the client has disconnected. The answer is then dropped.</param>
    public async ValueTask<ClientAnswer> AskAsync(Inbox inbox, ClientRequest request, CancellationToken aborted)
    {
        var answer = _waiting[request.Id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            return inbox.TryPost(request)
                ? await answer.Task.WaitAsync(aborted)
                : new ClientAnswer.Refused("the node is overloaded or stopping");
        }
        finally
        {
            _waiting.TryRemove(request.Id, out _);
        }
    }

    /// <summary>Answers all waiting requests when the node stops.</summary>
    public void AnswerAll(ClientAnswer answer)
    {
        foreach (var requestId in _waiting.Keys)
            Answer(requestId, answer);
    }
}
