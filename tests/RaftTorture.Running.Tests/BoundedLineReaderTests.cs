using System.Text;
using RaftTorture.Running.Files;

namespace RaftTorture.Running.Tests;

public sealed class BoundedLineReaderTests
{
    [TestCase("a\nb\r\nc\rd", "a|b|c|d")]
    [TestCase("\uFEFFä\n\n", "ä|")]
    [TestCase("12345\n1234567\r\nb", "12345|12345…|b")]
    [TestCase("", "")]
    public async Task Lines_are_cut_at_the_limit_however_their_bytes_arrive(string text, string expected)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        foreach (var stream in (Stream[])[new MemoryStream(bytes), new ByteByByte(bytes)])
        {
            var (reader, lines) = (new BoundedLineReader(stream, maxBytes: 5), new List<string>());
            while (await reader.ReadLineAsync() is { } line)
                lines.Add(reader.IsCut ? $"{line}…" : line);

            Assert.That(string.Join('|', lines), Is.EqualTo(expected));
        }
    }

    [Test, Platform("Linux")]
    public void An_endless_line_of_data_is_refused_with_its_number()
    {
        using var zeros = File.OpenRead("/dev/zero");

        Assert.That(
            () => BoundedLineReader.ReadWhole(zeros, "zeros").ToList(), Throws.TypeOf<IOException>().With.Message.Contains("line 1"));
    }

    private sealed class ByteByByte(byte[] bytes) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..1], cancellationToken);
    }
}
