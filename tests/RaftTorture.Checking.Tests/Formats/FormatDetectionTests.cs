using System.Text;
using RaftTorture.Checking.Formats;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Checking.Tests.Formats;

internal sealed class FormatDetectionTests
{
    [TestCase(0, HistoryFormat.JsonLines)]
    [TestCase(1, HistoryFormat.Edn)]
    [TestCase(2, HistoryFormat.Edn)]
    [TestCase(3, HistoryFormat.JepsenLog)]
    public void The_format_is_detected_from_the_content_and_gives_the_same_events(int sample, HistoryFormat format)
    {
        var file = Reading.Of(Samples.All[sample]);
        Assert.That(file.Format, Is.EqualTo(format));
        Assert.That(Reading.Lines(file), Is.EqualTo(Reading.Lines(Reading.Of(Samples.JsonLines))));
    }

    [Test]
    public void Each_format_may_be_gzipped([Range(0, 3)] int sample)
    {
        var file = Reading.Of(Reading.Pack(Samples.All[sample]));
        Assert.That(file.IsPacked, Is.True);
        Assert.That(file.Events, Is.EqualTo(Reading.Of(Samples.All[sample]).Events));
    }

    [Test]
    public void A_byte_order_mark_and_empty_lines_are_ignored() =>
        Assert.That(Reading.Of("\uFEFF\r\n \n" + Samples.JsonLines).Events, Has.Count.EqualTo(8));

    /// <summary>Older versions of PowerShell write UTF-16 when output is redirected with <c>&gt;</c>.</summary>
    [Test]
    public void Files_in_UTF_16_are_read([Values] bool isBigEndian, [Range(0, 3)] int sample)
    {
        var utf16 = new UnicodeEncoding(isBigEndian, byteOrderMark: true);
        byte[] bytes = [.. utf16.GetPreamble(), .. utf16.GetBytes(Samples.All[sample])];
        Assert.That(Reading.Of(bytes).Events, Is.EqualTo(Reading.Of(Samples.All[sample]).Events));
    }

    [Test]
    public void UTF_16_without_a_byte_order_mark_is_refused([Range(0, 3)] int sample) =>
        Assert.That(() => Reading.Of(Encoding.Unicode.GetBytes(Samples.All[sample])), Throws.TypeOf<HistoryFormatException>());

    [Test]
    public void A_tar_archive_is_refused_although_it_contains_a_log()
    {
        var archive = "jepsen.log".PadRight(257, '\0') + "ustar".PadRight(255, '\0') + "\n" + Samples.Log;
        Assert.That(() => Reading.Of(archive), Throws.TypeOf<HistoryFormatException>().With.Message.Contains("tar"));
    }

    [Test]
    public void UTF_16_that_is_damaged_is_an_error() =>
        Assert.That(() => Reading.Of([0xFF, 0xFE, .. Encoding.Unicode.GetBytes("{\"f\":\""), 0x00, 0xD8, 0x20, 0x00]), Throws.TypeOf<HistoryFormatException>());

    [TestCase("")]
    [TestCase(" \n\n")]
    public void A_file_without_content_is_empty(string text) => Assert.That(Reading.Of(text).Format, Is.EqualTo(HistoryFormat.Empty));

    [TestCase("\n\nnot a history", "history line 3: not a history: expected JSON lines, EDN or a Jepsen log")]
    [TestCase("[\n  {\n    \"process\": 1\n  }\n]", "history line 2: the event has no \"type\"")]
    [TestCase("\0\u0001\u0002\uFFFD", "history line 1: not a history")]
    public void A_file_that_is_not_a_history_is_rejected_with_a_line_number(string text, string message) =>
        Assert.That(() => Reading.Of(text), Throws.TypeOf<HistoryFormatException>().With.Message.StartsWith(message));

    [Test]
    public void An_unsupported_compression_is_named_in_the_error() =>
        Assert.That(() => Reading.Of([0x28, 0xB5, 0x2F, 0xFD, 0x24, 0x05]),
            Throws.TypeOf<HistoryFormatException>().With.Message.Contains("the file is packed with zstd: unpack it first"));

    [Test]
    public void A_file_of_two_formats_is_an_error_where_the_second_begins() => Assert.Multiple(() =>
    {
        Assert.That(() => Reading.Of(Samples.JsonLines + Samples.Edn), Throws.TypeOf<HistoryFormatException>().With.Property("LineNumber").EqualTo(9));
        Assert.That(() => Reading.Of(Samples.Edn + Samples.JsonLines), Throws.TypeOf<HistoryFormatException>().With.Property("LineNumber").EqualTo(9));
    });
}
