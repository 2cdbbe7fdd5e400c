using System.ComponentModel;
using System.Diagnostics;

namespace RaftTorture.Engine.Methods;

/// <summary>The commit that is checked out in a Git repository whose tracked files have no changes.</summary>
/// <param name="Root">The top folder of the repository.</param>
public sealed record SourceCommit(string Hash, string Root)
{
    /// <summary>The commit that clones have. For a pull request, GitHub checks out a merge that its next push replaces.</summary>
    public string PublicHash
    {
        get
        {
            var branch = Environment.GetEnvironmentVariable("GITHUB_REF") ?? "";
            if (!branch.StartsWith("refs/pull/", StringComparison.Ordinal) || Environment.GetEnvironmentVariable("GITHUB_SHA") != Hash)
                return Hash;

            // A shallow clone hides the parents from other commands.
            var header = (Git(Root, "cat-file", "commit", Hash) ?? "").Split('\n').Select(line => line.Split(' '));
            return header.ToList() is [_, ["parent", _], ["parent", var head], ..] ? head : Hash;
        }
    }

    /// <param name="path">A file or a folder in the repository.</param>
    /// <returns>Null without Git, and if tracked files have changes, because no commit is tested then.</returns>
    public static SourceCommit? Of(string path)
    {
        if (!Path.Exists(path))
            return null;
        var folder = Directory.Exists(path) ? path : Path.GetDirectoryName(Path.GetFullPath(path))!;
        var isClean = Git(folder, "status", "--porcelain", "--untracked-files=no") is "";
        return isClean && Git(folder, "rev-parse", "HEAD", "--show-toplevel")?.Split('\n') is [var hash, var root] ? new(hash, root) : null;
    }

    /// <summary>Whether another commit descends from this one, as the tip of a branch does during a bisection.</summary>
    public bool IsBefore(string other) =>
        other != Hash && Git(Root, "merge-base", "--is-ancestor", "--end-of-options", Hash, other) is not null;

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
            var git = Process.RunAndCaptureText(start);
            return git.ExitStatus.ExitCode == 0 ? git.StandardOutput.Trim() : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
