using YamlDotNet.RepresentationModel;

namespace RaftTorture.Running.Files;

/// <summary>
/// Reads and writes <c>plan.yaml</c>. Names are hyphenated, as in <c>time-limit-seconds: 60</c>. Missing fields have their default.
/// </summary>
public static class PlanYaml
{
    private const string Liveness = "liveness-seconds";

    public static string Write(Plan plan) => YamlFile.TextOf(FieldsOf(plan));

    /// <summary>Writes a plan for people to keep: without the fields that have a default which never varies.</summary>
    public static string WriteShort(Plan plan) => WriteChanged(plan, "seed", "world", "concurrency", "workload", "nemesis");

    /// <summary>Writes the fields that differ from those of a run of registers in the local world.</summary>
    /// <param name="always">Fields that are written anyway.</param>
    internal static string WriteChanged(Plan plan, params string[] always)
    {
        var defaults = FieldsOf(new Plan { Seed = 0, Workload = PlanDefaults.Register }).Children;
        defaults.Remove("revision"); // Its default changes from version to version.
        if (plan.Traits().IsStepped)
            defaults.Remove(Liveness);
        return YamlFile.TextOf(new YamlMappingNode(FieldsOf(plan).Children.Where(field =>
            always.Contains($"{field.Key}") || !defaults.TryGetValue(field.Key, out var value) || !value.Equals(field.Value))));
    }

    /// <summary>Reads a plan. <see cref="PlanValidation"/> checks whether its values make sense.</summary>
    /// <param name="file">The file name for error messages.</param>
    /// <exception cref="PlanException">The text is not a plan, or it has no seed. The message has the line and the reason.</exception>
    public static Plan Parse(string yaml, string file = "plan")
    {
        var root = YamlFile.RootOf(yaml, file);
        return root.Children.ContainsKey("seed")
            ? Parse(root, file)
            : throw new YamlRecordReader(file).Refusal(root, "seed is missing: add one, such as seed: 1");
    }

    /// <param name="file">The file name for error messages.</param>
    /// <exception cref="PlanException">A field is unknown, or has a wrong value. The message has the line and the reason.</exception>
    public static Plan Parse(YamlMappingNode root, string file)
    {
        var plan = (Plan)new YamlRecordReader(file).Read(new Plan { Seed = 0 }, root);

        // Only revision 1 had these situations.
        plan = plan with { DeferredSituations = plan.DeferredSituations?.RemoveRange(["short leaders", "late requests"]) };

        // Earlier versions wrote shrunk plans without the world local and the workload register.
        return plan.Name.EndsWith("-shrunk", StringComparison.Ordinal) && !plan.Scenario.IsEmpty
            ? plan with { World = plan.World, Workload = plan.Has.Workload ? plan.Workload : PlanDefaults.Register }
            : plan;
    }

    /// <summary>Leaves out the default liveness limit of lockstep, because a limit that is given has another effect there.</summary>
    private static YamlMappingNode FieldsOf(Plan plan)
    {
        var fields = new YamlRecordWriter().Write(plan);
        if (plan.GivenLivenessSeconds is null && plan.Traits().IsStepped)
            fields.Children.Remove(Liveness);
        return fields;
    }
}
