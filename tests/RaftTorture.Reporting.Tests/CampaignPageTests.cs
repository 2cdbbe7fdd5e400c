using System.Net;
using System.Text.RegularExpressions;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Tests;

public partial class CampaignPageTests
{
    /// <summary>Cases 0 to 3 have the first seed, 4 to 7 the second.</summary>
    private static readonly CampaignPlan Plan = new()
    {
        Name = "nightly",
        Seeds = 2,
        Worlds = ["netns"],
        Systems = ["raft"],
        Workloads = ["register", "set"],
        Nemeses = ["partition", "kill,pause"],
    };

    /// <summary>After three nights, one finding is new, one back, one ongoing and one gone.</summary>
    internal static string FourthNight()
    {
        var story = new ShrunkFailure(2, "1 fault", IsSmallest: true, ["cut off the leader at 2 s"], "seed: 1\nworkload: set\n", [])
        {
            Rate = new FailureRate(7, 10),
        };
        CampaignSummary[] nights =
        [
            Night(["processes", "logs"]), Night(["processes"]), Night(["processes", "processes", "processes", "linearizable StaleRead"]),
            Night(["processes", "logs", "set LostElement"], story),
        ];
        var start = new DateTimeOffset(2026, 1, 1, 3, 0, 0, TimeSpan.Zero);
        var trend = new Trend();
        foreach (var (day, night) in nights.Index())
        {
            // A finding that has always reproduced is gone after one campaign that passes its seed.
            var lives = trend.Findings.Select(life => life with { Reproducer = life.Reproducer! with { Rate = new(30, 30) } });
            trend = (trend with { Findings = [.. lives], Results = [] })
                .After(night with { Began = [start.AddDays(day)] }, start.AddDays(day));
        }

        return CampaignPage.Render(nights[^1], trend with { Findings = trend.LivesOf(Plan.Name) });
    }

    [Test]
    public void Findings_are_told_apart_by_their_likely_cause()
    {
        CaseResult Failed(int number, string signature, string? cause) => new(number, Validity.Invalid)
        {
            Signature = signature,
            Cause = cause is null ? null : new LikelyCause(cause, $"Sentence of {cause}.", "", ""),
        };
        CaseResult[] results =
        [
            Failed(0, "linearizable StaleRead", "deposed-read"), Failed(1, "linearizable StaleRead", "missing-flush"),
            Failed(2, "processes", "missing-flush"), Failed(3, "processes", null), Failed(4, "logs", null),
        ];

        var summary = CampaignSummary.Of(Plan, Shard.Whole, new(results, [], []));

        Assert.That(summary.Findings.Select(bug => $"{bug.Id}: {bug.Seeds.Count}"), Is.EqualTo(new[]
        {
            "likely cause deposed-read: 1", "likely cause missing-flush: 3", "logs: 1",
        }));
        Assert.That(CampaignPage.Render(summary, new()), Does.Contain("Sentence of missing-flush."));
    }

    [Test]
    public void The_situations_of_all_runs_are_added_up()
    {
        CaseResult Valid(int number, int blackouts) => new(number, Validity.Valid)
        {
            Coverage = [new("blackout", 2, blackouts, ["durable-entry"], blackouts > 0 ? null : "too slow"), new(
                "clock jump", 0, 0, [], "needs root")],
        };

        var page = CampaignPage.Render(CampaignSummary.Of(Plan, Shard.Whole, new([Valid(0, 0), Valid(1, 1), Valid(2, 2)], [], [])), new());

        Assert.That(page, Does.Contain("3 runs set up 1 of 2 situations").And.Contain("<td>blackout</td><td>3</td>"));
        Assert.That(page, Does.Contain("needs root").And.Not.Contain("too slow"));
    }

    [Test]
    public void Findings_have_their_status_and_new_ones_come_first()
    {
        var page = FourthNight();

        Assert.That(Texts(page, "<h3>(.*?)</h3>"), Is.EqualTo(new[]
        {
            "new lost element in set raft in netns", "back a node logged a failure raft in netns",
            "ongoing a node ended by itself raft in netns", "gone stale read raft in netns",
        }));
        Assert.That(page, Does.Contain("3 bugs found in 7 runs").And.Contain("1 new, 1 back, 1 ongoing, 1 gone"));
    }

