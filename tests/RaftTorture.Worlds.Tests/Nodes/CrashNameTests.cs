using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Nodes;

/// <summary>
/// Tests how the id of a crash is derived from a node's output. <c>Crashes/record.sh</c> recorded that output from real runtimes.
/// </summary>
public sealed class CrashNameTests
{
    private const string Nil = "panic-runtime-error-invalid-memory-address-or-nil-pointer-dereference";
    private const string Unwrap = "panic-called-result-unwrap-on-an-err-value";
    private const string BadNumber = "java-lang-numberformatexception-for-input-string";
    private const int Segfault = 139, Abort = 134;

    [TestCase("go", "nil", Nil, "main-node-install", "main-node-handover")]
    [TestCase("go", "goroutines", Nil, "main-node-install", "main-node-handover")]
    [TestCase("go", "again", Nil, "main-node-install", "main-node-handover")]
    [TestCase("go", "log", "panic-cannot-apply", "main-node-install", "main-node-handover")]
    [TestCase("go", "zap", "panic-cannot-apply", "main-node-install", "main-node-handover")]
    [TestCase("go", "logrus", "panic-cannot-apply", "main-node-install", "main-node-handover")]
    [TestCase("go", "zap-fatal", "cannot-apply-no-entry", "main-node-install", "main-node-handover")]
    [TestCase("rust", "plain", Unwrap, "snapshot-rs", "transfer-rs")]
    [TestCase("rust", "backtrace", Unwrap, "node-snapshot-install", "node-transfer-hand-over")]
    [TestCase("rust", "full", Unwrap, "node-snapshot-install", "node-transfer-hand-over")]
    [TestCase("java", "plain", BadNumber, "kv-node-install", "kv-node-handover")]
    [TestCase("java", "cause", BadNumber, "kv-node-install", "kv-node-handover")]
    [TestCase("java", "assert", "java-lang-assertionerror-no-entry", "kv-node-install", "kv-node-handover")]
    [TestCase(
        "dotnet", "plain", "system-formatexception-the-input-string-was-not-in-a-correct-format", "kv-node-install", "kv-node-handover")]
    [TestCase(
        "dotnet", "inner", "system-collections-generic-keynotfoundexception-the-given-key-was-not-present-in-the-dictionary",
        "kv-node-installasync", "kv-node-handoverasync")]
    [TestCase("dotnet", "fail-fast", "process-terminated-no-entry", "kv-node-install", "kv-node-handover")]
    [TestCase("python", "plain", "keyerror", "node-install", "node-hand-over")]
    [TestCase("python", "cause", "keyerror", "node-install", "node-hand-over")]
    [TestCase("python", "assert", "assertionerror", "node-install", "node-hand-over")]
    [TestCase("python", "library", "json-decoder-jsondecodeerror-expecting-value-line-column-char", "node-install", "node-hand-over")]
    [TestCase("erlang", "boot", "process-crashed-badkey", "kv-install", "kv-hand-over")]
    [TestCase("c", "assert", "assertion-entry-null-failed", "node-c-install", "node-c-hand-over")]
    [TestCase("c", "c++", "assertion-entry-null-failed", "node-cpp-kv-install", "node-cpp-kv-hand-over")]
    [TestCase("task_group", "assert", "assertionerror", "node-install", "node-hand-over")]
    [TestCase("nodejs", "plain", "typeerror-cannot-read-properties-of-undefined-reading", "node-install", "node-handover")]
    [TestCase("glog", "fatal", "cannot-apply", "kv-install", "kv-hand-over")]
    [TestCase("glog", "segfault", "sigsegv", "kv-install", "kv-hand-over")]
    public void Crash_ids_depend_on_the_function_but_not_on_line_numbers_or_values(
        string language, string kind, string error, string one, string other)
    {
        var crashes = Recorded(language, kind);
        string[] ids = [$"crash-{error}-in-{one}", $"crash-{error}-in-{other}"];

        Assert.That(crashes[2].Lines, Is.Not.EqualTo(crashes[0].Lines), "the second build has other lines");
        Assert.That(crashes.Select(crash => IdOfExit(crash.ExitCode, crash.Lines)), Is.EqualTo([.. ids, .. ids]));
        Assert.That(crashes.Select(crash => Logged(crash.Lines)).OfType<NodeFailure>().Select(LoggedError.IdOf).Except(ids), Is.Empty);
    }

