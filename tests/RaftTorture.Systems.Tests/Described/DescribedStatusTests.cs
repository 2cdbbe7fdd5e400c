using System.Net;
using System.Net.Sockets;
using RaftTorture.Checking.Histories;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Http;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>Status fields are parsed in the formats that systems use, and unreadable ones are reported.</summary>
public sealed class DescribedStatusTests
{
    private const string Leader = "leader: {path: /status, when: {json: /leads}, term: /term, applied: /applied}";

    private static readonly NodeEndpoint N1 = new("n1", IPAddress.Loopback, "/data");

    private TcpListener _listener = null!;
    private volatile Func<string, (int, string)> _answer = null!;

    [SetUp]
    public void Serve()
    {
        _listener = new TcpListener(IPAddress.Loopback, 0);
        _listener.Start();
        _ = Task.Run(() => FakeHttp.ServeAsync(_listener, call => _answer(call)));
    }

    [TearDown]
    public void Stop() => _listener.Dispose();

    [TestCase("3.0", 3)]
    [TestCase(" \"3\"\r", 3)]
    [TestCase("1.234567e+06", 1_234_567)]
    [TestCase("0x1f", 31)]
    [TestCase("-1", -1)]
    [TestCase("18446744073709551615", -1)]
    [TestCase("3.5", null)]
    [TestCase("NaN", null)]
    [TestCase("1e30", null)]
    public void Numbers_are_read_as_systems_write_them(string text, long? number) =>
        Assert.That(ReportedNumber.Parse(text), Is.EqualTo(number));

    [TestCase("applied", "a whole number")]
    [TestCase("voters", MemberListReader.Forms)]
    public async Task A_field_of_the_wrong_form_is_reported_with_its_value_and_the_right_form(string field, string form)
    {
        using var system = Describe($"leader: {{path: /status, when: {{json: /leads}}, {field}: /text}}");

        await ObserveAsync(system, """{"leads": true, "text": "[{Suffrage:Voter}]"}""");

        Assert.That(system.UnreadableFields.Single(), Does.Contain("'[{Suffrage:Voter}]'").And.EndWith(form));
    }

    [TestCase("term: /currentTerm", "'term' of 'leader'")]
    [TestCase("snapshot: /snap", "'snapshot' of 'leader'")]
    [TestCase("snapshot: /snapshot", null)]
    public async Task A_field_that_a_leader_lacks_is_reported_with_its_response(string field, string? named)
    {
        const string body = """{"leads": true, "name": "x", "snapshot": null}""";
        using var system = Describe($"leader: {{path: /status, when: {{json: /leads}}, {field}}}");

        await ObserveAsync(system, body);

        Assert.That(
            system.UnreadableFields.SingleOrDefault(),
            Is.EqualTo(named is null ? null : $"{named} cannot be read in the answer of n1: 200 {body}"));
    }

    [TestCase("""{"b": [2, {"y": 1, "x": "\u0041"}], "a": null}""", """{"a":null,"b":[2,{"x":"A","y":1}]}""")]
    [TestCase("\"[not json\"", "[not json")]
    [TestCase("\"\"", null)]
    [TestCase("\" \"", null)]
    public async Task A_JSON_digest_is_normalized_and_an_empty_one_is_unreadable(string hash, string? digest)
    {
        using var system = Describe("digest: {path: /digest, value: /hash, applied: /index}");
        _answer = _ => (200, $$"""{"index": 7, "hash": {{hash}} }""");

        Assert.That((await system.ReadDigestAsync(N1, CancellationToken.None))?.Value, Is.EqualTo(digest));
        Assert.That(system.UnreadableFields, Has.Count.EqualTo(digest is null ? 1 : 0));
    }

    [Test]
    public async Task A_status_field_that_is_omitted_while_it_is_zero_is_not_reported_as_unreadable()
    {
        using var system = Describe(Leader);

        await ObserveAsync(system, """{"leads": true, "term": 1}""");
        var status = await ObserveAsync(system, """{"leads": true, "term": "2", "applied": -1.0}""");

        Assert.That(system.UnreadableFields, Is.Empty);
        Assert.That((status.Term, status.AppliedIndex), Is.EqualTo((2, -1)));
    }

