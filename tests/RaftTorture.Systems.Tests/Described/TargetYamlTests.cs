using System.Net;
using System.Text;
using RaftTorture.Checking.Checkers.Logs;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Http;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>A target file is validated completely before anything starts, and errors are reported with their line.</summary>
public sealed class TargetYamlTests
{
    private const string Small = """
        command: [raft, --id, "{node}", --all, "{peers}", [--peer, "{peer}"]]
        join: [--join, "{first.ip}:{port.peer}"]
        ports: {client: 80, peer: 81}
        environment: {DATA: "{data}"}
        read: {request: "GET /{key}", answers: [{status: 200, then: ok}]}
        write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}]}
        """;

    private static readonly NodeEndpoint[] Endpoints = [.. Enumerable.Range(1, 3).Select(n => new NodeEndpoint($"n{n}", IPAddress.Parse($"10.0.0.{n}"), $"/data/n{n}"))];

    [Test]
    public void The_incomplete_skeleton_is_accepted_only_by_target_check()
    {
        var target = TargetYaml.Parse(TargetSkeleton.Text, "my-raft.yaml", mayBeIncomplete: true);

        Assert.That(target.Operations.Keys, Is.EqualTo(new[] { Functions.Read, Functions.Write }));
        Assert.That(
            () => TargetYaml.Parse(TargetSkeleton.Text, "my-raft.yaml"),
            Throws.TypeOf<PlanException>().With.Message.Contains("`raft-torture target check` can find that"));
    }

    [TestCase("{when: never, is: never}", ExpectedResult = true)]
    [TestCase("{when: always, is: never}", ExpectedResult = false)]
    public bool Delayed_fsyncs_can_depend_on_an_option(string text) =>
        TargetYaml.Parse($"{Small}\ndelayed-fsync: {text}", "small.yaml").DelaysFsync;

    [TestCase("False", ExpectedResult = false)]
    [TestCase("TRUE", ExpectedResult = true)]
    public bool Booleans_have_the_spellings_of_yaml(string text) => TargetYaml.Parse($"{Small}\ndurable: {text}", "small.yaml").IsDurable;

    [TestCase("true", ExpectedResult = true)]
    [TestCase("false", ExpectedResult = false)]
    public bool A_boolean_of_yaml_matches_that_of_json(string json) =>
        TargetYaml.Parse($"{Small}\nleader: {{path: /leader, when: {{json: /leads, is: True}}}}", "small.yaml").Leader!
            .IsLeader(new HttpOutcome.Answered(200, $$"""{"leads": {{json}}}""", null, null), new Dictionary<string, string>());

    /// <summary>Users write these files, so this one has every field of the skeleton and every value of <c>then</c>.</summary>
    [Test]
    public void A_file_for_the_first_version_still_means_the_same()
    {
        var target = TargetYaml.Parse(
            """
            name: mine
            image: my-raft:latest
            arguments: [--id, "{node}", [--peer, "{peer}"]]
            join: [--join]
            peer: "{node}={ip}:{port.peer}"
            ports: {client: 80, peer: 81, admin: 82}
            environment: {LOG_LEVEL: debug}
            files: [/usr/lib/my-raft]
            start: in-order
            durable: false
            ready: {port: peer, path: /health, within: 60}
            leader: {port: admin, path: /status, when: {json: /role, is: leader}, term: /term, applied: /applied}
            log: {port: admin, path: /log, entries: /entries, index: /index, key: /key, value: /value}
            trace: "{data}/trace.ndjson"
            read:
              port: admin
              request: GET /{key.url}
              answers: [{status: 200, then: ok, value: body}, {status: [404, 410], then: absent}, {json: /error, then: fail}, {matches: "^busy", then: info}]
            write:
              request: PUT /{key}
              body: "{value.base64}"
              answers: [{status: 200, then: ok}, {status: 307, then: redirect, value: /leader}]
            cas:
              request: POST /{key}/cas
              headers: {Content-Type: application/json}
              body: '{"expected": {expected.json}, "value": {value.json}}'
              answers: [{status: 200, then: ok}, {status: 409, then: miss, value: /found}]
            """,
            "mine.yaml");

        Assert.That((target.Name, target.Image, target.StartsInOrder, target.IsDurable, target.Trace), Is.EqualTo(("mine", "my-raft:latest", true, false, "trace.ndjson")));
        Assert.That((target.Arguments.Length, target.Join.Length, target.Files[0], target.Ports["admin"]), Is.EqualTo((3, 1, "/usr/lib/my-raft", 82)));
        Assert.That((target.Peer.Text, target.Environment["LOG_LEVEL"].Text), Is.EqualTo(("{node}={ip}:{port.peer}", "debug")));
        Assert.That(target.Ready, Is.EqualTo(new ReadyForm(81, "/health", TimeSpan.FromMinutes(1))));
        var asked = target.Leader!.Request;
        Assert.That((asked.Port, asked.Path.Text, target.Leader.When.Is), Is.EqualTo((82, "/status", "leader")));
        Assert.That((target.Leader.Term!.From("""{"term":7}"""), target.Leader.Applied!.From("""{"applied":8}""")), Is.EqualTo(("7", "8")));
        Assert.That(
            target.Log!.Read("n1", new HttpOutcome.Answered(200, """{"entries":[{"index":4,"key":"k","value":"v"}]}""", null, null)).Entries, Is.EqualTo(new[] { new CommittedEntry(4, "k", "v") }));
        Assert.That(Meanings(Functions.Read), Is.EqualTo(new[] { Meaning.Ok, Meaning.Absent, Meaning.Fail, Meaning.Info }));
        Assert.That(Meanings(Functions.Write), Is.EqualTo(new[] { Meaning.Ok, Meaning.Redirect }));
        Assert.That(Meanings(Functions.Cas), Is.EqualTo(new[] { Meaning.Ok, Meaning.Miss }));

        IEnumerable<Meaning> Meanings(string operation) => target.Operations[operation].Answers.Select(rule => rule.Then);
    }

