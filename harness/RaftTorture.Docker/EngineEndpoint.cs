namespace RaftTorture.Docker;

/// <summary>Where the container engine listens, as the <c>docker</c> command finds it: <c>DOCKER_HOST</c>, else the current context, else the usual socket.</summary>
internal static class EngineEndpoint
{
    private const string HostVariable = "DOCKER_HOST";
    private const int PlainPort = 2375;
    private const int TlsPort = 2376;

    /// <exception cref="EngineException">The address is not supported, or the context cannot be read.</exception>
    public static Uri OfEnvironment() => Environment.GetEnvironmentVariable(HostVariable) is { Length: > 0 } host ? Parse(host) : OfContext(new DockerConfig());

    /// <summary>The endpoint of the context that <c>DOCKER_CONTEXT</c> or <c>docker context use</c> selects, or the default socket.</summary>
    /// <exception cref="EngineException">The context cannot be read, or its address is not supported.</exception>
    internal static Uri OfContext(DockerConfig config)
    {
        try
        {
            return Parse(config.GetEndpoint().OriginalString);
        }
        catch (Exception unreadable) when (unreadable.IsOfEngine())
        {
            throw new EngineException(unreadable.InOneLine(), unreadable);
        }
    }

    /// <summary>Parses an address as in <c>DOCKER_HOST</c>.</summary>
    /// <exception cref="EngineException">This kind of address is not supported.</exception>
    public static Uri Parse(string host)
    {
        // Docker writes four slashes, the library expects two.
        if (!Uri.TryCreate(host.Replace("npipe:////./", "npipe://./", StringComparison.Ordinal), UriKind.Absolute, out var address))
            throw new EngineException($"{HostVariable}={host} is not an address: use unix:///path or tcp://host:port");
        return address.Scheme switch
        {
            "unix" or "npipe" => address,
            "tcp" or "http" or "https" => new UriBuilder("tcp", address.IdnHost, PortOf(address)).Uri,
            "ssh" => throw new EngineException($"{HostVariable}={host}: forward the socket (ssh -L /tmp/docker.sock:/var/run/docker.sock ...) and name that"),
            _ => throw new EngineException($"{HostVariable}={host}: only unix:///path and tcp://host:port are supported"),
        };
    }

    public static bool IsLocal(Uri endpoint) => endpoint.Scheme is "unix" or "npipe";

    /// <summary>Whether a user would expect an engine: an address was configured, or the default socket exists.</summary>
    public static bool IsExpected
    {
        get
        {
            try
            {
                return Environment.GetEnvironmentVariable(HostVariable) is { Length: > 0 } || OfEnvironment() is var usual && (!IsLocal(usual) || File.Exists(usual.LocalPath));
            }
            catch (EngineException)
            {
                return true;
            }
        }
    }

    /// <summary>What to do if no engine answers there.</summary>
    public static string RemedyFor(Uri endpoint) => IsLocal(endpoint)
        ? $"start the engine (systemctl start docker, or dockerd), or point {HostVariable} to it"
        : $"start the engine there, or unset {HostVariable} to use the local one";

    /// <summary>The port in the address, even if it is HTTP's default; otherwise Docker's default.</summary>
    private static int PortOf(Uri address) =>
        new Uri($"tcp://{address.OriginalString[(address.Scheme.Length + 3)..]}").Port is > 0 and var port ? port : EngineTransport.CertificatesOfEnvironment is null ? PlainPort : TlsPort;
}
