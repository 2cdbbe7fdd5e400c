using System.Security.Cryptography;
using RaftTorture.Scenarios;

namespace RaftTorture.Reporting.Page;

/// <summary>The frame of every page. A page is one file, with its styles and its script.</summary>
/// <remarks>
/// Its content security policy allows only that script, identified by its hash, and no requests. Even if text from a history became markup
/// by mistake, it could not run.
/// </remarks>
internal static class PageTemplate
{
    /// <summary>The files of a page that has neither a timeline nor a replay.</summary>
    public static readonly string[] OverviewFiles = ["overview.css", "page.js", "coverage.js"];

    public static readonly string[] TimelineFiles =
        ["operations.js", "window.js", "painter.js", "timeline.js", "hands.js", "keys.js", "controls.js"];

    public static readonly string[] ReplayFiles =
    [
        "replay.css", "packed.js", "recording.js", "pace.js", "words.js", "walls.js", "clients.js", "stage.js", "logs.js", "stripe.js",
        "player.js", "open.js",
    ];

    /// <param name="links">The addresses and names of the navigation.</param>
    /// <param name="files">The style sheets besides <c>report.css</c>, and the scripts.</param>
    /// <param name="main">The element <c>main</c>.</param>
    public static string Render(string title, IEnumerable<(string Address, string Name)> links, string[] files, Html main)
    {
        var texts = files.Prepend("report.css").ToLookup(Path.GetExtension, PageResource.Read);
        var script = $"'use strict';\n{string.Concat(texts[".js"])}";
        var hash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(script)));
        var policy = $"default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-{hash}'; base-uri 'none'; form-action 'self'";
        return Html.Of(
            $"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <meta http-equiv="Content-Security-Policy" content="{Html.Trusted(policy)}">
            <title>{title}</title>
            <style>{Html.Trusted(string.Concat(texts[".css"]))}</style>
            </head>
            <body>
            <nav aria-label="Sections">{links.Select(link => Html.Of($"<a href=\"{link.Address}\">{link.Name}</a> "))}</nav>
            {main}
            {Html.Trusted(texts.Contains(".js") ? $"<script type=\"text/javascript\">{script}</script>" : "")}
            </body>
            </html>

            """).ToString();
    }

    /// <summary>The header with which every report opens.</summary>
    /// <param name="subject">What was tested.</param>
    public static Html Header(string subject, Validity validity, string sentence, Html details) => Html.Of(
        $"""
        <header class="verdict {VerdictWords.Word(validity)}">
          <p class="eyebrow">{subject}</p>
          <h1><span class="symbol" aria-hidden="true">{VerdictWords.Symbol(validity)}</span> {VerdictWords.Word(validity)}</h1>
          <p class="sentence">{sentence}</p>
          {details}
        </header>

        """);

    /// <summary>A path as the address of a link. Names may contain any character that a file system allows.</summary>
    public static string Address(string path) =>
        string.Join('/', path.Split('/', Path.DirectorySeparatorChar).Select(Uri.EscapeDataString));
}

/// <summary>Reads files that are embedded in the assembly.</summary>
internal static class PageResource
{
    public static string Read(string fileName) => typeof(PageResource).Assembly.ReadText(fileName);
}
