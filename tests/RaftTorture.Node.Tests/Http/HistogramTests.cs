using System.Text;
using RaftTorture.Node.Http;

namespace RaftTorture.Node.Tests.Http;

public sealed class HistogramTests
{
    [Test]
    public void A_bucket_counts_all_durations_up_to_and_including_its_bound()
    {
        var (histogram, text) = (new Histogram(), new StringBuilder());
        foreach (var ms in new[] { 1, 2, 20_000 })
            histogram.Observe(TimeSpan.FromMilliseconds(ms));

        histogram.Write(text, "t", "Time.");

        Assert.That(text.ToString().Split('\n'), Is.SupersetOf(new[]
        {
            "t_bucket{le=\"0.0005\"} 0", "t_bucket{le=\"0.001\"} 1", "t_bucket{le=\"10\"} 2", "t_bucket{le=\"+Inf\"} 3",
            "t_sum 20.003", "t_count 3",
        }));
    }
}
