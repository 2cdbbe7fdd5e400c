using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using RaftTorture.Linux.Disks;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Disks;

[FullTier]
public sealed class LoopDiskTests
{
    [Test]
    public async Task A_disk_keeps_its_files_from_one_mount_to_the_next()
    {
        await using var disk = await LoopDiskOfTest.MakeAsync();
        await File.WriteAllTextAsync(disk.PathOf("word"), "kept");
        await disk.UnmountAsync();
        Assert.That(File.Exists(disk.PathOf("word")), Is.False);

        await disk.MountAsync();
        Assert.That(await File.ReadAllTextAsync(disk.PathOf("word")), Is.EqualTo("kept"));
    }

    [Test]
    public async Task Nothing_is_left_of_a_disk_whose_kernel_is_disposed()
    {
        var disk = await LoopDiskOfTest.MakeAsync();
        var device = disk.Device;
        Assert.That(IsAttached(device), Is.True);
        Assert.That(File.Exists(disk.Image), Is.False, "the image needs no name");
        await disk.DisposeAsync();
        await Eventually.IsTrue(() => !IsAttached(device), $"{device} is free again");
        Assert.That(await File.ReadAllTextAsync("/proc/self/mounts"), Does.Not.Contain(disk.Mount));
    }

    [Test]
    public async Task A_filesystem_that_is_shut_down_keeps_only_what_was_fsynced()
    {
        await using var disk = await LoopDiskOfTest.MakeAsync();
        disk.WriteDurably("flushed", [1, 2, 3]);
        await File.WriteAllBytesAsync(disk.PathOf("unflushed"), [4, 5, 6]);
        await disk.Kernel.AskAsync(new ShutDownFilesystem(disk.Mount), default);
        Assert.That(() => File.WriteAllBytes(disk.PathOf("late"), [7]), Throws.InstanceOf<IOException>());

        await disk.UnmountAsync();
        await disk.MountAsync();
        Assert.That(await File.ReadAllBytesAsync(disk.PathOf("flushed")), Is.EqualTo(new byte[] { 1, 2, 3 }));
        Assert.That(File.Exists(disk.PathOf("unflushed")), Is.False);
    }

    [Test, Slow]
    public async Task A_filesystem_that_fails_under_running_writers_keeps_all_that_they_have_fsynced()
    {
        await using var disk = await LoopDiskOfTest.MakeAsync();
        var roundsWithLoss = 0;
        for (var round = 0; round < 300; round++)
        {
            string[] logs = [disk.PathOf("a"), disk.PathOf("b"), disk.PathOf("c")];
            using var started = new CountdownEvent(logs.Length);
            var writers = logs.Select(log => OnThread(() => FlushUntilError(log, started))).ToArray();
            Assert.That(started.Wait(Hang.Limit));
            await disk.Kernel.AskAsync(new FailFilesystem(disk.Mount), default);
            var flushed = await Task.WhenAll(writers).WaitAsync(Hang.Limit);
            await disk.RemountAsync();
            var kept = logs.Select(log => File.ReadAllBytes(log).Count(each => each != 0));
            roundsWithLoss += kept.Zip(flushed).Any(bytes => bytes.First < bytes.Second) ? 1 : 0;
        }

        Assert.That(roundsWithLoss, Is.Zero);
    }

    [Test]
    public async Task A_disk_that_is_formatted_is_empty()
    {
        await using var disk = await LoopDiskOfTest.MakeAsync();
        disk.WriteDurably("old", [1]);
        await disk.UnmountAsync();
        await disk.Kernel.AskAsync(new FormatDisk(disk.Device), default);
        await disk.MountAsync();
        Assert.That(File.Exists(disk.PathOf("old")), Is.False);
    }

    [Test]
    public async Task Formatting_waits_until_the_old_file_system_has_released_the_disk()
    {
        await using var disk = await LoopDiskOfTest.MakeAsync();
        var formatted = disk.Kernel.AskAsync(new FormatDisk(disk.Device), default);
        await Assert.ThrowsAsync<TimeoutException>(() => formatted.WaitAsync(TimeSpan.FromMilliseconds(300)));
        await disk.UnmountAsync();
        await formatted;
    }

    [Test]
    public async Task A_filesystem_that_is_not_on_a_loop_disk_is_not_harmed()
    {
        await using var disk = await LoopDiskOfTest.MakeAsync();
        var elsewhere = AppContext.BaseDirectory;
        Assert.That(() => disk.Kernel.AskAsync(new ShutDownFilesystem(elsewhere), default), Throws.TypeOf<KernelException>());
        Assert.That(() => disk.Kernel.AskAsync(new FreezeFilesystem(elsewhere), default), Throws.TypeOf<KernelException>());
    }

    [Test]
    public async Task An_unmount_waits_until_the_mount_is_no_longer_in_use()
    {
        await using var disk = await LoopDiskOfTest.MakeAsync();
        var user = File.Create(disk.PathOf("open"));
        var gone = disk.UnmountAsync();
        Assert.That(gone.IsCompleted, Is.False);
        await user.DisposeAsync();
        await gone;
        Assert.That(File.Exists(disk.PathOf("open")), Is.False);
    }

    private static Task<long> OnThread(Func<long> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <returns>The number of bytes whose fsync has succeeded.</returns>
    private static long FlushUntilError(string path, CountdownEvent started)
    {
        using var log = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
        var (entry, flushed) = (Enumerable.Repeat((byte)'x', 80).ToArray(), 0L);
        try
        {
            for (; ; flushed += entry.Length)
            {
                RandomAccess.Write(log, entry, flushed);
                if (FlushData(log) != 0)
                    return flushed;
                if (flushed == 0)
                    started.Signal();
            }
        }
        catch (IOException)
        {
            return flushed;
        }
    }

    [DllImport("libc", EntryPoint = "fdatasync")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int FlushData(SafeFileHandle file);

    private static bool IsAttached(string device) => Directory.Exists($"/sys/block/{Path.GetFileName(device)}/loop");
}
