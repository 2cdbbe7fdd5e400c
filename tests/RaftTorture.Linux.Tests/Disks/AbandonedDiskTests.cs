using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Disks;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Disks;

/// <summary>Tests the disks that a harness leaves behind when it is killed.</summary>
[FullTier]
public sealed class AbandonedDiskTests
{
    private TemporaryDirectory _directory = null!;

    private string Mark => Path.GetFileName(_directory.Path);

    [SetUp]
    public void Create()
    {
        Require.Root();
        Require.Programs("mkfs.ext4", "unshare");
        _directory = new TemporaryDirectory();
    }

    [TearDown]
    public void Delete() => _directory?.Dispose();

    [Test]
    public async Task A_mounted_disk_disappears_when_its_harness_is_killed()
    {
        var (harness, device) = await DoomedDisk.StartAsync(_directory.Path);
        Assert.That(ImageOf(device), Does.Contain(Mark));
        harness.Kill();
        await harness.WaitForExitAsync();
        await Eventually.IsTrue(() => !ImageOf(device).Contains(Mark), $"{device} is free again");
    }

    [Test]
    public async Task A_disk_that_was_frozen_when_its_harness_was_killed_is_found_and_thawed()
    {
        var (harness, device) = await DoomedDisk.StartAsync(_directory.Path, DoomedDisk.Frozen);
        Assert.That(await ClearAsync(), Is.Zero, "its harness is still running");
        harness.Kill();
        await harness.WaitForExitAsync();
        await Eventually.IsTrueAsync(async () => await ClearAsync() == 1, "the frozen disk is found");
        await Eventually.IsTrue(() => !ImageOf(device).Contains(Mark), $"{device} is free again");
    }

    [Test]
    public async Task A_frozen_disk_of_a_harness_with_another_dev_directory_is_left_alone_because_its_lock_is_invisible()
    {
        var (harness, device) = await DoomedDisk.StartAsync(_directory.Path, DoomedDisk.Frozen, DoomedDisk.OwnDevices);
        try
        {
            Assert.That(await ClearAsync(), Is.Zero, "its harness is still running");
        }
        finally
        {
            harness.StandardInput.Close(); // It thaws its disk and exits.
            await harness.WaitForExitAsync();
        }

        await Eventually.IsTrue(() => !ImageOf(device).Contains(Mark), $"{device} is free again");
    }

    [Test, Slow]
    public async Task Creating_disks_and_clearing_abandoned_ones_concurrently_do_not_interfere()
    {
        var makers = Task.WhenAll(Enumerable.Range(0, 3).Select(maker => Task.Run(() => MakeAndReleaseDisksAsync(maker))));
        var cleared = 0;
        while (!makers.IsCompleted)
            cleared += await ClearAsync();

        await makers;
        Assert.That(cleared, Is.Zero);
    }

    [Test]
    public async Task A_disk_that_was_released_but_is_still_mounted_is_not_reported_as_abandoned()
    {
        await using var maker = new OwnKernel();
        await using var kernel = new OwnKernel();
        var disk = await maker.AskAsync(new MakeLoopDisk(Path.Combine(_directory.Path, "image"), 16L << 20), default);
        await kernel.AskAsync(new MountDisk(disk, Path.Combine(_directory.Path, "disk")), default);
        await maker.DisposeAsync();

        Assert.That(await ClearAsync(), Is.Zero);
    }

    private async Task MakeAndReleaseDisksAsync(int maker)
    {
        for (var round = 0; round < 30; round++)
        {
            await using var kernel = new OwnKernel();
            var place = Path.Combine(_directory.Path, $"{maker}-{round}");
            var disk = await kernel.AskAsync(new MakeLoopDisk($"{place}.img", 16L << 20), default);
            await kernel.AskAsync(new MountDisk(disk, place), default);
        }
    }

    private async Task<int> ClearAsync()
    {
        await using var kernel = new OwnKernel();
        return await kernel.AskAsync(new ClearAbandonedDisks(Mark), default);
    }

    private static string ImageOf(string device)
    {
        try
        {
            return File.ReadAllText($"/sys/block/{Path.GetFileName(device)}/loop/backing_file");
        }
        catch (IOException)
        {
            return "";
        }
    }
}
