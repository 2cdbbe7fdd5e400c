using System.Text.Json;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

public class ReproducerFileTests : ValidationFixture
{
    private static readonly Reproducer Base = new("crash-in-install", 7)
    {
        World = "netns",
        System = "my.yaml",
        Title = "It says: \"no\" # twice",
        Rate = new(2, 3),
        FailedOn = "0123",
        Trigger = new(TriggerClass.Snapshot | TriggerClass.PowerCut, IsTested: true),
        IsSaved = true,
    };

    private static IEnumerable<TestCaseData> Findings() => new[]
    {
        Base with
        {
            Method = Method.Fuzz,
            Episodes = ["members/join", "take-snapshot/leader: power-cut at disk 2"],
            SnapshotThreshold = 100,
            Steps = ["rename snap.#.tmp"],
        },
        Base with { Method = Method.Fuzz, Id = "no-election-after-snapshot-and-power-cut", Episodes = ["walk/three"] },
        Base with { Method = Method.Rules, RuleName = "durable-entry", Trial = 2 },
        Base with { Method = Method.Rules, RuleName = "old-leader", Trial = 0, AfterRules = ["one-vote/0", "up-to-date/1"] },
        Base with { Method = Method.Rules, RuleName = "durable-vote", Trial = 0, WritesBack = true },
        Base with { Method = Method.Fuzz, Episodes = ["walk/three"], WritesBack = true },
        Base with { Method = Method.Run, Workload = "set", Nemesis = "paced,kill", Nodes = 4, TimeLimitSeconds = 60 },
        Base with { Method = Method.Run, Seed = 1, Plan = "seed: 3\nscenario:\n- kill leader\n" },
        Base with { Method = Method.Check, Seed = 1 },
        Base with { Method = Method.Run, Options = ["--node-arg=a: b"], FailedWith = new Dictionary<string, string> { ["a #.py"] = "12" } },
        Base with { Method = Method.Run, Needs = ["power", "shutdown"] },
        Base with { Method = Method.Run, Needs = [] },
        Base with
        {
            Method = Method.Fuzz,
            Episodes = ["walk/three"],
            Recording = new("0123") { IsExact = true, Cluster = new(5, 6), Plan = new(NodeCount: 3), Inputs = [new(new(), ["a'b"], null)] },
        },
    }.Select((finding, n) => new TestCaseData(finding).SetArgDisplayNames($"{finding.Method} {n}"));

    [TestCaseSource(nameof(Findings))]
    public void A_reproducer_is_read_as_it_was_saved(Reproducer finding)
    {
        ReproducerFiles.Save(Folder.FullName, finding);

        var read = ReproducerFiles.Read(Folder.FullName, Campaign).Single();

        Assert.That(Json(read), Is.EqualTo(Json(finding with { WantedPasses = finding.PassesToClear })));

        static string Json(Reproducer each) => JsonSerializer.Serialize(each);
    }

    [TestCase(TriggerClass.PowerCut, true)]
    [TestCase(TriggerClass.Restart, false)]
    public void A_saved_rule_with_an_untested_trigger_needs_a_power_cut_if_it_had_one(TriggerClass had, bool needsPowerCut)
    {
        ReproducerFiles.Save(
            Folder.FullName, Base with { Method = Method.Rules, RuleName = "durable-vote", Trigger = new(had, IsTested: false) });

        Assert.That(ReproducerFiles.Read(Folder.FullName, Campaign).Single().NeedsPowerCut, Is.EqualTo(needsPowerCut));
    }

    [TestCase("rule: durable-vote", true)]
    [TestCase("rule: durable-vote\ntrigger: [restart]", false)]
    [TestCase("rule: majority", false)]
    public void A_rule_with_restarts_needs_a_power_cut_unless_its_reproducer_says_otherwise(string yaml, bool needsPowerCut) =>
        Assert.That(ReproducerYaml.Parse($"id: a\n{yaml}", "a.yaml", Campaign).NeedsPowerCut, Is.EqualTo(needsPowerCut));

