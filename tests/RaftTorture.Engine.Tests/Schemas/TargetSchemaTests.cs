using System.Text.Json;
using System.Text.Json.Nodes;
using RaftTorture.Systems.Described;

namespace RaftTorture.Engine.Tests.Schemas;

/// <summary>Compares the schema of target files with their reader. Together, the files in <c>Targets</c> use every field.</summary>
public sealed class TargetSchemaTests
{
    private static readonly SchemaFile Schema = new("target");

    private static readonly string Folder = Path.Combine(SchemaFile.Repository, "tests", "RaftTorture.Engine.Tests", "Schemas", "Targets");

    private static IEnumerable<string> Examples => Directory.GetFiles(Folder).Select(file => Path.GetFileName(file)).Order();

    [TestCaseSource(nameof(Examples))]
    public void The_schema_and_the_reader_accept_the_example(string example)
    {
        Assert.That(Schema.Errors(Load(example)), Is.Empty);
        Assert.That(RefusalOf(Load(example)), Is.Null);
    }

    [Test]
    public void The_examples_use_every_field_of_the_schema()
    {
        var used = Mappings().SelectMany(at => at.Fields.Select(field => at.Record["properties"]![field.Key]?.GetPath()));

        var all = Schema.Records.SelectMany(SchemaFile.FieldsOf).Select(field => field.Schema.GetPath());

        Assert.That(all.Except(used), Is.Empty);
    }

    [Test]
    public void Each_mapping_has_the_fields_that_the_reader_knows()
    {
        using var all = Assert.EnterMultipleScope();
        foreach (var (fields, record) in Mappings().DistinctBy(at => at.Fields.GetPath()))
        {
            var probe = With(fields, Refusals.Nonsense, 1);

            var names = SchemaFile.FieldsOf(record).Select(field => field.Name);
            Assert.That(names, Is.EquivalentTo(Refusals.Offered(RefusalOf(probe))), fields.GetPath());
            Assert.That((bool?)record["additionalProperties"], Is.False, fields.GetPath());
        }
    }

    [Test]
    public void Each_choice_has_the_values_that_the_reader_knows()
    {
        var texts = UsedFields().Where(field => field.Fields[field.Name]!.GetValueKind() == JsonValueKind.String);

        using var all = Assert.EnterMultipleScope();
        foreach (var (fields, name, schema) in texts)
        {
            var constants = Schema.Cases(schema).Select(one => (string?)one["const"]).OfType<string>();

            var offered = Refusals.Offered(RefusalOf(With(fields, name, Refusals.Nonsense)));

            Assert.That(Schema.ChoicesOf(schema).Concat(constants), Is.EquivalentTo(offered), $"{fields.GetPath()}.{name}");
        }
    }

    [Test]
    public void A_field_with_its_default_is_read_like_a_missing_one()
    {
        using var all = Assert.EnterMultipleScope();
        foreach (var (fields, name, schema) in UsedFields().Where(field => Schema.Resolve(field.Schema)["default"] is not null))
        {
            var (missing, given) = (With(fields, name, null), With(fields, name, Schema.Resolve(schema)["default"]));
            if (RefusalOf(missing) is null)
                Assert.That(Dump(given), Is.EqualTo(Dump(missing)), $"{fields.GetPath()}.{name}");
        }
    }

    [Test]
    public void The_reader_requires_what_the_schema_requires()
    {
        using var all = Assert.EnterMultipleScope();
        foreach (var (fields, record) in Mappings())
        {
            foreach (var name in record["required"]?.AsArray() ?? [])
                Assert.That(RefusalOf(With(fields, (string)name!, null)), Is.Not.Null, $"{fields.GetPath()}.{name}");
        }
    }

    private static JsonObject Load(string example) => SchemaFile.FromYaml(File.ReadAllText(Path.Combine(Folder, example)));

    private static TargetFile Read(JsonNode file) => TargetYaml.Parse(file.ToJsonString(), Path.Combine(Folder, "my-raft.yaml"));

    private static string? RefusalOf(JsonNode file) => Refusals.Catch(() => Read(file));

    private static string Dump(JsonNode file) => JsonSerializer.Serialize(Read(file));

    /// <summary>A copy of the whole file in which one field of this mapping is set, or removed if the value is null.</summary>
    private static JsonNode With(JsonObject fields, string name, JsonNode? value)
    {
        var copy = CopyOf(fields).AsObject();
        if (value is null)
            copy.Remove(name);
        else
            copy[name] = value.DeepClone();
        return copy.Root;

        static JsonNode CopyOf(JsonNode node) => node.Parent switch
        {
            null => node.DeepClone(),
            JsonArray list => CopyOf(list)[node.GetElementIndex()]!,
            var parent => CopyOf(parent)[node.GetPropertyName()]!,
        };
    }

    private static IEnumerable<(JsonObject Fields, string Name, JsonNode Schema)> UsedFields() =>
        from at in Mappings()
        from field in SchemaFile.FieldsOf(at.Record)
        where at.Fields.ContainsKey(field.Name)
        select (at.Fields, field.Name, field.Schema);

    /// <summary>The mappings of all examples, each with the part of the schema that describes it.</summary>
    private static IEnumerable<(JsonObject Fields, JsonNode Record)> Mappings() =>
        Examples.SelectMany(example => Mappings(Load(example), Schema.Root));

    private static IEnumerable<(JsonObject Fields, JsonNode Record)> Mappings(JsonNode? value, JsonNode schema) => value switch
    {
        JsonArray items when Schema.ItemsOf(schema) is { } item => items.SelectMany(one => Mappings(one, item)),
        JsonObject fields when Schema.RecordOf(schema) is { } record =>
            [(fields, record), .. SchemaFile.FieldsOf(record).SelectMany(field => Mappings(fields[field.Name], field.Schema))],
        JsonObject named when Schema.Cases(schema).Select(one => one["additionalProperties"]).FirstOrDefault() is JsonObject each =>
            named.SelectMany(pair => Mappings(pair.Value, each)),
        _ => [],
    };
}
