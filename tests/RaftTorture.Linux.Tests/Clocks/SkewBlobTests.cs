using RaftTorture.Linux.Clocks;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Clocks;

public sealed class SkewBlobTests
{
    [Test]
    public void The_clock_patch_starts_with_a_table_in_which_no_clock_is_skewed()
    {
        Require.That(SkewBlob.WhyMissing is null, "Linux on x86-64");
        var code = SkewBlob.OfThisMachine.Code;

        Assert.That(BitConverter.ToUInt64(code), Is.EqualTo(SkewBlob.Magic));
        Assert.That(code[sizeof(ulong)..SkewBlob.TableBytes], Is.All.Zero);
        Assert.That(ClockSkewParameters.ReadFrom(code.AsSpan(SkewBlob.ErrorsOffset)), Is.EqualTo(ClockSkewParameters.None));
    }

    [Test]
    public void A_clock_error_is_read_as_it_was_written()
    {
        var error = new ClockSkewParameters(1, -2, 3, 4, -5, 6, 7);
        var bytes = new byte[ClockSkewParameters.Bytes];
        error.WriteTo(bytes);

        Assert.That(ClockSkewParameters.ReadFrom(bytes), Is.EqualTo(error));
    }

    [Test]
    public void Ending_a_fault_keeps_the_monotonic_offset_and_clears_the_wall_offset()
    {
        var ended = new ClockSkewParameters(BaseNs: 1_000, WallOffsetNs: 5, WallPpm: 7, MonotonicOffsetNs: 100, MonotonicPpm: -250_000, 0, 0).EndedAt(2_000);

        Assert.That(ended, Is.EqualTo(ClockSkewParameters.None with { BaseNs = 2_000, MonotonicOffsetNs = -150 }));
    }

    [TestCase(815, true, Description = "Linux 7.2.13 of Debian, where 768 remain after an alignment to 64")]
    [TestCase(640, true)]
    [TestCase(500, false)]
    public void The_clock_patch_fits_the_smallest_vdso_with_room_to_spare(int zeros, bool fits)
    {
        Require.That(SkewBlob.WhyMissing is null, "Linux on x86-64");
        byte[] image = [.. Enumerable.Repeat((byte)1, 8192 - zeros), .. new byte[zeros]];

        Assert.That(() => PatchedVdso.TailOf(image, SkewBlob.OfThisMachine.Code.Length), fits
            ? Is.GreaterThanOrEqualTo(8192 - zeros)
            : Throws.TypeOf<RaftTorture.Linux.KernelException>());
    }

    [Test]
    public void A_vdso_without_a_clock_is_refused()
    {
        Require.That(SkewBlob.WhyMissing is null, "Linux on x86-64");
        Assert.That(
            () => SkewBlob.OfThisMachine.JumpsFor(new Dictionary<string, int> { ["__vdso_time"] = 64 }),
            Throws.TypeOf<RaftTorture.Linux.KernelException>());
    }
}
