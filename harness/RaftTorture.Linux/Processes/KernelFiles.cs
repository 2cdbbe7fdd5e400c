using RaftTorture.Linux.Disks;

namespace RaftTorture.Linux.Processes;

/// <summary>Reads <c>/proc</c> and <c>/sys</c>, whose files vanish at any moment. What is gone or hidden counts as empty.</summary>
internal static class KernelFiles
{
    public static string ReadText(string path) => TryRead(() => File.ReadAllText(path), "");

    public static string[] ReadLines(string path) => TryRead(() => File.ReadAllLines(path), []);

    public static string[] ListEntries(string directory) => TryRead(() => Directory.GetFileSystemEntries(directory), []);

    public static IEnumerable<int> ListProcesses() => ListNumbers("/proc");

    /// <summary>The open descriptors of a process, each with what it refers to: a path, or a text like <c>socket:[42]</c>.</summary>
    public static IEnumerable<(int Number, string Target)> ListDescriptors(int pid) =>
        from number in ListNumbers($"/proc/{pid}/fd")
        select (number, SystemCalls.TargetOf($"/proc/{pid}/fd/{number}") ?? "");

    private static IEnumerable<int> ListNumbers(string directory) =>
        from entry in ListEntries(directory)
        let name = Path.GetFileName(entry)
        where name.All(char.IsAsciiDigit)
        select int.Parse(name, CultureInfo.InvariantCulture);

    private static T TryRead<T>(Func<T> read, T empty)
    {
        try
        {
            return read();
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return empty;
        }
    }
}
