using System.Formats.Tar;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Disks;
using RaftTorture.Scenarios.Faults;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Disks;

public sealed class DamageFileTests
{
    private readonly byte[] _content = [.. Enumerable.Range(0, 200).Select(number => (byte)number)];
    private TemporaryDirectory _directory = null!;

    private string Log => Path.Combine(_directory.Path, "log");

    [SetUp]
    public void Create()
    {
        _directory = new TemporaryDirectory();
        File.WriteAllBytes(Log, _content);
        File.WriteAllText(Path.Combine(_directory.Path, "lock"), "held");
    }

    [TearDown]
    public void Delete() => _directory.Dispose();

    [Test]
    public async Task A_bit_flip_changes_exactly_one_bit_at_the_reported_offset()
    {
        var report = await DamageAsync(DataDamage.BitFlip, seed: 1);
        var after = await File.ReadAllBytesAsync(Log);
        var changed = Enumerable.Range(0, after.Length).Single(at => after[at] != _content[at]);
        Assert.That(changed, Is.EqualTo(report.Offset));
        Assert.That(System.Numerics.BitOperations.PopCount((uint)(after[changed] ^ _content[changed])), Is.EqualTo(1));
        Assert.That(report.HashAfter, Is.Not.EqualTo(report.HashBefore));
    }

    [Test]
    public async Task A_truncation_cuts_the_file_at_the_reported_offset()
    {
        var report = await DamageAsync(DataDamage.Truncate, seed: 2);
        Assert.That(await File.ReadAllBytesAsync(Log), Is.EqualTo(_content[..(int)report.Offset]));
        Assert.That((report.BytesBefore, report.BytesAfter), Is.EqualTo((200, report.Offset)));
    }

    [Test]
    public async Task The_same_seed_repeats_the_same_damage()
    {
        var first = await DamageAsync(DataDamage.BitFlip, seed: 3);
        await File.WriteAllBytesAsync(Log, _content);
        Assert.That(await DamageAsync(DataDamage.BitFlip, seed: 3), Is.EqualTo(first));
    }

    [Test]
    public void A_lock_file_is_never_damaged()
    {
        File.Delete(Log);
        Assert.That(() => DamageAsync(DataDamage.BitFlip, seed: 4), Throws.TypeOf<KernelException>().With.Message.Contains("contains no data"));
    }

    [Test, Platform("Linux")]
    public void Files_behind_symbolic_links_are_never_damaged()
    {
        var data = Directory.CreateDirectory(Path.Combine(_directory.Path, "data")).FullName;
        File.CreateSymbolicLink(Path.Combine(data, "settings"), Log);
        Directory.CreateSymbolicLink(Path.Combine(data, "up"), "..");
        Assert.That(
            () => DamageAsync(DataDamage.BitFlip, seed: 5, data),
            Throws.TypeOf<KernelException>().With.Message.Contains("contains no data"));
    }

    [Test, Platform("Linux")]
    public async Task Files_with_another_hard_link_or_in_a_linked_directory_are_never_damaged()
    {
        var data = Directory.CreateDirectory(Path.Combine(_directory.Path, "data")).FullName;
        using var link = System.Diagnostics.Process.Start("ln", [Log, Path.Combine(data, "log")]);
        await link.WaitForExitAsync();
        await File.WriteAllTextAsync(Path.Combine(_directory.Path, "other"), "outside");
        var up = Directory.CreateSymbolicLink(Path.Combine(data, "up"), "..").FullName;
        foreach (var directory in new[] { data, up })
            Assert.That(() => DamageAsync(DataDamage.BitFlip, seed: 5, directory, "**"), Throws.TypeOf<KernelException>());
        Assert.That(await File.ReadAllBytesAsync(Path.Combine(data, "log")), Is.EqualTo(_content));
    }

    [TestCase("*", "log")]
    [TestCase("**/lo?", "log")]
    [TestCase("*/*.wal", "a/1.wal")]
    [TestCase("a/**", "a/$b/2.wal a/1.wal")]
    [TestCase("**/$b/*", "a/$b/2.wal")]
    [TestCase("**/*.wal", "a/$b/2.wal a/1.wal")]
    public async Task Only_files_that_a_glob_matches_are_damaged(string glob, string files)
    {
        Directory.CreateDirectory(Path.Combine(_directory.Path, "a", "$b"));
        await File.WriteAllBytesAsync(Path.Combine(_directory.Path, "a", "1.wal"), _content);
        await File.WriteAllBytesAsync(Path.Combine(_directory.Path, "a", "$b", "2.wal"), _content);
        var damaged = new SortedSet<string>(StringComparer.Ordinal);
        for (var seed = 0; seed < 12; seed++)
            damaged.Add((await DamageAsync(DataDamage.BitFlip, seed, null, glob)).File.Replace('\\', '/'));
        Assert.That(string.Join(' ', damaged), Is.EqualTo(files));
    }

