using RaftTorture.Running;
using RaftTorture.Running.Files;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>The limits of the harness and of its machine are never blamed on the system, and cost no verdict.</summary>
[Parallelizable, FullTier]
public class OwnTroubleTests : SweepFixture
{
    private const string Start = "    arguments = parser.parse_args()\n";

    [Test]
    public async Task An_endless_line_of_a_log_is_cut()
    {
        var system = TinyRaft((Start, $"{Start}    [os.write(1, b'.' * 10**6) for _ in range(300 if arguments.name == 'n1' else 0)]\n"));
        using var run = TortureRun.StartUnder(
            ["env", "DOTNET_GCHeapHardLimit=0x20000000"],
            "--system", system, "--node-count", "3", "--nemesis", "none", "--time-limit", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Valid), output + error);
        var lengths = File.ReadLines(Path.Combine(run.RunDirectory, "nodes", "n1", "node.log")).Select(line => line.Length);
        Assert.That(lengths.Max(), Is.EqualTo(BoundedLineReader.MaxLogBytes));
    }

    [Test]
    public async Task Nodes_that_crash_because_the_store_is_full_break_no_rule()
    {
        // The file has no name, so the disk has space again when the node has crashed.
        const string fill = """
                if arguments.name == 'n1':
                    import tempfile; filler = tempfile.TemporaryFile(dir=os.environ['STORE'], buffering=0)
                    while True: filler.write(bytes(1 << 20))

            """;
        const string mountStore = """
            for word; do [ "$last" != --store ] || export STORE=$word; last=$word; done
            mount -t tmpfs -o size=200m tmpfs "$STORE" && exec "$@"
            """;
        using var run = TortureRun.StartRules(
            ["unshare", Environment.IsPrivilegedProcess ? "-m" : "-Urm", "sh", "-c", mountStore, "sh"],
            "--system", TinyRaft((Start, Start + fill)), "--rule", "one-vote");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(output, Does.Match($@"the disk of\s+{run.Store}"));
    }
}
