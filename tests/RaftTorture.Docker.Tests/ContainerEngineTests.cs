using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Docker.DotNet;
using Docker.DotNet.Models;
using DotNet.Testcontainers.Builders;
using RaftTorture.Docker.Images;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Nodes;
using RaftTorture.Node.Tests.Security;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Files;

namespace RaftTorture.Docker.Tests;

/// <summary>Tests the connection to engines of different versions, and to engines that send invalid responses.</summary>
[Platform(Exclude = "Win")]
public sealed class ContainerEngineTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [TestCase("Podman Engine", "4.3.1", 10)]
    [TestCase("Podman Engine", "4.6.2-rhel", 10)]
    [TestCase("Podman Engine", "4.7.0", 1)]
    [TestCase("Engine", "4.3.1", 1)]
    public async Task A_stop_timeout_of_zero_is_unset_only_in_Podman_before_4_7(string component, string version, int seconds)
    {
        await using var fake = new FakeEngine(_ => FakeEngine.Json(
            $$"""{"Version":"{{version}}","ApiVersion":"1.41","MinAPIVersion":"1.12","Components":[{"Name":"{{component}}"}]}"""));
        using var engine = await ContainerEngine.ConnectAsync(fake.Address, null, CancellationToken.None);

        var settings = ContainerProcess.ReadStopSettings(new() { StopTimeout = TimeSpan.Zero }, engine);

        Assert.That(settings.StopTimeoutSeconds, Is.EqualTo(seconds));
    }

    [TestCase("1.41", "1.12", "1.41")]
    [TestCase("1.52", "1.40", "1.44")]
    [TestCase("1.60", "1.50", "1.50")]
    [TestCase("1.40", null, "1.40")]
    public void The_newest_API_version_that_both_sides_support_is_chosen(string newest, string? least, string spoken) =>
        Assert.That($"{ContainerEngine.AgreeOnVersion(new VersionResponse { APIVersion = newest, MinAPIVersion = least })}", Is.EqualTo(spoken));

    [TestCase("1.39", "1.40 is needed")]
    [TestCase("", "is not a container engine")]
    public void An_engine_that_is_too_old_or_has_no_API_version_is_refused(string version, string why) =>
        Assert.That(() => ContainerEngine.AgreeOnVersion(new VersionResponse { APIVersion = version }), Throws.TypeOf<EngineException>().With.Message.Contains(why));

    /// <summary>Docker 20.10 supports no API newer than 1.41, and Docker 29 none older than 1.44.</summary>
    [TestCase("1.41", "1.12")]
    [TestCase("1.44", "1.44")]
    public async Task Both_libraries_use_the_negotiated_API_version(string newest, string least)
    {
        await using var fake = new FakeEngine(line => line switch
        {
            "GET /version" => FakeEngine.Json($$"""{"ApiVersion":"{{newest}}","MinAPIVersion":"{{least}}"}"""),
            _ when !line.Contains($" /v{newest}/", StringComparison.Ordinal) => FakeEngine.Json("""{"message":"client version is not supported"}""", HttpStatusCode.BadRequest),
            _ when line.StartsWith("POST", StringComparison.Ordinal) => FakeEngine.Json("""{"Name":"v"}""", HttpStatusCode.Created),
            _ => FakeEngine.Json("""{"Name":"v","Volumes":[]}"""),
        });
        using var engine = await ContainerEngine.ConnectAsync(fake.Address, null, None);
        await new VolumeBuilder().In(engine, new Dictionary<string, string>()).WithName("v").Build().CreateAsync(None);
        Assert.That((await engine.Api.Volumes.InspectAsync("v", None)).Name, Is.EqualTo("v"));
        Assert.That(fake.Requests.Select(each => each.Line), Has.Member($"POST /v{newest}/volumes/create"));
    }

    [Test]
    public async Task The_error_for_a_missing_engine_socket_gives_the_address_and_a_remedy()
    {
        var failure = await Assert.ThrowsAsync<EngineException>(
            () => ContainerEngine.ConnectAsync(new Uri("unix:///nowhere/docker.sock"), null, None));
        Assert.That(failure.Message, Does.Contain("unix:///nowhere/docker.sock").And.Contain("DOCKER_HOST").And.Not.Contain("\n"));
    }

    [Test]
    public async Task The_error_for_a_closed_engine_port_gives_the_address_and_a_remedy()
    {
        var failure = await Assert.ThrowsAsync<EngineException>(
            () => ContainerEngine.ConnectAsync(new Uri("tcp://127.0.0.1:1"), null, None));
        Assert.That(failure.Message, Does.StartWith("no container engine answers at tcp://127.0.0.1:1").And.Contain("unset DOCKER_HOST"));
    }

    [TestCase("ssh://somebody@somewhere", "ssh -L")]
    [TestCase("ftp://somewhere", "only unix")]
    [TestCase("docker", "is not an address")]
    public void An_unsupported_kind_of_address_is_refused(string host, string why) =>
        Assert.That(() => EngineEndpoint.Parse(host), Throws.TypeOf<EngineException>().With.Message.Contains(why));

    [TestCase("tcp://build:2375", "tcp://build:2375/")]
    [TestCase("tcp://build", "tcp://build:2375/")]
    [TestCase("http://build:80", "tcp://build:80/")]
    [TestCase("unix:///run/user/1000/docker.sock", "unix:///run/user/1000/docker.sock")]
    [TestCase("npipe:////./pipe/docker_engine", "npipe://./pipe/docker_engine")]
    public void Common_forms_of_engine_addresses_are_parsed(string host, string address) =>
        Assert.That(EngineEndpoint.Parse(host).AbsoluteUri, Is.EqualTo(address));

    [Test]
    public void The_engine_of_the_current_context_is_found_as_the_docker_command_finds_it()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(Path.Combine(directory.Path, "config.json"), """{"currentContext":"far"}""");
        var context = Path.Combine(directory.Path, "contexts", "meta", Convert.ToHexStringLower(SHA256.HashData("far"u8)));
        var missing = () => EngineEndpoint.OfContext(new DockerConfig(new Settings(directory.Path)));
        Assert.That(missing, Throws.TypeOf<EngineException>().With.Message.EqualTo("The Docker context 'far' does not exist."));
        Directory.CreateDirectory(context);
        File.WriteAllText(Path.Combine(context, "meta.json"), """{"Name":"far","Endpoints":{"docker":{"Host":"tcp://build:2375"}}}""");
        Assert.That(EngineEndpoint.OfContext(new DockerConfig(new Settings(directory.Path))).Host, Is.EqualTo("build"));
    }

    /// <summary>A company's CA signs many servers, and none of the others may be accepted as the engine.</summary>
    [TestCase("127.0.0.1", true)]
    [TestCase("127.0.0.2", false)]
    public async Task An_engine_behind_TLS_is_trusted_only_if_its_certificate_has_its_name(string name, bool isEngine)
    {
        using var directory = new TemporaryDirectory();
        using var authority = new TestAuthority(directory.Path);
        authority.ArgumentsOf("cert");
        File.Move(Path.Combine(directory.Path, "cert.key"), Path.Combine(directory.Path, "key.pem"));
        using var server = authority.Issue("engine", IPAddress.Parse(name));
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var serving = ServeOnceAsync(listener, server);
        var connecting = () => ContainerEngine.ConnectAsync(new Uri($"tcp://{listener.LocalEndpoint}"), directory.Path, None);
        if (isEngine)
            Assert.That((await connecting()).About.Version, Is.EqualTo("20.10"));
        else
            Assert.That(connecting, Throws.TypeOf<EngineException>().With.Message.Contains("certificate"));
        await serving;
    }

    [Test]
    public void The_error_for_missing_certificates_names_the_files_and_their_directory()
    {
        var connecting = () => ContainerEngine.ConnectAsync(new Uri("tcp://127.0.0.1:1"), "/no/certificates", None);
        Assert.That(connecting, Throws.TypeOf<EngineException>().With.Message.Contains("ca.pem, cert.pem and key.pem cannot be read from /no/certificates"));
    }

    [Test]
    public async Task An_engine_error_is_reported_with_its_message_on_one_line()
    {
        var (fake, engine) = await FakeEngine.ConnectAsync(_ => FakeEngine.Json("""{"message":"no such\n container"}""", HttpStatusCode.NotFound));
        await using var _ = fake;
        using var __ = engine;
        Assert.That((await FailureOf(() => engine.Api.Containers.InspectContainerAsync("x", None))).InOneLine(), Is.EqualTo("no such container"));
    }

    [TestCase("<html>bad gateway</html>")]
    [TestCase("")]
    [TestCase("[1,2")]
    [TestCase("[1,2]")]
    public async Task An_engine_error_without_a_message_is_reported_with_its_status_code(string body)
    {
        var (fake, engine) = await FakeEngine.ConnectAsync(_ => FakeEngine.Json(body, HttpStatusCode.BadGateway));
        await using var _ = fake;
        using var __ = engine;
        Assert.That((await FailureOf(() => engine.Api.Containers.InspectContainerAsync("x", None))).InOneLine(), Does.Contain("502"));
    }

    [TestCase("{\"State\":")]
    [TestCase("{\"State\":{\"Pid\":\"many\"}}")]
    public async Task An_unreadable_response_is_reported_as_an_engine_error(string body)
    {
        var (fake, engine) = await FakeEngine.ConnectAsync(_ => FakeEngine.Json(body));
        await using var _ = fake;
        using var __ = engine;
        Assert.That((await FailureOf(() => engine.Api.Containers.InspectContainerAsync("x", None))).InOneLine(), Does.Contain("cannot be read"));
    }

    [Test]
    public async Task Removing_a_resource_that_is_already_gone_succeeds()
    {
        var (fake, engine) = await FakeEngine.ConnectAsync(_ => FakeEngine.Json("{}", HttpStatusCode.NotFound));
        await using var _ = fake;
        using var __ = engine;
        await engine.RemoveContainerAsync("x", None);
        await engine.RemoveNetworkAsync("x", None);
        await engine.RemoveVolumeAsync("x", None);
        Assert.That(fake.Requests.Select(each => each.Line).Where(line => line.StartsWith("DELETE", StringComparison.Ordinal)), Has.Exactly(3).Items);
    }

    /// <summary>This happens with the helper container, which the engine removes by itself when its harness dies.</summary>
    [Test]
    public async Task A_removal_that_is_already_in_progress_is_awaited()
    {
        var asked = 0;
        var (fake, engine) = await FakeEngine.ConnectAsync(_ => ++asked switch
        {
            <= 3 => FakeEngine.Json("""{"message":"removal of container x is already in progress"}""", HttpStatusCode.Conflict),
            _ => FakeEngine.Json("", HttpStatusCode.NotFound),
        });
        await using var _ = fake;
        using var __ = engine;
        await engine.RemoveContainerAsync("x", None);
        Assert.That(asked, Is.EqualTo(4));
    }

    [Test]
    public async Task The_removal_of_a_network_or_volume_that_is_still_in_use_is_retried()
    {
        var refusals = new Queue<HttpStatusCode>([HttpStatusCode.Forbidden, HttpStatusCode.NoContent, HttpStatusCode.Conflict, HttpStatusCode.NoContent]);
        var (fake, engine) = await FakeEngine.ConnectAsync(_ => FakeEngine.Json("", refusals.Dequeue()));
        await using var _ = fake;
        using var __ = engine;
        await engine.RemoveNetworkAsync("x", None);
        await engine.RemoveVolumeAsync("x", None);
        Assert.That(refusals, Is.Empty);
    }

    [Test]
    public async Task A_permanent_removal_error_is_reported_at_once()
    {
        var (fake, engine) = await FakeEngine.ConnectAsync(_ => FakeEngine.Json("""{"message":"no"}""", HttpStatusCode.InternalServerError));
        await using var _ = fake;
        using var __ = engine;
        Assert.That((await FailureOf(() => engine.RemoveVolumeAsync("x", None))).InOneLine(), Is.EqualTo("no"));
    }

    [Test]
    public async Task A_build_error_in_the_body_of_a_successful_response_fails_the_build()
    {
        const string lines = "{\"stream\":\"Step 1/4 : FROM x\\n\"}\n{\"errorDetail\":{\"message\":\"no such host\"},\"error\":\"no such host\"}\n";
        var (fake, engine) = await FakeEngine.ConnectAsync(line =>
            line.StartsWith("GET", StringComparison.Ordinal) ? FakeEngine.Json("", HttpStatusCode.NotFound) : FakeEngine.Json(lines));
        await using var _ = fake;
        using var __ = engine;
        var building = () => new ImageBuilder(engine).BuildAsync("node", new BuiltImage("x", "y", IsNew: false), "FROM x", new FileTree(), None);
        Assert.That(building, Throws.TypeOf<EngineException>().With.Message.EqualTo("no such host"));
    }

    private static async Task<Exception> FailureOf(Func<Task> askAsync)
    {
        try
        {
            await askAsync();
        }
        catch (Exception failure) when (failure.IsOfEngine())
        {
            return failure;
        }

        throw new AssertionException("the engine refused nothing");
    }

    private static async Task ServeOnceAsync(TcpListener listener, X509Certificate2 certificate)
    {
        using var caller = await listener.AcceptTcpClientAsync();
        await using var secure = new SslStream(caller.GetStream());
        try
        {
            await secure.AuthenticateAsServerAsync(certificate, clientCertificateRequired: false, checkCertificateRevocation: false);
            _ = await secure.ReadAsync(new byte[4096]);
            await secure.WriteAsync(FakeEngine.Json("""{"Version":"20.10","ApiVersion":"1.41"}"""));
        }
        catch (Exception refused) when (refused is IOException or AuthenticationException)
        {
            // The client has rejected the certificate.
        }
    }

    private sealed record Settings(string DockerConfig) : IDockerCliSettings
    {
        public string? DockerHost => null;

        public string? DockerTlsVerify => null;

        public string? DockerContext => null;
    }
}
