using System.Security.Cryptography;

namespace RaftTorture.Linux.Disks;

/// <summary>
/// Gives a new disk a durable marker (the flushed witness), which every power cut must preserve. It consists of random bytes in an extended
/// attribute of the root directory.
/// </summary>
/// <remarks>
/// It cannot be written just before a cut, because any fsync commits the journal, including the renames that the node has not fsynced. It
/// is not a file, because container engines and some nodes need an empty directory.
/// </remarks>
/// <param name="Path">Any path on the file system. Everything on it becomes durable.</param>
internal sealed record MarkDisk(string Path) : KernelCommand
{
    public const int Bytes = 512;

    private const string Attribute = "trusted.rafttorture";

    /// <returns>Null if the witness is missing.</returns>
    public static string? ReadHash(MountedFilesystem filesystem) =>
        SystemCalls.ReadAttribute(filesystem.Root, Attribute, Bytes) is { } bytes ? WitnessReading.HashOf(bytes) : null;

    protected override void Perform(KernelServices services) =>
        SystemCalls.SetAttributeDurably(MountedFilesystem.ThatMayBeHarmed(Path).Root, Attribute, RandomNumberGenerator.GetBytes(Bytes));
}

/// <summary>
/// Writes a marker file of random bytes (the unflushed witness) to the file system of a path, without an fsync. A power cut must lose it.
/// </summary>
/// <param name="Path">Any path on the file system.</param>
internal sealed record PlaceWitness(string Path, int Bytes) : KernelQuery<WitnessReading>
{
    internal const string Unflushed = "unflushed";

    protected override string FileFailure => $"the marker file cannot be written to the disk of {Path}";

    protected override WitnessReading Answer(KernelServices services)
    {
        var filesystem = MountedFilesystem.Of(Path);
        var directory = filesystem.OwnDirectory;
        var flushed = MarkDisk.ReadHash(filesystem)
            ?? throw new KernelException($"the fsynced marker file of {filesystem.Root} cannot be read");
        Directory.CreateDirectory(directory);
        File.Delete(System.IO.Path.Combine(directory, Unflushed)); // A file that survived an earlier power cut would be misleading.
        var unflushed = RandomNumberGenerator.GetBytes(Bytes);

        // It must not be truncated, because ext4 by default writes a truncated file back when it is closed.
        using var file = File.OpenHandle(System.IO.Path.Combine(directory, Unflushed), FileMode.CreateNew, FileAccess.Write);
        RandomAccess.Write(file, unflushed, 0);
        return new WitnessReading(flushed, WitnessReading.HashOf(unflushed), Bytes);
    }
}

/// <summary>Reads the markers of <see cref="MarkDisk"/> and <see cref="PlaceWitness"/>, if they exist.</summary>
internal sealed record ReadWitness(string Path) : KernelQuery<WitnessReading>
{
    protected override WitnessReading Answer(KernelServices services)
    {
        var filesystem = MountedFilesystem.Of(Path);
        var unflushed = Read(System.IO.Path.Combine(filesystem.OwnDirectory, PlaceWitness.Unflushed));
        return new WitnessReading(
            MarkDisk.ReadHash(filesystem),
            unflushed is null ? null : WitnessReading.HashOf(unflushed),
            unflushed?.Length ?? 0);
    }

    private static byte[]? Read(string path)
    {
        try
        {
            return File.ReadAllBytes(path);
        }
        catch (IOException)
        {
            return null; // The file is missing or unreadable.
        }
    }
}

/// <summary>The state of the two markers that confirm a power cut.</summary>
/// <param name="Flushed">The hash of the durable marker, or null if it is missing.</param>
/// <param name="Unflushed">The hash of the unflushed file, or null if it is missing.</param>
internal sealed record WitnessReading(string? Flushed, string? Unflushed, int UnflushedBytes)
{
    internal static string HashOf(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));
}
