using RaftTorture.Reporting.Campaigns;

namespace RaftTorture.Engine.Campaigns;

/// <summary>The folder beside a target file in which users keep a reproducer for each finding, to commit it with the fix.</summary>
public static class ReproducerFiles
{
    /// <summary>Far more than the findings of any system, and replayed within hours.</summary>
    private const int MaxFiles = 1_000;

    /// <summary><c>my-raft.reproducers</c> beside <c>my-raft.yaml</c>. That of a shipped system is in the working directory.</summary>
    public static string FolderOf(string system) => Path.ChangeExtension(SystemName.Parse(system).Name, CampaignFiles.Reproducers);

    /// <returns>Empty if there is no such folder.</returns>
    /// <exception cref="PlanException">A file is malformed. The message has its name and the line.</exception>
    public static IReadOnlyList<Reproducer> Read(string folder, CampaignPlan plan)
    {
        var files = FilesIn(folder).Take(MaxFiles + 1).ToList();
        if (files.Count > MaxFiles)
            throw new PlanException($"{folder} has more than {MaxFiles:N0} reproducers: remove some");
        var read = files.Order(StringComparer.Ordinal)
            .Select(file => (File: file, Finding: ReadFile(file, plan)))
            .ToList();
        if (read.GroupBy(each => each.Finding.Id).FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw new PlanException($"{string.Join(" and ", twice.Select(each => each.File))} have the same id: give each its own");
        return read.ConvertAll(each => each.Finding);
    }

    /// <summary>Returns the ids of the reproducers whose files an older folder lacks.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static IReadOnlyList<string> FindAdded(string folder, string older, CampaignPlan plan) =>
        [.. FilesIn(folder).Where(file => !File.Exists(Path.Combine(older, Path.GetFileName(file)))).Select(e => ReadFile(e, plan).Id)];

    public static bool HasEnding(string file) => Path.GetExtension(file).ToLowerInvariant() is ".yaml" or ".yml";

    /// <exception cref="PlanException">The file is missing or malformed.</exception>
    public static Reproducer ReadFile(string file, CampaignPlan plan) => File.Exists(file)
        ? ReproducerYaml.Parse(YamlFile.Read(file), file, plan)
        : throw new PlanException($"the reproducer {file} does not exist");

    /// <summary>Reads the reproducers that come with the tool for a shipped system, or for a copy of it with the same name.</summary>
    public static IReadOnlyList<Reproducer> ReadShipped(CampaignPlan plan) =>
        Read(ShippedFiles.PathOf(ShippedFiles.Reproducers, Path.GetFileNameWithoutExtension(SystemName.Parse(plan.Systems[0]).Name)), plan);

    /// <summary>Writes the file of a finding.</summary>
    /// <returns>Its path; null if a file of that name exists, and was kept.</returns>
    public static string? Save(string folder, Reproducer finding)
    {
        var path = Path.Combine(folder, finding.FileName);
        if (Path.Exists(path))
            return null;
        Directory.CreateDirectory(folder);
        AtomicFile.Write(path, ReproducerYaml.Write(finding));
        return path;
    }

    /// <summary>Leaves out hidden files, which editors and macOS create with the same ending.</summary>
    private static IEnumerable<string> FilesIn(string folder) => !Directory.Exists(folder) ? []
        : Directory.EnumerateFiles(folder).Where(file => HasEnding(file) && !Path.GetFileName(file).StartsWith('.'));
}
