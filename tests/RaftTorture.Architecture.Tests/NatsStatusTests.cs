using System.Net;
using System.Net.Sockets;
using RaftTorture.TestKit;

namespace RaftTorture.Architecture.Tests;

/// <summary>What the client of the shipped NATS target makes of the answers of the server n1.</summary>
[Platform("Linux"), FullTier]
public sealed class NatsStatusTests : ScriptFixture
{
    [OneTimeSetUp]
    public void NeedPython() => BeyondSdk.SkipUnlessOn("Python 3");

    [TestCase(3, """{"leader": "n1"}""", "{}", "FOLLOWER 0 9", Description = "the server has just restarted")]
    [TestCase(3, """{"leader": "n1", "replicas": [{}, {}]}""", "{}", "LEADER 0 9", Description = "the version has no /raftz")]
    [TestCase(3, """{"leader": "n2", "replicas": [{}, {}]}""", "{}", "FOLLOWER 0 9")]
    [TestCase(1, """{"leader": "n1"}""", "{}", "LEADER 0 9")]
    [TestCase(3, "{}", """{"$G": {"S": {"state": "LEADER", "term": 4}}}""", "LEADER 4 9")]
    public async Task A_server_leads_a_replicated_stream_only_once_its_Raft_group_runs(
        int replicas, string cluster, string raftz, string role)
    {
        var stream = $$"""{"state": {"last_seq": 9}, "config": {"num_replicas": {{replicas}} }, "cluster": {{cluster}} }""";
        using var monitor = new TcpListener(IPAddress.Loopback, 0);
        monitor.Start();
        var served = Task.Run(() => Serve(monitor, $$"""{"account_details": [{"stream_detail": [{{stream}}]}]}""", raftz));
        var client = Path.Combine(Repository.Root.FullName, "harness/targets/nats/bucket.py");
        var port = ((IPEndPoint)monitor.LocalEndpoint).Port;

        Assert.That(Run("sh", "-c", $"echo L | python3 \"$0\" 127.0.0.1 0 leader {port} n1", client), Is.EqualTo((0, $"{role}\n")));
        await served;
    }

    [Test]
    public void A_wrong_last_sequence_is_no_definite_failure_because_a_deposed_leader_may_report_it([Values(10071, 10164)] int code)
    {
        var script = $$$"""
            import runpy, sys, types
            client = runpy.run_path(sys.argv.pop(1))
            refuses = types.SimpleNamespace(request=lambda *_: {"error": {"err_code": {{{code}}} }})
            print(client["publish"](refuses, "k", "v").split()[0])
            """;
        var client = Path.Combine(Repository.Root.FullName, "harness/targets/nats/bucket.py");

        Assert.That(Run("sh", "-c", "python3 -c \"$0\" \"$1\" host 0 leader 0 n1 < /dev/null", script, client), Is.EqualTo((0, "INFO\n")));
    }

    private static async Task Serve(TcpListener monitor, params string[] pages)
    {
        foreach (var page in pages)
        {
            using var connection = await monitor.AcceptTcpClientAsync();
            using var reader = new StreamReader(connection.GetStream());
            await reader.ReadLineAsync();
            await using var writer = new StreamWriter(connection.GetStream());
            await writer.WriteAsync($"HTTP/1.0 200 OK\r\n\r\n{page}");
        }
    }
}