    [TestCase("id: a\nrule: majority\nsed: 1", 3)]
    [TestCase("id: a\nrule: majorty", 2)]
    [TestCase("id: a\nrule: majority\nrecording: '{\"steps\":'", 3)]
    [TestCase("id: a\nrule: majority\nrecording: '{\"steps\":\"1\"}'", 3)]
    [TestCase("rule: majority", 1)]
    [TestCase("id: a", 1)]
    [TestCase("id: a\nrule: majority\nepisodes: [walk/three]", 1)]
    [TestCase("rule: majority\nid: ../a", 2)]
    [TestCase("id: a\nepisodes:\n- walk/three\n- \"catch-up/behind: melt at disk 1\"", 4)]
    [TestCase("id: a\nepisodes:\n- catch-up/behind: lost at message 1", 3)]
    [TestCase("id: a\nepisodes:\n- walk/three\n- recovery/first-start", 4)]
    [TestCase("id: a\nepisodes: []", 2)]
    [TestCase("id: a\nepisodes: [walk/three]\nsteps: [fsync log]", 3)]
    [TestCase("id: a\nrule: majority\nreproduced: 4 of 3", 3)]
    [TestCase("id: a\nrule: majority\ntrigger: [rain]", 3)]
    [TestCase("id: a\nrule: majority\nneeds: [rain]", 3)]
    [TestCase("id: a\nrule: majority\nseed: -1", 3)]
    [TestCase("id: a\nplan: {seed: 1, sleep: 2}", 2)]
    [TestCase("id: a\nrun: {node-count: 0}", 2)]
    [TestCase("id: a\nrule: majority\n\ttrial: 1", 3)]
    [TestCase("id: a\nrule: old-leader\nafter-rules: [one-vot/0]", 3)]
    [TestCase("", 1)]
    public void A_malformed_reproducer_is_refused_with_its_line(string yaml, int line)
    {
        var file = Path.Combine(Folder.FullName, "a.yaml");
        File.WriteAllText(file, yaml);

        Assert.That(() => ReproducerFiles.Read(Folder.FullName, Campaign), Throws.TypeOf<PlanException>().With.Message.StartsWith(
            $"{file}, line {line}: "));
    }

    [TestCase("my.yaml", 1)]
    [TestCase("other.yaml", 0)]
    public void A_fuzz_finding_is_read_from_the_store_only_for_its_own_target_file(string system, int count)
    {
        var run = Folder.CreateSubdirectory("own-name-fuzz/1").FullName;
        var line = JsonSerializer.Serialize(new { world = "lockstep", system, signature = "wrong-data", seed = 1 });
        File.WriteAllLines(Path.Combine(run, "replays.jsonl"), [line]);

        Assert.That(StandaloneFindings.Read(Folder.FullName, Campaign, Assert.Fail), Has.Count.EqualTo(count));
    }

    [Test]
    public void Saving_never_replaces_a_file_of_the_user()
    {
        var file = Path.Combine(Folder.FullName, Base.FileName);
        File.WriteAllText(file, "mine");

        Assert.That((ReproducerFiles.Save(Folder.FullName, Base with { Method = Method.Check }), File.ReadAllText(file)), Is.EqualTo(
            ((string?)null, "mine")));
    }

    [Test]
    public void Two_files_with_one_id_are_refused_and_other_files_are_ignored()
    {
        foreach (var name in new[] { "a.yaml", "README.md", "._a.yaml", "a.yaml~" })
            File.WriteAllText(Path.Combine(Folder.FullName, name), "id: a\r\nrule: majority\r\n");
        Assert.That(ReproducerFiles.Read(Folder.FullName, Campaign), Has.Count.EqualTo(1));

        File.Copy(Path.Combine(Folder.FullName, "a.yaml"), Path.Combine(Folder.FullName, "b.yml"));

        Assert.That(() => ReproducerFiles.Read(Folder.FullName, Campaign), Throws.TypeOf<PlanException>());
    }

    [TestCase("ci/my-raft.yaml@1.3", "ci/my-raft.reproducers")]
    [TestCase("etcd", "etcd.reproducers")]
    public void The_folder_is_beside_the_target_file(string system, string folder) =>
        Assert.That(ReproducerFiles.FolderOf(system), Is.EqualTo(folder));
}
