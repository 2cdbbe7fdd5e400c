using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Checkers.Logs;
using RaftTorture.Running.Files;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;

namespace RaftTorture.Engine.Tests;

/// <summary>At its end, a run reads the nodes' committed logs, stores them, and compares them with what clients saw.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class CommittedLogTests : IDisposable
{
    private readonly Store _store = new();

    public void Dispose() => _store.Dispose();

    [Test]
    public async Task A_correct_log_is_part_of_the_verdict_and_can_be_checked_again_from_its_file()
    {
        var run = await _store.RunAsync(Store.Quick, new MemoryCluster { ReportLog = (node, log) => new CommittedLog(node, log) });

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
        Assert.That(Log(run).Summary, Does.Contain("explains all responses"));
        var logs = RunDirectory.Open(Path.Combine(_store.Root, "latest")).ReadLogs();
        Assert.That(logs, Has.Count.EqualTo(5));
        Assert.That(Log(_store.CheckAgain()).Summary, Is.EqualTo(Log(run).Summary));
    }

    [Test]
    public async Task A_log_without_an_acknowledged_write_makes_the_run_unknown_and_the_history_stays_valid()
    {
        var run = await _store.RunAsync(Store.Quick, new MemoryCluster
        {
            ReportLog = (node, log) => new CommittedLog(node, [.. log.Skip(1).Select(entry => entry with { Index = entry.Index - 1 })]),
        });

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(run.Verdict.Summary, Does.StartWith("the committed log contradicts what clients saw: "));
        Assert.That(run.Verdict.Parts[0].Validity, Is.EqualTo(Validity.Valid));
    }

    [Test]
    public async Task Logs_of_one_length_with_different_entries_make_the_run_invalid()
    {
        var run = await _store.RunAsync(Store.Quick, new MemoryCluster
        {
            ReportLog = (node, log) =>
                new CommittedLog(node, [log[0] with { Value = node == "n2" ? "other" : log[0].Value }, .. log.Skip(1)]),
        });

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(run.Verdict.Summary, Does.Contain("committed entry").And.Contain("= other on n2"));
    }

    [Test]
    public async Task The_run_waits_for_a_node_that_learns_of_the_last_entries_late()
    {
        var asked = 0;
        var run = await _store.RunAsync(Store.Quick, new MemoryCluster
        {
            ReportLog = (node, log) => new CommittedLog(node, node == "n1" && ++asked < 3 ? [.. log.SkipLast(1)] : log),
        });

        Assert.That(Log(run).Summary, Does.Contain("explains all responses"));
        Assert.That(asked, Is.EqualTo(3));
    }

    [Test, Slow]
    public async Task A_run_stays_valid_if_the_committed_logs_cannot_be_read()
    {
        var run = await _store.RunAsync(
            Store.Quick, new MemoryCluster { ReportLog = (_, _) => throw new InvalidOperationException("no such page") });

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
        Assert.That(Log(run).Summary, Is.EqualTo("skipped, because the committed log cannot be used: the cluster: no such page"));
    }

    private static Verdict Log(RunRecord run) => run.Verdict.Parts.Single(part => part.Checker == LogHint.Name);
}
