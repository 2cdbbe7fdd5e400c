using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Tests;

/// <summary>Tests what the page of a run takes from the files in and around its directory.</summary>
public class RunPageTests
{
    private const string Panic = "panic: no such entry";

    private DirectoryInfo _folder;

    [SetUp]
    public void Create() => _folder = Directory.CreateTempSubdirectory("raft-torture-page-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [TestCase(Panic, "started", Panic, 1)]
    [TestCase("killed", "runtime.gopark()", null, 991)]
    public void The_excerpt_of_a_crash_is_at_its_error_or_else_at_its_exit(string logged, string before, string? after, int firstLine)
    {
        var log = Path.Combine(_folder.CreateSubdirectory("nodes/n1").FullName, "node.log");
        File.WriteAllLines(log, ["started", logged, .. Enumerable.Repeat("runtime.gopark()", 1_000)]);
        File.WriteAllLines($"{log}.times", ["1 1"]);
        var crash = ProcessesVerdict.Of([new NodeExit("n1", 2, "") { ClockNs = 9, Log = ["started", logged] }]);

        var excerpt = NodeLogs.Around(RunDirectory.At(_folder.FullName), RecordOf(new() { Seed = 1 }, crash)).Single();

        Assert.That((excerpt.Before[^1], excerpt.After.ElementAtOrDefault(0), excerpt.FirstLine), Is.EqualTo((before, after, firstLine)));
    }

    [TestCase("runs/case-1/now", "campaign.json", "../../../report.html")]
    [TestCase("runs/case-1/now/trials/one-vote-1", "campaign.json", "../../../../../report.html")]
    [TestCase("runs/case-1/now/trials/one-vote-1", "other.json", "../../report.html")]
    public void A_test_links_back_to_its_validation_or_else_to_its_search(string path, string mark, string link)
    {
        var directory = RunDirectory.At(Path.Combine(_folder.FullName, path));
        File.WriteAllText(Path.Combine(_folder.FullName, mark), "");
        File.WriteAllText(Path.Combine(_folder.FullName, "runs/case-1/now/plan.yaml"), "");

        Assert.That(PageOf(directory, new() { Seed = 1 }), Does.Contain($"href=\"{link}\""));
    }

    [Test]
    public void The_page_of_an_operation_test_has_the_operation_in_its_title() => Assert.That(
        PageOf(RunDirectory.At(_folder.FullName), new() { Seed = 1, Operation = "empty-disk" }), Does.Match("<title>[^<]*empty-disk"));

    private static RunRecord RecordOf(Plan plan, Verdict part) =>
        new(plan, [], [], [], [], Verdict.Compose("run", [part]), [new(RunRecord.ClockStart, "0")]);

    private static string PageOf(RunDirectory directory, Plan plan)
    {
        ArtifactWriter.Write(directory, RecordOf(plan, ProcessesVerdict.Of([])), withReport: true, withScript: false, Assert.Fail);
        return File.ReadAllText(directory.Report);
    }
}
