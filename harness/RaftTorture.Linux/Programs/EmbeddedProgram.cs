using RaftTorture.Linux.Disks;
using RaftTorture.Scenarios;

namespace RaftTorture.Linux.Programs;

/// <summary>
/// A program that is embedded in this assembly. It runs from a file in memory, so it works even if all directories are mounted noexec.
/// </summary>
internal sealed class EmbeddedProgram(string resource)
{
    private readonly Lazy<SafeFileHandle> _file = new(() => Create(resource));

    /// <summary>The path of the program, which is valid while this process lives.</summary>
    public string Path => $"/proc/{Environment.ProcessId}/fd/{_file.Value.DangerousGetHandle()}";

    /// <summary>Chooses between the builds of a program for x86-64 and arm64.</summary>
    public static EmbeddedProgram ForThisProcessor(string name) =>
        new($"{name}.{(RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? "arm64" : "x86-64")}");

    private static SafeFileHandle Create(string resource)
    {
        const int closeOnExec = 1, allowSealing = 2;
        var descriptor = CreateInMemory("raft-torture-launcher\0"u8.ToArray(), closeOnExec | allowSealing);
        if (descriptor < 0)
            throw SystemCalls.Failure("make a file in memory");
        var file = new SafeFileHandle(descriptor, ownsHandle: true);
        RandomAccess.Write(file, typeof(EmbeddedProgram).Assembly.ReadBytes(resource), 0);
        Seal(descriptor);
        return file;
    }

    /// <summary>
    /// Forbids all changes to the file. A node must not be able to replace a program that starts later nodes with the harness's rights.
    /// </summary>
    private static void Seal(int descriptor)
    {
        const int addSeals = 1033, noMoreSeals = 1, noShrinking = 2, noGrowing = 4, noWriting = 8;
        if (ControlFile(descriptor, addSeals, noMoreSeals | noShrinking | noGrowing | noWriting) < 0)
            throw SystemCalls.Failure("seal a file in memory");
    }

    [DllImport("libc", EntryPoint = "memfd_create", SetLastError = true)]
    private static extern int CreateInMemory(byte[] name, int flags);

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static extern int ControlFile(int descriptor, int command, nint argument);
}
