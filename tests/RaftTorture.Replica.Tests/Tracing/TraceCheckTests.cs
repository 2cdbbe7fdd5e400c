using System.Text.RegularExpressions;
using RaftTorture.Checking.Checkers;
using RaftTorture.Raft;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Traces;
using RaftTorture.TestKit;
using static RaftTorture.Replica.Tests.Tracing.TracedCluster;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Replica.Tests.Tracing;

/// <summary>
/// Checks traces against Raft's guarantees. Those of correct nodes pass in any order that their messages allow, and a falsified line is
/// detected.
/// </summary>
public sealed partial class TraceCheckTests
{
    [Test, Slow]
    public void Traces_of_correct_nodes_pass_whatever_the_faults_and_the_clocks()
    {
        for (var seed = 1; seed <= TestSize.Cases(quick: 8, full: 30); seed++)
        {
            var trace = TracedCluster.Random(seed);
            var apart = SplitByNode(trace, TracedCluster.MostNodes);
            foreach (var traces in new[] { apart, [.. apart.Select(WithoutClock)], [new TraceSource("all", trace.NodeLines)] })
                AssertNothingIsBroken(TraceCheck.Of(traces), seed);
        }
    }

    [Test]
    public void Complete_traces_are_checked_against_every_guarantee_that_traces_can_show()
    {
        var check = TraceCheck.Of(SplitByNode(SampleTrace()));

        Assert.That(check.Validity, Is.EqualTo(Validity.Valid), Words(check));
        var hold = check.Findings.Where(finding => finding.Validity == Validity.Valid).Select(finding => finding.Number);
        Assert.That(hold, Is.SupersetOf(new[] { 1, 2, 4, 5, 6, 7, 9, 10, 11, 12, 15, 19, 25 }));
        Assert.That(Find(check, 3).Why, Does.Contain("the nodes' own reports"), "a node's own report proves nothing");
    }

    /// <summary>n3 is paused, so one fsync covers both an entry of term 1 and its vote in term 2.</summary>
    [Test]
    public void A_vote_that_shares_an_fsync_with_an_entry_of_an_earlier_term_counts_as_durable()
    {
        var cluster = Start(out var trace);
        cluster.Campaign(N1);
        cluster[N3].Pause();
        cluster.Propose(N1, "x=8");
        cluster.Settle();
        cluster.Cut(N1, N2);
        cluster.StartCampaign(N2);
        cluster.Run(5);
        cluster[N3].Resume();
        cluster.Settle();

        Assert.That(cluster[N2].IsLeader);
        AssertNothingIsBroken(TraceCheck.Of(SplitByNode(trace)));
    }

    [TestCase(22, "InitState", "\"term\":2,", "\"term\":1,", TestName = "A term that falls after a restart")]
    [TestCase(1, "SendAppendEntriesRequest", "\"from\":\"1\"", "\"from\":\"3\"", TestName = "A second leader of a term")]
    [TestCase(7, "Applied", "\"stateHash\":", "\"stateHash\":\"00000000000000ff\",\"was\":",
        TestName = "A different state after the same entry")]
    [TestCase(5, "Append", "\"hash\":\"", "\"hash\":\"f", TestName = "A different command with the same index and term")]
    [TestCase(2, "SendRequestVoteRequest", "\"from\":\"2\"", "\"from\":\"3\"", TestName = "A second vote in a term")]
    public void A_falsified_line_is_detected_and_located(int number, string name, string truth, string lie)
    {
        var lines = SampleTrace().NodeLines;
        var place = lines.FindLastIndex(line => line.Contains($"\"name\":\"{name}\"") && line.Contains(truth));
        lines[place] = lines[place].Replace(truth, lie);

        var finding = Find(TraceCheck.Of([new TraceSource("all", lines)]), number);

        Assert.That(finding.Validity, Is.EqualTo(Validity.Invalid), finding.Why);
        Assert.That(finding.Why, Does.StartWith("all:"));
    }

    /// <summary>Many Raft implementations do not trace their fsyncs.</summary>
    [Test]
    public void A_trace_without_fsync_events_causes_no_violation()
    {
        var lines = SampleTrace().NodeLines.Where(line => !line.Contains("\"Ready\"")).Select(line => Number().Replace(line, "\"seq\":0"));
        AssertNothingIsBroken(TraceCheck.Of([new TraceSource("all", lines)]));
    }

