namespace RaftTorture.Systems.Described;

/// <summary>A second checkout of the sources around a target file. The file's paths lie there, and its text is the same.</summary>
/// <param name="Root">The folder that the user has named.</param>
/// <param name="OwnRoot">The corresponding folder of the checkout that has the target file.</param>
internal sealed record Checkout(string Root, string OwnRoot)
{
    /// <summary>Matches a folder with the repository of a target file, or else with the working directory or the file's folder.</summary>
    public static Checkout Find(string folder, string file)
    {
        var root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
        var here = Path.GetDirectoryName(Path.GetFullPath(file))!;
        var repository = here;
        while (repository is not null && !IsRepository(repository))
            repository = Path.GetDirectoryName(repository);

        // An older commit may lack the folder of the target file.
        if (repository is not null && IsRepository(root))
            return new(root, repository);
        var candidates = new[] { repository, Environment.CurrentDirectory }.OfType<string>().Select(own => new Checkout(root, own));
        return candidates.FirstOrDefault(each => each.Has(here) && Directory.Exists(each.Locate(here)), new(root, here));

        static bool IsRepository(string path) => Path.Exists(Path.Combine(path, ".git"));
    }

    /// <summary>Returns the full path that corresponds to one of the own checkout. Any other path stays where it is.</summary>
    public string Locate(string path) =>
        Has(path) ? Path.GetFullPath(Path.GetRelativePath(OwnRoot, path), Root) : Path.GetFullPath(path);

    /// <summary>Moves a word of a command line into this checkout if it is a relative path.</summary>
    /// <remarks>A word without a slash may be anything, so it counts only if it has an extension and this checkout has that file.</remarks>
    public string LocateWord(string word)
    {
        if (Path.IsPathRooted(word) || word.AsSpan().ContainsAny('{', '\0'))
            return word;
        var isPath = SystemName.IsPath(word) ? Path.Exists(word) : Path.HasExtension(word) && File.Exists(Locate(word));
        return isPath ? Locate(word) : word;
    }

    /// <summary>Moves the nodes' working directory into this checkout, for paths such as <c>-m raft</c> or <c>-cp a:b</c>.</summary>
    public TargetFile MoveDirectory(TargetFile target)
    {
        var directory = target.Directory?.Text ?? ".";
        return Path.IsPathRooted(directory) || directory.StartsWith('{') ? target : target with { Directory = Locate(directory) };
    }

    private bool Has(string path) =>
        Path.GetRelativePath(OwnRoot, path) is var below && !Path.IsPathRooted(below) && below.Split('/', '\\')[0] != "..";
}
