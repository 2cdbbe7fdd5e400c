using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Nodes;

public sealed class NodeLogTests
{
    [Test]
    public async Task The_first_line_after_a_given_time_is_found_although_the_lines_have_no_timestamps()
    {
        var directory = Directory.CreateTempSubdirectory("raft-torture-log-");
        var file = Path.Combine(directory.FullName, "node.log");
        long betweenNs;
        using (var log = new NodeLog(file))
        {
            log.Write("one");
            log.Write("two");
            await Task.Delay(30); // Timestamps are recorded at most every 10 ms.
            betweenNs = NodeLog.ClockNs;
            log.Write("three");
        }

        Assert.That(NodeLog.FirstLineAfter(file, betweenNs), Is.EqualTo(3));
        Assert.That(NodeLog.FirstLineAfter(file, 0), Is.EqualTo(1));
        Assert.That(NodeLog.FirstLineAfter(file, long.MaxValue), Is.Null);
        directory.Delete(recursive: true);
    }

    [Test]
    public void A_secret_is_omitted_from_the_log_but_patterns_still_see_it()
    {
        using var directory = new TemporaryDirectory();
        var file = Path.Combine(directory.Path, "node.log");
        using (var log = new NodeLog(file))
        {
            log.Write("one");
            log.Write("refuses token=stale");
        }

        var verdict = LogsVerdict.Check(new() { Fail = ["token=stale"] }, NodeLog.Read(file, "n1", startNs: 0))!;

        Assert.That(File.ReadAllLines(file), Is.EqualTo(["one", "refuses token=(omitted)"]));
        Assert.That((verdict.Validity, verdict.Summary.Contains("stale")), Is.EqualTo((Validity.Invalid, false)));
    }

    [Test]
    public void The_first_line_is_read_without_loading_the_originals_of_all_masked_lines()
    {
        using var directory = new TemporaryDirectory();
        var file = Path.Combine(directory.Path, "node.log");
        File.WriteAllLines(file, Enumerable.Repeat("token=(omitted)", 10_000));
        File.WriteAllLines($"{file}.secrets", Enumerable.Range(1, 10_000).Select(n => $"{n} token={new string('a', 1000)}"));
        var before = GC.GetAllocatedBytesForCurrentThread();

        var first = NodeLog.Read(file, "n1", startNs: 0).First();

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(2_000_000));
        Assert.That(first.Original, Does.StartWith("token=aaa"));
    }

    [Test]
    public void Lines_are_read_back_with_their_excused_flag_and_without_the_lines_of_the_harness()
    {
        using var directory = new TemporaryDirectory();
        var (file, isExcused) = (Path.Combine(directory.Path, "node.log"), false);
        using (var log = new NodeLog(file) { IsExcused = _ => isExcused })
        {
            foreach (var line in new[] { "one\rline", "disk broken", $"{NodeLog.EndOf}7 ended with code 2", "back" })
            {
                isExcused = line == "disk broken";
                log.Write(line);
            }
        }

        var lines = NodeLog.Read(file, "n1", startNs: 0).Select(line => (line.Number, line.Text, line.IsExcused));
        Assert.That(lines, Is.EqualTo(new[] { (1, "one line", false), (2, "disk broken", true), (4, "back", false) }));
    }

    [Test]
    public void The_log_tail_shows_the_error_although_a_usage_text_follows_it()
    {
        var directory = Directory.CreateTempSubdirectory("raft-torture-log-");
        using (var log = new NodeLog(Path.Combine(directory.FullName, "node.log")))
        {
            string[] usage = ["Usage:", "--a", "--b", "--c", "--d", $"{NodeLog.EndOf}7 ended with code 1"];
            foreach (var line in usage.Prepend("Error: no such flag"))
                log.Write(line);
            Assert.That(log.Tail, Does.StartWith("its log ends: Error: no such flag | ... | --a"));
            foreach (var line in usage)
                log.Write(line);
            Assert.That(log.Tail, Does.Not.Contain("Error"), "that was the process before");
        }

        directory.Delete(recursive: true);
    }

    [TestCase("""{"level":"panic","msg":"tocommit(9) is out of range"}""")]
    [TestCase("2026-01-01 FATAL cannot open the log")]
    [TestCase("KeyError: 'term'")]
    public void The_log_tail_keeps_a_fatal_error_despite_later_minor_errors(string error)
    {
        var directory = Directory.CreateTempSubdirectory("raft-torture-log-");
        using (var log = new NodeLog(Path.Combine(directory.FullName, "node.log")))
        {
            log.Write(error);
            for (var n = 0; n < 9; n++)
                log.Write($"[ERROR] connection {n} is closed");
            Assert.That(log.Tail, Does.StartWith($"its log ends: {error} | ... | "));
        }

        directory.Delete(recursive: true);
    }

    [TestCase("starting", "line 7 | line 8")]
    [TestCase("Error: no such peer", "Error: no such peer | ... | line 8")]
    public void The_short_tail_has_two_lines_and_the_path(string first, string expected)
    {
        var directory = Directory.CreateTempSubdirectory("raft-torture-log-");
        var file = Path.Combine(directory.FullName, "node.log");
        using (var log = new NodeLog(file))
        {
            foreach (var line in Enumerable.Range(1, 8).Select(n => $"line {n}").Prepend(first))
                log.Write(line);
            Assert.That(log.ShortTail, Is.EqualTo($"its log ends: {expected}; see {file}"));
        }

        directory.Delete(recursive: true);
    }

    [TestCase("panic: no such entry", "runtime.gopark(0x0?)", 6_000)]
    [TestCase("thread 'main' panicked at src/log.rs:1:1:", "   1: core::panicking::panic", 9)]
    public void A_long_stack_dump_does_not_hide_the_panic(string panic, string frame, int frames)
    {
        var directory = Directory.CreateTempSubdirectory("raft-torture-log-");
        using (var log = new NodeLog(Path.Combine(directory.FullName, "node.log")))
        {
            foreach (var line in Enumerable.Repeat(frame, frames).Prepend(panic).Concat(Enumerable.Repeat("rax 0x0", 9)))
                log.Write(line);
            Assert.That(log.LastLines[0], Is.EqualTo(panic));
        }

        directory.Delete(recursive: true);
    }

    [Test]
    public void A_stack_trace_does_not_hide_the_exception()
    {
        var directory = Directory.CreateTempSubdirectory("raft-torture-log-");
        using (var log = new NodeLog(Path.Combine(directory.FullName, "node.log")))
        {
            log.Write("Unhandled exception. System.IO.InvalidDataException: no such entry");
            for (var n = 0; n < 9; n++)
                log.Write($"   at Store.Apply{n}(LogEntry entry)");
            log.Write($"{NodeLog.EndOf}7 ended with code 134");
            Assert.That(log.Tail, Is.EqualTo($"its log ends: Unhandled exception. System.IO.InvalidDataException: no such entry | {NodeLog.EndOf}7 ended with code 134"));
        }

        directory.Delete(recursive: true);
    }
}
