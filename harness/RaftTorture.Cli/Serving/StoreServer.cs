using System.IO.Compression;
using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using RaftTorture.Campaigns;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Stores;

namespace RaftTorture.Cli.Serving;

/// <summary>Shows the store in a browser, on this machine only. It only reads.</summary>
/// <remarks>
/// Systems under test wrote parts of the store. So the server's own pages run no scripts, and files are shown in a sandbox, in which a script can reach
/// neither other files nor the network.
/// </remarks>
internal sealed class StoreServer : IAsyncDisposable
{
    private const string OwnPage = "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'";
    private const string Sandbox = "sandbox allow-scripts allow-downloads; default-src 'none'; "
        + "script-src 'unsafe-inline' blob:; style-src 'unsafe-inline'; img-src data: blob:; worker-src blob:";

    private static readonly string[] Local = ["localhost", "127.0.0.1", "[::1]"];

    private static readonly EnumerationOptions OwnFiles =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint, IgnoreInaccessible = true };

    private readonly WebApplication _web;
    private readonly StoreFiles _files;
    private readonly string _store;

    private StoreServer(string store, int port)
    {
        (_store, _files) = (store, new StoreFiles(store));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Listen(IPAddress.Loopback, port);
        });
        _web = builder.Build();
        _web.Run(AnswerAsync);
    }

    /// <summary>Where it is, <c>http://127.0.0.1:8080</c>.</summary>
    public string Address => _web.Urls.First();

    /// <param name="port">0 for any free port.</param>
    /// <exception cref="IOException">The port is in use.</exception>
    public static async Task<StoreServer> StartAsync(string store, int port)
    {
        var server = new StoreServer(store, port);
        await server._web.StartAsync();
        return server;
    }

    public ValueTask DisposeAsync() => _web.DisposeAsync();

    private async Task AnswerAsync(HttpContext http)
    {
        http.Response.Headers.XContentTypeOptions = "nosniff";
        http.Response.Headers["Referrer-Policy"] = "no-referrer";
        http.Response.Headers["Cross-Origin-Resource-Policy"] = "same-origin"; // Another site must not learn whether a file exists by loading it as an image.
        // DNS rebinding: another site can point its own name at this address, and could then read the answers.
        if (!Local.Contains(http.Request.Host.Host) || !(HttpMethods.IsGet(http.Request.Method) || HttpMethods.IsHead(http.Request.Method)))
            http.Response.StatusCode = StatusCodes.Status403Forbidden;
        else if (http.Request.Path == "/")
            await ShowAsync(http, StartPage(FilterOf(http.Request.Query)));
        else if (http.Request.Path.StartsWithSegments("/files", out var file) && PageFromJournal(file.Value!) is { } page)
            await ShowAsync(http, page, Sandbox);
        else if (http.Request.Path.StartsWithSegments("/files", out file) && _files.Find(file.Value!) is { } found)
            await (Directory.Exists(found) ? ShowAsync(http, FolderPage(file.Value!.Trim('/'), found)) : SendAsync(http, found));
        else if (http.Request.Path.StartsWithSegments("/zip", out var folder) && folder.Value is not ("" or "/") && FolderOf(folder.Value!) is { } packed)
            await PackAsync(http, packed);
        else
            await ShowMissingAsync(http);
    }

    private static Task ShowMissingAsync(HttpContext http)
    {
        http.Response.StatusCode = StatusCodes.Status404NotFound;
        const string hint = "The store has no such file. If it is the report of a run, 'raft-torture report' writes it.";
        return ShowAsync(http, StorePage.RenderProblem("Not found", hint));
    }

    private string StartPage(StoreFilter filter)
    {
        var runs = RunStore.List(_store);
        var newest = runs.Where(run => run.Seed is null && File.Exists(FindingsOf(run))).DistinctBy(run => run.Name);
        var lives = newest.SelectMany(campaign => LivesOf(FindingsOf(campaign)).Select(life => (campaign, life)));
        var searched = filter.Text == "" ? runs : [.. runs.Select(run => run with { Findings = [.. FindingsIn(run)] })];
        return StorePage.Render(searched, filter, [.. lives]);
    }

    /// <summary>The id and the title of each finding of a run or a validation. Any other campaign has only the ids.</summary>
    private IEnumerable<string> FindingsIn(StoreEntry run)
    {
        if (FolderOf($"{run.Path}/findings") is not { } folder)
            return LivesOf(FindingsOf(run)).Where(life => life.Stage < FindingTrend.NotTried).Select(life => life.Signature);
        return from file in Directory.EnumerateFiles(folder, "*.md", OwnFiles)
               where !IsEmpty(file)
               let title = WebUtility.HtmlDecode(RunStore.ValueIn(file, "# "))?.Replace("\\", "")
               select $"{Path.GetFileNameWithoutExtension(file)}: {title}";
    }

    /// <summary>Renders the report of a campaign that is still running, or that an earlier version ran; null for any other path.</summary>
    private string? PageFromJournal(string path)
    {
        const string page = $"/{CampaignPage.FileName}";
        if (!path.EndsWith(page, StringComparison.Ordinal) || FolderOf(path[..^page.Length]) is not { } folder)
            return null;
        try
        {
            var campaign = CampaignDirectory.Exists(folder) ? CampaignDirectory.Open(folder) : null;
            return campaign is null || (campaign.IsFinished && _files.Find(path) is not null)
                ? null
                : campaign.RenderPage();
        }
        catch (Exception damage) when (damage is JsonException or PlanException or IOException or UnauthorizedAccessException)
        {
            return StorePage.RenderProblem(path.Trim('/'), $"This campaign cannot be read: {damage.Message}");
        }
    }

    private string FindingsOf(StoreEntry campaign) => Path.Combine(_store, campaign.Path, FindingLives.FileName);

    /// <summary>Reads a campaign's findings. A damaged file yields none, so that the rest of the store is still shown.</summary>
    private static IReadOnlyList<FindingLife> LivesOf(string file)
    {
        try
        {
            return FindingLives.Parse(File.ReadAllText(file));
        }
        catch (Exception damage) when (damage is JsonException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private string? FolderOf(string path) => _files.Find(path) is { } found && Directory.Exists(found) ? found : null;

    private static StoreFilter FilterOf(IQueryCollection query) => new($"{query["name"]}", $"{query["verdict"]}", $"{query["text"]}");

    private static string FolderPage(string path, string folder)
    {
        var all = new DirectoryInfo(folder);
        return StorePage.RenderFolder(
            path,
            all.EnumerateDirectories().Select(each => each.Name).Order(StringComparer.Ordinal),
            all.EnumerateFiles().OrderBy(each => each.Name, StringComparer.Ordinal).Select(each => (each.Name, each.Length)));
    }

    private static Task ShowAsync(HttpContext http, string page, string policy = OwnPage)
    {
        http.Response.Headers.ContentSecurityPolicy = policy;
        http.Response.ContentType = "text/html; charset=utf-8";
        return http.Response.WriteAsync(page, http.RequestAborted);
    }

    private static Task SendAsync(HttpContext http, string file)
    {
        http.Response.Headers.ContentSecurityPolicy = Sandbox;
        http.Response.ContentType = MediaTypeOf(file);
        return IsEmpty(file) ? Task.CompletedTask : http.Response.SendFileAsync(file, http.RequestAborted);
    }

    /// <summary>Compresses while it sends, because a run may be larger than memory. Links are skipped, because they may lead out of the store.</summary>
    private static async Task PackAsync(HttpContext http, string folder)
    {
        http.Features.Get<IHttpBodyControlFeature>()!.AllowSynchronousIO = true; // The archive writes its headers synchronously.
        http.Response.ContentType = "application/zip";
        http.Response.Headers.ContentDisposition = $"attachment; filename=\"{Uri.EscapeDataString(Path.GetFileName(folder))}.zip\"";
        var aborted = http.RequestAborted;
        await using var zip = await ZipArchive.CreateAsync(http.Response.Body, ZipArchiveMode.Create, leaveOpen: true, entryNameEncoding: null, aborted);
        foreach (var file in Directory.EnumerateFiles(folder, "*", OwnFiles).Order(StringComparer.Ordinal))
            await AddAsync(zip, Path.GetRelativePath(folder, file), file, aborted);
    }

    /// <summary>Skips files that disappear or cannot be opened, because nodes may still be running.</summary>
    private static async Task AddAsync(ZipArchive zip, string name, string file, CancellationToken aborted)
    {
        FileStream? content = null;
        try
        {
            content = IsEmpty(file) ? null : new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return;
        }

        await using var entry = await zip.CreateEntry(name, CompressionLevel.Fastest).OpenAsync(aborted);
        await using (content)
            await (content ?? Stream.Null).CopyToAsync(entry, aborted);
    }

    /// <summary>Pages are shown as pages, and everything readable as text.</summary>
    /// <remarks>Markdown is for other programs, and is downloaded: <c>report.html</c> beside it has the same content.</remarks>
    private static string MediaTypeOf(string file) => Path.GetExtension(file).ToLowerInvariant() switch
    {
        ".html" => "text/html; charset=utf-8",
        ".svg" => "image/svg+xml",
        ".png" => "image/png",
        ".json" => "application/json",
        ".yaml" or ".jsonl" or ".ndjson" or ".edn" or ".log" or ".xml" or ".sarif" or ".sh" or ".txt" => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    };

    /// <summary>Empty files are not opened: a named pipe looks empty too, and opening it may block for ever.</summary>
    private static bool IsEmpty(string file) => new FileInfo(file).Length == 0;
}
