using System.ComponentModel;
using System.Diagnostics;

namespace RaftTorture.EndToEnd.Tests.Machine;

/// <summary>Runs an installed program until it exits.</summary>
internal static class Program
{
    /// <exception cref="Win32Exception">There is no program of this name.</exception>
    public static async Task<(int Code, string Output)> RunAsync(string name, params string[] arguments)
    {
        var result = await Process.RunAndCaptureTextAsync(name, arguments);
        return (result.ExitStatus.ExitCode, result.StandardOutput);
    }
}
