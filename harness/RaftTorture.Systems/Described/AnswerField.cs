using System.Text.Json;

namespace RaftTorture.Systems.Described;

/// <summary>A value in a response, with its location in the syntax of target files.</summary>
internal sealed partial record AnswerField(string Location, string Value)
{
    private const int MaxFields = 2000, MaxLineLength = 80;

    private const string ValueGroup = @"(?<value>[^\s;""]+)";

    /// <summary>
    /// Lists every element of a JSON response. For other text, lists the whole body if it is one short line, and each name-value pair, such
    /// as <c>term: 3</c>.
    /// </summary>
    public static List<AnswerField> AllIn(HttpOutcome.Answered answer) =>
        JsonText.Read(answer.Body, root => PartsOf(root, "").Take(MaxFields).ToList()) ?? AllInText(answer.Body);

    /// <summary>A regular expression that matches responses with this value at a location other than a JSON pointer.</summary>
    public static string PatternFor(string location, string value) => location == Extraction.Body
        ? $@"^\s*{Regex.Escape(value)}\s*$"
        : location.Replace(ValueGroup, $@"{Regex.Escape(value)}(?![\w.])", StringComparison.Ordinal);

    private static List<AnswerField> AllInText(string body)
    {
        var line = body.Trim();
        AnswerField[] whole = line.Length is > 0 and <= MaxLineLength && !line.Contains('\n') ? [new(Extraction.Body, line)] : [];
        var pairs = NamedValue().Matches(body).Take(MaxFields).Select(pair => new AnswerField(
            $@"\b{Regex.Escape(pair.Groups["name"].Value)}\s*[:= ]\s*""?{ValueGroup}", pair.Groups["value"].Value));
        return [.. whole, .. pairs];
    }

    private static IEnumerable<AnswerField> PartsOf(JsonElement element, string pointer)
    {
        var inner = element.ValueKind switch
        {
            JsonValueKind.Object => element.EnumerateObject()
                .SelectMany(field => PartsOf(field.Value, $"{pointer}/{field.Name.Replace("~", "~0").Replace("/", "~1")}")),
            JsonValueKind.Array => element.EnumerateArray().SelectMany((item, index) => PartsOf(item, $"{pointer}/{index}")),
            _ => [],
        };
        return element.ValueKind == JsonValueKind.Null ? [] : inner.Prepend(new(pointer, JsonPointer.Text(element)));
    }

    [GeneratedRegex(@"(?<![\w.-])(?=(?<name>[A-Za-z_][\w.-]*(\{[^}\n]*\})?)[ \t]*[:= ][ \t]*""?" + ValueGroup + ")")]
    private static partial Regex NamedValue();
}

/// <summary>A <see cref="Condition"/> as it would be written in a target file. Null properties are omitted.</summary>
internal sealed record ProposedCondition(int? Status = null, string? Json = null, string? Is = null, string? Matches = null)
{
    public Condition ToCondition() => new(
        Status is { } status ? [status] : [], Json is null ? null : JsonPointer.Parse(Json), Is,
        Matches is null ? null : Extraction.ParsePattern(Matches));
}
