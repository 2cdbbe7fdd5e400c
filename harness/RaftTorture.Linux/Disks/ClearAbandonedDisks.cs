using System.Text.RegularExpressions;
using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Disks;

/// <summary>
/// Thaws file systems whose harness was killed while they were frozen. Their loop devices, and the processes that wait for them, then disappear by themselves.
/// </summary>
/// <remarks>
/// A disk belongs to a harness if its image has the right name. It is abandoned if nobody holds its lock and the lock is visible here. Other disks are not
/// touched.
/// </remarks>
/// <param name="Mark">The text by which the names of the images are recognized.</param>
/// <returns>How many there were.</returns>
internal sealed record ClearAbandonedDisks(string Mark = ClearAbandonedDisks.ImageMark) : KernelQuery<int>
{
    public const string ImageMark = "raft-torture-disk";

    protected override int Answer(KernelServices services)
    {
        var names = Directory.GetDirectories("/sys/block", "loop*").Select(block => Path.GetFileName(block)).Order(StringComparer.Ordinal);
        return names.Where(HasMark).Count(TryClear);
    }

    /// <param name="name">Such as <c>loop3</c>.</param>
    private bool HasMark(string name)
    {
        var image = KernelFiles.ReadText($"/sys/block/{name}/loop/backing_file");
        return image.Contains(Mark, StringComparison.Ordinal) && DeviceDirectoryIdentity.Judge(image);
    }

    /// <returns>Whether it was frozen. A disk that is only unlocked may have just been released, and disappears by itself.</returns>
    private bool TryClear(string name)
    {
        var device = $"/dev/{name}";
        try
        {
            DeviceNodeCreator.Make(device, int.Parse(name["loop".Length..], CultureInfo.InvariantCulture));
            using var hold = SystemCalls.OpenForReading(device);

            // The mark is read again, because the device may have got another owner before it was opened.
            return SystemCalls.TryLock(hold) && HasMark(name) && AwaitUnmounted.IsMounted(device) && Thaw(device);
        }
        catch (KernelException)
        {
            return false; // The device has disappeared meanwhile.
        }
    }

    /// <summary>
    /// Thaws a device. A file system that was frozen when its last mount disappeared still exists in the kernel. Mounting the device makes
    /// it accessible again.
    /// </summary>
    private static bool Thaw(string device)
    {
        var place = Directory.CreateTempSubdirectory("raft-torture-thaw-").FullName;
        try
        {
            if (SystemCalls.MountAt(device, place, "ext4", "") is var refused and not 0)
                throw SystemCalls.Failure($"mount {device}", refused);
            using var freeze = new FilesystemFreeze(MountedFilesystem.Of(place));
            return freeze.Thaw();
        }
        finally
        {
            // Unmount lazily, because a process that another thread is just starting has a copy of the handle, which keeps the mount busy.
            SystemCalls.UnmountFrom(place, isLazy: true);
            Directory.Delete(place);
        }
    }
}

/// <summary>
/// Identifies the <c>/dev</c> of a harness by the device that it lies on. Locks of loop devices are visible only within the same <c>/dev</c>, and containers
/// have their own. The names of disk images therefore include this mark.
/// </summary>
internal static partial class DeviceDirectoryIdentity
{
    /// <summary>Such as <c>.dev0-6</c>.</summary>
    public static string Mark { get; } = MarkOf(SystemCalls.DeviceOf("/dev"));

    /// <summary>Whether locks taken by the creator of an image are visible here. False if its name has no mark.</summary>
    public static bool Judge(string image) => Marks().Matches(image) is [.., var last] && last.Value == Mark;

    private static string MarkOf((int Major, int Minor) device) => $".dev{device.Major}-{device.Minor}";

    [GeneratedRegex(@"\.dev[0-9]+-[0-9]+")]
    private static partial Regex Marks();
}
