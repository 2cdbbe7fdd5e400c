using System.Text.Json.Nodes;

namespace RaftTorture.Engine.Tests.Schemas;

public sealed class ShippedFilesTests
{
    private const string Recorded = "tests/RaftTorture.Cli.Tests/Recorded";

    [TestCase("target", "harness/targets", "*.yaml")]
    [TestCase("target", "harness/RaftTorture.Systems/Described", "skeleton.yaml")]
    [TestCase("plan", "harness/plans", "*.yaml")]
    [TestCase("plan", Recorded, "plan.yaml")]
    [TestCase("campaign", "harness/campaigns", "*.yaml")]
    [TestCase("campaign", Recorded, "campaign.yaml")]
    [TestCase("results", Recorded, "results.json")]
    public void Shipped_and_recorded_files_match_their_schema(string kind, string folder, string pattern)
    {
        var schema = new SchemaFile(kind);
        var files = Directory.GetFiles(Path.Combine(SchemaFile.Repository, folder), pattern, SearchOption.AllDirectories);

        Assert.That(files, Is.Not.Empty);
        using var all = Assert.EnterMultipleScope();
        foreach (var file in files)
        {
            var text = File.ReadAllText(file);
            Assert.That(schema.Errors(kind == "results" ? JsonNode.Parse(text) : SchemaFile.FromYaml(text)), Is.Empty, file);
        }
    }
}
