using System.Text.Json.Nodes;
using RaftTorture.Campaigns;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Tests.Schemas;

/// <summary>Compares the schemas of plans and of campaigns with their readers and writers.</summary>
[TestFixture("plan", typeof(Plan))]
[TestFixture("campaign", typeof(CampaignPlan))]
public sealed class PlanSchemaTests(string kind, Type record)
{
    private readonly SchemaFile _schema = new(kind);

    private IEnumerable<(string Name, JsonNode Schema)> Fields => SchemaFile.FieldsOf(_schema.Root);

    [Test]
    public void The_schema_has_the_fields_that_the_reader_knows()
    {
        var known = Refusals.Offered(RefusalOf(Refusals.Nonsense, 1));

        Assert.That(Fields.Select(field => field.Name), Is.EquivalentTo(known));
        Assert.That(_schema.Errors(new JsonObject { [Refusals.Nonsense] = 1 }), Is.Not.Empty);
    }

    [Test]
    public void Each_field_has_the_type_of_its_property()
    {
        using var all = Assert.EnterMultipleScope();
        foreach (var field in YamlProperty.Of(record))
        {
            var schema = _schema.Root["properties"]![field.Name]!;
            var type = schema["enum"] is null ? SchemaFile.TypesOf(schema)[0] : "string";
            Assert.That(type, Is.EqualTo(SchemaFile.TypeOf(field.Property.PropertyType)), field.Name);
        }
    }

    [Test]
    public void The_defaults_are_those_of_an_empty_file()
    {
        var written = SchemaFile.FromYaml(YamlFile.TextOf(new YamlRecordWriter().Write(Read([]))));

        Assert.That(_schema.Errors(written), Is.Empty);
        using var all = Assert.EnterMultipleScope();
        foreach (var (name, schema) in Fields.Where(field => field.Schema["default"] is not null))
            Assert.That(schema["default"]!.ToJsonString(), Is.EqualTo(written[name]?.ToJsonString()), name);
    }

    [Test]
    public void Each_choice_has_the_values_that_the_reader_knows()
    {
        using var all = Assert.EnterMultipleScope();
        foreach (var (name, schema) in Fields)
        {
            var choices = _schema.ChoicesOf(schema);
            var offered = WorldCatalog.Names.SelectMany(world => Refusals.Offered(RefusalOf(name, One(schema, Refusals.Nonsense), world)));

            Assert.That(offered.Except(choices), Is.Empty, $"the schema lacks values of {name}");
            Assert.That(choices.Where(choice => Refuses(name, One(schema, choice), $"'{choice}'")), Is.Empty, $"unknown values of {name}");
        }
    }

    [Test]
    public void The_bounds_of_numbers_are_those_of_the_reader()
    {
        using var all = Assert.EnterMultipleScope();
        foreach (var (name, schema) in Fields)
        {
            foreach (var (keyword, step) in new[] { ("minimum", -1), ("maximum", 1) }.Where(bound => schema[bound.Item1] is not null))
            {
                var bound = (long)schema[keyword]!;
                Assert.That(Refuses(name, bound, "it must be"), Is.False, $"the {keyword} of {name}");
                Assert.That(Refuses(name, bound + step, ""), Is.True, $"past the {keyword} of {name}");
            }
        }
    }

    private static JsonNode One(JsonNode schema, string value) => schema["items"] is null ? value : new JsonArray(value);

    /// <summary>Whether the value is refused in every world, with these words in the message.</summary>
    private bool Refuses(string name, JsonNode value, string words) =>
        WorldCatalog.Names.All(world => RefusalOf(name, value, world)?.Contains(words) == true);

    private string? RefusalOf(string name, JsonNode value, string world = "local")
    {
        JsonObject file = record == typeof(Plan) ? new() { ["world"] = world } : [];
        file[name] = value.DeepClone();
        return Refusals.Catch(() => Read(file));
    }

    private object Read(JsonObject file)
    {
        if (record == typeof(CampaignPlan))
            return CampaignYaml.Parse(file.ToJsonString(), kind);
        var plan = PlanYaml.Parse(YamlFile.RootOf(file.ToJsonString(), kind), kind);
        PlanValidation.Demand(plan);
        return plan;
    }
}
