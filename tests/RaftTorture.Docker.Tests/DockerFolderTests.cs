using System.Collections.Immutable;
using System.Diagnostics;
using RaftTorture.Docker.Helper;
using RaftTorture.Docker.Images;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds.Files;

namespace RaftTorture.Docker.Tests;

/// <summary>Checks that the files in <c>docker/</c> agree with the options of the node and with the harness.</summary>
public sealed class DockerFolderTests
{
    [Test]
    public async Task Every_flag_of_the_compose_file_is_an_option_of_the_node()
    {
        var help = await DockerFolder.NodeHelpAsync();
        foreach (var (flag, _) in DockerFolder.Services().Values.SelectMany(service => service.Flags))
            Assert.That(help, Does.Contain($"{flag} "), flag);
    }

    [Test]
    public void Each_of_the_five_nodes_has_the_peer_and_client_addresses_of_the_others()
    {
        var services = DockerFolder.Services();
        Assert.That(services.Keys, Is.EqualTo(new[] { "n1", "n2", "n3", "n4", "n5" }));
        foreach (var (name, node) in services)
        {
            var others = services.Where(other => other.Key != name).ToArray();
            Assert.That(node.All("--id"), Is.EqualTo(new[] { name }));
            Assert.That(node.All("--peer"), Is.EqualTo(others.Select(other => $"{other.Key}={other.Key}:{other.Value.All("--peer-port").Single()}")));
            Assert.That(node.All("--client"), Is.EqualTo(others.Select(other => $"{other.Key}=http://127.0.0.1:{other.Value.All("--client-port").Single()}")));
        }
    }

    [Test]
    public void Client_ports_are_published_on_loopback_only()
    {
        foreach (var node in DockerFolder.Services().Values)
        {
            var port = node.All("--client-port").Single();
            Assert.That(node.Ports, Is.EqualTo(new[] { $"127.0.0.1:{port}:{port}" }));
        }
    }

    [Test]
    public void The_pods_of_a_validation_get_loop_devices_for_power_cuts() =>
        Assert.That(DockerFolder.Read("validate-k8s.yaml"), Does.Contain("securityContext: {privileged: true}"));

    [TestCase("campaign-k8s.yaml")]
    public void A_pod_without_a_seccomp_profile_has_no_AppArmor_profile_either(string file) => Assert.That(
        DockerFolder.Read(file), Does.Contain("seccompProfile: {type: Unconfined}").And.Contain("appArmorProfile: {type: Unconfined}"));

    [TestCase("validate-k8s.yaml")]
    [TestCase("campaign-k8s.yaml")]
    [TestCase("campaign-swarm.yaml")]
    public void A_scheduler_does_not_restart_a_shard_for_its_verdict(string file) =>
        Assert.That(DockerFolder.Read(file), Does.Contain(" --defer-verdict"));

    [TestCase("SuccessCriteriaMet Complete", "Complete", ExpectedResult = 0)]
    [TestCase("Complete", "FailureTarget Failed", ExpectedResult = 1)]
    [TestCase("FailureTarget Failed", "Failed", ExpectedResult = 1)]
    [TestCase("", "Complete", ExpectedResult = 2)]
    [Platform(Exclude = "Win", Reason = "it needs sh")]
    public int The_Kubernetes_script_ends_with_the_verdict_of_the_merge(string shard, string merge)
    {
        var kubectl = $$"""
            kubectl() { [ "$1" != get ] || if [ "$3" = merge ]; then echo {{merge}}; else echo {{shard}} | grep .; fi; }

            """;
        using var shell = Process.Start("sh", ["-c", kubectl + DockerFolder.Read("merge-k8s.sh"), "sh", "merge", "shard"]);
        shell.WaitForExit();
        return shell.ExitCode;
    }

    [Test]
    public void The_node_Dockerfile_has_a_replaceable_base_image_and_no_RUN_step()
    {
        var lines = DockerFolder.Read("Dockerfile").Split('\n');
        Assert.That(lines, Has.Member($"ARG BASE_IMAGE={BaseImage.Repository}:{BaseImage.Tag}"));
        Assert.That(lines, Has.Member($"ENTRYPOINT [\"dotnet\", \"/app/{Application.At(NodeBinary.Locate()).Program}\"]"));
        Assert.That(lines, Has.None.StartsWith("RUN"));
    }

    [Test]
    public void The_helper_Dockerfile_has_the_tools_and_the_tag_that_the_harness_expects()
    {
        var dockerfile = DockerFolder.Read("helper.Dockerfile");
        Assert.That(dockerfile, Does.Contain($"-t {HelperImage.PeoplesBase} "));
        foreach (var package in HelperTools.Packages)
            Assert.That(dockerfile, Does.Contain($" {package} "), package);
    }

    [Test]
    public void Every_capability_and_mount_of_the_helper_is_documented()
    {
        var page = DockerFolder.Read("../docs/worlds/containers.md");
        var spec = new HelperSpec("helper", ImmutableSortedDictionary<string, string>.Empty).ToContainer("image", [], withOptional: true).HostConfig!;
        foreach (var right in spec.CapAdd!)
            Assert.That(page, Does.Contain($"| `{right}`"), right);
        foreach (var bind in spec.Binds!)
            Assert.That(page, Does.Contain($"`{bind.Split(':')[1]}`"), bind);
        Assert.That(page, Does.Contain(HelperTools.CommandFor(HelperTools.Packages)));
    }
}
