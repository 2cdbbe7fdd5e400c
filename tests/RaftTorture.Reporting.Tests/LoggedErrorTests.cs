using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Reporting.Tests;

public class LoggedErrorTests
{
    [TestCase("2030-01-02T03:04:05.678Z fatal: /store/trials/one-vote/data/log is damaged", "fatal: log is damaged")]
    [TestCase("2030/01/02 03:04:06 fatal: /store/runs/data/log is damaged", "fatal: log is damaged")]
    [TestCase("4711:M 02 Jan 2030 03:04:05.678 # Assertion 'n' failed", "Assertion 'n' failed")]
    [TestCase("F0102 03:04:05.678901    4711 raft.go:12] term went back", "raft.go:12] term went back")]
    [TestCase("""{"ts":"2030-01-02","level":"panic","msg":"no entry","error":"compacted"}""", "no entry: compacted")]
    [TestCase("""time=2030-01-02T03:04:05Z level=error msg="cannot apply" err=closed""", "cannot apply: closed")]
    [TestCase("panic: a | b", "panic: a | b")]
    [TestCase("{ no JSON, but an error", "{ no JSON, but an error")]
    public void A_logged_error_is_stripped_of_its_timestamp_process_id_directory_and_JSON_wrapper(string line, string message) =>
        Assert.That(LoggedError.MessageOf(line), Is.EqualTo(message));

    [TestCase("""{"level":"warn","ts":"2030","caller":"a/b.go:1","peer":"n2","msg":"lost","term":3}""", "warn lost peer=\"n2\" term=3")]
    [TestCase("""{"timestamp":"2030","level":"INFO","fields":{"message":"voted","for":2}}""", "INFO voted for=2")]
    [TestCase("""{"msg":"odd","level":"\ud800"}""", "odd")]
    [TestCase("""{"no":"message"}""", """{"no":"message"}""")]
    [TestCase("""{"msg":"cut of""", """{"msg":"cut of""")]
    public void A_quoted_line_of_JSON_begins_with_its_level_and_its_message(string line, string quoted) =>
        Assert.That(LoggedError.Readable(line), Is.EqualTo(quoted));

    [Test]
    public void Crashes_are_told_apart_by_their_error_and_not_by_its_numbers()
    {
        NodeFailure[] crashes =
        [
            Crash(2, "started", "panic: entry 17 not found", "goroutine 1"), Crash(2, "error: no peer", "panic: entry 203 not found"),
            Crash(2, "panic: nil"), Crash(2, "panic: nil") with { IsAtStart = true }, Crash(139, "started"),
        ];

        Assert.That(
            crashes.Select(LoggedError.IdOf).Distinct(),
            Is.EqualTo(["crash-panic-entry-not-found", "crash-panic-nil", "no-restart-panic-nil", "crash-sigsegv"]));
    }

    [TestCase(134, "Assertion 'n' failed.", "A node exited unexpectedly (SIGABRT): Assertion 'n' failed.")]
    [TestCase(3, "listening", "A node exited unexpectedly (exit code 3).")]
    public void A_crash_title_names_the_signal_and_quotes_a_log_line_only_if_it_is_an_error(int code, string line, string title) =>
        Assert.That(LoggedError.Describe(Crash(code, line)), Is.EqualTo(title));

    private static NodeFailure Crash(int code, params string[] log) => new("n1", 0, IsAtStart: false) { ExitCode = code, Log = log };
}
