using RaftTorture.Checking.Checkers.Logs;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Http;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>Logs of any shape are parsed as the target file describes, and what cannot be parsed is reported.</summary>
public sealed class CommittedLogFormTests
{
    private const string Numbered = "{path: /log, entries: /log, index: /i, key: /set/k, value: /set/v}";

    private static TestCaseData[] Logs =>
    [
        new(Numbered, """{"log":[{"i":1},{"i":2,"set":{"k":"x","v":"7-blue"}},{"i":3,"set":{"k":"x","v":null}}]}""",
            (CommittedEntry[])[new(1), new(2, "x", "7-blue"), new(3, "x")]),
        new("{path: /log, key: /k, value: /v, decode: base64}", """[{"k":"eA==","v":"Ny1ibHVl"}]""", (CommittedEntry[])[new(1, "x", "7-blue")]),
        new("{path: /log, key: '^SET (?<value>[^ ]+)', value: '[^ ]+$'}", """["SET x 7-blue"]""", (CommittedEntry[])[new(1, "x", "7-blue")]),
    ];

    [TestCaseSource(nameof(Logs))]
    public void Entries_are_read_from_the_locations_in_the_target_file(string form, string body, CommittedEntry[] entries)
    {
        var log = Of(form).Read("n1", new HttpOutcome.Answered(200, body, null, null));

        Assert.That(log.Problem, Is.Null);
        Assert.That(log.Entries, Is.EqualTo(entries));
    }

    [TestCase(404, "", "/log was answered with 404")]
    [TestCase(200, "<html>", "there is no list at 'entries' in the answer at /log")]
    [TestCase(200, """{"entries":[]}""", "there is no list at 'entries' in the answer at /log")]
    [TestCase(200, """{"log":[{"i":1},{}]}""", "entry 2 of the list has no index")]
    public void An_unreadable_response_is_reported(int status, string body, string problem) =>
        Assert.That(Of(Numbered).Read("n1", new HttpOutcome.Answered(status, body, null, null)).Problem, Is.EqualTo(problem));

    [Test]
    public void A_missing_response_is_reported() => Assert.That(Of(Numbered).Read("n1", null).Problem, Is.EqualTo("no answer at /log"));

    private static CommittedLogForm Of(string form) => TargetYaml.Parse($$$"""
        command: raft
        ports: {client: 80}
        log: {{{form}}}
        read: {request: "GET /{key}", answers: [{status: 200, then: ok}]}
        write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}]}
        """, "target.yaml").Log!;
}
