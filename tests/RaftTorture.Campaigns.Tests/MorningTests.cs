using System.Xml.Linq;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Summaries;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests what the reader of a nightly validation sees first: what changed, since which commit, and what to run.</summary>
public class MorningTests : ValidationFixture
{
    private static readonly Occurrence Vote = Broken("one-vote", "a") with { Rate = new(20, 20) }, Read = Broken("first-read", "b");

    private int _nights;

    [Test]
    public async Task Each_night_opens_with_what_is_new_still_open_and_fixed()
    {
        ValidationNews[] nights =
            [await NightAsync("a"), await NightAsync("b", Vote), await NightAsync("c", Vote, Read), await NightAsync("d", Read)];

        Assert.That(
            nights.Select(night => string.Join(", ", night.Changes.Select(change => $"{change.Status} {change.Id}").Order())),
            Is.EqualTo(["", "new one-vote", "new first-read, still open one-vote", "fixed one-vote, still open first-read"]));
        var junit =
            XDocument.Parse(CampaignFiles.Of(nights[3].Outcome, TrendFile.Read(TrendPath)).Single(file => file.Name == "junit.xml").Text);
        Assert.That(junit.Descendants("property").Select(each => each.Attribute("name")!.Value), Is.EqualTo(["still open", "fixed"]));
    }

    [Test]
    public async Task A_new_finding_is_bisected_from_the_last_commit_on_which_its_test_passed()
    {
        await NightAsync("aaa");
        await NightAsync("bbb");
        await NightAsync(commit: null);

        var news = await NightAsync("ddd", Vote with { NeedsRoot = true }, Read);

        Assert.That(news.Since(news.Outcome.Findings.Single(each => each.Id == "first-read")), Is.Null, "its rule never passed");
        Assert.That(
            news.Since(news.Outcome.Findings.Single(each => each.Id == "one-vote"))?.Command,
            Does.StartWith("(cd \"$(git rev-parse --show-toplevel)\" && git bisect start ddd bbb && ")
                .And.Contain(RepeatCommand.WithRoot("raft-torture retest my.yaml out/reproducers/one-vote.yaml;", needsRoot: true)));
    }

    [Test]
    public async Task A_finding_on_the_commit_that_passed_before_has_no_range_to_bisect()
    {
        await NightAsync("aaa");

        var news = await NightAsync("aaa", Vote);

        Assert.That(news.Since(news.Outcome.Findings[0]), Is.Not.Null.And.Matches<(string, string? Command)?>(e => e?.Command is null));
    }

    [Test]
    public async Task The_summary_has_at_most_250_words_before_its_first_fold_however_much_has_failed()
    {
        var title = string.Join(' ', Enumerable.Repeat("a b", 100));

        var news = await NightAsync("a", [.. Enumerable.Range(0, 40).Select(n => Seen($"crash-{n}") with { Title = $"{title} <b>" })]);

        var summary = ValidationText.Markdown(news);
        Assert.That(summary.Split("<details>")[0].Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries), Has.Length.InRange(100, 250));
        Assert.That((summary.Split("<details>").Length > 40, news.Changes[^1].Status), Is.EqualTo((true, "more")));
    }

    [TestCase(Validity.Valid, "#2e7d32")]
    [TestCase(Validity.Unknown, "#946200")]
    public async Task The_badge_has_the_colour_of_the_verdict(Validity rule, string colour)
    {
        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Tested(each, Held with { Validity = rule }) : null);

        CampaignOutput.Save(outcome, Path.Combine(Folder.FullName, "first"), TrendPath, Assert.Fail);

        Assert.That(File.ReadAllText(Path.Combine(Folder.FullName, "trend.badge.svg")), Does.Contain(colour));
    }

    [Test]
    public async Task The_headline_of_a_crash_keeps_both_ends_of_its_error_and_does_not_repeat_it_as_an_id()
    {
        const string start = "A node failed to restart in backend.newBackend after a torn write and a snapshot installation "
            + "(a clean power cut is not enough): panic: failed to open database";
        var title = $"{start}: {string.Concat(Enumerable.Repeat("while reading a page: ", 30))}invalid checksum";

        var news = await NightAsync("a", Seen("no-restart-panic-failed-to-open-database") with { Title = title });

        Assert.That(news.Changes[0].Text, Does.StartWith(start).And.EndWith("invalid checksum").And.Length.LessThan(title.Length / 2));
    }

    [TestCase("etcd 3.4.23", "etcd 3.4.23")]
    [TestCase(null, "build 7")]
    public async Task The_page_and_the_summary_name_the_tested_version_or_else_the_build(string? version, string expected)
    {
        Campaign = Campaign with { Build = "7" };

        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Tested(each, Held) with { SystemVersion = version } : null);

        Assert.That(new[] { FileOf(outcome, "report.html"), FileOf(outcome, "summary.md") }, Has.All.Contain(expected));
    }

    [TestCase(true, null, true)]
    [TestCase(false, null, false)]
    [TestCase(true, false, false, Description = "root, who may have no sudo")]
    [TestCase(false, true, true, Description = "after sudo, the store belongs to root")]
    [Platform(Exclude = "Win", Reason = "the paths are those of Unix")]
    public async Task A_printed_command_retests_the_reproducer_without_the_trend(bool needsRoot, bool? usesSudo, bool hasSudo)
    {
        var night = await NightAsync("a", Vote with { NeedsRoot = needsRoot });

        var news = new ValidationNews(night.Outcome, TrendFile.Read(TrendPath), new("out", [], usesSudo));
        var command = news.CommandOf(night.Outcome.Findings[0]);

        Assert.That(command, Does.EndWith("raft-torture retest my.yaml out/reproducers/one-vote.yaml"));
        Assert.That(command, Does.StartWith(hasSudo ? "sudo env \"PATH=$PATH\" " : "raft-torture"));
    }

    [Test]
    public async Task The_files_for_CI_give_no_reason_for_an_unknown_verdict_beside_a_finding()
    {
        Campaign = FullPlanOf(10) with { RunFlags = [Validation.StopFlag] };

        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Found(each, Vote) : null);

        var junit = XDocument.Parse(FileOf(outcome, "junit.xml"));
        Assert.That((outcome.Reservations.Any(), junit.Descendants("failure").Count(), junit.Descendants("error").Count()), Is.EqualTo(
            (true, 1, 0)));
    }

    /// <summary>Runs the next validation of the trend, in which the rules and the replays fail with these occurrences.</summary>
    private async Task<ValidationNews> NightAsync(string? commit, params Occurrence[] failures)
    {
        Campaign = Continue(PlanOf(10) with { Commit = commit });
        var outcome = await PlayAsync(
            each => each is { Method: Method.Rules, Known: null } && failures is not [] ? Found(each, failures) : null,
            $"night-{++_nights}");
        return new(outcome, Record(outcome), new("out", ["--trend=t"]));
    }
}
