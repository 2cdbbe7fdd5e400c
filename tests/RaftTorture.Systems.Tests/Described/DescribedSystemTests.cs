using System.Net;
using RaftTorture.Checking.Histories;
using RaftTorture.Kv.Api;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Http;
using RaftTorture.WorldKit;
using RaftTorture.Worlds;

namespace RaftTorture.Systems.Tests.Described;

public sealed class DescribedSystemTests
{
    private const string Least = """
        command: raft
        ports: {client: 80}
        read: {request: "GET /{key}", answers: [{status: 200, then: ok}]}
        write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}]}

        """;

    /// <remarks>A follower may only redirect status requests to its leader. After the heal it would otherwise never be seen to catch
    /// up.</remarks>
    [Test]
    public async Task A_node_that_reports_no_applied_index_does_not_count_as_behind()
    {
        await using var follower = new SlammingServer(answers: 1);
        var target = TargetYaml.Parse(
            $$"""
            command: raft
            ports: {client: {{follower.Address.Port}}}
            leader: {path: /status, when: {json: /role, is: leader}, applied: /applied}
            read: {request: "GET /{key}", answers: [{status: 200, then: ok}]}
            write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}]}
            """,
            "target.yaml");
        using var system = new DescribedSystem(target, []);

        var status = await system.ObserveAsync(new NodeEndpoint("n1", IPAddress.Loopback, "/data"), CancellationToken.None);

        Assert.That(status, Is.EqualTo(new NodeStatus("n1", 0, IsLeader: false, CommitIndex: 1, AppliedIndex: long.MaxValue)));
    }

    [Test, Platform(Exclude = "Win")]
    public async Task A_client_program_can_read_locally()
    {
        const string yaml = """
            command: raft
            ports: {client: 80}
            client: [sh, -c, 'read verb key; echo "OK $verb-$key-$0"', "{node}"]
            local-read: client
            """;
        using var system = new DescribedSystem(TargetYaml.Parse(yaml, "target.yaml"), []);
        NodeEndpoint[] all = [new("n1", IPAddress.Loopback, "/data"), new("n2", IPAddress.Loopback, "/data")];
        await using var client = system.OpenLocalClient(all[1], all);

        var read = await client.InvokeAsync(new Operation(Functions.Read, "k", Value.Absent), CancellationToken.None);

        Assert.That((system.HasLocalReads, read), Is.EqualTo((true, new Completion.Ok(Value.Of("READ-LOCAL-k-n2")))));
    }

    [Test]
    public void A_client_program_gets_the_addresses_of_peers_that_know_each_other_by_name()
    {
        const string yaml = """
            command: raft
            ports: {client: 80}
            peer: "{node}"
            client: [my-client, ["{peer}={peer.ip}:{peer.port.client}/{peer.number}"]]
            """;
        using var system = new DescribedSystem(TargetYaml.Parse(yaml, "target.yaml"), []);
        NodeEndpoint[] all = [.. Enumerable.Range(1, 3).Select(n => new NodeEndpoint($"n{n}", IPAddress.Parse($"10.0.0.{n}"), "/data"))];

        var client = (IClientProgram)system.OpenClient(new ProcessId(0), "n2", all);

        Assert.That(client.Command, Is.EqualTo("my-client n1=10.0.0.1:80/1 n3=10.0.0.3:80/3"));
    }

    /// <remarks>Many systems do not say whether a node leads, but which one does.</remarks>
    [Test]
    public void The_leader_is_identified_when_every_node_reports_its_name()
    {
        var leader = TargetYaml.Parse($$"""{{Least}}leader: {path: /leader, when: {json: /name, is: "{node}"} }""", "target.yaml").Leader!;
        var answer = new HttpOutcome.Answered(200, """{"name": "n2"}""", null, null);

        Assert.That(new[] { "n1", "n2" }.Select(node => leader.IsLeader(answer, new Dictionary<string, string> { ["node"] = node })), Is.EqualTo(new[] { false, true }));
    }