    [Test]
    public void A_finding_has_its_rate_its_smallest_plan_and_a_link_to_its_run()
    {
        var finding = FourthNight().Split("<article")[1];

        Assert.That(finding, Does.Contain("found in 1 of 7 runs").And.Contain("<a href=\"runs/case%202/report.html\">"));
        Assert.That(finding, Does.Contain("<a href=\"stories/netns-raft-set-lostelement.yaml\">1 fault</a>, which failed in 7 of 10 runs"));
        Assert.That(finding, Does.Contain("cut off the leader at 2 s").And.Contain("seed: 1\nworkload: set"));
    }

    [Test]
    public void The_grid_and_the_totals_count_the_runs()
    {
        var page = CampaignPage.Render(Night(["processes"]), new());

        Assert.That(Texts(page, "<th scope=\"col\">(.*?)</th>"), Is.EqualTo(new[]
        {
            "register partition", "register kill, pause", "set partition", "set kill, pause",
        }));
        Assert.That(Texts(page, "data-load=.*?>(.*?)</td>"), Is.EqualTo(new[]
        {
            "✗ 1 invalid ✓ 1 valid", "✓ 2 valid", "✓ 2 valid", "✓ 1 valid 1 not run",
        }));
        Assert.That(Texts(page, "<div>(<dt>.*?)</div>"), Is.EqualTo(new[]
        {
            "runs, of 8 planned 7", "operations 7,000", "faults in real runs 21", "total run time 70 s",
        }));
    }

    [Test]
    public void The_trend_has_a_row_for_each_finding_and_a_column_for_each_night()
    {
        var rows = FourthNight().Split("<div class=\"nights\">")[1].Split("<span>")[3..];

        Assert.That(rows.Select(row => string.Join(' ', Texts(row, "<i class=\"(.*?)\""))), Is.EqualTo(new[]
        {
            "absent absent absent found", "found absent absent found", "found found found found", "absent absent found absent",
        }));
    }

    [Test]
    public void Each_link_of_the_trend_to_a_finding_has_its_target()
    {
        var page = FourthNight();

        Assert.That(Texts(page, "href=\"#(finding-.*?)\""), Is.SubsetOf(Texts(page, "id=\"(.*?)\"")).And.Exactly(3).Items);
    }

    [Test]
    public void A_campaign_that_is_not_complete_is_not_valid()
    {
        Assert.That(CampaignPage.Render(Night([]), new()), Does.Contain("class=\"verdict valid\"").And.Not.Contain("id=\"findings\""));
        Assert.That(CampaignPage.Render(Night([]) with { IsComplete = false }, new()),
            Does.Contain("class=\"verdict unknown\"").And.Contain("incomplete"));
    }

    [Test]
    public void Text_from_users_and_systems_is_escaped()
    {
        const string markup = "<img src=x>\"{{main}}";
        var plan = Plan with { Name = markup, Systems = [markup], Workloads = [markup], Nemeses = [markup] };
        var result = new CaseResult(0, Validity.Invalid) { Signature = markup, Sentence = markup, Directory = "javascript:alert(1)" };
        var story = new ShrunkFailure(0, markup, IsSmallest: false, [markup], markup, []);
        var outcome = CampaignSummary.Of(plan, Shard.Whole, new CampaignResults([result], [], [story]));

        var page = CampaignPage.Render(outcome, new() { Nights = [TrendPoint.Of(outcome, default), TrendPoint.Of(outcome, default)] });

        Assert.That(page, Does.Not.Contain("<img").And.Not.Contain("href=\"javascript:").And.Contain("&lt;img src=x&gt;&quot;{{main}}"));
    }

    /// <summary>The first cases fail with these signatures. The last case has not run.</summary>
    private static CampaignSummary Night(string[] signatures, params ShrunkFailure[] stories)
    {
        var results = Enumerable.Range(0, 7).Select(n => new CaseResult(n, n < signatures.Length ? Validity.Invalid : Validity.Valid)
        {
            Signature = signatures.ElementAtOrDefault(n),
            Sentence = "what happened",
            Operations = 1_000,
            Faults = 3,
            Seconds = 10,
            Directory = $"runs/case {n}",
        });
        return CampaignSummary.Of(Plan, Shard.Whole, new CampaignResults([.. results], [], stories));
    }

    /// <summary>The text of the first group of each match, without markup.</summary>
    private static IEnumerable<string> Texts(string page, string pattern) => Regex.Matches(page, pattern, RegexOptions.Singleline)
        .Select(match => WebUtility.HtmlDecode(MarkupAndSpace().Replace(match.Groups[1].Value, " ")).Trim());

    [GeneratedRegex(@"(<[^>]*>|\s)+")]
    private static partial Regex MarkupAndSpace();
}