    [TestCase("WARN failed to open the database: {0}", "my-raft: server configuration failed")]
    [TestCase("WARN failed to open the database: {0}", "bye")]
    [TestCase(
        "2026-03-01T10:00:00Z|00001|ovsdb_server|WARN|failed to open database '/data/test.db': ovsdb error: {0}",
        "2026-03-01T10:00:00Z|00002|ovsdb_server|WARN|failed to configure databases", "ovsdb-server: server configuration failed")]
    [TestCase("WARN {0}", "my-raft: fatal: cannot start")]
    [TestCase("ERROR {0}", "INFO shutting down", "fatal: giving up")]
    [TestCase("[ERROR] agent: Error starting agent: error=\"Failed to start Raft: {0}\"")]
    [TestCase("Error: failed to open the store: failed to create the snapshot store: failed to run the plan: failed to run a step: {0}")]
    public void Crashes_with_the_same_last_words_get_the_ids_of_their_causes(params string[] lines)
    {
        string[] causes = ["record 7 is torn", "a file is in the way", "record 19 is torn"];

        var ids = causes.Select(cause => IdOfExit(1, [.. lines.Select(line => line.Replace("{0}", cause))])).ToList();

        Assert.That(ids[0], Does.EndWith("record-is-torn").And.EqualTo(ids[2]));
        Assert.That(ids[1], Does.EndWith("a-file-is-in-the-way"));
    }

    [TestCase("INFO failed to find a snapshot")]
    [TestCase("WARN dial tcp: connection refused")]
    [TestCase("WARN the disk is slow", "INFO a", "INFO b", "INFO c", "WARN the disk is slow")]
    public void A_routine_line_before_the_last_one_is_no_cause(params string[] lines) =>
        Assert.That(IdOfExit(1, [.. lines, "server: startup failed"]), Is.EqualTo("crash-server-startup-failed"));

    [Test]
    public void A_fatal_line_of_Go_determines_the_crash_id_whatever_else_is_logged([Values("plain", "after-error")] string kind)
    {
        const string routine = "2026/03/01 10:00:00 applied entry 7";
        string[] ids = ["crash-snapshot-is-older-than-the-log", "crash-successor-is-no-voter"];
        var crashes = Recorded("go_fatal", kind);

        Assert.That(crashes.Select(crash => IdOfExit(crash.ExitCode, crash.Lines)), Is.EqualTo([.. ids, .. ids]));
        Assert.That(crashes.Select(crash => IdOfExit(1, [routine, .. crash.Lines, routine])), Is.EqualTo([.. ids, .. ids]));
    }

    [TestCase("became follower in term 3")]
    [TestCase("2026/03/01 10:00:00 [INFO] snapshot saved")]
    [TestCase("heartbeat failed", "a", "b", "heartbeat failed")]
    [TestCase("raft error: dial tcp: connection refused", "stopping")]
    public void An_unrelated_last_line_does_not_determine_the_id_of_a_silent_exit(params string[] lines) =>
        Assert.That(IdOfExit(1, lines), Is.EqualTo("crash-exit-code-1"));

    [TestCase("process")]
    [TestCase("proc_lib")]
    [TestCase("server")]
    [TestCase("statem")]
    [TestCase("one-line")]
    public void An_Erlang_process_that_crashes_in_a_running_node_is_a_failure(string kind)
    {
        var crashes = Recorded("erlang", kind);
        var check = LogsVerdict.CreateStreaming(new());
        string[] ids = ["crash-process-crashed-badkey-in-kv-install", "crash-process-crashed-badkey-in-kv-hand-over"];

        Assert.That(crashes.Select(crash => LoggedError.IdOf(Logged(crash.Lines)!)), Is.EqualTo([.. ids, .. ids]));
        Assert.That(Numbered(crashes[0].Lines).Select(check), Has.Some.Not.Null);
    }

