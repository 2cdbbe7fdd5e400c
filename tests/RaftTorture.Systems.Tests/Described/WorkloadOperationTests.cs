using System.Net;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Described;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>Tests the sections of a target file for other workloads, and for custom faults and checkers.</summary>
public sealed class WorkloadOperationTests
{
    private const string Start = "command: raft\nports: {client: 80}\n";
    private const string Ok = "answers: {status: 200, then: ok}";
    private const string Write = $"write: {{request: 'PUT /{{key}}/{{value}}', {Ok}}}\n";
    private const string Registers = $"{Write}read: {{request: 'GET /{{key}}', {Ok}}}\n";

    [TestCase("set", "read", "", "READ-SET k", """OK ["a","b"]""", "[a b]")]
    [TestCase("append", "read", "", "READ-LIST k", "OK a, b", "[a b]")]
    [TestCase("set", "read", "", "READ-SET k", "OK", "Fail")]
    [TestCase("counter", "read", "", "READ-COUNTER k", "NIL", "0")]
    [TestCase("counter", "read", "", "READ-COUNTER k", "OK many", "Fail")]
    [TestCase("lock", "acquire", "", "ACQUIRE k", "OK 7", "7")]
    [TestCase("lock", "release", "", "RELEASE k", "OK", "null")]
    [TestCase("bank", "read", "", "READ-BANK k", "NIL", "[50 50 50 50]")]
    [TestCase("queue", "consume", "", "CONSUME k", "NIL", "null")]
    [TestCase("queue", "consume", "", "CONSUME k", "OK", "Unknown")]
    [TestCase("queue", "publish", "a", "PUBLISH k a", "NIL", "Unknown")]
    [TestCase("log", "send", "a", "SEND k a", "OK 4", "[4 a]")]
    [TestCase("log", "send", "a", "SEND k a", "OK", "Unknown")]
    [TestCase("log", "poll", "3", "POLL k 3", """OK [[4, "a"]]""", "[[4 a]]")]
    [TestCase("log", "poll", "3", "POLL k 3", """OK [["a", 4]]""", "Fail")]
    [TestCase("watch", "watch", "3", "WATCH k 3", """OK [["4", "x", null]]""", "[[4 x null]]")]
    [TestCase("watch", "watch", "3", "WATCH k 3", "COMPACTED 9", "Fail 9")]
    public void The_line_protocol_formats_requests_and_parses_responses_for_every_workload(
        string workload, string f, string argument, string request, string answer, string result)
    {
        var syntax = OperationSyntax.All.Single(each => each.Workload == workload && each.F == f);
        var operation = new Operation(f, "k", ValueText.Read(argument == "" ? null : argument, ValueShape.Scalar));

        var completion = ClientProgramProtocol.Completion(operation, answer, syntax);

        Assert.That(ClientProgramProtocol.Request(operation, syntax), Is.EqualTo(request));
        var words = completion is Completion.Ok ok
            ? $"{ok.Value}" : $"{completion.GetType().Name} {(completion as Completion.Fail)?.Observed}";
        Assert.That(words.Trim(), Is.EqualTo(result));
    }

    [Test]
    [Platform(Exclude = "Win")]
    public async Task An_answer_may_name_the_node_that_gave_it()
    {
        await using var client = new ClientProgram(["sh", "-c", "read line; echo @n2 OK a; read line; echo OK b"], new ClientErrorOutput())
        {
            Nodes = [new NodeEndpoint("n2", IPAddress.Loopback, "/data")],
        };
        var read = new Operation(Functions.Read, "k", Value.Absent);

        Assert.That((await client.InvokeAsync(read, default), client.AnsweredBy), Is.EqualTo((new Completion.Ok(Value.Of("a")), "n2")));
        await client.InvokeAsync(read, default);
        Assert.That(client.AnsweredBy, Is.Null);
    }

