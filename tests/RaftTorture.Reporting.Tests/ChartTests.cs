using RaftTorture.Reporting.Charts;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Reporting.Tests;

public class ChartTests
{
    [TestCase(0.3, 0.5)]
    [TestCase(1, 1)]
    [TestCase(1.1, 2)]
    [TestCase(730, 1000)]
    public void Axis_steps_are_round_numbers(double atLeast, double step) =>
        Assert.That(RoundStep.AtLeast(atLeast), Is.EqualTo(step).Within(1e-9));

    [Test]
    public void A_power_of_ten_is_the_same_height_everywhere_on_a_logarithmic_scale()
    {
        var scale = Scale.Logarithmic(1e6, 1e9);

        Assert.That(scale.Fraction(1e7) - scale.Fraction(1e6), Is.EqualTo(scale.Fraction(1e9) - scale.Fraction(1e8)).Within(1e-9));
        Assert.That(scale.Ticks.Select(tick => tick.Label), Is.EqualTo(new[] { "1 ms", "10 ms", "100 ms", "1 s" }));
    }

    [Test]
    public void A_quantile_is_one_of_the_measured_latencies()
    {
        var quantiles = new Quantiles([40, 10, 30, 20]);

        Assert.That(new[] { quantiles.At(0.5), quantiles.At(0.99), quantiles.At(1) }, Is.EqualTo(new long[] { 20, 40, 40 }));
    }

    [Test]
    public void The_middle_of_the_run_is_the_middle_of_the_chart() =>
        Assert.That(new TimeAxis(200, 1_000).X(600), Is.EqualTo(TimeAxis.Width / 2));

    [Test]
    public void The_setup_time_is_not_drawn()
    {
        var time = new TimeAxis(16_000_000_000, 29_000_000_000);

        Assert.That(time.Labels().ToString(), Does.StartWith("<span style=\"left:0%\">16<i> s</i></span>").And.Not.Contain(">14<"));
    }

    [TestCase("halves: n5>n4 n5>n2 n5>n1 n3>n4 n3>n2 n3>n1 n4>n5 n4>n3 n2>n5 n2>n3 n1>n5 n1>n3", "halves: n1 n2 n4 | n3 n5")]
    [TestCase("bridge: n2>n4 n2>n3 n1>n4 n1>n3 n4>n2 n4>n1 n3>n2 n3>n1", "bridge: n1 n2 | n3 n4")]
    [TestCase("one: n10>n9 n9>n10", "one: n9 | n10")]
    [TestCase("one-way: n1>n3 n2>n3 n1>n4 n2>n4", "one-way: n1 n2 > n3 n4")]
    [TestCase("majorities-ring: n1>n3 n3>n1 n2>n4 n4>n2 n2>n5 n5>n2", "majorities-ring: n1>n3 n3>n1 n2>n4 n4>n2 n2>n5 n5>n2")]
    [TestCase("one-way: n1>n2", "one-way: n1>n2")]
    [TestCase("n1 n2", "n1 n2")]
    public void Links_are_shortened_to_groups_of_nodes_if_no_information_is_lost(string description, string words)
    {
        var ends = description.Split(' ').Select(word => word.Split('>')).Where(pair => pair.Length == 2);

        Assert.That(LinkWords.Shorten(description, [.. ends.Select(pair => new Link(pair[0], pair[1]))]), Is.EqualTo(words));
    }

    [Test]
    public void Every_fault_shades_all_charts_and_fills_its_lane()
    {
        var run = SyntheticRun.Of(operations: 50);
        var faults = run.Receipts.Count(receipt => !receipt.IsHeal);

        var page = HtmlReport.Render(run);

        Assert.That(page.Split("<rect class=\"fault ").Length - 1, Is.EqualTo(3 * faults));
        Assert.That(page.Split("<span class=\"fault ").Length - 1, Is.EqualTo(2 * faults), "in the overview, and above the charts");
    }

    [Test]
    public void Every_family_of_faults_has_a_colour_of_its_own()
    {
        var style = PageResource.Read("report.css");
        var names = Enum.GetValues<FaultKind>().Select(kind => kind.Word()).ToList();

        Assert.That(names.Where(name => !style.Contains($".fault.{name} {{ background: var(--{name});")), Is.Empty);
        Assert.That(names.Where(name => !style.Contains($"--{name}: #")), Is.Empty);
    }
}
