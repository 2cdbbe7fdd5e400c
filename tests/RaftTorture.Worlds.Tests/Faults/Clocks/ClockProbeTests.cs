using RaftTorture.TestKit;
using RaftTorture.Worlds.Faults.Clocks;

namespace RaftTorture.Worlds.Tests.Faults.Clocks;

public sealed class ClockProbeTests
{
    [Test]
    public async Task A_correct_clock_is_measured_as_correct_even_if_the_harness_is_preempted()
    {
        var probe = new ClockProbe(_ => Task.FromResult<DateTimeOffset?>(DateTimeOffset.UtcNow), new PreemptedTime());

        var reading = await probe.ReadAsync(Hang.Limit, CancellationToken.None).FirstAsync();

        Assert.That(reading.Ahead.Meets(new ClockRange(-1, 1)), Is.True, $"{reading.Ahead}");
    }

    /// <summary>Stalls its caller just after it has read the wall clock.</summary>
    private sealed class PreemptedTime : TimeProvider
    {
        public override DateTimeOffset GetUtcNow()
        {
            var now = base.GetUtcNow();
            Thread.Sleep(50);
            return now;
        }
    }
}
