using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Findings;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Tests;

/// <summary>The Markdown of a finding, which must stand without the tool.</summary>
public class FindingMarkdownTests
{
    private const long Second = 1_000_000_000;

    [TestCase("write a; fsync a", "")]
    [TestCase("write a; write b; fsync a", "1")]
    [TestCase("write a; fsync a EIO; fsync a", "0")]
    [TestCase("write a ENOSPC", "")]
    [TestCase("write a; rename a d/b; fsync d/b; fsync d", "")]
    [TestCase("write a; fsync a; rename a d/b; fsync d/b; fsync .", "2")]
    [TestCase("write a; rename a b; fsync .", "0")]
    [TestCase("open d/a", "0")]
    [TestCase("open d/a; fsync d", "")]
    [TestCase("open a; write a; unlink a", "")]
    [TestCase("unlink a; sync-write b", "0")]
    [TestCase("write a; unlink b; sync", "")]
    public void A_call_is_durable_only_after_an_fsync_of_its_file_or_directory(string calls, string marked) =>
        Assert.That(string.Join(' ', Durability.FindUnsynced(Calls(calls), [100 * Second]).Keys.Order()), Is.EqualTo(marked));

    [Test]
    public void No_call_is_marked_without_a_power_cut() => Assert.That(Durability.FindUnsynced(Calls("write a; rename a b"), []), Is.Empty);

    [Test]
    public void The_disk_calls_end_at_the_power_cut_and_say_which_one_it_has_undone()
    {
        var test = Failed(Calls("write debug.log; write a; write a; fsync a; rename a b; unlink c"));

        Assert.That(DiskCallListing.Lines(test, "n1"), Is.EqualTo([
            "step 1    write a, 20 B in 2 calls",
            "step 1    fsync a",
            "step 1    rename a -> b  <== NOT DURABLE, AND LOST: no fsync of the data directory followed",
            "step 1    unlink c  (not durable: no fsync of the data directory followed)",
            "step 2    ===== POWER CUT =====",
        ]));
        Assert.That(DiskCallListing.Lines(test, "n2"), Is.Empty);
    }

    [Test]
    public void Each_rename_of_a_lost_chain_is_marked_but_not_an_earlier_one_to_the_same_name()
    {
        var lines = DiskCallListing.Lines(Failed(Calls("rename old b; rename a c; rename c b")), "n1");

        Assert.That(lines.Select(line => line.Contains("AND LOST")), Is.EqualTo([false, true, true, false]));
    }

    [Test]
    public void A_lost_call_is_listed_however_many_calls_follow_it()
    {
        var lines = DiskCallListing.Lines(Failed(Calls($"rename a b{string.Concat(Enumerable.Repeat("; write w; fsync w", 200))}")), "n1");

        Assert.That(lines, Has.Count.LessThan(30).And.One.Contains("rename a -> b").And.One.Contains("384 more"));
    }

    [Test]
    public void The_Markdown_has_the_contradiction_and_nothing_from_earlier_tests()
    {
        var test = Failed(Calls("rename a b"), new("n1", 1, Second, "earlier line"), new("n1", 2, 11 * Second, "installs a snapshot"));

        var text = FindingMarkdown.Render(Occurrences.FromTrial(test.Record).Single(), "dir/my-raft.yaml", "repeat it", test);

        Assert.That(test.Timeline.SkipLast(1), Is.EqualTo(["Committed.", "Power cut.", "Read."]));
        Assert.That(text, Does.Contain("| 0 | n2 | write 1 | step 1 | step 1 |"));
        Assert.That(text, Does.Contain("| 1 | n1 | **read → null** (impossible) | step 3"));
        Assert.That(text, Does.Contain("step 1    installs a snapshot").And.Contain("1.2.3").And.Contain("serve --id 1"));
        Assert.That(text, Does.Not.Contain("earlier line").And.Not.Contain("Earlier test.").And.Not.Contain("earlier test"));
    }

