using System.Net;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Http;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>What is proposed for a target file follows from the recorded answers, and from nothing else.</summary>
public sealed class InferenceTests
{
    private const string Short = """
        command: [raft]
        ports: {client: 80}
        read: {request: "GET /{key}"}
        write: {request: "PUT /{key}", body: "{value}"}
        """;

    private const string Stored = "1001-amber";

    private static readonly NodeEndpoint[] All =
        [.. Enumerable.Range(1, 3).Select(number => new NodeEndpoint($"n{number}", IPAddress.Parse($"10.0.0.{number}"), "/data"))];

    private static readonly Exchange[] Served = [Write(0, 200, "", hadEffect: true), Read(200, Stored), Absent(404, "")];

    [TestCase(Stored, "value: body")]
    [TestCase("""{"kv": {"key": "probe-1", "value": "1001-amber"}}""", "value: /kv/value")]
    [TestCase("""[{"Value": "MTAwMS1hbWJlcg=="}]""", "value: /0/Value, decode: base64")]
    public void The_value_is_found_in_the_answer(string body, string place) =>
        Assert.That(Yaml([Served[0], Read(200, body), Absent(404, "")]), Does.Contain($"{{status: 200, then: ok, {place}}}"));

    [Test]
    public void An_absent_key_is_told_from_an_error_with_the_same_status()
    {
        var error = new Exchange(false, Moment.Leaderless, All[1], "probe-1", Stored, Answer(500, """{"error": "no leader"}"""));

        Assert.That(
            Yaml([Served[0], Read(200, Stored), Absent(500, """{"error": "no such key"}"""), error]),
            Does.Contain("{status: 500, json: /error, is: no such key, then: absent}").And.Not.Contain("no leader"));
    }

    [Test]
    public void A_follower_that_names_the_leader_redirects() => Assert.That(
        Yaml([.. Served, Write(1, 421, """{"leader": "n1"}""", hadEffect: false)]),
        Does.Contain("{status: 421, json: /leader, then: redirect, value: /leader}"));

    [Test]
    public void A_refusal_without_effect_is_a_fail_that_the_author_must_confirm() => Assert.That(
        Yaml([.. Served, Write(1, 503, "not the leader", hadEffect: false)]),
        Does.Match(@"# .*Confirm.*\n *- \{status: 503, matches: not the leader, then: fail\}"));

    [TestCase(true, nameof(Moment.Leaderless))]
    [TestCase(false, nameof(Moment.NoMajority))]
    public void An_answer_that_can_follow_a_write_in_the_log_is_no_fail(bool hadEffect, string moment)
    {
        var again = Write(0, 503, "not the leader", hadEffect) with { Moment = Enum.Parse<Moment>(moment) };

        Assert.That(Yaml([.. Served, Write(1, 503, "not the leader", hadEffect: false), again]), Does.Not.Contain("then: fail"));
    }

    [Test]
    public void What_was_not_seen_is_named_and_not_proposed()
    {
        var target = TargetYaml.Parse(Short, "short.yaml", mayBeIncomplete: true);
        var (yaml, problems) = DescriptionWriter.Propose(target, target, All, Served[..2], []);

        Assert.That(yaml, Has.None.Contains("absent"));
        Assert.That(problems, Has.One.Contains("no rule of 'read' with 'then: absent'"));
    }

    [Test]
    public void Fields_are_chosen_by_how_they_behave()
    {
        var status = FindStatus((node, leader, sample) => $$"""
            {"uptime": {{1000 * sample}}, "leader_id": {{leader + 1}}, "mode": "{{(node == leader ? "Leader" : "Follower")}}",
             "epoch": {{2 + leader}}, "last_applied": {{3 * sample}}, "keys": 4, "hash": "h{{sample}}", "build_hash": "abc",
             "nodes": {{(leader == 0 ? "[1, 2, 3]" : "[2, 3]")}}, "members": [1, 2, 3]}
            """)!;

        Assert.That(status.When, Is.EqualTo(new ProposedCondition(Json: "/mode", Is: "Leader")));
        Assert.That(
            (status.Term, status.Applied, status.Voters, status.Digest, status.Snapshot),
            Is.EqualTo(("/epoch", "/last_applied", "/members", "/hash", (string?)null)));
    }

    [Test]
    public void A_status_may_be_plain_text()
    {
        var status = FindStatus((node, leader, _) => $"role: {(node == leader ? "leader" : "follower")}\nterm: {2 + leader}\n")!;

        Assert.That(status.Leaders, Is.EqualTo(new[] { All[0], All[0], All[0], All[1] }));
        Assert.That(AnswerField.Parse(status.Term!).From(Answer(200, "role: leader\nterm: 17\n")), Is.EqualTo("17"));
    }

    [Test]
    public void A_status_that_does_not_follow_the_leader_gets_no_condition() =>
        Assert.That(FindStatus((node, _, _) => $$"""{"is_leader": {{(node == 2 ? "true" : "false")}}}"""), Is.Null);

    private static HttpOutcome.Answered Answer(int status, string body) => new(status, body, null, null);

    private static Exchange Write(int node, int status, string body, bool hadEffect) =>
        new(true, Moment.Calm, All[node], "probe-2", "1002-amber", Answer(status, body)) { HadEffect = hadEffect };

    private static Exchange Read(int status, string body) => new(false, Moment.Calm, All[0], "probe-1", Stored, Answer(status, body));

    private static Exchange Absent(int status, string body) => new(false, Moment.Calm, All[0], "probe-0", null, Answer(status, body));

    private static string Yaml(Exchange[] exchanges)
    {
        var target = TargetYaml.Parse(Short, "short.yaml", mayBeIncomplete: true);
        return string.Join('\n', DescriptionWriter.Propose(target, target, All, exchanges, []).Yaml);
    }

    /// <summary>n1 leads in three samples. In the fourth it is stopped, and n2 leads.</summary>
    /// <param name="page">Gets the indexes of the node and of the leader, and the number of the sample.</param>
    private static ProposedStatus? FindStatus(Func<int, int, int, string> page)
    {
        var target = TargetYaml.Parse($"{Short}\nleader: {{path: /status}}", "short.yaml", mayBeIncomplete: true);
        return StatusInference.Find(target, All, [Sample(1, 0), Sample(2, 0), Sample(3, 0), Sample(4, 1)]);

        StatusSample Sample(int number, int leader) => new(
            leader == 0 ? Moment.Calm : Moment.OneStopped,
            All.Index().Skip(leader).ToDictionary(each => each.Item, each => Answer(200, page(each.Index, leader, number))));
    }
}
