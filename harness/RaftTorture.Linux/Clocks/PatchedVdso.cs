using System.Buffers.Binary;

namespace RaftTorture.Linux.Clocks;

/// <summary>
/// A process whose vDSO clock functions jump to our code (the blob), which lies in the unused zero bytes at the end of the vDSO.
/// </summary>
/// <remarks>
/// Every program reads its clocks through the vDSO, static Go binaries included. Only the first bytes of the old functions are overwritten, so a thread inside
/// one of them returns unharmed. Without a clock error the patch returns the correct time. The patch disappears when the process ends or calls exec.
/// </remarks>
internal sealed class PatchedVdso : IDisposable
{
    private const int JumpBytes = 5;
    private const byte Jump = 0xe9;
    private const int Alignment = 16;
    private const int Attempts = 50;

    /// <summary>A vDSO ends with a section header, whose last bytes are zero but in use.</summary>
    private const int ZerosOfLastHeader = 15;

    private readonly ProcessMemory _memory;
    private readonly long _table;

    private PatchedVdso(ProcessMemory memory, long table) => (_memory, _table) = (memory, table);

    /// <summary>The clock error in force.</summary>
    public ClockSkewParameters Error => ClockSkewParameters.ReadFrom(_memory.Read(PlaceOf(Slot), ClockSkewParameters.Bytes));

    private byte Slot => _memory.Read(_table + SkewBlob.SlotOffset, 1)[0];

    /// <summary>The patch of a process, or null if it has none.</summary>
    /// <exception cref="KernelException">The process is gone, is not accessible, or was patched by another version of the harness.</exception>
    public static PatchedVdso? Find(int pid)
    {
        var memory = new ProcessMemory(pid);
        try
        {
            var (address, bytes) = memory.FindVdso();
            if (TableIn(memory.Read(address, bytes)) is { } offset)
                return new PatchedVdso(memory, address + offset);
        }
        catch
        {
            memory.Dispose();
            throw;
        }

        memory.Dispose();
        return null;
    }

    /// <summary>Patches a process unless it is patched already. The process is stopped meanwhile.</summary>
    /// <exception cref="KernelException">The process is gone, is not accessible, or its vDSO has too little free space.</exception>
    public static async Task<PatchedVdso> MakeAsync(int pid, CancellationToken cancellation)
    {
        var blob = SkewBlob.OfThisMachine;
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            if (Find(pid) is { } patch)
                return patch;
            await TryPatchAsync(pid, blob, cancellation);
        }

        return Find(pid) ?? throw new KernelException(
            $"process {pid} cannot be patched: a thread was entering a clock function in all {Attempts} attempts");
    }

    /// <summary>
    /// Puts a clock error into force. Writes it to the inactive slot, then switches slots by a single byte, so that no reader sees half of it.
    /// </summary>
    public void Set(ClockSkewParameters error)
    {
        var next = (byte)(Slot + 1);
        var bytes = new byte[ClockSkewParameters.Bytes];
        error.WriteTo(bytes);
        _memory.Write(PlaceOf(next), bytes);
        _memory.Write(_table + SkewBlob.SlotOffset, [next]);
    }

    /// <summary>The offset of the unused zero bytes at the end of a vDSO.</summary>
    /// <exception cref="KernelException">There are too few of them.</exception>
    public static int TailOf(byte[] image, int needed)
    {
        var used = image.AsSpan().LastIndexOfAnyExcept((byte)0) + 1 + ZerosOfLastHeader;
        var tail = (used + Alignment - 1) / Alignment * Alignment;
        var left = Math.Max(0, image.Length - tail);
        return needed <= left ? tail : throw new KernelException($"the vDSO of this kernel has {left} bytes left, and {needed} are needed");
    }

    public void Dispose() => _memory.Dispose();

    private long PlaceOf(byte slot) => _table + SkewBlob.ErrorsOffset + (slot & 1) * ClockSkewParameters.Bytes;

    private static async Task TryPatchAsync(int pid, SkewBlob blob, CancellationToken cancellation)
    {
        using var memory = new ProcessMemory(pid);
        using var stopped = await StoppedProcess.OfAsync(pid, cancellation);
        var (address, bytes) = memory.FindVdso();
        var image = memory.Read(address, bytes);
        var jumps = blob.JumpsFor(ElfSymbols.Of(image));
        var tail = TailOf(image, blob.Code.Length);
        if (stopped.IsAnyInside(jumps.Keys.Select(from => (address + from, address + from + JumpBytes))))
            return;
        memory.Write(address + tail + sizeof(ulong), blob.Code[sizeof(ulong)..]);
        foreach (var (from, to) in jumps)
            memory.Write(address + from, JumpFrom(from, tail + to));
        memory.Write(address + tail, blob.Code[..sizeof(ulong)]); // Written last, so that it marks a complete patch.
    }

    private static byte[] JumpFrom(int from, int to)
    {
        var jump = new byte[JumpBytes];
        jump[0] = Jump;
        BinaryPrimitives.WriteInt32LittleEndian(jump.AsSpan(1), to - (from + JumpBytes));
        return jump;
    }

    private static int? TableIn(byte[] image)
    {
        for (var at = 0; at + SkewBlob.TableBytes <= image.Length; at += Alignment)
        {
            if (BinaryPrimitives.ReadUInt64LittleEndian(image.AsSpan(at)) == SkewBlob.Magic)
                return IsOurs(image.AsSpan(at)) ? at : throw new KernelException("its vDSO was patched by another version of this harness");
        }

        return null;
    }

    private static bool IsOurs(ReadOnlySpan<byte> found) =>
        found[SkewBlob.TableBytes..].StartsWith(SkewBlob.OfThisMachine.Code.AsSpan(SkewBlob.TableBytes));
}
