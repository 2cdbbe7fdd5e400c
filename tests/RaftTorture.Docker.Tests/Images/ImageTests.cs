using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using DotNet.Testcontainers.Builders;
using RaftTorture.Docker.Images;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Systems.Reference;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Docker.Tests.Images;

/// <summary>Builds images on this machine's engine. Like those of a run, they are kept, so that the next test can reuse them.</summary>
[FullTier]
public sealed class ImageTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private ContainerEngine _engine = null!;
    private ImageBuilder _builder = null!;

    [OneTimeSetUp]
    public async Task Connect()
    {
        await RequireDocker.AsyncOnLinux();
        _engine = await ContainerEngine.ConnectAsync(None);
        _builder = new ImageBuilder(_engine);
    }

    [OneTimeTearDown]
    public void Disconnect() => _engine?.Dispose();

    [Test]
    public async Task The_node_image_runs_a_node_with_TLS()
    {
        var node = await NodeImage.EnsureAsync(_builder, NodeBinary.Locate(), None);
        Assert.That(node.Notice, Does.StartWith("built the node image on "));
        string[] arguments =
        [
            "--id", "n1", "--data", "/data/n1", "--client-port", "8001", "--peer-port", "7001",
            "--tls-cert", "/tls/cert.pem", "--tls-key", "/tls/key.pem", "--tls-ca", "/tls/cert.pem",
        ];
        Assert.That(await RunUntilAsync("serves clients", node.Image, [.. node.Entrypoint, .. arguments]), Has.Some.Contains("n1 serves clients on port 8001"));
    }

    [Test]
    public async Task An_existing_image_is_not_built_again()
    {
        var first = await NodeImage.EnsureAsync(_builder, NodeBinary.Locate(), None);
        var second = await NodeImage.EnsureAsync(_builder, NodeBinary.Locate(), None);
        Assert.That(second.Image, Is.EqualTo(first.Image with { IsNew = false }));
    }

    [Test]
    public async Task The_local_base_image_contains_the_runtime_that_runs_the_harness()
    {
        var made = await BaseImage.OwnAsync(_builder, None);
        Assert.That(await RunUntilAsync(null, made.Image, ["dotnet", "--list-runtimes"]), Has.Some.Contains($"Microsoft.AspNetCore.App {Environment.Version}"));
        Assert.That((await _engine.Api.Images.InspectImageAsync(made.Image.Name)).Config!.Labels, Contains.Key(ImageBuilder.Label));
    }

    /// <summary>Runs a program until it exits or prints the awaited text. It has a key and a certificate in <c>/tls</c>.</summary>
    /// <returns>Its output.</returns>
    private async Task<string[]> RunUntilAsync(string? awaited, BuiltImage image, IReadOnlyList<string> command)
    {
        var (certificate, key) = NewKeys();
        var builder = new ContainerBuilder(image.Name)
            .In(_engine, new Dictionary<string, string>())
            .WithName($"rafttorture-tests-{Guid.NewGuid():n}")
            .WithEntrypoint([.. command])
            .WithResourceMapping(certificate, FilePath.Of("/tls/cert.pem"))
            .WithResourceMapping(key, FilePath.Of("/tls/key.pem"));
        if (awaited is not null)
            builder = builder.WithWaitStrategy(Wait.ForUnixContainer().UntilMessageIsLogged(awaited, wait => wait.WithInterval(TimeSpan.FromMilliseconds(50))));
        var container = builder.Build();
        await container.StartAsync();
        try
        {
            if (awaited is null)
                await container.GetExitCodeAsync();
            var (output, errors) = await container.GetLogsAsync(timestampsEnabled: false);
            return (output + errors).Split('\n');
        }
        finally
        {
            await _engine.RemoveContainerAsync(container.Id, None);
        }
    }

    private static (byte[] Certificate, byte[] Key) NewKeys()
    {
        using var key = RSA.Create(2048);
        using var certificate = new CertificateRequest("CN=n1", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return (Encoding.ASCII.GetBytes(certificate.ExportCertificatePem()), Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem()));
    }
}
