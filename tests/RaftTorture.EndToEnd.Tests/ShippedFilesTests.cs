using System.Runtime.Versioning;
using RaftTorture.Mutants;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>The files that ship with the tool are found by name, without a checkout.</summary>
[Platform("Linux", Reason = "the shipped systems run on Linux")]
[SupportedOSPlatform("linux")]
[Parallelizable]
public sealed class ShippedFilesTests
{
    private static readonly string[] Shipped =
    [
        "consul", "dotnext", "dqlite", "hashicorp-raft", "kommander", "mongodb", "nats", "ovsdb", "pysyncobj", "rabbitmq", "rqlite",
        "tiny-raft", "vault",
    ];

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Create() => _folder = Directory.CreateTempSubdirectory("raft-torture-shipped-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [TestCaseSource(nameof(Shipped))]
    public async Task A_shipped_system_and_its_copy_can_be_read(string name)
    {
        var answer = await Invocation.OfAsync("target", "new", In("sub/mine.yaml"), "--from", name);

        Assert.That(answer.ExitCode, Is.Zero, answer.Error);
        Assert.That(Find(In("sub/mine.yaml")).Options.Length, Is.EqualTo(Find(name).Options.Length));
        var text = File.ReadAllText(In("sub/mine.yaml"));
        Assert.That(text, Does.StartWith("# yaml-language-server: $schema=./target.schema.json\n").And.Contain("\ninstall: "));
        Assert.That(In("sub/target.schema.json"), Does.Exist);
    }

    [Test]
    public async Task A_copy_that_would_overwrite_a_file_is_refused_and_writes_nothing()
    {
        File.WriteAllText(In("sync-default.conf"), "mine");

        var answer = await Invocation.OfAsync("target", "new", In("mine.yaml"), "--from", "nats");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments));
        Assert.That(_folder.GetFiles().Select(file => File.ReadAllText(file.FullName)), Is.EqualTo(new[] { "mine" }));
    }

    [TestCase("nats@/no/such/nats-server", "nats is not available: /no/such/nats-server is missing. To install it: apt-get install nats")]
    [TestCase("etcd@/no/such/etcd", "To install it: apt-get install etcd-server")]
    [TestCase("dotnext@6.6.5", "then `dotnet build dotnext -p:DotNextVersion=6.6.5`")]
    public async Task A_missing_program_is_refused_with_the_command_that_installs_it(string system, string message)
    {
        var answer = await Invocation.OfAsync("run", "--system", system, "--world", "local", "--store", In("store"));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.InternalError));
        Assert.That(answer.Error, Does.Contain(message));
        Assert.That(In("store"), Does.Not.Exist);
    }

    [Test, FullTier]
    public async Task The_chosen_program_runs_and_its_version_is_in_results_report_and_script()
    {
        Need.Program("etcd");
        var program = In("my etcd");
        File.WriteAllText(program, """
            #!/bin/sh
            [ "$1" = --version ] && { echo 'etcd Version: 9.9.9'; exit; }
            echo started >> "$0.log"
            exec etcd "$@"
            """);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        using var run = TortureRun.Start(
            "--system", $"etcd@{program}", "--world", "local", "--node-count", "1", "--nemesis", "none", "--time-limit", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That($"{program}.log", Does.Exist);
        foreach (var file in new[] { "results.json", "report.html", "repro.sh" })
            Assert.That(File.ReadAllText(Path.Combine(run.RunDirectory, file)), Does.Contain("etcd Version: 9.9.9"), file);
        Assert.That(output, Does.Contain($"--system 'etcd@{program}'"));
    }

    [Test]
    public async Task The_lists_have_every_mutant_and_every_system()
    {
        var (mutants, systems) = (await Invocation.OfAsync("mutants", "list"), await Invocation.OfAsync("target", "list"));

        foreach (var mutant in MutantCatalog.All)
            Assert.That(mutants.Output, Does.Contain($"\n  {mutant.Id} "));
        foreach (var system in Shipped.Append("etcd"))
            Assert.That(systems.Output, Does.Match($@"\n  {system} +(ready|not installed):\s+\S"));
    }

    private static SystemFactory Find(string system) => SystemCatalog.Of(new Plan { Seed = 1, System = system });

    private string In(string name) => Path.Combine(_folder.FullName, name);
}