    [Test]
    public void A_finding_leads_to_its_violation_whatever_its_timeline_says()
    {
        var record = new ScriptedRun().Write("n2", "x", 1, at: 1).Read("n1", "x", null, at: 2).Write("n2", "y", 1, at: 30)
            .Read("n3", "y", null, at: 31).Recorded();

        var tests = Occurrences.FromRun(record, "", ".").Select(seen => new FailedTest(seen with { Story = ["Reworded."] }, record));

        Assert.That(tests.Select(test => (test.Violation?.FirstImpossible.Key, test.Node)), Is.Not.Empty.And.All.EqualTo(("x", "n1")));
    }

    [TestCase(null, true)]
    [TestCase(Occurrence.NoViolation, false)]
    public void Only_a_finding_of_an_earlier_journal_is_matched_to_a_violation_by_its_sentence(int? number, bool isMatched)
    {
        var record = new ScriptedRun().Write("n2", "x", 1, at: 1).Read("n1", "x", null, at: 2).Recorded();
        var seen = Occurrences.FromRun(record, "", ".")[0] with { ViolationNumber = number };

        Assert.That(new FailedTest(seen, record).Violation is not null, Is.EqualTo(isMatched));
    }

    [Test]
    public void The_disk_calls_of_a_stuck_follower_come_first_although_all_nodes_lost_power()
    {
        var record = new ScriptedRun().Write("n1", "x", 1, at: 11).Recorded() with
        {
            Receipts = [new(FaultKind.Power, "", "", false, true, "", 12 * Second, 12 * Second) { Nodes = ["n1", "n2", "n3"] }],
            Phases = [new(Phase.Done, 13 * Second)],
        };
        var seen = Occurrence.At("", "", "") with { Id = "a", Title = "Stuck", Story = ["Finding: n3 is stuck; n2, its leader, logs."] };
        var calls = record.Plan.Nodes.ToDictionary(node => node, node => Calls($"fsync log-of-{node}"));

        var text = FindingMarkdown.Render(seen, "etcd", "repeat it", new FailedTest(seen, record) { DiskCalls = calls });

        Assert.That(text.Split('\n').Where(line => line.Contains("log-of-")).Select(line => line[^2..]), Is.EqualTo(["n3", "n2"]));
    }

    [Test]
    public void A_rare_line_and_an_error_are_chosen_from_a_log_of_routine_lines()
    {
        var routine = Enumerable.Range(0, 300).Select(n => $"tick {(char)('g' + (n % 15))}{(char)('g' + (n % 2))}");
        var lines = routine.Prepend("restores a backup").Concat(["ERROR no entry 1", "ERROR no entry 2", "ERROR no entry 3"]);

        var chosen = RelevantLines.Of(Failed([], [.. lines.Select((text, n) => new LogLine("n1", n + 1, 11 * Second, text))]), "n1");

        Assert.That(chosen, Has.Count.EqualTo(20).And.One.Contains("restores a backup").And.One.Contains("ERROR no entry"));
    }

    [TestCase("serve --password hunter2 --id 1", "serve --password '(omitted)' --id 1")]
    [TestCase("serve --auth-token=hunter2 --id=1", "serve '--auth-token=(omitted)' --id=1")]
    [TestCase("UNSEAL_KEY=hunter2 MODE=a serve", "'UNSEAL_KEY=(omitted)' 'MODE=(omitted)' serve")]
    [TestCase("serve --join http://me:hunter2@n2", "serve --join 'http://me:(omitted)@n2'")]
    [TestCase("serve --no-auth --data /store/run/nodes/n1", "serve --no-auth --data nodes/n1")]
    [Platform(Exclude = "Win", Reason = "the paths are those of Unix")]
    public void A_command_line_is_stored_without_its_secrets(string command, string stored) =>
        Assert.That(NodeCommand.ToEntry("n1", command.Split(' '), "/store/run").Value, Is.EqualTo(stored));

    [Test]
    public void Text_from_a_node_cannot_leave_its_code_block_or_reveal_a_token()
    {
        var test = Failed([], new("n1", 1, 11 * Second, "``` <img src=x>"), new("n1", 2, 11 * Second, "root token: hunter2"));

        var text = FindingMarkdown.Render(Occurrences.FromTrial(test.Record).Single(), "<b>.yaml", "repeat it", test);

        Assert.That(text, Does.Contain("````\nstep 1    ``` <img src=x>").And.Not.Contain("hunter2").And.Not.Contain("<b>"));
    }

