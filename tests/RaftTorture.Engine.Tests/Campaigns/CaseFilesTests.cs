using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Running.Tests.Fakes;

namespace RaftTorture.Engine.Tests.Campaigns;

public sealed class CaseFilesTests
{
    [TestCase(Method.Run, Validity.Valid, false, "history history history none none")]
    [TestCase(Method.Run, Validity.Unknown, true, "history history history history history")]
    [TestCase(Method.Run, Validity.Invalid, false, "data data data history history")]
    [TestCase(Method.Check, Validity.Valid, false, "history history history history history")]
    public void Only_the_first_failures_keep_node_data_and_only_the_first_passing_runs_keep_their_history(
        Method method, Validity validity, bool isInconclusive, string kept)
    {
        using var store = new Store();
        var files = new CaseFiles(Assert.Fail);
        TestResult[] tests = isInconclusive ? [new("", new TrialOutcome.Inconclusive("overloaded"))] : [];

        Assert.That(string.Join(' ', Enumerable.Range(0, 5).Select(WhatIsKeptOf)), Is.EqualTo(kept));

        string WhatIsKeptOf(int number)
        {
            var path = Path.Combine(store.Root, $"case-{number}");
            var wal = Path.Combine(Directory.CreateDirectory(Path.Combine(path, "txn-append", "1", "nodes", "n1", "data")).FullName, "wal");
            File.WriteAllText(wal, "entries");
            var each = new CampaignCase(number, "netns", "my.yaml", null, null, number) { Method = method };
            var result = files.Prune(each, new(number, validity) { Directory = path, Tests = tests }, path);
            Assert.That(result.Directory is not null, Is.EqualTo(Directory.Exists(path)));
            return File.Exists(wal) ? "data" : Directory.Exists(path) ? "history" : "none";
        }
    }
}
