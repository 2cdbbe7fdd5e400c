using System.Runtime.InteropServices;
using Docker.DotNet.Handler.Abstractions;
using Docker.DotNet.NativeHttp;
using Docker.DotNet.Unix;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Configurations;
using DotNet.Testcontainers.Containers;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Version = System.Version;

namespace RaftTorture.Docker;

/// <summary>
/// A connection to the container engine: Docker 19.03 or newer, or Podman 4's service. Testcontainers' builders take it as their endpoint.
/// <see cref="Api"/> does what they lack: signals, limits, attach, images.
/// </summary>
internal sealed class ContainerEngine : IDockerEndpointAuthenticationConfiguration, IDisposable
{
    private static readonly Version OldestVersion = new(1, 40);
    private static readonly Version NewestVersion = new(1, 44);

    private readonly EngineTransport _transport;
    private readonly CancellationTokenSource _disposed = new();

    private ContainerEngine(Uri endpoint, EngineTransport transport, EngineWatchdog watchdog, VersionResponse about)
    {
        (Endpoint, _transport, Watchdog, About) = (endpoint, transport, watchdog, about);
        Version = AgreeOnVersion(about);
        Api = GetDockerClientBuilder().Build();
        // The probe lists containers, because a stuck engine may still answer a ping. The loop never throws, and ends on disposal.
        _ = watchdog.RunAsync(async token => await Api.Containers.ListContainersAsync(new() { Limit = 1 }, token), _disposed.Token);
    }

    public IDockerClient Api { get; }

    /// <summary>Watches all requests of <see cref="Api"/>. Any other wait for the engine must go through it too.</summary>
    public EngineWatchdog Watchdog { get; }

    /// <summary>The engine's versions and architecture.</summary>
    public VersionResponse About { get; }

    public Version Version { get; }

    public Uri Endpoint { get; }

    public IAuthProvider AuthProvider => _transport;

    /// <summary>Receives the log of Testcontainers.</summary>
    public ILogger Log { get; set; } = NullLogger.Instance;

    /// <summary>Podman's service implements Docker's API with differences.</summary>
    public bool IsPodman => About.Components?.Any(component => component.Name.StartsWith("Podman", StringComparison.Ordinal)) is true;

    /// <summary>Whether a container that was created without a stop timeout reports one of 0, as in Podman before 4.7.</summary>
    public bool ReportsUnsetTimeoutAsZero =>
        IsPodman && Version.TryParse(About.Version?.Split('-', '+')[0], out var version) && version < new Version(4, 7);

    /// <summary>The platform of its containers, as .NET names it: <c>linux-x64</c>, <c>linux-arm64</c>.</summary>
    public string Platform => $"linux-{(About.Arch == "amd64" ? "x64" : About.Arch)}";

    /// <summary>Whether its containers can run the programs of this machine.</summary>
    public bool IsLikeThisMachine =>
        OperatingSystem.IsLinux() && Platform.Equals($"linux-{RuntimeInformation.ProcessArchitecture}", StringComparison.OrdinalIgnoreCase);

    /// <summary>True if the endpoint is a socket or pipe. The engine is then on this machine, or in a virtual machine on it.</summary>
    public bool IsLocal => EngineEndpoint.IsLocal(Endpoint);

    /// <summary>Connects to the engine that the environment names, and negotiates the API version.</summary>
    /// <exception cref="EngineException">No engine answers, this user has no access to it, or it is too old.</exception>
    public static Task<ContainerEngine> ConnectAsync(CancellationToken cancellation) =>
        ConnectAsync(EngineEndpoint.OfEnvironment(), EngineTransport.CertificatesOfEnvironment, cancellation);

