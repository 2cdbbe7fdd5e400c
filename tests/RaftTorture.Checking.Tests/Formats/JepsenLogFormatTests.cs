using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Checking.Tests.Formats;

internal sealed class JepsenLogFormatTests
{
    [TestCase("INFO  jepsen.util - 4\t:invoke\t:read\tnil\n")]
    [TestCase("2026-01-02 03:04:05,678{GMT}\tINFO\t[jepsen worker 4] jepsen.util: 4\t:invoke\t:read\tnil\n")]
    [TestCase("4 :invoke :read nil\r\n")]
    public void An_operation_is_found_after_any_logger_prefix(string line) =>
        Assert.That(Reading.Lines(Reading.Of(line)), Is.EqualTo(["""{"process":4,"type":"invoke","f":"read","value":null}"""]));

    [Test]
    public void Other_lines_are_skipped_and_counted()
    {
        var file = Reading.Of("INFO  jepsen.core - Worker 4 starting\nINFO  jepsen.util - hello\n" + Samples.Log);
        Assert.That(file.Events, Has.Count.EqualTo(8));
        Assert.That(file.Assumptions, Is.EqualTo(["2 lines without an operation were skipped"]));
    }

    [Test]
    public void The_value_of_a_nemesis_line_need_not_be_valid_EDN() =>
        Assert.That(
            Reading.Lines(Reading.Of("INFO  jepsen.util - :nemesis\t:info\t:start\tCut off {{{ :n1\n")),
            Is.EqualTo(["""{"process":"nemesis","type":"info","f":"start","value":null}"""]));

    [Test]
    public void What_follows_the_value_is_the_error() =>
        Assert.That(Reading.Of("1\t:invoke\t:cas\t[1 2]\n1\t:fail\t:cas\t[1 2]\tsql: OK 1 row\n").Events[1].Error, Is.EqualTo("sql: OK 1 row"));

    [TestCase("1 :ok :read 12", Validity.Valid)]
    [TestCase("1 :ok :read nil", Validity.Invalid)]
    [TestCase("1 :ok :read 1\n", Validity.Invalid)]
    [TestCase("1 :ok :read 1", Validity.Unknown, Description = "It may have been 12.")]
    [TestCase("1 :ok :read 1\n2 :invoke :write 3", Validity.Invalid)]
    [TestCase("1 :ok :read 12\n1 :inv", Validity.Unknown)]
    public void A_last_line_without_a_newline_is_checked_but_proves_no_violation_if_it_may_be_cut_off(string end, Validity validity)
    {
        var log = Reading.Of($"1 :invoke :write 12\n1 :ok :write 12\n1 :invoke :read nil\n{end}");
        Assert.That(HistoryCheck.Run(log, new HistoryCheckOptions()).Verdict.Validity, Is.EqualTo(validity));
    }

    [TestCase("1 :invoke :read nil\nsomething else\n")]
    [TestCase("1 :invoke :read nil\n1 :ok :read 1 2 :invoke :read nil\n")]
    [TestCase("INFO jepsen.util - 1 :invoke :read nil\nINFO jepsen.util - p1 :ok :read 1\n")]
    [TestCase("INFO jepsen.util - 1 :invoke :read nil\nINFO jepsen.util - 1 ok read 1\n")]
    [TestCase("INFO jepsen.util - 1 :invoke :read nil\nINFO my.logger - 1 :ok :read 1\n")]
    [TestCase("INFO jepsen.util - 1 :invoke :read nil\n{:process 1, :type :ok, :f :read, :value 1}\n")]
    [TestCase("INFO jepsen.util - 1 :invoke :read nil\n{\"type\": \"ok\", \"process\": 1, \"f\": \"read\", \"value\": 1}\n")]
    public void A_line_that_may_be_an_operation_is_never_skipped(string text) =>
        Assert.That(() => Reading.Of(text), Throws.TypeOf<HistoryFormatException>().With.Property("LineNumber").EqualTo(2));

    [TestCase("1 :invoke :read nil\n1 :fail :read nil an error\n  at its second line\n")]
    [TestCase("1 :invoke :read nil\n  1 :ok :read nil\n")]
    [TestCase("jepsen.util - 1 :invoke :read nil\njepsen.util - 1 :ok :read 1\n{:op\n {:process 1, :type :ok :f :read}}\n")]
    public void Indentation_errors_of_several_lines_and_the_analysis_are_accepted(string text) =>
        Assert.That(Reading.Of(text).Events, Has.Count.EqualTo(2));

    [TestCase("1\t:invoke\t:read\tnil\n1\t:ok\t:read\t[1\n", "line 2: the bracket opened here")]
    [TestCase("1\t:invoke\t:read\tnil\n1\t:gone\t:read\t1\n", "line 2: :type must be")]
    [TestCase("1\t:invoke\n", "line 1: the operation has no :f")]
    [TestCase("1\t:ok\t:read\t1\n", "line 1: process 1 completes read without having invoked it")]
    [TestCase("99999999999\t:invoke\t:read\tnil\n", "line 1: :process must be")]
    public void A_broken_operation_is_an_error_that_names_the_line(string text, string message) =>
        Assert.That(() => Reading.Of(text), Throws.TypeOf<HistoryFormatException>().With.Message.Contains(message));
}
