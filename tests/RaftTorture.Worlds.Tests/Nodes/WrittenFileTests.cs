using System.IO.MemoryMappedFiles;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Disks;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Worlds.Tests.Nodes;

/// <summary>The process of the tests stands for the node.</summary>
[Platform("Linux")]
public sealed class WrittenFileTests
{
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void CreateFolder() => (_folder = Directory.CreateTempSubdirectory("raft-torture-written-")).CreateSubdirectory("data");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    [TestCase("raft.log", "entry", 0, true)]
    [TestCase("raft.log", "", 0, false)]
    [TestCase("server.pid", "17", 2, false)]
    [TestCase("debug", "12:00:01 INFO started", 0, false)]
    [TestCase("trace", "event", 0, false)]
    public async Task Only_a_recent_write_that_is_no_debug_log_or_trace_counts_as_data(string name, string text, int hours, bool hasData)
    {
        var path = $"{_folder}/data/{name}";
        File.WriteAllText(path, text);
        File.SetLastWriteTimeUtc(path, DateTime.UtcNow.AddHours(-hours));

        Assert.That((await FindAsync()).HasData, Is.EqualTo(hasData));
    }

    [Test]
    public async Task An_open_file_outside_the_data_directory_is_named()
    {
        using var inside = File.OpenHandle($"{_folder}/data/state", FileMode.Create, FileAccess.Write);
        using var outside = File.OpenHandle($"{_folder}/wal", FileMode.Create, FileAccess.Write);
        RandomAccess.Write(inside, [1], 0);
        RandomAccess.Write(outside, [1], 0);

        var found = await FindAsync();

        Assert.That(found.Elsewhere.Where(path => path.Contains(_folder.Name)), Is.EqualTo([$"{_folder}/wal"]));
    }

    [TestCase("state dir", MemoryMappedFileAccess.ReadWrite, ExpectedResult = true)]
    [TestCase("state dir", MemoryMappedFileAccess.Read, ExpectedResult = false)]
    [TestCase("hsperfdata_root", MemoryMappedFileAccess.ReadWrite, ExpectedResult = false)]
    [TestCase("data", MemoryMappedFileAccess.ReadWrite, ExpectedResult = false)]
    public async Task<bool> A_closed_file_outside_the_data_directory_is_named_if_it_is_mapped_for_writing(
        string folder, MemoryMappedFileAccess access)
    {
        var path = $"{_folder.CreateSubdirectory(folder)}/vote";
        File.WriteAllBytes(path, new byte[16]);
        using var file = MemoryMappedFile.CreateFromFile(path);
        using var view = file.CreateViewAccessor(0, 16, access);
        file.Dispose();
        File.SetLastWriteTimeUtc(path, DateTime.UtcNow.AddHours(-2));

        return (await FindAsync()).Elsewhere.Contains(path);
    }

    private async Task<WrittenFiles> FindAsync()
    {
        await using var kernel = new OwnKernel();
        var request = new FindWrittenFiles(Environment.ProcessId, $"{_folder}/data", "trace", TimeSpan.FromHours(1));
        return await kernel.AskAsync(request, default);
    }
}