    [TestCase("{{cannot_extend,162,{163,192}},", true, "crash-process-crashed-cannot-extend-in-wal-incr-batch")]
    [TestCase("{{cannot_extend,162,{163,192}},", false, null)]
    [TestCase("{{shutdown,leaving},", true, null)]
    [TestCase("{{nodedown,kv@n2},", true, null)]
    [TestCase("{not_leader,", true, null)]
    public void An_Erlang_process_that_raises_an_error_is_a_failure_if_its_supervisor_reports_it(string reason, bool isChild, string? id)
    {
        string[] lines =
        [
            "  crasher:", $"    exception exit: {reason}", """       [{wal,incr_batch,7,[{file,"src/wal.erl"},{line,634}]}]}""",
            "    ancestors: [wal_sup]", "", "    supervisor: {local,wal_sup}", isChild ? "    errorContext: child_terminated" : "",
        ];
        var check = LogsVerdict.CreateStreaming(new());

        Assert.That(Logged(lines) is { } failure ? LoggedError.IdOf(failure) : null, Is.EqualTo(id));
        Assert.That(Numbered(lines).Select(check).OfType<object>().Count(), Is.EqualTo(id is null ? 0 : 1));
    }

    [TestCase("stop")]
    [TestCase("call")]
    [TestCase("refused")]
    public void An_Erlang_process_that_stops_or_loses_its_peer_is_not_a_failure(string kind) =>
        Assert.That(Recorded("erlang", kind).Select(crash => Logged(crash.Lines)), Is.Not.Empty.And.All.Null);

    [Test]
    public void An_earlier_exception_that_Python_was_handling_does_not_determine_the_crash_id()
    {
        const string chain = "During handling of the above exception, another exception occurred:";
        string[] lines = [.. Recorded("python", "plain")[0].Lines, "", chain, "", .. Recorded("python", "assert")[0].Lines];

        Assert.That(IdOfExit(1, lines), Is.EqualTo("crash-assertionerror-in-node-install"));
    }

    [Test]
    public void The_first_of_two_crash_reports_determines_the_id()
    {
        var crashes = Recorded("rust", "plain");

        Assert.That(IdOfExit(101, [.. crashes[1].Lines, "stopping", .. crashes[0].Lines]), Does.EndWith("-in-transfer-rs"));
    }

    [Test]
    public void A_thread_that_died_long_before_or_of_a_lost_connection_does_not_determine_the_crash_id()
    {
        var crashes = Recorded("rust", "plain");
        string[] lost = ["thread 'peer' panicked at net.rs:7:9:", "Os { kind: BrokenPipe }"];

        Assert.That(
            IdOfExit(101, [.. crashes[1].Lines, .. Enumerable.Repeat("applied", 30), .. lost, .. crashes[0].Lines]),
            Does.EndWith("-in-snapshot-rs"));
    }

    [Test]
    public void The_crashing_function_is_found_despite_a_long_message_and_many_goroutine_stacks()
    {
        var lines = Recorded("go", "goroutines")[0].Lines;
        var message = $"panic: {string.Concat(Enumerable.Repeat("very long ", 1_000))}";
        var others = Enumerable.Repeat(lines[^5..], 3_000).SelectMany(stack => stack.Prepend(""));

        var id = IdOfExit(2, [message, .. lines[1..], .. others]);

        Assert.That(id, Does.StartWith("crash-panic-very").And.EndWith("-in-main-node-install"));
    }

    [TestCase("'17-load'")]
    [TestCase("412-mint-green amber-otter-17 rehearsal-twice")]
    [TestCase("\"it's \\\"final\\\"\" 0xc000132000")]
    [TestCase("b'v17xKqz")]
    public void A_crash_id_omits_the_values_in_the_message(string value) =>
        Assert.That(IdOfExit(2, $"panic: can't encode {value}"), Is.EqualTo("crash-panic-can-t-encode"));

    [TestCase("[WARN] error while dialing n2")]
    [TestCase("ERROR cannot reach n2")]
    [TestCase("WARN a fatal error of the peer")]
    [TestCase("Traceback (most recent call last):\n  File \"node.py\", line 7, in send\nValueError: no peer")]
    public void A_silent_exit_by_a_signal_is_not_named_after_an_earlier_warning(string warning)
    {
        Assert.That(IdOfExit(Segfault, warning.Split('\n')), Is.EqualTo("crash-sigsegv"));
        Assert.That(IdOfExit(Abort, warning.Split('\n')), Is.EqualTo("crash-sigabrt"));
    }

