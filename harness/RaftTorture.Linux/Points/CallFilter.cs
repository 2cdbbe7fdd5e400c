using System.Buffers.Binary;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Linux.Points;

/// <summary>A system call at which a fault can be injected (a point), and which of its arguments names the file.</summary>
/// <param name="Number">Its number on x86-64.</param>
/// <param name="Name">Its name, as in its manual page.</param>
/// <param name="Action">What it does to the file.</param>
/// <param name="File">How the arguments name the file.</param>
/// <param name="At">The index of the argument that names the file. If the call takes a directory for relative paths, that is the argument
/// before it.</param>
internal sealed record WatchedSystemCall(int Number, string Name, SystemCallKind Action, FileArgumentKind File, int At)
{
    /// <summary>O_CREAT.</summary>
    public const int Create = 0x40;

    /// <summary>Only calls with one of these bits in an argument are points.</summary>
    public (int Argument, int Bits)? Flags { get; init; }

    /// <summary>
    /// Whether the call has an argument for the directory that a path is relative to. Otherwise that is the working directory of the
    /// process.
    /// </summary>
    public bool HasDirectory { get; init; }

    /// <summary>All calls that can be points. Writes and sends are frequent, so they are held only on demand.</summary>
    public static ImmutableArray<WatchedSystemCall> All { get; } =
    [
        new(74, "fsync", SystemCallKind.Flush, FileArgumentKind.Descriptor, 0),
        new(75, "fdatasync", SystemCallKind.Flush, FileArgumentKind.Descriptor, 0),
        new(26, "msync", SystemCallKind.Flush, FileArgumentKind.Address, 0),
        new(277, "sync_file_range", SystemCallKind.Flush, FileArgumentKind.Descriptor, 0),
        new(306, "syncfs", SystemCallKind.Flush, FileArgumentKind.Descriptor, 0),
        new(209, "io_submit", SystemCallKind.Flush, FileArgumentKind.ControlBlock, 2),
        new(76, "truncate", SystemCallKind.Truncate, FileArgumentKind.Path, 0),
        new(77, "ftruncate", SystemCallKind.Truncate, FileArgumentKind.Descriptor, 0),
        new(285, "fallocate", SystemCallKind.Truncate, FileArgumentKind.Descriptor, 0),
        new(82, "rename", SystemCallKind.Rename, FileArgumentKind.Path, 1),
        new(264, "renameat", SystemCallKind.Rename, FileArgumentKind.Path, 3) { HasDirectory = true },
        new(316, "renameat2", SystemCallKind.Rename, FileArgumentKind.Path, 3) { HasDirectory = true },
        new(84, "rmdir", SystemCallKind.Unlink, FileArgumentKind.Path, 0),
        new(87, "unlink", SystemCallKind.Unlink, FileArgumentKind.Path, 0),
        new(263, "unlinkat", SystemCallKind.Unlink, FileArgumentKind.Path, 1) { HasDirectory = true },
        new(2, "open", SystemCallKind.Create, FileArgumentKind.Path, 0) { Flags = (1, Create) },
        new(85, "creat", SystemCallKind.Create, FileArgumentKind.Path, 0),
        new(257, "openat", SystemCallKind.Create, FileArgumentKind.Path, 1) { HasDirectory = true, Flags = (2, Create) },
        new(437, "openat2", SystemCallKind.Create, FileArgumentKind.Path, 1) { HasDirectory = true },
        new(86, "link", SystemCallKind.Create, FileArgumentKind.Path, 1),
        new(265, "linkat", SystemCallKind.Create, FileArgumentKind.Path, 3) { HasDirectory = true },
        new(88, "symlink", SystemCallKind.Create, FileArgumentKind.Path, 1),
        new(266, "symlinkat", SystemCallKind.Create, FileArgumentKind.Path, 2) { HasDirectory = true },
        new(83, "mkdir", SystemCallKind.Create, FileArgumentKind.Path, 0),
        new(258, "mkdirat", SystemCallKind.Create, FileArgumentKind.Path, 1) { HasDirectory = true },
        new(1, "write", SystemCallKind.Write, FileArgumentKind.Descriptor, 0),
        new(18, "pwrite64", SystemCallKind.Write, FileArgumentKind.Descriptor, 0),
        new(20, "writev", SystemCallKind.Write, FileArgumentKind.Descriptor, 0),
        new(296, "pwritev", SystemCallKind.Write, FileArgumentKind.Descriptor, 0),
        new(328, "pwritev2", SystemCallKind.Write, FileArgumentKind.Descriptor, 0),
        new(44, "sendto", SystemCallKind.Send, FileArgumentKind.Descriptor, 0),
        new(46, "sendmsg", SystemCallKind.Send, FileArgumentKind.Descriptor, 0),
    ];
}

/// <summary>How the arguments of a system call name a file.</summary>
internal enum FileArgumentKind
{
    Descriptor,
    Path,

    /// <summary>An address in its memory that maps the file.</summary>
    Address,

    /// <summary>The address of a list of control blocks (io_submit(2)). The first one has the descriptor.</summary>
    ControlBlock,
}

/// <summary>The seccomp(2) filter that selects the watched calls of a process. All other calls pass without delay.</summary>
internal static class CallFilter
{
    private const uint X64 = 0xC000003E; // AUDIT_ARCH_X86_64
    private const int NumberAt = 0, ArchitectureAt = 4, ArgumentsAt = 16; // Offsets in struct seccomp_data.
    private const ushort Load = 0x20, JumpIfEqual = 0x15, JumpIfAnyBit = 0x45, Return = 0x06;
    private const uint Allow = 0x7fff0000, Notify = 0x7fc00000;

    /// <summary>The instructions in hexadecimal, as the launcher takes them.</summary>
    /// <param name="unwatched">The kinds of calls that are not held.</param>
    public static string For(params SystemCallKind[] unwatched)
    {
        var code = new List<byte>();
        Add(Load, ArchitectureAt);
        Add(JumpIfEqual, X64, then: 1);
        Add(Return, Allow); // A program for another processor has other numbers.
        Add(Load, NumberAt);
        foreach (var call in WatchedSystemCall.All.Where(call => !unwatched.Contains(call.Action)))
        {
            if (call.Flags is not { } flags)
            {
                Add(JumpIfEqual, (uint)call.Number, otherwise: 1);
                Add(Return, Notify);
                continue;
            }

            Add(JumpIfEqual, (uint)call.Number, otherwise: 4);
            Add(Load, (uint)(ArgumentsAt + (sizeof(ulong) * flags.Argument)));
            Add(JumpIfAnyBit, (uint)flags.Bits, otherwise: 1);
            Add(Return, Notify);
            Add(Return, Allow);
        }

        Add(Return, Allow);
        return Convert.ToHexStringLower([.. code]);

        void Add(ushort operation, uint operand, byte then = 0, byte otherwise = 0)
        {
            Span<byte> instruction = stackalloc byte[8];
            BinaryPrimitives.WriteUInt16LittleEndian(instruction, operation);
            (instruction[2], instruction[3]) = (then, otherwise);
            BinaryPrimitives.WriteUInt32LittleEndian(instruction[4..], operand);
            code.AddRange(instruction);
        }
    }
}
