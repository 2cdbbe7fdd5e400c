using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Checks the log of a third-party system against what its clients saw, and its trace against the guarantees of Raft.</summary>
[Platform("Linux", Reason = "each node needs an address of its own on loopback"), FullTier]
[Parallelizable]
public sealed class WhiteBoxTests
{
    private static readonly string TinyRaft = Path.Combine(AppContext.BaseDirectory, "targets", "tiny-raft");

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Copy()
    {
        _folder = Directory.CreateTempSubdirectory("raft-torture-target-");
        Need.Program("python3");
        foreach (var file in Directory.GetFiles(TinyRaft))
            File.Copy(file, In(Path.GetFileName(file)));
    }

    [TearDown]
    public void Remove() => _folder?.Delete(recursive: true);

    [Test]
    public async Task The_log_and_the_trace_of_a_correct_Raft_are_valid()
    {
        using var run = Torture("--trace");
        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That((run.Part("log"), run.Part("traces")), Is.EqualTo(("valid", "valid")), output + error);
    }

    [Test]
    public async Task A_log_in_the_wrong_order_is_reported_and_not_trusted()
    {
        Change("tiny_raft.py", "in committed]", "in committed[::-1]]");
        Change("tiny-raft.yaml", "\nlog:", "\ntrace: \"{data}/trace.ndjson\"\nlog:");

        using var run = Torture();
        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That((run.Part("linearizable"), run.Part("log")), Is.EqualTo(("valid", "unknown")), output + error);
        Assert.That(run.Part("traces"), Is.EqualTo("unknown"), "the target names a trace that its nodes do not write");
        Assert.That(Summary(run), Does.StartWith("the committed log contradicts what clients saw: "));
    }

    /// <summary>The clients see nothing wrong, so only the trace can reveal it.</summary>
    [Test]
    public async Task Two_leaders_of_a_term_are_found_in_the_trace_that_a_target_names()
    {
        foreach (var node in (string[])["n1", "n2", "n3"])
            File.WriteAllLines(In($"{node}.ndjson"), TraceOf(node, node == "n3" ? "BecomeFollower" : "BecomeLeader"));
        Change("tiny-raft.yaml", "\nlog:", "\ntrace: \"{data}/trace.ndjson\"\nlog:");
        Change("tiny-raft.yaml", "command: [", """command: [sh, -c, 'cp "$0" "$1"; shift; exec "$@"', "{here}/{node}.ndjson", "{data}/trace.ndjson", """);

        using var run = Torture();
        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output + error);
        Assert.That((run.Part("linearizable"), run.Part("traces")), Is.EqualTo(("valid", "invalid")), output + error);
        Assert.That(Summary(run), Does.StartWith("election safety is broken: "));
    }

    private TortureRun Torture(params string[] more) => TortureRun.Start([
        "--system", In("tiny-raft.yaml"), "--world", "local", "--node-count", "3", "--rate", "50",
        "--nemesis", "kill,pause", "--nemesis-interval", "1", "--nemesis-stable-period", "6", "--time-limit", "6", "--seed", "3",
        "--no-report", .. more]);

    private static string? Summary(TortureRun run) => run.Results().GetProperty("verdict").GetProperty("summary").GetString();

    private string In(string file) => Path.Combine(_folder.FullName, file);

    private void Change(string file, string right, string other)
    {
        var text = File.ReadAllText(In(file));
        Assert.That(text, Does.Contain(right));
        File.WriteAllText(In(file), text.Replace(right, other));
    }

    private static string[] TraceOf(string node, string end) =>
    [
        $$$"""{"header":{"format":"raft-trace","version":1,"nid":"{{{node}}}"}}""",
        $$$"""{"event":{"name":"InitState","nid":"{{{node}}}","state":{"term":1,"commit":0},"role":"StateFollower","log":0}}""",
        $$$"""{"event":{"name":"{{{end}}}","nid":"{{{node}}}","state":{"term":2,"commit":0},"role":"State{{{end[6..]}}}","log":0}}""",
    ];
}
