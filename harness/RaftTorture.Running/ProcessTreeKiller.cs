namespace RaftTorture.Running;

internal static class ProcessTreeKiller
{
    /// <summary>Kills a process and its descendants.</summary>
    /// <remarks>
    /// To find descendants, .NET reads every thread of every process, which costs more than starting a client program. So that search
    /// is skipped if Linux says that there are none.
    /// </remarks>
    public static void KillTree(this Process process) => process.Kill(entireProcessTree: MayHaveChildren(process.Id));

    private static bool MayHaveChildren(int pid)
    {
        try
        {
            return Directory.EnumerateDirectories($"/proc/{pid}/task").Any(thread => File.ReadAllText($"{thread}/children") != "");
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }
}
