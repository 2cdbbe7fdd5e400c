using Docker.DotNet;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker.Tests;

public sealed class LogLinesTests
{
    [TestCase(1)]
    [TestCase(3)]
    [TestCase(1000)]
    public async Task Lines_are_reassembled_from_any_chunks_and_not_mixed_with_the_other_stream(int piece)
    {
        byte[] bytes = [.. FakeEngine.Frame(1, "one t"), .. FakeEngine.Frame(2, "err"), .. FakeEngine.Frame(1, "wo\nthree\r\nfour"), .. FakeEngine.Frame(2, "or\n")];
        Assert.That(await LinesAsync(bytes, piece), Is.EqualTo(new[] { "one two", "three", "error", "four" }));
    }

    [Test]
    public async Task A_very_long_line_is_split_instead_of_growing_in_memory()
    {
        var bytes = Enumerable.Range(0, 10).SelectMany(_ => FakeEngine.Frame(1, new string('x', 60_000))).ToArray();
        var lines = await LinesAsync(bytes, 1 << 20);
        Assert.That(lines, Has.Count.GreaterThan(3));
        Assert.That(lines.Sum(line => line.Length), Is.EqualTo(600_000));
    }

    [Test]
    public async Task A_multibyte_character_is_decoded_although_its_bytes_arrive_separately()
    {
        var lines = new List<string>();
        await using (var written = new LineSplitter(lines.Add))
        {
            foreach (var one in "größe\n"u8.ToArray())
                written.WriteByte(one);
        }

        Assert.That(lines, Is.EqualTo(new[] { "größe" }));
    }

    private static async Task<List<string>> LinesAsync(byte[] bytes, int piece)
    {
        var lines = new List<string>();
        using var output = new MultiplexedStream(new Pieces(bytes, piece), multiplexed: true);
        await using var words = new LineSplitter(lines.Add);
        await using var errors = new LineSplitter(lines.Add);
        await output.CopyOutputToAsync(words, words, errors, CancellationToken.None);
        await words.DisposeAsync();
        return lines;
    }

    /// <summary>A stream that returns at most the given number of bytes per read.</summary>
    private sealed class Pieces(byte[] bytes, int most) : MemoryStream(bytes)
    {
        public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            base.ReadAsync(buffer, offset, Math.Min(count, most), cancellationToken);
    }
}
