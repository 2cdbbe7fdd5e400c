using System.Diagnostics;

namespace RaftTorture.Architecture.Tests;

/// <summary>The steps of the GitHub action, with a folder as the release and a script as the tool.</summary>
[Platform("Linux", Reason = "the runner is described as Linux")]
public sealed class GitHubActionTests
{
    private const string Release = """
        mkdir raft-torture-linux-x64 release
        printf '#!/bin/sh\nmkdir -p store; printf "<%%s>" "$@" > store/arguments; exit 1\n' > raft-torture-linux-x64/raft-torture
        chmod +x raft-torture-linux-x64/raft-torture
        tar -czf release/raft-torture-linux-x64.tar.gz raft-torture-linux-x64
        (cd release && sha256sum raft-* > SHA256SUMS)
        export RELEASE=file://$PWD/release
        """;

    private DirectoryInfo _runner = null!;

    [SetUp]
    public void Create() => _runner = Directory.CreateTempSubdirectory("raft-torture-action-");

    [TearDown]
    public void Remove() => _runner.Delete(recursive: true);

    [Test]
    public void The_tool_of_a_release_runs_with_the_arguments_as_text_and_its_verdict_is_the_output()
    {
        var (exitCode, outputs) = Run(Release, "step download", """ARGUMENTS='run "a b" $(id)' step run""");

        Assert.That((exitCode, outputs), Is.EqualTo((1, "found=true\nverdict=invalid\n")));
        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "store/arguments")), Is.EqualTo("<run><a b><$(id)>"));
    }

    [Test]
    public void A_system_is_validated_with_its_trend_and_further_flags()
    {
        Run(Release, "step download", "mkdir kept", "SYSTEM='my raft.yaml' BUDGET=5 TREND=kept ARGUMENTS='--rate 50' step run");

        Assert.That(
            File.ReadAllText(Path.Combine(_runner.FullName, "store/arguments")),
            Is.EqualTo("<validate><my raft.yaml><--budget><5><--trend><kept/trend.jsonl><--rate><50>"));
    }

    [Test]
    public void Without_a_system_and_arguments_the_command_is_run()
    {
        Run(Release, "step download", "SYSTEM= TREND= ARGUMENTS= step run");

        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "store/arguments")), Is.EqualTo("<run>"));
    }

    [Test]
    public void A_job_finds_its_trend_again_and_another_system_has_another()
    {
        var (_, outputs) = Run(
            "export GITHUB_WORKFLOW=w GITHUB_JOB=j", "SYSTEM=a step trend", "SYSTEM=a step trend", "SYSTEM=b step trend");

        var keys = outputs.Split('\n').Where(line => line.StartsWith("key=", StringComparison.Ordinal)).ToList();
        Assert.That(keys.Select(key => key == keys[0]), Is.EqualTo(new[] { true, true, false }));
    }

    [TestCase(@"run \\\n  --seed 1 \\\n")]
    [TestCase(@"run \\ --seed 1")]
    public void A_backslash_at_the_end_of_a_line_continues_the_arguments(string arguments)
    {
        Run(Release, "step download", $"ARGUMENTS=$'{arguments}' step run");

        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "store/arguments")), Is.EqualTo("<run><--seed><1>"));
    }

    [Test]
    public void An_archive_with_another_checksum_is_not_used()
    {
        var (exitCode, outputs) = Run(Release, "echo >> release/raft-torture-linux-x64.tar.gz", "step download");

        Assert.That((exitCode, outputs), Is.EqualTo((1, "")));
    }

    [Test]
    public void Without_a_release_the_sources_decide_the_key_of_the_cache() => Assert.That(
        Run("RELEASE=file:///no/release step download", "RELEASE= step download").Outputs,
        Does.Match(@"^(key=raft-torture-linux-x64-[0-9a-f]{32}\n)\1$"));

    [TestCase("raft-torture", 1, "raft-torture")]
    [TestCase("raft-torture", 3, "raft-torture-night-2")]
    [TestCase("etcd:3/kill", 3, "etcd%3A3-kill")]
    public void The_evidence_has_only_names_that_GitHub_takes_and_no_links(string artifact, int jobs, string name)
    {
        var (_, outputs) = Run(
            "mkdir -p store/run/10.0.0.1:80; echo log > 'store/run/10.0.0.1:80/a?b'; ln -s run store/latest",
            $"ARTIFACT={artifact} JOB_TOTAL={jobs} JOB_INDEX=2 GITHUB_JOB=night step evidence");

        Assert.That(outputs, Does.StartWith($"name={name}\npath="));
        var copy = outputs.Split("path=")[1].Trim();
        Assert.That(Directory.GetFiles(copy, "*", SearchOption.AllDirectories), Is.EqualTo(new[] { $"{copy}/run/10.0.0.1%3A80/a%3Fb" }));
    }

    private (int ExitCode, string Outputs) Run(params string[] lines)
    {
        var outputs = Path.Combine(_runner.FullName, "outputs");
        File.WriteAllText(outputs, "");
        var script = string.Join('\n', ["""step() { bash "$ACTION" "$1"; }""", .. lines]);
        using var process = Process.Start(new ProcessStartInfo("bash", ["-ec", script])
        {
            WorkingDirectory = _runner.FullName,
            Environment =
            {
                ["ACTION"] = Path.Combine(Repository.Root.FullName, ".ci/action"),
                ["RUNNER_TEMP"] = _runner.FullName,
                ["RUNNER_OS"] = "Linux",
                ["RUNNER_ARCH"] = "X64",
                ["GITHUB_OUTPUT"] = outputs,
                ["RAFTTORTURE_STORE"] = "store",
                ["AS_ROOT"] = "false",
            },
        })!;
        process.WaitForExit();
        return (process.ExitCode, File.ReadAllText(outputs));
    }
}
