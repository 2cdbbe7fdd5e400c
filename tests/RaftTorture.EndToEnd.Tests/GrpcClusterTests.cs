using RaftTorture.Running;
using RaftTorture.Running.Files;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>tiny-raft with Python's gRPC, both for clients and between nodes.</summary>
[Parallelizable, FullTier]
public class GrpcClusterTests : SweepFixture
{
    [Test]
    public async Task A_correct_cluster_passes_a_rule()
    {
        using var run = TortureRun.StartRules([], "--system", await GrpcRaftAsync(), "--rule", "up-to-date", "--jobs", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
    }

    [Test]
    public async Task A_vote_keeps_its_field_names_after_a_large_snapshot_on_its_connection()
    {
        var system = await GrpcRaftAsync((" and self.disk.vote in (None, ask[\"name\"])", ""));
        using var run = TortureRun.StartRules([], "--system", system, "--rule", "one-vote", "--jobs", "1", "--stop-at-violation");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        var moves = RunDirectory.Load(Path.Combine(run.RunDirectory, Fact(run, "one-vote", "directory"))).Moves;
        var afterSnapshot = moves.SelectMany(move => move.Messages ?? []).Where(message => message.Offset > 3 << 20);
        Assert.That(
            afterSnapshot.Select(message => $"{message.Name} {message.Fields}"),
            Has.Some.Match(@"^RequestVote term=\d+ last_log_term=\d+ last_log_index=\d+$"));
    }

    private async Task<string> GrpcRaftAsync(params (string Right, string Wrong)[] changes)
    {
        Need.Program("protoc");
        Need.File("/usr/lib/python3/dist-packages/grpc/__init__.py");
        TinyRaft(changes);
        foreach (var name in (string[])["grpc-raft.yaml", "grpc_raft.py", "raft.proto"])
            File.Copy(Path.Combine(AppContext.BaseDirectory, "test-targets", name), Path.Combine(Folder, name));
        var protoc = await ExternalProgram.TryRunAsync(
            ["protoc", $"-I{Folder}", $"--python_out={Folder}", "raft.proto"], Hang.Limit, CancellationToken.None);
        Assert.That(protoc.WhyFailed, Is.Null);
        return Path.Combine(Folder, "grpc-raft.yaml");
    }
}
