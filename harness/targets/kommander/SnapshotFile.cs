using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.Win32.SafeHandles;

namespace KommanderStore;

/// <summary>The content of the store at one point of the log.</summary>
/// <param name="Index">All entries up to this one are included.</param>
/// <param name="LastCommand">The index of the last command. The store never sees the library's own entries, such as checkpoints.</param>
internal sealed record State(long Index, long LastCommand, ImmutableDictionary<string, string> Values)
{
    public static readonly State Empty = new(0, 0, ImmutableDictionary<string, string>.Empty);
}

/// <summary>Keeps a state on disk. The library leaves that to the application.</summary>
internal sealed class SnapshotFile(string directory)
{
    private readonly string _path = Path.Combine(directory, "snapshot.json");

    public State Load()
    {
        if (!File.Exists(_path))
            return State.Empty;

        // The last process may have been killed just after its rename.
        Sync(directory);
        return JsonSerializer.Deserialize<State>(File.ReadAllBytes(_path))!;
    }

    public void Save(State state)
    {
        var temporary = $"{_path}.tmp";
        File.WriteAllBytes(temporary, JsonSerializer.SerializeToUtf8Bytes(state));
        Sync(temporary);
        File.Move(temporary, _path, overwrite: true);
        Sync(directory);
    }

    /// <summary>Calls fsync directly, because .NET ignores its errors, and cannot open a directory.</summary>
    private static void Sync(string path)
    {
        const int readOnly = 0;
        var descriptor = open(path, readOnly);
        if (descriptor < 0)
            throw new IOException($"Cannot open {path}: {Marshal.GetLastPInvokeErrorMessage()}");
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        if (fsync(descriptor) < 0)
            throw new IOException($"Cannot fsync {path}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [DllImport("libc", SetLastError = true)]
    private static extern int open(string path, int flags);

    [DllImport("libc", SetLastError = true)]
    private static extern int fsync(int descriptor);
}
