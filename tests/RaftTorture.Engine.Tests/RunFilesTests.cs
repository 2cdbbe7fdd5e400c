using System.Text.Json;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Running.Files;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.TestKit;

namespace RaftTorture.Engine.Tests;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RunFilesTests : IDisposable
{
    private readonly Store _store = new();

    public void Dispose() => _store.Dispose();

    [Test]
    public async Task A_stored_run_loads_with_the_same_content()
    {
        var run = await _store.RunAsync(Store.Quick with { Nemesis = ["all"] }, new MemoryCluster { StaleNode = "n1" });
        var loaded = RunDirectory.Load(Path.Combine(_store.Root, "quick", "20260102T030405.678Z"));

        Assert.That(loaded.Plan.Nemesis, Is.EqualTo(run.Plan.Nemesis));
        Assert.That(loaded.History, Is.EqualTo(run.History));
        Assert.That(loaded.Receipts, Is.EqualTo(run.Receipts).UsingPropertiesComparer().And.Not.Empty);
        Assert.That(loaded.Leaders, Is.EqualTo(run.Leaders).And.Not.Empty);
        Assert.That(loaded.Claims.Select(claims => claims.TimeNs), Is.EqualTo(run.Claims.Select(claims => claims.TimeNs)).And.Not.Empty);
        Assert.That(loaded.Phases, Is.EqualTo(run.Phases));
        Assert.That(loaded.Environment, Is.EqualTo(run.Environment));
        Assert.That(Flat(loaded.Verdict), Is.EqualTo(Flat(run.Verdict)).And.Some.StartsWith("StaleRead"));
    }

    [Test]
    public async Task The_linearization_of_a_valid_key_is_stored_on_one_line()
    {
        await _store.RunAsync(Store.Quick, new MemoryCluster());
        var lines = File.ReadAllLines(RunDirectory.Open(Path.Combine(_store.Root, "latest")).ResultsFile);
        Assert.That(lines, Has.Some.Match(@"^\s+""positions"": \[\d+(,\d+)*\]$"));
    }

    [Test]
    public async Task A_valid_run_whose_history_was_cut_off_is_unknown_when_it_is_checked_again()
    {
        await _store.RunAsync(Store.Quick, new MemoryCluster());
        var latest = RunDirectory.Open(Path.Combine(_store.Root, "latest"));
        File.AppendAllText(latest.History, "{\"process\":");
        var gaps = new List<string>();
        var recorded = RunDirectory.Load(latest.Path, gaps.Add);

        var again = TestRun.CheckAgain(latest, recorded, recorded.Plan, _ => { }, gaps);

        Assert.That((recorded.Verdict.Validity, again.Verdict.Validity), Is.EqualTo((Validity.Valid, Validity.Unknown)));
    }

    [Test]
    public async Task A_run_that_ended_without_results_stays_unknown_however_often_it_is_checked()
    {
        await _store.RunAsync(Store.Quick, new MemoryCluster());
        File.Delete(RunDirectory.Open(Path.Combine(_store.Root, "latest")).ResultsFile);

        Validity[] checks = [_store.CheckAgain().Verdict.Validity, _store.CheckAgain().Verdict.Validity];

        Assert.That(checks, Is.All.EqualTo(Validity.Unknown));
    }

