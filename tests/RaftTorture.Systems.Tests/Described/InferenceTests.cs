using System.Net;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Http;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>The proposals for a target file depend only on the recorded responses.</summary>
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

    private static readonly TargetFile WithStatus =
        TargetYaml.Parse($"{Short}\nleader: {{path: /status}}", "short.yaml", mayBeIncomplete: true);

    private static readonly Exchange[] Served = [Write(0, 200, "", hadEffect: true), Read(200, Stored), Absent(404, "")];

    [TestCase(Stored, "value: body")]
    [TestCase("""{"kv": {"key": "probe-1", "value": "1001-amber"}}""", "value: /kv/value")]
    [TestCase("""[{"Value": "MTAwMS1hbWJlcg=="}]""", "value: /0/Value, decode: base64")]
    public void The_value_is_found_in_the_answer(string body, string place) =>
        Assert.That(Yaml([Served[0], Read(200, body), Absent(404, "")]), Does.Contain($"{{status: 200, then: ok, {place}}}"));

    [Test]
    public void Proposed_gRPC_rules_do_not_take_a_refusal_for_an_absent_key([Values] bool refusesWithOk)
    {
        const string start = "command: raft\nports: {client: 80}\n";
        const string calls = "read: {grpc: KV/Get}\nwrite: {grpc: KV/Put, body: '{value.json}'}";
        var target = TargetYaml.Parse(start + calls, "short.yaml", mayBeIncomplete: true);
        var (status, refusal) = refusesWithOk ? (0, """{"found":false,"value":"","not_leader":true}""") : (9, "not the leader");
        Exchange[] seen =
        [
            Write(0, 0, """{"ok":true}""", hadEffect: true), Write(1, status, refusal, hadEffect: false),
            Read(0, """{"found":true,"value":"1001-amber","not_leader":false}"""),
            Absent(0, """{"found":false,"value":"","not_leader":false}"""), Read(status, refusal) with { Node = All[1] },
        ];

        var yaml = string.Join('\n', DescriptionWriter.Propose(target, target, All, seen, [], wasDeposed: true).Yaml);

        var forms = TargetYaml.Parse(start + yaml, "pasted.yaml").Operations;
        var rules = seen.Select(each => forms[each.IsWrite ? "write" : "read"].Answers.FirstOrDefault(rule => rule.When.Fits(each.Answer)));
        Assert.That(rules.Select(rule => rule?.Then), Is.EqualTo((Meaning?[])[Meaning.Ok, Meaning.Fail, Meaning.Ok, Meaning.Absent, null]));
    }

    [TestCase("{}", 409, """{"found": "1002-amber"}""", "Ok Miss")]
    [TestCase("true", 200, "false", "Ok Miss")]
    [TestCase("""{"swapped": true}""", 200, """{"swapped": false}""", "Ok Miss")]
    [TestCase("""{"previous": "1001-amber"}""", 200, """{"previous": "1002-amber"}""", "Info Info")]
    [TestCase("{}", 503, "not the leader", "Ok Fail")]
    public void The_proposed_rules_of_a_cas_tell_a_miss_from_a_success_and_from_a_refusal(
        string success, int status, string other, string expected)
    {
        const string Cas = "\ncas: {request: 'PUT /{key}?if={expected}', body: '{value}', keys: existing}";
        var target = TargetYaml.Parse(Short + Cas, "short.yaml", mayBeIncomplete: true);
        var hit = Write(0, 200, success, hadEffect: true) with { Operation = "cas" };
        var miss = hit with { Answer = Answer(status, other), HadEffect = false, IsMiss = true };
        Exchange[] seen = [.. Served, Write(1, 503, "not the leader", hadEffect: false), hit, miss];

        var yaml = string.Join('\n', DescriptionWriter.Propose(target, target, All, seen, [], wasDeposed: true).Yaml);

        var pasted = TargetYaml.Parse($"command: [raft]\nports: {{client: 80}}\n{yaml}", "pasted.yaml");
        var meanings = seen[^2..].Select(each => pasted.Operations["cas"].Answers.First(rule => rule.When.Fits(each.Answer)).Then);
        Assert.That(string.Join(' ', meanings), Is.EqualTo(expected));
        Assert.That(pasted.CasKeys, Is.EqualTo(target.CasKeys));
    }

    [Test]
    public void An_absent_key_is_distinguished_from_an_error_with_the_same_status()
    {
        var error = new Exchange(false, Moment.Leaderless, All[1], "probe-1", Stored, Answer(500, """{"error": "no leader"}"""));

        Assert.That(
            Yaml([Served[0], Read(200, Stored), Absent(500, """{"error": "no such key"}"""), error]),
            Does.Contain("{status: 500, json: /error, is: no such key, then: absent}").And.Not.Contain("no leader"));
    }

    [TestCase("""{"results":[{"columns":["v"],"types":["text"]}]}""", "json: /results/0/columns/0, is: v")]
    [TestCase("""{"results":[{"error":"key probe-0 not found"}]}""", "json: /results/0/error, matches: not found")]
    public void A_rule_for_a_JSON_body_names_a_field_and_not_only_a_word(string absent, string condition) => Assert.That(
        Yaml([Served[0], Read(200, """{"results":[{"columns":["v"],"types":["text"],"values":[["1001-amber"]]}]}"""), Absent(200, absent)]),
        Does.Contain($"{{status: 200, {condition}, then: absent}}"));

    [Test]
    public void A_follower_response_that_names_the_leader_becomes_a_redirect_rule() => Assert.That(
        Yaml([.. Served, Write(1, 421, """{"leader": "n1"}""", hadEffect: false)]),
        Does.Contain("{status: 421, json: /leader, then: redirect, value: /leader}"));

    [Test]
    public void A_rejection_without_effect_becomes_a_fail_rule_that_the_user_must_confirm() => Assert.That(
        Yaml([.. Served, Write(1, 503, "not the leader", hadEffect: false)]),
        Does.Match(@"# .*Confirm.*\n *- \{status: 503, matches: not the leader, then: fail\}"));

    [TestCase(true, nameof(Moment.Leaderless))]
    [TestCase(false, nameof(Moment.NoMajority))]
    [TestCase(false, nameof(Moment.Deposed))]
    public void No_fail_rule_is_proposed_for_a_response_that_can_follow_an_appended_write(bool hadEffect, string moment)
    {
        var again = Write(0, 503, "not the leader", hadEffect) with { Moment = Enum.Parse<Moment>(moment) };

        Assert.That(Yaml([.. Served, Write(1, 503, "not the leader", hadEffect: false), again]), Does.Not.Contain("then: fail"));
    }

    [Test]
    public void A_rule_without_evidence_is_reported_as_missing_and_not_proposed()
    {
        var target = TargetYaml.Parse(Short, "short.yaml", mayBeIncomplete: true);
        var (yaml, problems) = DescriptionWriter.Propose(target, target, All, Served[..2], [], wasDeposed: true);

        Assert.That(yaml, Has.None.Contains("absent"));
        Assert.That(problems, Has.One.Contains("could not infer a rule with 'then: absent' for 'read'"));
    }

    [Test]
    public void A_redirect_status_that_a_deposed_leader_also_sends_is_proposed_as_an_unknown_outcome()
    {
        var open = Write(0, 421, """{"error": "not the leader", "leader": ""}""", hadEffect: false) with { Moment = Moment.Deposed };

        Assert.That(
            Yaml([.. Served, Write(1, 421, """{"error": "not the leader", "leader": "n1"}""", hadEffect: false), open]),
            Does.Contain("{status: 421, then: info}").And.Not.Contain("redirect"));
    }

    [Test]
    public void Without_a_deposed_leader_no_fail_rule_is_proposed() => Assert.That(
        Yaml([.. Served, Write(1, 503, "not the leader", hadEffect: false)], wasDeposed: false),
        Does.Contain("no leader could be deposed").And.Not.Contain("then: fail"));

    [Test]
    public void A_success_whose_write_was_lost_gets_a_warning() =>
        Assert.That(Yaml([.. Served, Write(0, 200, "", hadEffect: false) with { Moment = Moment.Deposed }]), Does.Contain("was lost"));

    [Test]
    public void Inference_picks_the_right_status_fields_among_similar_ones()
    {
        var yaml = StatusYaml(node => $$"""
            {"uptime": {{1000 * node.Applied}}, "mode": "{{node.Role}}", "epoch": {{node.Term}}, "log_term": {{node.LogTerm}},
             "applies": {{node.Applies}}, "log_length": {{node.Logged}}, "position": {{node.Applied}}, "keys": 4,
             "since_snapshot": {{node.Applied - node.Snapshot}}, "snapshots": {{node.Snapshot / 50}}, "snapshot_at": {{node.Snapshot}},
             "hash": "h{{node.Applied}}", "build_hash": "abc", "last_write_hash": "{{node.State[0]}}", "state_hash": "{{node.State}}",
             "nodes": {{(node.Term == 2 ? "[1, 2, 3]" : "[2, 3]")}}, "members": [1, 2, 3]}
            """);

        Assert.That(yaml, Does.StartWith("""
            leader:
              path: /status
              when: {json: /mode, is: leader}
              term: /epoch
              applied: /position
              snapshot: /snapshot_at
              voters: /members
            digest: {path: /status, value: /state_hash, applied: /position}
            """.ReplaceLineEndings("\n")));
    }

    [TestCase("term", "term: /term\n")]
    [TestCase("view", "# Add 'term' with /events or /view")]
    public void With_PreVote_a_counter_that_rises_on_an_isolated_node_is_not_proposed_as_the_term(string name, string expected) =>
        Assert.That(
            StatusYaml(node => $$"""{"role": "{{node.Role}}", "events": {{node.Term}}, "{{name}}": {{node.LogTerm}},"""
                + $$""" "last_log_term": {{node.LogTerm}} }"""),
            Does.Contain(expected));

    [TestCase("events", false)]
    [TestCase("term", true)]
    public void A_guessed_term_that_rises_under_load_is_not_blamed_on_the_system(string name, bool isProposed)
    {
        var samples = Samples(node => $$"""{"role": "{{node.Role}}", "{{name}}": {{node.Term + (node.Applied / 20)}} }""");

        var (yaml, problems) = DescriptionWriter.Propose(WithStatus, WithStatus, All, Served, samples, wasDeposed: true);

        Assert.That(problems, Is.Empty);
        Assert.That(yaml.Contains($"  term: /{name}"), Is.EqualTo(isProposed));
    }

    [Test]
    public void Indistinguishable_fields_are_only_listed_in_a_comment() => Assert.That(
        StatusYaml(node => $$"""{"role": "{{node.Role}}", "commit": {{node.Applied}}, "applied": {{node.Applied}} }"""),
        Does.Contain("# Add 'applied' with /commit or /applied, whichever").And.Not.Contain("applied:"));

    [Test]
    public void A_proposal_keeps_the_fields_of_the_file_that_work()
    {
        const string leader = "leader: {path: /status, when: {json: /role, is: leader}, applied: /applied, voters: /role, learners: /new}";
        var target = TargetYaml.Parse($"{Short}\n{leader}", "short.yaml", mayBeIncomplete: true);
        var samples = Samples(node => $$"""{"role": "{{node.Role}}", "commit": {{node.Applied}}, "applied": {{node.Applied}} }""");

        var yaml = DescriptionWriter.Propose(target, target, All, Served, samples, wasDeposed: true).Yaml;

        Assert.That(yaml, Does.Contain("  applied: /applied").And.Contain("  learners: /new").And.None.Contains("voters:"));
    }

    [Test]
    public void A_count_of_applied_entries_is_not_proposed_as_the_applied_index() => Assert.That(
        StatusYaml(node => $$"""{"role": "{{node.Role}}", "applied": {{node.Applies}} }"""),
        Does.Contain("no restarted node was seen to catch up").And.Not.Contain("applied:"));

    [Test]
    public void No_index_is_proposed_if_the_snapshot_field_never_changes() => Assert.That(
        StatusYaml(node => $$"""{"role": "{{node.Role}}", "applied": {{node.Applied}}, "snapshot": 0}"""),
        Does.Contain("# Add 'snapshot' with /snapshot").And.Not.Match("(applied|snapshot): /"));

    [Test]
    public void A_status_may_be_plain_text()
    {
        var status = new StatusInference(WithStatus, All, Samples(node => $"role: {node.Role}\nterm: {node.Term}\n")).Find()!;

        Assert.That(status.Leaders, Is.EqualTo(new[] { All[0], All[0], All[0], All[1] }));
        Assert.That(Extraction.Parse(status.Term.Single()).From(Answer(200, "role: leader\nterm: 17\n")), Is.EqualTo("17"));
    }

    [Test]
    public void No_leader_condition_is_proposed_from_a_status_field_that_does_not_change_with_the_leader() =>
        Assert.That(StatusYaml(node => $$"""{"is_leader": {{(node.Index == 2 ? "true" : "false")}}}"""), Does.Not.Contain("when"));

    [Test]
    public void A_delete_gets_a_success_rule_only_if_its_key_was_removed([Values] bool wasGone)
    {
        var target = TargetYaml.Parse(Short + "\ndelete: {request: 'DELETE /{key}'}", "short.yaml", mayBeIncomplete: true);
        Exchange[] seen = [.. Served, Write(0, 204, "", wasGone) with { Value = null }];

        var proposal = DescriptionWriter.Propose(target, target, All, seen, [], wasDeposed: true);

        Assert.That(proposal.Yaml.Any(line => line.Contains("{status: 204, then: ok}")), Is.EqualTo(wasGone));
    }

    [TestCase("expected:")]
    [TestCase("expected:\n  findings:\n  gaps:")]
    public void The_expected_section_of_a_target_file_may_be_empty(string yaml) =>
        Assert.That(TargetYaml.Parse($"{Short}\n{yaml}", "short.yaml", mayBeIncomplete: true).Expected?.Findings, Is.Null.Or.Empty);

    private static HttpOutcome.Answered Answer(int status, string body) => new(status, body, null, null);

    private static Exchange Write(int node, int status, string body, bool hadEffect) =>
        new(true, Moment.Calm, All[node], "probe-2", "1002-amber", Answer(status, body)) { HadEffect = hadEffect };

    private static Exchange Read(int status, string body) => new(false, Moment.Calm, All[0], "probe-1", Stored, Answer(status, body));

    private static Exchange Absent(int status, string body) => new(false, Moment.Calm, All[0], "probe-0", null, Answer(status, body));

    private static string Yaml(Exchange[] exchanges, bool wasDeposed = true)
    {
        var target = TargetYaml.Parse(Short, "short.yaml", mayBeIncomplete: true);
        return string.Join('\n', DescriptionWriter.Propose(target, target, All, exchanges, [], wasDeposed).Yaml);
    }

    private static string StatusYaml(Func<NodeState, string> page) =>
        string.Join('\n', DescriptionWriter.Propose(WithStatus, WithStatus, All, Served, Samples(page), wasDeposed: true).Yaml);

    /// <summary>n1 leads, and then n2. n3 is down during a snapshot at index 50, and catches up from it.</summary>
    private static StatusSample[] Samples(Func<NodeState, string> page)
    {
        return
        [
            Sample(Moment.Calm, [0, 1, 2], 3, "a"), Sample(Moment.Calm, [0, 1, 2], 6, "b"), Sample(Moment.Calm, [0, 1, 2], 9, "a"),
            Sample(Moment.Leaderless, [1], 9, "a"), Sample(Moment.OneStopped, [1, 2], 15, "ax"),
            Sample(Moment.NoMajority, [1], 15, "ax"), Sample(Moment.NoMajority, [1], 15, "ax", uncommitted: 1),
            Sample(Moment.Loaded, [0, 1], 20, "bx"), Sample(Moment.Loaded, [0, 1], 40, "bx"), Sample(Moment.Loaded, [0, 1], 60, "bx"),
            Sample(Moment.Restarted, [0, 1, 2], 61, "ax"),
        ];

        StatusSample Sample(Moment moment, int[] nodes, int applied, string state, int uncommitted = 0)
        {
            var (leader, snapshot) = (applied < 10 ? 0 : 1, applied / 50 * 50);
            return new(moment, nodes.ToDictionary(node => All[node], node => Answer(200, page(new(
                node, node == leader ? "leader" : "follower", moment == Moment.Calm ? 2 : 3, 2 + leader, applied, applied + uncommitted,
                node == 2 ? applied - snapshot : applied, snapshot, state)))));
        }
    }

    /// <param name="Applies">How many entries its process has applied.</param>
    private sealed record NodeState(
        int Index, string Role, int Term, int LogTerm, int Applied, int Logged, int Applies, int Snapshot, string State);
}
