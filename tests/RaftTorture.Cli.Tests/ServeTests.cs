using System.Diagnostics;
using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using RaftTorture.Campaigns;
using RaftTorture.Cli.Serving;
using RaftTorture.Engine.Campaigns;
using RaftTorture.TestKit;

namespace RaftTorture.Cli.Tests;

/// <summary>Tests the store's web server. Systems under test wrote its files, and any web page may send it requests.</summary>
public class ServeTests
{
    private const string Hostile = "<script>alert(1)<\u2215script> \"'?#%2e";

    private readonly HttpClient _http = new();
    private DirectoryInfo _folder = null!;
    private StoreServer _server = null!;

    [OneTimeSetUp]
    public async Task Start()
    {
        _folder = Directory.CreateTempSubdirectory("raft-torture-serve-");
        File.WriteAllText(Path.Combine(_folder.FullName, "secret"), "secret");
        AddRun("sound", "20260101T000000.000Z", "valid", "all is well");
        AddRun("broken", "20260102T000000.000Z", "invalid", "read of </td><script>alert(1)</script> is stale");
        AddRun(Hostile, "20260103T000000.000Z", "unknown", "");
        var campaign = Directory.CreateDirectory(InStore("nightly/20251231T000000.000Z")).FullName;
        File.WriteAllText(Path.Combine(campaign, "campaign.json"), "{\n  \"plan\": {\n    \"firstSeed\": 4711,\n");
        var findings = Directory.CreateDirectory(InStore("broken/20260102T000000.000Z/findings")).FullName;
        File.WriteAllText(Path.Combine(findings, "lost-write.md"), "# Acknowledged write\\_1 lost\n");
        File.WriteAllText(Path.Combine(campaign, "findings.json"), """[{"system":"raft","signature":"<script>","stage":"back","firstSeen":"2025-12-01T00:00:00Z","lastSeen":"2025-12-31T00:00:00Z","campaigns":3}]""");
        File.CreateSymbolicLink(InStore("sound/out"), _folder.FullName);
        File.CreateSymbolicLink(InStore("sound/latest"), "20260101T000000.000Z");
        _server = await StoreServer.StartAsync(InStore(""), port: 0);
        _http.BaseAddress = new Uri(_server.Address);
    }

    [OneTimeTearDown]
    public async Task Stop()
    {
        _http.Dispose();
        await _server.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Test]
    public async Task The_table_shows_the_newest_run_first_and_can_be_filtered()
    {
        var all = await _http.GetStringAsync("/");
        var invalid = await _http.GetStringAsync("/?verdict=invalid&text=STALE");

        Assert.That(all.IndexOf("20260102T", StringComparison.Ordinal), Is.LessThan(all.IndexOf("20260101T", StringComparison.Ordinal)).And.Positive);
        Assert.That(invalid, Does.Contain("1 of 4 runs").And.Contain("✗ invalid").And.Not.Contain("20260101T"));
    }

    [TestCase("lost-write", "broken")]
    [TestCase("write_1 lost", "broken")]
    [TestCase("seed 4711", "nightly")]
    [TestCase("<script>alert(3)", null)]
    public async Task The_search_finds_the_ids_and_titles_of_findings_and_the_seed_of_a_campaign(string text, string? name)
    {
        var page = await _http.GetStringAsync($"/?text={Uri.EscapeDataString(text)}");

        Assert.That(Regex.Matches(page, "/zip/([a-z]+)/").Select(link => link.Groups[1].Value).SingleOrDefault(), Is.EqualTo(name));
    }

