using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Simulation.Runs;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Cli.Simulations.Plans;

/// <summary>
/// The plan file of a simulated run: the mutant, all settings, faults and operations, and the result. The file alone is enough to repeat the run exactly. An
/// edited file describes another run, so its hash is not compared.
/// </summary>
internal static class RecordedRunYaml
{
    private const string MutantField = "mutant";

    /// <summary>The name in files of version 0.1.0.</summary>
    private const string OldMutantField = "animal";

    private const string Recorded = "recorded";

    /// <param name="result">A completed run.</param>
    /// <param name="mutant">The mutant whose nodes ran; null for correct nodes.</param>
    public static string Write(RunResult result, Mutant? mutant)
    {
        var root = new YamlMappingNode();
        if (mutant is not null)
            root.Add(MutantField, mutant.Id);
        foreach (var (name, value) in new YamlRecordWriter(SimulationScalars.Instance).Write(result.Plan))
            root.Add(name, value);
        var recorded = new YamlMappingNode
        {
            { "finding", result.Finding?.Signature.ToString() ?? "none" },
            { "hash", result.Hash.ToString("x16") },
            { "plan", FingerprintOf(root) },
        };
        root.Add(Recorded, recorded);
        return $"# A simulated run. `raft-torture replay FILE` repeats it.\n{YamlFile.TextOf(root)}";
    }

    /// <param name="file">The file name for error messages.</param>
    /// <exception cref="PlanException">The text is not the plan of a simulated run: file, line and reason.</exception>
    public static RecordedRun Parse(string yaml, string file)
    {
        var reader = new YamlRecordReader(file, SimulationScalars.Instance);
        var root = YamlFile.RootOf(yaml, file);
        var recorded = Take(root, Recorded) as YamlMappingNode;
        var isEdited = recorded is null || TextOf(recorded, "plan") != FingerprintOf(root);
        var (id, oldId) = (Take(root, MutantField), Take(root, OldMutantField));
        if (id is not null && oldId is not null && !id.Equals(oldId))
            throw reader.Refusal(id, $"{MutantField} and {OldMutantField} mean the same and differ: remove {OldMutantField}");
        var mutant = (id ?? oldId) is { } known ? MutantOf(known, reader) : null;
        if (!root.Children.ContainsKey("seed"))
            throw reader.Refusal(root, "seed is missing: add one, such as seed: 1");
        // Stored plans may name a revision of the simulator. All plans run the same node.
        root.Children.Remove("revision");
        var plan = (RunPlan)reader.Read(typeof(RunPlan), root);
        foreach (var (field, item, what) in RunPlanValidation.ProblemsOf(plan))
            throw reader.Refusal(Place(root, ScalarTexts.NameOf(field), item), what);
        return new RecordedRun(plan, mutant, isEdited ? null : HashOf(recorded!, reader));
    }

    private static YamlNode? Find(YamlMappingNode node, string name) => node.Children.TryGetValue(name, out var value) ? value : null;

    private static YamlNode? Take(YamlMappingNode node, string name)
    {
        var value = Find(node, name);
        node.Children.Remove(name);
        return value;
    }

    private static Mutant MutantOf(YamlNode id, YamlRecordReader reader) =>
        MutantCatalog.Find(id.ToString())
        ?? throw reader.Refusal(id, $"unknown mutant '{id}': `raft-torture mutants list` shows all");

    private static string? TextOf(YamlMappingNode node, string name) => (Find(node, name) as YamlScalarNode)?.Value;

    private static ulong HashOf(YamlMappingNode recorded, YamlRecordReader reader) =>
        ulong.TryParse(TextOf(recorded, "hash"), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var hash)
            ? hash
            : throw reader.Refusal(recorded, "the hash is not a hexadecimal number");

    /// <summary>The YAML node of a field or of one of its items, for the line number of an error; the root if the file omits the field.</summary>
    private static YamlNode Place(YamlMappingNode root, string field, int? item) => Find(root, field) switch
    {
        YamlSequenceNode list when item is { } index => list.Children[index],
        { } value => value,
        null => root,
    };

    /// <summary>A hash of the names and values in the file. It does not depend on how this version interprets them.</summary>
    private static string FingerprintOf(YamlNode plan) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(plan.ToString()))[..8]);
}

/// <summary>A simulated run that can be repeated.</summary>
/// <param name="Mutant">The mutant whose nodes run; null for correct nodes.</param>
/// <param name="Hash">The hash of the recorded run; null if it is not known.</param>
internal sealed record RecordedRun(RunPlan Plan, Mutant? Mutant, ulong? Hash)
{
    /// <summary>Whether the whole plan comes from the seed.</summary>
    public bool IsSeed { get; init; }

    /// <summary>Names the run for people.</summary>
    public string Title => $"seed {Plan.Seed}, {Mutant?.ToString() ?? "correct nodes"}";

    public string FileName => $"{Plan.Seed}{(Mutant is null ? "" : $"-{Mutant.Id}")}";

    public ReplicaHooks Hooks => MutantCatalog.HooksOf(Mutant);

    /// <summary>Repeats the run for a command that needs its finding. If it has none, says so.</summary>
    /// <param name="consequence">Continues the sentence "this run has no finding".</param>
    /// <returns>The run with its finding, or else null and one of <see cref="ExitCode"/>.</returns>
    public (RunResult? Failing, int ExitCode) Reproduce(string consequence, TextWriter output, TextWriter error)
    {
        var run = SimulatedRun.Of(Plan, Hooks);
        var difference = WhyAnother(run);
        if (difference is not null)
            Failure.Say(difference, error);
        if (run.Finding is not null)
            return (run, ExitCode.Invalid);
        output.WriteLine($"this run has no finding, {consequence}: {Title}");
        if (run.Problem is { } unknown)
            output.WriteLine(unknown);
        return (null, difference is null ? ExitCode.Of(run.Validity) : ExitCode.Unknown);
    }

    /// <summary>Why a run differs from the recorded one; null if it does not, or if the hash is not known.</summary>
    public string? WhyAnother(RunResult run)
    {
        if (Hash is not { } hash || hash == run.Hash)
            return null;
        var orMutant = IsSeed && Mutant is null ? ". If its nodes were mutants, name the mutant with --mutant" : "";
        return $"another version of the simulator recorded this run: its hash was {hash:x16}, and is {run.Hash:x16} here{orMutant}";
    }
}
