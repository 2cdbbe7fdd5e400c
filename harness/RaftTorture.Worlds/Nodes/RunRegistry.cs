using System.Text.Json;

namespace RaftTorture.Worlds.Nodes;

/// <summary>A run in the registry: its harness process and its node processes.</summary>
internal sealed record RegisteredRun(string RunId, ProcessIdentity Harness, IReadOnlyList<ProcessIdentity> Nodes);

/// <summary>
/// The registry of runs on this machine, with one file per run. If a harness is killed, the next one finds the remaining node processes here.
/// </summary>
/// <remarks>
/// The files name processes to kill. So the directory must belong to the user, and is ignored if others can write to it. Nodes normally end with their parent;
/// the registry covers those that do not.
/// </remarks>
internal sealed class RunRegistry(string directory)
{
    private readonly Lock _gate = new();

    /// <summary>The registry for all runs except those of tests.</summary>
    public static RunRegistry OfThisMachine { get; } = new(Path.Combine(Path.GetTempPath(), $"raft-torture-{Environment.UserName}"));

    /// <summary>Records the processes of a run. Replaces the file atomically, so readers never see half of it.</summary>
    public void Register(string runId, IEnumerable<ProcessIdentity> nodes)
    {
        if (!PrivateDirectory.IsTrusted(directory))
            return;
        lock (_gate)
        {
            PrivateDirectory.Make(directory);
            var entry = new RegisteredRun(runId, ProcessIdentity.Own, [.. nodes]);
            var draft = PathOf(runId) + ".draft";
            var text = JsonSerializer.Serialize(entry);
            try
            {
                File.WriteAllText(draft, text);
            }
            catch (DirectoryNotFoundException)
            {
                // Another run has just ended and removed the directory. With this file in it, the directory stays.
                PrivateDirectory.Make(directory);
                File.WriteAllText(draft, text);
            }

            File.Move(draft, PathOf(runId), overwrite: true);
        }
    }

    /// <summary>Removes a run that has ended and left no processes.</summary>
    public void Unregister(string runId)
    {
        if (!Directory.Exists(directory) || !PrivateDirectory.IsTrusted(directory))
            return;
        File.Delete(PathOf(runId));
        PrivateDirectory.RemoveIfEmpty(directory);
    }

    /// <summary>All registered runs, sorted by id.</summary>
    public IReadOnlyList<RegisteredRun> Read() =>
        !Directory.Exists(directory) || !PrivateDirectory.IsTrusted(directory) ? []
        : [.. Directory.GetFiles(directory, "*.json").Order().Select(Read).OfType<RegisteredRun>()];

    /// <summary>Kills the remaining processes of dead runs, and removes these runs and the diagnostic files of their processes.</summary>
    /// <returns>One sentence for each run that had remaining processes, or a warning that the registry cannot be trusted.</returns>
    public IReadOnlyList<string> End()
    {
        if (!PrivateDirectory.IsTrusted(directory))
            return [$"{directory} is writable by others, so dead runs are neither found nor registered: remove it"];
        var sentences = new List<string>();
        foreach (var dead in Read().Where(run => !run.Harness.IsAlive))
        {
            var pids = dead.Nodes.Where(node => node.IsAlive).Select(node => node.Pid).ToList();
            foreach (var pid in pids)
                Signal.Kill.SendTo(pid);
            foreach (var process in dead.Nodes.Append(dead.Harness))
                process.RemoveDiagnosticFiles();
            Unregister(dead.RunId);
            if (pids.Count > 0)
                sentences.Add($"found {pids.Count} node processes of the dead run {dead.RunId} ({string.Join(", ", pids)}): ended");
        }

        return sentences;
    }

    private string PathOf(string runId) => Path.Combine(directory, $"{runId}.json");

    private static RegisteredRun? Read(string file)
    {
        try
        {
            return JsonSerializer.Deserialize<RegisteredRun>(File.ReadAllText(file));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or JsonException)
        {
            // Another harness has just removed the file, or it is not ours. In both cases there is nothing to kill.
            return null;
        }
    }
}

/// <summary>A directory that only this user can write to, inside a directory that is shared with others.</summary>
internal static class PrivateDirectory
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode OthersWrite = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <summary>Creates the directory if it is missing. On Windows, the temporary directory is private to each user already.</summary>
    public static void Make(string path)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, OwnerOnly);
    }

    /// <summary>True if only this user can have written to the directory, or if it does not exist.</summary>
    public static bool IsTrusted(string path)
    {
        if (OperatingSystem.IsWindows() || !Directory.Exists(path))
            return true;
        if (new DirectoryInfo(path).LinkTarget is not null || (File.GetUnixFileMode(path) & OthersWrite) != 0)
            return false;
        try
        {
            // Only the owner may change the mode (chmod(2)), so success proves the ownership.
            File.SetUnixFileMode(path, OwnerOnly);
            return true;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    public static void RemoveIfEmpty(string path)
    {
        try
        {
            Directory.Delete(path);
        }
        catch (IOException)
        {
            // Another run uses the directory, or has removed it.
        }
    }
}