    [Test]
    public async Task A_follower_that_stops_reporting_its_index_is_not_taken_for_caught_up()
    {
        using var system = Describe(Leader);

        await ObserveAsync(system, """{"term": 1, "applied": 7}""");

        Assert.That((await ObserveAsync(system, """{"term": 1}""")).WhyNoApplied, Does.EndWith("""200 {"term": 1}"""));
    }

    [Test]
    public async Task A_status_that_takes_half_a_second_is_read()
    {
        using var system = Describe(Leader);
        Assert.That((await ObserveAsync(system, """{"leads": true}""", delayMs: 500)).IsLeader);
    }

    [Test]
    public void A_status_request_that_hits_the_time_limit_is_recorded_as_timed_out()
    {
        using var deaf = new TcpListener(IPAddress.Loopback, 0);
        deaf.Start();
        using var poller = new PagePoller(TimeSpan.FromMilliseconds(20));

        _ = poller.AskAsync("n1", new(HttpMethod.Get, $"http://{deaf.LocalEndpoint}/"), CancellationToken.None);

        Assert.That(() => poller.HasTimedOut("n1"), Is.True.After((int)Hang.Limit.TotalMilliseconds, 10));
    }

    [Test]
    public async Task A_status_may_need_a_post_with_headers()
    {
        using var system = Describe("leader: {request: POST /rpc, headers: {X-Token: t}, body: 'of {node}', when: {status: 200}}");
        _answer = call => (call.StartsWith("POST /rpc ") && call.Contains("X-Token: t") && call.EndsWith("of n1") ? 200 : 403, "");

        Assert.That((await PollAsync(system)).IsLeader);
    }

    [Test]
    public void Unreadable_numbers_from_a_client_program_are_reported()
    {
        var monitor = new DescriptionMonitor();

        Assert.That(ClientProgramProtocol.Status("n1", "LEADER None -1", monitor)!.AppliedIndex, Is.EqualTo(-1));
        Assert.That(monitor.UnreadableFields.Single(), Is.EqualTo("the term of L cannot be read in the answer of n1: LEADER None -1"));
    }

    [Test]
    public async Task Redirects_that_name_no_node_get_a_notice()
    {
        using var system = Describe("");
        await using var client = system.OpenClient(new ProcessId(0), "n1", [N1]);
        _answer = call => call.StartsWith("GET") ? (200, "v") : (421, "8e9e05c5");

        await client.InvokeAsync(new Operation(Functions.Read, "k", Value.Absent), CancellationToken.None);
        await client.InvokeAsync(new Operation(Functions.Write, "k", Value.Of("v")), CancellationToken.None);

        Assert.That(system.Notices.Single(), Does.StartWith("no redirect could be followed").And.Contain("n1 redirected to 8e9e05c5"));
    }

    private DescribedSystem Describe(string more) => new(
        TargetYaml.Parse(
            $$"""
            command: raft
            ports: {client: {{((IPEndPoint)_listener.LocalEndpoint).Port}}}
            read: {request: "GET /{key}", answers: [{status: 200, then: ok}]}
            write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}, {status: 421, then: redirect, value: body}]}
            {{more}}
            """,
            "target.yaml"),
        []);

    private Task<NodeStatus> ObserveAsync(DescribedSystem system, string body, int delayMs = 0)
    {
        _answer = _ =>
        {
            Thread.Sleep(delayMs);
            return (200, body);
        };
        return PollAsync(system);
    }

    /// <summary>Polls as a run does: the first polls of a slow node end without its answer.</summary>
    private static async Task<NodeStatus> PollAsync(DescribedSystem system)
    {
        using var hang = new CancellationTokenSource(Hang.Limit);
        while (true)
        {
            if (await system.ObserveAsync(N1, hang.Token) is { } status)
                return status;
        }
    }
}
