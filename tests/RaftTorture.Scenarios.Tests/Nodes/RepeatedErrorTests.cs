using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Nodes;

public class RepeatedErrorTests
{
    private const string Error = "ERROR cannot apply entry";

    private static readonly string[] Nodes = ["n1", "n2", "n3"];
    private static readonly Verdict Stall = new(LivenessVerdict.Name, Validity.Unknown, "n2 and n3 did not catch up");

    [Test]
    public void The_error_that_only_some_nodes_repeat_is_quoted_with_its_count()
    {
        var lines = Lines(Error, 1600, "n2", "n3").Concat(Lines("ERROR slow request", 5000, Nodes));

        var verdict = RepeatedError.AddTo(Stall, Nodes, lines);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Facts.Single().Value, Does.Contain("n2, n3").And.Contain("3,200").And.Contain("cannot apply entry"));
        Assert.That(RepeatedError.AddTo(verdict, Nodes, lines), Is.SameAs(verdict));
    }

    [Test]
    public void The_error_of_a_node_that_is_not_stuck_is_left_out([Values] bool isBehind)
    {
        var stall = LivenessVerdict.Of(20, isHealed: true, isBehind ? ["n2"] : [], isBehind ? [] : ["n2"], []);

        Assert.That(RepeatedError.AddTo(stall, Nodes, Lines(Error, 100, "n2", "n3")), Is.SameAs(stall));
        Assert.That(RepeatedError.AddTo(stall, Nodes, Lines(Error, 100, "n2")).Facts, Has.Count.EqualTo(stall.Facts.Count + 1));
    }

    [Test]
    public void An_error_of_all_nodes_is_not_said_to_be_only_theirs()
    {
        var stall = LivenessVerdict.Of(20, isHealed: true, [], Nodes, []);

        Assert.That(RepeatedError.AddTo(stall, Nodes, Lines(Error, 100, Nodes)).Facts[^1].Value, Does.StartWith("every node logged"));
    }

    [TestCase("2026-01-04 18:16:23.935265+00:00 [error] <0.214.0>", 100)]
    [TestCase(Error, 0)]
    [TestCase(Error, 9)]
    [TestCase("INFO applied entry", 100)]
    [TestCase("ERROR connection refused, attempt", 100)]
    public void Rare_or_empty_errors_ordinary_lines_and_lost_connections_are_left_out(string text, int count) =>
        Assert.That(RepeatedError.AddTo(Stall, Nodes, Lines(text, count, "n2")), Is.SameAs(Stall));

    private static IEnumerable<LogLine> Lines(string text, int count, params string[] nodes) =>
        nodes.SelectMany(node => Enumerable.Range(1, count).Select(number => new LogLine(node, number, number, $"{text} {number}")));
}
