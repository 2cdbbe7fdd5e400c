using System.Net;
using RaftTorture.Scenarios.Plans;
using RaftTorture.WorldKit;

namespace RaftTorture.Systems.Tests.Described;

public sealed class VersionPlaceholderTests
{
    private static readonly NodeEndpoint[] Endpoints = [new("n1", IPAddress.Parse("10.0.0.1"), "/data")];

    private TemporaryDirectory _directory = null!;

    private string Target => Path.Combine(_directory.Path, "mine.yaml");

    [SetUp]
    public void Describe()
    {
        _directory = new TemporaryDirectory();
        File.WriteAllText(Target, """
            command: ["raft-{version:1.4}"]
            ports: {client: 80}
            read: {request: GET /, answers: [{status: 200, then: ok}]}
            write: {request: PUT /, body: "{value}", answers: [{status: 200, then: ok}]}
            """);
    }

    [TearDown]
    public void Remove() => _directory.Dispose();

    [Test]
    public void The_version_after_the_file_name_overrides_the_default_version()
    {
        Assert.That(ProgramOf(KindOf(Target)), Is.EqualTo("raft-1.4"));
        Assert.That(ProgramOf(KindOf($"{Target}@1.3")), Is.EqualTo("raft-1.3"));
        var mixed = KindOf($"{Target}@1.3,2.0");
        Assert.That((ProgramOf(mixed), ProgramOf(mixed.Other!)), Is.EqualTo(("raft-1.3", "raft-2.0")));
        Assert.That(Plan.UsualName($"{Target}@1.3,2.0", "register"), Is.EqualTo("mine-1.3-2.0-register"));
    }

    [Test]
    public void A_version_is_rejected_if_the_file_has_no_placeholder_for_it()
    {
        Assert.That(() => KindOf($"{Target}@1,2,3"), Throws.TypeOf<PlanException>().With.Message.Contains("one version, or two"));
        File.WriteAllText(Target, File.ReadAllText(Target).Replace("{version:1.4}", "1.4"));
        Assert.That(() => KindOf($"{Target}@1.3"), Throws.TypeOf<PlanException>().With.Message.Contains("has no versions"));
    }

    [Test]
    public void A_file_without_a_default_version_requires_one([Values("{version}", "{version:}")] string place)
    {
        File.WriteAllText(Target, File.ReadAllText(Target).Replace("{version:1.4}", place));

        Assert.That(ProgramOf(KindOf($"{Target}@1.3")), Is.EqualTo("raft-1.3"));
        Assert.That(() => KindOf(Target), Throws.TypeOf<PlanException>().With.Message.Contains("mine.yaml@1.4"));
    }

    [Test]
    public void A_placeholder_in_a_comment_does_not_require_a_version(
        [Values("# {version}", "ready: {within: 9} # not {version:}")] string line)
    {
        File.WriteAllText(Target, $"{line}\n{File.ReadAllText(Target)}");

        Assert.That(ProgramOf(KindOf(Target)), Is.EqualTo("raft-1.4"));
    }

    [Test]
    public void The_path_of_a_program_fills_the_placeholder_or_replaces_the_program_of_the_command()
    {
        File.WriteAllText(Target, File.ReadAllText(Target).Replace("raft-{version:1.4}", "{version:raft}"));
        Assert.That(ProgramOf(KindOf($"{Target}@/opt/raft 2/raft")), Is.EqualTo("/opt/raft 2/raft"));
        Assert.That(() => KindOf($"{Target}@/opt/\"x"), Throws.TypeOf<PlanException>().With.Message.Contains("has a quote"));

        File.WriteAllText(Target, File.ReadAllText(Target).Replace("{version:raft}", "raft"));
        var mixed = KindOf($"{Target}@/old/raft,./new/raft");
        Assert.That((ProgramOf(mixed), ProgramOf(mixed.Other!)), Is.EqualTo(("/old/raft", Path.GetFullPath("new/raft"))));
    }

    [TestCase("etcd@/opt/etcd-3.5/etcd", "etcd", "etcd-opt-etcd-3.5-etcd")]
    [TestCase("a.yaml@../bin/raft", "a.yaml", "a-bin-raft")]
    [TestCase("team@2/raft.yaml", "team@2/raft.yaml", "raft")]
    [TestCase("team@2/raft.yaml@1.3", "team@2/raft.yaml", "raft-1.3")]
    public void A_system_is_split_into_name_and_version_and_gives_a_folder_name(string system, string name, string label) =>
        Assert.That((SystemName.Parse(system).Name, SystemName.Parse(system).Label), Is.EqualTo((name, label)));

    [TestCase("3.4", true)]
    [TestCase("3.4.23", true)]
    [TestCase("3.4.2", false)]
    [TestCase("4.23", false)]
    public async Task A_program_must_report_the_version_that_was_asked_for(string version, bool isInstalled)
    {
        var installation = new Installation("raft", ["sh"], ["sh", "-c", "echo raft v3.4.23; echo more"], "") { Expected = version };

        if (isInstalled)
            Assert.That(await installation.VerifyAsync(default), Is.EqualTo("raft v3.4.23"));
        else
            Assert.That(() => installation.VerifyAsync(default), Throws.Exception.With.Message.Contains("found \"raft v3.4.23\""));
    }

    [Test]
    public async Task Without_a_version_command_the_hash_of_the_script_tells_versions_apart()
    {
        var (script, plan) = (Path.Combine(_directory.Path, "raft.sh"), new Plan { Seed = 1 });
        File.WriteAllText(Target, File.ReadAllText(Target).Replace("\"raft-{version:1.4}\"", "sh, \"{here}/raft.sh\""));
        File.WriteAllText(script, "abc");

        Assert.That(await KindOf(Target).VerifyInstalledAsync(plan, default), Is.EqualTo($"{script}, SHA-256 ba7816bf8f01cfea"));
    }

    private static SystemFactory KindOf(string system) => SystemCatalog.Of(new Plan { Seed = 1, System = system });

    private static string ProgramOf(SystemFactory kind) => kind.Make(new SystemContext(new Plan { Seed = 1 })).LaunchOf(Endpoints[0], Endpoints).Program[0];
}
