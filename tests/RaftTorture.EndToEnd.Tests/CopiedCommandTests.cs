using RaftTorture.Reporting.Tests;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Follows the reader of a real validation from its page to a terminal.</summary>
public class CopiedCommandTests : SweepFixture
{
    [Test, Slow, UsesAllCores]
    public async Task A_command_that_is_copied_from_the_page_by_keyboard_reproduces_its_finding()
    {
        await using var browser = await Browser.StartAsync();
        var system = TinyRaft(("self.reads == \"local\"", "self.role == \"leader\""));
        var files = Path.Combine(Folder, "it's a folder");
        using var validation = TortureRun.StartValidate(system, "--budget", "20", "--stop-at-violation", "--jobs", "1", "--out", files);
        var (_, report, _) = await validation.EndAsync();

        var (id, command) = await CopyFromFailedCellAsync(browser, files, width: 1300);
        var onPhone = await CopyFromFailedCellAsync(browser, files, width: 400);
        var (exitCode, output) = await Machine.Program.RunAsync(
            "sh", "-c", "PATH=$1:$PATH; eval \"$2 --store \\\"\\$3\\\"\"", "sh", AppContext.BaseDirectory, command, validation.Store);

        Assert.That(onPhone, Is.EqualTo((id, command)));
        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), $"{report}\n{command}\n{output}");
        Assert.That(output, Does.Contain($"still failing: {id}"));
    }

    /// <summary>Also follows the link to the finding's test, and that test's link back.</summary>
    private static async Task<(string Id, string Command)> CopyFromFailedCellAsync(Browser browser, string files, int width)
    {
        var page = (await browser.OpenFileAsync(Path.Combine(files, "report.html"), width)).Page;
        var home = page.Url;
        await page.Locator(".coverage a.failed[href^='#finding-']").First.PressAsync("Enter");
        var id = new Uri(page.Url).Fragment["#finding-".Length..];
        await page.TabToAsync("button.copy");
        await page.Keyboard.PressAsync("Enter");

        await page.TabToAsync("a[href$='#decisive']");
        await page.Keyboard.PressAsync("Enter");
        await page.Locator("nav a", new() { HasText = "Validation" }).PressAsync("Enter");
        await page.WaitForURLAsync(url => url == home);
        return (id, await page.PasteAsync());
    }
}
