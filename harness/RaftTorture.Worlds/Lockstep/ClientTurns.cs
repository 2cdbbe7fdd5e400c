using System.Diagnostics;

namespace RaftTorture.Worlds.Lockstep;

/// <summary>
/// Fixes the order of clients under the seeded scheduler. One client acts at a time, and the nodes get what the clients have sent only when
/// all of them wait. Requests that are sent together therefore still arrive together.
/// </summary>
/// <param name="runWokenNodes">Lets the nodes that have input run until they rest.</param>
internal sealed class ClientTurns(SocketLoop loop, Action runWokenNodes, IReadOnlyList<SteppedNode> nodes)
{
    /// <summary>How long clients may take to act in one step. They may have to start a node or a program first.</summary>
    /// <remarks>It counts over all turns of the step, because a client that pings in real time never stops taking turns.</remarks>
    private static readonly TimeSpan TurnTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The same once a client has kept its turn for too long. The run does not repeat then anyway.</summary>
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// After this long without traffic the nodes that rest get a step, because the client may have used a Unix socket, which is not
    /// relayed. Otherwise that step does nothing.
    /// </summary>
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(2);

    /// <summary>A client may poll its node without end.</summary>
    private const int MaxTurns = 5000;

    private readonly List<Action> _forNodes = [];
    private readonly List<(object Connection, Action Deliver)> _forClients = [];
    private bool _hasNewConnection, _hasTimedOut;

    public void HoldForNode(Action deliver) => _forNodes.Add(deliver);

    /// <summary>Holds a response, and whatever follows it on its connection.</summary>
    /// <returns>False for other data, such as a greeting, which the client must get within its turn.</returns>
    public bool TryHoldForClient(object connection, bool isResponse, Action deliver)
    {
        if (!isResponse && !_forClients.Exists(each => each.Connection == connection))
            return false;
        _forClients.Add((connection, deliver));
        return true;
    }

    /// <summary>Lets the node accept at once, because it may have to greet the client before that sends anything.</summary>
    public void NoteConnection() => _hasNewConnection = true;

    /// <summary>Waits until the client that acts has sent a request, or has finished.</summary>
    /// <param name="timeout">It applies only once a client has kept its turn for too long.</param>
    public void AwaitTurnEnd(ClientRelays clients, TimeSpan timeout) => Await(clients, _hasTimedOut ? timeout : TurnTimeout);

    /// <summary>Gives one client its response, or else gives the nodes all requests, until nothing is held.</summary>
    public void TakeTurns(ClientRelays clients)
    {
        var left = TurnTimeout;
        for (var turn = 0; turn < MaxTurns; turn++)
        {
            if (DeliverResponse())
                left -= Await(clients, _hasTimedOut ? ShortTimeout : left);
            else if (!DeliverRequests())
                return;
            runWokenNodes();
        }
    }

    /// <returns>How long it has waited.</returns>
    private TimeSpan Await(ClientRelays clients, TimeSpan limit)
    {
        var start = Stopwatch.GetTimestamp();
        while (clients.IsAnyBusy && Stopwatch.GetElapsedTime(start) < limit)
        {
            var isSilent = !loop.Poll(Silence);
            if (isSilent)
                loop.Woken.UnionWith(nodes.Where(node => node.IsAtRest).Select(node => node.Name));
            if (isSilent || _hasNewConnection)
                RunNodes();
        }

        _hasTimedOut |= clients.IsAnyBusy;
        clients.ForgetBusy();
        return Stopwatch.GetElapsedTime(start);
    }

    private bool DeliverResponse()
    {
        if (_forClients is not [var (connection, _), ..])
            return false;
        var due = _forClients.FindAll(each => each.Connection == connection);
        _forClients.RemoveAll(each => each.Connection == connection);
        due.ForEach(each => each.Deliver());
        return true;
    }

    private bool DeliverRequests()
    {
        List<Action> due = [.. _forNodes];
        _forNodes.Clear();
        due.ForEach(deliver => deliver());
        return due is not [];
    }

    private void RunNodes()
    {
        _hasNewConnection = false;
        runWokenNodes();
    }
}