    [TestCase(", until: 'follows in (?<term>\\d+)'", ExpectedResult = "n1 leads 2, n2 leads 3, n3 follows 4")]
    [TestCase("", ExpectedResult = "n1 follows 2, n2 leads 3, n3 follows 1")]
    public async Task<string> The_leader_and_its_term_can_be_read_from_log_lines(string until)
    {
        var yaml = $@"{Least}leader: {{log-line: 'leads (?<term>\d+)'{until}}}";
        using var system = new DescribedSystem(TargetYaml.Parse(yaml, "t.yaml"), []);
        NodeEndpoint[] all = [.. "123".Select(number => new NodeEndpoint($"n{number}", IPAddress.Loopback, "/data"))];
        Array.ForEach(all, endpoint => system.Starting(endpoint.Node));
        system.Logged("n3", "leads 1");
        system.Starting("n3");
        system.Logged("n1", "leads 2");
        system.Logged("n2", "leads 3");
        system.Logged("n3", "follows in 4");

        var seen = await Task.WhenAll(all.Select(endpoint => system.ObserveAsync(endpoint, CancellationToken.None)));

        return string.Join(", ", seen.Select(status => $"{status!.Node} {(status.IsLeader ? "leads" : "follows")} {status.Term}"));
    }

    [TestCase("", "", ExpectedResult = 7)]
    [TestCase("follows 0", "", ExpectedResult = 7)]
    [TestCase("follows 1", "leads 8", ExpectedResult = 7)]
    [TestCase("follows 1", "leads 1", ExpectedResult = 1)]
    [TestCase("follows 3", "", ExpectedResult = 3)]
    public long A_logged_term_falls_after_a_restart_unless_it_may_be_an_initial_value(string line, string lineOfPeer)
    {
        var log = new LoggedLeader(new(new(@"leads (?<term>\d+)"), new(@"follows (?<term>\d+)")));
        foreach (var (node, afterRestart) in new[] { ("n1", line), ("n2", lineOfPeer) })
        {
            log.Starting(node);
            log.Logged(node, "follows 7");
            log.Starting(node);
            log.Logged(node, afterRestart);
        }

        return log.StatusOf("n1")!.Term;
    }

    [Test]
    public void The_index_counts_from_zero_and_peer_lists_use_the_separator()
    {
        var yaml = Least.Replace("command: raft", "command: [raft, '{index}', '{peers}']") + "peer: '{index}={node}'\npeer-separator: ' '";
        using var system = new DescribedSystem(TargetYaml.Parse(yaml, "t.yaml"), []);
        NodeEndpoint[] all = [new("n1", IPAddress.Loopback, "/data"), new("n2", IPAddress.Loopback, "/data")];

        Assert.That(system.LaunchOf(all[1], all).Arguments, Is.EqualTo(new[] { "1", "0=n1 1=n2" }));
    }

    [Test]
    public async Task The_clients_of_a_process_share_one_request_counter()
    {
        await using var server = new SlammingServer(answers: 3);
        var target = TargetYaml.Parse(Least.Replace("80", $"{server.Address.Port}").Replace("PUT /", "PUT /{request}/"), "t.yaml");
        using var system = new DescribedSystem(target, []);
        NodeEndpoint[] all = [new("n1", IPAddress.Loopback, "/data"), new("n2", IPAddress.Loopback, "/data")];

        foreach (var (process, node) in new[] { (0, "n1"), (1, "n1"), (0, "n2") })
        {
            await using var client = system.OpenClient(new ProcessId(process), node, all);
            await client.InvokeAsync(ProbeOperations.Write, CancellationToken.None);
        }

        Assert.That(target.Run.Requests.OrderBy(each => each.Key).Select(each => each.Value), Is.EqualTo(new long[] { 2, 1 }));
    }

    [TestCase("", false, false)]
    [TestCase("delete: {request: 'DELETE /{key}', answers: [{status: 200, then: ok}, {status: 404, then: absent}]}", true, false)]
    [TestCase("detects-duplicates: true", false, true)]
    public void Nothing_is_deleted_or_resent_unless_the_file_asks_for_it(string field, bool deletes, bool resends)
    {
        using var system = new DescribedSystem(TargetYaml.Parse(Least.Replace("PUT /", "PUT /{process}/{request}/") + field, "t.yaml"), []);

        Assert.That(new[] { OptionalOperations.Delete, OptionalOperations.Resend }.Select(name => system.Operations.Contains(name)),
            Is.EqualTo([deletes, resends]));
    }

    [TestCase("detects-duplicates: true")]
    [TestCase("delete: client")]
    [TestCase("delete: {request: 'DELETE /{value}', answers: [{status: 200, then: ok}]}")]
    public void A_delete_or_a_retry_that_cannot_work_is_refused_with_its_line(string field) =>
        Assert.That(() => TargetYaml.Parse(Least + field, "t.yaml"), Throws.Exception.With.Message.StartsWith("t.yaml, line 5: "));

