using System.Text.Json;
using System.Xml.Linq;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.TriggerClass;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Which findings share an entry of the report, and in which order the entries come.</summary>
public class FindingGroupTests : ValidationFixture
{
    [Test]
    public async Task A_missing_fsync_that_three_methods_hit_is_one_entry_with_a_test_case_for_each_id()
    {
        var outcome = await PlayAsync(each => each.Method switch
        {
            Method.Rules => Found(each, Broken("own-vote", PowerCut), Broken("durable-vote", PowerCut), Broken("durable-entry", PowerCut)),
            Method.Fuzz => Found(each, Explained("wrong-data", PowerCut)),
            Method.Run => Found(each, Unexplained("lost-write", TornWrite | NetworkFault)),
            _ => null,
        });

        Assert.That(Entries(outcome), Is.EqualTo(["durable-entry durable-vote own-vote wrong-data-after-power-cut lost-write"]));
        Assert.That(outcome.Summary, Does.StartWith("1 finding;"));
        Assert.That(XDocument.Parse(FileOf(outcome, "junit.xml")).Descendants("failure").Count(), Is.EqualTo(5));
        var last = JsonElement.Parse(FileOf(outcome, "results.json")).GetProperty("mistakes")[4];
        Assert.That(last.GetProperty("likelyFrom").GetString(), Is.EqualTo("durable-entry"));
    }

    [Test]
    public async Task Different_triggers_rules_and_crashes_stay_apart()
    {
        var entries = await EntriesAsync(
            Broken("up-to-date", "a"), Broken("deposed-read", "b"), Explained("wrong-data", Restart), Explained("wrong-data", Snapshot),
            Explained("crash-one", PowerCut), Unexplained("crash-two", PowerCut) with { Harm = Harm.NodeEnds });

        Assert.That(entries, Has.Length.EqualTo(6));
    }

    [Test]
    public async Task A_crash_without_a_message_is_grouped_with_a_crash_of_the_same_signal_whose_trigger_is_known()
    {
        var entries = await EntriesAsync(
            Explained("crash-sigsegv-after-restart", Restart),
            Unexplained("crash-sigsegv", PowerCut) with { Harm = Harm.NodeEnds },
            Unexplained("crash-sigabrt", PowerCut) with { Harm = Harm.NodeEnds });

        Assert.That(entries, Is.EqualTo(["crash-sigsegv-after-restart crash-sigsegv", "crash-sigabrt"]));
    }

    [Test]
    public async Task A_broken_rule_is_grouped_under_the_rule_that_it_follows_from() =>
        Assert.That(await EntriesAsync(Broken("read-quorum", "a"), Broken("deposed-read", "b")), Is.EqualTo(["deposed-read read-quorum"]));

    [Test]
    public async Task The_symptoms_of_one_run_are_one_entry()
    {
        var stall = Unexplained("progress", None) with { Harm = Harm.Stall, Directory = "run" };

        Assert.That(
            await EntriesAsync(stall, Unexplained("stale-read", None) with { Directory = "run" }), Is.EqualTo(["stale-read progress"]));
    }

    [TestCase("run", "no-election", "crash-one progress")]
    [TestCase("another run", "no-election progress", "crash-one")]
    public async Task A_stall_of_a_real_time_test_is_listed_under_a_crash_in_the_same_test(string crashedIn, params string[] entries)
    {
        var crash = Unexplained("crash-one", None) with { Harm = Harm.NodeEnds, Directory = crashedIn };
        var stall = Unexplained("progress", None) with { Harm = Harm.Stall, Directory = "run" };

        var outcome = await PlayAsync(each => each.Method switch
        {
            Method.Fuzz => Found(each, Explained("no-election", None) with { Id = "no-election", Harm = Harm.Stall }),
            Method.Run => Found(each, crash, stall),
            _ => null,
        });

        Assert.That(Entries(outcome), Is.EquivalentTo(entries));
    }

    [TestCase(true, "deposed-read stale-read", "failed-write-applied-after-leader-change aborted-read", "lost-write")]
    [TestCase(false, "deposed-read stale-read", "aborted-read lost-write")]
    public async Task A_failure_of_a_real_time_test_joins_the_entry_with_its_symptom(bool hasFuzzFinding, params string[] entries)
    {
        string[] ids = ["stale-read", "aborted-read", "lost-write"];

        var outcome = await PlayAsync(each => each.Method switch
        {
            Method.Rules => Found(each, Broken("deposed-read", "seen") with { Harm = Harm.WrongData }),
            Method.Fuzz when hasFuzzFinding => Found(each, Explained("failed-write-applied", LeaderChange)),
            Method.Run => Found(each, [.. ids.Select(id => Unexplained(id, LeaderChange) with { Directory = "run" })]),
            _ => null,
        });

        Assert.That(Entries(outcome), Is.EqualTo(entries));
    }

    [Test]
    public async Task A_lost_write_is_grouped_with_a_wrong_data_finding_whose_trigger_is_not_confirmed_yet() => Assert.That(
        await EntriesAsync(Unexplained("wrong-data-after-power-cut", PowerCut), Unexplained("lost-write", PowerCut)),
        Is.EqualTo(["wrong-data-after-power-cut lost-write"]));

    [Test]
    public async Task A_failure_in_a_run_without_the_trigger_of_a_finding_gets_its_own_entry() =>
        Assert.That(await EntriesAsync(Explained("wrong-data", PowerCut), Unexplained("lost-write", Restart)), Has.Length.EqualTo(2));

    [Test]
    public async Task A_failure_without_any_fault_comes_first_and_an_unexplained_one_last()
    {
        var entries = await EntriesAsync(
            Unexplained("lost-write", None), Explained("wrong-data", Snapshot | Restart), Explained("wrong-data", PowerCut),
            Explained("no-election", NetworkFault) with { Harm = Harm.Stall }, Explained("crash-early", None));

        Assert.That(entries, Is.EqualTo([
            "crash-early", "wrong-data-after-power-cut", "wrong-data-after-snapshot-and-restart", "no-election-after-network-fault",
                "lost-write",
        ]));
    }

    [Test]
    public async Task An_unexpected_finding_comes_first_and_is_invalid_although_an_expected_one_has_the_same_trigger()
    {
        Campaign = Expecting("durable-entry");

        var outcome = await PlayAsync(
            e => e.Method == Method.Rules ? Found(e, Broken("durable-entry", PowerCut), Explained("wrong-data", PowerCut)) : null);

        Assert.That((outcome.Validity, Entries(outcome)[0]), Is.EqualTo((Validity.Invalid, "wrong-data-after-power-cut")));
    }

    private static Occurrence Broken(string rule, TriggerClass trigger) =>
        Broken(rule, "seen") with { Trigger = new(trigger, IsTested: true) };

    private static Occurrence Unexplained(string id, TriggerClass contains) =>
        Seen(id) with { Harm = Harm.WrongData, Trigger = new(contains, IsTested: false) };

    private static string[] Entries(ValidationSummary outcome) =>
        [.. outcome.Entries.Select(entry => string.Join(' ', entry.Select(finding => finding.Id)))];

    private async Task<string[]> EntriesAsync(params Occurrence[] occurrences) =>
        Entries(await PlayAsync(each => each.Method == Method.Rules ? Found(each, occurrences) : null));
}