    [Test]
    public void Guarantees_that_need_all_traces_are_unknown_if_one_is_missing()
    {
        var check = TraceCheck.Of(SplitByNode(SampleTrace())[..2]);

        Assert.That(check.Validity, Is.EqualTo(Validity.Unknown), Words(check));
        Assert.That(Find(check, 12).Why, Does.Contain("no line shows that it was sent"));
        Assert.That(Find(check, 5).Validity, Is.EqualTo(Validity.Valid), "each node's own trace shows its log");
    }

    [Test]
    public void The_trace_of_a_running_node_may_lag_behind_the_others()
    {
        var traces = SplitByNode(SampleTrace());
        traces[1] = traces[1] with { Lines = [.. traces[1].Lines.Take(20)] };

        Assert.That(TraceCheck.Of(traces).Validity, Is.EqualTo(Validity.Unknown));
        AssertNothingIsBroken(TraceCheck.Of(traces.Select(trace => trace with { IsGrowing = true })));
    }

    [Test]
    public void An_incomplete_last_line_is_allowed_only_for_a_killed_node()
    {
        string[] lines = [.. SampleTrace().NodeLines, "{\"tag\":\"extra\",\"ts\":12"];

        Assert.That(
            TraceCheck.Of([new TraceSource("n1", lines, IsCutOff: true)]).Notices, Has.One.Contains("n1 ends in an incomplete line"));
        Assert.That(() => TraceCheck.Of([new TraceSource("n1", lines)]), Throws.TypeOf<TraceFormatException>().With.Message.StartsWith($"n1:{lines.Length}: "));
    }

    [TestCase("{}", "contains no trace lines")]
    [TestCase("hello", "this is not a JSON object")]
    [TestCase("""{"event":{"name":"Ready","nid":"1","state":{"term":1},"role":"StateFollower"}}""", "no header of 1")]
    [TestCase("""{"header":{"format":"raft-trace","version":2,"nid":"1"}}""", "version 1, not raft-trace in version 2")]
    [TestCase("""{"event":{"name":"Ready","nid":"1","role":"StateFollower"}}""", "event.state is missing")]
    public void Input_that_is_not_a_trace_is_rejected_with_its_line_number(string line, string reason) =>
        Assert.That(
            () => TraceCheck.Of([new TraceSource("x", [line])]),
            Throws.TypeOf<TraceFormatException>().With.Message.StartsWith("x:1: ").And.Message.Contains(reason));

    [Test]
    public void A_trace_with_a_missing_line_is_rejected()
    {
        var lines = SampleTrace().LinesOf(N1);
        lines.RemoveAt(5);
        Assert.That(
            () => TraceCheck.Of([new TraceSource("n1", lines)]),
            Throws.TypeOf<TraceFormatException>().With.Message.Contains("lines are missing"));
    }

    /// <summary>Creates a trace in which n1 leads and commits, has a write overwritten by n2, and restarts in term 2.</summary>
    private static RunTrace SampleTrace()
    {
        var cluster = Start(out var trace);
        cluster.Campaign(N1);
        cluster.Propose(N1, "x=kept");
        cluster.Settle();
        cluster.LoseWrite(N1);
        cluster.Campaign(N2);
        cluster.Propose(N2, "x=kept too");
        cluster.Settle();
        cluster.Beat(N2);
        cluster.Crash(N1);
        cluster.Restart(N1);
        cluster.Settle();
        return trace;
    }

    private static TraceSource[] SplitByNode(RunTrace trace, int nodes = 3) =>
        [.. Enumerable.Range(1, nodes).Select(node => new TraceSource($"n{node}", trace.LinesOf(new NodeId(node)))).Where(source => source.Lines.Any())];

    private static TraceSource WithoutClock(TraceSource trace) => trace with { Lines = [.. trace.Lines.Select(line => Clock().Replace(line, "\"ts\":0"))] };

    private static GuaranteeResult Find(TraceCheck check, int number) => check.Findings[number - 1];

    private static void AssertNothingIsBroken(TraceCheck check, int seed = 0) => Assert.That(
        check.Findings,
        Has.None.Matches<GuaranteeResult>(finding => finding!.Validity == Validity.Invalid || finding.IsMissed),
        () => $"seed {seed}\n{Words(check)}");

    private static string Words(TraceCheck check) => string.Join('\n', check.Findings);

    [GeneratedRegex("\"ts\":\\d+")]
    private static partial Regex Clock();

    [GeneratedRegex("\"seq\":\\d+")]
    private static partial Regex Number();
}
