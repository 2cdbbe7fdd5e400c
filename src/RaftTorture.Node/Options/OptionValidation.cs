namespace RaftTorture.Node.Options;

/// <summary>Checks combinations of options.</summary>
internal static class OptionValidation
{
    /// <summary>Why the node cannot start, one sentence each.</summary>
    public static IEnumerable<string> Of(NodeOptions options) =>
        [.. Missing(options), .. OfAddresses(options), .. OfSecurity(options), .. options.ConfigOf(seed: 0).Problems()];

    /// <summary>Settings that work but are not advisable or not secure, one sentence each.</summary>
    public static IEnumerable<string> Warnings(NodeOptions options)
    {
        foreach (var warning in options.ConfigOf(seed: 0).Warnings())
            yield return warning;
        if (options.Tls is null && !IPAddress.IsLoopback(options.Ports.Bind))
            yield return $"anyone who reaches {options.Ports.Bind} and knows the cluster id is accepted as a peer: use --tls-cert, --tls-key and --tls-ca";
        if (options.Tls is null && options.Ports.AdminPort is not null && !IPAddress.IsLoopback(options.Ports.AdminBind))
            yield return $"the admin token is sent to {options.Ports.AdminBind} unencrypted: use --tls-cert, --tls-key and --tls-ca";
    }

    private static IEnumerable<string> Missing(NodeOptions options)
    {
        if (options.Id.Value == 0)
            yield return "--id is missing";
        if (options.DataDirectory.Length == 0)
            yield return "--data is missing";
        if (options.Ports.ClientPort is null)
            yield return "--client-port is missing";
        if (options.Ports.PeerPort is null)
            yield return "--peer-port is missing";
    }

    private static IEnumerable<string> OfAddresses(NodeOptions options)
    {
        if (options.Peers.ContainsKey(options.Id))
            yield return $"--peer must not name this node, {options.Id}";
        if (options.ClusterId.Length > 1024)
            yield return "--cluster-id must have at most 1024 characters";
    }

    private static IEnumerable<string> OfSecurity(NodeOptions options)
    {
        string?[] files = [options.TlsCertificate, options.TlsKey, options.TlsAuthority];
        if (files.Any(file => file is not null) && options.Tls is null)
            yield return "--tls-cert, --tls-key and --tls-ca must be given together";
        if (options.Ports is { AdminPort: not null, AdminTokenFile: null, AdminTokenVariable: null })
            yield return "--admin-port requires --admin-token-file or --admin-token-env";
        if (options.Ports is { AdminTokenFile: not null, AdminTokenVariable: not null })
            yield return "--admin-token-file and --admin-token-env cannot be used together";
    }
}
