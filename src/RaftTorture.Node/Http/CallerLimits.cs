using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace RaftTorture.Node.Http;

/// <summary>
/// Tracks the connections to the admin port that have not sent the admin token. If there are too many, the oldest is closed, so that they
/// cannot lock operators out.
/// </summary>
internal sealed class UnauthenticatedConnections(int maxConnections)
{
    private readonly Lock _gate = new();
    private readonly OrderedDictionary<string, ConnectionContext> _open = [];

    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate serve)
    {
        Add(connection)?.Abort(new ConnectionAbortedException("too many connections without the admin token"));
        try
        {
            await serve(connection);
        }
        finally
        {
            Remove(connection.ConnectionId);
        }
    }

    /// <summary>Stops tracking a connection, because it has sent the token or was closed.</summary>
    public void Remove(string connectionId)
    {
        lock (_gate)
            _open.Remove(connectionId);
    }

    /// <returns>The connection that must be closed to make room; null if there is room.</returns>
    private ConnectionContext? Add(ConnectionContext connection)
    {
        lock (_gate)
        {
            var oldest = _open.Count >= maxConnections ? _open.GetAt(0).Value : null;
            if (oldest is not null)
                _open.RemoveAt(0);
            _open.Add(connection.ConnectionId, connection);
            return oldest;
        }
    }
}

/// <summary>
/// Detects requests that a web page sends through the browser of somebody who can reach the node. A browser puts the page's site in
/// <c>Origin</c>. If the site's name resolves to loopback (DNS rebinding), that name is in <c>Host</c>.
/// </summary>
internal static class CrossOriginCheck
{
    /// <returns>Why the request is refused; null if it is allowed.</returns>
    public static string? WhyRefused(HttpRequest request, bool isOnLoopback)
    {
        var host = request.Host;
        if (request.Headers.Origin is [{ } origin, ..] && !origin.Equals($"{request.Scheme}://{host}", StringComparison.OrdinalIgnoreCase))
            return $"cross-origin requests are not allowed; got one from {origin}";
        return isOnLoopback && host.HasValue && !IsLocal(host.Host)
            ? $"this port accepts only local host names; got {host.Host}: use localhost, or bind the node to another address"
            : null;
    }

    /// <summary>
    /// Whether a host name is local. A name without a dot counts as local, because no internet site has one, and nodes often do.
    /// </summary>
    private static bool IsLocal(string host) =>
        IPAddress.TryParse(host.Trim('[', ']'), out var address) ? IPAddress.IsLoopback(address)
        : !host.TrimEnd('.').Contains('.') || host.TrimEnd('.').EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);
}
