namespace RaftTorture.Node;

/// <summary>
/// The queue from the sockets to the event loop. It is bounded, so that a flood of input does not exhaust the node's memory.
/// </summary>
internal sealed class Inbox(int maxMessages, int maxRequests)
{
    private readonly object _gate = new();
    private List<Received> _messages = [];
    private List<ClientRequest> _requests = [];
    private List<Greeted> _greetings = [];
    private bool _isClosed;

    /// <summary>Adds a message. A full inbox drops it, as a network may.</summary>
    public void Post(Received message)
    {
        lock (_gate)
        {
            if (_messages.Count >= maxMessages)
                return;
            _messages.Add(message);
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Adds a connect or disconnect event. A full inbox drops it too.</summary>
    public void Post(Greeted greeted)
    {
        lock (_gate)
        {
            if (_greetings.Count >= maxMessages)
                return;
            _greetings.Add(greeted);
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Adds a request. Returns false if the node is overloaded or stopping; the request is then not handled.</summary>
    public bool TryPost(ClientRequest request)
    {
        lock (_gate)
        {
            if (_isClosed || _requests.Count >= maxRequests)
                return false;
            _requests.Add(request);
            Monitor.Pulse(_gate);
            return true;
        }
    }

    /// <summary>Waits for input or the timeout, and takes everything that has arrived.</summary>
    public Batch Take(int timeoutMs)
    {
        lock (_gate)
        {
            if (_messages.Count == 0 && _requests.Count == 0 && _greetings.Count == 0 && !_isClosed)
                Monitor.Wait(_gate, timeoutMs);
            var taken = new Batch(_messages, _requests) { Greetings = _greetings };
            _messages = [];
            _requests = [];
            _greetings = [];
            return taken;
        }
    }

    /// <summary>Refuses further requests and wakes the event loop.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Monitor.PulseAll(_gate);
        }
    }
}
