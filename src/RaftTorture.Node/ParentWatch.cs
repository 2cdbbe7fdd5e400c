using System.Runtime.InteropServices;

namespace RaftTorture.Node;

/// <summary>Stops the node when its parent dies, so that a killed test run leaves no processes behind.</summary>
/// <remarks>
/// Uses two mechanisms. A pipe on standard input closes when the parent dies; this works on every system, but a suspended process does not
/// notice. Linux's parent-death signal also kills suspended processes.
/// </remarks>
internal static partial class ParentWatch
{
    private const int SetParentDeathSignal = 1;
    private const int Kill = 9;

    public static void Start()
    {
        if (OperatingSystem.IsLinux() && SetProcessControl(SetParentDeathSignal, Kill, 0, 0, 0) != 0)
            NodeLog.Write($"the parent-death signal could not be set: error {Marshal.GetLastPInvokeError()}");
        new Thread(ReadToTheEnd) { Name = "parent watch", IsBackground = true }.Start();
    }

    private static void ReadToTheEnd()
    {
        using var input = Console.OpenStandardInput();
        input.CopyTo(Stream.Null); // The content does not matter, only that the pipe is open.
        NodeLog.Write("the parent process has ended: stopping");
        Environment.Exit(0);
    }

    [LibraryImport("libc", EntryPoint = "prctl", SetLastError = true)]
    private static partial int SetProcessControl(int option, nuint argument2, nuint argument3, nuint argument4, nuint argument5);
}
