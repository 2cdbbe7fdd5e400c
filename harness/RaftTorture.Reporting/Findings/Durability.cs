using RaftTorture.Lockstep;

namespace RaftTorture.Reporting.Findings;

/// <summary>Finds the calls of a node that no fsync had made durable when its power was cut.</summary>
/// <remarks>
/// A write needs an fsync of its file. A rename or an unlink needs one of its directory, and for a new file either is enough. A file system
/// may keep more than that, so such a call is not always lost.
/// </remarks>
internal sealed class Durability
{
    private readonly Dictionary<int, (string Why, string File)> _marks = [];

    /// <summary>The indexes of the calls that still wait for an fsync, by the file or directory that needs it.</summary>
    private readonly Dictionary<string, List<int>> _writes = [], _names = [];

    /// <summary>The index of the call that created each file, until that is durable.</summary>
    private readonly Dictionary<string, int> _creations = [];

    /// <summary>The index of the last rename to each name.</summary>
    private readonly Dictionary<string, int> _lastRenames = [];

    /// <summary>The writes whose fsync has failed. A later fsync does not store them.</summary>
    private readonly List<(string File, int Index)> _dropped = [];

    /// <returns>By the index of a call: why it was not durable, and the last name of the file that it has written or renamed.</returns>
    public static Dictionary<int, (string Why, string File)> FindUnsynced(IReadOnlyList<LoggedDiskCall> calls, IEnumerable<long> cutsNs)
    {
        var (state, next) = (new Durability(), 0);
        foreach (var cutNs in cutsNs.Order())
        {
            for (; next < calls.Count && calls[next].TimeNs <= cutNs; next++)
                state.Add(calls[next], next);
            state.CutPower();
        }

        return state._marks;
    }

    private static string DirectoryOf(string file) => file.LastIndexOf('/') is > 0 and var end ? file[..end] : ".";

    private static List<int> Pending(Dictionary<string, List<int>> all, string file) =>
        all.TryGetValue(file, out var own) ? own : all[file] = [];

    private static string WithoutFsyncOf(string directory) =>
        $"no fsync of {(directory == "." ? "the data directory" : $"the directory {directory}")} followed";

    private void Add(LoggedDiskCall call, int index)
    {
        switch (call)
        {
            case { Name: "fsync" or "fdatasync", Fault: not "" }:
                _dropped.AddRange(Pending(_writes, call.File).Select(write => (call.File, write)));
                _writes.Remove(call.File);
                break;
            case { Fault: not ("" or "short") }:
                break;
            case { Name: "write" or "truncate" }:
                Pending(_writes, call.File).Add(index);
                break;
            case { Name: "open" or "mkdir" }:
                _creations[call.File] = index;
                break;
            case { Name: "rename" or "unlink" }:
                Move(call, index);
                break;
            case { Name: "fsync" or "fdatasync" or "io_submit" }:
                _writes.Remove(call.File);
                _names.Remove(call.File);
                foreach (var file in _creations.Keys.Where(file => file == call.File || DirectoryOf(file) == call.File).ToList())
                    _creations.Remove(file);
                break;
            case { Name: "sync-write" }:
                _creations.Remove(call.File);
                break;
            case { Name: "msync" }: // Its file is not known, so no write is claimed to be at risk.
                _writes.Clear();
                break;
            case { Name: "sync" }:
                Forget();
                break;
        }
    }

    /// <summary>Records a rename or an unlink. The unsynced writes of a file follow it to its new name.</summary>
    private void Move(LoggedDiskCall call, int index)
    {
        var wasTemporary = _creations.Remove(call.File) && call.NewName == "";
        _writes.Remove(call.NewName);
        if (_writes.Remove(call.File, out var writes) && call.NewName != "")
            _writes[call.NewName] = writes;
        _lastRenames[call.NewName] = index;
        if (!wasTemporary)
            Pending(_names, DirectoryOf(call.NewName == "" ? call.File : call.NewName)).Add(index);
    }

    private void CutPower()
    {
        var newNames = _lastRenames.ToDictionary(each => each.Value, each => each.Key);
        foreach (var (file, index) in _writes.SelectMany(each => each.Value.Select(index => (each.Key, index))))
            _marks[index] = ("no fsync of the file followed", file);
        foreach (var (directory, index) in _names.SelectMany(each => each.Value.Select(index => (each.Key, index))))
            _marks[index] = (WithoutFsyncOf(directory), newNames.GetValueOrDefault(index, ""));
        foreach (var (file, index) in _creations)
            _marks[index] = (WithoutFsyncOf(DirectoryOf(file)), "");
        foreach (var (file, index) in _dropped)
            _marks[index] = ("its fsync failed", file);
        _dropped.Clear();
        Forget();
    }

    private void Forget()
    {
        _writes.Clear();
        _names.Clear();
        _creations.Clear();
    }
}
