using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Tests;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;
using static Microsoft.Playwright.Assertions;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests what a validation with a baseline says has changed: in a series of nights, and for a pull request.</summary>
public class NewsTests : ValidationFixture
{
    private static readonly Occurrence Vote = Failure("one-vote"), Read = Failure("first-read"), Commit = Failure("figure-8");

    private int _nights;

    [SetUp]
    public void BeginTrend() => _nights = 0;

    [Test]
    public async Task A_night_has_the_last_verdict_and_tells_new_open_bugs_from_old_ones()
    {
        ValidationNews[] nights = [await NightAsync([Read], [Vote]), await NightAsync([Read, Commit], []), await NightAsync([Read], [])];

        Assert.That(nights.Select(night => night.Last?.Night.Validity), Is.EqualTo([null, Validity.Invalid, (Validity?)Validity.Valid]));
        Assert.That(nights.Select(StatusesOf), Is.EqualTo([
            "new regression one-vote, open bug first-read", "fixed one-vote, new open bug figure-8, open bug first-read",
            "fixed figure-8, open bug first-read",
        ]));
        Assert.That(nights[2].Changes.Single(each => each.Id == Read.Id).Text, Does.Contain($"{nights[0].Nights[0].At:yyyy-MM-dd}"));
    }

    [Test]
    public async Task A_bug_that_came_back_is_open_since_its_return()
    {
        var (trend, statuses) = (new Trend(), new List<string>());
        foreach (var (day, bugs) in new Occurrence[][] { [Read], [], [Read], [Read] }.Index())
        {
            Campaign = trend.Continue(NextPlan());
            var outcome = await PlayNightAsync(bugs, []);
            trend = trend.After(outcome, DateTimeOffset.UnixEpoch.AddDays(day));
            statuses.Add(Regex.Match(new ValidationNews(outcome, trend).Changes.Single().Text, @"\d{4}-\d\d-\d\d").Value);
        }

        Assert.That(statuses, Is.EqualTo(["", "", "", "1970-01-03"]));
    }

    [Test]
    public async Task A_night_is_dated_by_its_start_as_its_directory_is()
    {
        var night = await NightAsync([], []);

        Assert.That(night.Nights[0].Time, Does.StartWith("1970-01-02 00:00"));
    }

    [Test]
    public async Task The_summary_of_a_pull_request_has_only_what_it_broke_or_fixed()
    {
        Reproducer[] saved = [Saved("majority"), Saved("old-vote")];
        var plan = NextPlan().WithSaved(saved) with { IsQuick = true, AddedReproducers = ["majority"] };

        var news = await NightAsync([Read], [Vote], plan);

        var summary = ValidationText.Markdown(news);
        Assert.That(StatusesOf(news), Is.EqualTo("fixed majority, new regression one-vote"));
        Assert.That(summary, Does.Contain("majority").And.Not.Contain(Read.Id).And.Not.Contain("old-vote"));
        Assert.That(Regex.Count(summary, "<details>"), Is.EqualTo(1));

        static Reproducer Saved(string rule) =>
            new(rule, 1) { Method = Method.Rules, RuleName = rule, System = "my.yaml", World = "netns", IsSaved = true };
    }

    [Test]
    public void The_reproducers_that_the_baseline_lacks_are_found_by_their_file_names()
    {
        var (own, older) = (Folder.CreateSubdirectory("own").FullName, Folder.CreateSubdirectory("older").FullName);
        File.WriteAllText($"{own}/a.yaml", "id: first\nrule: one-vote\ntrial: 0\n");
        File.WriteAllText($"{own}/b.yaml", "id: second\nrule: majority\ntrial: 0\n");
        File.WriteAllText($"{older}/a.yaml", "damaged");

        Assert.That(ReproducerFiles.FindAdded(own, older, Campaign), Is.EqualTo(["second"]));
    }

    [TestCase("https://example.org/runs/1", true)]
    [TestCase("javascript:alert(1)", false)]
    public async Task Without_the_last_report_a_night_links_to_its_job_if_that_is_a_web_address(string job, bool isLinked)
    {
        await NightAsync([], []);
        Directory.Delete(Path.Combine(Folder.FullName, "night-1"), recursive: true);
        var news = await NightAsync([], []);
        var trend = new Trend { Nights = [news.Nights[0] with { Job = job }, news.Nights[1]] };

        string[] reports = [CampaignPage.Render(news.Outcome, trend), ValidationText.Markdown(new(news.Outcome, trend))];

        Assert.That(reports.Select(text => (text.Contains(job), text.Contains("../night-1"))), Is.All.EqualTo((isLinked, false)));
    }

