using RaftTorture.Cli.Tests.Recorded;

namespace RaftTorture.Cli.Tests;

/// <summary>The verdict is printed and sets the exit code, even if some output cannot be written.</summary>
public sealed class LostOutputTests
{
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make() => _folder = Directory.CreateTempSubdirectory("raft-torture-lost-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [Test]
    public async Task Unwritable_files_are_reported_after_the_verdict_and_the_others_are_still_written()
    {
        foreach (var file in Directory.GetFiles(RecordedFiles.PathOf("run")))
            File.Copy(file, In(Path.GetFileName(file)));
        var whole = await Invocation.OfAsync("check", _folder.FullName);
        string[] lost = ["report.html", "history.edn"];
        foreach (var file in lost)
        {
            File.Delete(In(file));
            Directory.CreateDirectory(In(file));
        }

        File.Delete(In("summary.md"));
        var answer = await Invocation.OfAsync("check", _folder.FullName);

        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((whole.ExitCode, whole.Output)));
        Assert.That(lost, Has.All.Matches<string>(file => answer.Error.Contains($"{In(file!)} could not be written")), answer.Error);
        Assert.That(File.Exists(In("summary.md")));
        Assert.That(Directory.GetFiles(_folder.FullName, "*.draft"), Is.Empty);
    }

    [Test]
    public void A_failing_writer_is_abandoned_and_reported_once()
    {
        var losses = 0;
        using var writer = new LossyWriter(new ClosedTerminal(), () => false, () => losses++);

        writer.WriteLine("a line");
        writer.Write('c');
        writer.Flush();

        Assert.That(losses, Is.EqualTo(1));
    }

    [Test]
    public void A_write_that_fails_without_an_exception_also_counts_as_lost_output()
    {
        var (losses, inner) = (0, new StringWriter());
        using var writer = new LossyWriter(inner, () => inner.ToString().Length >= 3, () => losses++);

        writer.Write("ab");
        Assert.That(losses, Is.Zero);
        writer.Write("c");
        writer.Write("d");

        Assert.That((losses, inner.ToString()), Is.EqualTo((1, "abc")));
    }

    private string In(string file) => Path.Combine(_folder.FullName, file);

    private sealed class ClosedTerminal : StringWriter
    {
        public override void Write(char value) => throw new IOException("Input/output error");

        public override void Write(string? value) => throw new IOException("Input/output error");

        public override void WriteLine(string? value) => throw new IOException("Input/output error");
    }
}
