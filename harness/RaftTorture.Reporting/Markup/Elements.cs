namespace RaftTorture.Reporting.Markup;

/// <summary>The elements that all pages share. Any content is escaped, unless it is <see cref="Html"/> or a sequence of that.</summary>
internal static class Elements
{
    /// <summary>Puts its parts below each other. A part that is null is left out.</summary>
    public static Html Stack(params object?[] parts) =>
        Html.Trusted(string.Join('\n', parts.Select(Content).Where(part => part != Html.Empty)));

    public static Html Section(string id, object heading, params object?[] parts) =>
        Html.Of($"<section id=\"{id}\">\n<h2>{Content(heading)}</h2>\n{Stack(parts)}\n</section>\n");

    /// <summary>A text, followed by a remark in small type.</summary>
    public static Html WithRemark(object text, object remark) => Html.Of($"{Content(text)} <small>{Content(remark)}</small>");

    /// <returns>Empty if the text is null.</returns>
    public static Html Paragraph(object? text, string? cssClass = null) =>
        text is null ? Html.Empty : Html.Of($"<p{Class(cssClass)}>{Content(text)}</p>");

    /// <inheritdoc cref="Paragraph"/>
    public static Html Hint(object? text) => Paragraph(text, "hint");

    /// <summary>Text that the page's script offers to copy.</summary>
    public static Html Command(object text) => Html.Of($"<pre class=\"command\"><code>{Content(text)}</code></pre>");

    /// <summary>Keeps the line breaks between lines, which would be escaped within one text.</summary>
    public static Html Lines(IEnumerable<string> lines) => Html.Concat(lines.Select(line => Html.Of($"{line}\n")));

    /// <param name="tag"><c>ol</c> or <c>ul</c>.</param>
    /// <returns>Empty if there is no item.</returns>
    public static Html List(string tag, IEnumerable<string> items, string? cssClass = null) =>
        items.Any() ? Html.Of($"<{tag}{Class(cssClass)}>{items.Select(item => Html.Of($"<li>{item}</li>"))}</{tag}>") : Html.Empty;

    public static Html Details(string cssClass, object summary, object content, bool isOpen = false) => Html.Of(
        $"<details{Class(cssClass)}{(isOpen ? " open" : "")}><summary>{Content(summary)}</summary>{Content(content)}</details>\n");

    public static Html Table(string? cssClass, IEnumerable<string> heads, IEnumerable<Html> rows)
    {
        var head = heads.Select(name => Html.Of($"<th>{name}</th>"));
        return Html.Of($"<table{Class(cssClass)}><thead><tr>{head}</tr></thead>\n<tbody>{rows}</tbody></table>");
    }

    public static Html Row(params IEnumerable<object?> cells) =>
        Html.Of($"<tr>{cells.Select(cell => Html.Of($"<td>{Content(cell)}</td>"))}</tr>\n");

    /// <summary>A table of names and their values; empty if there is none.</summary>
    public static Html Pairs<T>(IEnumerable<(string Name, T Value)> pairs)
    {
        var rows = Html.Concat(pairs.Select(pair => Html.Of($"<tr><th>{pair.Name}</th><td>{Content(pair.Value)}</td></tr>")));
        return rows == Html.Empty ? rows : Html.Of($"<table class=\"pairs\"><tbody>{rows}</tbody></table>");
    }

    /// <summary>Lets a wide table scroll sideways, also by keyboard.</summary>
    public static Html Scrolling(string label, Html table) =>
        Html.Of($"""<div class="scroll" tabindex="0" role="region" aria-label="{label}">{table}</div>""");

    /// <summary>Large numbers, each with its name.</summary>
    public static Html Figures(IEnumerable<(string Value, string Name)> figures) =>
        Html.Of($"<dl class=\"figures\">{figures.Select(each => Html.Of($"<div><dt>{each.Name}</dt><dd>{each.Value}</dd></div>"))}</dl>");

    /// <summary>The status of a finding, such as <c>new</c>, in its colour.</summary>
    public static Html Status(string status) => Html.Of($"<span class=\"status {status.Replace(' ', '-')}\">{status}</span>");

    private static Html Class(string? name) => name is null ? Html.Empty : Html.Of($" class=\"{name}\"");

    private static Html Content(object? content) => content switch
    {
        Html markup => markup,
        IEnumerable<Html> parts => Html.Concat(parts),
        _ => Html.Of($"{content?.ToString()}"),
    };
}
