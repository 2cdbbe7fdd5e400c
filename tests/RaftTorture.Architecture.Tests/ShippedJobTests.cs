namespace RaftTorture.Architecture.Tests;

/// <summary>What users copy, and no test can run: the jobs for other schedulers, and the commands that install the tool.</summary>
public sealed class ShippedJobTests
{
    [Test]
    public void The_shards_on_Kubernetes_get_the_loop_devices_of_power_cuts() =>
        Assert.That(TextOf("docker/validate-k8s.yaml"), Does.Match(@"\n +securityContext: \{privileged: true\}"));

    [Test]
    public void The_GitLab_job_gives_back_the_files_of_root_and_keeps_its_trend_after_a_failure() => Assert.That(
        TextOf("docs/ci/action-reference.md"), Does.Match(@"after_script:\s+- sudo chown -hR .*\s+cache: .*trend.jsonl\], when: always"));

    [TestCase("README.md")]
    [TestCase("docs/guide/getting-started.md")]
    [TestCase("harness/RaftTorture.Cli/README.md")]
    [TestCase(".github/workflows/nightly.yml")]
    public void The_tool_is_installed_only_from_the_local_package(string file) => Assert.That(
        TextOf(file).Split('\n').Where(line => line.Contains("dotnet tool install")), Is.Not.Empty.And.All.Contain(" --source packages "));

    private static string TextOf(string file) => File.ReadAllText(Path.Combine(Repository.Root.FullName, file));
}