    [TestCase("log: {key: /key, value: /value}", "line 7: log needs a 'path'")]
    [TestCase("log: {path: /log, value: /value}", "line 7: log needs a 'key'")]
    [TestCase("log: {path: /log, key: /key, values: /value}", "line 7: log has no 'values': did you mean value?")]
    [TestCase("trace: /tmp/trace.ndjson",
        "line 7: trace must be a file in {data} that ends in .ndjson, such as {data}/trace.ndjson; got '/tmp/trace.ndjson'")]
    [TestCase("image: 'raft-{node}'", "line 7: {node} is not replaced in 'raft-{node}': this text is the same for all nodes")]
    [TestCase("operator: {transfer: [ctl, '{member}']}", "line 7: operator transfer needs a status request under 'leader'")]
    [TestCase("operator: {add: [ctl, '{member}']}", "line 7: operator needs both 'add' and 'remove'")]
    [TestCase("operator: {removed: stays}", "line 7: removed must be one of ends, runs, not stays")]
    [TestCase("operator: {snapshot: [ctl, '{member}']}", "line 7: snapshot has an unknown {member}")]
    [TestCase("log-patterns: {fail: ['(a)\\1']}", "line 7: fail has an unusable pattern: '(a)\\1' is not a regular expression without")]
    [TestCase("log-patterns: {ignore: ''}", "line 7: ignore has an unusable pattern: an empty pattern matches every line")]
    [TestCase("fail-on: [dead-link]", "line 7: fail-on has 'dead-link', which is not a warning")]
    [TestCase("operations: {stop-signal: SIGKILL}", "line 7: stop-signal")]
    [TestCase("operations: {stop-timeout-seconds: 0}", "line 7: stop-timeout-seconds")]
    [TestCase("client: status", "line 7: client is not used")]
    [TestCase("client: status\nleader: client\ndelete: client", "line 9: delete must be a request too")]
    [TestCase("operator: {transfer: {signal: SIGINT}}", "line 7: signal is only for 'remove'")]
    [TestCase("operator: {remove: {signal: SIGKILL}}", "line 7: signal must be one of")]
    [TestCase("stale-reads: sometimes", "line 7: stale-reads must be one of true, false, not sometimes")]
    [TestCase("key-ttl-seconds: 0", "line 7: key-ttl-seconds must be at least 1")]
    [TestCase("wall-clocks: same", "line 7: wall-clocks")]
    [TestCase("liveness-seconds: 0", "line 7: liveness-seconds")]
    [TestCase("disk-size-mib: 100", "line 7: disk-size-mib")]
    [TestCase("resources: {memory-mb: 9}", "line 7: resources has no 'memory-mb': did you mean memory-mib?")]
    [TestCase("resources: {disk-mib: 1GB}", "line 7: disk-mib must be a whole number, not 1GB")]
    public void An_incomplete_status_or_operator_section_is_rejected(string line, string complaint) =>
        Assert.That(() => TargetYaml.Parse($"{Small}\n{line}", "small.yaml"), Throws.TypeOf<PlanException>().With.Message.Contains(complaint));

    [Test]
    public void The_command_of_a_node_has_its_placeholders_filled_in()
    {
        using var system = new DescribedSystem(TargetYaml.Parse(Small, "small.yaml"), ["--more={data}/more"]);

        var launch = system.LaunchOf(Endpoints[1], Endpoints);

        Assert.That(launch.Program, Is.EqualTo(new[] { "raft" }));
        Assert.That(string.Join(' ', launch.Arguments), Is.EqualTo(
            "--id n2 --all 10.0.0.1:81,10.0.0.2:81,10.0.0.3:81 --peer 10.0.0.1:81 --peer 10.0.0.3:81 --join 10.0.0.1:81 --more=/data/n2/more"));
        Assert.That(launch.Environment["DATA"], Is.EqualTo("/data/n2"));
        Assert.That(system.LaunchOf(Endpoints[0], Endpoints).Arguments, Has.None.EqualTo("--join"));
    }

