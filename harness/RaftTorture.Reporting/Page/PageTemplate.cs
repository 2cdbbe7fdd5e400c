using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using RaftTorture.Reporting.Markup;

namespace RaftTorture.Reporting.Page;

/// <summary>Fills the slots of a page, <c>{{name}}</c>.</summary>
public static partial class PageTemplate
{
    /// <summary>Replaces all slots in one pass, so that text in a slot is not searched for further slots.</summary>
    public static string Fill(string file, Func<string, Html> slot) =>
        Slot().Replace(PageResource.Read(file), match => slot(match.Groups[1].Value).ToString());

    /// <summary>A page in the design of a run's report: that of a campaign, of a lockstep search, or of the store.</summary>
    /// <param name="links">The addresses and names of the navigation.</param>
    /// <param name="script">Null for a page that runs none.</param>
    public static string Overview(string title, IEnumerable<(string Address, string Name)> links, PageScript? script, Html main) =>
        Fill("overview.html", slot => slot switch
        {
            "title" => Html.Of($"{title}"),
            "style" => Html.Trusted(PageResource.Read("report.css") + PageResource.Read("overview.css")),
            "nav" => Html.Concat(links.Select(link => Html.Of($"""<a href="{link.Address}">{link.Name}</a> """))),
            "main" => main,
            "script-source" => Html.Trusted(script is null ? "'none'" : $"'sha256-{script.Hash}'"),
            "script" => Html.Trusted(script is null ? "" : $"<script type=\"module\">{script.Text}</script>"),
            _ => throw new InvalidOperationException($"overview.html has an unknown slot: {slot}"),
        });

    /// <summary>A path as the address of a link. Names may contain any character that a file system allows.</summary>
    public static string Address(string path) =>
        string.Join('/', path.Split('/', Path.DirectorySeparatorChar).Select(Uri.EscapeDataString));

    [GeneratedRegex(@"\{\{([a-z-]+)\}\}")]
    private static partial Regex Slot();
}

/// <summary>The script of a page, joined from several files.</summary>
/// <param name="Text">The exact text of the script element.</param>
/// <param name="Hash">The hash that the page's content security policy allows.</param>
public sealed record PageScript(string Text, string Hash)
{
    /// <summary>The files of the replay.</summary>
    public static readonly IReadOnlyList<string> Replay =
        ["recording.js", "pace.js", "words.js", "walls.js", "clients.js", "stage.js", "logs.js", "stripe.js", "player.js", "open.js"];

    /// <summary>The files of the timeline.</summary>
    public static readonly IReadOnlyList<string> Timeline = ["operations.js", "window.js", "painter.js", "timeline.js", "hands.js", "keys.js", "controls.js"];

    /// <summary>The script of a report that has neither a timeline nor a replay.</summary>
    public static PageScript Overview => Of("page.js", "coverage.js");

    public static PageScript Of(params IEnumerable<string> files)
    {
        var text = $"'use strict';\n{string.Concat(files.Select(PageResource.Read))}";
        return new PageScript(text, Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text))));
    }
}

/// <summary>Reads files that are embedded in the assembly.</summary>
public static class PageResource
{
    public static string Read(string fileName)
    {
        var assembly = typeof(PageResource).Assembly;
        using var stream = assembly.GetManifestResourceStream(fileName)
            ?? throw new InvalidOperationException($"{fileName} is not embedded in {assembly.GetName().Name}");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
