using System.Net;
using System.Runtime.CompilerServices;

namespace RaftTorture.Reporting.Markup;

/// <summary>Finished markup. Text can become markup only through <see cref="Of"/>, which escapes every interpolated value.</summary>
/// <remarks>No section can therefore forget to escape: a key named <c>&lt;/script&gt;</c> is always shown as text.</remarks>
public readonly record struct Html
{
    private readonly string? _markup;

    private Html(string markup) => _markup = markup;

    public static readonly Html Empty = new("");

    /// <summary>Makes markup from a template. The literal parts are markup; interpolated values are escaped unless they are <see cref="Html"/>.</summary>
    public static Html Of(Template template) => new(template.Finish());

    /// <summary>Accepts markup without escaping it. The caller must have escaped it for its context: a style sheet, a script, or data in a script element.</summary>
    public static Html Trusted(string markup) => new(markup);

    public static Html Concat(IEnumerable<Html> parts) => new(string.Concat(parts));

    public override string ToString() => _markup ?? "";

    /// <summary>Builds an interpolated string, and escapes the interpolated values.</summary>
    [InterpolatedStringHandler]
    public readonly struct Template(int literalLength, int formattedCount)
    {
        private readonly StringBuilder _markup = new(literalLength + (formattedCount * 16));

        public void AppendLiteral(string markup) => _markup.Append(markup);

        public void AppendFormatted(Html markup) => _markup.Append(markup.ToString());

        public void AppendFormatted(IEnumerable<Html> markup) => _markup.AppendJoin("", markup);

        public void AppendFormatted(string? text) => _markup.Append(WebUtility.HtmlEncode(VisibleText.Of(text)));

        public void AppendFormatted<T>(T value, string? format = null)
            where T : IFormattable => AppendFormatted(value.ToString(format, null));

        internal string Finish() => _markup.ToString();
    }
}
