using RaftTorture.Campaigns;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;

namespace RaftTorture.Engine.Campaigns;

/// <summary>The folder beside a target file in which users keep a reproducer for each finding, to commit it with the fix.</summary>
public static class ReproducerFiles
{
    /// <summary>The folder of a validation that has the reproducers of its findings.</summary>
    public const string InValidation = "reproducers";

    /// <summary>Far more than the findings of any system, and replayed within hours.</summary>
    private const int MaxFiles = 1_000;

    /// <summary>File systems allow 255 bytes. The id is in the file, so its name may be shorter.</summary>
    private const int MaxNameLength = 200;

    /// <summary><c>my-raft.reproducers</c> beside <c>my-raft.yaml</c>. That of a shipped system is in the working directory.</summary>
    public static string FolderOf(string system) => Path.ChangeExtension(SystemName.Parse(system).Name, InValidation);

    public static string NameOf(KnownFinding finding) => $"{finding.Signature[..Math.Min(finding.Signature.Length, MaxNameLength)]}.yaml";

    /// <returns>Empty if there is no such folder.</returns>
    /// <exception cref="PlanException">A file is malformed. The message has its name and the line.</exception>
    public static IReadOnlyList<KnownFinding> Read(string folder, CampaignPlan plan)
    {
        var files = (Directory.Exists(folder) ? Directory.EnumerateFiles(folder) : []).Where(IsReproducer).Take(MaxFiles + 1).ToList();
        if (files.Count > MaxFiles)
            throw new PlanException($"{folder} has more than {MaxFiles:N0} reproducers: remove some");
        var read = files.Order(StringComparer.Ordinal)
            .Select(file => (File: file, Finding: ReproducerYaml.Parse(YamlFile.Read(file), file, plan)))
            .ToList();
        if (read.GroupBy(each => each.Finding.Signature).FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw new PlanException($"{string.Join(" and ", twice.Select(each => each.File))} have the same id: give each its own");
        return read.ConvertAll(each => each.Finding);

        // Editors and macOS leave hidden files with the same ending.
        static bool IsReproducer(string file) =>
            Path.GetExtension(file).ToLowerInvariant() is ".yaml" or ".yml" && !Path.GetFileName(file).StartsWith('.');
    }

    /// <summary>Reads the reproducers that come with the tool for a shipped system, or for a copy of it with the same name.</summary>
    public static IReadOnlyList<KnownFinding> ReadShipped(CampaignPlan plan) =>
        Read(ShippedFiles.PathOf(ShippedFiles.Reproducers, Path.GetFileNameWithoutExtension(SystemName.Parse(plan.Systems[0]).Name)), plan);

    /// <summary>Writes the file of a finding.</summary>
    /// <returns>Its path; null if a file of that name exists, and was kept.</returns>
    public static string? Save(string folder, KnownFinding finding)
    {
        var path = Path.Combine(folder, NameOf(finding));
        if (Path.Exists(path))
            return null;
        Directory.CreateDirectory(folder);
        AtomicFile.Write(path, ReproducerYaml.Write(finding));
        return path;
    }
}
