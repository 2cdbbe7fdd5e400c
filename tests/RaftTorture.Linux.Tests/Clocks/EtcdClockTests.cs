using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Clocks;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Clocks;

/// <summary>
/// Tests clock faults on a Go program. It reads its clocks without the C library, so a preloaded library could not affect it.
/// </summary>
[FullTier]
public sealed class EtcdClockTests
{
    [TestCase(3600)]
    [TestCase(-30)]
    public async Task Etcd_reports_the_skewed_time_until_its_clock_is_reset(int offsetSeconds)
    {
        Require.That(SkewBlob.WhyMissing is null, "Linux on x86-64");
        Require.Programs("etcd");
        await using var etcd = await EtcdNode.StartAsync();
        await using var kernel = new OwnKernel();
        Assert.That((await etcd.OffsetAsync()).TotalSeconds, Is.Zero.Within(10));

        await kernel.AskAsync(new SkewClock(etcd.Pid, offsetSeconds * 1000), CancellationToken.None);
        Assert.That((await etcd.OffsetAsync()).TotalSeconds, Is.EqualTo(offsetSeconds).Within(10));

        await kernel.AskAsync(new ResetClock(etcd.Pid), CancellationToken.None);
        Assert.That((await etcd.OffsetAsync()).TotalSeconds, Is.Zero.Within(10));
    }
}