    [TestCase("client: c\nworkloads: [queu]", "line 4: workloads has an unknown 'queu': choose from set, ")]
    [TestCase("client: c\nworkloads: {queue: [publish]}", "line 4: queue needs a 'consume'")]
    [TestCase($"workloads:\n  log: {{send: {{request: POST /, {Ok}}}}}", "line 4: log needs a 'poll'")]
    [TestCase($"{Write}read: {{request: 'GET /{{Key}}', {Ok}}}", "line 4: request has {Key}, which is not replaced: write {key}")]
    [TestCase($"{Write}read: {{request: GET /, answers: {{matches: '{{key}}', then: ok}}}}", "line 4: matches cannot use {key}")]
    [TestCase($"{Registers}cas: {{request: 'PUT /?v={{revision}}', {Ok}}}", "line 5: cas has {revision}: add 'revision' to each rule")]
    [TestCase($"{Registers}config-files: {{../x: y}}", "line 5: ../x must be the name of a file")]
    [TestCase($"{Registers}join: ['{{saved.token}}']", "line 5: join has an unknown {saved.token}")]
    [TestCase($"{Registers}faults: {{seal: {{inject: [kill, '{{pid}}']}}}}", "line 5: seal needs a 'probe'")]
    [TestCase($"{Registers}faults: {{seal: {{inject: {{client: SEAL}}}}}}", "line 5: inject is a line for the client program")]
    [TestCase($"{Registers}faults: {{kill: {{inject: a, probe: b}}}}", "line 5: the name of a fault cannot be kill")]
    public void A_mistake_gives_a_one_line_error_with_its_location(string fields, string message) => Assert.That(
        () => TargetYaml.Parse(Start + fields, "t.yaml"),
        Throws.TypeOf<PlanException>().With.Message.StartsWith($"t.yaml, {message}").And.Message.Not.Contains("\n"));

    [TestCase("{then: fail}", "line 4: answers has no rule with 'then: ok', so no read can succeed")]
    [TestCase("{status: 2000, then: ok}", "line 4: this rule never applies, because there is no such HTTP status")]
    [TestCase("[{status: 200, then: ok},\n {status: 200, matches: none, then: absent}]", "line 5: this rule never applies, because the")]
    public void A_rule_that_cannot_work_gives_a_warning_with_its_location(string answers, string message) => Assert.That(
        TargetYaml.Parse($"{Start}{Write}read: {{request: GET /, answers: {answers}}}", "t.yaml").Warnings.Single(),
        Does.StartWith($"t.yaml, {message}"));

    [TestCase("request: PUT /", true)]
    [TestCase("request: PUT /, body: '{key}'", true)]
    [TestCase("request: 'PUT /{value}'", false)]
    [TestCase("request: PUT /, headers: {Value: '{value}'}", false)]
    [TestCase("request: PUT /, body: '{value.json}'", false)]
    public void A_write_that_does_not_send_its_value_is_refused(string request, bool isRefused) => Assert.That(
        () => TargetYaml.Parse($"{Start}write: {{{request}, {Ok}}}\nread: {{request: GET /, {Ok}}}", "t.yaml"),
        isRefused ? Throws.TypeOf<PlanException>().With.Message.StartsWith("t.yaml, line 3:") : Throws.Nothing);

    [TestCase("echo working; echo valid: all is well", Validity.Valid, "all is well")]
    [TestCase("echo INVALID 3 lost; exit 1", Validity.Invalid, "3 lost")]
    [TestCase("echo valid; exit 1", Validity.Unknown, "the checker own gave no verdict: sh ended with code 1: valid")]
    [TestCase("true", Validity.Unknown, "the checker own ended with the line '', not with valid, invalid or unknown")]
    [Platform(Exclude = "Win")]
    public void A_checker_program_decides_only_by_its_last_line(string script, Validity validity, string summary)
    {
        var checker = new ProgramChecker("own", ["sh", "-c", script, "history.jsonl"], TimeSpan.FromMinutes(1));

        var verdict = checker.Check([], new CheckLimits(1, () => false));

        Assert.That((verdict.Validity, verdict.Summary), Is.EqualTo((validity, summary)));
    }
}
