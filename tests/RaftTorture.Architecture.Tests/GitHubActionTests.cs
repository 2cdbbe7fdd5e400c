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

    private static string ActionFile => Path.Combine(Repository.Root.FullName, "action.yml");

    [SetUp]
    public void Create() => _runner = Directory.CreateTempSubdirectory("raft-torture-action-");

    [TearDown]
    public void Remove() => _runner.Delete(recursive: true);

    [Test]
    public void The_released_tool_gets_its_arguments_unexpanded_and_its_verdict_is_the_step_output()
    {
        var (exitCode, outputs) = Run(Release, "step download", """ARGUMENTS='run "a b" $(id)' step run""");

        Assert.That((exitCode, outputs), Is.EqualTo((1, "found=true\nverdict=invalid\n")));
        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "store/arguments")), Is.EqualTo("<run><a b><$(id)>"));
    }

    [Test]
    public void A_system_is_validated_with_its_trend_and_further_flags()
    {
        Run(
            Release, "step download", "mkdir kept",
            "SYSTEM='my raft.yaml' BUDGET=5 TREND=kept BASELINE=1.3 ARGUMENTS='--rate 50' step run");

        Assert.That(
            File.ReadAllText(Path.Combine(_runner.FullName, "store/arguments")),
            Is.EqualTo("<validate><my raft.yaml><--budget><5><--trend><store/run-0/trend/kept/trend.jsonl><--baseline=1.3><--rate><50>"));
    }

    [TestCase("false", "")]
    [TestCase("true", "<--quick>")]
    public void A_validation_has_no_budget_by_default_and_can_be_quick(string quick, string flag)
    {
        Run(Release, "step download", "mkdir kept", $"SYSTEM=a BUDGET= QUICK={quick} TREND=kept ARGUMENTS= step run");

        Assert.That(
            File.ReadAllText(Path.Combine(_runner.FullName, "store/arguments")),
            Is.EqualTo($"<validate><a><--trend><store/run-0/trend/kept/trend.jsonl>{flag}"));
    }

    [Test]
    public void Without_a_system_or_arguments_the_action_uses_the_run_command()
    {
        Run(Release, "step download", "SYSTEM= TREND= ARGUMENTS= step run");

        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "store/arguments")), Is.EqualTo("<run>"));
    }

    [Test]
    public void Under_a_sudo_that_clears_the_environment_the_tool_gets_all_variables_and_none_is_an_argument()
    {
        File.WriteAllText(Path.Combine(_runner.FullName, "sudo"), """
            #!/bin/bash
            echo "$*" >> sudo.log
            while [[ $1 == -* ]]; do shift; done
            exec env -i PATH=/usr/bin:/bin "$@"
            """);
        File.WriteAllText(Path.Combine(_runner.FullName, "tool"), """
            #!/bin/sh
            mkdir "$RAFTTORTURE_STORE" && printf '%s|%s' "${PATH%%:*}" "$TOKEN" > "$GITHUB_STEP_SUMMARY"
            """);

        var (exitCode, outputs) = Run(
            "install -D sudo bin/sudo; install -D tool raft-torture-tool/raft-torture",
            """PATH=bin:$PATH AS_ROOT=true GITHUB_STEP_SUMMARY=summary TOKEN=$'hidden "a"\n$(id)' ARGUMENTS=rules step run""");

        Assert.That((exitCode, outputs), Is.EqualTo((0, "verdict=valid\n")));
        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "summary")), Is.EqualTo("bin|hidden \"a\"\n$(id)"));
        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "sudo.log")), Does.Contain("rules").And.Not.Contain("hidden"));
    }

    [TestCase("github-hosted", "", true)]
    [TestCase("github-hosted", "false", false)]
    [TestCase("self-hosted", "", false)]
    [TestCase("self-hosted", "true", true)]
    public void The_tool_runs_as_root_by_default_only_on_GitHubs_own_runners(string runner, string input, bool usesSudo)
    {
        var (_, outputs) = Run(
            Release, "step download", """mkdir bin; printf '#!/bin/sh\ntouch sudo.log; exec "$@"\n' > bin/sudo; chmod +x bin/sudo""",
            $"PATH=bin:$PATH RUNNER_ENVIRONMENT={runner} AS_ROOT={input} ARGUMENTS=rules step run");

        Assert.That(ValuesOf("verdict", outputs), Is.EqualTo(new[] { "invalid" }));
        Assert.That(File.Exists(Path.Combine(_runner.FullName, "sudo.log")), Is.EqualTo(usesSudo));
        Assert.That(File.ReadAllText(ActionFile), Does.Match("  sudo:\n.*\n    default: \"\"\n"));
    }

    [TestCase(0, "trend.jsonl")]
    [TestCase(254, "trend.damaged.jsonl")]
    public void A_cached_trend_that_the_tool_refuses_is_set_aside(int exitCode, string kept)
    {
        File.WriteAllText(Path.Combine(_runner.FullName, "tool"), $"#!/bin/sh\n[ \"$1\" != check-trend ] || exit {exitCode}\n");

        Run(
            "mkdir kept; echo nights > kept/trend.jsonl; install -D tool raft-torture-tool/raft-torture",
            "SYSTEM=a BUDGET=1 TREND=kept ARGUMENTS= step run");

        Assert.That(_runner.GetDirectories("kept")[0].GetFiles().Select(file => file.Name), Is.EqualTo(new[] { kept }));
    }

    [Test]
    public void The_trend_key_of_a_step_is_unique_and_stable_across_nights()
    {
        string[] night =
        [
            "export RUNNER_TEMP=$(mktemp -d -p .) GITHUB_WORKFLOW=w GITHUB_JOB=j SYSTEM=a",
            "step trend", "step trend", "SYSTEM=b step trend", "GITHUB_JOB=k step trend", "JOB_INDEX=1 step trend",
            "RUNNER_TEMP=$(mktemp -d -p .) ARGUMENTS='--rate 5' step trend",
        ];

        var keys = ValuesOf("key", Run(night).Outputs);

        Assert.That(keys, Has.Length.EqualTo(6).And.Unique);
        Assert.That(ValuesOf("key", Run(night).Outputs), Is.EqualTo(keys));
    }

    [Test]
    public void The_shards_of_a_validation_share_a_trend_with_their_merge_which_finds_their_artifacts()
    {
        var (_, outputs) = Run(
            "mkdir store; export GITHUB_WORKFLOW=w SYSTEM=a ARTIFACT=raft-torture",
            "GITHUB_JOB=j JOB_INDEX=0 SHARD=1/2 ARGUMENTS=--rate=5 step trend", "GITHUB_JOB=j JOB_INDEX=1 SHARD=2/2 step trend",
            "GITHUB_JOB=k SHARD=merge step trend", "SHARD=2/2 step evidence");

        Assert.That(ValuesOf("key", outputs).Distinct().Count(), Is.EqualTo(1));
        Assert.That(ValuesOf("name", outputs), Is.EqualTo(new[] { $"{ValuesOf("shards", outputs)[^1]}-2-of-2" }));
    }

    [TestCase("2/4", "deferred", "<validate><a><--budget><5><--trend><store/run-7/trend/t/trend.jsonl><--shard><2/4><--defer-verdict>"
        + "<--out><store/run-7/shard-2>")]
    [TestCase("merge", "valid", "<merge><store/run-7/shard-1><--out><store/run-7/merged><--trend><store/run-7/trend/t/trend.jsonl>")]
    public void A_shard_leaves_the_verdict_to_the_merge_of_this_runs_shards(string shard, string verdict, string arguments)
    {
        var (_, outputs) = Run(
            Release.Replace("exit 1", "exit 0"), "step download", "mkdir -p t store/run-{6,7}/shard-1",
            $"SYSTEM=a BUDGET=5 TREND=t ARGUMENTS= GITHUB_RUN_ID=7 SHARD={shard} step run");

        Assert.That(ValuesOf("verdict", outputs), Is.EqualTo(new[] { verdict }));
        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "store/arguments")), Is.EqualTo(arguments));
    }

    [Test]
    public void The_default_artifact_name_is_different_for_each_job_and_step()
    {
        var (_, outputs) = Run(
            "mkdir store; export ARTIFACT=raft-torture", "GITHUB_JOB=a step evidence", "GITHUB_JOB=a step evidence",
            "RUNNER_TEMP=$(mktemp -d -p .) GITHUB_JOB=b step evidence");

        Assert.That(ValuesOf("name", outputs), Is.EqualTo(new[] { "raft-torture-a", "raft-torture-a-step2", "raft-torture-b" }));
    }

    /// <remarks>The fake tool signals the step's process as the runner does, and signals it again while it shuts down.</remarks>
    [TestCase("INT")]
    [TestCase("TERM")]
    public void A_cancelled_step_signals_the_tool_once_and_keeps_its_verdict_and_trend(string signal)
    {
        var command = File.ReadLines(ActionFile).Single(line => line.EndsWith("/.ci/action\" run", StringComparison.Ordinal));
        File.WriteAllText(Path.Combine(_runner.FullName, "step.sh"), $"export STEP=$$\n{command.Split("run: ")[1]}\n");
        File.WriteAllText(Path.Combine(_runner.FullName, "tool"), $"""
            #!/bin/bash
            trap 'echo signal >> store/run-0/trend/kept/trend.jsonl' INT TERM
            kill -{signal} "$STEP"
            for _ in $(seq 600); do [ -e store/run-0/trend/kept/trend.jsonl ] || sleep 0.05; done
            kill -TERM "$STEP"; sleep 0.3; exit 2
            """);

        var (exitCode, outputs) = Run(
            "mkdir kept; install -D tool raft-torture-tool/raft-torture",
            "SYSTEM=a BUDGET=1 TREND=kept ARGUMENTS= env --default-signal=INT bash -e step.sh");

        Assert.That((exitCode, outputs), Is.EqualTo((2, "verdict=unknown\n")));
        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "store/run-0/trend/kept/trend.jsonl")), Is.EqualTo("signal\n"));
        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "kept/trend.jsonl")), Is.EqualTo("signal\n"));
    }

    [Test]
    public void The_steps_after_the_tool_run_after_a_cancellation_too()
    {
        var later = File.ReadAllText(ActionFile).Split("\n    - ").SkipWhile(step => !step.StartsWith("id: torture")).Skip(1);

        Assert.That(later, Is.Not.Empty.And.All.Contains("if: ${{ always()"));
    }

    [TestCase(@"run \\\n  --seed 1 \\\n")]
    [TestCase(@"run \\ --seed 1")]
    public void A_backslash_at_the_end_of_a_line_continues_the_arguments(string arguments)
    {
        Run(Release, "step download", $"ARGUMENTS=$'{arguments}' step run");

        Assert.That(File.ReadAllText(Path.Combine(_runner.FullName, "store/arguments")), Is.EqualTo("<run><--seed><1>"));
    }

    [Test]
    public void An_archive_with_a_wrong_checksum_is_rejected()
    {
        var (exitCode, outputs) = Run(Release, "echo >> release/raft-torture-linux-x64.tar.gz", "step download");

        Assert.That((exitCode, outputs), Is.EqualTo((1, "")));
    }

    [Test]
    public void Without_a_release_the_cache_key_is_derived_from_the_sources() => Assert.That(
        Run("RELEASE=file:///no/release step download", "RELEASE= step download").Outputs,
        Does.Match(@"^(key=raft-torture-linux-x64-[0-9a-f]{32}\n)\1$"));

    [TestCase("raft-torture", 1, "raft-torture-night")]
    [TestCase("raft-torture", 3, "raft-torture-night-2")]
    [TestCase("etcd:3/kill", 3, "etcd%3A3-kill")]
    public void The_uploaded_artifact_has_no_links_and_only_names_that_GitHub_accepts(string artifact, int jobs, string name)
    {
        var (_, outputs) = Run(
            "install -D /dev/null 'store/run/a:80?b/node.log'; ln -s run store/latest",
            $"ARTIFACT={artifact} JOB_TOTAL={jobs} JOB_INDEX=2 GITHUB_JOB=night step evidence");

        Assert.That(outputs, Does.StartWith($"name={name}\npath="));
        var copy = outputs.Split("path=")[1].Trim();
        Assert.That(Directory.GetFiles(copy, "*", SearchOption.AllDirectories), Is.EqualTo(new[] { $"{copy}/run/a%3A80%3Fb/node.log" }));
    }

    [Test]
    public void Only_known_files_are_uploaded_and_none_whose_name_a_node_has_chosen()
    {
        string[] known =
        [
            ".raft/1/report.html", "shared/1/plan.yaml", "a/1/history.jsonl.gz", "a/1/reproducers/stale-read.yaml",
            "a/1/trials/2/nodes/n1/node.log", "a/1/results.json", "a/1/nodes/n1/data/trace.ndjson", "trend/trend.jsonl",
        ];
        string[] others =
        [
            ".env", "a/1/key.pem", "a/1/shared/config/n1/a.toml", "a/1/shared/plan.yaml", "a/1/nodes/n1/key.pem",
            "a/1/nodes/n1/data/results.json", "a/1/nodes/n1/disk/data/node.log", "a/1/nodes/n1/data/trace.ndjson.secrets",
            "a/killed/nodes/n1/data/trace.ndjson",
        ];

        var (_, outputs) = Run([.. known.Concat(others).Select(file => $"install -D /dev/null store/{file}"), "ARTIFACT=a step evidence"]);

        var copy = ValuesOf("path", outputs).Single();
        Assert.That(Directory.GetFiles(copy, "*", SearchOption.AllDirectories), Is.EquivalentTo(known.Select(file => $"{copy}/{file}")));
        Assert.That(File.ReadAllText(ActionFile).Split("actions/upload-artifact")[1], Does.Contain("include-hidden-files: true"));
    }

    private static string[] ValuesOf(string name, string outputs) =>
        [.. outputs.Split('\n').Select(line => line.Split('=', 2)).Where(pair => pair[0] == name).Select(pair => pair[1])];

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
                ["GITHUB_ACTION_PATH"] = Repository.Root.FullName,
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