    [TestCase("1766376000", ExpectedResult = "04:00:00.000")]
    [TestCase("1766376000250", ExpectedResult = "04:00:00.250")]
    [TestCase("1766376000250000000", ExpectedResult = "04:00:00.250")]
    [TestCase("2025-12-22T05:00:00.25+01:00", ExpectedResult = "04:00:00.250")]
    [TestCase("soon", ExpectedResult = null)]
    public string? A_clock_is_read_in_any_unit(string text) => ClockReadingForm.Parse(text)?.UtcDateTime.ToString("HH:mm:ss.fff");

    [Test]
    [Platform("Linux", Reason = "the commands are a shell's")]
    public async Task Commands_prepare_a_cluster_and_change_its_members()
    {
        var data = Directory.CreateTempSubdirectory("raft-torture-commands-").FullName;
        NodeEndpoint[] all = [new("n1", IPAddress.Loopback, data), new("n2", IPAddress.Parse("127.0.0.2"), data)];
        using var system = new DescribedSystem(TargetYaml.Parse(
            $$"""
            {{Least}}after-start: {each: [sh, -c, "mkdir $0/{node} 2> /dev/null && exit 1; exit 0", "{data}"]}
            leader: {path: /, when: {json: /leads}, term: /term, applied: /applied, voters: /voters}
            operator: {add: [sh, -c, "echo no room for $0; exit 3", "{member.peer}"], remove: [sh, -c, exit], removed: runs}
            """,
            "target.yaml"), []);

        await system.SetUpAsync(all[1], all, CancellationToken.None);

        Assert.That(system.Members.IsForGood, Is.False, "removed members run on");
        Assert.That(Directory.Exists(Path.Combine(data, "n2")), "the command failed once, and was run again");
        Assert.That(await system.AdminOf(all[0], all).ChangeMembersAsync(MemberChange.AddLearner, "n2", default),
            Is.EqualTo(new AdminReply.Unknown("'add' of 'operator': sh ended with code 3: no room for 127.0.0.2:80")));
        Assert.That(await system.AdminOf(all[0], all).ChangeMembersAsync(MemberChange.Remove, "n2", default), Is.EqualTo(new AdminReply.Ok()));
        Directory.Delete(data, recursive: true);
    }

    [TestCase("none", "read write")]
    [TestCase("existing", "read write cas")]
    public async Task A_client_program_need_not_support_compare_and_set(string keys, string operations)
    {
        using var system = new DescribedSystem(TargetYaml.Parse($"command: raft\nports: {{client: 80}}\nclient: 'false'\ncas: {{keys: {keys}}}", "target.yaml"), []);
        NodeEndpoint[] all = [new("n1", IPAddress.Loopback, "/data")];
        await using var client = system.OpenClient(new ProcessId(0), "n1", all);

        Assert.That(string.Join(' ', system.Operations), Is.EqualTo(operations));
        if (keys == "existing")
            Assert.That(await client.InvokeAsync(new Operation(Functions.Cas, "k", Value.Cas(Value.Absent, Value.Of("a"))), default), Is.EqualTo(new Completion.Fail(Completion.Unsupported)));
    }

    [Test]
    public async Task A_client_program_beside_requests_performs_no_operation()
    {
        using var system = new DescribedSystem(TargetYaml.Parse($"{Least}\nclient: 'false'\nleader: client", "target.yaml"), []);
        await using var client = system.OpenDirectClient(new ProcessId(0), "n1", [new("n1", IPAddress.Loopback, "/data")]);

        Assert.That(client, Is.TypeOf<HttpFormClient>());
        Assert.That((string.Join(' ', system.Operations), system.TellsStatus), Is.EqualTo(("read write", true)));
    }

    [TestCase(3, 10)]
    [TestCase(70, 70)]
    public void A_membership_change_may_take_as_long_as_the_liveness_limit(int livenessSeconds, int seconds) => Assert.That(
        OperatorCommands.BehaviorOf(TargetYaml.Parse(Least, "target.yaml"), livenessSeconds).Patience.TotalSeconds, Is.EqualTo(seconds));

    [TestCase("", "read write cas")]
    [TestCase("txn: client", "read write cas txn")]
    public void A_client_program_may_have_transactions(string field, string operations)
    {
        using var system = new DescribedSystem(TargetYaml.Parse($"command: raft\nports: {{client: 80}}\nclient: 'false'\n{field}", "target.yaml"), []);

        Assert.That(string.Join(' ', system.Operations), Is.EqualTo(operations));
    }
}