    [Test]
    public void A_finding_of_an_earlier_version_has_no_secret_and_no_colour_in_its_title_or_timeline()
    {
        const string line = "\e[31mpanic\e[0m: cannot open postgres://admin:hunter2@db/x password=hunter2 now";
        var seen = Occurrence.At("", "", "") with { Id = "a", Title = line, Story = [line], Log = [line] };

        var text = FindingMarkdown.Render(seen, "etcd", "repeat it", test: null);

        Assert.That(text, Does.Not.Contain("hunter2").And.Not.Contain("[31m"));
        Assert.That(text.Split('\n').Count(each => each.EndsWith("password=(omitted) now", StringComparison.Ordinal)), Is.EqualTo(3));
    }

    [Test]
    public void An_ordinary_log_line_is_whole_however_many_colour_codes_it_has()
    {
        const string line = "could not pass entry 7 to n3: authority mismatch";
        var coloured = string.Concat(line.Select(letter => $"\e[1;32m{letter}\e[0m"));

        Assert.That(RelevantLines.Of(Failed([], new LogLine("n1", 1, 11 * Second, coloured)), "n1"), Is.EqualTo([$"step 1    {line}"]));
    }

    [Test]
    public void A_finding_fits_into_an_issue_and_keeps_both_ends_of_its_timeline([Values(3, 300, 5000)] int steps)
    {
        var noise = new string('\u0001', 3000);
        string[] story = ["First.", .. Enumerable.Repeat(noise, steps), "Finding: lost."];
        var seen = Occurrence.At("", "", "") with { Id = "a", Title = noise, Story = story, Log = story };

        var text = FindingMarkdown.Render(seen, "etcd", "repeat it", test: null);

        Assert.That(text, Has.Length.LessThan(65_536).And.Contain("\n1. First.").And.Contain($"\n{steps + 2}. Finding: lost."));
        Assert.That(text, Does.EndWith("```sh\nrepeat it\n```\n"));
    }

    [TestCase("as in raft.yaml@OLD,NEW, or a,@b", "as in `raft.yaml@OLD,NEW`, or `a,@b`")]
    [TestCase("ask @octocat or @org/team.", "ask `@octocat` or `@org/team`.")]
    [TestCase("entry #12, a/b#3|GH-4", "entry `#12`, `a/b#3`\\|`GH-4`")]
    [TestCase("`@a` https://github.com/a/b/issues/1", "\\``@a`\\` `https://github.com/a/b/issues/1`")]
    [TestCase("# C# @ n1", "\\# C\\# \\@ n1")]
    public void A_mention_or_a_reference_to_an_issue_is_in_a_code_span(string text, string markdown) =>
        Assert.That(MarkdownText.Of(text), Is.EqualTo(markdown));

    [TestCase("docker", true)]
    [TestCase("ssh", true)]
    [TestCase("netns", false)]
    public void The_advice_to_replay_a_power_cut_names_a_world_that_has_the_flag(string world, bool namesWorld)
    {
        var record = Failed([]).Record;
        var seen = Occurrences.FromTrial(record).Single();

        var disk = FindingAssumptions.Of(seen, new(seen, record with { Plan = record.Plan with { World = world } })).First().Text;

        Assert.That((disk.Contains("--ext4-defaults"), disk.Contains("--world netns")), Is.EqualTo((true, namesWorld)));
    }

    [Test]
    public void A_finding_whose_files_are_gone_still_has_its_timeline_and_command()
    {
        var seen = Occurrence.At("", "", "") with { Id = "a", Title = "Lost", Story = ["First.", "Finding: lost."], Log = ["panic"] };

        Assert.That(FindingMarkdown.Render(seen, "etcd", "repeat it", test: null),
            Does.Contain("1. First.\n2. Finding: lost.").And.Contain("```\npanic\n```").And.Contain("```sh\nrepeat it\n```"));
    }

