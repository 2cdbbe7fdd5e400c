using Microsoft.Playwright;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Replay;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Tests.Messages;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Traces;
using RaftTorture.Simulation.Lessons;
using RaftTorture.TestKit;

namespace RaftTorture.Reporting.Tests;

[FullTier]
public class ReportInBrowserTests : BrowserFixture
{
    [Test]
    public async Task The_page_opens_without_errors_or_network_requests()
    {
        var open = await Chromium.OpenAsync(HtmlReport.Render(SyntheticRun.Of()));

        Assert.That(open.Complaints, Is.Empty);
        Assert.That(open.Requests, Has.Count.EqualTo(1), "the page itself and nothing else");
    }

    [Test]
    public async Task A_click_on_a_message_opens_its_content_within_a_narrow_window()
    {
        var open = await Chromium.OpenAsync(HtmlReport.Render(StoryTests.Trial(Samples.GoRpc().Decode())), width: 400);
        var content = open.Page.GetByText("CandidateId");
        await Assertions.Expect(content).ToBeHiddenAsync();

        await open.Page.GetByText("LastLogIndex=701").ClickAsync();

        await Assertions.Expect(content).ToBeVisibleAsync();
        Assert.That(await open.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"), Is.EqualTo(400));
    }

    [Test]
    public async Task Evidence_leads_to_its_operation_in_the_timeline()
    {
        var run = SyntheticRun.Of();
        run = run with { Verdict = SyntheticRun.Invalid(run) };
        var open = await Chromium.OpenAsync(HtmlReport.Render(run));

        await open.Page.Locator(".evidence [data-event]").Nth(2).ClickAsync();

        var invoked = run.Verdict.Parts[0].Parts[^1].Evidence[2];
        await Assertions.Expect(open.Page.Locator("#timeline-detail")).ToContainTextAsync($"event {invoked.Index}, process {invoked.Process}");
    }

    [Test]
    public async Task The_headline_leads_to_all_operations_of_the_contradiction()
    {
        var run = SyntheticRun.WithStaleRead(SyntheticRun.Of(operations: 50));
        var core = run.Verdict.Violations().Single().Core;
        var open = await Chromium.OpenAsync(HtmlReport.Render(run));

        await open.Page.GetByText("Show it in the timeline").ClickAsync();

        foreach (var operation in core)
            await Assertions.Expect(open.Page.Locator("#timeline-detail")).ToContainTextAsync($"event {operation.Invocation.Index},");
        var view = await open.Page.EvaluateAsync<double[]>("openTimeline().then(timeline => [timeline.view.from, timeline.view.to])");
        Assert.That(core.Select(operation => operation.Invocation.TimeNs / 1000), Has.All.InRange(view[0], view[1]));
        Assert.That(open.Complaints, Is.Empty);
    }

    [Test]
    public async Task The_page_of_a_campaign_fits_a_phone_and_makes_no_network_requests()
    {
        var open = await Chromium.OpenAsync(CampaignPageTests.FourthNight(), width: 390);

        Assert.That(await open.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"), Is.EqualTo(390));
        Assert.That(open.Complaints, Is.Empty);
        Assert.That(open.Requests, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task An_operation_of_a_counterexample_links_to_its_moment_in_the_replay()
    {
        var run = SyntheticRun.WithStaleRead(SyntheticRun.Of(operations: 50));
        var beganNs = run.Verdict.Violations().Single().Core[0].Invocation.TimeNs;
        var trace = LessonCatalog.All[0].Play().Select(line => TraceLine.Parse(line));
        var open = await Chromium.OpenAsync(HtmlReport.Render(run, ReplayData.Of(trace, startNs: 300_000_000 - beganNs)));

        await open.Page.Locator(".core [data-moment]").First.ClickAsync();

        await Assertions.Expect(open.Page.Locator("[data-part=clock]")).ToHaveTextAsync($"{beganNs / 1e9:0.0000} s");
        Assert.That(open.Complaints, Is.Empty);
    }

    [Test]
    public async Task The_replay_marks_the_wrong_answer_and_has_the_keys_after_each_link_to_it()
    {
        var run = SyntheticRun.WithStaleRead(SyntheticRun.Of(operations: 50));
        var startNs = 300_000_000 - run.Verdict.Violations().Single().FirstImpossible.TimeNs;
        var trace = LessonCatalog.All[0].Play().Select(line => TraceLine.Parse(line)).Concat(ViolationLines.Of(run.Verdict, startNs));
        var page = (await Chromium.OpenAsync(HtmlReport.Render(run, ReplayData.Of(trace, startNs: startNs)))).Page;

        for (var visit = 0; visit < 2; visit++)
        {
            await page.GetByText("Replay this moment").PressAsync("Enter");
            await Assertions.Expect(page.Locator(".request.wrong")).ToContainTextAsync("✗");
            await page.Keyboard.PressAsync("End");
            await Assertions.Expect(page.Locator(".request.wrong")).ToHaveCountAsync(0);
        }
    }

    [Test]
    public async Task The_timeline_names_the_fault_of_an_operation_and_keeps_it_in_view_until_a_key_pans()
    {
        const string isInView = "openTimeline().then(timeline => timeline.selectedPixel() !== undefined)";
        var run = SyntheticRun.Of();
        var kill = run.Receipts.First(receipt => receipt.Kind == FaultKind.Kill);
        var during = run.History.First(happened => happened is { Type: EventType.Invoke, Process.IsNemesis: false }
            && happened.TimeNs > kill.EndNs);
        var page = (await Chromium.OpenAsync(HtmlReport.Render(run))).Page;
        await page.EvaluateAsync($"openTimeline().then(timeline => timeline.select(timeline.operations.find({during.Index})))");
        await page.Locator("nav a[href='#timeline']").PressAsync("Enter");

        foreach (var key in Enumerable.Repeat("+", 6))
            await page.Keyboard.PressAsync(key);
        var afterZoom = await page.EvaluateAsync<bool>(isInView);
        foreach (var key in Enumerable.Repeat("Shift+ArrowRight", 4))
            await page.Keyboard.PressAsync(key);

        Assert.That((afterZoom, await page.EvaluateAsync<bool>(isInView)), Is.EqualTo((true, false)));
        Assert.That(await page.TextContentAsync("#timeline-detail"), Does.Contain($"kill {kill.Description}").And.Not.Contain("partition"));
    }

    [Test]
    public async Task The_table_of_a_search_fits_a_phone()
    {
        Verdict row = new("install-snapshot/far-behind", Validity.Valid, "24 steps, 34 of 101 fault classes covered");
        var run = SyntheticRun.Of(operations: 50) with { Verdict = new("fuzz", Validity.Valid, "1 test") { Parts = [row] } };
        var page = (await Chromium.OpenAsync(HtmlReport.Render(run), width: 400)).Page;

        Assert.That((await page.GetByText("24 steps").BoundingBoxAsync())!.Width, Is.InRange(300, 400));
    }

    [Test]
    public async Task The_timeline_can_be_walked_with_the_keyboard()
    {
        var open = await Chromium.OpenAsync(HtmlReport.Render(SyntheticRun.Of()));
        await open.Page.FocusAsync("#timeline-canvas");

        await open.Page.Keyboard.PressAsync("ArrowRight");
        await Assertions.Expect(open.Page.Locator("#timeline-detail")).ToContainTextAsync("event ");
        var first = await open.Page.TextContentAsync("#timeline-detail");
        await open.Page.Keyboard.PressAsync("ArrowRight");

        await Assertions.Expect(open.Page.Locator("#timeline-detail")).Not.ToHaveTextAsync(first!);
    }

    [Test]
    public async Task Input_waits_until_the_timeline_is_unpacked()
    {
        var run = SyntheticRun.Of();
        var open = await Chromium.OpenAsync(HtmlReport.Render(run), firstOfAll: HeldBack.Script);
        await open.Page.FocusAsync("#timeline-canvas");
        await open.Page.Keyboard.PressAsync("ArrowRight");
        await open.Page.Keyboard.PressAsync("ArrowRight");
        await open.Page.ClickAsync("[data-zoom=in]");
        await open.Page.UncheckAsync("[data-outcome='0']");

        await open.Page.EvaluateAsync(HeldBack.Release);

        var second = run.History.Where(happened => happened.Process.Number == 0).Chunk(2).Where(pair => pair[1].Type != EventType.Ok).ElementAt(1)[0];
        await Assertions.Expect(open.Page.Locator("#timeline-detail")).ToContainTextAsync($"event {second.Index}, process 0");
        Assert.That(await open.Page.EvaluateAsync<bool>("openTimeline().then(({ view }) => view.span < view.end - view.start)"), Is.True, "it is zoomed in");
        Assert.That(open.Complaints, Is.Empty);
    }

    [Test]
    public async Task A_million_operations_open_and_scroll_and_can_be_searched()
    {
        var run = SyntheticRun.Of(operations: 1_000_000, seconds: 3_600);
        var open = await Chromium.OpenAsync(HtmlReport.Render(run));
        var openMs = await open.Page.EvaluateAsync<double>("performance.getEntriesByType('navigation')[0].loadEventEnd");

        await open.Page.Locator("#timeline-canvas").ScrollIntoViewIfNeededAsync();
        var drawnMs = await open.Page.EvaluateAsync<double>("openTimeline().then(() => new Promise(requestAnimationFrame)).then(() => performance.now())");
        var frameMs = await open.Page.EvaluateAsync<double>(SlowestFrameWhileScrolling);
        TestContext.Out.WriteLine($"open after {openMs:0} ms, timeline drawn {drawnMs - openMs:0} ms later, slowest frame of a scroll over all the page {frameMs:0} ms");

        await open.Page.FillAsync("#timeline-key", run.History[^1].Key!);
        await open.Page.ClickAsync("[data-zoom=in]");
        Assert.That(await PaintedColoursAsync(open.Page), Is.GreaterThan(20));
        Assert.That(open.Complaints, Is.Empty);
    }

    [TestCase(360)]
    [TestCase(1200)]
    [TestCase(2400)]
    public async Task The_page_never_scrolls_sideways(int width)
    {
        var run = SyntheticRun.Of();
        var verdict = Verdict.Compose("all", [SyntheticRun.Invalid(run), SyntheticRun.WithStaleRead(run).Verdict]);
        var open = await Chromium.OpenAsync(HtmlReport.Render(run with { Verdict = verdict }), width);

        Assert.That(await open.Page.EvaluateAsync<int>("document.documentElement.scrollWidth"), Is.LessThanOrEqualTo(width));
    }

    [Test]
    public async Task The_page_follows_the_dark_colour_scheme()
    {
        var page = HtmlReport.Render(SyntheticRun.Of(operations: 50));
        var dark = await Chromium.OpenAsync(page, colours: ColorScheme.Dark);
        var light = await Chromium.OpenAsync(page, colours: ColorScheme.Light);

        Assert.That(await BackgroundAsync(dark.Page), Is.Not.EqualTo(await BackgroundAsync(light.Page)));
    }

    [Test]
    public async Task A_script_in_a_value_does_not_run()
    {
        var run = SyntheticRun.Of(operations: 50);
        var hostile = run.History.Select(happened => happened with { Key = "</script><img src=x onerror=alert(1)><script>alert(2)</script>" });
        run = run with { History = [.. hostile] };
        var open = await Chromium.OpenAsync(HtmlReport.Render(run with { Verdict = SyntheticRun.Invalid(run) }));

        await open.Page.Locator("[data-event]").First.ClickAsync();

        await Assertions.Expect(open.Page.Locator("#timeline-detail")).ToContainTextAsync("onerror=alert(1)");
        Assert.That(open.Complaints, Is.Empty);
    }

    private const string SlowestFrameWhileScrolling =
        """
        () => new Promise(done => {
          let [slowest, before, top] = [0, performance.now(), 0];
          const frame = now => {
            slowest = Math.max(slowest, now - before);
            before = now;
            scrollTo({ top: top += 200, behavior: 'instant' });
            if (top > document.documentElement.scrollHeight) done(slowest); else requestAnimationFrame(frame);
          };
          requestAnimationFrame(frame);
        })
        """;

    private static Task<string> BackgroundAsync(IPage page) =>
        page.EvaluateAsync<string>("getComputedStyle(document.body).backgroundColor");

    /// <summary>Counts the colours on the canvas once it is drawn. An empty canvas has one.</summary>
    private static Task<int> PaintedColoursAsync(IPage page) => page.EvaluateAsync<int>(
        """
        () => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => {
          const canvas = document.getElementById('timeline-canvas');
          const pixels = new Uint32Array(canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.buffer);
          done(new Set(pixels).size);
        })))
        """);
}