    /// <param name="certificates">See <see cref="EngineTransport"/>.</param>
    /// <param name="timeout">See <see cref="EngineWatchdog"/>; null for the default.</param>
    /// <inheritdoc cref="ConnectAsync(CancellationToken)" path="/exception"/>
    public static async Task<ContainerEngine> ConnectAsync(
        Uri endpoint, string? certificates, CancellationToken cancellation, TimeSpan? timeout = null)
    {
        var watchdog = new EngineWatchdog(endpoint, timeout ?? EngineWatchdog.DefaultTimeout);
        var transport = new EngineTransport(endpoint, certificates, watchdog);
        try
        {
            // The libraries do not negotiate the version. Every engine answers a request without one.
            using var greeting = BuilderOf(endpoint, transport).Build();
            var about = greeting.System.GetVersionAsync(cancellation);
            await watchdog.AwaitAnswerAsync(about);
            return new ContainerEngine(endpoint, transport, watchdog, await about);
        }
        catch (Exception refused) when (refused.IsOfEngine())
        {
            throw new EngineException(refused.InOneLine(), refused);
        }
    }

    public DockerClientBuilder GetDockerClientBuilder(Guid sessionId = default) => BuilderOf(Endpoint, _transport).WithApiVersion(Version);

    public void Dispose()
    {
        _disposed.Cancel();
        Api.Dispose();
    }

    /// <returns>The newest version that both sides support.</returns>
    /// <exception cref="EngineException">The engine is too old, or its answer has no version.</exception>
    internal static Version AgreeOnVersion(VersionResponse engine)
    {
        if (!Version.TryParse(engine.APIVersion, out var newest))
            throw new EngineException($"the endpoint is not a container engine: it reports API version '{engine.APIVersion}'");
        if (newest < OldestVersion)
            throw new EngineException($"the container engine speaks API {newest}, and {OldestVersion} is needed: Docker 19.03 or newer, or Podman 4 or newer");
        var spoken = newest < NewestVersion ? newest : NewestVersion;
        // A newer engine may have dropped the newest version that this code supports.
        return Version.TryParse(engine.MinAPIVersion, out var least) && least > spoken ? least : spoken;
    }

    private static DockerClientBuilder BuilderOf(Uri endpoint, EngineTransport transport)
    {
        var builder = new DockerClientBuilder().WithEndpoint(endpoint).WithAuthProvider(transport).WithTimeout(Timeout.InfiniteTimeSpan);
        return endpoint.Scheme switch
        {
            "unix" => builder.WithTransportOptions(new UnixSocketTransportOptions { ConfigureHandler = handler => handler.UseProxy = false }),
            "npipe" => builder,
            _ => builder.WithTransportOptions(new NativeHttpTransportOptions { ConfigureHandler = EngineTransport.Configure }),
        };
    }
}

/// <summary>Settings for all containers, networks and volumes that Testcontainers makes for the harness.</summary>
internal static class TestcontainersExtensions
{
    /// <param name="builder">Builds a container, network or volume.</param>
    /// <param name="engine">Where to make it, and where to log.</param>
    /// <param name="labels">The labels by which leftovers are found. Testcontainers' own reaper is not used, because it needs an image from
    /// a registry.</param>
    public static TBuilder In<TBuilder, TResource, TParameters>(
        this IAbstractBuilder<TBuilder, TResource, TParameters> builder, ContainerEngine engine, IReadOnlyDictionary<string, string> labels)
        where TBuilder : IAbstractBuilder<TBuilder, TResource, TParameters> =>
        builder.WithDockerEndpoint(engine).WithCleanUp(false).WithLabel(labels).WithLogger(engine.Log);

    /// <summary>Creates and starts a container.</summary>
    /// <remarks>Testcontainers may report a cancellation as a timeout.</remarks>
    /// <exception cref="OperationCanceledException">It was interrupted.</exception>
    /// <exception cref="EngineException">Testcontainers timed out waiting for it.</exception>
    public static async Task LaunchAsync(this IContainer container, CancellationToken cancellation)
    {
        try
        {
            await container.StartAsync(cancellation);
        }
        catch (TimeoutException) when (cancellation.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellation);
        }
        catch (TimeoutException timeout)
        {
            throw new EngineException("timed out waiting for the container's published ports or its wait strategy", timeout);
        }
    }
}

/// <summary>Passes on a library's log line by line.</summary>
internal sealed class LineLogger(Action<string> write) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel is >= LogLevel.Information and < LogLevel.None;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
            return;
        foreach (var line in formatter(state, exception).Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            write(line);
        if (exception is not null)
            write(exception.Message);
    }
}
