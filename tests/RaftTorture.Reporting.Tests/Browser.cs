using Microsoft.Playwright;
using RaftTorture.TestKit;

namespace RaftTorture.Reporting.Tests;

/// <summary>The machine's Chromium or Chrome, driven headless; no browser is ever downloaded.</summary>
internal sealed class Browser : IAsyncDisposable
{
    /// <summary>The timeout for a condition. It is long, because the machine may be busy with other tests.</summary>
    private const int PatienceMs = 60_000;

    /// <summary>Ubuntu's chromium-browser starts a snap, which cannot read pages in /tmp, so Chrome comes first.</summary>
    private static readonly string[] Places =
        ["/usr/bin/google-chrome", "/usr/bin/chromium", "/usr/bin/chromium-browser", "/snap/bin/chromium"];

    private readonly IPlaywright _driver;
    private readonly IBrowser _browser;
    private readonly DirectoryInfo _pages = Directory.CreateTempSubdirectory("raft-torture-page-");

    private Browser(IPlaywright driver, IBrowser browser) => (_driver, _browser) = (driver, browser);

    public static async Task<Browser> StartAsync()
    {
        var executable = Array.Find(Places, File.Exists);
        BeyondSdk.Need(() => executable is not null, "Chromium", "apt-get install chromium");
        Assertions.SetDefaultExpectTimeout(PatienceMs);
        var driver = await Playwright.CreateAsync();
        var browser = await driver.Chromium.LaunchAsync(new()
        {
            ExecutablePath = executable,
            Args = ["--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"],
        });
        return new Browser(driver, browser);
    }

    /// <param name="html">The page.</param>
    /// <param name="width">The width of the window, in pixels.</param>
    /// <param name="colours">The colour scheme that the user prefers.</param>
    /// <param name="firstOfAll">A script that runs before those of the page.</param>
    public async Task<OpenPage> OpenAsync(string html, int width = 1200, ColorScheme colours = ColorScheme.Light, string? firstOfAll = null)
    {
        var file = Path.Combine(_pages.FullName, $"{Guid.NewGuid():n}.html");
        await File.WriteAllTextAsync(file, html);
        return await OpenFileAsync(file, width, colours, firstOfAll);
    }

    /// <inheritdoc cref="OpenAsync"/>
    public async Task<OpenPage> OpenFileAsync(string file, int width, ColorScheme colours = ColorScheme.Light, string? firstOfAll = null)
    {
        var page = await _browser.NewPageAsync(new() { ViewportSize = new() { Width = width, Height = 900 }, ColorScheme = colours, ReducedMotion = ReducedMotion.Reduce });
        var opened = new OpenPage(page);
        if (firstOfAll is not null)
            await page.AddInitScriptAsync(firstOfAll);
        await page.GotoAsync(new Uri(file).AbsoluteUri);
        return opened;
    }

    public async ValueTask DisposeAsync()
    {
        await _browser.DisposeAsync();
        _driver.Dispose();
        _pages.Delete(recursive: true);
    }
}

/// <summary>Tests that share one browser.</summary>
public abstract class BrowserFixture
{
    private protected Browser Chromium { get; private set; } = null!;

    [OneTimeSetUp]
    public async Task StartBrowser() => Chromium = await Browser.StartAsync();

    [OneTimeTearDown]
    public async Task StopBrowser()
    {
        if (Chromium is not null)
            await Chromium.DisposeAsync();
    }
}

/// <summary>What a reader does without a mouse.</summary>
internal static class KeyboardActions
{
    private const int MaxTabs = 200;

    public static async Task TabToAsync(this IPage page, string selector)
    {
        for (var tabs = 0; tabs < MaxTabs; tabs++)
        {
            await page.Keyboard.PressAsync("Tab");
            if (await page.EvaluateAsync<bool>("selector => document.activeElement.matches(selector)", selector))
                return;
        }

        Assert.Fail($"the Tab key does not reach {selector}");
    }

    /// <summary>Returns the text on the clipboard.</summary>
    public static async Task<string> PasteAsync(this IPage page)
    {
        await page.EvaluateAsync("document.body.append(document.createElement('textarea'))");
        await page.Locator("textarea").PressAsync("ControlOrMeta+V");
        return await page.Locator("textarea").InputValueAsync();
    }
}

/// <summary>A page, with its errors and its network requests.</summary>
internal sealed class OpenPage
{
    public OpenPage(IPage page)
    {
        Page = page;
        page.PageError += (_, error) => Complaints.Add(error);
        page.Console += (_, message) => Complaints.Add($"{message.Type}: {message.Text}");
        page.Dialog += (_, dialog) => Complaints.Add($"dialog: {dialog.Message}");
        page.Request += (_, request) => Requests.Add(request.Url);
    }

    public IPage Page { get; }

    public List<string> Complaints { get; } = [];

    public List<string> Requests { get; } = [];
}
