using RaftTorture.Checking.Histories;

namespace RaftTorture.Checking.Tests.Formats;

internal sealed class GzipTests
{
    private static readonly byte[] Packed = Reading.Pack(string.Concat(Enumerable.Range(0, 5000).Select(i =>
        $$"""
        {"index":{{2 * i}},"process":1,"type":"invoke","f":"write","value":{{i * 7919 % 5003}}}
        {"index":{{(2 * i) + 1}},"process":1,"type":"ok","f":"write","value":{{i * 7919 % 5003}}}

        """)));

    [Test]
    public void A_gzipped_file_is_read_completely() => Assert.That(Reading.Of(Packed).Events, Has.Count.EqualTo(10_000));

    [Test]
    public void A_truncated_gzip_file_is_an_error_at_the_first_unreadable_line()
    {
        var thrown = Assert.Throws<HistoryFormatException>(() => Reading.Of(Packed[..(Packed.Length / 2)]))!;
        Assert.That(thrown.Reason, Is.EqualTo("the gzip data is truncated or damaged here"));
        Assert.That(thrown.LineNumber, Is.InRange(2000, 9000));
    }

    [Test]
    public void A_gzip_file_truncated_at_any_position_is_an_error([Values(3, 9, 10, 11, 500, -9, -8, -4, -1)] int length) =>
        Assert.That(() => Reading.Of(Packed[..(length < 0 ? Packed.Length + length : length)]), Throws.TypeOf<HistoryFormatException>());

    /// <summary><c>cat a.gz b.gz</c>, rotated logs and parallel compressors produce such files.</summary>
    [Test]
    public void A_gzip_file_with_several_members_is_read_as_one_text([Values(1, 7, 4096)] int size)
    {
        var text = string.Concat(Enumerable.Range(0, 400).Select(i => $$"""{"process":{{i}},"type":"invoke","f":"write","value":{{i * 7919 % 5003}}}""" + "\n"));
        byte[] parts = [.. text.Chunk(size * 10).SelectMany(part => Reading.Pack(new string(part))), .. Reading.Pack("")];
        Assert.That(Reading.Of(parts).Events, Has.Count.EqualTo(400));
        Assert.That(() => Reading.Of(parts[..^3]), Throws.TypeOf<HistoryFormatException>());
        Assert.That(() => Reading.Of([.. Packed, .. Packed[..(Packed.Length / 3)]]), Throws.TypeOf<HistoryFormatException>());
    }

    [Test]
    public void Every_proper_prefix_of_a_gzip_file_is_an_error()
    {
        var packed = Reading.Pack(Samples.JsonLines);
        for (var length = 2; length < packed.Length; length++)
            Assert.That(() => Reading.Of(packed[..length]), Throws.TypeOf<HistoryFormatException>(), $"{length} bytes");
    }

    [Test]
    public void Text_that_was_appended_to_a_gzip_file_is_an_error([Values("\n", "\u001F", "{}\n")] string text) => Assert.That(
        () => Reading.Of([.. Packed, .. System.Text.Encoding.UTF8.GetBytes(text)]), Throws.TypeOf<HistoryFormatException>());

    [Test]
    public void A_corrupted_byte_in_a_gzip_file_is_an_error()
    {
        byte[] damaged = [.. Packed];
        damaged[Packed.Length / 2] ^= 0x40;
        Assert.That(() => Reading.Of(damaged), Throws.TypeOf<HistoryFormatException>());
    }
}
