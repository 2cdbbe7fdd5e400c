using System.Buffers.Binary;
using System.Text;

namespace RaftTorture.Linux.Disks;

/// <summary>A disk that is backed by a file (loop(4)). It exists as long as this object holds it or it is mounted, then disappears by itself.</summary>
/// <remarks>
/// The device is locked while in use (systemd.io/BLOCK_DEVICE_LOCKING). This distinguishes it from a device whose harness was killed. The handle is read-only,
/// because a kernel may refuse to mount a device that others have open for writing.
/// </remarks>
internal sealed class LoopDevice : IDisposable
{
    private const uint GetFree = 0x4C82;
    private const uint Configure = 0x4C0A;
    private const int ConfigBytes = 304;
    private const int FlagsAt = 60;
    private const int AutoClear = 4;

    private static readonly TimeSpan AttachTimeout = TimeSpan.FromSeconds(10), PollInterval = TimeSpan.FromMilliseconds(2);

    private readonly SafeFileHandle _hold;

    private LoopDevice(string path, SafeFileHandle hold) => (Path, _hold) = (path, hold);

    /// <summary>Such as <c>/dev/loop3</c>.</summary>
    public string Path { get; }

    /// <exception cref="KernelException">There is no loop driver, or it refuses.</exception>
    public static async Task<LoopDevice> AttachAsync(string imagePath, CancellationToken cancellationToken)
    {
        try
        {
            using var image = File.OpenHandle(imagePath, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            using var control = File.OpenHandle("/dev/loop-control", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < AttachTimeout;)
            {
                if (TryAttach(image, control) is { } device)
                    return device;
                await Task.Delay(PollInterval, cancellationToken); // The kernel offers the same device until another process attaches it.
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new KernelException($"no loop device is available: {refused.Message}", refused);
        }

        throw new KernelException($"no loop device is available: other processes took every free one for {AttachTimeout.TotalSeconds} s");
    }

    public void Dispose() => _hold.Dispose();

    /// <summary>Attaches the image to a free device. Returns null if another process took that device first.</summary>
    /// <remarks>
    /// The device is locked first, because otherwise <see cref="ClearAbandonedDisks"/> in another process could mount the new disk.
    /// </remarks>
    private static LoopDevice? TryAttach(SafeFileHandle image, SafeFileHandle control)
    {
        var number = SystemCalls.Control(control, GetFree);
        if (number < 0)
            throw SystemCalls.Failure("find a free loop device");
        var path = string.Create(CultureInfo.InvariantCulture, $"/dev/loop{number}");
        DeviceNodeCreator.Make(path, number);
        var hold = SystemCalls.TryOpenDevice(path, forWriting: false);
        if (hold is not null && SystemCalls.TryLock(hold) && TryConfigure(path, image))
            return new LoopDevice(path, hold);
        hold?.Dispose();
        return null;
    }

    private static bool TryConfigure(string path, SafeFileHandle image)
    {
        using var device = SystemCalls.TryOpenDevice(path, forWriting: true);
        if (device is null)
            return false;
        if (SystemCalls.Control(device, Configure, ConfigOf(image)) >= 0)
            return true;
        return Marshal.GetLastPInvokeError() == SystemCalls.Busy ? false : throw SystemCalls.Failure($"attach the disk image to {path}");
    }

    /// <summary>A <c>struct loop_config</c> with the file's descriptor and the flag that releases the device after its last use.</summary>
    private static byte[] ConfigOf(SafeFileHandle image)
    {
        var config = new byte[ConfigBytes];
        BinaryPrimitives.WriteInt32LittleEndian(config, (int)image.DangerousGetHandle());
        BinaryPrimitives.WriteInt32LittleEndian(config.AsSpan(FlagsAt), AutoClear);
        return config;
    }
}

/// <summary>Creates the file in <c>/dev</c> that represents a loop device. Kernels without udev have only the first few, and containers have none.</summary>
internal static class DeviceNodeCreator
{
    private const int Major = 7;
    private const uint BlockDeviceForOwner = 0x6000 | 0x180;

    /// <summary>Creates the file if it is missing.</summary>
    /// <exception cref="KernelException">The file cannot be created.</exception>
    public static void Make(string path, int number)
    {
        if (!File.Exists(path) && MakeNode(Encoding.UTF8.GetBytes(path + '\0'), BlockDeviceForOwner, DeviceNumber(number)) != 0 && !File.Exists(path))
            throw SystemCalls.Failure($"make {path}");
    }

    /// <summary>Encodes a device number as makedev(3) does.</summary>
    private static ulong DeviceNumber(int minor) => ((ulong)Major << 8) | ((ulong)minor & 0xff) | (((ulong)minor & ~0xffUL) << 12);

    [DllImport("libc", EntryPoint = "mknod", SetLastError = true)]
    private static extern int MakeNode(byte[] path, uint mode, ulong device);
}
