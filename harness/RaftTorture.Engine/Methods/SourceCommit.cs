using System.ComponentModel;
using System.Diagnostics;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Methods;

/// <summary>Finds the commit of the system under test: that of the Git repository which has its target file.</summary>
public static class SourceCommit
{
    /// <returns>Null for a shipped system, without Git, and if tracked files have changes, because no commit was tested then.</returns>
    public static string? Of(string system)
    {
        var file = SystemName.Parse(system).Name;
        if (!File.Exists(file))
            return null;
        var folder = Path.GetDirectoryName(Path.GetFullPath(file))!;
        return Git(folder, "status", "--porcelain", "--untracked-files=no") is "" ? Git(folder, "rev-parse", "--verify", "HEAD") : null;
    }

    /// <summary>Under sudo the repository belongs to another user, so Git must accept it, and must not rewrite its index as root.</summary>
    private static string? Git(string folder, params string[] arguments)
    {
        var start = new ProcessStartInfo(
            "git", ["--no-optional-locks", "-c", "safe.directory=*", "-c", "core.fsmonitor=false", .. arguments])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        try
        {
            using var git = Process.Start(start)!;
            git.BeginErrorReadLine();
            var output = git.StandardOutput.ReadToEnd();
            git.WaitForExit();
            return git.ExitCode == 0 ? output.Trim() : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