    [Test]
    public void A_write_that_was_applied_twice_is_reported_before_the_rejected_cas_that_it_explains()
    {
        var run = new ScriptedRun().Write("n1", "a", 1, at: 1).Miss("n2", "a", 1, 2, at: 2).Read("n1", "a", 2, at: 3)
            .Write("n2", "b", 1, at: 2, took: 5).Read("n1", "b", 1, at: 3).Write("n1", "b", 2, at: 4)
            .Read("n1", "b", 1, at: 8).Read("n2", "b", 1, at: 9).Read("n3", "b", 1, at: 10).Recorded();

        var seen = Occurrences.FromTrial(run with { Moves = [new(MoveKind.Scenario)] }).Single();

        Assert.That((seen.Id, seen.Title), Is.EqualTo(("failed-write-applied", "Write applied twice")));
        Assert.That(seen.Story[^1], Does.StartWith("Finding: key b"));
    }

    [TestCase(5, 7, "Write applied twice")]
    [TestCase(5, 9, "Stale read", Description = "the read comes before the final checks")]
    [TestCase(0.1, 7, FindingTitle.MissingWrite, Description = "the first write was answered before the second")]
    public void A_value_that_is_back_in_the_final_checks_was_applied_twice_if_its_write_was_still_open(
        double took, int checksAt, string title)
    {
        var run = new ScriptedRun().Write("n2", "b", 1, at: 1, took).Read("n1", "b", 1, at: 3).Write("n1", "b", 2, at: 4)
            .Read("n1", "b", 1, at: 8).Recorded();

        var trial = run with { Moves = [new(MoveKind.Scenario), new(MoveKind.Audit) { TimeNs = checksAt * Second }] };

        Assert.That(Occurrences.FromTrial(trial).Single().Title, Is.EqualTo(title));
    }

    [TestCase(2, "Write applied twice")]
    [TestCase(null, "Write applied although it was reported as failed")]
    public void A_cas_that_is_rejected_because_of_its_own_new_value_was_applied_twice(int? saw, string title)
    {
        var run = new ScriptedRun().Write("n1", "a", 1, at: 1).Miss("n2", "a", 1, 2, at: 2, saw).Read("n1", "a", 2, at: 3).Recorded();

        Assert.That(Occurrences.FromTrial(run with { Moves = [new(MoveKind.Scenario)] }).Single().Title, Is.EqualTo(title));
    }

    /// <summary>A cluster's second test, from 10 s on: a write, a power cut of n1 that undoes a rename, and a stale read.</summary>
    private static FailedTest Failed(LoggedDiskCall[] calls, params LogLine[] log)
    {
        var cut = new Receipt(FaultKind.Power, "", "", false, true, "", 13 * Second, 13 * Second)
        {
            LostChanges = [new(FileChange.Rename, "a", "b") { Node = "n1" }, new(FileChange.Unlink, "c") { Node = "n2" }],
        };
        var record = new ScriptedRun().Write("n2", "x", 1, at: 11).Read("n1", "x", null, at: 15).Recorded() with
        {
            Receipts = [cut with { Nodes = ["n1"] }],
            Environment = [new(RunRecord.SystemVersion, "1.2.3"), NodeCommand.ToEntry("n1", ["serve", "--id", "1"], ".")],
            Moves =
            [
                new(MoveKind.Scenario), Say("Earlier test.", 2), new(MoveKind.Scenario) { TimeNs = 10 * Second },
                Say("Committed.", 12), Say("Power cut.", 14), Say("Read.", 16),
            ],
        };
        var byNode = new Dictionary<string, LoggedDiskCall[]> { ["n1"] = calls };
        return new(Occurrences.FromTrial(record).Single(), record) { Log = log, DiskCalls = byNode };

        static LockstepMove Say(string sentence, int seconds) => new(MoveKind.Sentence) { Text = sentence, TimeNs = seconds * Second };
    }

    /// <summary>Parses calls such as "write a ENOSPC; rename a b", all shortly after 11 s.</summary>
    private static LoggedDiskCall[] Calls(string calls) =>
    [
        .. calls.Split("; ").Select(call => call.Split(' ').Concat(["", ""]).ToArray()).Select((words, n) =>
            new LoggedDiskCall((11 * Second) + n, words[0], words[1])
            {
                Bytes = words[0] == "write" ? 10 : null,
                NewName = words[0] == "rename" ? words[2] : "",
                Fault = words[0] == "rename" ? "" : words[2],
            }),
    ];
}