    [Test]
    public void An_abort_of_C_plus_plus_is_named_after_its_exception() => Assert.That(
        IdOfExit(Abort, "terminate called after throwing an instance of 'std::runtime_error'", "  what():  no entry 7"),
        Is.EqualTo("crash-terminate-called-after-throwing-an-instance-of-std-runtime-error-what-no-entry"));

    [TestCase(NodeLog.EndOf + "7 ended with code 2")]
    [TestCase("-- container 0123456789ab ended with code 2")]
    public void The_crash_of_an_earlier_process_does_not_determine_the_id_of_the_next_crash(string end) =>
        Assert.That(IdOfExit(Segfault, [.. Recorded("go", "nil")[0].Lines, end]), Is.EqualTo("crash-sigsegv"));

    [Test]
    public void The_description_of_a_crash_names_the_function() => Assert.That(
        LoggedError.Describe(Exit(2, Recorded("go", "log")[0].Lines)),
        Is.EqualTo("A node exited unexpectedly in main.(*Node).install: panic: cannot apply \"v17\""));

    [Test]
    public void A_failed_boot_of_Erlang_is_named_after_its_first_frame()
    {
        const string prefix = "2026-01-04 18:16:23.935265+00:00 [error] <0.209.0> ";
        string[] report = ["BOOT FAILED", "error:{case_clause,{ok,[]}}", "", "    lists:map/2, line 5", "    kv_flags:read/0, line 1217"];
        string[] lines = [.. report, .. report.Select(line => prefix + line)];
        var exit = new NodeExit("n1", 1, "") { Log = lines, Crash = CrashReport.Find(lines, 1), IsAtStart = true };

        var failure = ProcessesVerdict.Of([exit]).NodeFailures![0];

        Assert.That(LoggedError.IdOf(failure), Is.EqualTo("no-restart-error-case-clause-ok-in-kv-flags-read"));
    }

    [Test]
    public void A_node_that_hangs_at_its_restart_gets_an_id_that_ignores_its_log()
    {
        var hang = new NodeFailure("n1", 0, IsAtStart: true) { Log = ["error: no peer"] };

        Assert.That(LoggedError.IdOf(hang), Is.EqualTo("no-restart-hangs"));
        Assert.That(LoggedError.Describe(hang), Is.EqualTo("A node failed to restart: it ran, but did not become ready."));
        Assert.That(LoggedError.IdOf(hang with { HasEnded = true }), Is.EqualTo("no-restart-error-no-peer"));
    }

    private static string IdOfExit(int code, params string[] lines) => LoggedError.IdOf(Exit(code, lines));

    private static NodeFailure Exit(int code, params string[] lines)
    {
        var directory = Directory.CreateTempSubdirectory("raft-torture-log-");
        try
        {
            using var log = new NodeLog(Path.Combine(directory.FullName, "node.log"));
            foreach (var line in lines.Append($"{NodeLog.EndOf}7 ended with code {code}"))
                log.Write(line);
            var exit = new NodeExit("n1", code, "") { Log = log.LastLines, Crash = log.FindCrash(code) };
            return ProcessesVerdict.Of([exit]).NodeFailures![0];
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static NodeFailure? Logged(string[] lines) => LogsVerdict.Check(new(), Numbered(lines))!.NodeFailure;

    private static IEnumerable<LogLine> Numbered(string[] lines) => lines.Select((text, index) => new LogLine("n1", index + 1, 0, text));

    /// <returns>The two places of the first build, then those of the second.</returns>
    private static List<(int ExitCode, string[] Lines)> Recorded(string language, string kind) =>
    [
        .. from crash in $"\n{File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Nodes/Crashes", $"{language}.txt"))}".Split("\n=== ")
           where crash.StartsWith($"{kind} ", StringComparison.Ordinal)
           let lines = crash.TrimEnd('\n').Split('\n')
           select (int.Parse(lines[0].Split(' ')[2]), lines[1..]),
    ];
}
