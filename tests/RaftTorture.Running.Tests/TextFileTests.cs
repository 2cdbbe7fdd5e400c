using System.Text;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Running.Tests;

/// <summary>Plans and other files as editors and shells save them.</summary>
public sealed class TextFileTests
{
    private const string Text = "name: Größe\nseed: 1\n";

    [Test]
    public void Text_is_read_in_each_encoding_with_a_byte_order_mark()
    {
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode })
            Assert.That(Read([.. encoding.GetPreamble(), .. encoding.GetBytes(Text)]), Is.EqualTo(Text), encoding.WebName);
    }

    [Test]
    public void Latin1_text_is_rejected_with_the_line_of_the_first_invalid_byte() =>
        Assert.That(() => Read(Encoding.Latin1.GetBytes($"seed: 1\n{Text}")), Throws.TypeOf<PlanException>().With.Message.Contains(", line 2: this is not valid UTF-8"));

    [Test]
    public void A_line_above_the_limit_is_rejected_with_its_number() => Assert.That(
        () => Read([(byte)'\n', .. new byte[(32 << 20) + 1]]), Throws.TypeOf<PlanException>().With.Message.Contains(", line 2: "));

    private static string Read(byte[] bytes)
    {
        var path = Path.GetTempFileName();
        try
        {
            File.WriteAllBytes(path, bytes);
            return TextFile.Read(path);
        }
        finally
        {
            File.Delete(path);
        }
    }
}