    [TestCase(DataDamage.BitFlip)]
    [TestCase(DataDamage.Truncate)]
    public async Task Preallocated_zeros_at_the_end_of_a_file_are_never_damaged(DataDamage damage)
    {
        await File.AppendAllBytesAsync(Log, new byte[1 << 20]);
        Assert.That((await DamageAsync(damage, seed: 6, null, "log")).Offset, Is.LessThan(_content.Length));
    }

    [Test, Platform("Linux")]
    public async Task A_copy_of_the_data_keeps_symbolic_links_even_if_they_dangle()
    {
        File.CreateSymbolicLink(Path.Combine(_directory.Path, "owner"), "host:4711");
        Directory.CreateSymbolicLink(Path.Combine(_directory.Path, "current"), ".");
        using var copy = new TemporaryDirectory();
        await using var kernel = new OwnKernel();
        await kernel.AskAsync(new CopyFiles(_directory.Path, copy.Path), default);
        var entries = new DirectoryInfo(copy.Path).EnumerateFileSystemInfos().Select(entry => $"{entry.Name}>{entry.LinkTarget}");
        Assert.That(entries, Is.EquivalentTo(new[] { "log>", "lock>", "owner>host:4711", "current>." }));
        Assert.That(await kernel.AskAsync(new CountFiles(copy.Path), default), Is.EqualTo(new FileCount(2, 204)));
    }

    [Test, Platform("Linux")]
    public async Task A_copy_of_a_file_with_holes_has_the_same_bytes_and_keeps_the_last_hole()
    {
        using (var file = File.OpenHandle(Log, FileMode.Open, FileAccess.Write))
        {
            await RandomAccess.WriteAsync(file, _content, 2 << 20);
            RandomAccess.SetLength(file, 16 << 20);
        }

        using var copy = new TemporaryDirectory();
        await using var kernel = new OwnKernel();
        await kernel.AskAsync(new CopyFiles(_directory.Path, copy.Path), default);

        using var copied = SystemCalls.OpenForReading(Path.Combine(copy.Path, "log"));
        Assert.That(SystemCalls.EndOfData(copied), Is.InRange(2 << 20, 8 << 20));
        var (expected, actual) = (await File.ReadAllBytesAsync(Log), await File.ReadAllBytesAsync(Path.Combine(copy.Path, "log")));
        Assert.That(actual.AsSpan().SequenceEqual(expected));
    }

    [Test, Platform("Linux")]
    public async Task A_copy_leaves_out_what_is_not_a_regular_file_and_stores_no_zeros()
    {
        await File.WriteAllBytesAsync(Log, [.. _content, .. new byte[8 << 20]]);
        using var pipe = System.Diagnostics.Process.Start("mkfifo", Path.Combine(_directory.Path, "pipe"));
        await pipe.WaitForExitAsync();
        using var copy = new TemporaryDirectory();
        await using var kernel = new OwnKernel();

        await kernel.AskAsync(new CopyFiles(_directory.Path, copy.Path), default);

        Assert.That(Directory.GetFiles(copy.Path).Select(Path.GetFileName), Has.Member("log").And.No.Member("pipe"));
        AssertSparse(Path.Combine(copy.Path, "log"));
    }

    [Test, Platform("Linux")]
    public async Task An_archive_is_extracted_without_its_devices_and_its_zeros()
    {
        using var archive = new MemoryStream();
        await using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            var content = new MemoryStream([.. _content, .. new byte[8 << 20]]);
            await writer.WriteEntryAsync(new PaxTarEntry(TarEntryType.BlockDevice, "device"));
            await writer.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, "log") { DataStream = content });
        }

        archive.Position = 0;
        using var copy = new TemporaryDirectory();

        await SparseFiles.ExtractAsync(archive, copy.Path, default);

        Assert.That(Directory.GetFiles(copy.Path).Select(Path.GetFileName), Is.EqualTo(["log"]));
        AssertSparse(Path.Combine(copy.Path, "log"));
    }

    [Test, Platform("Linux")]
    public void Preallocated_zeros_are_freed_in_place()
    {
        File.WriteAllBytes(Log, [.. _content, .. new byte[8 << 20]]);

        SparseFiles.FreeZeros(new FileInfo(Log));

        AssertSparse(Log);
    }

    private void AssertSparse(string path)
    {
        using var file = SystemCalls.OpenForReading(path);
        Assert.That(SystemCalls.EndOfData(file), Is.LessThan(1 << 20));
        Assert.That(File.ReadAllBytes(path).AsSpan().SequenceEqual([.. _content, .. new byte[8 << 20]]));
    }

    private async Task<DamageReport> DamageAsync(DataDamage damage, long seed, string? data = null, params string[] globs)
    {
        await using var kernel = new OwnKernel();
        return await kernel.AskAsync(new DamageFile(data ?? _directory.Path, damage, seed) { Globs = [.. globs] }, default);
    }
}
