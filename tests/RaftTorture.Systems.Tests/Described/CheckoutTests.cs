using System.Net;
using RaftTorture.Scenarios.Plans;
using RaftTorture.WorldKit;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>A folder after the <c>@</c> of a target file, as <c>--baseline</c> gives it. The tests run in the repository.</summary>
[NonParallelizable, Platform(Exclude = "Win", Reason = "the paths are those of Unix")]
public sealed class CheckoutTests
{
    private static readonly NodeEndpoint[] Endpoints = [new("n1", IPAddress.Parse("10.0.0.1"), "/data")];

    private readonly string _before = Environment.CurrentDirectory;
    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateCheckouts()
    {
        _directory = new TemporaryDirectory();
        Environment.CurrentDirectory = _directory.Path;
        foreach (var file in new[] { ".git", "test/node.py", "dist/node.js", "node.jar", "server" })
            Array.ForEach([file, $"base/{file}"], Create);
    }

    [TearDown]
    public void Remove()
    {
        Environment.CurrentDirectory = _before;
        _directory.Dispose();
    }

    [TestCase("python3, '{here}/node.py'", "python3 ~/base/test/node.py")]
    [TestCase("node, dist/node.js", "node ~/base/dist/node.js")]
    [TestCase("java, -jar, node.jar", "java -jar ~/base/node.jar")]
    [TestCase("./dist/node.js, server, /etc/passwd, a/b, 1.5, ''", "~/base/dist/node.js server /etc/passwd a/b 1.5 ")]
    public void The_paths_of_a_command_lie_in_the_second_checkout(string command, string expected)
    {
        string[] spellings = ["base", "./base/", Path.GetFullPath("base")];

        Assert.That(spellings.Select(folder => CommandOf(Launch($"command: [{command}]", folder))), Is.All.EqualTo(expected));
    }

    [TestCase("", "~/base")]
    [TestCase("directory: dist", "~/base/dist")]
    [TestCase("directory: '{here}'", "~/base/test")]
    [TestCase("directory: '{data}'", "/data")]
    [TestCase("directory: /srv", "/srv")]
    public void Nodes_start_in_the_second_checkout(string field, string expected) =>
        Assert.That(Short(Launch($"command: [python3, -m, raft]\n{field}", "base").Directory!), Is.EqualTo(expected));

    [TestCase("base", "~/base/test")]
    [TestCase("base/test", "~/base/test")]
    [TestCase("base/dist", "~/base/dist")]
    public void Without_Git_a_folder_stands_for_the_working_directory_or_that_of_the_target_file(string folder, string here)
    {
        Array.ForEach([".git", "base/.git"], File.Delete);

        Assert.That(CommandOf(Launch("command: [run, '{here}']", folder)), Is.EqualTo($"run {here}"));
    }

    [Test]
    public void A_checkout_that_was_not_built_does_not_fall_back_to_the_tested_program()
    {
        Array.ForEach(["base/dist", "base/test"], folder => Directory.Delete(folder, recursive: true));

        Assert.That(CommandOf(Launch("command: [dist/node.js]", "base")), Is.EqualTo("~/base/dist/node.js"));
    }

    [Test]
    public void A_folder_is_a_version_if_the_file_has_a_placeholder() =>
        Assert.That(CommandOf(Launch("command: ['/opt/{version:1}/raft']", "base")), Is.EqualTo("/opt/base/raft"));

    [Test]
    public void A_folder_cannot_replace_an_image() =>
        Assert.That(() => Launch("image: my-raft:latest", "base"), Throws.TypeOf<PlanException>().With.Message.Contains("same images"));

    private static void Create(string file)
    {
        new FileInfo(file).Directory!.Create();
        File.WriteAllText(file, "");
    }

    private static NodeLaunch Launch(string fields, string folder)
    {
        File.WriteAllText("test/mine.yaml", $$"""
            {{fields}}
            ports: {client: 80}
            read: {request: GET /, answers: [{status: 200, then: ok}]}
            write: {request: PUT /, body: "{value}", answers: [{status: 200, then: ok}]}
            """);
        var plan = new Plan { Seed = 1, System = $"test/mine.yaml@{folder}" };
        return SystemCatalog.Of(plan).Make(new SystemContext(plan)).LaunchOf(Endpoints[0], Endpoints);
    }

    private static string CommandOf(NodeLaunch launch) =>
        Short(string.Join(' ', [Path.GetFileName(launch.Program[0]) is "python3" or "node" or "java"
            ? Path.GetFileName(launch.Program[0]) : launch.Program[0], .. launch.Arguments]));

    private static string Short(string text) => text.Replace(Environment.CurrentDirectory, "~");
}
