namespace RaftTorture.Engine.Campaigns;

/// <summary>Reads the plan file of a campaign.</summary>
public static class CampaignYaml
{
    /// <exception cref="PlanException">The file cannot be read, or is wrong: line and reason.</exception>
    public static CampaignPlan Load(string path) => Parse(FileErrors.ReadOrRefuse(path, $"{path} cannot be read"), path).InVersions();

    internal static CampaignPlan Parse(string yaml, string file)
    {
        var plan = (CampaignPlan)new YamlRecordReader(file).Read(typeof(CampaignPlan), YamlFile.RootOf(yaml, file));
        var problems = string.Join('\n', plan.Problems().Select(problem => $"{file}: {problem}"));
        return problems.Length == 0 ? plan : throw new PlanException(problems);
    }
}
