using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Docker.DotNet.Handler.Abstractions;

namespace RaftTorture.Docker;

/// <summary>Adds TLS with client certificates, time limits and clear error messages to the requests of both Docker libraries.</summary>
/// <param name="certificates">The directory of <c>ca.pem</c>, <c>cert.pem</c> and <c>key.pem</c>; null for plain HTTP.</param>
/// <remarks>
/// The libraries' own certificate check accepts every server that the CA has signed, whatever its name. Their errors are nested exceptions
/// without advice, and their timeout looks like a cancellation.
/// </remarks>
internal sealed class EngineTransport(Uri endpoint, string? certificates, EngineWatchdog watchdog) : IAuthProvider
{
    private const string VerifyVariable = "DOCKER_TLS_VERIFY";
    private const string DirectoryVariable = "DOCKER_CERT_PATH";

    /// <summary>The directory that the <c>docker</c> command uses; null unless <c>DOCKER_TLS_VERIFY</c> is set.</summary>
    public static string? CertificatesOfEnvironment =>
        Environment.GetEnvironmentVariable(VerifyVariable) is not { Length: > 0 } ? null
        : Environment.GetEnvironmentVariable(DirectoryVariable) is { Length: > 0 } directory ? directory
        : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".docker");

    public bool TlsEnabled => certificates is not null && !EngineEndpoint.IsLocal(endpoint);

    public HttpMessageHandler ConfigureHandler(HttpMessageHandler handler)
    {
        if (TlsEnabled)
            ((SocketsHttpHandler)handler).SslOptions = TlsOptions(certificates!);
        return new Answers(endpoint, watchdog, handler);
    }

    /// <summary>
    /// Configures the HTTP handler. Each container needs connections for its log and its exit for the whole run, which exceeds the
    /// library's limit of ten.
    /// </summary>
    public static void Configure(SocketsHttpHandler handler)
    {
        handler.MaxConnectionsPerServer = int.MaxValue;
        handler.ConnectTimeout = TimeSpan.FromSeconds(5);
        handler.UseProxy = false;
        handler.AllowAutoRedirect = false;
    }

    private static SslClientAuthenticationOptions TlsOptions(string directory)
    {
        try
        {
            var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            policy.CustomTrustStore.ImportFromPemFile(Path.Combine(directory, "ca.pem"));
            var own = X509Certificate2.CreateFromPemFile(Path.Combine(directory, "cert.pem"), Path.Combine(directory, "key.pem"));
            return new SslClientAuthenticationOptions { CertificateChainPolicy = policy, ClientCertificates = [own] };
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new EngineException($"{VerifyVariable} is set, but ca.pem, cert.pem and key.pem cannot be read from {directory}: {unreadable.Message}", unreadable);
        }
    }

    private sealed class Answers(Uri endpoint, EngineWatchdog watchdog, HttpMessageHandler handler) : DelegatingHandler(handler)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            // The engine starts every response at once, even a long one. Only an archive upload gets no timeout, because it precedes the
            // response.
            TimeSpan? limit = request.Content?.Headers.ContentType?.MediaType == "application/x-tar" ? null : watchdog.RequestTimeout;
            try
            {
                var response = await watchdog.WatchAsync(token => base.SendAsync(request, token), limit, cancellationToken);
                if (request.Headers.Upgrade.Count == 0) // Otherwise the library takes over the connection.
                    response.Content = await WatchBodyAsync(request, response.Content, cancellationToken);
                return response;
            }
            catch (Exception broken) when (broken is HttpRequestException or IOException && !cancellationToken.IsCancellationRequested)
            {
                throw new EngineException(WordsFor(broken.GetBaseException()), broken);
            }
        }

        /// <summary>
        /// Wraps a response body so that its reads end if the engine stops answering. Logs and the output of commands, such as a build, get
        /// no timeout, because they may pause for any time.
        /// </summary>
        private async Task<HttpContent> WatchBodyAsync(HttpRequestMessage request, HttpContent original, CancellationToken cancellation)
        {
            var mayPause = request.Method != HttpMethod.Get || request.RequestUri!.AbsolutePath.EndsWith("/logs", StringComparison.Ordinal);
            var body = await original.ReadAsStreamAsync(cancellation);
            var watched = new StreamContent(new WatchedBody(original, body, watchdog, mayPause ? null : watchdog.RequestTimeout));
            foreach (var (name, values) in original.Headers)
                watched.Headers.TryAddWithoutValidation(name, values);
            return watched;
        }

        private bool NoSuchSocket => endpoint.Scheme == "unix" && !File.Exists(endpoint.LocalPath);

        private string WordsFor(Exception cause) => cause is SocketException { SocketErrorCode: SocketError.AccessDenied }
            ? $"this user has no access to the container engine at {endpoint.OriginalString}: "
                + "sudo usermod -aG docker $USER, then log in again"
            : $"no container engine answers at {endpoint.OriginalString} ({(NoSuchSocket ? "there is no such socket" : cause.Message)}): {EngineEndpoint.RemedyFor(endpoint)}";
    }
}
