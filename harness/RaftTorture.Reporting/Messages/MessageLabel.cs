using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Reporting.Messages.Protocols;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Reporting.Messages;

/// <summary>Chooses the name and the fields that stand for a message on its arrow.</summary>
internal static partial class MessageLabel
{
    private const int MaxFields = 7, MaxDepth = 3;

    /// <summary>Finds the name in the protocol, in a field such as <c>type</c>, or in the key of a lone object.</summary>
    /// <returns>Empty if there is none.</returns>
    public static string NameOf(WireMessage message)
    {
        var type = FieldsOf(message.Body).Find(field => TypeName().IsMatch(field.Name) && IsText(field.Value));
        var wrapper = message.Body is JsonObject { Count: 1 } body && body.GetAt(0) is (var key, JsonObject) ? key : null;
        var isNamedByRequest = message.Kind == PeerMessageKind.Reply;
        var nameInBody = isNamedByRequest ? null : type?.Value.ToString() ?? wrapper;
        return MessageContent.ShowName(message.Name ?? nameInBody ?? "");
    }

    /// <summary>Lists the fields that look like Raft's own, with the term first. A message without any lists its first fields.</summary>
    public static string MainFields(WireMessage message, string name)
    {
        if (message.Error is { } error)
            return $"error=\"{error}\"";
        var headers = message.Headers.Where(header => RaftName().IsMatch(header.Name));
        List<Field> fields = [.. FieldsOf(message.Body), .. headers.Select(header => new Field([header.Name], header.Value))];
        fields.RemoveAll(field => field.Shown is null or "" || (IsText(field.Value) && field.Shown == name));
        if (fields is [] && message.Body is JsonValue body)
            return MessageContent.Show("", $"{body}") ?? Credentials.Omitted;
        if (fields.Exists(field => RaftName().IsMatch(field.Name)))
            fields = fields.FindAll(IsMain);
        var kept = fields.OrderByDescending(field => (field.Importance, IsTerm(field.Name))).Take(MaxFields);
        var shown = fields.Intersect(kept).Select(field => (Name: UniqueName(field, fields), field.Shown))
            .OrderBy(field => !IsTerm(field.Name))
            .Select(field => $"{MessageContent.ShowName(field.Name)}={field.Shown}");
        return string.Join(' ', fields.Count > MaxFields ? shown.Append("…") : shown);

        static bool IsTerm(string name) => name.Equals("term", StringComparison.OrdinalIgnoreCase);

        static bool IsMain(Field field) => RaftName().IsMatch(field.Name) || TypeName().IsMatch(field.Name)
            || field.Value.GetValueKind() is JsonValueKind.True or JsonValueKind.Array;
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

    private static bool IsText(JsonNode value) => value.GetValueKind() == JsonValueKind.String;

    [GeneratedRegex(@"^[_@$]?((msg|message|rpc)_?)?(type|kind|method|rpc)$", RegexOptions.IgnoreCase)]
    public static partial Regex TypeName();

    [GeneratedRegex(
        "term|epoch|index|idx|last|prev|next|match|commit|entr|grant|vote|success|reject|accepted|^ok$|conflict|offset|done|err",
        RegexOptions.IgnoreCase)]
    public static partial Regex RaftName();

    [GeneratedRegex("""(?<==)("[^"]*"|[^\s"]*[0-9]\S*)""")]
    private static partial Regex VaryingValue();

    /// <param name="Path">The names of its envelopes, and then its own.</param>
    private sealed record Field(string[] Path, JsonNode Value)
    {
        public string Name => Path[^1];

        /// <summary>Null if the value is omitted.</summary>
        public string? Shown => Value switch
        {
            JsonArray { Count: 0 } => "[]",
            JsonArray items => $"[{items.Count}×]",
            _ => MessageContent.Show(Name, $"{Value}"),
        };

        /// <summary>Zeros are cut first, because one struct for all messages has many unused fields. A false may be a refusal.</summary>
        public int Importance => !Bytes.IsZero(Value) ? 2 : Value.GetValueKind() == JsonValueKind.False ? 1 : 0;
    }
}
