using Microsoft.Playwright;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Tests;
using RaftTorture.TestKit;
using static Microsoft.Playwright.Assertions;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Reads the picture of a validation in a browser, by keyboard alone.</summary>
[TestFixture(1300), TestFixture(360), FullTier]
public class CoverageInBrowserTests(int width) : ValidationFixture
{
    private const string Partly = "catch-up/far-behind", Complete = "transfer/equal", Skipped = "members/join";

    private Browser _browser = null!;

    [OneTimeSetUp]
    public async Task Start() => _browser = await Browser.StartAsync();

    [OneTimeTearDown]
    public async Task Stop()
    {
        if (_browser is not null)
            await _browser.DisposeAsync();
    }

    [Test]
    public async Task Every_kind_of_cell_leads_to_its_own_finding_or_reason()
    {
        (string Cell, string State, string Target, string Text)[] expected =
        [
            ("one-vote:", "passed", "test-one-vote", "seen"),
            ("majority:", "earlier", "test-majority", "no third node"),
            ("figure-8:", "untested", "test-figure-8", "no fifth node"),
            ("first-read:", "failed", "finding-first-read", "an old value"),
            ("deposed-read:", "failed", "test-deposed-read", "the same bug"),
            ($"{Skipped}:", "untested", "test-members-join", "no member can join"),
            ($"{Complete}:", "passed", "test-transfer-equal", "1 of 1"),
            ($"{Complete}, crash:", "passed", "test-transfer-equal-crash", "1 of 1"),
            ($"{Partly}:", "partly", "test-catch-up-far-behind", "1 of 5"),
            ($"{Partly}, crash:", "partly", "test-catch-up-far-behind-crash", "1 of 2"),
            ($"{Partly}, stall:", "earlier", "test-catch-up-far-behind-stall", "earlier"),
            ($"{Partly}, compaction:", "untested", "test-catch-up-far-behind-compaction", "time"),
            ($"{Partly}, message-loss:", "untested", "test-catch-up-far-behind-message-loss", "not triggered"),
            ($"{Hit.Name}:", "failed", "finding-lost", "message 1"),
            ($"{Hit.Name}, message-loss:", "failed", "finding-lost", "message 1"),
            ($"{Hit.Name}, crash:", "failed", "finding-lost", "message 1"),
        ];
        var open = await _browser.OpenAsync(await SecondNightAsync(), width);

        foreach (var (name, state, target, text) in expected)
        {
            var cell = open.Page.Locator($".coverage a[title^='{name}']");
            await cell.PressAsync("Enter");

            var reached = open.Page.Locator(target.StartsWith("test") ? "tr:target" : "div:has(> :target)");
            Assert.That((await cell.GetAttributeAsync("class"), new Uri(open.Page.Url).Fragment), Is.EqualTo((state, $"#{target}")), name);
            await Expect(reached).ToBeInViewportAsync();
            Assert.That(await reached.InnerTextAsync(), Does.Contain(text), name);
            Assert.That(await reached.Locator($"td.{state}").CountAsync(), Is.EqualTo(target.StartsWith("test") ? 1 : 0), name);
        }

        Assert.That(await open.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"), Is.EqualTo(width));
        Assert.That(open.Complaints, Is.Empty);
    }

    [Test]
    public async Task The_picture_is_one_tab_stop_and_the_arrow_keys_reach_each_cell_within_the_window()
    {
        var page = (await _browser.OpenAsync(await SecondNightAsync(), width)).Page;
        await page.TabToAsync(".coverage a");
        var reached = new HashSet<string>();

        do
        {
            await page.Keyboard.PressAsync("Home");
            while (reached.Add(await FocusedAsync(page)))
                await page.Keyboard.PressAsync("ArrowRight");
            await page.Keyboard.PressAsync("ArrowDown");
        }
        while (!reached.Contains(await FocusedAsync(page)));
        await page.Keyboard.PressAsync("Tab");

        var rightEdges = await page.Locator(".coverage a").EvaluateAllAsync<double[]>("a => a.map(e => e.getBoundingClientRect().right)");
        Assert.That(rightEdges, Has.Length.EqualTo(reached.Count).And.Length.GreaterThan(Activity.All.Length).And.All.LessThan(width));
        Assert.That(await page.Locator(".coverage :focus").CountAsync(), Is.Zero);
    }

    private static Task<string> FocusedAsync(IPage page) => page.EvaluateAsync<string>("document.activeElement.title");

    private static SubjectStatus Covering(string activity, params (string Key, ClassState State)[] classes) =>
        Hit with { Name = activity, Classes = classes.ToDictionary() };

    /// <summary>Renders a validation with every activity, after one in which <c>majority</c> has passed.</summary>
    private async Task<string> SecondNightAsync()
    {
        var majority = Held with { Name = "majority" };
        Record(await PlayAsync(each => each.Method == Method.Rules ? Tested(each, majority) : null));
        Campaign = Continue(PlanOf(10));
        var read = Broken("first-read", "an old value");
        SubjectStatus[] rules =
        [
            Held, Untested("majority", "no third node"), Untested("figure-8", "no fifth node"),
            new("first-read", Validity.Invalid, "an old value"), new("deposed-read", Validity.Invalid, "the same bug"),
        ];
        SubjectStatus[] activities =
        [
            Covering(Complete, ("crash 1", ClassState.Covered)),
            Covering(
                Partly, ("crash 1", ClassState.Covered), ("crash 2", ClassState.Open), ("stall 1", ClassState.Earlier),
                ("compaction 1", ClassState.Open), ("half-delivered 1", ClassState.NotTriggered)),
            Covering(Hit.Name, ("crash 1", ClassState.Covered)) with { Validity = Validity.Invalid, FailedFaults = ["crash"] },
            Untested(Skipped, "no member can join"),
            Covering("transfer/behind", ("crash 1", ClassState.Covered)) with { FailedFaults = [.. FuzzFault.Classes] }, // All rows.
        ];
        activities = [.. activities.UnionBy(Activity.All.Select(each => Untested(each.Id, "not possible")), each => each.Name)];
        var outcome = await PlayAsync(
            each => each.Method switch
            {
                Method.Rules => Failing(each, rules, read, read with { Where = "deposed-read" }),
                Method.Fuzz => Failing(each, activities, Seen("lost") with { Where = $"{Hit.Name}: lost at message 1" }),
                _ => null,
            },
            "second");
        return CampaignPage.Render(outcome, Record(outcome));

        static SubjectStatus Untested(string name, string why) => new(name, Validity.Unknown, why) { IsSkipped = true };

        static CaseResult Failing(CampaignCase each, SubjectStatus[] subjects, params Occurrence[] seen)
        {
            var (tested, found) = (Tested(each, [.. subjects.Where(item => item.Validity != Validity.Invalid)]), Found(each, seen));
            return found with { Subjects = subjects, Tests = [.. tested.Tests, .. found.Tests] };
        }
    }
}
