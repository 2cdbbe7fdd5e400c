namespace RaftTorture.Engine.Artifacts;

/// <summary>Writes the result files of a run or a campaign into a directory that may also hold the user's files.</summary>
/// <remarks>
/// A hidden file lists the hash and the name of all that we write, and only a file that still has such a hash is replaced or deleted.
/// Earlier releases wrote no list, and a CI artifact lacks it, so a result file that is not listed is recognized as an
/// <see cref="OutputFile"/>.
/// </remarks>
/// <param name="directory">It need not exist.</param>
public sealed class OutputFolder(string directory)
{
    private const string ListFile = ".raft-torture-files";

    /// <summary>Refuses a directory that has anything with one of these names. A new run or campaign needs them all to be free.</summary>
    /// <exception cref="PlanException">A name is taken.</exception>
    public void DemandAbsent(IEnumerable<string> names) =>
        Refuse(names.Where(name => Path.Exists(In(name))), path => $"{path} exists already: move it, or choose another directory");

    /// <summary>Refuses a directory in which <see cref="Write(string, string)"/> could not write one of these files.</summary>
    /// <exception cref="PlanException">A file is not ours.</exception>
    public void DemandOurs(IEnumerable<string> names)
    {
        DemandNoLinks([ListFile]);
        Refuse(names.Where(IsForeign), OutputFile.WhyKept);
    }

    /// <summary>Refuses a directory in which one of these names is a symbolic link, because writing would follow it.</summary>
    /// <exception cref="PlanException">A name is a link.</exception>
    internal void DemandNoLinks(IEnumerable<string> names) => Refuse(names.Where(IsLink), OutputFile.WhyKept);

    /// <summary>Refuses a directory with a file or a link in the place of one of these folders. They may hold the user's files.</summary>
    /// <exception cref="PlanException">A name is taken.</exception>
    public void DemandFolders(IEnumerable<string> names) => DemandAbsent(names.Where(name => IsLink(name) || !Directory.Exists(In(name))));

    /// <inheritdoc cref="Write(string, IEnumerable{string})"/>
    public void Write(string name, string text) => Write(name, [text]);

    /// <param name="name">The path below the directory, with slashes. Its folder is created if necessary.</param>
    /// <param name="text">The content in pieces.</param>
    /// <exception cref="IOException">A file of that name is not ours, or the file cannot be written.</exception>
    public void Write(string name, IEnumerable<string> text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(In(name)))!);
        AtomicFile.Write(In(name), text, beforeRename: draft =>
        {
            var entry = EntryOf(draft, name);
            if (IsForeign(name) && (IsLink(name) || EntryOf(In(name), name) != entry))
                throw new IOException(OutputFile.WhyKept(In(name)));
            Append(entry); // The old entry stays, so the file is ours whether or not we are killed before the rename.
        });
    }

    /// <summary>Deletes the files that we have written into a folder, except those that are still current.</summary>
    internal void DeleteOthers(string folder, IEnumerable<string> current)
    {
        var files = Directory.Exists(In(folder)) ? Directory.GetFiles(In(folder)) : [];
        foreach (var name in files.Select(file => $"{folder}/{Path.GetFileName(file)}").Except(current).Where(name => !IsForeign(name)))
            File.Delete(In(name));
    }

    /// <summary>Lists a file that we wrote by another way, if its directory has a list. Otherwise it would look edited.</summary>
    internal static void UpdateListOf(string path)
    {
        var folder = new OutputFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
        if (folder.EntriesOf(Path.GetFileName(path)) is not [])
            folder.Append(EntryOf(path, Path.GetFileName(path)));
    }

    private static string EntryOf(string path, string name) => $"{Installation.HashOf(path)} {name}";

    private bool IsForeign(string name)
    {
        if (!File.Exists(In(name)) || IsLink(name))
            return Path.Exists(In(name)); // We write no links here, and a folder is not ours to replace.
        return EntriesOf(name) is [_, ..] entries
            ? !entries.Contains(EntryOf(In(name), name))
            : OutputFile.Named(name)?.Matches(new FileInfo(In(name))) is not true;
    }

    private bool IsLink(string name) => new FileInfo(In(name)).LinkTarget is not null;

    private string[] EntriesOf(string name) => File.Exists(In(ListFile)) && !IsLink(ListFile)
        ? [.. File.ReadLines(In(ListFile)).Where(line => line.Split(' ', 2) is [_, var listed] && listed == name)]
        : [];

    /// <summary>The line break comes first, so that an entry that a full disk has cut off does not spoil the next.</summary>
    private void Append(string entry)
    {
        if (IsLink(ListFile))
            throw new IOException(OutputFile.WhyKept(In(ListFile)));
        File.AppendAllText(In(ListFile), $"\n{entry}");
    }

    private void Refuse(IEnumerable<string> names, Func<string, string> why)
    {
        if (string.Join('\n', names.Select(In).Select(why)) is { Length: > 0 } problems)
            throw new PlanException(problems);
    }

    private string In(string name) => Path.Combine(directory, name);
}
