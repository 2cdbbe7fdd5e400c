using System.Collections.Concurrent;
using RaftTorture.Node.Options;

namespace RaftTorture.Node.Peers;

/// <summary>The links to all peers. They are opened and closed as the configuration changes.</summary>
/// <remarks>
/// The address of a peer comes from this node's own options, so that a test harness can put a proxy in between. Otherwise it comes from the
/// configuration, or from the peer's greeting. A joining node needs the last one to answer a leader that is not in its log yet.
/// <see cref="Post"/> and <see cref="Configured"/> must be called on the event loop's thread.
/// </remarks>
internal sealed class PeerLinks(NodeId self, IReadOnlyDictionary<NodeId, DnsEndPoint> configured, Func<NodeId, DnsEndPoint, PeerLink> open, RateLimitedLog log)
    : IAsyncDisposable
{
    private readonly SortedDictionary<NodeId, PeerLink> _links = [];
    private readonly ConcurrentDictionary<NodeId, DnsEndPoint> _announced = new();
    private readonly List<Task> _watches = [];
    private readonly TaskCompletionSource _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Configuration _configuration = Configuration.Empty;

    /// <summary>
    /// Fails once a link has failed with an exception that is not a network error. The node must then stop, because it could no longer
    /// reach that peer.
    /// </summary>
    public Task Broken => _broken.Task;

    /// <summary>Sends a message to its receiver. If no address is known, the message is lost.</summary>
    public void Post(Message message)
    {
        if (LinkTo(message.To) is { } link)
            link.Post(message);
        else
            log.Write($"no address of {message.To} is known, so messages to it are lost; set it with --peer {message.To}=HOST:PORT");
    }

    /// <summary>Opens links to all members in advance, and closes links to servers that are no longer members.</summary>
    public void Configured(Configuration configuration)
    {
        _configuration = configuration;
        foreach (var gone in _links.Keys.Where(id => configuration.Find(id) is null || !_links[id].Address.Equals(AddressOf(id))).ToArray())
            Close(gone);
        foreach (var member in configuration.Members.Where(member => member.Id != self))
            _ = LinkTo(member.Id);
    }

    /// <summary>Stores the address that a peer announced. May be called from any thread.</summary>
    public void SetAnnouncedAddress(NodeId peer, DnsEndPoint address) => _announced[peer] = address;

    public async ValueTask DisposeAsync()
    {
        foreach (var id in _links.Keys.ToArray())
            Close(id);
        await Task.WhenAll(_watches);
    }

    private PeerLink? LinkTo(NodeId id)
    {
        if (_links.TryGetValue(id, out var link))
            return link;
        if (AddressOf(id) is not { } address)
            return null;
        link = open(id, address);
        _links.Add(id, link);
        _watches.RemoveAll(static watch => watch.IsCompleted);
        _watches.Add(WatchAsync(link));
        return link;
    }

    private DnsEndPoint? AddressOf(NodeId id)
    {
        if (configured.TryGetValue(id, out var address))
            return address;
        return _configuration.Find(id) is { Address.Length: > 0 } member ? ParseAddress(member) : _announced.GetValueOrDefault(id);
    }

    /// <summary>Parses a member's address. It comes from another node through the log, so an invalid one must not stop this node.</summary>
    private DnsEndPoint? ParseAddress(Member member)
    {
        try
        {
            return OptionText.HostAndPort(member.Address);
        }
        catch (FormatException e)
        {
            log.Write($"the address of {member.Id} in the configuration cannot be used: {e.Message}");
            return null;
        }
    }

    private void Close(NodeId id)
    {
        if (_links.Remove(id, out var link))
            link.Close();
    }

    private async Task WatchAsync(PeerLink link)
    {
        try
        {
            await link.Ended;
        }
        catch (Exception e) // Not a network error: the owner observes it and stops the node.
        {
            _broken.TrySetException(e);
        }

        link.Dispose();
    }
}
