using System.Text.RegularExpressions;
using RaftTorture.Linux.Disks;
using RaftTorture.Worlds.Lockstep;

namespace RaftTorture.Engine.Methods;

/// <summary>A build of a system: the files that its nodes execute, map or read outside their data, its images, and its settings.</summary>
/// <remarks>Its fingerprint has the files of the start. Others are <em>late</em>, such as a module that loads on first use.</remarks>
public sealed partial class TestedBuild
{
    /// <summary>Stands for the build of results during which a file has changed.</summary>
    internal const string Changed = "changed";

    private const string LogName = "files.log";

    private readonly Dictionary<string, FileState> _states;

    /// <param name="settings">The ids of its images, and the flags for its nodes.</param>
    public TestedBuild(IEnumerable<string> files, IReadOnlyList<string> settings)
    {
        Files = [.. files.Select(Path.GetFullPath).Distinct()];
        _states = Files.ToDictionary(file => file, FileState.Read);
        var contents = _states.Select(file => file.Value.Hash ?? file.Key).Distinct().Order(StringComparer.Ordinal);
        Hash = SystemFactory.Combine([.. settings, .. contents]);
    }

    /// <summary>The fingerprint. It differs if any file or setting does, wherever the files are.</summary>
    public string Hash { get; }

    /// <summary>The full paths of the files of the start.</summary>
    public IReadOnlyList<string> Files { get; }

    /// <summary>Returns a file that has other contents now, or that a link no longer leads to; null if there is none.</summary>
    public string? FindChangedFile()
    {
        lock (_states)
            return _states.FirstOrDefault(file => file.Value.HasChanged(file.Key)).Key;
    }

    /// <returns>The hash of each file that is new, by its path; null if none is.</returns>
    public Dictionary<string, string>? AddLateFiles(IEnumerable<string> files)
    {
        lock (_states)
        {
            var added = files.Where(file => !_states.ContainsKey(file) && _states.TryAdd(file, FileState.Read(file)))
                .Where(file => _states[file].Hash is not null).ToDictionary(Shorten, file => _states[file].Hash!);
            return added.Count > 0 ? added : null;
        }

        // A path below the working directory fits another checkout too.
        static string Shorten(string file) => file.StartsWith($"{Environment.CurrentDirectory}/", StringComparison.Ordinal)
            ? Path.GetRelativePath(Environment.CurrentDirectory, file)
            : file;
    }

    /// <summary>Forgets that a finding has occurred on the plan's build if one of the late files of that time has changed since.</summary>
    public static CampaignPlan WithoutOutdatedFailures(CampaignPlan plan)
    {
        var outdated = (plan.Known ?? [])
            .Where(known => known.FailedWith?.Any(file => Installation.HashOf(file.Key) != file.Value) is true).ToList();
        return outdated is [] ? plan : plan with
        {
            Known = [.. plan.Known!.Select(known => outdated.Contains(known) ? known with { FailedOn = null } : known)],
            Earlier = plan.Earlier?.Where(failed => failed.Build != plan.Build
                || !outdated.Exists(known => known.Id == failed.Failure!.Id || known.Test == failed.Test)).ToList(),
        };
    }

    /// <summary>Lets the tracers of this process log the files that their nodes read, for <see cref="TakeLog"/>.</summary>
    internal static void LogFiles() => Environment.SetEnvironmentVariable(SteppedNode.FileLogVariable, LogName);

    /// <summary>Deletes the log of a cluster, and returns its files that belong to neither the machine nor the cluster.</summary>
    /// <param name="directory">That of the cluster, which has the nodes' data and configuration.</param>
    /// <param name="began">A file that was written since is one that the nodes write.</param>
    internal static List<string> TakeLog(string directory, DateTime began)
    {
        var log = Path.Combine(directory, LogName);
        var opened = File.Exists(log) ? BoundedLineReader.ReadCut(log).Distinct().ToList() : [];
        File.Delete(log);
        var own = FileState.RealPathOf(directory);
        var files = opened.Where(path => !OfMachine().IsMatch(path) && !path.StartsWith(own, StringComparison.Ordinal));
        return [.. files.Select(path => PythonCache().Replace(path, "/${module}.py")).Where(path => IsOlder(path, began))];
    }

    /// <summary>Whether a file exists, and was not written since. A time in the future is from another machine's clock.</summary>
    internal static bool IsOlder(string path, DateTime began) =>
        File.Exists(path) && File.GetLastWriteTimeUtc(path) is var written && (written < began || written > DateTime.UtcNow);

    [GeneratedRegex(@"^/(proc|sys|dev|run)/|^/etc/(hosts|hostname|resolv\.conf|machine-id|passwd|group|ld\.so\.cache)$")]
    private static partial Regex OfMachine();

    /// <summary>Python reads a module from its cache if it has one, and from its source otherwise.</summary>
    [GeneratedRegex(@"/__pycache__/(?<module>[^/.]+)\.[^/]*\.pyc$")]
    private static partial Regex PythonCache();

    private sealed record FileState(string RealPath, DateTime Written, string? Hash)
    {
        public static FileState Read(string path) => new(RealPathOf(path), File.GetLastWriteTimeUtc(path), Installation.HashOf(path));

        public static string RealPathOf(string path) => (OperatingSystem.IsLinux() ? SystemCalls.RealPathOf(path) : null) ?? path;

        public bool HasChanged(string path) =>
            RealPathOf(path) != RealPath || (File.GetLastWriteTimeUtc(path) != Written && Installation.HashOf(path) != Hash);
    }
}
