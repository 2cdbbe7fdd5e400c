using Microsoft.Playwright;
using RaftTorture.Reporting.Replay;
using RaftTorture.Scenarios.Traces;
using RaftTorture.Simulation.Lessons;
using RaftTorture.TestKit;
using static Microsoft.Playwright.Assertions;

namespace RaftTorture.Reporting.Tests;

/// <summary>Plays the lessons in a browser, and checks that the page shows what the simulator's nodes did.</summary>
[FullTier]
public class ReplayInBrowserTests : BrowserFixture
{
    private static readonly string Page = ReplayPage.Render(
        "Lessons",
        [.. LessonCatalog.All.Select(lesson => (lesson.Title, ReplayData.Of(lesson.Play().Select(line => TraceLine.Parse(line)))))]);

    [Test]
    public async Task The_replay_plays_until_it_is_paused()
    {
        var open = await OpenAsync();
        var clock = open.Page.Locator("[data-part=clock]");
        var before = await clock.TextContentAsync();

        await open.Page.ClickAsync("[data-part=play]");
        await Expect(clock).Not.ToHaveTextAsync(before!);
        await open.Page.ClickAsync("[data-part=play]");

        await Expect(open.Page.Locator("[data-part=play]")).ToHaveTextAsync("Play");
        var paused = await clock.TextContentAsync();
        await open.Page.EvaluateAsync("new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn)))");
        Assert.That(await clock.TextContentAsync(), Is.EqualTo(paused));
        Assert.That(open.Complaints, Is.Empty);
        Assert.That(open.Requests, Has.Count.EqualTo(1), "the page itself and nothing else");
    }

    [Test]
    public async Task Input_waits_until_the_replay_is_unpacked()
    {
        var open = await Chromium.OpenAsync(Page, firstOfAll: HeldBack.Script);
        await open.Page.FocusAsync("#replay");
        await open.Page.Keyboard.PressAsync("End");
        await open.Page.ClickAsync("[data-part=back]");

        await open.Page.EvaluateAsync(HeldBack.Release);

        await Expect(open.Page.Locator(".node.leader")).ToHaveCountAsync(1);
        Assert.That(open.Complaints, Is.Empty);
    }

    [Test]
    public async Task Scrubbing_to_the_end_shows_the_final_state()
    {
        var open = await OpenAsync();
        await open.Page.FocusAsync("[data-part=scrubber]");
        await open.Page.Keyboard.PressAsync("End");

        await Expect(open.Page.Locator(".node.leader")).ToHaveCountAsync(1);
        await Expect(open.Page.Locator(".caption")).ToContainTextAsync("The old leader restarts");
    }

    [Test]
    public async Task Each_step_has_a_sentence_and_can_be_undone()
    {
        var open = await OpenAsync();
        var told = open.Page.Locator(".events li").First;
        await open.Page.FocusAsync("#replay");
        for (var n = 0; n < 200 && !(await told.TextContentAsync())!.Contains("starts an election"); n++)
            await open.Page.Keyboard.PressAsync("ArrowRight");
        await Expect(open.Page.Locator(".node.candidate")).ToHaveCountAsync(1);

        await open.Page.Keyboard.PressAsync("ArrowLeft");

        await Expect(open.Page.Locator(".node.candidate")).ToHaveCountAsync(0);
    }

    [Test]
    public async Task A_partition_is_drawn_as_a_wall_and_the_entries_of_the_minority_stay_uncommitted()
    {
        var open = await OpenAsync();
        await open.Page.ClickAsync("text=Partition and heal");
        await Expect(open.Page.Locator(".node")).ToHaveCountAsync(5);
        await open.Page.ClickAsync("[data-part=play]");
        for (var n = 0; n < 1_000 && !(await open.Page.TextContentAsync(".caption"))!.StartsWith("But two of five", StringComparison.Ordinal); n++)
            await open.Page.ClickAsync("[data-part=forward]");

        await Expect(open.Page.Locator(".wall")).ToHaveCountAsync(1);
        Assert.That(await open.Page.Locator(".logs .entry:not(.committed)").CountAsync(), Is.GreaterThan(0));
    }

    [Test]
    public async Task A_link_opens_the_replay_at_a_given_time()
    {
        var open = await OpenAsync();

        await open.Page.EvaluateAsync("location.hash = '#film=3&t=0.5'");

        await Expect(open.Page.Locator(".node")).ToHaveCountAsync(5);
        await Expect(open.Page.Locator("[data-part=clock]")).ToHaveTextAsync("0.5000 s");
    }

    [TestCase(360, ColorScheme.Light)]
    [TestCase(1280, ColorScheme.Dark)]
    public async Task The_page_never_scrolls_sideways(int width, ColorScheme colours)
    {
        var open = await OpenAsync(width, colours);

        Assert.That(await open.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"), Is.LessThanOrEqualTo(width));
    }

    /// <summary>Opens the first lesson at its start, where three nodes are followers.</summary>
    private async Task<OpenPage> OpenAsync(int width = 1280, ColorScheme colours = ColorScheme.Light)
    {
        var open = await Chromium.OpenAsync(Page, width, colours);
        await Expect(open.Page.Locator(".node.follower")).ToHaveCountAsync(3);
        return open;
    }
}
