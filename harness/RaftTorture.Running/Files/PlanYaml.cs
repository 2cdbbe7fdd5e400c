using RaftTorture.Scenarios.Plans;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Running.Files;

/// <summary>
/// Reads and writes <c>plan.yaml</c>. Names are hyphenated, as in <c>time-limit-seconds: 60</c>. Missing fields have their default.
/// </summary>
public static class PlanYaml
{
    public static string Write(Plan plan) => YamlFile.TextOf(new YamlRecordWriter().Write(plan));

    /// <summary>Writes a plan for people to keep: without the fields that have their default.</summary>
    public static string WriteShort(Plan plan)
    {
        var writer = new YamlRecordWriter();
        var defaults = writer.Write(new Plan { Seed = 0, IsFromFile = true }).Children;
        string[] always = ["seed", "concurrency", "nemesis"]; // Their defaults depend on other fields.
        return YamlFile.TextOf(new YamlMappingNode(writer.Write(plan).Children.Where(field =>
            always.Contains($"{field.Key}") || !defaults.TryGetValue(field.Key, out var value) || !value.Equals(field.Value))));
    }

    /// <summary>Reads a plan. <see cref="PlanValidation"/> checks whether its values make sense.</summary>
    /// <param name="yaml">The text of the file.</param>
    /// <param name="file">The file name for error messages.</param>
    /// <exception cref="PlanException">The text is not a plan, or it has no seed. The message has the line and the reason.</exception>
    public static Plan Parse(string yaml, string file = "plan")
    {
        var root = YamlFile.RootOf(yaml, file);
        return root.Children.ContainsKey("seed")
            ? Parse(root, file, new Plan { Seed = 0 })
            : throw new YamlRecordReader(file).Refusal(root, "seed is missing: add one, such as seed: 1");
    }

    /// <param name="root">The fields of the file.</param>
    /// <param name="file">The file name for error messages.</param>
    /// <param name="usual">The values of missing fields.</param>
    /// <exception cref="PlanException">A field is unknown, or has a wrong value. The message has the line and the reason.</exception>
    public static Plan Parse(YamlMappingNode root, string file, Plan usual) =>
        (Plan)new YamlRecordReader(file).Read(usual with { IsFromFile = true }, root);
}
