namespace RaftTorture.Cli.Tests.EndToEnd;

/// <summary>Systems of others, each started once in a world that takes no privilege: real programs, by what this project says of them.</summary>
[Platform("Linux", Reason = "each node needs an address of its own on loopback")]
public sealed class TargetCommandTests
{
    private static readonly string Targets = Path.Combine(AppContext.BaseDirectory, "targets");

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make() => _folder = Directory.CreateTempSubdirectory("raft-torture-target-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [TestCase("etcd", "etcd")]
    [TestCase("dqlite-demo", "dqlite")]
    [TestCase("python3", "tiny-raft/tiny-raft.yaml")]
    public async Task A_system_that_is_described_here_does_everything_right(string program, string system)
    {
        Need.Program(program);
        var (exitCode, output) = await CheckAsync(system.EndsWith(".yaml", StringComparison.Ordinal) ? Path.Combine(Targets, system) : system);

        Assert.That(exitCode, Is.Zero, output);
        Assert.That(output, Does.Contain("read of the last write").And.Contain("The description is right"));
    }

    [Test]
    public async Task What_is_wrong_in_a_description_is_told_with_the_answer_that_came()
    {
        Need.Program("python3");
        var right = File.ReadAllText(Path.Combine(Targets, "tiny-raft", "tiny-raft.yaml"));
        var file = Path.Combine(_folder.FullName, "wrong.yaml");
        File.WriteAllText(file, right.Replace("{here}", Path.Combine(Targets, "tiny-raft")).Replace("{status: 409, then: miss, value: /found}", "{status: 410, then: miss}"));

        var (exitCode, output) = await CheckAsync(file);

        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output);
        Assert.That(output, Does.Contain("""WRONG  cas that expects something else, through n1: unknown: no rule for the answer 409 {"found": "2-blue"}; it must be a miss"""));
        var logs = output[output.LastIndexOf(Path.GetTempPath(), StringComparison.Ordinal)..].TrimEnd('.', '\n');
        Assert.That(File.ReadAllText(Path.Combine(logs, "n1", "node.log")), Is.Not.Empty, "what the message points to is still there");
        Assert.That(Directory.GetParent(logs)!.UnixFileMode.HasFlag(UnixFileMode.OtherExecute), "a node may work as another user");
        Directory.GetParent(logs)!.Delete(recursive: true);
    }

    [Test]
    public async Task A_new_target_file_takes_no_other_ones_place()
    {
        var file = Path.Combine(_folder.FullName, "my-raft.yaml");

        Assert.That((await Invocation.OfAsync("target", "new", file)).ExitCode, Is.Zero);
        Assert.That(File.ReadAllText(file), Does.Contain("raft-torture target check"));
        Assert.That((await Invocation.OfAsync("target", "new", file)).Error, Does.Contain("exists already"));
    }

    private static async Task<(int ExitCode, string Output)> CheckAsync(string system)
    {
        var answer = await Invocation.OfAsync("target", "check", system, "--world", "local");
        return (answer.ExitCode, answer.Output + answer.Error);
    }
}