    [Test]
    public async Task A_run_without_a_report_links_to_its_files_and_a_missing_file_is_explained()
    {
        const string report = "/files/sound/20260101T000000.000Z/report.html";

        using var missing = await _http.GetAsync(report);

        Assert.That(await _http.GetStringAsync("/"), Does.Not.Contain(report));
        Assert.That(missing.StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
        Assert.That(await missing.Content.ReadAsStringAsync(), Does.Contain("href=\"/\""));
    }

    [Test]
    public async Task The_history_of_each_finding_is_shown() => Assert.That(
        await _http.GetStringAsync("/"),
        Does.Match(@">back</span>\s*<td><a href=""[^""]*/report.html#finding-&lt;script&gt;"">&lt;script&gt;</a>\s*<small>raft</small>"
            + @"\s*<td>2025-12-01 to 2025-12-31\s*<small>in 3 campaigns"));

    [Test]
    public async Task A_campaign_without_a_report_gets_one_from_its_journal_and_markdown_is_not_shown()
    {
        var identity = new CampaignIdentity(new CampaignPlan { Name = "running" }, "build", Shard.Whole);
        File.WriteAllText(CampaignDirectory.At(InStore("running/tonight"), identity).In("summary.md"), "### text");

        var (start, page) = (await _http.GetStringAsync("/"), await _http.GetStringAsync("/files/running/tonight/report.html"));
        using var markdown = await _http.GetAsync("/files/running/tonight/summary.md");
        Directory.Delete(InStore("running"), recursive: true);

        Assert.That(start, Does.Contain("/files/running/tonight/report.html").And.Not.Contain(".md"));
        Assert.That(page, Does.Contain("nothing found in 0 runs").And.Contain("incomplete"));
        Assert.That(markdown.Content.Headers.ContentType!.MediaType, Is.EqualTo("application/octet-stream"));
    }

    [Test]
    public async Task The_page_of_a_damaged_campaign_says_so() =>
        Assert.That(await _http.GetStringAsync("/files/nightly/20251231T000000.000Z/report.html"), Does.Contain("cannot be read: "));

    [TestCase("/")]
    [TestCase("/?text=%22%3E%3Cscript%3Ealert(1)%3C/script%3E")]
    public async Task Scripts_in_names_verdicts_and_filters_are_escaped(string address)
    {
        using var answer = await _http.GetAsync(address);

        Assert.That(await answer.Content.ReadAsStringAsync(), Does.Not.Contain("<script").And.Contain("&lt;script&gt;"));
        Assert.That(answer.Headers.GetValues("Content-Security-Policy").Single(), Does.StartWith("default-src 'none'").And.Not.Contain("script-src"));
    }

    [Test]
    public async Task A_file_is_found_under_any_name_and_by_links_within_the_store()
    {
        Assert.That(await _http.GetStringAsync($"/files/{Uri.EscapeDataString(Hostile)}/20260103T000000.000Z/plan.yaml"), Does.StartWith("seed: 7"));
        Assert.That(await _http.GetStringAsync("/files/sound/latest/plan.yaml"), Does.StartWith("seed: 7"));
    }

    [TestCase("/files/../secret")]
    [TestCase("/files/%2e%2e/secret")]
    [TestCase("/files/..%2fsecret")]
    [TestCase("/files/sound/..%5c..%5csecret")]
    [TestCase("/files/sound/out/secret")]
    [TestCase("/files//etc/passwd")]
    [TestCase("/files/sound/%00")]
    [TestCase("/zip/sound/out")]
    [TestCase("/zip/")]
    public async Task Files_outside_the_store_are_not_served(string target) =>
        Assert.That(await AskAsync(target, "localhost"), Does.Match("^HTTP/1.1 40[034] ").And.Not.Contains("\r\nsecret"));

    [Test]
    public async Task A_request_for_a_foreign_host_name_is_rejected() =>
        Assert.That(await AskAsync("/", "evil.example"), Does.StartWith("HTTP/1.1 403 "));

    [Test]
    public async Task A_run_can_be_downloaded_as_a_zip_without_following_its_links()
    {
        await using var zip = new ZipArchive(await _http.GetStreamAsync("/zip/sound"));

        Assert.That(zip.Entries.Select(entry => entry.FullName), Is.EquivalentTo(new[] { "20260101T000000.000Z/plan.yaml", "20260101T000000.000Z/results.json" }));
    }

    [Test]
    public async Task Pipes_broken_links_and_locked_files_do_not_block_the_server()
    {
        AddRun("odd", "20250101T000000.000Z", "valid", "");
        File.CreateSymbolicLink(InStore("odd/20250101T000000.000Z/gone"), "nowhere");
        using (var made = Process.Start("mkfifo", [InStore("odd/20250101T000000.000Z/pipe")]))
            await made.WaitForExitAsync();
        await using var held = new FileStream(InStore("odd/20250101T000000.000Z/lock"), FileMode.Create, FileAccess.Write, FileShare.None);
        held.WriteByte(1);
        await held.FlushAsync();
        using var soon = new CancellationTokenSource(Hang.Limit);

        await using var zip = new ZipArchive(await _http.GetStreamAsync("/zip/odd", soon.Token));
        Assert.That(zip.Entries.Select(entry => entry.Name), Is.EquivalentTo(new[] { "pipe", "plan.yaml", "results.json" }));
        Assert.That(await _http.GetStringAsync("/files/odd/20250101T000000.000Z/pipe", soon.Token), Is.Empty);
        Assert.That(await _http.GetStringAsync("/files/odd/20250101T000000.000Z", soon.Token), Does.Contain("plan.yaml"));
        Directory.Delete(InStore("odd"), recursive: true);
    }

    [Test]
    public async Task Files_are_shown_in_a_sandbox()
    {
        using var answer = await _http.GetAsync("/files/sound/latest/results.json");

        Assert.That(answer.Headers.GetValues("Content-Security-Policy").Single(), Does.StartWith("sandbox ").And.Not.Contain("allow-same-origin"));
        Assert.That(answer.StatusCode, Is.EqualTo(HttpStatusCode.OK));
    }

    [Test]
    public async Task The_list_command_shows_the_same_runs_in_a_terminal()
    {
        var answer = await Invocation.OfAsync("list", "--store", InStore(""), "--verdict", "invalid");

        Assert.That(answer.Output, Does.StartWith("invalid  broken/20260102T000000.000Z  seed 7  read of ").And.Contains("\n").And.Not.Contains("sound"));
    }

    private void AddRun(string name, string time, string verdict, string summary)
    {
        var directory = Directory.CreateDirectory(InStore($"{name}/{time}")).FullName;
        File.WriteAllText(Path.Combine(directory, "plan.yaml"), "seed: 7\n");
        File.WriteAllText(Path.Combine(directory, "results.json"), $$$"""{"verdict":{"checker":"run","validity":"{{{verdict}}}","summary":"{{{summary}}}"}}""");
    }

    private string InStore(string path) => Path.Combine(_folder.FullName, "store", path);

    /// <summary>Sends the path unchanged, because a well-behaved HTTP client would normalize it first.</summary>
    private async Task<string> AskAsync(string target, string host)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(_http.BaseAddress!.Host, _http.BaseAddress.Port);
        await using var stream = socket.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"GET {target} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n"));
        using var reader = new StreamReader(stream);
        return await reader.ReadToEndAsync();
    }
}
