using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Reporting.Messages.Protocols;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Messages;

/// <summary>Chooses the name and the fields that stand for a message on its arrow.</summary>
internal static partial class MessageLabel
{
    public const int PreviewBytes = 24;

    private const int MaxFields = 7, MaxNameChars = 40, MaxValueChars = 24, MaxErrorChars = 80, MaxDepth = 3;

    /// <summary>Finds the name in the protocol, in a field such as <c>type</c>, or in the key of a lone object.</summary>
    /// <returns>Empty if there is none.</returns>
    public static string NameOf(WireMessage message)
    {
        var type = FieldsOf(message.Body).Find(field => TypeName().IsMatch(field.Name) && IsText(field.Value));
        var wrapper = message.Body is JsonObject { Count: 1 } body && body.GetAt(0) is (var key, JsonObject) ? key : null;
        var isNamedByRequest = message.Kind == PeerMessageKind.Reply;
        return VisibleText.Of(message.Name ?? (isNamedByRequest ? null : type?.Value.ToString() ?? wrapper), MaxNameChars);
    }

    /// <summary>Lists the fields that look like Raft's own, with the term first. A message without any lists its first fields.</summary>
    public static string MainFields(WireMessage message, string name)
    {
        if (message.Error is { Length: > 0 } error)
            return $"error={Quote(error, MaxErrorChars)}";
        var headers = message.Headers.Where(header => !Credentials.IsHeader(header.Name) && RaftName().IsMatch(header.Name));
        List<Field> fields = [.. FieldsOf(message.Body), .. headers.Select(header => new Field([header.Name], header.Value))];
        fields.RemoveAll(field => IsText(field.Value) && ($"{field.Value}" == "" || $"{field.Value}" == name));
        if (fields is [] && message.Body is JsonValue body)
            return message.IsUndecoded ? Bytes.NotDecoded : Quote($"{body}", MaxNameChars);
        if (fields.Exists(field => RaftName().IsMatch(field.Name)))
            fields = fields.FindAll(IsMain);
        var kept = fields.OrderByDescending(field => (field.Importance, IsTerm(field.Name))).Take(MaxFields);
        var shown = fields.Intersect(kept).Select(field => (Name: UniqueName(field, fields), field.Value))
            .OrderBy(field => !IsTerm(field.Name))
            .Select(field => $"{VisibleText.Of(field.Name, MaxNameChars)}={Format(field.Value)}");
        return string.Join(' ', fields.Count > MaxFields ? shown.Append("…") : shown);

        static bool IsTerm(string name) => name.Equals("term", StringComparison.OrdinalIgnoreCase);

        static bool IsMain(Field field) => RaftName().IsMatch(field.Name) || TypeName().IsMatch(field.Name)
            || field.Value.GetValueKind() is JsonValueKind.True or JsonValueKind.Array;
    }

    /// <summary>Shows the start of bytes that were not decoded: as text, or else in hexadecimal.</summary>
    public static string Preview(ReadOnlySpan<byte> start, long length)
    {
        var isText = Bytes.IsText(start);
        var shown = start[..Math.Min(start.Length, isText ? PreviewBytes : PreviewBytes / 2)];
        var more = shown.Length < length ? "…" : "";
        return isText
            ? Quote(Bytes.ToText(shown).ReplaceLineEndings(" ") + more, MaxErrorChars)
            : string.Join(' ', shown.ToArray().Select(each => $"{each:x2}")) + more;
    }

    /// <summary>
    /// Returns a label without its numbers and quoted texts, to group similar messages. A heartbeat still differs from a request with
    /// entries, and a refusal from a grant.
    /// </summary>
    public static string ShapeOf(PeerMessage message) =>
        message.Kind == PeerMessageKind.Undecoded ? message.Name : VaryingValue().Replace(message.Summary, "");

    private static List<Field> FieldsOf(JsonNode? body) => [.. Flatten(body, [], depth: 0)];

    /// <summary>Takes fields out of their envelopes. Those that have only a number keep their path, such as <c>2.1</c>.</summary>
    private static IEnumerable<Field> Flatten(JsonNode? value, string[] path, int depth)
    {
        return value switch
        {
            JsonObject fields when depth < MaxDepth => fields.Where(field => !Credentials.IsField(field.Key))
                .SelectMany(field => Flatten(field.Value, Qualify(field.Key), depth + 1)),
            JsonArray items when depth == 0 || path is [.., "params"] =>
                items.SelectMany((item, n) => Flatten(item, Qualify($"{n}"), depth + 1)),
            JsonArray or JsonValue when depth > 0 => [new(path, value)],
            _ => [],
        };

        string[] Qualify(string key) =>
            path is [.. var outer, var name] && key.All(char.IsAsciiDigit) ? [.. outer, $"{name}.{key}"] : [.. path, key];
    }

    /// <summary>Prefixes a repeated name with the outermost field that tells it apart, as in <c>prev_log_id.index</c>.</summary>
    private static string UniqueName(Field field, List<Field> all)
    {
        var namesakes = all.FindAll(other => other != field && other.Name == field.Name);
        var forks = namesakes.Select(other => field.Path.AsSpan().CommonPrefixLength(other.Path)).ToHashSet();
        return string.Join('.', field.Path[..^1].Where((_, level) => forks.Contains(level)).Append(field.Name));
    }

    private static string Format(JsonNode value) => value switch
    {
        JsonArray { Count: 0 } => "[]",
        JsonArray items => $"[{items.Count}×]",
        _ when PlainValue().IsMatch($"{value}") => VisibleText.Of(MessageContent.Shorten($"{value}"), MaxValueChars),
        _ => Quote($"{value}", MaxValueChars),
    };

    private static string Quote(string text, int maxChars) =>
        $"\"{VisibleText.Of(MessageContent.Shorten(text), maxChars).Replace('"', '\'')}\"";

    private static bool IsText(JsonNode value) => value.GetValueKind() == JsonValueKind.String;

    [GeneratedRegex(@"^[_@$]?((msg|message|rpc)_?)?(type|kind|method|rpc)$", RegexOptions.IgnoreCase)]
    private static partial Regex TypeName();

    [GeneratedRegex(
        "term|epoch|index|idx|last|prev|next|match|commit|entr|grant|vote|success|reject|accepted|^ok$|conflict|offset|done|err",
        RegexOptions.IgnoreCase)]
    private static partial Regex RaftName();

    [GeneratedRegex(@"^[\w.+-]+\z")]
    private static partial Regex PlainValue();

    [GeneratedRegex("""(?<==)("[^"]*"|[^\s"]*[0-9]\S*)""")]
    private static partial Regex VaryingValue();

    /// <param name="Path">The names of its envelopes, and then its own.</param>
    private sealed record Field(string[] Path, JsonNode Value)
    {
        public string Name => Path[^1];

        /// <summary>Zeros are cut first, because one struct for all messages has many unused fields. A false may be a refusal.</summary>
        public int Importance => !Bytes.IsZero(Value) ? 2 : Value.GetValueKind() == JsonValueKind.False ? 1 : 0;
    }
}