    /// <remarks>If the file were read as UTF-8, its conditions would match no response.</remarks>
    [Test]
    public void A_file_in_another_encoding_is_refused_with_its_line()
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, Small.Replace("status: 200", "matches: 'clé'"), Encoding.Latin1);
        Assert.That(() => new TargetSource(file, null).Read(), Throws.TypeOf<PlanException>().With.Message.EqualTo(
            $"{file}, line 5: this is not valid UTF-8: save the file in that encoding"));
        File.WriteAllText(file, Small, Encoding.Unicode);
        Assert.That(new TargetSource(file, null).Read().Ports["peer"], Is.EqualTo(81));
        File.Delete(file);
    }

    [Test]
    public void A_node_starts_in_the_directory_that_the_file_names()
    {
        using var own = new DescribedSystem(TargetYaml.Parse($"{Small}\ndirectory: \"{{data}}\"", "small.yaml"), []);
        using var usual = new DescribedSystem(TargetYaml.Parse(Small, "small.yaml"), []);
        Assert.That((own.LaunchOf(Endpoints[1], Endpoints).Directory, own.MayLeaveFiles), Is.EqualTo(("/data/n2", false)));
        Assert.That((usual.LaunchOf(Endpoints[1], Endpoints).Directory, usual.MayLeaveFiles), Is.EqualTo(((string?)null, true)));
    }

    [TestCase("ports: {client: 80, peer: 81}", "ports: {peer: 81}", "line 3: ports needs a 'client'")]
    [TestCase("ports: {client: 80, peer: 81}", "ports: {client: many}", "line 3: client must be a whole number, not many")]
    [TestCase("ports:", "port:", "line 3: a target file has no 'port': did you mean ports?")]
    [TestCase("{data}", "{date}", "line 4: DATA has an unknown {date}: choose from {config} {count} {data} {first.ip}")]
    [TestCase("GET /{key}", "/{key}", "line 5: request must be a method and a path")]
    [TestCase("GET /{key}", "GET /{value}", "line 5: request has an unknown {value}")]
    [TestCase("then: ok}]}\nwrite", "then: fine}]}\nwrite",
        "line 5: then must be one of absent, compacted, fail, info, miss, ok, redirect, not fine")]
    [TestCase("status: 200, then: ok}]}\nwrite", "matches: '(', then: ok}]}\nwrite", "line 5: matches is not a regular expression")]
    [TestCase("status: 200, then: ok}]}\nwrite", "json: role, then: ok}]}\nwrite",
        "line 5: json must be a JSON pointer, which begins with a slash; got 'role'")]
    [TestCase("status: 200, then: ok}]}\nwrite", "status: 200, is: fine, then: ok}]}\nwrite",
        "line 5: is requires 'json', which points to the value to compare")]
    [TestCase("status: 200, then: ok}]}\nwrite", "then: miss}]}\nwrite", "line 5: then is miss, which is only valid for a cas")]
    [TestCase("value}\", answers: [{status: 200, then: ok}]}", "value}\", answers: [{status: 404, then: absent}]}",
        "line 6: then is absent, which is only valid for a read")]
    [TestCase("\nwrite:", "\ncas:", "a target file needs a 'read' and a 'write'")]
    [TestCase("command:", "arguments:", "line 1: arguments requires 'image' and excludes 'command'")]
    [TestCase("command: [", "command: [{a: b}, ", "line 1: command must be a string, in quotes if there are braces in it")]
    [TestCase("[--join, ", "[--join, Accept: json, ", "line 2: join must be a string")]
    [TestCase("ports:", "data-files: [/var/lib/raft/*]\nports:", "line 3: data-files must be files in {data}")]
    [TestCase("ports:", "data-files: ['{data}/../*']\nports:", "line 3: data-files must be files in {data}")]
    [TestCase("command: [", "command: ][", "line 1: ")]
    [TestCase("\"{first.ip}:{port.peer}\"", "{first.ip}:{port.peer}", "line 2: the text with {first.ip} needs quotes")]
    [TestCase("\"{first.ip}:{port.peer}\"", "--at={first.ip}", "line 2: the text with {first.ip} needs quotes")]
    [TestCase("{DATA: \"{data}\"}", "\r\n  DATA: {data}/raft", "line 5: the text with {data} needs quotes")]
    [TestCase("{DATA: \"{data}\"}", "{DATA: {data}}", "line 4: the text with {data} needs quotes")]
    [TestCase("\"GET /{key}\"", "GET /{key}", "line 5: the text with {key} needs quotes")]
    public void An_error_in_a_target_file_is_reported_with_its_line(string right, string wrong, string complaint) =>
        Assert.That(() => TargetYaml.Parse(Small.Replace(right, wrong), "small.yaml"), Throws.TypeOf<PlanException>().With.Message.Contains(complaint).And.Message.StartsWith("small.yaml"));
}
