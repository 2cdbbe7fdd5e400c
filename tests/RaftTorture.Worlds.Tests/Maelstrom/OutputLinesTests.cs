using System.Text;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Maelstrom;

public sealed class OutputLinesTests
{
    [Test]
    public async Task Lines_are_read_whole_whatever_their_length_and_line_ending()
    {
        var text = string.Concat(Enumerable.Range(0, 300).Select(n => new string('x', n * 7) + (n % 2 == 0 ? "\n" : "\r\n")));
        var lines = new List<string>();
        await using var output = new LineSplitter(lines.Add);
        foreach (var piece in Encoding.UTF8.GetBytes(text).Chunk(4096))
            await output.WriteAsync(piece);
        Assert.That(lines.Select(line => line.Length), Is.EqualTo(Enumerable.Range(0, 300).Select(n => n * 7)));
        Assert.That(output.Unfinished, Is.Null);
    }

    [Test]
    public async Task A_line_without_a_line_feed_is_reported_as_unfinished_after_a_while()
    {
        var lines = new List<string>();
        await using var output = new LineSplitter(lines.Add);
        output.Write("{\"src\""u8);
        await Eventually.IsTrue(() => output.Unfinished == "{\"src\"", "it is shown");
        Assert.That(lines, Is.Empty);
        output.Write(":1}\n"u8);
        Assert.That(lines, Is.EqualTo(["{\"src\":1}"]));
        Assert.That(output.Unfinished, Is.Null);
    }
}
