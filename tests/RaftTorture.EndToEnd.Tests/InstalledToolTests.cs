using System.Text.Json;
using RaftTorture.Packages;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Tests the packed tool as a user without the sources gets it, installed in an empty folder.</summary>
[Parallelizable, FullTier]
public class InstalledToolTests
{
    /// <summary>Runs the reference node and one mutant, each in a child process of the tool.</summary>
    private const string Campaign = """
        name: installed
        seeds: 1
        worlds: [local]
        controls: [Q02]
        nemeses: [none]
        reruns: 0
        run-flags: ["--time-limit=3"]
        """;

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make() => _folder = Directory.CreateTempSubdirectory("raft-torture-tool-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [Test, Smoke]
    public async Task The_package_contains_every_program_that_the_tool_starts()
    {
        BeyondSdk.SkipUnlessOn("a minute to pack and install");
        await Packing.PackAsync("harness/RaftTorture.Cli", In("packages"));
        await Packing.DotnetAsync(_folder.FullName, "tool", "install", "RaftTorture", "--tool-path", In("tool"), "--source", In("packages"));
        File.WriteAllText(In("plan.yaml"), Campaign);

        var said = await Machine.Program.RunAsync(In("tool/raft-torture"), "campaign", In("plan.yaml"), "--out", In("out"));

        var results = JsonElement.Parse(File.ReadAllText(In("out/results.json")));
        var judged = results.GetProperty("systems").EnumerateArray().Select(system => system.GetProperty("valid").GetInt32() + system.GetProperty("invalid").GetInt32());
        Assert.That(judged, Is.EqualTo(new[] { 1, 1 }), said.Output);
        var again = File.ReadAllText(Directory.EnumerateFiles(In("out/runs/case-0"), "summary.md", SearchOption.AllDirectories).First());
        Assert.That(again, Does.Contain("\nraft-torture run --seed 1 "), "the command must not need the sources");
    }

    private string In(string name) => Path.Combine(_folder.FullName, name);
}
