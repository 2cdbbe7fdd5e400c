using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace RaftTorture.Engine.Tests.Schemas;

/// <summary>
/// The tables of fields in the manual are generated from the schemas. Each follows a comment with the JSON pointer of its mapping. After
/// changing a schema, run this test with <c>RAFTTORTURE_UPDATE_DOCS=1</c> to rewrite them.
/// </summary>
[TestFixture("target", "guide/target-reference.md")]
[TestFixture("plan", "runs/plans.md")]
[TestFixture("campaign", "ci/campaigns.md")]
[TestFixture("results", "results/results.md")]
[NonParallelizable] // One test may rewrite the page that the other reads.
public sealed partial class ReferenceTablesTests(string kind, string page)
{
    /// <summary>The records of <c>results.json</c> that only programs read.</summary>
    private static readonly string[] NestedResults =
        ["nodeFailure", "violation", "operation", "interval", "linearization", "incident", "cause", "situation", "phase", "fact", "system"];

    private readonly SchemaFile _schema = new(kind);
    private readonly string _path = Path.Combine(SchemaFile.Repository, "docs", page);

    [Test]
    public void The_tables_in_the_manual_match_the_schema()
    {
        var generated = MarkedTable().Replace(Page(), match => $"{match.Groups["comment"]}{Table(RecordOf(match))}");
        if (Environment.GetEnvironmentVariable("RAFTTORTURE_UPDATE_DOCS") == "1")
            File.WriteAllText(_path, generated);

        Assert.That(Page(), Is.EqualTo(generated), "run this test with RAFTTORTURE_UPDATE_DOCS=1");
    }

    [Test]
    public void Every_mapping_has_a_table_unless_the_page_leaves_it_to_the_schema()
    {
        var shown = MarkedTable().Matches(Page()).Select(match => RecordOf(match).GetPath());
        var nested = kind == "results" ? NestedResults.Select(name => _schema.At($"#/definitions/{name}").GetPath()) : [];

        Assert.That(shown.Concat(nested), Is.EquivalentTo(_schema.Records.Select(record => record.GetPath())));
    }

    private string Page() => File.ReadAllText(_path).ReplaceLineEndings("\n");

    private JsonNode RecordOf(Match match) => _schema.RecordOf(_schema.At(match.Groups["pointer"].Value))!;

    /// <summary>A field without a description refers to that of another mapping, and is shown there.</summary>
    private string Table(JsonNode record)
    {
        var required = record["required"]?.AsArray().Select(name => (string?)name).ToArray() ?? [];
        var rows = SchemaFile.FieldsOf(record).Where(field => field.Schema["description"] is not null).Select(field =>
        {
            var need = required.Contains(field.Name) && kind != "results" ? " Required." : "";
            var fallback = field.Schema["default"] is { } value and not JsonArray { Count: 0 } ? $" Default: `{Yaml(value)}`." : "";
            return $"| `{field.Name}` | {Values(field.Schema)} | {field.Schema["description"]}{need}{fallback} |\n";
        });
        return $"| field | value | meaning |\n|---|---|---|\n{string.Concat(rows)}";
    }

    private string Values(JsonNode schema) =>
        _schema.Resolve(schema)["title"] is { } title ? $"{title}"
        : schema["anyOf"] is JsonArray cases ? string.Join(" or ", cases.Select(one => Values(one!)))
        : schema["const"] is { } constant ? $"`{constant}`"
        : schema["enum"] is JsonArray choices ? string.Join(", ", choices.Select(choice => $"`{choice}`"))
        : schema["items"] is { } items ? $"list: {Values(items)}"
        : Scalar(schema);

    private static string Scalar(JsonNode schema)
    {
        var types = SchemaFile.TypesOf(schema);
        var name = types.FirstOrDefault() switch { null => "any", "string" => "text", "object" => "mapping", var other => other };
        var lower = schema["minimum"] is { } least ? $" from {least}" : schema["exclusiveMinimum"] is { } bound ? $" above {bound}" : "";
        var upper = schema["maximum"] is { } most ? $" up to {most}" : "";
        return $"{name}{lower}{upper}{(types is [_, .., "null"] ? " or null" : "")}";
    }

    private static string Yaml(JsonNode? value) =>
        value is JsonArray items ? $"[{string.Join(", ", items.Select(Yaml))}]" : $"{value}".Contains(',') ? $"\"{value}\"" : $"{value}";

    [GeneratedRegex(@"(?<comment><!-- generated from schemas/\w+\.schema\.json(?<pointer>#\S*) -->\n)(\|.*\n)*")]
    private static partial Regex MarkedTable();
}
