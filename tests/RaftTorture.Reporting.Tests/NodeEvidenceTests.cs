using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Tests;

public class NodeEvidenceTests
{
    private const long Ms = 1_000_000;

    [Test]
    public void A_short_burst_on_one_node_ranks_above_a_line_that_all_nodes_log_more_often()
    {
        LogLine[] lines =
        [
            .. Repeat("n1", 0, 12_000, 5, n => $"served request {n}"),
            .. Repeat("n2", 0, 12_000, 5, n => $"served request {n}"),
            .. Repeat("n3", 20_000, 153, 11, n => $"{n / 9.0:0.00} snapshot 2-{n * 7919:x8} in {(n % 2 == 0 ? "1.5ms" : "800µs")}"),
        ];

        var found = RepeatedLine.Find(lines);

        Assert.That(found.Select(line => (line.Node, line.Burst.Count)), Is.EqualTo(new[] { ("n3", 153), ("n1", 12_000) }));
        Assert.That((found[0].Burst.FirstNs, found[0].Burst.LastNs), Is.EqualTo((20_000 * Ms, 21_672 * Ms)));
        Assert.That(found[1].OtherNodes, Is.EqualTo(new[] { "n2" }));
    }

    [Test]
    public void Lines_that_differ_only_in_the_id_of_an_ASP_NET_request_are_one_repeated_line()
    {
        var found = RepeatedLine.Find([.. Repeat("n1", 0, 200, 1, n => $"Request 0HNRAB44EPDS{(char)('A' + (n % 22))}:{n:X8} failed")]);

        Assert.That(found.Select(line => line.All.Count), Is.EqualTo(new[] { 200 }));
    }

    [Test]
    public void A_gap_in_time_ends_a_burst_of_repeated_log_lines()
    {
        var found = RepeatedLine.Find([.. Repeat("n1", 0, 40, 10, _ => "retry"), .. Repeat("n1", 9_000, 70, 10, _ => "retry")]).Single();

        Assert.That((found.All.Count, found.Burst.Count, found.Burst.FirstNs), Is.EqualTo((110, 70, 9_000 * Ms)));
    }

    [Test]
    public void Rare_lines_and_stack_frames_are_not_shown()
    {
        string[] trace = ["Traceback (most recent call last):", "  File \"a.py\", line 3", "    send()", "------", "\tat Net.poll"];

        Assert.That(RepeatedLine.Find([.. Repeat("n1", 0, 99, 1, _ => "rare"), .. Repeat("n1", 99, 999, 1, n => trace[n % 5])]), Is.Empty);
    }

    [Test]
    public void The_page_shows_repeated_lines_as_text_and_folds_lost_connections()
    {
        var found = RepeatedLine.Find([.. Repeat("n1", 0, 900, 1, _ => "broken pipe"), .. Repeat("n2", 0, 171, 10, _ => "<b>again")]);

        var page = HtmlReport.Render(SyntheticRun.Of(operations: 50), repeats: found);

        Assert.That(page, Does.Match("(?s)171 in 1.7 s.*&lt;b&gt;again.*1 about lost connections.*900 in 0.9 s"));
    }

    [Test]
    public void Only_what_was_sampled_is_charted_and_a_line_has_a_gap_while_its_node_is_down()
    {
        var run = SyntheticRun.Of(operations: 50);
        var samples = new[] { 10, 11, 20 }.Select(second => new ResourceSample(second * 1_000 * Ms, "n1", second << 20, null, null));

        var page = HtmlReport.Render(run, resources: [.. samples]);

        Assert.That(page, Does.Contain("At most 20 MiB, on n1 at 20 s.").And.Not.Contain("<h3>Open files"));
        Assert.That(page, Does.Match(@"node0"" d=""M[\d ]+h0L[\d ]+M[\d ]+h0"""));
        Assert.That(HtmlReport.Render(run), Does.Not.Contain("<h3>Memory").And.Not.Contain("#repeats"));
    }

    private static IEnumerable<LogLine> Repeat(string node, int fromMs, int count, int everyMs, Func<int, string> text) =>
        Enumerable.Range(0, count).Select(n => new LogLine(node, n + 1, (fromMs + (n * everyMs)) * Ms, text(n)));
}