    [Test]
    public async Task The_time_to_detection_is_that_of_the_first_failure_and_not_the_end_of_its_search()
    {
        var outcome = await PlayAsync(each => each.Method == Method.Fuzz ? Found(each, Seen("a")) with { FirstFailureSeconds = 7 } : null);

        Assert.That(outcome.Systems[0].Detection!.Seconds, Is.EqualTo(Played.Find(each => each.Method == Method.Fuzz)!.StartSeconds + 7));
    }

    [Test, FullTier]
    public async Task A_reader_gets_from_a_fix_to_the_regression_of_the_night_before([Values(1300, 380)] int width)
    {
        await NightAsync([Read], [Vote]);
        await NightAsync([Read], []);
        await using var browser = await Browser.StartAsync();
        var open = await browser.OpenFileAsync(Path.Combine(Folder.FullName, "night-2", CampaignPage.FileName), width);
        var page = open.Page;

        await Expect(page.Locator("header .status")).ToHaveTextAsync(["last", "fixed", "open bug"]);
        await Expect(page.Locator("header .change").Last).ToBeInViewportAsync();
        await page.Locator("header a[href='#trend']").ClickAsync();
        await Expect(page.Locator("#finding-one-vote")).ToHaveTextAsync(Vote.Title);
        Assert.That(await page.EvaluateAsync<int>("document.documentElement.scrollWidth"), Is.EqualTo(width));
        await page.Locator(".nights a[href$='.html#finding-first-read']").ClickAsync();
        await Expect(page.Locator("div:has(> :target) .copy")).ToBeInViewportAsync();
        await Expect(page.Locator("header .status")).ToHaveTextAsync(["new regression", "open bug"]);
        await page.ReloadAsync();
        await Expect(page.Locator("div:has(> :target) .copy")).ToBeVisibleAsync();
        await page.GotoAsync(new Uri(Path.Combine(Folder.FullName, "night-2", CampaignPage.FileName)).AbsoluteUri);
        await page.Locator("header a").First.ClickAsync();
        await Expect(page).ToHaveURLAsync(new Regex("night-1/report.html$"));
        Assert.That(open.Complaints, Is.Empty);
    }

    [Test, FullTier]
    public async Task A_report_has_a_way_back_only_in_serve([Values("/files/a/report.html", "/a/report.html")] string path)
    {
        var html = FileOf((await NightAsync([], [])).Outcome, CampaignPage.FileName);
        await using var browser = await Browser.StartAsync();
        var page = (await browser.OpenAsync("")).Page;
        await page.RouteAsync("**", route => route.FulfillAsync(new RouteFulfillOptions { Body = html, ContentType = "text/html" }));

        await page.GotoAsync($"http://127.0.0.1:8080{path}");

        Assert.That(await page.Locator("nav a[href='/']").CountAsync(), Is.EqualTo(path.StartsWith("/files") ? 1 : 0));
    }

    private static Occurrence Failure(string rule) => Broken(rule, "It fails.") with { Rate = new(20, 20) };

    private static string StatusesOf(ValidationNews news) => string.Join(", ", news.Changes.Select(e => $"{e.Status} {e.Id}").Order());

    private CampaignPlan NextPlan() => PlanOf(null) with { Build = $"build-{++_nights}", Baseline = new("base", "older") };

    /// <summary>Runs the next validation of the trend, and writes its files.</summary>
    private async Task<ValidationNews> NightAsync(Occurrence[] openBugs, Occurrence[] regressions, CampaignPlan? plan = null)
    {
        Campaign = plan ?? TrendFile.Read(TrendPath).Continue(NextPlan());
        var outcome = await PlayNightAsync(openBugs, regressions);
        return new(outcome, CampaignOutput.Save(outcome, Path.Combine(Folder.FullName, $"night-{_nights}"), TrendPath, Assert.Fail).Trend);
    }

    private async Task<ValidationSummary> PlayNightAsync(Occurrence[] openBugs, Occurrence[] regressions)
    {
        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Play(each) : null, $"night-{_nights}");
        return outcome with { Began = [DateTimeOffset.UnixEpoch.AddDays(_nights)] };

        CaseResult Play(CampaignCase each)
        {
            Occurrence[] bugs = each.IsOnBaseline ? openBugs : [.. openBugs, .. regressions];
            if (each.Known is null)
                return With(each, bugs, [.. Found(each, bugs).Tests, .. Tested(each, Held with { Name = "old-leader" }).Tests]);
            var hit = Array.FindAll(bugs, bug => each.Replays.Any(known => known.Id == bug.Id));
            var replays = each.Replays.SelectMany(known => Array.Exists(hit, bug => bug.Id == known.Id)
                ? TestResult.OfReplays(known, passes: 0, [new(known.Id, Harm.Other)], null)
                : TestResult.OfReplays(known, known.WantedPasses, [], null));
            return With(each, hit, [.. Found(each, hit).Tests, .. replays]);
        }
    }
}