    [Test]
    public async Task An_incomplete_last_line_of_the_history_is_skipped_with_a_notice()
    {
        await _store.RunAsync(Store.Quick, new MemoryCluster());
        var latest = RunDirectory.Open(Path.Combine(_store.Root, "latest"));
        using (var file = File.OpenWrite(latest.History))
            file.SetLength(file.Length - 10);
        File.Delete(latest.ResultsFile);

        var notices = new List<string>();
        var loaded = RunDirectory.Load(latest.Path, notices.Add);
        Assert.That(notices[0], Does.Contain("an incomplete line"));
        Assert.That(notices[1], Does.Contain("ended before it was checked"));
        Assert.That(loaded.Verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(loaded.History, Is.Not.Empty);
    }

    [TestCase("")]
    [TestCase("\n")]
    [Slow]
    public async Task An_incomplete_last_line_of_the_faults_or_leaders_is_skipped_with_a_notice(string end)
    {
        var run = await _store.RunAsync(Store.Quick with { Nemesis = ["kill"] }, new MemoryCluster());
        var latest = RunDirectory.Open(Path.Combine(_store.Root, "latest"));
        File.AppendAllText(latest.Faults, """{"kind":"kill","f":"start""" + end);
        File.AppendAllText(latest.Leaders, """{"timeNs":17,"node":""" + end);

        var notices = new List<string>();
        var loaded = RunDirectory.Load(latest.Path, notices.Add);
        Assert.That(loaded.Receipts, Is.EqualTo(run.Receipts).UsingPropertiesComparer());
        Assert.That(loaded.Leaders, Is.EqualTo(run.Leaders));
        Assert.That(notices, Is.EqualTo(new[] { latest.Faults, latest.Leaders }.Select(file =>
            $"{file} ends in an incomplete line, which was ignored: the disk was full, or the harness was killed")));
    }

    [TestCase("faults.jsonl", "oops\n{}\n", ", line 1: damaged at byte 1")]
    [TestCase("faults.jsonl", "{}\n", ", line 1: damaged at byte 3")]
    [TestCase("leaders.jsonl", "{\"timeNs\":1,\"node\":\"n1\",\"term\":1}\n{\"timeNs\":\n{\"timeNs\":1,\"node\":\"n1\",\"term\":1}\n", ", line 2: damaged at byte 11 ($.timeNs)")]
    [TestCase("leaders.jsonl", "{\"timeNs\":1,\"node\":\"n1\",\"term\":\"first\"}\n", ", line 1: damaged at byte 39 ($.term)")]
    [TestCase("results.json", "", ", line 1: damaged at byte 1")]
    [TestCase("results.json", "{\n  \"verdict\": 3\n}", ", line 2: damaged at byte 15 ($.verdict)")]
    [TestCase("results.json", "{\n  \"verdict\": {", ", line 2: damaged at byte 15 ($.verdict)")]
    [Slow]
    public async Task A_damaged_file_is_reported_with_its_path_and_line(string name, string content, string message)
    {
        await _store.RunAsync(Store.Quick, new MemoryCluster());
        var file = Path.Combine(_store.Root, "quick", "20260102T030405.678Z", name);
        File.WriteAllText(file, content);

        Assert.That(() => RunDirectory.Load(Path.GetDirectoryName(file)!), Throws.TypeOf<JsonException>().With.Message.EqualTo(file + message));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "links need a privilege there; a run goes on without")]
    public void Links_lead_to_the_newest_run()
    {
        _store.NewDirectory(number: 1);
        var newest = _store.NewDirectory(number: 2);

        foreach (var link in new[] { "latest", "current", "quick/latest" })
            Assert.That(new DirectoryInfo(Path.Combine(_store.Root, link)).ResolveLinkTarget(true)?.FullName, Is.EqualTo(newest.Path), link);
    }

    [Test]
    public void Two_runs_never_share_a_directory()
    {
        _store.NewDirectory();

        Assert.Throws<IOException>(() => _store.NewDirectory());
    }

    [Test]
    public void A_folder_without_a_plan_is_rejected_as_a_run() =>
        Assert.That(() => RunDirectory.Load(_store.Root), Throws.TypeOf<DirectoryNotFoundException>().With.Message.EndsWith("it has no plan.yaml"));

    private static IEnumerable<string> Flat(Verdict verdict) =>
    [
        $"{verdict.Checker} {verdict.Validity} {verdict.Key} {verdict.Summary} {string.Join(',', verdict.Facts)} {string.Join<HistoryEvent>(',', verdict.Evidence)}",
        .. verdict.Violation is { } violation ? Flat(violation) : [],
        .. verdict.Linearizations.Select(order => $"{order.Key} {string.Join(',', order.Positions)}"),
        .. verdict.Parts.SelectMany(Flat),
    ];

    private static IEnumerable<string> Flat(Violation violation) =>
    [
        $"{violation.Class} {violation.Sentence} {violation.FirstImpossible} {violation.IsMinimal} {violation.LeastK} {violation.StaleMs}",
        $"{string.Join(',', violation.Core)} / {string.Join(',', violation.Named)} / {string.Join(',', violation.Forced)}",
        $"{violation.LongestPrefix?.Key} {string.Join(',', violation.LongestPrefix?.Positions ?? [])}",
    ];
}
